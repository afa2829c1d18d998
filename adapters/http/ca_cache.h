/*
 * adapters/http/ca_cache.h — one parsed CA bundle for all TLS connections of the process.
 *
 * Parsing a system's bundle takes 0.9 MiB and tens of milliseconds. libcurl does it for every
 * connection if it also has a CA directory, or gets the bundle as text. This cache parses a bundle
 * again only when its text has changed. Any thread may use it.
 */
#ifndef COALMINE_HTTP_CA_CACHE_H
#define COALMINE_HTTP_CA_CACHE_H

#include <openssl/x509.h>
#include <stdbool.h>

/* Add the bundle's certificates to a connection's store. False if it is unreadable or has none. */
bool ca_cache_trust_text(X509_STORE *store, const char *pem);
bool ca_cache_trust_file(X509_STORE *store, const char *path);

#endif
