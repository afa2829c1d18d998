/*
 * tools/scenario/output/timeline.h — the layout of the timeline that `coalmine simulate` prints:
 *
 *        time  canary traffic    what happened
 *          0s                    ▶ deploy v2
 *          1m  █░░░░░░░░░  10%   Starting canary analysis for podinfo.test
 *                                Advance podinfo.test canary weight 10
 *
 * The lines of one moment are a block. A block that repeats the one before it is only counted.
 */
#ifndef COALMINE_SCENARIO_TIMELINE_H
#define COALMINE_SCENARIO_TIMELINE_H

#include "adapters/base/strbuf.h"
#include "engine/units.h"

#define TIMELINE_TEXT_COLUMN 29 /* where "what happened" begins */

enum ink { INK_NONE, INK_DIM, INK_GREEN, INK_RED, INK_YELLOW, INK_BOLD, INK_CYAN };

/* A timeline that is being printed. Set the first two members, and leave the others zero. */
struct timeline {
    struct strbuf *out;
    bool color;
    struct strbuf block, last; /* the block under way and the one before, without their times */
    size_t canary;             /* of the last block */
    uint32_t repeats;
    ms_t repeat_until_ms;
};

struct timeline_title {
    const char *title, *file, *profile;
    const char *label; /* of this run among several; or NULL */
    uint64_t seed;
};

/* The heading of a block of lines, which shows one tick or one outside event such as a deploy. */
struct timeline_block {
    ms_t at_ms;
    size_t canary;
    const char *name, *ns; /* NULL if there is only one Canary */
    const char *phase;     /* NULL = from outside: the block shows no traffic */
    bool mirror;
    bool is_doubted; /* a cluster may end the release differently */
    int weight;
};

void timeline_begin(struct timeline *t, const struct timeline_title *title);
/* Start a line of this block. Add its text, without a newline, to the buffer that is returned. */
struct strbuf *timeline_line(struct timeline *t, const struct timeline_block *b);
void timeline_block_end(struct timeline *t, const struct timeline_block *b);
/* Print the pending count of repeated blocks and an empty line, and release the buffers. */
void timeline_end(struct timeline *t);
/*
 * Print the start of a Canary's summary line, such as `✗ test/podinfo: Failed at 9m`. If `deleted`
 * is set, that word replaces the phase. A doubted verdict gets the mark `?`.
 */
void timeline_verdict(const struct timeline *t, const struct timeline_block *end, bool deleted);
/* Change the colour of what follows in `out`, if the timeline has colours. */
void timeline_ink(const struct timeline *t, struct strbuf *out, enum ink which);

#endif
