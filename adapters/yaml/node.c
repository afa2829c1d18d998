#include "adapters/yaml/node.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/json_node.h"
#include "engine/num.h"
#include "engine/text.h"

const struct member *node_find(const struct node *map, const char *name, size_t len)
{
    if (!map || map->kind != NODE_MAP || map->u.map.count == 0)
        return NULL;
    for (const struct member *m = map->u.map.members, *end = m + map->u.map.count; m < end; m++)
        if (m->key_len == len && m->key[0] == name[0] && memcmp(m->key, name, len) == 0)
            return m;
    return NULL;
}

struct node node_of_key(const struct member *m)
{
    return (struct node){.kind = NODE_STRING,
                         .line = m->line,
                         .col = m->col,
                         .text = m->key,
                         .text_len = m->key_len};
}

struct node *node_at(const struct node *map, ...)
{
    struct node *found = NULL;
    const char *name;
    va_list names;

    va_start(names, map);
    while ((name = va_arg(names, const char *)) != NULL) {
        found = node_get(map, name);
        map = found;
    }
    va_end(names);
    return found;
}

const char *node_str(const struct node *n)
{
    return n && n->kind == NODE_STRING ? n->text : NULL;
}

const char *node_text(const struct node *n)
{
    const char *text = node_str(n);

    return text ? text : "";
}

bool node_is(const struct node *n, const char *text)
{
    return n && n->kind == NODE_STRING && strcmp(n->text, text) == 0;
}

const char *node_kind_name(enum node_kind kind)
{
    switch (kind) {
    case NODE_NULL:
        return "null";
    case NODE_BOOL:
        return "a boolean";
    case NODE_INT:
        return "an integer";
    case NODE_FLOAT:
        return "a number";
    case NODE_STRING:
        return "a string";
    case NODE_LIST:
        return "a list";
    case NODE_MAP:
        return "a map";
    }
    return "a value";
}

/* A decimal integer between int64 and uint64, which Kubernetes keeps digit by digit. */
static bool is_wide_integer(const char *s)
{
    static const char max[] = "18446744073709551615";
    size_t len = strspn(s, "0123456789");

    return s[0] != '0' && s[len] == '\0' &&
           (len == sizeof max - 2 || (len == sizeof max - 1 && strcmp(s, max) <= 0));
}

static cJSON *list_to_json(const struct node *n)
{
    cJSON *list = json_node_new(cJSON_Array), *last = NULL;

    for (size_t i = 0; list && i < n->u.list.count; i++) {
        cJSON *item = node_to_json(n->u.list.items[i]);

        if (!item) {
            json_free(list);
            return NULL;
        }
        json_node_append(list, last, item);
        last = item;
    }
    return list;
}

static cJSON *map_to_json(const struct node *n)
{
    cJSON *obj = json_node_new(cJSON_Object), *last = NULL;

    for (size_t i = 0; obj && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];
        cJSON *value = node_to_json(m->value);

        /* names differ within a map, so there is nothing to look up */
        if (!value || !json_node_name(value, m->key, strlen(m->key))) {
            json_free(value);
            json_free(obj);
            return NULL;
        }
        json_node_append(obj, last, value);
        last = value;
    }
    return obj;
}

cJSON *node_to_json(const struct node *n)
{
    switch (n->kind) {
    case NODE_NULL:
        return cJSON_CreateNull();
    case NODE_BOOL:
        return cJSON_CreateBool(n->u.boolean);
    case NODE_INT:
        return json_new_int(n->u.integer);
    case NODE_FLOAT:
        return is_wide_integer(n->text) ? cJSON_CreateRaw(n->text)
                                        : cJSON_CreateNumber(n->u.number);
    case NODE_STRING:
        return json_node_text(n->text, strlen(n->text));
    case NODE_LIST:
        return list_to_json(n);
    case NODE_MAP:
        return map_to_json(n);
    }
    return NULL;
}

bool node_has_same_spec(const struct node *a, const struct node *b)
{
    cJSON *x = node_to_json(a), *y = node_to_json(b);
    const bool is_same = json_equal(json_get(x, "spec"), json_get(y, "spec"));

    json_free(x);
    json_free(y);
    return is_same;
}

/* Where a tree is built, and where its texts and names are. */
struct room {
    struct arena *nodes, *texts;
};

static struct node *read_json(const struct room *room, const cJSON *v);

/* `text` itself if there is no arena for texts. */
static const char *keep_text(struct arena *texts, const char *text, size_t len)
{
    return texts ? arena_strndup(texts, text, len) : text;
}

static bool set_text(struct arena *texts, struct node *n, const char *text)
{
    n->text_len = strlen(text);
    n->text = keep_text(texts, text, n->text_len);
    return n->text != NULL;
}

static bool set_number(const struct room *room, struct node *n, const cJSON *v)
{
    char digits[40];
    struct text t;
    /* from 2^53 on a double does not say which integer was meant */
    bool whole = json_as_int(v, &n->u.integer) &&
                 (cJSON_IsRaw(v) || (v->valuedouble > -0x1p53 && v->valuedouble < 0x1p53));

    n->kind = whole ? NODE_INT : NODE_FLOAT;
    if (!whole)
        n->u.number = v->valuedouble;
    if (cJSON_IsRaw(v)) {
        if (!whole)
            num_parse(v->valuestring, strlen(v->valuestring), &n->u.number);
        return set_text(room->texts, n, v->valuestring);
    }
    text_init(&t, digits, sizeof digits);
    if (whole)
        text_add_int(&t, n->u.integer);
    else
        text_add_float(&t, n->u.number);
    return set_text(room->texts ? room->texts : room->nodes, n, digits);
}

