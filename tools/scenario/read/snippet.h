/* tools/scenario/read/snippet.h — pieces of a scenario that a hint offers, ready to be pasted. */
#ifndef COALMINE_SCENARIO_SNIPPET_H
#define COALMINE_SCENARIO_SNIPPET_H

#include "adapters/base/strbuf.h"
#include "sim/verdict.h"

/* Append a name or a path as YAML that is also valid inside braces and brackets. */
void snippet_text(struct strbuf *out, const char *text);
/* Append a quoted "/regexp/" that finds `words`. A "…" in them stands for any text. */
void snippet_regexp(struct strbuf *out, const char *words);
/* Check whether any value makes the metric fail a release. */
bool snippet_can_fail(const struct metric_spec *m);
/*
 * Append `NAME: VALUE` for the block `metrics`, with WANTED_GOOD or WANTED_BAD. A bad number lies
 * just beyond the bound, so that the test notices a looser bound, which the word `bad` would
 * follow.
 */
void snippet_metric(struct strbuf *out, const struct metric_spec *m, enum wanted_verdict wanted);

#endif
