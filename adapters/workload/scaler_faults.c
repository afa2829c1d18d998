#include "adapters/workload/scaler_faults.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/workload/scaler_query.h"

#define REASON "ScalerMisled"

static const char *query_of(const cJSON *trigger)
{
    return json_text(json_get(trigger, "metadata"), "query");
}

static bool is_listed(const struct scaler_setup *s, const cJSON *trigger)
{
    return json_get(s->queries, json_text(trigger, "name")) != NULL;
}

/* Does the query name the target or its -canary Service? A name for the primary does not count. */
static bool selects_target(const struct scaler_setup *s, const char *query)
{
    for (const char *at = query; *s->target && (at = strstr(at, s->target)) != NULL; at++) {
        if (!starts_with(at + strlen(s->target), "-primary") &&
            scaler_query_names_workload(query, at, s->target, s->ns))
            return true;
    }
    return false;
}

bool scaler_misses_trigger(const struct scaler_setup *s, const cJSON *triggers)
{
    const cJSON *trigger;
    size_t matched = 0;
    bool keeps_target = false;

    cJSON_ArrayForEach(trigger, triggers)
    {
        if (is_listed(s, trigger))
            matched++;
        else
            keeps_target |= selects_target(s, query_of(trigger));
    }
    return keeps_target && matched < json_count(s->queries);
}

/* Return the length of the port at `text`. It is a number, or a pattern such as [0-9]+ or \d+. */
static size_t port_length(const char *text)
{
    static const char digits[] = "0123456789";

    return is_in_set(*text, "[\\") ? strspn(text, "0123456789[-]\\d+*") : strspn(text, digits);
}

/* Check whether `rest` ends Traefik's NS-NAME-PORT@kubernetescrd. An Ingress has @kubernetes. */
static bool ends_traefik_service(const char *rest)
{
    const size_t len = port_length(rest);

    return len > 0 && (starts_with(rest + len, "@kubernetescrd") || starts_with(rest + len, "@."));
}

/* Check whether `rest` ends Contour's NS_NAME_PORT. */
static bool ends_contour_cluster(const char *rest)
{
    size_t len = port_length(rest);

    if (starts_with(rest + len, ".*") || starts_with(rest + len, ".+"))
        len += 2;
    return len > 0 && is_in_set(rest[len], "\"'`|)$");
}

/* Does the query name a version's Service, as in web-primary or web-(primary|canary)? */
static bool names_version(const char *query, const char *apex)
{
    for (const char *at = query; *apex && (at = strstr(at, apex)) != NULL; at++) {
        const char *rest = at + strlen(apex);

        if (starts_with(rest, "-primary") || starts_with(rest, "-canary") ||
            starts_with(rest, "-("))
            return true;
    }
    return false;
}

/*
 * Check whether `query` selects the router's series of the apex Service, and of neither version.
 * If the namespace is unknown, any namespace counts.
 */
static bool selects_apex(const struct scaler_setup *s, const char *query)
{
    const bool is_traefik = is_same_text(s->provider, "traefik");
    const char joint = is_traefik ? '-' : '_';
    bool selects = false;
    char *start;

    /* Traefik's routers have names of the same form, and keep their requests. */
    if (is_traefik ? strstr(query, "router") != NULL : !is_same_text(s->provider, "contour"))
        return false;
    start = build_text("%s%c%s%c", s->ns, joint, s->apex, joint);
    for (const char *at = query; (at = strstr(at, start)) != NULL; at++) {
        const char *rest = at + strlen(start);

        selects |= at > query && !(*s->ns && is_name_char(at[-1])) &&
                   (is_traefik ? ends_traefik_service(rest) : ends_contour_cluster(rest));
    }
    free(start);
    return selects && !names_version(query, s->apex);
}

/* Does the primary keep a query for the series that Traefik or Contour has for the apex Service? */
static bool keeps_apex(const struct scaler_setup *s, const cJSON *triggers)
{
    const cJSON *trigger;

    cJSON_ArrayForEach(trigger, triggers)
    {
        if (!is_listed(s, trigger) && selects_apex(s, query_of(trigger)))
            return true;
    }
    return false;
}

bool scaler_has_idle_count(const cJSON *spec)
{
    return json_int(spec, "idleReplicaCount", -1) >= 0;
}

void scaler_find_losses(const struct scaler_setup *s, const cJSON *scaled, struct losses *found)
{
    const struct loss_object o = loss_object_of(scaled);
    const cJSON *spec = json_get(scaled, "spec");

    if (keeps_apex(s, json_get(spec, "triggers"))) {
        char *edit = build_text(APEX_QUERY_HINT_FORMAT, s->apex);

        losses_report(found,
                      &(struct loss_report){LOSS_ALERTS, REASON, "CM783", o, ".spec.triggers",
                                            .edit = edit},
                      "in ScaledObject %s.%s, " APEX_QUERY_TEXT, o.name, o.ns);
        free(edit);
    }
    if (scaler_has_idle_count(spec))
        losses_report(found,
                      &(struct loss_report){LOSS_ALERTS, REASON, "CM781", o,
                                            ".spec.idleReplicaCount",
                                            .edit = "use minReplicaCount alone",
                                            .hint = "remove it, and use minReplicaCount alone"},
                      "with the idleReplicaCount of ScaledObject %s.%s, " IDLE_COUNT_TEXT, o.name,
                      o.ns);
}

void scaler_find_losses_of_copy(const struct scaler_setup *s, const cJSON *copy,
                                struct losses *found)
{
    if (scaler_misses_trigger(s, json_at(copy, "spec", "triggers", NULL)))
        losses_add(found, LOSS_ALERTS, REASON,
                   "in ScaledObject %s.%s, " UNMATCHED_KEY_TEXT ": " UNMATCHED_KEY_HINT,
                   json_text(json_get(copy, "metadata"), "name"), s->ns);
}
