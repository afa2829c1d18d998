/*
 * adapters/base/pattern_steps.h — a compiled expression: Thompson's automaton as a list of steps.
 *
 * re2_syntax.c writes the steps while it reads the text, and pattern.c runs them. A part of the
 * expression is a run of steps that ends with the last one written, and is named by its first.
 * The functions that write do nothing if the pattern is NULL or has a problem.
 */
#ifndef COALMINE_BASE_PATTERN_STEPS_H
#define COALMINE_BASE_PATTERN_STEPS_H

#include <stdint.h>

#include "adapters/base/pattern.h"

enum { RUNE_MAX = 0x10ffff, UNBOUNDED = -1, NO_STEP = -1 };

enum step_kind {
    STEP_RUNE, /* takes one character that is in its ranges */
    STEP_FORK, /* goes on both with the next step and with the one that is `distance` away */
    STEP_JUMP,
    STEP_BEGIN, /* this one and the rest take nothing, and hold only at such a place */
    STEP_END,
    STEP_WORD_EDGE,
    STEP_NO_WORD_EDGE,
};

struct pattern_step {
    uint8_t kind;
    bool is_negated, ignores_case;
    int32_t distance; /* relative, so that a part can be moved and copied */
    int32_t first_range, range_count;
};

struct rune_range {
    int32_t low, high;
};

struct pattern {
    struct pattern_step *steps;
    struct rune_range *ranges;
    int32_t step_count, step_room, range_count, range_room;
    int32_t loose_ranges; /* the last ones, which belong to no step yet */
    uint32_t copies;
    const char *problem;
};

/* Decode one character of UTF-8, and move past it. */
int pattern_next_rune(const char **at);

/* Return the index that the next step appended to the compiled pattern will get. */
int32_t pattern_here(const struct pattern *p);
void pattern_refuse(struct pattern *p, const char *problem);
void pattern_add_range(struct pattern *p, int low, int high);
/*
 * Append an instruction to the compiled pattern. A STEP_RUNE, which matches one character, gets the
 * character ranges that were added since the previous instruction.
 */
void pattern_add_step(struct pattern *p, struct pattern_step step);
void pattern_repeat(struct pattern *p, int32_t part, int least, int most);
/*
 * At a `|`, turn the steps that begin at index `part` into one alternative, and return the index of
 * the jump that leaves it. `exits` is NO_STEP for the first alternative, and then the result of the
 * previous call. After the last alternative, pass that result to pattern_end_choices().
 */
int32_t pattern_add_choice(struct pattern *p, int32_t part, int32_t exits);
void pattern_end_choices(struct pattern *p, int32_t exits);

#endif
