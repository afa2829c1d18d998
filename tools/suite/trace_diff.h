/* tools/suite/trace_diff.h — compares a stored golden trace with the trace of a run. */
#ifndef COALMINE_TOOLS_SUITE_TRACE_DIFF_H
#define COALMINE_TOOLS_SUITE_TRACE_DIFF_H

#include "adapters/base/strbuf.h"

struct trace {
    struct strbuf lines;
    struct strbuf reworded; /* see wording_add_trace_pairs */
};

/*
 * Adds the lines that differ to `out`, and nothing if the traces agree. The encoding, the line
 * endings and an earlier wording make no difference. Returns false when memory is out.
 */
bool trace_diff(struct strbuf *out, const char *stored, size_t len, const struct trace *actual);

#endif
