#include "adapters/metrics/queries/statuses.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/metrics/promql/exporters.h"

/*
 * Each row is one way to write a status, in a label whose name has one of the words. `failed` are
 * failures of the server. `odd` is other trouble, which no simulated request has.
 */
/* clang-format off */
static const struct wording {
    const char *labels[6], *good, *failed[5], *odd[3];
} wordings[] = {
    {{"grpc"},                        "0",              {"2", "13", "14"},             {NULL}},
    {{"code", "status"},              "200",            {"500", "503", "502", "504"},  {"404", "400"}},
    {{"code", "status", "class"},     "2xx",            {"5xx"},                       {"4xx"}},
    {{"code", "status", "class"},     "2XX",            {"5XX"},                       {"4XX"}},
    {{"code", "status"},              "OK",             {"Internal", "Unavailable", "INTERNAL"}, {NULL}},
    {{"code", "status"},              "STATUS_CODE_OK", {"STATUS_CODE_ERROR"},         {NULL}},
    {{"class"},                       "2",              {"5"},                         {NULL}},
    {{"status", "result", "outcome", "classification", "state"},
                                      "success",        {"error", "failure", "failed"}, {NULL}},
    {{"status", "result", "outcome"}, "ok",             {"error", "failure", "failed"}, {NULL}},
    {{"status", "result", "outcome"}, "SUCCESS",        {"SERVER_ERROR", "ERROR", "FAILURE"}, {"CLIENT_ERROR"}},
    {{"success", "ok"},               "true",           {"false"},                     {NULL}},
    {{"success"},                     "1",              {"0"},                         {NULL}},
    {{"error", "failed"},             "false",          {"true"},                      {NULL}},
    {{"error"},                       "0",              {"1"},                         {NULL}},
    {{"error"},                       "none",           {NULL},                        {"timeout"}},
    {{"exception"},                   "None",           {NULL},                        {"IOException"}},
    {{"exception"},                   "none",           {NULL},                        {"IOException"}},
    {{"level", "severity"},           "info",           {NULL},                        {"error"}},
    {{"level", "severity"},           "INFO",           {NULL},                        {"ERROR"}},
};
/* clang-format on */
#define WORDINGS_END (wordings + sizeof wordings / sizeof *wordings)

static bool is_for(const struct wording *w, const char *label)
{
    for (const char *const *word = w->labels; *word; word++)
        if (query_name_has(label, *word))
            return true;
    return false;
}

/* Does the matcher accept any of `values`? If `answer` is false: does it reject any? */
static bool answers_any(const struct promql_matcher *m, const char *const *values, bool answer)
{
    while (*values && promql_lets_through(m, *values) != answer)
        values++;
    return *values != NULL;
}

/* ---- the matchers of a selector ---- */

static const struct wording *const http_codes = &wordings[1];

static bool is_code(const char *value, char first)
{
    return *value == first && strlen(value) == 3 && strspn(value, "0123456789") == 3;
}

/* Do all matchers on the label compare with something like 404, 5xx or [45].. ? */
static bool asks_for_codes(const struct promql_tree *selector, const char *label)
{
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (strcmp(m->label, label) == 0 && (*m->value || *m->op == '=') &&
            (!strpbrk(m->value, "12345") ||
             m->value[strspn(m->value, "0123456789xX.*+?|[]()-{}^$\\d")] != '\0'))
            return false;
    return true;
}

/*
 * Does a matcher on `label` name a 2xx code? The application may well answer 201, so we cannot
 * claim that such a matcher selects nothing.
 */
static bool asks_for_success(const struct promql_tree *selector, const char *label)
{
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (strcmp(m->label, label) == 0 && *m->value == '2' && !strchr(m->value, '5') &&
            !query_compares_pattern(m))
            return true;
    return false;
}

static struct status_reading apply(const struct promql_tree *selector, const char *label,
                                   const struct wording *w)
{
    enum { GOOD = 1, ODD = 2, FIRST_FAILED = 4 };
    const char *values[8] = {w->good, w->odd[0] ? w->odd[0] : w->good};
    uint32_t passing = UINT32_MAX, failed = 0, differing;
    struct status_reading r = {.is_known = true, .meant = QUERY_ALL_REQUESTS};

    for (size_t i = 0; w->failed[i]; i++) {
        values[2 + i] = w->failed[i];
        failed |= (uint32_t)FIRST_FAILED << i;
    }
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (strcmp(m->label, label) == 0)
            passing &= promql_passing(m, values);
    differing = failed & (passing & GOOD ? ~passing : passing);
    r.outcomes = passing & GOOD ? QUERY_ALL_REQUESTS : QUERY_NO_REQUESTS;
    r.takes_refusals = passing & ODD;
    if (differing)
        r.meant = passing & GOOD ? QUERY_SUCCEEDED : QUERY_FAILED;
    r.is_partial = differing && !(differing & FIRST_FAILED) && is_code(w->good, '2');
    if (differing && !r.is_partial)
        r.outcomes = r.meant;
    return r;
}

