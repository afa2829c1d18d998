/*
 * Installing a Canary over objects from a backup, and creating a lost primary again. The routes may
 * still lead to the target, and the target may name a version that was never promoted.
 */
#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"

#define STOP_WAIT_MS 60000
#define STOP_POLL_MS 1000

void reinstall_read_routes(struct op_tick *t, struct answer *answer)
{
    struct answer routes = {0};

    if (t->status.phase > PHASE_INITIALIZING || answer->outcome != OUTCOME_OK ||
        read_has_failed(t) || t->spec->in_place || !spec_has_routes(t->spec) ||
        !deviates(t->spec, CAPACITY_FIRST))
        return;
    shifting_of(t)->get(t, &routes); /* a route that no gateway has accepted has weights too */
    strbuf_clear(&t->text);
    answer->canary = routes.canary;
    answer->mirrored = routes.mirrored;
}

/* Is the target scaled to zero, while its status still counts pods? */
static bool target_is_stopping(struct op_tick *t)
{
    const char *all = target_traits(t->spec->target_kind)->desired;
    struct workload_readiness readiness;
    cJSON *target = side_get(t, true);
    const bool has_pods = json_int(json_get(target, "status"), all, 0) > 0;

    json_free(target);
    target_ready(t, &readiness);
    strbuf_release(&readiness.text);
    return has_pods && readiness.no_pods;
}

void reinstall_await_stop(struct op_tick *t, struct answer *answer)
{
    const int64_t until_ms = op_now_ms(t->op) + STOP_WAIT_MS;
    struct requests r;

    if (t->status.phase > PHASE_INITIALIZING || !deviates(t->spec, CAPACITY_FIRST) ||
        t->op->o.dry_run || !target_traits(t->spec->target_kind)->has_template)
        return;
    requests_init(t, &r);
    if (workload_runs_same_images(&r.workload) && !target_is_unpromoted(t))
        return;
    while (target_is_stopping(t)) {
        if (op_now_ms(t->op) >= until_ms || task_is_cancelled(t->op->o.tasks)) {
            strbuf_addf(&t->text, "the pods of %s.%s have not stopped yet", t->spec->target_name,
                        t->job->ns);
            answer->outcome = OUTCOME_RETRY;
            return;
        }
        sleep_in_tick(t, STOP_POLL_MS);
    }
}

/*
 * Does the status prove that the target's template and configs have passed an analysis? After a
 * rollback it has the rejected release's configs, so it proves nothing about a target with configs.
 */
static bool target_has_passed(struct op_tick *t)
{
    const struct status *stored = &t->job->rollout->stored;
    const enum phase phase = (enum phase)stored->phase;
    const bool has_failed = phase == PHASE_FAILED;
    struct answer target = {0};
    cJSON *configs = NULL;
    struct requests r;
    bool has_passed;

    perform_target(t, NULL, &target);
    has_passed = target.target == (phase_is_at_rest(phase) ? stored->promoted : stored->applied);
    requests_init(t, &r);
    if (has_passed && t->spec->tracks_configs)
        has_passed =
            workload_configs(&r.workload, &configs, &t->text) == 0 &&
            (has_failed ? json_is_empty(configs) : configs_revision(configs) == stored->configs);
    json_free(configs);
    strbuf_clear(&t->text);
    return has_passed;
}

/* Describe what production runs after its primary was created again; NULL = nothing has changed. */
static const char *describe_new_primary(struct op_tick *t)
{
    const char *name = t->spec->target_name, *ns = t->job->ns;
    const enum phase phase = (enum phase)t->job->rollout->stored.phase;

    if (phase == PHASE_WAITING || phase == PHASE_PROGRESSING || phase == PHASE_WAITING_PROMOTION)
        return arena_printf(t->arena,
                            "%s-primary.%s was gone and is made again from %s.%s as it is now: "
                            "users get the new version before its checks are over",
                            name, ns, name, ns);
    if (!backup_is_restored(t) && (phase <= PHASE_INITIALIZING || target_has_passed(t)))
        return NULL;
    return arena_printf(t->arena,
                        "%s-primary.%s is lost, and was created again from %s: production now runs "
                        "the target's version without an analysis. Revert it if it was rejected",
                        name, ns, name);
}

void reinstall_tell_new_primary(struct op_tick *t)
{
    const struct operator_options *o = &t->op->o;
    const char *message;

    if (t->ask->metadata.has_primary || t->ask->metadata.pod_spec == NULL ||
        !deviates(o, KEEP_SELECTOR) || !deviates(o, EXPLAIN_ROLLBACK))
        return;
    message = describe_new_primary(t);
    if (message == NULL)
        return;
    tell_event(t, LEVEL_WARNING, "", message);
    tell_warning(t, message);
}
