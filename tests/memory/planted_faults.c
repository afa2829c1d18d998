/* Commits the fault that its argument names, for the scripts in this folder. */
#include <limits.h>
#include <string.h>

#include "adapters/base/arena.h"
#include "adapters/yaml/node.h"
#include "engine/enough_pods.h"

static volatile char sink;
static volatile int number = INT_MAX;

static const struct node *parse_list(struct arena *arena)
{
    static const char text[] = "[one, two]\n";
    struct diags diags = {0};
    struct documents all;

    (void)node_parse_all(arena, &diags, "list.yaml", text, strlen(text), NULL, &all);
    return all.items[0].root;
}

int main(int argc, char **argv)
{
    const char *fault = argc > 1 ? argv[1] : "";
    struct arena *arena = arena_new(0);
    char *odd = arena_alloc(arena, 10), *aligned = arena_alloc(arena, 16);
    const char *text = node_item(parse_list(arena), 0)->text;

    odd[strcmp(fault, "padding") == 0 ? 10 : 9] = 1;
    aligned[strcmp(fault, "next-block") == 0 ? 16 : 15] = 1;
    sink = text[strcmp(fault, "yaml-text") == 0 ? 4 : 3];
    arena_clear(arena);
    (void)parse_list(arena);
    if (strcmp(fault, "cleared") == 0)
        sink = odd[0];
    if (strcmp(fault, "cleared-yaml") == 0)
        sink = text[0];
    if (strcmp(fault, "undefined") == 0)
        number++;
    (void)pods_suffice(&(struct pods_move){.to = strcmp(fault, "share") == 0 ? 101 : 100});
    /* Leak two, because a register may still point to the last one. */
    for (int i = 0; i < 2 && strcmp(fault, "leak") == 0; i++)
        (void)arena_new(0);
    arena_free(arena);
    return 0;
}
