/* The end of a check: suppressions, order, counts. */
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>

#include "tools/check/findings/baseline.h"
#include "tools/check/state.h"

struct sort_key {
    uint32_t file;
    size_t index;
    const struct finding *f;
};

static int compare_findings(const void *a, const void *b)
{
    const struct sort_key *x = a, *y = b;

    if (x->file != y->file)
        return x->file < y->file ? -1 : 1;
    if (x->f->line != y->f->line)
        return x->f->line < y->f->line ? -1 : 1;
    if (x->f->col != y->f->col)
        return x->f->col < y->f->col ? -1 : 1;
    if (x->f->rule != y->f->rule)
        return x->f->rule < y->f->rule ? -1 : 1;
    return x->f->order < y->f->order ? -1 : 1;
}

static void sort_findings(struct check *c)
{
    struct sort_key *keys = malloc((c->count + 1) * sizeof *keys);
    struct finding *sorted = malloc((c->count + 1) * sizeof *sorted);

    if (keys && sorted && c->count > 0) {
        for (size_t i = 0; i < c->count; i++)
            keys[i] = (struct sort_key){c->item_files[i], i, &c->items[i]};
        qsort(keys, c->count, sizeof *keys, compare_findings);
        for (size_t i = 0; i < c->count; i++)
            sorted[i] = *keys[i].f;
        memcpy(c->items, sorted, c->count * sizeof *sorted);
    }
    free(keys);
    free(sorted);
}

/* Drop what comments and configuration cover. */
static void suppress(struct check *c)
{
    size_t left = 0;

    for (size_t i = 0; i < c->count; i++) {
        if (suppressions_cover(c->suppressions, &c->items[i], c->item_files[i])) {
            c->result.suppressed++;
            continue;
        }
        c->items[left] = c->items[i];
        c->item_files[left++] = c->item_files[i];
    }
    c->count = left;
}

static void tally(struct check *c)
{
    struct findings *r = &c->result;

    for (size_t i = 0; i < c->count; i++) {
        struct finding *f = &c->items[i];

        f->known = check_in_baseline(c, f);
        if (f->known)
            r->known++;
        else if (f->severity == SEVERITY_ERROR)
            r->errors++;
        else if (f->severity == SEVERITY_WARNING)
            r->warnings++;
        else
            r->infos++;
    }
    r->items = c->items;
    r->count = c->count;
    r->dropped = c->dropped;
}

void check_mark_partial(struct check *c)
{
    c->result.is_partial = true;
}

void check_finish(struct check *c)
{
    if (!cross_finish(c->cross, c))
        c->no_memory = true;
    check_argo_finish(c);
    check_left_out_finish(c);
    check_series_finish(c);
    suppress(c);
    suppressions_report(c->suppressions, c);
    sort_findings(c);
    tally(c);
    check_list_kinds(c);
}

/* Helm writes above each document which template it comes from. */
static const char *origin_after(struct check *c, const char *line, const char *before)
{
    static const char mark[] = "# Source: ";

    if (strncmp(line, "---", 3) == 0)
        return NULL;
    return strncmp(line, mark, sizeof mark - 1) == 0
               ? check_keep_line(c, line + sizeof mark - 1, strcspn(line, "\r\n") - sizeof mark + 1)
               : before;
}

/* Findings are sorted by line within a file, so one pass over the stream is enough. */
void check_quote(struct check *c, const char *file, FILE *stream)
{
    const char *origin = NULL;
    char *line = NULL;
    size_t cap = 0;
    uint32_t at = 0;
    ssize_t len = 0;

    for (size_t i = 0; i < c->count; i++) {
        struct finding *f = &c->items[i];

        if (f->line == 0 || f->line < at || strcmp(f->file, file) != 0)
            continue;
        while (at < f->line && (len = getline(&line, &cap, stream)) >= 0) {
            origin = origin_after(c, line, origin);
            at++;
        }
        if (at != f->line)
            break;
        while (len > 0 && (line[len - 1] == '\n' || line[len - 1] == '\r'))
            len--;
        f->origin = origin;
        if (f->source == NULL)
            f->source = check_keep_line(c, line, (size_t)len);
    }
    free(line);
}

const struct findings *check_findings(const struct check *c)
{
    return &c->result;
}

size_t check_document_count(const struct check *c)
{
    return c->documents;
}

size_t check_kinds(const struct check *c, const struct kind_count **ret_kinds)
{
    *ret_kinds = c->kinds;
    return c->kind_count;
}

const char *check_fragment_hint(const struct check *c)
{
    return c->fragment_hint;
}

size_t check_argo_count(const struct check *c)
{
    return c->argo_documents;
}

size_t check_kept_bytes(const struct check *c)
{
    return cross_bytes(c->cross);
}
