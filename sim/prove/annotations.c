#include "sim/prove/annotations.h"

#include "engine/facts.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "sim/prove/claims.h"

/* ---- facts ---- */

static bool remembers_version(const struct rollout *r, int from, revision_t target,
                              revision_t configs)
{
    for (int i = from; i < VERSIONS_MAX; i++)
        if (r->release.versions[i].target == target && r->release.versions[i].configs == configs)
            return true;
    return false;
}

static bool trusts_a_stranger(const struct move *m)
{
    const struct prove_world *w = &m->now.world;

    for (int i = 0; i < VERSIONS_MAX && m->now.rollout.release.versions[i].target != 0; i++) {
        const struct promoted_version *v = &m->now.rollout.release.versions[i];

        if (!remembers_version(&m->before->rollout, 0, v->target, v->configs) &&
            (v->target != w->primary || v->configs != w->primary_configs))
            return true;
    }
    return false;
}

bool prove_lacks_approval(const struct prove_state *s, const struct spec *spec)
{
    const struct status *st = &s->world.stored;

    return spec_has_manual_steps(spec) && (phase_facts[st->phase] & F_ANALYSING) &&
           st->stage != RELEASE_APPROVED && s->rollout.command == COMMAND_NONE &&
           (st->stage == RELEASE_MANUAL || pace_is_at_manual_step(spec, st));
}

static bool gives_more(const struct move *m)
{
    return (m->facts & MOVE_PROMOTED) ||
           prove_weight(&m->now.world, m->spec) > prove_weight(&m->before->world, m->spec);
}

/* A rollback webhook can end a tick before its crash is counted. One that was counted is saved. */
static bool has_failed_a_check(const struct move *m)
{
    const struct status *was = &m->before->world.stored, *is = &m->now.world.stored;
    bool is_same_release = was->applied == is->applied && was->configs == is->configs;

    return (is_same_release && (was->failed_checks > 0 || m->before->rollout.failed_unsaved > 0)) ||
           (m->facts & (MOVE_FAILED | MOVE_CALLED_BACK)) == MOVE_FAILED;
}

/* A primary that has lost all of its pods offers no way back until all of them are ready again. */
static bool primary_is_still_down(const struct move *m)
{
    return m->before->rollout.release.memory.stands_in &&
           (m->pods[ON_PRIMARY] & (REPLY(SOME) | REPLY(GROWING)));
}

uint64_t annotation_facts(const struct move *m)
{
    const struct status *was = &m->before->world.stored;
    uint64_t facts = 0;

    if ((m->facts & MOVE_FAILED) && m->spec->rolls_back_at_once &&
        was->failed_checks + 1 >= m->spec->analysis.threshold)
        facts |= MOVE_LAST_CHANCE;
    if (pace_is_watching(m->spec, was) && m->before->world.canary_weight == WEIGHT_TOTAL &&
        !primary_is_still_down(m))
        facts |= MOVE_WATCHED;
    if (m->now.world.stored.phase == PHASE_FAILED && was->phase != PHASE_FAILED)
        facts |= MOVE_ROLLED_BACK;
    if (remembers_version(&m->before->rollout, 1, was->applied, was->configs))
        facts |= MOVE_REVERTING;
    if (was->applied == was->promoted && m->before->world.memory.primary_ahead)
        facts |= MOVE_REPAIRING;
    if (m->spec->git_secret && has_failed_a_check(m))
        facts |= MOVE_HAS_FAILED;
    if (m->cause == BY_APPROVE && m->now.world.stored.stage != RELEASE_APPROVED)
        facts |= MOVE_COMMAND; /* it was refused or not stored, and opens nothing */
    if ((m->facts & MOVE_TICK) && m->now.rollout.release.waiting.what == FOR_APPROVAL)
        facts |= MOVE_GATE_CLOSED;
    if (prove_lacks_approval(m->before, m->spec) && gives_more(m) &&
        (!pace_has_weights(m->spec) || m->before->world.canary_weight == was->canary_weight))
        facts |= MOVE_UNAPPROVED;
    return facts | (trusts_a_stranger(m) ? MOVE_TRUSTS_STRANGER : 0);
}

/* ---- claims ---- */

