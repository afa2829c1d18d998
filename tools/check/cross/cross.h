/*
 * tools/check/cross/cross.h — what is kept of every document for the checks across documents.
 *
 * Names are interned; a record is a few numbers. A Canary with two references takes about 160
 * bytes. Private to cross.c and the files cross_*.c.
 *
 * What a reference means is asked of near.c and elsewhere.c alone. Two things are never mistakes:
 * an object of another cluster (adapters/manifest/objects.h), and one that somebody else may bring.
 */
#ifndef COALMINE_CHECK_CROSS_CROSS_H
#define COALMINE_CHECK_CROSS_CROSS_H

#include "adapters/manifest/objects.h"
#include "tools/check/internal.h"

/* Where a document was read. */
struct seat {
    uint32_t home; /* name of its place */
    uint32_t file;
};

/* What is kept of an object in place of its tree. A text is a name, and 0 means none. */
struct summary {
    uint32_t ns, name; /* names; ns 0 = whoever applies the file says it */
    struct seat seat;
    uint32_t line;
    union {
        struct {                    /* Deployment, DaemonSet */
            uint32_t selector;      /* " a=b c=d ", the label of the rollout first */
            uint32_t pod_labels;    /* " a=b c=d " */
            uint32_t port_names;    /* " a b " */
            uint32_t volume_claims; /* " a b " */
            uint32_t configs;       /* " ConfigMap/a Secret/b ", what its pods read */
            uint32_t probe_seconds;
        } workload;
        struct {
            uint32_t selector, labels; /* " a=b c=d " */
            uint32_t port_names;       /* " a b " */
            uint32_t opaque_ports;     /* cross_read_opaque_ports() */
            uint32_t numbered_port;    /* a port of the pods that it calls by number */
        } service;
        struct { /* HPA, ScaledObject */
            uint32_t target_kind, target_name;
        } scaler;
        struct {
            uint32_t services; /* " a b " */
        } ingress;
        struct { /* MetricTemplate; an AlertProvider has only the Secret */
            uint32_t secret, secret_line;
            uint32_t variables; /* " a b ", those that the query needs */
            uint32_t query;
            uint32_t promql; /* the beginning of the query, if that is PromQL */
            enum query_scale scale;
        } source;
    };
    uint16_t col;
    uint8_t kind; /* enum object_kind */
    uint8_t flags;
};
enum {
    FLAG_APPLIED = 1, /* together with the others of its place, for certain */
    FLAG_USED = 128,  /* of a kind that is not checked: a reference means it */
    FLAG_LABELLED = 2,
    FLAG_LONG_LABEL = 4,   /* no room for -primary behind the value of the selector label */
    FLAG_NO_PRE_STOP = 64, /* Deployment, DaemonSet */
    FLAG_REPLICAS = 8,     /* Deployment: its file sets replicas above 0 */
    FLAG_RECREATES = 32,   /* Deployment */
    FLAG_SCRAPED = 16,     /* Service, or the pods of a workload: it has prometheus.io/scrape */
    FLAG_MIN_ONE = 8,
    FLAG_WIDE = 16,
    FLAG_DURATION = 32,
    FLAG_WINDOW = 64, /* MetricTemplate: its query says {{ interval }} */
    FLAG_ONE_POD = 2, /* PersistentVolumeClaim: who may mount it */
    FLAG_ONE_NODE = 4
};

/* The metric's interval is no duration; it has none; the metric decides nothing. */
enum { NO_DURATION = 1, NO_INTERVAL = 2, OBSERVED = 4 };
enum ref_kind { REF_TARGET, REF_SCALER, REF_INGRESS, REF_TEMPLATE, REF_ALERT, REF_SECRET };

struct ref {
    uint32_t ns, name;
    uint32_t line;
    uint16_t col;
    uint16_t above; /* REF_TEMPLATE: the metric begins so many lines above */
    uint32_t variables; /* REF_TEMPLATE: those that it gives, " a b " */
    uint8_t kind;   /* enum ref_kind */
    uint8_t index;  /* of the metric or alert, 255 = more */
    uint8_t flags;  /* REF_TEMPLATE: NO_DURATION, NO_INTERVAL, OBSERVED, and bounds_shape() */
    uint8_t metric_col;
    uint8_t problems[SCALE_COUNT - 1]; /* REF_TEMPLATE: its enum scale_problem for each scale */
};

