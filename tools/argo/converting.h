/* tools/argo/converting.h — one Rollout on its way to a Canary. Private to convert*.c. */
#ifndef COALMINE_ARGO_CONVERTING_H
#define COALMINE_ARGO_CONVERTING_H

#include "tools/argo/convert.h"
#include "tools/argo/rollout.h"
#include "adapters/base/json_build.h"
#include "adapters/manifest/annotations.h"

/* A metric of the Rollout that the Canary has, too. */
struct carried {
    const struct argo_metric *source;
    const struct argo_analysis *analysis; /* the first that has it */
    const char *name, *query;
    ms_t window_ms;            /* how far its query looks back */
    bool passes_without_data;  /* in Argo */
    bool retries_without_data; /* Argo takes an empty answer for an error, and asks again */
    bool decides;
    struct carried *next;
};

struct remarks {
    struct remark *last;
    size_t count;
};

struct converting {
    struct arena *arena;
    const struct argo_objects *all;
    struct argo_conversion *c;
    struct remarks *said;
    struct argo_rollout r;
    const char *target, *apex; /* the names of the Deployment and of the Service that users call */
    const struct node *pods;   /* the pod template, or NULL if it is in none of the files */
    const cJSON *deployment;   /* as it is printed; NULL likewise */
    const struct object *retired; /* the Service of the new version: the Canary has its own */
    const char *provider; /* that the Canary is made for, before change_provider */
    bool changes_router, gains_router; /* either takes the Canary through change_provider */
    const struct object *route; /* the VirtualService or HTTPRoute of the Rollout, or NULL */
    cJSON *annotations, *spec, *analysis; /* of the Canary */
    cJSON *templates;                     /* a list of MetricTemplates */
    struct carried *metrics;
    struct argo_doubts doubts;
};

/* The Canary does not do it; somebody has to add it; it differs, and does no harm. */
#define LOST "lost"
#define MISSING "missing"
#define NOTE "note"
void convert_tell(struct converting *v, const char *kind, struct argo_at at, const char *hint,
                  const char *format, ...) __attribute__((format(printf, 5, 6)));
/*
 * Report that the conversion drops the members of `map`. Skip those that are null or false, or are
 * named in the space-separated list `handled`.
 */
void convert_lose_members(struct converting *v, struct argo_at map, const char *handled);
/*
 * Return a text with one line for each Rollout setting that was reported as "lost". Skip the
 * `first` earliest messages of the conversion.
 */
const char *convert_losses_text(struct converting *v, size_t first);
/*
 * Append the conversion's messages `said` to its report, c->talk, in file order and without
 * repeats. Increment c->losses for each message that is more than a note.
 */
void convert_write_remarks(struct arena *arena, const struct remarks *said,
                           struct argo_conversion *c);
static inline struct argo_at convert_at(const struct converting *v, const struct node *n)
{
    return (struct argo_at){v->r.object, n};
}
/*
 * Report that the conversion drops the members of `map`, a part of the Rollout. Skip those that are
 * null or false, or are named in the space-separated list `handled`.
 */
static inline void convert_lose_others(struct converting *v, const struct node *map,
                                       const char *handled)
{
    convert_lose_members(v, convert_at(v, map), handled);
}
/* Build the metadata of an object called `name` in the Rollout's namespace. */
cJSON *convert_metadata(const struct converting *v, const char *name);

/* convert_deployment.c: turn the Rollout `object` into a Deployment. */
void convert_make_deployment(struct converting *v, cJSON *object);
/*
 * Prepare the workloadRef's Deployment to take over the Rollout's pods, by editing its JSON
 * `object`. `deployment` and `object` are NULL if it is not among the files.
 */
void convert_adopt_deployment(struct converting *v, const struct object *deployment, cJSON *object);
/*
 * Report the peak number of pods in a replica-based release. `last_weight` is 100 for a blue/green
 * switch.
 */
void convert_name_peak(struct converting *v, int32_t last_weight);
void convert_remove_live_parts(cJSON *object);
/* Report each value below `at` that names Argo's pod label, which a Deployment's pods lack. */
void convert_name_hash_label(struct converting *v, struct argo_at at);
/* Return the Rollout's trafficRouting, or else its strategy. */
struct argo_at convert_at_router(const struct converting *v);

/*
 * Convert the Rollout's routing, its metrics and its steps into parts of the Canary. Call the three
 * functions in this order, because each needs the earlier results.
 */
void convert_routing(struct converting *v); /* apex, provider, spec.service */
void convert_metrics(struct converting *v); /* metrics, templates */
void convert_steps(struct converting *v);   /* the rest of the analysis */

/*
 * Does the Rollout have a step between 0% and 100%, and no pause or analysis at 100%? Only such
 * steps can release a workload without a Service.
 */
bool convert_stays_partial(const struct converting *v);

/* Format a duration such as "90s" or "5m" in the arena, rounded up to seconds. */
const char *convert_time_text(struct converting *v, ms_t ms);
static inline bool convert_has_router(const struct converting *v)
{
    return strcmp(v->provider, "kubernetes") != 0;
}

#endif
