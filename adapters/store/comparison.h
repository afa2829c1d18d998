/* adapters/store/comparison.h — the table of `simulate --set`, beside the runs that it compares. */
#ifndef COALMINE_STORE_COMPARISON_H
#define COALMINE_STORE_COMPARISON_H

#include "adapters/store/store.h"

struct compared_run {
    int64_t run; /* 0 if the result is not known */
    const char *setting, *scenario;
    const char *expect; /* such as "met", or NULL */
    ms_t ends_ms;
    int max_weight;
    const char *result;
};

/* Return the number of the run that was stored last. */
int64_t store_last_run(const struct store *s);
void store_put_compared_run(struct store *s, const struct compared_run *r);
/* Store the closing lines of the table, after its runs. */
void store_put_comparison(struct store *s, const char *conclusion, const char *notes);

#endif
