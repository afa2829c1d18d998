/* coalmine removable: the question that the chart asks before it is uninstalled. */
#include <stdio.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/in_place.h"
#include "adapters/operator/stored.h"
#include "tools/cli/verbs.h"
#include "tools/client/cluster_reader.h"

/* The status still knows the mode if somebody has removed the annotation. */
static bool on_canary(void *ctx, cJSON *canary)
{
    const cJSON *metadata = json_get(canary, "metadata");
    bool *is_needed = ctx;

    if (canary_asks_in_place(canary) || in_place_target(canary)) {
        if (!*is_needed)
            puts("Canaries release in place, and without Coalmine a rejected version would roll "
                 "out. Delete them first:");
        printf("  kubectl -n %s delete canary/%s\n", json_text(metadata, "namespace"),
               json_text(metadata, "name"));
        *is_needed = true;
    }
    json_free(canary);
    return true;
}

static bool on_held(void *ctx, cJSON *deployment)
{
    const cJSON *metadata = json_get(deployment, "metadata");
    bool *has_heading = ctx;

    if (json_bool(json_get(deployment, "spec"), "paused", false)) {
        if (!*has_heading)
            puts("A deleted Canary has left these Deployments paused. Without Coalmine, no push "
                 "resumes them. Deploy the version that you want, or roll out the present one:");
        printf("  kubectl -n %s rollout resume deploy/%s\n", json_text(metadata, "namespace"),
               json_text(metadata, "name"));
        *has_heading = true;
    }
    json_free(deployment);
    return true;
}

/* They do not stop an uninstall, because the pause keeps their version off without a policy. */
static int list_held(struct kube_client *client, const char *ns, struct kube_error *reterr)
{
    const struct kube_list_options options = {.label_selector = HELD_LABEL};
    bool has_heading = false;

    return kube_list(client, &RESOURCE_DEPLOYMENT, ns, &options, on_held, &has_heading, NULL,
                     reterr);
}

static int ask(struct kube_client *client, const char *ns)
{
    struct kube_error error;
    bool is_needed = false;
    int rc = kube_list(client, &RESOURCE_CANARY, ns, &(struct kube_list_options){0}, on_canary,
                       &is_needed, NULL, &error);

    if (rc != 0 && error.reason != KUBE_NOT_FOUND) { /* without the CRD there is no Canary */
        fprintf(stderr, "coalmine removable: %s\n", error.message);
        return EXIT_WORLD;
    }
    if (!is_needed)
        puts("No Canary releases in place.");
    if (list_held(client, ns, &error) != 0) {
        fprintf(stderr, "coalmine removable: %s\n", error.message);
        return EXIT_WORLD;
    }
    return is_needed ? EXIT_NO : EXIT_YES;
}

static int run(const struct args *args)
{
    struct cluster_reader reader = {0};
    int rc = EXIT_INPUT;

    if (cluster_reader_open(&reader, args))
        rc = ask(reader.client, args_get(args, "namespace", NULL));
    cluster_reader_close(&reader);
    return rc;
}

const struct verb verb_removable = {
    .name = "removable",
    .usage = "[OPTION]...",
    .options =
        (const struct option_spec[]){
            {.name = "namespace", .letter = 'n', .value = "NAME", .fallback = "all"},
            {.name = "kubeconfig", .value = "FILE"},
            {.name = "context", .value = "NAME"},
            {.name = NULL},
        },
    .run = run,
};
