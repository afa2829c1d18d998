#include "tools/compare/diff_losses.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "tools/whatif/faults.h"

#define CONTROL_RUNS 200

static void add_loss(struct losses *l, const char *sentence)
{
    if (!sentence)
        return;
    quote_line(&l->lines, sentence);
    strbuf_addc(&l->lines, '\n');
    l->count++;
}

static bool was_modelled(const struct whatif_setup *before, const char *name)
{
    const struct spec *spec = &before->source.canary.spec;
    const struct whatif_metric *known = whatif_find_metric(&before->metrics, spec, name);

    for (uint32_t i = 0; i < spec->analysis.metric_count; i++)
        if (strcmp(spec->analysis.metrics[i].name, name) == 0)
            return !spec->analysis.metrics[i].observe_only && !(known && known->why_not);
    return false;
}

static bool had_flaw(const struct whatif_setup *before, const char *brief)
{
    for (const struct whatif_flaw *f = before->metrics.flaws; f; f = f->next)
        if (strcmp(f->brief, brief) == 0)
            return true;
    return false;
}

static void find_in_files(struct losses *l, const struct whatif_setup *before,
                          const struct whatif_setup *after)
{
    for (const struct whatif_metric *m = after->metrics.first; m; m = m->next)
        if (m->why_not && was_modelled(before, m->name))
            add_loss(l, arena_printf(after->arena, "metric %s can no longer be judged: %s", m->name,
                                     m->why_not));
    for (const struct whatif_flaw *f = after->metrics.flaws; f; f = f->next)
        if (!had_flaw(before, f->brief))
            add_loss(l, arena_printf(after->arena, "there is a new mistake: %s", f->brief));
    if (l->count == 0 && whatif_is_blind(after, false) && !whatif_is_blind(before, false))
        add_loss(l, "no metric that can be judged sees errors any more");
}

static int play_control(const struct whatif_setup *s, size_t rate, enum control *ret_control)
{
    struct whatif_plan plan = s->plan;
    struct whatif_result result;

    plan.runs = plan.runs < CONTROL_RUNS ? plan.runs : CONTROL_RUNS;
    return control_play(&plan, rate, &result, ret_control);
}

/* The rows of the table have errors, and no latency. */
static unsigned slow_faults(void)
{
    unsigned set = 0;

    for (unsigned i = 0; i < FAULTS; i++)
        set |= (unsigned)(faults[i].slowdown > 1) << i;
    return set;
}

static int find_by_playing(struct losses *l, const struct whatif_setup *before,
                           const struct whatif_setup *after)
{
    enum control was = CONTROL_STOPPED, is = CONTROL_STOPPED;
    unsigned missed = 0, missed_before = 0;
    size_t rate = 0;
    int rc;

    for (size_t i = 1; i < before->grid.rps_count; i++)
        rate = before->grid.rps[i] > before->grid.rps[rate] ? i : rate;
    rc = play_control(before, rate, &was);
    if (rc != 0 || was != CONTROL_PROMOTED) /* then it caught every fault for the wrong reason */
        return rc;
    rc = play_control(after, rate, &is);
    if (rc == 0 && is == CONTROL_STOPPED)
        add_loss(l, "a healthy release is no longer promoted");
    if (rc == 0 && !whatif_is_blind(after, true))
        rc = faults_missed(&after->plan, 0, rate, slow_faults(), false, &missed);
    if (rc == 0)
        rc = faults_missed(&before->plan, 0, rate, missed, false, &missed_before);
    for (unsigned i = 0; rc == 0 && i < FAULTS; i++)
        if ((missed & ~missed_before) >> i & 1U)
            add_loss(l, arena_printf(after->arena, "a release with %s is no longer stopped%s",
                                     faults[i].what,
                                     after->plan.model.latency ? "" : " (assuming --latency 50,200)"));
    return rc;
}

int losses_find(struct losses *l, const struct whatif_setup *before,
                const struct whatif_setup *after, bool has_figures)
{
    find_in_files(l, before, after);
    return has_figures ? find_by_playing(l, before, after) : 0;
}

void losses_write(struct strbuf *out, const struct losses *l, bool markdown)
{
    struct strbuf line = STRBUF_INIT;

    for (const char *at = strbuf_str(&l->lines); *at; at += line.len + 1) {
        strbuf_clear(&line);
        strbuf_add(&line, at, strcspn(at, "\n"));
        strbuf_adds(out, markdown ? "**Worse:** " : "Worse: ");
        if (markdown)
            quote_markdown(out, strbuf_str(&line));
        else
            strbuf_adds(out, strbuf_str(&line));
        strbuf_adds(out, markdown ? ".\n\n" : ".\n");
    }
    strbuf_release(&line);
}

void losses_write_json(struct strbuf *out, const struct losses *l)
{
    const char *all = strbuf_str(&l->lines);

    strbuf_adds(out, ",\"losses\":[");
    for (const char *at = all; *at; at += strcspn(at, "\n") + 1) {
        strbuf_adds(out, at > all ? "," : "");
        strbuf_add_json(out, at, strcspn(at, "\n"));
    }
    strbuf_addc(out, ']');
}
