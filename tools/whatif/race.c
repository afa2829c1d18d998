#include "tools/whatif/race.h"

#include <assert.h>
#include <math.h>

#include "sim/stat.h"

#define SURE_Z 3.0 /* many candidates are judged early, so each needs more than 95 % */

enum {
    GROWTH = 4,
    RUNS_LEAST = 50,     /* fewer runs would hardly rule anybody out */
    PROMOTED_LEAST = 20, /* the median of so many releases stays below the p90 of all */
    BATCH_MAX = 16
};

static uint32_t next_runs(const struct race *race, uint32_t had)
{
    uint32_t runs = race->runs;

    while (runs / GROWTH > had && runs / GROWTH >= RUNS_LEAST)
        runs /= GROWTH;
    return runs;
}

static bool is_ahead(const struct race *race, size_t a, size_t b)
{
    const double x = race->racers[a].score, y = race->racers[b].score;

    return x < y || (x <= y && a < b);
}

/* Find the leader. If `peer` is a racer, find the next one behind it that has had as many runs. */
static size_t find_leader(const struct race *race, double limit, size_t peer)
{
    size_t leader = RACE_NOBODY;

    for (size_t i = 0; i < race->count; i++) {
        const struct racer *r = &race->racers[i];

        if (r->is_out || r->score > limit ||
            (peer != RACE_NOBODY &&
             (r->runs != race->racers[peer].runs || !is_ahead(race, peer, i))))
            continue;
        if (leader == RACE_NOBODY || is_ahead(race, i, leader))
            leader = i;
    }
    return leader;
}

/* Give more runs to the leader, and to as many of its peers as a batch has room for. */
static int advance(struct race *race, double limit, size_t leader)
{
    const uint32_t runs = next_runs(race, race->racers[leader].runs);
    size_t indexes[BATCH_MAX], count = 0;

    assert(race->batch > 0 && race->batch <= BATCH_MAX);
    for (size_t i = leader; i != RACE_NOBODY && count < race->batch;
         i = find_leader(race, limit, i))
        indexes[count++] = i;
    for (size_t i = 0; i < count; i++)
        race->racers[indexes[i]].runs = runs;
    return race->play(race, indexes, count, runs);
}

int race_next(struct race *race, double limit, size_t *ret_index)
{
    size_t leader;

    while ((leader = find_leader(race, limit, RACE_NOBODY)) != RACE_NOBODY &&
           race->racers[leader].runs < race->runs) {
        const int rc = advance(race, limit, leader);

        if (rc != 0)
            return rc;
    }
    if (leader != RACE_NOBODY)
        race->racers[leader].is_out = true;
    *ret_index = leader;
    return 0;
}

double race_least_share(uint64_t hits, uint64_t runs)
{
    double low, high;

    stat_wilson(hits, runs, SURE_Z, &low, &high);
    return hits > 0 ? low : 0;
}

double race_most_share(uint64_t hits, uint64_t runs)
{
    return 1 - race_least_share(runs - hits, runs);
}

double race_least_mean(double mean, uint64_t runs)
{
    return mean / (1 + SURE_Z / sqrt((double)runs));
}

double race_least_duration_s(const struct whatif_result *r)
{
    return r->promoted >= PROMOTED_LEAST ? r->promotion.median_s : r->best_s;
}
