/*
 * adapters/http/authorities.h — the authorities that SSL_CERT_FILE and SSL_CERT_DIR name, as Go's
 * crypto/x509 reads them: the file stands in place of the system's bundle, and the folders, with
 * colons between them, in place of the system's folders. What is in both counts.
 */
#ifndef COALMINE_HTTP_AUTHORITIES_H
#define COALMINE_HTTP_AUTHORITIES_H

/*
 * All of them in PEM, each once; the caller's to free. NULL when neither is given (NULL or "") and
 * the bundle lies where Debian has it, or nothing can be read: then libcurl knows the system's.
 */
char *authorities_read(const char *file, const char *folders);

#endif
