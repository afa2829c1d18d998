#include "adapters/base/words.h"

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"

bool is_one_of(const char *text, const char *const *words)
{
    while (*words && (**words != *text || strcmp(text, *words) != 0))
        words++;
    return *words != NULL;
}

bool part_is_one_of(const char *text, size_t len, const char *const *words)
{
    while (*words && !part_is(text, len, *words))
        words++;
    return *words != NULL;
}

bool contains_one_of(const char *text, const char *const *words)
{
    while (*words && !strstr(text, *words))
        words++;
    return *words != NULL;
}

bool part_is_listed(const char *text, size_t len, const char *words)
{
    for (const char *at = words; len > 0 && *text && (at = strchr(at, *text)) != NULL; at++)
        if ((at == words || at[-1] == ' ') && strcspn(at, " ") == len && memcmp(at, text, len) == 0)
            return true;
    return false;
}

const char *text_replaced(struct arena *arena, const char *text, const char *what, const char *with)
{
    struct strbuf out = STRBUF_INIT;
    const char *at, *copy;

    if (!text || !what || !with)
        return NULL;
    for (; (at = strstr(text, what)) != NULL; text = at + strlen(what)) {
        strbuf_add(&out, text, (size_t)(at - text));
        strbuf_adds(&out, with);
    }
    strbuf_adds(&out, text);
    copy = out.failed ? NULL : arena_strndup(arena, strbuf_str(&out), out.len);
    strbuf_release(&out);
    return copy;
}

int compare_texts(const void *left, const void *right)
{
    return strcmp(*(const char *const *)left, *(const char *const *)right);
}

int compare_uint32(const void *left, const void *right)
{
    const uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;

    return (a > b) - (a < b);
}
