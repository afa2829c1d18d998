/*
 * Reads routes and Canaries into a reach:
 *
 *     {kind, ns, name, hosts: [], parents: [], rules: [{form, path, when, to, port, needs, how}]}
 *
 * `form` is prefix, exact, regex or tcp. `when` marks a rule with more conditions than its path.
 * `to` is a Service of another app, or "" if the rule leads nowhere. `needs` is a field of
 * spec.service that must repeat what the rule does, and `how` a hash of all that it does.
 * `lacks` names a setting that no Canary can repeat. `written` marks a route that leads to a
 * primary already. `backends` lists the Services that get requests without a split, as {service:
 * "NAME.NAMESPACE", port}. `mirrors` marks a Canary that copies requests.
 */
#include "adapters/router/reach.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/router/build.h"
#include "adapters/router/features.h"
#include "adapters/router/gateway_grpc.h"
#include "adapters/router/istio_ports.h"
#include "engine/hash.h"

static bool is(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

static const cJSON *first_of(const cJSON *object, const char *name)
{
    const cJSON *list = json_get(object, name);

    return cJSON_IsArray(list) ? list->child : NULL;
}

const struct resource *reach_resource(const struct canary *canary, const cJSON *object)
{
    const struct router *router = router_find(canary->spec.provider);

    if (router == &router_gateway)
        return gateway_route_kind(canary->spec.provider, object);
    return router == &router_istio     ? &RESOURCE_ISTIO_VIRTUAL_SERVICE
           : router == &router_contour ? &RESOURCE_CONTOUR_HTTPPROXY
           : router == &router_traefik ? &RESOURCE_TRAEFIK_SERVICE
           : router == &router_gloo    ? &RESOURCE_GLOO_ROUTE_TABLE
                                       : NULL;
}

bool reach_knows(const char *api_version, const char *kind)
{
    static const struct resource *const kinds[] = {&RESOURCE_ISTIO_VIRTUAL_SERVICE,
                                                   &RESOURCE_GATEWAY_V1_HTTPROUTE,
                                                   &RESOURCE_GATEWAY_V1_GRPCROUTE,
                                                   &RESOURCE_CONTOUR_HTTPPROXY,
                                                   &RESOURCE_TRAEFIK_SERVICE,
                                                   &RESOURCE_GLOO_ROUTE_TABLE,
                                                   NULL};

    for (const struct resource *const *r = kinds; *r != NULL; r++) {
        if (is((*r)->kind, kind) && resource_in_group(api_version, (*r)->group))
            return true;
    }
    return false;
}

bool reach_has_hosts(const struct resource *r)
{
    return r != NULL && r != &RESOURCE_CONTOUR_HTTPPROXY && r != &RESOURCE_TRAEFIK_SERVICE &&
           r != &RESOURCE_GLOO_ROUTE_TABLE;
}

static cJSON *reach_new(const char *kind, const char *ns)
{
    return build_object("kind", build_str(kind), "ns", build_str(ns), "hosts", build_list(NULL),
                        "parents", build_list(NULL), "rules", build_list(NULL), NULL);
}

/* ---- hosts and parents ---- */

static void add_istio_host(cJSON *reach, const char *host)
{
    build_append(json_get(reach, "hosts"),
                 strpbrk(host, ".*")
                     ? build_str(host)
                     : build_strf("%s.%s.svc.cluster.local", host, json_text(reach, "ns")));
}

/* public, istio-system/public, or public.istio-system.svc.cluster.local */
static cJSON *istio_parent(const char *gateway, const char *ns)
{
    const char *dot = strchr(gateway, '.');

    if (strncmp(gateway, "./", 2) == 0)
        return build_strf("%s%s", ns, gateway + 1);
    if (is(gateway, "mesh") || strchr(gateway, '/'))
        return build_str(gateway);
    if (dot == NULL)
        return build_strf("%s/%s", ns, gateway);
    return build_strf("%.*s/%.*s", (int)strcspn(dot + 1, "."), dot + 1, (int)(dot - gateway),
                      gateway);
}

static void add_istio_places(cJSON *reach, const cJSON *hosts, const cJSON *gateways)
{
    cJSON *parents = json_get(reach, "parents");

    for (const cJSON *h = cJSON_IsArray(hosts) ? hosts->child : NULL; h != NULL; h = h->next) {
        if (cJSON_IsString(h))
            add_istio_host(reach, h->valuestring);
    }
    for (const cJSON *g = cJSON_IsArray(gateways) ? gateways->child : NULL; g; g = g->next) {
        if (cJSON_IsString(g))
            build_append(parents, istio_parent(g->valuestring, json_text(reach, "ns")));
    }
    if (parents->child == NULL)
        build_append(parents, build_str("mesh"));
}

static void add_gateway_places(cJSON *reach, const cJSON *hosts, const cJSON *refs)
{
    cJSON *names = json_get(reach, "hosts");

    for (const cJSON *h = cJSON_IsArray(hosts) ? hosts->child : NULL; h != NULL; h = h->next)
        build_append(names, cJSON_IsString(h) ? build_copy(h) : NULL);
    if (names->child == NULL)
        build_append(names, build_str("*"));
    for (const cJSON *r = cJSON_IsArray(refs) ? refs->child : NULL; r != NULL; r = r->next) {
        const char *kind = json_str_or(r, "kind", "Gateway"), *part = json_text(r, "sectionName");

        build_append(json_get(reach, "parents"),
                     build_strf("%s %s/%s%s%s", kind,
                                json_str_or(r, "namespace", json_text(reach, "ns")),
                                json_text(r, "name"), *part ? "#" : "", part));
    }
}

/* ---- rules ---- */

/* `like` has what all matches of the rule share. */
static void add_rule(cJSON *reach, const cJSON *like, const char *form, const char *path, bool when)
{
    cJSON *rule = like ? build_copy(like) : build_object(NULL);

    if (is(form, "regex") && (is(path, ".*") || is(path, "/.*"))) {
        form = "prefix";
        path = "/";
    }
    build_set(rule, "form", build_str(form));
    build_set(rule, "path", build_str(*path ? path : "/"));
    build_set(rule, "when", when ? build_bool(true) : NULL);
    build_append(json_get(reach, "rules"), rule);
}

/* `matcher` is Istio's, or a condition of Contour's. */
static const char *form_of(const cJSON *matcher)
{
    return json_str(matcher, "exact") ? "exact" : json_str(matcher, "regex") ? "regex" : "prefix";
}

static void add_istio_matches(cJSON *reach, const cJSON *like, const cJSON *matches, bool when)
{
    static const char *const conditions[] = {"headers",      "withoutHeaders",  "queryParams",
                                             "method",       "scheme",          "authority",
                                             "sourceLabels", "sourceNamespace", NULL};

    if (json_is_empty(matches) || !cJSON_IsArray(matches))
        add_rule(reach, like, "prefix", "/", when);
    for (const cJSON *m = cJSON_IsArray(matches) ? matches->child : NULL; m != NULL; m = m->next) {
        const cJSON *uri = json_get(m, "uri");
        bool more = when;

        for (const char *const *name = conditions; *name != NULL; name++)
            more |= json_get(m, *name) != NULL;
        add_rule(reach, like, form_of(uri), json_text(uri, form_of(uri)), more);
    }
}

/* Is this the route's own Service, its primary or its canary? */
static bool is_own_service(const cJSON *reach, const char *host)
{
    const char *name = json_text(reach, "name"), *ns = json_text(reach, "ns");
    size_t len = strlen(name);

    if (strncmp(host, name, len) != 0)
        return false;
    host += len;
    if (strncmp(host, "-canary", strlen("-canary")) == 0)
        host += strlen("-canary");
    else if (strncmp(host, "-primary", strlen("-primary")) == 0)
        host += strlen("-primary");
    len = strlen(ns);
    return *host == '\0' || (*host == '.' && strncmp(host + 1, ns, len) == 0 &&
                             (host[1 + len] == '\0' || host[1 + len] == '.'));
}

/* `host` is NAME, NAME.NAMESPACE, or more of a Service's DNS name. Other hosts are left out. */
static void add_backend(cJSON *reach, const char *host, int64_t port)
{
    const size_t name_len = strcspn(host, ".");
    const char *ns = host[name_len] ? host + name_len + 1 : json_text(reach, "ns");
    const size_t ns_len = strcspn(ns, ".");

    if (ns[ns_len] != '\0' && strncmp(ns + ns_len, ".svc", strlen(".svc")) != 0)
        return;
    if (json_get(reach, "backends") == NULL)
        build_set(reach, "backends", build_list(NULL));
    build_append(json_get(reach, "backends"),
                 build_object("service",
                              build_strf("%.*s.%.*s", (int)name_len, host, (int)ns_len, ns), "port",
                              port ? build_int(port) : NULL, NULL));
}

static void note_backend(cJSON *reach, cJSON *like, const char *host, int64_t port)
{
    if (!is_own_service(reach, host) || host[strlen(json_text(reach, "name"))] != '-')
        add_backend(reach, host, port);
    if (!is_own_service(reach, host))
        build_set(like, "to", build_str(host));
    else if (strncmp(host + strlen(json_text(reach, "name")), "-primary", strlen("-primary")) == 0)
        build_set(reach, "written", build_bool(true));
    else if (port != 0)
        build_set(like, "port", build_int(port));
}

/* Note one thing that a rule does to its requests. `needs` may be NULL. */
static void note_treatment(cJSON *like, const cJSON *treatment, const char *needs)
{
    char *text = json_print_sorted(treatment);
    uint32_t hash = fnv1a_32_text(FNV1A_32_INIT, treatment->string ? treatment->string : "");

    if (text == NULL)
        abort();
    build_set(like, "how", build_int(json_int(like, "how", 0) ^ fnv1a_32_text(hash, text)));
    if (needs != NULL)
        build_set(build_child(like, "needs"), needs, build_bool(true));
    free(text);
}

/* The routers keep `timeout` and `retries`, but only one of each for all rules. */
static cJSON *rule_like(const cJSON *backends, const cJSON *timeout, const cJSON *retries)
{
    cJSON *like = build_object("to", backends ? NULL : build_str(""), NULL);

    if (timeout != NULL)
        note_treatment(like, timeout, NULL);
    if (retries != NULL)
        note_treatment(like, retries, NULL);
    return like;
}

static void note_lacks(cJSON *like, const cJSON *object, const char *const *settings)
{
    for (; *settings != NULL; settings++) {
        if (json_get(object, *settings) != NULL)
            build_set(like, "lacks", build_str(*settings));
    }
}

static void note_backend_in(cJSON *reach, cJSON *like, const cJSON *ref, int64_t port)
{
    char *host = build_text("%s%s%s", json_text(ref, "name"), json_str(ref, "namespace") ? "." : "",
                            json_text(ref, "namespace"));

    note_backend(reach, like, host, port);
    free(host);
}

static void read_istio_rules(cJSON *reach, const cJSON *spec, const char *section)
{
    static const char *const treatments[] = {"rewrite", "corsPolicy", "headers", NULL};

    for (const cJSON *r = first_of(spec, section); r != NULL; r = r->next) {
        cJSON *like =
            rule_like(first_of(r, "route"), json_get(r, "timeout"), json_get(r, "retries"));

        for (const cJSON *t = first_of(r, "route"); t != NULL; t = t->next) {
            const cJSON *to = json_get(t, "destination");

            note_backend(reach, like, json_text(to, "host"),
                         json_int(json_get(to, "port"), "number", 0));
        }
        for (const char *const *name = treatments; *name != NULL; name++) {
            if (!json_is_empty(json_get(r, *name)))
                note_treatment(like, json_get(r, *name), *name);
        }
        if (is(section, "tcp"))
            add_rule(reach, like, "tcp", "", false);
        else
            add_istio_matches(reach, like, json_get(r, "match"), false);
        json_free(like);
    }
}

static void add_gateway_match(cJSON *reach, const cJSON *like, const cJSON *match)
{
    const cJSON *path = json_get(match, "path"), *method = json_get(match, "method");
    const char *type = json_text(path, "type");
    bool when = first_of(match, "headers") || first_of(match, "queryParams");

    if (json_str(method, "service")) { /* of gRPC */
        const char *name = json_text(method, "method");
        char *text = build_text("/%s%s%s", json_text(method, "service"), *name ? "/" : "", name);

        add_rule(reach, like, *name ? "exact" : "prefix", text, when);
        free(text);
    } else {
        add_rule(reach, like,
                 is(type, "Exact")               ? "exact"
                 : is(type, "RegularExpression") ? "regex"
                                                 : "prefix",
                 json_text(path, "value"), when || method != NULL);
    }
}

/* A filter that no field of a Canary repeats goes by its own name. */
static const char *field_of_filter(const char *type)
{
    return is(type, "URLRewrite")           ? "rewrite"
           : is(type, "CORS")               ? "corsPolicy"
           : strstr(type, "HeaderModifier") ? "headers"
                                            : type;
}

static void read_gateway_rules(cJSON *reach, const cJSON *spec)
{
    for (const cJSON *r = first_of(spec, "rules"); r != NULL; r = r->next) {
        cJSON *like = rule_like(first_of(r, "backendRefs"), NULL, NULL);

        if (json_at(r, "timeouts", "request", NULL) != NULL)
            note_treatment(like, json_at(r, "timeouts", "request", NULL), "timeout");
        note_lacks(like, r, (const char *const[]){"retry", "sessionPersistence", NULL});
        for (const cJSON *b = first_of(r, "backendRefs"); b != NULL; b = b->next)
            note_backend_in(reach, like, b, json_int(b, "port", 0));
        for (const cJSON *f = first_of(r, "filters"); f != NULL; f = f->next) {
            if (!is(json_text(f, "type"), "RequestMirror"))
                note_treatment(like, f, field_of_filter(json_text(f, "type")));
        }
        if (first_of(r, "matches") == NULL)
            add_rule(reach, like, "prefix", "/", false);
        for (const cJSON *m = first_of(r, "matches"); m != NULL; m = m->next)
            add_gateway_match(reach, like, m);
        json_free(like);
    }
}

/* contour.c keeps what the routes do, but only if all of them do the same. */
static void read_contour_rules(cJSON *reach, const cJSON *spec)
{
    for (const cJSON *r = first_of(spec, "routes"); r != NULL; r = r->next) {
        cJSON *like = rule_like(first_of(r, "services"), json_get(r, "timeoutPolicy"),
                                json_get(r, "retryPolicy"));
        const cJSON *path = NULL;
        bool when = false;

        for (const cJSON *s = first_of(r, "services"); s != NULL; s = s->next)
            note_backend(reach, like, json_text(s, "name"), json_int(s, "port", 0));
        for (const cJSON *m = build_members(r); m != NULL; m = m->next) {
            if (!is(m->string, "conditions") && !is(m->string, "services") &&
                !is(m->string, "timeoutPolicy") && !is(m->string, "retryPolicy"))
                note_treatment(like, m, NULL);
        }
        for (const cJSON *d = first_of(r, "conditions"); d != NULL; d = d->next) {
            path = json_str(d, form_of(d)) ? d : path;
            when |= json_get(d, "header") || json_get(d, "queryParameter");
        }
        add_rule(reach, like, form_of(path), json_text(path, form_of(path)), when);
        json_free(like);
    }
}

/* traefik.c keeps the settings of `weighted` and of its services. */
static void read_traefik_rules(cJSON *reach, const cJSON *spec)
{
    const cJSON *first = first_of(json_get(spec, "weighted"), "services");
    cJSON *like = build_object(NULL);

    note_lacks(like, spec,
               (const char *const[]){"mirroring", "highestRandomWeight", "failover", NULL});
    for (const cJSON *s = first; s != NULL; s = s->next)
        note_backend_in(reach, like, s, json_int(s, "port", 0));
    add_rule(reach, like, "prefix", "/", false);
    json_free(like);
}

/* Gloo's discovery calls the Upstream of a Service NAMESPACE-NAME-PORT. */
static void note_upstream(cJSON *reach, cJSON *like, const char *name)
{
    char *own = build_text("%s-%s-", json_text(reach, "ns"), json_text(reach, "name"));
    const char *rest = strncmp(name, own, strlen(own)) == 0 ? name + strlen(own) : "";

    if (strncmp(rest, "primaryupstream-", strlen("primaryupstream-")) == 0)
        build_set(reach, "written", build_bool(true));
    else if (*rest != '\0' && rest[strspn(rest, "0123456789")] == '\0')
        build_set(like, "port", build_int(strtol(rest, NULL, 10)));
    else
        build_set(like, json_get(like, "upstream") ? "to" : "upstream", build_str(name));
    free(own);
}

static void note_gloo_destination(cJSON *reach, cJSON *like, const cJSON *to)
{
    const cJSON *kube = json_get(to, "kube");

    if (kube != NULL)
        note_backend_in(reach, like, json_get(kube, "ref"), json_int(kube, "port", 0));
    else if (to != NULL)
        note_upstream(reach, like, json_text(json_get(to, "upstream"), "name"));
}

static void read_gloo_rules(cJSON *reach, const cJSON *spec)
{
    for (const cJSON *r = first_of(spec, "routes"); r != NULL; r = r->next) {
        const cJSON *action = json_get(r, "routeAction"), *m = first_of(r, "matchers");
        cJSON *like = rule_like(action, NULL, NULL);

        note_lacks(like, r, (const char *const[]){"options", "optionsConfigRefs", NULL});
        note_lacks(like, action, (const char *const[]){"upstreamGroup", "clusterHeader", NULL});
        note_gloo_destination(reach, like, json_get(action, "single"));
        for (const cJSON *d = first_of(json_get(action, "multi"), "destinations"); d; d = d->next)
            note_gloo_destination(reach, like, json_get(d, "destination"));
        do
            add_rule(reach, like, form_of(m), json_text(m, form_of(m)),
                     first_of(m, "headers") || first_of(m, "queryParameters") ||
                         first_of(m, "methods"));
        while (m != NULL && (m = m->next) != NULL);
        json_free(like);
    }
}

cJSON *reach_of_route(const cJSON *route, const char *kind, const char *ns)
{
    const cJSON *spec = json_get(route, "spec");
    cJSON *reach = reach_new(kind, ns);

    build_set(reach, "name", build_str(json_text(json_get(route, "metadata"), "name")));
    if (is(kind, "VirtualService")) {
        add_istio_places(reach, json_get(spec, "hosts"), json_get(spec, "gateways"));
        read_istio_rules(reach, spec, "http");
        read_istio_rules(reach, spec, "tcp");
    } else if (is(kind, "HTTPProxy")) {
        read_contour_rules(reach, spec);
    } else if (is(kind, "TraefikService")) {
        read_traefik_rules(reach, spec);
    } else if (is(kind, "RouteTable")) {
        read_gloo_rules(reach, spec);
    } else {
        add_gateway_places(reach, json_get(spec, "hostnames"), json_get(spec, "parentRefs"));
        read_gateway_rules(reach, spec);
    }
    return reach;
}

/* ---- Canaries ---- */

cJSON *reach_of_canary(const struct canary *canary, const struct resource *r, const char *ns)
{
    const struct service_spec *s = &canary->objects.service;
    const struct split_spec *analysis = &canary->objects.analysis;
    const cJSON *first = cJSON_GetArrayItem(s->match, 0);
    cJSON *reach = reach_new(r->kind, ns), *says = build_child(reach, "says");

    build_set(reach, "port", build_int(s->port));
    if (r == &RESOURCE_TRAEFIK_SERVICE || r == &RESOURCE_GLOO_ROUTE_TABLE) {
        if (canary->objects.upstream.given)
            build_set(reach, "upstream", build_str(canary->objects.upstream.name));
        add_rule(reach, NULL, "prefix", "/", false);
        return reach;
    }
    build_set(says, "match", first ? build_bool(true) : NULL);
    build_set(says, "rewrite", s->rewrite ? build_bool(true) : NULL);
    build_set(says, "corsPolicy", s->cors_policy ? build_bool(true) : NULL);
    build_set(says, "headers", s->headers ? build_bool(true) : NULL);
    build_set(says, "timeout", *s->timeout ? build_bool(true) : NULL);
    build_set(says, "hosts", json_is_empty(s->hosts) ? NULL : build_bool(true));
    build_set(says, "delegation", s->delegation ? build_bool(true) : NULL);
    if (r == &RESOURCE_CONTOUR_HTTPPROXY) {
        add_rule(reach, NULL, "prefix", json_text(json_get(first, "uri"), "prefix"), false);
        return reach;
    }
    add_istio_matches(reach, NULL, s->match, false);
    if (r != &RESOURCE_ISTIO_VIRTUAL_SERVICE) {
        add_gateway_places(reach, s->hosts, s->gateway_refs);
        build_set(reach, "mirrors", canary->spec.analysis.mirror ? build_bool(true) : NULL);
        return reach;
    }
    add_istio_places(reach, s->hosts, s->gateways);
    if (analysis->affinity.given || !json_is_empty(analysis->match))
        add_istio_matches(reach, NULL, s->match, true);
    if (istio_is_opaque(s->app_protocol, s->port_name))
        add_rule(reach, NULL, "tcp", "", false);
    return reach;
}

void reach_name(cJSON *reach, const char *apex)
{
    build_set(reach, "name", build_str(apex));
    if (is(json_text(reach, "kind"), "VirtualService") &&
        !json_bool(json_get(reach, "says"), "delegation", false))
        add_istio_host(reach, apex);
}

void reach_keys(const cJSON *reach, void (*found)(void *ctx, const char *key), void *ctx)
{
    enum { KEYS_MAX = 64 };
    size_t count = 0;

    for (const cJSON *h = first_of(reach, "hosts"); h != NULL; h = h->next) {
        for (const cJSON *p = first_of(reach, "parents"); p && count < KEYS_MAX; p = p->next) {
            char *key = build_text("%s %.*s", h->valuestring, (int)strcspn(p->valuestring, "#"),
                                   p->valuestring);

            found(ctx, key);
            free(key);
            count++;
        }
    }
}

void reach_backend_keys(const cJSON *reach, void (*found)(void *ctx, const char *key), void *ctx)
{
    for (const cJSON *b = first_of(reach, "backends"); b != NULL; b = b->next)
        found(ctx, json_text(b, "service"));
}

char *reach_service_key(const cJSON *own)
{
    return build_text("%s.%s", json_text(own, "name"), json_text(own, "ns"));
}
