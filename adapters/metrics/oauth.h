/* adapters/metrics/oauth.h — bearer tokens from the logins of clouds, kept until they expire. */
#ifndef COALMINE_METRICS_OAUTH_H
#define COALMINE_METRICS_OAUTH_H

#include "adapters/metrics/provider_int.h"

/* One search for a token. */
struct oauth {
    const struct metric_provider *p;
    const struct http_client *http;
    int64_t now_ms;
    struct arena *arena;
    const char *name;  /* under which the token is kept, see tokens.h */
    const char *token; /* once it is found */
};

/*
 * Look among the kept tokens. `source` holds all that decides which token is given, secrets too.
 * Call this before the other two.
 */
bool oauth_recall(struct oauth *o, const char *source);
/* Send a request for a token, and follow no redirect. NULL, or why there is none. */
const char *oauth_ask(struct oauth *o, struct http_request *req);
/* The same with a form. No error quotes its member `secret`. */
const char *oauth_post(struct oauth *o, const char *url, struct url_query *form,
                       const char *secret);

#endif
