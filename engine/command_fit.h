/*
 * engine/command_fit.h — which release a command means, and when the engine may have the command.
 *
 * The engine obeys for the release that the status names. A command may mean a deploy that the
 * status does not name yet, and must never hit a deploy that came after it. So the operator and the
 * simulator keep each command until command_fit() lets them pass it to rollout_command().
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
    /* How long ago `shown` replaced a release before its promotion; MS_NEVER if it did not. */
    ms_t replaced_ago_ms;
    bool is_unseen;  /* `shown` replaced another version at a gate less than UNSEEN_MS ago */
    bool is_pending; /* at rest, the target has a version whose release is still to begin */
    bool has_read_target;
    struct release_id target;
    bool is_revert; /* during a promotion of configs alone: the old ones are back */
};

enum command_fit {
    FIT_NOW,   /* the engine obeys or refuses it */
    FIT_LATER, /* it means a deploy whose release has not begun; ask again after each tick */
    FIT_NEVER, /* it would hit another release than it means; see rollout_refuse() */
    /* Read the target, and ask again. An abort of the running release never waits for that read. */
    FIT_NEEDS_TARGET
};

struct command_decision {
    enum command_fit fit;
    struct release_id meant; /* keep it for the next call, if the command has named no release */
    /* With FIT_LATER, a tick has to end or replace the running release first. */
    enum command meanwhile; /* for the engine: COMMAND_RESUME or COMMAND_NONE */
    bool ticks_now;         /* that tick does not wait for its interval */
};

struct command_decision command_fit(const struct spec *s, const struct command_facts *f,
                                    enum command command, struct release_id meant);

/* These commands count only for the very revision that the person saw, with its configs. */
bool command_lets_release_go_on(enum command command);
/*
 * Has a deploy replaced a running release so lately that the sender of a new promote may still mean
 * the old one? Then the promote is refused unless it names its revision.
 */
bool promote_is_ambiguous(const struct command_facts *f);
/*
 * The engine has finished an abort. FIT_LATER if that has ended only the release before the deploy
 * that the abort means, and FIT_NEVER if nothing is left to do.
 */
enum command_fit abort_fit_again(const struct spec *s, const struct command_facts *f,
                                 struct release_id meant);

#endif
