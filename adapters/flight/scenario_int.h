/*
 * adapters/flight/scenario_int.h — what the files that write a recorded release as a scenario
 * share. Private to adapters/flight.
 */
#ifndef COALMINE_FLIGHT_SCENARIO_INT_H
#define COALMINE_FLIGHT_SCENARIO_INT_H

#include "adapters/flight/scenario_of.h"

struct writing {
    const struct recorded_release *r;
    const struct release *ticks;
    const struct spec *spec; /* of the first tick */
    struct arena *arena;
    bool anonymous;
    cJSON *phases, *weights;
    const char **verdicts; /* for each recorded answer, the result of verdict_word() */
    bool lacked_requests;  /* the release was rolled back, because no check was completed */
    int last_phase, last_weight;
    bool on_trial;    /* in place: pods of the new version are requested */
    ms_t finished_ms; /* scenario time of the last change of phase */
    uint32_t analysis_ticks;
    ms_t now_ms; /* scenario time of the tick that is played */
};

/* Did the request reach its server? A denied one becomes a fault of the scenario instead. */
static inline bool was_sent(const struct answer *a)
{
    return a->outcome != OUTCOME_GIVEN_UP && a->outcome != OUTCOME_DENIED;
}

/* ---- scenario_metrics.c ---- */

/* Replay the release to fill w->verdicts and w->lacked_requests. False if memory runs out. */
bool recorded_verdicts(struct writing *w);
/* Build the scenario's `metrics`. Call recorded_verdicts() first. */
cJSON *recorded_metrics(const struct writing *w);

/* ---- scenario_queries.c ---- */

/* Build the scenario's `manifests`, which are the MetricTemplates of the first tick. */
cJSON *recorded_templates(const struct writing *w);
/* Let the inline queries of `canary`, the anonymous copy of `spec`, keep their counts. */
void keep_anonymous_counts(const struct writing *w, const struct spec *spec, cJSON *canary);

/* ---- scenario_faults.c ---- */

/* Build the scenario's `hooks`. */
cJSON *recorded_hooks(const struct writing *w);
/* Build the scenario's `faults`. */
cJSON *recorded_faults(const struct writing *w);

#endif
