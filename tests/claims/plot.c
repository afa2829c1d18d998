#include <stdlib.h>
#include <string.h>

#include "adapters/metrics/queries/builtin.h"
#include "adapters/yaml/yaml_out.h"
#include "engine/counted.h"
#include "engine/hook_time.h"
#include "engine/judge.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/request_waits.h"
#include "sim/verdict.h"
#include "tests/claims/attack.h"

#define LIFE_MS_MAX ((ms_t)6 * 3600000)
#define ENTRIES_MAX 16
#define BLINKS 6
constexpr int32_t RELAPSES_MAX = 4;
#define SPARE_MS 100 /* before a webhook's timeout */

struct writing {
    const struct spec *spec;
    struct rng *rng;
    struct plot *plot;
    struct entry {
        ms_t at_ms;
        const char *canary;
        struct strbuf text;
    } entries[ENTRIES_MAX];
    size_t count;
};

static ms_t up_to(struct rng *rng, ms_t most_ms)
{
    return (ms_t)rng_below(rng, (uint64_t)most_ms + 1);
}

/* A new entry of the timeline, which stays sorted. */
static struct entry *add_entry(struct writing *w, ms_t at_ms)
{
    size_t i = w->count++;

    assert(i < ENTRIES_MAX);
    for (; i > 0 && w->entries[i - 1].at_ms > at_ms; i--)
        w->entries[i] = w->entries[i - 1];
    w->entries[i] = (struct entry){at_ms, TARGET_NAME, STRBUF_INIT};
    return &w->entries[i];
}

static struct strbuf *entry_at(struct writing *w, ms_t at_ms)
{
    return &add_entry(w, at_ms)->text;
}

/* ---- metrics and webhooks ---- */

static bool value_of(const struct spec *s, const struct metric_spec *m, enum wanted_verdict wanted,
                     double *ret_value)
{
    enum metric_ask what = m->template_name            ? METRIC_TEMPLATE
                           : metric_is_success_rate(m) ? METRIC_RATE
                                                       : METRIC_DURATION;
    bool possible = verdict_value(m, what, wanted, ret_value);

    if (what == METRIC_DURATION) /* some histograms are in seconds */
        *ret_value /= (double)builtin_duration_ms(builtin_of(s), 1);
    return possible;
}

/* No single value fails such a metric. */
static bool only_compares(const struct metric_spec *m)
{
    return judge_compares(&m->judge) && !m->judge.keeps_bounds;
}

static bool has_metric_that_fails(const struct spec *s)
{
    double value;

    for (uint32_t i = 0; i < s->analysis.metric_count; i++)
        if (!s->analysis.metrics[i].observe_only && !only_compares(&s->analysis.metrics[i]) &&
            value_of(s, &s->analysis.metrics[i], WANTED_BAD, &value))
            return true;
    return false;
}

static bool compares_samples(const struct metric_spec *m)
{
    return m->judge.kind == JUDGE_MANN_WHITNEY && !m->observe_only;
}

/* Halfway from a good value to the bound that a bad one breaks. */
static double worse_than(const struct spec *s, const struct metric_spec *m, double good, double bad)
{
    double unit = metric_is_duration(m) ? (double)builtin_duration_ms(builtin_of(s), 1) : 1;
    struct threshold_range bounds;

    if (only_compares(m))
        return bad;
    metric_bounds(m, &bounds);
    return (good + (bad > good ? bounds.max : bounds.min) / unit) / 2;
}

/* The fewest requests with which every metric can pass at the end of its wait. */
static uint64_t fewest_requests(const struct analysis_spec *an)
{
    uint64_t requests = 1;

    for (uint32_t i = 0; i < an->metric_count; i++)
        if (an->metrics[i].judge.min_samples > requests)
            requests = an->metrics[i].judge.min_samples;
    return requests;
}

#define PARTNER_METRIC "request-success-rate: {versions: {p3: 0, default: 100, v2: "

