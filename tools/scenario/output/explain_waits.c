/* What `explain` says about the waits of the verdict (engine/counted.h). */
#include "engine/counted.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "engine/request_waits.h"
#include "tools/scenario/output/explain.h"

static bool waits_for_requests(const struct spec *spec)
{
    return counted_is_used(spec) && !spec->skip_analysis;
}

ms_t explain_last_check_wait_ms(const struct spec *spec)
{
    const ms_t interval_ms = spec->analysis.interval_ms;
    const int64_t at_limit =
        (request_waits_limit_ms(spec, 0) - counted_slack_ms(spec) + interval_ms - 1) / interval_ms;

    return waits_for_requests(spec) ? most(at_limit - counted_checks_to_last(spec), 0) * interval_ms
                                    : 0;
}

/* The most requests that a metric demands of a version, by `min-samples` or `gather`; or 0. */
static uint64_t demanded_requests(const struct spec *spec)
{
    uint64_t requests = 0;

    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        const struct judge_spec *judge = &spec->analysis.metrics[i].judge;

        if (judge_counts(judge) && judge->min_samples > requests)
            requests = judge->min_samples;
    }
    return requests;
}

static void add_waits_after_failure(struct strbuf *out, const struct spec *spec)
{
    const ms_t usual_ms = request_waits_limit_ms(spec, 0);
    const ms_t longest_ms = request_waits_limit_ms(spec, spec->analysis.threshold);

    strbuf_addf(out, "After a failed check, a pass waits up to %s, and the last one up to %s",
                duration_text(counted_longest_window_wait_ms(spec)).text,
                duration_text(usual_ms).text);
    if (longest_ms > usual_ms)
        strbuf_addf(out, " (%s after errors)", duration_text(longest_ms).text);
    strbuf_adds(out, ".\n");
}

void explain_request_waits(struct strbuf *out, const struct spec *spec)
{
    const ms_t last_ms = explain_last_check_wait_ms(spec);
    const ms_t all_ms = request_waits_longest(spec, spec->analysis.threshold).ms;
    const int64_t unjudged = request_waits_unjudged_ticks(spec, spec->analysis.threshold);

    if (!waits_for_requests(spec))
        return;
    if (last_ms > 0)
        strbuf_addf(out, "The last check waits for %u requests, for up to %s more.\n",
                    counted_requests(spec), duration_text(last_ms).text);
    if (demanded_requests(spec) > 0)
        strbuf_addf(out,
                    "A version with fewer than %llu requests is rolled back, and tried again when "
                    "traffic returns.\n",
                    (unsigned long long)demanded_requests(spec));
    if (spec->analysis.threshold > 1)
        add_waits_after_failure(out, spec);
    if (all_ms > last_ms)
        strbuf_addf(out, "The waits for requests add up to %s at most.\n", duration_text(all_ms).text);
    if (unjudged > 0 && unjudged < MS_NEVER / spec->analysis.interval_ms)
        strbuf_addf(out, "Checks without requests can add up to %s more.\n",
                    duration_text(unjudged * spec->analysis.interval_ms).text);
}
