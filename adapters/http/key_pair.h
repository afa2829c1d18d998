/* adapters/http/key_pair.h — checks a server's certificate and key before they are used. */
#ifndef COALMINE_HTTP_KEY_PAIR_H
#define COALMINE_HTTP_KEY_PAIR_H

#include <stdbool.h>

/*
 * Does the private key match the first certificate? Both are PEM. They can disagree, because their
 * files are renewed one after the other.
 */
bool key_pair_fits(const char *cert_pem, const char *key_pem);

#endif
