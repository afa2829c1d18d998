/*
 * tools/diff/diff_pace.h — what a change of a release's pace buys and costs. The pace is the
 * interval, the steps, `threshold`, the bake time and coalmine.dev/replicas.
 *
 * The proof compares two policies at the same second, so it calls both a faster and a slower
 * release worse. A change of pace is judged by what a bad release costs instead.
 */
#ifndef COALMINE_COMPARE_DIFF_PACE_H
#define COALMINE_COMPARE_DIFF_PACE_H

#include "tools/diff/diff_proof.h"
#include "tools/whatif/healthy_release.h"

struct diff_pair;
struct whatif_result;

/* What a kind of bad release costs under the old and the new policy. */
struct bad_release {
    const char *fault; /* "with 5% errors"; NULL = none is known to be stopped */
    double errors; /* its error rate, if it is simulated; else 0 */
    enum cost_unit { COST_FAILED_REQUESTS, COST_SLOW_REQUESTS, COST_TRAFFIC } unit;
    double rps; /* at which it was simulated, if the table has several rates; else 0 */
    double runs_s[2], cost[2]; /* before and after; COST_TRAFFIC is in percent times seconds */
    double rolled_back[2];     /* the share of these releases; not with COST_TRAFFIC */
    const char *other_end;     /* "mostly promoted"; NULL if the new policy stops most */
};

struct pace_change {
    bool is_edited;
    struct healthy_release healthy[2]; /* before and after; also if the pace is not edited */
    struct claim rest; /* what is proved about the other edits; it holds if there are none */
    struct bad_release bad; /* the one whose cost rises over a tenth; or else the mildest one */
    bool costs_double;      /* some bad release costs over twice as much, or is no longer stopped */
};

/*
 * Simulate a healthy release on each side with the Deployment's pods. Add a loss if only the new
 * side misses the progress deadline.
 */
void pace_simulate_pods(struct diff_pair *p, const struct exposure_side *a,
                        const struct exposure_side *b);
/*
 * Find out whether the pace is edited, and fill p->pace. Add to p->losses a check that the same
 * edit loosens, a bad release that costs more, and a higher weight. Call it after both sides are
 * simulated and p->exposure is known. Returns 0 or an error of whatif_run.
 */
int pace_compare(struct diff_pair *p, const struct exposure_side *a, const struct exposure_side *b);
/* Check whether most of these bad releases are rolled back. */
bool pace_is_stopped(const struct whatif_result *r);
/* Say how most releases end if they are not rolled back, as in "mostly promoted"; else NULL. */
const char *pace_other_end(const struct whatif_result *r);
/* Check whether the new pace stops at least nine tenths as many bad releases as the old one. */
bool pace_still_stops(const struct whatif_result *was, const struct whatif_result *is);
/* Append a sentence on how long a healthy release takes, such as "Faster: ... 3m instead of 6m." */
void pace_say_duration(struct strbuf *out, const struct diff_pair *p, bool markdown);
/* Append the figures of a good and a bad release, before and after the edit. */
void pace_write_table(struct strbuf *out, const struct diff_pair *p, bool markdown);

#endif
