/*
 * tools/ui/demo.h — scenarios as rollouts that are under way now: what was simulated is told as
 * a cluster tells it, minutes in seconds, and begins anew when all have ended. For those who have
 * no cluster at hand.
 */
#ifndef COALMINE_UI_DEMO_H
#define COALMINE_UI_DEMO_H

#include "adapters/http/loop.h"
#include "adapters/kube/cache.h"
#include "tools/scenario/scenario.h"

struct demo;
/* Create an empty demo. Returns NULL when memory is out. */
struct demo *demo_new(struct loop *l);
/* Free the demo, whose task must have ended. `t` may be NULL. */
void demo_free(struct demo *t);
/*
 * Simulate the first run of a scenario, and add it to the demo. A single Canary is named after the
 * file. Several keep their names, in a namespace named after the file. Returns 0 or -ENOMEM.
 */
int demo_add(struct demo *t, const struct scenario *s);
/* Spawn the task that replays the demo. It calls `on_change` for each Canary that changes. */
void demo_start(struct demo *t, void (*on_change)(void *ctx, const char *ns, const char *name),
                void *ctx);
void demo_stop(struct demo *t);

/*
 * Return the demo's cache of Canaries (demo_canaries) or of Events (demo_events). The caches stand
 * in for a cluster's watches.
 */
struct kube_cache *demo_canaries(const struct demo *t);
struct kube_cache *demo_events(const struct demo *t);

#endif
