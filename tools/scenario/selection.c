#include "tools/scenario/selection.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/metrics/exporters.h"
#include "adapters/metrics/model.h"
#include "adapters/metrics/promql_eval.h"
#include "adapters/metrics/statuses.h"
#include "engine/num.h"

enum { SELECTORS_MAX = 32 };

/* A matcher that picks some of the requests, in a way that the model does not know. */
struct filter {
    const struct promql_matcher *matcher;
    struct filter *next;
};

struct selecting {
    const struct selection_context *x;
    const struct metric_meaning *meaning;
    struct selections *all;
    const char *why_not;
    size_t count;
    bool has_filters;
    const struct filter *filters; /* of the first selector that selects something */
};

static bool ends_in(const char *name, const char *end)
{
    return strlen(name) >= strlen(end) && is_same_text(name + strlen(name) - strlen(end), end);
}

static bool has_any(const char *name, const char *const *words)
{
    while (*words && !query_name_has(name, *words))
        words++;
    return *words != NULL;
}

static void add_label(struct arena *arena, struct promql_label **list, const char *name)
{
    while (*list && !is_same_text((*list)->name, name))
        list = &(*list)->next;
    if (!*list && (*list = arena_alloc(arena, sizeof **list)) != NULL)
        (*list)->name = name;
}

/* ---- the status ---- */

static bool looks_like_statuses(const char *value)
{
    return strpbrk(value, "12345") && value[strspn(value, "0123456789xX.*+?|[]()-{}^$\\d")] == '\0';
}

/*
 * Is it a matcher on the status? A request of the model ends with 200 or with 500. A label of any
 * name that tells those two apart is taken for the status.
 */
static bool read_status(const struct promql_matcher *m, enum query_outcomes *ret_outcomes)
{
    static const char *const of_status[] = {"code", "status", NULL};
    const struct promql_matcher as_status = {"status", m->op, m->value, NULL};

    *ret_outcomes = status_outcomes(m);
    if (*ret_outcomes != QUERY_ALL_REQUESTS)
        return true;
    if (query_name_has(m->label, "grpc") && has_any(m->label, of_status)) {
        if (!promql_lets_through(m, "OK") && !promql_lets_through(m, "0"))
            *ret_outcomes = QUERY_NO_REQUESTS;
        return true;
    }
    if (!looks_like_statuses(m->value))
        return false;
    *ret_outcomes = status_outcomes(&as_status);
    if (*ret_outcomes != QUERY_ALL_REQUESTS)
        return true;
    /* The application may well answer 201, so the model cannot say that nothing does. */
    if (!has_any(m->label, of_status) || (*m->value == '2' && !strpbrk(m->value, "|5")))
        return false;
    if (!promql_lets_through(m, "200") && !promql_lets_through(m, "2xx"))
        *ret_outcomes = QUERY_NO_REQUESTS;
    return true;
}

static bool has_status(const struct promql_tree *selector, bool of_http_only)
{
    enum query_outcomes unused;

    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (!(of_http_only && query_name_has(m->label, "grpc")) && read_status(m, &unused))
            return true;
    return false;
}

/* A plain HTTP request has no gRPC status, so it passes grpc_status!~"2|14" even if it fails. */
static bool is_idle_grpc_status(const struct selecting *s, const struct selection *one,
                                const struct promql_matcher *m)
{
    const bool is_grpc = s->x->is_grpc || (one->family && known_values_of(one->family, m->label));

    return !is_grpc && query_name_has(m->label, "grpc") && has_status(one->selector, true) &&
           promql_lets_through(m, "") && promql_lets_through(m, "0");
}

/* ---- the versions ---- */

static bool names_target(const struct spec *spec, const struct promql_matcher *m)
{
    return strstr(m->value, spec->target_name) || strstr(m->value, spec->service_name);
}

static enum query_versions versions_of(const struct spec *spec, const struct promql_matcher *m)
{
    if (spec->in_place && strstr(m->value, METRIC_SOME_HASH))
        return *m->op == '=' ? QUERY_OF_CANARY : QUERY_OF_PRIMARY;
    return query_matcher_versions(m, spec->target_name, spec->service_name);
}

