/* Ask whether a store mixes a service's series with those of other clusters, or has them twice. */
#include "tools/audit/fetch/fetching.h"

#include <errno.h>

#include "adapters/base/json_build.h"
#include "tools/init/series/clusters.h"

enum { SCRAPE_PROBES = 12 };

struct asking_store {
    struct fetching *f;
    int rc;
};

/* Run a query at the moments that `f` has. A refusal gives no series, and is no error. */
static const cJSON *ask(void *self, const char *query)
{
    struct asking_store *a = self;
    struct fetching *f = a->f;
    const uint32_t accepted = f->server->accepted[FETCH_PROBE];
    cJSON *series;
    int rc;

    if (a->rc != 0)
        return NULL;
    series = f->series = build_list(NULL);
    rc = fetching_ask(f, query, FETCH_PROBE);
    f->series = NULL;
    f->server->accepted[FETCH_PROBE] = accepted; /* a refusal says nothing about other queries */
    if (!arena_adopt(f->arena, series, json_release))
        rc = -ENOMEM;
    if (rc != -EIO || f->server->is_down)
        a->rc = rc;
    return rc == 0 ? series : NULL;
}

/* Make the next queries ask about `count` moments, spread over the period and ending with it. */
static void use_moments(struct fetching *f, uint32_t count)
{
    fetching_drop_rows(f);
    f->count = count;
    f->step_ms = (f->server->since_ms / SCRAPE_PROBES / MINUTE_MS + 1) * MINUTE_MS;
    f->first_ms = f->server->until_ms - (count - 1) * f->step_ms;
}

/* Check whether the primary has one scrape left, without the one through the Service `name`. */
static bool is_single_without(const struct series_source *from, const char *selector,
                              const char *name)
{
    const char *matchers =
        arena_printf(from->arena, "service!=\"%s\",kubernetes_name!=\"%s\"", name, name);
    const struct primary_series all = {.all = selector};

    return !double_scrapes_find(from, series_narrowed(from->arena, &all, matchers).all).labels;
}

/*
 * Check whether a new version's pods are scraped twice at the moment that `from` asks about.
 * Between releases there are none, so the primary stands in for them. But behind a router, only the
 * primary has two Services.
 */
static bool doubles_new_version(const struct series_source *from, const struct spec *spec,
                                const char *selector, const char *of_target)
{
    if (json_count(from->ask(from->self, arena_printf(from->arena, "count(%s)", of_target))) > 0)
        return double_scrapes_find(from, of_target).labels != NULL;
    if (!double_scrapes_find(from, selector).labels)
        return false;
    return !spec || spec->weight_by_pods ||
           !is_single_without(from, selector, spec->service_name) ||
           !is_single_without(from, selector,
                              arena_printf(from->arena, "%s-primary", spec->service_name));
}

int store_faults_ask(struct fetching *f, const struct fetch_request *request, const char *selector,
                     const char *written, struct double_scrapes *ret_scrapes)
{
    struct asking_store asking = {f, 0};
    const struct series_source from = {f->arena, ask, &asking};
    const char *of_target = series_of_target(f->arena, request->series, selector);
    const long long day_s = (f->server->since_ms < DAY_MS ? f->server->since_ms : DAY_MS) / 1000;
    /* Another cluster may run the Deployment without a Canary, under the new version's name. */
    const char *lately =
        arena_printf(f->arena, "last_over_time(%s[%llds]) or last_over_time(%s[%llds])", written,
                     day_s, series_of_target(f->arena, request->series, written), day_s);
    struct mixed_clusters mixed;
    bool spares;

    use_moments(f, 1);
    mixed = clusters_find_mixed(&from, written, lately);
    if (mixed.label)
        build_set(request->survey, "clusters",
                  build_object("label", build_str(mixed.label), "values", build_str(mixed.values),
                               NULL));
    use_moments(f, SCRAPE_PROBES);
    *ret_scrapes =
        double_scrapes_find(&from, arena_printf(f->arena, "%s or %s", selector, of_target));
    if (!ret_scrapes->labels)
        return asking.rc;
    use_moments(f, 1);
    spares = !doubles_new_version(&from, request->series->spec, selector, of_target);
    build_set(request->survey, "scrapedTwice",
              build_object("labels", build_str(ret_scrapes->labels), "isMerged",
                           build_bool(ret_scrapes->can_merge), "sparesNewVersion",
                           build_bool(spares), NULL));
    return asking.rc;
}
