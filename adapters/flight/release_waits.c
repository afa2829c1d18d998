/*
 * Keeps a waiting release from growing. Ticks are alike if they leave the release at the same place
 * and get the same kind of answers. The first ones are stored, and later ones are only counted.
 */
#include "adapters/flight/release.h"

#include "engine/evidence.h"
#include "engine/relative.h"

/* How many alike ticks are stored in a wait that can last for ever, and at any other place. */
#define WAITING_TICKS_MAX 32u
#define OTHER_TICKS_MAX 256u

static uint64_t mix(uint64_t hash, const uint64_t *values, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        hash = (hash ^ values[i]) * 0x9e3779b97f4a7c15u;
        hash ^= hash >> 32;
    }
    return hash;
}

static uint64_t place_of(const struct status *s)
{
    const uint64_t fields[] = {s->phase,
                               s->stage,
                               s->applied,
                               s->configs,
                               (uint64_t)s->failed_checks,
                               (uint64_t)s->canary_weight,
                               (uint64_t)s->iterations};

    return mix(1, fields, sizeof fields / sizeof *fields);
}

/*
 * Compare a metric's value with its bounds. Returns 1 if it is below them, 2 if above, and 0 if it
 * is within them or `ask` is not a metric query.
 */
static uint64_t side_of_bounds(const struct spec *spec, const struct ask *ask,
                               const struct answer *a)
{
    struct threshold_range b;

    if (ask->kind != ASK_METRIC || ask->index >= spec->analysis.metric_count)
        return 0;
    b = relative_bounds_of(&spec->analysis.metrics[ask->index], a);
    if (b.has_min && a->value < b.min)
        return 1;
    return b.has_max && a->value > b.max ? 2 : 0;
}

void release_add_to_pattern(struct release_tick *t, const struct ask *ask, const struct answer *a)
{
    const uint64_t fields[] = {ask->kind,
                               ask->index,
                               (uint64_t)ask->canary,
                               a->outcome,
                               a->crashes,
                               a->target_paused,
                               a->alerts_denied,
                               a->is_frozen,
                               side_of_bounds(t->spec, ask, a)};

    t->pattern = (uint32_t)mix(t->pattern, fields, sizeof fields / sizeof *fields);
}

static uint32_t alike_ticks_max(const struct waiting *w)
{
    const bool is_endless =
        w->what != FOR_NOTHING && (!release_wait_has_deadline(w->what) || w->alerted);

    return is_endless ? WAITING_TICKS_MAX : OTHER_TICKS_MAX;
}

/*
 * Find the stored tick into which the last tick can be merged. Returns NULL if the last tick must
 * be stored too.
 */
static struct release_tick *find_stand_in(const struct release *r, const struct rollout *now)
{
    const struct release_tick *last = &r->ticks[r->tick_count - 1];
    uint32_t left = alike_ticks_max(&now->release.waiting);

    if (r->place != place_of(&now->stored) || last->command != COMMAND_NONE ||
        release_tick_follows_gap(last))
        return NULL;
    for (struct release_tick *t = r->ticks; t < last; t++) {
        if (t->pattern == last->pattern && t->kind == last->kind && t->spec == last->spec)
            left--;
        if (left == 0)
            return t;
    }
    return NULL;
}

static bool merge_last_tick(struct release *r, struct release_tick *into)
{
    const struct release_tick *last = &r->ticks[r->tick_count - 1];

    if (into->repeats == NULL)
        into->repeats = arena_alloc(r->arena, sizeof(*into->repeats));
    if (into->repeats == NULL)
        return false;
    into->repeats->count++;
    into->repeats->last_ms = last->at_ms;
    r->heard_count = last->heard_at;
    r->tick_count--;
    for (size_t kind = 0; kind < ASK_KIND_COUNT; kind++) {
        if (r->facts[kind] > r->heard_count)
            r->facts[kind] = 0;
    }
    arena_clear(r->tick_arena);
    return true;
}

static void free_arena(void *arena)
{
    arena_free(arena);
}

/* Give the next tick an arena of its own, so that its texts can be dropped if it is merged. */
static void begin_tick_arena(struct release *r)
{
    struct arena *own;

    if (r->tick_arena != r->arena && arena_used(r->tick_arena) == 0)
        return;
    r->tick_bytes += r->tick_arena != r->arena ? arena_used(r->tick_arena) : 0;
    own = r->tick_bytes < r->bytes_max ? arena_new_small(r->bytes_max - r->tick_bytes) : NULL;
    if (own != NULL && arena_adopt(r->arena, own, free_arena))
        r->tick_arena = own;
    else
        r->failed = true;
}

void release_add_tick_merging(struct release *r, const struct spec *spec, enum tick_kind kind,
                              ms_t at_ms, const struct rollout *now)
{
    const bool may_merge = !r->failed && r->tick_count > 0 && r->tick_arena != r->arena;
    struct release_tick *t = may_merge ? find_stand_in(r, now) : NULL;
    const bool merged = t != NULL && merge_last_tick(r, t);

    if (!r->failed && r->tick_count >= WAITING_TICKS_MAX)
        begin_tick_arena(r);
    release_add_tick(r, spec, kind, at_ms, (enum command)now->command);
    if (r->failed)
        return;
    r->place = place_of(&now->stored);
    t = &r->ticks[r->tick_count - 1];
    t->pattern = (uint32_t)r->place;
    if (merged) {
        release_note_gap(r, now);
        t->follows_merged = true;
    }
}
