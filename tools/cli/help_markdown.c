/* Write docs/reference/cli.md. What several verbs share stands once, at the end of the page. */
#include "tools/cli/frame.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "tools/cli/help_text.h"

static bool stands_in(const struct help_entry *e, const char *file)
{
    return e->file && strcmp(e->file->name, file) == 0;
}

/* ---- tables of options ---- */

struct table {
    FILE *out;
    struct option_spec open; /* its row still lacks the meaning; no name = there is no row yet */
    struct help_entry meaning;
};

/*
 * Check whether the page should print the option's default. It leaves out a default that is the
 * first choice, because the head of the page states that rule.
 */
static bool names_default(const struct option_spec *o)
{
    size_t len = o->fallback ? strlen(o->fallback) : 0;

    return len > 0 && !(o->choices && strcspn(o->choices, "|") == len &&
                        strncmp(o->choices, o->fallback, len) == 0);
}

/* Write the text of a table cell, and escape each `|`, which would end the cell. */
static void cell(FILE *out, const char *text)
{
    for (const char *p = text; *p; p++) {
        if (*p == '|')
            putc('\\', out);
        putc(*p, out);
    }
}

static void row_close(const struct table *t)
{
    if (!t->open.name)
        return;
    fputs(" | ", t->out);
    cell(t->out, t->meaning.text);
    if (t->open.repeats)
        fputs(" (repeatable)", t->out);
    if (names_default(&t->open))
        fprintf(t->out, " (default: `%s`)", t->open.fallback);
    fputs(" |\n", t->out);
}

static bool is_plain(const struct option_spec *o)
{
    return !o->repeats && !o->fallback;
}

/*
 * Add an option to the table. Neighbouring options with the same meaning share a row, unless one is
 * repeatable or has a default.
 */
static void table_add(struct table *t, const struct option_spec *o, bool single_dash,
                      const struct help_entry *meaning)
{
    char signature[256];

    if (!t->open.name)
        fputs("\n| Option | Meaning |\n| --- | --- |\n", t->out);
    if (t->open.name && is_plain(&t->open) && is_plain(o) &&
        !strcmp(t->meaning.text, meaning->text)) {
        fputs(", `", t->out);
    } else {
        row_close(t);
        fputs("| `", t->out);
    }
    option_signature(signature, sizeof signature, o, single_dash);
    cell(t->out, signature + strspn(signature, " "));
    putc('`', t->out);
    t->open = *o;
    t->meaning = *meaning;
}

/* Write the exit codes that the help file describes itself, without those that it includes. */
static void exit_codes(FILE *out, const char *file)
{
    bool any = false;

    for (enum exit_code code = EXIT_YES; code <= EXIT_WORLD; code++) {
        struct help_entry e = help_of_exit(file, code);

        if (!stands_in(&e, file))
            continue;
        fprintf(out, "%s **%d** %s.", any ? "" : "\nExit:", (int)code, e.text);
        any = true;
    }
    fputs(any ? "\n" : "", out);
}

/* ---- a verb ---- */

static void shared_link(FILE *out, const char *file)
{
    struct help_entry title = help_text(file, "title");

    fprintf(out, "[%c%s](#", lower(title.text[0]), title.text + 1);
    for (const char *p = title.text; *p; p++)
        putc(*p == ' ' ? '-' : lower(*p), out);
    putc(')', out);
}

/* Write a common option with its choices and its default, which differ between commands. */
static void common_option(FILE *out, const struct option_spec *o)
{
    char signature[256];

    option_signature(signature, sizeof signature, o, false);
    fprintf(out, "`%s`", strstr(signature, "--"));
    if (names_default(o))
        fprintf(out, " (`%s`)", o->fallback);
}

/*
 * Write a command's "Also:" line, with a link to each shared set of options that it includes, and
 * then each of its common options.
 */
