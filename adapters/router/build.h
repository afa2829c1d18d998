/*
 * adapters/router/build.h — what the builders of this folder share: the call in progress, what
 * they all write alike, and the table of routers. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_BUILD_H
#define COALMINE_ROUTER_BUILD_H

#include "adapters/base/json_build.h"
#include "adapters/base/shape.h"
#include "adapters/manifest/mesh_shape.h"
#include "adapters/router/router.h"
#include "adapters/router/table.h"

/* Define NAME_shape from NAME_fields, and NAMEs_shape as a list of those. */
#define SHAPE(name) static const struct shape name##_shape = {SHAPE_STRUCT, NULL, name##_fields}
#define SHAPES(name) static const struct shape name##s_shape = {SHAPE_LIST, &name##_shape, NULL}

/* ---- one call ---- */

/* The Services of a Canary: `<apex>`, `<apex>-primary`, `<apex>-canary`. */
struct service_names {
    const char *apex;
    char *primary, *canary;
};

/* A call in progress: the request, what the Canary says, the names in use and the result so far. */
struct call {
    const struct router *router;
    const struct router_request *request;
    const struct router_options *options;
    const char *provider;
    const struct object_spec *spec;
    const struct service_spec *service;
    const struct split_spec *analysis;
    const struct affinity_spec *affinity; /* NULL when there is none */
    const cJSON *match;                   /* of the analysis, when it has entries; else NULL */
    const char *ns, *name;                /* of the Canary */
    const char *phase;                    /* status.phase or "" */
    int64_t port;                         /* spec.service.port */
    struct service_names names;
    /* What service_look_at_ports() found: */
    bool many_ports;       /* primary and canary have more than the Canary's port */
    bool speaks_h2c;       /* the Canary's port takes gRPC, or other HTTP/2 without TLS */
    bool only_implies_h2c; /* by a word such as grpc, which says nothing of TLS */
    bool detects_protocol; /* Istio keeps doing so on the unnamed port; see service_found()  */
    bool is_opaque;        /* Istio's sidecars do not read the requests to that port */
    bool is_tls;           /* nor do they follow its TCP routes */
    bool is_headless;      /* the Service that was there before the Canary */
    bool contour_misses_h2c; /* its appProtocol says h2c in a word that Contour does not know */
    cJSON *found_proxy;      /* Contour: the spec of the HTTPProxy that is there, or NULL */
    cJSON *kept;             /* Istio, Contour: the found_settings() of that route */
    cJSON *given;            /* names of the route's settings that come from the Canary, or NULL */
    cJSON *filters;          /* Gateway API: see gateway_look_at_filters() */
    cJSON *other_ports;      /* Istio: see istio_look_at_ports() */
    char *found_scheme;    /* Traefik: what the user gave its services, or NULL */
    char *found_port_name; /* the name that the Canary's port has there, or NULL */
    struct strbuf label;   /* see call_label */
    struct object_plan *plan;
};

