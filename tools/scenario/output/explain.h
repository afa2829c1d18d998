/* tools/scenario/output/explain.h — a forecast as text, Markdown or JSON. */
#ifndef COALMINE_SCENARIO_EXPLAIN_H
#define COALMINE_SCENARIO_EXPLAIN_H

#include <stdio.h>

#include "adapters/base/strbuf.h"
#include "sim/forecast.h"

/* The line that names the Canary, its strategy and its target. */
void explain_title(struct strbuf *out, const struct spec *spec);
/* Append a line on how long a healthy release takes at least. */
void explain_healthy(struct strbuf *out, const struct spec *spec, const struct forecast *f);
/* Append a line on how soon a bad release is rolled back. */
void explain_bad(struct strbuf *out, const struct spec *spec, const struct forecast *f);
/* What the Canary is: one paragraph. */
void explain_head(struct strbuf *out, const struct spec *spec);
/* The ladder, the times, releases that turn bad, and the webhooks. */
void explain_text(struct strbuf *out, const struct spec *spec, const struct forecast *f,
                  bool color);
/* The ladder, the times and releases that turn bad, as lists and tables for a comment under a
 * change. */
void explain_markdown(struct strbuf *out, const struct spec *spec, const struct forecast *f);
/* What the n-th tick does: "2 metrics, gate release". */
void explain_tick(struct strbuf *out, const struct forecast *f, size_t n);
/* The same facts as one JSON object, without a newline. */
void explain_json(struct strbuf *out, const struct spec *spec, const struct forecast *f);

/* When a release may start, for a spec with windows: as lines, and as a member with its comma. */
void explain_window(struct strbuf *out, const struct spec *spec);
void explain_window_json(struct strbuf *out, const struct spec *spec);
/* Append the lines on how long the built-in metrics can wait for requests, if they can. */
void explain_request_waits(struct strbuf *out, const struct spec *spec);
/* How much later than usual the last check can pass, if no check has failed. */
[[nodiscard]] ms_t explain_last_check_wait_ms(const struct spec *spec);

#endif
