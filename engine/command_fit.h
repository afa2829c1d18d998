/*
 * engine/command_fit.h — which release a command is meant for, and when to pass it to the engine.
 *
 * The engine applies a command to the release in the status. But the command may be meant for a
 * deploy that the status does not show yet, and it must never affect a later deploy. So the
 * operator and the simulator keep each command until command_fit() lets them call
 * rollout_command().
 */
#ifndef COALMINE_ENGINE_COMMAND_FIT_H
#define COALMINE_ENGINE_COMMAND_FIT_H

#include "engine/engine.h"

/* A pod template and its configs. A target of 0 is unknown, and fits every release. */
struct release_id {
    revision_t target, configs;
};

static inline bool release_id_equal(struct release_id a, struct release_id b)
{
    return a.target == b.target && a.configs == b.configs;
}

/* Is `meant` this release? If it has no configs, it fits any configs. */
bool release_id_fits(struct release_id meant, struct release_id release);

/* What a driver knows about a Canary. */
struct command_facts {
    struct status status;
    struct release_memory memory;
    struct release_id shown; /* the release that the status names, or that waits at a gate */
    /* How long ago `shown` replaced a release that was not yet promoted; MS_NEVER if it did not. */
    ms_t replaced_ago_ms;
    bool is_unseen;  /* `shown` replaced another version at a gate less than UNSEEN_MS ago */
    bool is_pending; /* at rest, the target has a version whose release is still to begin */
    bool has_read_target;
    struct release_id target;
    /* In phase Failed, or during a promotion of configs alone: the whole old version is back. */
    bool is_revert;
};

enum command_fit {
    FIT_NOW,   /* the engine obeys or refuses it */
    FIT_LATER, /* its deploy has no release yet; ask again after each tick */
    FIT_NEVER, /* it would affect the wrong release; see rollout_refuse() */
    /* Read the target, and ask again. An abort of the running release never waits for that read. */
    FIT_NEEDS_TARGET
};

struct command_decision {
    enum command_fit fit;
    struct release_id meant; /* the command's release; pass it to the next call */
    /* With FIT_LATER, a tick has to end or replace the running release first. */
    enum command meanwhile; /* pass it to the engine now: COMMAND_RESUME or COMMAND_NONE */
    bool ticks_now;         /* that tick does not wait for its interval */
};

struct command_decision command_fit(const struct spec *s, const struct command_facts *f,
                                    enum command command, struct release_id meant);

/*
 * True for promote and approve. They apply only to the exact template and configs that the person
 * saw.
 */
bool command_lets_release_go_on(enum command command);
/*
 * Has the engine accepted an abort or a promote by the time of this ask? The driver then cancels a
 * webhook that an earlier tick has left running.
 */
bool command_cancels_webhook(const struct rollout *r, const struct ask *ask);
/*
 * Has a deploy replaced a running release so recently that the sender of a new promote may still
 * mean the old one? Then the promote is refused unless it names its revision.
 */
bool promote_is_ambiguous(const struct command_facts *f);
/*
 * Call this after the engine has finished an abort. Returns FIT_LATER if the abort is meant for a
 * newer deploy and has only ended the release before it, and FIT_NEVER if nothing is left to do.
 */
enum command_fit abort_fit_again(const struct spec *s, const struct command_facts *f,
                                 struct release_id meant);

#endif
