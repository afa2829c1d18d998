#include "tools/client/rollout_find.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/diag.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/client/cluster_reader.h"

/*
 * Check whether `text` begins with a kind, as in "canary/". kubectl takes KIND/NAME where Coalmine
 * takes NAMESPACE/NAME.
 */
static bool begins_with_kind(const char *text)
{
    static const char *const kinds[] = {"canary/", "canaries/"};

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if (strncmp(text, kinds[i], strlen(kinds[i])) == 0)
            return true;
    return false;
}

int rollout_find(const struct args *args, struct arena *arena, const char *text,
                 struct rollout_name *ret_name)
{
    const char *dot = strrchr(text, '.');
    struct cluster_reader reader = {0};
    struct kube_error error;
    bool may_end_in_namespace, is_missing;
    int rc;

    if (!rollout_args_read(args, arena, text, ret_name))
        return EXIT_USAGE;
    may_end_in_namespace = dot && dot != text && dot[1] && !strchr(text, '/') &&
                           (!ret_name->ns || strcmp(ret_name->ns, dot + 1) == 0);
    if (!may_end_in_namespace && !begins_with_kind(text))
        return EXIT_YES;
    if (!cluster_reader_open(&reader, args)) {
        cluster_reader_close(&reader);
        return EXIT_INPUT;
    }
    rc = kube_get(reader.client, &RESOURCE_CANARY, rollout_namespace(ret_name, reader.config),
                  ret_name->name, NULL, &error);
    is_missing = rc == -ENOENT || rc == -EACCES;
    if (is_missing && may_end_in_namespace)
        *ret_name =
            (struct rollout_name){dot + 1, arena_strndup(arena, text, (size_t)(dot - text))};
    else if (is_missing)
        fprintf(stderr, "note: '%s' is taken as the namespace; write %s or NAMESPACE/%s\n",
                ret_name->ns, ret_name->name, ret_name->name);
    cluster_reader_close(&reader);
    return EXIT_YES;
}

struct name_search {
    struct arena *arena;
    const struct rollout_name *typed;
    struct rollout_name nearest;
    struct rollout_name
        longer; /* the first TYPED-…, as Helm names it after a release and a chart */
};

/*
 * Remember this Canary if its name is the nearest so far to the typed name. Among equal names, the
 * one in the typed namespace wins. Frees `canary`, and returns true to continue the listing.
 */
static bool note_name(void *ctx, cJSON *canary)
{
    struct name_search *s = ctx;
    const cJSON *metadata = json_get(canary, "metadata");
    const char *ns = json_text(metadata, "namespace"), *name = json_text(metadata, "name");
    const char *const names[] = {name, s->nearest.name, NULL};
    const bool is_nearer =
        is_same_text(s->nearest.name, name)
            ? is_same_text(ns, s->typed->ns)
            : nearest_name(s->typed->name, strlen(s->typed->name), names) == name;

    if (is_nearer)
        s->nearest =
            (struct rollout_name){arena_strdup(s->arena, ns), arena_strdup(s->arena, name)};
    if (!s->longer.name && is_same_text(ns, s->typed->ns) && starts_with(name, s->typed->name) &&
        name[strlen(s->typed->name)] == '-')
        s->longer = (struct rollout_name){s->typed->ns, arena_strdup(s->arena, name)};
    json_free(canary);
    return true;
}

bool rollout_hint_at_nearest(struct kube_client *kube, struct arena *arena,
                             const struct rollout_name *missing)
{
    const struct kube_list_options names = {.metadata_only = true, .page_size = 500};
    struct name_search s = {.arena = arena, .typed = missing};
    struct kube_error error;

    if (kube_list(kube, &RESOURCE_CANARY, NULL, &names, note_name, &s, NULL, &error) != 0)
        (void)kube_list(kube, &RESOURCE_CANARY, missing->ns, &names, note_name, &s, NULL, &error);
    if (s.longer.name && !is_same_text(s.nearest.name, missing->name))
        s.nearest = s.longer;
    if (!s.nearest.ns || !s.nearest.name)
        return false;
    fprintf(stderr, "hint: did you mean %s/%s?\n", s.nearest.ns, s.nearest.name);
    return true;
}
