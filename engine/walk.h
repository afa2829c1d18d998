/*
 * engine/walk.h — what the rows of the table work with: facts, memory, notes, asks, hooks.
 * Internal.
 */
#ifndef COALMINE_ENGINE_WALK_H
#define COALMINE_ENGINE_WALK_H

#include <assert.h>
#include <string.h>

#include "engine/gates.h"

/* A walk through the table, from one answer to the next ask. The tick itself is in the rollout. */
struct walk {
    struct rollout *r;
    const struct spec *s;
    struct step *out;
};

/* What the driver is asked by this row. */
enum ask_kind gate_asks(enum gate row);
/* The status has been read: NEXT, or END without one (engine/gates_setup.c). */
flow_t take_status(struct walk *w, const struct answer *a);

/* ---- engine/gates_people.c ---- */

/* A yes of confirm-promotion from the tick before counts in this one, and in no later one. */
void take_confirmation(struct walk *w);
/* Is the target a version that a person has aborted? */
bool target_is_aborted(const struct walk *w);
/* Has the canary more traffic than its steps could have given it, as they are written now? */
bool weight_was_lowered(const struct walk *w);

/* ---- engine/gates_under_way.c: the clock that only a complete check sets back ---- */

/* Does this tick begin with a look at the clock? */
bool release_is_under_way(const struct walk *w);
/* The version is judged: every check of this tick has said yes, or one of them no. Or it has no
 * users any more. */
void set_clock_back(struct walk *w);
/* Is the number of ticks without a complete check to be stored before this one ends? */
bool count_is_to_be_stored(const struct walk *w);
/* This tick says nothing about how long nobody has judged the version. */
void tick_does_not_count(struct walk *w);
/*
 * Is a side that is not ready fit to be judged? It is when it grows, or has lost one of several
 * pods: those that are left serve users. Kubernetes calls it not ready all the same.
 */
bool can_be_judged(const struct walk *w, const struct answer *a);
/* The canary is not ready. NEXT = it is judged, END = it is waited for; or it is given up. */
flow_t canary_lacks_pods(struct walk *w, const struct answer *a);

/* ---- engine/gates_unread.c: metrics that say nothing ---- */

/* The source of the metric at the cursor cannot be read. */
flow_t metrics_unread(struct walk *w, const struct answer *a);
/* The metric at the cursor says neither yes nor no. The others are still asked. */
flow_t leave_gap(struct walk *w, enum check_gap gap);
/* No metric has failed, but there are gaps. */
flow_t check_is_incomplete(struct walk *w);
/* Does the release end for lack of measurements, and for the first time? */
bool deserves_another_try(const struct walk *w);

/* ---- engine/gates_pods.c: users belong where pods are, and where the release has sent them ---- */

/* Keep for this tick what its readiness says of the primary. */
void look_at_primary(struct walk *w, const struct answer *a);
/*
 * The primary is not ready. Is the rest of the tick worth while? It is where the canary may have
 * pods for its users, and for a release that may be the repair.
 */
bool goes_on_without_primary(const struct walk *w, const struct answer *a);
/* What the canary's pods mean for the routes: NEXT = they stay. `a` answers ASK_CANARY_READY. */
flow_t follow_pods(struct walk *w, const struct answer *a);
/* Was the version copied to the primary after its last check, and only the status lost? */
bool promotion_has_begun(const struct walk *w);
/* The next row of a promotion whose primary is ready. */
flow_t finish_promotion(const struct walk *w);
/*
 * Has the canary all users because the primary is broken? It still has to pass the pre-rollout
 * hooks, and a check for each of its steps.
 */
bool skips_steps(const struct walk *w);
/* All checks have passed. Does the release take its next step? */
bool may_advance(const struct walk *w);

/* ---- engine/gates_forward.c: once the primary has the version, there is no way back ---- */

/* The copy to the primary comes next. Returns the row that has to come first, or NEXT. */
flow_t note_promotion_due(struct walk *w);
/* Has this tick seen that the copy was made, although the status does not say so? */
bool primary_has_taken_over(const struct walk *w);
/* The copy may have been made. Whatever this tick stores must not hide that it was due. */
void keep_promotion_due(struct walk *w);
/* The open save drops these flags. Should it fail, this process must know what the next one reads. */
void keep_until_stored(struct walk *w, uint32_t flags);
/* A restart has to know what the primary runs, and whether it can take the users. Does it wait? */
bool restart_waits_for_primary(const struct walk *w);
/* A rollback has found that the primary has taken over. Returns the row that goes on. */
flow_t call_rollback_off(struct walk *w);
/* The promotion is about to be stored. No rollback that has begun outlasts it. */
void forget_rollback(struct walk *w);

