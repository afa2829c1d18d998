#include "tools/files/named_canary.h"

#include <stdio.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

static void add_canary(struct strbuf *out, const char *before, const struct document *doc)
{
    strbuf_addf(out, "%s%s/%s (%s)", before, document_namespace(doc), document_name(doc),
                doc->file);
}

const struct document *named_canary_take(const struct manifests *m, const char *name,
                                         const char *verb)
{
    const struct document *first = manifests_canary(m, name, 0), *other;
    struct strbuf text = STRBUF_INIT, line = STRBUF_INIT;

    if (!name || !manifests_canary(m, name, 1))
        return first;
    add_canary(&text, "--name fits several Canaries; it takes ", first);
    for (size_t i = 1; (other = manifests_canary(m, name, i)) != NULL; i++)
        add_canary(&text, i == 1 ? ", and not " : " or ", other);
    quote_line(&line, strbuf_str(&text));
    fprintf(stderr, "coalmine %s: warning: %s\n", verb, strbuf_str(&line));
    strbuf_release(&text);
    strbuf_release(&line);
    return first;
}

static const struct object_name *copy(struct arena *arena, struct object_name n)
{
    struct object_name *kept = or_abort(arena_alloc(arena, sizeof *kept));

    kept->kind = or_abort(arena_strdup(arena, or_default(n.kind, "")));
    kept->ns = or_abort(arena_strdup(arena, or_default(n.ns, "")));
    kept->name = or_abort(arena_strdup(arena, or_default(n.name, "")));
    kept->next = n.next;
    return kept;
}

const struct object_name *object_name_of(struct arena *arena, const struct document *doc,
                                         const char *ns)
{
    return copy(arena, (struct object_name){document_kind(doc), ns, document_name(doc), NULL});
}

static const char *kind_of_reference(const struct member *m)
{
    if (strcmp(m->key, "templateRef") == 0)
        return "MetricTemplate";
    return strcmp(m->key, "providerRef") == 0 ? "AlertProvider"
                                              : node_scalar(node_get(m->value, "kind"));
}

/* Add each field below `n` whose name ends with Ref. */
static void add_references(const struct object_name **used, struct arena *arena,
                           const struct node *n, const char *ns)
{
    for (size_t i = 0; i < node_length(n); i++)
        add_references(used, arena, node_item(n, i), ns);
    for (size_t i = 0; i < node_member_count(n); i++) {
        const struct member *m = &n->u.map.members[i];

        if (ends_with(m->key, "Ref"))
            *used = copy(arena, (struct object_name){
                                    kind_of_reference(m),
                                    or_default(node_scalar(node_get(m->value, "namespace")), ns),
                                    node_scalar(node_get(m->value, "name")), *used});
        else
            add_references(used, arena, m->value, ns);
    }
}

void named_canary_add_used(const struct object_name **used, struct arena *arena,
                           const struct document *canary, const char *ns)
{
    add_references(used, arena, node_get(canary->root, "spec"), ns);
}

static bool fits(const char *a, const char *b)
{
    return !*a || !*b || strcmp(a, b) == 0;
}

bool object_name_is_in(const struct object_name *object, const struct object_name *list)
{
    for (const struct object_name *n = list; n; n = n->next)
        if (strcmp(n->name, object->name) == 0 && fits(n->kind, object->kind) &&
            fits(n->ns, object->ns))
            return true;
    return false;
}
