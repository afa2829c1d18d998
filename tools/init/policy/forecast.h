/* tools/init/policy/forecast.h — how long an analysis takes, and how often it stops a release. */
#ifndef COALMINE_INIT_FORECAST_H
#define COALMINE_INIT_FORECAST_H

#include "tools/init/app.h"

#define DEADLINE_MS (10 * MINUTE_MS) /* the default of progressDeadlineSeconds */

#define WARM_UP_MS MINUTE_MS

/* The default budget of `audit`, and the slowdown that should be stopped as often as its errors. */
#define STOPPED_MOST 0.02
#define CATCH_ERRORS 0.05
#define CAUGHT_LEAST 0.95
#define CATCH_SLOWDOWN 3

enum {
    THRESHOLD = 3,
    ITERATIONS = 5,
    SINGLE_STEP_CHECKS = 2, /* so that one lucky check never promotes */
};

bool app_has_steps(const struct app *app);
/* The stepWeightPromotion of the new Canary, or 0 if it has none. */
int32_t app_promotion_step(const struct app *app);
/* The progress deadline of the new Canary. */
ms_t forecast_deadline_ms(const struct app *app);

/*
 * Count the checks of the last step. Without `gather`, a few more are added if they give a service
 * with modest traffic enough requests to tell 2% of errors from 1%.
 */
size_t forecast_last_checks(const struct app *app, const struct analysis *a);
/* Estimate when a version has had its `gather` requests, if the service gets `rps` a second. */
ms_t forecast_gather_ms(const struct app *app, const struct analysis *a, double rps);
/* Return the length of a healthy release in which no check waits and pods start at once. */
ms_t forecast_schedule_ms(const struct app *app, const struct analysis *a);
/*
 * Return that length with the median wait for requests, or MS_NEVER if too few come. Slow pods are
 * left out, because no analysis can shorten their start.
 */
ms_t forecast_ticks_ms(const struct app *app, const struct analysis *a, double rps);
/* Return the most that the probes' delay and minReadySeconds add, in whole minutes. */
ms_t forecast_pods_ms(const struct app *app, const struct analysis *a);
/* Count the checks of one warm-up, in which high latency is no failure. 0 = no warm-up. */
int forecast_warm_up_checks(const struct app *app);
/* How often a release warms up: once, or at each step that starts new pods. */
int forecast_warm_ups(const struct app *app, const struct analysis *a);
/* The time that one warm-up can delay a step. */
ms_t forecast_warm_up_ms(const struct app *app);
/*
 * Return the longest time that a release can take beside the waits for requests and a late store.
 * Each warm-up is used up, each check and both waits for pods end just before the progress
 * deadline, and two checks fail.
 */
ms_t forecast_limits_ms(const struct app *app, const struct analysis *a);

/* The chance of a rollback, if each verdict fails with this chance. */
double forecast_stopped(const struct app *app, const struct analysis *a, double fails);
/*
 * The chance of a rollback, if each verdict on latency fails with the chance `fails`, and the
 * warm-up excuses the first failures.
 */
double forecast_stopped_after_warm_up(const struct app *app, const struct analysis *a,
                                      double fails);
/*
 * Return the chance that at most `percent` percent of `requests` are bad, if each request is bad
 * with the probability `bad`.
 */
double forecast_within(uint64_t requests, int percent, double bad);
/* The share of a first verdict's requests that come from users. The others may be probes. */
double forecast_users(const struct app *app, const struct analysis *a, double rps);
/* Estimate the requests behind the verdict of a check, counted from 0, and the fewest of any. */
uint64_t forecast_requests_at(const struct app *app, const struct analysis *a, size_t check,
                              double rps);
uint64_t forecast_requests(const struct app *app, const struct analysis *a);

/*
 * A model of a version. `errors` is the share of its requests that fail, and `slow` the share that
 * exceed the Canary's latency bound, which applies to `percentile`.
 */
struct version {
    double errors, slow;
    int percentile;
    bool is_excused; /* by the warm-up; only for a version without errors */
};
/*
 * Return the share of errors of a version that also fails `more_errors` of the requests that
 * succeed today.
 */
double forecast_errors(const struct app *app, double more_errors);

/*
 * The lowest and highest chance that a version is rolled back. It is a range because a verdict has
 * more requests by day than by night, and 199 requests allow no more errors than 100.
 */
struct risk {
    double least, most;
};
struct risk forecast_risk(const struct app *app, const struct analysis *a, struct version v);
/*
 * Estimate the chance of a rollback for errors alone. `more_errors` is the share of real requests
 * that the version fails in addition, at the usual traffic. If the traffic is known, the releases
 * are simulated.
 */
struct risk forecast_error_risk(const struct app *app, const struct analysis *a,
                                double more_errors);
/*
 * These two need fewer releases. Is a healthy version rolled back at most so often, and is one with
 * this share of errors rolled back in at least CAUGHT_LEAST of its releases?
 */
bool forecast_spares_healthy(const struct app *app, const struct analysis *a, double stopped_most);
bool forecast_catches(const struct app *app, const struct analysis *a, double errors);
/* The same for errors as in forecast_error_risk(), with CATCH_ERRORS. */
bool forecast_catches_objective(const struct app *app, const struct analysis *a);

#endif
