#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>

/// Computes SHA-256, and returns 1 on success. The first use of an EVP function sets up all algorithms of libcrypto,
/// which an agent without encryption does not need otherwise. The functions that avoid this are deprecated.
static inline int sha256_without_setup(const unsigned char *message, size_t size, unsigned char *digest) {
#ifdef OPENSSL_NO_DEPRECATED_3_0
  return EVP_Digest(message, size, digest, NULL, EVP_sha256(), NULL);
#else
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wdeprecated-declarations"
  SHA256_CTX state;
  return SHA256_Init(&state) && SHA256_Update(&state, message, size) && SHA256_Final(digest, &state);
#pragma clang diagnostic pop
#endif
}
