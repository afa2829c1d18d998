/*
 * adapters/http/authorities.h — the authorities that SSL_CERT_FILE and SSL_CERT_DIR name, as Go's
 * crypto/x509 reads them: the file stands in place of the system's bundle, and the folders, with
 * colons between them, in place of the system's folders. What is in both counts.
 */
#ifndef COALMINE_HTTP_AUTHORITIES_H
#define COALMINE_HTTP_AUTHORITIES_H

/*
 * Read the CA certificates of `file` and `folders` into one PEM text without duplicates, which the
 * caller frees. An argument that is NULL or "" defaults to the system's paths. Returns NULL if
 * nothing can be read, or if both arguments default and the system's bundle is at Debian's path.
 * libcurl then uses the system's CAs.
 */
char *authorities_read(const char *file, const char *folders);

#endif
