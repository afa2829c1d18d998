#include "testbed/simkube/protobuf.h"

#include <openssl/evp.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/time.h"
/*
 * One message a line, with its fields as NAME:NUMBER:TYPE. Types: s text, y bytes, i integer,
 * b flag, q quantity, x integer or text, t time, u time with microseconds, - ignored, or a message.
 * [T] is a list and {T} a map. *T is kept even if it is empty. The fields of ^T are inlined.
 */
#include "testbed/simkube/protobuf_messages.h"

#define DEPTH_MAX 24
#define SECONDS_MAX UINT64_C(253402300799) /* the end of the year 9999 */

/* ---- bytes ---- */

struct bytes {
    const unsigned char *at, *end;
};

/* One field of a message: its value is a number or bytes. */
struct field {
    uint64_t number, value;
    struct bytes bytes;
    bool has_bytes;
};

static bool read_varint(struct bytes *b, uint64_t *ret)
{
    *ret = 0;
    for (int shift = 0; shift < 64 && b->at < b->end; shift += 7) {
        unsigned char c = *b->at++;

        *ret |= (uint64_t)(c & 0x7f) << shift;
        if (!(c & 0x80))
            return true;
    }
    return false;
}

/* Kubernetes has numbers and bytes, and no fixed-width fields. */
static bool read_field(struct bytes *b, struct field *ret)
{
    uint64_t tag, len;

    if (!read_varint(b, &tag))
        return false;
    ret->number = tag >> 3;
    ret->has_bytes = (tag & 7) == 2;
    if ((tag & 7) == 0)
        return read_varint(b, &ret->value);
    if (!ret->has_bytes || !read_varint(b, &len) || len > (uint64_t)(b->end - b->at))
        return false;
    ret->bytes = (struct bytes){b->at, b->at + len};
    b->at += len;
    return true;
}

static cJSON *text_of(struct bytes b)
{
    size_t len = (size_t)(b.end - b.at);
    char *text = memchr(b.at, '\0', len) ? NULL : strndup((const char *)b.at, len);
    cJSON *v = text ? cJSON_CreateString(text) : NULL;

    free(text);
    return v;
}

static cJSON *base64_of(struct bytes b)
{
    int len = (int)(b.end - b.at);
    char *text = malloc(((size_t)len + 2) / 3 * 4 + 1);
    cJSON *v;

    if (text == NULL)
        return NULL;
    EVP_EncodeBlock((unsigned char *)text, b.at, len);
    v = cJSON_CreateString(text);
    free(text);
    return v;
}

/* ---- values ---- */

/* The first field of a message by its number; no bytes where there is none. */
static struct bytes part_of(struct bytes message, uint64_t number)
{
    struct field f;

    while (message.at < message.end && read_field(&message, &f)) {
        if (f.number == number && f.has_bytes)
            return f.bytes;
    }
    return (struct bytes){message.end, message.end};
}

static uint64_t number_of(struct bytes message, uint64_t number)
{
    struct field f;

    while (message.at < message.end && read_field(&message, &f)) {
        if (f.number == number && !f.has_bytes)
            return f.value;
    }
    return 0;
}

static cJSON *number_or_text(struct bytes b)
{
    struct bytes text = part_of(b, 3);

    return text.at < text.end ? text_of(text) : json_new_int((int32_t)number_of(b, 2));
}

static cJSON *time_of(struct bytes b, const char *(*format)(char *out, int64_t wall_ms))
{
    uint64_t seconds = number_of(b, 1), ms = number_of(b, 2) / 1000000;
    char text[KUBE_TIME_MAX] = "";

    if (seconds > SECONDS_MAX || ms > 999)
        return NULL;
    if (b.at < b.end)
        format(text, (int64_t)(seconds * 1000 + ms));
    return cJSON_CreateString(text);
}

/* Where nothing stands, Go writes the empty value all the same. */
static bool says_nothing(const cJSON *v)
{
    return (cJSON_IsString(v) && *v->valuestring == '\0') || (cJSON_IsObject(v) && !v->child) ||
           cJSON_IsFalse(v);
}

static const char *line_of(const char *name, size_t len)
{
    for (size_t i = 0; messages[i]; i++) {
        if (strncmp(messages[i], name, len) == 0 && messages[i][len] == ' ')
            return messages[i] + len + 1;
    }
    return NULL;
}

static bool read_message(const char *line, struct bytes b, int depth, cJSON *out);

static cJSON *message_of(const char *type, size_t len, struct bytes b, int depth)
{
    const char *line = line_of(type, len);
    cJSON *v = line && depth < DEPTH_MAX ? cJSON_CreateObject() : NULL;

    if (v && !read_message(line, b, depth + 1, v)) {
        json_free(v);
        return NULL;
    }
    return v;
}

