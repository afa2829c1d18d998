/* Write --help and the man page from the tables of the verbs and their help files. */
#include "tools/args/installed.h"
#include "tools/cli/frame.h"
#include "tools/cli/help_text.h"
#include "tools/cli/verbs.h"
#include "tools/scenario/read/guesses.h"

#include <stdlib.h>
#include <string.h>

#define HELP_COLUMNS 80u
#define OPTION_COLUMN 28u
/* The help file of the program as a whole. */
#define PROGRAM "coalmine"

/* Words of `text` from column `at`, wrapped and indented; "\n" starts a new line, "\n\n" a
 * paragraph. */
static void wrap(FILE *out, const char *text, size_t indent, size_t at)
{
    struct strbuf placed = STRBUF_INIT;
    size_t col = at;
    bool fresh = true;

    for (const char *p = installed_text(&placed, text); *p;) {
        size_t len = strcspn(p, " \n");
        if (len > 0) {
            if (!fresh && col + 1 + len > HELP_COLUMNS) {
                fprintf(out, "\n%*s", (int)indent, "");
                col = indent;
            } else if (!fresh) {
                putc(' ', out);
                col++;
            }
            fwrite(p, 1, len, out);
            col += len;
            fresh = false;
            p += len;
        }
        if (*p == '\n') {
            putc('\n', out);
            if (p[1] && p[1] != '\n')
                fprintf(out, "%*s", (int)indent, "");
            col = indent;
            fresh = true;
        }
        p += *p != 0;
    }
    putc('\n', out);
    strbuf_release(&placed);
}

/* A line that is not wrapped. */
static void put_placed(FILE *out, const char *text)
{
    struct strbuf placed = STRBUF_INIT;

    fputs(installed_text(&placed, text), out);
    strbuf_release(&placed);
}

/* The value as it is shown: its choices when there are few, else its name. */
static const char *option_value(const struct option_spec *o)
{
    return o->choices && strlen(o->choices) <= 40 ? o->choices : o->value;
}

void option_signature(char *text, size_t size, const struct option_spec *o, bool single_dash)
{
    const char *dashes = single_dash ? "-" : "--";
    const char *value = o->value ? option_value(o) : "";

    if (o->letter)
        snprintf(text, size, "-%c, %s%s%s%s", o->letter, dashes, o->name, *value ? "=" : "", value);
    else
        snprintf(text, size, "    %s%s%s%s", dashes, o->name, *value ? "=" : "", value);
}

static void help_option(FILE *out, const struct verb *verb, const struct option_spec *o)
{
    char signature[256];
    char text[2048];

    option_signature(signature, sizeof signature, o, verb->single_dash && o != common_options);
    snprintf(text, sizeof text, "%s%s%s%s%s", help_of_option(verb, o).text,
             o->repeats ? " (may be repeated)" : "", o->fallback ? " (default: " : "",
             o->fallback ? o->fallback : "", o->fallback ? ")" : "");
    fprintf(out, "  %s", signature);
    size_t len = strlen(signature) + 2;
    if (len + 2 > OPTION_COLUMN)
        fprintf(out, "\n%*s", (int)OPTION_COLUMN, "");
    else
        fprintf(out, "%*s", (int)(OPTION_COLUMN - len), "");
    wrap(out, text, OPTION_COLUMN, OPTION_COLUMN);
}

/*
 * Call `each` for the options of a verb, group by group in order of first mention, the common ones
 * last. `heading` is called before the first of each group.
 */
struct option_walk {
    FILE *out;
    const struct verb *verb;
    void (*heading)(const struct option_walk *w, const char *group);
    void (*each)(const struct option_walk *w, const struct option_spec *o);
    const char *main; /* the options that come first, in a group of their own: "--set --rps" */
    bool has_hidden;  /* also walk the options that only the manual lists */
};

static bool is_main(const struct option_walk *w, const struct option_spec *o)
{
    const size_t len = strlen(o->name);

    for (const char *p = w->main; (p = strstr(p, "--")) != NULL; p += 2)
        if (strncmp(p + 2, o->name, len) == 0 && (p[2 + len] == ' ' || p[2 + len] == 0))
            return true;
    return false;
}

static const char *option_group(const struct option_walk *w, const struct option_spec *o)
{
    return is_main(w, o) ? "Main options" : o->group ? o->group : "Options";
}