struct canary_record {
    uint32_t ns, name, target, apex;
    struct seat seat;
    uint32_t line;
    uint32_t refs; /* index of the first */
    uint16_t ref_count;
    uint16_t col;
    uint32_t port, deadline; /* targetPort name or number as a name; seconds */
    uint32_t port_line;
    uint32_t reach; /* as in struct route_record; 0 = its route is of no kind that is compared */
    uint8_t target_kind; /* enum object_kind */
    uint8_t flags;       /* CANARY_… */
    bool is_worker, moves_users, in_place;
    bool may_be_blind;        /* unless a MetricTemplate sees wrong answers (CM317) */
    bool needs_requests;      /* its strategy fails if sidecars read none on mesh_port */
    bool names_protocol;      /* of mesh_port, so that what its Service says does not count */
    bool shares_service;      /* Service NAME leads to the new pods too */
    bool asks_only_proxies;   /* no metric reads the series of its pods */
    uint16_t mesh_port;       /* the port that Istio's sidecars call; 0 = none */
};
enum {
    CANARY_ROUTED = 1, /* requests go to -primary and -canary, past the Service itself */
    CANARY_TRAFFIC_POLICY = 32,
    CANARY_TEMPLATES_DECIDE = 64, /* check_templates_decide() */
    CANARY_STEP_BACK = 2,
    CANARY_DISCOVERY = 4,
    CANARY_APPLIED = 8, /* as FLAG_APPLIED */
    CANARY_OPEN = 16    /* its kustomization brings objects that are not in the files */
};

/*
 * A value of a rollout's label that a budget or a policy asks for. With KIND_SERVICE a policy names
 * a Service: `pair` is that name, and `words` the policy's kind. KIND_OTHER is a Service's
 * selector. With KIND_HPA, a VerticalPodAutoscaler names a workload: `pair` is "Deployment/shop".
 */
struct selection {
    uint32_t pair;  /* "app=shop" */
    uint32_t words; /* " a=b ", all that it asks for */
    uint32_t ns, name;
    uint32_t foreign; /* with KIND_POLICY: the kind of another project, as a name; or 0 */
    struct seat seat;
    uint32_t line;
    uint16_t col;
    uint8_t kind; /* enum object_kind of who asks */
    bool guards;  /* `foreign` allows or refuses requests */
    bool plain;   /* `foreign` may not know matchExpressions */
    bool peer;    /* NetworkPolicy: of those who are let in or out */
};

/* What a Canary's spec.service says for monitors. Most say nothing, and have no such record. */
struct service_marks {
    uint32_t canary;                     /* index */
    uint32_t apex_labels, canary_labels; /* " a=b " */
    uint32_t port_name;                  /* 0 = http */
    bool canary_is_annotated;            /* Service NAME-canary has prometheus.io/scrape */
};

/* A ServiceMonitor, a PodMonitor, or their like. */
struct monitor {
    uint32_t kind, ns, name;
    uint32_t
        selector;    /* terms: "a=,x,y, " is In, "a!,x, " NotIn, "a= " Exists, "a! " the opposite */
    uint32_t ports;  /* " a b "; 0 = any */
    uint32_t spaces; /* " a b ", the namespaces that it looks at; 0 = its own */
    struct seat seat;
    uint32_t line, col;
    bool everywhere, of_pods;
};

/* A host that a Canary takes at a gateway. */
struct claim {
    uint64_t key;    /* hash of the gateway, the host, and what else is asked of the requests */
    uint32_t canary; /* index */
    uint32_t line;
    uint16_t col;
};

/* A Canary with coalmine.dev/group. */
struct group_record {
    uint32_t home, name, key, steps; /* names */
    uint32_t starts;                 /* name: when it may start (groups.c); 0 = always */
    uint32_t canary;                 /* index */
    uint32_t line, col;
};

/* A Gateway, or with `controller` a GatewayClass. */
struct gateway_record {
    uint32_t ns, name, class_name, controller;
    struct seat seat;
};

/* A route in the files, or the route of a Canary. */
struct route_record {
    uint32_t ns, name;
    uint32_t canary; /* name; 0 = it is an object of its own */
    uint32_t reach;  /* name of its text (adapters/router/reach.h), or LONG_REACH and an index */
    struct seat seat;
    uint32_t line;
    uint16_t col;
    bool told;
    const struct canary_record *of; /* with `canary` */
    uint32_t bypassed;              /* name of the last Canary that it was said to bypass */
};
#define LONG_REACH 0x80000000u

/* A ConfigMap or Secret whose name ends in a hash, or gets one from Kustomize. */
struct generated_config {
    uint32_t ns, name; /* the name is "ConfigMap/NAME" */
    struct seat seat;
    uint32_t line, col;
    bool is_kept, by_kustomize;
};

struct array {
    void *items;
    size_t count, cap, size;
};

