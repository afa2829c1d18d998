/*
 * A scenario's commands, sent as the CLI sends them without --revision. The simulator keeps each
 * one until engine/command_fit.h lets the engine have it, as the operator does.
 */
#include "engine/facts.h"
#include "sim/run_parts.h"

/* ---- the facts ---- */

static struct release_id target_of(const struct world *w)
{
    return (struct release_id){w->target, w->spec->tracks_configs ? w->configs : w->stored.configs};
}

/* The operator reads this from the condition InSync, which comes with the release record. */
static bool is_pending(const struct world *w)
{
    const struct release_id production = {w->stored.promoted, w->primary_configs};

    return deviates(w->spec, RELEASE_RECORD) &&
           (!release_id_equal(target_of(w), production) || primary_may_differ(&w->memory));
}

static bool is_revert(struct world *w)
{
    if (w->stored.phase != PHASE_FAILED)
        return world_hurry_facts(w).is_revert;
    if (primary_may_differ(&w->memory) || w->stored.stage == RELEASE_PROMOTION_LATE)
        return false;
    return w->target == w->stored.promoted &&
           (!w->spec->tracks_configs || w->configs == w->primary_configs);
}

static struct command_facts facts_of(const struct sim *s, struct actor *a)
{
    const struct commands *c = &a->commands;
    const struct world *w = &a->world;
    const struct release_id applied = {w->stored.applied, w->stored.configs};

    return (struct command_facts){
        .status = w->stored,
        .memory = a->rollout.release.memory,
        .shown = w->stored.phase == PHASE_WAITING ? c->at_gate : applied,
        .replaced_ago_ms = c->has_replaced ? s->now_ms - c->replaced_ms : MS_NEVER,
        .is_unseen = s->now_ms < c->unseen_until_ms,
        .is_pending = is_pending(w),
        .has_read_target = true,
        .target = target_of(w),
        .is_revert = is_revert(&a->world),
    };
}

void commands_before_save(const struct sim *s, struct actor *a, const struct save *save)
{
    const uint32_t phase = phase_facts[a->world.stored.phase];
    struct commands *c = &a->commands;

    if (!(phase & (F_WAITING | F_ANALYSING))) {
        c->has_replaced = false;
    } else if (save->begins && (phase & F_ANALYSING)) {
        c->has_replaced = deviates(a->world.spec, RELEASE_RECORD);
        c->replaced_ms = s->now_ms;
    }
}

static void note_release_at_gate(const struct sim *s, struct actor *a)
{
    const struct world *w = &a->world;
    const bool waits = w->stored.phase == PHASE_WAITING && deviates(w->spec, KEEP_WORD);
    struct commands *c = &a->commands;

    if (waits && c->at_gate.target != 0 && !release_id_equal(c->at_gate, target_of(w)))
        c->unseen_until_ms = s->now_ms + UNSEEN_MS;
    c->at_gate = waits ? target_of(w) : (struct release_id){0};
}

/* ---- passing a command on ---- */

static void explain(const struct sim *s, const struct actor *a, const char *text)
{
    struct row row = row_begin(s, a, ROW_WORLD);

    row.tick = 0;
    if (listening(s))
        row_put(s, &row, text, (uint32_t)strlen(text));
}

static void refuse(struct sim *s, struct actor *a)
{
    const struct step open = a->step;

    rollout_command(&a->rollout, a->commands.last);
    rollout_refuse(&a->rollout, &a->step);
    actor_put_notes(s, a);
    a->step = open;
    a->commands.last = COMMAND_NONE;
}

/* Returns whether the engine has got a command. */
static bool offer(struct sim *s, struct actor *a)
{
    struct commands *c = &a->commands;
    const struct command_facts facts = facts_of(s, a);
    const struct command_decision d = command_fit(a->world.spec, &facts, c->last, c->meant);

    if (d.fit == FIT_LATER && !c->is_deferred) {
        explain(s, a, "the command means the new version, and waits until its release begins");
        if (d.ticks_now)
            actor_arm(s, a, s->now_ms);
    }
    c->meant = d.meant;
    c->waits_for_tick = false;
    c->is_deferred = d.fit == FIT_LATER;
    if (d.fit == FIT_NEVER)
        refuse(s, a);
    else
        rollout_command(&a->rollout, c->is_deferred ? d.meanwhile : c->last);
    return a->rollout.command != COMMAND_NONE;
}

/*
 * The scenarios of `prove` and `scenario` set regularTicks, and say when the engine has a command.
 * Only the refusal of a promote at a gate applies to them.
 */
static bool goes_straight_to_engine(const struct actor *a, const struct command_facts *f)
{
    const bool is_refused_at_gate = a->commands.last == COMMAND_PROMOTE &&
                                    f->status.phase == PHASE_WAITING &&
                                    (f->is_unseen || promote_is_ambiguous(f));

    return a->world.plan->world.regular_ticks && !is_refused_at_gate;
}

bool commands_send(struct sim *s, struct actor *a, enum command command)
{
    const struct command_facts facts = facts_of(s, a);
    struct commands *c = &a->commands;

    c->last = command;
    c->meant = command == COMMAND_PROMOTE || command == COMMAND_ABORT ? facts.target : facts.shown;
    c->is_deferred = c->waits_for_tick = false;
    if (goes_straight_to_engine(a, &facts)) {
        rollout_command(&a->rollout, command);
        c->last = COMMAND_NONE;
        return true;
    }
    if (command == COMMAND_PROMOTE && promote_is_ambiguous(&facts)) {
        refuse(s, a);
        if (facts.status.phase != PHASE_WAITING)
            explain(s, a, "a deploy has just replaced the release, so promote needs --revision");
        return false;
    }
    c->waits_for_tick = a->ticking && !rollout_yields(&a->rollout);
    return !c->waits_for_tick && offer(s, a);
}

/* During the analysis, the engine itself refuses a command whose release is replaced. */
void commands_before_tick(struct sim *s, struct actor *a)
{
    const struct commands *c = &a->commands;
    const bool may_hit_later_deploy =
        (command_lets_release_go_on(c->last) || c->last == COMMAND_RETRY) &&
        a->rollout.command == c->last && !(phase_facts[a->world.stored.phase] & F_ANALYSING);

    if (c->waits_for_tick || c->is_deferred || may_hit_later_deploy)
        (void)offer(s, a);
}

bool commands_after_tick(struct sim *s, struct actor *a)
{
    struct commands *c = &a->commands;

    note_release_at_gate(s, a);
    if (c->waits_for_tick)
        return offer(s, a);
    if (c->last == COMMAND_NONE || a->rollout.command != COMMAND_NONE)
        return false;
    if (c->last == COMMAND_ABORT && !c->is_deferred && !phase_is_at_rest(a->phase_before)) {
        const struct command_facts facts = facts_of(s, a);

        c->is_deferred = abort_fit_again(a->world.spec, &facts, c->meant) == FIT_LATER;
    }
    if (c->is_deferred)
        return offer(s, a) && !c->is_deferred;
    c->last = COMMAND_NONE;
    return false;
}

bool commands_await_promote(const struct actor *a)
{
    return a->commands.is_deferred && a->commands.last == COMMAND_PROMOTE;
}
