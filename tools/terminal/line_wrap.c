#include "tools/terminal/line_wrap.h"

#include <string.h>

#include "adapters/base/terminal.h"
#include "adapters/base/utf8.h"
#include "adapters/base/words.h"

#define ROOM_MIN 30u /* for text beside an indent */
#define STEP 2u      /* the indent of a sentence's second line */
#define ROW_STEP 6u  /* and of a row's */

/* A line while it is written. */
struct writer {
    struct strbuf *out;
    size_t columns, at;
    size_t indent;      /* of the next line */
    const char *end;    /* ends a line that goes on */
    const char *prefix; /* follows the indent */
};

static size_t width_of(const char *text)
{
    return terminal_text_width(text, strlen(text));
}

static void break_line(struct writer *w, size_t next_width)
{
    const size_t wanted = w->indent + strlen(w->prefix) + next_width;
    const size_t indent = wanted <= w->columns || next_width > w->columns ? w->indent : 0;

    strbuf_addf(w->out, "%s\n%*s%s", w->end, (int)indent, "", w->prefix);
    w->at = indent + strlen(w->prefix);
}

/* Add `blanks` and the `len` bytes behind them, on a new line if they do not fit. */
static void add_piece(struct writer *w, const char *text, size_t blanks, size_t len)
{
    const size_t width = terminal_text_width(text + blanks, len);
    const size_t kept = text[blanks + len] ? strlen(w->end) : 0;

    if (w->at > w->indent + strlen(w->prefix) && w->at + blanks + width + kept > w->columns) {
        if (width > 0)
            break_line(w, width + kept);
        text += blanks;
        blanks = 0;
    }
    strbuf_add(w->out, text, blanks + len);
    w->at += blanks + width;
}

static void add_words(struct writer *w, const char *text, const char *end)
{
    while (text < end) {
        const size_t blanks = strspn(text, " "), len = strcspn(text + blanks, " ");

        add_piece(w, text, blanks, len);
        text += blanks + len;
    }
}

/* ---- commands ---- */

static bool is_command(const char *text)
{
    static const char *const programs[] = {"coalmine ", "helm ", "kubectl ", "kustomize ",
                                           "argocd ",   "flux ", "git ",     NULL};
    const char *second = text + strcspn(text, " "), *const *program = programs;

    while (*program && !starts_with(text, *program))
        program++;
    if (!*program || second[strcspn(second + 1, " ")] == ':') /* "coalmine init: no Deployment" */
        return false;
    return !strstr(text, ", ") && !strstr(text, "; ") && !strchr(":,", text[strlen(text) - 1]) &&
           (text[strlen(text) - 1] != '.' || text[strlen(text) - 2] == ' ');
}

const char *line_command_to_run(const char *line)
{
    const char *run = strstr(line, " run ");
    const char *command = run ? run + strlen(" run ") : "";

    for (const char *at = strstr(command, " --"); at; at = strstr(at + 1, " --"))
        if (strchr(at + 1, ' ') == strrchr(at, ' '))
            return is_command(command) ? command : NULL;
    return NULL;
}

/*
 * Find the command that ends the line: the whole line, or the part after a colon or "run". Returns
 * NULL if there is none.
 */
static const char *find_command(const char *line)
{
    const char *at = line + strspn(line, " $");

    while (!is_command(at)) {
        at = strstr(at, ": ");
        if (!at)
            return line_command_to_run(line);
        at += 1 + strspn(at + 1, " ");
    }
    return at;
}

/*
 * Return the length of the shell word that `text` begins with. Quoted text and comments stay whole,
 * because a shell would keep a line break inside quotes, and a comment ends with its line.
 */
static size_t shell_word_length(const char *text)
{
    size_t len = 0;
    char quote = 0;

    if (*text == '#')
        return strlen(text);
    for (; text[len] && (quote || text[len] != ' '); len++) {
        if (text[len] == '\\' && quote != '\'' && text[len + 1])
            len++;
        else if (text[len] == quote)
            quote = 0;
        else if (!quote && strchr("'\"", text[len]))
            quote = text[len];
    }
    return len;
}

