/* sim/prove/paths.h — queries on the state graph. A failed query marks the graph as incomplete. */
#ifndef COALMINE_SIM_PROVE_PATHS_H
#define COALMINE_SIM_PROVE_PATHS_H

#include "sim/prove/graph.h"

/* Matches moves with all facts of `need` and none of `never`. The other fields apply unless 0. */
struct move_filter {
    uint64_t need, never;
    uint64_t approved, broken; /* the move's graph_label must have one of these bits */
    int32_t weight;            /* the minimum weight */
};

/* A query for the moves that match `move`, on paths that have none of the facts `without`. */
struct question {
    uint64_t without;
    struct move_filter move;
    struct move_filter then;    /* for paths_longest() */
    struct move_filter counted; /* for paths_fewest() */
};

#define PATHS_NONE (-1) /* no move matches */

/* The greatest weight of a matching move. */
int64_t paths_heaviest(struct graph *g, const struct question *q);
/* The fewest `counted` moves from the deploy up to and including a matching move. */
int64_t paths_fewest(struct graph *g, const struct question *q);
/* The most consecutive `then` moves that can follow a matching move, or PROVE_ENDLESS. */
int64_t paths_longest(struct graph *g, const struct question *q);
/* Which waits a time includes, beside the intervals. */
enum {
    WAITS_HOOKS = 1 << 0,
    WAITS_PODS = 1 << 1,
    WAITS_FIRST_HOOKS = 1 << 2, /* the time begins before the webhooks of the first move */
};
/* The longest time from a matching move to the decision of the last `then` move. */
ms_t paths_slowest(struct graph *g, const struct question *q, unsigned waits);

/*
 * Find the shortest counterexample that reaches a matching move with no `counted` move since the
 * deploy. Ties go to the one with the least trouble. At least `run` moves that match `then` must
 * follow. False = none was found.
 */
bool paths_story(struct graph *g, const struct question *q, int64_t run,
                 struct prove_story *ret_story);

#endif
