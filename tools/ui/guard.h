/*
 * tools/ui/guard.h — who may ask at all. A page of another site, a name that was bound to a
 * loopback address, and another user of this machine must not reach a cluster through a browser.
 */
#ifndef COALMINE_UI_GUARD_H
#define COALMINE_UI_GUARD_H

#include "adapters/http/server.h"

struct guard {
    const char *key;
    const char *const *hosts; /* besides loopback's names; NULL-terminated, or NULL */
};

/*
 * Check a request's host, method, key, origin and content type. Returns 0 if it may pass, or else
 * the HTTP status to refuse it with, and the reason in *reterr_why.
 */
int guard_check(const struct guard *g, const struct server_call *call, const char **reterr_why);
/* Check whether `host`, without its port, is localhost, 127.0.0.1, [::1] or one of g->hosts. */
bool guard_knows_host(const struct guard *g, const char *host);

#endif
