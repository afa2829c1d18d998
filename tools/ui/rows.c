#include "tools/ui/rows.h"

#include <stdlib.h>
#include <string.h>

#include "sim/array.h"

/*
 * Compare a row with a namespace and then a name, like strcmp. A watch lists in that order, so most
 * rows are appended.
 */
static int compare(const struct row_text *t, const char *ns, const char *name, size_t len)
{
    int order = strcmp(t->ns, ns);

    if (order == 0)
        order = strncmp(t->name, name, len);
    return order != 0 ? order : t->name[len] != '\0';
}

/* Return the index of this Canary's row, or the index at which to insert it. */
static size_t place_of(const struct ui_rows *r, const char *ns, const char *name, size_t len)
{
    size_t low = 0, high = r->count;

    if (r->count > 0 && compare(&r->items[r->count - 1], ns, name, len) < 0)
        return r->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (compare(&r->items[middle], ns, name, len) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static bool is_there(const struct ui_rows *r, size_t place, const char *ns, const char *name,
                     size_t len)
{
    return place < r->count && compare(&r->items[place], ns, name, len) == 0;
}

const struct strbuf *rows_find(const struct ui_rows *r, const char *ns, const char *name,
                               int64_t now_ms)
{
    size_t len = strlen(name), place = place_of(r, ns, name, len);

    return is_there(r, place, ns, name, len) && now_ms < r->items[place].until_ms
               ? &r->items[place].json
               : NULL;
}

static void release(struct row_text *t)
{
    free(t->ns);
    free(t->name);
    strbuf_release(&t->json);
}

void rows_forget(struct ui_rows *r, const char *ns, const char *name, size_t name_len)
{
    size_t place = place_of(r, ns, name, name_len);

    if (!is_there(r, place, ns, name, name_len))
        return;
    release(&r->items[place]);
    r->count--;
    memmove(&r->items[place], &r->items[place + 1], (r->count - place) * sizeof *r->items);
}

const struct strbuf *rows_cache_put(struct ui_rows *r, const char *ns, const char *name,
                                    struct strbuf *json, int64_t until_ms)
{
    /* A copy, because the buffer may be eight times as large as its text. */
    struct strbuf exact = {
        .data = strdup(strbuf_str(json)), .len = json->len, .cap = json->len + 1};
    struct row_text t = {strdup(ns), strdup(name), exact, until_ms};
    size_t place;

    strbuf_release(json);
    r->computed++;
    rows_forget(r, ns, name, strlen(name));
    if (!t.ns || !t.name || !t.json.data || !RESERVE(r->items, r->cap, r->count + 1)) {
        release(&t);
        return NULL;
    }
    place = place_of(r, ns, name, strlen(name));
    memmove(&r->items[place + 1], &r->items[place], (r->count - place) * sizeof *r->items);
    r->items[place] = t;
    r->count++;
    return &r->items[place].json;
}

void rows_release(struct ui_rows *r)
{
    for (size_t i = 0; i < r->count; i++)
        release(&r->items[i]);
    free(r->items);
    *r = (struct ui_rows){.computed = r->computed};
}