static void walk_group(const struct option_walk *w, const struct option_spec *options,
                       const struct option_spec *first)
{
    size_t count = 0;

    for (const struct option_spec *o = options; o->name; o++) {
        if ((o->hidden && !w->has_hidden) ||
            strcmp(option_group(w, o), option_group(w, first)) != 0)
            continue;
        if (count++ == 0)
            w->heading(w, option_group(w, first));
        w->each(w, o);
    }
}

static void walk_main_options(const struct option_walk *w)
{
    const struct option_spec *o = w->verb->options;

    while (o && o->name && !is_main(w, o))
        o++;
    if (o && o->name)
        walk_group(w, w->verb->options, o);
}

static void walk_options(const struct option_walk *w)
{
    const struct option_spec *lists[2] = {w->verb->options, common_options};

    walk_main_options(w);
    for (size_t i = 0; i < 2; i++) {
        for (const struct option_spec *o = lists[i]; o && o->name; o++) {
            bool seen = is_main(w, o);
            for (const struct option_spec *p = lists[i]; p < o; p++)
                seen = seen || strcmp(option_group(w, p), option_group(w, o)) == 0;
            if (!seen)
                walk_group(w, lists[i], o);
        }
    }
}

/* ---- --help ---- */

static void help_heading(const struct option_walk *w, const char *group)
{
    fprintf(w->out, "\n%s:\n", group);
}

static void help_each(const struct option_walk *w, const struct option_spec *o)
{
    help_option(w->out, w->verb, o);
}

static void help_exits(FILE *out, const char *verb)
{
    fputs("\nExit status:\n", out);
    for (enum exit_code code = EXIT_YES; code <= EXIT_WORLD; code++) {
        struct help_entry e = help_of_exit(verb, code);

        if (e.file) {
            fprintf(out, "  %d  ", (int)code);
            wrap(out, e.text, 5, 5);
        }
    }
}

void help_verb(FILE *out, const struct verb *verb)
{
    const struct help_entry first = help_text(verb->name, "main");
    const struct help_entry others = help_text(verb->name, "others");
    const struct option_walk w = {out, verb, help_heading, help_each, first.text, false};

    fprintf(out, "coalmine %s: ", verb->name);
    wrap(out, help_text(verb->name, "purpose").text, 4, strlen("coalmine : ") + strlen(verb->name));
    fprintf(out, "\nUsage: coalmine %s ", verb->name);
    wrap(out, verb->usage, 11, strlen("Usage: coalmine  ") + strlen(verb->name));
    putc('\n', out);
    wrap(out, help_text(verb->name, "description").text, 0, 0);
    fputs("\nExample:\n  ", out);
    put_placed(out, help_text(verb->name, "example").text);
    putc('\n', out);
    if (verb == &verb_test)
        guess_print_example(out);
    if (others.file != NULL) {
        walk_main_options(&w);
        putc('\n', out);
        wrap(out, others.text, 0, 0);
    } else {
        walk_options(&w);
    }
    help_exits(out, verb->name);
    put_placed(out, "\nRead more: man coalmine, docs/reference/cli.md\n");
}

void help_overview(FILE *out, bool all)
{
#define LINE_VERB(verb_name) {NULL, &verb_##verb_name},
#define LINE_HEADING(text) {text, NULL},
    static const struct line {
        const char *heading;
        const struct verb *verb;
    } lines[] = {VERBS(LINE_VERB, LINE_HEADING)},
      everyday[] = {EVERYDAY_VERBS(LINE_VERB, LINE_HEADING)};
    const size_t count = (all ? sizeof lines : sizeof everyday) / sizeof *lines;

    fprintf(out, "coalmine: %s\n\nUsage: coalmine COMMAND [OPTION]... [ARGUMENT]...\n\n",
            help_text(PROGRAM, "purpose").text);
    wrap(out, help_text(PROGRAM, "description").text, 0, 0);
    for (size_t i = 0; i < count; i++) {
        if (lines[i].heading) {
            fprintf(out, "\n%s:\n", lines[i].heading);
        } else {
            fprintf(out, "  %-11s ", lines[i].verb->name);
            wrap(out, help_text(lines[i].verb->name, "purpose").text, 14, 14);
        }
    }
    if (all) {
        fputs("  --version   print the version\n", out);
        help_exits(out, PROGRAM);
    } else {
        fputs("\nAll commands: coalmine help --all", out);
    }
    put_placed(out, "\nRead more: coalmine COMMAND --help, man coalmine, docs/\n");
}

