/* Reads whom a kubeconfig's user impersonates. No field is dropped, because each may limit them. */
#include "adapters/kube/impersonation.h"

#include <string.h>

#include "adapters/base/strbuf.h"
#include "adapters/yaml/node.h"

struct reading {
    struct impersonation *as;
    const char *error; /* the first one */
    const struct node *error_at;
};

static void refuse(struct reading *r, const struct node *at, const char *error)
{
    if (r->error != NULL)
        return;
    r->error = error;
    r->error_at = at;
}

/* Is the node of this kind? If it is of another kind, and not absent or null, record `error`. */
static bool has_kind(struct reading *r, const struct node *n, enum node_kind kind,
                     const char *error)
{
    if (n != NULL && n->kind != NODE_NULL && n->kind != kind)
        refuse(r, n, error);
    return n != NULL && n->kind == kind;
}

static void add_header(struct reading *r, const char *name, const struct node *value)
{
    if (!has_kind(r, value, NODE_STRING, "expected a string") || value->text_len == 0)
        return;
    if (strcspn(value->text, "\r\n") < value->text_len || !value->text[strspn(value->text, " \t")])
        refuse(r, value, "expected a name on one line");
    else if (r->as->count == IMPERSONATION_HEADERS_MAX)
        refuse(r, value, "as, as-uid, as-groups and as-user-extra may have 60 values in all");
    else
        r->as->headers[r->as->count++] = (struct http_header){name, value->text};
}

static void add_headers(struct reading *r, const char *name, const struct node *list)
{
    if (!has_kind(r, list, NODE_LIST, "expected a list of strings"))
        return;
    for (size_t i = 0; i < node_length(list); i++)
        add_header(r, name, node_item(list, i));
}

/*
 * Build the header name Impersonate-Extra-KEY. The key is percent-encoded, because a header's name
 * cannot have a slash.
 */
static const char *extra_header_name(struct arena *arena, const char *key)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    struct strbuf encoded = STRBUF_INIT;
    const char *name;

    for (; *key; key++) {
        if (strchr(plain, *key))
            strbuf_addc(&encoded, *key);
        else
            strbuf_addf(&encoded, "%%%02X", (unsigned char)*key);
    }
    name = arena_printf(arena, "Impersonate-Extra-%s", strbuf_str(&encoded));
    strbuf_release(&encoded);
    return name;
}

static void add_extras(struct reading *r, struct arena *arena, const struct node *extras)
{
    if (!has_kind(r, extras, NODE_MAP, "expected a mapping of lists"))
        return;
    for (size_t i = 0; i < node_member_count(extras); i++) {
        const struct member *m = &extras->u.map.members[i];

        add_headers(r, extra_header_name(arena, m->key), m->value);
    }
}

const char *impersonation_read(struct impersonation *as, struct arena *arena,
                               const struct node *user, const struct node **reterr_at)
{
    struct reading r = {.as = as};
    bool has_user;

    as->count = 0;
    add_header(&r, "Impersonate-User", node_get(user, "as"));
    has_user = as->count > 0;
    add_header(&r, "Impersonate-Uid", node_get(user, "as-uid"));
    add_headers(&r, "Impersonate-Group", node_get(user, "as-groups"));
    add_extras(&r, arena, node_get(user, "as-user-extra"));
    if (as->count > 0 && !has_user)
        refuse(&r, user, "as-uid, as-groups and as-user-extra need a user in `as`");
    if (r.error != NULL)
        *reterr_at = r.error_at;
    return r.error;
}
