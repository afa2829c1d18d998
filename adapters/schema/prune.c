/* What an API server takes out of an object: nulls that its schema does not allow, and members that
 * the schema does not know. */
#include "adapters/schema/schema.h"

static void drop(const struct schema *s, struct node *value, bool unknown)
{
    size_t left = 0;

    if (value->kind == NODE_LIST) {
        for (size_t i = 0; s->items && i < value->u.list.count; i++)
            drop(s->items, value->u.list.items[i], unknown);
        return;
    }
    if (value->kind != NODE_MAP)
        return;
    for (size_t i = 0; i < value->u.map.count; i++) {
        const struct member m = value->u.map.members[i];
        const struct schema *member = schema_member(s, m.key);

        if (member && m.value->kind == NODE_NULL && !member->nullable)
            continue;
        if (!member && s->closed && unknown)
            continue;
        if (member)
            drop(member, m.value, unknown);
        value->u.map.members[left++] = m;
    }
    value->u.map.count = left;
}

static inline bool holds_null(const struct node *value)
{
    bool found = value->kind == NODE_NULL;

    for (size_t i = 0; value->kind == NODE_LIST && !found && i < value->u.list.count; i++)
        found = holds_null(value->u.list.items[i]);
    for (size_t i = 0; value->kind == NODE_MAP && !found && i < value->u.map.count; i++)
        found = holds_null(value->u.map.members[i].value);
    return found;
}

/*
 * Remove the null members that the schema does not allow. Look for a null first, because most
 * documents have none, and then need no schema lookups.
 */
void schema_drop_nulls(const struct schema *s, struct node *value)
{
    if (holds_null(value))
        drop(s, value, false);
}

void schema_prune(const struct schema *s, struct node *value)
{
    drop(s, value, true);
}