/* ---- coalmine(1) ---- */

/* Text for roff: dashes as typed, backslashes kept, no line that starts like a request. */
static void roff(FILE *out, const char *text)
{
    for (const char *p = text; *p; p++) {
        if ((p == text || p[-1] == '\n') && (*p == '.' || *p == '\''))
            fputs("\\&", out);
        if (*p == '\n' && p[1] == '\n') {
            fputs("\n.PP\n", out);
            p++;
        } else if (*p == '-') {
            fputs("\\-", out);
        } else if (*p == '\\') {
            fputs("\\e", out);
        } else {
            putc(*p, out);
        }
    }
}

static void man_heading(const struct option_walk *w, const char *group)
{
    fputs(".PP\n", w->out);
    roff(w->out, group);
    fputs(":\n", w->out);
}

static void man_each(const struct option_walk *w, const struct option_spec *o)
{
    char signature[256];
    const char *s = signature;

    option_signature(signature, sizeof signature, o, w->verb->single_dash && o != common_options);
    fputs(".TP\n.B ", w->out);
    roff(w->out, s + strspn(s, " "));
    putc('\n', w->out);
    roff(w->out, help_of_option(w->verb, o).text);
    if (o->repeats)
        fputs(" (may be repeated)", w->out);
    if (o->fallback) {
        fputs(" (default: ", w->out);
        roff(w->out, o->fallback);
        putc(')', w->out);
    }
    putc('\n', w->out);
}

static void man_exits(FILE *out, const char *verb)
{
    fputs(".nf\n", out);
    for (enum exit_code code = EXIT_YES; code <= EXIT_WORLD; code++) {
        struct help_entry e = help_of_exit(verb, code);

        if (e.file) {
            fprintf(out, "%d  ", (int)code);
            roff(out, e.text);
            putc('\n', out);
        }
    }
    fputs(".fi\n", out);
}

static void man_verb(FILE *out, const struct verb *verb)
{
    const struct help_entry first = help_text(verb->name, "main");
    const struct option_walk w = {out, verb, man_heading, man_each, first.text, true};
    struct help_entry purpose = help_text(verb->name, "purpose");
    const char *question = strrchr(purpose.text, '?');

    fprintf(out, ".SS coalmine %s ", verb->name);
    roff(out, verb->usage);
    putc('\n', out);
    roff(out, purpose.text);
    fputs(question && !question[1] ? "\n.PP\n" : ".\n.PP\n", out);
    roff(out, help_text(verb->name, "description").text);
    fputs("\n.PP\nExample:\n.PP\n.nf\n.RS 4\n", out);
    roff(out, help_text(verb->name, "example").text);
    fputs("\n.RE\n.fi\n", out);
    walk_options(&w);
    fputs(".PP\nExit status:\n.PP\n", out);
    man_exits(out, verb->name);
}

void help_man(FILE *out)
{
    fputs(".TH COALMINE 1 \"\" \"coalmine " COALMINE_VERSION "\" \"User Commands\"\n"
          ".SH NAME\ncoalmine \\- ",
          out);
    roff(out, help_text(PROGRAM, "purpose").text);
    fputs("\n.SH SYNOPSIS\n.B coalmine\n.I COMMAND\n[\\fIOPTION\\fR]... [\\fIARGUMENT\\fR]...\n"
          ".SH DESCRIPTION\n",
          out);
    roff(out, help_text(PROGRAM, "description").text);
    fputs("\n.SH COMMANDS\n", out);
    for (size_t i = 0; verbs[i]; i++)
        man_verb(out, verbs[i]);
    fputs(".SH EXIT STATUS\nIn general:\n.PP\n", out);
    man_exits(out, PROGRAM);
    fputs(".SH ENVIRONMENT\n.TP\n.B NO_COLOR\nset to anything: no colours, on a terminal too\n"
          ".SH SEE ALSO\nThe documentation in docs/: a tutorial, the reference of every file "
          "format,\n"
          "and the design.\n",
          out);
}
