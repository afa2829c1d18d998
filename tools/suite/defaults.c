/*
 * What a scenario leaves to a default that may have made it fail, with the line that states another
 * value.
 */
#include "adapters/base/quote.h"
#include "engine/duration.h"
#include "tools/scenario/read/snippet.h"
#include "tools/scenario/stated.h"
#include "tools/scenario/trace/show_parts.h"
#include "tools/suite/test_suite.h"

/* Append `text` as an indented line unless `out` has it already, and clear `text`. */
static void add_once(struct strbuf *out, struct strbuf *text)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_adds(&line, "  ");
    quote_line(&line, strbuf_str(text));
    strbuf_addc(&line, '\n');
    if (text->len > 0 && !strstr(strbuf_str(out), strbuf_str(&line)))
        strbuf_adds(out, strbuf_str(&line));
    strbuf_release(&line);
    strbuf_clear(text);
}

static bool has_answers(const struct canary_plan *plan, const char *hook)
{
    for (uint32_t i = 0; i < plan->hook_count; i++)
        if (strcmp(plan->hooks[i].name, hook) == 0)
            return true;
    return false;
}

/*
 * Find a rollback webhook that the scenario does not mention, but whose yes it may expect. If the
 * failure has another cause, only `expect.cause` shows that. Returns its name, or NULL.
 */
static const char *find_quiet_hook(const struct scenario_run *run, const struct record *record,
                                   uint16_t canary, bool has_cause)
{
    const char *first = NULL;

    for (const struct row *row = record->rows; row < record->rows + record->count; row++) {
        if (row->canary != canary || row->kind != ROW_HOOK ||
            row->spec->analysis.hooks[row->u.hook.index].type != HOOK_ROLLBACK ||
            has_answers(&run->plan.canaries[canary], part_hook(row)))
            continue;
        if (run_expects_cause(run, canary, part_hook(row)))
            return part_hook(row);
        first = first ? first : part_hook(row);
    }
    return has_cause || run_expects_phase(run, canary, PHASE_SUCCEEDED) ? NULL : first;
}

static void say_quiet_hook(struct strbuf *out, const char *hook, const struct stated *stated)
{
    strbuf_addf(out, "webhook %s asks for no rollback by default; if it should, add %s", hook,
                stated->has_hooks ? "under `hooks`: `" : "`hooks: {");
    snippet_text(out, hook);
    strbuf_adds(out, stated->has_hooks ? ": open`" : ": open}`");
}

static bool reads_latency(const struct metric_readings *readings)
{
    for (size_t i = 0; i < readings->count; i++)
        if (readings->items[i].sees_latency && readings->items[i].how != READ_NAMED_SOURCE)
            return true;
    return false;
}

static void tell_of_canary(struct strbuf *out, const struct scenario_canary *canary,
                           const char *quiet_hook, bool has_cause)
{
    const struct stated *stated = canary->stated;
    struct strbuf text = STRBUF_INIT;

    if (quiet_hook)
        say_quiet_hook(&text, quiet_hook, stated);
    add_once(out, &text);
    if (stated->given_scrape_ms > 0)
        strbuf_addf(&text,
                    "the scrape interval that you have stated, %s, applies here too; for another, "
                    "add to the model: `scrape: %s`",
                    duration_text(stated->given_scrape_ms).text,
                    duration_text(SCRAPE_ASSUMED_MS).text);
    add_once(out, &text);
    /* Without traffic, any bound rolls back, so that line would only hide a known cause. */
    if (stated->takes_requests && !has_cause)
        strbuf_adds(&text, "to test it without the saved traffic, add to the model: `requests: 0`");
    add_once(out, &text);
    if (stated->takes_latency && reads_latency(&canary->readings))
        strbuf_adds(&text, "to test it without the saved latency, add to the model's `versions`: "
                           "`default: {latency: {p50: 50ms, p100: 200ms}}`");
    add_once(out, &text);
    strbuf_release(&text);
}

void suite_tell_defaults(struct strbuf *out, const struct test_case *c, const struct scenario *s,
                         const struct scenario_run *run, const struct record *record)
{
    const bool has_cause = c->causes.len > 0;
    const ms_t usual_limit_ms = run->plan.limit_ms - run->extra_limit_ms;
    struct strbuf text = STRBUF_INIT;

    for (uint16_t i = 0; i < (uint16_t)s->canary_count; i++)
        tell_of_canary(out, &s->canaries[i], find_quiet_hook(run, record, i, has_cause), has_cause);
    if (run->extra_limit_ms > 0 && record->info.end_ms - record->info.epoch_ms > usual_limit_ms)
        strbuf_addf(&text,
                    "this slow release runs for longer than %s; to end it there, add `until: %s`",
                    duration_text(usual_limit_ms).text, duration_text(usual_limit_ms).text);
    add_once(out, &text);
    strbuf_release(&text);
}
