#include "adapters/router/reach_istio.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/reach_cover.h"

#define IF_INTENDED "if you intend that, add the Service's name to spec.service.hosts"

static bool has_mesh(const cJSON *route_or_rule)
{
    return json_list_holds(json_get(route_or_rule, "parents"), "mesh");
}

static bool has_host(const cJSON *reach, const char *service, const char *ns)
{
    char *full_name = build_text("%s.%s.svc.cluster.local", service, ns);
    const cJSON *host;
    bool names_service = false;

    cJSON_ArrayForEach(host, json_get(reach, "hosts"))
    {
        names_service |= host_covers(host->valuestring, full_name);
    }
    free(full_name);
    return names_service;
}

bool reach_serves_sidecars(const cJSON *reach, const char *service, const char *ns)
{
    return has_host(reach, service, ns) && has_mesh(reach);
}

/* Does the rule take all requests of a port? */
static bool is_catch_all(const cJSON *rule)
{
    const cJSON *conditions = json_get(rule, "conditions");
    const bool asks_only_for_port = json_count(conditions) == 1 && json_get(conditions, "port");

    return rule_has_all_paths(rule) && (json_is_empty(conditions) || asks_only_for_port);
}

bool reach_limits_sidecars(const cJSON *own, const char *service)
{
    const bool has_only_other_hosts = !json_is_empty(json_get(own, "hosts")) &&
                                      !reach_serves_sidecars(own, service, json_text(own, "ns"));
    const cJSON *rule;
    bool has_rule = false; /* without any rule for the mesh, a sidecar ignores the route */
    bool has_catch_all = false;

    if (!has_mesh(own) || !has_only_other_hosts)
        return false;
    cJSON_ArrayForEach(rule, json_get(own, "rules"))
    {
        if (is_same_text(json_text(rule, "form"), "tcp"))
            return false;
        if (json_get(rule, "parents") == NULL || has_mesh(rule)) {
            has_rule = true;
            has_catch_all |= is_catch_all(rule);
        }
    }
    return has_rule && (!has_catch_all || json_bool(own, "rewrites", false));
}

bool reach_keeps_hosts(const cJSON *own, const cJSON *found, const char *service)
{
    return !json_is_empty(json_get(found, "hosts")) &&
           !has_host(found, service, json_text(found, "ns")) && reach_limits_sidecars(own, service);
}

const char *reach_sidecars_hint(const cJSON *own)
{
    if (json_count(json_get(own, "parents")) > 1)
        return "remove `mesh` from the gateways of both your route and the Canary; " IF_INTENDED;
    return "use replica-based steps, which leave your route alone; " IF_INTENDED;
}