/* Only Services are called TARGET-canary. */
static bool asks_for_nobody(const struct spec *spec, const struct promql_matcher *m)
{
    const enum label_subject subject = exporter_label_subject(m->label);
    const char *name = strstr(m->value, spec->target_name);

    return *m->op == '=' && (subject == LABEL_POD || subject == LABEL_WORKLOAD) && name &&
           strncmp(name + strlen(spec->target_name), "-canary", strlen("-canary")) == 0;
}

static bool selects_nobody(const struct spec *spec, const struct promql_tree *selector)
{
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (asks_for_nobody(spec, m) && versions_of(spec, m) == QUERY_OF_UNKNOWN)
            return true;
    return false;
}

/* ---- names that are known ---- */

static void blame(struct selecting *s, const char *what, const char *word, const char *const *names)
{
    const char *near = nearest_name(word, strlen(word), names);

    if (s->all->mistake)
        return;
    s->all->mistake =
        arena_printf(s->x->arena, "%s, which %s does not list", what, s->x->known->file);
    s->all->hint = near ? arena_printf(s->x->arena, "did you mean \"%s\"?", near) : NULL;
}

static void select_nothing(struct selection *one)
{
    one->canary = one->primary = false;
}

/* A label that a series lacks is empty. ingress-nginx fills `canary` only during a release. */
static bool lacks_label(struct selecting *s, struct selection *one, const struct promql_matcher *m)
{
    bool passes;

    if (!one->family || known_values_of(one->family, m->label) || is_same_text(m->label, "canary"))
        return false;
    passes = promql_lets_through(m, "");
    if (!passes)
        select_nothing(one);
    if (!passes || nearest_name(m->label, strlen(m->label), one->family->labels))
        blame(s, arena_printf(s->x->arena, "label %s of %s", m->label, one->selector->name),
              m->label, one->family->labels);
    return true;
}

static void check_values(struct selecting *s, struct selection *one, const struct promql_matcher *m)
{
    const char *const *values = one->family ? known_values_of(one->family, m->label) : NULL;

    if (!values || !*values)
        return;
    for (const char *const *v = values; *v; v++)
        if (promql_lets_through(m, *v))
            return;
    select_nothing(one);
    blame(s, arena_printf(s->x->arena, "%s%s\"%s\"", m->label, m->op, m->value), m->value, values);
}

/* ---- one selector ---- */

/* Returns whether the matcher is a filter. */
static bool apply(struct selecting *s, struct selection *one, const struct promql_matcher *m,
                  bool *guessed)
{
    const struct spec *spec = s->x->spec;
    enum query_outcomes outcomes;
    enum query_versions versions;

    if (lacks_label(s, one, m) || is_same_text(m->value, ".*") || is_same_text(m->value, ".+"))
        return false;
    if (is_same_text(m->label, "le") || is_same_text(m->label, "quantile")) {
        check_values(s, one, m);
        return false;
    }
    if (read_status(m, &outcomes)) {
        if (!is_idle_grpc_status(s, one, m))
            one->outcomes &= outcomes;
        add_label(s->x->arena, &s->all->status_labels, m->label);
        return false;
    }
    if (strstr(m->label, "namespace") && promql_lets_through(m, spec->ns))
        return false;
    versions = versions_of(spec, m);
    *guessed = *guessed || versions == QUERY_OF_UNKNOWN;
    one->canary = one->canary && versions != QUERY_OF_PRIMARY;
    one->primary = one->primary && versions != QUERY_OF_CANARY;
    if (versions != QUERY_OF_BOTH)
        add_label(s->x->arena, &s->all->version_labels, m->label);
    else if (!names_target(spec, m))
        check_values(s, one, m);
    return versions == QUERY_OF_UNKNOWN || (versions == QUERY_OF_BOTH && !names_target(spec, m));
}

