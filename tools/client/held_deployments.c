#include "tools/client/held_deployments.h"

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/shell_word.h"
#include "adapters/manifest/in_place.h"
#include "adapters/operator/stored.h"
#include "tools/args/offered_commands.h"

static const char *namespace_of(const cJSON *object)
{
    return json_text(json_get(object, "metadata"), "namespace");
}

/*
 * Add the Canary's in-place target to search->targets, or return false if it has none. The status
 * is read first, because it still has the mode if somebody has removed the in-place annotation.
 */
bool held_note_canary(struct held_search *search, const cJSON *canary)
{
    const char *target = in_place_target(canary);

    if (target == NULL && canary_asks_in_place(canary))
        target = json_text(json_at(canary, "spec", "targetRef", NULL), "name");
    if (target == NULL)
        return false;
    if (search->targets == NULL)
        search->targets = build_object(NULL);
    build_set(build_child(search->targets, namespace_of(canary)), target, build_bool(true));
    return true;
}

static void print_one(struct held_search *search, const cJSON *deployment)
{
    const struct shell_word ns_word = shell_word(namespace_of(deployment));
    const struct shell_word name_word = shell_word(object_name(deployment));
    const char *ns = ns_word.text, *name = name_word.text;
    const char *hash = marked_hash(deployment);

    if (hash) {
        offered_printf(
            search->out, search->args,
            "Deployment %s/%s is still blocked although its Canary is gone, so a deploy "
            "starts no pods. "
            "Apply the Canary again, or roll out the version that the Deployment names, "
            "which may have been rejected:\n"
            "  kubectl -n %s annotate --overwrite deployment/%s replicaset/%s-%s %s=off\n",
            ns, name, ns, name, name, shell_word(hash).text, STABLE_ANNOTATION);
        search->needs_policies = true;
    }
    if (deployment_left_paused(deployment))
        offered_printf(
            search->out, search->args,
            "Deployment %s/%s was left paused when its Canary was deleted. Deploy another "
            "version while Coalmine is installed, or roll out the one that was blocked:\n"
            "  kubectl -n %s rollout resume deploy/%s\n",
            ns, name, ns, name);
}

static bool on_deployment(void *ctx, cJSON *deployment)
{
    struct held_search *search = ctx;

    if (!json_at(search->targets, namespace_of(deployment), object_name(deployment), NULL))
        print_one(search, deployment);
    json_free(deployment);
    return true;
}

int held_print(struct held_search *search, struct kube_client *kube, struct kube_error *reterr)
{
    cJSON *deployment = NULL;
    int code;

    if (search->name)
        code = kube_get(kube, &RESOURCE_DEPLOYMENT, search->ns, search->name, &deployment, reterr);
    else
        code = kube_list(kube, &RESOURCE_DEPLOYMENT, search->ns, &(struct kube_list_options){0},
                         on_deployment, search, NULL, reterr);
    if (deployment)
        (void)on_deployment(search, deployment);
    json_free(search->targets);
    search->targets = NULL;
    return code;
}
