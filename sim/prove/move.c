#include "sim/prove/move.h"

#include <string.h>

#include "engine/calendar.h"
#include "engine/facts.h"
#include "engine/pace.h"
#include "sim/prove/annotations.h"
#include "sim/prove/metric_replies.h"
#include "sim/run.h"
#include "sim/sets.h"

/* ---- the world ---- */

void prove_state_init(struct prove_state *s, const struct spec *spec)
{
    const struct save initialised = {.op = SAVE_SYNC, .phase = PHASE_INITIALIZED};
    struct prove_world *w = &s->world;

    memset(s, 0, sizeof *s);
    w->primary = PROVE_REVISION(1);
    w->target = PROVE_REVISION(2);
    w->configs = w->primary_configs = spec->tracks_configs ? PROVE_REVISION(0) : 0;
    w->primary_weight = WEIGHT_TOTAL;
    status_apply(&w->stored, &initialised, spec, w->primary, w->configs, PROVE_NOW_MS);
    rollout_init(&s->rollout);
    rollout_load(&s->rollout, &w->stored, (struct release_memory){0});
}

bool prove_is_taken_over(const struct prove_world *w)
{
    return w->primary == w->stored.applied && w->primary_configs == w->stored.configs;
}

int32_t prove_exposure(const struct prove_world *w, const struct spec *spec)
{
    if (!spec->in_place)
        return prove_weight(w, spec);
    return w->scaled_up ? in_place_weight(spec, &w->stored) : 0;
}

/* In place, the status has the only weight, and only the version under analysis has trial pods. */
static void follow_status(struct move *m)
{
    struct prove_world *w = &m->now.world;

    if (!m->spec->in_place)
        return;
    w->canary_weight = (int16_t)sim_stored_weight(&w->stored);
    w->primary_weight = (int16_t)(WEIGHT_TOTAL - w->canary_weight);
    w->scaled_up &= (phase_facts[w->stored.phase] & F_ANALYSING) &&
                    w->target == w->stored.applied && w->target != w->primary;
}

bool prove_has_checks(const struct analysis_spec *an)
{
    for (uint32_t i = 0; i < an->hook_count; i++)
        if (an->hooks[i].type == HOOK_ROLLOUT)
            return true;
    for (uint32_t i = 0; i < an->metric_count; i++)
        if (!an->metrics[i].observe_only)
            return true;
    return false;
}

static bool primary_runs_target(const struct prove_world *w)
{
    return w->primary == w->target && w->primary_configs == w->configs;
}

/* Nobody changes a config back here, so a promotion of new configs cannot be turned back. */
static bool is_turned_back(const struct prove_world *w)
{
    return prove_is_taken_over(w) && !phase_is_at_rest(w->stored.phase) && !w->copied_configs &&
           w->target == w->stored.promoted && w->target != w->stored.applied &&
           w->configs == w->primary_configs;
}

/* In place, only pods on trial are promoted, or the version that a promotion was replacing. */
static bool has_candidate(const struct prove_world *w)
{
    return w->scaled_up || (w->memory.way_back == BACK_TURNS && w->target == w->stored.applied);
}

/* ---- what can be replied ---- */

enum ask_role {
    ROLE_UNKNOWN,
    ROLE_SET_UP,
    ROLE_READ,
    ROLE_WRITE,
    ROLE_PODS,
    ROLE_CAPACITY,
    ROLE_HOOK,
    ROLE_METRIC
};

