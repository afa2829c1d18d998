/* Pieces of lines that traces and timelines share. */
#include <string.h>

#include "adapters/base/quote.h"
#include "tools/scenario/show_parts.h"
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

/* A latency, as the Events spell it. */
static void add_latency(struct strbuf *out, double ms)
{
    char bytes[64];
    struct text t;

    text_init(&t, bytes, sizeof bytes);
    text_add_duration(&t, (int64_t)ms * 1000000);
    strbuf_adds(out, bytes);
}

void part_value(struct strbuf *out, const struct check_row *c, double value, bool exact)
{
    if (c->metric == METRIC_DURATION && value > -9e12 && value < 9e12) {
        add_latency(out, value);
    } else {
        if (exact)
            strbuf_add_float(out, value);
        else
            strbuf_add_fixed2(out, value);
        if (c->metric == METRIC_RATE)
            strbuf_addc(out, '%');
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
    return !metric_is_success_rate(m) && !metric_is_duration(m) && !m->is_refusal_rate;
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

void part_status(struct strbuf *out, const struct row *row)
{
    const struct save *save = &row->u.status.save;

    switch ((enum save_op)save->op) {
    case SAVE_SYNC:
        strbuf_addf(out, "status sync %s weight=%d failedChecks=%d iterations=%d",
                    part_phase(save->phase), save->weight, save->failed_checks, save->iterations);
        break;
    case SAVE_PHASE:
        strbuf_addf(out, "status phase %s", part_phase(save->phase));
        break;
    case SAVE_FAILED_CHECKS:
        strbuf_addf(out, "status failedChecks %d", save->failed_checks);
        break;
    case SAVE_WEIGHT:
        strbuf_addf(out, "status weight %d", save->weight);
        break;
    case SAVE_ITERATIONS:
        strbuf_addf(out, "status iterations %d", save->iterations);
        break;
    case SAVE_MEMORY:
        strbuf_adds(out, "status memory");
        break;
    }
    if (row->u.status.outcome != OUTCOME_OK)
        part_text(out, " failed: ", row);
}

const char *part_effect(const struct workload_row *w)
{
    switch ((enum ask_kind)w->ask) {
    case ASK_SCALE_UP:
        return "scale up";
    case ASK_SCALE_ZERO:
        return "scale zero";
    case ASK_PROMOTE:
        return "promote";
    case ASK_SCALER_PAUSE:
        return "autoscaler pause";
    case ASK_SCALER_RESUME:
        return "autoscaler resume";
    case ASK_REVERT_TARGET:
        return "revert target";
    case ASK_REVERT_ROUTER:
        return "revert routes";
    case ASK_FINALIZER_REMOVE:
        return "remove finalizer";
    case ASK_REPLACE_PODS:
        return "replace canary pods";
    case ASK_COOKIES:
        return "store session cookies";
    case ASK_NONE:
    case ASK_DONE:
    case ASK_LOAD:
    case ASK_SERVICES:
    case ASK_PROVIDERS:
    case ASK_PRIMARY_INIT:
    case ASK_SCALER_PRIMARY:
    case ASK_APEX:
    case ASK_ROUTES_RECONCILE:
    case ASK_TARGET:
    case ASK_CONFIGS:
    case ASK_PRIMARY_READY:
    case ASK_CANARY_READY:
    case ASK_ROUTES_GET:
    case ASK_HOOK:
    case ASK_METRICS_OPEN:
    case ASK_METRIC:
    case ASK_ROUTES_SET:
    case ASK_SAVE:
    case ASK_OTHERS:
    case ASK_CAPACITY:
    case ASK_KIND_COUNT:
        break;
    }
    return ask_kind_name((enum ask_kind)w->ask);
}

void part_failure(struct strbuf *out, const struct row *row, uint8_t outcome)
{
    if (outcome != OUTCOME_OK)
        part_text(out, " failed: ", row);
}

const char *part_severity(const struct row *row)
{
    return alert_severity_name(alert_id_severity((enum alert_id)row->u.note.id));
}
