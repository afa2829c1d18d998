/*
 * What would have had to be different, by how little: each candidate is played. Where the release
 * then needs a check that nobody has made, with more traffic or later than its end, the last answer
 * stands in to find the nearest candidate, and the outcome says that it is not known.
 */
#include <stdio.h>
#include <string.h>

#include "adapters/flight/why_int.h"
#include "engine/relative.h"

#define THRESHOLD_MORE 64 /* so much higher ones are tried */

#define BROKEN_FACTOR 3 /* a version with so many times what a bound allows is clearly broken */

/* A change of the Canary's policy, to be tried in a replay. */
struct trial {
    struct explaining *e;
    int32_t threshold;             /* 0 = as it is */
    const struct why_check *bound; /* its bound becomes `value`; NULL = none */
    double value;
    bool all_bounds;  /* every bound becomes the worst value that broke it */
    int32_t left_out; /* the index of a webhook, or -1 */
    const struct spec *was;
    struct spec spec; /* made of `was` */
};

/* ---- the changed spec ---- */

static void set_bound(struct metric_spec *m, const struct why_check *c, double value)
{
    if (m->judge.is_relative) { /* a written bound ends the comparison */
        m->judge.is_relative = false;
        m->has_range = m->range.has_max = true;
    }
    if (m->judge.has_bound && m->judge.low_is_bad == c->too_low)
        m->judge.bound = value;
    if (!m->has_range)
        m->threshold = value;
    else if (c->too_low)
        m->range.min = value;
    else
        m->range.max = value;
}

static void change_metrics(struct trial *t)
{
    struct analysis_spec *an = &t->spec.analysis;
    struct metric_spec *metrics =
        arena_alloc(t->e->arena, (an->metric_count + 1) * sizeof(*metrics));

    if (metrics == NULL || an->metric_count == 0)
        return;
    memcpy(metrics, an->metrics, an->metric_count * sizeof(*metrics));
    for (uint32_t i = 0; i < an->metric_count; i++) {
        for (size_t k = 0; k < t->e->why->check_count; k++) {
            const struct why_check *c = &t->e->why->checks[k];

            if ((!c->too_low && !c->too_high) || strcmp(c->name, metrics[i].name) != 0 ||
                c->twin != why_twin(&t->spec.analysis, false, i))
                continue;
            if (t->all_bounds)
                set_bound(&metrics[i], c, why_round(c->value, c->too_low));
            else if (c == t->bound)
                set_bound(&metrics[i], c, t->value);
        }
    }
    an->metrics = metrics;
}

/* Disable the trial's webhook by turning it into an event webhook, which decides nothing. */
static void leave_out_hook(struct trial *t)
{
    struct analysis_spec *an = &t->spec.analysis;
    struct hook_spec *hooks = arena_alloc(t->e->arena, (an->hook_count + 1) * sizeof(*hooks));

    if (hooks == NULL || (uint32_t)t->left_out >= an->hook_count)
        return;
    memcpy(hooks, an->hooks, an->hook_count * sizeof(*hooks));
    hooks[t->left_out].type = HOOK_EVENT;
    an->hooks = hooks;
}

static const struct spec *changed(void *ctx, const struct spec *recorded)
{
    struct trial *t = ctx;

    if (t->was == recorded)
        return &t->spec;
    t->was = recorded;
    t->spec = *recorded;
    if (t->threshold > 0)
        t->spec.analysis.threshold = t->threshold;
    if (t->bound || t->all_bounds)
        change_metrics(t);
    if (t->left_out >= 0)
        leave_out_hook(t);
    return &t->spec;
}

/*
 * Replay the release with the changed policy `t`, and return its ending. For ENDING_UNKNOWN,
 * `*ret_unknown` names the metric, webhook or other request that has no recorded answer.
 * `ret_unknown` may be NULL.
 */
static enum ending try(struct trial t, const char **ret_unknown)
{
    struct play how = {.spec = changed, .ctx = &t, .assume_last = true, .go_on = true};
    struct played played;

    if (release_play(t.e->release, &how, &played) != 0)
        return ENDING_NONE;
    if (ret_unknown && played.ending == ENDING_UNKNOWN)
        *ret_unknown = *played.unknown_name ? arena_strdup(t.e->arena, played.unknown_name)
                                            : ask_kind_name(played.unknown);
    return played.ending;
}

static bool promotes(struct trial t)
{
    return try(t, NULL) == ENDING_PROMOTED;
}

/*
 * Replay the release with the changed policy `t`, which must lead to a promotion, and store the
 * outcome in `change`. If the promotion needs values that were not measured, store instead how far
 * the measured ones take the release.
 */
