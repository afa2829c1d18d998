/* coalmine init: write a first Canary for a Deployment. */
#include <errno.h>
#include <stdlib.h>

#include "adapters/base/file_write.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/router/features.h"
#include "adapters/yaml/node.h"
#include "tools/args/login_args.h"
#include "tools/args/offered_commands.h"
#include "tools/args/process.h"
#include "tools/args/rollout_args.h"
#include "tools/cli/verbs.h"
#include "tools/client/check_cluster.h"
#include "tools/client/cluster_prometheus.h"
#include "tools/client/metric_ask.h"
#include "tools/files/inputs.h"
#include "tools/paths/kustomizations.h"
#include "tools/files/manifests.h"
#include "tools/init/chart_names.h"
#include "tools/init/clusters.h"
#include "tools/init/series_file.h"

/* The name under which `check` sees the result. */
#define RESULT "(the new Canary)"
#define NAMES_SHOWN 30

/* A file, or an object of the cluster. */
struct source {
    const char *file, *ns;
    char *text;
    size_t len;
    struct source *next;
};

struct init {
    const struct args *args;
    struct objects all;
    struct check *check; /* to find what the Canary breaks in the other objects */
    struct rollout_name wanted;
    struct inputs files;
    struct manifests read; /* owns their documents */
    struct source *sources, *last_source;
};

static int keep_source(struct init *in, const char *file, const char *ns, const char *text,
                       size_t len)
{
    struct arena *arena = in->all.arena;
    struct source *s = arena_alloc(arena, sizeof *s);

    if (s == NULL)
        return -ENOMEM;
    *s = (struct source){arena_strdup(arena, file), ns ? arena_strdup(arena, ns) : NULL,
                         arena_strndup(arena, text, len), len, NULL};
    *(in->last_source ? &in->last_source->next : &in->sources) = s;
    in->last_source = s;
    return arena_failed(arena) ? -ENOMEM : 0;
}

/* All files count as applied together, so that `check` relates them to the new Canary. */
static void place_together(struct init *in, const char *ns)
{
    check_at_home(in->check,
                  &(struct file_home){.place = "", .ns = ns, .applied = true, .open = true});
}

static const struct object *first_deployment(const struct init *in, const char *ns,
                                             const char *name)
{
    return objects_find(&in->all, (struct object_query){"Deployment", name, ns, "apps", NULL})
        .object;
}

/* A name without a namespace means NAME.NAMESPACE, unless a Deployment has that very name. */
static bool split_dotted_name(struct init *in)
{
    const char *name = in->wanted.name, *dot = name && !in->wanted.ns ? strrchr(name, '.') : NULL;

    if (!dot || dot == name || !dot[1] || first_deployment(in, NULL, name))
        return false;
    in->wanted.name = arena_strndup(in->all.arena, name, (size_t)(dot - name));
    in->wanted.ns = dot + 1;
    return true;
}

static int read_files(struct init *in)
{
    struct written_file *files = NULL;
    const struct manifests_want want = {.lenient = true, .written = &files, .found = &in->files};

    inputs_find(&in->files, in->args->values, in->args->value_count);
    manifests_read(&in->read, in->args, (const char *const *)in->files.items, in->files.count,
                   &want);
    for (const struct written_file *f = files; f; f = f->next)
        if (!objects_add_file(&in->all, &f->docs, f->home) ||
            keep_source(in, f->path, f->home.ns, f->text, f->len) != 0)
            return EXIT_WORLD;
    (void)split_dotted_name(in);
    return in->read.code;
}

static int on_object(void *ctx, const char *name, const char *text, size_t len)
{
    struct init *in = ctx;
    struct diags diags;
    int rc;

    diags_init(&diags, in->all.arena);
    rc = objects_read(&in->all, &diags, name, (struct file_home){.place = ""}, text, len);
    diags_release(&diags);
    return rc != 0 ? rc : keep_source(in, name, NULL, text, len);
}

