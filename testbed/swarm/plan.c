/* What a seed draws. */
#include <stddef.h>
#include <string.h>

#include "testbed/swarm/swarm.h"
#include "engine/spec.h"
#include "sim/rng.h"

const struct swarm_field swarm_fields[] = {
#define FIELD(group, name, kind, low, high, calm)                                                  \
    {#group, #name, KIND_##kind, low, high, calm, offsetof(struct swarm_plan, name)},
    SWARM_FIELDS(FIELD)
#undef FIELD
};
const size_t swarm_field_count = sizeof(swarm_fields) / sizeof(swarm_fields[0]);

const struct swarm_act_range swarm_act_ranges[ACT_COUNT] = {
#define RANGE(id, name, low, high) [ACT_##id] = {low, high},
    SWARM_ACTS(RANGE)
#undef RANGE
};

int64_t *swarm_field_of(struct swarm_plan *plan, const struct swarm_field *f)
{
    return (int64_t *)(void *)((char *)plan + f->offset);
}

const char *const *swarm_kind_names(enum swarm_kind kind)
{
    static const char *const strategies[] = {"canary", "ab", "blue-green", NULL};
    static const char *const providers[] = {"kubernetes", "istio",   "gatewayapi:v1",
                                            "contour",    "traefik", NULL};
    static const char *const commands[] = {"none",  "promote", "abort", "retry",
                                           "pause", "resume",  NULL};

    return kind == KIND_STRATEGY   ? strategies
           : kind == KIND_PROVIDER ? providers
           : kind == KIND_COMMAND  ? commands
                                   : NULL;
}

const char *swarm_act_name(enum swarm_act act)
{
    static const char *const names[] = {
#define NAME(id, name, low, high) [ACT_##id] = name,
        SWARM_ACTS(NAME)
#undef NAME
    };
    return names[act];
}

const char *swarm_end_name(enum process_end end)
{
    static const char *const names[] = {"before", "after", "deposed"};

    return names[end];
}

void swarm_plan_calm(struct swarm_plan *plan)
{
    memset(plan, 0, sizeof(*plan));
    plan->seed = 1;
    for (size_t i = 0; i < swarm_field_count; i++)
        *swarm_field_of(plan, &swarm_fields[i]) = swarm_fields[i].calm;
}

enum swarm_act swarm_command_act(int64_t command)
{
    static const enum swarm_act acts[] = {ACT_COUNT, ACT_PROMOTE, ACT_ABORT,
                                          ACT_RETRY, ACT_PAUSE,   ACT_RESUME};

    return acts[command];
}

bool swarm_plan_has(const struct swarm_plan *plan, enum swarm_act act)
{
    if (swarm_command_act(plan->command) == act)
        return true;
    for (size_t i = 0; i < plan->act_count; i++) {
        if (plan->acts[i].act == act)
            return true;
    }
    return false;
}

enum swarm_provider swarm_other_provider(const struct swarm_plan *plan)
{
    /* It can all that the others can. */
    return plan->provider == SWARM_ISTIO ? SWARM_GATEWAY : SWARM_ISTIO;
}

static bool can_split_pods(const struct swarm_plan *p)
{
    return p->strategy != SWARM_AB && !p->daemonset && !p->mirror && !p->affinity &&
           !swarm_plan_has(p, ACT_EDIT_PROVIDER);
}

static bool can_have_filters(const struct swarm_plan *p)
{
    return p->provider == SWARM_GATEWAY && !swarm_plan_has(p, ACT_EDIT_PROVIDER);
}

static bool can_have_testers(const struct swarm_plan *p)
{
    return p->strategy == SWARM_CANARY &&
           (p->provider == SWARM_ISTIO || p->provider == SWARM_GATEWAY);
}

static bool needs_copy(enum swarm_act act)
{
    return act == ACT_BAD_CONFIG || act == ACT_EDIT_PROVIDER || act == ACT_EDIT_TARGET;
}

static bool acts_fit(const struct swarm_plan *p)
{
    for (size_t i = 0; i < p->act_count; i++) {
        if (p->in_place ? needs_copy(p->acts[i].act) : p->acts[i].act >= ACT_UNDO)
            return false;
    }
    return true;
}

size_t swarm_plan_conflicts(const struct swarm_plan *plan,
                            const char *ret_texts[SWARM_CONFLICTS_MAX])
{
    size_t n = 0;

    if (plan->provider == SWARM_KUBERNETES && plan->strategy != SWARM_BLUE_GREEN && !plan->by_pods)
        ret_texts[n++] = "provider kubernetes has no weights: its strategy is blue-green";
    if (plan->by_pods && (plan->provider != SWARM_KUBERNETES || !can_split_pods(plan)))
        ret_texts[n++] = "by_pods needs provider kubernetes, and goes with none of ab, daemonset, "
                         "mirror, affinity and edit-provider";
    if (plan->worker && (!plan->by_pods || plan->strategy != SWARM_CANARY || plan->max == 100))
        ret_texts[n++] = "a worker needs by_pods, and steps below 100";
    if (plan->no_surge && (plan->daemonset || plan->replicas < 2))
        ret_texts[n++] = "no_surge needs two replicas of a Deployment";
    if (plan->watch && (!plan->by_pods || plan->worker))
        ret_texts[n++] = "a watch needs by_pods, and no worker";
    if (plan->provider == SWARM_TRAEFIK && plan->strategy == SWARM_AB)
        ret_texts[n++] = "provider traefik has no strategy ab";
    if (plan->filters && !can_have_filters(plan))
        ret_texts[n++] = "filters need provider gatewayapi:v1, and no edit-provider";
    if (plan->testers && !can_have_testers(plan))
        ret_texts[n++] = "testers need strategy canary, and provider istio or gatewayapi:v1";
    if (plan->daemonset && plan->autoscaler)
        ret_texts[n++] = "a daemonset has no autoscaler";
    if (plan->strategy == SWARM_CANARY && !plan->uneven && plan->step > 0 &&
        plan->step < plan->max && plan->max % plan->step != 0)
        ret_texts[n++] = "the last step would pass max: make max a multiple of step";
    if (plan->in_place && (!plan->by_pods || plan->strategy != SWARM_CANARY || plan->max == 100 ||
                           plan->watch || plan->promotion_step || plan->renamed))
        ret_texts[n++] = "in_place needs by_pods and steps below 100, and goes with none of watch, "
                         "promotion_step and renamed";
    if (!acts_fit(plan))
        ret_texts[n++] =
            plan->in_place ? "in_place goes with none of bad-config, edit-provider and edit-target"
                           : "undo, idle, guard and delete-replicaset need in_place";
    return n;
}

void swarm_plan_add(struct swarm_plan *plan, int64_t at_ms, enum swarm_act act, int64_t value)
{
    size_t i = plan->act_count;

    if (i == SWARM_ACTS_MAX)
        return;
    for (; i > 0 && plan->acts[i - 1].at_ms > at_ms; i--)
        plan->acts[i] = plan->acts[i - 1];
    plan->acts[i] = (struct swarm_event){at_ms, act, value};
    plan->act_count++;
}

/* ---- drawing ---- */

static int64_t between(struct rng *r, int64_t low, int64_t high)
{
    return low + (int64_t)rng_below(r, (uint64_t)(high - low + 1));
}

/* A rate in permille: none in half of the lives, else up to `most`. */
static int64_t rate(struct rng *r, int64_t most)
{
    int64_t n = between(r, 1, most);

    return rng_chance(r, 500000) ? n : 0;
}

static void draw_faults(struct rng *r, struct swarm_plan *p)
{
    p->conflict = rate(r, 80);
    p->throttle = rate(r, 50);
    p->server_error = rate(r, 60);
    p->cut_before = rate(r, 60);
    p->cut_after = rate(r, 60);
    p->late_effect = rate(r, 30);
    p->late_answer = rate(r, 30);
    p->stale_list = rate(r, 100);
    p->watch_break = rate(r, 300);
    /* A request that takes effect after its sender gave up (30 s) is a gap that is known. */
    p->late_max = rng_chance(r, 500000) ? 120000 : 3000;
    if (p->late_max > 3000)
        p->late_effect = 0;
    p->hook_error = rate(r, 200);
    p->hook_late = rate(r, 100);
    p->hook_twice = rate(r, 300);
    p->metric_error = rate(r, 100);
}

static void draw_steps(struct rng *r, struct swarm_plan *p)
{
    p->step = between(r, 1, 5) * 10;
    p->max = p->step * between(r, 1, 100 / p->step);
    if (p->max > 50)
        p->max = 50 / p->step * p->step;
    p->uneven = rng_chance(r, 200000);
    p->promotion_step = rng_chance(r, 200000) ? between(r, 1, 5) * 10 : 0;
    p->iterations = between(r, 1, 4);
    p->threshold = between(r, 1, 4);
}

static void draw_canary(struct rng *r, struct swarm_plan *p)
{
    static const enum swarm_provider meshes[] = {SWARM_ISTIO, SWARM_ISTIO, SWARM_GATEWAY,
                                                 SWARM_CONTOUR, SWARM_TRAEFIK};

    p->strategy = between(r, 0, 2);
    p->provider = meshes[rng_below(r, 5)];
    if (p->strategy == SWARM_BLUE_GREEN && rng_chance(r, 600000))
        p->provider = SWARM_KUBERNETES;
    if (p->strategy == SWARM_AB && p->provider == SWARM_TRAEFIK)
        p->provider = SWARM_ISTIO; /* Traefik's routes cannot tell requests apart */
    p->daemonset = rng_chance(r, 150000);
    p->replicas = between(r, 1, 3);
    draw_steps(r, p);
    p->mirror = p->strategy == SWARM_CANARY &&
                (p->provider == SWARM_ISTIO || p->provider == SWARM_GATEWAY) &&
                rng_chance(r, 150000);
    p->affinity = p->strategy == SWARM_CANARY &&
                  (p->provider == SWARM_ISTIO || p->provider == SWARM_GATEWAY) &&
                  rng_chance(r, 250000);
    p->autoscaler = !p->daemonset && rng_chance(r, 150000);
    p->configs = rng_chance(r, 300000);
    p->skip = rng_chance(r, 60000);
    p->revert = rng_chance(r, 250000);
    p->alerts = rng_chance(r, 300000);
    if (rng_chance(r, 700000)) {
        p->hooks = between(r, 0, 255);
        if (rng_chance(r, 500000))
            p->hooks &= ~(int64_t)SWARM_HOOK(HOOK_EVENT);
    }
}

static void draw_releases(struct rng *r, struct swarm_plan *p)
{
    int64_t count = between(r, 1, 3), at = between(r, 2, 60) * 1000;

    for (int64_t i = 0; i < count; i++) {
        bool bad = rng_chance(r, 300000), config = p->configs && rng_chance(r, 400000);

        swarm_plan_add(p, at + between(r, 0, 999),
                       config ? bad ? ACT_BAD_CONFIG : ACT_CONFIG
                       : bad  ? ACT_BAD_RELEASE
                              : ACT_RELEASE,
                       0);
        if (rng_chance(r, 60000))
            swarm_plan_add(p, at + between(r, 5, 60) * 1000, ACT_REVERT, 0);
        at += between(r, 20, 150) * 1000;
    }
}

/* A pair such as pause and resume, the second some time after the first. */
static void draw_pair(struct rng *r, struct swarm_plan *p, enum swarm_act first, int64_t value,
                      enum swarm_act then)
{
    int64_t at = between(r, 5000, p->faulty), after = between(r, 2000, 60000);

    swarm_plan_add(p, at, first, value);
    swarm_plan_add(p, at + after, then, 0);
}

static void draw_people(struct rng *r, struct swarm_plan *p)
{
    static const enum swarm_act single[] = {ACT_TOUCH_CANARY, ACT_TOUCH_ROUTES, ACT_EDIT_THRESHOLD,
                                            ACT_PROMOTE,      ACT_ABORT,        ACT_RETRY,
                                            ACT_SCALE};

    for (int i = 0; i < 3 && rng_chance(r, 300000); i++) {
        enum swarm_act act = single[rng_below(r, sizeof(single) / sizeof(single[0]))];

        swarm_plan_add(p, between(r, 5000, p->faulty), act,
                       between(r, 1, 3) * (swarm_act_ranges[act].high > 0));
    }
    if (rng_chance(r, 60000))
        draw_pair(r, p, ACT_PAUSE, 0, ACT_RESUME);
    if (rng_chance(r, 60000))
        draw_pair(r, p, ACT_SUSPEND, 0, ACT_UNSUSPEND);
    if (p->hooks && rng_chance(r, 200000))
        draw_pair(r, p, ACT_CLOSE_GATES, 0, ACT_OPEN_GATES);
    if (p->hooks & SWARM_HOOK(HOOK_ROLLBACK) && rng_chance(r, 200000))
        draw_pair(r, p, ACT_CALL_BACK, 0, ACT_OPEN_GATES);
    if (rng_chance(r, 120000))
        draw_pair(r, p, ACT_UNREADY, between(r, 0, 1), ACT_READY);
    for (int i = 0; i < 2 && rng_chance(r, 100000); i++)
        swarm_plan_add(p, between(r, 1000, p->faulty), ACT_CLOCK, between(r, -7200, 7200) * 1000);
    if (rng_chance(r, 60000))
        swarm_plan_add(p, between(r, 10000, p->faulty + 60000), ACT_DELETE, 0);
}

static void draw_ends(struct rng *r, struct swarm_plan *p)
{
    int64_t count = rng_chance(r, 500000) ? between(r, 1, 3) : 0;

    for (int64_t i = 0; i < count; i++) {
        p->ends[i].request = between(r, 1, 60);
        p->ends[i].end = rng_chance(r, 500000) ? END_BEFORE : END_AFTER;
        if (p->operators > 1 && rng_chance(r, 500000))
            p->ends[i].end = END_DEPOSED;
    }
    p->end_count = (size_t)count;
}

/* At any point of a tick, so not by the time: at a request, which the tick sends. */
static void draw_command(struct rng *r, struct swarm_plan *p)
{
    if (!rng_chance(r, 300000))
        return;
    p->command = rng_chance(r, 600000) ? 2 : between(r, 1, 5); /* most are aborts */
    p->command_request = between(r, 30, 400);
}

/* Reads that fail, and a Canary that goes together with what it refers to. */
static void draw_absences(struct rng *r, struct swarm_plan *p)
{
    p->optional = p->configs && rng_chance(r, 500000);
    p->read_error = rng_chance(r, 300000) ? between(r, 1, 200) : 0;
    if (rng_chance(r, 60000))
        swarm_plan_add(p, between(r, 1000, p->faulty + 60000), ACT_UNINSTALL, between(r, 0, 5));
}

/* Edits of what says where traffic goes, taken back after a while. */
static void draw_edits(struct rng *r, struct swarm_plan *p)
{
    bool plain = !p->daemonset && !p->configs && !p->autoscaler;

    if (rng_chance(r, 80000))
        draw_pair(r, p, ACT_EDIT_PROVIDER, 1, ACT_EDIT_PROVIDER);
    if (rng_chance(r, 80000) && plain)
        draw_pair(r, p, ACT_EDIT_TARGET, 1, ACT_EDIT_TARGET);
}

/* Without a mesh: steps by pods, the switch, or a worker. */
static void draw_by_pods(struct rng *r, struct swarm_plan *p)
{
    if (!rng_chance(r, 300000) || !can_split_pods(p))
        return;
    p->by_pods = true;
    p->provider = SWARM_KUBERNETES;
    p->replicas = between(r, 1, 5);
    p->no_surge = rng_chance(r, 300000) && p->replicas > 1;
    p->worker =
        rng_chance(r, 300000) && p->strategy == SWARM_CANARY && !swarm_plan_has(p, ACT_EDIT_TARGET);
    p->watch = rng_chance(r, 400000) && !p->worker;
}

void swarm_plan_draw(struct swarm_plan *plan, uint64_t seed)
{
    struct rng r = rng_init(seed, 0, 1), commands = rng_init(seed, 0, 2),
               absences = rng_init(seed, 0, 3), silence = rng_init(seed, 0, 4),
               edits = rng_init(seed, 0, 5), names = rng_init(seed, 0, 6),
               replaced = rng_init(seed, 0, 7), pods = rng_init(seed, 0, 8),
               rules = rng_init(seed, 0, 12);

    swarm_plan_calm(plan);
    plan->seed = seed;
    draw_canary(&r, plan);
    plan->operators = rng_chance(&r, 300000) ? 2 : 1;
    plan->latency = between(&r, 1, 200);
    plan->pod_start = between(&r, 1, 20) * 1000;
    plan->faulty = between(&r, 60, 400) * 1000;
    draw_faults(&r, plan);
    draw_releases(&r, plan);
    draw_people(&r, plan);
    draw_ends(&r, plan);
    draw_command(&commands, plan);
    draw_absences(&absences, plan);
    if (rng_chance(&silence, 500000))
        plan->silence = rate(&silence, 80);
    draw_edits(&edits, plan);
    if (rng_chance(&replaced, 60000) && !swarm_plan_has(plan, ACT_DELETE) &&
        !swarm_plan_has(plan, ACT_UNINSTALL)) {
        plan->collector = between(&replaced, 0, 2000);
        swarm_plan_add(plan, between(&replaced, 5000, plan->faulty), ACT_REPLACE, 0);
    }
    plan->renamed = plan->configs && rng_chance(&names, 500000);
    draw_by_pods(&pods, plan);
    plan->filters = rng_chance(&rules, 500000) && can_have_filters(plan);
    plan->testers = rng_chance(&rules, 400000) && can_have_testers(plan);
}

static void draw_in_place_acts(struct rng *r, struct swarm_plan *p)
{
    static const enum swarm_act single[] = {ACT_UNDO, ACT_SCALE, ACT_CONFIG, ACT_DELETE_SET,
                                            ACT_GUARD};
    size_t kept = 0;

    for (size_t i = 0; i < p->act_count; i++) {
        if (!needs_copy(p->acts[i].act))
            p->acts[kept++] = p->acts[i];
    }
    p->act_count = kept;
    while (rng_chance(r, 400000)) {
        enum swarm_act act = single[rng_below(r, sizeof(single) / sizeof(single[0]))];
        int64_t value = between(r, swarm_act_ranges[act].low, swarm_act_ranges[act].high);

        swarm_plan_add(p, between(r, 5000, p->faulty), act, value);
    }
    if (rng_chance(r, 100000))
        draw_pair(r, p, ACT_IDLE, 1, ACT_IDLE);
}

enum { STALE_STATUS_STREAM = 31 };

int64_t swarm_draw_stale_status(uint64_t seed)
{
    struct rng r = rng_init(seed, 0, STALE_STATUS_STREAM);

    return rng_chance(&r, 500000) ? between(&r, 100, 1500) : 0;
}

void swarm_plan_draw_in_place(struct swarm_plan *plan, uint64_t seed)
{
    struct rng r = rng_init(seed, 0, 9);

    swarm_plan_draw(plan, seed);
    plan->in_place = plan->by_pods = true;
    plan->provider = SWARM_KUBERNETES;
    plan->strategy = SWARM_CANARY;
    plan->daemonset = plan->mirror = plan->affinity = plan->watch = plan->renamed = false;
    plan->filters = plan->testers = false;
    plan->promotion_step = 0;
    plan->replicas = between(&r, 1, 5);
    plan->no_surge = rng_chance(&r, 300000) && plan->replicas > 1;
    plan->worker = rng_chance(&r, 300000);
    draw_in_place_acts(&r, plan);
    plan->stale_status = swarm_draw_stale_status(seed);
}
