/*
 * The steps that add a first Canary. Their order matters: a Deployment without `replicas` has one
 * pod, and a Service that leaves the files is pruned, until the operator has taken both over.
 */
#include "tools/init/app.h"

#include "tools/init/series_words.h"

static bool has_replicas(const struct app *app)
{
    return node_get(app->deployment->spec, "replicas") || app->wishes->is_patched;
}

static const struct object *taken_route(const struct app *app)
{
    return app_takes_route_over(app) ? app->route.object : NULL;
}

/* What the operator writes from now on, and where it stands. */
static void add_removal(const struct app *app, struct strbuf *out, const char *what,
                        const struct object *o, const struct node *at)
{
    strbuf_addf(out, "       %s%s %s", what, o->kind, o->name);
    if (o->template_file)
        strbuf_addf(out, " (%s)", o->template_file);
    else if (!app->all->from_cluster && !text_is(o->file, "-"))
        strbuf_addf(out, " (%s:%u)", o->file, (at ? at : o->root)->line);
    strbuf_addc(out, '\n');
}

static void add_first_step(const struct app *app, struct strbuf *out)
{
    const char *caution = app->wishes->in_place
                              ? "Change nothing else, because this deploy is not analysed."
                              : "Remove nothing yet.";

    if (app->tool == TOOL_HELM)
        strbuf_addf(out,
                    "  1. Save the Canary as templates/canary.yaml in the chart, and run helm "
                    "upgrade. %s\n",
                    caution);
    else if (app->tool == TOOL_KUSTOMIZE)
        strbuf_addf(
            out,
            "  1. List the Canary under `resources` in the kustomization of %s, and deploy. "
            "%s\n",
            app->wishes->overlay, caution);
    else
        strbuf_addf(out, "  1. Add the Canary to your manifests, and deploy. %s\n", caution);
    if (app_may_be_renamed(app))
        strbuf_adds(out, "     The Canary uses the final names. If a kustomization has a namePrefix or "
                         "nameSuffix, add the Canary in a layer above that one.\n");
    if (app->tool == TOOL_HELM && app_holds_replicas(app))
        strbuf_adds(out, "     To keep the number of pods in the values, write "
                         "`coalmine.dev/replicas: {{ .Values.replicaCount | quote }}`.\n");
    if (app->tool == TOOL_HELM && !app->as_helm_template &&
        app->judging.metrics == METRICS_QUERIES && !series_words(app))
        strbuf_adds(out, "     Put {{` before and `}} after each query, so that Helm leaves its "
                         "variables alone.\n");
}

static void add_wait(const struct app *app, struct strbuf *out)
{
    strbuf_addf(
        out,
        "  2. Wait: kubectl%s%s wait canary/%s --for=jsonpath='{.status.phase}'=Initialized "
        "--timeout=10m\n",
        app->ns ? " -n " : "", app->ns ? app->ns : "", app->deployment->name);
}

static void add_later_steps(const struct app *app, struct strbuf *out)
{
    const struct object *d = app->deployment, *route = taken_route(app);
    const bool is_helm = app->tool == TOOL_HELM;

    add_wait(app, out);
    if (has_replicas(app) || app->service) {
        strbuf_addf(out, "  3. Only then remove these from %s, and %s again:\n",
                    is_helm ? "the chart" : "your files", is_helm ? "upgrade" : "deploy");
        if (has_replicas(app))
            add_removal(app, out, "`replicas` of ", d, node_get(d->spec, "replicas"));
        if (app->service)
            add_removal(app, out, "", app->service, NULL);
        if (route)
            add_removal(app, out, "", route, NULL);
        strbuf_adds(out, "     Removing them before step 2 would cut off traffic. "
                         "Delete nothing in the cluster, where the operator now manages them.\n");
    }
    if (is_helm && app->autoscaler)
        strbuf_adds(out, "With Helm 4, add --force-conflicts to every helm upgrade and helm "
                         "rollback, because releases raise the autoscaler's minimum.\n");
}

