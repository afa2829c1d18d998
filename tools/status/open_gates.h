/*
 * tools/status/open_gates.h — which gates are open for every release.
 *
 * Only a load tester knows that. Each is asked once a minute for all of its Canaries (/gate/list),
 * and all of them together get at most OPEN_GATES_ASKS_MAX requests a minute. A gate counts as open
 * only if the last answer of its load tester named it.
 */
#ifndef COALMINE_STATUS_OPEN_GATES_H
#define COALMINE_STATUS_OPEN_GATES_H

#include "adapters/kube/client.h"
#include "adapters/http/task.h"
#include "engine/spec.h"

#define OPEN_GATES_ASKS_MAX 200
#define OPEN_GATES_WAIT_MS 2000 /* how long an answer for a person may wait for load testers */

/* How to reach the load testers, and whom to tell of changes. All members are borrowed. */
struct open_gates_options {
    struct tasks *tasks;
    struct kube_client *kube; /* load testers are asked through the API server's proxy ... */
    struct http_client *web;  /* ... or at the URL of their webhook, if this is not NULL */
    /* A gate of this Canary was opened or closed. It must not wait. */
    void (*on_change)(void *ctx, const char *ns, const char *name, size_t name_len);
    void *ctx;
};

struct arena;
struct open_gates;
/* Create a tracker of open gates. Returns NULL when memory is out. */
struct open_gates *open_gates_new(const struct open_gates_options *options);
/*
 * Cancel the running requests to load testers, and make no more. `g` may be NULL in all functions
 * of this file.
 */
void open_gates_stop(struct open_gates *g);
/* Free the tracker, whose tasks must have ended. */
void open_gates_free(struct open_gates *g);

/*
 * Check whether `hook` is a gate that is open for the Canary ns/name, according to its load
 * tester's last answer. A new load tester is added to those that are polled. Never waits.
 */
bool open_gates_has(struct open_gates *g, struct arena *arena, const struct hook_spec *hook,
                    const char *ns, const char *name);
/*
 * Make this gate's load tester the next to be asked, because somebody has just opened or closed the
 * gate.
 */
void open_gates_doubt(struct open_gates *g, struct arena *arena, const struct hook_spec *hook);
/*
 * Ask each load tester that is due for a refresh which of its gates are open. Wait at most
 * `wait_ms` for the answers.
 */
void open_gates_ask(struct open_gates *g, int64_t wait_ms);
/* Count the load testers whose first request has not yet ended with an answer or an error. */
size_t open_gates_unheard(const struct open_gates *g);

#endif
