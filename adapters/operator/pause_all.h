/* adapters/operator/pause_all.h — pause every Canary at once, and resume the same ones. */
#ifndef COALMINE_OPERATOR_PAUSE_ALL_H
#define COALMINE_OPERATOR_PAUSE_ALL_H

#include "adapters/operator/operator.h"

/* Marks a Canary that was paused with all others. Only approve and abort leave the mark. */
#define PAUSED_WITH_ALL "pause.coalmine.dev/all"

static inline bool has_freeze_mark(const cJSON *canary)
{
    return json_at(canary, "metadata", "annotations", PAUSED_WITH_ALL, nullptr) != nullptr;
}

enum pause_result {
    PAUSE_SENT,
    PAUSE_NEEDLESS, /* the Canary is already in that state, or gone */
    PAUSE_KEPT,     /* not resumed, because someone has paused it by name */
    PAUSE_FAILED,
};

struct pause_all {
    struct tasks *tasks; /* the caller's task scheduler; NULL = one request at a time */
    struct kube_client *kube;
    const char *ns;             /* NULL = all namespaces */
    struct command_order order; /* "pause" or "resume" */
    /* Called for each Canary at the end, in the server's order. PAUSE_FAILED comes with `error`. */
    void (*on_result)(void *ctx, const char *ns, const char *name, enum pause_result result,
                      const char *error);
    void *ctx;
};

/*
 * Send pause or resume to every Canary. Returns 0, or -Exxx with reterr if the Canaries could not
 * all be listed.
 */
int pause_all_run(const struct pause_all *p, struct kube_error *reterr);

/* The merge patch that gives a Canary this command. `release` may be "". `replaces` is the hash of
 * a command that it overwrites, or 0. */
cJSON *command_patch(const struct command_order *order, const char *release, uint32_t replaces);

#endif
