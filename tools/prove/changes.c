/* What differs between two Canaries although the prover cannot see it. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/judge_spec.h"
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

void canaries_unseen_changes(const struct proved_canary *a, const struct proved_canary *b,
                             struct strbuf *out)
{
    cJSON *fields_a = unseen_fields(a), *fields_b = unseen_fields(b), *names = build_list(NULL);
    size_t count = 0;

    add_templates(names, a->templates, b->templates);
    add_hooks(names, &a->spec->analysis, &b->spec->analysis);
    add_differing(names, fields_a, fields_b);
    for (const cJSON *name = names->child; name && count < NAMED_MAX; name = name->next)
        strbuf_addf(out, "%s%s", count++ > 0 ? ", " : "", name->valuestring);
    if (json_count(names) > count)
        strbuf_addf(out, " and %zu more", json_count(names) - count);
    json_free(fields_a);
    json_free(fields_b);
    json_free(names);
}