#define KIND(group, version, plural, kind)                                                         \
    (&(const struct resource){group, version, plural, kind, false})
/* A cluster may lack these kinds, and the user may lack the right to list them. */
static const struct resource *const optional_kinds[] = {
    &RESOURCE_CANARY,
    &RESOURCE_HPA,
    &RESOURCE_SCALED_OBJECT,
    &RESOURCE_INGRESS,
    &RESOURCE_GATEWAY_V1_HTTPROUTE,
    &RESOURCE_GATEWAY_V1_GRPCROUTE,
    &RESOURCE_ISTIO_VIRTUAL_SERVICE,
    &RESOURCE_ISTIO_DESTINATION_RULE,
    &RESOURCE_CONTOUR_HTTPPROXY,
    &RESOURCE_APISIX_ROUTE,
    KIND("traefik.io", "v1alpha1", "ingressroutes", "IngressRoute"),
    KIND("route.openshift.io", "v1", "routes", "Route"),
    KIND("batch", "v1", "cronjobs", "CronJob"),
    KIND("", "v1", "persistentvolumeclaims", "PersistentVolumeClaim"),
};

static bool list(struct cluster_reader *reader, const struct resource *kind, const char *ns,
                 struct kube_list_options options)
{
    struct kube_error error;
    int rc = cluster_reader_list(reader, kind, ns, &options, &error);

    if (rc != 0 && rc != -ENOENT)
        fprintf(stderr, "coalmine init: cannot read %s: %s\n", kind->plural, error.message);
    return rc == 0;
}

/* Coalmine's chart and Flagger's give a load tester this label. */
static void list_load_testers(struct cluster_reader *reader)
{
    const struct kube_list_options testers = {.label_selector =
                                                  "app.kubernetes.io/name=loadtester"};

    if (list(reader, &RESOURCE_DEPLOYMENT, NULL, testers))
        (void)list(reader, &RESOURCE_SERVICE, NULL, testers);
}

static int read_cluster(struct init *in)
{
    struct cluster_reader reader = {.on_object = on_object, .ctx = in};
    const struct kube_list_options every = {0};
    bool ok = cluster_reader_open(&reader, in->args);
    const char *ns =
        ok ? arena_strdup(in->all.arena, rollout_namespace(&in->wanted, reader.config)) : NULL;

    in->all.from_cluster = true;
    ok = ok && list(&reader, &RESOURCE_DEPLOYMENT, ns, every);
    if (ns && split_dotted_name(in)) {
        ok = text_is(ns, in->wanted.ns) ? ok
                                        : list(&reader, &RESOURCE_DEPLOYMENT, in->wanted.ns, every);
        ns = in->wanted.ns;
    }
    in->wanted.ns = ns;
    ok = ok && list(&reader, &RESOURCE_SERVICE, ns, every);
    for (size_t i = 0; ok && i < sizeof optional_kinds / sizeof *optional_kinds; i++)
        (void)list(&reader, optional_kinds[i], ns, every);
    for (const struct resource *kind = kinds_that_select_pods; ok && kind->plural; kind++)
        (void)list(&reader, kind, ns, every);
    for (const struct resource *kind = kinds_that_attach; ok && kind->plural; kind++)
        (void)list(&reader, kind, ns, every);
    if (ok) { /* the namespace's sidecars, the Gateways' classes, and the operator's Prometheus */
        (void)list(&reader, &RESOURCE_NAMESPACE, NULL,
                   (struct kube_list_options){
                       .field_selector = arena_printf(in->all.arena, "metadata.name=%s", ns)});
        (void)list(&reader, KIND("gateway.networking.k8s.io", "v1", "gateways", "Gateway"), NULL,
                   every);
        (void)list(&reader, &RESOURCE_DEPLOYMENT, NULL,
                   (struct kube_list_options){.label_selector = "app.kubernetes.io/name=coalmine"});
        list_load_testers(&reader);
        read_service_monitors(&reader, ns);
    }
    cluster_reader_close(&reader);
    return ok ? EXIT_YES : EXIT_WORLD;
}

