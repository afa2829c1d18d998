/*
 * Queries metrics that the tick did not need, for the flight record.
 *
 * The engine stops at the first failed check, and a rollback checks nothing. The record still needs
 * the other values, so that another policy can be judged on it. These answers decide nothing. The
 * tick is over, and the queries stop when their time is up or a command comes.
 */
#include <stdio.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/code.h"
#include "adapters/flight/flight.h"
#include "adapters/flight/upgrade.h"
#include "adapters/operator/ask/perform.h"

#define EXTRA_MS 5000 /* how long the queries after one tick may take */

static bool ends_checks(const struct note *n)
{
    const bool metric_failed = (n->id >= EVENT_M_RATE_LOW && n->id <= EVENT_M_KNATIVE) ||
                               n->id == EVENT_M_NOT_FINITE || n->id == EVENT_M_JUDGED;
    const bool metric_waits =
        n->id == EVENT_M_WAIT || n->id == EVENT_M_QUIET || n->id == EVENT_M_RECOVERS;
    const bool ends_before_metrics = n->id == EVENT_RO_FAIL || n->id == EVENT_RB_THRESHOLD;

    return n->kind == NOTE_EVENT && (ends_before_metrics || metric_failed || metric_waits);
}

void extra_metrics_note(struct op_tick *t, const struct step *step)
{
    const struct ask *ask = &step->ask;

    if (t->op->o.flight == NULL)
        return;
    for (uint32_t i = 0; i < step->note_count; i++)
        t->ask->checks_ended = t->ask->checks_ended || ends_checks(&step->notes[i]);
    if (ask->kind == ASK_METRIC && ask->index < EXTRA_METRICS_MAX)
        t->ask->checks_asked[ask->index] |= (uint8_t)(1u << ask->metric);
}

static void ask_extra(struct op_tick *t, uint32_t index, enum metric_ask what)
{
    const struct ask ask = {.kind = ASK_METRIC, .index = (uint16_t)index, .metric = (uint8_t)what};
    struct strbuf asked = STRBUF_INIT, answered = STRBUF_INIT;
    struct answer answer;

    perform(t, &ask, &answer);
    if (answer.outcome == OUTCOME_GIVEN_UP)
        return;
    explain_extra(t, &ask, &answer);
    code_ask(&asked, &ask);
    code_answer(&answered, &answer);
    flight_aside(t->op->o.flight, &(struct flight_note){.ns = t->job->ns,
                                                        .name = t->job->name,
                                                        .at_ms = t->tell->flight_at_ms,
                                                        .ask = strbuf_str(&asked),
                                                        .answer = strbuf_str(&answered)});
    strbuf_release(&asked);
    strbuf_release(&answered);
}

static bool has_time(const struct op_tick *t)
{
    return op_now_ms(t->op) < t->until_ms && command_waiting(t->job) == NULL && !t->job->gone &&
           t->ask->wait_news == WAIT_GOES_ON && !t->op->stopping &&
           !task_is_cancelled(t->op->o.tasks);
}

/*
 * Write a description of the target into the flight record, once for each revision. An upgrade of
 * Coalmine is tested on these descriptions.
 */
void extra_target_note(struct op_tick *t)
{
    revision_t target = t->ask->target;
    const struct object_ref *ref = &t->decoded->objects.target;
    const struct resource *r =
        resource_find(*ref->api_version ? ref->api_version : "apps/v1", ref->kind);
    struct flight *f = t->op->o.flight;
    struct strbuf text = STRBUF_INIT;
    cJSON *object = NULL;
    char known[600] = "", hash[WORKLOAD_HASH_SIZE], *note = NULL;

    if (f == NULL || r == NULL || target == 0 || target == t->job->ask->recorded_target)
        return;
    t->job->ask->recorded_target = target;
    if (cluster_get(t, r, t->job->ns, ref->name, &object, &text) == 0)
        note = target_note(t->decoded, object, hash);
    if (note)
        snprintf(known, sizeof(known), "%s/%s %s", t->job->ns, t->job->name, hash);
    if (note && !flight_knows_spec(f, known))
        flight_aside(f, &(struct flight_note){.ns = t->job->ns,
                                              .name = t->job->name,
                                              .at_ms = t->tell->flight_at_ms,
                                              .ask = TARGET_ASK,
                                              .answer = note,
                                              .known_as = known});
    free(note);
    json_free(object);
    strbuf_release(&text);
}

void extra_metrics_ask(struct op_tick *t)
{
    const struct analysis_spec *an = &t->spec->analysis;
    ms_t interval = an->interval_ms / 2, from_ms = t->began_ms;

    if (!t->ask->checks_ended)
        return;
    /* A rollback has waited for its users to leave, which must not use this time up. */
    if (t->job->ask->drained_ms > from_ms && t->job->ask->drained_ms <= op_now_ms(t->op))
        from_ms = t->job->ask->drained_ms;
    t->until_ms = from_ms + (interval < EXTRA_MS ? interval : EXTRA_MS);
    tick_waits(t);
    for (uint32_t i = 0; i < an->metric_count && i < EXTRA_METRICS_MAX; i++) {
        unsigned left =
            metric_checks(&an->metrics[i]) & METRIC_CHECKS & ~(unsigned)t->ask->checks_asked[i];

        for (unsigned what = 0; left >> what && has_time(t); what++) {
            if (left >> what & 1)
                ask_extra(t, i, (enum metric_ask)what);
        }
    }
    tick_goes_on(t);
    t->until_ms = 0;
}
