/* coalmine ui: the page for people, with the rights of whoever starts it. */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/args/process.h"
#include "tools/args/profile.h"
#include "tools/cli/verbs.h"
#include "tools/files/manifests.h"
#include "tools/files/stated_service.h"
#include "tools/ui/checked_files.h"
#include "tools/ui/ui_files.h"

#define PORT 4870
#define HOSTS_MAX 32

/* The state of the dashboard's process. */
struct page {
    const struct args *args;
    struct arena *arena;
    struct loop *loop;
    struct http_options proxies;
    struct kube_config *config;
    struct http_client *http;
    struct kube_client *kube;
    struct server *server;
    struct ui *ui;
    struct demo *demo; /* scenarios, as if they were under way; NULL = there are none */
    struct ui_options options;
    struct healthy_service service;
    const char *hosts[HOSTS_MAX + 1];
    char key[UI_KEY_SIZE];
    const char *played; /* what a link holds that somebody has sent; NULL = there is none */
    const char **words; /* the files and folders of the command line */
    size_t word_count;
    struct arena *reread; /* holds the files since they were last read again; or NULL */
};

static void on_signal(void *ctx, int signo)
{
    struct page *p = ctx;

    (void)signo;
    demo_stop(p->demo);
    ui_stop(p->ui);
    tasks_cancel_all(loop_tasks(p->loop)); /* questions to a server that is silent */
}

static bool read_options(struct page *p, struct server_options *listen)
{
    struct ui_options *o = &p->options;
    int64_t port;

    if (!args_int(p->args, "port", 0, 65535, PORT, &port) ||
        !provider_option_read(p->args, "mesh-provider") ||
        !profile_of(p->args, PROFILE_DEFAULT, &o->canary.deviations, NULL))
        return false;
    o->canary.mesh_provider = args_get(p->args, "mesh-provider", NULL);
    stated_service_of_config(p->args, &p->service);
    o->service = &p->service;
    o->ns = args_get(p->args, "namespace", NULL);
    o->record = args_get(p->args, "record", NULL);
    o->read_only = args_has(p->args, "read-only");
    o->user = args_get(p->args, "who", user_of_environment(p->arena));
    listen->port = (uint16_t)port;
    listen->address = args_get(p->args, "address", "127.0.0.1");
    for (size_t i = 0; args_nth(p->args, "host", i); i++) {
        if (i == HOSTS_MAX) {
            usage_error(p->args, "--host: at most %d of them", HOSTS_MAX);
            return false;
        }
        p->hosts[i] = args_nth(p->args, "host", i);
    }
    return true;
}

/*
 * Extract the simulation's state, "s=...", from a dashboard link. NULL if `text` is no such link.
 */
static const char *state_from_link(struct arena *arena, const char *text)
{
    static const char place[] = "#/play?", state[] = "s=";
    const char *at = strstr(text, place);

    at = at ? at + strlen(place) : NULL;
    while (at && strncmp(at, state, strlen(state)) != 0) {
        at = strchr(at, '&');
        at = at ? at + 1 : NULL;
    }
    return at ? arena_strndup(arena, at, strcspn(at, "&'\" ")) : NULL;
}

static bool read_again(void *ctx, struct ui_options *options)
{
    struct page *p = ctx;
    struct arena *arena = arena_new(0);
    struct ui_options read = {0};

    if (!arena || ui_files_read(p->args, p->words, p->word_count, arena, NULL, &read) != EXIT_YES) {
        checked_files_free(read.checked);
        arena_free(arena);
        return false;
    }
    checked_files_free(p->options.checked);
    arena_free(p->reread);
    p->reread = arena;
    options->checked = p->options.checked = read.checked;
    options->files = read.files;
    options->file_count = read.file_count;
    p->service = (struct healthy_service){0};
    stated_service_of_config(p->args, &p->service);
    return true;
}

static int read_files(struct page *p)
{
    bool scenarios = false;
    int rc;

    p->demo = demo_new(p->loop);
    p->words = arena_alloc(p->arena, (p->args->value_count + 1) * sizeof *p->words);
    if (!p->demo || !p->words)
        return EXIT_WORLD;
    for (size_t i = 0; i < p->args->value_count; i++) {
        const char *played = state_from_link(p->arena, p->args->values[i]);

        if (played)
            p->played = played;
        else
            p->words[p->word_count++] = p->args->values[i];
    }
    rc = ui_files_read(p->args, p->words, p->word_count, p->arena, p->demo, &p->options);
    p->options.read_again = p->word_count > 0 ? read_again : NULL;
    p->options.read_ctx = p;
    for (size_t i = 0; i < p->options.file_count; i++)
        scenarios = scenarios || p->options.files[i].run;
    if (scenarios) {
        p->options.canaries = demo_canaries(p->demo);
        p->options.events = demo_events(p->demo);
        p->options.title = "scenarios, simulated as if they were under way";
        p->options.user = NULL;
        p->options.read_only = true;
    }
    return rc;
}

/*
 * Return the absolute path of the kubeconfig, because suggested commands are pasted into a terminal
 * with its own directory and environment. Returns NULL for the default file, and for a list of
 * files, which --kubeconfig does not take.
 */