/* The Deployments that `name` may mean. The same one in two files counts once. */
static size_t list_deployments(const struct init *in, const char *name, struct strbuf *names,
                               const struct object **ret_first)
{
    size_t count = 0;

    for (const struct object *o = NULL; (o = object_after(&in->all, NULL, o));) {
        if (!object_is(o, "apps", "Deployment") || !namespaces_fit(o->ns, in->wanted.ns) ||
            (name ? !text_is(o->name, name) : is_load_tester(o)) ||
            (count < NAMES_SHOWN && first_deployment(in, o->ns, o->name) != o))
            continue;
        if (count++ == 0)
            *ret_first = o;
        if (count <= NAMES_SHOWN)
            strbuf_addf(names, "%s%s%s%s", count > 1 ? ", " : "", o->ns ? o->ns : "",
                        o->ns ? "/" : "", o->name);
    }
    strbuf_adds(names, count > NAMES_SHOWN ? ", and more" : "");
    return count;
}

static const char *piped_command(const struct init *in)
{
    return args_has(in->args, "in-place") ? "coalmine init --in-place -" : "coalmine init -";
}

/* A chart or an overlay has no Deployment until it is built. True if the files are such. */
static bool ask_for_build(const struct init *in)
{
    for (size_t i = 0; i < in->files.count; i++) {
        const char *path = in->files.items[i], *slash = strrchr(path, '/');
        const char *name = slash ? slash + 1 : path;
        const char *folder =
            slash ? arena_strndup(in->all.arena, path, (size_t)(slash - path)) : ".";

        if (text_is(name, "Chart.yaml"))
            fprintf(stderr,
                    "hint: this is a Helm chart; with your release's name, namespace and values, "
                    "run: helm template RELEASE %s | %s\n",
                    folder, piped_command(in));
        else if (text_starts(name, "kustomization.y"))
            fprintf(stderr, "hint: this is an overlay; run: kustomize build %s | %s\n", folder,
                    piped_command(in));
        else
            continue;
        return true;
    }
    return false;
}

static void say_none_found(const struct init *in)
{
    const char *ns = in->wanted.ns;

    fprintf(stderr, "coalmine init: no Deployment in %s%s\n", ns ? "namespace " : "the files",
            ns ? ns : "");
    if (ask_for_build(in))
        return;
    for (const struct object *o = NULL; (o = object_after(&in->all, NULL, o));) {
        const char *hint = object_is(o, "apps", "DaemonSet")
                               ? "write its Canary by hand, with targetRef.kind: DaemonSet"
                           : object_is(o, "apps", "StatefulSet") ? "a Canary cannot release one"
                           : object_is(o, "argoproj.io", "Rollout")
                               ? "coalmine convert makes a Canary of it"
                               : NULL;

        if (hint && namespaces_fit(o->ns, ns)) {
            fprintf(stderr, "hint: %s is a %s; %s\n", o->name, o->kind, hint);
            return;
        }
    }
}

static int choose_deployment(const struct init *in, const struct object **ret_deployment)
{
    struct strbuf names = STRBUF_INIT;
    const size_t count = list_deployments(in, in->wanted.name, &names, ret_deployment);
    int rc = count == 1 ? EXIT_YES : EXIT_INPUT;

    if (count > 1)
        rc = usage_error(in->args, "choose a Deployment with --name: %s", strbuf_str(&names));
    else if (count == 0 && list_deployments(in, NULL, &names, ret_deployment) > 0)
        fprintf(stderr, "coalmine init: no Deployment %s; there are: %s\n", in->wanted.name,
                strbuf_str(&names));
    else if (count == 0)
        say_none_found(in);
    strbuf_release(&names);
    return rc;
}

