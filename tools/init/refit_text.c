/* Write a refitted object from the lines of its sources, so that its diff shows only the changes. */
#include "tools/init/refit.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "adapters/yaml/yaml_out.h"

/* A member of a map, or an entry of a list. `value` is NULL unless it has lines of its own. */
struct piece {
    const struct node *value;
    const char *file;
    const char *above; /* the comments and empty lines before it */
    const char *line, *end;
    size_t indent; /* of its key or dash */
};

/* ---- lines ---- */

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

static const char *line_at(const char *file, uint32_t number)
{
    while (number-- > 1)
        file = next_line(file);
    return file;
}

static size_t indent_of(const char *line)
{
    return strspn(line, " ");
}

static bool is_empty(const char *line)
{
    return strchr("\r\n", line[indent_of(line)]) != NULL;
}

static bool is_comment(const char *line)
{
    return line[indent_of(line)] == '#';
}

static const char *start_of_comments(const char *file, const char *line, size_t indent)
{
    while (line > file) {
        const char *before = line - 1;

        while (before > file && before[-1] != '\n')
            before--;
        if (starts_with(before, "# Source: ") || /* Helm's */
            !(is_empty(before) || (is_comment(before) && indent_of(before) <= indent)))
            break;
        line = before;
    }
    return line;
}

/* A list may stand at the indentation of its key. */
static struct piece piece_at(const struct node *value, const char *file, const char *line,
                             size_t indent)
{
    struct piece p = {value, file, start_of_comments(file, line, indent), line, next_line(line),
                      indent};

    for (const char *at = p.end; *at; at = next_line(at)) {
        if (is_empty(at) || (is_comment(at) && indent_of(at) <= indent))
            continue;
        if (indent_of(at) < indent ||
            (indent_of(at) == indent && (line[indent] == '-' || !starts_with(at + indent, "- "))))
            break;
        p.end = next_line(at);
    }
    return p;
}

/* Between brackets, the first member begins after its parent. */
static bool is_block_map(const struct node *map)
{
    return node_member_count(map) > 0 && map->u.map.members[0].line == map->line &&
           map->u.map.members[0].col == map->col;
}

static struct piece member_of(struct piece map, const char *key)
{
    const struct member *m = is_block_map(map.value) ? node_member(map.value, key) : NULL;
    const char *line = m ? line_at(map.file, m->line) : NULL;
    struct piece p = {0};

    if (m && strspn(line, " -") == m->col - 1)
        p = piece_at(m->value, map.file, line, m->col - 1);
    if (p.line == map.line) /* the comments above a dash belong to the whole entry */
        p.above = p.line;
    return p;
}

static struct piece entry_of(struct piece list, const char *name)
{
    for (size_t i = 0; i < node_length(list.value); i++) {
        const struct node *item = node_item(list.value, i);
        const char *line = line_at(list.file, item->line);

        if (text_is(text_of(item, "name"), name) && starts_with(line + indent_of(line), "- "))
            return piece_at(item, list.file, line, indent_of(line));
    }
    return (struct piece){0};
}

/* ---- comments ---- */

/* A comment of `init` may go on with a measured value. */
static bool is_generated(const struct rewrite *w, const char *comment)
{
    const size_t fixed = strcspn(comment, ";0123456789\r\n");
    const size_t len = fixed >= strlen("# milliseconds") ? fixed : strcspn(comment, "\r\n");

    return strstr(w->generated, or_abort(arena_strndup(w->arena, comment, len))) != NULL;
}

static void name_lost_comments(const struct rewrite *w, const char *written)
{
    const char *first = line_at(w->old.text, w->old.root->line);

    for (const char *line = start_of_comments(w->old.text, first, 0);
         *line && (line <= first || !starts_with(line, "---")); line = next_line(line)) {
        const char *text =
            or_abort(arena_printf(w->arena, " %.*s", (int)strcspn(line, "\r\n"), line));
        const char *comment = strstr(text, " #");

        if (!comment || is_generated(w, comment + 1) || strstr(written, comment + 1))
            continue;
        strbuf_adds(w->changes, "  removed     the comment ");
        quote_line(w->changes, comment + 1);
        strbuf_addc(w->changes, '\n');
    }
}

/* ---- writing ---- */

