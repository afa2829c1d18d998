/*
 * tools/diff/diff_inputs.h — the files of `coalmine diff`: its two sides, the objects that both
 * share, and the scenarios.
 */
#ifndef COALMINE_COMPARE_DIFF_INPUTS_H
#define COALMINE_COMPARE_DIFF_INPUTS_H

#include "tools/diff/diff_findings.h"
#include "tools/diff/diff_scrapes.h"
#include "tools/files/manifests.h"

enum diff_side { DIFF_BEFORE, DIFF_AFTER, DIFF_SIDES };

struct diff_file {
    const char *path;
    bool is_argument; /* otherwise it comes from --scenarios */
    struct diff_file *next;
};

/* The input files of `diff`. Initialize it with {.args, .arena}. It need not be freed. */
struct diff_inputs {
    const struct args *args;
    struct arena *arena;
    const char *const *exclude;            /* of .coalmine.yaml; ends with NULL */
    struct diff_file *scenarios;           /* files, folders and globs */
    struct diff_file *shared;              /* files of objects, such as a MetricSeries */
    struct named_paths *paths[DIFF_SIDES]; /* in which a scenario's "-" means that side */
    struct overlays *overlays[DIFF_SIDES]; /* NULL = that side has no kustomization */
    struct side_findings findings[DIFF_SIDES];
    struct side_scrapes scrapes[DIFF_SIDES];
};

/*
 * Sort the files of --scenarios, and of the extra arguments in `diff BEFORE AFTER ...`, into
 * in->scenarios and in->shared. Returns 0 or an exit code.
 */
int diff_inputs_find(struct diff_inputs *in);
/*
 * Read the old or the new manifests, together with the files of in->shared, into `ret`. Of the
 * callbacks in `want`, only on_left_out may use want.ctx. The findings of `check` go to
 * in->findings.
 */
void diff_inputs_read(struct diff_inputs *in, enum diff_side side, struct manifests_want want,
                      struct manifests *ret);

#endif
