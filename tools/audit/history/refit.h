/* tools/audit/history/refit.h — what `coalmine init` would find today for a Canary that exists. */
#ifndef COALMINE_AUDIT_REFIT_H
#define COALMINE_AUDIT_REFIT_H

#include "tools/audit/history/past.h"

/*
 * The series and latency bounds that `init` would choose today. All fields are 0 if it finds no
 * requests, or cannot write a Canary for this target.
 */
struct audit_refit {
    /* Selectors, as templates, of the series that have counted requests in the last hour. */
    const char *counter, *duration;
    double percentile_max_ms, mean_max_ms;
};

/*
 * Query the metric server for the series and bounds that `init` would choose today. Texts are in
 * the setup's arena. Returns 0, or -EIO with `*reterr`.
 */
int refit_ask(const struct past *p, const struct whatif_setup *s, struct audit_refit *ret_refit,
              const char **reterr);

#endif
