/* The number of pods outside the steps of a release. */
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

/*
 * Must the canary be kept at its full size now? Replica-based steps set its replicas themselves,
 * and a rollback takes them away.
 */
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
