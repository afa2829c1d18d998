/* An explanation as a page: one order of things for people, in three notations, and JSON. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/terminal.h"
#include "adapters/base/time.h"
#include "adapters/flight/why.h"
#include "engine/duration.h"
#include "engine/text.h"

#define WIDTH 100u

struct page {
    enum why_form form;
    struct strbuf *out;
    bool in_list;
};

/* ---- notation ---- */

static void add(struct page *p, const char *text)
{
    if (p->form == WHY_MARKDOWN)
        quote_markdown(p->out, text);
    else if (p->form == WHY_HTML)
        quote_markup(p->out, text);
    else
        quote_line(p->out, text);
}

static void add_code(struct page *p, const char *text)
{
    if (p->form == WHY_MARKDOWN) {
        quote_markdown_query(p->out, text);
    } else if (p->form == WHY_HTML) {
        strbuf_adds(p->out, "<code>");
        quote_markup(p->out, text);
        strbuf_adds(p->out, "</code>");
    } else {
        quote_line(p->out, text);
    }
}

static void end_list(struct page *p)
{
    if (p->in_list && p->form == WHY_HTML)
        strbuf_adds(p->out, "</ul>\n");
    p->in_list = false;
}

static void paragraph(struct page *p, const char *text)
{
    end_list(p);
    if (p->form == WHY_TEXT) {
        quote_wrapped(p->out, "", text, terminal_width(stdout, WIDTH));
        strbuf_addc(p->out, '\n');
        return;
    }
    strbuf_adds(p->out, p->form == WHY_HTML ? "<p>" : "\n");
    add(p, text);
    strbuf_adds(p->out, p->form == WHY_HTML ? "</p>\n" : "\n");
}

static void heading(struct page *p, const char *text)
{
    end_list(p);
    if (p->form == WHY_HTML)
        strbuf_addf(p->out, "<h3>%s</h3>\n", text);
    else
        strbuf_addf(p->out, p->form == WHY_MARKDOWN ? "\n### %s\n\n" : "\n%s\n", text);
}

/* Print a list entry with a name and its description. */
static void item(struct page *p, const char *name, const char *text)
{
    if (!p->in_list && p->form == WHY_HTML)
        strbuf_adds(p->out, "<ul>\n");
    p->in_list = true;
    strbuf_adds(p->out, p->form == WHY_HTML ? "<li>" : p->form == WHY_MARKDOWN ? "- " : "  ");
    add_code(p, name);
    strbuf_adds(p->out, *text ? ": " : "");
    add(p, text);
    strbuf_addc(p->out, '\n');
}

/* Print a labelled line of code below the last list entry. Does nothing if `code` is NULL. */
static void more(struct page *p, const char *label, const char *code)
{
    if (code == NULL)
        return;
    strbuf_adds(p->out, p->form == WHY_HTML       ? "<br>"
                        : p->form == WHY_MARKDOWN ? "  <br>"
                                                  : "      ");
    strbuf_addf(p->out, "%s%s", label, *label ? " " : "");
    add_code(p, code);
    strbuf_addc(p->out, '\n');
}

/* ---- times ---- */

static void add_clock(struct strbuf *out, ms_t at_ms)
{
    char text[KUBE_TIME_MAX];

    kube_time_format(text, at_ms);
    strbuf_addf(out, "%.8s", text + 11);
}

/* ---- the parts ---- */

static void print_head(struct page *p, const struct why *w)
{
    struct strbuf line = STRBUF_INIT;
    const char *rest = event_text_after_name(w->sentence, w->name, w->ns);
    char day[KUBE_TIME_MAX];

    strbuf_addf(&line, "%s/%s%s.", w->ns, w->name, rest ? rest : "");
    paragraph(p, strbuf_str(&line));
    strbuf_adds(p->out, p->form == WHY_TEXT ? "\n" : "");
    strbuf_clear(&line);
    if (w->change) {
        strbuf_addf(&line, "Change: %s", w->change);
        paragraph(p, strbuf_str(&line));
        strbuf_clear(&line);
    }
    kube_time_format(day, w->began_ms);
    strbuf_addf(&line, "It began on %.10s at %.8s UTC%s and %s ", day, day + 11,
                w->is_whole ? "" : " or earlier, before this record,",
                w->ending == ENDING_NONE ? "was last checked" : "ended");
    strbuf_adds(&line, duration_text((w->at_ms / 1000 - w->began_ms / 1000) * 1000).text);
    strbuf_adds(&line, " later, at ");
    add_clock(&line, w->at_ms);
    if (w->pods_max)
        strbuf_addf(&line, "; the new version had at most %s", w->pods_max);
    else if (w->weight_max > 0)
        strbuf_addf(&line, "; at most %d%% of the traffic went to the new version", w->weight_max);
    strbuf_addc(&line, '.');
    paragraph(p, strbuf_str(&line));
    strbuf_release(&line);
}

