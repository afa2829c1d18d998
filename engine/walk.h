/* engine/walk.h — the helpers that the rows of the table share. Only engine/ includes it. */
#ifndef COALMINE_ENGINE_WALK_H
#define COALMINE_ENGINE_WALK_H

#include <assert.h>
#include <string.h>

#include "engine/gates.h"

/* A walk through the table, from one answer to the next ask. The rollout holds the tick's state. */
struct walk {
    struct rollout *r;
    const struct spec *s;
    struct step *out;
};

/* What this row asks the driver. */
enum ask_kind gate_asks(enum gate row);
/* Take the status from the answer to ASK_LOAD. END if the read failed (engine/gates_setup.c). */
flow_t take_status(struct walk *w, const struct answer *a);

/* ---- engine/gates_people.c ---- */

/* Use up a stored yes of confirm-promotion. It counts in the next tick only. */
void take_confirmation(struct walk *w);
/* Is the target a version that a person has aborted? */
bool target_is_aborted(const struct walk *w);
/* Does the canary have more traffic than the current spec's steps could give it? */
bool weight_was_lowered(const struct walk *w);

/* ---- engine/gates_under_way.c: the clock that counts ticks without a complete check ---- */

/* Does the clock run in this tick? */
bool release_is_under_way(const struct walk *w);
/* Reset the clock: this tick has a verdict, good or bad, or the version has no users any more. */
void set_clock_back(struct walk *w);
/* Must this tick store the clock before it ends? */
bool count_is_to_be_stored(const struct walk *w);
/* Take this tick off the clock again. */
void tick_does_not_count(struct walk *w);
/*
 * Can a side be judged although Kubernetes calls it not ready? Yes, if it is growing or has lost
 * only some pods, because the remaining pods serve users.
 */
bool can_be_judged(const struct walk *w, const struct answer *a);
/* Handle a canary that is not ready: NEXT judges it, END waits for it, or it is rolled back. */
flow_t canary_lacks_pods(struct walk *w, const struct answer *a);

/* ---- engine/gates_unread.c: metrics without a verdict ---- */

/* Handle a metric whose source cannot be read. */
flow_t metrics_unread(struct walk *w, const struct answer *a);
/* Note that the metric at the cursor has no verdict, and go on with the others. */
flow_t leave_gap(struct walk *w, enum check_gap gap);
/* End a check in which no metric failed, but some had no verdict. */
flow_t check_is_incomplete(struct walk *w);
/* All metrics were read, which ends a row of unread checks. */
void forget_unread_checks(struct walk *w);
/* Does the release end for lack of measurements, and for the first time? */
bool deserves_another_try(const struct walk *w);

/* ---- engine/gates_pods.c: keep users on ready pods, at the weight of the release ---- */

/* Note the primary's readiness for the rest of this tick. */
void look_at_primary(struct walk *w, const struct answer *a);
/*
 * Should the tick go on although the primary is not ready? Yes, if the canary may have pods for the
 * primary's users, or if a new release may repair the primary.
 */
bool goes_on_without_primary(const struct walk *w, const struct answer *a);
/* Move users if the pods require it. NEXT = the routes stay. `a` answers ASK_CANARY_READY. */
flow_t follow_pods(struct walk *w, const struct answer *a);
/* Was the version copied to the primary after its last check, with only the save lost? */
bool promotion_has_begun(const struct walk *w);
/* The next row of a promotion whose primary is ready. */
flow_t finish_promotion(const struct walk *w);
/*
 * Does the canary have all users because the primary is broken? It must still pass the pre-rollout
 * hooks, and one check for each of its steps.
 */
bool skips_steps(const struct walk *w);
/* May a release that has passed its check take its next step? */
bool may_advance(const struct walk *w);

/* ---- engine/gates_forward.c: once the primary has the version, there is no way back ---- */

/* The row that must come before the copy to the primary, or NEXT. */
flow_t note_promotion_due(struct walk *w);
/* Has this tick seen that the copy was made, although the status does not say so? */
bool primary_has_taken_over(const struct walk *w);
/* Remember that the promotion was due, so that this tick's saves cannot hide a possible copy. */
void keep_promotion_due(struct walk *w);
/*
 * The open save drops these flags. Keep them until it succeeds, as the next process would read
 * them.
 */
void keep_until_stored(struct walk *w, uint32_t flags);
/* Must a restart wait, because the primary's version and pods are unknown? */
bool restart_waits_for_primary(const struct walk *w);
/* Call off a rollback because the primary has taken over. Returns the next row. */
flow_t call_rollback_off(struct walk *w);
/* Clear the marks of a begun rollback before the promotion is stored. */
void forget_rollback(struct walk *w);

/* ---- engine/gates_guard.c: what a tick must do even if it ends early ---- */

/* Set the duties of this tick, once the status is read. */
void take_duties(struct walk *w);
/* Drop the duties that this answer has fulfilled or made unsafe. */
void update_duties(struct walk *w, const struct answer *a);
/* The row of the next open duty, or END. The walk calls it before it ends a tick. */
flow_t next_duty(struct walk *w);
/* Is a rollback already decided? Then neither pods nor hooks may delay it. */
bool rollback_is_due(const struct walk *w);

/* Is the open ask for a metric that is only observed? (engine/gates_analysis.c) */
bool asks_observed_metric(const struct walk *w);

/* ---- engine/gates_wait.c ---- */

/* Is this reason to wait, a bit of MEMORY_WAITS, already stored and announced? */
bool waits_for(const struct walk *w, uint32_t reason);
/* Hold the release in this tick. A release that has not started gets phase Waiting. */
flow_t wait_to_start(struct walk *w, uint32_t reason);
/*
 * NEXT if the release still fits its window. It is checked again here, because pods may have been
 * slow and a restart skips G18.
 */