/* ---- engine/gates_guard.c: what a tick does wherever it ends ---- */

/* The status is read: note the duties of this tick. */
void take_duties(struct walk *w);
/* The open ask is answered, which may have done a duty, or made it unsafe. */
void update_duties(struct walk *w, const struct answer *a);
/* The tick is about to end: the row of a duty that is left, or END. */
flow_t next_duty(struct walk *w);
/* Is a rollback decided already, so that neither pods nor hooks may hold it up? */
bool rollback_is_due(const struct walk *w);

/* Is the open ask for a metric that is only observed? (engine/gates_analysis.c) */
bool asks_observed_metric(const struct walk *w);

/* ---- engine/gates_wait.c ---- */

/* Has it been stored and told that the release waits for this reason, a bit of MEMORY_WAITS? */
bool waits_for(const struct walk *w, uint32_t reason);
/* The release does not start in this tick. One that has no pods yet gets phase Waiting. */
flow_t wait_to_start(struct walk *w, uint32_t reason);
/* NEXT if the release still fits its window. Pods may be slow, and a restart skips G18. */
flow_t window_before_first_step(struct walk *w);

/* ---- engine/gates_pace.c ---- */

/* This check has passed. Does the step, or the watch, need more of them? */
bool stays_for_more_checks(const struct walk *w);
/* The promotion is approved. Does a watch come first? */
bool watch_is_due(const struct walk *w);
/* Is the watch stored, while the routes do not send all users to the canary? */
bool watch_lacks_users(const struct walk *w);
/* A check has failed. During the watch, that begins the rollback. */
void fail_watch(struct walk *w);

/* ---- engine/gates_others.c ---- */

static inline bool has_company(const struct walk *w)
{
    return w->r->company.in_group || w->r->company.takes_turns;
}
/* The walk is about to enter this row. Returns the detour that comes first, or NEXT. */
flow_t others_come_first(struct walk *w, enum gate row);
/* The status is loaded. Returns `row`, or the detour that comes first. */
flow_t group_news_first(struct walk *w, enum gate row);
/* What a member stores with its failure, as bits of the memory. */
uint32_t group_marks(const struct walk *w);
void company_load(struct rollout *r);
/* The open ask of a member is answered, which may tell where its users are. */
void company_follow_routes(struct rollout *r, const struct answer *a);
void company_end_tick(struct walk *w);

/* ---- engine/gates_revert.c ---- */

/* Did the primary run the version under analysis until lately? */
bool is_quick_revert(const struct walk *w);
/* Is the release that wants to start a way back? Nothing should make it wait. */
bool starts_revert(const struct walk *w);
/* The same, however long ago the primary ran that version. */
bool returns_to_earlier_version(const struct walk *w);
/* A revert that came in time gets that time again, for its approval and its pods. */
void note_revert(struct walk *w);
/* The release has succeeded. */
void note_promoted_version(struct walk *w);

/* Work out the facts of this tick, which say what rows apply (engine/engine.c). */
void tick_set_facts(struct walk *w);

static inline bool has(const struct walk *w, uint32_t fact)
{
    return (w->r->facts & fact) != 0;
}

static inline bool remembers(const struct walk *w, uint32_t flag)
{
    return (w->r->memory & flag) != 0;
}

/* Only the default profile has a memory beyond Flagger's status. */
static inline void remember(struct walk *w, uint32_t flag)
{
    w->r->memory |= flag;
}

/* Does this tick leave the release where it is? It still looks after the users. */
static inline bool stands_still(const struct walk *w)
{
    return has(w, F_SUSPEND | F_MEND) || remembers(w, MEMORY_PAUSED);
}

/* Two deviations need to know of a failed promotion afterwards; Flagger itself does not. */
static inline bool remembers_lost_primary(const struct walk *w)
{
    return deviates(w->s, SAFE_ROLLBACK) || deviates(w->s, REVERT_AFTER_FAILED_PROMOTION);
}

