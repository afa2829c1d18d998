/*
 * adapters/metrics/providers/tokens.h — credentials that clouds give for a time, kept until shortly before
 * they expire: so a check asks for its metric alone.
 */
#ifndef COALMINE_METRICS_TOKENS_H
#define COALMINE_METRICS_TOKENS_H

#include <stdbool.h>
#include <stdint.h>

#include "adapters/base/arena.h"

struct cloud_token {
    const char *id, *secret, *token; /* each may be NULL */
    int64_t until_ms;                /* since 1970; 0 = unknown: it is not kept */
};

struct token_store;
struct token_store *tokens_new(void);    /* NULL when memory is out */
void tokens_free(struct token_store *s); /* NULL is fine, here and below: nothing is kept */
/*
 * Copy the cached token `name` into the arena. The name identifies its issuer and its recipient.
 * Returns false if there is no such token, or it expires within a minute.
 */
bool tokens_find(const struct token_store *s, const char *name, int64_t now_ms, struct arena *arena,
                 struct cloud_token *ret_token);
void tokens_put(struct token_store *s, const char *name, const struct cloud_token *token);
/* Remove a token that a server has refused from the cache, even if it has not expired. */
void tokens_drop(struct token_store *s, const char *name);

#endif
