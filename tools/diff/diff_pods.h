/*
 * tools/diff/diff_pods.h — how `diff` treats a change of the number of pods, which is no change
 * of policy.
 */
#ifndef COALMINE_COMPARE_DIFF_PODS_H
#define COALMINE_COMPARE_DIFF_PODS_H

#include <stdbool.h>
#include <stdint.h>

struct diff_pair;

/* What diff_share_pods() has done. All is zero if each side keeps its own number. */
struct pod_change {
    bool is_shared;          /* the old side has the new side's number */
    int32_t before, after;   /* the number in each side's files, or 0 if they do not tell */
    const char *larger_step; /* describes a step that fewer pods have enlarged, or NULL */
    const char *old_sweep;   /* JSON, at the old side's own number; see diff_return_pods() */
};

/*
 * Give the old side the new side's number of pods, before either is simulated. That number decides
 * how shares are rounded, and how many errors rate() misses, and neither may count against the new
 * policy. Each side keeps its number if an edit of the Canary enlarges a step beside fewer pods.
 */
void diff_share_pods(struct diff_pair *p);
/*
 * Give the old Canary its own annotation back, after the comparison and before scenarios run. JSON
 * has the figures that `sweep` prints, so `for_json` also simulates the old side with its own pods.
 * Returns 0 or an error of whatif_run.
 */
int diff_return_pods(struct diff_pair *p, bool for_json);
/* Check whether the files of the two sides differ in coalmine.dev/replicas. */
bool diff_edits_replicas_annotation(const struct diff_pair *p);
/* Describe the first step whose share of the traffic has grown, or return NULL. */
const char *diff_find_larger_step(const struct diff_pair *p);
/*
 * Describe new `replicas` of the Deployment that coalmine.dev/replicas overrides. Returns NULL if
 * there are none, or if the annotation is edited too.
 */
const char *diff_find_overridden_replicas(const struct diff_pair *p);

#endif
