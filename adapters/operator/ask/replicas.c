/* The number of pods outside the steps of a release. */
#include <string.h>

#include "adapters/operator/ask/perform.h"

bool write_planned(struct op_tick *t,
                   int (*plan)(const struct workload_request *, struct object_plan *),
                   struct answer *answer)
{
    struct requests r;
    struct change c;

    change_begin(t, &c);
    do {
        requests_init(t, &r);
        (void)plan(&r.workload, &c.plan);
    } while (change_write(t, &c, answer));
    return answer->outcome == OUTCOME_OK;
}

/* Steps by pods set the canary's replicas themselves, and a rollback takes them away. */
static bool canary_needs_all_pods(const struct op_tick *t)
{
    enum phase phase = t->job->rollout->stored.phase;

    return !shifting_of(t)->sizes_sides &&
           (phase == PHASE_PROGRESSING || phase == PHASE_WAITING_PROMOTION);
}

void replicas_follow(struct op_tick *t)
{
    struct answer answer = {0};

    if (write_planned(t, workload_follow_replicas, &answer) && canary_needs_all_pods(t))
        (void)write_planned(t, workload_restore_canary, &answer);
    if (answer.outcome != OUTCOME_OK)
        tell_event(t, LEVEL_WARNING, "", strbuf_str(&t->text));
    strbuf_clear(&t->text);
    strbuf_clear(&t->reads.failed);
}

bool replicas_begin_follow(struct op_tick *t)
{
    if (t->spec->suspend || !rollout_reacts(&t->job->rollout->stored, t->spec))
        return false;
    status_read(newest(t), &t->status);
    return true;
}

void by_routes_follow(struct op_tick *t)
{
    if (replicas_begin_follow(t))
        replicas_follow(t);
}

void bounds_review(struct op_tick *t)
{
    struct strbuf waiting = STRBUF_INIT;
    struct requests r;

    if (!deviates(t->spec, WHOLE_PROMOTION) || t->op->o.dry_run || !canary_is_installed(newest(t)) ||
        t->job->keep->end == END_REPEATED)
        return;
    strbuf_clear(&t->reads.failed);
    if (t->spec->has_autoscaler && !t->spec->in_place) {
        requests_init(t, &r);
        scaler_waiting_bounds(&r.workload, &waiting);
    }
    if (t->reads.failed.len == 0 &&
        strcmp(strbuf_str(&waiting), problem_message(t, SCALED_TYPE)) != 0) {
        if (problem_keep(t, SCALED_TYPE, "LowerBoundWaits", strbuf_str(&waiting)) != 0)
            t->needs_tick = true;
        else if (waiting.len > 0)
            tell_event_for(t, "Replicas", LEVEL_NORMAL, "", strbuf_str(&waiting));
    }
    strbuf_clear(&t->reads.failed);
    strbuf_release(&waiting);
}
