#include "tools/audit/output/gains.h"

/* The past does not tell how fast the team is, so the legend names this assumption. */
#define PERSON_MINUTES 30

enum { NAMES_SHOWN = 3 };

/* ---- one service ---- */

/*
 * Estimate how many requests a broken release fails without a Canary, until a person reverts it. A
 * rolling update gives all traffic to a version that starts and becomes ready.
 */
static uint64_t failed_today(const struct history *h)
{
    const struct history_sum sum = history_sum(h, 0, h->count);
    const double minutes = (double)sum.slots * (double)h->step_ms / 60000;

    return minutes > 0 ? (uint64_t)(PERSON_MINUTES * (double)sum.requests / minutes + 0.5) : 0;
}

static uint64_t failed_with_canary(const struct backtest *b)
{
    return (uint64_t)(b->price.failed + 0.5);
}

static void add_duration(struct strbuf *out, double seconds)
{
    char text[24];

    strbuf_adds(out, seconds > 0 ? whatif_duration(text, sizeof text, seconds) : "never");
}

void gains_describe(struct strbuf *texts, const struct history *h, const struct backtest *b,
                    const struct lost_errors *lost)
{
    backtest_add_count(&texts[RESULT_FAILED], failed_today(h));
    strbuf_adds(&texts[RESULT_FAILED], " → ");
    backtest_add_count(&texts[RESULT_FAILED],
              b->price.rollback_s > 0 ? failed_with_canary(b) : failed_today(h));
    add_duration(&texts[RESULT_UNDONE], b->price.rollback_s);
    lost_errors_add_share(&texts[RESULT_CAUGHT], b->figures.caught, lost->caught);
    add_duration(&texts[RESULT_TAKES], b->figures.duration_s);
    lost_errors_add_share(&texts[RESULT_FALSE_ALARMS], b->figures.false_rollbacks,
                          lost->false_rollbacks);
}

void gains_count(struct gain_totals *t, const struct history *h, const struct backtest *b)
{
    t->too_short += backtest_is_too_short(h);
    if (b->price.rollback_s <= 0 || b->figures.false_rollbacks > STOPS_MOST ||
        failed_with_canary(b) >= failed_today(h))
        return;
    t->services++;
    t->failed_today += failed_today(h);
    t->failed_with_canary += failed_with_canary(b);
}

/* ---- all of them ---- */

void gains_add_headline(struct strbuf *out, const struct audit *a)
{
    const struct gain_totals *t = &a->gains;

    if (t->services == 0) {
        strbuf_adds(out, a->totals.first_with_figures == 0
                             ? "No service could be analysed yet."
                             : "A Canary would not help any of these services as they are today.");
        return;
    }
    strbuf_addf(
        out, "In %zu service%s, a Canary would roll back a release with 100%% errors: on average ",
        t->services, t->services == 1 ? "" : "s");
    backtest_add_count(out, (t->failed_with_canary + t->services / 2) / t->services);
    strbuf_adds(out, " requests would fail, and not ");
    backtest_add_count(out, (t->failed_today + t->services / 2) / t->services);
    strbuf_addc(out, '.');
}

void gains_add_legend(struct strbuf *out, const struct audit *a)
{
    strbuf_addf(
        out,
        "Failed requests and the time to rollback, from the start, are those at 100%% errors. "
        "Today, a person is assumed to revert such a release after %d minutes. Caught: at %g%% "
        "errors. The last two columns are the cost for healthy releases.",
        PERSON_MINUTES, 100 * a->budget.catch_errors);
    if (a->gains.rollouts > 0)
        strbuf_adds(out, " An Argo Rollout counts as a Deployment: its steps and AnalysisTemplates "
                         "are not simulated, and may already stop such a release.");
    if (a->gains.too_short > 0)
        strbuf_addf(out, " The figures of %zu service%s rest on less than a day of data.",
                    a->gains.too_short, a->gains.too_short == 1 ? "" : "s");
}

struct lack_group {
    size_t count;
    struct strbuf names;
};

static void count_lack(void *ctx, size_t rank, const struct audit_result *r)
{
    struct lack_group *groups = ctx, *g = &groups[obstacle_of_code(r->texts[RESULT_LACK])];

    (void)rank;
    if (*r->texts[RESULT_LACK] && ++g->count <= NAMES_SHOWN)
        strbuf_addf(&g->names, "%s%s", g->count > 1 ? ", " : "", r->texts[RESULT_LABEL]);
}

void gains_each_lack(const struct audit *a, gains_on_lack *visit, void *ctx)
{
    struct lack_group groups[OBSTACLE_COUNT] = {{0, STRBUF_INIT}};

    spool_each_result(a->spool, count_lack, groups);
    for (;;) {
        struct lack_group *most = &groups[OBSTACLE_OTHER];

        for (size_t i = OBSTACLE_COUNT - 1; i > OBSTACLE_OTHER; i--)
            most = groups[i].count >= most->count ? &groups[i] : most;
        if (most->count == 0)
            return;
        if (most->count > NAMES_SHOWN)
            strbuf_addf(&most->names, " and %zu more", most->count - NAMES_SHOWN);
        visit(ctx, most->count, obstacle_words((enum obstacle)(most - groups)),
              strbuf_str(&most->names));
        strbuf_release(&most->names);
        most->count = 0;
    }
}