/* NULL when it is none of this type. */
static cJSON *value_of(const char *type, size_t len, const struct field *f, int depth)
{
    bool is_number = len == 1 && strchr("ib", *type);

    if (is_number == f->has_bytes)
        return NULL;
    if (is_number)
        return *type == 'b' ? cJSON_CreateBool(f->value != 0) : json_new_int((int64_t)f->value);
    switch (len == 1 ? *type : '\0') {
    case 's':
        return text_of(f->bytes);
    case 'y':
        return base64_of(f->bytes);
    case 'q':
        return text_of(part_of(f->bytes, 1));
    case 'x':
        return number_or_text(f->bytes);
    case 't':
        return time_of(f->bytes, kube_time_format);
    case 'u':
        return time_of(f->bytes, kube_micro_time_format);
    default:
        return message_of(type, len, f->bytes, depth);
    }
}

static bool add_entry(cJSON *map, struct bytes entry, const char *type, size_t len, int depth)
{
    struct field f = {.bytes = part_of(entry, 2), .has_bytes = true};
    cJSON *key = text_of(part_of(entry, 1)), *value = key ? value_of(type, len, &f, depth) : NULL;
    bool ok = value && json_set(map, key->valuestring, value) == 0;

    json_free(key);
    return ok;
}

/* Put a field into its place; `type` reaches to the next space. */
static bool add_field(const char *name, size_t name_len, const char *type, const struct field *f,
                      int depth, cJSON *out)
{
    size_t len = strcspn(type, " ");
    bool is_list = *type == '[', keeps_empty = *type == '*';
    char key[64] = "";
    cJSON *v;

    if (*type == '-')
        return true;
    if (*type == '^') {
        const char *line = line_of(type + 1, len - 1);

        return line && f->has_bytes && depth < DEPTH_MAX &&
               read_message(line, f->bytes, depth + 1, out);
    }
    memcpy(key, name, name_len < sizeof(key) ? name_len : sizeof(key) - 1);
    if (*type == '{')
        return f->has_bytes &&
               add_entry(json_child_object(out, key), f->bytes, type + 1, len - 2, depth);
    v = is_list ? value_of(type + 1, len - 2, f, depth)
                : value_of(type + keeps_empty, len - keeps_empty, f, depth);
    if (v == NULL)
        return false;
    if (is_list) {
        if (!json_get(out, key))
            json_set(out, key, cJSON_CreateArray());
        return cJSON_AddItemToArray(json_get(out, key), v);
    }
    if (!keeps_empty && (says_nothing(v) || (*type == 'i' && f->value == 0))) {
        json_free(v);
        return true;
    }
    return json_set(out, key, v) == 0;
}

static bool read_message(const char *line, struct bytes b, int depth, cJSON *out)
{
    struct field f;

    while (b.at < b.end) {
        const char *at = line;
        bool found = false;

        if (!read_field(&b, &f))
            return false;
        while (*at && !found) {
            const char *number = strchr(at, ':') + 1;
            char *type;

            found = strtoull(number, &type, 10) == f.number;
            if (found && !add_field(at, (size_t)(number - 1 - at), type + 1, &f, depth, out))
                return false;
            at = type + strcspn(type, " ");
            at += *at == ' ';
        }
        if (!found && (f.has_bytes ? f.bytes.at < f.bytes.end : f.value != 0))
            return false; /* the message has a field that the table does not know */
    }
    return true;
}

/* ---- the envelope ---- */

cJSON *sk_protobuf_read(const char *body, size_t len)
{
    static const char magic[4] = {'k', '8', 's', '\0'};
    const char *kind;
    struct bytes all, raw;
    cJSON *object;

    if (len < sizeof(magic) || memcmp(body, magic, sizeof(magic)) != 0)
        return NULL;
    all.at = (const unsigned char *)body + sizeof(magic);
    all.end = (const unsigned char *)body + len;
    raw = part_of(all, 2);
    if (raw.at == all.end)
        return NULL; /* cut off */
    object = message_of("TypeMeta", strlen("TypeMeta"), part_of(all, 1), 0);
    kind = json_str_or(object, "kind", "");
    if (line_of(kind, strlen(kind)) == NULL ||
        !read_message(line_of(kind, strlen(kind)), raw, 0, object)) {
        json_free(object);
        return NULL;
    }
    return object;
}

cJSON *sk_body_read(const struct simkube_request *req)
{
    const char *body = req->body ? req->body : "";

    if (req->content_type && strcmp(req->content_type, SK_PROTOBUF) == 0)
        return sk_protobuf_read(body, req->body_len);
    return json_parse(body, req->body_len, NULL);
}
