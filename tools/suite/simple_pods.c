/* A scenario of an earlier release may fail only because it now gets the pods of its Deployment. */
#include "adapters/base/quote.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "tools/scenario/expect/endings.h"
#include "tools/scenario/expect/pods_retry.h"
#include "tools/suite/test_suite.h"

/* All runs of a scenario with simple pods. */
struct simple_runs {
    bool passes;
    enum pods_effect effect; /* the largest */
    struct strbuf endings;   /* both endings of the first run with that effect */
    struct suite_trace trace;
};

/* Append how a run ends, and the weights of each Canary whose steps are not those in `other`. */
static void add_ending(struct strbuf *out, const char *label, const struct scenario_run *run,
                       const struct record *record, const struct canary_result *results,
                       const struct record *other)
{
    struct strbuf ending = STRBUF_INIT;
    ms_t end_ms = 0;

    for (uint32_t i = 0; i < run->plan.canary_count; i++)
        end_ms = most(end_ms, results[i].settled_ms);
    endings_say(&ending, run, record, results);
    strbuf_addf(out, "    %s, at %s: ", label, duration_text(end_ms).text);
    quote_line(out, strbuf_str(&ending));
    strbuf_addc(out, '\n');
    strbuf_release(&ending);
    for (uint32_t i = 0; i < run->plan.canary_count; i++) {
        if (pods_have_same_steps(record, other, i))
            continue;
        strbuf_adds(out, "      weights");
        if (run->plan.canary_count > 1) {
            strbuf_adds(out, " of ");
            quote_line(out, run->plan.canaries[i].specs[0]->name);
        }
        strbuf_adds(out, ": ");
        pods_say_steps(out, record, i);
        strbuf_addc(out, '\n');
    }
}

static void add_run(struct player *p, struct arena *arena, const struct scenario_run *run,
                    bool may_be_idle, struct simple_runs *all)
{
    struct canary_result *results = arena_alloc(arena, run->plan.canary_count * sizeof *results);
    struct pods_retry retry;

    all->passes = run->simple && results && suite_play(p, run, results);
    if (!all->passes)
        return;
    all->passes = pods_retry_run(arena, run, &p->record, results, &retry) == 0 &&
                  retry.meets_expect &&
                  (may_be_idle || !scenario_idle(run->simple, &retry.record, retry.results));
    if (all->passes)
        suite_trace_add(&all->trace, run->simple, &retry.record);
    if (all->passes && retry.effect > all->effect) {
        all->effect = retry.effect;
        strbuf_clear(&all->endings);
        add_ending(&all->endings, "now", run, &p->record, results, &retry.record);
        add_ending(&all->endings, "before", run->simple, &retry.record, retry.results, &p->record);
    }
    pods_retry_release(&retry);
}

void suite_note_simple_pods(struct test_case *c)
{
    suite_note(c, "it was written for the simple pods of Coalmine before 0.18; those of its "
                  "Deployment give the same weights and outcome");
}

bool suite_retry_with_simple_pods(struct player *p, struct test_case *c,
                                  const struct scenario_file *f, bool compares_trace,
                                  struct strbuf *advice)
{
    struct simple_runs all = {.passes = true, .effect = PODS_CHANGE_MESSAGES};
    const bool has_trace = suite_has_trace(c, f->scenario);
    const bool may_be_idle = c->expectations == 0 || has_trace;
    bool keeps_trace;

    for (uint32_t i = 0; all.passes && i < f->scenario->run_count; i++)
        add_run(p, f->arena, &f->scenario->runs[i], may_be_idle, &all);
    all.passes = all.passes && (!compares_trace || suite_trace_agrees(c, &all.trace));
    keeps_trace =
        all.passes && compares_trace && c->mismatches == 0 && all.effect != PODS_CHANGE_RESULT;
    if (keeps_trace)
        suite_note_simple_pods(c);
    else if (all.passes && all.effect != PODS_CHANGE_MESSAGES)
        strbuf_addf(
            advice,
            "  it passes with the simple pods of Coalmine before 0.18, but not with today's:\n%s"
            "  %s, or keep the old pods with `world: {pods: simple}`%s\n",
            strbuf_str(&all.endings),
            !compares_trace     ? "correct the scenario"
            : c->mismatches > 0 ? "correct `expect` and run `coalmine test --update`"
                                : "run `coalmine test --update`",
            has_trace && p->suite->update ? "; then run `coalmine test --update` again" : "");
    strbuf_release(&all.endings);
    suite_trace_release(&all.trace);
    return keeps_trace;
}
