#include "tools/client/command_all.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/args/offered_commands.h"
#include "tools/args/process.h"
#include "adapters/base/json_build.h"
#include "adapters/http/loop.h"
#include "adapters/http/poller.h"
#include "tools/client/command_answer.h"
#include "adapters/operator/pause_all.h"
#include "adapters/operator/stored.h"

/* This is an emergency stop. The API server slows it down if it has to. */
#define LOOK_MS 500
#define REQUESTS_PER_SECOND 2000

static const char *const lists[] = {[PAUSE_SENT] = "sent",
                                    [PAUSE_NEEDLESS] = "unchanged",
                                    [PAUSE_KEPT] = "keptPaused",
                                    [PAUSE_FAILED] = "failed"};

struct tally {
    struct pause_all request;
    cJSON *report; /* a list of names for each result */
    bool listed;
    int64_t patience_ms;
    bool all_answered;
    bool verifies;        /* --wait: see that each command has had its effect */
    size_t without_effect; /* for how many Canaries it has not */
};

static void on_result(void *ctx, const char *ns, const char *name, enum pause_result result,
                      const char *error)
{
    struct tally *o = ctx;

    build_append(json_get(o->report, lists[result]), build_strf("%s/%s", ns, name));
    if (result == PAUSE_FAILED)
        fprintf(stderr, "coalmine: cannot %s %s/%s: %s\n", o->request.order.command, ns, name,
                error);
}

static bool note_open(void *ctx, cJSON *canary)
{
    struct tally *o = ctx;
    const cJSON *metadata = json_get(canary, "metadata");

    if (command_is_open(canary, &o->request.order))
        build_append(
            json_get(o->report, "unanswered"),
            build_strf("%s/%s", json_text(metadata, "namespace"), json_text(metadata, "name")));
    json_free(canary);
    return true;
}

static void await_answers(struct tally *o)
{
    const struct clock *clock = kube_client_clock(o->request.kube);
    const struct kube_list_options options = {.metadata_only = true, .page_size = 500};
    int64_t end_ms = clock->mono_ms(clock->self) + o->patience_ms;
    struct kube_error unused;

    do {
        clock->sleep_ms(clock->self, o->patience_ms < LOOK_MS ? o->patience_ms : LOOK_MS);
        build_set(o->report, "unanswered", build_list(NULL));
        o->all_answered = kube_list(o->request.kube, &RESOURCE_CANARY, o->request.ns, &options,
                                    note_open, o, NULL, &unused) == 0 &&
                          json_is_empty(json_get(o->report, "unanswered"));
    } while (!o->all_answered && clock->mono_ms(clock->self) < end_ms);
}

/* Report a Canary that was sent the command, and is not in the state that it asked for. */
static bool note_without_effect(void *ctx, cJSON *canary)
{
    struct tally *o = ctx;
    const cJSON *metadata = json_get(canary, "metadata");
    const bool pauses = strcmp(o->request.order.command, "pause") == 0;
    char *name = build_text("%s/%s", json_text(metadata, "namespace"), json_text(metadata, "name"));

    /* The profile flagger-1.44 stores no pause. */
    if (state_annotation_text(canary) != NULL && memory_read(canary).paused != pauses &&
        json_list_holds(json_get(o->report, lists[PAUSE_SENT]), name)) {
        fprintf(stderr, "coalmine: %s is %s: the command was refused or replaced\n", name,
                pauses ? "not paused" : "still paused");
        o->without_effect++;
    }
    free(name);
    json_free(canary);
    return true;
}

static void verify_effects(struct tally *o)
{
    const struct kube_list_options options = {.page_size = 500};
    struct kube_error unused;

    o->all_answered = kube_list(o->request.kube, &RESOURCE_CANARY, o->request.ns, &options,
                                note_without_effect, o, NULL, &unused) == 0;
}

