/* tools/audit/refit.h — what `coalmine init` would find today for a Canary that exists. */
#ifndef COALMINE_AUDIT_REFIT_H
#define COALMINE_AUDIT_REFIT_H

#include "tools/audit/past.h"

/* All is 0 if init finds no requests, or cannot write a Canary for this target. */
struct refit {
    /* Selectors, as templates, of the series that have counted requests in the last hour. */
    const char *counter, *duration;
    double percentile_max_ms, mean_max_ms;
};

/* Ask the past's server. Texts are in the setup's arena. Returns 0, or -EIO with `*reterr`. */
int refit_ask(const struct past *p, const struct whatif_setup *s, struct refit *ret_refit,
              const char **reterr);

#endif
