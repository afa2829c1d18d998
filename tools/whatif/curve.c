/*
 * The chance of a rollback between the error rates of a grid: as many points as a picture needs for
 * its lines to be true.
 */
#include <assert.h>

#include "sim/stat.h"
#include "tools/whatif/whatif.h"

enum {
    RUNS = 1000,  /* of a point: it is known to within three in a hundred */
    HALVINGS = 10 /* at most, between two error rates */
};
#define STEP_MAX 0.1 /* two neighbours differ by no more, so that a line is off by less */

struct curve {
    struct whatif_plan plan;
    struct whatif_grid grid;
    size_t cell; /* in a grid of one error rate */
    double error;
    struct strbuf out;
    int rc;
};

static double chance(const struct whatif_result *r)
{
    return r->runs > 0 ? (double)r->rolled_back / (double)r->runs : 0;
}

static bool play(struct curve *c, double error, struct whatif_result *ret_result)
{
    c->error = error;
    if (c->rc == 0)
        c->rc = whatif_run_cell(&c->plan, c->cell, ret_result);
    return c->rc == 0;
}

static void add_point(struct curve *c, double error, const struct whatif_result *r)
{
    const double values[] = {error, chance(r), r->rollback_low, r->rollback_high};

    for (int i = 0; i < 4; i++) {
        strbuf_adds(&c->out, i > 0 ? "," : c->out.len > 0 ? ",[" : "[");
        whatif_add_number(&c->out, values[i]);
    }
    strbuf_addf(&c->out, ",%d]", r->bad);
}

/*
 * Add points to the curve by bisection between the error rates `low` and `high`, whose chances of a
 * rollback are `p_low` and `p_high`. The chance grows with the errors, so stop where those two are
 * close. Error rates span powers of ten, so the middle is their geometric mean.
 */
static void halve(struct curve *c, double low, double p_low, double high, double p_high, int depth)
{
    double middle = low > 0 ? stat_sqrt(low * high) : high / 4;
    double step = p_high > p_low ? p_high - p_low : p_low - p_high;
    struct whatif_result r;

    if (step <= STEP_MAX || depth == HALVINGS || !play(c, middle, &r))
        return;
    halve(c, low, p_low, middle, chance(&r), depth + 1);
    add_point(c, middle, &r);
    halve(c, middle, chance(&r), high, p_high, depth + 1);
}

int whatif_add_curve(const struct whatif_plan *plan, size_t cell, double old_errors,
                     struct whatif_result *result)
{
    const struct whatif_grid *g = plan->grid;
    size_t axes[WHATIF_AXES_MAX], rps, error;
    struct curve c = {.plan = *plan, .grid = *g, .out = STRBUF_INIT};
    double from, to = -1;
    struct whatif_result end;

    assert(g->error_count > 0); /* the cell has one */
    whatif_cell_place(g, cell, axes, &rps, &error);
    from = g->errors[error];
    for (size_t i = 0; i < g->error_count; i++)
        if (g->errors[i] > from && (to < 0 || g->errors[i] < to))
            to = g->errors[i];
    if (to < 0)
        return 0; /* the highest one */
    c.cell = cell / g->error_count;
    c.grid.errors = &c.error;
    c.grid.error_count = 1;
    c.plan.grid = &c.grid;
    c.plan.model.old_errors = old_errors;
    c.plan.runs = plan->runs < RUNS ? plan->runs : RUNS;
    c.plan.threads = 1;
    c.plan.runs_alone = true;
    c.plan.fan = c.plan.curve = false;
    if (play(&c, to, &end))
        halve(&c, from, chance(result), to, chance(&end), 0);
    if (c.rc == 0 && c.out.len > 0)
        result->curve = strbuf_detach(&c.out);
    strbuf_release(&c.out);
    return c.rc;
}