/* What each metric says of each version. Observed metrics are always bad. */
static void add_metrics(const struct writing *w, enum fault fault, struct strbuf *out)
{
    const struct analysis_spec *an = &w->spec->analysis;
    const unsigned long long requests = fault == FAULT_QUIET ? fewest_requests(an) : 1;
    bool has_rate = false;

    strbuf_adds(out, "metrics: {");
    for (const struct metric_spec *m = an->metrics; m && m < an->metrics + an->metric_count; m++) {
        const char *name =
            strcmp(m->name, COUNTED_TEMPLATE) == 0 ? "request-success-rate" : m->name;
        double good, bad;

        value_of(w->spec, m, m->observe_only ? WANTED_BAD : WANTED_GOOD, &good);
        if (!value_of(w->spec, m, WANTED_BAD, &bad))
            bad = good;
        has_rate = has_rate || metric_is_success_rate(m) || name != m->name;
        if (fault == FAULT_STARVES && judge_counts(&m->judge)) { /* neither side has a request */
            strbuf_addf(out, "%s: {versions: {p2: 100, p3: 0, default: none}}, ", name);
            continue;
        }
        strbuf_addf(out, "%s: {versions: {p2: 100, p3: 0, v3: %.3f, default: %.3f, v2: ", name,
                    w->plot->v3_is_bad ? bad : good, good);
        if (fault == FAULT_UNREAD)
            strbuf_adds(out, "{error: down}");
        else if (fault == FAULT_STARVES || fault == FAULT_QUIET)
            strbuf_addf(out, "{value: %.3f, requests: %llu}", good, requests);
        else if (fault == FAULT_WORSE && compares_samples(m))
            strbuf_addf(out, "%.3f", worse_than(w->spec, m, good, bad));
        else
            strbuf_addf(out, "%.3f", fault == FAULT_BAD ? bad : good);
        strbuf_adds(out, "}}, ");
    }
    /* The partner's metric. It also has the counts of all judges. */
    if (!has_rate && (fault == FAULT_STARVES || fault == FAULT_QUIET))
        strbuf_addf(out, PARTNER_METRIC "{value: 100, requests: %llu}}}", requests);
    else if (!has_rate)
        strbuf_adds(out, PARTNER_METRIC "100}}");
    strbuf_addc(out, '}');
}

static void add_hook(const struct writing *w, uint32_t i, bool tests_fail, struct strbuf *out)
{
    const struct hook_spec *h = &w->spec->analysis.hooks[i];
    bool is_test = h->type == HOOK_ROLLOUT || h->type == HOOK_PRE_ROLLOUT;
    bool says_no = h->type == HOOK_ROLLBACK || h == w->plot->closed_gate || (is_test && tests_fail);

    /* A 500 is retried, so it takes the longest. */
    strbuf_addf(out, "status: %d, takes: %lldms}", says_no ? 500 : 200,
                (long long)w->plot->takes_ms[i]);
}

static void add_hooks(const struct writing *w, bool tests_fail, struct strbuf *out)
{
    strbuf_adds(out, "hooks: {");
    for (uint32_t i = 0; i < w->spec->analysis.hook_count; i++) {
        strbuf_addf(out, "\"%s\": {", w->spec->analysis.hooks[i].name);
        add_hook(w, i, tests_fail, out);
        strbuf_adds(out, ", ");
    }
    strbuf_adds(out, "}\n");
}

static const struct hook_spec *first_hook(const struct spec *s, enum hook_type type)
{
    for (uint32_t i = 0; i < s->analysis.hook_count; i++)
        if (s->analysis.hooks[i].type == type)
            return &s->analysis.hooks[i];
    return NULL;
}

