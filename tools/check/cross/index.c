/*
 * Finds the records that may concern a Canary, without reading all of them.
 *
 * One application in a thousand folders has a thousand records under each key. But a record belongs
 * only to the nearest Canaries of a target (other_folders.c). Its anchor is the deepest folder that
 * holds both the record and such a Canary. So a Canary needs only the records that are anchored
 * above it, or above its workload.
 */
#include <stdlib.h>
#include <string.h>

#include "engine/hash.h"
#include "tools/check/cross/cross.h"

#define ANY_NAMESPACE UINT32_MAX

enum { FEW = 4 }; /* Reading so many records, or for so many Canaries, is faster than sorting. */

struct entry {
    uint64_t key;
    uint64_t anchor; /* hash of that folder */
    const void *record;
    uint32_t home;
    uint32_t anchored_for; /* the target; the entries of a key are sorted anew for each */
};

struct entries {
    struct entry *at, *end;
};

uint64_t cross_key(const char *topic, const char *name)
{
    return fnv1a_64_text(fnv1a_64_text(fnv1a_64_text(FNV1A_64_INIT, topic), "\n"), name);
}

uint64_t cross_key_with_suffix(const char *topic, const char *name, const char *suffix)
{
    return fnv1a_64_text(cross_key(topic, name), suffix);
}

static uint64_t in_namespace(uint64_t key, uint32_t ns)
{
    return fnv1a_64(key, (const char *)&ns, sizeof ns);
}

void cross_index_add(struct cross *x, struct cross_index *index, uint64_t key, uint32_t ns,
                     const struct seat *seat, const void *record)
{
    struct entry e = {.key = in_namespace(key, ns), .record = record, .home = seat->home};

    index->entries.size = sizeof e;
    index->is_sorted = false;
    cross_push(x, &index->entries, &e);
    e.key = in_namespace(key, ANY_NAMESPACE);
    cross_push(x, &index->entries, &e);
}

static int compare_records(const void *left, const void *right)
{
    const char *a = *(const void *const *)left, *b = *(const void *const *)right;

    return (a > b) - (a < b);
}

static int compare_entries(const void *left, const void *right)
{
    const struct entry *a = left, *b = right;

    if (a->key != b->key)
        return a->key < b->key ? -1 : 1;
    if (a->anchor != b->anchor)
        return a->anchor < b->anchor ? -1 : 1;
    return compare_records(&a->record, &b->record);
}

static struct entry *first_from(struct entries r, uint64_t key, uint64_t anchor)
{
    while (r.at < r.end) {
        struct entry *middle = r.at + (r.end - r.at) / 2;

        if (middle->key < key || (middle->key == key && middle->anchor < anchor))
            r.at = middle + 1;
        else
            r.end = middle;
    }
    return r.at;
}

static uint64_t anchor_of(const struct cross *x, const char *place, uint32_t target)
{
    size_t len = strlen(place);

    while (place_above(place, len) != PLACE_NONE &&
           !objects_any_within(&x->set, "Canary", cross_text(x, target), place, len))
        len = place_above(place, len);
    return fnv1a_64(FNV1A_64_INIT, place, len);
}

static void sort_by_anchor(const struct cross *x, struct entries r, uint32_t target)
{
    if (r.at->anchored_for == target)
        return;
    for (struct entry *e = r.at; e < r.end; e++) {
        e->anchor = anchor_of(x, cross_text(x, e->home), target);
        e->anchored_for = target;
    }
    qsort(r.at, (size_t)(r.end - r.at), sizeof *r.at, compare_entries);
}

static void add_anchored_above(struct cross *x, struct entries r, const struct seat *seat)
{
    const char *place = cross_text(x, seat->home);

    for (size_t len = strlen(place); len != PLACE_NONE; len = place_above(place, len)) {
        const uint64_t anchor = fnv1a_64(FNV1A_64_INIT, place, len);

        for (const struct entry *e = first_from(r, r.at->key, anchor);
             e < r.end && e->anchor == anchor; e++)
            cross_push(x, &x->found, &e->record);
    }
}

static bool has_many_canaries(const struct cross *x, uint32_t target)
{
    const struct object_query q = {.kind = "Canary", .name = cross_text(x, target)};
    const struct object_range r = objects_walk(&x->set, q).rest;

    return target && r.end - r.at > FEW;
}

static void add_around(struct cross *x, struct entries all, const struct canary_record *cd,
                       uint64_t key)
{
    const struct entries r = {first_from(all, key, 0), first_from(all, key, UINT64_MAX)};
    const struct summary *target;

    if (r.end - r.at <= FEW || !has_many_canaries(x, cd->target)) {
        for (const struct entry *e = r.at; e < r.end; e++)
            cross_push(x, &x->found, &e->record);
        return;
    }
    sort_by_anchor(x, r, cd->target);
    add_anchored_above(x, r, &cd->seat);
    target = cross_target(x, cd);
    if (target && target->seat.home != cd->seat.home)
        add_anchored_above(x, r, &target->seat);
}

/* Copy the records of x->found into a sorted list without repeats, in scratch memory. */
static const void **list_found(struct pass *p)
{
    const void **found = p->x->found.items;
    const size_t count = p->x->found.count;
    const void **list = arena_alloc(check_scratch(p->c), (count + 1) * sizeof *list);
    size_t kept = 0;

    if (count > 1)
        qsort(found, count, sizeof *found, compare_records);
    for (size_t i = 0; list && i < count; i++)
        if (i == 0 || found[i] != found[i - 1])
            list[kept++] = found[i];
    p->x->failed |= list == NULL;
    return list;
}

const void *const *cross_around(struct pass *p, struct cross_index *index,
                                const struct canary_record *cd, uint64_t key)
{
    return cross_around_in(p, index, cd, key, cd->ns);
}

const void *const *cross_around_in(struct pass *p, struct cross_index *index,
                                   const struct canary_record *cd, uint64_t key, uint32_t ns)
{
    static const void *const none[] = {NULL};
    struct entries all = {index->entries.items, NULL};
    const void *const *list;

    if (index->entries.count == 0)
        return none;
    all.end = all.at + index->entries.count;
    if (!index->is_sorted)
        qsort(all.at, index->entries.count, sizeof *all.at, compare_entries);
    index->is_sorted = true;
    p->x->found.count = 0;
    add_around(p->x, all, cd, in_namespace(key, ns ? ns : ANY_NAMESPACE));
    if (ns)
        add_around(p->x, all, cd, in_namespace(key, 0));
    list = p->x->found.count > 0 ? list_found(p) : NULL;
    return list ? list : none;
}

static int compare_targets(const void *left, const void *right)
{
    const struct canary_record *a = *(const void *const *)left, *b = *(const void *const *)right;

    if (a->target != b->target)
        return a->target < b->target ? -1 : 1;
    return compare_records(left, right);
}

void cross_each_canary(struct pass *p,
                       void (*check)(struct pass *p, const struct canary_record *cd))
{
    const struct canary_record *all = p->x->canaries.items;
    const size_t count = p->x->canaries.count;
    const void **sorted = calloc(count + 1, sizeof *sorted);

    if (sorted == NULL) {
        p->x->failed = true;
        return;
    }
    for (size_t i = 0; i < count; i++)
        sorted[i] = &all[i];
    qsort(sorted, count, sizeof *sorted, compare_targets);
    for (size_t i = 0; i < count; i++) {
        check(p, sorted[i]);
        arena_clear(check_scratch(p->c));
    }
    free(sorted);
}