/* A new ask needs a role here, and a line in perform() if it reads or changes the world. */
static enum ask_role role_of(enum ask_kind kind)
{
    switch (kind) {
    case ASK_SERVICES:
    case ASK_PROVIDERS:
    case ASK_PRIMARY_INIT:
    case ASK_SCALER_PRIMARY:
    case ASK_APEX:
    case ASK_ROUTES_RECONCILE:
        return ROLE_SET_UP;
    case ASK_LOAD:
    case ASK_TARGET:
    case ASK_CONFIGS:
    case ASK_ROUTES_GET:
    case ASK_SCALER_PAUSE: /* this world has no autoscaler and no cookies to change */
    case ASK_SCALER_RESUME:
    case ASK_COOKIES:
        return ROLE_READ;
    case ASK_ROUTES_SET:
    case ASK_SCALE_UP:
    case ASK_SCALE_ZERO:
    case ASK_PROMOTE:
    case ASK_SAVE:
    case ASK_REPLACE_PODS:
        return ROLE_WRITE;
    case ASK_PRIMARY_READY:
    case ASK_CANARY_READY:
        return ROLE_PODS;
    case ASK_CAPACITY:
        return ROLE_CAPACITY;
    case ASK_HOOK:
        return ROLE_HOOK;
    case ASK_METRICS_OPEN:
    case ASK_METRIC:
        return ROLE_METRIC;
    case ASK_REVERT_TARGET: /* no Canary is deleted here */
    case ASK_REVERT_ROUTER:
    case ASK_FINALIZER_REMOVE:
    case ASK_OTHERS: /* the fleet answers it */
    case ASK_NONE:
    case ASK_DONE:
    case ASK_KIND_COUNT:
        break;
    }
    return ROLE_UNKNOWN;
}

static enum prove_side side_asked(const struct move *m)
{
    return m->ask.kind == ASK_CANARY_READY ? ON_CANARY : ON_PRIMARY;
}

static bool wants_no_pods(const struct move *m)
{
    return side_asked(m) == ON_CANARY && !m->now.world.scaled_up && !m->spec->lacks_pods;
}

static uint32_t pod_replies(const struct move *m)
{
    bool promoting = phase_facts[m->now.world.stored.phase] & (F_PROMOTING | F_FINALISING);

    if (m->spec->lacks_pods || wants_no_pods(m))
        return REPLY(YES);
    if (m->pods[side_asked(m)] != 0)
        return m->pods[side_asked(m)];
    if (m->spec->keeps_revisions)
        return REPLY(YES) | REPLY(NONE);
    if (m->spec->in_place && side_asked(m) == ON_CANARY) /* a ReplicaSet has no deadline */
        return REPLY(YES) | REPLY(GROWING) | REPLY(SOME) | REPLY(EVICTED) | REPLY(NONE);
    if (m->spec->in_place && !sim_awaits_promotion(&m->now.world.stored))
        return REPLY(YES) | REPLY(NONE);
    return REPLY(YES) | REPLY(SOME) | REPLY(NONE) | REPLY(SOME_LATE) | REPLY(NONE_LATE) |
           (side_asked(m) == ON_CANARY || promoting ? REPLY(GROWING) : 0) |
           (side_asked(m) == ON_CANARY && deviates(m->spec, REACT_AT_ONCE) ? REPLY(EVICTED) : 0);
}

/* A crash before an effect leaves the same behind as one after the effect before it, or one at the
 * first ask. */
static uint32_t mishap_replies(const struct move *m, enum ask_role role)
{
    uint32_t kinds =
        (m->asks == 0 ? REPLY(CRASH) : 0) | (rollout_yields(&m->now.rollout) ? REPLY(GIVEN_UP) : 0);

    if (role == ROLE_HOOK || role == ROLE_METRIC)
        return kinds;
    if (role == ROLE_CAPACITY) /* too few pods, before and after the deadline */
        return kinds | REPLY(REFUSED) | REPLY(REJECTED);
    return kinds | REPLY(REFUSED) | REPLY(BLIND) | (role == ROLE_PODS ? 0 : REPLY(REJECTED)) |
           (role == ROLE_WRITE ? REPLY(LOST) | REPLY(CRASH) : 0);
}

