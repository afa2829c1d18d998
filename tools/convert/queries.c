/* Compares what the metrics of a Canary ask before and after. */
#include <string.h>

#include "tools/convert/rewriting.h"
#include "adapters/base/json_build.h"
#include "adapters/manifest/defaults.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/template/model.h"

static void say(const struct rewriting *r, const char *kind, uint32_t index, const char *what,
                const char *hint)
{
    const char *path = arena_printf(r->arena, ".spec.analysis.metrics[%u]", (unsigned)index);

    if (path && what)
        convert_say_at(r, kind, canary_place(r->root, path), path, what, hint);
}

/* ---- built-in metrics ---- */

static const char *builtin_query(const struct rewriting *r, const struct spec *spec, uint32_t index)
{
    const struct metric_spec *m = &spec->analysis.metrics[index];
    struct metric_model model = metric_model_of(r->arena, spec, m);
    const char *query = "", *unused;

    (void)builtin_render(builtin_of(spec), metric_is_duration(m), &model, r->arena, &query,
                         &unused);
    return query;
}

static void compare_builtin(const struct rewriting *r, uint32_t index)
{
    const struct spec *before = &r->before.spec, *after = &r->after.spec;

    if (strcmp(builtin_query(r, before, index), builtin_query(r, after, index)) != 0)
        say(r, CHANGED, index,
            arena_printf(r->arena, "%s read %s, and now reads %s",
                         before->analysis.metrics[index].name,
                         builtin_series(r->arena, before, &before->analysis.metrics[index]),
                         builtin_series(r->arena, after, &after->analysis.metrics[index])),
            r->new->gateway_refs
                ? "your application must export that series, or every release fails; else use a "
                  "MetricTemplate: " GATEWAY_TEMPLATES
                : "see that Prometheus has that series, or use a MetricTemplate; without values "
                  "every release fails");
}

/* ---- the user's own queries ---- */

static const char *family_of(struct spec of_provider)
{
    of_provider.series = NULL;
    return builtin_name(builtin_of(&of_provider));
}

/* Return the name in `query` that refers to a series of the old provider, or NULL. */
static const char *old_word_in(const struct rewriting *r, const char *query)
{
    const char *old = family_of(r->before.spec);

    if (strcmp(old, family_of(r->after.spec)) == 0)
        return NULL;
    for (const char *const *word = exporter_of_family(old)->words; *word; word++) {
        const char *found = strstr(query, *word);

        if (found)
            return arena_strndup(r->arena, found, strcspn(found, "{[( \t\r\n\"',)"));
    }
    return NULL;
}

static const char *rendered(const struct rewriting *r, const struct spec *spec, uint32_t index,
                            const char *text)
{
    struct metric_model model = metric_model_of(r->arena, spec, &spec->analysis.metrics[index]);
    const char *unused, *query = metric_render(r->arena, text, &model, &unused);

    return query ? query : text;
}

static void compare_query(const struct rewriting *r, uint32_t index, const char *text)
{
    const char *name = r->before.spec.analysis.metrics[index].name;
    const char *before = rendered(r, &r->before.spec, index, text), *word = old_word_in(r, before);

    if (word)
        say(r, LOST, index,
            arena_printf(r->arena, "%s still reads %s, which comes from %s", name, word, r->from),
            r->before.spec.analysis.metrics[index].series
                ? "name other series in coalmine.dev/series; once those end, no check has a value"
                : "rewrite the query; once those series end, it fails every release or passes "
                  "every one");
    else if (strcmp(before, rendered(r, &r->after.spec, index, text)) != 0)
        say(r, CHANGED, index,
            arena_printf(r->arena, "in the query of %s, {{ ingress }} or {{ route }} now means %s",
                         name, r->after.spec.target_name),
            "write the name that you want into the query");
}

/* Return the query of the MetricTemplate `name` that was made of a Rollout, or NULL. */
static const char *made_query(const struct rewriting *r, const char *name)
{
    for (const cJSON *o = r->c->made ? r->c->made->child : NULL; o != NULL; o = o->next) {
        const char *query = json_str(json_get(o, "spec"), "query");

        if (query && strcmp(json_text(json_get(o, "metadata"), "name"), name) == 0)
            return query;
    }
    return NULL;
}

static void compare_template(const struct rewriting *r, uint32_t index)
{
    const struct metric_spec *m = &r->before.spec.analysis.metrics[index];
    bool is_near = strcmp(m->template_namespace, r->before.spec.ns) == 0;
    const struct object *found =
        convert_find(r, "MetricTemplate", is_near ? convert_namespace(r) : m->template_namespace,
                     m->template_name);
    const char *made = made_query(r, m->template_name);

    if (made)
        compare_query(r, index, made);
    else if (found)
        compare_query(r, index, convert_text(node_at(found->root, "spec", "query", NULL)));
    else if (r->old != r->new && !r->old->forced_blue_green && !r->old->gateway_refs)
        say(r, MISSING, index,
            arena_printf(r->arena, "the query of %s is not known, and may read series of %s",
                         m->name, r->from),
            "give the file of its MetricTemplate as well");
}

void queries_compare(const struct rewriting *r)
{
    const struct analysis_spec *a = &r->before.spec.analysis;

    for (uint32_t i = 0; i < a->metric_count && i < r->after.spec.analysis.metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];

        if (m->template_name)
            compare_template(r, i);
        else if (m->query && *m->query)
            compare_query(r, i, m->query);
        else if (m->series)
            compare_query(r, i, builtin_query(r, &r->before.spec, i));
        else if (metric_is_success_rate(m) || metric_is_duration(m))
            compare_builtin(r, i);
    }
}
