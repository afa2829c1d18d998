/*
 * testbed/story/users.h — where the users of a Canary are, as the cluster stands, whoever wrote it.
 * Nothing here asks what the operator thinks.
 */
#ifndef COALMINE_STORY_USERS_H
#define COALMINE_STORY_USERS_H

#include <stdbool.h>
#include <stddef.h>

#include "adapters/base/json.h"
#include "testbed/simkube/api.h"
#include "testbed/story/namespaces.h"

/* Percent of the users that each side gets, and the pods that may answer them there. */
struct story_users {
    bool known; /* something routes them */
    bool fixed; /* by one Service alone, which knows no shares: they stay at the primary */
    bool work;  /* a worker: the share follows the ready pods, whoever has started them */
    bool by_nginx;
    bool is_cut_off; /* the proxy serves nobody, whatever the shares */
    int share[SIDES];
    size_t ready[SIDES];
    size_t left_out; /* ready pods of the primary that a Service for both sides does not select */
};

/* Percent to each side, as objects of a mesh say it, or a Service that is used without one. */
struct route_shares {
    bool known;
    int share[SIDES]; /* the most that any rule sends there */
    int weight;       /* what the last rule sends to the canary: those before it match requests */
    int bad_sum;      /* of a rule whose weights do not make 100, -1 for 0; or 0 */
};
/* Do objects of this resource hold a mesh's routes? */
bool users_are_routed_by(const char *plural);
/* `object` may be NULL. */
struct route_shares users_in_object(const cJSON *object, const char *service);
/* Where several providers have routes, those that give the canary most. */
struct route_shares users_in_routes(const struct simkube *k, const char *service,
                                    bool with_service);

/* `canary`: the object; sides as in enum story_side. */
struct story_users users_of(const struct simkube *k, const cJSON *canary);
/* Set the shares as if each of these pods had as many users. */
void users_spread(struct story_users *u, const size_t pods[SIDES]);
/* Is some share led to a side without a ready pod? */
bool users_are_lost(const struct story_users *u);
/* The name of a Canary's Services, before -primary and -canary. */
const char *users_service(const cJSON *canary);
/* Another hand leads the users elsewhere: the object of the routes with these shares. False when it
 * holds none. */
bool users_lead(cJSON *routes, const char *service, const int share[SIDES]);

#endif
