/* promote, abort, retry, pause, resume, approve: a person's word in a rollout. */
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "adapters/base/advice.h"
#include "adapters/base/json_build.h"
#include "adapters/http/loop.h"
#include "adapters/http/poller.h"
#include "tools/args/offered_commands.h"
#include "tools/args/process.h"
#include "tools/cli/verbs.h"
#include "tools/client/abort_advice.h"
#include "tools/client/command_print.h"
#include "tools/client/rollout_find.h"

/* This may be an emergency stop. The API server slows it down if it has to. */
static constexpr int REQUESTS_PER_SECOND = 2000;

struct steering {
    const struct args *args;
    struct selection selection;
    struct command_job job;
    int rc;
};

static bool is_command(const struct args *args, const char *name)
{
    return strcmp(args->verb->name, name) == 0;
}

static int answer_code(const struct command_answer *a)
{
    if (a->is_replaced || a->is_unreadable)
        return EXIT_WORLD;
    if (a->refused)
        return EXIT_NO;
    return a->is_done || (a->taken && !a->answered) ? EXIT_YES : EXIT_WORLD;
}

/* Print the kubectl commands that roll a release back, if no operator has taken its abort. */
static void advise_if_unanswered(const struct steering *s, const struct command_item *item)
{
    const struct command_answer *a = &item->answer;
    const struct command_sent sent = command_sent_of(&s->job, item);
    struct strbuf advice = STRBUF_INIT;

    if (item->is_sent && !a->answered && !a->taken && !a->is_replaced && !a->is_unreadable &&
        is_command(s->args, "abort"))
        abort_advice_add(&sent, &advice);
    (void)fflush(stdout);
    offered_printf(stderr, s->args, "%s", strbuf_str(&advice));
    strbuf_release(&advice);
}

static void hint_if_missing(const struct steering *s, const struct command_item *item)
{
    if (item->plan.outlook == COMMAND_MISSING)
        (void)rollout_hint_at_nearest(s->job.context.kube, s->job.context.arena,
                                      &(struct rollout_name){item->ns, item->name});
}

static int report_one(const struct steering *s)
{
    const struct command_item *item = s->job.items;
    const enum command_outlook outlook = item->plan.outlook;

    if (!item->is_sent && !item->answer.refused) {
        command_print_reason(s->args, item);
        hint_if_missing(s, item);
        return outlook == COMMAND_MISSING || outlook == COMMAND_FAILED ? EXIT_WORLD : EXIT_NO;
    }
    command_print_answer(s->args, item->ns, item->name, s->args->verb->name, &item->answer);
    advise_if_unanswered(s, item);
    if (item->answer.refused && outlook != COMMAND_FITS)
        return EXIT_NO; /* there was nothing to do */
    return args_has(s->args, "wait") ? answer_code(&item->answer) : EXIT_YES;
}

/* A freeze has failed where a Canary is known not to be in the state that it asked for. */
static int freeze_code(const struct steering *s, const struct command_item *item)
{
    const struct command_answer *a = &item->answer;
    const bool pauses = is_command(s->args, "pause");

    if (!args_has(s->args, "wait"))
        return EXIT_YES;
    if (!a->answered && !a->is_replaced)
        return EXIT_WORLD;
    if (!a->knows_pause || a->is_paused == pauses)
        return EXIT_YES;
    fprintf(stderr, "coalmine: %s/%s is %s: the command was refused or replaced\n", item->ns,
            item->name, pauses ? "not paused" : "still paused");
    return EXIT_NO;
}

static int item_code(const struct steering *s, const struct command_item *item)
{
    const enum command_outlook outlook = item->plan.outlook;

    if (outlook == COMMAND_MISSING)
        return EXIT_INPUT;
    if (outlook == COMMAND_FAILED)
        return EXIT_WORLD;
    if (!item->is_sent)
        return outlook == COMMAND_REFUSED ? EXIT_NO : EXIT_YES;
    if (command_is_freeze(&s->job.context))
        return freeze_code(s, item);
    return args_has(s->args, "wait") || item->answer.refused ? answer_code(&item->answer)
                                                             : EXIT_YES;
}