static void print_check(struct page *p, const struct why_check *c)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_adds(&line, c->was);
    if (c->wanted)
        strbuf_addf(&line, ", required: %s", c->wanted);
    if (c->window && !c->is_hook)
        strbuf_addf(&line, ", over %s", c->window);
    strbuf_addf(&line, "; %u time%s, ", c->count, c->count == 1 ? "" : "s");
    add_clock(&line, c->first_ms);
    if (c->last_ms != c->first_ms) {
        strbuf_adds(&line, " to ");
        add_clock(&line, c->last_ms);
    }
    if (c->if_trusted)
        strbuf_addf(&line, "; if trusted, it %s", c->if_trusted);
    item(p, c->name, strbuf_str(&line));
    strbuf_clear(&line);
    if (c->measured_to_ms != 0) {
        add_clock(&line, c->measured_from_ms);
        strbuf_adds(&line, c->measured_from_ms == c->measured_to_ms ? "" : " to ");
        if (c->measured_from_ms != c->measured_to_ms)
            add_clock(&line, c->measured_to_ms);
        more(p, c->count == 1 ? "measured" : "measured last", strbuf_str(&line));
    }
    strbuf_clear(&line);
    if (c->place)
        strbuf_addf(&line, "%s: ", c->place);
    strbuf_adds(&line, c->path ? c->path : "");
    more(p, "set by", line.len ? strbuf_str(&line) : NULL);
    more(p, "query", c->query);
    more(p, "query of MetricTemplate", c->template);
    strbuf_release(&line);
}

enum part { PART_COUNTED, PART_UNREAD, PART_EXTRA };

static enum part part_of(const struct why *w, const struct why_check *c)
{
    if (c->is_extra)
        return PART_EXTRA;
    return c->is_unread && w->cause != WHY_UNREAD ? PART_UNREAD : PART_COUNTED;
}

static void print_checks(struct page *p, const struct why *w, enum part part, const char *title)
{
    bool any = false;

    for (size_t i = 0; i < w->check_count; i++) {
        if (part_of(w, &w->checks[i]) != part)
            continue;
        if (!any)
            heading(p, title);
        any = true;
        print_check(p, &w->checks[i]);
    }
}

/* Describe a change, such as "a minimum of 97.4% in place of 99% would have promoted it". */
static void add_change(const struct why_change *c, struct strbuf *line)
{
    if (c->would == ENDING_UNKNOWN) {
        strbuf_addf(line, "not known, because %s was not queried after the first failure", c->also);
        return;
    }
    if (c->would == ENDING_ROLLED_BACK) {
        strbuf_addf(line,
                    "a value above %s would only have delayed the rollback, if nothing had changed",
                    c->from);
        return;
    }
    if (c->to == NULL)
        strbuf_addf(line, "to leave out webhook %s ", c->from);
    else
        strbuf_addf(line, "%s in place of %s%s%s ", c->to, c->from,
                    c->also ? ", together with " : "", c->also ? c->also : "");
    why_outcome(c, line);
}

static void print_changes(struct page *p, const struct why *w)
{
    struct strbuf line = STRBUF_INIT;

    if (w->not_comparable) {
        heading(p, "No other settings were tried");
        strbuf_addf(&line, "This release is not comparable: %s.", w->not_comparable);
        paragraph(p, strbuf_str(&line));
        strbuf_release(&line);
    }
    if (w->change_count == 0)
        return;
    heading(p, "What would have changed it");
    for (size_t i = 0; i < w->change_count; i++) {
        strbuf_clear(&line);
        add_change(&w->changes[i], &line);
        item(p, w->changes[i].path, strbuf_str(&line));
    }
    strbuf_release(&line);
    end_list(p);
    strbuf_adds(p->out, p->form == WHY_TEXT ? "\n" : "");
    paragraph(p, "Found by replaying the release with the recorded answers.");
}

