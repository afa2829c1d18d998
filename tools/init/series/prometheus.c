#include "tools/init/series/prometheus.h"

#include <string.h>

#include "adapters/base/json.h"
#include "adapters/base/words.h"
#include "adapters/metrics/providers/matrix.h"
#include "adapters/metrics/providers/retry.h"
#include "engine/num.h"

enum { TIMEOUT_MS = 30000, STEP_MS = 60000, REASON_MAX = 300 };

/*
 * Extract the error message from a response, or return NULL. Google and Azure nest the message, and
 * a proxy may give it as plain text.
 */
static const char *reason_in(struct arena *arena, const struct http_response *response,
                             const cJSON *answer)
{
    const char *reasons[] = {json_str(answer, "error"), json_str(json_get(answer, "error"), "message"),
                             json_str(answer, "message"), json_str(answer, "Message")};

    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (reasons[i] != NULL)
            return reasons[i];
    if (response->status == 200 || response->body_len == 0 || response->body[0] == '<')
        return NULL;
    return arena_strndup(arena, response->body,
                         response->body_len < REASON_MAX ? response->body_len : REASON_MAX);
}

const char *prometheus_printable(struct arena *arena, const char *text)
{
    char *copy = arena_printf(arena, "%.*s", REASON_MAX, text);
    size_t len = 0;

    if (copy == NULL)
        return "out of memory";
    for (size_t i = 0; copy[i] != '\0'; i++) {
        if ((uint8_t)copy[i] <= ' ' || copy[i] == '\x7f')
            copy[i] = ' ';
        else
            len = i + 1;
    }
    copy[len] = '\0';
    return copy;
}

const char *prometheus_without_query(struct arena *arena, const char *error)
{
    const char *url = strstr(error, "\"http");
    const char *query = url ? url + 1 + strcspn(url + 1, "?\"") : "";
    const char *end = *query == '?' ? strchr(query, '"') : NULL;

    return end ? or_no_memory(arena_printf(arena, "%.*s%s", (int)(query - error), error, end))
               : error;
}

/*
 * Parse a response, and return the list under `data`, or under its member `key`. Returns NULL with
 * *reterr on failure.
 */
static const cJSON *list_of(struct arena *arena, const struct http_response *response,
                            const char *key, const char **reterr)
{
    cJSON *answer = json_parse(response->body, response->body_len, NULL);
    const cJSON *series = json_at(answer, "data", key, NULL);
    const char *reason;

    if (answer && !arena_adopt(arena, answer, json_release)) {
        *reterr = "out of memory";
        return NULL;
    }
    if (response->status == 200 && cJSON_IsArray(series))
        return series;
    reason = reason_in(arena, response, answer);
    *reterr = arena_printf(arena, "status %d: %s", response->status,
                           reason ? prometheus_printable(arena, reason)
                                  : "this is not an answer of Prometheus");
    return NULL;
}

struct metric_range prometheus_last(const struct prometheus *server, int count, int64_t step_ms)
{
    const int64_t at_ms =
        server->at_ms ? server->at_ms : server->clock->wall_ms(server->clock->self);

    return (struct metric_range){at_ms - (count - 1) * step_ms, at_ms, step_ms};
}

/*
 * Send a query, and retry if the server is busy or the request is lost. Without a query, ask for
 * the metrics' names. Returns NULL, or why there is no response.
 */
static const char *request(struct prometheus *server, struct arena *arena, const char *query,
                           const struct metric_range *range, struct http_response *ret_response)
{
    const struct clock *clock = server->clock;

    for (int retries = 0;; retries++) {
        const int64_t deadline_ms = clock->mono_ms(clock->self) + TIMEOUT_MS;
        const char *why =
            query ? metric_provider_range_response(server->provider, server->http, clock, query,
                                                   range, TIMEOUT_MS, arena, ret_response)
                  : metric_provider_names_response(server->provider, server->http, clock,
                                                   TIMEOUT_MS, arena, ret_response);
        const bool is_lost =
            why && server->has_answered && clock->mono_ms(clock->self) < deadline_ms;
        const bool is_busy = !why && retry_is_asked_for(ret_response);

        server->has_answered = server->has_answered || !why;
        server->is_unavailable = is_lost || (is_busy && ret_response->status == 429);
        if (!(is_lost || is_busy) || !retry_wait(clock, ret_response, retries))
            return why;
        http_response_release(ret_response);
    }
}

