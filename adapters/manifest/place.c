#include "adapters/manifest/place.h"

#include <string.h>

static size_t cut(const char *path, size_t len)
{
    while (len > 0 && path[len - 1] != '/')
        len--;
    while (len > 0 && path[len - 1] == '/')
        len--;
    return len;
}

size_t place_of_file(const char *path)
{
    return cut(path, strlen(path));
}

size_t place_above(const char *place, size_t len)
{
    return len > 0 ? cut(place, len) : PLACE_NONE;
}

size_t place_distance(const char *from, const char *place)
{
    const size_t wanted = strlen(place);
    size_t up = 0;

    for (size_t len = strlen(from); len != PLACE_NONE; len = place_above(from, len), up++)
        if (len == wanted && memcmp(from, place, len) == 0)
            return up;
    return PLACE_NONE;
}

static bool ends_folder(char c)
{
    return c == '/' || c == '\0';
}

size_t place_shared(const char *a, const char *b)
{
    size_t shared = 0;

    for (size_t i = 0;; i++) {
        if (ends_folder(a[i]) && ends_folder(b[i]))
            shared = i;
        if (a[i] != b[i] || a[i] == '\0')
            return shared;
    }
}

/* Return a bit mask of the environments, such as dev or prod, that appear as words in `path`. */
static unsigned environments_of(const char *path)
{
    static const struct {
        const char *word;
        unsigned bit;
    } words[] = {{"dev", 1},     {"development", 1}, {"stage", 2},    {"staging", 2},  {"stg", 2},
                 {"prod", 4},    {"production", 4},  {"prd", 4},      {"test", 8},     {"qa", 16},
                 {"testing", 8}, {"uat", 32},        {"preprod", 64}, {"sandbox", 128}};
    static const char gaps[] = "/-_.0123456789";
    unsigned found = 0;

    while (*(path += strspn(path, gaps))) {
        const size_t len = strcspn(path, gaps);

        for (size_t i = 0; i < sizeof words / sizeof *words; i++)
            if (strlen(words[i].word) == len && memcmp(words[i].word, path, len) == 0)
                found |= words[i].bit;
        path += len;
    }
    return found;
}

bool place_is_other_environment(const char *a, const char *b)
{
    const size_t shared = place_shared(a, b);
    const unsigned of_a = environments_of(a + shared), of_b = environments_of(b + shared);

    return of_a != 0 && of_b != 0 && of_a != of_b;
}
