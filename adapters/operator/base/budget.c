#include "adapters/operator/base/budget.h"

#include <string.h>

#include "adapters/operator/base/waits.h"
#include "engine/hurry.h"

constexpr size_t BUDGET_BYTES = 32 << 20;
constexpr size_t NAMESPACE_BYTES = 8 << 20; /* one namespace's share of them */
constexpr size_t SMALL_BYTES = 128 << 10;   /* a claim up to this size is not counted */
constexpr size_t CONFIG_BYTES_MAX = 1 << 20; /* as the API server limits it */
/* A promotion holds the new copy, the old one, the body of a request and its response. */
constexpr size_t COPIES_HELD = 4;
/* Each waiting tick keeps its stack and its objects. */
constexpr size_t WAITING_MAX = 64;
constexpr size_t NAMESPACE_WAITING_MAX = 8;

/* ---- the lists ---- */

struct claim_sums {
    size_t count, bytes;
    size_t config_bytes, upkeep_count;
};

/* Add up the claims of a namespace, or all if `ns` is NULL. */
static struct claim_sums sums_of(const struct claim_of_bytes *list, const char *ns)
{
    struct claim_sums sums = {};

    for (const struct claim_of_bytes *c = list; c; c = c->next) {
        if (ns && strcmp(c->ns, ns) != 0)
            continue;
        sums.count++;
        sums.upkeep_count += c->is_upkeep;
        sums.bytes += c->bytes;
        sums.config_bytes += c->is_response ? 0 : c->bytes;
    }
    return sums;
}

static void put_into(struct claim_of_bytes **list, struct claim_of_bytes *c)
{
    c->next = *list;
    *list = c;
}

static void take_out(struct claim_of_bytes **list, const struct claim_of_bytes *c)
{
    while (*list != c)
        list = &(*list)->next;
    *list = c->next;
}

/* Let a claim grow to `bytes`, whatever the budget says. */
static void hold(struct controller *o, struct claim_of_bytes *c, size_t bytes)
{
    if (bytes <= c->bytes)
        return;
    if (c->bytes <= SMALL_BYTES && bytes > SMALL_BYTES)
        put_into(&o->budget.held, c);
    c->bytes = bytes;
}

void budget_release(struct controller *o, struct claim_of_bytes *c)
{
    if (c->bytes > SMALL_BYTES) {
        take_out(&o->budget.held, c);
        cond_notify(o->o.tasks, &o->budget.freed);
    }
    c->bytes = 0;
}

static size_t waiting_count(const struct controller *o, const char *ns, bool only_upkeep)
{
    const struct claim_sums sums = sums_of(o->budget.waiting, ns);

    return only_upkeep ? sums.upkeep_count : sums.count;
}

bool budget_is_crowded(const struct controller *o, const char *ns, bool is_installed)
{
    return waiting_count(o, nullptr, is_installed) >= WAITING_MAX ||
           waiting_count(o, ns, is_installed) >= NAMESPACE_WAITING_MAX;
}

/* ---- responses ---- */

bool budget_grow_response(struct controller *o, struct claim_of_bytes *c, size_t len)
{
    struct claim_sums own;
    size_t responses;

    if (len <= SMALL_BYTES)
        return true;
    hold(o, c, len);
    own = sums_of(o->budget.held, c->ns);
    responses = own.bytes - own.config_bytes;
    if (responses == c->bytes || responses <= NAMESPACE_BYTES)
        return true;
    budget_release(o, c); /* at once, or the others would be refused for its bytes too */
    return false;
}

/* ---- configs ---- */

/* The first claim for configs always fits, so neither responses nor its own size starve it. */
static bool fits(struct claim_sums held, size_t limit)
{
    return held.config_bytes == 0 || held.bytes < limit;
}

static bool has_room(const struct op_tick *t, bool is_upkeep)
{
    const struct claim_of_bytes *held = t->op->budget.held;
    const struct claim_sums all = sums_of(held, nullptr);

    return (is_upkeep && all.upkeep_count == 0) ||
           (fits(all, BUDGET_BYTES) && fits(sums_of(held, t->job->ns), NAMESPACE_BYTES));
}

/* Let the tick's claim grow. A claim that is counted already keeps its kind. */
static void hold_configs(struct op_tick *t, size_t bytes, bool is_upkeep)
{
    if (t->configs.bytes <= SMALL_BYTES)
        t->configs.is_upkeep = is_upkeep;
    hold(t->op, &t->configs, bytes);
}

/* Does the tick take users off a version: for an abort, a rollback or an urgent deploy? */
static bool is_urgent(const struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;

    return r->command == COMMAND_ABORT || r->release.memory.rolling_back ||
           (t->spec && rollout_is_emergency(r, t->spec));
}

static bool must_wait(const struct op_tick *t, size_t bytes, bool is_upkeep)
{
    const bool holds_nothing = t->configs.bytes <= SMALL_BYTES;

    return bytes > SMALL_BYTES && holds_nothing && t->job->waits == WAIT_NONE && !is_urgent(t) &&
           !has_room(t, is_upkeep);
}

/*
 * Wait for room, outside the limit on concurrent ticks, and take it. Returns false if the wait was
 * cut short.
 */
static bool wait_and_hold(struct op_tick *t, size_t bytes, bool is_upkeep, bool lends)
{
    struct budget *b = &t->op->budget;
    struct claim_of_bytes place = {.ns = t->job->ns, .is_upkeep = is_upkeep};

    put_into(&b->waiting, &place);
    wait_begin(t, WAIT_TO_KNOW);
    tick_waits(t);
    if (lends)
        tick_lend(t);
    while (!has_room(t, is_upkeep) && cond_wait(t->op->o.tasks, &b->freed, INT64_MAX) == 0)
        ;
    take_out(&b->waiting, &place);
    hold_configs(t, bytes, is_upkeep); /* before another task can take the room */
    tick_take_back(t);
    tick_goes_on(t);
    return !wait_end(t);
}

static void claim(struct op_tick *t, size_t bytes, bool may_wait)
{
    const bool is_upkeep = t->job->rollout->stored.phase > PHASE_INITIALIZING;

    if (may_wait && must_wait(t, bytes, is_upkeep))
        (void)wait_and_hold(t, bytes, is_upkeep, false);
    else
        hold_configs(t, bytes, is_upkeep);
}

void budget_claim_checksum(struct op_tick *t, size_t size)
{
    claim(t, size > 0 ? size : CONFIG_BYTES_MAX, !is_under_way(&t->job->rollout->stored));
}

void budget_claim_copies(struct op_tick *t)
{
    const struct status *stored = &t->job->rollout->stored;
    const size_t size = t->reads.config_bytes > 0 ? t->reads.config_bytes : CONFIG_BYTES_MAX;

    claim(t, COPIES_HELD * size, !is_under_way(stored) || stored->phase >= PHASE_PROMOTING);
}

bool budget_claim_promotion(struct op_tick *t)
{
    const size_t bytes = t->spec->in_place ? 0 : COPIES_HELD * t->reads.config_bytes;

    if (must_wait(t, bytes, false))
        return wait_and_hold(t, bytes, false, true);
    hold_configs(t, bytes, false);
    return true;
}

void budget_release_configs(struct op_tick *t)
{
    budget_release(t->op, &t->configs);
}
