/* tools/loadtest/called_hosts.h — which Services the address or the command of a webhook calls. */
#ifndef COALMINE_SCENARIO_CALLED_HOSTS_H
#define COALMINE_SCENARIO_CALLED_HOSTS_H

#include "adapters/manifest/canary.h"

/* The Canary with whose Services a webhook's hosts are compared. */
struct callee {
    const struct canary *canary;
    const char *ns; /* NULL = the files do not tell */
};

/* A Service as a command names it: podinfo-canary.test, also with .svc behind it. */
struct host {
    const char *name, *ns; /* ns: "" when the command has none */
    size_t name_len, ns_len;
};

static inline int host_length(const struct host *h)
{
    return (int)(h->name_len + (h->ns_len > 0 ? 1 + h->ns_len : 0));
}

/* Find the next in-cluster host in a command, from `at` on. Returns where to continue, or NULL. */
const char *host_next(const char *at, struct host *ret);
/* Check whether `h` is the Canary's Service with this suffix: "", "-canary" or "-primary". */
bool host_is_own(struct callee to, const struct host *h, const char *suffix);
/* Check whether an address in `text` names the Canary's Service with this suffix. */
bool host_is_called(struct callee to, const char *text, const char *suffix);
/*
 * Check whether `text` may send requests straight to the new version: it calls its Service, or has
 * "-canary" in another word, such as a Host header. The name of a namespace or of the Canary's own
 * Service does not count.
 */
bool host_may_be_canary(struct callee to, const char *text);
/* Check whether a host is written with this namespace. */
bool host_is_in(const struct host *h, const char *ns);
/*
 * Return the port in the address of host `h`, whose name ends at `at` in `text`. It defaults to 80
 * for http:// and 443 for https://, and is 0 if it is not known.
 */
int64_t host_port(const char *text, const struct host *h, const char *at);
/* Check whether `name` is a word of `text` outside a path, as in a variable or a Host header. */
bool host_may_be_named(const char *text, const char *name);

struct wrong_call {
    enum {
        CALL_IS_RIGHT,
        CALL_NO_PRIMARY,   /* a release in place has no such Service */
        CALL_NO_NAMESPACE, /* `tester` looks the name up in its own */
        CALL_OTHER_PORT,   /* it asks for `port` */
        CALL_OTHER_CANARY, /* the host ends with `suffix`, and is not of this Canary */
    } kind;
    struct host host, tester;
    const char *suffix;
    int64_t port;
};
/*
 * Find the first call in `text` that cannot reach the Canary. `tester_url` is the load tester that
 * makes the call, or "" for the operator. The kind is CALL_IS_RIGHT if there is none.
 */
struct wrong_call wrong_call_in(struct callee to, const char *text, const char *tester_url);

#endif
