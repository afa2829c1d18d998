#include "tools/report/page_options.h"

#include <string.h>

#include "adapters/store/sql.h"
#include "engine/num.h"

/* Query the names and values of the options. Returns NULL for the file of an older version. */
static sqlite3_stmt *query_options(struct page *p)
{
    if (!drawing_has_column(&p->d, "sweeps", "options"))
        return NULL;
    return drawing_query(&p->d, "SELECT '--' || key, value FROM sweeps, json_each(options) "
                                "WHERE sweep = ?1 AND type = 'text' ORDER BY id");
}

void page_add_options(struct page *p, struct strbuf *out)
{
    sqlite3_stmt *st = query_options(p);

    while (drawing_next(&p->d, st))
        page_fact(out, sql_column_text(st, 0), sql_column_text(st, 1));
    sqlite3_finalize(st);
}

/* Check whether a duration is more than half of the time that the slowest setting takes. */
static bool is_late(struct page *p, const char *duration)
{
    static const char longest[] = "SELECT max(duration_median_s) FROM sweep_cells WHERE sweep = ?1";
    int64_t ns;

    return duration_parse(duration, strlen(duration), &ns, NULL, NULL) == DURATION_OK &&
           (double)ns / 1e9 > drawing_number(&p->d, longest, 0) / 2;
}

void page_advise_on_misses(struct page *p, struct strbuf *out)
{
    sqlite3_stmt *st = query_options(p);
    bool is_explained = false, has_weight = false;

    while (!is_explained && drawing_next(&p->d, st)) {
        const char *name = sql_column_text(st, 0), *value = sql_column_text(st, 1);

        has_weight |= strcmp(name, "--onset-weight") == 0;
        is_explained =
            (strcmp(name, "--onset") == 0 || strcmp(name, "--ramp") == 0) && is_late(p, value);
        if (is_explained)
            strbuf_addf(out,
                        "The fault comes too late for the checks (%s %s): lengthen the "
                        "analysis, or add a bake time.",
                        name, value);
    }
    sqlite3_finalize(st);
    if (is_explained)
        return;
    strbuf_adds(out, has_weight ? "Only checks at or above --onset-weight see the fault, so add "
                                  "steps there. If there are enough, each"
                                : "Each");
    strbuf_adds(out, " check needs more requests: check less often, add a load test, or let a very "
                     "quiet service wait for them with the judge's word gather.");
}
