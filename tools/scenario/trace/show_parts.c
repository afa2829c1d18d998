/* Pieces of lines that traces and timelines share. */
#include <string.h>

#include "adapters/base/measured.h"
#include "adapters/base/quote.h"
#include "adapters/metrics/queries/builtin.h"
#include "tools/scenario/trace/show_parts.h"
#include "adapters/base/strbuf.h"
#include "engine/render.h"

void show_message(struct strbuf *out, const struct row *row)
{
    char bytes[MESSAGE_MAX];
    struct text t;

    if (row->kind != ROW_EVENT && row->kind != ROW_ALERT)
        return;
    text_init(&t, bytes, sizeof bytes);
    render_message(&t, row->spec, &row->u.note);
    strbuf_adds(out, bytes);
}

void part_padded(struct strbuf *out, const char *s, size_t width, bool right)
{
    const size_t len = strlen(s), pad = len < width ? width - len : 0;
    char *place = strbuf_extend(out, len + pad);

    if (place == NULL)
        return;
    memset(place + (right ? 0 : len), ' ', pad);
    memcpy(place + (right ? pad : 0), s, len);
}

void part_int(struct strbuf *out, int64_t value, size_t width)
{
    char bytes[32];
    struct text t;

    text_init(&t, bytes, sizeof bytes);
    text_add_int(&t, value);
    part_padded(out, bytes, width, true);
}

/* Append a latency in the format of the Events. */
static void add_latency(struct strbuf *out, double ms)
{
    char bytes[64];
    struct text t;

    text_init(&t, bytes, sizeof bytes);
    text_add_duration(&t, (int64_t)ms * 1000000);
    strbuf_adds(out, bytes);
}

void part_value(struct strbuf *out, const struct row *check, double value, bool exact)
{
    const struct analysis_spec *an = &check->spec->analysis;
    const struct check_row *c = &check->u.check;

    if (c->metric == METRIC_DURATION && value > -9e12 && value < 9e12) {
        add_latency(out, value);
    } else {
        if (exact)
            strbuf_add_float(out, value);
        else
            measured_add(out, value, c->has_bound ? c->bound : 0);
        if (c->metric == METRIC_RATE)
            strbuf_addc(out, '%');
        else if (c->index < an->metric_count && metric_is_mean_duration(&an->metrics[c->index]))
            strbuf_adds(out, "ms");
    }
}

void part_text(struct strbuf *out, const char *before, const struct row *row)
{
    strbuf_adds(out, before);
    quote_line(out, row->text ? row->text : "");
}

void part_message(struct strbuf *out, const struct row *row)
{
    struct strbuf message = STRBUF_INIT;

    show_message(&message, row);
    quote_line(out, strbuf_str(&message));
    strbuf_release(&message);
}

bool part_is_assumed(const struct scenario_run *run, const struct row *check)
{
    const struct canary_plan *plan;
    const struct metric_spec *m;

    if (check->canary >= run->plan.canary_count || !run->plan.canaries ||
        check->u.check.index >= check->spec->analysis.metric_count)
        return false;
    plan = &run->plan.canaries[check->canary];
    m = &check->spec->analysis.metrics[check->u.check.index];
    for (uint32_t i = 0; i < plan->metric_count; i++)
        if (strcmp(plan->metrics[i].name, m->name) == 0)
            return false;
    return !metric_is_success_rate(m) && !metric_is_any_duration(m) && !m->is_refusal_rate;
}

bool part_is_failure(const struct row *row)
{
    if (row->kind == ROW_CHECK)
        return !row->spec->analysis.metrics[row->u.check.index].observe_only &&
               row->u.check.verdict != VERDICT_PASS && row->u.check.verdict != VERDICT_WAIT;
    /* The view failed_checks names the same Events. */
    return row->kind == ROW_EVENT &&
           (row->u.note.id == EVENT_PRE_FAIL || row->u.note.id == EVENT_RO_FAIL ||
            row->u.note.id == EVENT_CRASHED);
}

bool part_waits_for_traffic(const struct row *row)
{
    return row->kind == ROW_CHECK && row->u.check.event == EVENT_M_QUIET;
}

bool part_has_routes(const struct row *row)
{
    return (row->kind == ROW_ROUTES || row->kind == ROW_WORLD) && row->u.routes.stands;
}

int part_share(const struct row *routes)
{
    return spec_knows_pods(routes->spec) ? pod_split_percent(row_pod_split(routes))
                                         : routes->u.routes.canary;
}

int part_served_share(const struct row *routes, int served)
{
    const int share = part_share(routes);

    if (!routes->spec->in_place)
        return share;
    if (!spec_knows_pods(routes->spec)) /* the simulated pod only tells whether any is ready */
        return served > 0 ? share : 0;
    return served < share ? served : share;
}

const char *part_metric(const struct row *row)
{
    const struct analysis_spec *an = &row->spec->analysis;

    return row->u.check.index < an->metric_count ? an->metrics[row->u.check.index].name : "?";
}

const char *part_hook(const struct row *row)
{
    const struct analysis_spec *an = &row->spec->analysis;

    return row->u.hook.index < an->hook_count ? an->hooks[row->u.hook.index].name : "?";
}

const char *part_phase(uint8_t phase)
{
    return phase == PHASE_NONE ? "-" : phase_name((enum phase)phase);
}

const char *part_severity(const struct row *row)
{
    return alert_severity_name(alert_id_severity((enum alert_id)row->u.note.id));
}
