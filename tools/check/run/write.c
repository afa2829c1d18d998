/* The findings as JSON, SARIF, JUnit, TAP and GitHub annotations: the same facts in each. */
#include <string.h>

#include "adapters/base/quote.h"
#include "tools/check/internal.h"

#define PARTIAL "not everything was checked, because a path could not be read"

static const char *const severity_names[] = {"error", "warning", "info"};
static const char *const group_names[] = {"schema", "policy"};

static const char *id_of(const struct finding *f)
{
    return check_rules[f->rule].id;
}

/* ---- json ---- */

static void add_string(struct strbuf *out, const char *key, const char *value)
{
    strbuf_addf(out, "\"%s\": ", key);
    strbuf_add_json(out, value ? value : "", value ? strlen(value) : 0);
}

/* What became of a document. One that is used is not ours, but was compared with one of ours. */
enum treatment { CHECKED, USED, SKIPPED };

static size_t count_of(const struct kind_count *kind, enum treatment which)
{
    if (kind->checked)
        return which == CHECKED ? kind->count : 0;
    if (which == CHECKED)
        return 0;
    return which == USED ? kind->used : kind->count - kind->used;
}

static size_t total_of(const struct check *c, enum treatment which)
{
    const struct kind_count *kinds;
    size_t count = check_kinds(c, &kinds), total = 0;

    for (size_t i = 0; i < count; i++)
        total += count_of(&kinds[i], which);
    return total;
}

static size_t skipped_count(const struct check *c)
{
    const size_t rest = total_of(c, CHECKED) + total_of(c, USED);

    return check_document_count(c) > rest ? check_document_count(c) - rest : 0;
}

static void write_json(const struct check *c, struct strbuf *out)
{
    const struct findings *r = check_findings(c);
    size_t written = 0;

    strbuf_adds(out, "{\"findings\": [");
    for (size_t i = 0; i < r->count; i++) {
        const struct finding *f = &r->items[i];

        if (f->known)
            continue;
        strbuf_adds(out, written++ ? ",\n  {" : "\n  {");
        add_string(out, "file", f->file);
        strbuf_addf(out, ", \"line\": %u, \"col\": %u, ", f->line, f->col);
        add_string(out, "severity", severity_names[f->severity]);
        strbuf_adds(out, ", ");
        add_string(out, "id", id_of(f));
        strbuf_adds(out, ", ");
        add_string(out, "group", group_names[check_rules[f->rule].group]);
        strbuf_adds(out, ", ");
        add_string(out, "path", f->path);
        strbuf_adds(out, ", ");
        add_string(out, "message", f->what);
        strbuf_adds(out, ", ");
        if (f->hint)
            add_string(out, "hint", f->hint);
        else
            strbuf_adds(out, "\"hint\": null");
        strbuf_addc(out, '}');
    }
    strbuf_addf(out,
                "%s],\n \"summary\": {\"documents\": %zu, \"errors\": %zu, \"warnings\": %zu, "
                "\"infos\": %zu, "
                "\"known\": %zu, \"suppressed\": %zu, \"dropped\": %zu, "
                "\"used\": %zu, \"skipped\": %zu}}\n",
                written ? "\n" : "", check_document_count(c), r->errors, r->warnings, r->infos,
                r->known, r->suppressed, r->dropped, total_of(c, USED), skipped_count(c));
}

/* ---- SARIF 2.1.0 ---- */

/* The first paragraph that says something of the rule: behind the title and the severity. */
static void add_description(struct strbuf *out, const char *page)
{
    const char *from = page ? strstr(page, "\n\n") : NULL, *end;
    struct strbuf text = STRBUF_INIT;

    from = from ? strstr(from + 2, "\n\n") : NULL;
    from = from ? from + 2 : "";
    end = strstr(from, "\n\n");
    strbuf_add(&text, from, end ? (size_t)(end - from) : strlen(from));
    add_string(out, "text", strbuf_str(&text));
    strbuf_release(&text);
}

/* GitHub shows the description and the help of a rule beside its alerts. Only the rules that have
 * results bring their whole page. */
