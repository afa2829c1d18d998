/*
 * adapters/metrics/providers/provider_keptn.c — Keptn, through the Kubernetes API: the value of a
 * KeptnMetric, or whether an Analysis passes, which is 1 or 0.
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/gotext.h"
#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/kube/client.h"
#include "adapters/metrics/providers/provider_int.h"
#include "adapters/metrics/promql/query_window.h"

#define API "metrics.keptn.sh"
#define ANALYSIS_MS 10000 /* from its creation to its end ... */
#define LOOK_MS 1000      /* ... with a look at it so often */

static const struct resource keptn_metric = {API, "v1beta1", "keptnmetrics", "KeptnMetric", false};
static const struct resource keptn_analysis = {API, "v1beta1", "analyses", "Analysis", false};

/* KIND/NAMESPACE/NAME/DURATION/KEY=VALUE;KEY=VALUE */
struct wanted {
    bool analysis;
    const char *ns, *name, *duration, *arguments;
};

static char *next_part(char **rest)
{
    char *part = *rest, *slash = part ? strchr(part, '/') : NULL;

    if (slash)
        *slash++ = '\0';
    *rest = slash;
    return part;
}

static void lower(char *text)
{
    for (; text && *text; text++)
        *text = (char)(*text >= 'A' && *text <= 'Z' ? *text - 'A' + 'a' : *text);
}

static const char *read_query(const struct metric_provider *p, const char *query,
                              struct arena *arena, struct wanted *ret_wanted)
{
    size_t blank = strspn(query, " \t\r\n"), len = strlen(query + blank);
    char *rest, *kind, *ns, *name, *duration, *arguments;

    while (len > 0 && strchr(" \t\r\n", query[blank + len - 1]))
        len--;
    rest = arena_strndup(arena, query + blank, len);
    if (p->spec.as_flagger)
        lower(rest);
    kind = next_part(&rest);
    ns = next_part(&rest);
    name = next_part(&rest);
    duration = next_part(&rest);
    arguments = next_part(&rest);
    if (!name)
        return "unexpected query format. query must be in the format "
               "<keptnmetric|analysis>/<namespace>/<resourceName>/<duration>/<arguments>";
    lower(kind);
    *ret_wanted = (struct wanted){.ns = ns,
                                  .name = name,
                                  .duration = duration && *duration ? duration : "1m",
                                  .arguments = arguments ? arguments : ""};
    ret_wanted->analysis = strcmp(kind, "analysis") == 0 || strcmp(kind, "analyses") == 0;
    if (ret_wanted->analysis || strcmp(kind, "keptnmetric") == 0 ||
        strcmp(kind, "keptnmetrics") == 0)
        return provider_check_namespace(p, ns, arena);
    return "unexpected resource kind provided in the query. must be one of: ['keptnmetric', "
           "'analysis']";
}

/* ---- a KeptnMetric ---- */

/* A value that Keptn has fetched, and the time before it that it covers. */
static void read_value(const cJSON *status, const cJSON *range, const char *name,
                       struct evidence *e)
{
    const char *value = json_str(status, "value"), *why = "";
    int64_t to_ms = e->now_ms, from_ms;
    double number;

    (void)kube_time_parse(json_text(status, "lastUpdated"), &to_ms);
    from_ms = to_ms - query_span_ms(json_text(range, "interval"));
    if (!value || !*value)
        return;
    if (go_parse_float(e->arena, value, strlen(value), &number, &why) == 0)
        evidence_add(e, from_ms, to_ms, number);
    else
        e->error = provider_text(e->arena, "could not parse value of KeptnMetric %s to float: %s",
                                 name, why);
}

/*
 * While Keptn cannot fetch a metric, it keeps the last value and says why in `errMsg`. With
 * `range.storedResults` the values stand in `intervalResults`, each with its own errMsg.
 */
static void read_metric(const struct metric_provider *p, const cJSON *metric, const char *name,
                        struct evidence *e)
{
    const cJSON *status = json_get(metric, "status"),
                *range = json_at(metric, "spec", "range", NULL),
                *stored = json_get(status, "intervalResults"), *last = status;
    const char *none = provider_text(
        e->arena, "could not retrieve KeptnMetric - no value found in resource %s", name);