static void run_request(void *arg)
{
    struct tally *o = arg;
    struct kube_error error;

    o->listed = pause_all_run(&o->request, &error) == 0;
    if (!o->listed)
        fprintf(stderr, "coalmine: cannot list the Canaries: %s\n", error.message);
    if (json_is_empty(json_get(o->report, lists[PAUSE_SENT])))
        o->all_answered = true;
    else
        await_answers(o);
    if (o->verifies && o->all_answered && !json_is_empty(json_get(o->report, lists[PAUSE_SENT])))
        verify_effects(o);
}

static size_t count_of(const struct tally *o, enum pause_result result)
{
    return json_count(json_get(o->report, lists[result]));
}

static int print_tally(const struct args *args, const struct tally *o)
{
    size_t sent = count_of(o, PAUSE_SENT), needless = count_of(o, PAUSE_NEEDLESS);
    size_t open = json_count(json_get(o->report, "unanswered"));

    if (strcmp(args_get(args, "output", "text"), "json") == 0) {
        char *text = json_print(o->report);

        puts(text ? text : "");
        free(text);
    } else if (o->listed || sent > 0) {
        for (const cJSON *n = json_get(o->report, lists[PAUSE_KEPT])->child; n; n = n->next)
            printf("%s stays paused, because it was paused by name\n", n->valuestring);
        printf("%s asked for %zu %s; %zu needed no change\n", o->request.order.command, sent,
               sent == 1 ? "Canary" : "Canaries", needless);
        if (sent > 0 && o->all_answered)
            puts("the operator has answered all of them");
        else if (sent > 0)
            offered_printf(
                stdout, args,
                "no answer has been seen from %zu of them; `coalmine status` shows which\n",
                open > 0 ? open : sent);
    }
    if (!o->listed || count_of(o, PAUSE_FAILED) > 0 || (args_has(args, "wait") && !o->all_answered))
        return EXIT_WORLD;
    return sent > 0 && o->without_effect == 0 ? EXIT_YES : EXIT_NO;
}

/*
 * Send the command to all Canaries, and wait for the answers. Without an event loop, as on macOS,
 * the requests go one after the other.
 */
static void send_requests(struct tally *o, struct kube_config *config,
                          const struct http_options *proxies)
{
    const struct kube_client_options pace = {.qps = REQUESTS_PER_SECOND};
    struct loop *loop = HAS_EVENT_LOOP ? loop_new(NULL) : NULL;
    struct http_client *http =
        loop ? loop_http_new(loop, proxies) : http_client_curl_new_with(proxies);

    o->request.tasks = loop ? loop_tasks(loop) : NULL;
    if (http)
        o->request.kube =
            kube_client_new(config, http, loop ? loop_clock(loop) : clock_real(), &pace);
    if (o->request.kube && !loop)
        run_request(o);
    else if (!o->request.kube || task_spawn(o->request.tasks, run_request, o) == 0 ||
             loop_run(loop) != 0)
        fputs("coalmine: out of memory\n", stderr);
    kube_client_free(o->request.kube);
    if (loop) {
        loop_http_free(http);
        loop_free(loop);
    } else {
        http_client_curl_free(http);
    }
}

int command_all(const struct args *args, struct arena *arena, const struct command_order *order)
{
    struct http_options proxies = proxies_of_environment();
    struct kube_config *config;
    struct tally o = {.request = {.ns = args_get(args, "namespace", NULL),
                                  .order = *order,
                                  .on_result = on_result,
                                  .ctx = &o},
                      .verifies = args_has(args, "wait")};
    int rc;

    if (!command_patience(args, &o.patience_ms))
        return EXIT_USAGE;
    config = config_of_environment(args, arena, &proxies);
    if (config == NULL)
        return EXIT_INPUT;
    o.report = build_object("asked", build_str(order->command), NULL);
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
        build_set(o.report, lists[i], build_list(NULL));
    build_set(o.report, "unanswered", build_list(NULL));
    proxies.http2 = true;
    send_requests(&o, config, &proxies);
    rc = print_tally(args, &o);
    json_free(o.report);
    kube_config_free(config);
    return rc;
}
