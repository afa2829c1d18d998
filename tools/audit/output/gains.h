/*
 * tools/audit/output/gains.h — what Deployments without a Canary would gain from the one that
 * `init` writes. These texts are for a reader who knows neither Coalmine nor its budget.
 */
#ifndef COALMINE_AUDIT_GAINS_H
#define COALMINE_AUDIT_GAINS_H

#include "tools/audit/audit.h"

/*
 * Add a service's failed requests with and without a Canary to the totals, if a Canary would help
 * it. A service with less than a day of data is counted in t->too_short either way.
 */
void gains_count(struct gain_totals *t, const struct history *h, const struct backtest *b);
/*
 * Write the table cells that show what a service would gain from a Canary, and at what cost.
 * `texts` is indexed by enum result_text.
 */
void gains_describe(struct strbuf *texts, const struct history *h, const struct backtest *b,
                    const struct lost_errors *lost);

/* Append one sentence that sums up what the services would gain from a Canary. */
void gains_add_headline(struct strbuf *out, const struct audit *a);
/* Append the legend, which explains the columns and their assumptions. */
void gains_add_legend(struct strbuf *out, const struct audit *a);

/*
 * Call `visit` for each reason why Deployments could not be analysed, the commonest first. `names`
 * lists the first few of these Deployments.
 */
typedef void gains_on_lack(void *ctx, size_t count, const char *reason, const char *names);
void gains_each_lack(const struct audit *a, gains_on_lack *visit, void *ctx);

#endif
