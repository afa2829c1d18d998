/* At rest, production has what Git says, or the status says why not. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/least.h"
#include "testbed/story/rules_parts.h"

#define PUSH_MS 1000 /* what is applied within this time comes with the same commit */

static bool in_sync_says(const struct stage *s, const struct watched *w, const char *reason)
{
    return strcmp(json_text(condition_find(status_of(s, w), "InSync"), "reason"), reason) == 0;
}

static bool is_said_to_wait(const struct stage *s, const struct watched *w, const char *field)
{
    return strstr(json_text(condition_find(status_of(s, w), "Scaled"), "message"), field) != NULL;
}

static bool scaler_is_said_to_be_refused(const struct stage *s, const struct watched *w)
{
    const cJSON *routed = condition_find(status_of(s, w), "Routed");

    return strcmp(json_text(routed, "reason"), "AutoscalerMissesPrimary") == 0 &&
           strstr(json_text(routed, "message"), " is refused") != NULL;
}

/* ---- the template and its configs ---- */

static bool names_copy_of(const char *copy, const char *name)
{
    return starts_with(copy, name) && ends_with(copy + strlen(name), "-primary");
}

/* Are they equal, except that the primary may name copies, and give a port a name? */
static bool is_copy_of(const cJSON *copy, const cJSON *original)
{
    const cJSON *next = copy ? copy->child : NULL, *member;

    if (copy == NULL || original == NULL)
        return copy == original;
    if (cJSON_IsString(copy) && cJSON_IsString(original) &&
        names_copy_of(copy->valuestring, original->valuestring))
        return true;
    if (json_get(original, "containerPort") && !json_get(original, "name"))
        return json_equal(json_get(copy, "containerPort"), json_get(original, "containerPort"));
    if (next == NULL || cJSON_GetArraySize(copy) != cJSON_GetArraySize(original))
        return json_equal(copy, original);
    cJSON_ArrayForEach(member, original)
    {
        if (!is_copy_of(cJSON_IsArray(copy) ? next : json_get(copy, member->string), member))
            return false;
        next = next->next;
    }
    return true;
}

static const cJSON *containers_of(const cJSON *workload)
{
    return json_at(workload, "spec", "template", "spec", "containers", NULL);
}

static bool lacks_template(const struct stage *s, const struct watched *w, const struct seen *now)
{
    const char *target = stage_target(stage_canary(s, w->name));

    if (w->is_in_place) /* somebody may have deleted the stable ReplicaSet */
        return !now->alike;
    return !is_copy_of(containers_of(stage_side(s, target, SIDE_PRIMARY)),
                       containers_of(stage_side(s, target, SIDE_CANARY)));
}

static bool lacks_configs(const struct stage *s, const struct watched *w)
{
    const char *target = stage_target(stage_canary(s, w->name));
    const cJSON *primary = stage_side(s, target, SIDE_PRIMARY);
    cJSON *wanted = facts_config(s, target, false);
    cJSON *has = facts_config(s, json_text(json_get(primary, "metadata"), "name"), false);
    const bool lacks = !json_equal(wanted, has);

    json_free(wanted);
    json_free(has);
    return lacks;
}

/*
 * `Rejected` explains only what has failed: that version, or on the primary's version those
 * configs. Other rules limit how long a release may be `Pending`.
 */
static bool release_is_explained(const struct stage *s, const struct watched *w,
                                 const struct seen *now, bool has_template)
{
    const struct declared_facts *f = &w->declared;

    if (!in_sync_says(s, w, "Rejected"))
        return in_sync_says(s, w, "Pending") || in_sync_says(s, w, "Diverged");
    if (has_template)
        return (f->tried_revisions >> f->revision_index & 1) != 0;
    return strcmp(now->phase, "Failed") == 0;
}

/* ---- the autoscaler ---- */

static bool read_bound(const struct node *object, const char *name, const char *bound,
                       int64_t *ret_pods)
{
    const struct node *value = node_at(object, "spec", bound, NULL);

    if (value == NULL || !node_is(node_get(object, "kind"), "HorizontalPodAutoscaler") ||
        !node_is(node_at(object, "metadata", "name", NULL), name))
        return false;
    *ret_pods = value->kind == NODE_INT ? strtoll(value->text, NULL, 10) : 1;
    return true;
}

