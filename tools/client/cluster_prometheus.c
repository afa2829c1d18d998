#include "tools/client/cluster_prometheus.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "tools/args/offered_commands.h"

#define GIVE_ONE "; name a server with --prometheus URL"
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-"

enum { SERVERS_MAX = 16, PROMETHEUS_PORT = 9090, THANOS_PORT = 10902 };

/* ---- which Services lead to a Prometheus ---- */

struct server {
    const char *ns, *name;
    const char *pods; /* its selector, as text */
    int port, pod_port;
    bool is_headless;
};

struct servers {
    struct arena *arena;
    struct server items[SERVERS_MAX];
    size_t count;
    bool is_openshift; /* its monitoring was seen, which takes only HTTPS with a token */
};

static const char *label_of(const cJSON *selector, const char *key, const char *old_key)
{
    return json_str_or(selector, key, json_str_or(selector, old_key, ""));
}

/*
 * Recognise a Prometheus Service by the names and labels that the Prometheus Operator, the
 * community chart, mesh add-ons and VictoriaMetrics use.
 */
static bool is_prometheus(const char *name, const cJSON *selector)
{
    const char *app = label_of(selector, "app.kubernetes.io/name", "app");
    const char *component = label_of(selector, "app.kubernetes.io/component", "component");

    if (strcmp(app, "prometheus") == 0)
        return !*component || strcmp(component, "server") == 0 ||
               strcmp(component, "prometheus") == 0;
    return strcmp(app, "vmsingle") == 0 || strcmp(app, "victoria-metrics-single") == 0 ||
           strcmp(name, "prometheus") == 0 || strcmp(name, "prometheus-operated") == 0 ||
           strcmp(name, "prometheus-k8s") == 0 || ends_with(name, "prometheus-server") ||
           (ends_with(name, "-prometheus") &&
            (strstr(app, "prometheus") || strcmp(component, "prometheus") == 0));
}

/*
 * Find the Service's port for the Prometheus API, or return NULL. Skip the port of the Thanos
 * sidecar, which runs in the same pods and is called `http` too.
 */
static const cJSON *web_port_of(const cJSON *spec)
{
    const cJSON *port, *named = NULL;

    cJSON_ArrayForEach(port, json_get(spec, "ports"))
    {
        const char *name = json_str_or(port, "name", "");

        if (json_int(port, "port", 0) == PROMETHEUS_PORT ||
            json_int(port, "targetPort", 0) == PROMETHEUS_PORT)
            return port;
        if (!named && json_int(port, "port", 0) != THANOS_PORT &&
            (!*name || strcmp(name, "web") == 0 || strcmp(name, "http-web") == 0 ||
             strcmp(name, "http") == 0))
            named = port;
    }
    return named;
}

/*
 * Check whether two Services lead to the same Prometheus. The Prometheus Operator creates
 * prometheus-operated beside the Service that a chart has made.
 */
static bool is_same_server(const struct server *a, const struct server *b)
{
    return strcmp(a->ns, b->ns) == 0 &&
           (strcmp(a->pods, b->pods) == 0 || strcmp(a->name, "prometheus-operated") == 0 ||
            strcmp(b->name, "prometheus-operated") == 0);
}

static void add_server(struct servers *all, const struct server *s)
{
    for (size_t i = 0; i < all->count; i++) {
        if (!is_same_server(&all->items[i], s))
            continue;
        if (all->items[i].is_headless)
            all->items[i] = *s;
        return;
    }
    if (all->count < SERVERS_MAX)
        all->items[all->count++] = *s;
}

/* Check whether a name is safe to put into a path at the API server. */
static bool is_name(const char *text)
{
    return *text && text[strspn(text, NAME_CHARACTERS)] == '\0';
}

