/* Names the ConfigMaps and Secrets that the version under analysis needs, and that do not exist. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"

static const cJSON *stored_configs(const cJSON *canary)
{
    return json_at(canary, "status", "trackedConfigs", NULL);
}

/* "Secret db and ConfigMap flags", or NULL if none is missing. */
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

void missing_configs_tell(struct op_tick *t)
{
    const char *names = missing_names(t, stored_configs(newest(t))), *message;

    if (names == NULL)
        return;
    message = arena_printf(t->arena,
                           "%s.%s lacks %s. The release goes on when its pods can start, and "
                           "otherwise fails at its progress deadline",
                           t->spec->target_name, t->job->ns, names);
    if (message != NULL)
        tell_event(t, LEVEL_WARNING, "", message);
}

static void explain(struct op_tick *t, const cJSON *configs)
{
    const char *names = missing_names(t, configs);

    if (names != NULL)
        strbuf_addf(&t->text, " (it lacks %s)", names);
}

void missing_configs_explain(struct op_tick *t)
{
    explain(t, stored_configs(newest(t)));
}

void missing_configs_explain_pods(struct op_tick *t, const cJSON *pod_spec)
{
    struct requests r;
    cJSON *configs;

    if (read_has_failed(t))
        return;
    requests_init(t, &r);
    configs = configs_of_pods(&r.workload, pod_spec);
    strbuf_clear(&t->reads.failed); /* an explanation must not hold the deadline up */
    explain(t, configs);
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