/* Is the finding about the new Canary, which `named` names, and has no advice covered it? */
static bool is_ours(const struct finding *f, const struct app *app, const char *named)
{
    const struct object *route = app->route.object;

    if (f->severity == SEVERITY_INFO && f->rule != CM622 && f->rule != CM629 && f->rule != CM726 &&
        f->rule != CM727 && f->rule != CM739 && f->rule != CM762 && f->rule != CM764)
        return false;
    if (f->rule == CM317) /* the summary says it */
        return false;
    if (f->rule == CM751) /* the steps cover `replicas` */
        return false;
    if (f->rule == CM731 && strstr(f->what, "need port") && /* a note covers a hostPort */
        !node_at(app->deployment->spec, "template", "spec", "hostNetwork", NULL))
        return false;
    if (f->rule == CM765 && app->all->from_cluster) /* there, every Deployment has replicas */
        return false;
    if (f->rule == CM735 && app_advice_covers_bypass(app, f->what))
        return false;
    if (f->rule == CM722)
        return (route && text_is(f->file, route->file)) || strstr(f->what, named);
    /* The route that the Canary replaces must stay until the new one serves. */
    if (f->rule == CM723 && app_replaces_route(app) && strstr(f->what, route->name))
        return false;
    return text_is(f->file, RESULT) || strstr(f->what, named);
}

/* Behind `helm template`, the template says more than a line of the pipe. */
static void name_template(const struct init *in, struct finding *f)
{
    const struct object *holder = NULL;

    for (const struct object *o = NULL; (o = object_after(&in->all, NULL, o));)
        if (text_is(o->file, f->file) && o->root->line <= f->line)
            holder = o;
    if (holder && holder->template_file) {
        f->file = holder->template_file;
        f->line = f->col = 0;
    }
}

/* Overwrite the document that begins at this line, and keep the numbers of the lines. */
static void blank_document(char *text, uint32_t first_line)
{
    for (uint32_t line = 1; *text && !(line > first_line && text_starts(text, "---")); line++) {
        const size_t len = strcspn(text, "\n");

        if (line >= first_line && !text_starts(text, "---"))
            memset(text, ' ', len);
        text += len + (text[len] == '\n');
    }
}

static bool is_replaced(const struct app *app, const struct object *o)
{
    const struct node *metrics = node_at(app->former->spec, "analysis", "metrics", NULL);

    for (size_t i = 0; object_is(o, "flagger.app", "MetricTemplate") && i < node_length(metrics);
         i++)
        if (text_is(o->name, text_of(node_get(node_item(metrics, i), "templateRef"), "name")))
            return namespaces_fit(o->ns, app->ns);
    return o == app->former;
}

/* `check` reads the user's objects, but not those that the new ones replace. */
static void check_sources(struct init *in, const struct app *app)
{
    for (const struct source *s = in->sources; s; s = s->next) {
        for (const struct object *o = NULL; app->former && (o = object_after(&in->all, NULL, o));)
            if (text_is(o->file, s->file) && is_replaced(app, o))
                blank_document(s->text, o->root->line);
        place_together(in, s->ns);
        (void)check_add(in->check, s->file, s->text, s->len);
    }
}

/* Does it name something that only copy mode loses or changes? */
static bool is_loss_of_copy_mode(const struct finding *f)
{
    static const enum rule_id rules[] = {CM716, CM717, CM720, CM721, CM722, CM724,
                                         CM725, CM726, CM737, CM739, CM753};

    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++)
        if (f->rule == rules[i])
            return true;
    return false;
}

/* A subset may select a label that an in-place deploy changes. */
static void note_subsets(const struct app *app, struct strbuf *notes)
{
    for (const struct object *o = app_next(app, NULL); o && app->service_name;
         o = app_next(app, o)) {
        const char *host = node_text(node_get(o->spec, "host"));

        if (strcmp(o->kind, "DestinationRule") == 0 && node_item(node_get(o->spec, "subsets"), 0) &&
            starts_with(host, app->service_name) && strcspn(host, ".") == strlen(app->service_name))
            strbuf_addf(notes,
                        "note: DestinationRule %s has subsets; if they select a label that changes "
                        "with each release, such as version, use copy mode, because an in-place "
                        "deploy can cut off the old pods\n",
                        o->name);
    }
}