static void tell_outcome(struct trial t, struct why_change *change)
{
    struct play how = {.spec = changed, .ctx = &t, .assume_last = true, .go_on = true};
    struct played played;

    if (release_play(t.e->release, &how, &played) != 0)
        return;
    change->would = played.unseen_name ? ENDING_NONE : ENDING_PROMOTED;
    change->goes_on_at = played.unseen_share;
    change->goes_on_words = why_share(t.e, played.unseen_share);
    if (!played.unseen_is_higher)
        change->unmeasured = "";
    else if (played.unseen_share <= t.e->why->weight_max)
        change->unmeasured = arena_strdup(t.e->arena, played.unseen_name);
    else if (strcmp(change->goes_on_words, why_share(t.e, t.e->why->weight_max)) == 0)
        change->unmeasured = ""; /* with few pods, a higher weight can be the same share */
}

/* ---- the candidates ---- */

static void add(struct explaining *e, const struct why_change *change)
{
    struct why *w = e->why;
    size_t count = w->change_count + 1;
    struct why_change *more = arena_alloc(e->arena, count * sizeof(*more));

    if (more == NULL)
        return;
    if (w->change_count > 0)
        memcpy(more, w->changes, w->change_count * sizeof(*more));
    more[w->change_count] = *change;
    more[w->change_count].group = e->spec->group ? arena_strdup(e->arena, e->spec->group) : NULL;
    w->changes = more;
    w->change_count = count;
}

static const struct metric_spec *metric_of(const struct explaining *e, const struct why_check *c)
{
    const struct analysis_spec *an = &e->spec->analysis;

    return !c->is_hook && c->index < an->metric_count ? &an->metrics[c->index] : NULL;
}

/*
 * Fill `out` with candidates for a looser bound of `check`: the distinct rounded values that broke
 * its bound, the nearest first. Returns how many there are.
 */
static size_t candidates(const struct explaining *e, size_t check, double *out)
{
    bool low = e->why->checks[check].too_low;
    size_t count = 0;

    for (size_t v = 0; v < e->value_count; v++) {
        double value = why_round(e->values[v].value, low);
        size_t at = 0;

        if (e->values[v].check != check)
            continue;
        while (at < count && (low ? out[at] > value : out[at] < value))
            at++;
        if (at < count && !(out[at] < value) && !(out[at] > value))
            continue;
        memmove(out + at + 1, out + at, (count - at) * sizeof(*out));
        out[at] = value;
        count++;
    }
    return count;
}

/*
 * Does the value miss its bound by more than BROKEN_FACTOR, so that no bound should allow it? A
 * minimum near 100 or near 1 is taken as a success rate. Then the failure rates are compared, and
 * one of up to 1% is never too far, because some teams accept it.
 */
static bool is_far_beyond(const struct why_check *c, double value)
{
    const double all = c->bound > 1 ? 100 : 1;

    if (c->bound < 0)
        return false;
    if (c->too_high)
        return value > BROKEN_FACTOR * c->bound;
    if (c->bound > all / 2 && c->bound <= all)
        return all - value > BROKEN_FACTOR * (all - c->bound) && all - value > all / 100;
    return value < c->bound / BROKEN_FACTOR;
}

/* Are at least half of the check's failed values far beyond its bound? One alone may be a spike. */
static bool is_clearly_broken(const struct explaining *e, size_t check)
{
    size_t count = 0, far = 0;

    for (size_t v = 0; v < e->value_count; v++) {
        count += e->values[v].check == check;
        far += e->values[v].check == check &&
               is_far_beyond(&e->why->checks[check], e->values[v].value);
    }
    return 2 * far >= count;
}

static const char *bound_now(const struct explaining *e, const struct why_check *c,
                             const struct metric_spec *m)
{
    return m && m->judge.is_relative ? RELATIVE_TEXT : why_amount(e->arena, m, c->bound);
}

/* Describe a new bound, such as "a minimum of 97.4%". */
static const char *bound_words(const struct explaining *e, const struct why_check *c,
                               const struct metric_spec *m, double value)
{
    return arena_printf(e->arena, "a %s of %s", c->too_low ? "minimum" : "maximum",
                        why_amount(e->arena, m, value));
}

/*
 * Find the smallest change of a check's bound that would have promoted the release, and add it to
 * the explanation. Returns false if there is none, or if the values were so far beyond the bound
 * that no policy should allow them.
 */
