/* promote, abort, retry, pause, resume, approve: a person's word in a rollout. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/args/process.h"
#include "tools/args/offered_commands.h"
#include "tools/args/rollout_args.h"
#include "adapters/base/arena.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/cli/verbs.h"
#include "tools/client/abort_advice.h"
#include "tools/client/command_all.h"
#include "tools/client/command_answer.h"
#include "tools/client/command_check.h"
#include "tools/client/rollout_find.h"
#include "tools/status/outlook.h"
#include "adapters/operator/operator.h"

static struct command_order order_of(const struct args *args, struct arena *arena)
{
    const struct clock *clock = clock_real();

    return (struct command_order){.command = args->verb->name,
                                  .who = args_get(args, "who", user_of_environment(arena)),
                                  .why = args_get(args, "reason", ""),
                                  .release = args_get(args, "revision", NULL),
                                  .now_ms = clock->wall_ms(clock->self)};
}

static void print_json(const struct args *args, const char *ns, const char *name,
                       const char *command, const struct command_answer *a)
{
    cJSON *object = build_object("namespace", build_str(ns), "name", build_str(name), "asked",
                                 build_str(command), "answered", build_bool(a->answered), "refused",
                                 build_bool(a->refused), "phase", build_str(a->phase), "said",
                                 build_str(a->said), "taken", build_bool(a->taken), "images",
                                 build_given(a->images), "stillServes",
                                 build_bool(a->still_serves), NULL);
    char *text;

    offered_edit_json(object, cluster_options_of(args));
    text = json_print(object);
    puts(text ? text : "");
    free(text);
    json_free(object);
}

static const char *outcome_of(const struct command_answer *a)
{
    if (a->is_unreadable)
        return "asked for, but the answer cannot be read";
    if (a->is_replaced)
        return "asked for";
    if (a->refused)
        return "was refused";
    if (a->is_done)
        return "was carried out";
    if (a->answered && a->lacks_events)
        return "is no longer pending, but only an Event says whether it was carried out; that "
               "needs permission to list events";
    if (a->answered)
        return "is no longer pending, but nothing says that it was carried out";
    if (a->rolls_back)
        return "has begun";
    if (a->taken)
        return "has begun, but is not carried out yet";
    if (a->lacks_events)
        return "asked for, and is not carried out yet; only an Event says whether it has begun, "
               "and they cannot be listed; that needs permission to list events";
    return "asked for, but no operator has answered; it waits in the Canary until one does";
}

/* Returns false if the operator's own words have to explain the result. */
static bool add_result(struct strbuf *line, const char *command, const struct command_answer *a)
{
    const char *images = a->images && *a->images ? a->images : NULL;

    if (!a->is_done || !*a->said)
        return false;
    if (a->promotes && images) {
        strbuf_adds(line, "promote was carried out: promoting ");
        quote_line(line, images);
        strbuf_adds(line, " without further checks");
    } else if (is_same_text(command, "pause") || is_same_text(command, "resume")) {
        strbuf_adds(line, is_same_text(command, "pause") ? "paused" : "resumed");
        if (a->share >= 0)
            strbuf_addf(line, " at %d%%", a->share);
    } else if (is_same_text(command, "abort") && is_same_text(a->phase, "Failed") &&
               event_text_is_rollback(a->said)) {
        strbuf_adds(line, "aborted ");
        quote_line(line, or_default(images, "the release"));
        strbuf_adds(line, a->still_serves ? ", but it still serves, because the primary is not "
                                            "ready.\nOnce it is, the traffic returns to "
                                          : ", and rolled back to ");
        quote_line(line, images && a->old_images && strcmp(images, a->old_images) != 0
                             ? a->old_images
                             : "the old version");
    } else {
        return false;
    }
    return true;
}

