/*
 * The last step of `coalmine test`: a case passes only if it has tested something. A gap is a
 * Canary that is not shown to stop errors, which a scenario may close and a suppression may accept.
 */
#include "adapters/base/quote.h"
#include "tools/scenario/read/snippet.h"
#include "tools/suite/test_suite.h"

void suite_offer_ignore_entry(struct strbuf *out, enum rule_id rule, const char *path)
{
    const bool is_piped = strcmp(path, "-") == 0 || input_is_piped(path);
    struct strbuf entry = STRBUF_INIT;

    strbuf_addf(&entry, "{id: %s, ", check_rules[rule].id);
    if (!is_piped) {
        strbuf_adds(&entry, "paths: [");
        snippet_text(&entry, path);
        strbuf_adds(&entry, "], ");
    }
    strbuf_addf(out, "add to the list `ignore` in .coalmine.yaml%s: ",
                is_piped ? ", for all Canaries" : "");
    quote_line(out, strbuf_str(&entry));
    strbuf_adds(out, "reason: WHY}\n");
    strbuf_release(&entry);
}

static void offer_suppression(struct test_case *c, enum rule_id rule)
{
    strbuf_addf(&c->report,
                "  to accept this gap, add to the %s: # coalmine: ignore-document %s WHY\n  or ",
                c->rollout ? "Rollout" : "Canary", check_rules[rule].id);
    suite_offer_ignore_entry(&c->report, rule, c->path);
}

static void excuse(struct test_case *c, enum rule_id rule)
{
    c->outcome = CASE_EXCUSED;
    strbuf_addf(&c->summary, "; this gap is accepted [%s]", check_rules[rule].id);
}

/* Decide on a Canary of which it is not known whether it stops errors. */
static void judge_unknown(struct test_case *c)
{
    if (c->accepts_untested || c->accepts_errors) {
        excuse(c, c->accepts_untested ? CM318 : CM317);
        return;
    }
    c->outcome = CASE_NOT_TESTED;
    c->mismatches++;
    if (c->lacks_rollback)
        strbuf_adds(&c->report, "  none of its scenarios rolls a release back; add one with a bad "
                                "version and `expect: {phase: Failed}`\n");
    strbuf_adds(&c->report, strbuf_str(&c->offered_scenario));
    offer_suppression(c, CM318);
}

/* Decide on a Canary whose metrics do not stop the release with 50% errors. */
static void judge_miss(struct test_case *c)
{
    if (c->may_stop_otherwise && c->has_hook_scenario) {
        strbuf_adds(&c->summary, "; a scenario shows that a webhook stops errors");
    } else if (c->may_stop_otherwise) {
        strbuf_adds(&c->summary, "; only a webhook or a person can stop errors");
        judge_unknown(c);
    } else if (c->accepts_errors) {
        excuse(c, CM317);
    } else {
        c->outcome = CASE_FAILED;
        c->mismatches++;
        strbuf_adds(&c->report,
                    c->odds[RELEASE_HALF].overrules
                        ? "  its checks see too few requests to stop 50% errors; add a load test, "
                          "or use larger or longer steps\n"
                        : "  it needs a metric or a smoke test that stops 50% errors\n");
        offer_suppression(c, CM317);
    }
}

static void judge_canary(struct test_case *c)
{
    const bool has_scenario = c->has_hook_scenario || (c->stopping_metrics & c->error_metrics);

    if (c->has_error) { /* the error has a case of its own, which fails */
        c->outcome = c->idle ? CASE_NOT_TESTED : CASE_SKIPPED;
    } else if (c->idle && has_scenario) {
        c->outcome = CASE_EXCUSED;
        strbuf_adds(&c->summary, "; a scenario stands in");
    } else if (c->idle || (c->ends[RELEASE_HALF] == ENDS_NOT_PLAYED && !has_scenario)) {
        judge_unknown(c);
    } else if (c->ends[RELEASE_HALF] == ENDS_PROMOTED || c->ends[RELEASE_HALF] == ENDS_NEVER) {
        judge_miss(c);
    }
}

void suite_judge_gaps(struct suite *s, bool requires_expect)
{
    bool has_tested = false;

    for (struct test_case *c = s->cases; c < s->cases + s->count; c++) {
        if (c->canary && c->outcome == CASE_PASSED)
            judge_canary(c);
        has_tested |= c->outcome == CASE_PASSED || c->outcome == CASE_FAILED;
    }
    for (struct test_case *c = s->cases; c < s->cases + s->count; c++)
        if (!c->is_manifest && c->outcome == CASE_SKIPPED && (requires_expect || !has_tested)) {
            suite_leave_untested(c);
            strbuf_addf(&c->report,
                        "  add `expect: {phase: Failed}` or `expect: {phase: Succeeded}`%s\n",
                        requires_expect ? ", or move the file out of the folders that you test"
                                        : ", or run it with `coalmine simulate`");
        }
}
