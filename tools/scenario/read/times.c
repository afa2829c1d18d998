/* Times of a scenario at which nothing can happen: after the run's end, or in spans without length.
 */
#include <string.h>

#include "tools/scenario/read/draft.h"
#include "engine/num.h"

struct times {
    struct loader *l;
    ms_t end_ms; /* MS_NEVER: the file does not say */
    const char *end;
};

static bool time_of(const char *text, ms_t *ret_ms)
{
    int64_t ns;

    if (!text || duration_parse(text, strlen(text), &ns, NULL, NULL) != DURATION_OK)
        return false; /* whoever reads the field reports the mistake */
    *ret_ms = ns / 1000000;
    return true;
}

static void too_late(struct times *t, const struct node *at, const char *text)
{
    ms_t ms;

    if (time_of(text, &ms) && ms > t->end_ms)
        field_warning(&t->l->r, at, "let the run last longer, or take this out",
                      "the run ends at %s: what is written for %s never happens", t->end, text);
}

/* Warn about a span that does not end after it begins, such as `from: 5m, to: 2m`. */
static void check_span(struct times *t, const struct node *map)
{
    const struct node *from = node_get(map, "from"), *to = node_get(map, "to");
    ms_t start = 0, end;

    if (!to || !time_of(node_str(to), &end) || (from && !time_of(node_str(from), &start)))
        return;
    if (start == end)
        field_warning(&t->l->r, to, "write a later time for `to`", "the time begins and ends at %s",
                      node_str(to));
    else if (start > end)
        field_warning(&t->l->r, to, "exchange them?", "the time ends at %s, before it begins",
                      node_str(to));
}

/* Warn about times after the end of the run, in `at: 5m` or `at: {0s: closed, 5m: open}`. */
static void check_at(struct times *t, const struct node *at)
{
    for (size_t i = 0; at->kind == NODE_MAP && i < at->u.map.count; i++) {
        const struct member *m = &at->u.map.members[i];
        const struct node key = {.line = m->line, .col = m->col};

        too_late(t, &key, m->key);
    }
    too_late(t, at, node_str(at));
}

static void check_node(struct times *t, const struct node *n)
{
    if (n->kind == NODE_MAP)
        check_span(t, n);
    for (size_t i = 0; n->kind == NODE_LIST && i < n->u.list.count; i++)
        check_node(t, n->u.list.items[i]);
    for (size_t i = 0; n->kind == NODE_MAP && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];

        if (strcmp(m->key, "at") == 0 || strcmp(m->key, "from") == 0)
            check_at(t, m->value);
        else if (strcmp(m->key, "edit") != 0) /* fields of a Canary */
            check_node(t, m->value);
    }
}

void check_times(struct loader *l)
{
    static const char *const parts[] = {"timeline", "metrics",  "model",  "hooks",
                                        "faults",   "canaries", "expect", "runs"};
    const char *until = node_str(node_get(l->root, "until"));
    const char *limit = node_str(node_get(l->root, "limit"));
    struct times t = {.l = l, .end_ms = MS_NEVER};
    ms_t ms;

    if (time_of(until, &ms)) {
        t.end_ms = ms;
        t.end = until;
    }
    if (time_of(limit, &ms) && ms < t.end_ms) {
        t.end_ms = ms;
        t.end = limit;
    }
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        const struct node *part = node_get(l->root, parts[i]);

        if (!part)
            continue;
        field_enter(&l->r, parts[i]);
        check_node(&t, part);
        field_leave(&l->r);
    }
}
