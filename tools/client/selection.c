#include "tools/client/selection.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/args/process.h"
#include "tools/client/rollout_find.h"

int selection_check(const struct args *args, enum selection_reach reach)
{
    const bool has_labels = args_has(args, "selector"), has_all = args_has(args, "all");
    const bool has_cluster = args_has(args, "all-namespaces");
    const int ways = (args->value_count > 0) + has_labels + has_all;
    const char *labels = args_get(args, "selector", "");

    if (ways > 1 || (ways == 0 && reach != REACH_ANY))
        return usage_error(args, "give either a name, --selector or --all");
    if (has_labels && labels[strspn(labels, " \t,")] == '\0')
        return usage_error(args, "--selector is empty; give labels, such as team=shop");
    if (*args_get(args, "namespace", "any") == '\0' && args->value_count == 0 && reach != REACH_ANY)
        return usage_error(args, "--namespace is empty; give the name of a namespace");
    if (reach == REACH_ANY)
        return EXIT_YES;
    if (has_cluster && (args->value_count > 0 || args_has(args, "namespace")))
        return usage_error(args, "--all-namespaces goes with neither a name nor --namespace");
    if (args->value_count > 0 || args_has(args, "namespace"))
        return EXIT_YES;
    if (reach == REACH_NAMESPACE)
        return usage_error(args, "--%s needs --namespace, because %s is for one namespace",
                           has_all ? "all" : "selector", args->verb->name);
    if (!has_cluster && !(has_all && reach == REACH_ALL))
        return usage_error(args, "--%s needs --namespace or --all-namespaces",
                           has_all ? "all" : "selector");
    return EXIT_YES;
}

bool selection_may_have(const struct selection *s, const char *ns, const char *name)
{
    for (size_t i = 0; i < s->name_count; i++)
        if (strcmp(s->names[i].name, name) == 0 && strcmp(s->names[i].ns, ns) == 0)
            return true;
    return s->name_count == 0;
}

int selection_read(const struct args *args, struct arena *arena, const struct http_options *proxies,
                   struct kube_config **ret_config, struct selection *ret)
{
    struct rollout_name *names =
        or_abort(arena_alloc(arena, (args->value_count + 1) * sizeof *names));
    struct selection s = {.names = names, .labels = args_get(args, "selector", nullptr)};
    struct kube_config *config;

    for (size_t i = 0; i < args->value_count; i++) {
        const int rc = rollout_find(args, arena, args->values[i], &names[i]);

        if (rc != EXIT_YES)
            return rc;
    }
    config = config_of_environment(args, arena, proxies);
    if (!config)
        return EXIT_INPUT;
    if (!args_has(args, "all-namespaces"))
        s.ns = args_get(args, "namespace", nullptr);
    for (size_t i = 0; i < args->value_count; i++) {
        const struct rollout_name name = {rollout_namespace(&names[i], config), names[i].name};

        s.ns = i == 0 || is_same_text(s.ns, name.ns) ? name.ns : nullptr;
        if (i == 0 || !selection_may_have(&s, name.ns, name.name))
            names[s.name_count++] = name;
    }
    *ret_config = config;
    *ret = s;
    return EXIT_YES;
}

int selection_list(const struct selection *s, struct kube_client *kube,
                   bool (*on_canary)(void *ctx, cJSON *canary), void *ctx,
                   struct kube_error *reterr)
{
    const struct kube_list_options options = {.label_selector = s->labels, .page_size = 500};

    return kube_list(kube, &RESOURCE_CANARY, s->ns, &options, on_canary, ctx, nullptr, reterr);
}

void selection_say_empty(const struct selection *s)
{
    fprintf(stderr, "there is no Canary %sin %s%s\n", s->labels ? "with these labels " : "",
            s->ns ? "namespace " : "this cluster", s->ns ? s->ns : "");
}
