/*
 * sim/service/cold_pods.h — a model of cold starts, for scenarios and sweeps. A pod is slower, or
 * fails more often, from its first request until it is warm. The effect fades linearly, in stages.
 */
#ifndef COALMINE_SIM_SERVICE_COLD_PODS_H
#define COALMINE_SIM_SERVICE_COLD_PODS_H

#include "engine/units.h"

struct cold_pods {
    ms_t for_ms;     /* until a pod is warm; 0 = pods are never cold */
    double slowdown; /* the latency multiplier at a pod's first request */
    double errors;   /* the extra share of requests that fail then */
};

#define COLD_STAGES 30 /* stages are numbered from 0; stage COLD_STAGES means warm */
double cold_slowdown(const struct cold_pods *cold, int stage);

/* The serving pods of one version, grouped by the time of their first request. */
#define COHORTS_MAX 16
struct cohorts {
    uint32_t count;
    struct cohort {
        ms_t since_ms;
        int64_t pods; /* cumulative: includes all earlier cohorts */
    } all[COHORTS_MAX];
};
/* Record that `pods` pods serve from `at_ms` on. Scaling down removes the newest pods first. */
void cohorts_follow(struct cohorts *c, int64_t pods, ms_t at_ms);

/* For each stage, the share of requests that its pods serve. */
struct cold_mix {
    double shares[COLD_STAGES + 1];
    double errors; /* the extra share of all requests that fail */
};
/* The mix from `from_ms` until `to_ms`. Returns false, and sets nothing, if every pod is warm. */
bool cold_mix_of(const struct cold_pods *cold, const struct cohorts *c, ms_t from_ms, ms_t to_ms,
                 struct cold_mix *ret_mix);

#endif
