/*
 * sim/cold_pods.h — pods that are slow, or fail, after their own first request. The excess fades in
 * a straight line, which is cut into stages. Scenarios and sweeps share this model.
 */
#ifndef COALMINE_SIM_COLD_PODS_H
#define COALMINE_SIM_COLD_PODS_H

#include "engine/units.h"

struct cold_pods {
    ms_t for_ms;     /* until a pod is warm; 0 = pods are never cold */
    double slowdown; /* the factor of its latency at the first request */
    double errors;   /* the extra share of requests that fail then */
};

#define COLD_STAGES 30 /* and stage COLD_STAGES is warm */
double cold_slowdown(const struct cold_pods *cold, int stage);

/* The pods of one version that get requests, in the groups in which they began to. */
#define COHORTS_MAX 16
struct cohorts {
    uint32_t count;
    struct cohort {
        ms_t since_ms;
        int64_t pods; /* with those of all earlier cohorts */
    } all[COHORTS_MAX];
};
/* From `at_ms` on, so many pods get requests. The newest pods leave first. */
void cohorts_follow(struct cohorts *c, int64_t pods, ms_t at_ms);

/* The share of requests that meet a pod in each stage. */
struct cold_mix {
    double shares[COLD_STAGES + 1];
    double errors; /* the extra share of all requests that fail */
};
/* The mix from `from_ms` until `to_ms`. Returns false, and sets nothing, if every pod is warm. */
bool cold_mix_of(const struct cold_pods *cold, const struct cohorts *c, ms_t from_ms, ms_t to_ms,
                 struct cold_mix *ret_mix);

#endif