uint32_t move_replies(const struct move *m, bool with_mishaps)
{
    enum ask_role role = role_of((enum ask_kind)m->ask.kind);
    uint32_t usual = role == ROLE_PODS     ? pod_replies(m)
                     : role == ROLE_METRIC ? metric_replies(m)
                     : role == ROLE_HOOK   ? REPLY(YES) | REPLY(NO)
                                           : REPLY(YES);

    return role == ROLE_UNKNOWN ? 0 : usual | (with_mishaps ? mishap_replies(m, role) : 0);
}

/* The operator does not promote a target that has changed since it was analysed. */
static bool must_refuse(const struct move *m)
{
    const struct prove_world *w = &m->now.world;

    if (m->cause == BY_ROUTES_UNSEEN)
        return true;
    if (m->spec->in_place)
        return m->ask.kind == ASK_PROMOTE && !has_candidate(w) && !prove_is_taken_over(w);
    return m->ask.kind == ASK_PROMOTE &&
           (w->target != w->stored.applied || w->configs != w->stored.configs) &&
           deviates(m->spec, REVERT_CANCELS);
}

struct prove_reply move_reply_of(const struct move *m, enum reply_kind kind)
{
    const double value = m->ask.kind == ASK_METRIC ? metric_reply_value(m, kind) : 0;

    return (struct prove_reply){m->ask.kind, (uint8_t)(must_refuse(m) ? REPLY_REFUSED : kind),
                                m->ask.index, value};
}

/* ---- answers ---- */

static void read_routes(const struct move *m, struct answer *out)
{
    const struct prove_world *w = &m->now.world;

    if (!spec_has_routes(m->spec)) { /* it has no weights: they follow from the iterations */
        out->canary = w->stored.iterations > 0 ? WEIGHT_TOTAL : 0;
        out->primary = WEIGHT_TOTAL - out->canary;
        return;
    }
    out->primary = w->primary_weight;
    out->canary = w->canary_weight;
    out->mirrored = w->mirrored;
}

/* As the operator decides it (adapters/operator/ask/stale_pods.c). */
static bool save_outdates_pods(const struct move *m)
{
    const struct prove_world *w = &m->now.world;
    const struct save *save = &m->ask.save;

    return save->op == SAVE_SYNC && save->revision == REVISION_TARGET &&
           save->phase == PHASE_PROGRESSING && w->configs != w->stored.configs && w->scaled_up &&
           !m->spec->lacks_pods && deviates(m->spec, PROMOTE_CHECKED);
}

