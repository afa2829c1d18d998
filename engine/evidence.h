/*
 * engine/evidence.h — what an answer proves about the new version, as opposed to the service, its
 * traffic or chance. engine/metric_check.h measures and judges by it.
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

/* Does the primary excuse this answer only with a like share of bad requests? */
bool evidence_compares_shares(const struct metric_spec *m, const struct answer *a);
/* Compare those shares. `a` has the requests of both sides, where they are known. */
enum likeness evidence_compare(const struct metric_spec *m, const struct answer *a);
/* Does the primary's value excuse one that is out of bounds? */
bool evidence_excuses(const struct metric_spec *m, const struct answer *a);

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

/* ---- silence: an empty answer, or a gathered count that stands still ---- */

/*
 * The surprise of a silence is -ln of its chance for a healthy version. The limit is one in a
 * million, because a release that waits at a gate has thousands of checks.
 */
#define SURPRISE_LIMIT 13.815

enum silence {
    SILENCE_NONE,
    SILENCE_UNCOUNTED, /* nobody knows how many requests were due */
    SILENCE_BY_CHANCE,
    SILENCE_BEYOND_CHANCE,
};

/* Who was sent to the canary in the window of an answer. */
struct audience {
    int32_t weight;
    bool watching;
    ms_t window_ms;
};

/* Give it each answer of a metric that could be read. `state` keeps the sums between them. */
enum silence evidence_of_silence(struct judge_state *state, const struct spec *spec,
                                 const struct metric_spec *m, struct audience audience,
                                 const struct answer *a);
/* Does the next step bring all users? Then only this one can tell how many requests are due. */
bool evidence_needs_traffic(const struct spec *spec, const struct metric_spec *m, int32_t weight,
                            bool watching);
/* So many requests in a window, as answer.traffic_per_hour. 0 stands for the default window. */
uint64_t evidence_traffic(double requests, ms_t window_ms);

#endif