/* Move a line of a piece, so that the piece begins at `indent`. */
static void add_line(struct strbuf *out, const struct piece *p, const char *line, size_t indent)
{
    const size_t skipped =
        line == p->line || indent_of(line) > p->indent ? p->indent : indent_of(line);
    const int len = (int)strcspn(line + skipped, "\r\n");

    strbuf_addf(out, "%*s%.*s\n", len > 0 ? (int)indent : 0, "", len, line + skipped);
}

static void add_lines(struct strbuf *out, const struct piece *p, const char *from, const char *to,
                      size_t indent)
{
    for (const char *line = from; line != to; line = next_line(line))
        add_line(out, p, line, indent);
}

static bool has_value(const struct node *node, const cJSON *value)
{
    cJSON *json = node ? node_to_json(node) : NULL;
    const bool is_equal = json && json_equal(json, value);

    json_free(json);
    return is_equal;
}

/* `key` is NULL for an entry of a list. */
static void add_plain(struct strbuf *out, const char *key, const cJSON *value, size_t indent)
{
    cJSON *parent =
        key ? build_object(key, build_copy(value), NULL) : build_list(build_copy(value), NULL);
    struct strbuf text = STRBUF_INIT;

    yaml_write(&text, parent);
    add_lines(out, &(struct piece){0}, strbuf_str(&text), strbuf_str(&text) + text.len, indent);
    strbuf_release(&text);
    json_free(parent);
}

static void add_piece(const struct rewrite *w, const char *key, const cJSON *value, struct piece old,
                      struct piece draft, size_t indent);

static void add_children(const struct rewrite *w, const cJSON *value, struct piece old,
                         struct piece draft, size_t indent)
{
    for (const cJSON *m = value->child; m; m = m->next)
        if (cJSON_IsObject(value))
            add_piece(w, m->string, m, member_of(old, m->string), member_of(draft, m->string),
                      indent);
        else
            add_piece(w, NULL, m, entry_of(old, json_str(m, "name")),
                      entry_of(draft, json_str(m, "name")), indent);
}

static void add_piece(const struct rewrite *w, const char *key, const cJSON *value, struct piece old,
                      struct piece draft, size_t indent)
{
    const bool has_parts =
        json_count(value) > 0 && (is_block_map(old.value) || text_is(key, "metrics"));
    struct strbuf *out = w->out;
    size_t start;

    if (has_value(old.value, value)) {
        add_lines(out, &old, old.above, old.end, indent);
        return;
    }
    for (const char *line = old.above; line != old.line; line = next_line(line))
        if (is_empty(line) || !is_generated(w, line + indent_of(line)))
            add_line(out, &old, line, indent);
    add_lines(out, &draft, draft.above, draft.line, indent);
    start = out->len;
    if (has_parts) {
        if (key)
            strbuf_addf(out, "%*s%s:\n", (int)indent, "", key);
        add_children(w, value, old, draft, indent + 2);
        if (!key && out->data && !out->failed)
            out->data[start + indent] = '-';
    } else if (has_value(draft.value, value)) {
        add_lines(out, &draft, draft.line, draft.end, indent);
    } else {
        add_plain(out, key, value, indent);
    }
}

static bool reads_as(struct arena *arena, const struct strbuf *text, const cJSON *object)
{
    struct documents docs = {0};
    struct diags ignored;
    int rc;

    diags_init(&ignored, arena);
    rc = node_parse_all(arena, &ignored, "-", strbuf_str(text), text->len, NULL, &docs);
    diags_release(&ignored);
    return rc == 0 && docs.count == 1 && has_value(docs.items[0].root, object);
}

void refit_write(const struct rewrite *w, const cJSON *object)
{
    struct strbuf text = STRBUF_INIT;
    struct rewrite trial = *w;

    trial.out = &text;
    add_children(&trial, object, (struct piece){.value = w->old.root, .file = w->old.text},
                 (struct piece){.value = w->draft.root, .file = w->draft.text}, 0);
    if (!reads_as(w->arena, &text, object)) { /* for example, an alias has lost its anchor */
        strbuf_clear(&text);
        yaml_write(&text, object);
    }
    if (w->old.root)
        name_lost_comments(w, strbuf_str(&text));
    strbuf_addf(w->out, "%s%s", w->out->len > 0 ? "---\n" : "", strbuf_str(&text));
    strbuf_release(&text);
}