static void print_page(struct page *p, const struct why *w, const char *next)
{
    if (p->form == WHY_HTML)
        strbuf_adds(p->out, "<article class=\"why\">\n<h2>");
    else if (p->form == WHY_MARKDOWN)
        strbuf_adds(p->out, "## ");
    if (p->form != WHY_TEXT) {
        add(p, w->ns);
        strbuf_addc(p->out, '/');
        add(p, w->name);
        strbuf_addf(p->out, ": %s%s\n", why_ending_name(w), p->form == WHY_HTML ? "</h2>" : "");
    }
    print_head(p, w);
    print_checks(p, w, PART_COUNTED,
                 w->ending == ENDING_ROLLED_BACK ? "The checks that decided"
                                                 : "Checks that failed");
    print_checks(p, w, PART_UNREAD, "Without an answer, and not counted");
    print_checks(p, w, PART_EXTRA, "Bad as well: asked for information, and not counted");
    print_changes(p, w);
    if (next) {
        heading(p, "Save as a regression test");
        item(p, next, "");
    }
    end_list(p);
    if (p->form == WHY_HTML)
        strbuf_adds(p->out, "</article>\n");
}

/* ---- JSON ---- */

static cJSON *number_json(double value)
{
    char data[64];
    struct text t;

    text_init(&t, data, sizeof(data));
    text_add_float(&t, value);
    return json_parse(data, strlen(data), NULL); /* NULL leaves out what is no number */
}

static cJSON *check_json(const struct why *w, const struct why_check *c)
{
    bool broken = c->too_low || c->too_high;

    return build_object(
        c->is_hook ? "webhook" : "metric", build_str(c->name), "was", build_str(c->was), "asked",
        build_str(c->wanted), "value", broken ? number_json(c->value) : NULL,
        c->too_low ? "min" : "max", broken ? number_json(c->bound) : NULL, "window",
        build_str(c->window), "measuredFrom",
        c->measured_to_ms ? kube_time_json(c->measured_from_ms) : NULL, "measuredTo",
        c->measured_to_ms ? kube_time_json(c->measured_to_ms) : NULL, "path", build_str(c->path),
        "place", build_str(c->place), "query", build_str(c->query), "metricTemplate",
        build_str(c->template), "failures", build_int(c->count), "first",
        kube_time_json(c->first_ms), "last", kube_time_json(c->last_ms), "canaryWeight",
        build_int(c->weight), "counted", build_bool(part_of(w, c) == PART_COUNTED), "ifTrusted",
        build_str(c->if_trusted), NULL);
}

static void print_json(const struct why *w, struct strbuf *out)
{
    static const char *const causes[] = {
        [WHY_CHECKS] = "checks",     [WHY_DEADLINE] = "deadline",   [WHY_UNREAD] = "metrics",
        [WHY_UNJUDGED] = "unjudged", [WHY_REFUSED] = "refused",     [WHY_HOOK] = "webhook",
        [WHY_PERSON] = "person",     [WHY_PROMOTION] = "promotion", [WHY_HELD] = "held",
        [WHY_GROUP] = "group",       [WHY_NOTHING] = "none"};
    cJSON *checks = build_list(NULL), *changes = build_list(NULL), *page;

    for (size_t i = 0; i < w->check_count; i++)
        build_append(checks, check_json(w, &w->checks[i]));
    for (size_t i = 0; i < w->change_count; i++) {
        const struct why_change *c = &w->changes[i];
        bool goes_on = c->would == ENDING_NONE;

        build_append(changes,
                     build_object("path", build_str(c->path), "from", build_str(c->from), "to",
                                  build_str(c->to), "also", build_str(c->also), "value",
                                  c->to ? number_json(c->value) : NULL, "would",
                                  build_str(goes_on ? "go on" : ending_name(c->would)),
                                  "canaryWeight", goes_on ? build_int(c->goes_on_at) : NULL,
                                  "group", build_str(c->group), NULL));
    }
    page =
        build_object("namespace", build_str(w->ns), "name", build_str(w->name), "sentence",
                     build_str(w->sentence), "ending", build_str(why_ending_name(w)), "cause",
                     build_str(causes[w->cause]), "detail", build_str(w->detail), "began",
                     kube_time_json(w->began_ms), "at", kube_time_json(w->at_ms), "canaryWeightMax",
                     build_int(w->weight_max), "failedChecks", build_int(w->failed), "threshold",
                     build_int(w->threshold), "whole", build_bool(w->is_whole), "checks", checks,
                     "changes", changes, "notComparable", build_str(w->not_comparable), "change",
                     build_str(w->change), NULL);
    json_add_to(out, page);
    strbuf_addc(out, '\n');
    json_free(page);
}

void why_print(const struct why *w, enum why_form form, const char *next, struct strbuf *out)
{
    struct page page = {.form = form, .out = out};

    if (form == WHY_JSON)
        print_json(w, out);
    else
        print_page(&page, w, next);
}
