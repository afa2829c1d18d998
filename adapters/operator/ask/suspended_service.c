/*
 * Keeps a suspended Canary's Service away from missing or rejected pods. A sync of the user's
 * manifests points the Service back at the target, and the ticks of a suspended Canary end before
 * they would repair that.
 *
 * A person may also select the target on purpose, after scaling it up. Such a bypass stays, and is
 * reported once.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/operator/ask/perform.h"

#define BYPASSED_REASON "PrimaryBypassed"

enum selector_state {
    SELECTOR_UNREAD,
    SELECTOR_STAYS,
    SELECTOR_NEEDS_REPAIR,
    SELECTOR_BYPASSES_PRIMARY,
};

/*
 * Read the apex Service; the caller frees it. Returns NULL if it is missing, or if the Canary has
 * not taken it over, as after an edit of spec.service.name during the suspension.
 */
static cJSON *read_apex(struct op_tick *t)
{
    const char *name = t->decoded->objects.apex;
    const char *primary_name = arena_printf(t->arena, "%s-primary", name);
    cJSON *primary = NULL, *apex = NULL;

    if (primary_name != NULL &&
        cluster_get(t, &RESOURCE_SERVICE, t->job->ns, primary_name, &primary, &t->text) == 0)
        (void)cluster_get(t, &RESOURCE_SERVICE, t->job->ns, name, &apex, &t->text);
    json_free(primary);
    return apex;
}

/*
 * Does the Service select the target's pods, or lack a selector? A sync may have merged the
 * target's label with the label of a replica-based step, which no pod template has.
 */
static bool selects_target(struct op_tick *t, const cJSON *apex)
{
    const struct workload_metadata *m = &t->ask->metadata;
    cJSON *target = side_get(t, true);
    const cJSON *labels = json_at(target, "spec", "template", "metadata", "labels", NULL);
    const bool selects =
        service_selects_labels(apex, labels) ||
        strcmp(json_text(json_at(apex, "spec", "selector", NULL), m->label), m->value) == 0;

    json_free(target);
    return selects;
}

/* Does the Service lead to the target, although the Canary has not chosen that selector? */
static bool is_reset(struct op_tick *t, const cJSON *apex)
{
    const cJSON *selector = json_at(apex, "spec", "selector", NULL);
    struct object_plan unused;
    const int code = read_metadata(t, &unused);

    plan_release(&unused);
    return code == 0 && selects_target(t, apex) &&
           (t->ask->apex_selector == NULL || !json_equal(selector, t->ask->apex_selector));
}

static bool target_wants_no_pods(struct op_tick *t)
{
    struct workload_readiness target;

    target_ready(t, &target);
    strbuf_release(&target.text);
    return target.no_pods;
}

/* Are the target's pods unfit for all traffic, because they are rejected or sized for one step? */
static bool target_is_unfit(struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    const bool has_begun = is_under_way(&r->stored) && r->stored.phase != PHASE_WAITING;

    return (has_begun && shifting_of(t)->sizes_sides) || r->release.memory.rolling_back ||
           target_is_rejected(t);
}

static enum selector_state judge_selector(struct op_tick *t, const cJSON *apex)
{
    bool is_empty;

    if (apex == NULL || !is_reset(t, apex))
        return SELECTOR_STAYS;
    is_empty = json_is_empty(json_at(apex, "spec", "selector", NULL)) || target_wants_no_pods(t);
    if (t->ask->metadata.primary_serves && (is_empty || target_is_unfit(t)))
        return SELECTOR_NEEDS_REPAIR;
    return is_empty ? SELECTOR_STAYS : SELECTOR_BYPASSES_PRIMARY;
}

static enum selector_state read_selector_state(struct op_tick *t)
{
    cJSON *apex = read_apex(t);
    const enum selector_state state = judge_selector(t, apex);

    json_free(apex);
    return read_has_failed(t) ? SELECTOR_UNREAD : state;
}

/* Restore the selector. Returns false if the write has failed. */
static bool repair(struct op_tick *t)
{
    struct answer answer = {0};

    perform_apex(t, NULL, &answer);
    if (answer.outcome != OUTCOME_OK) {
        clean_text(t, &t->text);
        tell_event(t, LEVEL_WARNING, "", strbuf_str(&t->text));
    }
    return answer.outcome == OUTCOME_OK;
}

/*
 * Store in the condition Routed whether the primary is bypassed, and then announce a new bypass.
 * The condition keeps a restarted operator from repeating that. Returns false if the write has
 * failed.
 */
static bool report_bypass(struct op_tick *t, bool is_bypassed)
{
    const cJSON *routed = condition_find(json_get(newest(t), "status"), ROUTED_TYPE);
    const char *text;

    if (is_bypassed == (strcmp(json_text(routed, "reason"), BYPASSED_REASON) == 0))
        return true;
    if (!is_bypassed)
        return problem_condition_set(t, ROUTED_TYPE, "", "") == 0;
    text = arena_printf(t->arena,
                        "Service %s.%s selects the pods of %s instead of its primary. That version "
                        "gets the traffic without an analysis, until you remove spec.suspend",
                        t->decoded->objects.apex, t->job->ns, t->spec->target_name);
    if (text == NULL || problem_condition_set(t, ROUTED_TYPE, BYPASSED_REASON, text) != 0)
        return false;
    tell_event_for(t, BYPASSED_REASON, LEVEL_WARNING, "", text);
    tell_warning(t, text);
    return true;
}

static bool has_service_to_keep(struct op_tick *t)
{
    const struct shifting *mode = shifting_of(t);

    return t->spec->suspend && deviates(&t->op->o, USERS_FOLLOW_PODS) && mode->has_service &&
           !mode->selects_hash && target_traits(t->spec->target_kind)->has_template &&
           canary_is_installed(t->canary) && !canary_is_deleted(t->canary);
}

void suspended_service_keep(struct op_tick *t)
{
    enum selector_state state;

    if (!has_service_to_keep(t) || t->op->o.dry_run || t->job->keep->end != END_NONE ||
        tick_is_orphan(t))
        return;
    strbuf_clear(&t->text);
    strbuf_clear(&t->reads.failed);
    state = read_selector_state(t);
    if (state == SELECTOR_UNREAD || (state == SELECTOR_NEEDS_REPAIR && !repair(t)) ||
        !report_bypass(t, state == SELECTOR_BYPASSES_PRIMARY))
        t->needs_tick = true;
    strbuf_clear(&t->text);
    strbuf_clear(&t->reads.failed);
    tell_rest(t);
}
