#include "tools/argo/convert_text.h"

#include "adapters/yaml/yaml_edit.h"
#include "adapters/yaml/yaml_out.h"

static bool is_marker(const char *line, const char *end)
{
    return end - line >= 3 && strncmp(line, "---", 3) == 0 &&
           (line + 3 == end || strchr(" \t\r\n", line[3]));
}

static const char *next_line(const char *line, const char *end)
{
    const char *newline = memchr(line, '\n', (size_t)(end - line));

    return newline ? newline + 1 : end;
}

/* Behind the last marker above the document's first value, and up to the next marker. */
const char *argo_document_text(struct arena *arena, const struct document *doc,
                               struct argo_bookmark *mark)
{
    const char *end = doc->source + doc->source_len, *from = doc->source, *line;
    struct strbuf b = STRBUF_INIT;
    const char *text;

    if (doc->source_len >= 3 && memcmp(from, "\xef\xbb\xbf", 3) == 0)
        from += 3;
    if (mark->source != doc->source || mark->number > doc->root->line)
        *mark = (struct argo_bookmark){doc->source, from, from, 1};
    for (; mark->number < doc->root->line && mark->line < end; mark->number++) {
        if (is_marker(mark->line, end))
            mark->document = next_line(mark->line, end);
        mark->line = next_line(mark->line, end);
    }
    from = mark->document;
    line = mark->line;
    while (line < end && !is_marker(line, end))
        line = next_line(line, end);
    for (; from < line; from++)
        if (*from != '\r' || from + 1 == line || from[1] != '\n')
            strbuf_addc(&b, *from);
    if (b.len > 0 && b.data[b.len - 1] != '\n')
        strbuf_addc(&b, '\n');
    text = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return text;
}

static bool says(const struct node *n, const cJSON *wanted)
{
    cJSON *has = n ? node_to_json(n) : NULL;
    const bool same = has && json_equal(has, wanted);

    json_free(has);
    return same;
}

static void edit_map(struct yaml_edits *e, const struct node *map, const cJSON *wanted)
{
    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];
        const cJSON *value = json_get(wanted, m->key);

        if (value == NULL)
            yaml_remove(e, map, m->key);
        else if (says(m->value, value))
            continue;
        else if (m->value->kind == NODE_STRING && cJSON_IsString(value))
            yaml_replace(e, m->value, value->valuestring);
        else if (m->value->kind == NODE_MAP && cJSON_IsObject(value) && value->child)
            edit_map(e, m->value, value);
        else
            yaml_replace_member(e, map, m->key, m->key, value);
    }
    for (const cJSON *value = wanted->child; value; value = value->next)
        if (!node_get(map, value->string))
            yaml_insert(e, map, value->string, value);
}

/* Anchors, merge keys and other encodings defeat edits, so the result is read again. */
void argo_write_like(struct arena *arena, const char *text, const cJSON *wanted, struct strbuf *out)
{
    const struct node *root = text ? yaml_read_map(arena, text, NULL) : NULL;
    struct strbuf edited = STRBUF_INIT;
    struct yaml_edits e;

    if (root) {
        yaml_edits_init(&e, text, strlen(text));
        edit_map(&e, root, wanted);
        yaml_edits_apply(&e, &edited);
        yaml_edits_release(&e);
    }
    if (edited.len > 0 && says(yaml_read_map(arena, strbuf_str(&edited), NULL), wanted))
        strbuf_add(out, edited.data, edited.len);
    else
        yaml_write(out, wanted);
    strbuf_release(&edited);
}
