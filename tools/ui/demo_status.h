/*
 * tools/ui/demo_status.h — a simulated Canary as the operator would store it, in the faster time
 * of a demo.
 */
#ifndef COALMINE_UI_DEMO_STATUS_H
#define COALMINE_UI_DEMO_STATUS_H

#include "adapters/base/last_check.h"
#include "engine/engine.h"

/* The mapping from simulated time to the time since the demo began. */
struct demo_clock {
    int64_t epoch_ms;
    int64_t slower; /* how many times slower than the demo the rollout was */
};
int64_t demo_time_ms(const struct demo_clock *clock, int64_t at_ms);

/* A simulated Canary's state after a tick. Its texts must live as long as the demo. */
struct demo_state {
    struct demo_clock clock;
    struct status status;
    struct waiting waiting;
    struct release_memory memory;
    bool has_record;            /* and the last check; by its profile */
    int64_t began_ms;           /* of the release; 0 = there was none */
    const char *before, *after; /* the names of its versions; NULL = not known */
    bool config_changed, cancelled;
    const char *wait_name; /* or NULL */
    struct tick_news news;
    const char *values; /* JSON; NULL = the tick measured nothing */
};

/*
 * Build the demo's copy of the Canary `written`, with its analysis interval, step lengths and bake
 * time divided by `slower`. The caller frees it.
 */
cJSON *demo_object_build(const cJSON *written, const struct spec *spec, int64_t slower);
/* The next status of `canary`, in a demo that began at `start_ms`. The caller frees it. */
cJSON *demo_status_build(const cJSON *canary, const struct demo_state *state, int64_t start_ms,
                         int64_t now_ms);

#endif
