/* What differs between two Canaries although the prover cannot see it. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/judge_spec.h"
#include "engine/judge.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "tools/prove/policy.h"

#define NAMED_MAX 5

/*
 * The fields that the comparison accounts for, or that move no user. Every other field counts as
 * unseen, so a new one is safe by default.
 */
static const char *const seen_in_spec[] = {"analysis", "canaryAnalysis", "progressDeadlineSeconds",
                                           "provider", "skipAnalysis",   "suspend",
                                           NULL};
static const char *const seen_in_analysis[] = {"alerts",
                                               "interval",
                                               "iterations",
                                               "maxWeight",
                                               "metrics",
                                               "stepWeight",
                                               "stepWeightPromotion",
                                               "stepWeights",
                                               "threshold",
                                               "webhooks",
                                               NULL};
static const char *const seen_annotations[] = {"git-path",     "git-secret", "metric-error-budget",
                                               "observe-only", "rollback",   "step-lengths",
                                               "watch",        NULL};

static bool says_nothing(const cJSON *v)
{
    return !v || cJSON_IsFalse(v) || cJSON_IsNull(v) ||
           ((cJSON_IsObject(v) || cJSON_IsArray(v)) && !v->child);
}

static void add_members(cJSON *unseen, const char *prefix, const cJSON *object,
                        const char *const *seen)
{
    struct strbuf path = STRBUF_INIT;

    for (const cJSON *m = build_members(object); m; m = m->next) {
        if (is_one_of(m->string, seen) || says_nothing(m))
            continue;
        strbuf_clear(&path);
        strbuf_addf(&path, "%s%s", prefix, m->string);
        build_set(unseen, strbuf_str(&path), build_copy(m));
    }
    strbuf_release(&path);
}

static void add_annotations(cJSON *unseen, const cJSON *annotations)
{
    for (const cJSON *a = build_members(annotations); a; a = a->next)
        if (is_policy_annotation(a->string) &&
            strncmp(a->string, JUDGE_ANNOTATIONS ".", strlen(JUDGE_ANNOTATIONS ".")) != 0 &&
            !is_one_of(a->string + strlen(ANNOTATION_PREFIX), seen_annotations))
            build_set(unseen, a->string, build_copy(a));
}

/*
 * Collect the Canary's settings that the prover cannot see in a JSON object, which the caller
 * frees. The keys are the names to print, such as "analysis.mirror". The provider, the ready
 * thresholds and quick-revert have their effective values, including defaults.
 */
static cJSON *unseen_fields(const struct proved_canary *c)
{
    const cJSON *spec = json_get(c->object, "spec"), *analysis = json_get(spec, "analysis");
    const struct analysis_spec *an = &c->spec->analysis;
    cJSON *unseen = build_object("provider", build_str(c->spec->provider), NULL);

    add_members(unseen, "", spec, seen_in_spec);
    add_members(unseen, "analysis.", analysis ? analysis : json_get(spec, "canaryAnalysis"),
                seen_in_analysis);
    add_annotations(unseen, json_at(c->object, "metadata", "annotations", NULL));
    build_set(unseen, "analysis.primaryReadyThreshold", build_int(an->primary_ready_threshold));
    build_set(unseen, "analysis.canaryReadyThreshold", build_int(an->canary_ready_threshold));
    build_set(unseen, ANNOTATION_PREFIX "quick-revert", build_int(c->spec->quick_revert_ms));
    return unseen;
}

static void add_differing(cJSON *names, const cJSON *a, const cJSON *b)
{
    for (const cJSON *m = build_members(a); m; m = m->next)
        if (!json_equal(m, json_get(b, m->string)))
            build_append(names, build_str(m->string));
    for (const cJSON *m = build_members(b); m; m = m->next)
        if (!json_get(a, m->string))
            build_append(names, build_str(m->string));
}

/*
 * Add an entry to `names` for each webhook whose timeout, retries or disableTLS differ between `a`
 * and `b`, except event webhooks. These settings can change the result of a slow or flaky server.
 */
static void add_hooks(cJSON *names, const struct analysis_spec *a, const struct analysis_spec *b)
{
    for (const struct hook_spec *x = a->hooks; x && x < a->hooks + a->hook_count; x++)
        for (const struct hook_spec *y = b->hooks; y && y < b->hooks + b->hook_count; y++) {
            const char *field = delay_of_attempt(x) != delay_of_attempt(y) ? "timeout"
                                : x->retries != y->retries                 ? "retries"
                                : x->disable_tls != y->disable_tls         ? "disableTLS"
                                                                           : NULL;

            if (field && x->type == y->type && x->type != HOOK_EVENT &&
                strcmp(x->name, y->name) == 0)
                build_append(names, build_strf("%s of webhook \"%s\"", field, x->name));
        }
}

/*
 * Add the MetricTemplates that both Canaries use, and that differ, to `names`. A template that only
 * one Canary names belongs to a change of metrics, which the prover sees.
 */
static void add_templates(cJSON *names, const cJSON *a, const cJSON *b)
{
    for (const cJSON *t = build_members(a); t; t = t->next)
        if (json_get(b, t->string) && !json_equal(t, json_get(b, t->string)))
            build_append(names, build_strf("MetricTemplate %s", t->string));
}

/* ---- edits after which the two policies no longer get the same answers ---- */

