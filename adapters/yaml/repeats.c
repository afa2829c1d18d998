#include "adapters/yaml/repeats.h"

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/yaml/parse_int.h"

bool parser_is_our_kind(const struct node *kind)
{
    /* The last one is a kubeconfig. */
    static const char *const kinds[] = {"Canary",       "MetricTemplate", "AlertProvider",
                                        "MetricSeries", "Config",         NULL};

    return is_one_of(node_text(kind), kinds);
}

/* Check whether a repeated key is in an object of another kind, which may be an item of a List. */
static bool is_in_other_object(const struct node *root, const struct diag *d)
{
    const struct node *kind = node_get(root, "kind"), *item, *around = NULL;

    if (!node_str(kind) || !node_get(root, "apiVersion") || parser_is_our_kind(kind))
        return false;
    if (!ends_with(kind->text, "List") || !node_get(root, "items"))
        return true;
    for (size_t i = 0; (item = node_item(node_get(root, "items"), i)) != NULL; i++)
        if (item->line < d->line || (item->line == d->line && item->col <= d->col))
            around = item;
    return is_in_other_object(around, d);
}

void parser_accept_repeats(struct parser *r)
{
    struct diags *all = r->diags;
    size_t kept = r->first_diag;

    if (all->count - r->first_diag != r->repeat_count) /* the document has other errors too */
        return;
    for (size_t i = r->first_diag; i < all->count; i++) {
        if (!is_in_other_object(r->doc.root, &all->items[i])) {
            all->items[kept++] = all->items[i];
            continue;
        }
        if (r->repeats)
            diags_add(r->repeats, &all->items[i]);
        all->errors--;
    }
    all->count = kept;
}
