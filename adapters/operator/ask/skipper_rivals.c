#include "adapters/operator/ask/skipper_rivals.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"

struct search {
    struct op_tick *t;
    struct feed *feed;
    const struct skipper_route *source;
    cJSON *keys; /* those that have been searched */
    cJSON *effects;
};

static const struct skipper_route *read_routes(const struct search *s, struct arena *arena,
                                               const char *ns, const char *name)
{
    cJSON *ingress = NULL;
    const struct node *root = NULL;

    if (cluster_peek(s->t, &RESOURCE_INGRESS, ns, name, &ingress, NULL) == 0)
        root = node_from_json(arena, arena, ingress);
    json_free(ingress);
    return skipper_routes_read(arena, root);
}

static bool compare(void *ctx, const char *ns, const char *name)
{
    const struct search *s = ctx;
    char *full_name = build_text("%s.%s", name, ns);

    if (json_get(s->effects, full_name) == NULL) {
        struct arena *arena = or_abort(arena_new_small(SIZE_MAX));

        build_set(s->effects, full_name,
                  build_int(skipper_effect_on(read_routes(s, arena, ns, name), s->source)));
        arena_free(arena);
    }
    free(full_name);
    return true;
}

static void compare_under_key(void *ctx, const char *key)
{
    struct search *s = ctx;

    if (json_list_holds(s->keys, key))
        return;
    build_append(s->keys, build_str(key));
    neighbours_visit(s->t, s->feed, key, s->t->decoded->objects.ingress.name, compare, s);
}

cJSON *skipper_rivals_find(struct op_tick *t, struct feed *feed)
{
    struct arena *arena = or_abort(arena_new_small(SIZE_MAX));
    struct search s = {t, feed, .keys = build_list(NULL), .effects = build_object(NULL)};

    s.source = read_routes(&s, arena, t->job->ns, t->decoded->objects.ingress.name);
    skipper_rival_keys(s.source, compare_under_key, &s);
    json_free(s.keys);
    arena_free(arena);
    return s.effects;
}
