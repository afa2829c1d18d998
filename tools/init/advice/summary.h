/* tools/init/advice/summary.h — the parts of a Canary's summary that the table of several uses. */
#ifndef COALMINE_INIT_SUMMARY_H
#define COALMINE_INIT_SUMMARY_H

#include "tools/init/app.h"

/* The column in which the text of a summary's row begins, after its label. */
constexpr size_t SUMMARY_INDENT = 14;

/* Name the Canary's mode in the words of docs/start/choose.md. */
const char *summary_mode(const struct app *app);
/* Append the new version's share at each step, as in "20%, 25% and 50%". */
void summary_add_shares(const struct app *app, struct strbuf *out);
/* Append a few words on the smallest faults that the Canary stops. */
void analysis_add_stops(const struct app *app, struct strbuf *out);
/* Append the summary's rows without the steps, the bounds and the figures that the table has. */
void summary_add_caveats(const struct app *app, struct strbuf *out);
/* The same for the rows about the analysis. */
void analysis_add_caveats(const struct app *app, struct strbuf *out);

#endif
