/* Leaves probes out of a history where the operator would leave them out (probe_filter.h). */
#include <errno.h>

#include "adapters/base/json_build.h"
#include "adapters/metrics/queries/probe_filter.h"
#include "tools/audit/fetch/fetching.h"

static bool may_lack_probes(const struct primary_series *s, const struct metric_spec *m)
{
    return m && probe_filter_applies(s->spec, m);
}

/* Ask for the label that had probes most recently. */
static int find_label(struct fetching *f, const char *selector, const char **ret_label)
{
    const int rc = fetching_ask(f, probe_label_query(f->arena, selector), FETCH_PROBE);

    *ret_label = nullptr;
    for (uint32_t i = f->count; rc == 0 && f->row_count > 0 && !*ret_label && i-- > 0;)
        if (f->rows[0].values[i] >= 1 && f->rows[0].values[i] < 1000)
            *ret_label = probe_label_of_value((uint64_t)f->rows[0].values[i]);
    return rc;
}

/* One history cannot switch with the traffic, so it follows what holds half of the time. */
static int usually_suffice(struct fetching *f, const char *others, bool *ret_suffice)
{
    const char *query = arena_printf(f->arena, "max(sum by (le) (increase(%s[%llds])))", others,
                                     (long long)(PROBE_FILTER_LONG_MS / SECOND_MS));
    const int rc = fetching_ask(f, query, FETCH_PROBE);
    uint32_t known = 0, enough = 0;

    for (uint32_t i = 0; rc == 0 && f->row_count > 0 && i < f->count; i++) {
        known += f->rows[0].values[i] >= 0; /* NaN = no series */
        enough += f->rows[0].values[i] >= (float)PROBE_FILTER_REQUESTS;
    }
    *ret_suffice = enough > 0 && 2 * enough >= known;
    return rc;
}

int probe_paths_ask(struct fetching *f, const struct fetch_request *request, const char *selector,
                    const char **ret_matcher)
{
    const struct primary_series *s = request->series;
    const char *label, *matcher = nullptr;
    bool suffice = false;
    int rc;

    *ret_matcher = nullptr;
    if (!may_lack_probes(s, s->of_errors ? s->of_errors : s->of_latency))
        return 0;
    fetching_use_probes(f);
    rc = find_label(f, selector, &label);
    if (rc == 0 && label)
        matcher = probe_matcher(f->arena, label);
    if (matcher)
        rc = usually_suffice(f, selector_with(f->arena, selector, matcher), &suffice);
    if (rc == -EIO && !f->server->is_down) { /* the operator counts probes in such a store, too */
        f->error = nullptr;
        return 0;
    }
    if (rc == 0 && suffice && request->survey)
        build_set(request->survey, "probeLabel", build_str(label));
    *ret_matcher = suffice ? matcher : nullptr;
    return rc;
}

struct primary_series series_without_probes(struct arena *arena, const struct primary_series *s,
                                            const char *matcher)
{
    struct primary_series without = series_narrowed(arena, s, matcher);

    if (!may_lack_probes(s, s->of_latency)) { /* a query of the user's counts what it selects */
        without.buckets = s->buckets;
        without.sum = s->sum;
        without.spread = s->spread;
        without.sum_beside = s->sum_beside;
    }
    return without;
}
