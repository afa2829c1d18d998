/*
 * Translates spec.service.rewrite between Istio and the Gateway API. Istio replaces the part of the
 * path that matched. The Gateway API replaces the whole path, unless `type` is ReplacePrefixMatch.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/convert/rewriting.h"

#define PREFIX_TYPE "ReplacePrefixMatch"

/* Return the path prefix of an entry of spec.service.match, or NULL. No path means "/". */
static const char *prefix_of(const struct node *entry)
{
    const struct node *uri = node_get(entry, "uri");

    if (node_get(uri, "exact") || node_get(uri, "regex"))
        return NULL;
    return or_default(convert_text(node_get(uri, "prefix")), "/");
}

static const char *first_prefix(const struct node *match)
{
    const char *prefix = prefix_of(node_item(match, 0));

    for (size_t i = 1; prefix == NULL && i < node_length(match); i++)
        prefix = prefix_of(node_item(match, i));
    return prefix;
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

/* Report an entry of spec.service.match whose requests a prefix rewrite to `uri` changes. */
static void compare_entry(const struct rewriting *r, const struct node *entry, const char *uri)
{
    const char *prefix = prefix_of(entry);

    if (prefix != NULL && ends_with_slash(prefix) != ends_with_slash(uri))
        report(r,
               arena_printf(r->arena,
                            "the rewrite of %s to %s now joins the rest of the path differently",
                            prefix, uri),
               "Istio replaces text, and the Gateway API whole segments: "
               "end both or neither with /");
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
    if (r->old->rewrite_prefix && !has_type) {
        report(r,
               arena_printf(r->arena, "the rewrite replaced the whole path, and now only %s",
                            prefix),
               "Istio replaces the whole path if spec.service.match has exact or regex");
        return;
    }
    for (size_t i = 0; i == 0 || i < node_length(match); i++)
        compare_entry(r, node_item(match, i), uri);
}
