/* tools/compare/diff_losses.h — what a Canary could do before a change, and can do no longer. */
#ifndef COALMINE_COMPARE_DIFF_LOSSES_H
#define COALMINE_COMPARE_DIFF_LOSSES_H

#include "tools/whatif/args.h"

struct losses {
    struct strbuf lines; /* a sentence each */
    size_t count;
};

/*
 * Find the metrics that went blind, the new mistakes, and the faults that only the old policy
 * catches. Without `has_figures`, nothing is played. Returns 0 or an error of whatif_run.
 */
int losses_find(struct losses *l, const struct whatif_setup *before,
                const struct whatif_setup *after, bool has_figures);
void losses_write(struct strbuf *out, const struct losses *l, bool markdown);
/* `,"losses":[…]` */
void losses_write_json(struct strbuf *out, const struct losses *l);

#endif