/* Without a metric that can fail, the first rollout webhook shows that v2 is bad. */
static void set_fault(struct writing *w, ms_t at_ms, enum fault fault)
{
    const struct hook_spec *test = first_hook(w->spec, HOOK_ROLLOUT);
    struct strbuf *text = entry_at(w, at_ms);

    if (fault == FAULT_RECALLED) {
        strbuf_addf(text, "hook: {\"%s\": {status: 200, takes: %lldms}}",
                    w->plot->rollback_hook->name,
                    (long long)w->plot->takes_ms[w->plot->rollback_hook - w->spec->analysis.hooks]);
        return;
    }
    if (fault > FAULT_BAD || has_metric_that_fails(w->spec)) {
        add_metrics(w, fault, text);
        return;
    }
    strbuf_addf(text, "hook: {\"%s\": {", test->name);
    add_hook(w, (uint32_t)(test - w->spec->analysis.hooks), fault == FAULT_BAD, text);
    strbuf_adds(text, "}");
}

/* ---- the draw ---- */

static bool can_have(const struct writing *w, enum fault fault)
{
    const struct analysis_spec *an = &w->spec->analysis;
    bool can_starve = false, compares = false;

    for (uint32_t i = 0; i < an->metric_count; i++) {
        can_starve |= an->metrics[i].judge.min_samples > 1 && !an->metrics[i].observe_only;
        compares |= compares_samples(&an->metrics[i]);
    }
    if (fault == FAULT_BAD || fault == FAULT_FLICKERS)
        return has_metric_that_fails(w->spec) || first_hook(w->spec, HOOK_ROLLOUT);
    if (fault == FAULT_UNREAD)
        return spec_deciding_metrics(w->spec) > 0;
    if (fault == FAULT_QUIET)
        return counted_is_used(w->spec);
    if (fault == FAULT_LINGERS)
        return counted_is_used(w->spec) && has_metric_that_fails(w->spec);
    if (fault == FAULT_STARVES && counted_is_used(w->spec))
        return !w->spec->skip_analysis;
    if (fault == FAULT_STARVES || fault == FAULT_BLINKS)
        return can_starve && !(w->spec->in_place && w->spec->skip_analysis);
    if (fault == FAULT_WORSE || fault == FAULT_RECALLED)
        return fault == FAULT_WORSE ? compares : w->plot->rollback_hook != NULL;
    return fault == FAULT_NONE || w->plot->closed_gate;
}

static void draw_hooks(struct writing *w)
{
    const struct analysis_spec *an = &w->spec->analysis;
    bool slow = !one_in(w->rng, 3);

    w->plot->rollback_hook = first_hook(w->spec, HOOK_ROLLBACK);
    for (uint32_t i = 0; i < an->hook_count; i++) {
        ms_t limit_ms = delay_of_attempt(&an->hooks[i]);

        limit_ms = limit_ms < LIFE_MS_MAX ? limit_ms : LIFE_MS_MAX;
        if (slow && limit_ms > SPARE_MS)
            w->plot->takes_ms[i] =
                one_in(w->rng, 3) ? up_to(w->rng, limit_ms - SPARE_MS) : limit_ms - SPARE_MS;
        w->plot->hooks_are_slow |= w->plot->takes_ms[i] > 0;
        w->plot->hooks_ms += w->plot->takes_ms[i];
        for (int32_t retry = 0; retry < an->hooks[i].retries; retry++)
            w->plot->hooks_ms += hook_backoff_ms((unsigned)retry) + w->plot->takes_ms[i];
        if (hook_is_gate(&an->hooks[i]) && (!w->plot->closed_gate || one_in(w->rng, 2)))
            w->plot->closed_gate = &an->hooks[i];
    }
}

/* The version is quiet, and bad for one interval shortly before each of its waits would end. */
static void draw_relapses(struct writing *w)
{
    const ms_t interval_ms = w->spec->analysis.interval_ms;
    ms_t at_ms = w->plot->deploy_ms + interval_ms;

    set_fault(w, 0, FAULT_QUIET);
    for (int32_t i = 0; i < w->spec->analysis.threshold - 1 && i < RELAPSES_MAX; i++) {
        const ms_t limit_ms = request_waits_limit_ms(w->spec, i == 1);

        at_ms += most(limit_ms - up_to(w->rng, 3 * interval_ms), 2 * interval_ms);
        set_fault(w, at_ms, FAULT_BAD);
        set_fault(w, at_ms + interval_ms, FAULT_QUIET);
    }
}

