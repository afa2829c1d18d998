#include "tools/paths/left_out.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/base/resource.h"

#define API_LINE "apiVersion: " FLAGGER_GROUP "/"

static const char *const kinds[] = {"Canary", "MetricTemplate", "AlertProvider", NULL};

void left_outs_add(struct left_outs *list, struct left_out item)
{
    struct left_out *copy = arena_alloc(list->arena, sizeof *copy);

    item.file = arena_strdup(list->arena, item.file);
    item.folder = arena_strdup(list->arena, item.folder);
    item.next = NULL;
    if (!copy || !item.file || !item.folder)
        return;
    *copy = item;
    *(list->last ? &list->last->next : &list->first) = copy;
    list->last = copy;
    list->count++;
}

const char *left_out_text(struct arena *arena, const struct left_out *item, const char *verb)
{
    struct strbuf b = STRBUF_INIT;
    const char *text;

    if (item->reason == LEFT_IN_CHART)
        strbuf_addf(&b, "this %s is left out, because it is in a Helm chart; run: ", item->kind);
    else
        strbuf_addf(&b, "this %s patch is left out; run: ", item->kind);
    if (item->reason == LEFT_FLUX_PATCH) {
        strbuf_adds(&b, "flux build kustomization ");
        quote_shell(&b, item->name);
        strbuf_adds(&b, " --dry-run --kustomization-file ");
        quote_shell(&b, item->file);
        strbuf_adds(&b, " --path ");
    } else {
        strbuf_adds(&b, item->reason == LEFT_IN_CHART ? "helm template " : "kustomize build ");
    }
    quote_shell(&b, item->folder);
    strbuf_addf(&b, " | coalmine %s -", verb);
    text = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return text ? text : "";
}

/* Does `kind: KIND` begin here, with or without quotes? */
static bool states_kind(const char *at, const char *kind)
{
    if (strncmp(at, "kind", strlen("kind")) != 0)
        return false;
    at += strlen("kind");
    at += strspn(at, "\"' ");
    if (*at != ':')
        return false;
    at += strspn(at, ":\"' \t");
    return strncmp(at, kind, strlen(kind)) == 0 && strchr("\"' \t\r\n,}", at[strlen(kind)]);
}

/* Or 0. An indented kind only refers to an object, unless the text has that object's fields. */
static uint32_t line_of_kind(const char *text, const char *kind)
{
    const bool has_fields =
        strstr(text, "analysis:") || strstr(text, "query:") || strstr(text, "\"spec\":");
    bool is_skipped = false;
    uint32_t line = 1;

    for (const char *at = text; *at; at++) {
        if (!is_skipped && states_kind(at, kind))
            return line;
        if (*at == '\n')
            is_skipped = at[1] == ' ' && !has_fields;
        else if (*at == '#')
            is_skipped = true;
        line += *at == '\n';
    }
    return 0;
}

const char *left_out_kind_in(const char *text, uint32_t *ret_line)
{
    /* Other groups have a Canary too, and a template may compute its apiVersion. */
    const bool is_ours = strstr(text, FLAGGER_GROUP "/") || strstr(text, "analysis:");

    if (!is_ours || line_of_kind(text, "CustomResourceDefinition") > 0)
        return NULL;
    for (const char *const *kind = kinds; *kind; kind++) {
        const uint32_t line = line_of_kind(text, *kind);

        if (line > 0) {
            *ret_line = line;
            return *kind;
        }
    }
    if (!strstr(text, "\n" API_LINE) && strncmp(text, API_LINE, strlen(API_LINE)) != 0)
        return NULL;
    *ret_line = 1;
    return "Canary"; /* the kind is computed or misspelt */
}

const char *left_out_kind_patched(const struct node *target, const char *text)
{
    const char *pattern = node_text(node_get(target, "kind"));
    const char *group = node_text(node_get(target, "group"));
    uint32_t line;

    if (*group && !strstr(group, "flagger"))
        return NULL;
    for (const char *const *kind = kinds; *kind; kind++)
        if (strstr(pattern, *kind))
            return *kind;
    if (*pattern && !strchr(pattern, '*'))
        return NULL;
    if (*group || (text && strstr(text, "/spec/analysis")))
        return "Canary";
    return text ? left_out_kind_in(text, &line) : NULL;
}
