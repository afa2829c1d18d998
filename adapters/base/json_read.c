/* Text to tree, in one pass. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_node.h"
#include "adapters/base/json_scan.h"
#include "engine/num.h"

#define DIGITS_EXACT 15u     /* any integer of so many digits is exact in a double */
#define NUMBER_BYTES_MAX 60u /* longer literals are kept as they are */

static char *decoded(const struct json_token *t)
{
    char *text = malloc(t->len + 1);

    if (text)
        json_token_decode(t, text);
    return text;
}

/* A string, or a number that is kept as it is written. */
static cJSON *text_node(const struct json_token *t, int type)
{
    cJSON *v = json_node_with_room(type, t->len);

    if (v)
        json_token_decode(t, v->valuestring);
    return v;
}

static double small_integer(const char *s, size_t len)
{
    bool negative = *s == '-';
    int64_t value = 0;

    for (size_t i = negative; i < len; i++)
        value = value * 10 + (s[i] - '0');
    return negative ? -(double)value : (double)value;
}

static cJSON *number_node(struct json_scanner *s, const struct json_token *t)
{
    double value;
    cJSON *v;

    if (t->plain ? t->len - (t->text[0] == '-') > DIGITS_EXACT : t->len > NUMBER_BYTES_MAX)
        return text_node(t, cJSON_Raw);
    if (t->plain) {
        value = small_integer(t->text, t->len);
    } else if (!num_parse(t->text, t->len, &value) || !num_is_finite(value)) {
        s->at = t->text;
        return NULL;
    }
    v = json_node_new(cJSON_Number);
    if (v) {
        v->valuedouble = value;
        v->valueint = value >= INT32_MAX ? INT32_MAX : value <= INT32_MIN ? INT32_MIN : (int)value;
    }
    return v;
}

static bool give_name(cJSON *v, const struct json_token *name)
{
    char *text;
    bool named;

    if (name->plain)
        return json_node_name(v, name->text, name->len);
    text = decoded(name);
    named = text && json_node_name(v, text, strlen(text));
    free(text);
    return named;
}

static cJSON *read_value(struct json_scanner *s, unsigned depth);

static cJSON *read_nested(struct json_scanner *s, bool object, unsigned depth)
{
    cJSON *v = json_node_new(object ? cJSON_Object : cJSON_Array), *last = NULL;
    struct json_token name = {0};

    while (v && (object ? json_scan_member(s, !last, &name) : json_scan_item(s, !last))) {
        cJSON *item = read_value(s, depth);

        if (!item)
            goto fail;
        json_node_append(v, last, item);
        last = item;
        if (object && !give_name(item, &name))
            goto fail;
    }
    if (!s->failed)
        return v;
fail:
    json_free(v);
    return NULL;
}

static cJSON *read_value(struct json_scanner *s, unsigned depth)
{
    struct json_token t;

    if (!json_scan_value(s, &t))
        return NULL;
    switch (t.kind) {
    case TOKEN_NULL:
        return json_node_new(cJSON_NULL);
    case TOKEN_FALSE:
        return json_node_new(cJSON_False);
    case TOKEN_TRUE:
        return json_node_new(cJSON_True);
    case TOKEN_NUMBER:
        return number_node(s, &t);
    case TOKEN_STRING:
        return text_node(&t, cJSON_String);
    case TOKEN_ARRAY:
    case TOKEN_OBJECT:
        break;
    }
    if (depth < JSON_DEPTH_MAX)
        return read_nested(s, t.kind == TOKEN_OBJECT, depth + 1);
    s->at--;
    return NULL;
}

cJSON *json_parse(const char *text, size_t len, size_t *reterr_offset)
{
    struct json_scanner s = {.at = text, .end = len > 0 ? text + len : text};
    cJSON *v = len <= JSON_BYTES_MAX ? read_value(&s, 0) : NULL;

    if (v && json_scan_end(&s))
        return v;
    json_free(v);
    if (reterr_offset)
        *reterr_offset = len <= JSON_BYTES_MAX ? (size_t)(s.at - text) : JSON_BYTES_MAX;
    return NULL;
}
