/*
 * Adds to "not ready" what Kubernetes says about the missing pods. crashes.c does that for the
 * pods of the canary that exist, because it lists them anyway.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/workload/pod_status.h"

/*
 * If a quota or an admission webhook keeps the pods of the canary (with `canary`) or the primary
 * from being created, add its message to t->text and return true.
 */
static bool add_refusal(struct op_tick *t, bool canary)
{
    cJSON *side = shifting_of(t)->side(t, canary);
    const char *refusal =
        json_text(condition_find(json_get(side, "status"), "ReplicaFailure"), "message");
    const bool is_refused = *refusal != '\0';

    if (is_refused && strstr(strbuf_str(&t->text), refusal) == NULL)
        strbuf_addf(&t->text, ": %s", refusal);
    json_free(side);
    return is_refused;
}

/*
 * Has the wait for the primary failed, or used half of its deadline? Only then are its pods worth a
 * request, because every promotion waits for the primary.
 */
static bool primary_is_slow(const struct op_tick *t, const struct answer *answer)
{
    const struct waiting *w = &t->job->rollout->release.waiting;
    const int64_t waited_ms = t->job->rollout->now_ms - w->since_ms;
    const int64_t deadline_ms = (int64_t)t->spec->progress_deadline_s * 1000;

    return w->what == FOR_PRIMARY &&
           (answer->outcome == OUTCOME_FAILED || 2 * waited_ms >= deadline_ms);
}

static void add_trouble_of_primary(struct op_tick *t)
{
    cJSON *target = shifting_of(t)->side(t, true);
    const cJSON *pods = target ? pod_list_get(t, target)->primary : NULL;

    for (const cJSON *pod = pods ? pods->child : NULL; pod != NULL; pod = pod->next) {
        const char *trouble = pod_ends(pod) ? NULL : pod_trouble(t->arena, pod);

        if (trouble && *trouble) {
            strbuf_addf(&t->text, " (pod %s: %s)", object_name(pod), trouble);
            break;
        }
    }
    json_free(target);
}

void pod_trouble_add(struct op_tick *t, const struct ask *ask, const struct answer *answer)
{
    const bool is_unready = answer->outcome == OUTCOME_RETRY || answer->outcome == OUTCOME_FAILED;

    if (!is_unready || !deviates(&t->op->o, RELEASE_RECORD))
        return;
    if (read_has_failed(t) || t->text.len == 0 ||
        !target_traits(t->spec->target_kind)->has_template)
        return;
    if (ask->kind == ASK_CANARY_READY)
        (void)add_refusal(t, true);
    else if (ask->kind == ASK_PRIMARY_INIT && ask->flag)
        (void)add_refusal(t, false);
    else if (ask->kind == ASK_CAPACITY)
        (void)(add_refusal(t, true) || add_refusal(t, false));
    else if (ask->kind == ASK_PRIMARY_READY && !add_refusal(t, false) &&
             t->kind == TICK_ANALYSIS && primary_is_slow(t, answer))
        add_trouble_of_primary(t);
    strbuf_clear(&t->reads.failed); /* this only explains */
}
