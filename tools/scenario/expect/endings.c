/* Finds the cause of each rollback in a record, and words how the releases ended. */
#include "tools/scenario/expect/endings.h"

#include "adapters/base/words.h"
#include "tools/scenario/trace/show_parts.h"

#define PHRASES_MAX 4 /* of rollbacks, and as many of other endings */

static const struct trigger {
    enum event_id event;
    bool follows_checks; /* a failed check explains it better than `words` */
    const char *words;
} triggers[] = {
    {EVENT_RB_THRESHOLD, true, "too many checks failed"},
    {EVENT_RB_WATCH, true, "a check failed during the bake time"},
    {EVENT_RB_DISASTER, true, "far too many requests failed"},
    {EVENT_RB_UNREAD, true, "its metrics could not be read"},
    {EVENT_RB_UNJUDGED, true, "no check was completed in time"},
    {EVENT_RB_MANUAL, false, "a webhook asked for it"},
    {EVENT_RB_DEADLINE, false, "the progress deadline passed"},
    {EVENT_RB_REFUSED, false, "the gateway refused its route"},
    {EVENT_RB_GROUP, false, "another member of its group failed"},
    {EVENT_ABORTED, false, "it was aborted"},
    {EVENT_PROMO_FAILED, false, "the primary did not become ready"},
};

static bool is_event(const struct row *row, enum event_id id)
{
    return row && row->kind == ROW_EVENT && row->u.note.id == id;
}

static const struct trigger *trigger_of(const struct row *row)
{
    if (!row || row->kind != ROW_EVENT)
        return NULL;
    for (size_t i = 0; i < sizeof triggers / sizeof *triggers; i++)
        if (is_event(row, triggers[i].event))
            return &triggers[i];
    return NULL;
}

/*
 * Check whether `row` can be the failure that caused the rollback Event `trigger`. A check that
 * still waits for a verdict can explain a timeout, but does not count towards the threshold.
 */
static bool explains(const struct row *row, const struct row *trigger)
{
    const bool is_timeout =
        is_event(trigger, EVENT_RB_UNJUDGED) || is_event(trigger, EVENT_RB_UNREAD);

    if (row->kind == ROW_CHECK && row->u.check.verdict == VERDICT_WAIT)
        return is_timeout && !row->spec->analysis.metrics[row->u.check.index].observe_only;
    if (!part_is_failure(row) && !is_event(row, EVENT_M_NOTHING))
        return false;
    return !is_timeout || (row->kind == ROW_CHECK && !row->u.check.has_value);
}

/* Record `row` in `r` if it helps to explain the rollback. The rows must come newest first. */
static void note_row(struct rollback *r, const struct row *row)
{
    const struct trigger *trigger = trigger_of(r->trigger);
    /* If several metrics of one tick lack a value, the first of them is named. */
    const bool seeks_failure =
        !r->failure || (r->failure != r->breach && r->failure->tick == row->tick);

    if (!trigger && trigger_of(row))
        r->trigger = row;
    if (!r->breach && row->kind == ROW_CHECK && part_is_failure(row) && row->u.check.has_value)
        r->breach = row;
    if (seeks_failure && trigger && trigger->follows_checks && explains(row, r->trigger))
        r->failure = row;
    if (!r->error && is_event(row, EVENT_RAW))
        r->error = row;
    if (!r->hook && row->kind == ROW_HOOK && is_event(r->trigger, EVENT_RB_MANUAL))
        r->hook = row;
}

/*
 * Explain the Event at `index`, a rollback by a webhook, if the release still waited for its start.
 * Such a release has no ROW_ROLLOUT_END. Returns false for any other release.
 */
static bool rollback_before_start(const struct record *record, size_t index,
                                  struct rollback *ret_rollback)
{
    const struct row *event = &record->rows[index];
    struct rollback found = {.trigger = event};
    bool is_waiting = false;

    for (size_t i = index; i-- > 0;) {
        const struct row *row = &record->rows[i];

        if (row->canary != event->canary)
            continue;
        if (row->kind == ROW_ROLLOUT)
            return false;
        if (row->kind == ROW_ROLLOUT_END)
            break;
        if (row->kind == ROW_HOOK && !found.hook)
            found.hook = row;
        is_waiting |= row->kind == ROW_TICK && row->u.tick.phase == PHASE_WAITING;
    }
    if (is_waiting)
        *ret_rollback = found;
    return is_waiting;
}

bool rollback_at(const struct record *record, size_t index, struct rollback *ret_rollback)
{
    const struct row *end = &record->rows[index];

    if (!may_end_in_rollback(end))
        return false;
    if (end->kind == ROW_EVENT)
        return rollback_before_start(record, index, ret_rollback);
    if (end->u.rollout_end.result != ROLLOUT_FAILED)
        return false;
    *ret_rollback = (struct rollback){0};
    for (size_t i = index; i-- > 0;) {
        const struct row *row = &record->rows[i];

        if (row->canary != end->canary)
            continue;
        if (row->kind == ROW_ROLLOUT)
            break;
        if (row->kind == ROW_EVENT || row->kind == ROW_CHECK || row->kind == ROW_HOOK)
            note_row(ret_rollback, row);
    }
    return true;
}

bool rollback_latest(const struct record *record, uint16_t canary, ms_t until_ms,
                     struct rollback *ret_rollback)
{
    for (size_t i = record->count; i-- > 0;) {
        const struct row *row = &record->rows[i];

        if (row->canary == canary && row->at_ms - record->info.epoch_ms <= until_ms &&
            (row->kind == ROW_ROLLOUT || may_end_in_rollback(row)))
            return rollback_at(record, i, ret_rollback);
    }
    return false;
}