/* Add what `check` says about the new Canary, or because of it. Errors count as warnings. */
static void add_findings(struct init *in, const struct app *app, const struct strbuf *canary,
                         struct strbuf *notes, struct strbuf *warnings)
{
    const char *named = arena_printf(in->all.arena, "Canary %s ",
                                     (app->former ? app->former : app->deployment)->name);
    const struct findings *found;
    bool loses = false, suggests_in_place;

    check_sources(in, app);
    place_together(in, NULL);
    (void)check_add(in->check, RESULT, strbuf_str(canary), canary->len);
    check_finish(in->check);
    found = check_findings(in->check);
    for (size_t i = 0; i < found->count; i++) {
        struct finding f = found->items[i];

        if (!is_ours(&f, app, named))
            continue;
        if (f.rule == CM765) /* the Canary does not cause it, and need not wait for it */
            f.severity = SEVERITY_INFO;
        name_template(in, &f);
        check_write_finding(&f, false, f.severity == SEVERITY_INFO ? notes : warnings);
        loses |= is_loss_of_copy_mode(&f);
    }
    suggests_in_place =
        loses && !app->wishes->in_place &&
        !node_is(node_at(app->deployment->spec, "strategy", "type", NULL), "Recreate");
    if (suggests_in_place)
        strbuf_adds(notes,
                    "note: copy mode loses or changes some of your settings; with --in-place, your "
                    "Service, routes and pod labels stay as they are (docs/start/choose.md)\n");
    if (suggests_in_place || app->wishes->in_place)
        note_subsets(app, notes);
}

/* Print a part of standard error after an empty line, and clear it. */
static void print_section(const struct args *args, struct strbuf *text)
{
    if (text->len > 0)
        offered_printf(stderr, args, "\n%s", strbuf_str(text));
    strbuf_clear(text);
}

/* The warnings come last, where a terminal shows them. Returns an exit code. */
static int print_advice(struct init *in, const struct app *app, const struct strbuf *rendered,
                        struct strbuf *notes)
{
    struct strbuf text = STRBUF_INIT, warnings = STRBUF_INIT;
    bool has_warnings;

    app_summary(app, &text);
    offered_printf(stderr, in->args, "%s", strbuf_str(&text));
    strbuf_clear(&text);
    app_advise(app, notes, &warnings);
    add_findings(in, app, rendered, notes, &warnings);
    print_section(in->args, notes);
    app_chart_values(app, &text);
    print_section(in->args, &text);
    if (!app->former)
        app_install_steps(app, &text);
    print_section(in->args, &text);
    has_warnings = warnings.len > 0;
    if (has_warnings)
        strbuf_adds(&warnings, "Deal with the warnings and errors before you apply the Canary.\n");
    app_warn_if_blind(app, &warnings);
    print_section(in->args, &warnings);
    strbuf_release(&text);
    strbuf_release(&warnings);
    return has_warnings ? EXIT_NO : EXIT_YES;
}

/* Returns an exit code. */
static int save_series(const struct init *in, const struct app *app)
{
    const char *path = args_get(in->args, "save-series", NULL), *why = NULL;
    struct strbuf text = STRBUF_INIT;
    int rc;

    if (!app->wishes->prometheus)
        return usage_error(in->args, "--save-series needs a Prometheus: add --prometheus URL");
    rc = series_file_write(app, &text, &why);
    if (rc != 0) {
        fprintf(stderr, "coalmine init: cannot save the series of Deployment %s: %s\n",
                app->deployment->name, why);
        rc = rc == -EIO ? EXIT_WORLD : EXIT_INPUT;
    } else if (!file_write(path, &text)) {
        fprintf(stderr, "coalmine init: cannot write %s: %s\n", path, strerror(errno));
        rc = EXIT_WORLD;
    } else {
        fprintf(stderr, "The names of the application's series are in %s, for 'coalmine test'.\n", path);
        if (why != NULL)
            fprintf(stderr, "%s: warning: it may lack series, because Prometheus refused a query: %s\n",
                    path, why);
    }
    strbuf_release(&text);
    return rc;
}

