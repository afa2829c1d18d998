#include "adapters/metrics/statuses.h"

#include <string.h>

#include "adapters/metrics/exporters.h"

/*
 * Each row is one way to write a status, in a label whose name has one of the words. `failed` are
 * failures of the server. `odd` is other trouble, which no simulated request has.
 */
/* clang-format off */
static const struct wording {
    const char *labels[6], *good, *failed[4], *odd[3];
} wordings[] = {
    {{"grpc"},                        "0",              {"2", "13", "14"},             {NULL}},
    {{"code", "status"},              "200",            {"500", "503"},                {"404", "400"}},
    {{"code", "status", "class"},     "2xx",            {"5xx"},                       {NULL}},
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

/* Is there a value for which the matcher gives this answer? */
static bool answers_any(const struct promql_matcher *m, const char *const *values, bool answer)
{
    while (*values && promql_lets_through(m, *values) != answer)
        values++;
    return *values != NULL;
}

enum query_outcomes status_outcomes(const struct promql_matcher *m)
{
    for (const struct wording *w = wordings; w < WORDINGS_END; w++) {
        bool good;

        if (!is_for(w, m->label))
            continue;
        good = promql_lets_through(m, w->good);
        if (answers_any(m, w->failed, !good))
            return good ? QUERY_SUCCEEDED : QUERY_FAILED;
    }
    return QUERY_ALL_REQUESTS;
}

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

bool status_is_failure(const char *value)
{
    const struct promql_matcher failures = {"", "=~", HTTP_FAILURES "|" GRPC_FAILURE_NAMES, NULL};

    return promql_lets_through(&failures, value);
}

const struct status_form *status_form_of(const char *series, const char *label, const char *value)
{
    /* clang-format off */
    static const struct {
        const char *in_series, *seen;
        struct status_form form;
    } rows[] = {
        {"",     "[1-5][0-9xX]{2}",          {"", EXCEPT("", HTTP_FAILURES), REFUSED("")}},
        {"rpc_", "0",                        {"codes=grpc", EXCEPT("", GRPC_FAILURE_NUMBERS), NULL}},
        {"rpc_", "OK",                       {"codes=grpc", EXCEPT("", GRPC_FAILURE_NAMES), NULL}},
        {"",     "succeeded|completed|done", {"good=success,ok,succeeded,completed,done",
                                              "=~\"success|ok|succeeded|completed|done\"", NULL}},
        {"",     "success|ok",               {"good=success,ok", "=~\"success|ok\"", NULL}},
    };
    /* clang-format on */
    const bool is_status = strstr(label, "status") || strstr(label, "code") ||
                           strstr(label, "Code") || strstr(label, "result") ||
                           strstr(label, "outcome");

    for (size_t i = 0; is_status && i < sizeof rows / sizeof *rows; i++)
        if (strstr(series, rows[i].in_series) &&
            promql_lets_through(&(struct promql_matcher){label, "=~", rows[i].seen, NULL}, value))
            return &rows[i].form;
    return NULL;
}