/* Open a call and clear the result; release what it holds and return the result's code. */
void call_begin(struct call *c, const struct router_request *q, struct object_plan *result);
int call_end(struct call *c);
/* Name of the object in error texts; lives until the end of the call or the next call_label. */
const char *call_label(struct call *c, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Does another Canary release `service`? Its Service `<service>-canary` tells. */
bool call_has_other_canary(const struct call *c, const char *service);
/* A new object: apiVersion, kind, metadata (with the owner reference where wanted), spec. Takes all
 * over. */
cJSON *call_new_object(struct call *c, const struct resource *r, const char *name, cJSON *labels,
                       cJSON *annotations, cJSON *spec);
/* Build the options of a DELETE that spares any later object with the name of `live`. */
cJSON *delete_options_for(const cJSON *live);
/* A copy of a live object with another spec (taken over); keeps unknown spec fields where that is
 * wanted. */
cJSON *call_with_spec(const struct call *c, const struct shape *shape, const cJSON *live,
                      cJSON *spec);
/* Replace metadata.labels and metadata.annotations, both taken over. */
void object_set_metadata(cJSON *object, cJSON *labels, cJSON *annotations);

/* Metadata that spec.service.apex asks for; annotations include the two that keep Flux away. */
cJSON *call_labels(const struct call *c);
cJSON *call_annotations(const struct call *c);
/* Add the two annotations that keep Flux from reverting an object. */
void annotations_add_flux(cJSON *annotations);
/* Whether the live metadata differs from the wanted labels and annotations. */
bool metadata_differs(const cJSON *live, const cJSON *labels, const cJSON *annotations);

/*
 * The common shape of a reconcile: one object whose spec is a function of two weights. The object
 * is made when absent; when it differs in anything but what `comparable` takes out, it is replaced,
 * at rest (the defect "reset-weights") or with the weights it has.
 */
struct simple_route {
    const struct resource *resource;
    const char *name;
    const struct shape *shape; /* of the spec */
    const char *label;         /* "TrafficSplit podinfo.test": begins every error text */
    const char *read_error;    /* follows the label if the object cannot be read, as in Flagger */
    const char *sides;         /* as in "services not found"; NULL = that error names the two */
    bool manages_metadata;     /* labels and annotations of spec.service.apex */
    /* Others may add fields to its lists and objects. Not where one field excludes another. */
    bool keeps_nested;
    cJSON *(*make)(const struct call *c, int64_t primary, int64_t canary);
    /* Take out of a spec in normal form what a rollout changes. */
    void (*strip)(cJSON *spec);
    /* The weights in a spec in normal form; false when there are none. */
    bool (*read)(const struct call *c, const cJSON *spec, struct routing *ret_routing);
};
/*
 * `created`, a new object (call_new_object) in place of the plain one, may be NULL. It is taken
 * over and dropped when the object exists.
 */
int reconcile_simple(struct call *c, const struct simple_route *route, cJSON *created);
/* The live object, or the call's error. */
int read_simple(struct call *c, const struct simple_route *route, cJSON **ret_live);
/* The weights of the live object, or the call's error. */
int weights_of_simple(struct call *c, const struct simple_route *route, const cJSON *live,
                      struct routing *ret_routing);
/* For a router that has `simple`. set_simple keeps nothing of the spec that is there. */
int get_simple(struct call *c, struct routing *ret_routing);
int set_simple(struct call *c, const struct routing *routing);
int finalize_simple(struct call *c);
/* Write a live object back with another spec in normal form (taken over). */
void put_spec(struct call *c, const struct simple_route *route, const cJSON *live, cJSON *spec,
              const char *error);
/* Remove the member at the end of `path` (ends with NULL) wherever the path leads; lists are
 * walked. */
void strip_path(cJSON *v, const char *const *path);
/* Whether two normal forms differ; [] and absent are different only with the quirk. Takes both
 * over. */
bool specs_differ_strictly(const struct call *c, cJSON *a, cJSON *b);

/* The text of Go's %+v for a string matcher and a map of them; appended. */
void string_match_print(struct strbuf *b, const cJSON *match);
void string_match_map_print(struct strbuf *b, const cJSON *map);
/* uri.prefix of the first entry of service.match, else "/". */
const char *call_first_prefix(const struct call *c);

/* retryOn split at commas, or the single `otherwise`. */
cJSON *retry_events(const cJSON *retries, const char *otherwise);
/* A copy of spec.service.retries without blanks in retryOn, which no server takes; or NULL. */
cJSON *call_retries(const struct call *c);
/* A Go duration in whole milliseconds; false when it is none. */
bool duration_ms(const char *s, int64_t *ret_ms);

/* ---- the table ---- */

/* A constant `router_NAME` of this type, and a line in table.h. Only `simple` may be NULL. */
struct router {
    const char *name;
    int (*reconcile)(struct call *c);
    int (*get)(struct call *c, struct routing *ret_routing);
    int (*set)(struct call *c, const struct routing *routing);
    int (*finalize)(struct call *c);
    struct simple_route (*simple)(struct call *c); /* its one object, or NULL */
};

/* review.c: Fail if the Canary asks for what must not be written. `splits`: the canary gets users.
 */
int call_refuse_faults(struct call *c, bool splits);

int router_does_nothing(struct call *c);

#define ROUTER_DECLARED(provider, match, id, features_id, queries)                                 \
    extern const struct router router_##id;
ROUTERS(ROUTER_DECLARED)
#undef ROUTER_DECLARED

/* Was `live` made for the Canary, and is it kept by the target or the primary? */
bool call_has_second_owner(const struct call *c, const cJSON *live);
/* Is the Canary deleted, and `live` a Service or route of its own that stays for the target? */
bool call_outlives_canary(const struct call *c, const cJSON *live);

#endif
