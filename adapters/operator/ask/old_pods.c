/*
 * A rollback ends even if the old version's pods do not return, as after a migration that keeps
 * them from starting. The record then has `shortSince`, until they are back or people were told.
 */
#include "adapters/base/release_record.h"
#include "adapters/base/time.h"
#include "adapters/operator/ask/in_place.h"
#include "engine/facts.h"

struct old_count {
    int64_t ready, wanted;
};

/* Count the old version's ready and wanted pods. A workload that does not exist wants none. */
static struct old_count count_old_pods(struct op_tick *t)
{
    struct old_count pods = {0};

    if (t->spec->in_place) {
        const struct replica_sets *s = in_place_glance(t);

        if (s && s->stable_hash)
            pods = (struct old_count){in_place_old_serving(&s->pods), s->pods.total.replicas};
    } else if (target_traits(t->spec->target_kind)->has_template) {
        cJSON *primary = side_get(t, false);
        const int64_t nodes = json_int(json_get(primary, "status"), "desiredNumberScheduled", 0);

        pods.ready = side_available(t, primary);
        pods.wanted = json_int(json_get(primary, "spec"), "replicas", nodes);
        json_free(primary);
    }
    return pods;
}

bool rollback_lacks_old_pods(struct op_tick *t, const struct save *save)
{
    struct old_count pods;
    bool is_unread;

    if (save->phase != PHASE_FAILED || !deviates(t->spec, RELEASE_RECORD) ||
        !(phase_facts[t->job->rollout->stored.phase] & F_ANALYSING) || read_has_failed(t))
        return false;
    pods = count_old_pods(t);
    is_unread = read_has_failed(t);
    strbuf_clear(&t->reads.failed); /* it must not block the rollback */
    return is_unread || pods.ready < pods.wanted;
}

static void tell_missing(struct op_tick *t, struct old_count pods)
{
    const char *message = arena_printf(
        t->arena,
        "The old version of %s.%s has only %lld of %lld pods ready since the rollback, and its "
        "progress deadline has passed. Find out why its pods do not start: a rollback undoes no "
        "migration",
        t->spec->target_name, t->job->ns, (long long)pods.ready, (long long)pods.wanted);

    if (message == NULL)
        return;
    tell_event_for(t, OLD_PODS_REASON, LEVEL_WARNING, phase_name(PHASE_FAILED), message);
    tell_warning(t, message);
}

static int64_t short_since_ms(const struct op_tick *t)
{
    cJSON *record = release_record_parse(json_get(newest(t), "status"));
    const int64_t since_ms = json_time(record, "shortSince");

    json_free(record);
    return since_ms;
}

void old_pods_review(struct op_tick *t)
{
    const struct clock *clock = t->op->o.clock;
    const int64_t since_ms = t->job->rollout->stored.phase == PHASE_FAILED ? short_since_ms(t) : 0;
    const int64_t deadline_ms = (int64_t)t->spec->progress_deadline_s * 1000;
    struct old_count pods;

    if (since_ms == 0 || t->kind != TICK_ANALYSIS)
        return;
    t->needs_tick = true; /* no watch reports a deadline */
    pods = count_old_pods(t);
    if (read_has_failed(t))
        return;
    if (pods.ready >= pods.wanted)
        (void)release_store_member(t, "shortSince", "");
    else if (clock->wall_ms(clock->self) >= since_ms + deadline_ms &&
             release_store_member(t, "shortSince", ""))
        tell_missing(t, pods);
}
