/*
 * adapters/base/json_scan.h — the grammar of JSON, one token at a time.
 *
 * Objects of the API (json.h) and answers of metric servers (answer_json.h) build their
 * trees from these tokens. The scanner allocates nothing, and its caller knows what is nested
 * where.
 */
#ifndef COALMINE_BASE_JSON_SCAN_H
#define COALMINE_BASE_JSON_SCAN_H

#include <stdbool.h>
#include <stddef.h>

struct json_scanner {
    const char *at, *end;
    bool lax; /* take what Go takes: broken UTF-8, \u0000, and half a surrogate pair as U+FFFD */
    /* After a failure `at` is the culprit, and this is Go's text for the place: "after object key"
     */
    const char *failed;
    const char
        *word; /* if it failed in true, false or null: which, and the letter that is missing */
    char letter;
};

enum json_token_kind {
    TOKEN_NULL,
    TOKEN_FALSE,
    TOKEN_TRUE,
    TOKEN_NUMBER,
    TOKEN_STRING,
    TOKEN_ARRAY,
    TOKEN_OBJECT
};

struct json_token {
    enum json_token_kind kind;
    const char *text; /* a number, or what stands between the quotes of a string */
    size_t len;
    bool plain; /* a string without escapes, or a number without fraction and exponent */
};

/* Scan a scalar value, or the opening bracket of an array or object. */
bool json_scan_value(struct json_scanner *s, struct json_token *ret_token);
/*
 * Move to the next item of an array. Set `first` for the first call after the opening bracket.
 * Returns false at the array's end, or on an error.
 */
bool json_scan_item(struct json_scanner *s, bool first);
/*
 * Move to an object's next member and read its name. Set `first` for the first call after the
 * opening brace. Returns false at the object's end, or on an error.
 */
bool json_scan_member(struct json_scanner *s, bool first, struct json_token *ret_name);
/* Check that only whitespace is left. */
bool json_scan_end(struct json_scanner *s);

/*
 * Decode a string token into `out`, which needs `string->len + 1` bytes. Returns the decoded
 * length, without the final NUL.
 */
size_t json_token_decode(const struct json_token *string, char *out);

#endif
