/* coalmine status: all rollouts, or one, in a terminal. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/http/loop.h"
#include "tools/args/process.h"
#include "tools/args/offered_commands.h"
#include "tools/args/profile.h"
#include "tools/args/rollout_args.h"
#include "adapters/base/json_build.h"
#include "adapters/base/terminal.h"
#include "adapters/operator/target_version.h"
#include "tools/cli/verbs.h"
#include "tools/client/held_deployments.h"
#include "tools/client/rollout_find.h"
#include "tools/client/selection.h"
#include "tools/client/status_print.h"
#include "tools/client/status_wait.h"
#include "tools/client/unseen_pushes.h"
#include "tools/status/actions.h"
#include "tools/terminal/keys.h"
#include "tools/status/detail.h"
#include "tools/status/pods.h"
#include "tools/status/turns.h"

#define GATHER_MS 200 /* a tick changes a Canary several times */
#define PODS_MS 5000  /* a watch lists the pods again after so long, or after a change */
#define DRAW_MS 1000  /* on a terminal times are counted down */

/* The state of `coalmine status`: its connection, its caches and what it last read. */
struct view {
    const struct args *args;
    struct arena *arena;
    struct loop *loop;
    struct http_client *http;
    struct kube_config *config;
    struct kube_client *kube;
    struct kube_cache *canaries, *events;
    struct open_gates *gates;
    bool gate_has_opened; /* the one that blocks the named release; asked with its pods */
    bool gates_changed;
    cJSON *unseen;               /* of a list that is not watched; see unseen_pushes.h */
    cJSON *pods;                 /* of the one rollout */
    int64_t pods_ms;             /* when they were listed; 0 = its Canary has changed since */
    /* As it was read with the pods. */
    struct target_version target;
    struct selection selection;
    struct rollout_name rollout; /* the only name; name NULL = a list */
    const char *ns;              /* NULL = all */
    struct cond changed;
    bool has_news; /* since the last drawing began, which may wait for the pods */
    bool events_failed, stopping, reads_keys;
    char problem[1024]; /* why there is no list of Canaries; "" = there is */
    int rc;
};

/* ---- watching ---- */

static void wake(struct view *v)
{
    cond_notify(loop_tasks(v->loop), &v->changed);
}

static void on_change(void *ctx, enum watch_event type, const struct kube_entry *entry)
{
    struct view *v = ctx;

    (void)type;
    v->has_news = true;
    if (v->rollout.name && strcmp(entry->name, v->rollout.name) == 0)
        v->pods_ms = 0;
    wake(v);
}

static void on_gate(void *ctx, const char *ns, const char *name, size_t name_len)
{
    struct view *v = ctx;

    (void)ns;
    (void)name;
    (void)name_len;
    v->gates_changed = true;
    wake(v);
}

static void on_synced(void *ctx)
{
    wake(ctx);
}

static void on_failure(void *ctx, const struct kube_error *error, int64_t pause_ms)
{
    struct view *v = ctx;

    (void)pause_ms;
    snprintf(v->problem, sizeof v->problem, "%s", error->message);
    wake(v);
}

static void on_recovery(void *ctx)
{
    struct view *v = ctx;

    *v->problem = '\0';
    wake(v);
}

/*
 * Note that Events cannot be read, and go on without them. Less is then known about other
 * operators' releases; our operator says in the status what blocks a release.
 */
static void on_events_failure(void *ctx, const struct kube_error *error, int64_t pause_ms)
{
    struct view *v = ctx;

    (void)error;
    (void)pause_ms;
    v->events_failed = true;
    wake(v);
}

static void watch_canaries(void *arg)
{
    struct view *v = arg;

    (void)kube_cache_run(v->canaries);
}

static void watch_events(void *arg)
{
    struct view *v = arg;

    (void)kube_cache_run(v->events);
}

static void stop(void *arg, int signo)
{
    struct view *v = arg;

    (void)signo;
    v->stopping = true;
    if (v->reads_keys)
        loop_forget_fd(v->loop, STDIN_FILENO);
    v->reads_keys = false;
    open_gates_stop(v->gates);
    kube_cache_stop(v->canaries);
    kube_cache_stop(v->events);
    tasks_cancel_all(loop_tasks(v->loop));
}

static void on_key(void *arg)
{
    struct view *v = arg;
    const int key = keys_read();

    if (key == 'q' || key == EOF)
        stop(v, 0);
}

/* ---- showing ---- */

static bool wants_names(const struct view *v)
{
    return strcmp(args_get(v->args, "output", "text"), "name") == 0;
}

static struct client_status_form form_of(const struct view *v)
{
    const struct clock *clock = loop_clock(v->loop);

    return (struct client_status_form){.columns = terminal_columns(),
                                       .color = color_wanted(stdout),
                                       .now_ms = clock->wall_ms(clock->self)};
}

