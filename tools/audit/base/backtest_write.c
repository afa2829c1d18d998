/* The figures of a backtest in words. */
#include "tools/audit/base/backtest.h"

static const struct {
    const char *name, *words;
} causes[FAILED_CAUSES] = {
    [FAILED_NO_CHECK] = {"noEnd", "in releases that never end"},
    [FAILED_BY_CHANCE] = {"chance", "from sampling noise"},
    [FAILED_WITHOUT_REQUESTS] = {"noRequests", "from too few requests"},
    [FAILED_IN_ERROR_BURSTS] = {"errorBursts", "in bursts of errors"},
    [FAILED_IN_SLOW_MINUTES] = {"slowMinutes", "in latency spikes"},
    [FAILED_ALWAYS_ERRORS] = {"usualErrors", "from its usual errors"},
    [FAILED_ALWAYS_SLOW] = {"usualLatency", "from its usual latency"},
    [FAILED_SHORT_WINDOW] = {"shortWindow", "from a window under two scrapes"},
};

const char *backtest_cause_name(enum whatif_cause cause)
{
    return causes[cause].name;
}

void backtest_add_span(struct strbuf *out, ms_t ms)
{
    const long long hours = (ms + HOUR_MS / 2) / HOUR_MS;

    if (ms < HOUR_MS / 2)
        strbuf_addf(out, "%lld minutes", (long long)ms / 60000);
    else if (hours < 48)
        strbuf_addf(out, "%lld hour%s", hours, hours == 1 ? "" : "s");
    else
        strbuf_addf(out, "%lld days", (hours + 12) / 24);
}

void backtest_add_count(struct strbuf *out, uint64_t count)
{
    uint64_t unit = 1;

    while (count / unit >= 1000)
        unit *= 1000;
    strbuf_addf(out, "%llu", (unsigned long long)(count / unit));
    for (unit /= 1000; unit > 0; unit /= 1000)
        strbuf_addf(out, ",%03llu", (unsigned long long)(count / unit % 1000));
}

void backtest_add_share(struct strbuf *out, double share)
{
    char text[16];

    strbuf_adds(out, whatif_percent(text, sizeof text, share));
}

/* Check whether the most frequent cause explains over half of the false rollbacks. */
static bool has_main_cause(const struct backtest *b)
{
    uint32_t all = 0;

    for (int cause = 0; cause < FAILED_CAUSES; cause++)
        all += b->causes[cause];
    return 2 * b->causes[b->cause] > all;
}

void backtest_add_stops(struct strbuf *out, const struct backtest *b)
{
    backtest_add_share(out, b->figures.false_rollbacks);
    if (b->fails_lately)
        strbuf_adds(out, " (always in the last day)");
    else if (b->at_night)
        strbuf_adds(out, ", mostly at night");
    else if (b->figures.false_rollbacks > 0)
        strbuf_addf(out, ", %s %s", has_main_cause(b) ? "mostly" : "partly", causes[b->cause].words);
}

void backtest_add_misses(struct strbuf *out, const struct budget *budget, const struct backtest *b)
{
    const double missed = 1 - b->figures.caught;

    if (b->figures.false_rollbacks > STOPS_MOST) { /* it stops them, but not for their faults */
        strbuf_adds(out, "cannot tell");
    } else if (b->price.least_errors <= 0) {
        strbuf_adds(out, b->price.least_slowdown > 0 ? "all errors" : "everything");
    } else if (b->figures.caught < budget->catch_share && missed < 0.95) {
        backtest_add_share(out, missed);
        strbuf_addf(out, " of releases with %g%% errors", 100 * budget->catch_errors);
    } else {
        strbuf_addf(out, "errors below %g%%", 100 * b->price.least_errors);
    }
}
