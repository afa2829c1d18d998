#include "sim/prove/claims.h"

#include "engine/enough_pods.h"
#include "sim/prove/annotations.h"
#include "sim/prove/fleet.h"

/* The time of the longest run becomes the claim's value. False = there is no such run. */
static bool measure(struct claiming *c, const struct question *q)
{
    int64_t ticks = paths_longest(c->graph, q);
    ms_t interval_ms = c->spec->analysis.interval_ms;

    if (ticks == PATHS_NONE)
        return false;
    c->claim->value = ticks >= PROVE_ENDLESS / interval_ms ? PROVE_ENDLESS : ticks * interval_ms;
    if (c->claim->value == PROVE_ENDLESS)
        claim_refute(c, q, ticks);
    else if (c->claim->value > c->most)
        claim_refute(c, q, c->most / interval_ms + 1);
    return true;
}

/* One of three sentences about a time, each with %t for it. */
static void claim_time(struct claiming *c, const struct question *q, const char *within,
                       const char *over, const char *endless)
{
    if (!measure(c, q))
        return;
    if (c->claim->value == PROVE_ENDLESS) {
        claim_say(c, endless);
    } else if (c->claim->value > c->most) {
        claim_say(c, over, c->claim->value);
        claim_say(c, ", longer than %t", c->most);
    } else {
        claim_say(c, within, c->claim->value);
    }
}

/* ---- a version that fails ---- */

/* Lives in which every value is bad. Without a metric that can tell, every test fails. */
static struct question always_bad(struct claiming *c)
{
    uint64_t facts = 0;

    for (uint32_t i = 0; i < c->graph->label_keys.count; i++)
        facts |= c->graph->labels[i].facts;
    return (struct question){.without = MOVE_OVERRULED |
                                        (facts & MOVE_GOOD ? MOVE_GOOD : MOVE_TEST_PASSED)};
}

/* Where nothing stops such a version, no budget of harm is kept. */
static bool bad_version_is_promoted(struct claiming *c, int64_t value, const char *sentence)
{
    struct question q = always_bad(c);

    q.move.need = MOVE_PROMOTED;
    if (paths_heaviest(c->graph, &q) == PATHS_NONE)
        return false;
    c->claim->value = value;
    claim_refute(c, &q, 0);
    claim_say(c, sentence);
    return true;
}

static void claim_max_weight(struct claiming *c)
{
    struct question q = {.without = MOVE_OVERRULED, .move.need = MOVE_FAILED}, bad = always_bad(c);
    int64_t weight, at_once;

    if (bad_version_is_promoted(
            c, WEIGHT_TOTAL,
            "a version that is bad from the start can get all traffic: no check stops it"))
        return;
    weight = paths_heaviest(c->graph, &q);
    at_once = paths_heaviest(c->graph, &bad);
    if (weight == PATHS_NONE)
        return;
    c->claim->value = weight;
    if (weight > c->most) {
        q.move.weight = (int32_t)c->most + 1;
        claim_refute(c, &q, 0);
        claim_say(c, "a version that fails its checks can get %w, more than %n %%", weight,
                  c->most);
    } else if (weight == 0) {
        claim_say(c, "a version that fails its checks never gets any traffic");
    } else {
        claim_say(c, "a version that fails its checks never gets more than %w", weight);
        if (at_once >= 0 && at_once < weight)
            claim_say(c, "; %n %% if it is bad from the start", at_once);
    }
}

static void claim_gone_within(struct claiming *c)
{
    const struct question q = {
        .without = MOVE_OVERRULED,
        .move = {.need = MOVE_FAILED | MOVE_HAD_USERS, .never = MOVE_MISHAP},
        .then = {.need = MOVE_TICK | MOVE_HAD_USERS, .never = MOVE_HINDERED | MOVE_PASSED}};

    if (c->claim->budgeted &&
        bad_version_is_promoted(c, PROVE_ENDLESS,
                                "a version that is bad from the start can stay for good"))
        return;
    claim_time(c, &q,
               "a version that keeps failing is gone %t after the first failed check at the latest",
               "a version that keeps failing can stay for %t after the first failed check",
               "a version that keeps failing can stay without limit");
    if (c->text.len > 0 && c->claim->verdict == CLAIM_HOLDS && c->spec->has_autoscaler &&
        deviates(c->spec, ENOUGH_PODS))
        claim_say(c, ", plus up to %t if the primary has to scale up first",
                  (ms_t)PODS_WAIT_MS_MAX);
}

/* ---- what must have said yes ---- */

