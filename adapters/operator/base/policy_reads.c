/*
 * Notes which keys of policies a Canary has searched, so that only their changes concern it. A tick
 * of a Canary whose policies are unchanged thus costs one comparison.
 */
#include <stdlib.h>

#include "adapters/operator/base/tick.h"
#include "adapters/workload/policy_selectors.h"
#include "sim/array.h"

#define KEY_OF_ALL_KINDS 0

bool has_policy_keys(const struct resource *r)
{
    return r == &RESOURCE_DEPLOYMENT || r == &RESOURCE_DAEMONSET || r == &RESOURCE_HPA ||
           r == &RESOURCE_SCALED_OBJECT || policy_kind_of(r) != NULL;
}

static uint16_t place_of(uint64_t key)
{
    return (uint16_t)((key ^ key >> 32) % POLICY_PLACES);
}

void policy_key_changed(struct controller *o, uint64_t key)
{
    struct policy_changes *changes = &o->cluster.policies;

    changes->places[place_of(key)]++;
    changes->all++;
    if (changes->is_unseen)
        return;
    changes->is_unseen = true;
    changes->since_ms = op_now_ms(o);
    cond_notify(o->o.tasks, &o->wake);
}

void policy_kind_changed(const struct feed *f)
{
    if (has_policy_keys(f->resource))
        policy_key_changed(f->op, KEY_OF_ALL_KINDS);
}

static void note_key(struct job *j, uint64_t key)
{
    struct policy_reads *reads = &j->reads.policies;
    const uint16_t place = place_of(key);

    for (size_t i = 0; i < reads->count; i++) {
        if (reads->items[i].place == place)
            return;
    }
    if (!RESERVE(reads->items, reads->cap, reads->count + 1))
        abort(); /* an unnoted key would leave a copy stale */
    reads->items[reads->count++] = (struct read){place, j->op->cluster.policies.places[place]};
}

void policy_reads_begin(struct job *j)
{
    j->reads.policies.count = 0;
    j->reads.policies.all = j->op->cluster.policies.all;
    note_key(j, KEY_OF_ALL_KINDS);
}

void policy_reads_find(struct job *j, struct feed *f, const char *key, cJSON *found)
{
    const uint64_t hash = text_revision(key);

    note_key(j, hash);
    if (f != NULL)
        neighbours_find_all(f, hash, found);
}

bool policy_reads_are_stale(struct job *j)
{
    const struct policy_changes *changes = &j->op->cluster.policies;
    struct policy_reads *reads = &j->reads.policies;

    if (reads->all == changes->all)
        return false;
    for (size_t i = 0; i < reads->count; i++) {
        if (changes->places[reads->items[i].place] != reads->items[i].changes)
            return true;
    }
    reads->all = changes->all;
    return false;
}
