/* A whole audit as a table, and as JSON. */
#include <string.h>

#include "adapters/audit/audit.h"
#include "adapters/base/quote.h"
#include "engine/calendar.h"

#define WRAP 100

struct counts {
    size_t fine, over, unmodelled, partly, generated;
    ms_t longest_ms, all_ms, gap_ms;
};

static struct counts count(const struct audit *a)
{
    struct counts c = {0};

    for (const struct audit_entry *e = a->entries; e < a->entries + a->count; e++) {
        ms_t length_ms = e->slots * e->step_ms;

        c.unmodelled += e->why_not != NULL;
        c.over += !e->why_not && e->excess > 0;
        c.partly += !e->why_not && e->leaves_out;
        c.generated += e->is_generated;
        c.longest_ms = length_ms > c.longest_ms ? length_ms : c.longest_ms;
        c.all_ms += length_ms;
        c.gap_ms += e->gaps * e->step_ms;
    }
    c.fine = a->count - c.unmodelled - c.over;
    return c;
}

void audit_add_title(struct strbuf *out, const struct audit *a)
{
    struct counts c = count(a);
    ms_t length_ms = c.longest_ms > 0 ? c.longest_ms : a->past.server.since_ms;
    long long hours = (length_ms + 1800000) / 3600000, days = (hours + 12) / 24;

    strbuf_addf(out, "%zu %s against %lld %s%s%s", a->count, a->count == 1 ? "Canary" : "Canaries",
                hours < 48 ? hours : days, c.generated > 0 ? "generated " : "",
                hours == 1   ? "hour"
                : hours < 48 ? "hours"
                             : "days",
                a->past.kind == PAST_TYPICAL ? " of a made-up service" : "");
}

void audit_add_summary(struct strbuf *out, const struct audit *a)
{
    struct counts c = count(a);
    char share[16];

    strbuf_addf(out, "%zu %s fine: at most %g %% false rollbacks, and %g %% errors are caught.",
                c.fine, c.fine == 1 ? "is" : "are", 100 * a->budget.false_rollbacks,
                100 * a->budget.catch_errors);
    if (c.unmodelled > 0)
        strbuf_addf(out, " %zu could not be modelled%s", c.unmodelled, c.partly ? ", and" : ".");
    if (c.partly > 0)
        strbuf_addf(out, " %zu %sonly in part.", c.partly,
                    c.unmodelled ? "" : "could be modelled ");
    if (c.gap_ms > 0)
        strbuf_addf(out, " %s of the time had no data and was left out.",
                    whatif_percent(share, sizeof share, (double)c.gap_ms / (double)c.all_ms));
    if (a->past.kind == PAST_TYPICAL)
        strbuf_addf(out, " This is not your traffic; --prometheus URL takes that. The model: %s.",
                    a->past.typical_text);
}

/* ---- the table ---- */

static size_t width_of(const char *text)
{
    size_t width = 0;

    for (; *text; text++)
        width += ((unsigned char)*text & 0xC0) != 0x80;
    return width;
}

static void add_row(struct strbuf *out, const char *const *cells, const size_t *widths)
{
    size_t blanks = 2;

    for (int i = 0; i < 4; i++) {
        if (*cells[i]) {
            strbuf_addf(out, "%*s", (int)blanks, "");
            quote_line(out, cells[i]);
            blanks = 0;
        }
        blanks += widths[i] - width_of(cells[i]) + 2;
    }
    strbuf_addc(out, '\n');
}

static void add_details(struct strbuf *out, const char *details)
{
    for (const char *line = details; *line; line += strcspn(line, "\n") + 1) {
        struct strbuf sentence = STRBUF_INIT;

        strbuf_add(&sentence, line, strcspn(line, "\n"));
        quote_wrapped(out, "      ", strbuf_str(&sentence), WRAP);
        strbuf_addc(out, '\n');
        strbuf_release(&sentence);
    }
}

void audit_write_text(struct strbuf *out, const struct audit *a, bool wide)
{
    const char *const head[] = {"", "stops good releases", "misses", "one change that helps"};
    struct counts c = count(a);
    struct strbuf summary = STRBUF_INIT;
    size_t widths[4];

    for (int i = 0; i < 4; i++)
        widths[i] = width_of(head[i]);
    for (const struct audit_entry *e = a->entries; e < a->entries + a->count; e++) {
        const char *const cells[] = {e->label, e->stops, e->misses, e->change};

        for (int i = 0; i < 4; i++)
            widths[i] = width_of(cells[i]) > widths[i] ? width_of(cells[i]) : widths[i];
    }
    audit_add_title(out, a);
    strbuf_adds(out, "\n\n");
    add_row(out, head, widths);
    for (const struct audit_entry *e = a->entries; e < a->entries + a->count; e++) {
        add_row(out, (const char *const[]){e->label, e->stops, e->misses, e->change}, widths);
        if (wide)
            add_details(out, e->details);
    }
    audit_add_summary(&summary, a);
    if (!wide && c.unmodelled + c.partly > 0)
        strbuf_adds(&summary, " -o wide says what is missing.");
    strbuf_addc(out, '\n');
    quote_wrapped(out, "", strbuf_str(&summary), WRAP);
    strbuf_addc(out, '\n');
    strbuf_release(&summary);
}

/* ---- JSON ---- */

void audit_write_json(struct strbuf *out, const struct audit *a)
{
    struct counts c = count(a);

    strbuf_addf(out, "{\"version\":\"%s\",\"seed\":%llu,\"runs\":%u,\"past\":\"%s\"",
                COALMINE_VERSION, (unsigned long long)a->seed, a->runs,
                a->past.kind == PAST_TYPICAL ? "model"
                : c.generated > 0            ? "generated"
                                             : "recorded");
    if (a->past.kind == PAST_TYPICAL)
        strbuf_addf(out, ",\"model\":\"%s\"", a->past.typical_text);
    strbuf_addf(out,
                ",\"budget\":{\"falseRollbacks\":%g,\"catchErrors\":%g,\"catchShare\":%g},"
                "\"fine\":%zu,\"overBudget\":%zu,\"notModelled\":%zu,\"canaries\":[\n",
                a->budget.false_rollbacks, a->budget.catch_errors, a->budget.catch_share, c.fine,
                c.over, c.unmodelled);
    for (size_t i = 0; i < a->count; i++)
        strbuf_addf(out, "{%s}%s\n", a->entries[i].json, i + 1 < a->count ? "," : "");
    strbuf_adds(out, "]}\n");
}