static int read_outlook(struct outlook *o, const struct view *v, const cJSON *canary,
                        int64_t now_ms)
{
    const struct outlook_options options = {
        .canary = {.deviations = PROFILE_DEFAULT}, .now_ms = now_ms, .gates = v->gates};

    return outlook_read(o, &options, canary, v->events);
}

/* Build the table row of one Canary. The caller frees it. Returns NULL when memory is out. */
static cJSON *read_row(struct view *v, const struct kube_entry *entry, int64_t now_ms)
{
    const cJSON *canary = kube_cache_look(v->canaries, entry);
    struct outlook o = {0};
    const char *unseen = json_str(json_get(v->unseen, entry->ns), entry->name);
    cJSON *row = NULL;

    if (canary && read_outlook(&o, v, canary, now_ms) == 0) {
        if (unseen)
            obstacles_name_unseen_push(&o, unseen);
        row = build_row(&o);
    }
    outlook_release(&o);
    return row;
}

/*
 * Build the details of the named rollout, or return NULL if it does not exist. The caller frees
 * them. This works on a copy of the Canary, because the watch goes on while pods are listed.
 */
static cJSON *read_detail(struct view *v, int64_t now_ms)
{
    cJSON *canary = kube_cache_read(v->canaries, v->ns, v->rollout.name), *detail = NULL;
    struct outlook o = {0};

    if (canary && read_outlook(&o, v, canary, now_ms) == 0) {
        if (now_ms - v->pods_ms >= PODS_MS) {
            v->pods_ms = now_ms;
            json_free(v->pods);
            v->pods = pods_build(&o, v->kube);
            v->target = target_version_read(v->kube, canary);
            v->gate_has_opened = gate_has_opened(&o, v->kube);
        }
        if (v->gate_has_opened)
            obstacles_name_open_gate(&o);
        pods_name_holder(&o, v->pods);
        obstacles_compare_target(&o, &v->target);
        turns_name_ahead(&o, &(struct members_source){.canaries = v->canaries});
        detail = detail_build(&o, NULL, NULL);
        detail_add_pods(detail, &o, v->pods);
    }
    outlook_release(&o);
    json_free(canary);
    return detail;
}

/*
 * Print the output. With --watch, cut it to the terminal's height and keep the top, where the
 * rollouts in trouble are.
 */
static void print_screen(const struct view *v, const struct strbuf *out,
                         const struct client_status_form *form)
{
    size_t len = terminal_fit(strbuf_str(out), args_has(v->args, "watch") ? terminal_rows() : 0);

    fwrite(strbuf_str(out), 1, len, stdout);
    if (len < out->len)
        printf("%s… more without -w\n", form->color ? "\033[0m" : "");
}

static void print(const struct view *v, cJSON *answer, bool whole,
                  const struct client_status_form *form)
{
    struct strbuf out = STRBUF_INIT;

    offered_edit_json(answer, cluster_options_of(v->args));
    if (strcmp(args_get(v->args, "output", "text"), "json") == 0) {
        json_add_to(&out, answer);
        strbuf_addc(&out, '\n');
    } else if (whole) {
        status_print_one(&out, answer, form);
    } else {
        status_print_all(&out, answer, form);
    }
    print_screen(v, &out, form);
    fflush(stdout);
    strbuf_release(&out);
}

/*
 * Build the details of the named rollout, or the rows of all rollouts. Returns NULL if the named
 * one does not exist.
 */
static cJSON *read_answer(struct view *v, int64_t now_ms)
{
    const struct kube_entry *entry;
    cJSON *rows;

    if (v->rollout.name)
        return read_detail(v, now_ms);
    rows = build_list(NULL);
    for (size_t i = 0; (entry = kube_cache_at(v->canaries, i)) != NULL; i++)
        if (selection_may_have(&v->selection, entry->ns, entry->name))
            build_append(rows, read_row(v, entry, now_ms));
    turns_name_ahead_in_rows(rows);
    return rows;
}

/*
 * Build the details of the named rollout or the rows of all rollouts, and ask the load testers
 * which gates are open. The first build finds the load testers, and is repeated if their answers
 * change a gate.
 */
static cJSON *read_with_gates(struct view *v, int64_t now_ms)
{
    cJSON *answer = read_answer(v, now_ms);
    bool watch = args_has(v->args, "watch");
    size_t unheard;

    v->gates_changed = false;
    open_gates_ask(v->gates, watch ? 0 : OPEN_GATES_WAIT_MS); /* a watch is woken by the answers */
    unheard = watch ? 0 : open_gates_unheard(v->gates);
    if (unheard > 0)
        fprintf(stderr, "open gates may be missing: no answer yet from %zu load tester%s\n",
                unheard, unheard == 1 ? "" : "s");
    if (!v->gates_changed)
        return answer;
    json_free(answer);
    return read_answer(v, now_ms);
}

