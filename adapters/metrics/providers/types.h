/*
 * adapters/metrics/providers/types.h — the metric servers that a MetricTemplate may name, and their settings.
 *
 * To add one: a line here, and a file provider_NAME.c beside it that defines provider_NAME
 * (provider_int.h says what is in it). `check`, the operator and the fuzzer follow from the two;
 * the schema crds/metrictemplate.yaml needs the name as well, which
 * tests/unit/test_names_everywhere.c proves, and tests/unit/test_evidence.c needs its answers to
 * the cases that all sources meet.
 */
#ifndef COALMINE_METRICS_TYPES_H
#define COALMINE_METRICS_TYPES_H

#include <stdbool.h>
#include <stddef.h>

/* spec.provider of a MetricTemplate. */
enum metric_setting {
    SET_ADDRESS = 1 << 0,
    SET_SECRET = 1 << 1,
    SET_REGION = 1 << 2,
    SET_HEADERS = 1 << 3,
    SET_INSECURE = 1 << 4,
    SET_WINDOW = 1 << 5, /* computes with the metric's interval, which must be a duration */
    SET_URL = 1 << 6,    /* an address is a URL */
    SET_AMBIENT = 1 << 7, /* credentials may also come from the machine */
    SET_PROMQL = 1 << 8   /* it speaks the API of Prometheus */
};

#define SET_OF_PROMETHEUS (SET_PROMQL | SET_URL | SET_SECRET | SET_HEADERS | SET_INSECURE)

/* X(name, needed, used): provider_NAME asks it. In the order of the schema. */
/* clang-format off */
#define METRIC_TYPES(X) \
    X(prometheus,      SET_ADDRESS,              SET_OF_PROMETHEUS) \
    X(influxdb,        SET_ADDRESS,              SET_URL | SET_SECRET) \
    X(datadog,         SET_SECRET,               SET_URL | SET_WINDOW) \
    X(externalmetrics, 0,                        SET_SECRET | SET_INSECURE) \
    X(stackdriver,     SET_SECRET,               SET_AMBIENT | SET_URL) \
    X(cloudwatch,      SET_REGION,               SET_URL | SET_SECRET | SET_WINDOW) \
    X(newrelic,        SET_SECRET,               SET_URL | SET_WINDOW) \
    X(graphite,        SET_ADDRESS,              SET_URL | SET_SECRET | SET_INSECURE) \
    X(dynatrace,       SET_ADDRESS | SET_SECRET, SET_URL | SET_WINDOW) \
    X(keptn,           0,                        0) \
    X(splunk,          SET_ADDRESS | SET_SECRET, SET_WINDOW) \
    X(azuremonitor,    SET_ADDRESS,              SET_OF_PROMETHEUS)
/* clang-format on */

struct metric_type {
    const char *name;
    unsigned needed, used; /* enum metric_setting; `used` holds all that is needed */
};
/* Never NULL: an unknown name has a row of its own, with a NULL name. */
const struct metric_type *metric_type_find(const char *name);
/* Are its queries PromQL? NULL is fine. */
bool metric_type_is_promql(const char *name);
/* "an address", of those settings that may be needed. */
const char *metric_setting_words(enum metric_setting setting);
/*
 * Can a source of this type be asked with the settings that are `given`? If not, `check`, `explain`
 * and the operator refuse it in the same words: METRIC_NEEDS with the type and the words of the
 * setting that is returned. 0 = it can.
 */
#define METRIC_NEEDS "provider %s needs %s"
enum metric_setting metric_type_lacks(const char *type, unsigned given);
/* The names, NULL-terminated, in the order of the schema. */
const char *const *metric_type_names(void);

#endif