struct cross {
    struct array objects, refs, canaries, selections, claims, groups;
    struct array generated, monitors, service_marks;
    struct deciding_query *deciding; /* of in_place_queries.c: a list in the memory of the check */
    struct array routes, gateways, long_reaches; /* the last has texts from malloc */
    struct array bringers; /* namespaces in which others make objects, as names; 0 = any */
    struct objects set;    /* `objects`, filed by cross_file_objects(); no name is added then */
    struct array canary_homes;            /* of elsewhere.c, after the last file */
    struct array uses;                    /* of used.c, after the last file */
    const struct check *check;            /* with `set`: it has the names of the files */
    bool open;                            /* a chart was left out: any object may come from it */
    char *text;                           /* names, each NUL-terminated; offset 0 = "" */
    size_t text_len, text_cap;
    uint32_t *table; /* offsets by hash; 0 = free */
    size_t table_size, table_count;
    bool has_sizers;       /* some selection is of a VerticalPodAutoscaler */
    bool paths_may_differ; /* of some routes; without that, no Canary hides another */
    bool uses_are_sorted;
    bool failed;
};

struct pass {
    struct cross *x;
    struct check *c;
    bool have[KIND_COUNT];
    uint16_t
        *meant; /* by name: a bit for each kind of which some reference has that name; or NULL */
};

/* ---- names.c ---- */

/* A copy of the item at the end of one of the arrays; NULL, and x->failed, when memory is out. */
void *cross_push(struct cross *x, struct array *a, const void *item);
/* The offset of a name, which is kept from now on; the same for the same text. */
uint32_t cross_name(struct cross *x, const char *s);
/* The same for a text that may be as long as a query. */
uint32_t cross_long_name(struct cross *x, const char *s);
/* A name as text. */
const char *cross_text(const struct cross *x, uint32_t name);
/* The offset of a name that is kept, or UINT32_MAX. */
uint32_t cross_known_name(const struct cross *x, const char *s);

/* ---- near.c: what a reference means ---- */

/* The name of the first `len` bytes of a place; UINT32_MAX = no document was read there. */
uint32_t cross_known_place(const struct cross *x, const char *place, size_t len);
/*
 * To be done after cross_index_folders, and before anything is looked up. False when memory is
 * out. The set lives until cross_unfile_objects.
 */
bool cross_file_objects(struct pass *p);
void cross_unfile_objects(struct cross *x);
/* What the set answers to a reference from `seat`. */
struct object_match cross_match(const struct cross *x, const struct seat *seat,
                                enum object_kind kind, uint32_t ns, uint32_t name);
/*
 * The object that a reference from `seat` means, or NULL: it is not given, or several are equally
 * near.
 */
struct summary *cross_nearest(const struct cross *x, const struct seat *seat, enum object_kind kind,
                              uint32_t ns, uint32_t name);
/* The same for a Canary, which also finds what belongs to it in other folders. */
struct summary *cross_meant(const struct cross *x, const struct canary_record *cd,
                            enum object_kind kind, uint32_t ns, uint32_t name);
/* Say that it is not given, unless it may come from elsewhere. `cd`: whose reference, or NULL. */
struct wanted {
    enum rule_id rule;
    enum object_kind kind;
    const struct seat *seat;
    uint32_t ns, name;
    uint32_t line, col;
    const char *path;
    bool open; /* CANARY_OPEN of who wants it */
    const struct canary_record *cd;
};
void cross_missing(struct pass *p, const struct wanted *w);
/* Do they fit? 0 is a namespace that is said later. */
static inline bool same_namespace(uint32_t a, uint32_t b)
{
    return a == b || a == 0 || b == 0;
}
/* "shop/basket", or "basket" where the namespace is said later. */
const char *cross_full_name(struct pass *p, uint32_t ns, uint32_t name);
const char *cross_kind_word(enum object_kind kind);

/* ---- elsewhere.c: folders below and beside a Canary ---- */

void cross_index_folders(struct cross *x);
/* Why a match in another folder is left out; NULL = it counts. */
const char *cross_why_left_out(const struct cross *x, const struct canary_record *cd,
                               struct object_match m);
/* Is what lies at `seat` applied to the same cluster as the Canary? */
bool cross_belongs(const struct cross *x, const struct canary_record *cd, const struct seat *seat);
/* Has the folder of `seat` no Canary, and is it of no other environment than `from`? */
bool cross_is_application_folder(const struct cross *x, const struct seat *from,
                                 const struct seat *seat);
bool cross_has_one_canary_folder(const struct cross *x);

/* ---- used.c: which objects of other kinds were compared with ours ---- */

void cross_use(struct cross *x, const char *kind, const struct seat *seat, uint32_t ns,
               uint32_t name);
void cross_use_selection(struct cross *x, const struct selection *s);
/* Adds the objects that references have meant. */
void cross_use_meant(struct pass *p);

/* ---- read.c ---- */

/* " a=b c=d ", or 0 when there is none. */
uint32_t cross_label_words(struct cross *x, const struct node *labels);

/* ---- cross.c ---- */

/* The first word of " a b " that is not in `others`, copied for a message; NULL = none. */
const char *cross_first_missing(struct pass *p, const char *words, const char *others);

