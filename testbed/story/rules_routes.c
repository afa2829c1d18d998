/* Rules for the operator's writes of routes, and of what must agree with them. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define RECOUNT_MS 1100 /* an operator that waits for pods counts them every second */

static size_t ready_pods(const struct stage *s, const char *target, enum story_side side)
{
    const cJSON *labels =
        json_at(stage_side(s, target, side), "spec", "selector", "matchLabels", NULL);

    return labels ? story_ready_pods(s->k, labels) : 0;
}

/* Another target has pods of its own while no Service selects them. They are no canary then. */
static size_t ready_on(const struct stage *s, const struct watched *w, enum story_side side)
{
    size_t count = ready_pods(s, w->target, side);
    const cJSON *other, *service;

    if (!*w->other_target)
        return count;
    other = json_at(stage_side(s, w->other_target, SIDE_CANARY), "spec", "selector", "matchLabels",
                    NULL);
    service = stage_object(s, "services", w->service, "-canary");
    if (side == SIDE_PRIMARY || json_equal(json_at(service, "spec", "selector", NULL), other))
        count += ready_pods(s, w->other_target, side);
    return count;
}

static struct route_shares routes_now(const struct stage *s, const struct watched *w)
{
    return users_in_routes(s->k, w->service, w->has_no_mesh);
}

int canary_weight_seen(const struct stage *s, const struct watched *w)
{
    struct route_shares r = routes_now(s, w);

    return !r.known ? -1 : asked_by(s, w).has_steps ? r.weight : r.share[SIDE_CANARY];
}

void rules_note_ready(const struct stage *s, struct watched *w)
{
    for (int i = 0; i < SIDES; i++) {
        const bool is_ready = ready_on(s, w, (enum story_side)i) > 0;

        if (is_ready || w->written.was_ready[i])
            w->written.ready_ms[i] = stage_now(s);
        w->written.was_ready[i] = is_ready;
    }
}

/*
 * How long after a side has lost its last pod may a write still send it more traffic? With delayed
 * or refused calls, the write may have been decided long before.
 */
static ms_t ready_grace_ms(const struct stage *s, const struct watched *w)
{
    const struct story_asked a = asked_by(s, w);

    if (s->story->has_delays || refusals_of(s).were_met)
        return GRACE_MS;
    return RECOUNT_MS + hooks_take_ms(s, &a);
}

/* A side that is sent more traffic has ready pods, or had some when the write was decided. */
static void judge_sides(struct stage *s, const struct watched *w, const struct route_shares *was,
                        const struct route_shares *now)
{
    const size_t ready[SIDES] = {ready_on(s, w, SIDE_PRIMARY), ready_on(s, w, SIDE_CANARY)};

    for (int i = 0; i < SIDES; i++) {
        bool had_pods = release_has(s, PODS_FALL) &&
                        w->written.ready_ms[i] + ready_grace_ms(s, w) > stage_now(s);

        if (now->share[i] > was->share[i] && ready[i] == 0 && ready[1 - i] > 0 && !had_pods)
            rule_broken(s, RULE_READY, w,
                        "%s weight %d -> %d, and only the other side has ready pods",
                        i == SIDE_PRIMARY ? "primary" : "canary", was->share[i], now->share[i]);
    }
}

static bool is_step(const struct story_asked *a, int weight)
{
    const cJSON *step;

    cJSON_ArrayForEach(step, a->step_weights)
    {
        if (weight == step->valueint)
            return true;
    }
    return weight == 0 || (a->step > 0 && weight <= a->last_step &&
                           (weight % a->step == 0 || weight == a->last_step));
}

bool recreates_pods(const struct stage *s, const struct watched *w)
{
    const cJSON *strategy =
        json_at(stage_side(s, w->target, SIDE_CANARY), "spec", "strategy", NULL);

    return strcmp(json_text(strategy, "type"), "Recreate") == 0;
}

/* Only the timed rules count w->served. Without them, a canary that has all traffic gives the
 * number. */
static bool primary_lacks_pods(struct stage *s, const struct watched *w, int weight)
{
    const bool counts_canary = !is_prompt(s) && weight == 100;

    return ready_on(s, w, SIDE_PRIMARY) < (counts_canary ? ready_on(s, w, SIDE_CANARY) : w->served);
}

/*
 * After a promotion the primary may turn out broken, and its pods may be down at any time: then the
 * canary serves alone. Traffic may go back to the primary in steps, also while the next version is
 * pushed.
 */
static void judge_steps(struct stage *s, const struct watched *w, int was, int now)
{
    struct story_asked a = asked_by(s, w);

    if (!a.has_steps || is_step(&a, now) || release_has(s, BY_HAND))
        return;
    if (now == 100 && (a.watches || sides_run_alike(s, w) || release_has(s, PODS_FALL) ||
                       ready_on(s, w, SIDE_PRIMARY) == 0))
        return;
    if ((now > was || release_has(s, PODS_FALL)) && is_promoting(&w->seen) &&
        (release_has(s, PROMOTES) || may_be_quick_revert(w, &a)) &&
        (sides_run_alike(s, w) || stage_now(s) < w->pushed_ms + SAVE_MS))
        return; /* an urgent version gets the users that it can carry */
    if (now == 100 && recreates_pods(s, w))
        return; /* the promotion stops all pods of the primary */
    if (now < was && primary_lacks_pods(s, w, was))
        return; /* only the users who fit go back at once */
    if (now <= was && a.promotion_step > 0 &&
        (now <= a.last_step || sides_run_alike(s, w) || was - now == a.promotion_step))
        return;
    rule_broken(s, RULE_STEPS, w, "canary weight %d -> %d, the last step is %d", was, now,
                (int)a.last_step);
}

