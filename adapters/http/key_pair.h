/* adapters/http/key_pair.h — checks a server's certificate and key before they are used. */
#ifndef COALMINE_HTTP_KEY_PAIR_H
#define COALMINE_HTTP_KEY_PAIR_H

#include <stdbool.h>

/* Is this the key of the first certificate? Both are PEM. Their files are renewed one by one. */
bool key_pair_fits(const char *cert_pem, const char *key_pem);

#endif
