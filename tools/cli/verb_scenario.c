/* coalmine scenario: a release that really was, as a test. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/quote.h"
#include "tools/cli/verbs.h"
#include "tools/replay/recorded.h"
#include "tools/replay/scenario_past.h"
#include "tools/replay/scenario_refer.h"

struct job {
    const struct args *args;
    struct arena *arena;
    struct strbuf out;
};

static int from_flight(struct job *j)
{
    struct flight_args flight = {0};
    struct recorded_want want = {.flight = &flight, .anonymous = args_has(j->args, "anonymous")};
    int rc = flight_args_time(j->args, "at", &want.at_ms)
                 ? flight_args_open(j->args, j->arena, &flight)
                 : EXIT_USAGE;

    if (rc != EXIT_YES)
        return rc;
    rc = flight.choice.ns ? recorded_scenario(&want, j->arena, &j->out)
                          : usage_error(j->args, "which Canary? NAMESPACE/NAME is missing");
    flight_args_close(&flight);
    return rc;
}

static int write_out(const struct job *j, const char *path)
{
    FILE *f = strcmp(path, "-") == 0 ? stdout : fopen(path, "wx");
    const bool is_created = f && f != stdout;
    bool ok = f && fwrite(strbuf_str(&j->out), 1, j->out.len, f) == j->out.len;

    if (is_created)
        ok = fclose(f) == 0 && ok;
    if (!ok) {
        fprintf(stderr, "coalmine scenario: %s: %s\n", path, strerror(errno));
        if (is_created)
            (void)remove(path);
        return EXIT_WORLD;
    }
    if (is_created) {
        struct strbuf word = STRBUF_INIT;

        quote_shell(&word, path);
        printf("%s: try it with: coalmine test %s%s\n", path,
               strcmp(args_get(j->args, "refer-to", ""), "-") == 0 ? "MANIFESTS " : "",
               strbuf_str(&word));
        strbuf_release(&word);
    }
    return EXIT_YES;
}

static int run(const struct args *args)
{
    const char *path = args_get(args, "out", "-");
    struct job j = {.args = args, .arena = arena_new(0)};
    int rc = EXIT_WORLD;

    if (args_has(args, "refer-to") && args_has(args, "anonymous"))
        rc = usage_error(args, "--refer-to needs the names that --anonymous removes");
    else if (j.arena && args_has(args, "prometheus"))
        rc = args->value_count > 0
                 ? usage_error(args,
                               "--prometheus takes no flight record: --canary names the Canary")
                 : scenario_of_past(args, &j.out);
    else if (j.arena)
        rc = from_flight(&j);
    if (rc == EXIT_YES && args_has(args, "refer-to"))
        rc = scenario_refer(&j.out, path, args_get(args, "refer-to", ""), j.arena);
    if (rc == EXIT_YES) {
        bool same =
            recorded_plays(strcmp(path, "-") == 0 ? "scenario" : path, &j.out, j.arena);

        rc = write_out(&j, path);
        rc = rc == EXIT_YES && !same ? EXIT_NO : rc;
    }
    strbuf_release(&j.out);
    arena_free(j.arena);
    return rc;
}

const struct verb verb_scenario = {
    .name = "scenario",
    .usage = "[OPTION]... [FLIGHT.db] [NAMESPACE/]NAME",
    .options =
        (const struct option_spec[]){
            {.name = "namespace",
             .letter = 'n',
             .value = "NAME",
             .qualifies = "name",
             .also_alone = true},
            {.name = "at", .value = "TIME"},
            {.name = "refer-to", .value = "PATH"},
            {.name = "anonymous"},
            {.name = "out", .letter = 'o', .value = "FILE", .fallback = "-"},
            {.name = "prometheus", .value = "URL", .group = "Without a flight record"},
            OLD_NAME("metrics-server", "prometheus", "URL", NULL),
            {.name = "canary", .value = "FILE", .group = "Without a flight record"},
            {.name = "name", .value = "NAME", .group = "Without a flight record"},
            {.name = "from", .value = "TIME", .group = "Without a flight record"},
            {.name = "to", .value = "TIME", .group = "Without a flight record"},
            {0},
        },
    .values_min = 0,
    .values_max = 2,
    .run = run,
};
