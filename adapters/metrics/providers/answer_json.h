/*
 * adapters/metrics/providers/answer_json.h — a metric server's JSON, read as Go's encoding/json reads it.
 *
 * What is wrong with an answer reaches people through events, in Go's words ("invalid character 'x'
 * looking for beginning of value", "json: cannot unmarshal string into Go struct field …"). So
 * answers get a tree of their own from the common scanner: numbers stay text, member names match
 * without case, the last of equal names wins, and struct go_type says what Go would have taken.
 */
#ifndef COALMINE_METRICS_ANSWER_JSON_H
#define COALMINE_METRICS_ANSWER_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"

enum answer_kind { JSON_NULL, JSON_BOOL, JSON_NUMBER, JSON_STRING, JSON_ARRAY, JSON_OBJECT };

struct answer_json {
    enum answer_kind kind;
    bool truth;
    const char *text; /* number as written, or the string meant; NUL-terminated */
    size_t len;
    const char *key; /* in an object */
    size_t count;
    struct answer_json *first, *last, *next, *parent;
};

/* A Go type that an answer is decoded into. Tables of these are static. */
enum go_kind { GO_ANY, GO_STRING, GO_FLOAT, GO_INT, GO_SLICE, GO_STRUCT, GO_CUSTOM };
struct go_type {
    enum go_kind kind;
    const char *printed;        /* as reflect prints it */
    const char *name;           /* struct: its own name, "" for a nameless one */
    const struct go_type *elem; /* slice */
    const struct go_field {
        const char *name;
        const struct go_type *type;
    } * fields; /* struct; ends with a NULL name */
    /* custom: gets a value that fits `elem`, and returns its error or NULL */
    const char *(*custom)(struct arena *arena, const struct answer_json *v);
};

/* NULL on failure with *reterr in Go's words. */
struct answer_json *answer_json_parse(struct arena *arena, const char *text, size_t len,
                                      const char **reterr);
/* Returns NULL when `v` fits, else Go's error. */
const char *answer_json_check(struct arena *arena, const struct answer_json *v,
                              const struct go_type *type);
/* Both of the above. */
struct answer_json *answer_json_read(struct arena *arena, const char *text, size_t len,
                                     const struct go_type *type, const char **reterr);
/* A member, by name without case; the last of several. NULL when absent or null, or `v` is no
 * object. */
const struct answer_json *answer_json_get(const struct answer_json *v, const char *name);
/* The n-th element, or NULL. `v` may be NULL. */
const struct answer_json *answer_json_at(const struct answer_json *v, size_t n);
size_t answer_json_count(const struct answer_json *v);
/* A text; NULL for all else. */
const char *answer_json_text(const struct answer_json *v);
/* "pod=web-1", of the first of some labels; NULL where there is none. */
const char *answer_json_label(const struct answer_json *labels, struct arena *arena);
/* A number, or one that is written as a text. */
bool answer_json_number(const struct answer_json *v, double *ret_value);
/* A time, or a length of time, given as a number of such units; 0 for all else. */
int64_t answer_json_ms(const struct answer_json *v, int64_t unit_ms);
/* As fmt.Sprintf("%v") prints what an interface{} got. */
void answer_json_print(const struct answer_json *v, struct strbuf *out);

#endif
