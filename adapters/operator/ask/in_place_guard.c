/* What must hold before a takeover and before each release in place. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/shell_word.h"
#include "adapters/operator/ask/in_place.h"

/* ---- the admission policies ---- */

/*
 * Patch `live` as a dry run, as if somebody else wrote it: set the annotation coalmine.dev/stable
 * to `mark`, and merge `spec`. Frees `mark` and `spec`. Returns what the API server would store,
 * which the caller frees, or NULL with t->text.
 */
static cJSON *try_patch(struct op_tick *t, const struct resource *r, const cJSON *live, cJSON *mark,
                        cJSON *spec)
{
    const struct kube_patch_options options = {.kind = KUBE_PATCH_MERGE, .dry_run = true};
    cJSON *patch = build_object("spec", spec, NULL), *answer = NULL;
    struct kube_error error;

    build_set(build_child(build_child(patch, "metadata"), "annotations"), STABLE_ANNOTATION, mark);
    if (kube_patch_with(t->op->o.kube, r, t->job->ns, object_name(live), &options, patch, &answer,
                        &error) != 0)
        strbuf_addf(&t->text, "testing the admission policies on %s %s.%s failed: %s", r->kind,
                    object_name(live), t->job->ns, error.message);
    json_free(patch);
    return answer;
}

/*
 * Test the admission policies with dry runs, and store the result in the tick's `guard`. A blocked
 * ReplicaSet must not grow, and nobody else may choose the stable version.
 */
static void test_guard(struct op_tick *t, const struct replica_sets *s)
{
    const cJSON *live = s->newest ? s->newest : s->all->child;
    const int64_t more = 2 * (int64_t)s->pods.total.replicas + 1000;
    cJSON *set, *deployment;

    if (live == NULL) {
        strbuf_addf(&t->text, "%s.%s has no ReplicaSet yet", t->spec->target_name, t->job->ns);
        return;
    }
    set = try_patch(t, &RESOURCE_REPLICASET, live, build_str("probe"),
                    build_object("replicas", build_int(more), NULL));
    deployment =
        set ? try_patch(t, &RESOURCE_DEPLOYMENT, s->deployment, build_str("probe"), NULL) : NULL;
    if (deployment) {
        const cJSON *marks = json_at(deployment, "metadata", "annotations", NULL);
        const bool works = json_int(json_get(set, "spec"), "replicas", more) < more &&
                           strcmp(json_text(marks, STABLE_ANNOTATION), "probe") != 0;

        t->ask->in_place->guard = works ? GUARD_WORKS : GUARD_GONE;
    }
    json_free(deployment);
    json_free(set);
}

bool in_place_is_guarded(struct op_tick *t, const struct replica_sets *s)
{
    struct in_place_job *j = in_place_job(t);
    const char *text;

    if (t->ask->in_place->guard == GUARD_UNTESTED)
        test_guard(t, s);
    if (t->ask->in_place->guard == GUARD_WORKS)
        j->told_guard = 0;
    if (t->ask->in_place->guard != GUARD_GONE)
        return t->ask->in_place->guard == GUARD_WORKS;
    strbuf_clear(&t->text);
    strbuf_addf(&t->text,
                "No admission policy holds %s.%s, so its versions roll out without a verdict. Set "
                "the chart's value inPlace.enabled, which needs Kubernetes 1.36 or the feature "
                "gate MutatingAdmissionPolicy",
                t->spec->target_name, t->job->ns);
    text = arena_strdup(t->arena, strbuf_str(&t->text));
    if (text && j->told_guard != s->target) {
        j->told_guard = s->target;
        tell_event_for(t, "GuardMissing", LEVEL_WARNING, "", text);
        tell_warning(t, text);
    }
    return false;
}

/*
 * Does the API server accept a dry run that marks the Deployment's rollout as complete during
 * analysis? The admission policy `clock` should keep the old condition instead, as it also does
 * after a rejection.
 */
static bool accepts_false_success(struct op_tick *t, const cJSON *deployment)
{
    const struct kube_patch_options options = {
        .kind = KUBE_PATCH_MERGE, .subresource = "status", .dry_run = true};
    cJSON *success =
        build_object("type", build_str("Progressing"), "status", build_str("True"), "reason",
                     build_str("NewReplicaSetAvailable"), "message", build_str("probe"), NULL);
    cJSON *status =
        build_object("replicas", build_int(INT32_MAX), "updatedReplicas", build_int(INT32_MAX),
                     "conditions", build_list(success, NULL), NULL);
    cJSON *patch = build_object("status", status, NULL), *answer = NULL;
    struct kube_error unused;
    const bool accepts =
        kube_patch_with(t->op->o.kube, &RESOURCE_DEPLOYMENT, t->job->ns, object_name(deployment),
                        &options, patch, &answer, &unused) == 0 &&
        marked_hash(answer) && json_at(answer, "status", "updatedReplicas", NULL);

    json_free(answer);
    json_free(patch);
    return accepts;
}