static bool set_list(const struct room *room, struct node *n, const cJSON *v)
{
    size_t count = (size_t)cJSON_GetArraySize(v), i = 0;

    n->kind = NODE_LIST;
    n->u.list.items = arena_alloc(room->nodes, count * sizeof *n->u.list.items);
    if (!n->u.list.items)
        return false;
    n->u.list.count = count;
    for (const cJSON *item = v->child; item; item = item->next, i++) {
        n->u.list.items[i] = read_json(room, item);
        if (!n->u.list.items[i])
            return false;
    }
    return true;
}

static bool set_map(const struct room *room, struct node *n, const cJSON *v)
{
    size_t count = (size_t)cJSON_GetArraySize(v);
    struct member *m = arena_alloc(room->nodes, count * sizeof *m);

    n->kind = NODE_MAP;
    n->u.map.members = m;
    n->u.map.count = count;
    for (const cJSON *item = v->child; m && item; item = item->next, m++) {
        m->key_len = strlen(item->string);
        m->key = item->type & cJSON_StringIsConst /* one of json_node.c's static names */
                     ? item->string
                     : keep_text(room->texts, item->string, m->key_len);
        m->value = read_json(room, item);
        if (!m->key || !m->value)
            return false;
    }
    return n->u.map.members != NULL;
}

static struct node *read_json(const struct room *room, const cJSON *v)
{
    struct node *n = arena_alloc(room->nodes, sizeof *n);
    bool good = n != NULL;

    if (!good)
        return NULL;
    n->text = "";
    if (cJSON_IsObject(v)) {
        good = set_map(room, n, v);
    } else if (cJSON_IsArray(v)) {
        good = set_list(room, n, v);
    } else if (cJSON_IsString(v)) {
        n->kind = NODE_STRING;
        n->quoted = true;
        good = set_text(room->texts, n, v->valuestring);
    } else if (cJSON_IsNumber(v) || cJSON_IsRaw(v)) {
        good = set_number(room, n, v);
    } else if (cJSON_IsBool(v)) {
        n->kind = NODE_BOOL;
        n->u.boolean = cJSON_IsTrue(v);
        n->text = n->u.boolean ? "true" : "false";
        n->text_len = strlen(n->text);
    } else {
        n->kind = NODE_NULL;
        n->text = "null";
        n->text_len = 4;
    }
    return good ? n : NULL;
}

struct node *node_from_json(struct arena *nodes, struct arena *texts, const cJSON *v)
{
    return read_json(&(struct room){nodes, texts}, v);
}

/* ---- files ---- */

/* Read up to `len` bytes; how many there were, or -errno. */
static ssize_t read_some(int fd, char *bytes, size_t len)
{
    size_t done = 0;

    while (done < len) {
        ssize_t got = read(fd, bytes + done, len - done);

        if (got == 0)
            break;
        if (got < 0 && errno != EINTR)
            return -errno;
        done += got > 0 ? (size_t)got : 0;
    }
    return (ssize_t)done;
}

/* A file of known size goes into the arena at once: no second copy of a long stream. */
static int read_sized(struct arena *arena, int fd, size_t size, const char **ret_bytes,
                      size_t *ret_len)
{
    char *bytes = arena_take(arena, size + 1);
    ssize_t got = bytes ? read_some(fd, bytes, size) : -ENOMEM;

    if (got < 0)
        return (int)got;
    bytes[got] = '\0';
    *ret_bytes = bytes;
    *ret_len = (size_t)got;
    return 0;
}

/* A pipe or terminal: until it ends. */
static int read_stream(struct arena *arena, int fd, size_t bytes_max, const char **ret_bytes,
                       size_t *ret_len)
{
    size_t cap = 64u * 1024u, len = 0;
    char *bytes = malloc(cap), *more;
    int err = -ENOMEM;

    while (bytes) {
        ssize_t got = read_some(fd, bytes + len, cap - len);

        err = got < 0 ? (int)got : 0;
        len += got > 0 ? (size_t)got : 0;
        if (len > bytes_max)
            err = -EFBIG;
        if (err || len < cap)
            break;
        more = realloc(bytes, cap *= 2);
        if (!more) {
            err = -ENOMEM;
            break;
        }
        bytes = more;
    }
    if (!err) {
        *ret_bytes = arena_strndup(arena, bytes, len);
        *ret_len = len;
        err = *ret_bytes ? 0 : -ENOMEM;
    }
    free(bytes);
    return err;
}

int file_read(struct arena *arena, const char *path, size_t bytes_max, const char **ret_bytes,
              size_t *ret_len)
{
    bool is_stdin = strcmp(path, "-") == 0;
    int fd = is_stdin ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC), err;
    struct stat st = {0};

    if (fd < 0)
        return -errno;
    if (bytes_max == 0)
        bytes_max = NODE_BYTES_MAX;
    /* a size of nothing may be a file of /proc, which has no size until it is read */
    if (is_stdin || fstat(fd, &st) != 0 || !S_ISREG(st.st_mode) || st.st_size <= 0)
        err = read_stream(arena, fd, bytes_max, ret_bytes, ret_len);
    else if ((size_t)st.st_size > bytes_max)
        err = -EFBIG;
    else
        err = read_sized(arena, fd, (size_t)st.st_size, ret_bytes, ret_len);
    if (!is_stdin)
        close(fd);
    return err;
}

const char *file_problem(int code)
{
    static_assert(NODE_BYTES_MAX == 128u << 20, "the text below names the limit");
    return code == -EFBIG ? "larger than 128 MiB" : strerror(-code);
}
