/* Walk the table of engine/gates.h, from one answer to the next ask. */
#include "engine/plant.h"
#include "engine/walk.h"

_Static_assert(GATE_COUNT <= UINT8_MAX, "rollout.gate names each row");
_Static_assert(METRIC_RATE == 0 && METRIC_DURATION == 1 && METRIC_INLINE == 2 &&
                   METRIC_TEMPLATE == 3,
               "metric_checks_of() counts them so");

struct row {
    uint32_t need, tested; /* facts that must hold; those plus the ones that must not */
    enum ask_kind asks;
    flow_t (*enter)(struct walk *w);
    flow_t (*answered)(struct walk *w, const struct answer *a);
};

#define GATE_ROW(id, gate, need, never, ...)                                                       \
    _Static_assert(((need) & (never)) == 0, "a row needs a fact that must not hold");
GATES(GATE_ROW)
#undef GATE_ROW

static const struct row rows[GATE_COUNT] = {
#define GATE_ROW(id, gate, need, never, asks, enter, answered)                                     \
    [G_##id] = {need, (need) | (never), ASK_##asks, enter, answered},
    GATES(GATE_ROW)
#undef GATE_ROW
};

enum ask_kind gate_asks(enum gate row)
{
    return row < GATE_COUNT ? rows[row].asks : ASK_NONE;
}

/* The enter function of rows that only ask. */
flow_t gate_just_ask(struct walk *w)
{
    (void)w;
    return ASKED;
}

/* The answered function of rows that never ask. */
flow_t gate_never_answered(struct walk *w, const struct answer *a)
{
    (void)w;
    (void)a;
    return END;
}

void tick_set_facts(struct walk *w)
{
    struct rollout *r = w->r;
    uint32_t facts = phase_facts[r->status.phase] | spec_facts(w->s) | (r->facts & F_OF_TICK);

    if (r->command != COMMAND_NONE || (r->memory & (MEMORY_PAUSED | MEMORY_ROLLING_BACK)))
        facts |= F_COMMAND;
    if ((facts & F_WAITING) && deviates(w->s, REVERT_WHILE_WAITING)) {
        /* Phase Waiting detects a revert in the same way as a phase at rest. */
        facts |= F_DETECT_WAITING;
        facts &= ~(uint32_t)F_IN_PROGRESS;
    }
    r->facts = facts;
}

/* Complete the row's ask and give it a new id. */
static inline void open_ask(struct walk *w, enum gate row, enum ask_kind kind)
{
    struct rollout *r = w->r;
    struct ask *q = &w->out->ask;

    if (q->kind != kind)
        ask(w, kind);
    if (kind == ASK_SAVE)
        q->save = r->saving;
    if (kind == ASK_ROUTES_SET || kind == ASK_COOKIES) {
        q->primary = (int16_t)r->next_primary;
        q->canary = (int16_t)r->next_canary;
        q->flag = r->next_mirrored;
    }
    if (has(w, F_COUNTED) && row < G_ROLLBACK)
        r->stopped_at = (uint8_t)row;
    r->gate = (uint8_t)row;
    r->ask_kind = q->kind;
    r->ask_id = r->ask_id == UINT32_MAX ? 1 : r->ask_id + 1;
    q->id = r->ask_id;
}

static void end_tick(struct walk *w)
{
    if (w->r->observed)
        add_note(w, NOTE_GAUGE, GAUGE_DURATION);
    company_end_tick(w);
    w->r->ask_kind = ASK_NONE;
    ask(w, ASK_DONE);
}

/* With session affinity, ASK_COOKIES comes before each ASK_ROUTES_SET. */
static bool cookies_come_first(const struct walk *w, enum ask_kind kind)
{
    return kind == ASK_ROUTES_SET && w->s->analysis.has_session_affinity &&
           deviates(w->s, COOKIES_FIRST);
}

static flow_t enter_row(struct walk *w, enum gate row)
{
    flow_t detour = has_company(w) ? others_come_first(w, row) : NEXT;

    return detour == NEXT ? rows[row].enter(w) : detour;
}

static bool row_applies(const struct row *row, uint32_t facts)
{
    return (facts & row->tested) == row->need;
}

/*
 * The row that `flow` leads to from `row`, or else the first one below it that applies; GATE_COUNT
 * if there is none. A row that is jumped to has the fact F_JUMP; one reached from above lacks it.
 */
static enum gate row_after(enum gate row, flow_t flow, uint32_t facts)
{
    const struct row *next = &rows[flow == NEXT || flow == AGAIN ? (flow_t)row : flow];

    if (flow == NEXT || !row_applies(next, facts | F_JUMP)) {
        do
            next++;
        while (next < rows + GATE_COUNT && !row_applies(next, facts));
    }
    return (enum gate)(next - rows);
}

/* Walk the table from `row`, which has decided on `flow`, until it asks or the tick ends. */
static inline void walk(struct walk *w, enum gate row, flow_t flow)
{
    while (flow != ASKED) {
        if (flow == END)
            flow = next_duty(w);
        if (flow == END) {
            end_tick(w);
            return;
        }
        row = row_after(row, flow, w->r->facts);
        flow = row == GATE_COUNT ? END : enter_row(w, row);
    }
    open_ask(w, row, cookies_come_first(w, rows[row].asks) ? ASK_COOKIES : rows[row].asks);
}

/* Write the routes once the cookies are stored. Routes back to the primary need no cookies. */
static void cookies_answered(struct walk *w, enum gate row, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK || (w->r->next_canary == 0 && deviates(w->s, WAY_BACK)))
        open_ask(w, row, ASK_ROUTES_SET);
    else
        walk(w, row, raw(w, a));
}