/* A rollout ends without success. If the primary has its version, a revert has to replace that. */
static inline void note_primary_ahead(struct walk *w)
{
    if (w->r->primary_is_new && w->r->status.applied != w->r->status.promoted)
        remember(w, MEMORY_PRIMARY_AHEAD);
}

/*
 * A new rollout or a restart: what was asked, alerted or counted belongs to the one before. A retry
 * is one until its end: should only the annotation be stored, it waits as it did.
 */
static inline void forget_rollout(struct walk *w)
{
    uint32_t kept = MEMORY_PAUSED | MEMORY_PRIMARY_LOST | MEMORY_PRIMARY_AHEAD | MEMORY_RETRYING;

    note_primary_ahead(w);
    if (remembers(w, MEMORY_RETRYING) && w->r->target == w->r->status.applied)
        kept |= MEMORY_UNMEASURED;
    if (w->r->canary > 0 && !w->r->primary_ready)
        kept |= MEMORY_CARRIES;
    w->r->memory &= kept;
    w->r->failed_unsaved = 0;
    set_clock_back(w);
    memset(w->r->judges, 0, sizeof w->r->judges);
}

/* ---- notes ---- */

static inline struct note *add_note(struct walk *w, enum note_kind kind, unsigned id)
{
    struct note *n;

    /* No path through the table makes more notes between two asks than a step can hold. */
    assert(w->out->note_count < STEP_NOTES_MAX);
    n = &w->out->notes[w->out->note_count++];
    memset(n, 0, sizeof *n);
    n->kind = (uint8_t)kind;
    n->id = (uint8_t)id;
    n->phase = w->r->status.phase;
    return n;
}

static inline struct note *event(struct walk *w, enum event_id id)
{
    return add_note(w, NOTE_EVENT, id);
}

static inline void event_in(struct walk *w, enum event_id id, enum phase payload)
{
    event(w, id)->phase = (uint8_t)payload;
}

static inline void event_hook(struct walk *w, enum event_id id, uint32_t hook)
{
    event(w, id)->index = (uint16_t)hook;
}

/* No command is dropped: one that cannot be obeyed is refused, and the Event says why. */
static inline void refuse_command(struct walk *w, enum refusal why)
{
    struct note *n = event(w, EVENT_COMMAND_REFUSED);

    n->a = w->r->command;
    n->detail = (uint8_t)why;
    w->r->command = COMMAND_NONE;
}

static inline void add_text(struct note *n, const struct answer *a)
{
    n->text = a->text;
    n->text_len = a->text ? a->text_len : 0;
    n->subject = a->subject;
}

static inline struct note *alert(struct walk *w, enum alert_id id)
{
    struct note *n = add_note(w, NOTE_ALERT, id);

    n->a = w->r->status.failed_checks;
    return n;
}

/* Alert, but where the profile says so only the first time in this rollout. */
static inline void alert_once(struct walk *w, enum alert_id id, uint32_t flag,
                              const struct answer *a)
{
    if (deviates(w->s, ALERT_ONCE)) {
        if (remembers(w, flag))
            return;
        remember(w, flag);
    }
    if (a)
        add_text(alert(w, id), a);
    else
        alert(w, id);
}

static inline void gauge_status(struct walk *w, enum phase phase)
{
    add_note(w, NOTE_GAUGE, GAUGE_STATUS)->a = phase_gauge(phase);
}

static inline void gauge_weights(struct walk *w, int32_t primary, int32_t canary)
{
    struct note *n = add_note(w, NOTE_GAUGE, GAUGE_WEIGHT);

    n->a = primary;
    n->b = canary;
}

static inline void count(struct walk *w, enum gauge_id id, enum analysis_status status)
{
    add_note(w, NOTE_GAUGE, id)->a = (int32_t)status;
}

static inline void log_error(struct walk *w, enum log_id id, const struct answer *a)
{
    add_text(add_note(w, NOTE_LOG, id), a);
}

/* The error verbatim as an event; the tick ends and the next one retries from the top. */
static inline flow_t raw(struct walk *w, const struct answer *a)
{
    add_text(event(w, EVENT_RAW), a);
    return END;
}

/* ---- asks ---- */

/*
 * Write an ask whose arguments are nowhere but here. Which kind a row asks stands in the table; one
 * without arguments, and those that the rollout holds, are written when it goes out.
 */