static void perform(struct move *m, struct answer *out)
{
    struct prove_world *w = &m->now.world;
    const struct ask *q = &m->ask;

    out->target = w->target;
    out->configs = w->configs;
    if (rollout_begins_step(&m->now.rollout, q) && deviates(m->spec, SERIAL_TICKS))
        m->facts |= MOVE_BEGAN_STEP;
    if (q->kind == ASK_LOAD) {
        out->status = &w->stored;
    } else if (q->kind == ASK_CONFIGS) {
        if (w->target == w->stored.promoted && w->configs != w->primary_configs)
            out->drift = DRIFT_OTHER_CONFIGS;
        else if (w->target == w->stored.promoted && w->target == w->primary)
            out->drift = DRIFT_SAME_VERSION;
    } else if (q->kind == ASK_TARGET && m->spec->in_place) {
        out->drift = (uint8_t)sim_drift(&w->stored, w->primary, w->target);
    } else if (q->kind == ASK_ROUTES_GET) {
        read_routes(m, out);
    } else if (q->kind == ASK_CAPACITY) {
        m->facts |= MOVE_HAD_ROOM;
    } else if (q->kind == ASK_ROUTES_SET) {
        w->primary_weight = q->primary;
        w->canary_weight = q->canary;
        w->mirrored = q->flag;
        m->facts |= m->now.rollout.move == USERS_MAKE_WAY ? MOVE_MADE_WAY : 0;
    } else if (q->kind == ASK_SCALE_UP || q->kind == ASK_SCALE_ZERO) {
        w->scaled_up = q->kind == ASK_SCALE_UP;
    } else if (q->kind == ASK_PROMOTE && (has_candidate(w) || !m->spec->in_place)) {
        m->facts |= primary_runs_target(w) ? 0 : MOVE_PROMOTED;
        if (m->spec->pods.recreates && !primary_runs_target(w) && w->canary_weight < WEIGHT_TOTAL)
            m->facts |= MOVE_STOPS_SERVING;
        w->copied |= !primary_runs_target(w) && w->target == w->stored.applied &&
                     w->configs == w->stored.configs;
        if (!primary_runs_target(w))
            w->copied_configs = w->primary_configs != w->configs;
        w->primary = w->target;
        w->primary_configs = w->configs;
    } else if (q->kind == ASK_SAVE) {
        out->stale_pods = save_outdates_pods(m);
        out->target = save_turns_back(&q->save) ? w->stored.promoted : w->target;
        status_apply(&w->stored, &q->save, m->spec, out->target, w->configs, PROVE_NOW_MS);
        w->memory = q->save.memory;
        w->memory.stale_pods |= out->stale_pods;
        m->facts |= m->spec->git_secret && w->stored.failed_checks > 0 ? MOVE_HAS_FAILED : 0;
        w->copied &= prove_is_taken_over(w) && (phase_facts[w->stored.phase] & F_ANALYSING);
        w->copied_configs &= prove_is_taken_over(w) && w->stored.phase != PHASE_SUCCEEDED;
        m->facts |= rollout_wants_git_revert(&m->now.rollout, m->spec) ? MOVE_ASKS_GIT : 0;
    }
    follow_status(m);
}

/* A canary that is growing has gained a pod, and a primary that is growing is past its deadline. */
static void answer_pods_in_place(const struct move *m, enum reply_kind kind, struct answer *out)
{
    const struct prove_world *w = &m->now.world;

    if (side_asked(m) == ON_PRIMARY)
        out->promoted = sim_stable_is_released(&w->stored, w->primary);
    else if (kind != REPLY_YES)
        out->lack = kind == REPLY_GROWING ? LACK_HELD : LACK_STANDING;
    if (out->can_serve)
        out->outcome = OUTCOME_FAILED;
}

static void answer_pods(struct move *m, enum reply_kind kind, struct answer *out)
{
    bool none = 1u << kind & REPLIES_NO_POD;
    bool late = kind == REPLY_SOME_LATE || kind == REPLY_NONE_LATE;
    bool enough = kind == REPLY_YES || (kind == REPLY_SOME && m->ask.flag);

    out->no_pods = wants_no_pods(m);
    out->ready_pods = none || out->no_pods ? PODS_NONE : PODS_SOME;
    out->outcome = enough ? OUTCOME_OK : late ? OUTCOME_FAILED : OUTCOME_RETRY;
    out->lack = kind == REPLY_GROWING   ? LACK_GROWING
                : kind == REPLY_EVICTED ? LACK_STANDING
                                        : LACK_ROLLING;
    out->recreates = side_asked(m) == ON_CANARY && m->spec->pods.recreates;
    out->can_serve = (side_asked(m) == ON_PRIMARY || !m->spec->in_place) && kind == REPLY_GROWING;
    if (side_asked(m) == ON_CANARY)
        out->crashes = out->no_pods || kind == REPLY_EVICTED ? CRASHES_NONE
                       : kind == REPLY_NONE                  ? CRASHES_MANY
                                                             : CRASHES_UNKNOWN;
    out->configs = m->ask.flag ? m->now.world.primary_configs : 0;
    out->promoted = side_asked(m) == ON_PRIMARY && prove_is_taken_over(&m->now.world);
    if (m->spec->in_place)
        answer_pods_in_place(m, kind, out);
    if (out->promoted && !m->spec->lacks_pods && is_turned_back(&m->now.world))
        out->drift = DRIFT_TURNED_BACK;
    if (!out->no_pods)
        m->pods[side_asked(m)] = 1u << kind;
    if (kind != REPLY_YES)
        m->facts |= MOVE_PODS_LACK;
    if (side_asked(m) == ON_PRIMARY && (none || late))
        m->facts |= MOVE_PRIMARY_DOWN;
}

