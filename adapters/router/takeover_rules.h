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

/* ---- takeover_files.c ---- */

/* The topics of keys. A policy has the kind that it attaches to as its topic. */
#define KEY_ROUTE_TO_SERVICE "route to Service"
#define KEY_ROUTE_TO_UPSTREAM "route to Upstream"
#define KEY_ROUTE_AT_HOST "route at host"
#define KEY_UPSTREAM_NAMED "Upstream named"
#define KEY_UPSTREAM_OF_SERVICE "Upstream of Service"
/* The name in the key of a policy that selects routes by their labels. No object has this name. */
#define KEY_BY_LABELS "*"

const struct takeover_object *takeover_find(const struct takeover_files *files, const char *ns,
                                            const char *topic, const char *name);
bool takeover_is_kind(const struct node *root, const struct resource *kind);
/* Convert an object of the files to JSON, with a namespace. The caller frees the result. */
cJSON *takeover_json_of(const struct takeover_object *o, const char *default_ns);
/* Return the path from `root` to its part `wanted`, as for a loss's field, or NULL. */
const char *takeover_field_of(struct arena *arena, const struct node *root,
                              const struct node *wanted);

/* ---- rules in other files ---- */

bool takeover_has_attached_policies(const struct resource *route_kind);
void takeover_find_policies(const struct takeover_search *s);
/* As takeover_warn_of_move(), but read the policies with `q` if `files` is NULL. */
void takeover_complete_edit(const struct router_request *q, const struct takeover_files *files,
                            const cJSON *route, struct strbuf *edit);
/* review.c: Add the losses for which the operator's router_may_take_over() refuses a Canary. */
void router_review_refusals(const struct takeover_search *s);
/* traefik.c: Does the Canary's port only imply h2c, while Traefik's default for it is TLS? */
bool traefik_may_lose_tls(const struct router_request *q);
/* service_found.c: Will Istio take a port for HTTP whose protocol it has detected so far? */
bool service_loses_detection(const struct router_request *q);

#endif
