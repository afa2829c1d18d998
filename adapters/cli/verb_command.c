/* promote, abort, retry, pause, resume: a person's word in a rollout. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/args/process.h"
#include "adapters/args/rollout_args.h"
#include "adapters/base/arena.h"
#include "adapters/cli/verbs.h"
#include "adapters/client/command_all.h"
#include "adapters/client/rollout_find.h"
#include "adapters/operator/operator.h"
#include "adapters/operator/stored.h"
#include "adapters/ui/actions.h"

/*
 * Is there nothing that the command could do now? Then it is said. Somebody who may not read the
 * Canary asks all the same: the operator refuses in an Event.
 */
static bool is_pointless(const struct args *args, const char *ns, const char *name,
                         struct kube_client *kube)
{
    const struct clock *clock = clock_real();
    struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                      .now_ms = clock->wall_ms(clock->self)};
    cJSON *canary = NULL;
    enum action action = ACTION_COUNT;
    struct kube_error error;
    struct outlook o = {0};
    bool pointless = false;

    if (action_find(args->verb->name, &action) &&
        kube_get(kube, &RESOURCE_CANARY, ns, name, &canary, &error) == 0 &&
        !json_at(canary, "metadata", "annotations", COMMAND_ANNOTATION, NULL) && /* one waits */
        outlook_read(&o, &options, canary, NULL) == 0 && o.readable)
        pointless = !action_fits(&o, action, 0);
    if (pointless)
        fprintf(stderr, "coalmine: %s/%s: there is nothing to %s: the rollout is %s%s\n", ns, name,
                args->verb->name, *phase_name(o.status.phase) ? phase_name(o.status.phase) : "new",
                (o.memory & MEMORY_PAUSED) != 0 ? ", and paused" : "");
    outlook_release(&o);
    json_free(canary);
    return pointless;
}

static struct command_order order_of(const struct args *args, struct arena *arena)
{
    const struct clock *clock = clock_real();

    return (struct command_order){.command = args->verb->name,
                                  .who = args_get(args, "who", user_of_environment(arena)),
                                  .why = args_get(args, "reason", ""),
                                  .release = args_get(args, "revision", NULL),
                                  .now_ms = clock->wall_ms(clock->self)};
}

static int send_command(const struct args *args, struct arena *arena, const char *ns,
                        const char *name, struct kube_client *kube)
{
    const struct command_order order = order_of(args, arena);
    struct kube_error error;

    if (is_pointless(args, ns, name, kube))
        return EXIT_NO;
    if (operator_command(kube, ns, name, &order, &error) != 0) {
        fprintf(stderr, "coalmine: %s/%s: %s\n", ns, name, error.message);
        return EXIT_WORLD;
    }
    if (strcmp(args_get(args, "output", "text"), "json") == 0)
        printf("{\"namespace\":\"%s\",\"name\":\"%s\",\"asked\":\"%s\"}\n", ns, name,
               args->verb->name); /* names that the server has taken: nothing in them to quote */
    else
        printf("%s/%s: %s asked for; the operator acts within a second and says so in an Event\n",
               ns, name, args->verb->name);
    return EXIT_YES;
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
        return usage_error(args, "give either a rollout or --all");
    if (args->value_count > 0)
        return run(args);
    if (args_has(args, "revision"))
        return usage_error(args, "--revision is for one rollout, not for --all");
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
    {.name = "revision", .value = "HASH", .fallback = "the current one"},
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
        .run = (has_all) ? run_one_or_all : run,                                                   \
    }

COMMAND(promote, false);
COMMAND(abort, false);
COMMAND(retry, false);
COMMAND(pause, true);
COMMAND(resume, true);
