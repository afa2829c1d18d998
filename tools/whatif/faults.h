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
 * Simulate many releases with the fault `f`. `setting` and `rate` are indexes of a combination of
 * Canary settings and of a request rate in the plan's grid. Returns 0 or -Exxx.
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
 * Simulate many releases without a fault, as a control, at the grid's request rate number `rate`. A
 * policy that stops them catches every fault for the wrong reason. Returns 0 or -Exxx.
 */
int control_play(const struct whatif_plan *plan, size_t rate, struct whatif_result *ret_result);
static inline bool control_is_promoted(const struct whatif_result *r)
{
    return 2 * r->promoted > r->runs;
}

/*
 * Simulate the faults in `among` (bit n for faults[n]), and set in *ret_missed those that the
 * policy does not catch. Clear cases take few runs. With `first_only`, stop at the first missed
 * fault. Returns 0 or -Exxx.
 */
int faults_missed(const struct whatif_plan *plan, size_t setting, size_t rate, unsigned among,
                  bool first_only, unsigned *ret_missed);
/* Append the names of the faults in `set`, such as "late-errors and slow-3x". */
void faults_add_names(struct strbuf *out, unsigned set);
/*
 * Set *ret_needs if the fault would get through without the metrics whose queries mix the old and
 * the new version. The simulation then cannot tell whether a real cluster catches the fault.
 * Returns 0 or -Exxx.
 */
int fault_needs_mixed_metric(const struct whatif_plan *plan, const struct healthy_service *h,
                             const struct fault *f, double miss, bool *ret_needs);

#endif
