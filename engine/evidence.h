/*
 * engine/evidence.h — tells whether a bad or empty metric result is the new version's fault.
 *
 * The cause may also be a problem that the primary shares, low traffic, or chance.
 * engine/metric_check.h uses these rules to choose its queries, and engine/metric_judge.h to reach
 * a verdict.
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

/*
 * Must the two sides' percentages of bad requests be compared? The primary then excuses the canary
 * only if they are similar.
 */
bool evidence_compares_shares(const struct metric_spec *m, const struct answer *a);
/* Is the canary's share of bad requests, from 0 to 1, so much higher that it matters? */
bool evidence_has_worse_odds(double canary, double primary);
/* Compare the percentages of bad requests. `a` has both sides' request counts, if known. */
enum likeness evidence_compare(const struct metric_spec *m, const struct answer *a);
/* Does the primary's value excuse a canary value that is out of bounds? */
bool evidence_excuses(const struct metric_spec *m, const struct answer *a);
/*
 * Is the canary clearly worse in this window than the primary was during the release? Only the
 * judges that compare know that: anytime from the sums in `state`, mann-whitney from the samples.
 */
bool evidence_is_worse_than_earlier(const struct metric_spec *m, const struct judge_state *state,
                                    const struct answer *a);

#define DISASTER_ERRORS_MIN 5
/* The percentage of failed requests from which a single check rolls back (a "disaster"). */
double evidence_disaster_percent(const struct judge_spec *judge);
bool evidence_is_disaster(const struct metric_spec *m, const struct answer *a);

/* Is the value too high, but of too few requests to tell? */
bool evidence_may_be_certain(const struct metric_spec *m, const struct answer *a);
/*
 * The best case for a latency check that still lacks requests. If all missing requests are fast,
 * the final `quantile` equals the returned, lower quantile of the requests so far. If even that
 * value is too high, the check cannot pass, and answer.is_certain is set. Returns 0 if there are
 * too few requests to tell.
 */
double evidence_best_quantile(const struct judge_spec *judge, double quantile, uint64_t requests);

/* ---- silence: an empty result ---- */

/*
 * "Surprise" is -ln of the probability that a healthy version is silent for so long. The limit is
 * one in a million, because a release that waits at a gate has thousands of checks.
 */
#define SURPRISE_LIMIT 13.815

enum silence {
    SILENCE_NONE,
    SILENCE_UNCOUNTED, /* the expected number of requests is unknown */
    SILENCE_BY_CHANCE,
    SILENCE_BEYOND_CHANCE,
};

/* The traffic that the canary had during a query's window. `watching` = in the bake time. */
struct evidence_audience {
    int32_t weight;
    bool watching;
    ms_t window_ms;
};

/* Classify a silence. Call it for every readable answer, because `state` keeps running sums. */
enum silence evidence_of_silence(struct judge_state *state, const struct spec *spec,
                                 const struct metric_spec *m, struct evidence_audience audience,
                                 const struct answer *a);
/*
 * Must this check measure the total request rate? It must if the next step gives the canary all
 * traffic, because an idle primary cannot show how many requests to expect.
 */
bool evidence_needs_traffic(const struct spec *spec, const struct metric_spec *m, int32_t weight,
                            bool watching);
/* Convert requests in a window to answer.traffic_per_hour. window_ms 0 = the default window. */
uint64_t evidence_traffic(double requests, ms_t window_ms);

#endif