/* Is there no such move? If there is one, the claim is refuted with this sentence. */
static bool never(struct claiming *c, struct question q, const char *otherwise)
{
    if (paths_heaviest(c->graph, &q) == PATHS_NONE)
        return true;
    claim_refute(c, &q, 0);
    claim_say(c, otherwise);
    return false;
}

static struct question users_stay_after_failure(uint64_t when)
{
    return (struct question){.move = {.need = when | MOVE_FAILED | MOVE_HAS_USERS,
                                      .never = MOVE_CALL_FAILED | MOVE_PRIMARY_DOWN}};
}

/* How long the counted checks take at least; negative if there is no such move. */
static ms_t least_time(struct claiming *c, const struct question *q)
{
    return paths_fewest(c->graph, q) * c->spec->analysis.interval_ms;
}

/* A step that is made after slow webhooks gets its first check sooner than an interval later. */
static ms_t shortened_by(const struct claiming *c)
{
    ms_t hooks_ms = graph_longest_delay(c->graph).hooks_ms;

    return hooks_ms < c->spec->analysis.interval_ms ? hooks_ms : c->spec->analysis.interval_ms;
}

void claim_at_once(struct claiming *c)
{
    if (c->spec->rolls_back_at_once &&
        never(c, users_stay_after_failure(MOVE_LAST_CHANCE),
              "traffic can stay after the check that reaches the threshold"))
        claim_say(c, "the check that reaches the threshold %s at once",
                  c->spec->in_place ? "begins the rollback" : "takes all traffic back");
}

static ms_t length_of_step(const struct spec *s, int32_t weight)
{
    for (uint32_t i = 0; i < s->step_length_count; i++)
        if (s->step_lengths[i].weight == weight)
            return s->step_lengths[i].length_ms;
    return 0;
}

/* Times count from the first step, so that the lengths add up. */
void claim_step_lengths(struct claiming *c)
{
    const struct spec *s = c->spec;
    ms_t wanted_ms = 0;

    if (s->step_length_count == 0 || s->skip_analysis)
        return;
    for (int32_t w = pace_next_weight(s, 0); w > 0; w = pace_next_weight(s, w)) {
        struct question q = {.without = MOVE_OVERRULED | MOVE_NEW_VERSION,
                             .move.weight = w + 1,
                             .counted.need = MOVE_PASSED | MOVE_HAD_USERS};
        ms_t own_ms = length_of_step(s, w), least_ms;

        wanted_ms += own_ms > 0 ? own_ms : s->analysis.interval_ms;
        if (own_ms == 0)
            continue;
        if (paths_heaviest(c->graph, &q) == PATHS_NONE)
            q.move = (struct move_filter){.need = MOVE_PROMOTED};
        least_ms = least_time(c, &q);
        if (least_ms < 0)
            return;
        claim_say(c,
                  c->text.len == 0
                      ? "a version leaves its step at %n%% only after %t of passed checks"
                      : ", the one at %n%% after %t",
                  (int64_t)spec_share(s, w), least_ms);
        if (least_ms < wanted_ms) {
            claim_refute(c, &q, 0);
            claim_say(c, ", and its steps ask for %t", wanted_ms);
            return;
        }
    }
    c->claim->value = shortened_by(c);
    if (c->text.len > 0 && c->claim->value > 0)
        claim_say(c, "; slow webhooks can take %t off that", c->claim->value);
}

void claim_manual_steps(struct claiming *c)
{
    const struct question q = {.without = MOVE_OVERRULED, .move.need = MOVE_UNAPPROVED};

    if (spec_has_manual_steps(c->spec) && !c->spec->skip_analysis &&
        never(c, q, "a version can leave a manual step without an approval"))
        claim_say(c, "a version leaves a manual step only after a person has approved it there");
}

/* The replies of an observed metric are no trouble, so healthy lives have all of them. */
void claim_observe_only(struct claiming *c)
{
    const struct question fails = {.without = MOVE_TROUBLE, .move.need = MOVE_ROLLED_BACK};
    const struct question takes = {.without = MOVE_TROUBLE,
                                   .move.never = MOVE_WAS_UNDER_WAY,
                                   .then = {.need = MOVE_WAS_UNDER_WAY, .never = MOVE_TROUBLE}};
    int64_t ticks = pace_release_ms(c->spec) / c->spec->analysis.interval_ms;

    if (spec_deciding_metrics(c->spec) == c->spec->analysis.metric_count ||
        c->spec->skip_analysis ||
        !never(c, fails, "a release can be rolled back although only observed metrics fail"))
        return;
    if (paths_longest(c->graph, &takes) <= ticks) {
        claim_say(c, "observed metrics neither delay a release nor roll it back");
        return;
    }
    claim_refute(c, &takes, ticks + 1);
    claim_say(c, "a release can be delayed although only observed metrics fail");
}