static const cJSON *ask_list(struct prometheus *server, struct arena *arena, const char *query,
                             const struct metric_range *range, const char **reterr)
{
    struct http_response response;
    const cJSON *list = NULL;
    const char *why = request(server, arena, query, range, &response);

    server->refusal = 0;
    if (why) {
        *reterr = prometheus_without_query(arena, why);
    } else if (response.status == 200 && matrix_is_partial(response.body, response.body_len)) {
        server->is_unavailable = true;
        *reterr = MATRIX_PARTIAL_WORDS;
    } else {
        list = list_of(arena, &response, query ? "result" : NULL, reterr);
        server->refusal = list ? 0 : response.status;
    }
    http_response_release(&response);
    return list;
}

const cJSON *prometheus_ask(struct prometheus *server, struct arena *arena, const char *query,
                            const struct metric_range *range, const char **reterr)
{
    const struct metric_range instant = prometheus_last(server, 1, STEP_MS);

    return ask_list(server, arena, query, range ? range : &instant, reterr);
}

const cJSON *prometheus_names(struct prometheus *server, struct arena *arena, const char **reterr)
{
    return ask_list(server, arena, NULL, NULL, reterr);
}

static bool value_of(const cJSON *sample, double *ret_value)
{
    const char *text = cJSON_GetStringValue(cJSON_GetArrayItem(sample, 1));
    double value;

    if (!text || !num_parse(text, strlen(text), &value) || !num_is_finite(value))
        return false;
    *ret_value = value;
    return true;
}

bool prometheus_value(const cJSON *series, double *ret_value)
{
    return value_of(cJSON_GetArrayItem(json_get(series, "values"), 0), ret_value);
}

/*
 * Store each sample at the nearest step of `range`, because a caching frontend may shift the
 * timestamps.
 */
void prometheus_values(const cJSON *series, const struct metric_range *range, double *ret_values)
{
    const int64_t count = (range->end_ms - range->start_ms) / range->step_ms + 1;
    const cJSON *sample;

    for (int64_t i = 0; i < count; i++)
        ret_values[i] = -1;
    cJSON_ArrayForEach(sample, json_get(series, "values"))
    {
        const double at_ms = 1000 * cJSON_GetNumberValue(cJSON_GetArrayItem(sample, 0));
        const double place = (at_ms - (double)range->start_ms) / (double)range->step_ms + 0.5;

        if (place >= 0 && place < (double)count)
            (void)value_of(sample, &ret_values[(size_t)place]);
    }
}

const char *prometheus_label(const cJSON *series, const char *name)
{
    return json_str(json_get(series, "metric"), name);
}

void prometheus_add_native_buckets(struct strbuf *out, const char *sum, double unit_ms,
                                   const int *bounds_ms)
{
    static const int usual_ms[] = {5,   10,  25,   50,   100,  150,  200,  250,   300,   400,
                                   500, 750, 1000, 1500, 2000, 3000, 5000, 10000, 30000, 0};

    bounds_ms = bounds_ms ? bounds_ms : usual_ms;
    strbuf_addf(out, "(label_replace(histogram_count(%s), \"le\", \"+Inf\", \"\", \"\")", sum);
    for (size_t i = 0; bounds_ms[i] > 0; i++)
        strbuf_addf(out,
                    " or label_replace(histogram_count(%s) * histogram_fraction(-Inf, %g, %s), "
                    "\"le\", \"%g\", \"\", \"\")",
                    sum, bounds_ms[i] / unit_ms, sum, bounds_ms[i] / unit_ms);
    strbuf_addc(out, ')');
}
