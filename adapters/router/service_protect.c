#include "adapters/router/service_protect.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/deploy_tools.h"

#define KUBECTL_ANNOTATION "kubectl.kubernetes.io/last-applied-configuration"

/* clang-format off */
static const struct mark {
    const char *key, *value;
    const char *option; /* in a list, the user has decided if an item begins so; NULL = no list */
} marks[] = {
    {HELM_POLICY,                          HELM_KEEPS,         NULL},
    {FLUX_PRUNE,                           FLUX_KEEPS,         NULL},
    {ARGO_OPTIONS,                         ARGO_KEEPS,         "Prune="},
    {"argocd.argoproj.io/compare-options", "IgnoreExtraneous", "IgnoreExtraneous"},
};
/* clang-format on */
enum { MARK_COUNT = sizeof(marks) / sizeof(*marks) };

/* ---- lists that are separated by commas ---- */

static const char *item_find(const char *list, const char *beginning)
{
    for (const char *item = list; *item != '\0'; item += strcspn(item, ",")) {
        item += strspn(item, ", ");
        if (strncmp(item, beginning, strlen(beginning)) == 0)
            return item;
    }
    return NULL;
}

static void item_add(cJSON *annotations, const char *key, const char *item)
{
    const char *list = json_text(annotations, key);

    if (item_find(list, item) == NULL)
        build_set(annotations, key, build_strf("%s%s%s", list, *list ? "," : "", item));
}

static void item_remove(cJSON *annotations, const char *key, const char *item)
{
    const char *list = json_text(annotations, key), *found = item_find(list, item), *rest;
    size_t before;

    if (found == NULL)
        return;
    before = (size_t)(found - list);
    rest = found + strcspn(found, ",");
    if (*rest == ',')
        rest++;
    else if (before > 0)
        before--;
    if (before == 0 && *rest == '\0')
        json_remove(annotations, key);
    else
        build_set(annotations, key, build_strf("%.*s%s", (int)before, list, rest));
}

/* ---- the protection ---- */

static bool is_ours(const cJSON *annotations, const char *key)
{
    return item_find(json_text(annotations, PROTECTED_ANNOTATION), key) != NULL;
}

static bool is_missing(const cJSON *annotations, const struct mark *m, bool extends)
{
    /* Argo CD reads Helm's policy as Delete=false, and would leave the Service of a deleted app. */
    if (strcmp(m->key, HELM_POLICY) == 0 && json_get(annotations, ARGO_TRACKING) &&
        !json_get(annotations, HELM_RELEASE))
        return false;
    if (json_get(annotations, m->key) == NULL)
        return true;
    return extends && m->option && item_find(json_text(annotations, m->key), m->option) == NULL;
}

bool service_protect(cJSON *annotations, bool extends)
{
    bool changed = false;

    for (const struct mark *m = marks; m < marks + MARK_COUNT; m++) {
        if (!is_missing(annotations, m, extends))
            continue;
        item_add(annotations, m->key, m->value);
        item_add(annotations, PROTECTED_ANNOTATION, m->key);
        changed = true;
    }
    return changed;
}

/*
 * Does the manifest that kubectl last applied list `value` in the annotation `key`? The user may
 * have added it after the operator did.
 */
static bool is_applied(const cJSON *annotations, const char *key, const char *value)
{
    const char *text = json_text(annotations, KUBECTL_ANNOTATION);
    cJSON *applied = json_parse(text, strlen(text), NULL);
    bool found =
        item_find(json_text(json_at(applied, "metadata", "annotations", NULL), key), value) != NULL;

    json_free(applied);
    return found;
}

void service_unprotect(cJSON *annotations)
{
    for (const struct mark *m = marks; m < marks + MARK_COUNT; m++) {
        if (is_ours(annotations, m->key) && !is_applied(annotations, m->key, m->value))
            item_remove(annotations, m->key, m->value);
    }
    json_remove(annotations, PROTECTED_ANNOTATION);
}

/* ---- uninstalling ---- */

static bool is_applied_on_server(const cJSON *metadata, const char *key)
{
    const cJSON *entries = json_get(metadata, "managedFields");
    char *field = build_join("f:", key);
    bool found = false;

    for (const cJSON *e = entries ? entries->child : NULL; e != NULL && !found; e = e->next)
        found = strcmp(json_text(e, "operation"), "Apply") == 0 &&
                json_at(e, "fieldsV1", "f:metadata", "f:annotations", field, NULL) != NULL;
    free(field);
    return found;
}

static bool user_keeps(const cJSON *metadata, const char *key, const char *value)
{
    const cJSON *annotations = json_get(metadata, "annotations");

    return json_get(annotations, key) != NULL &&
           (!is_ours(annotations, key) || is_applied(annotations, key, value) ||
            is_applied_on_server(metadata, key));
}

static bool is_deployed_by_tool(const cJSON *metadata)
{
    const cJSON *annotations = json_get(metadata, "annotations"),
                *labels = json_get(metadata, "labels");

    return json_get(annotations, HELM_RELEASE) || json_get(annotations, ARGO_TRACKING) ||
           json_get(labels, FLUX_NAME) || json_get(labels, "argocd.argoproj.io/instance");
}

bool service_goes_with_application(const cJSON *service)
{
    const cJSON *metadata = json_get(service, "metadata");
    const cJSON *annotations = json_get(metadata, "annotations");
    bool argo_keeps = item_find(json_text(annotations, ARGO_OPTIONS), "Delete=") != NULL ||
                      (!is_ours(annotations, ARGO_OPTIONS) &&
                       item_find(json_text(annotations, ARGO_OPTIONS), "Prune=") != NULL);

    return json_get(annotations, PROTECTED_ANNOTATION) && is_deployed_by_tool(metadata) &&
           !argo_keeps && !user_keeps(metadata, HELM_POLICY, HELM_KEEPS) &&
           !user_keeps(metadata, FLUX_PRUNE, FLUX_KEEPS);
}