static void write_sarif_rules(const struct findings *found, struct strbuf *out)
{
    static const char *const levels[] = {"error", "warning", "note"};
    bool has_result[RULE_COUNT] = {false};

    for (size_t i = 0; i < found->count; i++)
        has_result[found->items[i].rule] |= !found->items[i].known;

    for (size_t i = 0; i < RULE_COUNT; i++) {
        const struct check_rule *r = &check_rules[i];

        strbuf_addf(out, "%s\n      {\"id\": \"%s\", \"shortDescription\": {", i ? "," : "", r->id);
        add_string(out, "text", r->title);
        strbuf_adds(out, "}, \"fullDescription\": {");
        add_description(out, check_page(r->id));
        if (has_result[i]) {
            strbuf_adds(out, "}, \"help\": {");
            add_string(out, "text", check_page(r->id));
            strbuf_adds(out, ", ");
            add_string(out, "markdown", check_page(r->id));
        }
        strbuf_addf(out,
                    "}, \"defaultConfiguration\": {\"level\": \"%s\"}, \"properties\": {\"group\": "
                    "\"%s\"}}",
                    levels[r->severity], group_names[r->group]);
    }
}

/* A relative file name as a URI reference. */
static void add_uri(struct strbuf *out, const char *file)
{
    static const char hex[] = "0123456789ABCDEF";

    strbuf_adds(out, "\"uri\": \"");
    if (strcmp(file, "-") == 0)
        file = "stdin";
    for (; *file; file++) {
        unsigned char ch = (unsigned char)*file;

        if ((ch >= '0' && ch <= '9') || (ch >= 'a' && ch <= 'z') || (ch >= 'A' && ch <= 'Z') ||
            strchr("-._~/@:+,=", ch)) {
            strbuf_addc(out, (char)ch);
        } else {
            strbuf_addc(out, '%');
            strbuf_addc(out, hex[ch >> 4]);
            strbuf_addc(out, hex[ch & 15]);
        }
    }
    strbuf_addc(out, '"');
}

static void write_sarif_result(const struct finding *f, struct strbuf *out)
{
    static const char *const levels[] = {"error", "warning", "note"};
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text, "%s%s%s%s%s", f->path, *f->path ? ": " : "", f->what,
                f->hint ? ". Hint: " : "", f->hint ? f->hint : "");
    strbuf_addf(out, "{\"ruleId\": \"%s\", \"ruleIndex\": %u, \"level\": \"%s\", \"message\": {",
                id_of(f), (unsigned)f->rule, levels[f->severity]);
    add_string(out, "text", strbuf_str(&text));
    strbuf_adds(out, "}, \"locations\": [{\"physicalLocation\": {\"artifactLocation\": {");
    add_uri(out, f->file);
    strbuf_adds(out, "}");
    if (f->line) {
        strbuf_addf(out, ", \"region\": {\"startLine\": %u", f->line);
        if (f->col)
            strbuf_addf(out, ", \"startColumn\": %u", f->col);
        if (f->col && f->end_col > f->col)
            strbuf_addf(out, ", \"endColumn\": %u", f->end_col);
        if (f->source) {
            strbuf_adds(out, ", \"snippet\": {");
            add_string(out, "text", f->source);
            strbuf_adds(out, "}");
        }
        strbuf_adds(out, "}");
    }
    strbuf_adds(out, "}}]}");
    strbuf_release(&text);
}

static void write_sarif(const struct check *c, struct strbuf *out)
{
    const struct findings *r = check_findings(c);
    size_t written = 0;

    strbuf_adds(out, "{\"version\": \"2.1.0\",\n"
                     " \"$schema\": \"https://json.schemastore.org/sarif-2.1.0.json\",\n"
                     " \"runs\": [{\"tool\": {\"driver\": {\"name\": \"coalmine\", \"rules\": [");
    write_sarif_rules(r, out);
    strbuf_adds(out, "]}},\n  \"columnKind\": \"unicodeCodePoints\",\n  \"results\": [");
    for (size_t i = 0; i < r->count; i++) {
        if (r->items[i].known) /* GitHub would make an alert of it: it reads no baselineState */
            continue;
        strbuf_adds(out, written++ ? ",\n   " : "\n   ");
        write_sarif_result(&r->items[i], out);
    }
    strbuf_adds(out, "]}]}\n");
}

/* ---- JUnit ---- */

