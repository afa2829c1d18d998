/*
 * adapters/metrics/providers/provider_externalmetrics.c — the external metrics of a Kubernetes API server:
 * the only one that `NAMESPACE/METRIC?labelSelector=...` selects.
 *
 * They are asked with the operator's own credential. With a token in the template's Secret, or at
 * an address of the template, that credential stays at home: the token goes there, or none.
 */
#include <errno.h>
#include <string.h>
#include <strings.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quantity.h"
#include "adapters/base/time.h"
#include "adapters/kube/client.h"
#include "adapters/metrics/providers/provider_int.h"
#include "engine/num.h"

#define FAILED "error querying external metrics API: "
#define MALFORMED "error parsing metric query: "

/* Names in the cluster have certificates of the cluster, if any. */
static void trust_cluster(struct metric_provider *p)
{
    const struct http_tls *own = p->spec.kube_tls;

    if (own && !p->tls.insecure)
        p->tls = (struct http_tls){
            .ca_pem = own->ca_pem, .ca_file = own->ca_file, .insecure = own->insecure};
}

static const char *build(struct metric_provider *p, struct arena *arena)
{
    const char *address = p->spec.address;
    size_t len = strlen(address);

    if (p->spec.has_secret)
        p->key = provider_secret(p, "token");
    p->tls.insecure = p->spec.insecure_skip_verify;
    if (len > 0) {
        p->endpoint = arena_strndup(arena, address, len - (address[len - 1] == '/'));
        if (strstr(address, ".svc"))
            trust_cluster(p);
        return p->endpoint ? NULL : "out of memory";
    }
    if (!p->spec.kube)
        return "could not initialize ExternalMetricsProvider: rest config is nil";
    if (p->key) {
        p->endpoint = kube_client_server(p->spec.kube);
        trust_cluster(p);
    }
    return NULL;
}

/* The server decodes the name once more, so escapes in it could lead to another namespace. */
static const char *check_reach(const struct metric_provider *p, const char *ns, const char *name,
                               struct arena *arena)
{
    if (p->spec.only_namespace && (strchr(name, '%') || strcmp(name, "..") == 0))
        return provider_text(arena, MALFORMED "'%.80s' is not the name of a metric", name);
    return provider_check_namespace(p, ns, arena);
}

/* Is it still one part of a path after the server has decoded it? */
static bool is_one_segment(const char *escaped)
{
    bool has_only_dots = *escaped != '\0';

    for (const char *c = escaped; *c; c += *c == '%' && c[1] && c[2] ? 3 : 1) {
        if (strncasecmp(c, "%2f", 3) == 0)
            return false;
        has_only_dots &= *c == '.' || strncasecmp(c, "%2e", 3) == 0;
    }
    return !has_only_dots;
}

/* The path at the API server, or NULL with *reterr. */
static const char *path_of(const struct metric_provider *p, const char *query, struct arena *arena,
                           const char **reterr)
{
    const char *end = query + strlen(query), *path, *slash, *ns = "default", *why, *text;
    struct strbuf b = STRBUF_INIT;
    struct url_query pairs;
    struct url u;

    while (end > query && strchr(" \t\r\n", end[-1]))
        end--;
    query = provider_text(arena, "%.*s", (int)(end - query), query);
    if (url_parse(arena, provider_text(arena, "dummy:///%s", query), &u, &why) != 0) {
        *reterr = provider_text(arena, MALFORMED "%s", why);
        return NULL;
    }
    path = u.path + strspn(u.path, "/");
    slash = strchr(path, '/');
    if (slash && strchr(slash + 1, '/')) {
        *reterr = provider_text(arena,
                                MALFORMED "malformed query string, too many slashes, expected "
                                          "<namespace>/<metricName>?labelSelector=<urlencoded "
                                          "label selectors>, got %s",
                                query);
        return NULL;
    }
    if (slash) {
        ns = provider_text(arena, "%.*s", (int)(slash - path), path);
        path = slash + 1;
    }
    if (!*path) {
        *reterr = MALFORMED "metric name cannot be empty";
        return NULL;
    }
    if (!p->endpoint && (why = check_reach(p, ns, path, arena)) != NULL) {
        *reterr = why;
        return NULL;
    }
    if (!is_one_segment(ns) || !is_one_segment(path)) {
        *reterr =
            provider_text(arena, MALFORMED "'%.80s' is not a name", is_one_segment(ns) ? path : ns);
        return NULL;
    }
    strbuf_addf(&b, "/apis/external.metrics.k8s.io/v1beta1/namespaces/%s/%s", ns, path);
    url_query_parse(arena, u.query, &pairs);
    for (size_t i = 0; i < pairs.count; i++) {
        if (strcmp(pairs.items[i].key, "labelSelector") == 0)
            kube_path_add_query(&b, "labelSelector", pairs.items[i].value);
    }
    text = provider_text(arena, "%s", strbuf_str(&b));
    strbuf_release(&b);
    return text;
}

static int request(const struct metric_provider *p, const char *query, int64_t now_ms,
                   struct arena *arena, struct http_request *ret_request, const char **reterr)
{
    const char *path = path_of(p, query, arena, reterr);

