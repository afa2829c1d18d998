#include "tools/argo/convert_text.h"

#include "adapters/base/utf8.h"
#include "adapters/yaml/lines.h"
#include "adapters/yaml/yaml_edit.h"
#include "adapters/yaml/yaml_out.h"

static bool is_marker(const char *line, const char *end)
{
    return end - line >= 3 && strncmp(line, "---", 3) == 0 &&
           (line + 3 == end || strchr(" \t\r\n", line[3]));
}

static const char *next_line(const char *line, const char *end)
{
    return line + yaml_next_line(line, (size_t)(end - line), 0);
}

/* Copy a document's text, from after the last `---` above its first value up to the next `---`. */
const char *argo_document_text(struct arena *arena, const struct document *doc,
                               struct argo_bookmark *mark)
{
    const char *end = doc->source + doc->source_len, *from = doc->source, *line;
    struct strbuf b = STRBUF_INIT;
    const char *text;

    from += utf8_bom_length(from, doc->source_len);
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

void argo_write_like(const char *text, const cJSON *wanted, struct strbuf *out)
{
    struct strbuf edited = STRBUF_INIT;

    strbuf_adds(&edited, text ? text : "");
    if (yaml_become(&edited, NULL, wanted, NULL))
        strbuf_add(out, edited.data, edited.len);
    else
        yaml_write(out, wanted);
    strbuf_release(&edited);
}
