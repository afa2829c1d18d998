/*
 * The Service's rules move to the operator's route, and the other rules stay in an older object.
 * So wherever two such rules overlap, the same one must win before and after.
 */
#include "tools/init/advice/misroutes.h"

#include "adapters/base/chars.h"
#include "adapters/base/words.h"

static const struct route_match everything = {.host = "", .form = PATH_PREFIX, .path = "/"};

static const char *path_of(const struct route_match *m)
{
    return or_default(m->path + (m->form == PATH_REGEX && *m->path == '^'), "/");
}

/* Does `m` take this path? Of regular expressions, only PREFIX.* is understood. */
static bool takes(const struct route_match *m, const char *path)
{
    const char *own = path_of(m);
    const size_t len = strlen(own);

    if (!*m->path || text_is(own, path))
        return true;
    if (m->form == PATH_REGEX)
        return ends_with(own, ".*") && strncmp(path, own, len - strlen(".*")) == 0;
    return m->form != PATH_EXACT && starts_with(path, own) &&
           (m->form == PATH_TEXT_PREFIX || own[len - 1] == '/' || path[len] == '/');
}

/*
 * Return a path that both matches take, or NULL. If both have further conditions, those are taken
 * to exclude each other, as two methods or two values of a header do.
 */
static const char *common_path(const struct route_match *a, const struct route_match *b)
{
    if ((a->when && b->when) || (*a->host && *b->host && !text_is(a->host, b->host)))
        return NULL;
    if (takes(a, path_of(b)))
        return path_of(b);
    return takes(b, path_of(a)) ? path_of(a) : NULL;
}

/*
 * Rank a match among those of several routes. The highest wins, and among equals the older route.
 * Istio only puts catch-alls last. The Gateway API prefers the most specific match.
 */
static size_t rank_of(enum route_kind kind, const struct route_match *m)
{
    const bool takes_all = !*m->path || (m->form != PATH_EXACT &&
                                         text_is(m->path, m->form == PATH_REGEX ? ".*" : "/"));

    if (kind == ROUTE_ISTIO)
        return !takes_all || m->when || *m->host;
    return 4 * strlen(path_of(m)) + (*m->path && m->form == PATH_EXACT ? 2 : 0) + m->when;
}

static bool moves(const struct route *r, const struct route_rule *rule)
{
    for (size_t i = 0; i < r->rule_count; i++)
        if (r->rules[i] == rule->node)
            return true;
    return false;
}

/* A rule that moves, and one that stays. */
struct rivals {
    enum route_kind kind;
    const struct route_rule *own, *other;
    bool own_is_first;
    bool keeps_matches; /* otherwise the Canary's route has one catch-all */
};

static bool wins_today(const struct rivals *v, const struct route_match *own,
                       const struct route_match *other)
{
    if (v->kind == ROUTE_ISTIO || rank_of(v->kind, own) == rank_of(v->kind, other))
        return v->own_is_first;
    return rank_of(v->kind, own) > rank_of(v->kind, other);
}

static const char *describe_change(struct arena *arena, const struct rivals *v)
{
    const char *backend = v->other->backends ? v->other->backends->name : "a direct response";

    for (const struct route_match *own = v->own->matches; own; own = own->next)
        for (const struct route_match *other = v->other->matches; other; other = other->next) {
            const char *path = common_path(own, other);
            const bool will_win =
                rank_of(v->kind, v->keeps_matches ? own : &everything) > rank_of(v->kind, other);

            if (path && will_win != wins_today(v, own, other))
                return arena_printf(arena,
                                    "if the Canary's route replaced this Service's rules, "
                                    "%srequests for %s would %s the rule for %s",
                                    own->when || other->when ? "some " : "", path,
                                    will_win ? "no longer follow" : "follow", backend);
        }
    return NULL;
}

const char *misroute_find(struct arena *arena, const struct route *r)
{
    const struct route_rule *rules = route_view_read(arena, r->kind, r->object->root).rules;
    cJSON *service = route_as_service(r, NULL, NULL);
    struct rivals v = {.kind = r->kind, .keeps_matches = json_get(service, "match") != NULL};
    const char *change = NULL;

    json_free(service);
    for (v.own = rules; v.own; v.own = v.own->next) {
        if (!moves(r, v.own) || v.own->is_tcp)
            continue;
        v.own_is_first = false;
        for (v.other = rules; v.other && !change; v.other = v.other->next) {
            v.own_is_first |= v.other == v.own;
            if (!moves(r, v.other) && !v.other->is_tcp)
                change = describe_change(arena, &v);
        }
    }
    return change;
}
