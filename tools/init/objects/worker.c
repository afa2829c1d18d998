#include "tools/init/objects/worker.h"

#include "adapters/base/words.h"
#include "adapters/manifest/containers.h"

bool is_metrics_port(const char *name)
{
    /* These count only as whole words, unlike in "symmetric" or "promotions". */
    static const char words[] =
        "metric metricport httpmetric prom promport promhttp httpprom promexporter";

    if (!name)
        return false;
    for (const char *word = name; *word;) {
        const size_t len = strcspn(word, "-0123456789");

        if (part_is_listed(word, len, words))
            return true;
        word += len > 0 ? len : 1;
    }
    return strstr(name, "prometheus") || (strstr(name, "metrics") && !strstr(name, "biometrics"));
}

/* Count the pod's ports. Returns -1 if one of them is not for metrics. */
static int count_metrics_ports(const struct node *pod)
{
    size_t cursor = 0;
    int count = 0;

    for (const struct node *c; (c = containers_next(pod, &cursor));)
        for (size_t i = 0; i < node_length(node_get(c, "ports")); i++, count++)
            if (!is_metrics_port(text_of(node_item(node_get(c, "ports"), i), "name")))
                return -1;
    return count;
}

/* Does the pod list a port with this name or number? */
static bool has_port(const struct node *pod, const char *wanted)
{
    size_t cursor = 0;

    for (const struct node *c; (c = containers_next(pod, &cursor));)
        for (size_t i = 0; i < node_length(node_get(c, "ports")); i++) {
            const struct node *port = node_item(node_get(c, "ports"), i);

            if (text_is(text_of(port, "name"), wanted) ||
                text_is(text_of(port, "containerPort"), wanted))
                return true;
        }
    return false;
}

static bool probes_other_port(const struct node *pod)
{
    static const char *const probes[] = {"readinessProbe", "livenessProbe", "startupProbe"};
    static const char *const ways[] = {"httpGet", "tcpSocket", "grpc"};
    size_t cursor = 0;

    for (const struct node *c; (c = containers_next(pod, &cursor));)
        for (size_t i = 0; i < sizeof probes / sizeof *probes; i++)
            for (size_t k = 0; k < sizeof ways / sizeof *ways; k++) {
                const char *port = text_of(node_at(c, probes[i], ways[k], NULL), "port");

                if (port && !has_port(pod, port))
                    return true;
            }
    return false;
}

/* Find a sign in the files or the options that the pods serve requests; or return NULL. */
static const char *why_server(const struct app *app, const struct node *pod)
{
    const char *provider = app->wishes->provider;

    if (app->former && !app->former_spec.lacks_service)
        return "your Canary has spec.service";
    if (app->gateway || (provider && !text_is(provider, "kubernetes")))
        return "you have chosen a router";
    if (app->former) /* the team has made it a worker */
        return NULL;
    if (app->service)
        return arena_printf(app->all->arena, "Service %s selects its pods", app->service->name);
    return probes_other_port(pod) ? "a probe uses another port" : NULL;
}

void worker_decide(struct app *app)
{
    const struct node *pod = node_at(app->deployment->spec, "template", "spec", NULL);
    const int count = count_metrics_ports(pod);

    /* A pod need not list its ports, and then the Service's name for the port counts. */
    app->has_only_metrics_ports =
        app->port && (count > 0 || (count == 0 && is_metrics_port(app->port_name)));
    if (!app->has_only_metrics_ports || app->why_server)
        return;
    app->why_server = why_server(app, pod);
    if (app->why_server)
        return;
    app->port = app->target_port = app->port_name = app->app_protocol = NULL;
    app->service = app->route.object = NULL;
    app->not_tcp = NULL;
    app->grpc = app->not_http = false;
}