static void write_junit_case(const struct finding *f, struct strbuf *out)
{
    bool fails = !f->known && f->severity != SEVERITY_INFO;

    strbuf_adds(out, "    <testcase classname=\"");
    quote_markup(out, f->file);
    strbuf_addf(out, "\" name=\"%s line %u", id_of(f), f->line);
    if (*f->path) {
        strbuf_adds(out, " ");
        quote_markup(out, f->path);
    }
    strbuf_addf(out, "\">\n      <%s message=\"", fails ? "failure" : "skipped");
    quote_markup(out, f->what);
    if (fails)
        strbuf_addf(out, "\" type=\"%s", severity_names[f->severity]);
    strbuf_adds(out, "\">");
    quote_markup(out, f->file);
    strbuf_addf(out, ":%u:%u: %s: ", f->line, f->col, severity_names[f->severity]);
    quote_markup(out, f->path);
    strbuf_adds(out, *f->path ? ": " : "");
    quote_markup(out, f->what);
    if (f->hint) {
        strbuf_adds(out, "\nhint: ");
        quote_markup(out, f->hint);
    }
    strbuf_addf(out, "</%s>\n    </testcase>\n", fails ? "failure" : "skipped");
}

/* Count the cases of JUnit and TAP: each finding, an unreadable path, or else one that passes. */
static size_t case_count(const struct check *c)
{
    const struct findings *r = check_findings(c);

    return r->count + (r->is_partial || r->count == 0);
}

static void write_junit(const struct check *c, struct strbuf *out)
{
    const struct findings *r = check_findings(c);
    const size_t cases = case_count(c), skipped = r->infos + r->known;
    const size_t failures = r->errors + r->warnings + r->is_partial;

    strbuf_addf(
        out,
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites tests=\"%zu\" failures=\"%zu\">\n"
        "  <testsuite name=\"coalmine check\" tests=\"%zu\" failures=\"%zu\" skipped=\"%zu\" "
        "errors=\"0\">\n",
        cases, failures, cases, failures, skipped);
    for (size_t i = 0; i < r->count; i++)
        write_junit_case(&r->items[i], out);
    if (r->is_partial)
        strbuf_adds(out, "    <testcase classname=\"coalmine\" name=\"paths\">\n"
                         "      <failure message=\"" PARTIAL "\" type=\"error\"/>\n"
                         "    </testcase>\n");
    else if (r->count == 0)
        strbuf_addf(
            out, "    <testcase classname=\"coalmine\" name=\"%zu documents without findings\"/>\n",
            check_document_count(c));
    strbuf_adds(out, "  </testsuite>\n</testsuites>\n");
}

/* ---- TAP 13 ---- */

static void write_tap(const struct check *c, struct strbuf *out)
{
    const struct findings *r = check_findings(c);

    strbuf_addf(out, "TAP version 13\n1..%zu\n", case_count(c));
    for (size_t i = 0; i < r->count; i++) {
        const struct finding *f = &r->items[i];
        bool ok = f->known || f->severity == SEVERITY_INFO;

        strbuf_addf(out, "%s %zu - ", ok ? "ok" : "not ok", i + 1);
        quote_tap(out, f->file);
        strbuf_addf(out, ":%u:%u %s ", f->line, f->col, id_of(f));
        quote_tap(out, f->path);
        strbuf_adds(out, *f->path ? ": " : "");
        quote_tap(out, f->what);
        strbuf_adds(out, f->known ? " # SKIP known\n" : "\n");
        if (!ok) {
            strbuf_addf(out, "  ---\n  severity: %s\n", severity_names[f->severity]);
            if (f->hint) {
                strbuf_adds(out, "  hint: ");
                strbuf_add_json(out, f->hint, strlen(f->hint));
                strbuf_addc(out, '\n');
            }
            strbuf_adds(out, "  ...\n");
        }
    }
    if (r->is_partial)
        strbuf_addf(out, "not ok %zu - " PARTIAL "\n", r->count + 1);
    else if (r->count == 0)
        strbuf_addf(out, "ok 1 - %zu documents without findings\n", check_document_count(c));
}

/* ---- GitHub workflow commands ---- */

