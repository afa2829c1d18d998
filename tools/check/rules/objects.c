/*
 * What a rollout would create, and whether anybody takes it: CM619 to CM621. The routers themselves
 * are asked, so a Canary that they refuse is refused here in their words.
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/yaml/node.h"
#include "tools/check/internal.h"
#include "adapters/router/render.h"

enum { LABEL_MAX = 63, SUFFIX_MAX = 8 /* -primary */ };

static void no_port(struct check *c, const struct canary_view *v)
{
    check_find(
        c, CM620, v->spec, ".spec.service", "add spec.service with the port of the application",
        "there is no spec.service.port: the Services would have port 0, which no server takes");
}

/* ---- names ---- */

/*
 * Explain why `name` is not a valid Service name, or return NULL. The API server wants a DNS label
 * that starts with a letter.
 */
static const char *label_problem(const char *name)
{
    size_t len = strlen(name);

    if (name[0] < 'a' || name[0] > 'z')
        return "does not start with a lower case letter";
    for (const char *s = name; *s; s++)
        if (!((*s >= 'a' && *s <= 'z') || (*s >= '0' && *s <= '9') || *s == '-'))
            return "may have lower case letters, digits and '-' only";
    if (name[len - 1] == '-')
        return "ends with '-'";
    return len > LABEL_MAX ? "is longer than 63 characters" : NULL;
}

/*
 * Report an invalid Service name at the field that it is made from. Returns true if it is invalid,
 * so that the caller reports only one of the Canary's three Services.
 */
static bool service_name(struct check *c, const struct canary_view *v, const char *name)
{
    const struct node *given = node_get(v->service, "name");
    bool own = *node_text(given) != 0;
    const char *problem = label_problem(name);

    if (problem == NULL)
        return false;
    check_find(
        c, CM621, own ? given : node_get(v->target, "name"),
        own ? ".spec.service.name" : ".spec.targetRef.name",
        check_text(c, "give spec.service.name, with at most %d characters", LABEL_MAX - SUFFIX_MAX),
        "the rollout needs a Service '%.80s', but such a name %s", name, problem);
    return true;
}

/* ---- ports ---- */

/*
 * Check whether `name` is valid for a Service's port. Any DNS label will do, such as the 80-8080
 * that `kubectl create service` writes.
 */
static bool is_service_port_name(const char *name)
{
    size_t len = strlen(name);

    return len <= 63 && name[0] != '-' && name[len - 1] != '-' &&
           strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == len;
}

static bool is_container_port_name(const char *name)
{
    return is_service_port_name(name) && strlen(name) <= 15 &&
           strpbrk(name, "abcdefghijklmnopqrstuvwxyz") != NULL && strstr(name, "--") == NULL;
}

/*
 * Report an invalid portName or targetPort, and return whether there was one. A target port of 0 or
 * "0" counts as unset, because Flagger writes it into Canaries that it gives a finalizer.
 */
static bool wrong_port(struct check *c, const struct canary_view *v)
{
    const struct node *name = node_get(v->service, "portName"),
                      *target = node_get(v->service, "targetPort");
    const char *port_name = node_text(name), *target_name = node_text(target);
    bool found = false;

    if (*port_name && !is_service_port_name(port_name)) {
        found = true;
        check_find(c, CM621, name, ".spec.service.portName",
                   "lower case letters, digits and '-', at most 63 characters",
                   "'%.60s' is not a name for a port: the server refuses the Services", port_name);
    }
    if (*target_name && strcmp(target_name, "0") != 0 && !is_container_port_name(target_name)) {
        found = true;
        check_find(c, CM621, target, ".spec.service.targetPort",
                   "lower case letters, digits and '-', with a letter, at most 15 characters",
                   "'%.60s' is not a name for a port: the server refuses the Services",
                   target_name);
    }
    if (target && target->kind == NODE_INT &&
        (target->u.integer < 0 || target->u.integer > 65535)) {
        found = true;
        check_find(c, CM621, target, ".spec.service.targetPort", "use 1 to 65535",
                   "%lld is not a port: the server refuses the Services",
                   (long long)target->u.integer);
    }
    return found;
}

/* ---- durations ---- */

/*
 * Report timeouts that are not durations, and return whether there were any. These fields are
 * written into routes unchanged.
 */
static bool no_duration(struct check *c, const struct canary_view *v)
{
    const struct provider_features *f = v->features;
    const struct {
        const struct node *at;
        const char *path;
        bool used;
    } fields[] = {
        {node_get(v->service, "timeout"), ".spec.service.timeout", f->timeout},
        {node_get(v->service, "backendTimeout"), ".spec.service.backendTimeout",
         f->backend_timeout},
        {node_at(v->service, "retries", "perTryTimeout", NULL),
         ".spec.service.retries.perTryTimeout", f->retries},
    };
    bool found = false;

    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        const char *text = node_text(fields[i].at);
        int64_t ms;

        if (!fields[i].used || *text == '\0' || strncmp(text, "infinit", 7) == 0 ||
            check_duration(fields[i].at, &ms))
            continue;
        found = true;
        check_find(c, CM621, fields[i].at, fields[i].path, "such as 15s or 1m30s",
                   "'%.60s' is not a duration: the server refuses the route", text);
    }
    return found;
}