static void add_answer(struct strbuf *line, const char *command, const struct command_answer *a)
{
    strbuf_addf(line, "%s %s%s", command, outcome_of(a), *a->said ? ": " : "");
    quote_line(line, a->said);
    if (*a->phase) {
        strbuf_adds(line, "\nthe release is ");
        quote_line(line, a->rolls_back ? "rolling back" : a->phase);
    }
    if (a->images && *a->images && !a->refused) {
        strbuf_addf(line, "\n%s applies to the version ", command);
        quote_line(line, a->images);
    }
}

static void print_text(const struct args *args, const char *ns, const char *name,
                       const char *command, const struct command_answer *a)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_addf(&line, "%s/%s: ", ns, name);
    if (!add_result(&line, command, a))
        add_answer(&line, command, a);
    if (a->group && a->taken && !a->refused && strcmp(command, "abort") == 0)
        strbuf_addf(&line, "; the members of group %s that are under way go back, too", a->group);
    offered_printf(stdout, args, "%s\n", strbuf_str(&line));
    strbuf_release(&line);
}

static void print_answer(const struct args *args, const char *ns, const char *name,
                         const char *command, const struct command_answer *a)
{
    if (strcmp(args_get(args, "output", "text"), "json") == 0)
        print_json(args, ns, name, command, a);
    else
        print_text(args, ns, name, command, a);
}

static void advise_if_unanswered(const struct command_sent *sent, const struct args *args,
                                 const struct command_answer *a)
{
    const bool is_unanswered = !a->answered && !a->taken && !a->is_replaced && !a->is_unreadable;
    struct strbuf advice = STRBUF_INIT;

    if (is_unanswered && strcmp(sent->order->command, "abort") == 0)
        abort_advice_add(sent, &advice);
    (void)fflush(stdout);
    offered_printf(stderr, args, "%s", strbuf_str(&advice));
    strbuf_release(&advice);
}

static int exit_code_of(const struct command_answer *a)
{
    if (a->is_replaced || a->is_unreadable)
        return EXIT_WORLD;
    if (a->refused)
        return EXIT_NO;
    return a->is_done || (a->taken && !a->answered) ? EXIT_YES : EXIT_WORLD;
}

/* The first wait is short, so that a user soon learns if the operator is down. */
static struct command_answer await_answer(const struct args *args, const struct command_sent *sent,
                                          int64_t patience_ms)
{
    struct command_answer a = command_await(sent, patience_ms);

    if (a.answered || args_has(args, "timeout") || strcmp(sent->order->command, "abort") != 0)
        return a;
    if (a.taken || a.lacks_events)
        a = command_await(sent, PODS_DRAIN_MS);
    if (!a.rolls_back)
        return a;
    fprintf(stderr, "%s/%s is rolling back; waiting for its pods (Ctrl-C ends only the wait)\n",
            sent->ns, sent->name);
    return command_await(sent, ROLLBACK_MS_MAX - PODS_DRAIN_MS - patience_ms);
}

static int send_command(const struct args *args, struct arena *arena, const char *ns,
                        const char *name, struct kube_client *kube)
{
    struct command_order order = order_of(args, arena);
    struct command_sent sent = {kube, arena, ns, name, &order, NULL};
    struct target_version target = {0};
    enum command_outlook outlook;
    struct command_answer answer;
    struct kube_error error;
    int64_t patience_ms;
    cJSON *last_answer;
    int code;

    if (!command_patience(args, &patience_ms))
        return EXIT_USAGE;
    outlook = command_check(args, kube, ns, name, &order, &target);
    if (outlook == COMMAND_POINTLESS)
        return EXIT_NO;
    if (*target.revision && order.release == NULL)
        order.target = target.revision;
    sent.last_answer = last_answer = command_last_answer(kube, arena, ns, name);
    code = operator_command(kube, ns, name, &order, &error);
    if (code == -EALREADY) {
        json_free(last_answer);
        print_answer(args, ns, name, order.command,
                     &(struct command_answer){.refused = true, .phase = "", .said = error.message});
        return EXIT_NO;
    }
    if (code != 0) {
        fprintf(stderr, "coalmine: %s/%s: %s\n", ns, name, error.message);
        if (error.reason == KUBE_NOT_FOUND)
            (void)rollout_hint_at_nearest(kube, arena, &(struct rollout_name){ns, name});
        json_free(last_answer);
        return EXIT_WORLD;
    }
    answer = await_answer(args, &sent, patience_ms);
    json_free(last_answer);
    if (*target.revision && (!order.release || release_fits(target.revision, order.release)))
        answer.images = target.images;
    else if (strcmp(order.command, "promote") != 0)
        answer.images = NULL;
    print_answer(args, ns, name, order.command, &answer);
    advise_if_unanswered(&sent, args, &answer);
    if (outlook == COMMAND_MAY_FIT && answer.refused)
        return EXIT_NO; /* there was nothing to do */
    return args_has(args, "wait") ? exit_code_of(&answer) : EXIT_YES;
}

