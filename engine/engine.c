/* Run a tick from one answer to the next ask. The tick itself is in engine/tick/tick.c. */
#include "engine/plant.h"
#include "engine/tick/tick.h"

/* ---- between ticks ---- */

void rollout_init(struct rollout *r)
{
    memset(r, 0, sizeof *r);
}

static void leave_procedures(struct rollout *r)
{
    memset(&r->calls, 0, sizeof r->calls);
    r->move = 0;
}

void rollout_load(struct rollout *r, const struct status *status, struct release_memory memory)
{
    r->stored = *status;
    r->release.memory = memory;
    membership_load(r);
    /* A/B and blue/green store no weight: their promotion begins with all traffic on the canary. */
    r->routed = status->phase == PHASE_PROMOTING && status->canary_weight == 0
                    ? routed_share(WEIGHT_TOTAL, false)
                    : routed_share(status->canary_weight, memory.mirror_tried);
    r->ask_kind = ASK_NONE;
    r->pods_failed = r->forgave = false;
    leave_procedures(r);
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

void rollout_refuse(struct rollout *r, struct step *out)
{
    struct tick t = {.r = r, .out = out};

    clear_step(out);
    refuse_command(&t, REFUSED_CHANGED);
}

bool rollout_reacts(const struct status *status, const struct spec *spec)
{
    bool under_way = status->phase >= PHASE_PROGRESSING && status->phase <= PHASE_FINALISING;

    /* After a failed promotion, the canary keeps its users although the release has ended. */
    return deviates(spec, REACT_AT_ONCE) && deviates(spec, USERS_FOLLOW_PODS) &&
           (under_way || status->canary_weight > 0);
}

/* ---- the open ask ---- */

static bool asks_for_routes(const struct rollout *r)
{
    return r->ask_kind == ASK_ROUTES_SET || r->ask_kind == ASK_COOKIES ||
           r->ask_kind == ASK_CAPACITY;
}

void open_ask(struct tick *t, enum ask_kind kind)
{
    struct rollout *r = t->r;
    struct ask *q = &t->out->ask;

    assert(q->kind == ASK_NONE || q->kind == kind); /* no other ask was prepared */
    q->kind = r->ask_kind = (uint8_t)kind;
    q->id = r->ask_id = r->ask_id == UINT32_MAX ? 1 : r->ask_id + 1;
    if (kind == ASK_SAVE)
        q->save = r->saving;
    if (asks_for_routes(r)) {
        q->primary = r->next_primary;
        q->canary = r->next_canary;
        q->flag = r->next_mirrored;
    }
}

/*
 * An ask can be repeated if nothing was changed yet. So can a planned change of routes or pods
 * before its save, because the next tick starts from the stored status, as after a crash. A
 * rollback must not be given up. Nor must the post-rollout hooks, because no later tick calls them.
 */
bool rollout_yields(const struct rollout *r)
{
    if (r->ask_kind == ASK_METRICS_OPEN || r->ask_kind == ASK_METRIC)
        return true;
    if (r->release.memory.rolling_back || (r->facts & F_POST_ROLLOUT))
        return false;
    if (asks_for_routes(r))
        return r->move == USERS_STEP || r->move == USERS_RETURN || r->move == USERS_MAKE_WAY;
    if (r->ask_kind == ASK_PROMOTE)
        return !r->recreates; /* its users have already left the primary */
    return r->ask_kind == ASK_PROVIDERS || r->ask_kind == ASK_HOOK;
}

bool rollout_is_urgent(const struct rollout *r)
{
    if (r->ask_kind == ASK_NONE)
        return false;
    return r->release.memory.rolling_back ||
           (asks_for_routes(r) && (r->move == USERS_FLEE || r->move == USERS_STAND_IN));
}

bool rollout_begins_step(const struct rollout *r, const struct ask *ask)
{
    if (ask->kind == ASK_ROUTES_SET)
        return (r->move == USERS_STEP || r->move == USERS_WATCH) &&
               routed_share(ask->canary, ask->flag) > routed_share(r->canary, r->mirrored);
    return ask->kind == ASK_SAVE && ask->save.op == SAVE_ITERATIONS && ask->save.iterations == 1 &&
           r->stored.iterations == 0 && r->canary == 0;
}

bool rollout_stands_in(const struct rollout *r)
{
    bool sets = r->ask_kind == ASK_ROUTES_SET;
    int32_t weight = sets ? r->next_canary : r->stored.canary_weight;

    return (asks_for_routes(r) && r->move == USERS_MAKE_WAY) ||
           (sets && r->move == USERS_STAND_IN) ||
           (r->release.memory.stands_in && weight == WEIGHT_TOTAL);
}

/* ---- running ---- */

static void end_tick(struct tick *t)
{
    if (t->r->observed)
        add_note(t, NOTE_GAUGE, GAUGE_DURATION);
    membership_end_tick(t);
    record_wait(t);
    if (!has(t, F_MEND | F_COMMAND_ONLY))
        t->r->pods_failed = false; /* a new interval begins */
    t->r->waits = t->r->stage = 0;
    t->r->canary_overdue = t->r->recreates = t->r->too_soon = t->r->is_frozen = false;
    leave_procedures(t->r);
    t->r->ask_kind = ASK_NONE;
    t->out->ask.kind = ASK_DONE;
}

/* Begin the tick, or go on where it has stopped, until it asks or is over. */
static void run(struct tick *t)
{
    if (!has(t, F_ENDED)) {
        if ((has(t, F_FINALIZER) ? finalize(t) : run_tick(t)) == ASKED)
            return;
        t->r->facts |= F_ENDED;
    }
    if (wrap_up(t) != ASKED)
        end_tick(t);
}

void engine_begin(struct rollout *r, const struct spec *spec, enum tick_kind kind, ms_t now_ms,
                  struct step *out)
{
    struct tick t = {.r = r, .s = spec, .out = out};

    clear_step(out);
    leave_procedures(r);
    if (now_ms > r->now_ms)
        r->now_ms = now_ms;
    r->began_ms = r->now_ms;
    r->ticks++;
    r->membership.has_turn = false;
    r->mirrored = r->observed = r->reverted = r->canary_short = false;
    r->primary_ready = r->primary_late = r->primary_is_new = false;
    r->primary_pods = PODS_UNKNOWN;
    r->pending = r->gaps = r->forgiven = 0;
    r->denial = DENIAL_NONE;
    r->waits = FOR_UNSEEN;
    r->stage = RELEASE_UNKNOWN;
    r->canary_overdue = r->recreates = r->too_soon = r->is_frozen = false;
    r->primary = WEIGHT_TOTAL;
    r->canary = 0;
    r->cursor = 0;
    r->primary_images = 0;
    r->facts = tick_facts(kind);
    run(&t);
}

/* The cluster could not be read, so the tick decides nothing. */
static void end_unread(struct tick *t)
{
    if (t->a->forbidden && has(t, F_COUNTED)) { /* a refusal will not go away, so the tick counts */
        report_error(t);
        leave_procedures(t->r);
        t->r->facts |= F_ENDED;
        run(t);
        return;
    }
    tick_does_not_count(t);
    t->r->waits = FOR_UNSEEN;
    if (has(t, F_FINALIZER))
        log_error(t, LOG_FINALIZE_FAILED);
    else
        report_error(t);
    end_tick(t);
}

static bool asks_observed_metric(const struct tick *t)
{
    return t->r->ask_kind == ASK_METRIC && metric_at_cursor(t)->observe_only;
}

void engine_answer(struct rollout *r, const struct spec *spec, const struct answer *answer,
                   struct step *out)
{
    struct tick t = {.r = r, .s = spec, .a = answer, .out = out};

    clear_step(out);
    if (r->ask_kind == ASK_NONE || r->calls.depth == 0 ||
        (answer->id != r->ask_id && !PLANTED(NO_FENCE)))
        return; /* late or repeated: nothing changes */
    if (answer->outcome == OUTCOME_UNREAD && !asks_observed_metric(&t)) {
        end_unread(&t);
        return;
    }
    if (answer->outcome == OUTCOME_GIVEN_UP && rollout_yields(r)) {
        tick_does_not_count(&t);
        r->waits = FOR_UNSEEN;
        end_tick(&t);
        return;
    }
    if (r->ask_kind == ASK_SAVE)
        rollout_saved(r, spec, answer);
    if (r->ask_kind == ASK_ROUTES_SET && answer->outcome == OUTCOME_OK)
        rollout_routed(r, spec);
    if (r->membership.in_group)
        membership_follow_routes(r, answer);
    update_pending_work(&t);
    run(&t);
}