/* ---- what Istio refuses ---- */

static void wildcard(struct check *c, const struct canary_view *v, const cJSON *object)
{
    const cJSON *spec = json_get(object, "spec"), *gateways = json_get(spec, "gateways");
    const struct node *hosts = node_get(v->service, "hosts");
    /* Without a provider Istio is a guess. */
    bool known = v->provider_given || check_options(c)->provider_told;

    if (!json_list_holds(json_get(spec, "hosts"), "*") ||
        !(json_is_empty(gateways) || json_list_holds(gateways, "mesh")))
        return;
    check_find_as(
        c, known ? SEVERITY_ERROR : SEVERITY_WARNING, CM619, hosts ? hosts : v->service,
        ".spec.service.hosts",
        node_get(v->service, "gateways")
            ? "take mesh out of spec.service.gateways, or name the hosts"
            : "name the gateway under spec.service.gateways, or name the hosts",
        "Istio refuses the host '*' for the mesh, and without a gateway the route is for the "
        "mesh");
}

/* ---- what the Gateway API refuses ---- */

/* Its schema has this limit for a route's hostnames, and for the headers of one match. */
enum { ROUTE_ITEMS_MAX = 16 };

static bool too_many(struct check *c, const struct canary_view *v, const cJSON *list,
                     const char *path, const char *what)
{
    if (json_count(list) <= ROUTE_ITEMS_MAX)
        return false;
    check_find_as(c, SEVERITY_WARNING, CM621, canary_place(v->root, path), path,
                  "coalmine render prints the route",
                  "the route would have %zu %s, and the API server takes %d", json_count(list),
                  what, ROUTE_ITEMS_MAX);
    return true;
}

static void route_lists(struct check *c, const struct canary_view *v, const cJSON *spec)
{
    const char *path = v->match ? ".spec.analysis.match" : ".spec.service.match";
    const cJSON *rules = json_get(spec, "rules"), *rule, *match;

    (void)too_many(c, v, json_get(spec, "hostnames"), ".spec.service.hosts", "hosts");
    cJSON_ArrayForEach(rule, rules)
    {
        const cJSON *matches = json_get(rule, "matches");

        cJSON_ArrayForEach(match, matches)
        {
            if (too_many(c, v, json_get(match, "headers"), path, "headers in one match"))
                return;
        }
    }
}

/* ---- the rules ---- */

/*
 * Check whether the Canary's generated Services and routes are certain to be valid, so that they
 * need not be rendered and checked.
 */
static bool is_fine(const struct canary_view *v)
{
    const struct object_spec *said = &v->said.objects;

    /* A GRPCRoute takes fewer fields than an HTTPRoute. */
    if (node_at(v->metadata, "annotations", "coalmine.dev/route-kind", NULL) != NULL)
        return false;
    if (v->features->gateway_refs && json_count(said->service.hosts) > ROUTE_ITEMS_MAX)
        return false;
    return render_is_sure(&v->said) && !json_list_holds(said->service.hosts, "*") &&
           label_problem(said->apex) == NULL && strlen(said->apex) <= LABEL_MAX - SUFFIX_MAX;
}

static void refused(struct check *c, const struct canary_view *v, const char *why)
{
    check_find(c, CM621, v->service ? v->service : v->spec, v->service ? ".spec.service" : ".spec",
               "coalmine render prints what the rollout would create", "no release can start: %s",
               why);
}

void rules_objects(struct check *c, const struct canary_view *v)
{
    struct render_request q = {
        .canary = &v->said, .at = RENDER_AT_WEIGHT, .number = 50, .deviations = PROFILE_DEFAULT};
    struct strbuf why = STRBUF_INIT;
    cJSON *list = NULL, *object;
    bool named = false, wrong;
    int code;

    if (v->features == NULL || *v->target_name == 0)
        return;
    if (v->service == NULL) {
        if (!target_traits(v->workload)->is_service && !v->said.spec.is_worker)
            no_port(c, v);
        return;
    }
    wrong = no_duration(c, v);
    wrong |= wrong_port(c, v);
    if (wrong || is_fine(v))
        return;
    q.object = object =
        build_object("metadata", v->metadata ? node_to_json(v->metadata) : NULL, NULL);
    code = render_objects(&q, &list, &why);
    if (code == -EINVAL) /* other codes speak of objects that only a cluster has */
        refused(c, v, strbuf_str(&why));
    for (const cJSON *o = list ? list->child : NULL; o; o = o->next) {
        const char *kind = json_str_or(o, "kind", "");

        if (strcmp(kind, "Service") == 0 && !named)
            named = service_name(c, v, json_str_or(json_get(o, "metadata"), "name", ""));
        else if (strcmp(kind, "VirtualService") == 0 &&
                 strncmp(json_str_or(o, "apiVersion", ""), "networking.istio.io/", 20) == 0)
            wildcard(c, v, o);
        else if (strcmp(kind, "HTTPRoute") == 0 || strcmp(kind, "GRPCRoute") == 0)
            route_lists(c, v, json_get(o, "spec"));
    }
    json_free(list);
    json_free(object);
    strbuf_release(&why);
}
