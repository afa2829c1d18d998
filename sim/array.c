#include "sim/array.h"

#include <stdint.h>
#include <stdlib.h>

#define SPARE_ITEMS 8

void *array_grown(void *items, size_t *cap, size_t count, size_t item_size)
{
    const size_t more = count * 2 + SPARE_ITEMS;
    void *grown = count < SIZE_MAX / 4 / item_size ? realloc(items, more * item_size) : NULL;

    if (!grown)
        return items;
    *cap = more;
    return grown;
}
