/*
 * The requests that one release makes to the API server, from the deploy to its success: ten pods,
 * and the steps 10, 25 and 50, with replica-based steps and in in-place mode. It runs in the
 * simulated cluster, so the counts never vary.
 */
#include <stdlib.h>
#include <string.h>

#include "bench/figure.h"
#include "testbed/story/story.h"

#define POD_LISTS_MAX 6.0 /* the release has six ticks */

#define BY_PODS "coalmine.dev/weight-by: pods"
#define IN_PLACE "coalmine.dev/in-place: 'true'"
#define RELEASE "timeline: [{at: 270s, deploy: v2}]\nexpect: {promoted: v2}\n"

#define LIFE(mode, timeline)                                                                       \
    "life: v1\n"                                                                                   \
    "canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [10, 25, 50]}}\n"        \
    "world: {replicas: 10, startup: 5s}\n"                                                         \
    "until: 20m\n" timeline                                                                        \
    "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: "  \
    "{" mode "}}}\n"

static void play(struct swarm *swarm, const char *life, struct story_result *ret_result)
{
    struct arena *arena = arena_new(0);
    struct diags diags;
    struct story story;

    diags_init(&diags, arena);
    if (story_read(arena, &diags, "bench", life, strlen(life), &story) != 0 ||
        story_play(swarm, &story, NULL, NULL, ret_result) != 0 || ret_result->wrong_count > 0) {
        (void)fputs("bench_release: the life went wrong\n", stderr);
        exit(4);
    }
    diags_release(&diags);
    arena_free(arena);
}

int main(void)
{
    static struct story_result rest, release;
    struct swarm *swarm = swarm_new();

    if (swarm == NULL)
        return 4;
    play(swarm, LIFE(BY_PODS, ""), &rest);
    play(swarm, LIFE(BY_PODS, RELEASE), &release);
    figure("release-by-pods-requests", (double)(release.api_requests - rest.api_requests),
           "requests", NO_LIMIT);
    figure_at_most("release-by-pods-pod-lists", (double)(release.pod_lists - rest.pod_lists),
                   "requests", NO_LIMIT, POD_LISTS_MAX);
    play(swarm, LIFE(IN_PLACE, ""), &rest);
    play(swarm, LIFE(IN_PLACE, RELEASE), &release);
    figure("release-in-place-requests", (double)(release.api_requests - rest.api_requests),
           "requests", NO_LIMIT);
    swarm_free(swarm);
    return 0;
}
