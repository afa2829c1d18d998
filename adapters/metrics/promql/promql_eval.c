#include "adapters/metrics/promql/promql_eval.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "engine/num.h"

enum { DEPTH_MAX = 48 };

struct evaluation {
    struct arena *arena;
    const struct promql_data *data;
    const char *error;
};

static bool is(const struct promql_tree *t, const char *name)
{
    return strcmp(t->name, name) == 0;
}

static bool is_among(const struct promql_tree *t, const char *const *names)
{
    while (*names && !is(t, *names))
        names++;
    return *names != NULL;
}

static const char *const rates[] = {"rate", "irate", "increase", NULL};
static const char *const aggregations[] = {"sum", "avg", "min", "max", NULL};
static const char *const comparisons[] = {"==", "!=", "<", "<=", ">", ">=", NULL};
static const char *const set_operators[] = {"or", "and", "unless", NULL};

/* ---- labels ---- */

const struct promql_labels *promql_labels_add(struct arena *arena, const struct promql_labels *rest,
                                              const char *name, const char *value)
{
    struct promql_labels *label = value && *value ? arena_alloc(arena, sizeof *label) : NULL;

    if (!label)
        return rest;
    *label = (struct promql_labels){name, value, rest};
    return label;
}

const char *promql_label_value(const struct promql_labels *labels, const char *name)
{
    while (labels && strcmp(labels->name, name) != 0)
        labels = labels->next;
    return labels ? labels->value : "";
}

static bool includes(const struct promql_labels *all, const struct promql_labels *some)
{
    while (some && strcmp(promql_label_value(all, some->name), some->value) == 0)
        some = some->next;
    return some == NULL;
}

/*
 * Return the `labels` that are in `listed` if `only_listed` is set, as for by(…) and on(…).
 * Otherwise return those that are not, as for without(…) and ignoring(…). The internal label for a
 * native histogram's buckets stays unless it is excluded by name.
 */
static const struct promql_labels *kept(struct evaluation *e, const struct promql_labels *labels,
                                        bool only_listed, const struct promql_label *listed)
{
    const struct promql_labels *left = NULL;

    for (; labels; labels = labels->next) {
        const struct promql_label *l = listed;

        while (l && strcmp(l->name, labels->name) != 0)
            l = l->next;
        if (l ? only_listed : !only_listed || strcmp(labels->name, PROMQL_NATIVE_PART) == 0)
            left = promql_labels_add(e->arena, left, labels->name, labels->value);
    }
    return left;
}

static const struct promql_labels *without(struct evaluation *e, const struct promql_labels *labels,
                                           const char *name)
{
    return kept(e, labels, false, &(struct promql_label){name, NULL});
}

/* ---- vectors ---- */

void promql_vector_add(struct arena *arena, struct promql_vector *v,
                       const struct promql_labels *labels, double value)
{
    struct promql_sample *s = arena_alloc(arena, sizeof *s);

    if (!s)
        return;
    *s = (struct promql_sample){labels, value, NULL};
    *(v->last ? &v->last->next : &v->first) = s;
    v->last = s;
}

/* The first sample from `s` on that has exactly these labels. */
static struct promql_sample *find(struct promql_sample *s, const struct promql_labels *labels)
{
    while (s && !(includes(s->labels, labels) && includes(labels, s->labels)))
        s = s->next;
    return s;
}

static double scalar_of(struct promql_vector v)
{
    return v.first && !v.first->next ? v.first->value : (double)NAN;
}

static struct promql_vector vector_of(struct evaluation *e, double value)
{
    struct promql_vector v = {0};

    promql_vector_add(e->arena, &v, NULL, value);
    return v;
}

static struct promql_vector evaluate(struct evaluation *e, const struct promql_tree *t);

/* ---- functions ---- */

static double reduce(const struct promql_tree *t, struct promql_sample *first)
{
    double value = first->value, count = 1;

    for (struct promql_sample *s = first; (s = find(s->next, first->labels)) != NULL;) {
        count++;
        if (is(t, "sum") || is(t, "avg"))
            value += s->value;
        else if (isnan(value) || (is(t, "max") ? s->value > value : s->value < value))
            value = s->value;
    }
    return is(t, "avg") ? value / count : value;
}

