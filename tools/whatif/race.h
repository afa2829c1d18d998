/*
 * tools/whatif/race.h — find the best of many candidates, and simulate few of them in full.
 *
 * Each candidate has a score, and the lowest one wins. A few runs give only a lower bound of that
 * score. The candidate with the lowest bound gets four times as many runs, until it has had all of
 * them and still leads. Run n always meets the same chance, so a winner has exactly the figures
 * that it would have without a race.
 */
#ifndef COALMINE_WHATIF_RACE_H
#define COALMINE_WHATIF_RACE_H

#include "tools/whatif/whatif.h"

#define RACE_NOBODY SIZE_MAX

struct racer {
    uint32_t runs; /* that it has had; 0 at the start */
    double score;  /* 0 at the start; until it has had all runs, this is a lower bound */
    bool is_out;
};

struct race {
    struct racer *racers;
    size_t count;
    uint32_t runs; /* of a winner */
    size_t batch;  /* how many racers `play` may get at once, for its threads; at most 16 */
    /*
     * Simulate the racers with these indexes in `runs` releases, and set their `score` or `is_out`.
     * Returns 0 or -Exxx.
     */
    int (*play)(const struct race *race, const size_t *indexes, size_t count, uint32_t runs);
    void *ctx;
};

/*
 * Take the best remaining racer out of the race, and store its index. Of equal ones, the first
 * wins. Stores RACE_NOBODY if all scores exceed `limit`. Returns 0 or an error of `play`.
 */
int race_next(struct race *race, double limit, size_t *ret_index);

/* These bound what more runs can show, from few runs. A true value beyond them is very rare. */
double race_least_share(uint64_t hits, uint64_t runs);
double race_most_share(uint64_t hits, uint64_t runs);
/* `mean` is of a count that scatters by no more than its own size, such as failed requests. */
double race_least_mean(double mean, uint64_t runs);
/* Bound the p90 duration of the promoted releases. */
double race_least_duration_s(const struct whatif_result *r);

#endif
