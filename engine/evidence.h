/*
 * engine/evidence.h — what an answer proves about the new version, as opposed to the service, its
 * traffic or chance. The tick decides by it. The operator, the simulator and the sweeps learn from
 * it what else to measure.
 */
#ifndef COALMINE_ENGINE_EVIDENCE_H
#define COALMINE_ENGINE_EVIDENCE_H

#include "engine/engine.h"

/* ---- a value out of bounds ---- */

bool evidence_is_outside(const struct metric_spec *m, double value);
/* Does the canary's value count against it, whatever the primary's queries answer? */
bool evidence_suffices(const struct metric_spec *m, const struct answer *a);
/* Can the primary's value change the verdict on this answer? */
bool evidence_needs_primary(const struct metric_spec *m, const struct answer *a);
/* Was the primary measured, and out of bounds too? */
bool evidence_is_shared(const struct metric_spec *m, const struct answer *a);

#define DISASTER_ERRORS_MIN 5
/* The percentage of failed requests at which a disaster begins. */
double evidence_disaster_percent(const struct judge_spec *judge);
bool evidence_is_disaster(const struct metric_spec *m, const struct answer *a);

/* Is the value too high, while the check still gathers requests? */
bool evidence_may_be_certain(const struct metric_spec *m, const struct answer *a);
/*
 * If all requests that a check still lacks are fast, its `quantile` ends as this lower quantile of
 * the requests so far. A driver that finds that one too high as well sets answer.is_certain.
 * 0 = so few requests decide nothing.
 */
double evidence_best_quantile(const struct judge_spec *judge, double quantile, uint64_t requests);

#endif
