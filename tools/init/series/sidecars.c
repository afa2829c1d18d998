#include "tools/init/series/sidecars.h"

#include "adapters/base/words.h"
#include "adapters/yaml/node.h"

/* Return the name of the container that has the Service's port, or else that of the first one. */
static const char *main_container(const struct app *app)
{
    const struct node *all = node_at(app->deployment->spec, "template", "spec", "containers", NULL);
    const char *wanted = or_default(app->target_port, app->port);

    /* Without a Service or a Canary, the port is only a guess. */
    for (size_t i = 0; (app->service || app->former) && i < node_length(all); i++) {
        const struct node *ports = node_get(node_item(all, i), "ports");

        for (size_t p = 0; p < node_length(ports); p++)
            if (text_is(text_of(node_item(ports, p), "name"), wanted) ||
                text_is(text_of(node_item(ports, p), "containerPort"), wanted))
                return text_of(node_item(all, i), "name");
    }
    return text_of(node_item(all, 0), "name");
}

/* Does each series name a container, and none the application's? */
static bool is_of_other_container(const struct app *app, const cJSON *series)
{
    const char *own = main_container(app);
    const cJSON *one;

    cJSON_ArrayForEach(one, series)
    {
        const char *container = or_default(prometheus_label(one, "container"),
                                           prometheus_label(one, "k8s_container_name"));

        if (!container || text_is(container, own))
            return false;
    }
    return cJSON_GetArraySize(series) > 0;
}

/* Are these the series of Open Policy Agent? Its metrics have usual names, but not its handlers. */
static bool is_of_policy_agent(const cJSON *series)
{
    static const char *const handlers[] = {"v0/data", "v1/data", NULL};
    const cJSON *one;
    bool has_decisions = false;

    cJSON_ArrayForEach(one, series)
    {
        const char *handler = prometheus_label(one, "handler");

        if (!handler || *handler == '/')
            return false;
        has_decisions = has_decisions || is_one_of(handler, handlers);
    }
    return has_decisions;
}

const char *other_source_of(const struct app *app, const char *name, const cJSON *series)
{
    if (strchr(name, ':'))
        return "a recording rule";
    return text_starts(name, "dapr_") || is_of_policy_agent(series) ||
                   is_of_other_container(app, series)
               ? "a sidecar"
               : NULL;
}