/* What people have applied last, or 0. The operator also writes the bounds in the cluster. */
static int64_t bound_in_git(const struct stage *s, const char *name, const char *bound)
{
    int64_t pods = 0;

    for (size_t i = s->past_count; i-- > 0;) {
        if (read_bound(s->past[i].event->object, name, bound, &pods))
            return pods;
    }
    for (size_t i = s->story->object_count; i-- > 0;) {
        if (read_bound(s->story->objects[i], name, bound, &pods))
            return pods;
    }
    return 0;
}

static int64_t bound_for_primary(const struct stage *s, const struct watched *w, const char *bound)
{
    const cJSON *ref = json_at(stage_canary(s, w->name), "spec", "autoscalerRef", NULL);

    return json_int(json_get(ref, "primaryScalerReplicas"), bound,
                    bound_in_git(s, stage_scaler_name(s, w->name), bound));
}

size_t declared_within_maximum(const struct stage *s, const struct watched *w, size_t pods)
{
    const cJSON *bounds = json_get(stage_scaler(s, w->name, SIDE_PRIMARY), "spec");
    const int64_t maximum = json_int(bounds, "maxReplicas", INT64_MAX);

    if (maximum < (int64_t)pods && maximum == bound_for_primary(s, w, "maxReplicas"))
        return (size_t)maximum;
    return pods;
}

static bool lacks_bound(const struct stage *s, const struct watched *w, const char *bound)
{
    const cJSON *copy = stage_scaler(s, w->name, SIDE_PRIMARY);
    const int64_t has = json_int(json_get(copy, "spec"), bound, 1);
    const int64_t wanted =
        least(bound_for_primary(s, w, bound), bound_for_primary(s, w, "maxReplicas"));

    if (stage_scaler(s, w->name, SIDE_CANARY) == NULL)
        return false;
    if (bound_in_git(s, json_text(json_get(copy, "metadata"), "name"), bound) > 0)
        return false; /* a person has set the primary's own */
    if (wanted == 0 || wanted == has)
        return false;
    /* Without its note, a new process cannot tell a raised bound from one lowered by hand. */
    if (wanted > has && json_at(copy, "metadata", "annotations", "coalmine.dev/bounds", NULL))
        return true;
    return !is_said_to_wait(s, w, bound);
}

static bool lacks_scaler_setting(const struct stage *s, const struct watched *w, const char *field)
{
    const cJSON *wanted = json_at(stage_scaler(s, w->name, SIDE_CANARY), "spec", field, NULL);
    const cJSON *copy = stage_scaler(s, w->name, SIDE_PRIMARY);

    return wanted && json_at(copy, "metadata", "ownerReferences", NULL) &&
           !is_copy_of(json_at(copy, "spec", field, NULL), wanted) && !is_said_to_wait(s, w, field);
}

/* ---- replicas ---- */

static bool lacks_replicas(const struct stage *s, const struct watched *w, const struct seen *now)
{
    const struct declared_facts *f = &w->declared;
    const char *annotation = json_str(annotations_of(s, w), "coalmine.dev/replicas");

    if (annotation)
        return !f->scaled_by_hand && now->wanted[SIDE_PRIMARY] != strtoll(annotation, NULL, 10);
    if (!now->alike || *stage_scaler_name(s, w->name) != '\0')
        return false;
    if (now->wanted[SIDE_CANARY] > 1 && now->wanted[SIDE_CANARY] != now->wanted[SIDE_PRIMARY] &&
        !f->scaled_by_hand && in_sync_says(s, w, "Promoted") &&
        now->users.ready[SIDE_PRIMARY] > 0 && !is_said_to_wait(s, w, "replicas"))
        return true;
    return now->wanted[SIDE_PRIMARY] < f->pushed_replicas && strcmp(now->phase, "Succeeded") == 0;
}

/* A minimum that the operator has just raised to the same number is no change in the cluster. */
static void note_minimum(const struct stage *s, struct watched *w, const struct story_event *e)
{
    const cJSON *scaler = stage_scaler(s, w->name, SIDE_CANARY);
    const char *name = json_text(json_get(scaler, "metadata"), "name");
    int64_t pods;

    if (read_bound(e->object, name, "minReplicas", &pods))
        w->declared.minimum_is_hidden =
            pods == json_int(json_get(scaler, "spec"), "minReplicas", 1) &&
            json_at(scaler, "metadata", "annotations", "coalmine.dev/raised-from", NULL);
}

