/*
 * Translates spec.service.rewrite between Istio and the Gateway API. Istio replaces the part of the
 * path that matched. The Gateway API replaces the whole path, unless `type` is ReplacePrefixMatch.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/convert/rewriting.h"

#define PREFIX_TYPE "ReplacePrefixMatch"

/* Return the first path prefix of spec.service.match, or NULL. No path means "/". */
static const char *first_prefix(const struct node *match)
{
    for (size_t i = 0; i == 0 || i < node_length(match); i++) {
        const struct node *uri = node_get(node_item(match, i), "uri");

        if (!node_get(uri, "exact") && !node_get(uri, "regex"))
            return or_default(convert_text(node_get(uri, "prefix")), "/");
    }
    return NULL;
}

static void set_type(struct rewriting *r, const struct node *rewrite)
{
    cJSON *type = build_str(PREFIX_TYPE);

    if (node_member(rewrite, "type") != NULL)
        yaml_replace_member(&r->edits, rewrite, "type", "type", type);
    else
        yaml_insert(&r->edits, rewrite, "type", type);
    json_free(type);
}

static void report(const struct rewriting *r, const char *what, const char *hint)
{
    convert_say_at(r, CHANGED, node_at(r->service, "rewrite", "uri", NULL),
                   ".spec.service.rewrite.uri", or_no_memory(what), hint);
}

static bool ends_with_slash(const char *path)
{
    return path[strlen(path) - 1] == '/';
}

void rewrite_translate(struct rewriting *r)
{
    const struct node *rewrite = node_get(r->service, "rewrite");
    const struct node *match = node_get(r->service, "match");
    const char *uri = convert_text(node_get(rewrite, "uri")), *prefix = first_prefix(match);
    const bool has_type = node_is(node_get(rewrite, "type"), PREFIX_TYPE);

    if (!*uri || !r->old->rewrite || !r->new->rewrite ||
        r->old->rewrite_prefix == r->new->rewrite_prefix)
        return;
    if (prefix == NULL || !r->new->rewrite_prefix)
        yaml_remove(&r->edits, rewrite, "type");
    else if (!has_type)
        set_type(r, rewrite);
    if (prefix == NULL)
        return;
    if (r->old->rewrite_prefix && !has_type)
        report(r,
               arena_printf(r->arena, "the rewrite replaced the whole path, and now only %s",
                            prefix),
               "Istio replaces the whole path if spec.service.match has exact or regex");
    else if (r->new->rewrite_prefix && node_length(match) > 1)
        report(r, "an HTTPRoute can rewrite a prefix only in a rule with one match",
               "keep one entry of spec.service.match, and give the others a route of their own");
    else if (ends_with_slash(prefix) != ends_with_slash(uri))
        report(r,
               arena_printf(r->arena,
                            "the rewrite of %s to %s now joins the rest of the path differently",
                            prefix, uri),
               "Istio replaces text, and the Gateway API whole segments: "
               "end both or neither with /");
}
