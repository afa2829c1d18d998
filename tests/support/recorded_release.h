/*
 * tests/support/recorded_release.h — releases in the simulated cluster with the flight recorder on:
 * made, looked into and decided again.
 */
#ifndef COALMINE_TESTS_RECORDED_RELEASE_H
#define COALMINE_TESTS_RECORDED_RELEASE_H

#include "adapters/flight/flight.h"
#include "adapters/flight/replay.h"
#include "tests/support/opworld.h"

extern struct opworld w;
extern char path[96]; /* the record's file, in a folder of its own */
extern struct flight *flight;

void recorded_setup(void);
void recorded_teardown(void);
/* Open `path` for an operator with these options. start_recording() does so for the one of `w`. */
struct flight *open_recording(struct flight_options options, struct deviations deviations,
                              const char *mesh_provider, bool config_tracking);
void start_recording(struct flight_options options);
void stop_recording(void);

#define STEPS "    maxWeight: 40\n    stepWeight: 20\n"
void install(const char *provider, const char *strategy);
/* An installation and a release that ends as `metric` says, all recorded. */
void fly(const char *provider, const char *strategy, double metric);

/* One for each strategy and ending. */
enum { FLIGHTS = 4 };
extern const struct flown {
    const char *name, *provider, *strategy;
    double metric;
    const char *last_words;
} flights[FLIGHTS];

/* Change the file; something must change. */
void sql(const char *text);
int64_t sql_int(const char *text);

/* What replay_verify told last. */
extern struct decided_again {
    size_t ticks, different, cut_short, gaps;
    char difference[4000];
    struct strbuf events;
} recorded_replay;
int decide_again(char *error, size_t size);
void expect_all_the_same(void);

#endif
