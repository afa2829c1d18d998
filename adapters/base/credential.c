#include "adapters/base/credential.h"

#include <string.h>

size_t credential_length(const char *text)
{
    size_t len = strlen(text);

    while (len > 0 && (text[len - 1] == '\n' || text[len - 1] == '\r'))
        len--;
    return len;
}

/* Copy `text` without its line break. Returns NULL if it has none, or if the arena is full. */
static char *trimmed_copy(struct arena *arena, const char *text)
{
    const size_t len = credential_length(text);

    return text[len] ? arena_strndup(arena, text, len) : nullptr;
}

const char *credential_text(struct arena *arena, const char *text)
{
    const char *trimmed = text ? trimmed_copy(arena, text) : nullptr;

    return trimmed ? trimmed : text;
}

const char *credential_address(struct arena *arena, const char *address)
{
    char *copy = address && strpbrk(address, "\r\n") ? arena_strdup(arena, address) : nullptr;

    if (copy == nullptr)
        return address;
    for (char *end = copy; *address;) {
        const size_t len = 1 + strcspn(address + 1, "@:/?&");

        memcpy(end, address, len);
        end[len] = '\0';
        end += credential_length(end);
        *end = '\0';
        address += len;
    }
    return copy;
}

char *const *credential_environment(struct arena *arena, char *const *environment)
{
    size_t count = 0;
    char **copy;

    while (environment[count])
        count++;
    copy = arena_alloc(arena, (count + 1) * sizeof *copy);
    for (size_t i = 0; copy && i < count; i++) {
        char *trimmed = trimmed_copy(arena, environment[i]);

        copy[i] = trimmed ? trimmed : environment[i];
    }
    return copy ? copy : environment;
}
