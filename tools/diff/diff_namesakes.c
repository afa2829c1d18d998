#include "tools/diff/diff_namesakes.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

static size_t common_end(const char *a, const char *b)
{
    size_t x = strlen(a), y = strlen(b), n = 0;

    while (n < x && n < y && a[x - n - 1] == b[y - n - 1])
        n++;
    return n;
}

/* The Canaries of one side that have the same namespace and name. A paired one becomes NULL. */
struct namesakes {
    const struct document **items;
    size_t count;
};

static struct namesakes namesakes_of(const struct manifests *m, const struct document *like)
{
    struct namesakes all = {
        .items = (const struct document **)or_abort(calloc(m->count + 1, sizeof *all.items))};
    const struct document *doc;

    for (size_t i = 0; (doc = manifests_canary(m, document_name(like), i)) != NULL; i++)
        if (strcmp(document_namespace(doc), document_namespace(like)) == 0)
            all.items[all.count++] = doc;
    return all;
}

const char *diff_path_below(const char *folder, const char *file)
{
    const char *rest = starts_with(file, folder) ? file + strlen(folder) : file;

    return rest + strspn(rest, "/");
}

size_t namesake_likeness(const struct document *a, const struct document *b)
{
    return 2 * common_end(a->file, b->file) + node_has_same_spec(a->root, b->root);
}

/*
 * Find the unpaired namesake whose path ends most like that of `like`. Among equals, prefer one
 * with the same spec, because renamed folders may have another order. Returns NULL if all are
 * paired.
 */
static const struct document **find_nearest(struct namesakes all, const struct document *like)
{
    const struct document **const end = all.items + all.count, **found = NULL;
    size_t most = 0;

    for (const struct document **d = all.items; d < end; d++)
        if (*d && (!found || common_end((*d)->file, like->file) > most)) {
            found = d;
            most = common_end((*d)->file, like->file);
        }
    for (const struct document **d = found; d && d < end; d++)
        if (*d && common_end((*d)->file, like->file) == most &&
            node_has_same_spec((*d)->root, like->root))
            return d;
    return found;
}

const struct document *namesake_nearest(const struct manifests *m, const struct document *like)
{
    const struct namesakes all = namesakes_of(m, like);
    const struct document **found = find_nearest(all, like);
    const struct document *nearest = found ? *found : NULL;

    free((void *)all.items);
    return nearest;
}

const struct document *namesake_partner(const struct manifests *own, const struct document *doc,
                                        const struct manifests *other)
{
    const struct namesakes ours = namesakes_of(own, doc), theirs = namesakes_of(other, doc);
    const struct document *partner = NULL;

    /* Each round pairs those that are nearest to each other. There is always such a pair. */
    for (size_t round = 0; !partner && round < ours.count; round++)
        for (const struct document **a = ours.items; a < ours.items + ours.count; a++) {
            const struct document **b = *a ? find_nearest(theirs, *a) : NULL;

            if (!b || find_nearest(ours, *b) != a)
                continue;
            partner = *a == doc ? *b : partner;
            *a = *b = NULL;
        }
    free((void *)ours.items);
    free((void *)theirs.items);
    return partner;
}
