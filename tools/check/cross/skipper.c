/* Ingresses whose requests Skipper's canary Ingress would take: CM722. */
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "tools/check/cross/cross.h"

/* An Ingress in the files. */
struct rival {
    const struct summary *ingress;
    const struct skipper_route *routes;
    const struct canary_record *compared; /* the last Canary that it was compared with */
};

struct search {
    struct pass *p;
    struct cross_index index;
    struct rival *rivals; /* in the order of cross.objects */
    const struct rival *source;
    const struct canary_record *cd;
};

static bool is_for_skipper(const struct canary_record *cd)
{
    return json_bool(cd->reach, "skipper", false);
}

const struct summary *cross_source_ingress(const struct cross *x, const struct canary_record *cd)
{
    return cross_meant(x, cd, KIND_INGRESS, cd->ns,
                       cross_known_name(x, json_text(cd->reach, "ref")));
}

enum skipper_effect cross_skipper_effect(struct pass *p, const struct canary_record *cd,
                                         const struct route_record *route)
{
    struct arena *arena = check_scratch(p->c);
    const struct summary *source, *other;

    if (!is_for_skipper(cd) ||
        !json_equal(json_get(cd->reach, "kind"), json_get(route->reach, "kind")))
        return SKIPPER_KEEPS;
    source = cross_source_ingress(p->x, cd);
    other = cross_nearest(p->x, &route->seat, KIND_INGRESS, route->ns, route->name);
    return source && other ? skipper_effect_on(skipper_routes_read(arena, other->root),
                                               skipper_routes_read(arena, source->root))
                           : SKIPPER_KEEPS;
}

static void add_key(void *ctx, const char *key)
{
    struct search *s = ctx;

    cross_index_add(s->p->x, &s->index, cross_key(key, ""), 0, &s->source->ingress->seat,
                    s->source);
}

/* Read and index all Ingresses. Returns false when memory is out. */
static bool index_ingresses(struct search *s)
{
    struct cross *x = s->p->x;
    const struct summary *all = x->objects.items;

    s->rivals = calloc(x->objects.count, sizeof *s->rivals);
    for (size_t i = 0; s->rivals && i < x->objects.count; i++) {
        if (all[i].kind != KIND_INGRESS)
            continue;
        s->rivals[i] = (struct rival){&all[i], skipper_routes_read(x->trees, all[i].root), NULL};
        s->source = &s->rivals[i];
        skipper_keys(s->source->routes, add_key, s);
    }
    x->failed |= s->rivals == NULL || arena_failed(x->trees);
    return s->rivals != NULL;
}

static void compare(const struct search *s, struct rival *rival)
{
    struct pass *p = s->p;
    const struct summary *o = rival->ingress, *source = s->source->ingress;
    const char *name = cross_text(p->x, source->name);

    if (rival->compared == s->cd || (o->name == source->name && same_namespace(o->ns, source->ns)))
        return;
    rival->compared = s->cd;
    if (skipper_effect_on(rival->routes, s->source->routes) != SKIPPER_LOSES ||
        !cross_belongs(p->x, s->cd, &o->seat))
        return;
    cross_use(p->x, "Ingress", &o->seat, o->ns, o->name);
    check_find_about(
        p->c, caused_by(cross_text(p->x, s->cd->name)), check_rules[CM722].severity, CM722,
        o->seat.file, o->line, o->col, ".metadata.name",
        check_text(p->c, SKIPPER_HINT_FORMAT, name),
        check_text(p->c, SKIPPER_LOSS_FORMAT, cross_full_name(p, o->ns, o->name), name));
}

static void compare_under_key(void *ctx, const char *key)
{
    struct search *s = ctx;
    const void *const *list = cross_around(s->p, &s->index, s->cd, cross_key(key, ""));

    for (const struct rival *rival; (rival = *list++) != NULL;)
        compare(s, &s->rivals[rival - s->rivals]);
    arena_clear(check_scratch(s->p->c));
}

void cross_check_skipper(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;
    const struct summary *objects = p->x->objects.items;
    struct search s = {.p = p};

    for (size_t i = 0; p->have[KIND_INGRESS] && i < p->x->canaries.count; i++) {
        const struct summary *source =
            is_for_skipper(&all[i]) ? cross_source_ingress(p->x, &all[i]) : NULL;

        if (source == NULL || (s.rivals == NULL && !index_ingresses(&s)))
            continue;
        s.cd = &all[i];
        s.source = &s.rivals[source - objects];
        skipper_rival_keys(s.source->routes, compare_under_key, &s);
    }
    free(s.index.entries.items);
    free(s.rivals);
}
