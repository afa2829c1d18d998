/*
 * tools/audit/history/stale.h — has the service changed under its Canary? Releases are simulated
 * only where there is data, and the budget counts only errors. So the figures show neither a series
 * that has ended nor a latency bound that has become blind.
 */
#ifndef COALMINE_AUDIT_STALE_H
#define COALMINE_AUDIT_STALE_H

#include "tools/audit/history/latency_bounds.h"
#include "tools/audit/history/past.h"

#define STALE_SERIES_MAX 3 /* the counter, the histogram and its sum */

struct staleness {
    struct stale_finding {
        enum { STALE_REPLACED, STALE_ENDED, STALE_LOOSE } kind;
        const char *brief, *text; /* for the table, and as sentences */
        const char *series;       /* its name, or NULL */
        ms_t last_seen_ms;        /* 0 = not in the audited period */
    } items[STALE_SERIES_MAX + 1];
    size_t count;
    bool init_helps;
    struct latency_bounds loose; /* empty unless they are; that alone is not stale */
    const char *loose_text;      /* the sentences on loose bounds that are not stale; or NULL */
};

/*
 * Record in `survey` which of the Canary's series have ended in the fetched history `h`. If any
 * has, or the latency bounds are loose, also record what `coalmine init` would choose today. `h` is
 * NULL if the server lacks the series. Returns 0, or -EIO with `*reterr`.
 */
int stale_survey(const struct past *p, const struct whatif_setup *s,
                 const struct primary_series *series, const struct history *h, cJSON *survey,
                 const char **reterr);
/*
 * Find the Canary's series that had ended at the last fetch, and latency bounds that are too loose
 * for the history. If the pods now count requests in another series, also record a mistake of the
 * metric in `s`. Call this after past_load().
 */
struct staleness stale_find(struct past *p, struct whatif_setup *s,
                            const struct primary_series *series);
/*
 * Append a line for each series that has ended, and for loose latency bounds. Skip a series that
 * another has replaced, because it is reported as a mistake of its metric.
 */
void stale_add_lines(struct strbuf *out, const struct staleness *stale);
/* Append the JSON members `stale` and `looseLatency`, each after a comma. */
void stale_add_json(struct strbuf *out, const struct staleness *stale);

#endif
