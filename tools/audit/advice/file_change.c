#include "tools/audit/advice/file_change.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/yaml/yaml_edit.h"

#define CONTEXT 3

/* ---- the edit ---- */

/* Is `n` an empty map that must get members, or a list that must shrink? */
static bool needs_replacing(const struct node *n, const cJSON *wanted)
{
    if (n && cJSON_IsObject(wanted))
        return wanted->child && node_member_count(n) == 0;
    return n && n->kind == NODE_LIST && n->u.list.count > (size_t)cJSON_GetArraySize(wanted);
}

/*
 * Add to `e` the text edits that give the YAML node `n` the value `wanted`. Members of a map are
 * changed or added, never removed.
 */
static void edit(struct yaml_edits *e, const struct node *n, const cJSON *wanted)
{
    cJSON *now = node_to_json(n);
    bool same = json_equal(now, wanted);
    size_t i = 0;

    json_free(now);
    if (same)
        return;
    if (n->kind != NODE_MAP && n->kind != NODE_LIST) {
        char *text = json_print(wanted);

        yaml_replace(e, n, cJSON_IsString(wanted) ? wanted->valuestring : text ? text : "");
        free(text);
    }
    for (const cJSON *part = wanted->child; part; part = part->next, i++) {
        if (n->kind == NODE_LIST && i < n->u.list.count)
            edit(e, n->u.list.items[i], part);
        else if (part->string && needs_replacing(node_get(n, part->string), part))
            yaml_replace_member(e, n, part->string, part->string, part);
        else if (n->kind == NODE_MAP && part->string && node_get(n, part->string))
            edit(e, node_get(n, part->string), part);
        else if (n->kind == NODE_MAP && part->string)
            yaml_insert(e, n, part->string, part);
    }
}

/* Check whether the trees `a` and `b` are equal, apart from the map that begins at `place`. */
static bool is_same_elsewhere(const struct node *a, const struct node *b, const struct node *place)
{
    bool same = a->kind == b->kind;

    if (same && a->kind == NODE_MAP) {
        if (a->line == place->line && a->col == place->col)
            return true;
        same = a->u.map.count == b->u.map.count;
        for (size_t i = 0; same && i < a->u.map.count; i++)
            same = is_same_elsewhere(a->u.map.members[i].value, b->u.map.members[i].value, place);
    } else if (same && a->kind == NODE_LIST) {
        same = a->u.list.count == b->u.list.count;
        for (size_t i = 0; same && i < a->u.list.count; i++)
            same = is_same_elsewhere(a->u.list.items[i], b->u.list.items[i], place);
    } else if (same) {
        same = part_is(a->text, a->text_len, b->text);
    }
    return same;
}

/*
 * Check whether the text `after` leaves the other objects of the Canary's file as they are. Those
 * of one List may share an anchor with the Canary.
 */
static bool spares_others(struct arena *arena, const struct document *canary,
                          const struct node *place, const char *after)
{
    struct documents was = {0}, is = {0};
    struct diags ignored;
    bool ok;

    diags_init(&ignored, arena);
    ok = node_parse_all(arena, &ignored, "", canary->source, canary->source_len, NULL, &was) == 0 &&
         node_parse_all(arena, &ignored, "", after, strlen(after), NULL, &is) == 0 &&
         was.count == is.count;
    for (size_t i = 0; ok && i < was.count; i++)
        ok = is_same_elsewhere(was.items[i].root, is.items[i].root, place);
    diags_release(&ignored);
    return ok;
}