/* ---- select.c: what is read of selectors, and whom they miss ---- */

void cross_read_selectors(struct cross *x, enum object_kind kind, const struct node *root,
                          const struct summary *o, uint32_t line_base);
void cross_read_attachment(struct cross *x, const char *kind, const struct node *root,
                           struct selection s, uint32_t line_base);
/* A label selector; if it has neither matchLabels nor matchExpressions, it is the labels. */
void cross_read_selector(struct cross *x, const struct selection *like, const struct node *n,
                         uint32_t line_base);
/* Budgets, policies and volumes that do not fit a rollout. */
void cross_check_fit(struct pass *p);

/* ---- foreign.c ---- */

/* What an object of another project selects. `like` has its seat and namespace. */
void cross_read_foreign(struct cross *x, const char *kind, const struct node *root,
                        struct selection like, uint32_t line_base);

/* ---- monitors.c ---- */

/* Keeps monitors, and no other kind. `m` has the seat and the namespace. */
void cross_read_monitor(struct cross *x, const char *kind, const struct node *root,
                        struct monitor m, uint32_t line_base);
void cross_read_scraped_service(struct cross *x, const struct node *root, struct summary *o);
void cross_read_scraped_canary(struct cross *x, const struct canary_view *v,
                               struct canary_record *cd);
bool cross_asks_for_scrapes(const struct node *metadata);
void cross_check_monitors(struct pass *p);

/* ---- scalers.c ---- */

/* Autoscalers of a target, and whether its Canary knows them. */
void cross_check_scalers(struct pass *p);

/* ---- versions.c ---- */

void cross_check_versions(struct pass *p);

/* ---- in_place.c, in_place_queries.c ---- */

/* The values of workload.configs and service.numbered_port in a summary. */
uint32_t cross_read_configs(struct cross *x, const struct node *deployment);
uint32_t cross_read_port_number(struct cross *x, const struct node *service);
/* Of a ConfigMap, a Secret or a kustomization. `like` has its seat and namespace. */
void cross_read_generated(struct cross *x, const char *kind, const struct node *root,
                          struct generated_config like, uint32_t line_base);
/* `r` is the Canary's reference to its Deployment. */
void cross_check_in_place(struct pass *p, const struct canary_record *cd, const struct ref *r,
                          const struct summary *deployment);
/* Of the Canary in place that is added next. */
void cross_read_deciding(struct cross *x, struct check *c, const struct canary_view *v);
void cross_check_deciding(struct pass *p);

/* ---- hosts.c ---- */

void cross_read_hosts(struct cross *x, const struct canary_view *v, uint32_t line_base);
void cross_check_hosts(struct pass *p);

/* ---- routes.c ---- */

/* The value of canary_record.reach. */
uint32_t cross_read_reach(struct cross *x, const struct canary_view *v, uint32_t ns, uint32_t apex);
/* Keeps routes and Gateways, and no other kind. `r` has the seat and the namespace. */
void cross_read_route(struct cross *x, const char *kind, const struct node *root,
                      struct route_record r, uint32_t line_base);
/* Sets mesh_port and what belongs to it. */
void cross_read_mesh_port(const struct canary_view *v, struct canary_record *cd);
/* Where sidecars read no requests to a Service, as " headless 443=tls 5432=tcp "; 0 = nowhere. */
uint32_t cross_read_opaque_ports(struct cross *x, const struct node *root);
void cross_check_mesh_port(struct pass *p, const struct canary_record *cd);
void cross_check_routes(struct pass *p);
void cross_free_routes(struct cross *x);

/* ---- gateways.c ---- */

/* `r` has the seat, the namespace and the name of a Gateway or a GatewayClass. */
void cross_read_gateway(struct cross *x, const struct node *root, struct route_record r);
void cross_check_gateways(struct pass *p, const struct canary_record *cd, const cJSON *reach);

/* ---- groups.c ---- */

void cross_read_group(struct cross *x, const struct canary_view *v, uint32_t home,
                      uint32_t line_base);
void cross_check_groups(struct pass *p);

/* ---- pairs.c ---- */

/*
 * Two things that exclude each other: an error where both are applied for certain, a warning where
 * they lie in one folder. False: they are of two clusters.
 */
struct pair_side {
    const struct seat *seat;
    bool applied;
};
bool cross_pair(struct pass *p, enum rule_id rule, struct pair_side a, struct pair_side b,
                enum severity *ret_severity);
/* The same for a Canary and an object that it means, wherever that lies. */
enum severity cross_pair_severity(struct pass *p, enum rule_id rule, const struct canary_record *cd,
                                  const struct summary *o);
/* What two Canaries must not share. Reorders them: last. */
void cross_check_pairs(struct pass *p);

#endif
