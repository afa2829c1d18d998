/* tools/status/canary_events.h — the Events of one Canary, out of the watch that brings those of
 * all. */
#ifndef COALMINE_STATUS_CANARY_EVENTS_H
#define COALMINE_STATUS_CANARY_EVENTS_H

#include "adapters/base/arena.h"
#include "adapters/kube/cache.h"
#include "engine/spec.h"

struct canary_event {
    int64_t at_ms, first_ms;
    int64_t count; /* told so often since first_ms */
    bool warning;
    const char *reason, *message;
    const char *values;  /* what was measured then: JSON, numbers by metric; NULL = nobody said */
    const char *version; /* orders Events of one second */
    int64_t own_bytes;   /* see EVENT_OWN_BYTES; -1 = its operator has not recorded that */
};
struct canary_events {
    struct canary_event *items; /* oldest first */
    size_t count;
};

/*
 * Check whether the Event is about something other than the release's progress, such as a person's
 * command or a lost alert.
 */
bool canary_event_is_aside(const struct canary_event *event);
/*
 * Read one Canary's Events from the cache, oldest first. Texts are copied into the arena. `uid`
 * excludes the Events of an earlier Canary with the same name.
 */
struct canary_events canary_events_read(struct kube_cache *events, struct arena *arena,
                                        const char *ns, const char *name, const char *uid);
/* Insert an Event into the list, in time order. */
void canary_events_add(struct canary_events *events, struct arena *arena,
                       const struct canary_event *one);
/*
 * Remove unused fields from an Event before it is cached, as the callback kube_cache_options.keep.
 * Always returns true, so that every Event is kept.
 */
bool canary_events_trim(void *ctx, cJSON *event);
/*
 * Return the length of the Canary's name within an Event's name, which is the part before the last
 * dot.
 */
size_t canary_events_name_length(const char *event_name);
/* Is this message, to its last byte, the operator's error for a target that does not exist? */
bool says_target_is_missing(const struct spec *spec, const char *message);

#endif