static void add_command(struct writer *w, const char *line, const char *command)
{
    const size_t margin = strspn(line, " $");

    if (command > line + margin) {
        add_words(w, line, command - 1);
        w->indent = margin + 2 * STEP;
        break_line(w, 0);
    } else {
        add_piece(w, line, 0, margin);
    }
    w->indent = w->at + STEP;
    w->end = " \\";
    while (*command) {
        const size_t blanks = strspn(command, " "), len = shell_word_length(command + blanks);

        add_piece(w, command, blanks, len);
        command += blanks + len;
    }
}

/* ---- prose and tables ---- */

/* The length of the cell that `text` begins with. Two blanks end it. */
static size_t cell_length(const char *text)
{
    const char *gap = strstr(text, "  ");

    return gap ? (size_t)(gap - text) : strlen(text);
}

/*
 * Add the cells of a table row. The last cell wraps within its column if there is room. Other cells
 * move to the next line whole, if they fit there.
 */
static void add_cells(struct writer *w, const char *text)
{
    for (bool is_first = true; *text; is_first = false) {
        const size_t blanks = strspn(text, " "), len = cell_length(text + blanks);
        const bool is_last = text[blanks + len] == '\0';
        const bool has_room = w->at + blanks + ROOM_MIN <= w->columns;
        const bool fits_below = w->indent + terminal_text_width(text + blanks, len) <= w->columns;

        if (is_last && has_room && !is_first)
            w->indent = w->at + blanks;
        if ((is_last && has_room) || !fits_below)
            add_words(w, text, text + blanks + len);
        else
            add_piece(w, text, blanks, len);
        text += blanks + len;
    }
}

/* The width of "- ", "✓ " or "12. " at the start of the text; 0 = it is no list item. */
static size_t marker_width(const char *text)
{
    const size_t digits = strspn(text, "0123456789"), len = strcspn(text, " ");

    if (digits > 0 && starts_with(text + digits, ". "))
        return digits + 2;
    return text[len] == ' ' && terminal_text_width(text, len) == 1 ? 2 : 0;
}

/* ---- excerpts of source files ---- */

/*
 * Check whether the line is a source excerpt, such as "14 | weight: 120", or the caret line below
 * one.
 */
static bool is_excerpt(const char *line)
{
    return starts_with(line + strspn(line, " 0123456789"), "| ");
}

/*
 * Add the line, cut to `columns` with an ellipsis. Wrapping would separate a source line from its
 * caret.
 */
static void add_cut(struct strbuf *out, const char *line, size_t columns)
{
    size_t len = 0;

    while (terminal_text_width(line, len + 1) < columns)
        len++;
    strbuf_add(out, line, utf8_cut(line, len));
    strbuf_adds(out, strchr(line, '\033') ? "…\033[0m" : "…");
}

void line_wrap(struct strbuf *out, const char *line, size_t columns)
{
    const size_t margin = strspn(line, " ");
    const char *text = line + margin, *command;
    struct writer w = {.out = out, .columns = columns, .end = "", .prefix = ""};

    if (columns < ROOM_MIN || width_of(line) <= columns) {
        strbuf_adds(out, line);
        return;
    }
    if (is_excerpt(line)) {
        add_cut(out, line, columns);
        return;
    }
    w.indent = margin + (marker_width(text) > 0 ? marker_width(text) : STEP);
    if (w.indent + ROOM_MIN > columns) { /* the line begins far to the right */
        w.indent = 2 * STEP;
        line = margin > w.indent ? text - w.indent : line;
    }
    command = find_command(line);
    if (starts_with(text, "# ")) {
        w.indent -= STEP;
        w.prefix = "# ";
        add_words(&w, line, line + strlen(line));
    } else if (command) {
        add_command(&w, line, command);
    } else {
        if (text[cell_length(text)] != '\0' && margin + ROW_STEP + ROOM_MIN <= columns)
            w.indent = margin + ROW_STEP;
        add_cells(&w, line);
    }
}