static int report_several(const struct steering *s)
{
    int rc = EXIT_YES;
    bool has_sent = false;

    command_print_several(s->args, &s->job);
    (void)fflush(stdout);
    for (size_t i = 0; i < s->job.count; i++) {
        const struct command_item *item = &s->job.items[i];
        const int code = item_code(s, item);

        hint_if_missing(s, item);
        advise_if_unanswered(s, item);
        has_sent = has_sent || item->is_sent;
        rc = code > rc ? code : rc;
    }
    return rc == EXIT_YES && !has_sent ? EXIT_NO : rc;
}

static bool has_item(const struct command_job *job, enum command_outlook outlook)
{
    for (size_t i = 0; i < job->count; i++)
        if (job->items[i].plan.outlook == outlook)
            return true;
    return false;
}

/*
 * Check a selection of Canaries before any is promoted, and ask the user. Returns whether to send
 * the commands.
 */
static bool confirm_promotions(struct steering *s)
{
    char answer[8] = "";

    command_job_plan(&s->job);
    if (has_item(&s->job, COMMAND_REFUSED)) {
        fputs("coalmine promote: nothing is promoted, because a version is refused\n", stderr);
        return false;
    }
    if (!has_item(&s->job, COMMAND_FITS) && !has_item(&s->job, COMMAND_MAY_FIT))
        return false;
    command_print_promotions(&s->job);
    if (args_has(s->args, "yes"))
        return true;
    fputs("Give these versions all traffic, without any check? Type yes or no.\n", stderr);
    (void)fflush(stderr);
    if (fgets(answer, sizeof answer, stdin))
        answer[strcspn(answer, "\r\n")] = '\0';
    return strcasecmp(answer, "y") == 0 || strcasecmp(answer, "yes") == 0;
}

static void steer(void *arg)
{
    struct steering *s = arg;
    const bool promotes_selection = is_command(s->args, "promote") && s->args->value_count == 0;
    struct kube_error error;
    const bool is_whole = command_job_select(&s->job, &s->selection, &error) == 0;

    if (!is_whole)
        fprintf(stderr, "coalmine: cannot list the Canaries: %s\n", error.message);
    else if (s->job.count == 0)
        selection_say_empty(&s->selection);
    /* If the list breaks off, those listed so far still get the command. */
    if (promotes_selection ? is_whole && confirm_promotions(s) : s->job.count > 0) {
        command_job_send(&s->job);
        command_job_await(&s->job);
    }
    s->rc = s->args->value_count == 1 ? report_one(s) : report_several(s);
    if (!is_whole)
        s->rc = EXIT_WORLD;
    else if (s->job.count == 0 && !(command_is_freeze(&s->job.context) && !s->selection.labels))
        s->rc = EXIT_INPUT;
}

/* Without an event loop, as on macOS, the requests go one after the other. */
static void connect_and_steer(struct steering *s, struct kube_config *config,
                              const struct http_options *proxies)
{
    const struct kube_client_options pace = {.qps = REQUESTS_PER_SECOND};
    struct loop *loop = HAS_EVENT_LOOP && s->args->value_count != 1 ? loop_new(nullptr) : nullptr;
    struct http_client *http =
        loop ? loop_http_new(loop, proxies) : http_client_curl_new_with(proxies);
    struct kube_client *kube =
        http ? kube_client_new(config, http, loop ? loop_clock(loop) : clock_real(), &pace)
             : nullptr;

    s->job.tasks = loop ? loop_tasks(loop) : nullptr;
    s->job.context.kube = kube;
    if (kube && !loop)
        steer(s);
    else if (!kube || task_spawn(s->job.tasks, steer, s) == 0 || loop_run(loop) != 0)
        fputs("coalmine: out of memory\n", stderr);
    kube_client_free(kube);
    if (loop) {
        loop_http_free(http);
        loop_free(loop);
    } else {
        http_client_curl_free(http);
    }
}

