/* sim/prove/graph.h — all states that a release can reach, and the moves between them. */
#ifndef COALMINE_SIM_PROVE_GRAPH_H
#define COALMINE_SIM_PROVE_GRAPH_H

#include "sim/prove/delays.h"
#include "sim/prove/key.h"
#include "sim/prove/prove.h"
#include "sim/prove/set.h"

/*
 * How a move changes a counter that is within its count_range: not at all, by one within the range,
 * or by one beyond it. A number from 0 up is the counter's new value.
 */
enum { TALLY_STAYS = -1, TALLY_GROWS = -2, TALLY_RUNS_OUT = -3 };

/* The properties of a move that claims can query. Many edges share one label. */
struct graph_label {
    uint64_t facts;
    uint64_t approved; /* webhooks that said yes */
    uint64_t broken;   /* a bit for each of prove_rules */
    struct move_delay delay;
    int32_t counts[TALLY_KINDS];
    int32_t weight; /* the canary's weight before or after the move, whichever is greater */
    /* As in struct move. They are this wide because labels are compared byte by byte. */
    uint32_t at_last, before_last;
};

static_assert(sizeof(struct graph_label) == offsetof(struct graph_label, before_last) + 4,
              "a label has no padding");

struct graph_edge {
    uint32_t to, label;
};

struct graph_node {
    uint32_t first_edge, end_edge;
    int32_t counts[TALLY_KINDS]; /* the lowest counter values that this node represents */
    uint8_t mishaps;             /* the fewest mishaps on any path to this node */
    bool explored;
};

/* Node 0 is the start. */
struct graph {
    const struct spec *spec;
    const struct prove_options *options;
    size_t state_size; /* key_size() */
    struct count_range ranges[TALLY_KINDS];
    struct word_set keys, label_keys;
    struct graph_node *nodes;   /* keys.count of them */
    struct graph_label *labels; /* label_keys.count of them */
    struct graph_edge *edges;
    size_t node_cap, label_cap, edge_cap;
    uint32_t edge_count;
    uint64_t moves;
    ms_t hooks_ms[PROVE_CALLS_MAX]; /* delay_of_hook() */
    uint64_t left_out;              /* facts that queries have excluded; reset before each claim */
    const char *incomplete; /* as in struct proof */
};

extern const char PROVE_NO_MEMORY[], PROVE_TOO_MANY[], PROVE_NO_TIME[], PROVE_UNKNOWN_ASK[];
/* Why the prover does not support this policy; NULL = it does. */
const char *prove_refusal(const struct spec *spec);

/* `spec` and `options` are borrowed until the graph is released. */
void graph_explore(struct graph *g, const struct spec *spec, const struct prove_options *options);
void graph_release(struct graph *g);
/* The maximum of each kind of wait over all moves. */
struct move_delay graph_longest_delay(const struct graph *g);
/* The node that stands for a state, or SET_NONE. */
uint32_t graph_find(const struct graph *g, const struct prove_state *state);
/*
 * Build a counterexample by running the engine along these edges from the start, with exact
 * counters and the full state. False if the engine does not follow that path.
 */
bool graph_play(const struct graph *g, const uint32_t *edges, size_t count,
                struct prove_story *ret_story);

#endif
