#include "adapters/yaml/node.h"

static bool copy_items(struct arena *arena, struct node *list, uint32_t lines)
{
    struct node **items = arena_take(arena, list->u.list.count * sizeof(void *));

    for (size_t i = 0; items && i < list->u.list.count; i++)
        items[i] = node_copy(arena, list->u.list.items[i], lines);
    list->u.list.items = items;
    return items != NULL;
}

static bool copy_members(struct arena *arena, struct node *map, uint32_t lines)
{
    struct member *members = arena_take(arena, map->u.map.count * sizeof *members);

    for (size_t i = 0; members && i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];

        members[i] = (struct member){arena_strndup(arena, m->key, m->key_len), m->key_len,
                                     m->line + lines, m->col, node_copy(arena, m->value, lines)};
    }
    map->u.map.members = members;
    return members != NULL;
}

struct node *node_copy(struct arena *arena, const struct node *n, uint32_t lines)
{
    struct node *copy = n ? arena_take(arena, sizeof *copy) : NULL;

    if (copy == NULL)
        return NULL;
    *copy = *n;
    copy->line += lines;
    copy->end_line += lines;
    copy->text = n->text ? arena_strndup(arena, n->text, n->text_len) : NULL;
    if (node_length(n) > 0 && !copy_items(arena, copy, lines))
        return NULL;
    if (node_member_count(n) > 0 && !copy_members(arena, copy, lines))
        return NULL;
    return arena_failed(arena) ? NULL : copy;
}
