/*
 * adapters/router/route_view.h — the hosts, matches and backends of a route, in one form for all
 * kinds.
 *
 * This is the one reader of the user's routes, for the operator, `check`, `init` and `convert`. It
 * reads one object, and follows no reference to another. Texts are never NULL.
 */
#ifndef COALMINE_ROUTER_ROUTE_VIEW_H
#define COALMINE_ROUTER_ROUTE_VIEW_H

#include "adapters/yaml/node.h"

/* If several routes lead to one Service, `init` takes the provider of the first kind here. */
enum route_kind {
    ROUTE_HTTP,
    ROUTE_GRPC,
    ROUTE_ISTIO,
    ROUTE_TRAEFIK, /* IngressRoute */
    ROUTE_CONTOUR,
    ROUTE_APISIX,
    ROUTE_OPENSHIFT,
    ROUTE_INGRESS,
    ROUTE_TRAEFIK_SERVICE,
    ROUTE_GLOO, /* Gloo's VirtualService */
    ROUTE_GLOO_TABLE,
    ROUTE_NONE
};

enum path_form {
    PATH_EXACT,
    PATH_REGEX,
    PATH_PREFIX,     /* whole parts of the path: /api takes /api/v1, but not /apiv2 */
    PATH_TEXT_PREFIX /* /api takes /apiv2, too */
};

/* One kind of request that a rule takes. */
struct route_match {
    const char *host; /* "" = the hosts of the rule */
    enum path_form form;
    const char *path;        /* "" = it names none */
    bool when;               /* it has more conditions, such as a header */
    const struct node *node; /* or NULL, if the rule has no list of matches */
    struct route_match *next;
};

enum backend_kind {
    BACKEND_SERVICE,
    BACKEND_ROUTE,    /* an included HTTPProxy, or a TraefikService */
    BACKEND_UPSTREAM, /* Gloo's */
    BACKEND_OTHER     /* such as a host on the internet */
};

struct route_backend {
    enum backend_kind kind;
    const char *name;
    const char *ns;   /* "" = the route's */
    const char *port; /* a number, a name, or "" */
    const struct node *node;
    struct route_backend *next;
};

struct route_rule {
    const struct node *node;
    const char *field;              /* the path of its list, such as ".spec.rules" */
    const struct node *hosts;       /* a list; none = any host */
    bool is_tcp;                    /* it passes connections on, without reading requests */
    bool is_default;                /* the default backend of an Ingress */
    struct route_match *matches;    /* at least one */
    struct route_backend *backends; /* none in a redirect, for instance */
    struct route_rule *next;
};

struct route_view {
    const struct node *hosts, *parents; /* lists as the route writes them, or NULL */
    const char *ingress_class;
    struct route_rule *rules;
    struct route_rule *includes; /* of an HTTPProxy */
};

enum route_kind route_kind_of(const char *api_version, const char *kind);
/* Return the name of the Kubernetes kind, such as "HTTPRoute". */
const char *route_kind_name(enum route_kind kind);
/*
 * Read a route's hosts, matches and backends into a form that is the same for all kinds. `root` is
 * the whole object. The result is incomplete if the arena runs out of memory.
 */
struct route_view route_view_read(struct arena *arena, enum route_kind kind,
                                  const struct node *root);
/* Read a Canary's spec.service.match, which has the form of Istio's matches. `list` may be NULL. */
struct route_match *route_view_matches(struct arena *arena, const struct node *list);
/*
 * Parse an Istio host into a backend. The host is NAME, NAME.NAMESPACE, or a longer DNS name. Texts
 * are NULL if memory runs out.
 */
struct route_backend route_view_host(struct arena *arena, const char *host);
/* Return the key that spec.service.match uses for `form`: "exact", "regex" or "prefix". */
const char *path_form_key(enum path_form form);

#endif
