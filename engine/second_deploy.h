/*
 * engine/second_deploy.h — how long the canary's pods keep their traffic after another deploy.
 *
 * The pods that must take that traffic may not be ready yet. In a rollback, they get a minute. A
 * deploy during the analysis is no rollback, unless the replaced version has failed a check or was
 * aborted. So its pods serve until others are ready, or until the progress deadline. In a
 * promotion, they serve until the primary has three quarters of its pods.
 */
#ifndef COALMINE_ENGINE_SECOND_DEPLOY_H
#define COALMINE_ENGINE_SECOND_DEPLOY_H

#include "engine/enough_pods.h"
#include "engine/hurry.h"
#include "engine/in_place.h"

/* What a driver knows of the target now. */
struct second_deploy {
    struct hurry_facts version;
    bool resembles_earlier; /* it matches an earlier version, apart from a restart or the like */
    bool has_ready_pods;    /* of its present template; read only behind a router */
    /* A command is pending, the Canary is deleted, or the old pods leave no room for new ones. */
    bool cannot_wait;
};

/* In copy mode: how long this move may wait for pods in all. Ask again while it waits. */
ms_t second_deploy_wait_ms(const struct rollout *r, const struct spec *s,
                           const struct second_deploy *d, const struct pods_move *m);
/*
 * In-place mode: when the SET_LEAVING pods must stop. `due_ms` is the previous result, or 0 on the
 * first call.
 */
ms_t second_deploy_leaving_due_ms(const struct rollout *r, const struct spec *s,
                                  const struct second_deploy *d, ms_t due_ms, ms_t now_ms);
/* Do leaving pods keep the new version from starting? Then its deadline does not run yet. */
bool second_deploy_waits_for_room(const struct in_place_pods *p);

#endif
