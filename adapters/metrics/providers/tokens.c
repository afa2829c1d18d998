#include "adapters/metrics/providers/tokens.h"

#include <stdlib.h>
#include <string.h>

#define TOKENS_MAX 64u
#define MARGIN_MS 60000 /* a token must last for the whole check */

struct entry {
    struct arena *arena; /* holds all of it; NULL = free */
    const char *name;
    struct cloud_token token;
};

struct token_store {
    struct entry entries[TOKENS_MAX];
};

struct token_store *tokens_new(void)
{
    return calloc(1, sizeof(struct token_store));
}

static void clear(struct entry *e)
{
    arena_free(e->arena);
    memset(e, 0, sizeof *e);
}

void tokens_free(struct token_store *s)
{
    for (size_t i = 0; s && i < TOKENS_MAX; i++)
        clear(&s->entries[i]);
    free(s);
}

static bool is_called(const struct entry *e, const char *name)
{
    return e->arena && strcmp(e->name, name) == 0;
}

static const char *copy_text(struct arena *arena, const char *text)
{
    return text ? arena_strdup(arena, text) : NULL;
}

static void copy(struct arena *arena, const struct cloud_token *from, struct cloud_token *to)
{
    to->id = copy_text(arena, from->id);
    to->secret = copy_text(arena, from->secret);
    to->token = copy_text(arena, from->token);
    to->until_ms = from->until_ms;
}

bool tokens_find(const struct token_store *s, const char *name, int64_t now_ms, struct arena *arena,
                 struct cloud_token *ret_token)
{
    for (size_t i = 0; s && i < TOKENS_MAX; i++) {
        const struct entry *e = &s->entries[i];

        if (is_called(e, name) && e->token.until_ms - MARGIN_MS > now_ms) {
            copy(arena, &e->token, ret_token);
            return true;
        }
    }
    return false;
}

void tokens_drop(struct token_store *s, const char *name)
{
    for (size_t i = 0; s && i < TOKENS_MAX; i++) {
        if (is_called(&s->entries[i], name))
            clear(&s->entries[i]);
    }
}

/* Cache the token in the entry that expires first. Free entries expire at 0, so they go first. */
void tokens_put(struct token_store *s, const char *name, const struct cloud_token *token)
{
    struct entry *place;
    struct arena *arena;

    if (!s || token->until_ms <= 0)
        return;
    tokens_drop(s, name);
    place = &s->entries[0];
    for (size_t i = 1; i < TOKENS_MAX; i++) {
        if (s->entries[i].token.until_ms < place->token.until_ms)
            place = &s->entries[i];
    }
    clear(place);
    arena = arena_new(0);
    if (!arena)
        return;
    copy(arena, token, &place->token);
    place->name = arena_strdup(arena, name);
    place->arena = arena;
    if (arena_failed(arena))
        clear(place);
}
