/* tools/init/wishes.c — what the options and the user's files ask of a Deployment's Canary. */
#include "tools/init/command.h"

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"
#include "adapters/router/features.h"
#include "adapters/yaml/node.h"
#include "tools/init/advice/overlays.h"
#include "tools/init/objects/canary_json.h"
#include "tools/paths/kustomizations.h"

struct app_wishes init_wishes_of_options(const struct init *in)
{
    const struct args *args = in->args;

    return (struct app_wishes){.ns = in->wanted.ns,
                               .provider = args_get(args, "provider", NULL),
                               .gateway = args_get(args, "gateway", NULL),
                               .metrics_server = args_get(args, "metrics-server", NULL),
                               .load_tester = args_get(args, "load-tester", NULL),
                               .metrics_label = args_get(args, "metrics-label", NULL),
                               .in_place = args_has(args, "in-place"),
                               .queries = args_has(args, "queries"),
                               .saves_series = args_has(args, "save-series")};
}

/*
 * Copy the mode and the provider of the existing Canary into `wishes`, unless an option chooses
 * either. If that Canary's success rate has its own query, act as if --queries were given.
 */
static void keep_way_of_release(const struct object *former, struct app_wishes *wishes)
{
    const struct node *annotations = node_at(former->root, "metadata", "annotations", NULL);

    wishes->queries |= canary_json_has_queries(former);
    if (wishes->provider || wishes->gateway || wishes->in_place)
        return;
    wishes->provider = text_of(former->spec, "provider");
    wishes->in_place = text_is(text_of(annotations, "coalmine.dev/in-place"), "true");
    if (wishes->provider && !provider_features_find(wishes->provider))
        wishes->provider = NULL;
}

static const char *ask_for_overlay(const struct init *in, const char *why, const char *overlay)
{
    return or_abort(arena_printf(in->all.arena, "%s\nhint: run: kustomize build %s | %s",
                                 why, shell_word(overlay).text, init_piped_command(in)));
}

/*
 * Ask for the built overlay if one patches an object that the Canary is made from. In copy mode, a
 * Canary with the hosts or replicas of a base would replace the overlay's.
 */
static const char *refuse_patched(const struct init *in, const struct object *deployment,
                                  const struct app_wishes *wishes)
{
    const struct patched_object patched =
        overlays_find_patched(in->files.kustomizations, &in->all, deployment, *wishes);
    const char *why;

    if (!patched.object)
        return NULL;
    why = or_abort(arena_printf(in->all.arena, "an overlay patches %s %s", patched.object->kind,
                                patched.object->name));
    return ask_for_overlay(in, why, patched.overlay);
}

const char *init_complete_wishes(const struct init *in, const struct object *deployment,
                                 struct app_wishes *wishes)
{
    const struct overlay overlay =
        in->files.kustomizations
            ? kustomizations_overlay(in->files.kustomizations, deployment->file)
            : (struct overlay){0};
    const struct object *former = canary_of_deployment(&in->all, deployment);

    wishes->overlay = overlay.folder;
    if (overlay.renames)
        return ask_for_overlay(in, "Kustomize gives it another name", overlay.folder);
    if (former)
        keep_way_of_release(former, wishes);
    if (wishes->in_place || (former && wishes->saves_series))
        wishes->is_patched = overlay.patches;
    else if (in->files.kustomizations)
        return refuse_patched(in, deployment, wishes);
    return NULL;
}
