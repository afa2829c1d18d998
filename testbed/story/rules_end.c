/* The rules of the end: how a Canary stands that has come to rest, or has been deleted. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_value.h"
#include "testbed/simkube/guard.h"
#include "testbed/story/rules_parts.h"

int64_t pods_asked_of(const cJSON *workload)
{
    const cJSON *selector = json_at(workload, "spec", "template", "spec", "nodeSelector", NULL);

    if (json_get(selector, "flagger.app/scale-to-zero"))
        return 0;
    return json_int(json_get(workload, "spec"), "replicas", 1);
}

/* ---- deleted ---- */

/* Does a process lead that never heard of the Canary? */
static bool is_led_by_stranger(const struct stage *s, const struct watched *w)
{
    const cJSON *lease =
        story_get(s->k, "coordination.k8s.io", "leases", "flagger-leader-election");
    const char *holder = json_text(json_get(lease, "spec"), "holderIdentity");
    size_t len = strlen(OPERATOR_USER);

    return strncmp(holder, OPERATOR_USER, len) == 0 &&
           strtol(holder + len, NULL, 10) > w->written.known_to;
}

/*
 * Without a finalizer nobody may be there when the Canary goes, or none of those who saw it go may
 * get to its target: that may stay without pods.
 */
static bool may_be_alone(const struct stage *s, const struct watched *w)
{
    const struct story *story = s->story;
    bool alone = is_led_by_stranger(s, w) || story->end_count >= (size_t)story->operators ||
                 has_happened(s, ACTION_RESTART);

    for (size_t i = 0; i < story->end_count; i++)
        alone = alone || story->ends[i].how != END_DEPOSED;
    return alone && !w->reverts;
}

/* The primary has to serve on if the target is rejected, or if its pods cannot get ready. */
static bool primary_must_stay(const struct stage *s, const struct watched *w)
{
    const cJSON *target = stage_workload(s, w->target);
    const cJSON *status = json_get(target, "status");
    const bool is_rejected =
        w->written.rejected != 0 &&
        (w->written.rejected == watch_revision(s, w->target, s->options.config_tracking) ||
         w->written.rejected_image == watch_revision_of(stage_version(s, w->target)));

    return is_rejected || json_int(status, "unavailableReplicas", 0) > 0 ||
           json_int(status, "numberUnavailable", 0) > 0;
}

static void judge_deleted(struct stage *s, struct watched *w)
{
    if (stage_canary(s, w->name))
        rule_broken(s, RULE_RESTS, w, "the Canary is not deleted");
    else if (w->is_in_place)
        in_place_rules_deleted(s, w);
    else if (stage_side(s, w->target, SIDE_PRIMARY) && primary_must_stay(s, w))
        return;
    else if (stage_side(s, w->target, SIDE_PRIMARY))
        rule_broken(s, RULE_LEFT, w, "%s-primary is left", w->target);
    else if (pods_asked_of(stage_workload(s, w->target)) == 0 && !may_be_alone(s, w) &&
             !release_has(s, OTHER_TARGET))
        rule_broken(s, RULE_GIVEN_BACK, w, "%s has no pods", w->target);
}

/* ---- at rest ---- */

/* Did the primary fail? Then the canary's pods are kept, with the traffic if it can be moved. */
static bool primary_is_lost(const struct stage *s, const struct watched *w)
{
    const char *text = json_text(annotations_of(s, w), "coalmine.dev/state");
    cJSON *state = json_parse(text, strlen(text), NULL);
    bool lost = release_memory_get(state, PHASE_FAILED).primary_lost;

    json_free(state);
    return lost;
}

/* Does the primary's autoscaler say what the user's does, but for whom it scales? */
static bool is_scaled_alike(const struct stage *s, const struct watched *w)
{
    cJSON *specs[SIDES];
    bool alike;

    for (int i = 0; i < SIDES; i++) {
        specs[i] = json_copy(json_get(stage_scaler(s, w->name, (enum story_side)i), "spec"));
        json_remove(specs[i], "scaleTargetRef");
    }
    alike = specs[SIDE_CANARY] == NULL || cJSON_Compare(specs[0], specs[1], true);
    json_free(specs[0]);
    json_free(specs[1]);
    return alike;
}

/* Only a release that gets past its gate takes a person's pods from the target. */
static bool target_was_scaled_at_rest(const struct stage *s, const struct watched *w)
{
    const bool knows_gate = is_prompt(s) && w->progress.past_gate_ms < w->written.ended_ms;

    return happened_between(
        s, ACTION_SCALE, knows_gate ? w->progress.past_gate_ms : w->written.ended_ms, stage_now(s));
}

static bool is_back_on_primary(const struct stage *s, const struct watched *w, const cJSON *status)
{
    int64_t said = json_int(status, "canaryWeight", 0);
    int weight = canary_weight_seen(s, w);
    bool has_left, as_routed;

    if (w->is_in_place)
        return said == 0 && in_place_is_at_rest(s, w);
    if (weight < 0 && w->seen.users.known && !w->seen.users.fixed) /* by an Ingress */
        weight = w->seen.users.share[SIDE_CANARY];
    if (json_at(stage_canary(s, w->name), "spec", "service", NULL) == NULL)
        weight = 0; /* a worker has no route: its work goes to the pods that run */
    if (weight == 0 && said == 0 &&
        (pods_asked_of(stage_workload(s, w->target)) == 0 || target_was_scaled_at_rest(s, w)))
        return true;
    /* After a failed promotion the canary's pods stay, even if its users had to leave them. */
    has_left = weight == 0 && sides_run_alike(s, w) && release_has(s, PODS_FALL);
    as_routed = weight == (w->has_no_mesh ? 0 : 100) ||
                (weight % 100 == 0 && release_has(s, OTHER_PROVIDER));
    return strcmp(json_text(status, "phase"), "Failed") == 0 && primary_is_lost(s, w) &&
           weight == said && (as_routed || has_left) && release_has(s, PODS_FALL | CLOCK_JUMPS);
}

