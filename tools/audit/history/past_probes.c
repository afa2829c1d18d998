/* Tell the user if a history may count the kubelet's probes as live traffic. */
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/lookup.h"
#include "adapters/metrics/promql/exporters.h"
#include "tools/audit/history/past_parts.h"
#include "tools/init/series/probes.h"

#define PROBES_SHARE_MIN 0.1
#define PROBES_SHARE_MAX 1.1 /* with more probes than requests, the library surely skips them */

/* Check whether `selector` reads an application's own HTTP requests, on all of its paths. */
static bool counts_all_paths(struct arena *arena, const char *selector)
{
    /* HTTP probes are no remote calls, and do not pass a gateway. */
    static const char *const without_probes[] = {"rpc",     "span", "envoy", "gateway", "haproxy",
                                                 "ingress", "kong", "aws_",  "traefik", NULL};
    const struct promql_tree *series = promql_tree(arena, selector, strlen(selector));
    const struct exporter *exporter;

    if (!series || series->kind != PROMQL_SERIES || !series->name)
        return false;
    exporter = exporter_of_series(series->name);
    if ((exporter && exporter->status) || contains_one_of(series->name, without_probes))
        return false;
    for (const struct promql_matcher *m = series->matchers; m; m = m->next)
        if (probes_may_filter(m->label, m->op, m->value))
            return false;
    return true;
}

void past_note_probes(struct whatif_setup *s, const struct primary_series *series)
{
    const struct spec *spec = &s->source.canary.spec;
    const struct history_sum sum = history_sum(&s->history, 0, s->history.count);
    const double seconds = (double)(sum.slots * s->history.step_ms) / 1000;
    const int64_t pods = spec->declares_replicas
                             ? spec->replicas
                             : manifests_pods(&s->manifests, s->source.doc).replicas;
    struct whatif_note *note;
    double share;

    if (!series->all || sum.requests == 0 || !counts_all_paths(s->arena, series->all))
        return;
    share = probes_per_second(s->arena, manifests_pod_spec(&s->manifests, s->source.doc)) *
            (double)(pods > 1 ? pods : 1) * seconds / (double)sum.requests;
    if (share < PROBES_SHARE_MIN || share > PROBES_SHARE_MAX)
        return;
    /* Nothing tells whether the library counts probes, so this is no flaw. */
    note = whatif_note(&s->plan.notes, s->arena,
                       arena_printf(s->arena,
                                    "all requests as live traffic, but %.0f%% of them may be "
                                    "probes. If so, fewer bad releases are caught; `coalmine init` "
                                    "says how many, and how to leave probes out",
                                    share < 1 ? 100 * share : 100),
                       NULL);
    if (note)
        note->is_simplified = true;
}
