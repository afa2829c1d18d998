/* Find the valid name that is nearest to a misspelt one. */
#include "adapters/base/diag.h"

#include <stdint.h>
#include <string.h>

#define WORD_MAX NAME_DISTANCE_MAX

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/*
 * Edits that make `a` into `b`: insert, delete, replace, swap two neighbours. Three rows of the
 * table are kept. Only cells within `most` of the diagonal can be `most` or less, and no row has a
 * smaller number than the row before it.
 */
static size_t edit_distance(const char *a, size_t a_len, const char *b, size_t b_len, size_t most)
{
    uint8_t rows[3][WORD_MAX + 2] = {{0}};
    uint8_t *before = rows[0], *last = rows[1], *now = rows[2];

    if (a_len > b_len + most || b_len > a_len + most)
        return most + 1;
    for (size_t j = 0; j <= b_len; j++)
        last[j] = (uint8_t)j;
    for (size_t i = 1; i <= a_len; i++) {
        size_t from = i > most ? i - most : 1, to = least(i + most, b_len), smallest = i;

        now[from - 1] = (uint8_t)i;
        now[to + 1] = UINT8_MAX;
        for (size_t j = from; j <= to; j++) {
            size_t edits =
                least(least(last[j], now[j - 1]) + 1, (size_t)last[j - 1] + (a[i - 1] != b[j - 1]));

            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                edits = least(edits, before[j - 2] + 1u);
            now[j] = (uint8_t)edits;
            smallest = least(smallest, edits);
        }
        if (smallest > most)
            return smallest;
        uint8_t *spare = before;
        before = last;
        last = now;
        now = spare;
    }
    return last[b_len];
}

size_t name_distance(const char *a, size_t a_len, const char *b, size_t b_len, size_t most)
{
    return edit_distance(a, least(a_len, WORD_MAX), b, least(b_len, WORD_MAX), most);
}

const char *nearest_name(const char *word, size_t word_len, const char *const *names)
{
    const char *nearest = NULL;
    size_t best = 1 + word_len / 3 + 1;

    if (word_len > WORD_MAX)
        return NULL;
    for (; *names; names++) {
        size_t len = strlen(*names);
        if (len > WORD_MAX)
            continue;
        size_t distance = edit_distance(word, word_len, *names, len, best);
        if (distance < best) {
            best = distance;
            nearest = *names;
        }
    }
    return nearest;
}
