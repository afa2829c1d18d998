/* adapters/router/takeover_rules.h — what the rules of takeover.h share. Private to this folder. */
#ifndef COALMINE_ROUTER_TAKEOVER_RULES_H
#define COALMINE_ROUTER_TAKEOVER_RULES_H

#include "adapters/router/takeover.h"

struct takeover_search {
    const struct takeover *t;
    const struct canary *canary;
    const char *ns, *apex;
    const struct resource *kind; /* of the Canary's route, or NULL */
    cJSON *own;                  /* the reach of that route (reach.h), or NULL */
    const cJSON *live;           /* the route with its name, or NULL */
    cJSON *reaches; /* of the user's routes to the Service, under their keys in t->routes */
    struct losses *found;
};

/* Read an object in the Canary's namespace. Returns NULL if that fails. The caller frees it. */
cJSON *takeover_read(const struct router_request *q, const struct resource *kind, const char *name);
/* List the objects of a kind in `ns`, or everywhere if that is NULL. The caller frees the list. */
cJSON *takeover_list(const struct router_request *q, const struct resource *kind, const char *ns);
/*
 * Add a loss, which `format` describes. An unproven loss counts only before the takeover, because a
 * working setup could never end it.
 */
void takeover_add(const struct takeover_search *s, const struct loss_report *report,
                  const char *format, ...) __attribute__((format(printf, 3, 4)));

void takeover_find_policies(const struct takeover_search *s);
/* traefik.c: Does the Canary's port only imply h2c, while Traefik's default for it is TLS? */
bool traefik_may_lose_tls(const struct router_request *q);
/* service_found.c: Will Istio take a port for HTTP whose protocol it has detected so far? */
bool service_loses_detection(const struct router_request *q);

#endif
