/* Autoscalers that scale the target of a Canary: it has to know the one there is. */
#include <stdlib.h>
#include <string.h>

#include "tools/check/cross/cross.h"
#include "adapters/manifest/place.h"

/* The autoscalers by what they scale. */
struct scalers {
    const struct summary **items;
    size_t count;
};

static int compare_keys(const struct summary *o, uint32_t home, uint32_t target, uint32_t ns)
{
    if (o->scaler.target_name != target)
        return o->scaler.target_name < target ? -1 : 1;
    if (o->seat.home != home)
        return o->seat.home < home ? -1 : 1;
    return (o->ns > ns) - (o->ns < ns);
}

/* `b` points behind `a` in the objects when all else is equal. */
static int compare_scalers(const void *a, const void *b)
{
    const struct summary *const *x = a, *const *y = b;
    int order = compare_keys(*x, (*y)->seat.home, (*y)->scaler.target_name, (*y)->ns);

    return order ? order : *x < *y ? -1 : *x > *y;
}

static void gather(struct pass *p, struct scalers *ret)
{
    const struct summary *all = p->x->objects.items;

    ret->items = malloc((p->x->objects.count + 1) * sizeof *ret->items);
    for (size_t i = 0; ret->items && i < p->x->objects.count; i++)
        if ((all[i].kind == KIND_HPA || all[i].kind == KIND_SCALED_OBJECT) &&
            all[i].scaler.target_name)
            ret->items[ret->count++] = &all[i];
    if (ret->count > 1)
        qsort(ret->items, ret->count, sizeof *ret->items, compare_scalers);
}

