/* tools/init/policy/analysis.h — steps, judges and bounds that fit the traffic, and their price. */
#ifndef COALMINE_INIT_ANALYSIS_H
#define COALMINE_INIT_ANALYSIS_H

#include "adapters/base/strbuf.h"
#include "engine/units.h"

struct analysis;
struct app;

/* Set app->analysis, and the bound of request-duration, once the metrics are known. */
void analysis_choose(struct app *app);
/* Append the words of coalmine.dev/judge for `gather`, if any, each after a blank. */
void analysis_add_gather(const struct analysis *a, struct strbuf *out);
/* Return the start of a summary's row. A first Canary's labels have a capital, as in `status`. */
const char *summary_label(const struct app *app, const char *label);
/* Append the rows on how long a release of a first Canary takes. */
void analysis_add_durations(const struct app *app, struct strbuf *out);
/* Append the rows on what the metrics stop and miss, and on the data behind their bounds. */
void analysis_add_first_summary(const struct app *app, struct strbuf *out);
void analysis_add_refit_summary(const struct app *app, struct strbuf *out);

#endif