static struct question promotion_after(uint32_t hook)
{
    return (struct question){.without = MOVE_OVERRULED,
                             .move.need = MOVE_PROMOTED,
                             .counted.approved = UINT64_C(1) << hook};
}

static bool is_gate(const struct hook_spec *hook)
{
    return hook->type == HOOK_CONFIRM_ROLLOUT || hook->type == HOOK_CONFIRM_TRAFFIC_INCREASE ||
           hook->type == HOOK_CONFIRM_PROMOTION;
}

static void say_hooks(struct claiming *c, uint64_t hooks)
{
    for (uint32_t i = 0; hooks != 0; i++, hooks >>= 1) {
        uint64_t rest = hooks >> 1;

        if (!(hooks & 1))
            continue;
        claim_say(c, "%s\"%s\"%s", is_gate(&c->spec->analysis.hooks[i]) ? "the gate " : "the test ",
                  c->spec->analysis.hooks[i].name,
                  rest == 0           ? ""
                  : rest & (rest - 1) ? ", "
                                      : " and ");
    }
}

/* Those that every promotion needs, in lives without `without`. */
static uint64_t needed_hooks(struct claiming *c, uint64_t among, uint64_t without)
{
    uint64_t needed = 0;

    for (uint32_t i = 0; i < c->spec->analysis.hook_count; i++) {
        const struct hook_spec *hook = &c->spec->analysis.hooks[i];
        struct question q = promotion_after(i);

        q.without |= without;
        if ((among >> i & 1) && (is_gate(hook) || hook->type == HOOK_PRE_ROLLOUT) &&
            paths_fewest(c->graph, &q) > 0)
            needed |= q.counted.approved;
    }
    return needed;
}

static void claim_promotion(struct claiming *c)
{
    const struct analysis_spec *an = &c->spec->analysis;
    struct question q = {.without = MOVE_OVERRULED,
                         .move.need = MOVE_PROMOTED,
                         .counted.need = prove_has_checks(an) ? MOVE_PASSED : 0};
    int64_t checks = paths_fewest(c->graph, &q);
    uint64_t always, at_first;

    if (checks == PATHS_NONE)
        return;
    c->claim->value = checks;
    if (checks == 0) {
        claim_refute(c, &q, 0);
        claim_say(c, "a version can be promoted without any check");
        return;
    }
    always = needed_hooks(c, UINT64_MAX, 0);
    for (uint32_t i = 0; i < an->hook_count; i++)
        if (an->hooks[i].type == HOOK_CONFIRM_PROMOTION && !(always >> i & 1)) {
            q = promotion_after(i);
            claim_refute(c, &q, 0);
            claim_say(c, "a version can be promoted without the gate \"%s\"", an->hooks[i].name);
            return;
        }
    claim_say(c, "nothing is promoted without %n complete check%s%s", checks,
              checks == 1 ? "" : "s",
              always == 0             ? ""
              : always & (always - 1) ? ", "
                                      : " and ");
    say_hooks(c, always);
    at_first = needed_hooks(c, ~always, MOVE_NEW_VERSION);
    if (at_first != 0)
        claim_say(c, "; only a version that replaces another under way can skip ");
    say_hooks(c, at_first);
}

/* ---- how long it takes ---- */

static void claim_healthy(struct claiming *c)
{
    const struct question q = {.without = MOVE_TROUBLE,
                               .move.never = MOVE_WAS_UNDER_WAY,
                               .then = {.need = MOVE_WAS_UNDER_WAY, .never = MOVE_TROUBLE}};

    claim_time(c, &q, "a healthy release is done within %t", "a healthy release takes %t",
               "a healthy release comes to a standstill, and is never done");
}

static void claim_ends(struct claiming *c)
{
    const struct question q = {
        .then = {.need = MOVE_WAS_UNDER_WAY, .never = MOVE_HINDERED | MOVE_GATE_CLOSED}};

    claim_time(
        c, &q, "every release ends within %t once its gates are open and the cluster answers", "",
        "a release can come to a standstill although its gates are open and the cluster answers");
}

static const struct hook_spec *last_closed_gate(const struct claiming *c)
{
    const struct prove_story *s = &c->claim->story;

    for (size_t i = s->reply_count; i-- > 0;) {
        const struct prove_reply *r = &s->replies[i];

        if (r->ask == ASK_HOOK && r->kind == REPLY_NO &&
            is_gate(&c->spec->analysis.hooks[r->index]))
            return &c->spec->analysis.hooks[r->index];
    }
    return NULL;
}

