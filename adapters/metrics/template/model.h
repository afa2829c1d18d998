/* adapters/metrics/template/model.h — what the Canary's spec means for a query and its answer. */
#ifndef COALMINE_METRICS_MODEL_H
#define COALMINE_METRICS_MODEL_H

#include "adapters/base/arena.h"
#include "adapters/metrics/metric.h"
#include "adapters/metrics/pod_names.h"
#include "engine/spec.h"

/* Stands for the hash of a release in place until the caller sets it. No pod has this one. */
#define METRIC_SOME_HASH "HASH"
/* With this hash, {{ pods }} matches the pods of every version. */
#define METRIC_ANY_HASH POD_ANY_HASH

struct metric_pods metric_pods_of(const struct spec *spec);
/* Collect the values for a metric's query template. They borrow from the spec and the metric. */
struct metric_model metric_model_of(struct arena *arena, const struct spec *spec,
                                    const struct metric_spec *metric);
/*
 * Copy the template values in `model` for a query about the primary or the canary. {{ target }}
 * becomes that side's workload, and {{ variables.side }} "primary" or "canary". In in-place mode,
 * the caller sets the pod template hash.
 */
struct metric_model metric_model_of_side(struct arena *arena, const struct metric_model *model,
                                         bool primary);

/* Render {{ pods }} for the primary or the canary. Returns NULL if there is no such pattern. */
const char *metric_pods_pattern(struct arena *arena, const struct spec *spec, bool primary);

/* Render a query template. On failure, returns NULL with the reason in *reterr. */
const char *metric_render(struct arena *arena, const char *text, const struct metric_model *model,
                          const char **reterr);

/*
 * Make sure that the check fails if the source itself reports a failure, as Keptn does for a failed
 * Analysis. The answer becomes "no value", unless its value is already below the metric's minimum.
 */
void metric_keep_no(const struct metric_spec *metric, struct metric_answer *answer);

#endif
