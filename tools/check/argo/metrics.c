/* What a metric makes of its answers: CM903, CM906, CM908, CM914, CM917 and CM919. */
#include <math.h>

#include "adapters/base/url.h"
#include "tools/argo/condition_syntax.h"
#include "tools/check/argo/argo.h"
#include "adapters/metrics/promql/promql_lint.h"
#include "adapters/metrics/promql/promql_tree.h"
#include "adapters/metrics/queries/query_meaning.h"
#include "adapters/metrics/queries/query_tags.h"

/* The form of a metric's result (a list or one value), if known, and its parsed query. */
struct answers {
    bool known, is_list;
    const struct promql_tree *tree; /* NULL for Datadog */
};

static bool is_grouped(const struct argo_metric *m)
{
    const struct node *queries = node_get(m->settings, "queries");

    for (size_t i = 0; queries && queries->kind == NODE_MAP && i < queries->u.map.count; i++)
        if (query_tags_have_groups(node_text(queries->u.map.members[i].value)))
            return true;
    return query_tags_have_groups(m->query);
}

static struct answers answers_of(struct check *c, const struct argo_metric *m)
{
    const size_t len = strlen(m->query);
    const struct promql_tree *t;

    /* Only newer versions of Argo answer a grouped query with a list. */
    if (strcmp(m->provider, "datadog") == 0)
        return (struct answers){!is_grouped(m), false, NULL};
    /* A query that is an argument as a whole may be a scalar. */
    if (strcmp(m->provider, "prometheus") != 0 || strcmp(m->query, ARGO_UNKNOWN) == 0 ||
        !promql_lint(check_scratch(c), m->query, len, NULL, NULL) ||
        (t = promql_tree(check_scratch(c), m->query, len)) == NULL)
        return (struct answers){0};
    return (struct answers){true, t->type != PROMQL_SCALAR || argo_get(m->settings, "rangeQuery"),
                            t};
}

static enum argo_verdict verdict_of(const struct argo_metric *m, struct answers a, double value)
{
    return argo_judge(&m->conditions, (struct argo_answer){a.is_list, false, value});
}

static enum argo_verdict verdict_of_nothing(const struct argo_metric *m, struct answers a)
{
    double value;

    if (a.tree && query_answers_without_data(a.tree, &value))
        return isnan(value) ? ARGO_VERDICT_UNKNOWN : verdict_of(m, a, value);
    if (a.tree && !a.is_list)
        return verdict_of(m, a, (double)NAN);
    if (!a.tree && strstr(m->query, "default_zero("))
        return verdict_of(m, a, 0);
    return argo_judge(&m->conditions, (struct argo_answer){a.is_list, true, 0});
}

bool argo_needs_data(struct check *c, const struct argo_metric *m)
{
    const struct answers a = answers_of(c, m);
    const enum argo_verdict v = a.known ? verdict_of_nothing(m, a) : ARGO_VERDICT_UNKNOWN;

    return v == ARGO_VERDICT_ERROR || v == ARGO_VERDICT_FAILED;
}

/* ---- conditions that cannot be evaluated ---- */

#define ABORTS ": every measurement is an error, which aborts the release"

static const char *hint_for_word(const char *word)
{
    /* clang-format off */
    static const char *const hints[][2] = {
        {"=>", "write >="}, {"=<", "write <="}, {"=", "write =="}, {"<>", "write !="},
        {"&", "write &&"},  {"|", "write ||"},  {"AND", "write &&"}, {"OR", "write ||"},
        {",", "write a number with a point: 0.99"},
        {"%", "write a plain number: 0.99 for a share, or 99 if the query gives percent"},
    };
    /* clang-format on */

    for (size_t i = 0; i < sizeof hints / sizeof *hints; i++)
        if (strcmp(word, hints[i][0]) == 0)
            return hints[i][1];
    return "write a comparison, such as result[0] >= 0.99";
}

