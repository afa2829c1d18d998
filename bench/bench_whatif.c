/*
 * How many rollouts a second the what-if plays on one core: ten steps and two counting metrics with
 * windows no longer than the interval; overlapping windows and a bucketed P99; a quiet service,
 * whose rates lose their first errors. How long a million of the first kind take on two cores. What
 * is promised is the number of instructions of a rollout (bench/count.h).
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/whatif/whatif.h"
#include "bench/count.h"

constexpr int RUNS = 100000;
constexpr int COUNTED = 2000;
constexpr int ROUNDS = 5;
constexpr int MILLION = 1000000;

/* Version 0.18.1 knew no lost errors, and took this many instructions for the quiet rollout. */
#define QUIET_WITH_EXACT_WINDOWS 12159

/* The cases. Under valgrind, the argument is the index of the one to count. */
static const struct kind {
    const char *name, *interval, *work;
    bool counts;
    double rps;
    double wanted; /* instructions of a rollout */
    bool is_quiet;
} kinds[] = {
    {"whatif-rollouts-counts", "1m", "whatif-rollout-counts", true, 50, 13700, false},
    {"whatif-rollouts-overlap-bucketed", "10s", "whatif-rollout-overlap-bucketed", false, 50, 45000,
     false},
    {"whatif-rollouts-quiet", "1m", "whatif-rollout-quiet", false, 3,
     2.2 * QUIET_WITH_EXACT_WINDOWS, true},
};

static _Noreturn void die(const char *what)
{
    fprintf(stderr, "bench_whatif: %s\n", what);
    exit(4);
}

struct half {
    const struct whatif_case *cases;
    uint32_t first, count;
    struct whatif_tally tally;
};

static void *play_half(void *ctx)
{
    struct half *h = ctx;

    whatif_play(h->cases, 1, h->first, h->count, &h->tally);
    return NULL;
}

static double two_cores(const struct whatif_case *c)
{
    struct half halves[2] = {{c, 0, MILLION / 2, {0}}, {c, MILLION / 2, MILLION / 2, {0}}};
    double start = wall_s();
    pthread_t other;

    for (int i = 0; i < 2; i++)
        if (whatif_tally_init(&halves[i].tally, whatif_ticks_max(c), false) != 0)
            die("out of memory");
    if (pthread_create(&other, NULL, play_half, &halves[1]) != 0)
        die("no thread");
    play_half(&halves[0]);
    pthread_join(other, NULL);
    for (int i = 0; i < 2; i++)
        whatif_tally_release(&halves[i].tally);
    return wall_s() - start;
}

/* Best of a few rounds, in rollouts a second of processor time. */
static double speed(const struct whatif_case *c)
{
    struct whatif_tally t;
    double best = 1e9;

    if (whatif_tally_init(&t, whatif_ticks_max(c), false) != 0)
        die("out of memory");
    for (int round = 0; round < ROUNDS; round++) {
        double start = clock_s(CLOCK_THREAD_CPUTIME_ID), took;
        whatif_tally_clear(&t);
        whatif_play(c, 1, 0, RUNS, &t);
        took = clock_s(CLOCK_THREAD_CPUTIME_ID) - start;
        best = took < best ? took : best;
    }
    if (t.promoted < RUNS / 2)
        die("the healthy release should mostly be promoted: rollouts would be too short");
    whatif_tally_release(&t);
    return RUNS / best;
}

static void count_rollouts(const struct whatif_case *c)
{
    struct whatif_tally t;

    if (whatif_tally_init(&t, whatif_ticks_max(c), false) != 0)
        die("out of memory");
    COUNT_TOGGLE;
    whatif_play(c, 1, 0, COUNTED, &t);
    COUNT_TOGGLE;
    whatif_tally_release(&t);
    count_done(COUNTED);
}

/* `self`: this program, or NULL under valgrind. */
static void measure(const struct kind *kind, const char *self)
{
    const char *file = "tests/golden/whatif/two-metrics.yaml";
    struct canary_options options = {.deviations = PROFILE_DEFAULT};
    struct arena *arena = arena_new(0);
    struct whatif_metrics none = {};
    struct policy_options metrics;
    struct whatif_source source;
    struct whatif_model model = whatif_model_default();
    struct whatif_case *c;
    struct canary canary;
    struct policy policy;
    struct documents docs;
    struct diags diags;
    const char *text;
    cJSON *value = cJSON_CreateString(kind->interval);
    size_t len;

    diags_init(&diags, arena);
    if (file_read(arena, file, 0, &text, &len) != 0 ||
        node_parse_all(arena, &diags, file, text, len, NULL, &docs) != 0 ||
        whatif_source_make(&source, arena, &diags, &docs.items[0], &options) != 0 ||
        whatif_set(source.object, arena, "analysis.interval", value) != NULL ||
        canary_read(arena, &diags, document_of_json(arena, file, source.object), &options,
                    &canary) != 0)
        die("run from the top of the repository");
    whatif_choose_metrics(&canary.spec, &none, &metrics);
    if (kind->is_quiet) {
        model.assumed_scrape_ms = SCRAPE_ASSUMED_MS;
        model.scrape_ms = whatif_fit_scrapes(&canary.spec, &none, &model, &metrics);
    }
    model.arrivals.rps = kind->rps;
    model.version.onset_errors = model.version.errors = 0.001;
    model.latency = !kind->is_quiet; /* as in a sweep without --latency */
    model.latency_counts = kind->counts;
    if (policy_make(&policy, &canary.spec, &metrics) != 0 ||
        whatif_case_new(&c, &policy, &model) != 0)
        die("out of memory");
    if (self) {
        const char index[] = {(char)('0' + (kind - kinds)), '\0'};

        figure(kind->name, speed(c), "rollouts/s", NO_LIMIT);
        count_at_most(kind->work, self, index, kind->wanted);
        if (kind->counts)
            figure("whatif-million-on-two-cores", two_cores(c), "s", NO_LIMIT);
    } else {
        count_rollouts(c);
    }
    whatif_case_free(c);
    policy_release(&policy);
    whatif_source_release(&source);
    json_free(value);
    diags_release(&diags);
    arena_free(arena);
}

int main(int argc, char **argv)
{
    if (argc > 1) {
        measure(&kinds[strtoul(argv[1], NULL, 10) % (sizeof kinds / sizeof *kinds)], NULL);
        return 0;
    }
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        measure(&kinds[i], argv[0]);
    return 0;
}