    e->none = none;
    e->has_last_only = true;
    evidence_series(e, NULL);
    if (!p->spec.any_window && cJSON_GetArraySize(stored) > 0)
        last = cJSON_GetArrayItem(stored, cJSON_GetArraySize(stored) - 1);
    if (*json_text(status, "errMsg"))
        e->partial = provider_text(e->arena, "Keptn cannot fetch the value of %s: %s", name,
                                   json_text(status, "errMsg"));
    else if (*json_text(last, "errMsg"))
        e->partial = provider_text(e->arena, "Keptn cannot fetch the value of %s: %s", name,
                                   json_text(last, "errMsg"));
    read_value(last, range, name, e);
    if (p->spec.as_flagger && e->point_count == 0 && !e->error)
        e->error = none; /* Flagger takes a missing value for an error */
}

static void ask_metric(const struct metric_provider *p, struct kube_client *kube,
                       const struct wanted *w, struct evidence *e)
{
    const char *name = provider_text(e->arena, "%s/%s", w->ns, w->name);
    struct kube_error error;
    cJSON *metric = NULL;

    if (kube_get(kube, &keptn_metric, w->ns, w->name, &metric, &error) == 0)
        read_metric(p, metric, name, e);
    else
        e->error =
            provider_text(e->arena, "could not retrieve KeptnMetric %s: %s", name, error.message);
    json_free(metric);
}

/* ---- an Analysis ---- */

/* Pairs with more or less than one "=" are left out. */
static cJSON *read_arguments(const char *text, struct arena *arena)
{
    cJSON *arguments = build_object(NULL, NULL);

    while (*text) {
        size_t len = strcspn(text, ";"), name = strcspn(text, "=;");
        const char *value = text + name + 1;

        if (name < len && !memchr(value, '=', len - name - 1))
            build_set(arguments, provider_text(arena, "%.*s", (int)name, text),
                      build_str(provider_text(arena, "%.*s", (int)(len - name - 1), value)));
        text += len + (text[len] == ';');
    }
    return arguments;
}

static cJSON *new_analysis(const struct wanted *w, uint64_t random, struct arena *arena)
{
    const char *name = provider_text(arena, "%s-%06x", w->name, (unsigned)(random & 0xffffff));

    return build_object(
        "apiVersion", build_str(API "/v1beta1"), "kind", build_str("Analysis"), "metadata",
        build_object("name", build_str(name), "namespace", build_str(w->ns), NULL), "spec",
        build_object("analysisDefinition", build_object("name", build_str(w->name), NULL),
                     "timeframe", build_object("recent", build_str(w->duration), NULL), "args",
                     read_arguments(w->arguments, arena), NULL),
        NULL);
}

/*
 * `pass` is left out where it is false, so an Analysis that has ended without it has failed.
 * Flagger waits for the member. Returns false while the Analysis goes on.
 */
static bool read_analysis(const struct metric_provider *p, const cJSON *analysis,
                          struct evidence *e)
{
    const cJSON *status = json_get(analysis, "status"), *pass = json_get(status, "pass"),
                *frame = json_get(status, "timeframe");
    int64_t from_ms = 0, to_ms = 0;

    if (strcmp(json_text(status, "state"), "Completed") != 0 ||
        (p->spec.any_part && !cJSON_IsBool(pass)))
        return false;
    /* it was made for this check, and is about the time right before it */
    if (!kube_time_parse(json_text(frame, "from"), &from_ms) ||
        !kube_time_parse(json_text(frame, "to"), &to_ms) || to_ms < from_ms)
        from_ms = to_ms = 0;
    evidence_series(e, NULL);
    evidence_add(e, e->now_ms - (to_ms - from_ms), e->now_ms, cJSON_IsTrue(pass) ? 1 : 0);
    return true;
}

