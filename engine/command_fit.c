/* Decides which release a command means. docs/reference/commands.md has the rules as a table. */
#include "engine/command_fit.h"

#include "engine/facts.h"
#include "engine/hurry.h"

#define JUST_REPLACED_MS 30000

bool release_id_fits(struct release_id meant, struct release_id release)
{
    if (meant.target == 0 || release.target == 0)
        return true;
    return meant.target == release.target &&
           (meant.configs == 0 || meant.configs == release.configs);
}

bool command_lets_release_go_on(enum command command)
{
    return command == COMMAND_PROMOTE || command == COMMAND_APPROVE;
}

static bool phase_has(const struct command_facts *f, uint32_t facts)
{
    return phase_facts[f->status.phase] & facts;
}

static struct release_id with_any_configs(revision_t target)
{
    return (struct release_id){.target = target};
}

/* Edited configs block no abort or retry. */
static struct release_id scope_of(enum command command, struct release_id meant)
{
    return command_lets_release_go_on(command) ? meant : with_any_configs(meant.target);
}

static bool means_next_deploy(const struct command_facts *f, struct release_id meant)
{
    return f->target.target != 0 && release_id_fits(meant, f->target) &&
           !release_id_fits(meant, f->shown);
}

/* If a promotion changes only configs, the old template does not show that it is reverted. */
static bool undoes_promotion(const struct spec *s, const struct command_facts *f)
{
    if (f->status.applied == f->status.promoted && f->target.target != 0 && spec_hurries(s))
        return f->is_revert;
    return release_id_fits(with_any_configs(f->status.promoted), f->target);
}

/* An abort must not stop the revert that undoes this promotion. Only a promote ends a pause. */
static enum command_fit fit_in_promotion(const struct spec *s, const struct command_facts *f,
                                         enum command command, struct release_id meant)
{
    const bool passes_pause = command == COMMAND_PROMOTE && spec_has_shortcuts(s);
    const bool is_halted = s->suspend || (f->memory.paused && !passes_pause);

    if (command == COMMAND_APPROVE || release_id_fits(meant, f->shown) || is_halted)
        return FIT_NOW; /* the engine refuses it */
    if (!f->has_read_target)
        return FIT_NEEDS_TARGET;
    if (!release_id_fits(scope_of(command, meant), f->target))
        return FIT_NEVER;
    return command == COMMAND_ABORT && undoes_promotion(s, f) ? FIT_NOW : FIT_LATER;
}

static enum command_fit fit_before_promotion(const struct spec *s, const struct command_facts *f,
                                             enum command command, struct release_id scope)
{
    const bool has_started = phase_has(f, F_ANALYSING);

    if (has_started && means_next_deploy(f, scope) && command != COMMAND_APPROVE)
        return command == COMMAND_ABORT || s->suspend ? FIT_NOW : FIT_LATER;
    if (!release_id_fits(scope, f->target) || (has_started && !release_id_fits(scope, f->shown)))
        return FIT_NEVER;
    if (command == COMMAND_PROMOTE && phase_has(f, F_WAITING) && f->is_unseen)
        return FIT_NEVER;
    return FIT_NOW;
}

/*
 * A retry needs the failed version in the target. In a group it also releases a newer version
 * without the other members. Once a retry is announced, only a revert stops it.
 */
static enum command_fit fit_retry(const struct spec *s, const struct command_facts *f)
{
    const bool takes_newer = s->group != NULL || f->memory.retrying;

    if (!phase_has(f, F_FAILED) || !deviates(s, KEEP_WORD))
        return FIT_NOW;
    if (!f->has_read_target)
        return FIT_NEEDS_TARGET;
    if (f->is_revert)
        return FIT_NEVER;
    return takes_newer || release_id_fits(with_any_configs(f->shown.target), f->target) ? FIT_NOW
                                                                                        : FIT_NEVER;
}

static enum command_fit fit_and_bind(const struct spec *s, const struct command_facts *f,
                                     enum command command, struct release_id *meant)
{
    struct release_id scope = scope_of(command, *meant);
    const bool is_named = meant->target != 0;
    const bool fits_shown = release_id_fits(scope, f->shown);
    const bool is_running = phase_has(f, F_WAITING | F_ANALYSING);

    if (command == COMMAND_PAUSE || command == COMMAND_RESUME)
        return FIT_NOW; /* they apply to the Canary, whatever it releases */
    if (command == COMMAND_RETRY)
        return phase_has(f, F_FAILED) && !fits_shown ? FIT_NEVER : fit_retry(s, f);
    if (phase_has(f, F_PROMOTING | F_FINALISING))
        return fit_in_promotion(s, f, command, *meant);
    if (command == COMMAND_ABORT && fits_shown && (phase_has(f, F_ANALYSING) || !is_named))
        return FIT_NOW;
    if (!is_running && !phase_is_at_rest(f->status.phase))
        return FIT_NOW; /* the engine refuses it */
    if (!f->has_read_target)
        return FIT_NEEDS_TARGET;
    if (!is_named) /* it means the running release, or at rest the deploy that came with it */
        scope = *meant = is_running && f->shown.target != 0 ? f->shown : f->target;
    return fit_before_promotion(s, f, command, scope);
}

struct command_decision command_fit(const struct spec *s, const struct command_facts *f,
                                    enum command command, struct release_id meant)
{
    struct command_decision d = {.meant = meant};

    d.fit = fit_and_bind(s, f, command, &d.meant);
    d.ticks_now = d.fit == FIT_LATER && command == COMMAND_PROMOTE;
    if (d.ticks_now && f->memory.paused && phase_has(f, F_PROMOTING | F_FINALISING))
        d.meanwhile = COMMAND_RESUME;
    return d;
}

/* The engine refuses a command as soon as it has loaded the status. */
bool command_cancels_webhook(const struct rollout *r, const struct ask *ask)
{
    return (r->command == COMMAND_ABORT || r->command == COMMAND_PROMOTE) && ask->kind != ASK_LOAD;
}

/* Nobody can mean to promote a release that is rolled back, or promoted already. */
bool promote_is_ambiguous(const struct command_facts *f)
{
    if (!phase_has(f, F_WAITING | F_ANALYSING) || f->memory.rolling_back)
        return false;
    return !release_id_fits(f->target, f->shown) || f->replaced_ago_ms < JUST_REPLACED_MS;
}

enum command_fit abort_fit_again(const struct spec *s, const struct command_facts *f,
                                 struct release_id meant)
{
    /* Edited configs start no release of an aborted version, so the abort cannot wait for one. */
    const bool ignores_configs = deviates(s, KEEP_WORD) && f->status.applied != f->status.promoted;
    const struct release_id scope = ignores_configs ? with_any_configs(meant.target) : meant;

    if (!phase_has(f, F_FAILED) || release_id_fits(scope, f->shown) || !f->is_pending)
        return FIT_NEVER;
    if (!f->has_read_target)
        return FIT_NEEDS_TARGET;
    return means_next_deploy(f, meant) ? FIT_LATER : FIT_NEVER;
}
