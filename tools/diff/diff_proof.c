#include "tools/diff/diff_proof.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/diff/diff_metrics.h"
#include "tools/diff/diff_pair.h"
#include "tools/prove/policy.h"
#include "tools/loadtest/load_test.h"

/* A change may touch hundreds of Canaries, so mishaps are left to `prove`. */
#define DIFF_STATES_MAX 50000

/*
 * Remove from `was` the background load tests that `is` lacks and can do without. They check
 * nothing, and the simulation shows whether the remaining traffic is enough.
 */
static void drop_removed_load(struct arena *arena, struct spec *was, const struct spec *is)
{
    struct analysis_spec *old = &was->analysis;
    struct hook_spec *kept = or_abort(arena_alloc(arena, (old->hook_count + 1) * sizeof *kept));
    uint32_t count = 0;
    bool has_new_rollout_hook = false;

    for (uint32_t i = 0; i < is->analysis.hook_count; i++)
        has_new_rollout_hook |= is->analysis.hooks[i].type == HOOK_ROLLOUT &&
                                !hook_with_same_name(was, &is->analysis.hooks[i]);
    for (uint32_t i = 0; i < old->hook_count; i++) {
        const struct hook_spec *hook = &old->hooks[i];
        /* A new `rollout` webhook may replace an old one, and is then compared with it. */
        const bool is_needed =
            has_new_rollout_hook ? hook->type == HOOK_ROLLOUT : load_is_needed(is);

        if (!hook_only_starts_command(hook) || !load_is_made_by(hook_metadata(hook, "cmd")) ||
            hook_with_same_name(is, hook) || is_needed)
            kept[count++] = *hook;
    }
    old->hooks = kept;
    old->hook_count = count;
}

/*
 * Give each metric of `was` whose units have changed its new bounds, because the prover would
 * compare the bare numbers. The changed query still keeps the claim from being proved. Leave out
 * the undefined metrics that the edit repairs or removes: failing every release was no protection.
 * Drop a `gather` that the edit drops, because the simulation shows whether the traffic suffices.
 */
static void match_metrics(const struct diff_pair *p, struct analysis_spec *was)
{
    struct metric_spec *metrics =
        or_abort(arena_alloc(p->b.setup.arena, (was->metric_count + 1) * sizeof *metrics));
    uint32_t count = 0;

    for (uint32_t i = 0; i < was->metric_count; i++) {
        const struct metric_spec *is = metrics_counterpart(&p->a.setup, i, &p->b.setup);
        struct metric_spec m = was->metrics[i];

        if (is && metrics_change_units(&p->a.setup, &m, &p->b.setup, is)) {
            m.has_range = true;
            metric_bounds(is, &m.range);
        }
        if (is && metrics_drop_gather(&m, is)) {
            m.judge.min_samples = is->judge.min_samples;
            m.judge.enough = is->judge.enough;
            m.judge.max_wait_ms = 0;
        }
        if (!metrics_is_undefined(&m) || (is && metrics_is_undefined(is)))
            metrics[count++] = m;
    }
    was->metrics = metrics;
    was->metric_count = count;
}

/*
 * Let `is` only observe the metrics that the old policy only observes, as it does a repaired one.
 * Such a metric can delay a release, which the prover would call worse before a bake time.
 */
static void observe_same_metrics(const struct diff_pair *p, struct analysis_spec *is)
{
    struct metric_spec *metrics =
        or_abort(arena_alloc(p->b.setup.arena, (is->metric_count + 1) * sizeof *metrics));
    const struct analysis_spec *was = &p->a.setup.source.canary.spec.analysis;

    for (uint32_t i = 0; i < is->metric_count; i++) {
        metrics[i] = is->metrics[i];
        for (uint32_t k = 0; k < was->metric_count; k++)
            if (was->metrics[k].observe_only && is_same_text(was->metrics[k].name, metrics[i].name))
                metrics[i].observe_only = true;
    }
    is->metrics = metrics;
}

void exposure_compare(const struct diff_pair *p, struct exposure_side before,
                      struct exposure_side after, struct claim *ret_claim)
{
    const struct prove_options options = {
        .states_max = DIFF_STATES_MAX, .allows_later_timeout = true, .has_same_figures = true};
    struct spec was = before.source->canary.spec, is = after.source->canary.spec;
    cJSON *old_templates = manifests_templates(before.files, before.doc);
    cJSON *new_templates = manifests_templates(after.files, after.doc);
    const struct proved_canary old_canary = {before.source->object, &was, old_templates};
    const struct proved_canary new_canary = {after.source->object, &is, new_templates};
    struct policy_verdict v;

    /* diff_weaker.c and diff_pods.c evaluate a change of the deadline or of the pods. */
    is.progress_deadline_s = was.progress_deadline_s;
    was.pods = is.pods;
    drop_removed_load(p->b.setup.arena, &was, &is);
    match_metrics(p, &was.analysis);
    if (p->has_repair)
        observe_same_metrics(p, &is.analysis);
    canaries_compare(&new_canary, &old_canary, &options, &v);
    policy_verdict_release(&v);
    *ret_claim = v.claim;
    if (v.claim.verdict == CLAIM_HOLDS)
        (void)snprintf(ret_claim->text, sizeof ret_claim->text,
                       "in the new policy, no check is weaker");
    json_free(old_templates);
    json_free(new_templates);
}

void exposure_write_line(struct strbuf *out, const struct claim *c, const char *remark,
                         bool markdown)
{
    if (c->verdict == CLAIM_BROKEN) {
        loss_write(out, &(struct loss){.sentence = c->text, .is_shown = true}, markdown);
        return;
    }
    strbuf_addf(out, "%s %c", claim_mark(c->verdict), c->text[0] - 'a' + 'A');
    (markdown ? quote_markdown : quote_line)(out, c->text + 1);
    strbuf_addf(out, ".%s%s%s", *remark ? " " : "", remark, markdown ? "\n\n" : "\n");
}

void exposure_write_limits(struct strbuf *out, const struct claim *c, bool markdown)
{
    strbuf_adds(out, "Not covered: ");
    if (c->exceptions & EXCEPT(FEW_REQUESTS))
        strbuf_adds(out, "a rollback for too few requests (it can come later), ");
    strbuf_adds(out, "longer waits in the worst case, ");
    strbuf_add_exceptions(out, c->exceptions & ~(EXCEPT(FEW_REQUESTS) | EXCEPT(SHORT_WAITS)));
    strbuf_adds(out, markdown ? ".\n\n" : ".\n");
}

void exposure_write_json(struct strbuf *out, const struct claim *c)
{
    cJSON *ids = claim_exception_ids(c);

    strbuf_addf(out, "\"proof\":{\"verdict\":\"%s\",\"text\":", claim_verdict_name(c->verdict));
    strbuf_add_json(out, c->text, strlen(c->text));
    strbuf_adds(out, ",\"exceptions\":");
    json_add_to(out, ids);
    strbuf_adds(out, "},");
    json_free(ids);
}