/* Argo CD compares its files with what the operator has written, and would undo these fields. */
static void add_ignored_fields(const struct app *app, struct strbuf *out)
{
    const struct object *route = taken_route(app);

    strbuf_adds(out, "    ignoreDifferences:\n"
                     "      - {group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}\n"
                     "      - {group: \"\", kind: Service, jsonPointers: [/spec/selector]}\n");
    strbuf_addf(out,
                "      - {group: autoscaling, kind: HorizontalPodAutoscaler, jsonPointers: "
                "[/spec/minReplicas%s]}\n",
                app->port ? "" : ", /spec/maxReplicas");
    if (app->autoscaler && text_is(app->autoscaler->kind, "ScaledObject"))
        strbuf_addf(out,
                    "      - {group: keda.sh, kind: ScaledObject, jsonPointers: "
                    "[/spec/minReplicaCount%s]}\n",
                    app->port ? "" : ", /spec/maxReplicaCount");
    if (route) {
        const char *version = text_of(route->root, "apiVersion");

        strbuf_addf(out, "      - {group: %.*s, kind: %s, name: %s, jsonPointers: [/spec]}\n",
                    (int)strcspn(version, "/"), version, route->kind, route->name);
    }
    /* By default Argo CD prunes in the foreground, which deletes the primary before the Canary. */
    strbuf_adds(out, "    syncPolicy: {syncOptions: [RespectIgnoreDifferences=true, "
                     "PrunePropagationPolicy=background]}\n");
}

static void add_steps_in_place(const struct app *app, struct strbuf *out)
{
    strbuf_adds(out, "In-place mode needs Coalmine's chart with `inPlace.enabled: true`, and "
                     "Kubernetes 1.36 or the feature gate MutatingAdmissionPolicy.\n");
    add_first_step(app, out);
    add_wait(app, out);
    strbuf_adds(out, "  3. Raise the timeout of each tool that waits for the Deployment, because "
                     "it now waits for the verdict (docs/guides/in-place.md).\n"
                     "Your other manifests stay where they are, and no pod restarts, unless your "
                     "chart changes the pods' annotations or labels at every upgrade.\n");
    app_changed_habits(app, out);
}

static void add_new_name(const struct app *app, struct strbuf *out)
{
    const char *name = app->deployment->name;

    strbuf_addf(out,
                "Production will run as Deployment %s-primary, and %s will have no pods between "
                "releases.\n"
                "Alerts and dashboards that watch %s must then watch %s-primary. To keep the name, "
                "use in-place mode (--in-place, Kubernetes 1.36).\n\n",
                name, name, name, name);
}

void app_install_steps(const struct app *app, struct strbuf *out)
{
    if (app->wishes->in_place) {
        add_steps_in_place(app, out);
        return;
    }
    add_new_name(app, out);
    if (app->tool == TOOL_ARGO_CD) {
        strbuf_adds(out,
                    "Argo CD deploys it. First add this to the Application's spec, then commit "
                    "the Canary. Remove nothing:\n");
    } else {
        strbuf_adds(out, "When you are ready for a cluster, follow these steps in order:\n");
        add_first_step(app, out);
        add_later_steps(app, out);
        strbuf_adds(out,
                    "With Argo CD, remove nothing. Instead, add this to the Application's spec "
                    "before step 1:\n");
    }
    add_ignored_fields(app, out);
}

/* The values of headers may be secrets, so only their names are printed. */
void app_chart_values(const struct app *app, struct strbuf *out)
{
    const struct app_wishes *wishes = app->wishes;
    const struct server_login *login = wishes->login;
    const char *address =
        wishes->metrics_server ? wishes->metrics_server : wishes->prometheus_address;

    if (!login || app->judging.metrics == METRICS_NONE)
        return;
    strbuf_addf(out,
                "Prometheus needs credentials, and the operator sends them only to its own server. "
                "Give Coalmine's chart these values:\n"
                "    metricsServer: %s\n",
                address ? address : "URL  # of that server, as the operator reaches it");
    if (login->header_count > 0 || login->token_file)
        strbuf_adds(out, "    metricsServerAuth:\n");
    if (login->header_count > 0)
        strbuf_adds(out, "      headers:\n");
    for (size_t i = 0; i < login->header_count; i++)
        strbuf_addf(out, "        %s: VALUE\n", login->headers[i].name);
    if (login->token_file)
        strbuf_adds(out, "      tokenSecret: NAME  # a Secret of the operator's namespace, with "
                         "the key `token`\n");
}