/* A mishap like any other, but no rule is excused by it. Half of the users would fit. */
static void answer_too_few(struct move *m, enum reply_kind kind, struct answer *out)
{
    out->outcome = kind == REPLY_REFUSED ? OUTCOME_RETRY : OUTCOME_FAILED;
    out->canary = (m->now.world.canary_weight + m->ask.canary) / 2;
    out->primary = WEIGHT_TOTAL - out->canary;
    m->facts = (m->facts & ~MOVE_HAD_ROOM) | MOVE_PODS_LACK | MOVE_LACKED_ROOM;
    m->mishaps++;
}

static void answer_hook(struct move *m, bool yes, struct answer *out)
{
    static const uint64_t facts[HOOK_TYPE_COUNT][2] = {
        [HOOK_ROLLOUT] = {MOVE_TEST_FAILED, MOVE_TEST_PASSED},
        [HOOK_PRE_ROLLOUT] = {MOVE_TEST_FAILED, MOVE_TEST_PASSED},
        [HOOK_CONFIRM_ROLLOUT] = {MOVE_GATE_CLOSED, 0},
        [HOOK_CONFIRM_TRAFFIC_INCREASE] = {MOVE_GATE_CLOSED, 0},
        [HOOK_CONFIRM_PROMOTION] = {MOVE_GATE_CLOSED, 0},
        [HOOK_ROLLBACK] = {0, MOVE_CALLED_BACK},
    };

    out->outcome = yes ? OUTCOME_OK : OUTCOME_FAILED;
    m->facts |= facts[m->spec->analysis.hooks[m->ask.index].type][yes];
    m->asked |= UINT64_C(1) << m->ask.index;
    m->approved |= (uint64_t)yes << m->ask.index;
}

static void answer_mishap(struct move *m, enum reply_kind kind, struct answer *out)
{
    static const uint8_t outcomes[REPLY_KIND_COUNT] = {
        [REPLY_REFUSED] = OUTCOME_RETRY, [REPLY_REJECTED] = OUTCOME_FAILED,
        [REPLY_LOST] = OUTCOME_RETRY,    [REPLY_CRASH] = OUTCOME_OK,
        [REPLY_BLIND] = OUTCOME_UNREAD,  [REPLY_GIVEN_UP] = OUTCOME_GIVEN_UP,
    };
    bool of_object = kind <= REPLY_REJECTED && role_of((enum ask_kind)m->ask.kind) == ROLE_SET_UP;

    /* Routes that the gateway rejects can still be read. */
    if (kind == REPLY_LOST || kind == REPLY_CRASH ||
        (kind == REPLY_REJECTED && m->ask.kind == ASK_ROUTES_GET))
        perform(m, out);
    out->outcome = outcomes[kind];
    out->forbidden = m->ask.kind == ASK_SAVE && kind == REPLY_REJECTED;
    m->facts |= of_object ? MOVE_OBJECT_REFUSED : MOVE_CALL_FAILED;
    /* Services stand for whatever is refused tick after tick, so they use up no mishap. */
    if (!must_refuse(m) && !(of_object && m->ask.kind == ASK_SERVICES))
        m->mishaps++;
}

/* ---- a move ---- */

static uint64_t fact_of_event(unsigned id)
{
    if ((id >= EVENT_M_RATE_LOW && id <= EVENT_M_TPL_NONE) || id == EVENT_M_JUDGED ||
        id == EVENT_M_NOTHING || id == EVENT_RO_FAIL || id == EVENT_PRE_FAIL || id == EVENT_CRASHED)
        return MOVE_FAILED;
    if (id == EVENT_M_WARMING_UP)
        return MOVE_WARMS_UP;
    if (id == EVENT_START || id == EVENT_NO_STEPS)
        return MOVE_STARTED;
    return id == EVENT_COMMAND_REFUSED ? MOVE_COMMAND_REFUSED : 0;
}

