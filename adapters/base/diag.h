/*
 * adapters/base/diag.h — what a user did wrong, where, and the way out. All of it, not only the
 * first.
 */
#ifndef COALMINE_BASE_DIAG_H
#define COALMINE_BASE_DIAG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "adapters/base/arena.h"

enum severity { SEVERITY_ERROR, SEVERITY_WARNING, SEVERITY_INFO };

/* The hints that other code treats differently. */
enum hint_kind { HINT_OTHER, HINT_REMOVE_QUOTES, HINT_USE_COPY_MODE };

struct diag {
    const char *id; /* stable, such as "CM102"; NULL = a plain reading error */
    enum severity severity;
    const char *file;   /* as the user typed it; "-" is standard input */
    uint32_t line, col; /* from 1, col in characters; 0 = unknown */
    uint32_t end_col;   /* one past the culprit on the same line, or 0 */
    const char *path;   /* ".spec.steps[2].weight", or NULL */
    const char *what;   /* "120 is more than 100": no capital, no full stop */
    const char *hint;   /* what to do about it, or NULL */
    enum hint_kind hint_kind;
};

/* Findings in the order they were made; the texts live in `arena`. */
struct diags {
    struct arena *arena;
    struct diag *items;
    size_t count, cap;
    size_t errors, warnings;
    size_t dropped; /* findings past DIAGS_MAX, counted only */
};
#define DIAGS_MAX 10000u

void diags_init(struct diags *d, struct arena *arena);
/* Frees the list, not the arena. */
void diags_release(struct diags *d);
/* Append a copy; `what` and `hint` must live as long as the arena (arena_printf). */
void diags_add(struct diags *d, const struct diag *item);
/* Give the findings from index `first` on this kind of hint. */
void diags_mark_hints(struct diags *d, size_t first, enum hint_kind kind);
/* Sort by file (in order of first mention), line, col, then order of finding. */
void diags_sort(struct diags *d);

/*
 * One finding as text, `file:line:col: error: path: what`, then the source line with a caret when
 * `source` (the whole file's bytes) is given, then `hint: …`. `color`: ANSI colours.
 */
void diag_print(FILE *out, const struct diag *d, const char *source, size_t source_len, bool color);

/*
 * The name in `names` (NULL-terminated) nearest to `word` by edit distance (with transpositions),
 * or NULL when none is near enough to be worth a guess (distance > 1 + length / 3).
 */
const char *nearest_name(const char *word, size_t word_len, const char *const *names);

/*
 * Edits that make one text into the other: insert, delete, replace, swap neighbours. If they are
 * more than `most`, the result is some number above `most`.
 */
size_t name_distance(const char *a, size_t a_len, const char *b, size_t b_len, size_t most);
#define NAME_DISTANCE_MAX 63u /* longer texts are compared up to here */

#endif