static void draw_fault(struct writing *w, ms_t release_ms)
{
    struct plot *p = w->plot;

    do
        p->fault = one_in(w->rng, 4) ? FAULT_BAD : (enum fault)rng_below(w->rng, FAULT_COUNT);
    while (!can_have(w, p->fault));
    p->closed_gate = p->fault == FAULT_GATE ? p->closed_gate : NULL;
    if (p->fault == FAULT_NONE || p->fault == FAULT_GATE)
        return;
    if (p->fault == FAULT_LINGERS) {
        draw_relapses(w);
        return;
    }
    p->fault_ms = one_in(w->rng, 3) ? 0 : p->deploy_ms + up_to(w->rng, release_ms);
    if (p->fault == FAULT_BLINKS) {
        ms_t at_ms = p->fault_ms;

        for (int i = 0; i < BLINKS; i++) {
            set_fault(w, at_ms, i % 2 ? FAULT_STARVES : FAULT_UNREAD);
            at_ms = (at_ms > 0 ? at_ms : p->deploy_ms) + 1 +
                    up_to(w->rng, (ms_t)w->spec->progress_deadline_s * 1000);
        }
        return;
    }
    set_fault(w, p->fault_ms, p->fault == FAULT_FLICKERS ? FAULT_BAD : p->fault);
    if (p->fault == FAULT_FLICKERS)
        set_fault(w, (p->fault_ms > 0 ? p->fault_ms : p->deploy_ms) + 1 + up_to(w->rng, release_ms),
                  FAULT_NONE);
}

/* In place, pods that are down change sides at a promotion or a revert. */
static const char *healing(const struct writing *w, const char *entry)
{
    return w->spec->in_place && strstr(entry, "pods:") ? "pods: {primary: up, canary: up}" : entry;
}

/* The primary is down for so long that its promotion fails. Then somebody reverts. */
static void draw_repair(struct writing *w, ms_t release_ms)
{
    ms_t down_ms =
        w->plot->deploy_ms + release_ms - up_to(w->rng, 4 * w->spec->analysis.interval_ms);
    ms_t revert_ms = down_ms + 3 * (ms_t)w->spec->progress_deadline_s * 1000 + 2 * release_ms;

    strbuf_adds(entry_at(w, down_ms > w->plot->deploy_ms ? down_ms : w->plot->deploy_ms),
                "pods: {primary: down}");
    strbuf_adds(entry_at(w, revert_ms), "deploy: v1");
    strbuf_adds(entry_at(w, revert_ms + 1000), healing(w, "pods: {primary: up}"));
    w->plot->until_ms += revert_ms - w->plot->deploy_ms;
}

/* Half of all lives have one event that some claims except, and that the others must survive. */
static void draw_event(struct writing *w, ms_t release_ms)
{
    static const char *const events[][2] = {
        {"deploy: v3", NULL},
        {"deploy: v3", NULL},
        {"deploy: v1", NULL},
        {"command: pause", "command: resume"},
        {"command: promote", NULL},
        {"command: abort", NULL},
        {"pods: {canary: 1}", "pods: {canary: up}"},
        {"restart: true", NULL},
        {"fail: update VirtualService, times: 2", NULL},
        {"pods: {canary: down}", "pods: {canary: up}"},
        {"pods: {primary: down}", "pods: {primary: up}"},
    };
    const char *const *event = events[rng_below(w->rng, sizeof events / sizeof *events)];
    ms_t at_ms = w->plot->deploy_ms + up_to(w->rng, release_ms);

    if (w->plot->fault == FAULT_NONE && !w->spec->group && one_in(w->rng, 8)) {
        draw_repair(w, release_ms);
        return;
    }
    if (w->spec->quick_revert_ms > 0 && one_in(w->rng, 4)) {
        event = events[2];
        at_ms = w->plot->deploy_ms + release_ms + 3 * w->spec->analysis.interval_ms;
    } else if (one_in(w->rng, 2)) {
        return;
    }
    strbuf_adds(entry_at(w, at_ms), event[0]);
    if (event[1])
        strbuf_adds(entry_at(w, at_ms + 1000 + up_to(w->rng, release_ms)), healing(w, event[1]));
}

