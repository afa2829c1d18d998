/*
 * sim/array.h — the one way to grow an array on the heap. It stands in sim/, because that is the
 * lowest layer that may allocate.
 */
#ifndef COALMINE_SIM_ARRAY_H
#define COALMINE_SIM_ARRAY_H

#include <stddef.h>

/*
 * Make room for `count` items. `items` starts as NULL and `cap`, a size_t, as 0; free(items) ends
 * it. False when memory is out, and the array then stays as it is. Arguments are evaluated twice.
 *
 *     if (!RESERVE(list->items, list->cap, list->count + 1))
 *         return -ENOMEM;
 */
#define RESERVE(items, cap, count)                                                                 \
    ((count) <= (cap) ||                                                                           \
     ((items) = array_grown(items, &(cap), count, sizeof *(items)), (count) <= (cap)))
void *array_grown(void *items, size_t *cap, size_t count, size_t item_size);

#endif
