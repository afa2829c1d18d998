/* A Canary in place is deleted. Its Deployment rolls out what it names, or is left paused. */
#include <errno.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"
#include "adapters/operator/ask/in_place.h"
#include "adapters/operator/ask/second_owner.h"

#define OBSERVE_LOOKS 10

/*
 * Decide which version must not roll out after the Canary's deletion. A Canary that had no
 * finalizer is gone, and only its last status is known.
 */
enum kept_off in_place_objection(struct op_tick *t, const struct status *status)
{
    return t->ask->brings_back ? canary_kept_off(t->canary, status)
                               : in_place_kept_off(t->spec, status, &t->job->rollout->release);
}

/* Return why the Deployment's version must not roll out, or KEPT_NOTHING if it may. */
static enum kept_off why_kept(struct op_tick *t, const struct replica_sets *s)
{
    struct status status;

    if (!sets_hold_a_push(s))
        return KEPT_NOTHING;
    status_read(newest(t), &status);
    if (in_place_keeps_off(s->kept_off, &status, s->target))
        return s->kept_off;
    return sets_hold_restored(s) ? KEPT_UNKNOWN : sets_recall_kept_off(s);
}

static bool stays_off(struct op_tick *t, const struct replica_sets *s)
{
    return why_kept(t, s) != KEPT_NOTHING;
}

static const char *reason_of(enum kept_off kept)
{
    if (kept == KEPT_REJECTED)
        return "has failed a check or was rolled back";
    if (kept == KEPT_GATED || kept == KEPT_WAITING)
        return "was waiting for an approval";
    return kept == KEPT_PAUSED ? "was held by a pause" : "was not promoted";
}

static const char *what_resumes(const struct replica_sets *s)
{
    if (s->pods.is_paused && !deployment_left_paused(s->deployment))
        return "It was paused before, so no push resumes it.";
    if (sets_change_an_image(s))
        return "A deploy that changes only the pods' annotations, their labels or a reloader's "
               "variable changes no pod. Any other deploy or a revert resumes it while Coalmine is "
               "installed.";
    return "The next push or revert resumes it while Coalmine is installed.";
}

static void tell_paused(struct op_tick *t, const struct replica_sets *s)
{
    const char *name = t->spec->target_name, *ns = t->job->ns;
    const char *text = arena_printf(
        t->arena,
        "Canary %s.%s is deleted, and Deployment %s is left paused because its version %s. %s To "
        "roll out the version that it names, run: kubectl -n %s rollout resume deploy/%s",
        t->job->name, ns, name, reason_of(why_kept(t, s)), what_resumes(s), ns,
        shell_word(name).text);

    if (text == NULL || t->job->ask->told_unchecked)
        return;
    t->job->ask->told_unchecked = true;
    tell_event_for(t, "NotPromoted", LEVEL_WARNING, "", text);
    tell_warning(t, text);
    tell_settle_briefly(t); /* the next process would not know who has paused it */
}

static void plan_deployment(struct op_tick *t, const struct replica_sets *s, struct object_plan *plan)
{
    const bool is_kept = stays_off(t, s);

    if (is_kept)
        tell_paused(t, s);
    sets_plan_leave(s, is_kept, plan);
}

static void plan_condition(struct op_tick *t, const struct replica_sets *s,
                           struct object_plan *plan)
{
    (void)t;
    if (deployment_left_paused(s->deployment))
        progress_plan_left(s->deployment, plan);
}

/*
 * Hand the Deployment back to Kubernetes. Returns false if this must be retried. The ReplicaSets
 * lose the annotation coalmine.dev/stable only after Kubernetes has seen the Deployment without it,
 * because Kubernetes would copy it to them again.
 */
static bool leave(struct op_tick *t, const struct replica_sets *s)
{
    const bool rolls_out = sets_hold_a_push(s) && !stays_off(t, s); /* with the pods that it has */

    if ((!rolls_out && !in_place_stop_trial(t)) || !in_place_change(t, plan_deployment))
        return false;
    for (int looks = 0; (s = in_place_look(t)) != NULL && !sets_are_observed(s); looks++) {
        if (looks == OBSERVE_LOOKS || !in_place_wait(t, side_version(s->deployment), 0)) {
            strbuf_addf(&t->text, "Kubernetes has not acted on %s.%s yet", t->spec->target_name,
                        t->job->ns);
            return false;
        }
    }
    return s && in_place_settle(t) && in_place_change(t, plan_condition);
}

/*
 * Might the PodTemplate that backs up the stable version exist? It is written before the takeover
 * annotates any object, and outlasts all those annotations.
 */
static bool has_stable_note(struct op_tick *t)
{
    char *name = build_join(t->spec->target_name, STABLE_SUFFIX);
    struct kube_error error;
    cJSON *note = NULL;
    const int code = kube_get(t->op->o.kube, &RESOURCE_POD_TEMPLATE, t->job->ns, name, &note, &error);

    json_free(note);
    free(name);
    return code == 0 || (code != -ENOENT && error.reason != KUBE_FORBIDDEN);
}

/*
 * Does the operator lack permission to list ReplicaSets, with no sign of an earlier takeover?
 * Without that permission it can take nothing over.
 */
static bool was_never_taken_over(struct op_tick *t)
{
    cJSON *target = NULL;
    bool never = t->reads.forbidden &&
                 cluster_get(t, &RESOURCE_DEPLOYMENT, t->job->ns, t->spec->target_name, &target,
                             &t->text) == 0 &&
                 !json_at(target, "metadata", "annotations", STABLE_ANNOTATION, NULL);

    json_free(target);
    return never && t->status.promoted == 0 && !has_stable_note(t);
}

void in_place_perform_leave(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    const struct replica_sets *s = in_place_look(t);

    (void)ask;
    if (s != NULL)
        answer->outcome = leave(t, s) ? OUTCOME_OK : OUTCOME_RETRY;
    else if (was_never_taken_over(t))
        strbuf_clear(&t->reads.failed);
}