static size_t first_of(const struct scalers *s, uint32_t home, uint32_t target, uint32_t ns)
{
    size_t low = 0, high = s->count;

    while (low < high) {
        size_t mid = low + (high - low) / 2;

        if (compare_keys(s->items[mid], home, target, ns) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

/* Does the Canary name it under spec.autoscalerRef? */
static bool is_known(struct pass *p, const struct canary_record *cd, const struct summary *o)
{
    const struct ref *refs = p->x->refs.items;

    for (uint32_t i = 0; i < cd->ref_count; i++) {
        const struct ref *r = &refs[cd->refs + i];

        if (r->kind == REF_SCALER)
            return r->name == o->name && (r->index ? KIND_SCALED_OBJECT : KIND_HPA) == o->kind;
    }
    return false;
}

/* Two autoscalers of one workload undo each other's work, whichever the Canary names. */
static void rivals(struct pass *p, const struct canary_record *cd, const struct summary *o,
                   const struct summary *other)
{
    check_find_at(p->c, check_rules[CM711].severity, CM711, other->seat.file, other->line,
                  other->col, ".spec.scaleTargetRef", "keep one of them",
                  check_text(p->c, "%s %s scales %s, the target of Canary %s, too: they fight",
                             cross_kind_word(o->kind), cross_text(p->x, o->name),
                             cross_text(p->x, cd->target), cross_text(p->x, cd->name)));
}

/*
 * An HPA rests while its target has no pods, so it only fails to scale the primary. KEDA also
 * starts a target that has none. `own` scales the primary, or is NULL.
 */
static void unknown(struct pass *p, const struct canary_record *cd, const struct summary *o,
                    const struct summary *own)
{
    const char *kind = cross_kind_word(o->kind), *name = cross_text(p->x, o->name);

    if (own && o->kind == KIND_HPA)
        return;
    check_find_at(
        p->c, check_rules[CM711].severity, CM711, cd->seat.file, cd->line, cd->col, ".spec",
        own ? check_text(p->c, "remove it: the primary has %s %s", cross_kind_word(own->kind),
                         cross_text(p->x, own->name))
            : check_text(p->c, "add spec.autoscalerRef with kind %s and name %s", kind, name),
        check_text(p->c, "%s %s scales the target of Canary %s %s", kind, name,
                   cross_text(p->x, cd->name),
                   own ? "and may start its pods between releases"
                       : "but not its primary, which serves the users"));
}

/* An autoscaler that people wrote for the primary, or NULL. */
static const struct summary *of_primary(struct pass *p, const struct scalers *s,
                                        const struct canary_record *cd)
{
    const uint32_t primary =
        cross_known_name(p->x, check_text(p->c, "%s-primary", cross_text(p->x, cd->target)));

    for (size_t i = first_of(s, 0, primary, 0);
         i < s->count && s->items[i]->scaler.target_name == primary; i++)
        if (same_namespace(s->items[i]->ns, cd->ns) && cross_belongs(p->x, cd, &s->items[i]->seat))
            return s->items[i];
    return NULL;
}

static bool together(struct pass *p, const struct summary *a, const struct summary *b)
{
    enum severity severity;

    return cross_pair(p, CM712, (struct pair_side){&a->seat, a->flags & FLAG_APPLIED},
                      (struct pair_side){&b->seat, b->flags & FLAG_APPLIED}, &severity) &&
           severity == SEVERITY_ERROR;
}

/* What scales the target of a Canary in one place. */
struct found {
    const struct summary *first, *known;
};

/* `ns`: in exactly this namespace, or in any when the Canary does not say its own. */
static void look(struct pass *p, const struct scalers *s, const struct canary_record *cd,
                 uint32_t home, uint32_t ns, struct found *f)
{
    for (size_t i = first_of(s, home, cd->target, ns); i < s->count; i++) {
        const struct summary *o = s->items[i];

        if (compare_keys(o, home, cd->target, cd->ns ? ns : o->ns) != 0)
            break;
        cross_use(p->x, cross_kind_word(o->kind), &o->seat, o->ns, o->name);
        if (is_known(p, cd, o))
            f->known = o;
        if (f->first && together(p, f->first, o))
            rivals(p, cd, f->first, o);
        else if (!f->first)
            f->first = o;
    }
}

/* In place, the autoscaler goes on scaling the Deployment, whether the Canary names it or not. */
static void check_replicas(struct pass *p, const struct canary_record *cd,
                           const struct summary *scaler)
{
    const struct summary *o = cross_meant(p->x, cd, KIND_DEPLOYMENT, cd->ns, cd->target);

    if (o && (o->flags & FLAG_REPLICAS) && !check_options(p->c)->whole_cluster)
        check_find_at(
            p->c, check_rules[CM765].severity, CM765, o->seat.file, o->line, o->col,
            ".spec.replicas",
            "leave the number to the autoscaler; read coalmine check --explain CM765 first",
            check_text(p->c,
                       "Deployment %s sets replicas beside %s %s, so a push may reset the number "
                       "of pods just as Canary %s starts a release",
                       cross_text(p->x, o->name), cross_kind_word(scaler->kind),
                       cross_text(p->x, scaler->name), cross_text(p->x, cd->name)));
}

/* True when there is one. */
static bool check_there(struct pass *p, const struct scalers *s, const struct canary_record *cd,
                        uint32_t home)
{
    struct found f = {NULL, NULL};

    look(p, s, cd, home, 0, &f);
    if (cd->ns)
        look(p, s, cd, home, cd->ns, &f);
    if (f.first && cd->in_place)
        check_replicas(p, cd, f.first);
    else if (f.first && !f.known)
        unknown(p, cd, f.first, of_primary(p, s, cd));
    else if (f.known && (f.known->flags & FLAG_MIN_ONE))
        check_find_at(p->c, check_rules[CM710].severity, CM710, f.known->seat.file, f.known->line,
                      f.known->col, ".spec.minReplicas", "set minReplicas to 2 or more",
                      "with one replica the canary starts as a single pod, and so may the primary");
    return f.first != NULL;
}

/* In the first other folder that has an autoscaler of this Canary's target. */
static void check_elsewhere(struct pass *p, const struct scalers *s, const struct canary_record *cd)
{
    for (size_t i = first_of(s, 0, cd->target, 0);
         i < s->count && s->items[i]->scaler.target_name == cd->target; i++) {
        const struct summary *o = s->items[i];

        if (cross_meant(p->x, cd, o->kind, cd->ns, o->name) == o &&
            check_there(p, s, cd, o->seat.home))
            return;
    }
}

void cross_check_scalers(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;
    struct scalers s = {NULL, 0};

    if (p->have[KIND_HPA] || p->have[KIND_SCALED_OBJECT])
        gather(p, &s);
    for (size_t i = 0; s.count && i < p->x->canaries.count; i++) {
        const char *place = cross_text(p->x, all[i].seat.home);
        bool found = all[i].target == 0;

        for (size_t len = strlen(place); !found && len != PLACE_NONE;
             len = place_above(place, len)) {
            uint32_t home = cross_known_place(p->x, place, len);

            found = home != UINT32_MAX && check_there(p, &s, &all[i], home);
        }
        if (!found)
            check_elsewhere(p, &s, &all[i]);
    }
    free(s.items);
}
