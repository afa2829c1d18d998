/* Read the entries of the help files. */
#include "tools/cli/help_text.h"

#include <string.h>

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

static void append(struct help_entry *e, const char *bytes, size_t len)
{
    size_t used = strlen(e->text);

    if (used + len >= sizeof e->text) {
        e->cut = true;
        return;
    }
    memcpy(e->text + used, bytes, len);
    e->text[used + len] = 0;
}

/*
 * Append the rest of `line` and the indented lines below it to e->text. An empty line starts a new
 * paragraph. Returns the first line that was not read.
 */
static const char *read_text(struct help_entry *e, const char *line)
{
    const char *gap = "";

    do {
        const char *words = line + strspn(line, " \t");
        size_t len = strcspn(words, "\r\n");

        if (len > 0) {
            append(e, gap, strlen(gap));
            append(e, words, len);
        }
        if (e->text[0])
            gap = len > 0 ? " " : "\n\n";
        line = next_line(line);
    } while (*line && strchr(" \t\r\n", *line));
    return line;
}

bool help_next(const struct embedded_file *file, size_t *at, struct help_entry *ret_entry)
{
    if (!file)
        return false;
    const char *start = (const char *)file->bytes, *line = start + *at;

    while (*line && strchr("#\r\n", *line))
        line = next_line(line);
    if (!*line)
        return false;
    size_t len = strcspn(line, ":\n");

    *ret_entry = (struct help_entry){.file = file, .cut = len >= sizeof ret_entry->key};
    if (!ret_entry->cut)
        memcpy(ret_entry->key, line, len);
    *at = (size_t)(read_text(ret_entry, line + len + (line[len] == ':')) - start);
    return true;
}

static bool find_in(const struct embedded_file *file, const char *key, struct help_entry *e)
{
    for (size_t at = 0; help_next(file, &at, e);)
        if (strcmp(e->key, key) == 0)
            return true;
    return false;
}

struct help_entry help_find(const struct embedded_file *files, const char *verb, const char *key)
{
    const struct embedded_file *own = embedded_find(files, verb);
    struct help_entry e, include;

    if (find_in(own, key, &e))
        return e;
    for (size_t at = 0; help_next(own, &at, &include);)
        if (strcmp(include.key, "include") == 0 &&
            find_in(embedded_find(files, include.text), key, &e))
            return e;
    if (find_in(embedded_find(files, HELP_COMMON), key, &e))
        return e;
    return (struct help_entry){.file = NULL};
}

struct help_entry help_text(const char *verb, const char *key)
{
    return help_find(embedded_help, verb, key);
}

struct help_entry help_of_option(const struct verb *verb, const struct option_spec *option)
{
    char key[64];

    snprintf(key, sizeof key, "--%s", option->name);
    return help_text(verb->name, key);
}

struct help_entry help_of_exit(const char *verb, enum exit_code code)
{
    char key[32];

    snprintf(key, sizeof key, "exit %d", (int)code);
    return help_text(verb, key);
}