static bool is_failure_word(const char *value)
{
    for (const struct wording *w = wordings; w < WORDINGS_END; w++)
        if (is_one_of(value, w->failed))
            return true;
    return false;
}

/*
 * Infer from the `listed` values of a status label which values mean success and failure. The
 * result's `good` is NULL if that is unclear.
 */
static struct wording wording_of(const char *label, const char *const *listed)
{
    static const char *const successes[] = {"succeeded", "completed", "done", NULL};
    struct wording found = {0};
    size_t count = 0;

    for (const struct wording *w = wordings; w < WORDINGS_END && !found.good; w++)
        if (w->failed[0] && is_for(w, label) && is_one_of(w->good, listed))
            found = *w;
    for (const char *const *v = listed; *v && !found.good; v++) {
        if (is_code(*v, '2'))
            found = *http_codes;
        if (is_code(*v, '2') || is_one_of(*v, successes))
            found.good = *v;
    }
    /* Any code may yet occur, but an application has its own words. */
    for (const char *const *v = listed; *v && found.good && !is_digit(*found.good); v++)
        if (count < 4 && strcmp(*v, found.good) != 0 && is_failure_word(*v)) {
            found.failed[count++] = *v;
            found.failed[count] = NULL;
        }
    return found.failed[0] ? found : (struct wording){0};
}

static bool has_codes_of_proxy(const char *series, const char *label)
{
    static const char *const labels[] = {ISTIO_STATUS, ENVOY_STATUS,  "status",
                                         "code",       "status_code", NULL};
    const struct exporter *e = exporter_of_series(series);

    return e && e->words[0] && is_one_of(label, labels);
}

/*
 * Does the selector match on `direction`? Any application may call a series response_total, but
 * only Linkerd's has that label.
 */
static bool is_of_linkerd(const struct promql_tree *selector)
{
    const struct promql_matcher *m = selector->matchers;

    while (m && strcmp(m->label, "direction") != 0)
        m = m->next;
    return m != NULL;
}

const char *status_label_instead(const struct promql_tree *selector, const char *label)
{
    static const char *const usual[] = {
        "status",      "code",      "status_code",      "statusCode",      ISTIO_STATUS,
        "http_status", "http_code", "http_status_code", "response_status", ENVOY_STATUS, NULL};
    const struct exporter *e = is_one_of(label, usual) ? exporter_of_series(selector->name) : NULL;

    if (!e || !e->status || strcmp(label, e->status) == 0)
        return NULL;
    /* Istio's own Envoys leave the prefix out. */
    if (strcmp(e->status, ENVOY_STATUS) == 0 && strcmp(label, ISTIO_STATUS) == 0)
        return NULL;
    return strcmp(e->family, "linkerd") != 0 || is_of_linkerd(selector) ? e->status : NULL;
}

static bool tells_refusals(struct status_reading r)
{
    return r.takes_refusals != ((r.outcomes & QUERY_SUCCEEDED) != 0);
}

/*
 * Work out which requests the matchers on `label` select when its real values are unknown. Assume
 * that the series write the status as the query does.
 */
static struct status_reading read_as_written(const struct promql_tree *selector, const char *label)
{
    const struct status_reading unknown = {
        .outcomes = QUERY_ALL_REQUESTS, .meant = QUERY_ALL_REQUESTS, .takes_refusals = true};
    const bool has_codes = strcmp(label, "le") != 0 && asks_for_codes(selector, label);
    const bool is_grpc = query_name_has(label, "grpc");
    struct status_reading r, widest = unknown;

