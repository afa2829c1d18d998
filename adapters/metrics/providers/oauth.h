/* adapters/metrics/providers/oauth.h — bearer tokens from the logins of clouds, kept until they expire. */
#ifndef COALMINE_METRICS_OAUTH_H
#define COALMINE_METRICS_OAUTH_H

#include "adapters/metrics/providers/provider_int.h"

/* The state of one attempt to get a bearer token, from the cache or from a server. */
struct oauth {
    const struct metric_provider *p;
    const struct http_client *http;
    int64_t now_ms;
    struct arena *arena;
    const char *name;  /* under which the token is kept, see tokens.h */
    const char *token; /* once it is found */
};

/*
 * Look for a cached token, and set o->token if there is one. `source` is all that determines the
 * token, including secrets. Call this before oauth_ask() or oauth_post(), because it sets o->name.
 */
bool oauth_recall(struct oauth *o, const char *source);
/*
 * Send a token request without following redirects, set o->token, and cache the token. Returns
 * NULL, or why there is no token.
 */
const char *oauth_ask(struct oauth *o, struct http_request *req);
/*
 * Request a token by posting `form` to `url`, set o->token, and cache the token. Returns NULL, or
 * why there is no token, with `secret` hidden.
 */
const char *oauth_post(struct oauth *o, const char *url, struct url_query *form,
                       const char *secret);

#endif