static int write_canary(struct init *in, const struct object *deployment,
                        const struct app_wishes *wishes)
{
    struct strbuf canary = STRBUF_INIT, rendered = STRBUF_INIT, notes = STRBUF_INIT;
    const char *why = NULL;
    struct app app;
    int rc = app_find(&app, &in->all, deployment, wishes, &why);

    if (rc == -EIO) {
        fprintf(stderr, "coalmine init: cannot ask Prometheus: %s\n", why);
        return EXIT_WORLD;
    }
    if (rc == -EDOM)
        return usage_error(in->args, "Deployment %s: %s", deployment->name, why);
    if (rc != 0) {
        fprintf(stderr, "coalmine init: no Canary for Deployment %s: %s\n", deployment->name, why);
        return EXIT_INPUT;
    }
    if (args_has(in->args, "save-series")) {
        const int saved = save_series(in, &app);

        if (saved != EXIT_YES || app.former) /* the user keeps the Canary that the files have */
            return saved;
    }
    app_write(&app, &rendered);
    app.as_helm_template = app.tool == TOOL_HELM && deployment->template_file;
    app_write(&app, &canary);
    if (app.as_helm_template)
        app_follow_release(&app, &canary, &notes);
    fputs(strbuf_str(&canary), stdout);
    (void)fflush(stdout);
    rc = print_advice(in, &app, &rendered, &notes);
    strbuf_release(&canary);
    strbuf_release(&rendered);
    strbuf_release(&notes);
    return rc;
}

/* The operator cannot use a forwarded port, and a password does not belong into a manifest. */
static bool suits_operator(struct arena *arena, const char *address)
{
    static const char *const local[] = {"localhost", "127.", "[::1]", "0.0.0.0"};
    const char *why;
    struct url url;

    if (url_parse(arena, address, &url, &why) != 0 || url.user)
        return false;
    for (size_t i = 0; i < sizeof local / sizeof *local; i++)
        if (text_starts(url.host, local[i]))
            return false;
    return true;
}

static bool has_password(struct arena *arena, const char *address)
{
    const char *why;
    struct url url;

    return url_parse(arena, address, &url, &why) == 0 && url.user;
}

static int write_with_prometheus(struct init *in, const struct object *deployment,
                                 struct app_wishes wishes)
{
    struct asking asking = {.arena = in->all.arena,
                            .metrics_server = args_get(in->args, "prometheus", NULL)};
    struct http_options options = proxies_of_environment();
    const char *why = "out of memory";
    struct prometheus server = {.clock = clock_real()};
    struct http_client *http;
    int rc = login_of(in->args, in->all.arena, &asking.login);

    if (rc != 0)
        return rc;
    rc = EXIT_WORLD;
    asking.tokens = tokens_new();
    server.provider = asking_server(&asking, &why);
    options.reach = HTTP_REACH_NO_LINK_LOCAL;
    server.http = http = http_client_curl_new_with(&options);
    wishes.prometheus = &server;
    if (suits_operator(in->all.arena, asking.metrics_server))
        wishes.prometheus_address = asking.metrics_server;
    if (asking.login.header_count > 0 || asking.login.token_file ||
        has_password(in->all.arena, asking.metrics_server))
        wishes.login = &asking.login;
    if (server.provider && http)
        rc = write_canary(in, deployment, &wishes);
    else
        fprintf(stderr, "coalmine init: cannot ask Prometheus: %s\n", why);
    if (http)
        http_client_curl_free(http);
    tokens_free(asking.tokens);
    return rc;
}

