/* coalmine removable: the question that the chart asks before it is uninstalled. */
#include <stdio.h>

#include "adapters/base/object.h"
#include "adapters/base/shell_word.h"
#include "tools/args/offered_commands.h"
#include "tools/cli/verbs.h"
#include "tools/client/cluster_reader.h"
#include "tools/client/held_deployments.h"
#include "tools/client/kept_primaries.h"
#include "tools/client/left_objects.h"

struct canary_search {
    struct held_search held;
    cJSON *uids; /* an object with a member for each Canary */
};

static bool on_canary(void *ctx, cJSON *canary)
{
    const cJSON *metadata = json_get(canary, "metadata");
    struct canary_search *search = ctx;
    struct held_search *held = &search->held;
    const bool is_first = held->targets == NULL;

    build_set(search->uids, object_uid(canary), build_bool(true));
    if (held_note_canary(held, canary)) {
        if (is_first)
            puts("Canaries release in place, and without Coalmine a rejected version would roll "
                 "out. Delete them first:");
        offered_printf(stdout, held->args, "  kubectl -n %s delete canary/%s\n",
                       shell_word(json_text(metadata, "namespace")).text,
                       shell_word(json_text(metadata, "name")).text);
    }
    json_free(canary);
    return true;
}

/*
 * Print the Canaries and workloads that still depend on Coalmine, and return an exit code. A
 * Deployment that was only left paused does not stop an uninstall, because it stays paused without
 * Coalmine's admission policies.
 */
static int ask(struct kube_client *client, const struct args *args)
{
    const char *ns = args_get(args, "namespace", NULL);
    struct canary_search search = {{.ns = ns, .out = stdout, .args = args}, build_object(NULL)};
    struct kube_error error;
    int rc = kube_list(client, &RESOURCE_CANARY, ns, &(struct kube_list_options){0}, on_canary,
                       &search, NULL, &error);
    const bool has_canaries = search.held.targets != NULL;

    if (rc == 0 || error.reason == KUBE_NOT_FOUND) { /* without the CRD there is no Canary */
        if (!has_canaries)
            puts("No Canary releases in place.");
        rc = held_print(&search.held, client, &error);
    }
    if (rc == 0)
        rc = kept_primaries_print(client, ns, search.uids, &error);
    /* Those objects need no Coalmine, so a failure to list them must not stop an uninstall. */
    if (rc >= 0 && left_objects_print(client, ns, args, &error) != 0)
        fprintf(stderr, "coalmine removable: cannot list what deleted Canaries have left: %s\n",
                error.message);
    json_free(search.held.targets);
    json_free(search.uids);
    if (rc < 0) {
        fprintf(stderr, "coalmine removable: %s\n", error.message);
        return EXIT_WORLD;
    }
    return has_canaries || search.held.needs_policies || rc > 0 ? EXIT_NO : EXIT_YES;
}

static int run(const struct args *args)
{
    struct cluster_reader reader = {0};
    int rc = EXIT_INPUT;

    if (cluster_reader_open(&reader, args))
        rc = ask(reader.client, args);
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
    .prints = PRINTS_PROSE,
    .run = run,
};