const char *failure_name(const struct row *row)
{
    if (is_event(row, EVENT_PRE_FAIL) || is_event(row, EVENT_RO_FAIL))
        return row->spec->analysis.hooks[row->u.note.index].name;
    if (row->kind == ROW_CHECK && part_is_failure(row) && !part_waits_for_traffic(row))
        return part_metric(row);
    return NULL;
}

bool rollback_has_cause(const struct record *record, size_t index, const char *name)
{
    struct rollback r;

    if (!rollback_at(record, index, &r) || is_event(r.trigger, EVENT_PROMO_FAILED))
        return false;
    if (r.hook && is_same_text(part_hook(r.hook), name))
        return true;
    if (r.failure && r.failure->kind == ROW_CHECK && is_same_text(part_metric(r.failure), name))
        return true; /* it may have used up the time, and not the threshold */
    for (size_t i = index; i-- > 0;) {
        const struct row *row = &record->rows[i];

        if (row->canary != record->rows[index].canary)
            continue;
        if (row->kind == ROW_ROLLOUT || row->kind == ROW_ROLLOUT_END)
            break;
        if (is_same_text(failure_name(row), name))
            return true;
    }
    return false;
}

static void say_check(struct strbuf *out, const struct row *row)
{
    const struct check_row *c = &row->u.check;

    strbuf_adds(out, part_metric(row));
    if (c->verdict == VERDICT_ERROR) {
        strbuf_adds(out, " could not be read");
    } else if (!c->has_value) {
        strbuf_adds(out, " had no value");
    } else if (c->verdict == VERDICT_WAIT) {
        strbuf_adds(out, c->event == EVENT_M_WAIT ? " had too few requests" : " got no verdict");
    } else {
        strbuf_adds(out, c->event == EVENT_M_JUDGED ? " failed its statistical test at " : " was ");
        part_value(out, row, c->value, false);
    }
    if (c->has_bound) {
        strbuf_adds(out, c->has_min && c->bound <= c->min ? " (min " : " (max ");
        part_value(out, row, c->bound, true);
        strbuf_addc(out, ')');
    }
}

static void say_failure(struct strbuf *out, const struct row *row)
{
    if (row->kind == ROW_CHECK)
        say_check(out, row);
    else if (is_event(row, EVENT_CRASHED))
        strbuf_adds(out, "a new pod crashed");
    else if (is_event(row, EVENT_M_NOTHING))
        strbuf_adds(out, "a metric has no query");
    else
        strbuf_addf(out, "webhook %s failed", row->spec->analysis.hooks[row->u.note.index].name);
}

void rollback_say_cause(struct strbuf *out, const struct rollback *r)
{
    const struct trigger *trigger = trigger_of(r->trigger);

    if (!trigger && r->error)
        show_message(out, r->error);
    if (!trigger)
        return;
    if (r->failure && r->breach && r->breach < r->failure) {
        say_check(out, r->breach);
        strbuf_adds(out, " and then ");
    }
    if (r->failure)
        say_failure(out, r->failure);
    else if (r->hook)
        strbuf_addf(out, "webhook %s asked for it", part_hook(r->hook));
    else
        strbuf_adds(out, trigger->words);
}

void rollback_say(struct strbuf *out, const struct rollback *r)
{
    if (!r->trigger)
        strbuf_adds(out, r->error ? "failed: " : "failed");
    else if (is_event(r->trigger, EVENT_PROMO_FAILED))
        strbuf_adds(out, "failed because ");
    else
        strbuf_adds(out, "rolled back because ");
    rollback_say_cause(out, r);
}

struct phrases {
    struct strbuf *out;
    const struct scenario_run *run;
    size_t rollbacks, others, left_out;
};

/*
 * Begin the text for one release's ending with a separator, and the Canary's name if there are
 * several. Increments `*count`. If that is already PHRASES_MAX, counts the ending as left out
 * instead and returns false.
 */
static bool begin_phrase(struct phrases *p, size_t *count, uint32_t canary)
{
    if (*count == PHRASES_MAX) {
        p->left_out++;
        return false;
    }
    if (p->rollbacks + p->others > 0)
        strbuf_adds(p->out, "; ");
    if (p->run->plan.canary_count > 1)
        strbuf_addf(p->out, "%s ", p->run->plan.canaries[canary].specs[0]->name);
    ++*count;
    return true;
}

void endings_say(struct strbuf *out, const struct scenario_run *run, const struct record *record,
                 const struct canary_result *results)
{
    static const char *const words[] = {[ROLLOUT_SUCCEEDED] = "promoted",
                                        [ROLLOUT_CANCELLED] = "cancelled",
                                        [ROLLOUT_SUPERSEDED] = "superseded",
                                        [ROLLOUT_GONE] = "deleted"};
    struct phrases p = {.out = out, .run = run};

    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];
        struct rollback rollback;

        if (!may_end_in_rollback(row))
            continue;
        if (rollback_at(record, i, &rollback)) {
            if (begin_phrase(&p, &p.rollbacks, row->canary))
                rollback_say(out, &rollback);
        } else if (row->kind == ROW_ROLLOUT_END && begin_phrase(&p, &p.others, row->canary)) {
            strbuf_adds(out, words[row->u.rollout_end.result]);
        }
    }
    for (uint32_t i = 0; i < run->plan.canary_count; i++)
        if (!results[i].gone && !phase_is_at_rest(results[i].status.phase) &&
            begin_phrase(&p, &p.others, i))
            strbuf_addf(out, "still %s", part_phase(results[i].status.phase));
    if (p.rollbacks + p.others == 0)
        strbuf_adds(out, "no release");
    if (p.left_out > 0)
        strbuf_addf(out, "; and %zu more", p.left_out);
}
