#include "adapters/router/skipper_rank.h"

#include <stdlib.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/eskip.h"
#include "adapters/router/route_view.h"

enum {
    SPLIT_RAISE = 101,  /* Weight(100), and the predicate with which Skipper splits the traffic */
    ROUTES_RAISE = 110, /* each further backend of a path adds a predicate to the split */
    ROUTES_MAX = 1000,  /* of one Ingress, because routes are compared in pairs */
    ROUTE_BYTES = 512   /* a longer route counts as several */
};

/* Return what the canary Ingress adds to the rank of one of the source's skipper-routes. */
static int raise_of(const char *route, const struct eskip_predicates *of_ingress)
{
    return eskip_read_predicates(route).rank >= of_ingress->rank ? ROUTES_RAISE : 0;
}

void skipper_raise_routes(const char *routes, const char *predicate, struct strbuf *out)
{
    const struct eskip_predicates of_ingress = eskip_read_predicates(predicate);
    const char *copied = routes;

    for (const char *route; (route = eskip_next_route(&routes)) != NULL; copied = route) {
        strbuf_add(out, copied, (size_t)(route - copied));
        if (raise_of(route, &of_ingress) > 0)
            strbuf_addf(out, "Weight(%d) && ", ROUTES_RAISE);
    }
    strbuf_adds(out, copied);
}

/* ---- reading ---- */

struct skipper_route {
    const char *ingress_class, *host; /* "" = any */
    const char *path;
    bool is_pattern; /* Skipper tries patterns last, and does not prefer the longer one */
    const char *conditions;
    struct eskip_predicates when;
    int raise; /* what a canary Ingress adds to its rank */
    const struct skipper_route *next;
};

struct reading {
    struct arena *arena;
    struct route_view view;
    bool prefers_prefixes;
    const struct skipper_route *routes;
    size_t count;
};

/* Add a route with these predicates for each path of the Ingress. */
static void add_routes(struct reading *r, const char *conditions, int raise)
{
    const struct eskip_predicates when = eskip_read_predicates(conditions);
    const char *own_path =
        when.path.text ? arena_strndup(r->arena, when.path.text, when.path.len) : NULL;

    for (const struct route_rule *rule = r->view.rules;
         rule != NULL && !rule->is_default && r->count < ROUTES_MAX; rule = rule->next) {
        const struct node *type = node_get(rule->node, "pathType");
        const bool is_plain =
            r->prefers_prefixes || node_is(type, "Prefix") || node_is(type, "Exact");
        struct skipper_route *route = arena_alloc(r->arena, sizeof *route);

        if (route == NULL)
            return;
        *route = (struct skipper_route){.ingress_class = r->view.ingress_class,
                                        .host = rule->matches->host,
                                        .path = own_path ? own_path : rule->matches->path,
                                        .is_pattern = !own_path &&
                                                      (!is_plain || *rule->matches->path == '\0'),
                                        .conditions = conditions,
                                        .when = when,
                                        .raise = raise,
                                        .next = r->routes};
        route->when.rank += (*route->host != '\0') + (!is_plain && *rule->matches->path != '\0');
        r->routes = route;
        r->count += 1 + (strlen(route->host) + strlen(route->path) + when.len) / ROUTE_BYTES;
    }
}

const struct skipper_route *skipper_routes_read(struct arena *arena, const struct node *ingress)
{
    const struct node *annotations = node_at(ingress, "metadata", "annotations", NULL);
    const char *predicate = node_text(node_get(annotations, SKIPPER_PREDICATE));
    const char *rest = node_text(node_get(annotations, SKIPPER_ROUTES));
    const struct eskip_predicates of_ingress = eskip_read_predicates(predicate);
    struct reading r = {
        .arena = arena,
        .prefers_prefixes =
            node_is(node_get(annotations, "zalando.org/skipper-ingress-path-mode"), "path-prefix")};

    /* A canary Ingress has no owner after a restore. */
    if (ends_with(node_text(node_at(ingress, "metadata", "name", NULL)), "-canary") &&
        strstr(node_text(node_get(annotations, SKIPPER_WEIGHTS)), "-primary\""))
        return NULL;
    r.view = route_view_read(arena, ROUTE_INGRESS, ingress);
    add_routes(&r, predicate, SPLIT_RAISE);
    for (const char *route; r.count < ROUTES_MAX && (route = eskip_next_route(&rest)) != NULL;)
        add_routes(&r, route, raise_of(route, &of_ingress));
    return r.routes;
}

