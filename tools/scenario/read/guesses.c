#include "tools/scenario/read/guesses.h"

#include "adapters/base/words.h"
#include "tools/scenario/example.yaml.h"

/* Each place in a scenario is known by a name that is valid only there. */
#define TOP "timeline "
#define MODEL "outages "
#define VERSION "coldPods "
#define ONSET "slowdown "
#define WORLD "startup "
#define ACTION "deploy "
#define FAULT "lands " /* and an entry of the timeline */
#define ASK "metrics-open " /* the value of `fail` */
#define SOURCE "during "
#define DURING "is "
#define WEBHOOK "takes unlucky "
#define EXPECT "finished "
#define FINISHED "before "
#define STATE "statusWeight " /* `expect`, `never` and an entry of `states` */
#define NEVER "alert "
#define MESSAGE "count "
#define PHASE "Succeeded "

static const struct guess {
    const char *places, *words; /* separated by blanks */
    const char *hint;
} guesses[] = {
    /* clang-format off */
    {TOP, "name description scenario", "did you mean title?"},
    {TOP, "expected expectations assert assertions then", "did you mean expect?"},
    {TOP, "duration", "write `until: 1h`"},
    {TOP, "webhooks webhook gates approvals",
     "write `hooks: {NAME: 500}`, or for a gate `hooks: {NAME: {at: {0s: closed, 10m: open}}}`"},
    {TOP, "events steps releases deploys actions",
     "write `timeline: [{at: 0s, deploy: v2}, {at: 3m, deploy: v3}]`"},
    {TOP MODEL FAULT, "release version versions errors errorRate error-rate", HINT_ERRORS},
    {TOP MODEL FAULT, "latency",
     "at the top level, write `model: {requests: 100, versions: {v2: {latency: {p99: 900ms}}}}`"},
    {TOP MODEL, "traffic rps requests", "at the top level, write `model: {requests: 100}`"},
    {TOP MODEL FAULT, "prometheus metricsServer",
     "at the top level, write `model: {requests: 100, outages: [{from: 0s, to: 1h}]}`"},
    {ASK, "prometheus Prometheus metrics metricsServer metrics-server metricServer metric-server",
     "for an outage of the metric server, write `fail: metric`"},
    {TOP VERSION WORLD, "pods ready readiness neverReady startup",
     "at the top level, write `world: {revisions: {v2: {startup: never}}}`"},
    {TOP VERSION WORLD FAULT, "crash crashes crashAfter crashLoop",
     "at the top level, write `timeline: [{at: 0s, deploy: v2}, {at: 2m, pods: {canary: restarting}}]`"},
    {VERSION, "errorRate error-rate", "write `errors: 5%`"},
    {VERSION, "after from weight fromWeight",
     "write `onset: {after: 2m, errors: 5%}` or `onset: {weight: 20, errors: 5%}`"},
    {ONSET, "latency", "write `slowdown: 10`, which multiplies the version's `latency`"},
    {ACTION, "webhook status", "write `hook: {NAME: 500}`"},
    {SOURCE, "values", "write the list alone, as in `[100, 92]`"},
    {SOURCE, "column col header", "choose the column with `name: COLUMN`"},
    {DURING, "at until value", "write `{from: 2m, to: 4m, is: 92}`"},
    {WEBHOOK, "at after from until",
     "write the webhook's answers by time as `{at: {0s: closed, 10m: open}}`"},
    {STATE, "outcome result status verdict rollback rolledBack", HINT_PHASE},
    {PHASE, "Promoted promoted RolledBack rolledBack rolled-back Rollback rollback Aborted",
     HINT_PHASE},
    {EXPECT FINISHED, "within duration maxDuration deadline before max rollbackWithin "
                      "rolledBackWithin promotedWithin",
     "write `finished: {before: 15m}`"},
    {EXPECT FINISHED, "min minDuration after notBefore",
     "write `finished: {after: 3m}`. It includes the start of the pods and the promotion, so add "
     "their time to that of the analysis"},
    {EXPECT, "reason because metric failedMetric failedWebhook",
     "write `cause: NAME`, with the name of a metric or webhook"},
    {EXPECT NEVER, "weight traffic maxWeight maxTraffic maxCanaryWeight",
     "write `maxWeight: 30`, directly under `expect`"},
    {EXPECT, "steps", "write `weights: [10, 20, 30, 0]`; a release ends at 0"},
    {EXPECT, "webhooks webhooksCalled called", "write `hooks: {NAME: 1}`, with the number of calls"},
    {EXPECT, "at", "write `states: [{at: 2m, phase: Progressing}]`"},
    {EXPECT, "version", "write `promoted: v2`"},
    {EXPECT, "alert alerted notified notifications noAlerts", HINT_ALERTS},
    {MESSAGE, "name to severity", "for an alert, write only its name: `alerts: [NAME]`"},
    /* clang-format on */
};

const char *guess_hint(const char *word, const char *const *names)
{
    for (const struct guess *g = guesses; g < guesses + sizeof guesses / sizeof *guesses; g++) {
        if (!part_is_listed(word, strlen(word), g->words))
            continue;
        for (const char *const *name = names; *name; name++)
            if (**name && part_is_listed(*name, strlen(*name), g->places))
                return g->hint;
    }
    return NULL;
}

void guess_print_example(FILE *out)
{
    (void)fflush(stdout);
    (void)fputs("\nA scenario looks like this. The commented lines are alternatives, and words in\n"
                "capitals stand for names in your Canary:\n\n",
                out);
    for (const char *line = example_yaml; *line; line = strchr(line, '\n') + 1)
        (void)fprintf(out, "  %.*s\n", (int)strcspn(line, "\n"), line);
}
