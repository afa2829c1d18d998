/* The ways of shifting, and the one place that chooses among them. */
#include "adapters/operator/ask/shifting.h"

#include <string.h>

#include "adapters/operator/ask/by_pods.h"
#include "adapters/operator/ask/in_place.h"

/* ---- for a way that has nothing to do ---- */

static void nothing(struct op_tick *t)
{
    (void)t;
}

static void nothing_to_end(struct op_tick *t, struct answer *answer)
{
    (void)t, (void)answer;
}

static bool always_reachable(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    (void)t, (void)ask, (void)answer;
    return false;
}

static const struct split *no_split(struct op_tick *t, struct split *ret_split)
{
    (void)t, (void)ret_split;
    return NULL;
}

static bool no_trade(struct op_tick *t, const struct pods_move *m, struct answer *answer)
{
    (void)t, (void)m, (void)answer;
    return false;
}

static bool no_scaler(struct op_tick *t)
{
    (void)t;
    return false;
}

static bool no_watch(const struct op_tick *t, const struct status *status)
{
    (void)t, (void)status;
    return false;
}

static bool always_watch(const struct op_tick *t, const struct status *status)
{
    (void)t, (void)status;
    return true;
}

/* ---- the rows ---- */

/* A mesh, a gateway or an ingress; also blue/green with plain Services, whose router is empty. */
#define BY_ROUTES                                                                                  \
    .has_service = true, .side = side_get, .canary_ready = target_ready, .get = by_routes_get,     \
    .scale_up = by_routes_scale_up, .scale_up_again = by_routes_scale, .promoted = nothing,        \
    .ended = nothing_to_end, .is_unreachable = always_reachable, .split = no_split,                \
    .trade = no_trade, .primary_has_scaler = no_scaler, .watches_target = no_watch,                \
    .watch_more = nothing, .follow = by_routes_follow, .meanwhile = by_routes_follow,              \
    .trim = nothing, .hold = nothing

static const struct shifting by_routes = {BY_ROUTES, .write = by_routes_write,
                                          .read_selector = nothing};
static const struct shifting by_nginx = {BY_ROUTES, .moves_selector = true, .write = by_nginx_write,
                                         .read_selector = by_nginx_read_selector};

static const struct shifting by_pods = {
    .asks = by_pods_asks,
    .has_service = true,
    .moves_selector = true,
    .sizes_sides = true,
    .side = side_get,
    .canary_ready = target_ready,
    .get = by_pods_get,
    .write = by_pods_write,
    .read_selector = by_pods_read_selector,
    .scale_up = by_pods_scale_up,
    .scale_up_again = by_pods_scale_up_again,
    .promoted = by_pods_promoted,
    .ended = by_pods_end,
    .is_unreachable = by_pods_unreachable,
    .split = by_pods_split,
    .trade = by_pods_trade,
    .primary_has_scaler = by_pods_primary_has_scaler,
    .watches_target = no_watch,
    .watch_more = by_pods_watch_primary,
    .follow = by_pods_follow,
    .meanwhile = by_pods_follow,
    .trim = nothing,
    .hold = nothing,
};

static const struct shifting worker = {
    .asks = by_pods_asks,
    .moves_selector = true,
    .sizes_sides = true,
    .caps_scaler = true,
    .side = side_get,
    .canary_ready = target_ready,
    .get = by_pods_get,
    .write = by_pods_write,
    .read_selector = by_pods_read_selector,
    .scale_up = by_pods_scale_up,
    .scale_up_again = by_pods_scale_up_again,
    .promoted = by_pods_promoted,
    .ended = by_pods_end,
    .is_unreachable = always_reachable,
    .split = by_pods_split,
    .trade = by_pods_trade,
    .primary_has_scaler = by_pods_primary_has_scaler,
    .watches_target = worker_watches_target,
    .watch_more = worker_watch_more,
    .follow = worker_follow,
    .meanwhile = worker_follow,
    .trim = worker_trim,
    .hold = worker_hold,
};

#define IN_PLACE                                                                                   \
    .asks = in_place_asks, .sizes_sides = true, .selects_hash = true, .holds_pushes = true,        \
    .side = in_place_side, .canary_ready = in_place_canary_ready, .get = in_place_get,             \
    .read_selector = nothing, .primary_has_scaler = no_scaler, .watches_target = always_watch,     \
    .watch_more = nothing, .follow = nothing, .meanwhile = in_place_meanwhile, .trim = nothing,    \
    .hold = in_place_follow

static const struct shifting in_place = {IN_PLACE, .has_service = true};
static const struct shifting worker_in_place = {IN_PLACE};

const struct shifting *shifting_of(const struct op_tick *t)
{
    if (t->spec->in_place)
        return t->spec->is_worker ? &worker_in_place : &in_place;
    if (t->spec->is_worker)
        return &worker;
    if (t->spec->weight_by_pods)
        return &by_pods;
    if (strcmp(t->spec->provider, "nginx") == 0 && deviates(t->spec, USERS_FOLLOW_PODS))
        return &by_nginx;
    return &by_routes;
}