void declared_event(const struct stage *s, struct watched *w, const struct story_event *e)
{
    struct declared_facts *f = &w->declared;
    const char *annotation =
        node_str(node_at(e->object, "metadata", "annotations", "coalmine.dev/replicas", NULL));
    const bool writes_workload = node_is(node_get(e->object, "kind"), "Deployment");
    const bool is_pushed = is_rest(w->seen.phase) && !w->seen.alike &&
                           happened_between(s, ACTION_DEPLOY, stage_now(s) - PUSH_MS, stage_now(s));

    note_minimum(s, w, e);
    if (annotation &&
        strcmp(annotation, json_text(annotations_of(s, w), "coalmine.dev/replicas")) != 0)
        f->scaled_by_hand = false;
    if (e->action == ACTION_SCALE && (e->sides[SIDE_PRIMARY] >= 0 || e->if_there))
        f->scaled_by_hand = true;
    if (e->action == ACTION_SCALE && is_pushed && !e->if_there)
        f->pushed_replicas = e->sides[SIDE_CANARY];
    else if (e->action == ACTION_SCALE || e->action == ACTION_DEPLOY || e->action == ACTION_UNDO ||
             writes_workload)
        f->pushed_replicas = 0;
}

/* ---- all of it ---- */

static const char scaler_bounds[] = "bounds of the autoscaler";

/*
 * What production lacks, and the status does not explain; or NULL. The primary may lack its
 * autoscaler while the condition Routed says that the copy is refused.
 */
static const char *find_gap(const struct stage *s, const struct watched *w, const struct seen *now)
{
    const bool has_template = !lacks_template(s, w, now);

    if (in_sync_says(s, w, "Invalid") || in_sync_says(s, w, "Refused"))
        return NULL;
    if (!release_is_explained(s, w, now, has_template)) {
        if (!has_template)
            return "pod template";
        if (!w->is_in_place && lacks_configs(s, w) && !is_said_to_wait(s, w, "the configs") &&
            !(w->lacked && is_said_to_wait(s, w, " is missing")))
            return "configs";
    }
    if (w->is_in_place) /* one Deployment has the autoscaler, the replicas and the configs */
        return NULL;
    if (stage_scaler(s, w->name, SIDE_CANARY) && !stage_scaler(s, w->name, SIDE_PRIMARY))
        return scaler_is_said_to_be_refused(s, w) ? NULL : "autoscaler";
    if ((!w->declared.minimum_is_hidden && lacks_bound(s, w, "minReplicas")) ||
        lacks_bound(s, w, "maxReplicas"))
        return scaler_bounds;
    if (lacks_scaler_setting(s, w, "metrics") || lacks_scaler_setting(s, w, "behavior"))
        return "settings of the autoscaler";
    return lacks_replicas(s, w, now) ? "replicas" : NULL;
}

void declared_change(const struct stage *s, struct watched *w, const struct seen *now)
{
    struct declared_facts *f = &w->declared;

    f->gap = NULL;
    if (!now->there || now->revision[SIDE_CANARY] == 0)
        return;
    f->revision_index = checked_index(w, now->revision[SIDE_CANARY]);
    if (!is_rest(now->phase))
        f->tried_revisions |= UINT64_C(1) << f->revision_index;
    else if (now->revision[SIDE_PRIMARY] != 0)
        f->gap = find_gap(s, w, now);
}

void declared_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    struct declared_facts *f = &w->declared;
    const bool is_suspended =
        json_bool(json_get(stage_canary(s, w->name), "spec"), "suspend", false);
    const bool may_wait = f->gap == scaler_bounds ? is_suspended : is_halted(s, w);

    count_time(&f->gap_ms, f->gap && !may_wait && !refusals_of(s).go_on, false, ms);
    if (f->gap_ms > GRACE_MS + (2 + lost_ticks(s)) * a->interval_ms)
        rule_broken(s, RULE_DECLARED, w, "production lacks the %s, and the status does not say why",
                    f->gap);
}