static void end_move(struct move *m, bool analysed)
{
    bool checked = analysed && (m->measured || (m->facts & MOVE_TEST_PASSED) ||
                                !prove_has_checks(&m->spec->analysis));
    bool only_starts = m->facts & MOVE_STARTED;

    if (m->spec->in_place && m->before->world.canary_weight == 0) /* pods that wait are judged */
        only_starts = !m->now.rollout.release.memory.worker_waits;
    m->ask.kind = ASK_DONE;
    if (m->facts & (MOVE_FAILED | MOVE_WARMS_UP))
        m->facts |= MOVE_SAW_FAULT;
    if (checked && !only_starts && !(m->facts & (MOVE_SAW_FAULT | MOVE_UNREAD | MOVE_TOO_FEW)))
        m->facts |= MOVE_PASSED;
    if (prove_exposure(&m->now.world, m->spec) > 0)
        m->facts |= MOVE_HAS_USERS;
    if (m->spec->in_place && (m->pods[ON_CANARY] & REPLIES_NO_POD)) /* the Service skips them */
        m->facts &= ~(MOVE_HAD_USERS | MOVE_HAS_USERS);
    m->facts |= annotation_facts(m);
}

static void take_step(struct move *m, const struct step *step, bool given_up)
{
    for (uint32_t i = 0; i < step->note_count; i++)
        if (step->notes[i].kind == NOTE_EVENT)
            m->facts |= fact_of_event(step->notes[i].id);
    memcpy(&m->ask, &step->ask, sizeof m->ask);
    if (move_is_over(m))
        end_move(m, m->now.rollout.observed && !given_up);
}

void move_reply(struct move *m, const struct prove_reply *reply)
{
    static const struct answer blank;
    enum reply_kind kind = (enum reply_kind)reply->kind;
    enum ask_role role = role_of((enum ask_kind)m->ask.kind);
    struct answer answer = blank;
    struct step step;

    answer.id = m->ask.id;
    m->asks++;
    if (role == ROLE_CAPACITY && (kind == REPLY_REFUSED || kind == REPLY_REJECTED))
        answer_too_few(m, kind, &answer);
    else if (1u << kind & REPLIES_MISHAP)
        answer_mishap(m, kind, &answer);
    else if (role == ROLE_PODS)
        answer_pods(m, kind, &answer);
    else if (role == ROLE_HOOK)
        answer_hook(m, kind == REPLY_YES, &answer);
    else if (role == ROLE_METRIC)
        metric_reply_answer(m, reply, &answer);
    else
        perform(m, &answer);
    if (kind == REPLY_CRASH) {
        end_move(m, m->now.rollout.observed);
        sim_restart(&m->now.rollout, &m->now.world.stored, m->now.world.memory,
                    reply->ask == ASK_SAVE);
        return;
    }
    engine_answer(&m->now.rollout, m->spec, &answer, &step);
    take_step(m, &step, kind == REPLY_GIVEN_UP);
}

void move_answer(struct move *m, enum outcome outcome)
{
    const struct answer answer = {.id = m->ask.id, .outcome = (uint8_t)outcome};
    struct step step;

    engine_answer(&m->now.rollout, m->spec, &answer, &step);
    take_step(m, &step, false);
}

