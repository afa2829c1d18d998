/*
 * tools/check/filled.h — a query template as the operator's renderer fills it in. What the files do
 * not tell gets a stand-in.
 */
#ifndef COALMINE_CHECK_FILLED_H
#define COALMINE_CHECK_FILLED_H

#include "adapters/metrics/template/template.h"
#include "adapters/yaml/node.h"

enum fill_style {
    FILL_MARKS,  /* names are runs of "x", which rules recognise, unless the template branches */
    FILL_TRACED, /* the same, with `origins` */
    FILL_VENDOR, /* as FILL_TRACED, with QUERY_TAGS_UNKNOWN in place of "x" */
    FILL_NAMES,  /* names are real, and an unknown variable is "canary", because it may be that */
    FILL_LONGEST /* names are real, and stand-ins are as long as a name can be; no text is kept */
};

struct filled {
    const char *text;        /* NULL = the template fails, or its result is very long */
    const uint32_t *origins; /* the offset in the template of each byte, and of the end */
    size_t len;
    bool is_known;               /* no stand-in decides about the syntax of `text` ... */
    bool has_guess;              /* ... except one for a window or a quantile */
    const char *missing;         /* a variable without which it fails; it got a stand-in */
    struct template_error error; /* `what` is NULL unless it fails */
};

/*
 * Render `query` with the names and variables of a Canary's metric. `canary` is NULL for a template
 * alone, and each name in it may be unknown (NULL). The result lives in `arena`.
 */
struct filled query_fill(struct arena *arena, const char *query, const struct metric_model *canary,
                         enum fill_style style);
/* Return a metric's interval for its model, or NULL unless it is a duration. */
const char *query_window_of(const struct node *metric);
/* Check whether a template has this function or variable. If it is broken, its text is searched. */
bool query_has_word(const char *query, enum template_word kind, const char *name);

#endif