static inline struct ask *ask(struct walk *w, enum ask_kind kind)
{
    struct ask *q = &w->out->ask;

    memset(q, 0, sizeof *q);
    q->kind = (uint8_t)kind;
    return q;
}

static inline flow_t ask_routes(struct walk *w, int32_t primary, int32_t canary, bool mirror)
{
    w->r->next_primary = primary;
    w->r->next_canary = canary;
    w->r->next_mirrored = mirror;
    return ASKED;
}

static inline struct save *start_save(struct walk *w, enum save_op op)
{
    struct save *save = &w->r->saving;

    memset(save, 0, sizeof *save);
    save->op = (uint8_t)op;
    save->memory = w->r->memory;
    return save;
}

static inline flow_t save_sync(struct walk *w, enum phase phase, int32_t weight, int32_t failed,
                               int32_t iterations)
{
    struct save *save = start_save(w, SAVE_SYNC);

    save->phase = (uint8_t)phase;
    save->weight = weight;
    save->failed_checks = failed;
    save->iterations = iterations;
    return ASKED;
}

/* As save_sync, for the end of a rollout: of the memory only `kept` outlives it, once it is
 * stored. */
static inline flow_t save_end(struct walk *w, enum phase phase, int32_t weight, uint32_t kept)
{
    set_clock_back(w);
    note_primary_ahead(w);
    save_sync(w, phase, weight, 0, 0);
    w->r->saving.memory &= MEMORY_PAUSED | MEMORY_PRIMARY_AHEAD | kept;
    return ASKED;
}

static inline flow_t save_phase(struct walk *w, enum phase phase)
{
    struct save *save = start_save(w, SAVE_PHASE);

    save->phase = (uint8_t)phase;
    if (phase == PHASE_WAITING_PROMOTION)
        save->iterations = w->r->iterations - 1;
    return ASKED;
}

static inline flow_t save_weight(struct walk *w, int32_t weight)
{
    start_save(w, SAVE_WEIGHT)->weight = weight;
    return ASKED;
}

static inline flow_t save_iterations(struct walk *w, int32_t iterations)
{
    start_save(w, SAVE_ITERATIONS)->iterations = iterations;
    return ASKED;
}

/* ---- hooks ---- */

/* Ask the next hook of a type from the cursor on; NEXT when there is none left. */
static inline flow_t next_hook(struct walk *w, enum hook_type type, enum phase payload)
{
    const struct analysis_spec *an = &w->s->analysis;
    struct ask *q;

    while (w->r->cursor < an->hook_count && an->hooks[w->r->cursor].type != type)
        w->r->cursor++;
    if (w->r->cursor >= an->hook_count)
        return NEXT;
    q = ask(w, ASK_HOOK);
    q->index = (uint16_t)w->r->cursor;
    q->phase = (uint8_t)payload;
    return ASKED;
}

static inline flow_t hook_passed(struct walk *w, enum event_id id)
{
    event_hook(w, id, w->r->cursor);
    w->r->cursor++;
    return AGAIN;
}

static inline bool hook_is_muted(const struct walk *w)
{
    return w->s->analysis.hooks[w->r->cursor].mute_alert;
}

/* A gate is closed: said of the hook at the cursor. */
static inline void tell_halt(struct walk *w, enum event_id id, enum alert_id alert_of)
{
    event_hook(w, id, w->r->cursor);
    if (!hook_is_muted(w))
        alert(w, alert_of);
}

/*
 * May all traffic go to the primary? In the default profile only when it was seen ready in this
 * tick, or when the canary has none anyway.
 */
static inline bool primary_may_serve(const struct walk *w)
{
    return w->r->primary_ready || w->r->canary == 0 || !deviates(w->s, SAFE_ROLLBACK);
}

static inline bool target_changed(const struct walk *w)
{
    const struct status *st = &w->r->status;
    bool promoted_counts =
        !(remembers(w, MEMORY_PRIMARY_LOST | MEMORY_PRIMARY_AHEAD) && deviates(w->s, REVERT_AFTER_FAILED_PROMOTION));

    if (st->applied == 0)
        return true;
    if (w->r->target == st->promoted && promoted_counts)
        return false; /* a revert to what is promoted starts nothing */
    return w->r->target != st->applied;
}

/* What follows the post-rollout hooks. */
enum after { AFTER_FAILED, AFTER_DONE, AFTER_SKIPPED };

#endif
