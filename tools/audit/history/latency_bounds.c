#include "tools/audit/history/latency_bounds.h"

#include "tools/audit/incident/incident.h"

static struct slots last_timed_day(const struct history *h)
{
    const uint32_t day = (uint32_t)(DAY_MS / h->step_ms);
    uint32_t end = h->count;

    while (end > 0 && history_column(h, HISTORY_TIMED)[end - 1] == 0)
        end--;
    return (struct slots){end > day ? end - day : 0, end};
}

struct latency_bounds latency_bounds_of(const struct whatif_setup *s, const struct spec *spec,
                                        const struct history *h)
{
    struct latency_bounds all = {0};
    struct policy_options o;

    if (s->is_typical || h->latency_is_assumed)
        return all;
    whatif_choose_metrics(spec, &s->metrics, &o);
    for (uint32_t i = 0; i < spec->analysis.metric_count && i < POLICY_METRICS_MAX; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];
        const struct incident measuring = {.quantile = o.quantiles[i]};
        struct latency_bound b = {i, m->name, policy_is_mean(o.quantiles[i]),
                                  .unit_ms = o.kinds[i] == POLICY_LATENCY_S ? 1000 : 1};
        struct threshold_range range;

        if (!policy_sees_latency(o.kinds[i]) || m->observe_only)
            continue;
        metric_bounds(m, &range);
        b.max_ms = range.max * b.unit_ms;
        b.usual_ms = incident_measure(&measuring, h, last_timed_day(h)).latency_ms;
        if (!range.has_max || (judge_inputs(&m->judge) & (INPUT_COUNTS | INPUT_SAMPLES)))
            all.has_other_test = true;
        else if (b.usual_ms > 0)
            all.items[all.count++] = b;
    }
    return all;
}

bool latency_bounds_are_loose(const struct latency_bounds *all)
{
    for (size_t i = 0; i < all->count; i++)
        if (LOOSE_SLOWDOWN * all->items[i].usual_ms > all->items[i].max_ms)
            return false;
    return all->count > 0 && !all->has_other_test;
}

void latency_bounds_blame_unreachable(struct whatif_setup *s)
{
    const struct history *h = s->plan.model.history;
    const struct spec *spec = &s->source.canary.spec;
    const struct latency_bounds all = latency_bounds_of(s, spec, h);
    const double top_ms = h->bound_count > 0 ? h->bounds_ms[h->bound_count - 1] : 0;

    for (const struct latency_bound *b = all.items; b < all.items + all.count; b++) {
        const char *text;
        struct whatif_flaw flaw = {.canary = spec->name, .ns = spec->ns, .metric = b->name};

        if (b->is_mean || top_ms > b->max_ms * (1 + 1e-9)) /* 1.2 s times 1000 is not exact */
            continue;
        text = arena_printf(s->arena,
                            "the highest bucket ends at %g ms, so %s can never exceed its bound of "
                            "%g ms; lower the bound, or add a higher bucket",
                            top_ms, b->name, b->max_ms);
        flaw.brief = arena_printf(s->arena, "metric %s cannot exceed its bound", b->name);
        whatif_add_flaw(&s->metrics, &s->plan.notes, s->arena, &flaw, text);
    }
}

bool latency_bounds_are_broken(const struct latency_bounds *all)
{
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i].usual_ms > all->items[i].max_ms)
            return true;
    return false;
}

void latency_bounds_add_text(struct strbuf *out, const struct latency_bounds *all)
{
    for (const struct latency_bound *b = all->items; b < all->items + all->count; b++)
        strbuf_addf(out, "%s%s was %.*f ms (max %g ms)", b > all->items ? ", and " : "", b->name,
                    b->usual_ms < 10, b->usual_ms, b->max_ms);
}

const char *latency_bounds_cause(const struct whatif_setup *s, const struct backtest *b)
{
    struct strbuf text = STRBUF_INIT;
    struct latency_bounds all;
    const char *sentence;

    if (!b->fails_lately && b->figures.false_rollbacks <= STOPS_MOST)
        return NULL;
    all = latency_bounds_of(s, &s->source.canary.spec, s->plan.model.history);
    if (!latency_bounds_are_broken(&all))
        return NULL;
    latency_bounds_add_text(&text, &all);
    sentence =
        arena_printf(s->arena, "Latency is the cause: in the last day, %s.", strbuf_str(&text));
    strbuf_release(&text);
    return sentence;
}
