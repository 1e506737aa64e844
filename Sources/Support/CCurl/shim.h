// libcurl, with libssl for its handshakes and zlib for compressed responses.
//
// RHEL 9 has libcurl 7.76, which lacks the successors of the options that later versions call deprecated.
#define CURL_DISABLE_DEPRECATION
#include <curl/curl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/eventfd.h>
#include <zlib.h>

// Swift can call neither variadic functions nor macros.

static inline CURLcode set_number(CURL *easy, CURLoption option, long value) {
  return curl_easy_setopt(easy, option, value);
}

static inline CURLcode set_pointer(CURL *easy, CURLoption option, const void *value) {
  return curl_easy_setopt(easy, option, value);
}

static inline long get_number(CURL *easy, CURLINFO info) {
  long value = 0;
  curl_easy_getinfo(easy, info, &value);
  return value;
}

/// Sets the functions that get the events of a transfer. Each gets `owner` as well.
static inline CURLcode set_callbacks(CURL *easy, void *owner, curl_opensocket_callback open_socket,
                                     curl_ssl_ctx_callback begin_handshake, curl_write_callback receive_header,
                                     curl_write_callback receive_body) {
  curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, owner);
  curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
  curl_easy_setopt(easy, CURLOPT_HEADERDATA, owner);
  curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, receive_header);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, owner);
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, receive_body);
  curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, owner);
  return curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, begin_handshake);
}

static inline void limit_connections(CURLM *multi, long count) {
  curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, count);
}

static inline long set_verify_store(SSL_CTX *context, X509_STORE *store) {
  return SSL_CTX_set1_verify_cert_store(context, store);
}

static inline void set_signatures(SSL_CTX *context, const char *list) { SSL_CTX_set1_sigalgs_list(context, list); }

static inline void ignore_missing_close_notify(SSL_CTX *context) {
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
}

/// Accepts servers that do not announce secure renegotiation (RFC 5746).
static inline void accept_legacy_servers(SSL_CTX *context) {
  SSL_CTX_set_options(context, SSL_OP_LEGACY_SERVER_CONNECT);
}

/// Makes sure that a connection to such a server never renegotiates. Call it after the handshake.
static inline void forbid_unsafe_renegotiation(SSL *connection) {
  if (!SSL_get_secure_renegotiation_support(connection)) SSL_set_options(connection, SSL_OP_NO_RENEGOTIATION);
}

static inline const char *tls_reason_text(int reason) {
  return ERR_reason_error_string(ERR_PACK(ERR_LIB_SSL, 0, reason));
}

/// Prepares a stream for data in the format gzip or zlib.
static inline int begin_inflating(z_stream *stream) { return inflateInit2(stream, MAX_WBITS + 32); }