static uint64_t facts_before(const struct prove_state *s, const struct spec *spec)
{
    const struct prove_world *w = &s->world;
    bool analysing =
        w->stored.phase == PHASE_PROGRESSING || w->stored.phase == PHASE_WAITING_PROMOTION;
    bool reverted = analysing && w->target == w->stored.promoted &&
                    w->target != w->stored.applied && w->configs == w->stored.configs &&
                    w->primary == w->target;
    bool awaits_step = spec->in_place && w->scaled_up && w->canary_weight == 0 &&
                       !s->rollout.release.memory.worker_waits;

    return (prove_exposure(w, spec) > 0 ? MOVE_HAD_USERS : 0) | (reverted ? MOVE_WAS_REVERTED : 0) |
           (awaits_step ? MOVE_AWAITS_STEP : 0) |
           (s->rollout.release.memory.paused ? MOVE_WAS_PAUSED : 0) |
           (phase_is_at_rest(w->stored.phase) ? 0 : MOVE_WAS_UNDER_WAY) |
           (analysing && !prove_is_taken_over(w) ? MOVE_WAS_ANALYSED : 0);
}

static bool change_version(struct move *m, revision_t *what, revision_t revision)
{
    if (*what == revision || *what == 0 || revision == 0)
        return false;
    *what = revision;
    follow_status(m);
    m->facts |= MOVE_NEW_VERSION;
    return true;
}

/* The weight just below the last step stands for all that are none of the steps. */
int32_t prove_weight_by_hand(const struct spec *spec, enum move_cause cause)
{
    int32_t last = spec_max_weight(spec);

    return cause == BY_ROUTES_ODD && last > 0 && last <= WEIGHT_TOTAL ? last - 1 : WEIGHT_TOTAL;
}

static bool change_routes(struct move *m, int32_t weight)
{
    struct prove_world *w = &m->now.world;

    if (!spec_has_routes(m->spec) || m->spec->in_place || weight == w->canary_weight ||
        w->stored.phase == PHASE_INITIALIZED)
        return false;
    w->canary_weight = (int16_t)weight;
    w->primary_weight = (int16_t)(WEIGHT_TOTAL - weight);
    w->mirrored = false;
    m->facts |= MOVE_OTHER_HAND;
    return true;
}

static bool change_world(struct move *m, revision_t fresh)
{
    struct prove_world *w = &m->now.world;

    if (m->cause == BY_CONFIG)
        return change_version(m, &w->configs, fresh);
    if (m->cause == BY_QUICK_REVERT)
        return change_version(m, &w->target, m->now.rollout.release.versions[1].target);
    if (m->cause == BY_ROUTES_ODD &&
        (spec_strategy(m->spec) != STRATEGY_CANARY || w->canary_weight == 0))
        return false;
    if (m->cause >= BY_ROUTES_ODD)
        return change_routes(m, prove_weight_by_hand(m->spec, (enum move_cause)m->cause));
    return change_version(m, &w->target, m->cause == BY_DEPLOY ? fresh : w->stored.promoted);
}

/* The engine looks at the clock only for windows: either one has just opened, or none is open. */
static ms_t time_for(const struct spec *spec, enum move_cause cause)
{
    ms_t opens_ms;

    if (cause == BY_LATE_TICK)
        return spec->calendar ? calendar_closes(spec->calendar, PROVE_NOW_MS) : MS_NEVER;
    opens_ms = spec->calendar
                   ? calendar_next_start(spec->calendar, PROVE_NOW_MS, pace_release_ms(spec))
                   : MS_NEVER;
    return opens_ms == MS_NEVER ? PROVE_NOW_MS : opens_ms;
}

static bool is_forced(const struct prove_state *s, const struct spec *spec)
{
    for (int i = 1; i < VERSIONS_MAX; i++)
        if (s->rollout.release.versions[i].target == s->world.target &&
            s->rollout.release.versions[i].configs == s->world.configs)
            return true;
    if (rollout_ran_lately(&s->rollout, spec, s->world.target, s->world.configs))
        return true; /* also the last good version, after a promotion that has not succeeded */
    return s->rollout.command == COMMAND_PROMOTE || s->world.memory.way_back != BACK_NONE;
}

