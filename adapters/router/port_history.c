#include "adapters/router/port_history.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/router/pod_ports.h"

#define ENTRIES_MAX 12 /* a Deployment keeps ten revisions by default */

/* Return the earlier targetPorts of one port of the Service, or NULL. The caller frees the list. */
static cJSON *entries_of(const cJSON *service, int64_t port)
{
    const char *text =
        json_str(json_at(service, "metadata", "annotations", NULL), PORT_HISTORY_ANNOTATION);
    cJSON *history, *entries;
    char *key;

    if (text == NULL)
        return NULL;
    history = json_parse(text, strlen(text), NULL);
    key = build_text("%lld", (long long)port);
    entries = cJSON_IsArray(json_get(history, key)) ? build_copy(json_get(history, key)) : NULL;
    free(key);
    json_free(history);
    return entries;
}

static const cJSON *target_in(const cJSON *ports, int64_t port)
{
    const cJSON *p;

    cJSON_ArrayForEach(p, ports)
    {
        if (json_int(p, "port", 0) == port)
            return json_get(p, "targetPort");
    }
    return NULL;
}

/*
 * Return a list of `target` and then the other `entries`, at most ENTRIES_MAX in all. Takes
 * ownership of `entries`, which may be NULL.
 */
static cJSON *put_first(cJSON *entries, const cJSON *target)
{
    cJSON *list = build_list(build_copy(target), NULL);
    const cJSON *e;

    cJSON_ArrayForEach(e, entries)
    {
        if (!json_equal(e, target) && json_count(list) < ENTRIES_MAX)
            build_append(list, build_copy(e));
    }
    json_free(entries);
    return list;
}

static bool lead_alike(const cJSON *pod_spec, const cJSON *a, const cJSON *b)
{
    const cJSON *port = pod_port_find(pod_spec, a);

    return port != NULL && port == pod_port_find(pod_spec, b);
}

cJSON *port_history_next(const cJSON *service, const cJSON *ports, const cJSON *pod_spec)
{
    cJSON *history = NULL;
    const cJSON *p;

    cJSON_ArrayForEach(p, ports)
    {
        const int64_t port = json_int(p, "port", 0);
        const cJSON *had = target_in(json_at(service, "spec", "ports", NULL), port);
        const cJSON *now = target_in(ports, port);
        cJSON *entries = now ? entries_of(service, port) : NULL;
        char *key;

        if (had && now && !json_equal(had, now))
            entries = put_first(entries, had);
        if (entries == NULL)
            continue;
        if (!lead_alike(pod_spec, entries->child, now))
            entries = put_first(entries, now);
        if (history == NULL)
            history = build_object(NULL);
        key = build_text("%lld", (long long)port);
        build_set(history, key, entries);
        free(key);
    }
    return history;
}

cJSON *port_history_find(const cJSON *service, int64_t port, const cJSON *pod_spec,
                         bool *ret_fits_both)
{
    const cJSON *had = target_in(json_at(service, "spec", "ports", NULL), port);
    cJSON *entries = entries_of(service, port), *found = NULL;
    const cJSON *first = entries ? entries->child : NULL, *e = first;
    bool is_swapped;

    while (e != NULL && !pod_port_find(pod_spec, e))
        e = e->next;
    /* These pods have the present number too, but for another purpose. */
    is_swapped = e == first && cJSON_IsString(e) && !lead_alike(pod_spec, e, had);
    if (e != NULL && (is_swapped || !pod_port_find(pod_spec, had))) {
        found = build_copy(e);
        *ret_fits_both = e == first;
    }
    json_free(entries);
    return found;
}

bool port_history_is_needed(const cJSON *service, const cJSON *pod_spec)
{
    const cJSON *ports = json_at(service, "spec", "ports", NULL), *p;
    bool is_needed = false, unused;

    cJSON_ArrayForEach(p, ports)
    {
        cJSON *earlier = port_history_find(service, json_int(p, "port", 0), pod_spec, &unused);

        is_needed |= earlier != NULL;
        json_free(earlier);
    }
    return is_needed;
}
