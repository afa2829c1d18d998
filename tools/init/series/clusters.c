#include "tools/init/series/clusters.h"

#include "adapters/base/json_build.h"
#include "adapters/metrics/queries/builtin.h"
#include "tools/init/objects/former.h"

#define LABEL_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_."

enum { VALUES_SHOWN = 10 };

/* clang-format off */
static const char *const labels[] = {
    /* As Thanos, Mimir, the clouds' stores and OpenTelemetry name a cluster. */
    "cluster", "cluster_name", "k8s_cluster_name", "kubernetes_cluster", "k8s_cluster", "cluster_id",
    /* These may mean something else, so only the user selects one. */
    "clusterName", "kube_cluster_name", "env", "environment", "deployment_environment",
    "deployment_environment_name", "region", "location", "site", "datacenter", "project_id",
    "origin_prometheus"};
/* clang-format on */
enum { SURE_LABELS = 6 };

/*
 * Is `text` safe as a label value? A value goes into a string of a query, which is a template,
 * which may stand in a Helm chart.
 */
static bool is_value(const char *text)
{
    return *text && text[strspn(text, LABEL_CHARACTERS "-:/@ ")] == '\0';
}

static bool is_label(const char *text)
{
    const char *sign = text + strspn(text, LABEL_CHARACTERS);

    return sign > text && !strchr("0123456789.", *text) && *sign == '=' &&
           (is_value(sign + 1) || text_is(sign, "=*"));
}

bool clusters_option_read(const struct args *args)
{
    const char *given = args_get(args, "metrics-label", NULL);

    if (!given || is_label(given))
        return true;
    (void)usage_error(args, "--metrics-label: '%s' is not NAME=VALUE, such as cluster=eu", given);
    return false;
}

static const char *matcher_of(struct arena *arena, const char *label, const char *value)
{
    return arena_printf(arena, "%s=\"%s\"", prometheus_quoted(arena, label), value);
}

static const char *given_matcher(struct arena *arena, const char *given)
{
    const char *sign = strchr(given, '=');

    if (text_is(sign, "=*"))
        return NULL;
    return matcher_of(arena, arena_strndup(arena, given, (size_t)(sign - given)), sign + 1);
}

/* Query `series`, grouped by all the labels that may name a cluster. */
static const cJSON *clusters_of(const struct series_source *from, const char *series)
{
    struct strbuf query = STRBUF_INIT;
    const cJSON *found;

    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        strbuf_addf(&query, "%s%s", i > 0 ? ", " : "count by (", labels[i]);
    strbuf_addf(&query, ") (%s)", series);
    found = from->ask(from->self, strbuf_str(&query));
    strbuf_release(&query);
    return found;
}

static bool has_several(const cJSON *found, const char *label)
{
    const char *first = prometheus_label(cJSON_GetArrayItem(found, 0), label);
    const cJSON *series;

    cJSON_ArrayForEach(series, found)
    {
        const char *value = prometheus_label(series, label);

        if (value != first && !text_is(value, first))
            return true;
    }
    return false;
}

/* Does `label` have several values within one pod? Then it describes requests, not the cluster. */
static bool varies_within_a_pod(const struct series_source *from, const char *series,
                                const char *label)
{
    const char *query = arena_printf(from->arena,
                                     "count by (instance, " POD_LABELS ") "
                                     "(count by (instance, " POD_LABELS ", %s) (%s)) > 1",
                                     label, series);

    return cJSON_GetArraySize(from->ask(from->self, query)) > 0;
}

static const char *list_values(const struct series_source *from, const char *series,
                               const char *label)
{
    const cJSON *found =
        from->ask(from->self, arena_printf(from->arena, "count by (%s) (%s)", label, series));
    const char *values = "";
    const cJSON *one;
    int count = 0;

    cJSON_ArrayForEach(one, found)
    {
        const char *value = prometheus_label(one, label);

        if (value && is_value(value) && ++count <= VALUES_SHOWN)
            values = or_abort(arena_printf(from->arena, "%s%s%s", values, *values ? ", " : "", value));
    }
    return arena_printf(from->arena, "%s%s", values, count > VALUES_SHOWN ? ", and more" : "");
}

