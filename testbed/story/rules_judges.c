/* What the judge of a metric makes of one reading, by docs/reference/judges.md. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define DISASTER_ERRORS 5

const char *asked_judge(const struct stage *s, const struct watched *w, const char *metric)
{
    const cJSON *annotations = annotations_of(s, w);
    char name[200];

    (void)snprintf(name, sizeof(name), "coalmine.dev/judge.%s", metric);
    return json_str_or(annotations, name, json_str(annotations, "coalmine.dev/judge"));
}

double asked_judge_number(const char *judge, const char *word)
{
    const char *at = judge ? strstr(judge, word) : NULL;

    return at ? (double)strtoll(at + strlen(word), NULL, 10) : 0;
}

bool judges_keep_no_history(const struct stage *s, const struct watched *w, const struct asked *a)
{
    for (const cJSON *metric = a->metrics ? a->metrics->child : NULL; metric;
         metric = metric->next) {
        const char *judge = asked_judge(s, w, json_text(metric, "name"));

        if (judge && (!starts_with(judge, "threshold") || strstr(judge, "min-samples=")))
            return false;
    }
    return true;
}

static double allowed_percent(const cJSON *metric)
{
    const cJSON *min = json_at(metric, "thresholdRange", "min", NULL);

    return cJSON_IsNumber(min) ? 100 - min->valuedouble : 100;
}

static double errors_in(const struct story_reading *r)
{
    return (double)r->requests * (100 - r->value) / 100;
}

bool reading_has_too_few(const char *judge, const struct story_reading *r, const cJSON *metric)
{
    const double wanted = asked_judge_number(judge, "gather=");

    if (judge == NULL || r->requests < 0)
        return false;
    if (wanted == 0) /* If all of few requests fail, the verdict is certain. */
        return r->value > 0;
    if ((double)r->requests >= wanted)
        return false;
    if (strcmp(r->metric, "request-duration") == 0) /* in a life, all requests take equally long */
        return !reading_is_bad(r, metric) || (double)r->requests < wanted / 10 + 1;
    return strcmp(r->metric, "request-success-rate") != 0 ||
           errors_in(r) < wanted * allowed_percent(metric) / 100 + 1;
}

bool reading_is_disaster(const char *judge, const struct story_reading *r, const cJSON *metric)
{
    const double factor = asked_judge_number(judge, "disaster=");

    return factor > 0 && r->kind == READING_VALUE &&
           (r->requests < 0 || errors_in(r) >= DISASTER_ERRORS) &&
           (r->value <= 0 || 100 - r->value >= factor * allowed_percent(metric));
}