static void judge_rest(struct stage *s, struct watched *w, const char *end)
{
    const cJSON *status = status_of(s, w);
    const char *phase = json_text(status, "phase");
    struct story_asked a = asked_by(s, w);
    const enum quality quality = quality_of_release(s, w, &a);
    const bool failed = strcmp(phase, "Failed") == 0, same = sides_run_alike(s, w);
    const bool is_installed = side_revision(s, w, SIDE_CANARY) == w->written.installed;
    const bool bad = quality == QUALITY_BAD && !is_installed;
    /* A bad release that was there from the beginning is checked when the target comes back. */
    const bool either = quality == QUALITY_UNCLEAR ||
                        (quality == QUALITY_BAD && is_installed && release_has(s, OTHER_TARGET));

    if (!is_rest(phase))
        rule_broken(s, RULE_RESTS, w, "%s", end);
    else if (!either && bad != failed)
        rule_broken(s, RULE_VERDICT, w, "%s", end);
    else if (failed ? same && !either : !same)
        rule_broken(s, RULE_RUNS, w, "%s", end);
    else if (!failed && !w->is_in_place && !release_has(s, REVERTS | OTHER_TARGET) &&
             !is_scaled_alike(s, w))
        rule_broken(s, RULE_SCALER, w, "%s", end);
    else if (!is_back_on_primary(s, w, status))
        rule_broken(s, RULE_AT_REST, w, "%s", end);
    else if (asked_has_hook(&a, "post-rollout") && w->written.told_ms < w->written.ended_ms &&
             !release_has(s, REVERTS))
        rule_broken(s, RULE_TOLD, w, "phase %s, no post-rollout hook", phase);
}

static void add_side(const struct stage *s, const struct watched *w, enum story_side side,
                     struct strbuf *out)
{
    const cJSON *workload = stage_side(s, w->target, side);
    cJSON *config = facts_config(s, json_text(json_get(workload, "metadata"), "name"), false);

    strbuf_addf(out, "%s %s ", side == SIDE_PRIMARY ? "primary" : "target",
                stage_side_version(s, w->target, side));
    if (!json_is_empty(config)) {
        json_add_to(out, config);
        strbuf_addc(out, ' ');
    }
    strbuf_addf(out, "x%lld", (long long)pods_asked_of(workload));
    json_free(config);
}

void rules_describe(const struct stage *s, const struct watched *w, struct strbuf *out)
{
    const cJSON *status = status_of(s, w);

    if (w->written.gone) {
        strbuf_addf(out, "deleted, target x%lld",
                    (long long)pods_asked_of(stage_workload(s, w->target)));
        return;
    }
    strbuf_addf(out, "phase %s, weight %lld, routes %d, ", json_text(status, "phase"),
                (long long)json_int(status, "canaryWeight", 0), canary_weight_seen(s, w));
    add_side(s, w, SIDE_CANARY, out);
    strbuf_adds(out, ", ");
    add_side(s, w, SIDE_PRIMARY, out);
}

/* In place, nothing is released without replicas, without the guard, or in a paused Deployment. */
static bool waits_for_its_owner(const struct stage *s, const struct watched *w)
{
    const cJSON *target = stage_workload(s, w->target);

    return pods_asked_of(target) == 0 || !simkube_has_guard(s->k) ||
           json_bool(json_get(target, "spec"), "paused", false);
}

/*
 * A life that does not heal ends at a time of its writer's choice. Its Canary is judged if it has
 * rested for long, and nothing that lasts is in its way.
 */
static bool has_come_to_rest(const struct stage *s, const struct watched *w)
{
    ms_t last_ms = s->past_count > 0 ? s->past[s->past_count - 1].at_ms : 0;

    if (w->is_in_place && !w->written.gone && waits_for_its_owner(s, w))
        return false;
    if (s->story->heals)
        return true;
    last_ms = longer_ms(last_ms, s->back_ms);
    if (w->is_in_place && w->written.gone)
        return !refusals_of(s).go_on && stage_now(s) > last_ms + GRACE_MS;
    return (w->written.gone || is_rest(w->seen.phase)) && !is_halted(s, w) && !refusals_of(s).any &&
           !release_has(s, BY_HAND | PODS_FALL) && s->watched_count == 1 &&
           stage_now(s) >
               longer_ms(last_ms, w->written.ended_ms) + 2 * asked_by(s, w).interval_ms + GRACE_MS;
}

void rules_end(struct stage *s, struct watched *w)
{
    struct strbuf end = STRBUF_INIT;

    if (!w->is_in_place)
        serving_at_end(s, w);
    if (!(s->story->rules & ~RULES_TIMED) || !has_come_to_rest(s, w))
        return;
    if (w->written.gone) {
        judge_deleted(s, w);
        return;
    }
    rules_describe(s, w, &end);
    judge_rest(s, w, strbuf_str(&end));
    sync_at_rest(s, w);
    commands_at_end(s, w);
    strbuf_release(&end);
}
