/* tests/sequences/table.h — what the tables of sequences and of disturbances have in common. */
#ifndef COALMINE_TEST_TABLE_H
#define COALMINE_TEST_TABLE_H

#include "tests/support/traffic_log.h"

enum { KEY_SIZE = 128 };

enum mode { MODE_ROUTER, MODE_PODS, MODE_IN_PLACE, MODES };
extern const char *const mode_names[MODES];
/* The Canary's annotations for each mode, as the first entries of a YAML map. */
extern const char *const mode_annotations[MODES];

/* Which rows the command line asks for, and in which form. */
struct selection {
    enum { PRINT_ROW, PRINT_RUNS, PRINT_LIFE, PRINT_SCENARIO } output;
    unsigned long part, part_count;
    char **patterns; /* ends with NULL */
};

struct row_counts {
    int rows, faults;
};

bool selection_matches(const struct selection *s, const char *key);
bool selection_has_part_of(const struct selection *s, const char *key);

/* Is this one of the words of the list, which blanks separate? */
bool has_word(const char *list, const char *word);
/*
 * When do failed checks next begin a rollback? The phase changes only once its pods have drained.
 */
ms_t rollback_begins_ms(const struct traffic_log *log, ms_t after_ms);
/* Returns 0 for MS_NEVER. */
int seconds_after(ms_t at_ms, int offset_s);

#endif
