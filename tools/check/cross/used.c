/* Which objects of other kinds were compared with ours. The summary tells them from the rest. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/check/cross/cross.h"

struct use {
    char kind[64];
    uint32_t file, ns, name;
};

void cross_use(struct cross *x, const char *kind, const struct seat *seat, uint32_t ns,
               uint32_t name)
{
    struct use use = {.file = seat->file, .ns = ns, .name = name};

    (void)snprintf(use.kind, sizeof use.kind, "%s", kind);
    x->uses.size = sizeof use;
    cross_push(x, &x->uses, &use);
    x->uses_are_sorted = false;
}

void cross_add_use(struct cross *x, const char *kind, uint32_t file, const char *ns,
                   const char *name)
{
    cross_use(x, kind, &(struct seat){.file = file}, cross_name(x, ns), cross_name(x, name));
}

static int compare_uses(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct use)); /* it has no padding, and zeros follow the kind */
}

void cross_use_meant(struct pass *p)
{
    struct cross *x = p->x;
    const struct canary_record *canaries = x->canaries.items;
    const struct summary *all = x->objects.items;

    for (size_t i = 0; p->have[KIND_SERVICE] && i < x->canaries.count; i++)
        (void)cross_meant(x, &canaries[i], KIND_SERVICE, canaries[i].ns, canaries[i].apex);
    for (const struct summary *o = all; o && o < all + x->objects.count; o++)
        if (!known_kinds[o->kind].checked && o->is_used)
            cross_use(x, known_kinds[o->kind].name, &o->seat, o->ns, o->name);
}

size_t cross_used_count(struct cross *x, const char *kind)
{
    const struct use *all = x->uses.items;
    size_t count = 0;

    if (!x->uses_are_sorted && x->uses.count > 1)
        qsort(x->uses.items, x->uses.count, x->uses.size, compare_uses);
    x->uses_are_sorted = true;
    for (size_t i = 0; i < x->uses.count; i++)
        if (strcmp(all[i].kind, kind) == 0 && (i == 0 || compare_uses(&all[i - 1], &all[i]) != 0))
            count++;
    return count;
}