static void claim_gates(struct claiming *c)
{
    const uint64_t other_trouble = MOVE_TROUBLE & ~MOVE_GATE_CLOSED;
    struct question q = {.without = other_trouble,
                         .move.need = MOVE_GATE_CLOSED | MOVE_HAS_USERS,
                         .then = {.need = MOVE_HAD_USERS, .never = other_trouble}};
    int64_t weight = paths_heaviest(c->graph, &q);
    const struct hook_spec *gate;

    q.move.weight = (int32_t)weight;
    claim_time(c, &q, "a closed gate holds users on the new version for %t at most", "",
               "a closed gate can hold users on the new version without limit");
    gate = last_closed_gate(c);
    if (gate)
        claim_say(c, ": %w, for as long as %s \"%s\" says no", weight, hook_type_name(gate->type),
                  gate->name);
}

/* ---- judged or ended ---- */

#define USERS_WAIT (MOVE_TICK | MOVE_WAS_ANALYSED | MOVE_HAD_USERS)
#define CLOCK_STANDS                                                                               \
    (MOVE_WAS_PAUSED | MOVE_PRIMARY_DOWN | MOVE_CALL_FAILED | MOVE_FORCED | MOVE_WAS_REVERTED)

/* A rule with a number: the engine has to keep its own limit, whatever the budget is. */
static void hold_to(struct claiming *c, int64_t ticks)
{
    c->claim->is_rule = true;
    if (!c->claim->budgeted)
        c->most = ticks * c->spec->analysis.interval_ms;
}

static void claim_unjudged(struct claiming *c)
{
    const struct question q = {
        .move.need = MOVE_HAS_USERS,
        .then = {.need = USERS_WAIT,
                 .never = CLOCK_STANDS | MOVE_PASSED | MOVE_FAILED | MOVE_UNREAD}};

    /* A watch whose routes were corrected gets one more tick. */
    hold_to(c, (int64_t)spec_unjudged_checks(c->spec) + 1 + (c->spec->watch_ms > 0));
    claim_time(c, &q, "users stay on a version that nobody judges for %t at most",
               "users can stay on a version that nobody judges for %t",
               "users can stay on a version that nobody judges without limit");
}

static void claim_unread(struct claiming *c)
{
    const struct question q = {
        .move.need = MOVE_HAS_USERS,
        .then = {.need = USERS_WAIT,
                 .never = (MOVE_HINDERED & ~MOVE_UNREAD) | MOVE_PASSED | MOVE_FAILED}};
    int64_t unread = spec_unread_checks(c->spec), failed = c->spec->analysis.threshold;

    if (c->spec->analysis.metric_count == 0 || c->spec->skip_analysis)
        return;
    hold_to(c, (unread > failed ? unread : failed) + 1);
    claim_time(c, &q, "while metrics cannot be read, users stay on the new version for %t at most",
               "while metrics cannot be read, users can stay on the new version for %t",
               "while metrics cannot be read, users can stay on the new version without limit");
}

/* clang-format off */
const struct claim_maker prove_claims[] = {
    {"max-weight",      claim_max_weight,  UNIT_PERCENT, FIGURE_WEIGHT},
    {"gone-within",     claim_gone_within, UNIT_MS,      FIGURE_GONE},
    {"promotion",       claim_promotion,   UNIT_CHECKS,  FIGURE_COUNT},
    {"done-within",     claim_healthy,     UNIT_MS,      FIGURE_HEALTHY},
    {"ends",            claim_ends,        UNIT_MS,      FIGURE_COUNT},
    {"judged-or-ended", claim_unjudged,    UNIT_MS,      FIGURE_UNJUDGED},
    {"unread",          claim_unread,      UNIT_MS,      FIGURE_UNREAD},
    {"gates",           claim_gates,       UNIT_MS,      FIGURE_COUNT},
    {"at-once",         claim_at_once,     UNIT_NONE,    FIGURE_COUNT},
    {"step-lengths",    claim_step_lengths, UNIT_NONE,    FIGURE_COUNT},
    {"observe-only",    claim_observe_only, UNIT_NONE,    FIGURE_COUNT},
    {"watch",           claim_watch,       UNIT_MS,      FIGURE_COUNT},
    {"quick-revert",    claim_quick_revert, UNIT_NONE,    FIGURE_COUNT},
    {"window",          claim_window,      UNIT_NONE,    FIGURE_COUNT},
    {"group",           claim_group,       UNIT_NONE,    FIGURE_COUNT},
    {"turns",           claim_turns,       UNIT_NONE,    FIGURE_COUNT},
    {"git-revert",      claim_git_revert,  UNIT_NONE,    FIGURE_COUNT},
    {NULL,              NULL,              UNIT_NONE,    FIGURE_COUNT},
};
/* clang-format on */
