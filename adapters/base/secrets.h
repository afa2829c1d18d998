/*
 * adapters/base/secrets.h — what no text may hold: passwords, tokens, keys, and the parts of
 * addresses that are as good as these.
 *
 * An error of a server may quote what it was sent, and an error of ours an address. So whatever is
 * logged, told or recorded is cleaned here first. A secret is found as it is, percent-encoded,
 * escaped as in JSON, and within base64 (`Authorization: Basic ...`).
 */
#ifndef COALMINE_BASE_SECRETS_H
#define COALMINE_BASE_SECRETS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"

struct secrets;

/* Never NULL: without memory for a secret the process ends, as it might be told. */
struct secrets *secrets_new(void);
/* NULL is fine. */
void secrets_free(struct secrets *s);
/*
 * One namespace's view of `all`. It hides the values added to it or to `all` itself, but not those
 * of other namespaces. `all` hides everything, and is returned when the arena is full.
 */
struct secrets *secrets_of_namespace(struct secrets *all, const char *ns, struct arena *arena);

/* Decode a Secret's value from base64, without its trailing line break. NULL when memory is out. */
char *secret_decode(struct arena *arena, const char *in);

/* Values shorter than six bytes are no secrets: taking them out would tear words apart. */
void secrets_add(struct secrets *s, const char *value);
/* A value with its name: of a member of a Secret, a header, a part of a query. What is called a
 * user name or an id is no secret. */
void secrets_add_named(struct secrets *s, const char *name, const char *value);
/* A value that is a secret only when its name, or the look of it, says so. */
void secrets_add_suspect(struct secrets *s, const char *name, const char *value);
/* The password of an address, and what looks like a token in its path and query. */
void secrets_add_url(struct secrets *s, const char *url);
/* The address of a chat's hook: its whole path is a password. */
void secrets_add_chat(struct secrets *s, const char *url);

#define SECRETS_MARK "(secret)"
/* Put SECRETS_MARK wherever `text` holds a known one. */
void secrets_hide(const struct secrets *s, struct strbuf *text);
/*
 * Counts up when those were forgotten that nobody had added again for long; what is still in use
 * is then to be added once more.
 */
uint64_t secrets_sweeps(const struct secrets *s);

#endif
