/* Sends a person's command to the operator. command.c receives it. */
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/operator/pause_all.h"
#include "adapters/operator/stored.h"

#define TURN_MS 100
#define TURNS_MAX 5

/*
 * Wait a moment until the operator has seen an older command, which would otherwise be overwritten.
 * If no operator is running, the newer command wins.
 */
static void wait_for_turn(struct kube_client *kube, const char *ns, const char *name,
                          char ret_release[RELEASE_NAME_SIZE])
{
    const struct clock *clock = kube_client_clock(kube);
    bool stands = true;

    for (int i = 0; stands && i < TURNS_MAX; i++) {
        struct kube_error error;
        cJSON *canary = NULL;

        if (i > 0)
            clock->sleep_ms(clock->self, TURN_MS);
        stands = kube_get(kube, &RESOURCE_CANARY, ns, name, &canary, &error) == 0 &&
                 json_at(canary, "metadata", "annotations", COMMAND_ANNOTATION, NULL);
        if (i == 0)
            release_read(canary, ret_release);
        json_free(canary);
    }
}

cJSON *command_patch(const struct command_order *order, const char *release)
{
    char at[KUBE_TIME_MAX], *text;
    cJSON *value, *annotations;

    kube_time_format(at, order->now_ms);
    /* Each text is obeyed once, and `at` has whole seconds, so the id tells two commands apart. */
    value = build_object("command", build_str(order->command), "who", build_str(order->who), "why",
                         build_str(order->why), "at", build_str(at), "id", build_int(order->now_ms),
                         "revision", build_given(release), NULL);
    text = json_print(value);
    annotations = build_object(COMMAND_ANNOTATION, build_str(text), PAUSED_WITH_ALL,
                               cJSON_CreateNull(), NULL);
    free(text);
    json_free(value);
    return build_object("metadata", build_object("annotations", annotations, NULL), NULL);
}

int operator_command(struct kube_client *kube, const char *ns, const char *name,
                     const struct command_order *order, struct kube_error *reterr)
{
    char shown[RELEASE_NAME_SIZE];
    cJSON *patch;
    int code;

    wait_for_turn(kube, ns, name, shown);
    patch = command_patch(order, order->release ? order->release : shown);
    code =
        kube_patch(kube, &RESOURCE_CANARY, ns, name, NULL, KUBE_PATCH_MERGE, patch, NULL, reterr);
    json_free(patch);
    return code;
}
