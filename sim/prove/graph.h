/* sim/prove/graph.h — all states that a release can reach, and the moves between them. */
#ifndef COALMINE_SIM_PROVE_GRAPH_H
#define COALMINE_SIM_PROVE_GRAPH_H

#include "sim/prove/delays.h"
#include "sim/prove/key.h"
#include "sim/prove/prove.h"
#include "sim/prove/set.h"

/* What a move does to a count within its range. A number from 0 on is the new value. */
enum { TALLY_STAYS = -1, TALLY_GROWS = -2, TALLY_RUNS_OUT = -3 };

/* All that claims know of a move. Many edges share one. */
struct graph_label {
    uint64_t facts;
    uint64_t approved; /* webhooks that said yes */
    uint64_t broken;   /* a bit for each of prove_rules */
    struct move_delay delay;
    int32_t counts[TALLY_KINDS];
    int32_t weight; /* the greater one of before and after */
    int32_t unused; /* the bytes of a label are its key, so it has no padding */
};

struct graph_edge {
    uint32_t to, label;
};

struct graph_node {
    uint32_t first_edge, end_edge;
    int32_t counts[TALLY_KINDS]; /* the least that it stands for */
    uint8_t mishaps;             /* the fewest that lead here */
    bool explored;
};

/* Node 0 is the start. */
struct graph {
    const struct spec *spec;
    const struct prove_options *options;
    size_t state_size; /* key_size() */
    struct count_range ranges[TALLY_KINDS];
    struct word_set keys, label_keys;
    struct graph_node *nodes;   /* keys.count */
    struct graph_label *labels; /* label_keys.count */
    struct graph_edge *edges;
    size_t node_cap, label_cap, edge_cap;
    uint32_t edge_count;
    uint64_t moves;
    ms_t hooks_ms[PROVE_CALLS_MAX]; /* delay_of_hook() */
    uint64_t left_out; /* facts that questions have excluded; whoever makes a claim resets it */
    const char *incomplete; /* as in struct proof */
};

extern const char PROVE_NO_MEMORY[], PROVE_TOO_MANY[], PROVE_NO_TIME[], PROVE_UNKNOWN_ASK[];
/* Why the prover cannot take this policy; NULL = it can. */
const char *prove_refusal(const struct spec *spec);

/* `spec` and `options` are borrowed until the graph is released. */
void graph_explore(struct graph *g, const struct spec *spec, const struct prove_options *options);
void graph_release(struct graph *g);
/* The longest of each wait that any move has. */
struct move_delay graph_longest_delay(const struct graph *g);
/* The node that stands for a state, or SET_NONE. */
uint32_t graph_find(const struct graph *g, const struct prove_state *state);
/*
 * Let the engine go along these edges from the start, with true counts and nothing forgotten. False
 * = it does not go that way.
 */
bool graph_play(const struct graph *g, const uint32_t *edges, size_t count,
                struct prove_story *ret_story);

#endif