static bool has_slip(struct check *c, struct argo_at at, const char *condition, bool is_numeric)
{
    static const char *const names[] = {"result", "len",     "isNaN", "isInf", "isNil", "nil",
                                        "asInt",  "asFloat", "true",  "false", NULL};
    const struct argo_slip slip = argo_slip_of(condition, is_numeric);
    const char *word = check_text(c, "%.*s", (int)(slip.len < 60 ? slip.len : 60), slip.word),
               *near;

    if (argo_has_variable(condition))
        return false;
    switch (slip.kind) {
    case SLIP_NONE:
        return false;
    case SLIP_UNEXPECTED:
        argo_find_at(c, CM903, at, hint_for_word(word), "'%s' cannot stand here" ABORTS, word);
        break;
    case SLIP_UNFINISHED:
        argo_find_at(c, CM903, at, hint_for_word(word), "something is missing after '%s'" ABORTS,
                     word);
        break;
    case SLIP_UNKNOWN_NAME:
        near = nearest_name(word, strlen(word), names);
        argo_find_at(c, CM903, at,
                     near ? check_text(c, "did you mean '%s'?", near)
                          : "the answer is called result, and an argument {{args.NAME}}",
                     "a condition does not know the name '%s'" ABORTS, word);
        break;
    case SLIP_TEXT:
        argo_find_at(c, CM903, at, "remove the quotes",
                     "this compares a number with the text %s" ABORTS, word);
        break;
    case SLIP_NO_TRUTH:
        argo_find_at(c, CM903, at, hint_for_word(""), "this is neither true nor false" ABORTS);
        break;
    }
    return true;
}

/* Report a condition that takes a provider's list or record for a number. */
static bool compares_no_number(struct check *c, const struct argo_metric *m, struct argo_at at,
                               const char *condition)
{
    /* clang-format off */
    static const struct {
        const char *provider, *answer, *hint;
        bool has_records; /* its items are no numbers either */
    } shapes[] = {
        {"cloudWatch", "a list of records",     "write all(result[0].Values, {# < 5}), with your bound", true},
        {"graphite",   "a list",                "write result[0], or all(result, {# < 5}) with your bound", false},
        {"newRelic",   "a record, or a list of them", "write result.NAME, with the name that the query gives its value", false},
    };
    /* clang-format on */

    for (size_t i = 0; i < sizeof shapes / sizeof *shapes; i++) {
        if (strcmp(m->provider, shapes[i].provider) != 0 ||
            !argo_compares_whole(condition, shapes[i].has_records))
            continue;
        argo_find_at(c, CM903, at, shapes[i].hint,
                     "the answer is %s, and this takes it for a number" ABORTS, shapes[i].answer);
        return true;
    }
    return false;
}

static bool has_flaw(struct check *c, const struct argo_metric *m, const char *field,
                     const char *condition, struct answers a)
{
    const struct argo_at at = argo_member(m->at, field);
    const bool is_list = a.is_list;

    if (!a.known)
        return has_slip(c, at, condition, false) || compares_no_number(c, m, at, condition);
    switch (argo_flaw_of(condition, is_list)) {
    case FLAW_NONE:
        return false;
    case FLAW_NOT_UNDERSTOOD:
        if (!has_slip(c, at, condition, true) && !strstr(condition, ARGO_UNKNOWN))
            argo_find_at(c, CM914, at, NULL,
                         "this condition is not understood, so it is not checked");
        break;
    case FLAW_LIST_AS_NUMBER:
        argo_find_at(
            c, CM903, at, "write result[0]",
            "the answer is a list, and this takes it for a number: every measurement is an "
            "error, which aborts the release");
        break;
    case FLAW_NUMBER_AS_LIST:
        argo_find_at(
            c, CM903, at, "write result alone",
            "the answer is a number, and this takes it for a list: every measurement is an "
            "error, which aborts the release");
        break;
    case FLAW_BARE_ARGUMENT:
        argo_find_at(
            c, CM903, at,
            is_list && !strstr(condition, "result[") ? "write result[0] and {{args.NAME}}"
                                                     : "write {{args.NAME}}",
            "a condition has no variable args: every measurement is an error, which aborts "
            "the release");
        break;
    }
    return true;
}

/* ---- metrics that cannot fail ---- */

