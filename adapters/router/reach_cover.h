/* adapters/router/reach_cover.h — whether one route serves the requests of another (reach.h). */
#ifndef COALMINE_ROUTER_REACH_COVER_H
#define COALMINE_ROUTER_REACH_COVER_H

#include "adapters/base/json.h"

/* ---- single hosts, parents and rules ---- */

bool host_covers(const char *wide, const char *host);
bool parent_covers(const char *wide, const char *parent);
bool parent_is_mesh(const char *parent);
bool rule_has_all_paths(const cJSON *rule);
bool rules_have_same_path(const cJSON *a, const cJSON *b);
/*
 * Does the path of the rule `wide` cover that of `rule`? A prefix counts as text, so /api covers
 * /apiv2.
 */
bool path_covers(const cJSON *wide, const cJSON *rule);
/*
 * Does the path of the rule `wide` cover that of `rule`? With `istio`, a prefix counts as text.
 * Otherwise compare whole path segments, as the Gateway API does.
 */
bool prefix_covers(const cJSON *wide, const cJSON *rule, bool istio);
bool rule_leads_to_app(const cJSON *rule, const cJSON *own);

/* ---- whole routes; `own` is the reach of the Canary's route ---- */

/*
 * Does the route `reach` serve a combination of gateway, host and path that no route in the list
 * `others` serves? `out` gets the first few, as in "shop.test/admin at Gateway infra/public", and
 * may be NULL.
 */
bool reach_exceeds(const cJSON *reach, const cJSON *others, struct strbuf *out);
/*
 * Does the Canary's route `own` serve a host and a path that the route `other` sends to the
 * Canary's Service?
 */
bool reach_repeats_part(const cJSON *own, const cJSON *other);
/*
 * Does the route `other` call only the Canary's Service, and only for requests that the Canary's
 * route `own` serves too?
 */
bool reach_repeats_all(const cJSON *own, const cJSON *other);
/*
 * Does the route `other` serve a host of the Canary's route `own` at one of its gateways? The mesh
 * counts only if `own` has no gateway. True if one of them has no hosts, as a delegate has none.
 */
bool reach_shares_entrance(const cJSON *own, const cJSON *other);
/* Is the Canary's route `own` attached to a gateway that the route `other` is not attached to? */
bool reach_adds_gateway(const cJSON *own, const cJSON *other);
/* Can the Canary take the requests of `other` without serving a path on a new gateway or host? */
bool reach_may_merge(const cJSON *own, const cJSON *other);

/* ---- what a Canary widens; `routes` is a list of the user's reaches ---- */

/* Does the Canary's route replace `other`? `is_taken_over` says that both have the same name. */
bool reach_is_replaced(const cJSON *own, const cJSON *other, bool is_taken_over);
/* May the Canary's route get requests of `other`? Without hosts, that cannot be ruled out. */
bool reach_gets_requests(const cJSON *own, const cJSON *other, bool is_taken_over);
/*
 * Would this setting of the route `other` apply to more requests if it were copied to the Canary? A
 * Canary has one value of each setting for all its paths. If `setting` is NULL, any setting counts.
 */
bool reach_would_spread(const cJSON *other, const cJSON *own, const char *setting);
/*
 * List in `out` the paths of the route `other` that would get a setting which only other rules of
 * the user's `routes` had, as in "/message gets the rewrite of /web". `own` summarises the route
 * object generated for the Canary. Only `settings` count, unless that list is NULL. Returns false
 * if there are no such paths.
 */
bool reach_spreads(const cJSON *own, const cJSON *routes, const cJSON *other,
                   const char *const *settings, struct strbuf *out);
/*
 * List in `out` the paths of the user's `routes` that the Canary's route `own` would expose at a
 * new gateway. Returns false if there are none.
 */
bool reach_publishes(const cJSON *own, const cJSON *routes, struct strbuf *out);
/*
 * Can reach_spreads() or reach_publishes() be true? They cannot if all rules for the Canary's
 * Service have the same settings, and apply at all gateways of `own`.
 */
bool reach_may_widen(const cJSON *own, const cJSON *routes);

#endif