bool file_change_apply(struct strbuf *out, struct arena *arena, const struct document *canary,
                       const struct advice *advice)
{
    /* The Canary as the text has it, without the namespace and defaults that reading may add. */
    const struct node *before = yaml_read_map(arena, canary->source, canary->root), *after;
    cJSON *wanted = before ? node_to_json(before) : NULL, *got;
    struct yaml_edits e;
    bool ok = wanted != NULL;

    for (size_t i = 0; ok && i < advice->count; i++)
        ok = change_apply(&advice->changes[i], arena, wanted);
    yaml_edits_init(&e, canary->source, canary->source_len);
    if (ok)
        edit(&e, before, wanted);
    yaml_edits_apply(&e, out);
    yaml_edits_release(&e);
    after = ok ? yaml_read_map(arena, strbuf_str(out), canary->root) : NULL;
    got = after ? node_to_json(after) : NULL;
    ok = got && json_equal(got, wanted) && !out->failed &&
         spares_others(arena, canary, before, strbuf_str(out));
    json_free(got);
    json_free(wanted);
    return ok;
}

/* ---- the diff ---- */

struct lines {
    const char **at; /* one more than there are lines */
    size_t count;
};

static struct lines lines_of(struct arena *arena, const char *text, size_t len)
{
    struct lines l = {NULL, 0};
    size_t room = 2;

    for (size_t i = 0; i < len; i++)
        room += text[i] == '\n';
    l.at = arena_alloc(arena, room * sizeof *l.at);
    for (size_t i = 0; l.at && i < len; i++)
        if (i == 0 || text[i - 1] == '\n')
            l.at[l.count++] = text + i;
    if (l.at)
        l.at[l.count] = text + len;
    return l;
}

static bool is_same(const struct lines *a, size_t i, const struct lines *b, size_t k)
{
    return i < a->count && k < b->count && a->at[i + 1] - a->at[i] == b->at[k + 1] - b->at[k] &&
           memcmp(a->at[i], b->at[k], (size_t)(a->at[i + 1] - a->at[i])) == 0;
}

static void add_line(struct strbuf *out, char mark, const struct lines *l, size_t i)
{
    strbuf_addc(out, mark);
    strbuf_add(out, l->at[i], (size_t)(l->at[i + 1] - l->at[i]));
    if (l->at[i + 1][-1] != '\n')
        strbuf_adds(out, "\n\\ No newline at end of file\n");
}

/*
 * Check whether line `i` of `a` appears in `b` after line `k`. The search skips at most as many
 * lines as the rest of `b` is longer than the rest of `a`.
 */
static bool comes_later(const struct lines *a, size_t i, const struct lines *b, size_t k)
{
    for (size_t later = k + 1; later < b->count && b->count - later >= a->count - i; later++)
        if (is_same(a, i, b, later))
            return true;
    return false;
}

void file_change_diff(struct strbuf *out, struct arena *arena, const struct document *canary,
                      const char *after)
{
    struct lines a = lines_of(arena, canary->source, canary->source_len);
    struct lines b = lines_of(arena, after, strlen(after));
    struct strbuf added = STRBUF_INIT; /* they follow all removed lines of their change */
    size_t head = 0, tail = 0;

    while (is_same(&a, head, &b, head))
        head++;
    while (tail < a.count - head && tail < b.count - head &&
           is_same(&a, a.count - tail - 1, &b, b.count - tail - 1))
        tail++;
    head = head > CONTEXT ? head - CONTEXT : 0;
    tail = tail > CONTEXT ? tail - CONTEXT : 0;
    a.count -= tail;
    b.count -= tail;
    strbuf_addf(out, "--- %s\n+++ %s\n@@ -%zu,%zu +%zu,%zu @@\n", canary->file, canary->file,
                head + 1, a.count - head, head + 1, b.count - head);
    for (size_t i = head, k = head; i < a.count || k < b.count; k++) {
        if (is_same(&a, i, &b, k)) {
            strbuf_adds(out, strbuf_str(&added));
            strbuf_clear(&added);
            add_line(out, ' ', &a, i++);
            continue;
        }
        if (i < a.count && !comes_later(&a, i, &b, k))
            add_line(out, '-', &a, i++);
        if (k < b.count)
            add_line(&added, '+', &b, k);
    }
    strbuf_adds(out, strbuf_str(&added));
    out->failed = out->failed || added.failed;
    strbuf_release(&added);
}
