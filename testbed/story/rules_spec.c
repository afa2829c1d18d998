/* What a Canary asks for. It is read from the cluster, without the operator's own reader. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/num.h"
#include "testbed/story/rules_parts.h"

static ms_t duration_of(const char *text, ms_t otherwise)
{
    const char *unit;
    size_t unit_len;
    int64_t ns;

    return *text && duration_parse(text, strcspn(text, " "), &ns, &unit, &unit_len) == DURATION_OK
               ? ns / 1000000
               : otherwise;
}

const cJSON *annotations_of(const struct stage *s, const struct watched *w)
{
    return json_at(stage_canary(s, w->name), "metadata", "annotations", NULL);
}

const cJSON *status_of(const struct stage *s, const struct watched *w)
{
    return json_get(stage_canary(s, w->name), "status");
}

/* So many checks fit into a length of time. */
static unsigned checks_in(ms_t length_ms, const struct story_asked *a)
{
    return (unsigned)((length_ms + a->interval_ms - 1) / a->interval_ms);
}

static void add_annotations(const cJSON *annotations, struct story_asked *a)
{
    const char *lengths = json_text(annotations, "coalmine.dev/step-lengths"),
               *step = strchr(lengths, '=');
    const char *judge = json_text(annotations, "coalmine.dev/judge.request-success-rate"),
               *wait = strstr(judge, "max-wait=");
    ms_t watch_ms = duration_of(json_text(annotations, "coalmine.dev/watch"), 0),
         step_ms = duration_of(step ? step + 1 : "", a->interval_ms),
         warm_up_ms = duration_of(json_text(annotations, "coalmine.dev/warm-up"), 0);

    if (warm_up_ms > 0) /* in a life, each window is as long as the interval, or a minute */
        a->warm_up_checks = checks_in(warm_up_ms + longer_ms(a->interval_ms, 60000), a);
    if (step && strcmp(step, "=manual") == 0)
        a->manual_weight = *lengths == 'p' ? 100 : strtol(lengths, NULL, 10);
    if (strstr(judge, "gather="))
        a->gather_ms = duration_of(wait ? wait + strlen("max-wait=") : "", 3600000);
    a->watches = watch_ms > 0;
    a->quick_revert_ms = duration_of(json_text(annotations, "coalmine.dev/quick-revert"), watch_ms);
    if (json_get(annotations, "coalmine.dev/rollback"))
        a->at_once = strcmp(json_text(annotations, "coalmine.dev/rollback"), "at-once") == 0;
    a->more_checks = checks_in(watch_ms, a) + checks_in(step_ms, a) - 1;
}

bool asked_no_mesh(const struct stage *s, const cJSON *canary)
{
    const char *provider = json_text(json_get(canary, "spec"), "provider");

    return strcmp(*provider ? provider : s->options.mesh_provider, "kubernetes") == 0;
}

struct story_asked asked_by(const struct stage *s, const struct watched *w)
{
    const cJSON *spec = json_get(stage_canary(s, w->name), "spec"),
                *analysis = json_get(spec, "analysis"), *steps = json_get(analysis, "stepWeights");
    const struct deviations deviations = story_deviations(&s->options);
    int64_t step = json_int(analysis, "stepWeight", 0), most = json_int(analysis, "maxWeight", 100);
    struct story_asked a = {.interval_ms = duration_of(json_text(analysis, "interval"), 60000),
                            .deadline_ms = json_int(spec, "progressDeadlineSeconds", 600) * 1000,
                            .threshold = json_int(analysis, "threshold", 0),
                            .step = step,
                            .weight_max = step > 0 ? most + step - 1 : 100,
                            .checks = (unsigned)json_int(analysis, "iterations", 0),
                            .metrics = json_get(analysis, "metrics"),
                            .webhooks = json_get(analysis, "webhooks"),
                            .skips = json_bool(spec, "skipAnalysis", false)};

    a.has_steps = a.checks == 0 && (steps || step > 0) && !w->has_no_mesh;
    a.matches = json_get(analysis, "match") != NULL;
    a.step_weights = steps;
    a.promotion_step = json_int(analysis, "stepWeightPromotion", 0);
    if (json_count(steps) > 0)
        a.last_step = cJSON_GetArrayItem(steps, (int)json_count(steps) - 1)->valueint;
    else if (step > 0)
        a.last_step = (most + step - 1) / step * step;
    if (a.last_step > 100)
        a.last_step = 100;
    if (a.checks == 0)
        a.checks = steps                     ? (unsigned)json_count(steps)
                   : step > 0 && step < most ? (unsigned)((most + step - 1) / step)
                                             : 1;
    a.at_once = deviations_have(&deviations, DEV_ROLLBACK_AT_ONCE);
    add_annotations(annotations_of(s, w), &a);
    a.at_once |= w->is_in_place;
    return a;
}

bool reading_is_bad(const struct story_reading *r, const cJSON *metric)
{
    const cJSON *range = json_get(metric, "thresholdRange"), *min = json_get(range, "min"),
                *max = json_get(range, "max");

    return r->kind == READING_VALUE && ((cJSON_IsNumber(min) && r->value < min->valuedouble) ||
                                        (cJSON_IsNumber(max) && r->value > max->valuedouble));
}

const char *asked_metric_name(const cJSON *metric)
{
    const char *template = json_text(json_get(metric, "templateRef"), "name");

    return *template ? template : json_text(metric, "name");
}

bool is_only_observed(const struct stage *s, const struct watched *w, const cJSON *metric)
{
    const char *list = json_text(annotations_of(s, w), "coalmine.dev/observe-only"),
               *name = json_text(metric, "name");

    for (; *list; list += strcspn(list, ",")) {
        list += strspn(list, ", ");
        if (strcspn(list, ",") == strlen(name) && strncmp(list, name, strlen(name)) == 0)
            return true;
    }
    return false;
}

unsigned asked_count_hooks(const struct story_asked *a, const char *type)
{
    unsigned count = 0;

    for (const cJSON *hook = a->webhooks ? a->webhooks->child : NULL; hook; hook = hook->next)
        count += strcmp(json_str_or(hook, "type", "rollout"), type) == 0;
    return count;
}

bool asked_has_hook(const struct story_asked *a, const char *type)
{
    return asked_count_hooks(a, type) > 0;
}

bool has_gate(const struct stage *s, const struct story_asked *a, const char *type, bool open)
{
    const cJSON *hook;

    cJSON_ArrayForEach(hook, a->webhooks)
    {
        if (strcmp(json_str_or(hook, "type", "rollout"), type) == 0 &&
            (answers_hook(s, json_text(hook, "name")).status < 300) == open)
            return true;
    }
    return false;
}

bool has_denied_hook(const struct stage *s, const struct story_asked *a)
{
    const cJSON *hook;

    cJSON_ArrayForEach(hook, a->webhooks)
    {
        const char *type = json_text(hook, "type");

        if (answers_hook(s, json_text(hook, "name")).is_denied && strcmp(type, "event") != 0 &&
            strcmp(type, "post-rollout") != 0)
            return true;
    }
    return false;
}

bool hooks_may_fail(const struct stage *s, const struct story_asked *a)
{
    return has_gate(s, a, "pre-rollout", false) || has_gate(s, a, "rollout", false) ||
           has_gate(s, a, "rollback", true);
}

ms_t hooks_take_ms(const struct stage *s, const struct story_asked *a)
{
    ms_t sum_ms = 0;

    for (const cJSON *hook = a->webhooks ? a->webhooks->child : NULL; hook; hook = hook->next)
        sum_ms += answers_hook(s, json_text(hook, "name")).takes_ms;
    return sum_ms;
}
