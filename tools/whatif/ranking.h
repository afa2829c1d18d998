/*
 * tools/whatif/ranking.h — the settings of a sweep by their accuracy, and the answer that follows
 * from them. The view sweep_ranking has the same order.
 */
#ifndef COALMINE_WHATIF_RANKING_H
#define COALMINE_WHATIF_RANKING_H

#include "tools/whatif/whatif.h"

struct ranked_setting {
    const struct whatif_result *results;
    size_t count;
    double wrong;    /* the sum of its shares of wrong verdicts */
    bool is_written; /* the Canary has this setting */
};

struct ranking {
    struct ranked_setting *settings; /* the caller frees them */
    size_t count;
    bool is_one_sided; /* all releases fall on one side of a swept bound, so nothing is sorted */
};

/* Sort the settings by their wrong verdicts. In a tie, the written one comes first. */
struct ranking ranking_of(const struct whatif_plan *plan, const struct whatif_result *results,
                          size_t count);
/* Return the share of healthy releases that were not promoted, or of bad ones not rolled back. */
double ranking_wrong_share(const struct whatif_result *r);
/* Find the first cell whose --set values leave the Canary as written. SIZE_MAX if there is none. */
size_t ranking_written_cell(const struct whatif_plan *plan);
/* Append the values of a cell as --set takes them, each after a space. */
void ranking_add_setting(struct strbuf *out, const struct whatif_grid *g, size_t cell);
/*
 * Append the most accurate setting and its worst case to `out`. If ordinary scrapes would change
 * its false rollbacks, or lost first errors its catch, append sentences about that to `caveat`.
 */
void ranking_write_answer(struct strbuf *out, struct strbuf *caveat, const struct whatif_plan *plan,
                          const struct whatif_result *results, size_t count);

#endif