void rollout_init(struct rollout *r)
{
    memset(r, 0, sizeof *r);
}

void rollout_load(struct rollout *r, const struct status *status, uint32_t memory)
{
    r->stored = *status;
    r->memory = memory;
    company_load(r);
    /* A/B and blue/green store no weight: their promotion begins with all traffic on the canary. */
    r->routed = status->phase == PHASE_PROMOTING && status->canary_weight == 0
                    ? routed_share(WEIGHT_TOTAL, false)
                    : routed_share(status->canary_weight, memory & MEMORY_MIRROR_TRIED);
    r->ask_kind = ASK_NONE;
}

void rollout_command(struct rollout *r, enum command command)
{
    r->command = (uint8_t)command;
}

static void clear_step(struct step *out)
{
    memset(&out->ask, 0, sizeof out->ask);
    out->note_count = 0;
}

void engine_begin(struct rollout *r, const struct spec *spec, enum tick_kind kind, ms_t now_ms,
                  struct step *out)
{
    struct walk w = {r, spec, out};

    clear_step(out);
    if (now_ms > r->now_ms)
        r->now_ms = now_ms;
    r->began_ms = r->now_ms;
    r->ticks++;
    r->company.asked = 0;
    r->mirrored = r->observed = r->primary_ready = r->reverted = r->canary_short = r->primary_late =
        false;
    r->primary_is_new = false;
    r->primary_pods = PODS_UNKNOWN;
    r->duties = r->gaps = 0;
    r->primary = WEIGHT_TOTAL;
    r->canary = 0;
    r->cursor = 0;
    r->facts = kind == TICK_COMMAND     ? F_COMMAND_ONLY
               : kind == TICK_GROUP     ? F_COMMAND_ONLY
               : kind == TICK_UNCHECKED ? F_UNCHECKED
               : kind == TICK_MEND      ? F_MEND
                                        : 0;
    walk(&w, G_LOAD, kind == TICK_FINALIZE ? G_FINALIZE_LOAD : G_LOAD);
}

/* End the tick without a decision, because the cluster could not be read. */
static void end_unread(struct walk *w, const struct answer *a)
{
    if (a->forbidden && has(w, F_COUNTED)) { /* a refusal will not go away, so the tick counts */
        walk(w, (enum gate)w->r->gate, raw(w, a));
        return;
    }
    tick_does_not_count(w);
    if (w->r->gate >= G_FINALIZE_LOAD && w->r->gate <= G_FINALIZE_REMOVE)
        log_error(w, LOG_FINALIZE_FAILED, a);
    else
        raw(w, a);
    end_tick(w);
}

/*
 * An ask can be repeated if nothing was changed yet. So can a change of routes or pods before its
 * save, because the next tick starts from the stored status, as after a crash. A rollback must not
 * be given up. Nor must the post-rollout hooks, because no later tick would call them.
 */
bool rollout_yields(const struct rollout *r)
{
    enum gate row = (enum gate)r->gate;

    if (row == G_GUARD_SWITCH || row == G_PROBE_OPEN || row == G_PROBE_METRICS)
        return true;
    if (row >= G_ROLLBACK || (r->memory & MEMORY_ROLLING_BACK))
        return false;
    switch ((enum ask_kind)r->ask_kind) {
    case ASK_PROVIDERS:
    case ASK_HOOK:
    case ASK_METRICS_OPEN:
    case ASK_METRIC:
    case ASK_ROUTES_SET:
    case ASK_COOKIES:
    case ASK_PROMOTE:
        return true;
    case ASK_NONE:
    case ASK_DONE:
    case ASK_LOAD:
    case ASK_SERVICES:
    case ASK_PRIMARY_INIT:
    case ASK_SCALER_PRIMARY:
    case ASK_SCALER_PAUSE:
    case ASK_SCALER_RESUME:
    case ASK_APEX:
    case ASK_ROUTES_RECONCILE:
    case ASK_TARGET:
    case ASK_CONFIGS:
    case ASK_PRIMARY_READY:
    case ASK_CANARY_READY:
    case ASK_ROUTES_GET:
    case ASK_SCALE_UP:
    case ASK_SCALE_ZERO:
    case ASK_SAVE:
    case ASK_REVERT_TARGET:
    case ASK_REVERT_ROUTER:
    case ASK_FINALIZER_REMOVE:
    case ASK_OTHERS:
    case ASK_KIND_COUNT:
        break;
    }
    return false;
}

void engine_answer(struct rollout *r, const struct spec *spec, const struct answer *answer,
                   struct step *out)
{
    struct walk w = {r, spec, out};

    clear_step(out);
    if (r->ask_kind == ASK_NONE || (answer->id != r->ask_id && !PLANTED(NO_FENCE)) ||
        r->gate >= GATE_COUNT)
        return; /* late or repeated: nothing changes */
    if (answer->outcome == OUTCOME_UNREAD && !asks_observed_metric(&w)) {
        end_unread(&w, answer);
        return;
    }
    if (answer->outcome == OUTCOME_GIVEN_UP && rollout_yields(r)) {
        tick_does_not_count(&w);
        end_tick(&w);
        return;
    }
    if (r->ask_kind == ASK_COOKIES) {
        cookies_answered(&w, (enum gate)r->gate, answer);
        return;
    }
    if (r->ask_kind == ASK_SAVE)
        rollout_saved(r, spec, answer);
    update_duties(&w, answer);
    if (r->company.in_group)
        company_follow_routes(r, answer);
    if (r->ask_kind == ASK_ROUTES_SET && answer->outcome == OUTCOME_OK)
        rollout_routed(r, spec);
    walk(&w, (enum gate)r->gate, rows[r->gate].answered(&w, answer));
}