/* Look at it until it has ended. */
static void await_analysis(const struct metric_provider *p, struct kube_client *kube,
                           const struct clock *clock, const struct wanted *w, const char *name,
                           struct evidence *e)
{
    int64_t end_ms = clock->mono_ms(clock->self) + ANALYSIS_MS;
    struct kube_error error;
    bool done = false;

    while (!done && clock->mono_ms(clock->self) < end_ms) {
        cJSON *analysis = NULL;

        clock->sleep_ms(clock->self, LOOK_MS);
        if (kube_get(kube, &keptn_analysis, w->ns, name, &analysis, &error) != 0) {
            e->error = provider_text(e->arena,
                                     "could not check status of created Keptn Analysis %s/%s: %s",
                                     w->ns, w->name, error.message);
            return;
        }
        /* its timeframe ends after the question */
        e->now_ms = e->answered_ms = clock->wall_ms(clock->self);
        done = read_analysis(p, analysis, e);
        json_free(analysis);
    }
    if (!done)
        e->error = provider_text(
            e->arena, "encountered timeout while waiting for Keptn Analysis %s/%s to be finished",
            w->ns, w->name);
}

static void ask_analysis(const struct metric_provider *p, struct kube_client *kube,
                         const struct clock *clock, const struct wanted *w, struct evidence *e)
{
    cJSON *analysis = new_analysis(w, clock->random(clock->self), e->arena);
    const char *name = arena_strdup(e->arena, json_text(json_get(analysis, "metadata"), "name"));
    struct kube_error error;

    if (kube_create(kube, &keptn_analysis, analysis, NULL, &error) != 0) {
        e->error = provider_text(e->arena, "could not create Keptn Analysis %s/%s: %s", w->ns,
                                 w->name, error.message);
    } else {
        await_analysis(p, kube, clock, w, name, e);
        (void)kube_delete(kube, &keptn_analysis, w->ns, name, NULL, NULL, NULL, &error);
    }
    json_free(analysis);
}

/* ---- the provider ---- */

static const char *build(struct metric_provider *p, struct arena *arena)
{
    (void)p;
    (void)arena;
    return NULL;
}

static void query(const struct metric_provider *p, const struct http_client *http,
                  const struct clock *clock, const char *text, struct arena *arena,
                  struct metric_answer *a)
{
    struct kube_client *kube = NULL;
    struct wanted w = {0};
    struct evidence e;

    (void)http;
    evidence_init(&e, arena, clock->wall_ms(clock->self), p->interval_ms);
    e.error = read_query(p, text, arena, &w);
    if (!e.error && !p->spec.kube)
        e.error = "could not initialize KeptnProvider: no KubeConfig provided";
    if (!e.error && (kube = kube_client_hurried(p->spec.kube, METRIC_TIMEOUT_MS)) == NULL)
        e.error = "out of memory";
    if (!e.error && w.analysis)
        ask_analysis(p, kube, clock, &w, &e);
    else if (!e.error)
        ask_metric(p, kube, &w, &e);
    kube_client_free(kube);
    provider_choose(p, &e, a);
    a->says_no = w.analysis && !p->spec.any_part && a->outcome == ANSWER_VALUE && a->value < 1;
}

/* It is several of them, and none of ours to send; but a query of the wrong form is told by it. */
static int request(const struct metric_provider *p, const char *text, int64_t now_ms,
                   struct arena *arena, struct http_request *ret_request, const char **reterr)
{
    struct wanted unused;

    (void)now_ms;
    (void)ret_request;
    *reterr = read_query(p, text, arena, &unused);
    return *reterr ? -EINVAL : -ENOTSUP;
}

/* A KeptnMetric or an Analysis. */
static void read(const struct metric_provider *p, const struct http_response *r, struct evidence *e)
{
    cJSON *object = json_parse(r->body, r->body_len, NULL);

    if (strcmp(json_text(object, "kind"), "Analysis") != 0)
        read_metric(p, object, "/", e);
    else if (!read_analysis(p, object, e))
        e->error = "the Analysis goes on";
    json_free(object);
}

const struct provider_ops provider_keptn = {
    .build = build, .request = request, .read = read, .query = query};