static const struct promql_matcher *first_missing(const struct filter *wanted,
                                                  const struct filter *in)
{
    for (; wanted; wanted = wanted->next) {
        const struct promql_matcher *m = wanted->matcher;
        const struct filter *f = in;

        while (f && !(is_same_text(f->matcher->label, m->label) && *f->matcher->op == *m->op &&
                      is_same_text(f->matcher->value, m->value)))
            f = f->next;
        if (!f)
            return m;
    }
    return NULL;
}

/* A filter that all selectors share is taken to let every request through. */
static void compare_filters(struct selecting *s, const struct filter *filters)
{
    const struct promql_matcher *odd = first_missing(s->filters, filters);

    if (!s->has_filters) {
        s->has_filters = true;
        s->filters = filters;
        return;
    }
    odd = odd ? odd : first_missing(filters, s->filters);
    if (odd)
        s->why_not =
            arena_printf(s->x->arena, "the model does not know which requests have %s%s\"%s\"",
                         odd->label, odd->op, odd->value);
}

static void apply_matchers(struct selecting *s, struct selection *one)
{
    struct filter *filters = NULL, *added;
    bool guessed = false;

    for (const struct promql_matcher *m = one->selector->matchers; m; m = m->next)
        if (apply(s, one, m, &guessed) &&
            (added = arena_alloc(s->x->arena, sizeof *added)) != NULL) {
            *added = (struct filter){m, filters};
            filters = added;
        }
    if (guessed && one->canary && one->primary) {
        one->primary = false;
        s->all->guesses_version = true;
    }
    if ((one->canary || one->primary) && one->outcomes != QUERY_NO_REQUESTS)
        compare_filters(s, filters);
}

static void read_form(struct selection *one, bool in_histogram)
{
    const char *name = one->selector->name;

    one->form = ends_in(name, "_bucket") ? SERIES_BUCKETS
                : ends_in(name, "_sum")  ? SERIES_SUM
                : in_histogram && !ends_in(name, "_count") && !ends_in(name, "_total")
                    ? SERIES_NATIVE
                    : SERIES_COUNT;
    for (const struct promql_matcher *m = one->selector->matchers; m; m = m->next)
        if (is_same_text(m->label, "quantile") && one->selector->range_ms == 0 &&
            num_parse(m->value, strlen(m->value), &one->quantile))
            one->form = SERIES_SUMMARY;
}

static bool counts_same_as_status(const struct promql_tree *t, const char *name)
{
    bool found = t->kind == PROMQL_SERIES && is_same_text(t->name, name) && has_status(t, false);

    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = counts_same_as_status(part, name);
    return found;
}

static bool resembles_known_name(const struct known_series *known, const char *name)
{
    return known && (strstr(name, "request") || strstr(name, "response")) &&
           nearest_name(name, strlen(name), known->names);
}

/* Only the name can tell, so a doubt is a no. */
static bool is_about_requests(const struct selecting *s, const struct selection *one)
{
    /* clang-format off */
    static const char *const others[] = {
        "byte", "size", "cpu", "memory", "gc", "db", "sql", "queue", "cache", "client", "outgoing",
        "outbound", "retry", "retries", "connection", "container", "kube", NULL};
    static const char *const ends[] = {
        "requests_total", "request_total", "responses_total", "response_total", "requests",
        "request_count", "requests_count", "_rq", "_rq_total", "handled_total", NULL};
    static const char *const of_requests[] = {"request", "response", "http", "rpc", "rq", NULL};
    /* clang-format on */
    const char *name = one->selector->name;

    if (exporter_of_series(name))
        return true;
    if (has_any(name, others) || ends_in(name, "seconds_total") ||
        (one->form != SERIES_COUNT && !query_name_is_about_time(name) &&
         !(one->form == SERIES_NATIVE && has_any(name, of_requests))))
        return false;
    for (size_t i = 0; ends[i]; i++)
        if (ends_in(name, ends[i]))
            return true;
    return s->meaning->measures.kind != QUERY_OTHER || resembles_known_name(s->x->known, name) ||
           counts_same_as_status(s->meaning->tree, name) ||
           (query_name_is_about_time(name) && has_any(name, of_requests));
}

