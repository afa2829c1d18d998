/* tools/convert/ways.h — where requests go, in one form for Ingresses and all providers. */
#ifndef COALMINE_CONVERT_WAYS_H
#define COALMINE_CONVERT_WAYS_H

#include "adapters/router/route_view.h"
#include "tools/convert/rewriting.h"

#define WAYS_MAX 500

/* A way is one routing entry: requests for this host and path go to this Service and port. */
struct way {
    const char *host; /* "" = any; in the mesh, also the name of the Service */
    bool in_mesh;
    enum path_form form;
    const char *path, *service, *port;
    bool when;                     /* it has more conditions, such as a header */
    const struct object *source;   /* NULL = the Canary says it */
    const struct node *place;      /* in the source */
    const char *field;             /* the path of that place */
    bool concerns_canary;          /* its source leads to that Service, or its host moves */
};

/* What an object of the old provider does to the Canary's requests, besides routing them. */
struct convert_setting {
    const struct object *source;
    const struct member *member;
    const char *name;
};

struct ways {
    struct way items[WAYS_MAX];
    struct convert_setting settings[WAYS_MAX];
    size_t count, setting_count;
    bool too_many;
    bool unknown; /* hosts and paths stand in objects that are not among the files, or not read */
};

/* Add a routing entry to `w`. If it names the Canary's port, the port's number is stored. */
void ways_add(const struct rewriting *r, struct ways *w, struct way way);
/*
 * Return the routing entry `way` with the host, path and conditions that `match` specifies, and
 * with `rule` in the object `d` as its source.
 */
struct way way_of_match(struct way way, const struct object *d, const struct route_rule *rule,
                        const struct route_match *match);
/*
 * Finish the routing entries of one object, which begin at index `first`. If any of them leads to
 * the Canary's Service, set `concerns_canary` in all of them, and otherwise clear it.
 */
void ways_end_source(const struct rewriting *r, struct ways *w, size_t first);
/* ways_hosts.c: add to `w` the routing entries of an Ingress, a VirtualService or an HTTPRoute. */
void ways_add_route(const struct rewriting *r, enum route_kind kind, const struct object *route,
                    struct ways *w);
/*
 * Add to the old routing entries `w` those of the other routes on the hosts that move, and set
 * `concerns_canary` in every entry of such a host.
 */
void ways_add_neighbours(const struct rewriting *r, struct ways *w);
/*
 * Copy to `after` the entries that belong to the other Canaries of the files. Those move too, and
 * their own conversions compare them.
 */
void ways_add_other_canaries(const struct rewriting *r, const struct ways *before,
                             struct ways *after);
/*
 * Report the settings of each Ingress that leads to the Canary's Service, or names a host that
 * moves. `before` is NULL if no host moves.
 */
void ways_report_ingresses(const struct rewriting *r, const struct ways *before);
/* ways_gateways.c: add to `w` the routing entries in Contour, Traefik, Gloo or APISIX objects. */
void ways_add_gateway(const struct rewriting *r, const struct canary *canary,
                      const struct provider_features *f, struct ways *w);
/*
 * Return the kind of resource in which Contour, Traefik, Gloo or APISIX defines its hosts, such as
 * "HTTPProxy". Returns NULL for other providers.
 */
const char *ways_gateway_kind(const struct provider_features *f);
/*
 * ways_compare.c: check whether the routing entry `way` matches a request with the host, path and
 * conditions of `request`.
 */
bool way_takes(const struct way *way, const struct way *request);
/* Does the host `pattern` of a routing entry match `host`? It may be "" or begin with "*". */
bool way_takes_host(const char *pattern, const char *host);
/*
 * Collect in r->arena the routing entries that apply to `canary` with the provider `f`. Returns
 * NULL when memory is out.
 */
struct ways *ways_of(const struct rewriting *r, const struct canary *canary,
                     const struct provider_features *f);
/* Does `way` lead to the Canary's Service and port? */
bool way_is_own(const struct rewriting *r, const struct way *way);

#endif
