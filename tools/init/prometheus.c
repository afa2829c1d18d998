#include "tools/init/prometheus.h"

#include <string.h>

#include "adapters/base/json.h"
#include "engine/num.h"

enum { TIMEOUT_MS = 30000, STEP_MS = 60000 };

/* The list under `data`, or under its member `key`. */
static const cJSON *list_of(struct arena *arena, const struct http_response *response,
                            const char *key, const char **reterr)
{
    cJSON *answer = json_parse(response->body, response->body_len, NULL);
    const cJSON *series = json_at(answer, "data", key, NULL);

    if (answer && !arena_adopt(arena, answer, json_release)) {
        *reterr = "out of memory";
        return NULL;
    }
    if (response->status == 200 && cJSON_IsArray(series))
        return series;
    *reterr = arena_printf(
        arena, "status %d: %.200s", response->status,
        json_str_or(answer, "error",
                    json_str_or(answer, "message", "this is not an answer of Prometheus")));
    return NULL;
}

const cJSON *prometheus_ask(const struct prometheus *server, struct arena *arena, const char *query,
                            const char **reterr)
{
    const int64_t at_ms =
        server->at_ms ? server->at_ms : server->clock->wall_ms(server->clock->self);
    const struct metric_range instant = {at_ms, at_ms, STEP_MS};
    struct http_response response;
    const cJSON *series = NULL;
    const char *why = metric_provider_range_response(server->provider, server->http, server->clock,
                                                     query, &instant, TIMEOUT_MS, arena, &response);

    if (why)
        *reterr = why;
    else
        series = list_of(arena, &response, "result", reterr);
    http_response_release(&response);
    return series;
}

const cJSON *prometheus_names(const struct prometheus *server, struct arena *arena,
                              const char **reterr)
{
    struct http_response response;
    const cJSON *names = NULL;
    const char *why = metric_provider_names_response(server->provider, server->http, server->clock,
                                                     TIMEOUT_MS, arena, &response);

    if (why)
        *reterr = why;
    else
        names = list_of(arena, &response, NULL, reterr);
    http_response_release(&response);
    return names;
}

bool prometheus_value(const cJSON *series, double *ret_value)
{
    const cJSON *sample = cJSON_GetArrayItem(json_get(series, "values"), 0);
    const char *text = cJSON_GetStringValue(cJSON_GetArrayItem(sample, 1));
    double value;

    if (!text || !num_parse(text, strlen(text), &value) || !num_is_finite(value))
        return false;
    *ret_value = value;
    return true;
}

const char *prometheus_label(const cJSON *series, const char *name)
{
    return json_str(json_get(series, "metric"), name);
}