/* The time of a claim, as far as a life can wait for it. */
static ms_t time_of(const struct proof *proof, const char *id, ms_t otherwise_ms)
{
    const struct claim *c = proof_claim(proof, id);

    return c && c->value > 0 && c->value < LIFE_MS_MAX ? c->value : otherwise_ms;
}

void plot_draw(const struct target *t, const struct proof *proof, struct rng *rng,
               struct plot *ret_plot, struct strbuf *out)
{
    const struct spec *s = &t->canary.spec;
    const struct claim *healthy = proof_claim(proof, "done-within");
    struct writing w = {.spec = s, .rng = rng, .plot = ret_plot};
    ms_t interval_ms = s->analysis.interval_ms, release_ms = pace_release_ms(s);

    *ret_plot = (struct plot){.deploy_ms = 10 * interval_ms + up_to(rng, interval_ms)};
    draw_hooks(&w);
    if (ret_plot->hooks_are_slow)
        release_ms = time_of(proof, "done-within", release_ms);
    if (ret_plot->hooks_are_slow && healthy && healthy->value == release_ms)
        release_ms -= healthy->clocked_ms; /* events must fall into a release that does not wait */
    ret_plot->v3_is_bad = has_metric_that_fails(s);
    ret_plot->partner_is_bad = s->group && one_in(rng, 3);
    ret_plot->partner_is_slower = s->group && one_in(rng, 2);
    ret_plot->has_rival = !s->group && one_in(rng, 8);
    ret_plot->until_ms = ret_plot->deploy_ms + 3 * release_ms + time_of(proof, "ends", release_ms) +
                         time_of(proof, "unread", 0) + 10 * interval_ms;
    strbuf_adds(entry_at(&w, ret_plot->deploy_ms), "deploy: v2");
    if (s->group || ret_plot->has_rival) {
        ms_t apart_ms = s->group ? 0 : up_to(rng, 4 * interval_ms) - 2 * interval_ms;
        struct entry *e = add_entry(&w, ret_plot->deploy_ms + apart_ms);

        e->canary = PARTNER_NAME;
        strbuf_addf(&e->text, "deploy: %s", ret_plot->partner_is_bad ? "p3" : "p2");
    }
    draw_fault(&w, release_ms);
    draw_event(&w, release_ms);

    /* A claim's time may be too long to wait for, and then the life ends after its last entry. */
    ret_plot->until_ms = most(ret_plot->until_ms, w.entries[w.count - 1].at_ms + 10 * interval_ms);

    strbuf_addf(out, "life: v1\nuntil: %lldms\n", (long long)ret_plot->until_ms);
    /* The other rules of the bench assume metrics, and webhooks that are quick. */
    strbuf_adds(out, "rules: [a command is obeyed or refused, "
                     "\"a revert undoes the failed release, and only that\"]\n");
    strbuf_adds(out, ret_plot->has_rival ? "operator: {max-rollouts: 1}\n" : "");
    if (s->analysis.metric_count > 0 || s->group || ret_plot->has_rival)
        add_metrics(&w, FAULT_NONE, out);
    strbuf_addc(out, '\n');
    if (s->analysis.hook_count > 0)
        add_hooks(&w, false, out);
    strbuf_adds(out, "timeline:\n");
    for (size_t i = 0; i < w.count; i++) {
        strbuf_addf(out, "  - {at: %lldms, canary: %s, %s}\n", (long long)w.entries[i].at_ms,
                    w.entries[i].canary, strbuf_str(&w.entries[i].text));
        strbuf_release(&w.entries[i].text);
    }
    target_write(t, ret_plot, out);
}