flow_t window_before_first_step(struct walk *w);

/* ---- engine/gates_pace.c ---- */

/* Does the step or the watch need more checks after this passed one? */
bool stays_for_more_checks(const struct walk *w);
/* Must a watch come before the approved promotion? */
bool watch_is_due(const struct walk *w);
/* Is the watch stored, although the routes do not send all users to the canary? */
bool watch_lacks_users(const struct walk *w);
/* Begin the rollback if a check has failed during the watch. */
void fail_watch(struct walk *w);

/* ---- engine/gates_others.c ---- */

static inline bool has_company(const struct walk *w)
{
    return w->r->company.in_group || w->r->company.takes_turns;
}
/* The detour to take before the walk enters this row, or NEXT. */
flow_t others_come_first(struct walk *w, enum gate row);
/* The detour to take after the status is loaded, or else `row`. */
flow_t group_news_first(struct walk *w, enum gate row);
/* The memory bits that a member of a group stores with its failure. */
uint32_t group_marks(const struct walk *w);
void company_load(struct rollout *r);
/* Note a member's weight from an answer about its routes. */
void company_follow_routes(struct rollout *r, const struct answer *a);
void company_end_tick(struct walk *w);

/* ---- engine/gates_revert.c ---- */

/* Did the primary run the version under analysis until recently? */
bool is_quick_revert(const struct walk *w);
/* Is the starting release a revert? Then nothing should make it wait. */
bool starts_revert(const struct walk *w);
/* The same, however long ago the primary ran that version. */
bool returns_to_earlier_version(const struct walk *w);
/* Renew the time limit of a quick revert, so that approval and pods do not use it up. */
void note_revert(struct walk *w);
/* Put the version that has succeeded on top of rollout.versions. */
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

/* A promote goes past a pause. It may still be refused, so it ends the pause only once it is
 * stored. */
static inline bool is_paused(const struct walk *w)
{
    return remembers(w, MEMORY_PAUSED) &&
           !(w->r->command == COMMAND_PROMOTE && deviates(w->s, KEEP_WORD));
}

/* Does this tick hold the release where it is? It still keeps users on ready pods. */
static inline bool stands_still(const struct walk *w)
{
    return has(w, F_SUSPEND | F_MEND) || is_paused(w);
}

/* Two deviations need to remember a failed promotion. Flagger does not. */
static inline bool remembers_lost_primary(const struct walk *w)
{
    return deviates(w->s, SAFE_ROLLBACK) || deviates(w->s, REVERT_AFTER_FAILED_PROMOTION);
}

/*
 * Remember if the primary runs the version of a rollout that ends without success. A later revert
 * must then replace it.
 */
static inline void note_primary_ahead(struct walk *w)
{
    if (w->r->primary_is_new && w->r->status.applied != w->r->status.promoted)
        remember(w, MEMORY_PRIMARY_AHEAD);
}

/*
 * Clear approvals, alerts and counts for a new rollout or a restart. MEMORY_RETRYING stays until
 * the rollout ends, so that a retry is not lost if the annotation is stored but the status is not.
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

/* Refuse the command with an Event that says why. No command is dropped silently. */
static inline void refuse_command(struct walk *w, enum refusal why)
{
    struct note *n = event(w, EVENT_COMMAND_REFUSED);

    n->a = w->r->command;
    n->detail = (uint8_t)why;
    w->r->command = COMMAND_NONE;
}

/* The release is over or has changed. A pause or resume applies to the Canary, so it still waits.
 */
static inline void refuse_for_release(struct walk *w, enum refusal why)
{
    enum command command = (enum command)w->r->command;

    if (command != COMMAND_NONE && command != COMMAND_PAUSE && command != COMMAND_RESUME)
        refuse_command(w, why);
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

/* Send an alert. With alert-once, send it only the first time in this rollout. */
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

/* Report the error verbatim as an Event and end the tick. The next tick starts from the top. */
static inline flow_t raw(struct walk *w, const struct answer *a)
{
    add_text(event(w, EVENT_RAW), a);
    return END;
}

/* ---- asks ---- */

/*
 * Begin an ask, so that the row can set its arguments. A row need not call this if its ask has no
 * arguments or the rollout holds them, because open_ask() fills those in.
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

/*
 * Like save_sync, for the end of a rollout. The saved memory keeps only the pause,
 * MEMORY_PRIMARY_AHEAD and the bits in `kept`.
 */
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

/* Announce that the gate at the cursor is closed. */
static inline void tell_halt(struct walk *w, enum event_id id, enum alert_id alert_of)
{
    event_hook(w, id, w->r->cursor);
    if (!hook_is_muted(w))
        alert(w, alert_of);
}

/*
 * May all traffic go to the primary? The default profile requires that the primary was seen ready
 * in this tick, unless the canary has no traffic anyway.
 */
static inline bool primary_may_serve(const struct walk *w)
{
    return w->r->primary_ready || w->r->canary == 0 || !deviates(w->s, SAFE_ROLLBACK);
}

static inline bool target_changed(const struct walk *w)
{
    const struct status *st = &w->r->status;
    bool promoted_counts = !(remembers(w, MEMORY_PRIMARY_LOST | MEMORY_PRIMARY_AHEAD) &&
                             deviates(w->s, REVERT_AFTER_FAILED_PROMOTION));

    if (st->applied == 0)
        return true;
    if (w->r->target == st->promoted && promoted_counts)
        return false; /* a revert to the promoted revision starts nothing */
    return w->r->target != st->applied;
}

/* What follows the post-rollout hooks. */
enum after { AFTER_FAILED, AFTER_DONE, AFTER_SKIPPED };

#endif