static bool on_service(void *ctx, cJSON *service)
{
    struct servers *all = ctx;
    const cJSON *metadata = json_get(service, "metadata"), *spec = json_get(service, "spec");
    const cJSON *selector = json_get(spec, "selector"), *port = web_port_of(spec);
    const char *ns = json_str_or(metadata, "namespace", ""),
               *name = json_str_or(metadata, "name", "");

    if (starts_with(ns, "openshift-") && ends_with(ns, "-monitoring")) {
        all->is_openshift = true;
    } else if (port && selector && is_name(ns) && is_name(name) && is_prometheus(name, selector)) {
        char *pods = json_print_sorted(selector);
        const struct server s = {
            .ns = arena_strdup(all->arena, ns),
            .name = arena_strdup(all->arena, name),
            .pods = arena_strdup(all->arena, pods ? pods : ""),
            .port = (int)json_int(port, "port", 0),
            .pod_port = (int)json_int(port, "targetPort", json_int(port, "port", 0)),
            .is_headless = strcmp(json_str_or(spec, "clusterIP", ""), "None") == 0};

        if (!arena_failed(all->arena))
            add_server(all, &s);
        free(pods);
    }
    json_free(service);
    return true;
}

/* ---- through the API server ---- */

static int refuse(struct http_response *ret_response, int code, const char *why)
{
    *ret_response = (struct http_response){0};
    (void)snprintf(ret_response->error, sizeof ret_response->error, "%s", why);
    return code;
}

/*
 * Send a request to Prometheus through the API server's proxy, with the kubeconfig's credentials.
 * The API server removes the credentials before it forwards the request.
 */
static int perform(void *self, const struct http_request *request,
                   struct http_response *ret_response)
{
    const struct cluster_prometheus *p = self;
    struct kube_config *config = p->cluster.config;
    const struct impersonation *as = kube_config_impersonation(config);
    struct http_header headers[2 + IMPERSONATION_HEADERS_MAX];
    struct http_request through = {.method = request->method,
                                   .url = request->url,
                                   .headers = headers,
                                   .body = request->body,
                                   .body_len = request->body_len,
                                   .timeout_ms = request->timeout_ms,
                                   .body_max = request->body_max,
                                   .proxy_url = kube_config_proxy_url(config),
                                   .no_proxy = kube_config_is_in_cluster(config)};
    struct strbuf credential = STRBUF_INIT;
    char why[512] = "";
    int rc;

    if (strncmp(request->url, p->url, strlen(p->url)) != 0)
        return refuse(ret_response, -EINVAL, "this is not the cluster's Prometheus");
    rc = kube_config_authorize(config, clock_real(), &credential, why, sizeof why);
    through.tls = kube_config_tls(config);
    if (credential.len > 0)
        headers[through.header_count++] =
            (struct http_header){"Authorization", strbuf_str(&credential)};
    for (size_t i = 0; i < as->count; i++)
        headers[through.header_count++] = as->headers[i];
    if (request->body)
        headers[through.header_count++] =
            (struct http_header){"Content-Type", "application/x-www-form-urlencoded"};
    rc = rc != 0 ? refuse(ret_response, rc, why)
                 : p->cluster.http->perform(p->cluster.http->self, &through, ret_response);
    strbuf_release(&credential);
    return rc;
}

/*
 * Explain why a request through the API server's proxy failed. A 403 without a Status object comes
 * from Prometheus or a mesh such as Linkerd, not from the API server, so no RBAC permission helps.
 */
static const char *why_failed(const struct kube_error *error, const struct server *s,
                              struct arena *arena)
{
    const bool is_forbidden = error->reason == KUBE_FORBIDDEN;

    if (is_forbidden && error->vague)
        return arena_printf(arena,
                            "the server or its mesh refuses this caller (403); run `kubectl -n %s "
                            "port-forward service/%s 9090:%d`",
                            s->ns, s->name, s->port);
    return arena_printf(arena, "%.*s%s", (int)strcspn(error->message, "\n"), error->message,
                        is_forbidden ? " (it takes the right to get services/proxy)" : "");
}

