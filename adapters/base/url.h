/*
 * adapters/base/url.h — addresses that users write, read and printed as Go's net/url does.
 *
 * Metric servers, webhooks and chat rooms are given as URLs; which are refused, and with which
 * words, is seen by users in events. Everything lives in the arena.
 */
#ifndef COALMINE_BASE_URL_H
#define COALMINE_BASE_URL_H

#include <stdbool.h>
#include <stddef.h>

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"

struct url {
    const char *scheme;   /* lower case, "" = none */
    const char *opaque;   /* "foo:bar": what follows the colon, or NULL */
    const char *user;     /* "name:password" as written, or NULL */
    const char *host;     /* with the port, "" = none */
    const char *path;     /* escaped, as it is sent */
    const char *query;    /* as written, without the question mark, or NULL */
    const char *fragment; /* or NULL */
    const char *fault;    /* after -EINVAL: the reason alone, without the URL */
};

/*
 * Return what follows the first "://" of a text, or NULL. It serves texts that url_parse() would
 * refuse, such as commands and addresses with placeholders.
 */
const char *url_after_scheme(const char *text);

/* What its author may have meant as the credentials of an address. */
struct url_credentials {
    const char *user;   /* where they begin */
    const char *secret; /* after the user's colon; without one, the user may be a token */
    const char *at;     /* the @ that ends them; NULL = the address has none */
};
/*
 * Find the credentials in the `len` bytes of an address, which may be malformed or lack its scheme.
 * A password may hold an unescaped /, ? or #, so they may reach beyond what a parser calls the host.
 */
[[nodiscard]] struct url_credentials url_find_credentials(const char *url, size_t len);
/* Return an address for a message, with xxxxx for the secret of url_find_credentials(). */
[[nodiscard]] const char *url_redact(struct arena *arena, const char *url);

/*
 * Returns 0, or -EINVAL with *reterr: `parse "%zz": invalid URL escape "%zz"`; -ENOMEM. The error
 * quotes no part of a password.
 */
int url_parse(struct arena *arena, const char *text, struct url *ret_url, const char **reterr);
/* The URL as Go prints it; with `redact`, a password shows as xxxxx. */
const char *url_string(struct arena *arena, const struct url *u, bool redact);
/* `base` and `more` (escaped) joined by one slash, dots and doubled slashes resolved, as
 * path.Join. */
const char *url_join_path(struct arena *arena, const char *base, const char *more);
/* The path as a server decodes it; "/" for an empty one. NULL when memory is out. */
const char *url_decoded_path(struct arena *arena, const struct url *u);
/* `s` as a part of a query: blank is +, the rest percent-encoded. */
void url_add_query_escaped(struct strbuf *b, const char *s, size_t len);

/* A query as pairs. Bad escapes and `;` lose their pair, as in Go. */
struct url_query {
    struct url_pair {
        const char *key, *value;
    } * items;
    size_t count, cap;
};
void url_query_parse(struct arena *arena, const char *query, struct url_query *ret_query);
void url_query_add(struct arena *arena, struct url_query *q, const char *key, const char *value);
/* One value for a key, in place of all it had. */
void url_query_set(struct arena *arena, struct url_query *q, const char *key, const char *value);
/* Sorted by key, the values of a key in their order. */
const char *url_query_encode(struct arena *arena, struct url_query *q);

/*
 * Why Go's HTTP client would not even try this URL: `Get "foo:bar": unsupported protocol scheme
 * "foo"`. NULL when it would.
 */
const char *url_unusable(struct arena *arena, const char *method, const char *text);

#endif
