/*
 * tools/audit/stale.h — has the service changed under its Canary? Releases are simulated only where
 * there is data, and the budget counts only errors. So the figures show neither a series that has
 * ended nor a latency bound that has become blind.
 */
#ifndef COALMINE_AUDIT_STALE_H
#define COALMINE_AUDIT_STALE_H

#include "tools/audit/latency_bounds.h"
#include "tools/audit/past.h"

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
 * After a fetch: add to its survey which series have ended, and what `init` would write. `h` is
 * NULL if the server has no such series. Returns 0, or -EIO with `*reterr`.
 */
int stale_survey(const struct past *p, const struct whatif_setup *s,
                 const struct primary_series *series, const struct history *h, cJSON *survey,
                 const char **reterr);
/*
 * Find ended series and loose latency bounds from the stored survey and the history. Call it after
 * past_load(). A replaced series becomes a flaw of the setup.
 */
struct staleness stale_find(struct past *p, struct whatif_setup *s,
                            const struct primary_series *series);
/* Append a line for each finding, except for replaced series, which are reported as flaws. */
void stale_add_lines(struct strbuf *out, const struct staleness *stale);
/* Append the JSON members `stale` and `looseLatency`, each after a comma. */
void stale_add_json(struct strbuf *out, const struct staleness *stale);

#endif
