/* tools/whatif/set_options.h — reads the options --set of `simulate`, `sweep` and `tune`. */
#ifndef COALMINE_WHATIF_SET_OPTIONS_H
#define COALMINE_WHATIF_SET_OPTIONS_H

#include "tools/args/args.h"
#include "tools/whatif/whatif.h"

struct set_rules {
    size_t combinations_max;
    bool refuses_repeats; /* otherwise the last option with a path counts, after a warning */
};

/*
 * Add an axis to `g` for each --set. Returns 0 or EXIT_USAGE. The caller releases the axes in both
 * cases.
 */
int set_options_read(struct whatif_grid *g, struct arena *arena, const struct args *args,
                     struct set_rules rules);

#endif