static struct promql_vector aggregate(struct evaluation *e, const struct promql_tree *t)
{
    const struct promql_vector in = evaluate(e, t->first);
    struct promql_vector out = {0};

    for (struct promql_sample *s = in.first; s; s = s->next)
        s->labels = kept(e, s->labels, t->grouping != PROMQL_WITHOUT, t->labels);
    for (struct promql_sample *s = in.first; s; s = s->next)
        if (!find(out.first, s->labels))
            promql_vector_add(e->arena, &out, s->labels, reduce(t, s));
    return out;
}

struct bucket {
    const struct promql_labels *histogram;
    double bound, count;
    bool is_used;
};

static int compare_bounds(const void *left, const void *right)
{
    const struct bucket *a = left, *b = right;

    return (a->bound > b->bound) - (a->bound < b->bound);
}

/* Compute a histogram's quantile `q`: find the bucket of its rank, and interpolate linearly. */
static double quantile_of(double q, struct bucket *b, size_t count)
{
    double rank, from = 0, before = 0;
    size_t at = 0;

    if (isnan(q))
        return q;
    if (q < 0 || q > 1)
        return q < 0 ? (double)-INFINITY : (double)INFINITY;
    qsort(b, count, sizeof *b, compare_bounds);
    for (size_t i = 1; i < count; i++)
        b[i].count = b[i].count < b[i - 1].count ? b[i - 1].count : b[i].count;
    if (count < 2 || !isinf(b[count - 1].bound) || b[count - 1].count == 0)
        return (double)NAN;
    rank = q * b[count - 1].count;
    for (; at < count - 1 && !(b[at].count >= rank); at++) {
        from = b[at].bound;
        before = b[at].count;
    }
    if (at == count - 1)
        return from;
    if (at == 0 && b[0].bound <= 0)
        return b[0].bound;
    return from + (b[at].bound - from) * ((rank - before) / (b[at].count - before));
}

/* Read a sample as a histogram's bucket. Returns false if it has no valid upper bound. */
static bool read_bucket(struct evaluation *e, const struct promql_sample *s, struct bucket *out)
{
    const char *label = *promql_label_value(s->labels, "le") ? "le" : PROMQL_NATIVE_PART;
    const char *bound = promql_label_value(s->labels, label);

    *out = (struct bucket){without(e, s->labels, label), (double)INFINITY, s->value, false};
    return strcmp(bound, "+Inf") == 0 || num_parse(bound, strlen(bound), &out->bound);
}

static struct promql_vector quantiles(struct evaluation *e, double q, struct promql_vector in)
{
    struct promql_vector out = {0};
    struct bucket *all, *one;
    size_t count = 0;

    for (const struct promql_sample *s = in.first; s; s = s->next)
        count++;
    all = arena_alloc(e->arena, (2 * count + 1) * sizeof *all);
    if (!all)
        return out;
    one = all + count;
    count = 0;
    for (const struct promql_sample *s = in.first; s; s = s->next)
        count += read_bucket(e, s, &all[count]);
    for (size_t i = 0; i < count; i++) {
        const struct promql_labels *labels = all[i].histogram;
        size_t size = 0;

        if (all[i].is_used)
            continue;
        for (size_t k = i; k < count; k++)
            if (includes(labels, all[k].histogram) && includes(all[k].histogram, labels)) {
                all[k].is_used = true;
                one[size++] = all[k];
            }
        promql_vector_add(e->arena, &out, labels, quantile_of(q, one, size));
    }
    return out;
}

static struct promql_vector native_part(struct evaluation *e, struct promql_vector in,
                                        const char *part)
{
    struct promql_vector out = {0};

    for (const struct promql_sample *s = in.first; s; s = s->next)
        if (strcmp(promql_label_value(s->labels, PROMQL_NATIVE_PART), part) == 0)
            promql_vector_add(e->arena, &out, without(e, s->labels, PROMQL_NATIVE_PART), s->value);
    return out;
}

static struct promql_vector native_means(struct evaluation *e, struct promql_vector in)
{
    const struct promql_vector sums = native_part(e, in, "sum"), all = native_part(e, in, "+Inf");

