#include "tools/scenario/expect/doubted_verdict.h"

#include "adapters/base/quote.h"

/* A cluster may promote what only a query of both versions has stopped here. */
static const struct doubted_metric *mixed_culprit(const struct record *record, uint32_t canary,
                                                  const struct healthy_service *h,
                                                  const struct spec *spec)
{
    const struct doubted_metric *culprit = NULL;

    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];
        const struct metric_spec *m;

        if (row->kind != ROW_CHECK || row->canary != canary ||
            row->u.check.verdict != VERDICT_FAIL ||
            row->u.check.index >= spec->analysis.metric_count)
            continue;
        m = &spec->analysis.metrics[row->u.check.index];
        if (!m->observe_only && (culprit = healthy_find_doubted(h, spec, m->name)) == NULL)
            return NULL;
    }
    return culprit;
}

/* The first deciding metric that passed without being analysed, or NULL. */
static const struct doubted_metric *assumed_metric(const struct healthy_service *h,
                                                   const struct spec *spec)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];
        const struct doubted_metric *d = healthy_find_doubted(h, spec, m->name);

        if (d && !d->mixes_versions && !m->observe_only)
            return d;
    }
    return NULL;
}

const struct doubted_metric *doubted_verdict_find(const struct scenario *s,
                                                  const struct scenario_run *run,
                                                  const struct record *record,
                                                  const struct canary_result *results,
                                                  uint32_t canary)
{
    const struct healthy_service *h = canary < s->canary_count ? s->canaries[canary].healthy : NULL;
    const struct spec *spec = run->plan.canaries[canary].specs[0];

    if (!h)
        return NULL;
    if (results[canary].status.phase == PHASE_SUCCEEDED)
        return assumed_metric(h, spec);
    return mixed_culprit(record, canary, h, spec);
}

void doubted_verdict_say(struct strbuf *out, const struct doubted_metric *d)
{
    strbuf_addf(out, "a cluster may %s, because metric ",
                d->mixes_versions ? "promote it" : "roll it back");
    quote_line(out, d->name);
    strbuf_adds(out,
                d->mixes_versions ? " also matches the primary [CM413]" : " was not evaluated");
}
