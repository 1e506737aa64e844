# shellcheck shell=bash
# Supports the libcurl of RHEL 9, which has version 7.76 and, unlike Debian's, no symbol versions.
# scripts/release, scripts/check-libraries and scripts/check-rpm source this file.

# The functions that libcurl 7.76 exports.
curl_functions=(
  curl_easy_cleanup curl_easy_duphandle curl_easy_escape curl_easy_getinfo curl_easy_init curl_easy_option_by_id
  curl_easy_option_by_name curl_easy_option_next curl_easy_pause curl_easy_perform curl_easy_recv curl_easy_reset
  curl_easy_send curl_easy_setopt curl_easy_strerror curl_easy_unescape curl_easy_upkeep curl_escape curl_formadd
  curl_formfree curl_formget curl_free curl_getdate curl_getenv curl_global_cleanup curl_global_init
  curl_global_init_mem curl_global_sslset curl_maprintf curl_mfprintf curl_mime_addpart curl_mime_data
  curl_mime_data_cb curl_mime_encoder curl_mime_filedata curl_mime_filename curl_mime_free curl_mime_headers
  curl_mime_init curl_mime_name curl_mime_subparts curl_mime_type curl_mprintf curl_msnprintf curl_msprintf
  curl_multi_add_handle curl_multi_assign curl_multi_cleanup curl_multi_fdset curl_multi_info_read curl_multi_init
  curl_multi_perform curl_multi_poll curl_multi_remove_handle curl_multi_setopt curl_multi_socket
  curl_multi_socket_action curl_multi_socket_all curl_multi_strerror curl_multi_timeout curl_multi_wait
  curl_multi_wakeup curl_mvaprintf curl_mvfprintf curl_mvprintf curl_mvsnprintf curl_mvsprintf curl_pushheader_byname
  curl_pushheader_bynum curl_share_cleanup curl_share_init curl_share_setopt curl_share_strerror curl_slist_append
  curl_slist_free_all curl_strequal curl_strnequal curl_unescape curl_url curl_url_cleanup curl_url_dup curl_url_get
  curl_url_set curl_version curl_version_info
)

# build_curl_stub FILE: builds a library for the linker, in which these functions are empty and have no versions.
build_curl_stub() {
  clang -shared -nostdlib -fuse-ld=lld -Wl,-soname,libcurl.so.4 -o "$1" -x c - \
    <<<"$(printf 'void %s(void) {}\n' "${curl_functions[@]}")"
}

# build_unversioned_curl FILE: builds a working libcurl.so.4 without symbol versions, from this machine's libcurl.a.
build_unversioned_curl() {
  local folder dependencies
  folder=$(pkg-config --variable=libdir libcurl) || return
  mapfile -t dependencies < <(ldd "$folder/libcurl.so" | awk '$2 == "=>" { print $3 }')
  # The archive is compiled for programs, so its references to its own symbols must be bound now (-Bsymbolic).
  cc -shared -Wl,-soname,libcurl.so.4,-Bsymbolic -o "$1" \
    -Wl,--whole-archive "$folder/libcurl.a" -Wl,--no-whole-archive "${dependencies[@]}"
}