/*
 * Print the Deployments that in-place mode has left blocked or paused although their Canary is
 * gone. Skip this with --watch, which would list all Deployments at each change. Ignore errors,
 * because the user may lack permission to read them. A selector hides Canaries that exist.
 */
static void name_held_deployments(struct view *v)
{
    struct held_search held = {
        .ns = v->ns, .name = v->rollout.name, .out = stderr, .args = v->args};
    const struct kube_entry *entry;
    struct kube_error unused;

    if (args_has(v->args, "watch") || v->selection.labels || v->selection.name_count > 1)
        return;
    for (size_t i = 0; (entry = kube_cache_at(v->canaries, i)) != NULL; i++)
        (void)held_note_canary(&held, kube_cache_look(v->canaries, entry));
    (void)held_print(&held, v->kube, &unused);
}

/* Report each named Canary that does not exist, and return an exit code. */
static int report_missing(struct view *v)
{
    int rc = EXIT_YES;

    for (size_t i = 0; i < v->selection.name_count; i++) {
        const struct rollout_name *name = &v->selection.names[i];
        cJSON *canary = kube_cache_read(v->canaries, name->ns, name->name);

        if (!canary) {
            fprintf(stderr, "coalmine status: there is no Canary %s/%s\n", name->ns, name->name);
            if (!args_has(v->args, "watch"))
                (void)rollout_hint_at_nearest(v->kube, v->arena, name);
            rc = EXIT_INPUT;
        }
        json_free(canary);
    }
    return rc;
}

static int show_one(struct view *v, const struct client_status_form *form)
{
    cJSON *detail = read_with_gates(v, form->now_ms);

    if (!detail) {
        (void)report_missing(v);
        name_held_deployments(v);
        return EXIT_INPUT;
    }
    print(v, detail, true, form);
    json_free(detail);
    return EXIT_YES;
}

static int print_names(struct view *v)
{
    for (size_t i = 0; i < kube_cache_count(v->canaries); i++) {
        const struct kube_entry *entry = kube_cache_at(v->canaries, i);

        if (selection_may_have(&v->selection, entry->ns, entry->name))
            printf("%s/%s\n", entry->ns, entry->name);
    }
    return report_missing(v);
}

static int show_all(struct view *v, const struct client_status_form *form)
{
    cJSON *rows;

    if (!args_has(v->args, "watch"))
        v->unseen = unseen_pushes_find(v->kube, v->canaries, v->ns);
    rows = read_with_gates(v, form->now_ms);
    if (json_count(rows) == 0 && v->selection.name_count == 0)
        selection_say_empty(&v->selection);
    print(v, rows, false, form);
    json_free(rows);
    name_held_deployments(v);
    return report_missing(v);
}

static bool is_ready(const struct view *v)
{
    return kube_cache_has_synced(v->canaries) &&
           (wants_names(v) || v->events_failed || kube_cache_has_synced(v->events));
}

static int show(struct view *v)
{
    struct client_status_form form = form_of(v);

    if (*v->problem) {
        fprintf(stderr, "coalmine status: %s\n", v->problem);
        return EXIT_WORLD;
    }
    if (wants_names(v))
        return print_names(v);
    return v->rollout.name ? show_one(v, &form) : show_all(v, &form);
}

/*
 * Poll the target for a new revision. If no operator runs, a deploy changes no Canary, and so wakes
 * no watch.
 */
static void look_for_push(struct view *v)
{
    const int64_t now_ms = form_of(v).now_ms;
    cJSON *canary = v->rollout.name && now_ms - v->pods_ms >= PODS_MS
                        ? kube_cache_read(v->canaries, v->ns, v->rollout.name)
                        : NULL;

    if (canary) {
        const struct target_version now = target_version_read(v->kube, canary);

        v->has_news |= strcmp(now.revision, v->target.revision) != 0;
        v->pods_ms = v->has_news ? 0 : now_ms;
    }
    json_free(canary);
}

static void run_view(void *arg)
{
    struct view *v = arg;
    struct tasks *tasks = loop_tasks(v->loop);
    bool watch = args_has(v->args, "watch"), terminal = isatty(STDOUT_FILENO);

    while (!v->stopping) {
        int rc = 0;

        while (rc == 0 && !*v->problem && !is_ready(v))
            rc = cond_wait(tasks, &v->changed, INT64_MAX);
        if (v->stopping)
            break;
        if (watch && terminal)
            fputs("\033[H\033[J", stdout);
        v->has_news = false;
        v->rc = show(v);
        if (!watch)
            break;
        while (!v->has_news && (rc = cond_wait(tasks, &v->changed, DRAW_MS)) == -ETIMEDOUT &&
               !terminal) {
            open_gates_ask(v->gates, 0);
            look_for_push(v);
        }
        if (rc == 0)
            (void)task_sleep(tasks, GATHER_MS);
        if (!v->stopping && !terminal)
            fputc('\n', stdout);
    }
    if (watch)
        v->rc = EXIT_YES; /* somebody has ended it */
    stop(v, 0);
}