void in_place_test_clock(struct op_tick *t, const struct replica_sets *s)
{
    revision_t *tested = &in_place_job(t)->tested_clock;
    const char *text;

    if (*tested == s->target || s->canary == NULL)
        return;
    *tested = s->target;
    if (!accepts_false_success(t, s->deployment))
        return;
    text = arena_printf(t->arena,
                        "The admission policy clock does not work on %s.%s. The release goes on, "
                        "but a deploy tool may miss its verdict. Upgrade Coalmine's chart, and "
                        "check that it supports this version of Kubernetes",
                        t->spec->target_name, t->job->ns);
    if (text) {
        tell_event_for(t, "GuardMissing", LEVEL_WARNING, "", text);
        tell_warning(t, text);
    }
}

/* ---- the Deployment ---- */

/*
 * Return the annotation prefix of the tool that has applied `config`, or "". Argo CD and Flux mark
 * what they apply, and obey only annotations with their own prefix.
 */
static const char *prefix_of_tool(const cJSON *config)
{
    if (json_at(config, "metadata", "annotations", ARGO_TRACKING, NULL))
        return "argocd.argoproj.io/";
    if (json_at(config, "metadata", "labels", FLUX_NAME, NULL))
        return "kustomize.toolkit.fluxcd.io/";
    return "";
}

/*
 * Does this config lack an annotation that keeps its deploy tool from pruning it? Returns false if
 * the config cannot be read.
 */
static bool may_be_pruned(struct op_tick *t, const struct resource *r, const char *name)
{
    struct strbuf unused = STRBUF_INIT;
    cJSON *config = NULL;
    bool may = cluster_get(t, r, t->job->ns, name, &config, &unused) == 0;
    const cJSON *annotations = json_at(config, "metadata", "annotations", NULL);
    const char *prefix = prefix_of_tool(config);

    for (const cJSON *a = build_members(annotations); a && may; a = a->next)
        may = strncmp(a->string, prefix, strlen(prefix)) != 0 ||
              !config_annotation_keeps(a->string, json_text(annotations, a->string));
    strbuf_release(&unused);
    json_free(config);
    return may;
}

static bool has_generated_config(struct op_tick *t, const cJSON *deployment)
{
    cJSON *named = configs_named(json_at(deployment, "spec", "template", "spec", NULL));
    bool has = false;

    for (const cJSON *c = build_members(named); c && !has; c = c->next) {
        const struct resource *r = configs_resource(c->string);
        const char *name = strchr(c->string, '/') + 1;

        has = config_name_is_generated(name) && may_be_pruned(t, r, name);
        if (has)
            strbuf_addf(&t->text,
                        "%s %s has a generated name, so the next push would delete it while the "
                        "old pods need it; " KEEP_CONFIG_HINT " (whichever your tool reads)",
                        r->kind, name);
    }
    json_free(named);
    return has;
}

bool in_place_refuses(struct op_tick *t, const struct replica_sets *s)
{
    bool refuses = s->pods.total.recreates;

    if (canary_is_installed(newest(t)) && sets_hold_restored(s)) {
        strbuf_addf(&t->text,
                    "%s.%s was restored from a backup, and names a version that was not promoted. "
                    "The version that served before serves again. Revert it, push a fix, or have "
                    "it judged anew with: kubectl -n %s rollout restart deploy/%s",
                    t->spec->target_name, t->job->ns, t->job->ns,
                    shell_word(t->spec->target_name).text);
        t->obstacle = arena_strdup(t->arena, strbuf_str(&t->text));
        return true;
    }
    strbuf_addf(&t->text, "%s.%s cannot be released in place: ", t->spec->target_name, t->job->ns);
    if (refuses)
        strbuf_adds(&t->text, "its strategy is Recreate; use RollingUpdate");
    else if (!t->op->o.no_config_tracking)
        refuses = has_generated_config(t, s->deployment);
    strbuf_adds(&t->text, ", or create the Canary again without " IN_PLACE_ANNOTATION
                          " to release with a -primary copy");
    if (refuses)
        t->obstacle = arena_strdup(t->arena, strbuf_str(&t->text));
    else
        strbuf_clear(&t->text);
    in_place_job(t)->refused = refuses ? s->target : 0;
    return refuses;
}