/* ---- keys ---- */

#define ALL_HOSTS "*"
#define ALL_PATTERNS "~"

static size_t length_without_slash(const char *path)
{
    return strlen(path) - ends_with(path, "/");
}

static void tell_key(const char *host, const char *path, skipper_key_found *found, void *ctx)
{
    char *key = build_text("skipper %s %.*s", host, (int)length_without_slash(path), path);

    found(ctx, key);
    free(key);
}

void skipper_keys(const struct skipper_route *routes, skipper_key_found *found, void *ctx)
{
    for (const struct skipper_route *r = routes; r != NULL; r = r->next) {
        tell_key(r->host, r->path, found, ctx);
        tell_key(ALL_HOSTS, r->path, found, ctx);
        if (r->is_pattern) {
            tell_key(r->host, ALL_PATTERNS, found, ctx);
            tell_key(ALL_HOSTS, ALL_PATTERNS, found, ctx);
        }
    }
}

void skipper_rival_keys(const struct skipper_route *source, skipper_key_found *found, void *ctx)
{
    for (const struct skipper_route *r = source; r != NULL; r = r->next) {
        const char *path = r->is_pattern ? ALL_PATTERNS : r->path;

        tell_key(or_default(r->host, ALL_HOSTS), path, found, ctx);
        if (*r->host != '\0')
            tell_key("", path, found, ctx);
    }
}

/* ---- comparing ---- */

static bool is_same_or_any(const char *a, const char *b)
{
    return *a == '\0' || *b == '\0' || strcmp(a, b) == 0;
}

static bool is_same_path(const char *a, const char *b)
{
    const size_t len = length_without_slash(a);

    return len == length_without_slash(b) && strncmp(a, b, len) == 0;
}

/* Return the length of the plain text with which every match of `pattern` begins. */
static size_t plain_length(const char *pattern)
{
    const size_t len = strchr(pattern, '|') ? 0 : strcspn(pattern, ".*+?()[{^$\\");

    return len > 0 && is_in_set(pattern[len], "*?{") ? len - 1 : len;
}

/* May a request match both paths, so that the ranks decide? */
static bool paths_compete(const struct skipper_route *other, const struct skipper_route *own)
{
    size_t a, b;

    if (!own->is_pattern)
        return *other->path != '\0' && is_same_path(other->path, own->path);
    a = plain_length(other->path);
    b = plain_length(own->path);
    return other->is_pattern && strncmp(other->path, own->path, a < b ? a : b) == 0;
}

static bool has_same_conditions(const struct skipper_route *a, const struct skipper_route *b)
{
    return a->when.len == b->when.len && memcmp(a->conditions, b->conditions, a->when.len) == 0;
}

static enum skipper_effect effect_on_route(const struct skipper_route *other,
                                           const struct skipper_route *own)
{
    /* Beside a prefix, the same pattern gets requests only if Skipper reads it as a prefix too. */
    const int64_t lead =
        other->when.rank - own->when.rank - (other->is_pattern && !own->is_pattern);

    if (lead < 0 || lead > own->raise || own->raise == 0 ||
        !is_same_or_any(other->host, own->host) || !paths_compete(other, own) ||
        eskip_exclude_each_other(&other->when, &own->when))
        return SKIPPER_KEEPS;
    if (lead > 0)
        return SKIPPER_LOSES;
    if (!is_same_path(other->path, own->path)) /* such patterns work only as prefixes, too */
        return SKIPPER_KEEPS;
    return has_same_conditions(other, own) ? SKIPPER_TIES : SKIPPER_LOSES;
}

enum skipper_effect skipper_effect_on(const struct skipper_route *other,
                                      const struct skipper_route *source)
{
    enum skipper_effect worst = SKIPPER_KEEPS;

    /* Skipper also serves an Ingress without a class. */
    if (!other || !source || !is_same_or_any(other->ingress_class, source->ingress_class))
        return SKIPPER_KEEPS;
    for (; other != NULL && worst != SKIPPER_LOSES; other = other->next) {
        for (const struct skipper_route *own = source; own != NULL; own = own->next) {
            const enum skipper_effect effect = effect_on_route(other, own);

            worst = effect > worst ? effect : worst;
        }
    }
    return worst;
}
