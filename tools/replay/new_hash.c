#include "tools/replay/new_hash.h"

#include <math.h>

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"
#include "adapters/metrics/template/model.h"
#include "adapters/metrics/promql/promql_tree.h"
#include "adapters/metrics/queries/requests.h"

#define TIMEOUT_MS 60000

/* Append a label's value as a string of PromQL, with a group for any hash in place of ours. */
static void add_value(struct strbuf *out, const char *value)
{
    const char *hash = strstr(value, METRIC_SOME_HASH);
    struct strbuf text = STRBUF_INIT;

    if (hash)
        strbuf_addf(&text, "%.*s(?P<hash>" METRIC_ANY_HASH ")", (int)(hash - value), value);
    strbuf_adds(&text, hash ? hash + strlen(METRIC_SOME_HASH) : value);
    strbuf_add_json(out, strbuf_str(&text), text.len);
    strbuf_release(&text);
}

static void add_count_by_hash(struct strbuf *out, struct arena *arena,
                              const struct promql_tree *series,
                              const struct promql_matcher *of_hash)
{
    struct strbuf matchers = STRBUF_INIT;

    for (const struct promql_matcher *m = series->matchers; m; m = m->next) {
        strbuf_addf(&matchers, "%s%s", prometheus_quoted(arena, m->label),
                    m == of_hash ? "=~" : m->op);
        add_value(&matchers, m->value);
        strbuf_adds(&matchers, m->next ? "," : "");
    }
    strbuf_addf(out, "count by (hash) (label_replace(%s, \"hash\", \"${hash}\", \"%s\", ",
                prometheus_selector(arena, series->name, "", strbuf_str(&matchers)),
                of_hash->label);
    strbuf_release(&matchers);
    add_value(out, of_hash->value);
    strbuf_adds(out, "))");
}

/* Append a query with a series for each hash that the selectors of a tree could match. */
static void add_query(struct strbuf *out, struct arena *arena, const struct promql_tree *t)
{
    for (; t; t = t->next) {
        for (const struct promql_matcher *m = t->matchers; m; m = m->next)
            if (m->op[0] == '=' && strstr(m->value, METRIC_SOME_HASH)) {
                strbuf_adds(out, out->len > 0 ? " or " : "");
                add_count_by_hash(out, arena, t, m);
            }
        add_query(out, arena, t->first);
    }
}

/* Return the hash of the series that begins first after `start_ms`, or NULL. */
static const char *first_new_hash(const cJSON *answer, int64_t start_ms)
{
    const cJSON *series;
    const char *hash = NULL;
    double first_s = (double)INFINITY;

    cJSON_ArrayForEach(series, json_at(answer, "data", "result", NULL))
    {
        const cJSON *time =
            cJSON_GetArrayItem(cJSON_GetArrayItem(json_get(series, "values"), 0), 0);
        int64_t whole;
        const double at_s = json_as_int(time, &whole) ? (double)whole : cJSON_GetNumberValue(time);

        if (at_s * 1000 > (double)start_ms + 1 && at_s < first_s) {
            first_s = at_s;
            hash = json_str(json_get(series, "metric"), "hash");
        }
    }
    return hash;
}

static const char *ask_hashes(struct asking *a, const char *query, const struct metric_range *range)
{
    const char *why = NULL, *hash;
    const struct metric_provider *server = asking_server(a, &why);
    struct http_response response;
    cJSON *answer;

    if (!server)
        return why;
    why = metric_provider_range_response(server, a->http, a->clock, query, range, TIMEOUT_MS,
                                         a->arena, &response);
    if (!why && response.status != 200)
        why = "the server refused the query for the versions of the pods";
    answer = why ? NULL : json_parse(response.body, response.body_len, NULL);
    hash = first_new_hash(answer, range->start_ms);
    a->hash = hash ? arena_strdup(a->arena, hash) : NULL;
    json_free(answer);
    http_response_release(&response);
    return why;
}

const char *new_hash_find(struct asking *a, const struct metric_spec *m, struct metric_range range,
                          bool *ret_needs_hash)
{
    struct strbuf query = STRBUF_INIT;
    const char *why = NULL;
    struct asked asked;

    a->hash = METRIC_SOME_HASH;
    a->at_ms = range.end_ms;
    metric_ask(a, m, &asked);
    a->hash = NULL;
    if (asked.verdict == ASKED_FAILED)
        return asked.text;
    if (!asked.query || !strstr(asked.query, METRIC_SOME_HASH))
        return NULL;
    *ret_needs_hash = true;
    add_query(&query, a->arena, promql_tree(a->arena, asked.query, strlen(asked.query)));
    if (query.len > 0)
        why = ask_hashes(a, strbuf_str(&query), &range);
    strbuf_release(&query);
    return why;
}