/* If the server that was found fails for good, the Canary is written as if there were none. */
static int write_in_cluster(struct init *in, const struct object *deployment,
                            const struct app_wishes *wishes)
{
    struct cluster_prometheus found;
    struct prometheus server = {.http = &found.http, .clock = clock_real()};
    struct app_wishes asked = *wishes;
    const char *why;
    int rc = EXIT_WORLD;

    if (cluster_prometheus_open(&found, in->args, in->all.arena))
        server.provider = asking_server(
            &(struct asking){.arena = in->all.arena, .metrics_server = found.url}, &why);
    asked.prometheus = &server;
    asked.prometheus_address = found.address;
    if (server.provider)
        rc = write_canary(in, deployment, &asked);
    cluster_prometheus_close(&found);
    return rc == EXIT_WORLD && !server.is_unavailable ? write_canary(in, deployment, wishes) : rc;
}

/* A Canary that is written anew releases as before, unless an option says otherwise. */
static void keep_way_of_release(const struct object *former, struct app_wishes *wishes)
{
    const struct node *annotations = node_at(former->root, "metadata", "annotations", NULL);

    if (wishes->provider || wishes->gateway || wishes->in_place)
        return;
    wishes->provider = text_of(former->spec, "provider");
    wishes->in_place = text_is(text_of(annotations, "coalmine.dev/in-place"), "true");
    if (wishes->provider && !provider_features_find(wishes->provider))
        wishes->provider = NULL;
}

static int init_deployment(struct init *in, const struct object *deployment)
{
    const struct args *args = in->args;
    const struct overlay overlay =
        in->files.kustomizations
            ? kustomizations_overlay(in->files.kustomizations, deployment->file)
            : (struct overlay){0};
    const struct object *former = canary_of_deployment(&in->all, deployment);
    struct app_wishes wishes = {.ns = in->wanted.ns,
                                .provider = args_get(args, "provider", NULL),
                                .gateway = args_get(args, "gateway", NULL),
                                .metrics_server = args_get(args, "metrics-server", NULL),
                                .load_tester = args_get(args, "load-tester", NULL),
                                .metrics_label = args_get(args, "metrics-label", NULL),
                                .overlay = overlay.folder,
                                .is_patched = overlay.patches,
                                .in_place = args_has(args, "in-place"),
                                .queries = args_has(args, "queries"),
                                .saves_series = args_has(args, "save-series")};

    if (overlay.renames) {
        fprintf(stderr,
                "coalmine init: no Canary for Deployment %s: Kustomize gives it another name\n"
                "hint: run: kustomize build %s | %s\n",
                deployment->name, overlay.folder, piped_command(in));
        return EXIT_INPUT;
    }
    if (former)
        keep_way_of_release(former, &wishes);
    if (args_has(args, "prometheus"))
        return write_with_prometheus(in, deployment, wishes);
    /* --metrics-server may name another server than the one that would be found. */
    if (in->all.from_cluster && (!former || args_has(args, "save-series")) &&
        !wishes.metrics_server)
        return write_in_cluster(in, deployment, &wishes);
    return write_canary(in, deployment, &wishes);
}

static bool is_name(const char *text)
{
    const char *slash = strchr(text, '/');

    return *text && slash != text && (!slash || (slash[1] && !strchr(slash + 1, '/')));
}