void claim_watch(struct claiming *c)
{
    const struct question q = {.without = MOVE_OVERRULED,
                               .move.need = MOVE_PROMOTED,
                               .counted.need = MOVE_PASSED | MOVE_WATCHED};
    ms_t least_ms = c->spec->watch_ms > 0 && !c->spec->skip_analysis ? least_time(c, &q) : -1;

    if (least_ms < 0)
        return;
    c->claim->value = least_ms;
    if (least_ms < c->spec->watch_ms) {
        claim_refute(c, &q, 0);
        claim_say(c, "the old version can be replaced after a bake time of only %t", least_ms);
    } else if (never(c, users_stay_after_failure(MOVE_WATCHED),
                     "traffic can stay after a failed check in the bake time")) {
        c->claim->value -= shortened_by(c);
        claim_say(c,
                  "the old version stands by for %t with all traffic on the new one, and one "
                  "failed check brings it back",
                  c->claim->value);
        if (c->claim->value < least_ms)
            claim_say(c, " (after slow webhooks; %t without)", least_ms);
    }
}

void claim_quick_revert(struct claiming *c)
{
    if (c->spec->quick_revert_ms > 0 &&
        never(c, (struct question){.move.need = MOVE_TRUSTS_STRANGER},
              "a version that the primary does not run can be remembered as promoted") &&
        never(c, (struct question){.move.need = MOVE_REVERTING | MOVE_STARTED},
              "a revert to a recent version can be analysed again"))
        claim_say(c, "a revert skips the analysis, and only to a version that the primary has run");
}

void claim_window(struct claiming *c)
{
    const struct question q = {.without = MOVE_OVERRULED,
                               .move.need = MOVE_OUT_OF_HOURS |
                                            (c->spec->skip_analysis ? MOVE_PROMOTED : MOVE_STARTED),
                               .move.never = MOVE_REPAIRING};

    if (c->spec->calendar && never(c, q, "a release can take its first step outside its windows"))
        claim_say(c, "no release takes its first step outside its windows");
}

static bool has_rollback_hook(const struct analysis_spec *an)
{
    for (uint32_t i = 0; i < an->hook_count; i++)
        if (an->hooks[i].type == HOOK_ROLLBACK)
            return true;
    return false;
}

void claim_git_revert(struct claiming *c)
{
    const struct question missing = {
        .without = MOVE_UNREAD | MOVE_TOO_FEW, /* such a release is tried again */
        .move = {.need = MOVE_ROLLED_BACK | MOVE_WAS_ANALYSED | MOVE_HAS_FAILED,
                 .never = MOVE_ASKS_GIT | MOVE_CALLED_BACK}};
    /* A rollback webhook does not wait for a failed check whose save was lost. */
    const struct question called_back = {
        .without = missing.without | MOVE_CALL_FAILED,
        .move = {.need = missing.move.need | MOVE_CALLED_BACK, .never = MOVE_ASKS_GIT}};
    const char *unnoticed = "a failed version can stay in Git unnoticed";
    const struct question unfair = {.move = {.need = MOVE_ASKS_GIT, .never = MOVE_HAS_FAILED}};
    const struct question needless = {.move = {.need = MOVE_ASKS_GIT, .never = MOVE_ROLLED_BACK}};

    if (c->spec->git_secret && never(c, missing, unnoticed) &&
        (!has_rollback_hook(&c->spec->analysis) || never(c, called_back, unnoticed)) &&
        never(c, needless, "a revert in Git can be asked for without a rollback") &&
        never(c, unfair, "a revert in Git can be asked for although no check has failed"))
        claim_say(c,
                  "a revert in Git is asked for with each rollback after a failed check%s, and at "
                  "no other time",
                  c->spec->group ? ", unless another member of the group has caused it" : "");
}