    for (struct promql_sample *s = sums.first; s; s = s->next) {
        const struct promql_sample *count = find(all.first, s->labels);

        s->value = count ? s->value / count->value : (double)NAN;
    }
    return sums;
}

static struct promql_vector clamp(struct promql_vector v, double limit, bool is_least)
{
    for (struct promql_sample *s = v.first; s; s = s->next)
        if (isnan(limit) || (is_least ? s->value < limit : s->value > limit))
            s->value = limit;
    return v;
}

static struct promql_vector call(struct evaluation *e, const struct promql_tree *t)
{
    struct promql_vector v = {0};

    if (is_among(t, rates)) {
        e->data->select(e->data->ctx, e->arena, t, t->first, &v);
        return v;
    }
    if (t->aggregates)
        return aggregate(e, t);
    v = evaluate(e, t->first);
    if (is(t, "histogram_quantile"))
        return quantiles(e, scalar_of(v), evaluate(e, t->first->next));
    if (is(t, "histogram_count") || is(t, "histogram_sum"))
        return native_part(e, v, is(t, "histogram_sum") ? "sum" : "+Inf");
    if (is(t, "histogram_avg"))
        return native_means(e, v);
    if (is(t, "clamp_min") || is(t, "clamp_max"))
        return clamp(v, scalar_of(evaluate(e, t->first->next)), is(t, "clamp_min"));
    return vector_of(e, scalar_of(v)); /* scalar() and vector() */
}

/* ---- operators ---- */

static bool holds(const struct promql_tree *t, double a, double b)
{
    if (is(t, "==") || is(t, "!="))
        return (a == b) == is(t, "==");
    if (is(t, "<") || is(t, "<="))
        return is(t, "<") ? a < b : a <= b;
    return is(t, ">") ? a > b : a >= b;
}

static double compute(const struct promql_tree *t, double a, double b)
{
    switch (*t->name) {
    case '+':
        return a + b;
    case '-':
        return a - b;
    case '*':
        return a * b;
    case '/':
        return a / b;
    default:
        return holds(t, a, b);
    }
}

/*
 * Apply the operator to `a` and `b`, and add the result to `out` with the labels of `own`. A
 * comparison without `bool` is a filter, which adds `own` itself or nothing.
 */
static void add_result(struct evaluation *e, const struct promql_tree *t, struct promql_vector *out,
                       const struct promql_sample *own, double a, double b)
{
    if (t->is_bool || !is_among(t, comparisons))
        promql_vector_add(e->arena, out, own->labels, compute(t, a, b));
    else if (holds(t, a, b))
        promql_vector_add(e->arena, out, own->labels, own->value);
}

/* Copy `v`, keeping only the labels by which the operator matches series. */
static struct promql_vector keys_of(struct evaluation *e, const struct promql_tree *t,
                                    struct promql_vector v)
{
    struct promql_vector keys = {0};

    for (const struct promql_sample *s = v.first; s; s = s->next)
        promql_vector_add(e->arena, &keys, kept(e, s->labels, t->grouping == PROMQL_BY, t->labels),
                          s->value);
    return keys;
}

static struct promql_vector combine_sets(struct evaluation *e, const struct promql_tree *t,
                                         struct promql_vector left, struct promql_vector right)
{
    const bool is_union = is(t, "or");
    const struct promql_vector keys = keys_of(e, t, is_union ? left : right);
    struct promql_vector out = is_union ? left : (struct promql_vector){0};

    for (const struct promql_sample *s = is_union ? right.first : left.first; s; s = s->next) {
        const struct promql_labels *key = kept(e, s->labels, t->grouping == PROMQL_BY, t->labels);

        if ((find(keys.first, key) != NULL) == is(t, "and"))
            promql_vector_add(e->arena, &out, s->labels, s->value);
    }
    return out;
}

static bool has_twins(struct promql_vector v)
{
    for (const struct promql_sample *s = v.first; s; s = s->next)
        if (find(s->next, s->labels))
            return true;
    return false;
}