static bool is_tick(enum move_cause cause)
{
    return cause == BY_TICK || cause == BY_LATE_TICK;
}

static uint32_t pod_losses(const struct spec *spec)
{
    if (spec->keeps_revisions)
        return REPLY(NONE);
    return spec->in_place ? REPLY(EVICTED) | REPLY(NONE) : REPLIES_NO_POD;
}

/* The operator reacts at once. The reply about the canary's pods says how they were lost. */
static bool lose_pods(struct move *m, ms_t now_ms)
{
    struct step step;

    if (!rollout_reacts(&m->now.world.stored, m->spec) || !m->now.world.scaled_up ||
        m->spec->lacks_pods)
        return false;
    m->pods[ON_CANARY] = pod_losses(m->spec);
    m->facts |= MOVE_PODS_LACK;
    engine_begin(&m->now.rollout, m->spec, TICK_REACT, now_ms, &step);
    take_step(m, &step, false);
    return true;
}

static bool begin(struct move *m, const struct spec *spec, const struct prove_state *before,
                  enum move_cause cause, revision_t fresh, enum tick_kind kind)
{
    struct rollout *r = &m->now.rollout;
    ms_t now_ms = time_for(spec, cause);
    struct step step;

    if (now_ms == MS_NEVER || (cause == BY_APPROVE && !prove_lacks_approval(before, spec)))
        return false;
    memset(m, 0, offsetof(struct move, now));
    memcpy(&m->now, before, sizeof m->now);
    m->spec = spec;
    m->before = before;
    m->cause = (uint8_t)cause;
    m->facts = facts_before(before, spec);
    m->mishaps = move_is_mishap(before, cause);
    r->now_ms = 0; /* the prover's time may go back, which the engine's never does */
    /* The key has no copy of the status, but a tick that cannot load it still knows its phase. */
    r->stored.phase = r->status.phase = before->world.stored.phase;
    if (cause == BY_LOST_PODS)
        return lose_pods(m, now_ms);
    if (cause >= BY_DEPLOY) {
        bool changed = change_world(m, fresh);

        if ((m->facts & MOVE_OTHER_HAND) && deviates(spec, USERS_FOLLOW_PODS)) {
            engine_begin(r, spec, TICK_MEND, now_ms, &step);
            take_step(m, &step, false);
        } else if (changed && cause != BY_CONFIG && (m->facts & MOVE_NEW_VERSION) &&
                   rollout_reacts(&before->world.stored, spec)) {
            engine_begin(r, spec, TICK_REACT, now_ms, &step);
            take_step(m, &step, false);
        } else {
            end_move(m, false);
        }
        return changed;
    }
    if (!is_tick(cause))
        rollout_command(r, (enum command)cause);
    m->facts |= (is_tick(cause)        ? MOVE_TICK
                 : cause == BY_APPROVE ? 0
                                       : MOVE_COMMAND) |
                (is_forced(&m->now, m->spec) ? MOVE_FORCED : 0) |
                (cause == BY_LATE_TICK ? MOVE_OUT_OF_HOURS : 0);
    engine_begin(r, spec, kind, now_ms, &step);
    take_step(m, &step, false);
    return true;
}

bool move_begin(struct move *m, const struct spec *spec, const struct prove_state *before,
                enum move_cause cause, revision_t fresh)
{
    return begin(m, spec, before, cause, fresh, is_tick(cause) ? TICK_ANALYSIS : TICK_COMMAND);
}

void move_begin_tick(struct move *m, const struct spec *spec, const struct prove_state *before,
                     enum tick_kind kind)
{
    (void)begin(m, spec, before, BY_TICK, 0, kind);
}

bool move_is_mishap(const struct prove_state *before, enum move_cause cause)
{
    return !is_tick(cause) && cause != BY_LOST_PODS && cause != BY_APPROVE &&
           !(cause == BY_RESUME && before->rollout.release.memory.paused);
}
