/* The names under which the history file keeps servers, histories and surveys. */
#include <sqlite3.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/http/url_text.h"
#include "engine/hash.h"
#include "tools/audit/history/past_parts.h"
#include "tools/audit/incident/incident_period.h"

const char *past_name_server(struct arena *arena, const char *url)
{
    const char *host = url_after_scheme(url), *path = host ? strchr(host, '/') : NULL, *name;
    struct strbuf text = STRBUF_INIT;

    url_text_add(&text, url, path ? (size_t)(path - url) : strlen(url));
    if (path && path[1])
        strbuf_addf(&text, "/#%08x", (uint32_t)fnv1a_64(FNV1A_64_INIT, path, strlen(path)));
    name = arena_strdup(arena, strbuf_str(&text));
    strbuf_release(&text);
    return name;
}

struct history_label past_label(struct whatif_setup *s, const struct primary_series *series)
{
    const struct spec *spec = &s->source.canary.spec;

    return (struct history_label){arena_printf(s->arena, "%s/%s", spec->ns, spec->name),
                                  series->key, "", ""};
}

ms_t past_named_length_ms(const struct past *p)
{
    return p->server.since_ms - (past_has_incident(p) ? LEAD_MS - NAMED_LEAD_MS : 0);
}

struct history_label past_label_to_keep(const struct past *p, struct whatif_setup *s,
                                        const struct primary_series *series)
{
    struct history_label label = past_label(s, series);

    if (past_has_incident(p) && label.canary)
        label.canary = history_name_of_period(s->arena, label.canary,
                                              p->server.until_ms - past_named_length_ms(p),
                                              p->server.until_ms);
    return label;
}

struct history_label past_label_of_version(struct arena *arena, struct history_label label,
                                           const char *own_key, const char *replica_set)
{
    label.queries = or_abort(
        arena_printf(arena, "new version: %s\n%s", or_default(replica_set, "target"), own_key));
    return label;
}

cJSON *past_stored_survey(sqlite3 *db, struct whatif_setup *s, const struct history_label *label,
                          const struct primary_series *series)
{
    const char *text = history_note_get(db, s->arena, label->canary, series->own_key);

    return text ? json_parse(text, strlen(text), NULL) : NULL;
}

bool past_has_a_mean(const struct history *h)
{
    for (uint32_t i = 0; h->has_means && i < h->count; i++)
        if (history_means(h)[i] > 0)
            return true;
    return false;
}

const char *past_metric_names(struct whatif_setup *s, const struct primary_series *series,
                              const struct history *h)
{
    const struct analysis_spec *a = &s->source.canary.spec.analysis;
    struct strbuf names = STRBUF_INIT;
    const char *text;

    for (uint32_t i = 0; i < a->metric_count && i < POLICY_METRICS_MAX; i++)
        if (series->reads_sum_beside[i]
                ? past_has_a_mean(h)
                : series->reads_errors[i] || (series->reads_latency[i] && h->bound_count > 0)) {
            strbuf_adds(&names, names.len > 0 ? "," : "");
            strbuf_add_json(&names, a->metrics[i].name, strlen(a->metrics[i].name));
        }
    text = arena_printf(s->arena, "[%s]", strbuf_str(&names));
    strbuf_release(&names);
    return text;
}