/* Returns an exit code. */
static int read_options(struct init *in, bool from_cluster)
{
    static const char *const addresses[] = {"metrics-server", "prometheus", "load-tester"};
    const struct args *args = in->args;
    const char *name = args_get(args, "name", NULL), *gateway = args_get(args, "gateway", NULL);
    const char *provider = args_get(args, "provider", "gatewayapi");

    if (!provider_option_read(args, "provider") || !clusters_option_read(args))
        return EXIT_USAGE;
    for (size_t i = 0; i < sizeof addresses / sizeof *addresses; i++)
        if (args_has(args, addresses[i]) &&
            !asking_address(args, addresses[i], NULL, in->all.arena))
            return EXIT_USAGE;
    if (args_has(args, "in-place") &&
        (gateway || !text_is(args_get(args, "provider", "kubernetes"), "kubernetes")))
        return usage_error(args,
                           "in-place mode cannot have a router; leave out %s, or leave out "
                           "--in-place to release with a -primary copy",
                           gateway ? "--gateway" : "--provider");
    if (gateway && !is_name(gateway))
        return usage_error(args, "--gateway: '%s' is not [NAMESPACE/]NAME", gateway);
    if (gateway && !text_starts(provider, "gatewayapi"))
        return usage_error(args, "--gateway is for the Gateway API, not for provider %s", provider);
    if (from_cluster && args->value_count > (name ? 0 : 1))
        return usage_error(args, "name one Deployment of the cluster, and no files");
    if (!from_cluster && args->value_count == 0)
        return usage_error(args,
                           "name the files of your application, or use --cluster NAMESPACE/NAME");
    if (from_cluster && args->value_count == 1)
        name = args->values[0];
    in->wanted.ns = args_get(args, "namespace", NULL);
    return !name || rollout_args_read(args, in->all.arena, name, &in->wanted) ? EXIT_YES
                                                                              : EXIT_USAGE;
}

/* Returns an exit code. */
static int refuse_foreign_series_file(const struct args *args)
{
    const char *path = args_get(args, "save-series", NULL);

    if (path == NULL || series_file_may_replace(path))
        return EXIT_YES;
    fprintf(stderr,
            "coalmine init: --save-series: %s holds something other than a MetricSeries, so it is "
            "not replaced\n"
            "hint: name a file of its own, such as series.yaml\n",
            path);
    return EXIT_WORLD;
}

static int run(const struct args *args)
{
    const bool from_cluster =
        args_has(args, "cluster") || args_has(args, "kubeconfig") || args_has(args, "context");
    struct init in = {.args = args,
                      .files = {.args = args},
                      .all = {.arena = arena_new(0)},
                      .check = check_new(&(struct check_options){.objects_only = true})};
    const struct object *deployment = NULL;
    int rc = in.all.arena && in.check ? EXIT_YES : EXIT_WORLD;

    if (rc == EXIT_YES)
        rc = read_options(&in, from_cluster);
    if (rc == EXIT_YES)
        rc = refuse_foreign_series_file(args);
    if (rc == EXIT_YES)
        rc = from_cluster ? read_cluster(&in) : read_files(&in);
    if (rc == EXIT_YES && !objects_index(&in.all))
        rc = EXIT_WORLD;
    if (rc == EXIT_YES)
        rc = choose_deployment(&in, &deployment);
    if (rc == EXIT_YES && deployment)
        rc = init_deployment(&in, deployment);
    manifests_release(&in.read);
    inputs_release(&in.files);
    check_free(in.check);
    arena_free(in.all.arena);
    return rc;
}

const struct verb verb_init = {
    .name = "init",
    .usage = "[OPTION]... FILE|FOLDER|-... | --cluster DEPLOYMENT",
    .options =
        (const struct option_spec[]){
            {.name = "name", .value = "[NAMESPACE/]NAME"},
            {.name = "namespace", .letter = 'n', .value = "NAME"},
            {.name = "in-place"},
            {.name = "provider", .value = "NAME"},
            {.name = "gateway", .value = "[NAMESPACE/]NAME"},
            {.name = "prometheus", .value = "URL"},
            LOGIN_OPTIONS(NULL),
            {.name = "metrics-label", .value = "NAME=VALUE"},
            {.name = "queries"},
            {.name = "save-series", .value = "FILE"},
            {.name = "metrics-server", .value = "URL"},
            {.name = "load-tester", .value = "URL"},
            {.name = "exclude", .value = "GLOB", .repeats = true},
            {.name = "cluster", .group = "Cluster"},
            {.name = "kubeconfig", .value = "FILE", .group = "Cluster"},
            {.name = "context", .value = "NAME", .group = "Cluster"},
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = SIZE_MAX,
    .run = run,
};