    for (const struct wording *w = wordings; w < WORDINGS_END; w++) {
        if (!is_for(w, label) && !(has_codes && is_for(w, "code")))
            continue;
        r = apply(selector, label, w);
        if (r.meant != QUERY_ALL_REQUESTS)
            return r;
        if (!widest.is_known || r.outcomes > widest.outcomes ||
            (r.outcomes == widest.outcomes && tells_refusals(r)))
            widest = r;
    }
    if (!is_for(http_codes, label))
        return unknown;
    return is_grpc || (has_codes && !asks_for_success(selector, label)) ? widest : unknown;
}

struct status_reading status_of_selector(const struct promql_tree *selector, const char *label,
                                         const char *const *listed)
{
    const struct status_reading written = read_as_written(selector, label);
    struct wording real = listed ? wording_of(label, listed) : (struct wording){0};
    struct status_reading r;

    if (!real.good && has_codes_of_proxy(selector->name, label))
        real = *http_codes;
    if (!real.good)
        return written;
    r = apply(selector, label, &real);
    r.lists_class = listed && (is_one_of("5xx", listed) || is_one_of("5XX", listed));
    if (r.meant != QUERY_ALL_REQUESTS)
        return r;
    r.meant = written.meant;
    return written.is_known ? r : written;
}

/* ---- one matcher ---- */

bool status_needs_trouble(const struct promql_matcher *m)
{
    for (const struct wording *w = wordings; w < WORDINGS_END; w++)
        if (is_for(w, m->label) && !promql_lets_through(m, w->good) &&
            (answers_any(m, w->failed, true) || answers_any(m, w->odd, true)))
            return true;
    return false;
}

bool status_excludes_trouble(const struct promql_matcher *m)
{
    for (const struct wording *w = wordings; w < WORDINGS_END; w++)
        if (is_for(w, m->label) && promql_lets_through(m, w->good) && answers_any(m, w->odd, false))
            return true;
    return false;
}

bool status_may_be_in(const char *label)
{
    for (const struct wording *w = wordings; w < WORDINGS_END; w++)
        if (is_for(w, label))
            return true;
    return strstr(label, "status") || strstr(label, "code"); /* such as statusCode */
}

/*
 * Is `m` a status matcher that accepts exactly one of 200 and 500? A pattern for gRPC codes or for
 * words treats both alike.
 */
bool status_tells_http_failures(const struct promql_matcher *m)
{
    return status_may_be_in(m->label) && promql_can_apply(m) &&
           promql_lets_through(m, "200") != promql_lets_through(m, "500");
}

bool status_is_only_http(const struct promql_tree *selector)
{
    bool has_http_status = false;

    for (const struct promql_matcher *m = selector->matchers; m; m = m->next) {
        if (strstr(m->label, "rpc") && status_may_be_in(m->label))
            return false;
        has_http_status = has_http_status || status_tells_http_failures(m);
    }
    return has_http_status;
}

bool status_is_failure(const char *value)
{
    const struct promql_matcher failures = {"", "=~", "(?i)" HTTP_FAILURES "|" GRPC_FAILURE_NAMES,
                                            NULL};

    return promql_lets_through(&failures, value);
}

const struct status_form *status_form_of(const char *series, const char *label, const char *value)
{
    /* clang-format off */
    static const struct {
        const char *in_name, *seen; /* the name is that of the series or of the label */
        struct status_form form;
    } rows[] = {
        {"",     "[1-5][0-9xX]{2}",          {STATUS_HTTP, "", HTTP_GOOD(""), REFUSED("")}},
        {"rpc_", "0",                        {STATUS_GRPC, "codes=grpc", GRPC_GOOD(""), NULL}},
        {"rpc_", "OK",                       {STATUS_GRPC, "codes=grpc", GRPC_GOOD(""), NULL}},
        {"",     "succeeded|completed|done", {STATUS_WORDS, "good=success,ok,succeeded,completed,done",
                                              "=~\"success|ok|succeeded|completed|done\"", NULL}},
        {"",     "success|ok",               {STATUS_WORDS, "good=success,ok", "=~\"success|ok\"", NULL}},
    };
    /* clang-format on */
    const bool is_status = strstr(label, "status") || strstr(label, "code") ||
                           strstr(label, "Code") || strstr(label, "result") ||
                           strstr(label, "outcome");

    for (size_t i = 0; is_status && i < sizeof rows / sizeof *rows; i++)
        if ((strstr(series, rows[i].in_name) || strstr(label, rows[i].in_name)) &&
            promql_lets_through(&(struct promql_matcher){label, "=~", rows[i].seen, NULL}, value))
            return &rows[i].form;
    return NULL;
}