/*
 * Report bounds that every value meets, or that do not fit the scale of the query. Returns false if
 * it is known that no value can break the bounds.
 */
static bool bounds(struct check *c, const struct argo_metric *m, struct answers a)
{
    const struct argo_at at =
        argo_member(m->at, *m->conditions.success ? "successCondition" : "failureCondition");
    const enum query_scale scale = a.tree ? query_scale_of(c, m->query) : SCALE_UNKNOWN;
    enum scale_problem problem;
    struct scale_finding f;
    struct argo_bounds b;

    if (!argo_bounds_of(&m->conditions, a.is_list, &b))
        return true;
    if (!b.max.given && (b.min.given ? scale != SCALE_UNKNOWN && b.min.value <= 0 && !b.min.strict
                                     : !strstr(m->conditions.success, "len("))) {
        argo_find_at(c, CM908, at, "compare the result with a bound", "every value succeeds");
        return false;
    }
    problem = scale_problem_of(scale, &(struct threshold_range){.has_min = b.min.given,
                                                                .min = b.min.value,
                                                                .has_max = b.max.given,
                                                                .max = b.max.value});
    if (problem == SCALE_FINE)
        return true;
    f = scale_finding_of(scale, problem);
    argo_find_at(c, f.rule == CM304 ? CM908 : f.rule, at, f.hint, "%s", f.what);
    return f.rule != CM304;
}

/* ---- metrics that reject good versions ---- */

static bool is_inverted(struct check *c, const struct argo_metric *m, struct answers a)
{
    const struct query_meaning q = query_meaning(a.tree);
    const bool is_latency = q.kind == QUERY_QUANTILE || q.kind == QUERY_MEAN;
    const double top = is_latency ? 1e12 : q.full, bottom = is_latency ? 1e-12 : 0;
    const double best = q.kind == QUERY_SUCCESS_RATE ? top : bottom;
    const double worst = q.kind == QUERY_SUCCESS_RATE ? bottom : top;
    const bool has_failure = *m->conditions.failure != '\0';

    if (q.kind == QUERY_OTHER || m->dry_run || verdict_of(m, a, best) != ARGO_VERDICT_FAILED ||
        verdict_of(m, a, worst) != ARGO_VERDICT_SUCCESSFUL)
        return false;
    argo_find_at(
        c, CM917, argo_member(m->at, has_failure ? "failureCondition" : "successCondition"),
        has_failure ? "failureCondition says when the metric fails" : "reverse the comparison",
        "a version %s fails this metric, and the worst one passes",
        is_latency ? "that answers at once" : "without errors");
    return true;
}

static void address(struct check *c, const struct argo_analysis *a, const struct argo_metric *m)
{
    const char *field = strcmp(m->provider, "web") == 0 ? "url" : "address";
    const char *url = argo_fill(check_scratch(c), a, node_get(m->settings, field));
    const char *host = url_after_scheme(url);
    const bool has_host = host && host > url + 3 && *host != '\0' && *host != '/';

    if (*url && !has_host && !argo_has_variable(url) &&
        argo_find_word("prometheus graphite web", m->provider))
        argo_find_at(c, CM919, argo_member((struct argo_at){m->at.object, m->settings}, field),
                     "begin it with http:// or https://, and the host",
                     "'%.80s' is not a URL" ABORTS, url);
}

static bool is_measured_too_seldom(struct check *c, const struct argo_metric *m)
{
    if (!m->numbers_known || m->success_limit != 0 || argo_measurements(m) <= 0 ||
        argo_measurements(m) > m->failure_limit || (m->count != 0 && m->count != m->failure_limit))
        return false;
    argo_find_at(c, CM908, argo_member(m->at, "failureLimit"), "raise count, or lower failureLimit",
                 "it takes %lld failures to abort, and this metric is measured only %lld time%s",
                 (long long)m->failure_limit + 1, (long long)argo_measurements(m),
                 argo_measurements(m) == 1 ? "" : "s");
    return true;
}

/*
 * Report mistakes in the metric's conditions. Returns false if the conditions are known to let
 * every answer succeed.
 */