/* ---- life ---- */

static bool open_caches(struct view *v)
{
    struct kube_cache_options canaries = {
        .watch = {.resource = &RESOURCE_CANARY,
                  .ns = v->ns,
                  .label_selector = v->selection.labels,
                  .page_size = 500},
        .on_change = on_change,
        .on_synced = on_synced,
        .on_failure = on_failure,
        .on_recovery = on_recovery,
        .ctx = v};
    struct kube_cache_options events = {.watch = {.resource = &RESOURCE_EVENT,
                                                  .ns = v->ns,
                                                  .field_selector = "involvedObject.kind=Canary",
                                                  .page_size = 500},
                                        .keep = canary_events_trim,
                                        .on_change = on_change,
                                        .on_synced = on_synced,
                                        .on_failure = on_events_failure,
                                        .ctx = v};

    v->canaries = kube_cache_new(v->kube, &canaries);
    v->events = kube_cache_new(v->kube, &events);
    v->gates = open_gates_new(
        &(struct open_gates_options){loop_tasks(v->loop), v->kube, NULL, on_gate, v});
    return v->canaries && v->events && v->gates;
}

static int look(struct view *v)
{
    struct http_options proxies = proxies_of_environment();
    struct tasks *tasks;
    int rc;

    proxies.http2 = true;
    rc = selection_read(v->args, v->arena, &proxies, &v->config, &v->selection);
    if (rc != EXIT_YES)
        return rc;
    v->ns = v->selection.ns;
    if (v->args->value_count == 1)
        v->rollout = *v->selection.names;
    v->http = loop_http_new(v->loop, &proxies);
    v->kube = v->http ? kube_client_new(v->config, v->http, loop_clock(v->loop), NULL) : NULL;
    if (!v->kube || !open_caches(v))
        return EXIT_WORLD;
    tasks = loop_tasks(v->loop);
    loop_on_signal(v->loop, SIGINT, stop, v);
    loop_on_signal(v->loop, SIGTERM, stop, v);
    v->reads_keys = args_has(v->args, "watch") && keys_open() &&
                    loop_on_readable(v->loop, STDIN_FILENO, on_key, v) == 0;
    if (task_spawn(tasks, watch_canaries, v) == 0 || task_spawn(tasks, watch_events, v) == 0 ||
        task_spawn(tasks, run_view, v) == 0 || loop_run(v->loop) != 0)
        return EXIT_WORLD;
    return v->rc;
}

static int show_status(const struct args *args)
{
    struct view v = {.args = args, .arena = arena_new(0), .loop = loop_new(NULL), .rc = EXIT_WORLD};
    const int rc = v.arena && v.loop ? look(&v) : EXIT_WORLD;

    keys_close();
    json_free(v.pods);
    json_free(v.unseen);
    kube_cache_free(v.canaries);
    kube_cache_free(v.events);
    open_gates_free(v.gates);
    kube_client_free(v.kube);
    loop_http_free(v.http);
    kube_config_free(v.config);
    loop_free(v.loop);
    arena_free(v.arena);
    return rc;
}

static int run(const struct args *args)
{
    if (selection_check(args, REACH_ANY) != EXIT_YES)
        return EXIT_USAGE;
    if (args_has(args, "wait") || args_has(args, "timeout") || args_has(args, "version"))
        return status_wait(args);
    return show_status(args);
}

const struct verb verb_status = {
    .name = "status",
    .usage = "[OPTION]... [[NAMESPACE/]NAME]...",
    .options =
        (const struct option_spec[]){
            {.name = "watch", .letter = 'w'},
            {.name = "wait"},
            {.name = "version", .value = "VALUE", .fallback = "the target's version at the call"},
            {.name = "timeout", .value = "DURATION", .fallback = STATUS_WAIT_TIMEOUT},
            {.name = "namespace",
             .letter = 'n',
             .value = "NAME",
             .fallback = "all; of a name without one, the context's"},
            {.name = "all"},
            {.name = "all-namespaces", .letter = 'A'},
            {.name = "selector", .letter = 'l', .value = "LABELS"},
            OUTPUT_OPTION("text|json|name"),
            {.name = "kubeconfig", .value = "FILE"},
            {.name = "context", .value = "NAME"},
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = SIZE_MAX,
    .prints = PRINTS_PROSE,
    .run = run,
};