static void write_github(const struct check *c, struct strbuf *out)
{
    static const char *const commands[] = {"error", "warning", "notice"};
    const struct findings *r = check_findings(c);

    for (size_t i = 0; i < r->count; i++) {
        const struct finding *f = &r->items[i];

        if (f->known)
            continue;
        strbuf_addf(out, "::%s file=", commands[f->severity]);
        quote_annotation(out, f->file, true);
        if (f->line)
            strbuf_addf(out, ",line=%u", f->line);
        if (f->line && f->col)
            strbuf_addf(out, ",col=%u", f->col);
        strbuf_addf(out, ",title=%s ", id_of(f));
        quote_annotation(out, check_rules[f->rule].title, true);
        strbuf_adds(out, "::");
        quote_annotation(out, f->path, false);
        strbuf_adds(out, *f->path ? ": " : "");
        quote_annotation(out, f->what, false);
        if (f->hint) {
            strbuf_adds(out, "%0Ahint: ");
            quote_annotation(out, f->hint, false);
        }
        strbuf_addc(out, '\n');
    }
}

/* ---- the door ---- */

bool check_format_find(const char *name, enum check_format *ret_format)
{
    static const char *const names[] = {"text", "json", "sarif", "junit", "tap", "github"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(name, names[i]) == 0) {
            *ret_format = (enum check_format)i;
            return true;
        }
    return false;
}

void check_write(const struct check *c, enum check_format format, bool color, struct strbuf *out)
{
    switch (format) {
    case FORMAT_TEXT:
        check_write_text(c, color, out);
        break;
    case FORMAT_JSON:
        write_json(c, out);
        break;
    case FORMAT_SARIF:
        write_sarif(c, out);
        break;
    case FORMAT_JUNIT:
        write_junit(c, out);
        break;
    case FORMAT_TAP:
        write_tap(c, out);
        break;
    case FORMAT_GITHUB:
        write_github(c, out);
        break;
    }
}

static void add_count(struct strbuf *out, size_t count, const char *word)
{
    strbuf_addf(out, "%zu %s%s", count, word, count == 1 ? "" : "s");
}

static void add_kinds(struct strbuf *out, const struct check *c, enum treatment which)
{
    const struct kind_count *kinds;
    const size_t count = check_kinds(c, &kinds);
    const char *gap = " (";

    if (total_of(c, which) == 0 || (which == SKIPPED && count > 12))
        return; /* a whole repository has hundreds of kinds */
    for (size_t i = 0; i < count; i++)
        if (count_of(&kinds[i], which) > 0) {
            strbuf_addf(out, "%s%zu ", gap, count_of(&kinds[i], which));
            quote_line(out, kinds[i].kind);
            gap = ", ";
        }
    strbuf_addc(out, ')');
}

void check_summary(const struct check *c, struct strbuf *out)
{
    const struct findings *r = check_findings(c);

    if (r->is_partial && r->errors + r->warnings + r->infos == 0) {
        strbuf_adds(out, PARTIAL);
        return;
    }
    if (r->errors + r->warnings + r->infos == 0)
        strbuf_adds(out, "no findings");
    else {
        add_count(out, r->errors, "error");
        strbuf_adds(out, ", ");
        add_count(out, r->warnings, "warning");
        strbuf_addf(out, ", %zu info", r->infos);
    }
    strbuf_adds(out, " in ");
    add_count(out, total_of(c, CHECKED), "document");
    add_kinds(out, c, CHECKED);
    if (total_of(c, USED) > 0)
        strbuf_addf(out, "; %zu more read for context", total_of(c, USED));
    add_kinds(out, c, USED);
    if (skipped_count(c) > 0)
        strbuf_addf(out, "; %zu skipped", skipped_count(c));
    add_kinds(out, c, SKIPPED);
    if (r->charts + r->patches) {
        strbuf_adds(out, "; ");
        if (r->charts)
            add_count(out, r->charts, "chart");
        strbuf_adds(out, r->charts && r->patches ? " and " : "");
        if (r->patches)
            strbuf_addf(out, "%zu patch%s", r->patches, r->patches == 1 ? "" : "es");
        strbuf_adds(out, " left out");
    }
    if (r->known)
        strbuf_addf(out, "; %zu known from the baseline", r->known);
    if (r->suppressed)
        strbuf_addf(out, "; %zu suppressed", r->suppressed);
    if (r->dropped)
        strbuf_addf(out, "; %zu more not shown", r->dropped);
    if (check_argo_count(c) && !check_options(c)->argo)
        strbuf_adds(out, "; add --argo to check Argo Rollouts");
}
