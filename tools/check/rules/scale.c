/* Bounds in another unit than the answers of a query: a share or a percentage, seconds or
 * milliseconds. */
#include <string.h>

#include "adapters/metrics/promql/promql_tree.h"
#include "tools/check/internal.h"
#include "adapters/metrics/queries/statuses.h"

/* The least and the greatest value that a query can return. */
struct span {
    bool known;
    double least, most;
};

/*
 * Check whether `series` has the matcher `wanted`. If `wanted` accepts every value, any matcher on
 * its label will do.
 */
static bool is_held_to(const struct promql_tree *series, const struct promql_matcher *wanted)
{
    bool any = strcmp(wanted->value, ".+") == 0 || strcmp(wanted->value, ".*") == 0;

    for (const struct promql_matcher *m = series->matchers; m; m = m->next)
        if (strcmp(m->label, wanted->label) == 0 &&
            ((any && strcmp(wanted->op, "=~") == 0) ||
             (strcmp(m->op, wanted->op) == 0 && strcmp(m->value, wanted->value) == 0)))
            return true;
    return false;
}

/*
 * Check whether two expressions apply the same functions to their series, each function with one
 * argument. `or vector(0)` is ignored.
 */
static bool same_steps(const struct promql_tree *a, const struct promql_tree *b)
{
    while (a && promql_is(a, "or"))
        a = promql_source(a->first) ? a->first : a->first->next;
    while (b && promql_is(b, "or"))
        b = promql_source(b->first) ? b->first : b->first->next;
    if (!a || !b || a->kind != b->kind || a->kind == PROMQL_BINARY)
        return false;
    return a->kind == PROMQL_SERIES ||
           (strcmp(a->name, b->name) == 0 && a->first && !a->first->next && b->first &&
            !b->first->next && same_steps(a->first, b->first));
}

/*
 * Strip the constant factors from a product such as `100 * x`. Returns x, and sets `*ret_factor` to
 * the product of the constants.
 */
static const struct promql_tree *without_factor(const struct promql_tree *t, double *ret_factor)
{
    const struct promql_tree *number, *rest;

    *ret_factor = 1;
    while (promql_is(t, "*") && t->kind == PROMQL_BINARY) {
        number = t->first->kind == PROMQL_NUMBER ? t->first : t->first->next;
        rest = number == t->first ? t->first->next : t->first;
        if (number->kind != PROMQL_NUMBER)
            break;
        *ret_factor *= number->number;
        t = rest;
    }
    return t;
}

/*
 * Check whether `some` counts a part of the events of `whole`, like the two sides of
 * sum(rate(x{code=~"5.."})) / sum(rate(x)).
 */
static bool is_share(const struct promql_tree *some, const struct promql_tree *whole)
{
    const struct promql_tree *part = promql_source(some), *all = promql_source(whole);
    bool narrower = false;

    if (!part || !all || *part->name == 0 || strcmp(part->name, all->name) != 0 ||
        !same_steps(some, whole))
        return false;
    for (const struct promql_matcher *m = all->matchers; m; m = m->next)
        if (!is_held_to(part, m))
            return false;
    for (const struct promql_matcher *m = part->matchers; m; m = m->next)
        narrower = narrower || !is_held_to(all, m);
    return narrower;
}

bool query_is_share_without_trouble(const struct promql_tree *t)
{
    const struct promql_tree *some, *all;
    double outer, inner;

    t = t ? without_factor(t, &outer) : NULL;
    if (!t || !promql_is(t, "/"))
        return false;
    some = without_factor(t->first, &inner);
    all = t->first->next;
    if (outer * inner <= 0 || !is_share(some, all))
        return false;
    for (const struct promql_matcher *m = promql_source(some)->matchers; m; m = m->next)
        if (!is_held_to(promql_source(all), m) && !status_excludes_trouble(m))
            return false;
    return true;
}

static struct span span_of(const struct promql_tree *t)
{
    struct span a, b, none = {0};
    double factor;

