/* tools/client/command_check.h — can a command do anything now? Checked before it is sent. */
#ifndef COALMINE_CLIENT_COMMAND_CHECK_H
#define COALMINE_CLIENT_COMMAND_CHECK_H

#include <string.h>

#include "adapters/operator/operator.h"
#include "adapters/operator/target_version.h"

/* What all Canaries of one command share. */
struct command_context {
    struct kube_client *kube;
    struct arena *arena;
    struct command_order order;
    int32_t step;  /* the weight of the manual step that --revision names, or 0 */
    bool is_named; /* otherwise -l or --all has selected them, and command_guards.h applies */
};

enum command_outlook : uint8_t {
    COMMAND_FITS,
    COMMAND_MAY_FIT,   /* only if the operator finds a deploy or pause that the sender cannot see */
    COMMAND_POINTLESS, /* there is nothing to do */
    COMMAND_SPARED,    /* it gets the command only by name */
    COMMAND_REFUSED,
    COMMAND_BUSY, /* read the Canary again in a moment */
    COMMAND_MISSING,
    COMMAND_FAILED, /* a request has failed */
};

struct command_plan {
    enum command_outlook outlook;
    const char *why;    /* the command is not sent */
    const char *effect; /* of a promote, such as "skips 3 checks: 30% → 100%" */
    bool is_guess;      /* nothing shows that there is anything to do, so a refusal is no fault */
    /* The first check reads these, so that the command cannot hit a later deploy. */
    bool is_read;
    char release[RELEASE_NAME_SIZE];
    struct target_version target; /* only for promote and abort */
};

/*
 * Check whether the command can do anything to the Canary now, and update `plan`, which starts as
 * zeros. If `canary` is NULL because it cannot be read, the operator is left to decide.
 */
void command_check(const struct command_context *c, const cJSON *canary, struct command_plan *plan);

static inline bool command_is_to_send(enum command_outlook outlook)
{
    return outlook == COMMAND_FITS || outlook == COMMAND_MAY_FIT;
}

/* Check whether the command begins or ends a freeze. */
static inline bool command_is_freeze(const struct command_context *c)
{
    return !c->is_named &&
           (strcmp(c->order.command, "pause") == 0 || strcmp(c->order.command, "resume") == 0);
}

/* Check whether the operator may still have to notice a deploy that came before the command. */
static inline bool command_is_young(const struct command_context *c)
{
    constexpr int64_t notice_ms = 1500;
    const struct clock *clock = kube_client_clock(c->kube);

    return clock->wall_ms(clock->self) - c->order.now_ms < notice_ms;
}

#endif