    (void)now_ms;
    if (!path)
        return -EINVAL;
    provider_get(p, provider_text(arena, "%s%s", p->endpoint ? p->endpoint : "", path),
                 ret_request);
    ret_request->tls = &p->tls;
    ret_request->no_proxy = !*p->spec.address; /* the API server is next door */
    provider_add_header(ret_request, arena, "Accept", "application/json");
    if (p->key && *p->key)
        provider_add_header(ret_request, arena, "Authorization",
                            provider_text(arena, "Bearer %s", p->key));
    return 0;
}

/* ---- the answer ---- */

/*
 * prometheus-adapter turns "not a number" and infinity into the least whole number there is, and on
 * some machines into the greatest, in thousandths. It is what 0 errors of 0 requests come to.
 */
static bool is_no_number(const char *quantity)
{
    return strcmp(quantity, "-9223372036854775808m") == 0 ||
           strcmp(quantity, "9223372036854775807m") == 0;
}

/* An item is of one moment, or of the seconds before it. */
static void read_item(const struct metric_provider *p, const cJSON *item, struct evidence *e)
{
    const cJSON *value = json_get(item, "value"), *labels = json_get(item, "metricLabels");
    const char *text = cJSON_IsString(value) ? value->valuestring : NULL;
    int64_t to_ms = e->now_ms, from_ms;
    double number;

    evidence_series(
        e, labels && cJSON_IsString(labels->child)
               ? provider_text(e->arena, "%s=%s", labels->child->string, labels->child->valuestring)
               : NULL);
    (void)kube_time_parse(json_text(item, "timestamp"), &to_ms);
    if (to_ms > e->now_ms) /* its clock is ahead of ours */
        to_ms = e->now_ms;
    from_ms = to_ms - json_int(item, "window", json_int(item, "windowSeconds", 0)) % 1000000 * 1000;
    if (!value || cJSON_IsNull(value) || (text && is_no_number(text) && !p->spec.as_flagger))
        evidence_add_empty(e, from_ms, to_ms);
    else if (text && quantity_parse(text, &number))
        evidence_add(e, from_ms, to_ms, number);
    else
        e->error = provider_text(e->arena, FAILED "the value %s is not a quantity",
                                 text ? text : "of a metric");
}

static void read_list(const struct metric_provider *p, const cJSON *list, struct evidence *e)
{
    const cJSON *items = json_get(list, "items");

    e->none = "no external metrics found: " NO_VALUES;
    e->has_last_only = true;
    for (const cJSON *item = cJSON_IsArray(items) ? items->child : NULL; item && !e->error;
         item = p->spec.any_part ? NULL : item->next) /* Flagger reads the first */
        read_item(p, item, e);
}

static void read(const struct metric_provider *p, const struct http_response *r, struct evidence *e)
{
    struct kube_error error;
    cJSON *list;

    if (r->status / 100 != 2) {
        kube_error_parse(r->status, r->body, r->body_len, NULL, "external metrics", &error);
        e->error = provider_text(e->arena, FAILED "%s", error.message);
        return;
    }
    list = json_parse(r->body, r->body_len, NULL);
    if (list)
        read_list(p, list, e);
    else
        e->error = FAILED "the answer is not JSON";
    json_free(list);
}

static void query_kube(const struct metric_provider *p, const char *path, struct evidence *e)
{
    struct kube_client *kube = kube_client_hurried(p->spec.kube, METRIC_TIMEOUT_MS);
    struct kube_error error = {.message = "out of memory"};
    cJSON *list = NULL;

    if (kube && kube_get_path(kube, path, &list, &error) == 0)
        read_list(p, list, e);
    else
        e->error = provider_text(e->arena, FAILED "%s", error.message);
    json_free(list);
    kube_client_free(kube);
}

static void query(const struct metric_provider *p, const struct http_client *http,
                  const struct clock *clock, const char *text, struct arena *arena,
                  struct metric_answer *a)
{
    struct evidence e;
    const char *path;

    if (p->endpoint) {
        provider_ask(p, http, clock, text, arena, a);
        return;
    }
    evidence_init(&e, arena, clock->wall_ms(clock->self), p->interval_ms);
    path = path_of(p, text, arena, &e.error);
    if (path)
        query_kube(p, path, &e);
    provider_choose(p, &e, a);
}

static const char *online(const struct metric_provider *p, const struct http_client *http,
                          const struct clock *clock, struct arena *arena)
{
    const char *ns = p->spec.only_namespace ? p->spec.only_namespace : "kube-system";
    struct metric_answer a;

    query(p, http, clock, provider_text(arena, "%s/dummy-metric", ns), arena, &a);
    return a.outcome == ANSWER_ERROR
               ? provider_text(arena, "external metrics service unavailable: %s", a.text)
               : NULL;
}

static const char *misread(const struct http_response *r, struct arena *arena)
{
    return provider_lacks(r, arena, "items");
}

static const struct provider_key keys[] = {{"token", false}, {NULL, false}};

const struct provider_ops provider_externalmetrics = {
    .keys = keys,
    .build = build,
    .request = request,
    .read = read,
    .misread = misread,
    .query = query,
    .online = online,
};