/* Does the value lack an `@`, or have a release before it and a weight after it? */
static bool is_revision(const char *value)
{
    struct arena *arena = or_abort(arena_new_small(0));
    const bool is_valid = !strchr(value, '@') || approval_parse(arena, value).step > 0;

    arena_free(arena);
    return is_valid;
}

static int check_usage(const struct args *args)
{
    const bool promotes = is_command(args, "promote");
    const bool freezes = is_command(args, "pause") || is_command(args, "resume");
    const int rc =
        selection_check(args, promotes ? REACH_NAMESPACE : freezes ? REACH_ALL : REACH_STATED);

    if (rc != EXIT_YES)
        return rc;
    if (args_has(args, "revision") && args->value_count != 1)
        return usage_error(args, "--revision is for one release, so give one name");
    if (!is_revision(args_get(args, "revision", "")))
        return usage_error(args, "--revision must be HASH or HASH@WEIGHT, with a weight above 0");
    if (promotes && args->value_count == 0 && !args_has(args, "yes") && !isatty(STDIN_FILENO))
        return usage_error(args, "there is no terminal to confirm this; add --yes");
    return EXIT_YES;
}

static int run(const struct args *args)
{
    const struct clock *clock = clock_real();
    struct steering s = {.args = args, .job = {.has_timeout = args_has(args, "timeout")}};
    struct http_options proxies = proxies_of_environment();
    struct kube_config *config = nullptr;
    struct approval named;
    struct arena *arena;

    if (check_usage(args) != EXIT_YES || !command_patience(args, &s.job.patience_ms))
        return EXIT_USAGE;
    arena = s.job.context.arena = or_abort(arena_new(0));
    named = approval_parse(arena, args_get(args, "revision", nullptr));
    s.job.context.step = named.step;
    s.job.context.order = (struct command_order){
        .command = args->verb->name,
        .who = args_get(args, "who", user_of_environment(arena)),
        .why = args_get(args, "reason", ""),
        .release = named.release,
        .now_ms = clock->wall_ms(clock->self)};
    s.rc = selection_read(args, arena, &proxies, &config, &s.selection);
    if (s.rc == EXIT_YES) {
        s.rc = EXIT_WORLD;
        proxies.http2 = args->value_count != 1;
        connect_and_steer(&s, config, &proxies);
    }
    command_job_release(&s.job);
    kube_config_free(config);
    arena_free(arena);
    return s.rc;
}

/* Only promote has the first one. */
static const struct option_spec options[] = {
    {.name = "yes"},
    {.name = "all"},
    {.name = "selector", .letter = 'l', .value = "LABELS"},
    {.name = "all-namespaces", .letter = 'A'},
    {.name = "namespace", .letter = 'n', .value = "NAME", .fallback = "the context's"},
    {.name = "reason", .letter = 'm', .value = "TEXT"},
    {.name = "who", .value = "NAME", .fallback = "user@host"},
    {.name = "revision", .value = "HASH[@WEIGHT]", .fallback = "the target's"},
    {.name = "wait"},
    {.name = "timeout", .value = "DURATION", .fallback = "5s, or 30s with --wait"},
    OUTPUT_OPTION("text|json"),
    {.name = "kubeconfig", .value = "FILE"},
    {.name = "context", .value = "NAME"},
    {0},
};

#define COMMAND(verb_name, asks)                                                                   \
    const struct verb verb_##verb_name = {                                                         \
        .name = #verb_name,                                                                        \
        .usage = "[OPTION]... [NAMESPACE/]NAME...|-l LABELS|--all",                                \
        .options = &options[!(asks)],                                                              \
        .values_max = SIZE_MAX,                                                                    \
        .prints = PRINTS_PROSE,                                                                    \
        .run = run,                                                                                \
    }

COMMAND(promote, true);
COMMAND(abort, false);
COMMAND(retry, false);
COMMAND(approve, false);
COMMAND(pause, false);
COMMAND(resume, false);
