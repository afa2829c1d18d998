/* ConfigMaps and Secrets that the version under analysis needs, and that do not exist. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"
#include "engine/facts.h"

static const cJSON *stored_configs(const cJSON *canary)
{
    return json_at(canary, "status", "trackedConfigs", NULL);
}

/* List the missing configs, as in "Secret db and ConfigMap flags". NULL if none is missing. */
static const char *missing_names(struct op_tick *t, const cJSON *configs)
{
    const char *names = NULL;

    for (const cJSON *c = build_members(configs); c != NULL; c = c->next) {
        const char *slash = strchr(c->string, '/');

        if (config_is_missing(c) && slash != NULL)
            names = arena_printf(t->arena, "%s%s%s %s", names ? names : "", names ? " and " : "",
                                 configs_resource(c->string)->kind, slash + 1);
    }
    return names;
}

/*
 * Read the checksums of the configs that `pod_spec` uses; the caller frees them. A failed read
 * returns NULL and does not fail the tick, which must still enforce the progress deadline.
 */
static cJSON *read_configs(struct op_tick *t, const cJSON *pod_spec)
{
    struct requests r;
    cJSON *configs;

    if (pod_spec == NULL || read_has_failed(t) || !deviates(t->spec, ERRORS_END_TICK))
        return NULL;
    requests_init(t, &r);
    configs = configs_of_pods(&r.workload, pod_spec);
    strbuf_clear(&t->reads.failed);
    return configs;
}

void missing_configs_tell(struct op_tick *t)
{
    cJSON *configs = read_configs(t, t->ask->metadata.pod_spec);
    const char *names = missing_names(t, configs), *message;

    json_free(configs);
    if (names == NULL)
        return;
    message = arena_printf(t->arena,
                           "%s.%s lacks %s. The release goes on when its pods can start, and "
                           "otherwise fails at its progress deadline",
                           t->spec->target_name, t->job->ns, names);
    if (message != NULL)
        tell_event(t, LEVEL_WARNING, "", message);
}

/*
 * Answer that running pods are not ready while configs are missing, and fail at the progress
 * deadline. Kubernetes has no deadline for pods that run. A new process restarts the wait.
 */
static void hold_running_pods(struct op_tick *t, const char *names, struct answer *answer)
{
    int64_t *due_ms = &t->job->ask->configs_due_ms;

    if (*due_ms == 0)
        *due_ms = t->began_ms + (int64_t)t->spec->progress_deadline_s * 1000;
    answer->outcome = t->began_ms < *due_ms ? OUTCOME_RETRY : OUTCOME_FAILED;
    answer->ready_pods = PODS_SOME;
    answer->lack = LACK_HELD;
    strbuf_clear(&t->text);
    strbuf_addf(&t->text, "%s.%s cannot be promoted, because it lacks %s", t->spec->target_name,
                t->job->ns, names);
}

void missing_configs_answer(struct op_tick *t, const cJSON *pod_spec, struct answer *answer)
{
    const bool is_analysed = phase_facts[t->job->rollout->stored.phase] & F_ANALYSING;
    cJSON *configs = is_analysed ? read_configs(t, pod_spec) : NULL;
    const char *names = missing_names(t, configs);

    if (names == NULL || answer->no_pods) {
        if (configs != NULL)
            t->job->ask->configs_due_ms = 0;
        json_free(configs);
        return;
    }
    if (answer->outcome == OUTCOME_OK || answer->lack == LACK_GROWING)
        hold_running_pods(t, names, answer);
    else
        strbuf_addf(&t->text, " (it lacks %s)", names);
    /* A version that fails by its checks deserves no second try. */
    if (answer->outcome == OUTCOME_FAILED || t->status.failed_checks == 0) {
        json_free(t->keep->lacking);
        t->keep->lacking = build_copy(configs);
    }
    json_free(configs);
}

bool configs_have_only_appeared(struct op_tick *t)
{
    const cJSON *before = stored_configs(t->canary);
    struct strbuf unused = STRBUF_INIT;
    cJSON *now = NULL;
    struct requests r;
    bool only;

    requests_init(t, &r);
    only = workload_configs(&r.workload, &now, &unused) == 0;
    for (const cJSON *c = build_members(now); c != NULL; c = c->next) {
        const cJSON *was = json_get(before, c->string);

        only &= config_is_missing(was) || json_equal(was, c);
    }
    only &= missing_names(t, stored_configs(newest(t))) != NULL;
    json_free(now);
    strbuf_release(&unused);
    return only;
}
