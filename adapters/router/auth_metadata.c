#include "adapters/router/auth_metadata.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/reach.h"

#define SEPARATORS ", \t\r\n"

const struct auth_key auth_keys[] = {{"annotations", KONG_PLUGINS},
                                     {"labels", "istio.io/use-waypoint"},
                                     {"labels", "istio.io/use-waypoint-namespace"},
                                     {"labels", "istio.io/ingress-use-waypoint"},
                                     {NULL, NULL}};

bool kong_is_backend_setting(const char *name)
{
    return (starts_with(name, "konghq.com/") && strcmp(name, KONG_PLUGINS) != 0) ||
           strcmp(name, "ingress.kubernetes.io/service-upstream") == 0;
}

void kong_plugins_add(cJSON *list, const char *value)
{
    for (value += strspn(value, SEPARATORS); *value != '\0'; value += strspn(value, SEPARATORS)) {
        const size_t len = strcspn(value, SEPARATORS);

        build_append_once(list, build_strf("%.*s", (int)len, value));
        value += len;
    }
}

void kong_plugins_print(const cJSON *list, struct strbuf *out)
{
    for (const cJSON *name = list ? list->child : NULL; name != NULL; name = name->next)
        strbuf_addf(out, "%s%s", name == list->child ? "" : ",", name->valuestring);
}

static const char *value_on(const struct backend_metadata *backend, const struct auth_key *key)
{
    return json_str_or(json_get(backend->given, key->map), key->name,
                       json_text(json_get(backend->existing, key->map), key->name));
}

/*
 * Is a Kong plugin in `had` missing from both the backend's plugins (`has`) and the Canary's route?
 * Kong runs a plugin whether the route or the backend names it.
 */
static bool lacks_plugin(const struct auth_comparison *c, const char *had, const char *has)
{
    cJSON *needed = build_list(NULL);
    cJSON *kept = build_list(NULL);
    const cJSON *plugin;
    bool lacks = false;

    kong_plugins_add(needed, had);
    kong_plugins_add(kept, has);
    cJSON_ArrayForEach(plugin, needed)
    {
        lacks |= !json_list_holds(kept, plugin->valuestring) &&
                 !json_list_holds(json_get(c->reach, "plugins"), plugin->valuestring);
    }
    json_free(needed);
    json_free(kept);
    return lacks;
}

static bool lacks(const struct auth_comparison *c, const struct backend_metadata *backend,
                  const struct auth_key *key)
{
    const char *had = json_text(json_get(c->metadata, key->map), key->name);
    const char *has = value_on(backend, key);

    /* Kong serves no other route of a Canary, so it still reads the user's Service. */
    if (strcmp(key->name, KONG_PLUGINS) == 0)
        return *had != '\0' && reach_is_at_gateway(c->reach) && lacks_plugin(c, had, has);
    return *had != '\0' && strcmp(had, "none") != 0 && strcmp(had, "false") != 0 &&
           strcmp(had, has) != 0;
}

bool auth_metadata_is_lost(const struct auth_comparison *c, struct strbuf *what,
                           struct strbuf *instead)
{
    size_t count = 0;

    for (const struct auth_key *key = auth_keys; key->name != NULL; key++) {
        if (!lacks(c, &c->primary, key) && !lacks(c, &c->canary, key))
            continue;
        if (count++ == 0)
            strbuf_addf(what, "Service %s has", c->service_name);
        strbuf_addf(what, "%s the %s %s=%.200s", count > 1 ? " and" : "",
                    strcmp(key->map, "labels") == 0 ? "label" : "annotation", key->name,
                    json_text(json_get(c->metadata, key->map), key->name));
    }
    if (count == 0)
        return false;
    strbuf_addf(what,
                ", but Canary %s routes to %s-primary and %s-canary, so requests may skip "
                "authentication",
                c->canary_name, c->service_name, c->service_name);
    strbuf_addf(instead, "repeat %s in spec.service.primary and spec.service.canary",
                count > 1 ? "them" : "it");
    return true;
}