bool change_loosens(struct threshold_range was, struct threshold_range is)
{
    return (was.has_max && (!is.has_max || is.max > was.max)) ||
           (was.has_min && (!is.has_min || is.min < was.min));
}

const struct hook_spec *hook_with_same_name(const struct spec *spec, const struct hook_spec *hook)
{
    for (uint32_t i = 0; i < spec->analysis.hook_count; i++)
        if (spec->analysis.hooks[i].type == hook->type &&
            is_same_text(spec->analysis.hooks[i].name, hook->name))
            return &spec->analysis.hooks[i];
    return NULL;
}

bool hook_only_starts_command(const struct hook_spec *hook)
{
    return *hook_metadata(hook, "cmd") &&
           is_same_text(or_default(hook_metadata(hook, "type"), "cmd"), "cmd");
}

const struct hook_spec *change_hides_disaster(const struct spec *was, const struct spec *is)
{
    bool has_disaster = false;

    for (uint32_t i = 0; i < was->analysis.metric_count; i++)
        has_disaster |=
            was->analysis.metrics[i].judge.disaster > 0 && !was->analysis.metrics[i].observe_only;
    for (uint32_t i = 0; has_disaster && i < is->analysis.hook_count; i++) {
        const struct hook_spec *hook = &is->analysis.hooks[i];

        if (hook->type == HOOK_ROLLOUT && !hook_only_starts_command(hook) &&
            !hook_with_same_name(was, hook))
            return hook;
    }
    return NULL;
}

/* Find the first weight of `is` that can give a larger share than in `was`, or return 0. */
static int32_t first_larger_step(struct share_side was, struct share_side is)
{
    struct share new_share, old_share;

    if (!spec_knows_pods(was.spec) || !spec_knows_pods(is.spec) || !pace_has_weights(is.spec))
        return 0;
    for (int step = 0; step < WEIGHT_TOTAL; step++) {
        was.weight = is.weight = pace_next_weight(is.spec, is.weight);
        if (is.weight == 0 || share_can_exceed(is, was, &new_share, &old_share))
            return is.weight;
    }
    return 0;
}

int32_t change_enlarges_step(const struct spec *was, const struct spec *is)
{
    return first_larger_step((struct share_side){.spec = was}, (struct share_side){.spec = is});
}

/*
 * Check whether a judge that reads the primary may stop less under the new bounds. The prover gives
 * a statistical test its verdict whatever its bounds are. And a primary that breaks only a stricter
 * bound excuses the canary, or turns a disaster into one failed check, which delays the rollback.
 */
static bool may_stop_less(const struct metric_spec *was, const struct metric_spec *is,
                          bool allows_delay)
{
    struct threshold_range before, after;

    metric_bounds(was, &before);
    metric_bounds(is, &after);
    if (judge_compares(&was->judge))
        return judge_uses_bounds(&was->judge) && change_loosens(before, after);
    return (is->judge.excused_by_primary || (was->judge.disaster > 0 && !allows_delay)) &&
           change_loosens(after, before);
}

/* Add each metric to `names` whose judge reads another window, or may stop less. */
static void add_judges(cJSON *names, const struct analysis_spec *was,
                       const struct analysis_spec *is, bool allows_delay)
{
    for (uint32_t i = 0; i < was->metric_count; i++) {
        const struct metric_spec *x = &was->metrics[i], *y = NULL;

        for (uint32_t k = 0; k < is->metric_count; k++)
            if (is_same_text(x->name, is->metrics[k].name) && (!y || k == i))
                y = &is->metrics[k];
        if (!y || x->observe_only)
            continue;
        if (judge_gathers(&x->judge) != judge_gathers(&y->judge))
            build_append(names, build_strf("gather, and so the wait, of metric %s", x->name));
        else if (may_stop_less(x, y, allows_delay))
            build_append(names,
                         build_strf("a bound of metric %s (its judge reads the primary)", x->name));
    }
}

static void add_other_answers(cJSON *names, const struct spec *was, const struct spec *is,
                              const struct prove_options *options)
{
    const struct hook_spec *hook = change_hides_disaster(was, is);

    if (was->skip_analysis)
        return;
    add_judges(names, &was->analysis, &is->analysis, options->allows_later_timeout);
    if (hook)
        build_append(names,
                     build_strf("webhook \"%s\" (its failure hides a disaster)", hook->name));
    if (first_larger_step((struct share_side){was, options->old_pods, 0},
                          (struct share_side){is, options->pods, 0}) > 0)
        build_append(names, build_str("the pods of a step"));
}

void canaries_unseen_changes(const struct proved_canary *a, const struct proved_canary *b,
                             const struct prove_options *options, struct strbuf *out)
{
    cJSON *fields_a = unseen_fields(a), *fields_b = unseen_fields(b), *names = build_list(NULL);
    size_t count = 0;

    add_templates(names, a->templates, b->templates);
    add_hooks(names, &a->spec->analysis, &b->spec->analysis);
    add_differing(names, fields_a, fields_b);
    add_other_answers(names, b->spec, a->spec, options);
    for (const cJSON *name = names->child; name && count < NAMED_MAX; name = name->next)
        strbuf_addf(out, "%s%s", count++ > 0 ? ", " : "", name->valuestring);
    if (json_count(names) > count)
        strbuf_addf(out, " and %zu more", json_count(names) - count);
    json_free(fields_a);
    json_free(fields_b);
    json_free(names);
}
