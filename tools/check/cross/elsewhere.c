/*
 * Objects in a folder below or beside a Canary. They count unless something says that they belong
 * to another environment: the names of the folders, or a nearer Canary of the same target.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"
#include "tools/check/cross/cross.h"
#include "adapters/manifest/place.h"

enum { NAMESAKES_MAX = 1000 }; /* with more, a repository is made of environments */

/* An object or a Canary, by the name that it has or releases. */
struct namesake {
    uint32_t kind, name; /* KIND_CANARY: the name of its target */
    struct seat seat;
    uint32_t index; /* of the object */
};

static int compare_namesakes(const void *a, const void *b)
{
    const struct namesake *x = a, *y = b;

    if (x->kind != y->kind)
        return x->kind < y->kind ? -1 : 1;
    if (x->name != y->name)
        return x->name < y->name ? -1 : 1;
    return (x->index > y->index) - (x->index < y->index);
}

void cross_index_folders(struct cross *x)
{
    const struct canary_record *canaries = x->canaries.items;
    const struct object *objects = x->objects.items;

    x->namesakes.size = sizeof(struct namesake);
    x->canary_homes.size = sizeof(uint32_t);
    for (uint32_t i = 0; i < x->objects.count; i++)
        cross_push(x, &x->namesakes,
                   &(struct namesake){objects[i].kind, objects[i].name, objects[i].seat, i});
    for (uint32_t i = 0; i < x->canaries.count; i++)
        if (i == 0 || canaries[i].seat.home != canaries[i - 1].seat.home)
            cross_push(x, &x->canary_homes, &canaries[i].seat.home);
    /* Of Canaries in one folder, none is nearer to an object than another. */
    for (uint32_t i = 0; x->canary_homes.count > 1 && i < x->canaries.count; i++)
        cross_push(x, &x->namesakes,
                   &(struct namesake){KIND_CANARY, canaries[i].target, canaries[i].seat, i});
    if (x->namesakes.count > 1)
        qsort(x->namesakes.items, x->namesakes.count, x->namesakes.size, compare_namesakes);
    if (x->canary_homes.count > 1)
        qsort(x->canary_homes.items, x->canary_homes.count, sizeof(uint32_t), compare_uint32);
}

/* How many come before those of this kind and name. */
static size_t count_before(const struct cross *x, uint32_t kind, uint32_t name)
{
    const struct namesake *all = x->namesakes.items, key = {.kind = kind, .name = name};
    size_t low = 0, high = x->namesakes.count;

    while (low < high) {
        const size_t mid = low + (high - low) / 2;

        if (compare_namesakes(&all[mid], &key) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

struct namesakes {
    const struct namesake *items;
    size_t count;
};

static struct namesakes namesakes_of(const struct cross *x, uint32_t kind, uint32_t name)
{
    const size_t first = count_before(x, kind, name);

    if (name == 0 || name == UINT32_MAX || first == x->namesakes.count)
        return (struct namesakes){NULL, 0};
    return (struct namesakes){(const struct namesake *)x->namesakes.items + first,
                              count_before(x, kind, name + 1) - first};
}

static size_t shared(const struct cross *x, const struct seat *a, const struct seat *b)
{
    return place_shared(cross_text(x, a->home), cross_text(x, b->home));
}

static bool is_other_environment(const struct cross *x, const struct seat *a, const struct seat *b)
{
    return place_is_other_environment(cross_text(x, a->home), cross_text(x, b->home));
}

/* Does one of this kind and name share more than `len` bytes of its place with `seat`? */
static bool has_nearer(const struct cross *x, uint32_t kind, uint32_t name, const struct seat *seat,
                       size_t len)
{
    const struct namesakes all = namesakes_of(x, kind, name);

    for (size_t i = 0; i < all.count; i++)
        if (i == NAMESAKES_MAX || shared(x, &all.items[i].seat, seat) > len)
            return true;
    return false;
}

/* Why what lies at `seat` is not for this Canary, or NULL. `target` is NULL if it is not known. */
static const char *why_foreign(const struct cross *x, const struct canary_record *cd,
                               const struct object *target, const struct seat *seat)
{
    size_t len = shared(x, &cd->seat, seat);

    if (is_other_environment(x, &cd->seat, seat))
        return "its folder is named after another environment";
    if (target && shared(x, &target->seat, seat) > len)
        len = shared(x, &target->seat, seat);
    if (has_nearer(x, KIND_CANARY, cd->target, seat, len))
        return "another Canary of the same target is nearer to it";
    if (target && has_nearer(x, target->kind, target->name, seat, len))
        return "another workload of the target's name is nearer to it";
    return NULL;
}

static const struct object *target_of(const struct cross *x, const struct canary_record *cd)
{
    return cross_meant(x, cd, cd->target_kind, cd->ns, cd->target);
}

struct elsewhere cross_elsewhere(const struct cross *x, const struct canary_record *cd,
                                 enum object_kind kind, uint32_t ns, uint32_t name)
{
    const struct namesakes all = namesakes_of(x, kind, name);
    const bool is_target = kind == cd->target_kind && name == cd->target;
    struct object *objects = x->objects.items;
    struct elsewhere found = {NULL, NULL};
    size_t best = 0, equals = 0;

    for (size_t i = 0; i < all.count && i < NAMESAKES_MAX; i++) {
        struct object *o = &objects[all.items[i].index];
        /* Those of other environments come last. */
        const size_t rank =
            is_other_environment(x, &cd->seat, &o->seat) ? 1 : 2 + shared(x, &cd->seat, &o->seat);

        if (!same_namespace(o->ns, ns) || rank < best)
            continue;
        equals = rank == best ? equals + 1 : 1;
        found.object = rank == best ? found.object : o;
        best = rank;
    }
    if (found.object)
        found.why_not =
            why_foreign(x, cd, is_target ? NULL : target_of(x, cd), &found.object->seat);
    if (!found.why_not && (equals > 1 || all.count > NAMESAKES_MAX))
        found.why_not = "another one of that name is just as near";
    return found;
}

bool cross_belongs(const struct cross *x, const struct canary_record *cd, const struct seat *seat)
{
    return place_distance(cross_text(x, cd->seat.home), cross_text(x, seat->home)) != PLACE_NONE ||
           !why_foreign(x, cd, target_of(x, cd), seat);
}

bool cross_is_application_folder(const struct cross *x, const struct seat *from,
                                 const struct seat *seat)
{
    return x->canary_homes.count > 0 && !is_other_environment(x, from, seat) &&
           !bsearch(&seat->home, x->canary_homes.items, x->canary_homes.count, sizeof(uint32_t),
                    compare_uint32);
}

bool cross_has_one_canary_folder(const struct cross *x)
{
    const uint32_t *homes = x->canary_homes.items;

    return x->canary_homes.count > 0 && homes[0] == homes[x->canary_homes.count - 1];
}
