#include "tools/status/canary_events.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/kube/events.h"
#include "adapters/manifest/targets.h"
#include "adapters/operator/stored.h"
#include "engine/num.h"

bool canary_events_trim(void *ctx, cJSON *event)
{
    static const char *const needless[] = {
        "source", "reportingComponent", "reportingInstance", "eventTime", "apiVersion", "kind",
    };
    cJSON *metadata = json_get(event, "metadata");

    (void)ctx;
    for (size_t i = 0; i < sizeof needless / sizeof *needless; i++)
        json_remove(event, needless[i]);
    json_remove(metadata, "managedFields");
    json_remove(metadata, "creationTimestamp");
    return true;
}

bool canary_event_is_aside(const struct canary_event *event)
{
    return strcmp(event->reason, "Command") == 0 || strcmp(event->reason, "Alert") == 0 ||
           strcmp(event->reason, "Revert") == 0 || strcmp(event->reason, HELD_TYPE) == 0 ||
           strcmp(event->reason, NOT_ARRIVED_REASON) == 0 ||
           strcmp(event->reason, NOT_RESTARTED_REASON) == 0 ||
           strcmp(event->reason, OLD_PODS_REASON) == 0 ||
           strcmp(event->reason, PRIMARY_CHANGED_TYPE) == 0;
}

size_t canary_events_name_length(const char *event_name)
{
    const char *dot = strrchr(event_name, '.');

    return dot ? (size_t)(dot - event_name) : strlen(event_name);
}

/* ---- reading one ---- */

static struct canary_event read_one(struct arena *arena, const cJSON *event)
{
    const cJSON *metadata = json_get(event, "metadata");
    const char *values = json_str(json_get(metadata, "annotations"), EVENT_VALUES);
    struct canary_event t = {.at_ms = json_time(event, "lastTimestamp"),
                             .first_ms = json_time(event, "firstTimestamp"),
                             .count = json_int(event, "count", 1),
                             .warning = strcmp(json_text(event, "type"), "Warning") == 0,
                             .reason = arena_strdup(arena, json_text(event, "reason")),
                             .message = arena_strdup(arena, json_text(event, "message")),
                             .values = values ? arena_strdup(arena, values) : NULL,
                             .version =
                                 arena_strdup(arena, json_text(metadata, "resourceVersion"))};
    const char *own = json_text(json_get(metadata, "annotations"), EVENT_OWN_BYTES);

    if (!num_parse_int(own, strlen(own), &t.own_bytes))
        t.own_bytes = -1;
    return t;
}

static int in_order(const void *left, const void *right)
{
    const struct canary_event *a = left, *b = right;

    if (a->at_ms != b->at_ms)
        return a->at_ms < b->at_ms ? -1 : 1;
    return kube_version_compare(a->version, b->version);
}

struct canary_events canary_events_read(struct kube_cache *events, struct arena *arena,
                                        const char *ns, const char *name, const char *uid)
{
    const char *prefix = arena_printf(arena, "%s.", name);
    struct canary_events found = {0};
    size_t first, end;

    if (!events || !prefix)
        return found;
    first = end = kube_cache_place(events, ns, prefix);
    while (end < kube_cache_count(events) && strcmp(kube_cache_at(events, end)->ns, ns) == 0 &&
           strncmp(kube_cache_at(events, end)->name, prefix, strlen(prefix)) == 0)
        end++;
    found.items = arena_alloc(arena, (end - first + 1) * sizeof *found.items);
    for (size_t i = first; found.items && i < end; i++) {
        const cJSON *event = kube_cache_look(events, kube_cache_at(events, i));
        const cJSON *object = json_get(event, "involvedObject");

        if (event && strcmp(json_text(object, "name"), name) == 0 &&
            strcmp(json_text(object, "uid"), uid) == 0)
            found.items[found.count++] = read_one(arena, event);
    }
    if (arena_failed(arena))
        return (struct canary_events){0};
    if (found.count > 1)
        qsort(found.items, found.count, sizeof *found.items, in_order);
    return found;
}

void canary_events_add(struct canary_events *events, struct arena *arena,
                       const struct canary_event *one)
{
    struct canary_event *items = arena_alloc(arena, (events->count + 1) * sizeof *items);
    size_t place = events->count;

    if (!items)
        return;
    while (place > 0 && events->items[place - 1].at_ms > one->at_ms)
        place--;
    for (size_t i = 0; i < events->count; i++)
        items[i + (i >= place)] = events->items[i];
    items[place] = *one;
    events->items = items;
    events->count++;
}

bool says_target_is_missing(const struct spec *spec, const char *message)
{
    const struct target_traits *kind = target_traits(spec->target_kind);
    const char *group = kind->resource->group;
    struct strbuf error = STRBUF_INIT;
    bool is_same;

    strbuf_addf(&error, "%s %s.%s get query error: %s%s%s \"%s\" not found", kind->noun,
                spec->target_name, spec->ns, kind->resource->plural, *group ? "." : "", group,
                spec->target_name);
    is_same = strcmp(event_text_without_prefix(message), strbuf_str(&error)) == 0;
    strbuf_release(&error);
    return is_same;
}
