#include "tools/report/assumed.h"

sqlite3_stmt *assumed_query(struct drawing *d, const char *sql)
{
    struct strbuf whole = STRBUF_INIT;
    sqlite3_stmt *st;

    strbuf_addf(&whole,
                "WITH assumed AS (SELECT json_extract(value, '$.metric') FROM runs, json_each(%s) "
                "WHERE run = ?1 AND json_extract(value, '$.canary') = ?2) %s",
                drawing_has_column(d, "runs", "assumed") ? "runs.assumed" : "NULL", sql);
    st = drawing_query(d, strbuf_str(&whole));
    strbuf_release(&whole);
    return st;
}
