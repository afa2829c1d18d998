#include "tools/diff/diff_rows.h"

#include "tools/whatif/lost_hours.h"
#include "tools/whatif/usual.h"

bool row_has_changed(const struct whatif_result *a, const struct whatif_result *b)
{
    return a->rollback_high < b->rollback_low || b->rollback_high < a->rollback_low;
}

double row_errors(const struct side *s, size_t cell)
{
    return s->setup.grid.errors[cell % s->setup.grid.error_count];
}

double row_rps(const struct side *s, size_t cell)
{
    return s->setup.grid.rps[cell / s->setup.grid.error_count];
}

bool row_is_at_night(const struct side *s, size_t cell)
{
    return s->has_night_rows && cell >= s->setup.grid.error_count;
}

bool row_is_usual(const struct side *s, size_t cell)
{
    return s->has_usual_row && cell % s->setup.grid.error_count == 0;
}

bool row_is_bad(const struct side *a, const struct side *b, size_t cell)
{
    const struct whatif_grid *g = &a->setup.grid;
    bool is_healthiest = g->error_count > 1;

    if (row_is_usual(b, cell))
        return false;
    for (size_t i = 0; i < g->error_count; i++)
        is_healthiest = is_healthiest && row_errors(a, cell) <= g->errors[i];
    return a->results[cell].bad || (b->results[cell].bad && !is_healthiest);
}

const char *row_release_name(const struct side *a, const struct side *b, size_t cell)
{
    if (row_is_bad(a, b, cell))
        return "bad";
    if (row_errors(b, cell) < DIFF_BAD_ERRORS)
        return "healthy";
    return row_is_usual(b, cell) ? "usual" : "tolerated";
}

unsigned row_assumptions(const struct side *s, size_t cell)
{
    return cell % s->setup.grid.error_count == 0 ? s->assumptions : s->assumptions & ASSUMES_RATE;
}

void row_say_traffic(struct strbuf *out, const struct side *s, size_t cell)
{
    if (s->week) {
        strbuf_adds(out, "in ");
        lost_hours_name_period(out, s->week);
    } else {
        strbuf_addf(out, "at %g req/s", row_rps(s, cell));
    }
}

const struct side *diff_old_side(const struct diff_pair *p)
{
    return p->is_new ? &p->b : &p->a;
}
