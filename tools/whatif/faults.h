/*
 * tools/whatif/faults.h — twelve ways in which a release can be bad. `mutate` plays them, and
 * advice must not let one through that is caught today.
 */
#ifndef COALMINE_WHATIF_FAULTS_H
#define COALMINE_WHATIF_FAULTS_H

#include "tools/whatif/whatif.h"

#define FAULTS 12
#define FAULT_MISS 0.05 /* a fault is caught if at most this share gets through */

struct fault {
    const char *name, *what;
    bool must; /* a policy that promotes it guards nothing */
    double errors, slowdown;
    void (*change)(struct whatif_model *m); /* what else is wrong, or NULL */
};
extern const struct fault faults[FAULTS];

/*
 * Return the index of the fault with this name; or -1, with the nearest name or NULL in *ret_near.
 */
int fault_find(const char *name, const char **ret_near);
/*
 * Simulate fault `f` under one setting of the plan's grid, at one of its rates. Returns the result
 * of whatif_run_cell.
 */
int fault_play(const struct whatif_plan *plan, size_t setting, size_t rate, const struct fault *f,
               struct whatif_result *ret_result);
/*
 * Did at most the share `miss` of the releases get through? A release that never ends counts too,
 * because it keeps its traffic, which is the worst outcome.
 */
static inline bool fault_is_caught(const struct whatif_result *r, double miss)
{
    return (double)(r->promoted + r->unfinished) <= miss * (double)r->runs;
}

/*
 * Simulate the control, a release without a fault. A policy that stops it catches every fault for
 * the wrong reason. Returns the result of whatif_run_cell.
 */
int control_play(const struct whatif_plan *plan, size_t rate, struct whatif_result *ret_result);
static inline bool control_is_promoted(const struct whatif_result *r)
{
    return 2 * r->promoted > r->runs;
}

/*
 * Which of the faults `among` (bit n for faults[n]) get through? Clear cases take few runs. With
 * `first_only` it stops at the first. Returns 0 or an error of whatif_run.
 */
int faults_missed(const struct whatif_plan *plan, size_t setting, size_t rate, unsigned among,
                  bool first_only, unsigned *ret_missed);
/* Append the names of the faults in `set`, such as "late-errors and slow-3x". */
void faults_add_names(struct strbuf *out, unsigned set);
/*
 * Set *ret_needs if the fault would get through without the metrics that count both versions. Then
 * nobody knows whether a cluster catches it. Returns 0 or an error of whatif_run_cell.
 */
int fault_needs_mixed_metric(const struct whatif_plan *plan, const struct healthy_service *h,
                             const struct fault *f, double miss, bool *ret_needs);

#endif