/* Point `p` at the server `s`, and send a test query. Returns NULL, or why the query failed. */
static const char *try_server(struct cluster_prometheus *p, const struct server *s,
                              struct arena *arena)
{
    const char *path =
        arena_printf(arena, "/api/v1/namespaces/%s/services/%s:%d/proxy/", s->ns, s->name, s->port);
    struct kube_error error;
    cJSON *answer = NULL;
    bool answers;

    p->url = arena_printf(arena, "%s%s", kube_config_server(p->cluster.config), path);
    p->address = arena_printf(arena, "http://%s.%s:%d", s->name, s->ns,
                              s->is_headless ? s->pod_port : s->port);
    p->http = (struct http_client){.self = p, .perform = perform};
    if (arena_failed(arena))
        return "out of memory";
    if (kube_get_path(p->cluster.client,
                      arena_printf(arena, "%sapi/v1/query?query=vector%%281%%29", path), &answer,
                      &error) != 0)
        return why_failed(&error, s, arena);
    answers = cJSON_IsArray(json_at(answer, "data", "result", NULL));
    json_free(answer);
    return answers ? NULL : "it does not answer as Prometheus does";
}

/* ---- the whole ---- */

static void say_several(const struct servers *all, const struct args *args)
{
    fprintf(stderr,
            "coalmine %s: the cluster has several servers for metrics, so none was asked:\n",
            args->verb->name);
    for (size_t i = 0; i < all->count; i++)
        offered_printf(stderr, args, "    kubectl -n %s port-forward service/%s 9090:%d\n",
                       all->items[i].ns, all->items[i].name, all->items[i].port);
    fputs("hint: run one of these, and add --prometheus http://localhost:9090\n", stderr);
}

static void say_openshift(const char *verb)
{
    fprintf(stderr,
            "coalmine %s: OpenShift's monitoring needs a token, so it was not asked\n"
            "hint: add --prometheus https://HOST with the host of the Route thanos-querier in "
            "openshift-monitoring, and --metrics-token-file with what `oc whoami -t` prints\n",
            verb);
}

bool cluster_prometheus_open(struct cluster_prometheus *p, const struct args *args,
                             struct arena *arena)
{
    const char *verb = args->verb->name, *why;
    struct servers all = {.arena = arena};
    const struct server *s = all.items;
    struct kube_error error;

    *p = (struct cluster_prometheus){0};
    if (!cluster_reader_open(&p->cluster, args))
        return false;
    if (kube_list(p->cluster.client, &RESOURCE_SERVICE, NULL, &(struct kube_list_options){0},
                  on_service, &all, NULL, &error) != 0) {
        fprintf(stderr, "coalmine %s: cannot look for Prometheus: %s" GIVE_ONE "\n", verb,
                error.message);
        return false;
    }
    if (all.count == 0 && all.is_openshift)
        say_openshift(verb);
    else if (all.count == 0)
        fprintf(stderr, "coalmine %s: the cluster has no Service of a Prometheus" GIVE_ONE "\n",
                verb);
    if (all.count > 1)
        say_several(&all, args);
    if (all.count != 1)
        return false;
    why = try_server(p, s, arena);
    if (why)
        offered_printf(stderr, args,
                       "coalmine %s: cannot ask Service %s/%s through the API server: %s" GIVE_ONE
                       "\n",
                       verb, s->ns, s->name, why);
    else
        fprintf(stderr,
                "coalmine %s: asking the Prometheus of Service %s/%s, through the API server\n",
                verb, s->ns, s->name);
    if (args_has(args, "metrics-header") || args_has(args, "metrics-token-file"))
        fprintf(stderr,
                "coalmine %s: a header or token is sent only to a server that --prometheus names\n",
                verb);
    return why == NULL;
}

void cluster_prometheus_close(struct cluster_prometheus *p)
{
    cluster_reader_close(&p->cluster);
}
