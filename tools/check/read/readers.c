/* Small readers of nodes and of the embedded files. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "tools/check/embedded.h"
#include "tools/check/internal.h"
#include "adapters/hook/hook.h"
#include "engine/num.h"
#include "tools/check/state.h"

struct keyed {
    const char *key;
    size_t index;
};

static int compare_keyed(const void *a, const void *b)
{
    const struct keyed *x = a, *y = b;
    int order = strcmp(x->key, y->key);

    return order ? order : x->index < y->index ? -1 : 1;
}

const size_t *check_first_alike(struct check *c, const char *const *keys, size_t count)
{
    struct keyed *sorted = arena_alloc(check_scratch(c), (count + 1) * sizeof *sorted);
    size_t *first = arena_alloc(check_scratch(c), (count + 1) * sizeof *first), used = 0;

    if (!keys || !sorted || !first)
        return NULL;
    for (size_t i = 0; i < count; i++) {
        first[i] = i;
        if (*keys[i])
            sorted[used++] = (struct keyed){keys[i], i};
    }
    qsort(sorted, used, sizeof *sorted, compare_keyed);
    for (size_t i = 1; i < used; i++)
        if (strcmp(sorted[i].key, sorted[i - 1].key) == 0)
            first[sorted[i].index] = first[sorted[i - 1].index];
    return first;
}

int64_t check_int(const struct node *n, int64_t otherwise)
{
    if (n && n->kind == NODE_INT)
        return n->u.integer;
    if (n && n->kind == NODE_FLOAT && n->u.number > -1e15 && n->u.number < 1e15)
        return (int64_t)n->u.number;
    return otherwise;
}

bool check_bool(const struct node *n)
{
    return n && n->kind == NODE_BOOL && n->u.boolean;
}

bool check_number(const struct node *n, double *ret_value)
{
    if (n == NULL || (n->kind != NODE_INT && n->kind != NODE_FLOAT))
        return false;
    *ret_value = n->kind == NODE_INT ? (double)n->u.integer : n->u.number;
    return true;
}

bool check_duration(const struct node *n, int64_t *ret_ms)
{
    const char *unit;
    size_t unit_len;
    int64_t ns;

    if (n == NULL || n->kind != NODE_STRING ||
        duration_parse(n->text, n->text_len, &ns, &unit, &unit_len) != DURATION_OK)
        return false;
    *ret_ms = ns / NS_PER_MS;
    return true;
}

const char *check_hook_type(const struct node *hook)
{
    return canary_hook_type(node_text(node_get(hook, "type")));
}

bool check_hook_timeout(const struct hook_spec *h, int64_t *ret_ms)
{
    const char *text = *h->timeout ? h->timeout : HOOK_TIMEOUT_DEFAULT, *unit;
    size_t unit_len;
    int64_t ns;

    if (duration_parse(text, strlen(text), &ns, &unit, &unit_len) != DURATION_OK)
        return false;
    *ret_ms = ns / NS_PER_MS;
    return true;
}

/* Check whether the host or port has a placeholder, such as $PORT, __PORT__, {host} or @HOST@. */
static bool has_placeholder(const char *url)
{
    const char *host = url_after_scheme(url);
    size_t len, ats = 0;

    if (!host)
        return false;
    len = strcspn(host, "/?");
    for (size_t i = 0; i < len; i++) {
        ats += host[i] == '@';
        if (strchr("${<(", host[i]) || starts_with(host + i, "__") || starts_with(host + i, "[["))
            return true;
    }
    return ats > 1;
}

/* Say why the operator's parser refuses a URL, without a part of it that may be a password. */
static const char *unparsed(struct check *c, const char *url, const struct url *u)
{
    return strchr(url, '@') || !u->fault ? "is not a URL"
                                         : check_text(c, "is not a URL: %.80s", u->fault);
}

const char *check_url_problem(struct check *c, const char *url)
{
    const char *unused;
    struct url u;
    int rc;

    if (*url && strcmp(url, c->good_url) == 0)
        return NULL;
    if (strstr(url, "{{") || strstr(url, "${"))
        return NULL; /* another program fills it in first */
    if (strpbrk(url, " \t\r\n")) /* the operator would send a blank in the path as %20 */
        return "contains a blank or control character";
    rc = url_parse(check_scratch(c), url, &u, &unused);
    if (!is_same_text(u.scheme, "http") && !is_same_text(u.scheme, "https"))
        return url_after_scheme(url) ? "is neither http:// nor https://"
                                     : "has no scheme: it must start with http:// or https://";
    if (has_placeholder(url))
        return NULL;
    if (rc != 0)
        return unparsed(c, url, &u);
    if (*u.host == '\0' || *u.host == ':')
        return "has no host";
    if (strlen(url) < sizeof c->good_url)
        memcpy(c->good_url, url, strlen(url) + 1);
    return NULL;
}

struct shown_url check_url_shown(const char *url)
{
    const char *host = url_after_scheme(url), *at = strrchr(url, '@');
    const int kept = host && at && host <= at ? (int)(host - url) : 0;
    struct shown_url shown;

    (void)snprintf(shown.text, sizeof shown.text, "%.*s%s%s", kept, url, at ? "(secret)" : "",
                   at ? at : url);
    return shown;
}

const struct embedded_file *embedded_find(const struct embedded_file *files, const char *name)
{
    for (; files->name; files++)
        if (strcmp(files->name, name) == 0)
            return files;
    return NULL;
}

const char *check_page(const char *id)
{
    const struct embedded_file *page = embedded_find(embedded_pages, id);

    return page ? (const char *)page->bytes : NULL;
}
