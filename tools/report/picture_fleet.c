/* The weights of all Canaries of a run, on one time axis. */
#include "adapters/base/strbuf.h"
#include "adapters/store/sql.h"
#include "tools/report/drawing.h"
#include "tools/report/share.h"

#include <errno.h>
#include <string.h>

#include "reports/fleet.gp.h"

#define ROWS_MAX 100
#define TOP 60
#define ROW_HEIGHT 130
#define TITLE_CHAR_WIDTH 13

static void add_weights(struct drawing *d, struct strbuf *data, double end_s, int *highest)
{
    sqlite3_stmt *st = drawing_query(d, "SELECT from_s, canary_weight FROM weights WHERE run = ?1 "
                                        "AND canary = ?2 ORDER BY from_s, to_s");
    int weight = 0;

    strbuf_adds(data, "# seconds canary\n0 0\n");
    while (drawing_next(d, st)) {
        weight = share_percent(d, sqlite3_column_int(st, 1), sqlite3_column_double(st, 0));
        *highest = weight > *highest ? weight : *highest;
        drawing_add_column(data, st, 0);
        strbuf_addf(data, " %d\n", weight);
    }
    strbuf_add_float(data, end_s);
    strbuf_addf(data, " %d\n\n\n", weight);
    sqlite3_finalize(st);
}

static int add_rows(struct drawing *d, double end_s)
{
    struct strbuf *data = drawing_file(d, "weights.dat"),
                  *promoted = drawing_file(d, "promoted.dat");
    sqlite3_stmt *st =
        drawing_query(d, "SELECT canary, namespace || '/' || name, (SELECT result FROM rollouts r "
                         "WHERE r.run = ?1 AND r.canary = c.canary ORDER BY rollout DESC LIMIT 1) "
                         "FROM canaries c WHERE run = ?1 ORDER BY canary");
    int rows = 0, highest = 1;

    strbuf_addf(&d->script, "array name[%d]\narray verdict[%d]\narray color[%d]\n", ROWS_MAX,
                ROWS_MAX, ROWS_MAX);
    while (drawing_next(d, st) && ++rows <= ROWS_MAX) {
        const char *result = sql_column_text(st, 2);

        strbuf_addf(&d->script, "name[%d] = ", rows);
        drawing_add_quoted(&d->script, sql_column_text(st, 1));
        strbuf_addf(&d->script, "\nverdict[%d] = ", rows);
        drawing_add_quoted(&d->script, result);
        strbuf_addf(&d->script, "\ncolor[%d] = '%s'\n", rows,
                    strcmp(result, "failed") == 0 ? "#cf222e" : "#00795a");
        d->keys[1] = sqlite3_column_int64(st, 0);
        add_weights(d, data, end_s, &highest);
        drawing_add_promotions(d, promoted, end_s, end_s * PROMOTED_LABEL_WIDTH / d->style.width);
        strbuf_adds(promoted, "\n\n");
    }
    sqlite3_finalize(st);
    drawing_add_number_variable(&d->script, "y1", highest);
    if (rows > ROWS_MAX)
        drawing_fail(d, -ENOENT, "this picture has room for %d Canaries", ROWS_MAX);
    return rows;
}

int picture_fleet(sqlite3 *db, int64_t run, const struct picture_style *style,
                  struct picture *ret_picture, char *reterr, size_t reterr_size)
{
    struct drawing d;
    sqlite3_stmt *st;
    double end_s = 60;
    int rows;

    drawing_begin(&d, db, ret_picture, style, reterr, reterr_size);
    d.keys[0] = run;
    d.style.width = style->width ? style->width : PICTURE_WIDTH_SWEEP;
    st = drawing_query(
        &d, "SELECT coalesce(title, name), max(60, ifnull(end_ms - epoch_ms, 0) / 1000.0) "
            "FROM runs WHERE run = ?1");
    if (drawing_next(&d, st)) {
        strbuf_adds(&d.script, "title = ");
        drawing_add_quoted_cut(&d.script, sql_column_text(st, 0), d.style.width / TITLE_CHAR_WIDTH);
        strbuf_addc(&d.script, '\n');
        end_s = sqlite3_column_double(st, 1);
    }
    sqlite3_finalize(st);
    drawing_add_number_variable(&d.script, "x1", end_s);
    rows = add_rows(&d, end_s);
    drawing_add_time_marks(&d.script, 0, end_s, d.style.width / 120);
    strbuf_addf(&d.script, "rows = %d\ntop = %d\nrow_height = %d\n", rows, TOP, ROW_HEIGHT);
    return drawing_end(&d, TOP + rows * ROW_HEIGHT + 50, fleet_gp);
}