/* A cookie that users are given is in the status already: a crash would lose their session. */
static void judge_cookies(struct stage *s, const struct watched *w, const cJSON *routes)
{
    const cJSON *canary = stage_canary(s, w->name);
    const char *cookie = json_str(json_get(canary, "status"), "sessionAffinityCookie");
    char *text;

    if (json_at(canary, "spec", "analysis", "sessionAffinity", NULL) == NULL)
        return;
    text = json_print(json_get(routes, "spec"));
    if (text && strstr(text, "Max-Age=86400") && (cookie == NULL || strstr(text, cookie) == NULL))
        rule_broken(s, RULE_COOKIES, w, "status has %s", cookie ? cookie : "no cookie");
    free(text);
}

static void judge_filters(struct stage *s, const struct watched *w, const cJSON *routes)
{
    const cJSON *rule;

    if (strchr(json_text(annotations_of(s, w), "coalmine.dev/route-filters"), '/') == NULL)
        return;
    cJSON_ArrayForEach(rule, json_at(routes, "spec", "rules", NULL))
    {
        if (!json_get(cJSON_GetArrayItem(json_get(rule, "filters"), 0), "extensionRef"))
            rule_broken(s, RULE_FILTERS, w, "a rule does not begin with an ExtensionRef");
    }
}

static void judge_testers(struct stage *s, const struct watched *w, const cJSON *routes, int weight)
{
    const cJSON *spec = json_get(routes, "spec");
    const cJSON *rules = json_get(spec, json_get(spec, "http") ? "http" : "rules");
    cJSON *only_first;
    int share;

    if (*json_text(annotations_of(s, w), "coalmine.dev/testers") == '\0')
        return;
    only_first = build_object("spec", build_copy(cJSON_GetArrayItem(rules, 0)), NULL);
    share = users_in_object(only_first, w->service).weight;
    if (share != (weight > 0 ? 100 : 0))
        rule_broken(s, RULE_TESTERS, w, "the first rule gives %d%% at weight %d", share, weight);
    json_free(only_first);
}

static void judge_routes(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    struct route_shares was = users_in_object(write->before, w->service),
                        now = users_in_object(write->after, w->service);

    if (!now.known)
        return;
    if (now.bad_sum && !(was.bad_sum && release_has(s, BY_HAND)))
        rule_broken(s, RULE_SUM, w, "a rule of the routes sums to %d", now.bad_sum);
    judge_steps(s, w, was.weight, now.weight);
    if (now.weight < 100)
        w->written.held = false;
    /* A late write may land on an object of a deleted Canary, just before Kubernetes removes it. */
    if (has_other_owner(write->after, stage_canary(s, w->name)))
        return;
    judge_sides(s, w, &was, &now);
    /* A new Canary adopts the routes of a deleted one with the cookie that they already give. */
    if (!json_equal(json_get(write->before, "spec"), json_get(write->after, "spec")))
        judge_cookies(s, w, write->after);
    judge_filters(s, w, write->after);
    judge_testers(s, w, write->after, now.weight);
}

static size_t ready_behind(const struct stage *s, const cJSON *service)
{
    const cJSON *selector = json_at(service, "spec", "selector", NULL);

    return selector ? story_ready_pods(s->k, selector) : 0;
}

/* The canary's Service has no pods between two rollouts. */
static void judge_service(struct stage *s, const struct watched *w,
                          const struct simkube_write *write)
{
    if (!strstr(write->name, "-canary") && !release_has(s, PODS_FALL) &&
        ready_behind(s, write->before) > 0 && ready_behind(s, write->after) == 0)
        rule_broken(s, RULE_SERVICE, w, "%s selects no ready pod any more", write->name);
}

static void judge_scaling(struct stage *s, const struct watched *w,
                          const struct simkube_write *write)
{
    enum story_side side = strstr(write->name, "-primary") ? SIDE_PRIMARY : SIDE_CANARY;
    int share;

    if (!write->before || pods_asked_of(write->before) == 0 || pods_asked_of(write->after) > 0)
        return;
    share = routes_now(s, w).share[side];
    if (share > 0)
        rule_broken(s, RULE_SCALED_DOWN, w, "%s has weight %d", write->name, share);
}

static void judge_status(struct stage *s, const struct watched *w,
                         const struct simkube_write *write)
{
    const cJSON *before = json_get(write->before, "status"),
                *after = json_get(write->after, "status");
    int64_t was = json_int(before, "canaryWeight", 0), now = json_int(after, "canaryWeight", 0);
    /* Cookies are saved before the routes are written, whatever those say until then. */
    bool saves_cookie = strcmp(json_text(before, "sessionAffinityCookie"),
                               json_text(after, "sessionAffinityCookie")) != 0;
    int routes = canary_weight_seen(s, w);
    struct story_asked a;

    if (routes < 0 || now == routes || (was == now && (!s->settled || saves_cookie)))
        return;
    a = asked_by(s, w);
    /* A watch is stored before it gets all users, so that a crash cannot leave them unwatched. */
    if (a.has_steps && !(a.watches && now == 100) && !release_has(s, BY_HAND))
        rule_broken(s, RULE_STATUS, w, "status %d -> %d, routes %d (phase %s)", (int)was, (int)now,
                    routes, json_text(after, "phase"));
}

void rules_of_routes(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    bool is_service = strcmp(write->resource, "services") == 0;

    if (is_service)
        judge_service(s, w, write);
    if (write_is_workload(write))
        judge_scaling(s, w, write);
    if (write_is_status(write))
        judge_status(s, w, write);
    if (strcmp(write->name, w->service) == 0 &&
        (is_service ? w->has_no_mesh : users_are_routed_by(write->resource)))
        judge_routes(s, w, write);
}
