#include "tools/playground/shop.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/clock.h"
#include "adapters/base/event_text.h"
#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"

#define TIMEOUT_MS 30000
#define DEPLOYMENT "/apis/apps/v1/namespaces/default/deployments/shop"
#define CANARY "/apis/flagger.app/v1beta1/namespaces/default/canaries/shop"
#define EVENT_LIST "/api/v1/namespaces/default/events"
/* Only the simulated cluster has this path. */
#define PROMETHEUS "/prometheus/api/v1/query?query=vector(1)"

/*
 * Send a GET to the simulated cluster, or a PATCH if `patch` is given. Returns the parsed answer,
 * which the caller frees, or NULL on failure.
 */
static cJSON *ask(const struct shop *s, const char *path, const char *patch)
{
    const struct http_header type = {"Content-Type", strcmp(path, DEPLOYMENT) == 0
                                                         ? "application/strategic-merge-patch+json"
                                                         : "application/merge-patch+json"};
    char url[160];
    const struct http_request request = {.method = patch ? "PATCH" : "GET",
                                         .url = url,
                                         .headers = &type,
                                         .header_count = patch ? 1 : 0,
                                         .body = patch,
                                         .body_len = patch ? strlen(patch) : 0,
                                         .timeout_ms = TIMEOUT_MS,
                                         .no_proxy = true};
    struct http_response response = {0};
    cJSON *answer = NULL;

    (void)snprintf(url, sizeof url, "http://127.0.0.1:%u%s", s->port, path);
    if (s->http->perform(s->http->self, &request, &response) == 0 && response.status == 200)
        answer = json_parse(response.body, response.body_len, NULL);
    http_response_release(&response);
    return answer;
}

static bool succeeds(const struct shop *s, const char *path, const char *patch)
{
    cJSON *answer = ask(s, path, patch);
    const bool answered = answer != NULL;

    json_free(answer);
    return answered;
}

bool shop_push(const struct shop *s, const struct shop_version *version)
{
    cJSON *image = cJSON_CreateString(version->image);
    struct strbuf patch = STRBUF_INIT;
    bool pushed;

    strbuf_addf(&patch,
                "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{"
                "\"test/error-rate\":\"%lld%%\",\"test/latency\":\"%lldms\"}},"
                "\"spec\":{\"containers\":[{\"name\":\"app\",\"image\":",
                (long long)version->errors_percent, (long long)version->latency_ms);
    json_add_to(&patch, image);
    strbuf_adds(&patch, "}]}}}}");
    pushed = succeeds(s, PROMETHEUS, NULL) && succeeds(s, DEPLOYMENT, strbuf_str(&patch));
    strbuf_release(&patch);
    json_free(image);
    return pushed;
}

bool shop_slow_rollbacks(const struct shop *s)
{
    return succeeds(s, CANARY, "{\"spec\":{\"analysis\":{\"threshold\":10}}}");
}

static int64_t version_of(const cJSON *event)
{
    return strtoll(json_str_or(json_get(event, "metadata"), "resourceVersion", "0"), NULL, 10);
}

/*
 * Find the Event with the next resourceVersion after `version`, or return NULL. The list's order is
 * of no use, because a repeated Event is an update of an old one.
 */
static const cJSON *event_after(const cJSON *events, int64_t version)
{
    const cJSON *next = NULL;

    for (const cJSON *event = events ? events->child : NULL; event; event = event->next) {
        if (version_of(event) > version && (!next || version_of(event) < version_of(next)))
            next = event;
    }
    return next;
}

void shop_print_events(struct shop *s, FILE *out)
{
    cJSON *list = ask(s, EVENT_LIST, NULL);
    const int64_t seconds = (clock_real()->mono_ms(clock_real()->self) - s->began_ms) / 1000;
    const cJSON *event;

    while ((event = event_after(json_get(list, "items"), s->event_version)) != NULL) {
        s->event_version = version_of(event);
        if (out &&
            strcmp(json_str_or(json_get(event, "involvedObject"), "kind", ""), "Canary") == 0)
            (void)fprintf(out, "%4lld s  %s\n", (long long)seconds,
                          event_text_without_prefix(json_str_or(event, "message", "")));
    }
    json_free(list);
}

static enum shop_outcome outcome_of(const char *phase)
{
    if (strcmp(phase, "Initialized") == 0)
        return SHOP_INITIALIZED;
    if (strcmp(phase, "Succeeded") == 0)
        return SHOP_PROMOTED;
    return strcmp(phase, "Failed") == 0 ? SHOP_ROLLED_BACK : SHOP_NO_NEWS;
}

enum shop_outcome shop_next_outcome(struct shop *s)
{
    cJSON *canary = ask(s, CANARY, NULL);
    const cJSON *status = json_get(canary, "status");
    enum shop_outcome outcome = outcome_of(json_str_or(status, "phase", ""));
    const char *revision =
        outcome == SHOP_NO_NEWS ? "" : json_str_or(status, "lastAppliedSpec", "");

    if (!canary)
        return SHOP_NO_NEWS;
    if (strcmp(revision, s->at_rest_with) == 0)
        outcome = SHOP_NO_NEWS;
    (void)snprintf(s->at_rest_with, sizeof s->at_rest_with, "%s", revision);
    json_free(canary);
    return outcome;
}