static const char *absolute_kubeconfig(const struct page *p)
{
    const struct kube_config_source source = kube_source(p->args, NULL);
    const char *path = source.path && *source.path ? source.path : source.path_list;
    char folder[PATH_MAX];

    if (path == NULL || access(path, R_OK) != 0)
        return NULL;
    if (*path == '/' || getcwd(folder, sizeof folder) == NULL)
        return path;
    return arena_printf(p->arena, "%s/%s", folder, path);
}

static bool open_cluster(struct page *p)
{
    p->proxies = proxies_of_environment();
    p->proxies.user_agent = "coalmine/" COALMINE_VERSION;
    p->proxies.http2 = true;
    p->config = config_of_environment(p->args, p->arena, &p->proxies);
    if (!p->config && p->options.record)
        ui_files_point_to_report(p->options.record);
    if (!p->config)
        return false;
    p->options.cluster =
        (struct cluster_options){absolute_kubeconfig(p), kube_config_context(p->config)};
    p->http = loop_http_new(p->loop, &p->proxies);
    p->kube = p->http ? kube_client_new(p->config, p->http, loop_clock(p->loop), NULL) : NULL;
    return p->kube != NULL;
}

static void on_change(void *ctx, const char *ns, const char *name)
{
    ui_canary_changed(ctx, ns, name);
}

/* Warn if the dashboard will show nothing of the flight record. */
static void look_at_record(const struct page *p)
{
    const char *record = p->options.record;

    if (record && access(record, R_OK) != 0) { /* an operator may still create it */
        fprintf(stderr, "coalmine ui: warning: --record %s: %s\n", record, strerror(errno));
    } else if (record && !p->kube) {
        fputs("coalmine ui: warning: without the cluster, the dashboard does not show --record\n",
              stderr);
        ui_files_point_to_report(record);
    }
}

static int serve(struct page *p, struct server_options *listen)
{
    struct sigaction ignore = {.sa_handler = SIG_IGN};
    int rc;

    look_at_record(p);
    ui_make_key(loop_clock(p->loop), p->key);
    p->options.loop = p->loop;
    p->options.kube = p->kube;
    p->options.key = p->key;
    p->options.hosts = p->hosts;
    p->ui = ui_new(&p->options);
    if (!p->ui)
        return EXIT_WORLD;
    if (p->options.canaries)
        demo_start(p->demo, on_change, p->ui);
    listen->handler = ui_handle;
    listen->ctx = p->ui;
    rc = server_start_on_loop(p->loop, listen, &p->server);
    if (rc != 0) {
        fprintf(stderr, "coalmine ui: cannot listen on %s, port %u: %s%s\n", listen->address,
                listen->port, strerror(-rc),
                rc == -EADDRINUSE ? "; --port 0 takes any free one" : "");
        on_signal(p, 0);
        loop_run(p->loop);
        return EXIT_WORLD;
    }
    loop_on_signal(p->loop, SIGTERM, on_signal, p);
    loop_on_signal(p->loop, SIGINT, on_signal, p);
    sigaction(SIGPIPE, &ignore, NULL); /* a browser that went away is no reason to end */
    printf("http://%s:%u/#key=%s%s%s\n", listen->address, server_port(p->server), p->key,
           p->played ? "&at=/play?" : "", p->played ? p->played : "");
    fflush(stdout);
    return loop_run(p->loop) == 0 ? EXIT_YES : EXIT_WORLD;
}

static int run(const struct args *args)
{
    struct page p = {.args = args, .arena = arena_new(0), .loop = loop_new(NULL)};
    struct server_options listen = {.body_max = UI_BODY_MAX, .large_json = UI_TOO_LARGE};
    bool play = args_has(args, "play") || args->value_count > 0;
    int rc = EXIT_WORLD;

    if (!p.arena || !p.loop)
        fputs("coalmine ui: out of memory\n", stderr);
    else if (!read_options(&p, &listen))
        rc = EXIT_USAGE;
    else if ((rc = read_files(&p)) == EXIT_YES && !play && !open_cluster(&p))
        rc = p.config ? EXIT_WORLD : EXIT_INPUT;
    else if (rc == EXIT_YES)
        rc = serve(&p, &listen);
    server_stop(p.server);
    ui_free(p.ui);
    checked_files_free(p.options.checked);
    demo_free(p.demo);
    kube_client_free(p.kube);
    loop_http_free(p.http);
    kube_config_free(p.config);
    loop_free(p.loop);
    arena_free(p.reread);
    arena_free(p.arena);
    return rc;
}

const struct verb verb_ui = {
    .name = "ui",
    .usage = "[OPTION]... [CANARY.yaml|SCENARIO.yaml|FOLDER|LINK]...",
    .options =
        (const struct option_spec[]){
            {.name = "port", .value = "N", .fallback = "4870"},
            {.name = "address", .value = "ADDRESS", .fallback = "127.0.0.1"},
            {.name = "host", .value = "NAME", .repeats = true},
            {.name = "play"},
            {.name = "read-only"},
            {.name = "record", .value = "FILE"},
            {.name = "who", .value = "NAME", .fallback = "user@host"},
            {.name = "kubeconfig", .value = "FILE"},
            {.name = "context", .value = "NAME"},
            {.name = "namespace", .letter = 'n', .value = "NAME", .fallback = "all"},
            MESH_PROVIDER_OPTION,
            PROFILE_OPTIONS,
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = SIZE_MAX,
    .prints = PRINTS_LOG,
    .run = run,
};
