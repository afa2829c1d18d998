/* A whole file with its Canaries rewritten. All other text stays as it is. */
#include <errno.h>
#include <string.h>

#include "adapters/base/resource.h"
#include "adapters/base/utf8.h"
#include "adapters/yaml/lines.h"
#include "tools/convert/convert.h"
#include "tools/scenario/read/objects.h"

struct copying {
    struct conversion *conversion;
    struct object like;
    const struct document *doc; /* the current one */
    uint32_t next_line;         /* where the next one begins */
    const char *end;
    const char *copied; /* everything before this is in `out` */
    const char *line;   /* the start of the line of this ... */
    uint32_t number;    /* ... number */
    struct strbuf *out;
    int count; /* of the Canaries, or -Exxx */
};

static const char *line_after(const struct copying *x, const char *at)
{
    return at + yaml_next_line(at, (size_t)(x->end - at), 0);
}

/*
 * Return the position of `line` and `col` in the source. The search only moves forward, and columns
 * count characters.
 */
static const char *seek(struct copying *x, uint32_t line, uint32_t col)
{
    for (; x->number < line && x->line < x->end; x->number++)
        x->line = line_after(x, x->line);
    return x->line + utf8_skip(x->line, (size_t)(x->end - x->line), col > 0 ? col - 1 : 0);
}

/*
 * Find the end of a list item's text. In block style, the item ends before the first line that is
 * indented less than its keys.
 */
static const char *end_of_item(struct copying *x, const struct node *item, const char *start)
{
    const char *line = line_after(x, start);

    if (*start == '{')
        return seek(x, item->end_line, item->end_col);
    for (; line < x->end; line = line_after(x, line)) {
        const size_t indent = strspn(line, " ");

        if (indent + 1 < item->col && !strchr("#\r\n", line[indent]))
            break;
    }
    return line;
}

/*
 * Convert a Canary in a List as if it were a document. Spaces replace the text before it on its
 * first line.
 */
static int convert_item(struct copying *x, const struct node *item)
{
    const char *from = seek(x, item->line, item->col), *to = end_of_item(x, item, from);
    struct strbuf alone = STRBUF_INIT, made = STRBUF_INIT;
    int code;

    if (from < x->copied || to < from) /* an alias */
        return -EINVAL;
    strbuf_addf(&alone, "%*s%.*s", (int)item->col - 1, "", (int)(to - from), from);
    code = convert_canary(x->conversion, x->like, item->line, strbuf_str(&alone), alone.len, &made);
    strbuf_add(x->out, x->copied, (size_t)(from - x->copied));
    strbuf_adds(x->out, strbuf_str(&made) + strspn(strbuf_str(&made), " "));
    x->copied = to;
    strbuf_release(&alone);
    strbuf_release(&made);
    return code;
}

static int convert_document(struct copying *x)
{
    const char *from = seek(x, x->doc->line, 1);
    const char *to = seek(x, x->next_line, 1);

    if (from < x->copied)
        return -EINVAL;
    strbuf_add(x->out, x->copied, (size_t)(from - x->copied));
    x->copied = to;
    return convert_canary(x->conversion, x->like, x->doc->line, from, (size_t)(to - from), x->out);
}

bool convert_is_canary(const struct node *root)
{
    return node_is(node_get(root, "kind"), "Canary") &&
           resource_in_group(node_text(node_get(root, "apiVersion")), FLAGGER_GROUP);
}

static void convert_object(void *ctx, const struct document *object)
{
    struct copying *x = ctx;
    int code;

    if (x->count < 0 || !convert_is_canary(object->root))
        return;
    code = object->root == x->doc->root ? convert_document(x) : convert_item(x, object->root);
    x->count = code == 0 ? x->count + 1 : code;
}

int convert_file(struct conversion *c, struct object like, const struct documents *docs,
                 struct strbuf *out)
{
    struct copying x = {.conversion = c, .like = like, .number = 1, .out = out};

    if (docs->count == 0)
        return 0;
    x.copied = x.line = docs->items[0].source;
    x.end = x.line + docs->items[0].source_len;
    for (size_t i = 0; i < docs->count; i++) {
        x.doc = &docs->items[i];
        x.next_line = i + 1 < docs->count ? x.doc[1].line : UINT32_MAX;
        document_each_object(*x.doc, convert_object, &x);
    }
    strbuf_add(out, x.copied, (size_t)(x.end - x.copied));
    return x.count;
}
