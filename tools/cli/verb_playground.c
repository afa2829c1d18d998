/* coalmine playground: the product at work, with one command. */
#include "tools/args/release_args.h"
#include "tools/cli/verbs.h"
#include "tools/playground/playground.h"
#include "tools/playground/shop.h"

static int push(const struct args *args, unsigned port)
{
    struct shop_version version = {.image = args_get(args, "push", "")};
    struct shop shop = {.port = port};
    struct latency_option latency;
    bool pushed;

    if (port == 0)
        return usage_error(args, "--push needs the --api-port that the playground has printed");
    if (*version.image == '\0')
        return usage_error(args, "--push needs the name of an image, such as shop:4");
    if (!args_int(args, "errors", 0, 100, 0, &version.errors_percent) ||
        !latency_option_read(args, &latency))
        return EXIT_USAGE;
    version.latency_ms = latency.each_ms > 0 ? latency.each_ms : (int64_t)latency.p99_ms;
    if (!args_has(args, "latency"))
        version.latency_ms = 100;
    shop.http = http_client_curl_new();
    if (!shop.http)
        return EXIT_WORLD;
    pushed = shop_push(&shop, &version);
    http_client_curl_free(shop.http);
    if (!pushed) {
        (void)fprintf(stderr, "coalmine playground: no playground on port %u has accepted %s\n",
                      port, version.image);
        return EXIT_WORLD;
    }
    printf("deployed %s; the playground's terminal and page show its release\n", version.image);
    return EXIT_YES;
}

static int run(const struct args *args)
{
    struct playground_options options = {
        .cluster = &verb_cluster, .operator= & verb_operator, .ui = &verb_ui};
    int64_t api_port, page_port;

    if (!args_int(args, "api-port", 0, 65535, 0, &api_port) ||
        !args_int(args, "port", 0, 65535, 0, &page_port))
        return EXIT_USAGE;
    if (args_has(args, "push"))
        return push(args, (unsigned)api_port);
    if (args_has(args, "errors") || args_has(args, "latency"))
        return usage_error(args, "--errors and --latency describe the version of --push");
    options.api_port = (unsigned)api_port;
    options.page_port = (unsigned)page_port;
    return playground_run(&options);
}

const struct verb verb_playground = {
    .name = "playground",
    .usage = "[OPTION]...",
    .options =
        (const struct option_spec[]){
            {.name = "port", .value = "N", .fallback = "any free one"},
            {.name = "api-port", .value = "N", .fallback = "any free one"},
            {.name = "push", .value = "IMAGE"},
            {.name = "errors", .value = "PERCENT", .fallback = "0"},
            {.name = "latency", .value = "DURATION", .fallback = "100ms"},
            {.name = NULL},
        },
    .prints = PRINTS_PROSE,
    .run = run,
};
