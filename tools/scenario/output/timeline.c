#include "tools/scenario/output/timeline.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "tools/scenario/trace/show_parts.h"
#include "engine/duration.h"

#define TIME_WIDTH 9
#define BAR_CELLS 10

void timeline_ink(const struct timeline *t, struct strbuf *out, enum ink which)
{
    static const char *const codes[] = {"\033[0m",  "\033[2m", "\033[32m", "\033[31m",
                                        "\033[33m", "\033[1m", "\033[36m"};

    if (t->color)
        strbuf_adds(out, codes[which]);
}

void timeline_begin(struct timeline *t, const struct timeline_title *title)
{
    t->canary = SIZE_MAX;
    timeline_ink(t, t->out, INK_BOLD);
    quote_line(t->out, title->title);
    timeline_ink(t, t->out, INK_NONE);
    strbuf_addc(t->out, '\n');
    timeline_ink(t, t->out, INK_DIM);
    quote_line(t->out, strcmp(title->file, "-") == 0 ? "standard input" : title->file);
    if (strcmp(title->profile, "default") != 0)
        strbuf_addf(t->out, ", profile %s", title->profile);
    if (title->label) {
        strbuf_adds(t->out, " (");
        quote_line(t->out, title->label);
        strbuf_addc(t->out, ')');
    }
    strbuf_addf(t->out, ", seed %llu\n\n", (unsigned long long)title->seed);
    strbuf_adds(t->out, "     time  canary traffic    what happened\n");
    timeline_ink(t, t->out, INK_NONE);
}

static void add_bar(const struct timeline *t, struct strbuf *out, int weight)
{
    int halves = weight > 0 ? (weight * BAR_CELLS * 2 + 50) / 100 : 0;

    if (weight > 0 && halves == 0)
        halves = 1;
    if (halves > BAR_CELLS * 2)
        halves = BAR_CELLS * 2;
    timeline_ink(t, out, INK_CYAN);
    strbuf_add(out, "██████████", (size_t)(halves / 2) * strlen("█"));
    if (halves % 2 == 1)
        strbuf_adds(out, "▌");
    else if (halves < BAR_CELLS * 2)
        timeline_ink(t, out, INK_DIM);
    strbuf_add(out, "░░░░░░░░░░", (size_t)(BAR_CELLS - (halves + 1) / 2) * strlen("░"));
    timeline_ink(t, out, INK_NONE);
    strbuf_addc(out, ' ');
    part_int(out, weight, 3);
    strbuf_addc(out, '%');
}

static void add_state(const struct timeline *t, struct strbuf *out, const struct timeline_block *b)
{
    strbuf_adds(out, "  ");
    add_bar(t, out, b->weight);
    strbuf_adds(out, b->mirror ? "+m " : "   ");
}

struct strbuf *timeline_line(struct timeline *t, const struct timeline_block *b)
{
    struct strbuf *out = &t->block;

    if (out->len > 0) {
        strbuf_addc(out, '\n');
        part_padded(out, "", TIMELINE_TEXT_COLUMN, false);
    } else if (b->phase) {
        add_state(t, out, b);
    } else {
        part_padded(out, "", TIMELINE_TEXT_COLUMN - TIME_WIDTH, false);
    }
    return out;
}

static void add_repeats(struct timeline *t)
{
    if (t->repeats == 0)
        return;
    timeline_ink(t, t->out, INK_DIM);
    strbuf_addf(t->out, "%12s  … repeated ", "");
    if (t->repeats == 1)
        strbuf_adds(t->out, "once");
    else
        strbuf_addf(t->out, "%u times", t->repeats);
    strbuf_addf(t->out, ", until %s", duration_text(t->repeat_until_ms).text);
    timeline_ink(t, t->out, INK_NONE);
    strbuf_addc(t->out, '\n');
    t->repeats = 0;
}

static void add_block(struct timeline *t, const struct timeline_block *b)
{
    add_repeats(t);
    if (b->name && t->canary != b->canary) {
        timeline_ink(t, t->out, INK_BOLD);
        strbuf_addf(t->out, "%12s%s/%s\n", "", b->ns, b->name);
        timeline_ink(t, t->out, INK_NONE);
    }
    t->canary = b->canary;
    part_padded(t->out, duration_text(b->at_ms).text, TIME_WIDTH, true);
    strbuf_add(t->out, t->block.data, t->block.len);
    strbuf_addc(t->out, '\n');
    strbuf_clear(&t->last);
    strbuf_add(&t->last, t->block.data, t->block.len);
}

void timeline_block_end(struct timeline *t, const struct timeline_block *b)
{
    if (t->block.len == 0)
        return;
    if (t->canary == b->canary && strcmp(strbuf_str(&t->last), strbuf_str(&t->block)) == 0) {
        t->repeats++;
        t->repeat_until_ms = b->at_ms;
    } else {
        add_block(t, b);
    }
    strbuf_clear(&t->block);
}

void timeline_end(struct timeline *t)
{
    add_repeats(t);
    strbuf_addc(t->out, '\n');
    strbuf_release(&t->last);
    strbuf_release(&t->block);
}

void timeline_verdict(const struct timeline *t, const struct timeline_block *end, bool deleted)
{
    bool good = strcmp(end->phase, "Succeeded") == 0 || strcmp(end->phase, "Initialized") == 0;
    bool bad = strcmp(end->phase, "Failed") == 0;
    const char *mark = bad ? "✗" : good ? "✓" : "…";
    enum ink ink = bad ? INK_RED : good ? INK_GREEN : INK_YELLOW;

    if (end->is_doubted) {
        mark = "?";
        ink = INK_YELLOW;
    }
    timeline_ink(t, t->out, ink);
    strbuf_addf(t->out, "%s %s/%s: %s", mark, end->ns, end->name, deleted ? "deleted" : end->phase);
    timeline_ink(t, t->out, INK_NONE);
    strbuf_adds(t->out, " at ");
    strbuf_adds(t->out, duration_text(end->at_ms).text);
}
