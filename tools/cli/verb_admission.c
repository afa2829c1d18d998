/* coalmine admission: the validating webhook as a process. */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "tools/admission/webhook.h"
#include "tools/args/profile.h"
#include "tools/args/prove_args.h"
#include "tools/cli/verbs.h"
#include "adapters/http/key_pair.h"
#include "tools/files/inputs.h"
#include "tools/files/manifests.h"

#define RENEWAL_LOOK_S 60
#define RENEWED (-1) /* in place of an exit code */

static void log_line(const char *line)
{
    fprintf(stderr, "%s\n", line);
}

static bool read_certificate(const struct args *args, struct arena *arena,
                             struct server_options *listen)
{
    size_t len;

    return !args_has(args, "tls-cert") ||
           (arena &&
            inputs_read(args, arena, args_get(args, "tls-cert", ""), &listen->cert_pem, &len) &&
            inputs_read(args, arena, args_get(args, "tls-key", ""), &listen->key_pem, &len));
}

static bool is_renewed(const struct args *args, const struct server_options *listen)
{
    struct arena *arena = arena_new(0);
    struct server_options now = *listen;
    bool renewed = listen->cert_pem && read_certificate(args, arena, &now) &&
                   strcmp(now.cert_pem, listen->cert_pem) != 0;

    if (renewed && !key_pair_fits(now.cert_pem, now.key_pem)) {
        log_line("the new certificate does not fit the key; the old pair stays in use");
        renewed = false;
    }

    arena_free(arena);
    return renewed;
}

static int wait_for_end(const struct args *args, const struct server_options *listen,
                        const sigset_t *signals)
{
    int got;

    do {
        alarm(RENEWAL_LOOK_S);
        sigwait(signals, &got);
        if (got == SIGTERM || got == SIGINT)
            return EXIT_YES;
    } while (!is_renewed(args, listen));
    return RENEWED;
}

static int serve(const struct args *args, const struct admission_options *options,
                 struct server_options *listen, const sigset_t *signals)
{
    struct webhook webhook;
    int rc = webhook_start(&webhook, options, *listen);

    if (rc == 0) {
        listen->port = server_port(webhook.server);
        printf("listening on port %u\n", (unsigned)listen->port);
        fflush(stdout);
        rc = wait_for_end(args, listen, signals);
    } else {
        fprintf(
            stderr, "coalmine admission: cannot listen on port %u: %s\n", (unsigned)listen->port,
            rc == -EINVAL ? "the address, the certificate or its key is not valid" : strerror(-rc));
        rc = EXIT_WORLD;
    }
    webhook_stop(&webhook);
    return rc;
}

static int run(const struct args *args)
{
    struct admission_options options = {
        .canary = {.mesh_provider = args_get(args, "mesh-provider", NULL), .lenient = true},
        .cross_refs_blocked = args_has(args, "no-cross-namespace-refs"),
        .warn_only = args_has(args, "warn-only"),
        .clock = clock_real(),
        .log = log_line,
    };
    struct server_options listen = {.address = args_get(args, "address", NULL)};
    sigset_t signals;
    int64_t port;
    int rc = RENEWED;

    if (!profile_of_cluster(args, &options.canary.deviations) ||
        !budget_of(args, &options.budget) || !provider_option_read(args, "mesh-provider") ||
        !args_int(args, "port", 0, 65535, 8443, &port) ||
        !duration_option(args, "timeout", "1s", &options.patience_ms))
        return EXIT_USAGE;
    if (args_has(args, "tls-cert") != args_has(args, "tls-key"))
        return usage_error(args, "--tls-cert and --tls-key go together");
    if (args_has(args, "tls-cert") && !server_has_tls()) {
        fputs("coalmine admission: this build cannot serve TLS; for --tls-cert, run the container "
              "image\n",
              stderr);
        return EXIT_WORLD;
    }
    listen.port = (uint16_t)port;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGHUP);
    sigaddset(&signals, SIGALRM);
    pthread_sigmask(SIG_BLOCK, &signals, NULL); /* before there are threads, so all inherit it */
    while (rc == RENEWED) {
        struct arena *arena = arena_new(0);

        rc = read_certificate(args, arena, &listen) ? serve(args, &options, &listen, &signals)
                                                    : EXIT_INPUT;
        arena_free(arena);
    }
    return rc;
}

const struct verb verb_admission = {
    .name = "admission",
    .usage = "[OPTION]...",
    .options =
        (const struct option_spec[]){
            {.name = "port", .value = "N", .fallback = "8443"},
            {.name = "address", .value = "IP"},
            {.name = "tls-cert", .value = "FILE"},
            {.name = "tls-key", .value = "FILE"},
            {.name = "timeout", .value = "DURATION", .fallback = "1s"},
            {.name = "warn-only"},
            MESH_PROVIDER_OPTION,
            {.name = "no-cross-namespace-refs"},
            BUDGET_OPTIONS,
            PROFILE_OPTIONS,
            {.name = NULL},
        },
    .prints = PRINTS_LOG,
    .run = run,
};