static void shared_line(FILE *out, const struct verb *verb)
{
    const struct embedded_file *file = embedded_find(embedded_help, verb->name);
    struct help_entry e;
    int count = 0;

    for (size_t at = 0; help_next(file, &at, &e);) {
        if (strcmp(e.key, "include") == 0) {
            fputs(count++ ? ", " : "\nAlso: ", out);
            shared_link(out, e.text);
        }
    }
    for (const struct option_spec *o = verb->options; o->name; o++) {
        e = help_of_option(verb, o);
        if (stands_in(&e, HELP_COMMON)) {
            fputs(count++ ? ", " : "\nAlso: ", out);
            common_option(out, o);
        }
    }
    fputs(count ? ".\n" : "", out);
}

static void verb_section(FILE *out, const struct verb *verb)
{
    struct table t = {.out = out};

    fprintf(out, "\n## coalmine %s\n\n`coalmine %s %s`\n", verb->name, verb->name, verb->usage);
    fprintf(out, "\n%s\n", help_text(verb->name, "description").text);
    fprintf(out, "\n```sh\n%s\n```\n", help_text(verb->name, "example").text);
    for (const struct option_spec *o = verb->options; o->name; o++) {
        struct help_entry e = help_of_option(verb, o);

        if (stands_in(&e, verb->name))
            table_add(&t, o, verb->single_dash, &e);
    }
    row_close(&t);
    shared_line(out, verb);
    exit_codes(out, verb->name);
}

/* ---- what verbs share ---- */

/*
 * Find the option that a shared help entry describes, in the first command that uses it, or NULL.
 */
static const struct option_spec *option_of(const struct help_entry *entry)
{
    for (size_t i = 0; verbs[i]; i++)
        for (const struct option_spec *o = verbs[i]->options; o->name; o++)
            if (strcmp(o->name, entry->key + 2) == 0 &&
                help_of_option(verbs[i], o).file == entry->file)
                return o;
    return NULL;
}

static void shared_section(FILE *out, const struct embedded_file *file)
{
    struct table t = {.out = out};
    struct help_entry e = help_text(file->name, "description");

    fprintf(out, "\n## %s\n", help_text(file->name, "title").text);
    if (stands_in(&e, file->name))
        fprintf(out, "\n%s\n", e.text);
    for (size_t at = 0; help_next(file, &at, &e);) {
        const struct option_spec *o = strncmp(e.key, "--", 2) == 0 ? option_of(&e) : NULL;

        if (!o)
            continue;
        struct option_spec bare = {.name = o->name, .letter = o->letter};
        table_add(&t, stands_in(&e, HELP_COMMON) ? &bare : o, false, &e);
    }
    row_close(&t);
    exit_codes(out, file->name);
}

void help_markdown(FILE *out)
{
    fputs("# The command line\n\n"
          "Generated by `coalmine help --markdown`. Every command takes `-h` or `--help`.\n"
          "Options may appear anywhere before `--`, as `--name=value` or `--name value`.\n"
          "The first choice is the default, unless another is named.\n"
          "Commands that read files [guess a Canary's provider]"
          "(../checks/README.md#a-canary-without-a-provider) before they assume `istio`.\n"
          "The file `-` is standard input. Results go to stdout, messages to stderr.\n"
          "Text output is for people, and may change in any release. Scripts should use "
          "`-o json`.\n"
          "Colours need a terminal, and `NO_COLOR` turns them off.\n"
          "See also the [common options](#common-options) and [exit codes](exit-codes.md).\n\n"
          "| Command | Purpose |\n| --- | --- |\n",
          out);
    for (size_t i = 0; verbs[i]; i++)
        fprintf(out, "| [`%s`](#coalmine-%s) | %s |\n", verbs[i]->name, verbs[i]->name,
                help_text(verbs[i]->name, "purpose").text);
    for (size_t i = 0; verbs[i]; i++)
        verb_section(out, verbs[i]);
    for (const struct embedded_file *file = embedded_help; file->name; file++)
        if (help_text(file->name, "title").file == file)
            shared_section(out, file);
}