/* Find the label that tells several clusters in `series` apart. `found` is from clusters_of(). */
static struct mixed_clusters find_mixed(const struct series_source *from, const char *series,
                                        const cJSON *found)
{
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        if (has_several(found, labels[i]) &&
            (i < SURE_LABELS || !varies_within_a_pod(from, series, labels[i])))
            return (struct mixed_clusters){labels[i], list_values(from, series, labels[i])};
    return (struct mixed_clusters){0};
}

bool clusters_have_label(const char *name)
{
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        if (text_is(name, labels[i]))
            return true;
    return false;
}

/* Does the selector name values of this label? */
static bool selects_by(const struct promql_tree *selector, const char *label)
{
    for (const struct promql_matcher *m = selector ? selector->matchers : NULL; m; m = m->next)
        if (text_is(m->label, label) && *m->op == '=')
            return true;
    return false;
}

const char *clusters_matcher_for(struct arena *arena, const char *given, const char *selector)
{
    const char *label = arena_strndup(arena, given, strcspn(given, "="));

    if (selects_by(promql_tree(arena, selector, strlen(selector)), label))
        return NULL;
    return given_matcher(arena, given);
}

struct mixed_clusters clusters_find_mixed(const struct series_source *from, const char *selector,
                                          const char *series)
{
    const struct promql_tree *tree = promql_tree(from->arena, selector, strlen(selector));
    struct mixed_clusters mixed = {0};

    for (size_t i = 0; i < SURE_LABELS; i++)
        if (selects_by(tree, labels[i])) /* the Canary has chosen */
            return mixed;
    mixed = find_mixed(from, series, clusters_of(from, series));
    return mixed.label && selects_by(tree, mixed.label) ? (struct mixed_clusters){0} : mixed;
}

const char *clusters_describe(struct arena *arena, struct mixed_clusters mixed,
                              const struct spec *spec, const struct metric_spec *m)
{
    const bool is_own = m->template_name || (m->query && *m->query && m->query != m->series);
    const char *cure =
        is_own ? arena_printf(arena, "add %s=\"NAME\" to each of its selectors", mixed.label)
        : builtin_named_series(spec)
            ? arena_printf(arena, "add only.%s=NAME to coalmine.dev/series", mixed.label)
            : arena_printf(arena,
                           "built-in metrics select no cluster, so refit the Canary with `coalmine "
                           "init --metrics-label %s=NAME`, which writes only.%s=NAME",
                           mixed.label, mixed.label);

    return arena_printf(arena,
                        "its query mixes several clusters of this store (%s: %s), so other pods "
                        "can hide a bad version; %s",
                        mixed.label, mixed.values, cure);
}

static const cJSON *ask_search(void *search, const char *query)
{
    return search_ask(search, query, "");
}

const char *clusters_choose(struct init_search *s, const struct requests *r,
                            const char **ret_question)
{
    struct arena *arena = s->app->all->arena;
    const struct series_source from = {arena, ask_search, s};
    const char *selector = prometheus_selector(arena, r->counter, "", r->matchers);
    const char *chosen = s->app->wishes->metrics_label;
    struct mixed_clusters mixed;
    const cJSON *own, *all;

    if (chosen)
        return given_matcher(arena, chosen);
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        if (!former_counts(s->app, labels[i], "")) /* the Canary has chosen */
            return NULL;
    own = clusters_of(&from, selector);
    mixed = find_mixed(&from, selector, own);
    if (mixed.label) {
        *ret_question = arena_printf(arena,
                                     "it runs in several clusters of this store (%s): choose one "
                                     "with --metrics-label %s=NAME, or all with '%s=*'",
                                     mixed.values, mixed.label, mixed.label);
        return NULL;
    }
    if (s->app->former) /* its own server may lack the label, and it has done without so far */
        return NULL;
    /* The application may come to the store's other clusters later. */
    for (size_t i = 0; i < SURE_LABELS; i++) {
        const char *value = prometheus_label(cJSON_GetArrayItem(own, 0), labels[i]);

        if (!value || !is_value(value))
            continue;
        all = clusters_of(
            &from, arena_printf(arena, "up{%s!=\"\"} or %s", labels[i],
                                prometheus_selector(arena, r->counter, "",
                                                    arena_printf(arena, "%s!=\"\"", labels[i]))));
        if (has_several(all, labels[i]))
            return matcher_of(arena, labels[i], value);
    }
    return NULL;
}
