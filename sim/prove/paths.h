/* sim/prove/paths.h — questions to the graph. One that cannot be answered makes it incomplete. */
#ifndef COALMINE_SIM_PROVE_PATHS_H
#define COALMINE_SIM_PROVE_PATHS_H

#include "sim/prove/graph.h"

/* Moves with all facts of `need` and none of `never`, and with what else is not 0 here. */
struct move_filter {
    uint64_t need, never;
    uint64_t approved, broken; /* one of these bits */
    int32_t weight;            /* at least */
};

/* "In lives without ..., a move like ..., and then ..." */
struct question {
    uint64_t without;
    struct move_filter move;
    struct move_filter then;    /* for paths_longest() */
    struct move_filter counted; /* for paths_fewest() */
};

#define PATHS_NONE (-1) /* there is no such move */

/* The greatest weight of such a move. */
int64_t paths_heaviest(struct graph *g, const struct question *q);
/* The fewest counted moves since the version came, up to and with such a move. */
int64_t paths_fewest(struct graph *g, const struct question *q);
/* The most moves like `then` that can follow such a move in a row, or PROVE_ENDLESS. */
int64_t paths_longest(struct graph *g, const struct question *q);
/* Which waits a time includes, beside the intervals. */
enum {
    WAITS_HOOKS = 1 << 0,
    WAITS_PODS = 1 << 1,
    WAITS_FIRST_HOOKS = 1 << 2, /* the time begins before the webhooks of the first move */
};
/* The most time from such a move to the decision of the last move like `then`, in ms. */
ms_t paths_slowest(struct graph *g, const struct question *q, unsigned waits);

/*
 * The shortest story that leads to such a move, with no counted move since the version came. Among
 * equally short ones it has the least trouble. If `run` is not 0, at least so many moves like
 * `then` follow. False = none was found.
 */
bool paths_story(struct graph *g, const struct question *q, int64_t run,
                 struct prove_story *ret_story);

#endif
