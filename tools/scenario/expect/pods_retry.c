#include "tools/scenario/expect/pods_retry.h"

#include <errno.h>
#include <stdlib.h>

/* Does the row belong to the course of a release: a weight, an outage or an outcome? */
static bool is_step(const struct row *row)
{
    return row->kind == ROW_ROUTES || (row->kind == ROW_OUTAGE && row->u.outage.lost > 0) ||
           row->kind == ROW_ROLLOUT_END;
}

static bool is_same_step(const struct row *a, const struct row *b)
{
    if (a->kind != b->kind)
        return false;
    if (a->kind == ROW_ROLLOUT_END)
        return a->u.rollout_end.result == b->u.rollout_end.result;
    return a->kind != ROW_ROUTES || a->u.routes.canary == b->u.routes.canary;
}

/* Return the Canary's next step after `last`, which may be NULL, without repeats; or NULL. */
static const struct row *next_step(const struct record *r, uint32_t canary, const struct row *last)
{
    for (size_t i = last ? (size_t)(last - r->rows) + 1 : 0; i < r->count; i++) {
        const struct row *row = &r->rows[i];

        if (row->canary == canary && is_step(row) && !(last && is_same_step(last, row)))
            return row;
    }
    return NULL;
}

bool pods_have_same_steps(const struct record *a, const struct record *b, uint32_t canary)
{
    const struct row *x = NULL, *y = NULL;

    do {
        x = next_step(a, canary, x);
        y = next_step(b, canary, y);
    } while (x && y && is_same_step(x, y));
    return !x && !y;
}

void pods_say_steps(struct strbuf *out, const struct record *record, uint32_t canary)
{
    const char *separator = "";

    for (const struct row *row = NULL; (row = next_step(record, canary, row));) {
        if (row->kind == ROW_ROLLOUT_END)
            continue;
        if (row->kind == ROW_ROUTES)
            strbuf_addf(out, "%s%d", separator, (int)row->u.routes.canary);
        else
            strbuf_addf(out, "%san outage", separator);
        separator = ", ";
    }
    strbuf_adds(out, *separator ? "" : "none");
}

static bool have_same_times(const struct record *a, const struct record *b)
{
    for (size_t i = 0; a->count == b->count && i < a->count; i++) {
        const struct row *x = &a->rows[i], *y = &b->rows[i];

        if (x->at_ms != y->at_ms || x->kind != y->kind ||
            (x->kind == ROW_EVENT && x->u.note.id != y->u.note.id))
            return false;
    }
    return a->count == b->count;
}

static enum pods_effect effect_of(const struct scenario_run *run, const struct record *record,
                                  const struct canary_result *results,
                                  const struct pods_retry *simple)
{
    for (uint32_t i = 0; i < run->plan.canary_count; i++) {
        const struct canary_result *is = &results[i], *was = &simple->results[i];
        const ms_t interval_ms = run->plan.canaries[i].specs[0]->analysis.interval_ms;

        if (is->status.phase != was->status.phase ||
            llabs(is->settled_ms - was->settled_ms) > interval_ms ||
            !pods_have_same_steps(record, &simple->record, i))
            return PODS_CHANGE_RESULT;
    }
    return have_same_times(record, &simple->record) ? PODS_CHANGE_MESSAGES : PODS_CHANGE_TIMES;
}

static bool has_gauges(const struct record *record)
{
    for (size_t i = 0; i < record->count; i++)
        if (record->rows[i].kind == ROW_GAUGE)
            return true;
    return false;
}

int pods_retry_run(struct arena *arena, const struct scenario_run *run, const struct record *record,
                   const struct canary_result *results, struct pods_retry *ret_retry)
{
    const struct scenario_run *simple = run->simple;
    struct mismatches missed = {.arena = arena};
    struct pods_retry *r = ret_retry;
    struct sim *sim = sim_new();
    int rc = -ENOMEM;

    *r = (struct pods_retry){.effect = PODS_CHANGE_RESULT};
    record_init(&r->record);
    r->results = arena_alloc(arena, run->plan.canary_count * sizeof *r->results);
    if (sim && r->results)
        rc = sim_record(sim, &simple->plan, &simple->options, &r->record, has_gauges(record),
                        r->results);
    sim_free(sim);
    if (rc != 0)
        return rc;
    scenario_judge(simple, &r->record, r->results, &missed);
    if (arena_failed(arena))
        return -ENOMEM;
    r->meets_expect = missed.count == 0;
    r->effect = effect_of(run, record, results, r);
    return 0;
}

void pods_retry_release(struct pods_retry *r)
{
    record_release(&r->record);
}

bool pods_retry_judge(const struct scenario_run *run, const struct record *record,
                      const struct canary_result *results, struct mismatches *out)
{
    struct pods_retry retry;
    bool is_excused;

    scenario_judge(run, record, results, out);
    if (out->count == 0 || !run->simple)
        return false;
    is_excused = pods_retry_run(out->arena, run, record, results, &retry) == 0 &&
                 retry.meets_expect && retry.effect == PODS_CHANGE_MESSAGES;
    pods_retry_release(&retry);
    if (is_excused)
        out->count = 0;
    return is_excused;
}
