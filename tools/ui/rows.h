/*
 * tools/ui/rows.h — the rows of the table as text, each computed once for all pages and until
 * its Canary or one of its Events changes.
 */
#ifndef COALMINE_UI_ROWS_H
#define COALMINE_UI_ROWS_H

#include <stddef.h>
#include <stdint.h>

#include "adapters/base/strbuf.h"

struct row_text {
    char *ns, *name;
    struct strbuf json;
    int64_t until_ms; /* by mono_ms: what comes next depends on the time */
};
struct ui_rows {
    struct row_text *items; /* by namespace, then name */
    size_t count, cap;
    uint64_t computed; /* since the start */
};

/* Return a Canary's cached row, or NULL if there is none or it has expired. */
const struct strbuf *rows_find(const struct ui_rows *r, const char *ns, const char *name,
                               int64_t now_ms);
/*
 * Cache `json` as a Canary's row until `until_ms`, and release `json`. Returns the cached text, or
 * NULL when memory is out.
 */
const struct strbuf *rows_cache_put(struct ui_rows *r, const char *ns, const char *name,
                                    struct strbuf *json, int64_t until_ms);
/* Drop the cached row of a Canary that has changed or is gone. */
void rows_forget(struct ui_rows *r, const char *ns, const char *name, size_t name_len);
void rows_release(struct ui_rows *r);

#endif