/* The bucket le="+Inf" has all requests, however long they took. */
static bool reads_time(const struct selection *one, bool only_counts)
{
    for (const struct promql_matcher *m = one->selector->matchers; m; m = m->next)
        if (is_same_text(m->label, "le") && is_same_text(m->op, "=") &&
            is_same_text(m->value, "+Inf"))
            return false;
    return one->form != SERIES_COUNT && !only_counts;
}

/* The sum of all buckets is a multiple of the requests, and a share of two such sums has no time. */
static bool adds_all_buckets(const struct selection *one, const char *histogram)
{
    for (const struct promql_matcher *m = one->selector->matchers; m; m = m->next)
        if (strcmp(m->label, "le") == 0)
            return false;
    return one->form == SERIES_BUCKETS && !histogram;
}

static void add_selector(struct selecting *s, const struct promql_tree *t, const char *histogram)
{
    struct arena *arena = s->x->arena;
    struct selection *one = arena_alloc(arena, sizeof *one);

    if (!one || ++s->count > SELECTORS_MAX) {
        s->why_not = arena_printf(arena, "its query has more than %d selectors", SELECTORS_MAX);
        return;
    }
    *one = (struct selection){.selector = t,
                              .family = s->x->known ? known_family_of(s->x->known, t->name) : NULL,
                              .canary = true,
                              .primary = true,
                              .outcomes = query_name_outcomes(t->name),
                              .unit_ms = query_name_unit_ms(t->name),
                              .next = s->all->first};
    s->all->first = one;
    read_form(one, histogram != NULL);
    if (selects_nobody(s->x->spec, t))
        select_nothing(one);
    if (!*t->name || (!one->family && !is_about_requests(s, one))) {
        if (one->canary) /* of pods that never exist, any series is known: it is empty */
            s->why_not = arena_printf(arena, "%s counts neither requests nor their time",
                                      *t->name ? t->name : "a series without a name");
        return;
    }
    if (s->x->known && !one->family) {
        select_nothing(one);
        blame(s, arena_printf(arena, "the series %s", t->name), t->name, s->x->known->names);
        return;
    }
    if (one->family && one->family->unit_ms > 0)
        one->unit_ms = one->family->unit_ms;
    if (reads_time(one, histogram && is_same_text(histogram, "histogram_count"))) {
        s->all->reads_time = s->all->reads_time || !adds_all_buckets(one, histogram);
        if (one->unit_ms <= 0)
            s->why_not = arena_printf(arena, "the name %s tells no unit", t->name);
    }
    apply_matchers(s, one);
}

/* `histogram` is the nearest function around `t` that takes a histogram, or NULL. */
static void add_selectors(struct selecting *s, const struct promql_tree *t, const char *histogram)
{
    if (t->kind == PROMQL_SERIES)
        add_selector(s, t, histogram);
    if (t->kind == PROMQL_CALL && strncmp(t->name, "histogram_", strlen("histogram_")) == 0)
        histogram = t->name;
    for (const struct promql_tree *part = t->first; part && !s->why_not; part = part->next)
        add_selectors(s, part, histogram);
}

const char *selections_of(const struct selection_context *x, const struct metric_meaning *meaning,
                          struct selections *ret_all)
{
    struct selections all = {0};
    struct selecting s = {.x = x, .meaning = meaning, .all = &all};
    const char *beyond = promql_beyond_evaluator(x->arena, meaning->tree);

    if (beyond)
        s.why_not = arena_printf(x->arena, "its query has %s, which is not evaluated", beyond);
    else
        add_selectors(&s, meaning->tree, NULL);
    add_label(x->arena, &all.version_labels, "pod");
    if (arena_failed(x->arena))
        return "out of memory";
    if (!s.why_not)
        *ret_all = all;
    return s.why_not;
}
