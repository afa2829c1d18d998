/*
 * tools/scenario/read/late.h — what makes a release longer than its schedule: pods that start slowly,
 * and metric sources whose data arrive late. The files show both, but `prove`, `explain` and
 * `sweep` model neither.
 */
#ifndef COALMINE_SCENARIO_LATE_H
#define COALMINE_SCENARIO_LATE_H

#include "adapters/base/strbuf.h"
#include "adapters/manifest/lookup.h"
#include "engine/units.h"
#include "sim/prove/shares.h"
#include "sim/service/pods.h"

struct late_pods {
    ms_t probes_ms, min_ready_ms; /* the probes' delay, and minReadySeconds */
    ms_t extra_ms; /* the most that they add to a healthy release, at any number of pods */
    int32_t count; /* the largest number of pods, up to which extra_ms holds */
};
struct late_pods late_pods_of(const struct manifests *files, const struct document *canary,
                              const struct spec *spec);
/* Check whether a pod's start can reach the progress deadline of the Canary or its Deployment. */
bool late_pods_miss_deadline(const struct manifests *files, const struct document *canary,
                             const struct spec *spec, struct late_pods pods);
/* Name what makes the pods slow, such as "the probes' delay". */
const char *late_pods_cause(struct late_pods pods);
/*
 * Append one line that says what the printed times leave out, if the pods are slow. With
 * `has_min_ready`, the times include minReadySeconds as a forecast does.
 */
void late_pods_write(struct strbuf *out, struct late_pods pods, const struct spec *spec,
                     bool has_min_ready);

/* Compute how much longer a healthy release takes because its checks wait for late data. */
ms_t late_data_ms(const struct manifests *files, const struct document *canary,
                  const struct spec *spec);
/* Can a check wait for a store with Prometheus' API? A template that the files lack may name one.
 */
bool late_store_is_possible(const struct manifests *files, const struct document *canary,
                            const struct spec *spec);
/* Append one line that says how much such a store can add to a release, if it can. */
void late_store_write(struct strbuf *out, const struct manifests *files,
                      const struct document *canary, const struct spec *spec);

#endif