static struct promql_vector combine_pairs(struct evaluation *e, const struct promql_tree *t,
                                          struct promql_vector left, struct promql_vector right)
{
    struct promql_vector out = {0};

    left = keys_of(e, t, left);
    right = keys_of(e, t, right);
    for (const struct promql_sample *s = left.first; s; s = s->next) {
        const struct promql_sample *other = find(right.first, s->labels);

        if (other)
            add_result(e, t, &out, s, s->value, other->value);
    }
    if ((left.first && has_twins(right)) || has_twins(out))
        e->error = "several series on one side of an operator have the same labels";
    return out;
}

static struct promql_vector combine(struct evaluation *e, const struct promql_tree *t)
{
    const struct promql_vector left = evaluate(e, t->first);
    const struct promql_vector right = evaluate(e, t->first->next);
    struct promql_vector out = {0};

    if (is_among(t, set_operators))
        return combine_sets(e, t, left, right);
    if (t->first->next->type == PROMQL_SCALAR)
        for (const struct promql_sample *s = left.first; s; s = s->next)
            add_result(e, t, &out, s, s->value, scalar_of(right));
    else if (t->first->type == PROMQL_SCALAR)
        for (const struct promql_sample *s = right.first; s; s = s->next)
            add_result(e, t, &out, s, scalar_of(left), s->value);
    else
        return combine_pairs(e, t, left, right);
    return out;
}

/* ---- a query ---- */

static struct promql_vector evaluate(struct evaluation *e, const struct promql_tree *t)
{
    struct promql_vector v = {0};

    if (t->kind == PROMQL_NUMBER)
        v = vector_of(e, t->number);
    else if (t->kind == PROMQL_SERIES)
        e->data->select(e->data->ctx, e->arena, NULL, t, &v);
    else
        v = t->kind == PROMQL_CALL ? call(e, t) : combine(e, t);
    for (struct promql_sample *s = v.first; s && t->negated; s = s->next)
        s->value = -s->value;
    return v;
}

const char *promql_evaluate(struct arena *arena, const struct promql_tree *t,
                            const struct promql_data *data, struct promql_vector *ret_vector)
{
    struct evaluation e = {arena, data, NULL};
    const struct promql_vector v = evaluate(&e, t);

    if (arena_failed(arena))
        return "out of memory";
    if (!e.error)
        *ret_vector = v;
    return e.error;
}

static bool is_known(const struct promql_tree *t)
{
    /* clang-format off */
    static const char *const others[] = {
        "histogram_quantile", "histogram_count", "histogram_sum", "histogram_avg",
        "clamp_min", "clamp_max", "scalar", "vector", "+", "-", "*", "/", NULL};
    /* clang-format on */

    return is_among(t, rates) || is_among(t, aggregations) || is_among(t, comparisons) ||
           is_among(t, set_operators) || is_among(t, others);
}

static bool is_summary(const struct promql_tree *series)
{
    for (const struct promql_matcher *m = series->matchers; m; m = m->next)
        if (strcmp(m->label, "quantile") == 0 && strcmp(m->op, "=") == 0)
            return true;
    return false;
}

static const char *first_unknown(struct arena *arena, const struct promql_tree *t, int depth)
{
    const char *found = NULL;

    if (depth > DEPTH_MAX)
        return "so many operators in a row";
    if (t->offset_ms != 0)
        return "an offset";
    if (t->is_partial)
        return t->kind == PROMQL_BINARY && t->paired ? "group_left or group_right"
                                                     : "a subquery, @ or an unusual duration";
    if (t->kind == PROMQL_SERIES && t->range_ms == 0 && !is_summary(t))
        return arena_printf(arena, "%s without a rate", *t->name ? t->name : "a series");
    if ((t->kind == PROMQL_CALL || t->kind == PROMQL_BINARY) && !is_known(t))
        return arena_printf(arena, t->kind == PROMQL_CALL ? "%s()" : "%s", t->name);
    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = first_unknown(arena, part, depth + 1);
    return found;
}

const char *promql_beyond_evaluator(struct arena *arena, const struct promql_tree *t)
{
    const char *found = first_unknown(arena, t, 0);

    return arena_failed(arena) ? "more memory than there is" : found;
}
