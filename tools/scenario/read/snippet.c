#include "tools/scenario/read/snippet.h"

#include <math.h>

#include "adapters/base/words.h"
#include "adapters/yaml/yaml_out.h"

void snippet_text(struct strbuf *out, const char *text)
{
    if (strpbrk(text, ",:?[]{}"))
        strbuf_add_json(out, text, strlen(text));
    else
        yaml_write_text(out, text);
}

void snippet_regexp(struct strbuf *out, const char *words)
{
    strbuf_adds(out, "\"/");
    for (const char *at = words; *at; at++) {
        if (starts_with(at, "…")) {
            strbuf_adds(out, ".*");
            at += strlen("…") - 1;
        } else if (strchr("\"\\^$*+?()[]{}|", *at)) {
            strbuf_addc(out, '.'); /* a backslash would need a second one for YAML */
        } else {
            strbuf_addc(out, *at);
        }
    }
    strbuf_adds(out, "/\"");
}

static enum metric_ask query_kind_of(const struct metric_spec *m)
{
    if (metric_is_success_rate(m))
        return METRIC_RATE;
    if (metric_is_duration(m))
        return METRIC_DURATION;
    return m->template_name ? METRIC_TEMPLATE : METRIC_INLINE;
}

bool snippet_can_fail(const struct metric_spec *m)
{
    double value;

    return !m->observe_only && verdict_value(m, query_kind_of(m), WANTED_BAD, &value);
}

/* Return one unit of a number's second digit: 10 for 500, and 0.1 for 1. Returns 1 for 0. */
static double small_step(double number)
{
    return fabs(number) > 0 ? pow(10, floor(log10(fabs(number)) + 1e-6) - 1) : 1;
}

static double just_below(double min)
{
    const double whole = min <= 1 ? 1 : 100;
    const bool is_like_success_rate = min > whole / 2 && min < whole;

    return min - small_step(is_like_success_rate ? whole - min : min);
}

void snippet_metric(struct strbuf *out, const struct metric_spec *m, enum wanted_verdict wanted)
{
    const enum metric_ask kind = query_kind_of(m);
    const struct threshold_range bounds = metric_bounds_for(m, kind);
    double value;

    snippet_text(out, m->name);
    /* A comparison with the primary needs more data than one number. */
    if (metric_is_compared(m) || !verdict_value(m, kind, wanted, &value)) {
        strbuf_adds(out, wanted == WANTED_BAD ? ": bad" : ": good");
        return;
    }
    if (wanted == WANTED_BAD && bounds.has_min && (bounds.min > 0 || !bounds.has_max))
        value = just_below(bounds.min);
    else if (wanted == WANTED_BAD) /* request-duration is cut to whole milliseconds */
        value = bounds.max + fmax(small_step(bounds.max), kind == METRIC_DURATION ? 1 : 0);
    strbuf_addf(out, ": %.12g", value);
}
