#include "tools/init/clusters.h"

#define LABEL_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_."

enum { VALUES_SHOWN = 10 };

/* As Thanos, Mimir, the clouds' stores and OpenTelemetry name a cluster. */
static const char *const labels[] = {"cluster",          "cluster_name",
                                     "k8s_cluster_name", "kubernetes_cluster",
                                     "k8s_cluster",      "cluster_id"};

/* A value goes into a string of a query, which is a template, which may stand in a Helm chart. */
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

/* One series for each combination of the labels. */
static const cJSON *clusters_of(struct search *s, const char *series)
{
    struct strbuf query = STRBUF_INIT;
    const cJSON *found;

    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        strbuf_addf(&query, "%s%s", i > 0 ? ", " : "count by (", labels[i]);
    strbuf_addf(&query, ") (%s)", series);
    found = search_ask(s, strbuf_str(&query), "");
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

static const char *question(struct arena *arena, const cJSON *found, const char *label)
{
    const char *values = "";
    const cJSON *series;
    int count = 0;

    cJSON_ArrayForEach(series, found)
    {
        const char *value = prometheus_label(series, label);

        if (value && is_value(value) && ++count <= VALUES_SHOWN)
            values = arena_printf(arena, "%s%s%s", values, *values ? ", " : "", value);
    }
    return arena_printf(arena,
                        "it runs in several clusters of this store (%s%s): choose one with "
                        "--metrics-label %s=NAME",
                        values, count > VALUES_SHOWN ? ", and more" : "", label);
}

const char *clusters_choose(struct search *s, const struct requests *r, const char **ret_question)
{
    struct arena *arena = s->app->all->arena;
    const cJSON *own, *all;

    if (s->app->wishes->metrics_label)
        return given_matcher(arena, s->app->wishes->metrics_label);
    own = clusters_of(s, prometheus_selector(arena, r->counter, "", r->matchers));
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
        if (has_several(own, labels[i])) {
            *ret_question = question(arena, own, labels[i]);
            return NULL;
        }
    /* The application may come to the store's other clusters later. */
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++) {
        const char *value = prometheus_label(cJSON_GetArrayItem(own, 0), labels[i]);

        if (!value || !is_value(value))
            continue;
        all = clusters_of(
            s, arena_printf(arena, "up{%s!=\"\"} or %s", labels[i],
                            prometheus_selector(arena, r->counter, "",
                                                arena_printf(arena, "%s!=\"\"", labels[i]))));
        if (has_several(all, labels[i]))
            return matcher_of(arena, labels[i], value);
    }
    return NULL;
}
