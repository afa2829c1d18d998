#include "tools/paths/left_out.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/base/resource.h"
#include "adapters/base/words.h"

#define API_LINE "apiVersion: " FLAGGER_GROUP "/"
#define ARGO_GROUP "argoproj.io"

static const char *const kinds[] = {"Canary", "MetricTemplate", "AlertProvider", NULL};
/* The longer of two names that share their end comes first. */
static const char *const argo_kinds[] = {"Rollout", "ClusterAnalysisTemplate", "AnalysisTemplate",
                                         NULL};

void left_outs_add(struct left_outs *list, struct left_out item)
{
    struct left_out *copy = arena_alloc(list->arena, sizeof *copy);

    item.file = arena_strdup(list->arena, item.file);
    item.folder = arena_strdup(list->arena, item.folder);
    item.why = item.why ? arena_strdup(list->arena, item.why) : NULL;
    item.text = item.text ? arena_strdup(list->arena, item.text) : nullptr;
    item.next = NULL;
    if (!copy || !item.file || !item.folder)
        return;
    *copy = item;
    *(list->last ? &list->last->next : &list->first) = copy;
    list->last = copy;
    list->count++;
}

void left_outs_add_unreadable(struct left_outs *list, const char *file, const char *text,
                              size_t len, const struct diags *said, uint32_t line_base)
{
    const struct diag *error = said->items;
    struct strbuf own = STRBUF_INIT;

    if (said->errors == 0)
        return;
    while (error->severity != SEVERITY_ERROR)
        error++;
    strbuf_add(&own, text, len);
    if (strstr(strbuf_str(&own), "apiVersion"))
        left_outs_add(list, (struct left_out){.reason = LEFT_UNREADABLE,
                                              .kind = "",
                                              .file = file,
                                              .line = error->line + line_base,
                                              .folder = file,
                                              .why = error->what,
                                              .text = strbuf_str(&own)});
    strbuf_release(&own);
}

bool left_out_has_name(const struct left_out *item, const char *name)
{
    static const char around[] = " \t\r\n\"'[]{},";

    for (const char *at = item->text; at && *name && (at = strstr(at, name)) != nullptr; at++)
        if (at > item->text && strchr(around, at[-1]) && strchr(around, at[strlen(name)]))
            return true;
    return false;
}

bool left_out_is_argo_kind(const char *kind)
{
    return is_one_of(kind, argo_kinds);
}

bool left_out_is_argos(const struct left_out *item)
{
    return left_out_is_argo_kind(item->kind);
}

const char *left_out_kind_of(const struct node *root)
{
    const char *api = node_text(node_get(root, "apiVersion"));
    const bool is_argos = resource_in_group(api, ARGO_GROUP);
    const char *const *kind = is_argos ? argo_kinds : kinds;

    while (*kind && !node_is(node_get(root, "kind"), *kind))
        kind++;
    return is_argos || resource_in_group(api, FLAGGER_GROUP) ? *kind : NULL;
}

const char *left_out_text(struct arena *arena, const struct left_out *item, const char *verb)
{
    const char *option = left_out_is_argos(item) ? " --argo" : "";
    struct strbuf b = STRBUF_INIT;
    const char *text;

    if (item->reason == LEFT_UNREADABLE)
        return or_default(
            arena_printf(arena, "this file is left out, because it cannot be read: %s", item->why),
            "");
    if (item->why)
        strbuf_addf(&b, "%s; run: ", item->why);
    else if (item->reason == LEFT_HIDDEN)
        strbuf_addf(&b, "this %s is left out, because its folder is hidden; run: ", item->kind);
    else if (item->reason == LEFT_IN_CHART)
        strbuf_addf(&b, "this %s is left out, because it is in a Helm chart; run: ", item->kind);
    else
        strbuf_addf(&b, "this %s patch is left out; run: ", item->kind);
    if (item->reason == LEFT_FLUX_PATCH) {
        strbuf_adds(&b, "flux build kustomization ");
        quote_shell(&b, item->name);
        strbuf_adds(&b, " --dry-run --kustomization-file ");
        quote_shell(&b, item->file);
        strbuf_adds(&b, " --path ");
    } else if (item->reason == LEFT_ARGO_CD_PATCH) {
        strbuf_adds(&b, "argocd app manifests ");
    } else if (item->reason == LEFT_ENCRYPTED) {
        strbuf_adds(&b, "sops --decrypt ");
    } else if (item->reason == LEFT_HIDDEN) {
        strbuf_addf(&b, "coalmine %s%s ", verb, option);
    } else {
        strbuf_adds(&b, item->reason == LEFT_IN_CHART ? "helm template " : "kustomize build ");
    }
    quote_shell(&b, item->reason == LEFT_ARGO_CD_PATCH ? item->name : item->folder);
    if (item->reason != LEFT_HIDDEN)
        strbuf_addf(&b, " | coalmine %s%s -", verb, option);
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

/*
 * Find the line on which the text states this kind, or 0. An indented kind counts only if the text
 * has that object's fields; otherwise it just refers to an object.
 */
static uint32_t line_of_kind(const char *text, const char *kind)
{
    static const char *const of_rollouts[] = {"canary:", "blueGreen:", "\"strategy\":", NULL};
    static const char *const of_others[] = {"analysis:", "query:", "\"spec\":", NULL};
    const bool has_fields =
        contains_one_of(text, strcmp(kind, "Rollout") == 0 ? of_rollouts : of_others);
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

static const char *first_kind_in(const char *text, const char *const *kind, uint32_t *ret_line)
{
    for (; *kind; kind++) {
        const uint32_t line = line_of_kind(text, *kind);

        if (line > 0) {
            *ret_line = line;
            return *kind;
        }
    }
    return NULL;
}

const char *left_out_kind_in(const char *text, uint32_t *ret_line)
{
    /* Other groups have a Canary too, and a template may compute its apiVersion. */
    const bool is_ours = strstr(text, FLAGGER_GROUP "/") || strstr(text, "analysis:");
    const bool is_argos = strstr(text, ARGO_GROUP "/") != NULL;
    const char *kind;

    if (!(is_ours || is_argos) || line_of_kind(text, "CustomResourceDefinition") > 0)
        return NULL;
    kind = is_ours ? first_kind_in(text, kinds, ret_line) : NULL;
    if (!kind && (strstr(text, "\n" API_LINE) || starts_with(text, API_LINE))) {
        *ret_line = 1;
        return "Canary"; /* the kind is computed or misspelt */
    }
    return kind || !is_argos ? kind : first_kind_in(text, argo_kinds, ret_line);
}

static const char *first_kind_of_pattern(const char *pattern, const char *const *kind)
{
    while (*kind && !strstr(pattern, *kind))
        kind++;
    return *kind;
}

const char *left_out_kind_patched(const struct node *target, const char *text)
{
    const char *pattern = node_text(node_get(target, "kind"));
    const char *group = node_text(node_get(target, "group"));
    const char *kind = NULL;
    uint32_t line;

    if (!*group || strstr(group, "flagger"))
        kind = first_kind_of_pattern(pattern, kinds);
    if (!kind && (!*group || strstr(group, "argoproj")))
        kind = first_kind_of_pattern(pattern, argo_kinds);
    if (kind || (*group && !strstr(group, "flagger")) || (*pattern && !strchr(pattern, '*')))
        return kind;
    if (*group || (text && strstr(text, "/spec/analysis")))
        return "Canary";
    if (text && strstr(text, "/spec/strategy/canary"))
        return "Rollout";
    return text ? left_out_kind_in(text, &line) : NULL;
}