    if (t == NULL || t->kind == PROMQL_SERIES)
        return none;
    if (t->kind == PROMQL_NUMBER)
        return (struct span){true, t->number, t->number};
    if (t->kind == PROMQL_CALL)
        return t->first && !t->first->next &&
                       (promql_is(t, "vector") || promql_is(t, "scalar") || promql_is(t, "avg") ||
                        promql_is(t, "max") || promql_is(t, "min"))
                   ? span_of(t->first)
                   : none;
    if (promql_is(t, "/") && is_share(without_factor(t->first, &factor), t->first->next))
        return (struct span){factor > 0, 0, factor};
    a = span_of(t->first);
    b = span_of(t->first->next);
    if (!a.known || !b.known)
        return none;
    if (promql_is(t, "-"))
        return (struct span){true, a.least - b.most, a.most - b.least};
    if (promql_is(t, "*") && a.least >= 0 && b.least >= 0)
        return (struct span){true, a.least * b.least, a.most * b.most};
    if (promql_is(t, "or"))
        return (struct span){true, a.least < b.least ? a.least : b.least,
                             a.most > b.most ? a.most : b.most};
    return none;
}

static bool near(double a, double b)
{
    return a > b - 1e-9 && a < b + 1e-9;
}

/* Check whether a series is named after work that may take minutes, such as a job or a backup. */
static bool is_long_work(const char *series)
{
    static const char *const words[] = {"job", "batch", "task", "build", "backup", "workflow"};

    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strstr(series, words[i]))
            return true;
    return false;
}

enum query_scale query_scale_of(struct check *c, const char *text)
{
    const struct promql_tree *t = text ? promql_tree(check_scratch(c), text, strlen(text)) : NULL;
    const struct query_meaning m = query_meaning(t);
    struct span s = span_of(t);

    if (near(m.unit_ms, 1000) && !is_long_work(m.all->name))
        return SCALE_SECONDS;
    if (near(m.unit_ms, 1))
        return SCALE_MILLISECONDS;
    if (!s.known)
        s = (struct span){m.full > 0, 0, m.full};
    if (!s.known || !near(s.least, 0))
        return SCALE_UNKNOWN;
    return near(s.most, 1) ? SCALE_SHARE : near(s.most, 100) ? SCALE_PERCENT : SCALE_UNKNOWN;
}

/*
 * Check whether a latency maximum seems to be in the wrong unit. People do mean a bound of one
 * minute, but not 50, 100 or 500 seconds for a request.
 */
static enum scale_problem latency_problem(enum query_scale scale, double max)
{
    if (scale == SCALE_SECONDS)
        return max >= 50 && !near(max, 60) ? SCALE_NEVER_FAILS : SCALE_FINE;
    return max > 0 && max < 1 ? SCALE_NEVER_PASSES : SCALE_FINE;
}

enum scale_problem scale_problem_of(enum query_scale scale, const struct threshold_range *range)
{
    const double most = scale == SCALE_SHARE ? 1 : 100;
    bool has_min = range->has_min && range->min > 0;

    if (scale == SCALE_SECONDS || scale == SCALE_MILLISECONDS)
        return range->has_max ? latency_problem(scale, range->max) : SCALE_FINE;
    if (scale == SCALE_UNKNOWN)
        return SCALE_FINE;
    if (has_min && range->min > most)
        return SCALE_NEVER_PASSES;
    if (scale == SCALE_PERCENT && has_min && range->min < 1)
        return SCALE_SHARE_MEANT;
    return !has_min && range->has_max && range->max >= most ? SCALE_NEVER_FAILS : SCALE_FINE;
}

struct scale_finding scale_finding_of(enum query_scale scale, enum scale_problem problem)
{
    bool share = scale == SCALE_SHARE;
    struct scale_finding f = {.hint = share ? "write 0.99 for 99%, or multiply the query by 100"
                                            : "write 99 for 99%"};

    if (scale == SCALE_SECONDS) {
        f.rule = CM304;
        f.what = "the query returns seconds: hardly any request is slower than this maximum";
        f.hint = "write 0.5 for 500 ms, or multiply the query by 1000";
    } else if (scale == SCALE_MILLISECONDS) {
        f.rule = CM307;
        f.what = "the query returns milliseconds: hardly any request is faster than this maximum";
        f.hint = "write 500 for half a second";
    } else if (problem == SCALE_NEVER_PASSES) {
        f.rule = CM305;
        f.what = share ? "the query returns a share from 0 to 1: none reaches this minimum"
                       : "the query returns a percentage: none reaches this minimum";
    } else if (problem == SCALE_NEVER_FAILS) {
        f.rule = CM304;
        f.hint = share ? "write 0.01 for 1%, or multiply the query by 100" : "write 1 for 1%";
        f.what = share ? "the query returns a share from 0 to 1: none is above this maximum"
                       : "the query returns a percentage: none is above this maximum";
    } else {
        f.rule = CM308;
        f.what = "the query returns a percentage: less than 1% is enough for this minimum";
    }
    return f;
}