static bool try_bound(struct explaining *e, size_t check)
{
    const struct why_check *c = &e->why->checks[check];
    const struct metric_spec *m = metric_of(e, c);
    double *values = arena_alloc(e->arena, (e->value_count + 1) * sizeof(*values));
    struct trial t = {.e = e, .bound = c, .left_out = -1};
    const char *unknown = NULL;
    struct why_change change;
    enum ending end;
    size_t widest, low = 0, high = values ? candidates(e, check, values) : 0;

    if (high == 0 || m == NULL || is_clearly_broken(e, check))
        return false;
    t.value = values[high - 1];
    end = try(t, &unknown);
    if (end == ENDING_UNKNOWN)
        add(e, &(struct why_change){.path = c->path,
                                    .from = bound_now(e, c, m),
                                    .also = unknown,
                                    .would = ENDING_UNKNOWN});
    if (end != ENDING_PROMOTED)
        return false;
    widest = --high;
    while (low < high) { /* a wider bound lets pass all that a narrower one does */
        size_t middle = low + (high - low) / 2;

        t.value = values[middle];
        if (promotes(t))
            high = middle;
        else
            low = middle + 1;
    }
    t.value = values[high];
    if (is_far_beyond(c, t.value))
        return false;
    change = (struct why_change){.path = c->path,
                                 .from = bound_now(e, c, m),
                                 .to = bound_words(e, c, m, t.value),
                                 .value = t.value,
                                 .fewer_than = high < widest ? e->spec->analysis.threshold : 0};
    tell_outcome(t, &change);
    add(e, &change);
    return true;
}

/*
 * Try to loosen all broken bounds together, for a release that no single bound would have promoted.
 */
static void try_all_bounds(struct explaining *e)
{
    struct trial t = {.e = e, .all_bounds = true, .left_out = -1};
    struct strbuf also = STRBUF_INIT;
    const struct why_check *first = NULL;
    bool is_broken = false;

    for (size_t i = 0; i < e->why->check_count; i++) {
        const struct why_check *c = &e->why->checks[i];
        const struct metric_spec *m = metric_of(e, c);

        if (m == NULL || c->observed || (!c->too_low && !c->too_high))
            continue;
        is_broken = is_broken || is_far_beyond(c, c->value);
        if (first == NULL)
            first = c;
        else
            strbuf_addf(&also, "%s%s for %s", also.len ? " and " : "",
                        bound_words(e, c, m, why_round(c->value, c->too_low)), c->name);
    }
    if (first && also.len > 0 && !is_broken && promotes(t)) {
        const struct metric_spec *m = metric_of(e, first);
        double value = why_round(first->value, first->too_low);
        struct why_change change = {.path = first->path,
                                    .from = bound_now(e, first, m),
                                    .to = bound_words(e, first, m, value),
                                    .value = value,
                                    .also = arena_strdup(e->arena, strbuf_str(&also))};

        tell_outcome(t, &change);
        add(e, &change);
    }
    strbuf_release(&also);
}

static void try_threshold(struct explaining *e)
{
    int32_t was = e->spec->analysis.threshold, low = was + 1, high = was + THRESHOLD_MORE;
    struct trial t = {.e = e, .threshold = high, .left_out = -1};
    struct why_change change = {.path = "spec.analysis.threshold",
                                .from = arena_printf(e->arena, "%d", was)};

    change.would = try(t, &change.also);
    if (change.would == ENDING_NONE)
        return;
    if (change.would == ENDING_PROMOTED) {
        while (low < high) {
            t.threshold = low + (high - low) / 2;
            if (promotes(t))
                high = t.threshold;
            else
                low = t.threshold + 1;
        }
        t.threshold = high;
        change.to = arena_printf(e->arena, "a threshold of %d", high);
        change.value = high;
        tell_outcome(t, &change);
    }
    add(e, &change);
}

static void try_without_hook(struct explaining *e, uint32_t index, const char *path)
{
    struct trial t = {.e = e, .left_out = (int32_t)index};

    struct why_change change = {
        .path = path, .from = arena_strdup(e->arena, e->spec->analysis.hooks[index].name)};

    if (!promotes(t))
        return;
    tell_outcome(t, &change);
    add(e, &change);
}

void why_find_changes(struct explaining *e)
{
    struct why *w = e->why;
    bool by_bound = false;

    if (w->ending != ENDING_ROLLED_BACK || (w->cause != WHY_CHECKS && w->cause != WHY_HOOK))
        return;
    if (w->cause == WHY_HOOK) {
        if (e->rollback_hook < e->spec->analysis.hook_count)
            try_without_hook(
                e, e->rollback_hook,
                arena_printf(e->arena, "spec.analysis.webhooks[%u]", e->rollback_hook));
        return;
    }
    if (w->is_shared)
        return; /* a policy that lets an incident pass would let a bad version pass too */
    for (size_t i = 0; i < w->check_count; i++) {
        if (w->checks[i].too_low || w->checks[i].too_high)
            by_bound = try_bound(e, i) || by_bound;
        else if (w->checks[i].is_hook && w->checks[i].index < e->spec->analysis.hook_count)
            try_without_hook(e, w->checks[i].index, w->checks[i].path);
    }
    if (!by_bound)
        try_all_bounds(e);
    try_threshold(e);
}
