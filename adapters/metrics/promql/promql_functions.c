/* The tables of PromQL's functions and aggregations. */
#include "adapters/metrics/promql/promql_functions.h"

#include <string.h>

#include "adapters/base/diag.h"
#include "adapters/metrics/promql/promql_scan.h"

#define COUNT(table) (sizeof(table) / sizeof *(table))

static const struct promql_signature functions[] = {
    {"abs", "v", PROMQL_VECTOR},
    {"absent", "v", PROMQL_VECTOR},
    {"absent_over_time", "m", PROMQL_VECTOR},
    {"acos", "v", PROMQL_VECTOR},
    {"acosh", "v", PROMQL_VECTOR},
    {"asin", "v", PROMQL_VECTOR},
    {"asinh", "v", PROMQL_VECTOR},
    {"atan", "v", PROMQL_VECTOR},
    {"atanh", "v", PROMQL_VECTOR},
    {"avg_over_time", "m", PROMQL_VECTOR},
    {"ceil", "v", PROMQL_VECTOR},
    {"changes", "m", PROMQL_VECTOR},
    {"clamp", "vss", PROMQL_VECTOR},
    {"clamp_max", "vs", PROMQL_VECTOR},
    {"clamp_min", "vs", PROMQL_VECTOR},
    {"cos", "v", PROMQL_VECTOR},
    {"cosh", "v", PROMQL_VECTOR},
    {"count_over_time", "m", PROMQL_VECTOR},
    {"day_of_month", "V", PROMQL_VECTOR},
    {"day_of_week", "V", PROMQL_VECTOR},
    {"day_of_year", "V", PROMQL_VECTOR},
    {"days_in_month", "V", PROMQL_VECTOR},
    {"deg", "v", PROMQL_VECTOR},
    {"delta", "m", PROMQL_VECTOR},
    {"deriv", "m", PROMQL_VECTOR},
    {"double_exponential_smoothing", "mss", PROMQL_VECTOR},
    {"exp", "v", PROMQL_VECTOR},
    {"first_over_time", "m", PROMQL_VECTOR},
    {"floor", "v", PROMQL_VECTOR},
    {"histogram_avg", "v", PROMQL_VECTOR},
    {"histogram_count", "v", PROMQL_VECTOR},
    {"histogram_fraction", "ssv", PROMQL_VECTOR},
    {"histogram_quantile", "sv", PROMQL_VECTOR},
    {"histogram_quantiles", "vts*", PROMQL_VECTOR},
    {"histogram_stddev", "v", PROMQL_VECTOR},
    {"histogram_stdvar", "v", PROMQL_VECTOR},
    {"histogram_sum", "v", PROMQL_VECTOR},
    {"holt_winters", "mss", PROMQL_VECTOR},
    {"hour", "V", PROMQL_VECTOR},
    {"idelta", "m", PROMQL_VECTOR},
    {"increase", "m", PROMQL_VECTOR},
    {"info", "vV", PROMQL_VECTOR},
    {"irate", "m", PROMQL_VECTOR},
    {"label_join", "vttT*", PROMQL_VECTOR},
    {"label_replace", "vtttt", PROMQL_VECTOR},
    {"last_over_time", "m", PROMQL_VECTOR},
    {"ln", "v", PROMQL_VECTOR},
    {"log10", "v", PROMQL_VECTOR},
    {"log2", "v", PROMQL_VECTOR},
    {"mad_over_time", "m", PROMQL_VECTOR},
    {"max_over_time", "m", PROMQL_VECTOR},
    {"min_over_time", "m", PROMQL_VECTOR},
    {"minute", "V", PROMQL_VECTOR},
    {"month", "V", PROMQL_VECTOR},
    {"pi", "", PROMQL_SCALAR},
    {"predict_linear", "ms", PROMQL_VECTOR},
    {"present_over_time", "m", PROMQL_VECTOR},
    {"quantile_over_time", "sm", PROMQL_VECTOR},
    {"rad", "v", PROMQL_VECTOR},
    {"rate", "m", PROMQL_VECTOR},
    {"resets", "m", PROMQL_VECTOR},
    {"round", "vS", PROMQL_VECTOR},
    {"scalar", "v", PROMQL_SCALAR},
    {"sgn", "v", PROMQL_VECTOR},
    {"sin", "v", PROMQL_VECTOR},
    {"sinh", "v", PROMQL_VECTOR},
    {"sort", "v", PROMQL_VECTOR},
    {"sort_by_label", "vtT*", PROMQL_VECTOR},
    {"sort_by_label_desc", "vtT*", PROMQL_VECTOR},
    {"sort_desc", "v", PROMQL_VECTOR},
    {"sqrt", "v", PROMQL_VECTOR},
    {"stddev_over_time", "m", PROMQL_VECTOR},
    {"stdvar_over_time", "m", PROMQL_VECTOR},
    {"sum_over_time", "m", PROMQL_VECTOR},
    {"tan", "v", PROMQL_VECTOR},
    {"tanh", "v", PROMQL_VECTOR},
    {"time", "", PROMQL_SCALAR},
    {"timestamp", "v", PROMQL_VECTOR},
    {"ts_of_first_over_time", "m", PROMQL_VECTOR},
    {"ts_of_last_over_time", "m", PROMQL_VECTOR},
    {"ts_of_max_over_time", "m", PROMQL_VECTOR},
    {"ts_of_min_over_time", "m", PROMQL_VECTOR},
    {"vector", "s", PROMQL_VECTOR},
    {"year", "V", PROMQL_VECTOR},
};
static const struct promql_signature aggregations[] = {
    {"avg", "v", PROMQL_VECTOR},     {"bottomk", "sv", PROMQL_VECTOR},
    {"count", "v", PROMQL_VECTOR},   {"count_values", "tv", PROMQL_VECTOR},
    {"group", "v", PROMQL_VECTOR},   {"limit_ratio", "sv", PROMQL_VECTOR},
    {"limitk", "sv", PROMQL_VECTOR}, {"max", "v", PROMQL_VECTOR},
    {"min", "v", PROMQL_VECTOR},     {"quantile", "sv", PROMQL_VECTOR},
    {"stddev", "v", PROMQL_VECTOR},  {"stdvar", "v", PROMQL_VECTOR},
    {"sum", "v", PROMQL_VECTOR},     {"topk", "sv", PROMQL_VECTOR},
};

const struct promql_signature *promql_function(const char *name, size_t len)
{
    for (size_t i = 0; i < COUNT(functions); i++)
        if (strlen(functions[i].name) == len && memcmp(name, functions[i].name, len) == 0)
            return &functions[i];
    return NULL;
}

const struct promql_signature *promql_aggregation(const char *name, size_t len)
{
    for (size_t i = 0; i < COUNT(aggregations); i++)
        if (scan_is_word(name, len, aggregations[i].name))
            return &aggregations[i];
    return NULL;
}

const char *promql_nearest_function(const char *name, size_t len)
{
    const char *names[COUNT(functions) + COUNT(aggregations) + 1];

    for (size_t i = 0; i < COUNT(functions); i++)
        names[i] = functions[i].name;
    for (size_t i = 0; i < COUNT(aggregations); i++)
        names[COUNT(functions) + i] = aggregations[i].name;
    names[COUNT(functions) + COUNT(aggregations)] = NULL;
    return nearest_name(name, len, names);
}
