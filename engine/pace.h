/*
 * engine/pace.h — how long a release stays at each step, and how long it takes in all.
 *
 * A length is a number of checks that must pass, so a pause or an outage never uses it up. They are
 * counted in status.iterations. With weights, that number begins at 0 at each step. The watch
 * counts on from where the analysis ended, and has status.canaryWeight at 100.
 */
#ifndef COALMINE_ENGINE_PACE_H
#define COALMINE_ENGINE_PACE_H

#include "engine/rollout.h"
#include "engine/spec.h"

/* The most checks that the long steps and the watch of one Canary may have together. */
#define PACE_CHECKS_MAX 10000

/* Does the release go by weights, rather than by iterations? */
static inline bool pace_has_weights(const struct spec *s)
{
    return s->analysis.iterations <= 0 && spec_has_routes(s);
}

/* Does status.iterations count the checks that have passed at the present weight? */
static inline bool pace_counts_per_weight(const struct spec *s)
{
    return (s->step_length_count > 0 || s->watch_ms > 0) && pace_has_weights(s);
}

/*
 * Would a tick at `due_ms` judge a step before it has had users for half an interval? That happens
 * after a slow webhook. The driver then begins the tick a whole interval after `step_ms`.
 */
static inline bool pace_is_too_soon(ms_t interval_ms, ms_t step_ms, ms_t due_ms)
{
    return due_ms - step_ms < interval_ms / 2;
}

/* How many iterations a release without weights makes. */
int32_t pace_iterations(const struct spec *s);
/* The step that follows `weight`; 0 = none does. */
int32_t pace_next_weight(const struct spec *s, int32_t weight);
/* The weight of the last step, which may overshoot maxWeight; 0 = there is no step. */
int32_t pace_last_weight(const struct spec *s);
/* How many checks must pass at this weight; at least 1. */
int32_t pace_step_checks(const struct spec *s, int32_t weight);
/* How many checks must pass in the watch; 0 = there is no watch. */
int32_t pace_watch_checks(const struct spec *s);
/* The checks of the watch and of the steps that have a length, together. */
int64_t pace_long_checks(const struct spec *s);
/* What status.iterations says when the watch begins. */
int32_t pace_watch_start(const struct spec *s);
bool pace_is_watching(const struct spec *s, const struct status *status);
/* Has the primary no users at this weight? An A/B test leaves it those who do not match. */
bool pace_gives_all_users(const struct spec *s, int32_t weight, bool watching);
/* Is an analysis with this status at a manual step, approved or not? */
bool pace_is_at_manual_step(const struct spec *s, const struct status *status);
/* Do windows with fewer requests than min-samples add up? They do in a long step and the watch. */
bool pace_adds_windows_up(const struct spec *s, const struct judge_spec *judge, int32_t weight,
                          bool watching);
/* For how many checks after a step the warm-up lasts: its time, and the window that has seen it. */
int32_t pace_warm_up_checks(const struct spec *s);
/* May a step after the first one bring new pods? Then each has a warm-up of its own. */
static inline bool pace_warms_up_again(const struct spec *s)
{
    return s->weight_by_pods || s->has_autoscaler;
}
/* The longest time that a release with a verdict at each check can spend gathering requests. */
ms_t pace_gather_ms(const struct spec *s);
/*
 * Would the first step of a new release get enough requests for a verdict, if the primary has this
 * many in the metric's window?
 */
bool pace_has_traffic(const struct spec *s, const struct metric_spec *m, uint64_t primary_requests);
/*
 * With gather: at the least traffic that is enough for the first step, the whole service has the
 * requests of one verdict in this time. Otherwise 0.
 */
ms_t pace_traffic_window_ms(const struct spec *s, const struct metric_spec *m);
/*
 * An earlier version lost its traffic `ago_ms` ago. If this release took its first
 * step now, would the first check still see that traffic? A worker cannot wait: its pods work.
 */
bool pace_sees_old_errors(const struct spec *s, const struct status *status, ms_t ago_ms);
/*
 * The time from the tick that finds a release to phase Succeeded, if nothing delays it. In place it
 * allows an interval for the first pods and one for the promotion, which quick pods do not need.
 */
ms_t pace_release_ms(const struct spec *s);

#endif
