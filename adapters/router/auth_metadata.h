/*
 * adapters/router/auth_metadata.h — annotations and labels that switch authentication on: Kong's
 * plugins and Istio's waypoints. A route that leads to other Services loses them.
 */
#ifndef COALMINE_ROUTER_AUTH_METADATA_H
#define COALMINE_ROUTER_AUTH_METADATA_H

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"

#define KONG_PLUGINS "konghq.com/plugins"

struct auth_key {
    const char *map; /* "annotations" or "labels" */
    const char *name;
};
/* Ends with a NULL name. */
extern const struct auth_key auth_keys[];

/* Does this annotation of a Service tell Kong how to call it? Plugins do not count. */
bool kong_is_backend_setting(const char *name);
/* Append the names in a value of KONG_PLUGINS to the list, unless it has them. */
void kong_plugins_add(cJSON *list, const char *value);
/* Append the plugin names in `list` to `out`, in the format of KONG_PLUGINS. */
void kong_plugins_print(const cJSON *list, struct strbuf *out);

/* The metadata of Service NAME-primary or NAME-canary. Each member may be NULL. */
struct backend_metadata {
    const cJSON *given;    /* by the Canary */
    const cJSON *existing; /* counts for the keys that are not given */
};

struct auth_comparison {
    const char *canary_name, *service_name;
    const cJSON *reach;    /* of the Canary: see reach.h */
    const cJSON *metadata; /* of the Service that routes led to before */
    struct backend_metadata primary, canary;
};

/*
 * Do requests lose a Kong plugin or an Istio waypoint of the original Service when they go to the
 * primary's or the canary's? If so, append the problem to `what` and the fix to `instead`.
 */
bool auth_metadata_is_lost(const struct auth_comparison *c, struct strbuf *what,
                           struct strbuf *instead);

#endif
