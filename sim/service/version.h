/* sim/service/version.h — how a version answers its requests, and when its fault begins. */
#ifndef COALMINE_SIM_SERVICE_VERSION_H
#define COALMINE_SIM_SERVICE_VERSION_H

#include "engine/engine.h"
#include "sim/service/cold_pods.h"
#include "sim/service/latency.h"

struct version_model {
    revision_t revision; /* 0 = every version not named */
    double errors;       /* the share of requests that fail, until the onset */
    double refusals;     /* the share of the other requests that get a 4xx */
    struct latency latency;

    /* A fault is present while all three conditions of its onset are true. */
    bool has_onset;
    ms_t onset_ms;         /* the time of the simulation; MS_NEVER = any */
    ms_t onset_after_ms;   /* since the version began to serve; MS_NEVER = any */
    int16_t onset_weight;  /* the least weight of the canary; 0 = any */
    ms_t onset_ramp_ms;    /* from onset_after_ms on, the errors grow linearly for so long */
    double onset_errors;   /* the share of requests that fail after the onset */
    double onset_slowdown; /* the factor of the latency after the onset; 1 = no change */

    /* An excess of errors and latency, which fades linearly after the version began to serve. */
    ms_t warmup_ms;
    double warmup_errors, warmup_slowdown;
    struct cold_pods cold; /* while it is the canary */
};

/* The circumstances in which a version serves some requests. */
struct version_moment {
    ms_t at_ms;     /* the time of the simulation */
    ms_t served_ms; /* since the version began to serve */
    int32_t weight;
};

/* Return the share of requests that fail at that moment, without those of cold pods. */
double version_errors(const struct version_model *v, struct version_moment now);
/* The same for the next `length_ms`, during which only the warm-up is taken to change. */
double version_mean_errors(const struct version_model *v, struct version_moment now,
                           ms_t length_ms);
/* Return the factor of the latency at that moment, without that of cold pods. */
double version_slowdown(const struct version_model *v, struct version_moment now);

#endif
