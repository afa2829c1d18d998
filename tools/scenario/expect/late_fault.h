/* tools/scenario/expect/late_fault.h — how much the checks of a release saw of a fault with an `onset`. */
#ifndef COALMINE_SCENARIO_LATE_FAULT_H
#define COALMINE_SCENARIO_LATE_FAULT_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

struct late_fault {
    const struct version_model *version;
    bool is_seen;                    /* it began before a check */
    int32_t top_share;               /* the most traffic at a check, in percent */
    ms_t last_check_ms, last_age_ms; /* in scenario time, and since the version started */
    ms_t missing_ms;                 /* from the last check's data to the fault's time */
};

/*
 * Find how much a release's checks, up to the row `last`, saw of a fault that begins late (the
 * version's `onset`). Returns false if there is no check, or no onset that makes things worse.
 */
bool late_fault_find(const struct record *record, const struct row *last,
                     const struct traffic_model *model, struct late_fault *ret_fault);
static inline bool late_fault_lacks_weight(const struct late_fault *f)
{
    return f->top_share < f->version->onset_weight;
}
/* Check whether a Canary can have a bake time, which is the usual cure for a late fault. */
static inline bool late_fault_may_bake(const struct spec *spec)
{
    return spec_has_routes(spec) && spec_strategy(spec) != STRATEGY_AB && !spec->is_worker &&
           !spec->in_place;
}
/* Say why no check saw the fault: "the fault begins at 7m, but the last check was at 4m". */
void late_fault_say(struct strbuf *out, const struct late_fault *f);

#endif