static bool conditions(struct check *c, const struct argo_metric *m)
{
    const struct answers a = answers_of(c, m);
    bool flawed;

    if (!*m->conditions.success && !*m->conditions.failure) {
        if (*m->query)
            argo_find_at(c, CM908, m->at, "add a successCondition",
                         "this metric has no condition, so every answer succeeds");
        return !*m->query;
    }
    flawed = has_flaw(c, m, "successCondition", m->conditions.success, a);
    flawed = has_flaw(c, m, "failureCondition", m->conditions.failure, a) || flawed;
    return !a.known || flawed || is_inverted(c, m, a) || bounds(c, m, a);
}

/* ---- analyses that pass without data ---- */

/*
 * Check whether the query may return NaN. Series that exist and do not grow make a ratio or a
 * quantile NaN, unless the query prevents it.
 */
static bool may_be_nan(const struct promql_tree *t)
{
    bool found = false;

    if (t == NULL || t->kind == PROMQL_SERIES || strcmp(t->name, ">") == 0)
        return false;
    if (strcmp(t->name, "histogram_quantile") == 0)
        return true;
    if (strcmp(t->name, "/") == 0 && t->first->next->kind == PROMQL_CALL &&
        strcmp(t->first->next->name, "sum") == 0)
        return true;
    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = may_be_nan(part);
    return found;
}

static bool passes_without_data(const struct argo_metric *m, struct answers a)
{
    return a.known &&
           (verdict_of_nothing(m, a) == ARGO_VERDICT_SUCCESSFUL ||
            (may_be_nan(a.tree) && verdict_of(m, a, (double)NAN) == ARGO_VERDICT_SUCCESSFUL));
}

/*
 * Report an analysis that passes without data (CM906). One metric that needs data prevents the
 * finding. Health checks and Jobs are ignored, because they say nothing about requests.
 */
static void no_data(struct check *c, const struct argo_analysis *analysis)
{
    const struct argo_metric *first = NULL;
    struct answers of_first = {0};
    bool needs_series = false;
    double value;

    for (const struct argo_metric *m = analysis->metrics; m; m = m->next) {
        struct answers a;

        if (m->dry_run || strcmp(m->provider, "web") == 0 || strcmp(m->provider, "job") == 0 ||
            (!*m->conditions.success && !*m->conditions.failure))
            continue;
        a = answers_of(c, m);
        if (!passes_without_data(m, a))
            return;
        needs_series = needs_series || verdict_of_nothing(m, a) != ARGO_VERDICT_SUCCESSFUL;
        of_first = first ? of_first : a;
        first = first ? first : m;
    }
    if (first == NULL)
        return;
    if (of_first.tree ? query_answers_without_data(of_first.tree, &value)
                      : strstr(first->query, "default_zero(") != NULL)
        argo_find_at(c, CM906,
                     (struct argo_at){first->at.object, node_get(first->settings, "query")},
                     "add a metric that demands some requests, or leave the fallback out",
                     "without data this query answers a value that succeeds: a version that serves "
                     "nothing passes");
    else
        argo_find_at(
            c, CM906,
            argo_member(first->at,
                        *first->conditions.success ? "successCondition" : "failureCondition"),
            "add a metric that demands some requests, or let no data fail", "%s",
            needs_series
                ? "NaN counts as a success: a version whose series exist, and that serves nothing, "
                  "passes"
                : "no data, or NaN, counts as a success: a version that serves nothing passes");
}

bool argo_rules_metrics(struct check *c, const struct argo_rollout *r,
                        const struct argo_analysis *a)
{
    bool may_fail = !a->complete || !a->metrics;

    for (const struct argo_metric *m = a->metrics; m; m = m->next) {
        const bool is_seldom = is_measured_too_seldom(c, m);
        const bool has_conditions = conditions(c, m);
        const bool has_time = !r || argo_has_time_to_fail(c, r, a, m);

        address(c, a, m);
        may_fail = may_fail || (!m->dry_run && !is_seldom && has_conditions && has_time);
    }
    if (a->complete)
        no_data(c, a);
    return may_fail;
}