static int run(const struct args *args)
{
    struct arena *arena = arena_new(1u << 20);
    struct rollout_name rollout;
    struct http_options proxies = proxies_of_environment();
    struct http_client *http;
    struct kube_config *config;
    struct kube_client *kube;
    int rc = rollout_find(args, arena, args->values[0], &rollout);

    if (rc != EXIT_YES) {
        arena_free(arena);
        return rc;
    }
    config = config_of_environment(args, arena, &proxies);
    http = http_client_curl_new_with(&proxies);
    kube = config && http ? kube_client_new(config, http, clock_real(), NULL) : NULL;
    if (kube)
        rc = send_command(args, arena, rollout_namespace(&rollout, config), rollout.name, kube);
    else
        rc = config ? EXIT_WORLD : EXIT_INPUT;
    kube_client_free(kube);
    http_client_curl_free(http);
    kube_config_free(config);
    arena_free(arena);
    return rc;
}

static int run_one_or_all(const struct args *args)
{
    struct command_order order;
    struct arena *arena;
    int rc;

    if (args_has(args, "all") == (args->value_count > 0))
        return usage_error(args, "give either a release or --all");
    if (args->value_count > 0)
        return run(args);
    if (args_has(args, "revision"))
        return usage_error(args, "--revision is for one release, not for --all");
    arena = arena_new(1u << 20);
    order = order_of(args, arena);
    rc = command_all(args, arena, &order);
    arena_free(arena);
    return rc;
}

/* Only pause and resume have the first one. */
static const struct option_spec options[] = {
    {.name = "all"},
    {.name = "namespace", .letter = 'n', .value = "NAME", .fallback = "the context's"},
    {.name = "reason", .letter = 'm', .value = "TEXT"},
    {.name = "who", .value = "NAME", .fallback = "user@host"},
    {.name = "revision", .value = "HASH", .fallback = "the target's"},
    {.name = "wait"},
    {.name = "timeout", .value = "DURATION", .fallback = "5s, or 30s with --wait"},
    OUTPUT_OPTION("text|json"),
    {.name = "kubeconfig", .value = "FILE"},
    {.name = "context", .value = "NAME"},
    {0},
};

#define COMMAND(verb_name, has_all)                                                                \
    const struct verb verb_##verb_name = {                                                         \
        .name = #verb_name,                                                                        \
        .usage =                                                                                   \
            (has_all) ? "[OPTION]... [NAMESPACE/]NAME|--all" : "[OPTION]... [NAMESPACE/]NAME",     \
        .options = &options[!(has_all)],                                                           \
        .values_min = !(has_all),                                                                  \
        .values_max = 1,                                                                           \
        .prints = PRINTS_PROSE,                                                                    \
        .run = (has_all) ? run_one_or_all : run,                                                   \
    }

COMMAND(promote, false);
COMMAND(abort, false);
COMMAND(retry, false);
COMMAND(approve, false);
COMMAND(pause, true);
COMMAND(resume, true);
