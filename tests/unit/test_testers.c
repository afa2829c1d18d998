/* coalmine.dev/testers: one permanent rule, in first place, that follows the weight. */
#include "adapters/router/router.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define STEPS "stepWeights: [20, 50]"
#define MANY_STEPS "stepWeights: [5, 10, 15, 20, 25, 30, 35, 40, 45, 50]"
#define COOKIES ", sessionAffinity: {cookieName: new, primaryCookieName: old}"

static const struct way {
    const char *provider, *annotations, *service;
    const struct resource *kind;
    const char *path, *rules, *matches, *backends;
} ways[] = {
    {"gatewayapi:v1", ", coalmine.dev/route-filters: traefik.io/Middleware/login",
     "gatewayRefs: [{name: web}]", &RESOURCE_GATEWAY_V1_HTTPROUTE,
     "/apis/gateway.networking.k8s.io/v1/namespaces/test/httproutes/podinfo", "rules", "matches",
     "backendRefs"},
    {"istio", "", "gateways: [web], hosts: [shop.test]", &RESOURCE_ISTIO_VIRTUAL_SERVICE,
     "/apis/networking.istio.io/v1beta1/namespaces/test/virtualservices/podinfo", "http", "match",
     "route"},
};

static const struct way *way;
static struct strbuf course; /* "TESTERS/OTHERS" after each change, as the canary's two weights */

static int64_t canary_weight(const cJSON *rule)
{
    return json_int(cJSON_GetArrayItem(json_get(rule, way->backends), 1), "weight", 0);
}

static bool asks_for_header(const cJSON *rule)
{
    return strstr(shown(json_get(rule, way->matches)), "x-tester") != NULL;
}

/* What all the paths of a rule do besides choosing a side. */
static cJSON *treatment(const cJSON *rule)
{
    cJSON *rest = build_copy(rule);

    json_remove(rest, way->matches);
    json_remove(rest, way->backends);
    json_remove(rest, "mirror");
    return rest;
}

static void expect_sound(const cJSON *rules)
{
    const cJSON *first = rules->child;
    const cJSON *last = cJSON_GetArrayItem(rules, (int)json_count(rules) - 1);
    cJSON *of_testers = treatment(first);
    cJSON *of_others = treatment(last);

    ck_assert(asks_for_header(first));
    for (const cJSON *rule = first->next; rule != NULL; rule = rule->next)
        ck_assert(!asks_for_header(rule));
    ck_assert_msg(json_equal(of_testers, of_others), "%s", shown(rules));
    ck_assert_uint_eq(json_count(json_get(first, way->matches)), 2);
    ck_assert_ptr_nonnull(strstr(shown(first), "/api"));
    ck_assert_ptr_nonnull(strstr(shown(first), "/up"));
    ck_assert_ptr_nonnull(strstr(shown(first), "x-team"));
    ck_assert_ptr_null(strstr(shown(first), "Cookie"));
    json_free(of_testers);
    json_free(of_others);
}

/* Every write is looked at: the rule never vanishes, doubles, or loses a path or a filter. */
static void observe(void *ctx, const struct simkube_write *write)
{
    const cJSON *rules = json_at(write->after, "spec", way->rules, NULL);
    char now[32];
    size_t len;

    (void)ctx;
    if (strcmp(write->resource, way->kind->plural) != 0 || write->verb == SIMKUBE_DELETED)
        return;
    expect_sound(rules);
    len = (size_t)snprintf(
        now, sizeof now, " %d/%d", (int)canary_weight(rules->child),
        (int)canary_weight(cJSON_GetArrayItem(rules, (int)json_count(rules) - 1)));
    if (course.len < len || strcmp(strbuf_str(&course) + course.len - len, now) != 0)
        strbuf_adds(&course, now);
}

static void apply_canary(const char *testers, const char *strategy)
{
    apply("{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, namespace: "
          "test, annotations: {coalmine.dev/testers: '%s'%s}}, spec: {provider: '%s', targetRef: "
          "{apiVersion: apps/v1, kind: Deployment, name: podinfo}, service: {port: 80, %s, "
          "timeout: 5s, headers: {request: {set: {a: b}}}, match: [{uri: {prefix: /api}, headers: "
          "{x-team: {exact: a}}}, {uri: {exact: /up}}]}, analysis: {interval: 10s, threshold: 2, "
          "%s, metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}}}",
          testers, way->annotations, way->provider, way->service, strategy);
}

static void install(int index, const char *strategy)
{
    way = &ways[index % COUNT(ways)];
    strbuf_clear(&course);
    ck_assert_int_eq(simkube_observe(w.k, observe, NULL), 0);
    deploy(1, HTTP(80));
    apply_canary("X-Tester=yes", strategy);
    run_until("Initialized");
}

static const cJSON *live_rules(void)
{
    return json_at(get(way->kind, "podinfo"), "spec", way->rules, NULL);
}

static void begin_release(void)
{
    deploy(2, HTTP(80));
    opworld_run_for(&w, 45000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
}

START_TEST(testers_get_all_of_the_canary_during_the_steps_and_none_at_rest)
{
    install(_i, _i < COUNT(ways) ? STEPS : STEPS COOKIES);
    expect_no_writes();
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_str_eq(strbuf_str(&course), " 0/0 100/20 100/50 0/0");
    expect_no_writes();
}
END_TEST

START_TEST(a_rollback_takes_them_back_in_the_same_write)
{
    install(_i, STEPS);
    w.metric = 50;
    deploy(2, HTTP(80));
    run_until("Failed");
    ck_assert_str_eq(strbuf_str(&course), " 0/0 100/20 0/0");
}
END_TEST

START_TEST(a_second_push_takes_them_back_until_its_first_step)
{
    install(_i, MANY_STEPS);
    begin_release();
    strbuf_clear(&course);
    deploy(3, HTTP(80));
    opworld_run_for(&w, 2 * MINUTE); /* it first waits for the metric's window */
    run_until("Succeeded");
    ck_assert_ptr_nonnull(strstr(strbuf_str(&course), " 0/0 100/5 100/10"));
}
END_TEST

START_TEST(the_weight_is_not_read_from_their_rule)
{
    install(_i, MANY_STEPS);
    deploy(2, HTTP(80));
    for (int i = 0; i < 12; i++) /* each process reads the weight from the route */
        opworld_run_for(&w, 20000);
    ck_assert_str_eq(strbuf_str(&course), " 0/0 100/5 100/10 100/15 100/20 100/25 100/30 100/35 "
                                          "100/40 100/45 100/50 0/0");
}
END_TEST

START_TEST(a_rule_that_somebody_leads_to_no_pods_is_repaired)
{
    cJSON *route;
    cJSON *sides;
    char *text;

    install(_i, STEPS);
    route = build_own(build_copy(get(way->kind, "podinfo")));
    sides = json_get(json_at(route, "spec", way->rules, NULL)->child, way->backends);
    build_set(sides->child, "weight", build_int(0));
    build_set(sides->child->next, "weight", build_int(100));
    text = json_print(route);
    ck_assert_int_eq(opworld_try(&w, "PUT", way->path, text), 200);
    run_until("Initialized");
    ck_assert_str_eq(strbuf_str(&course), " 0/0 100/0 0/0");
    free(text);
    json_free(route);
}
END_TEST

START_TEST(the_annotation_may_come_and_go_in_a_release_and_moves_no_other_user)
{
    int64_t before;

    way = &ways[_i];
    deploy(1, HTTP(80));
    apply_canary("", MANY_STEPS);
    run_until("Initialized");
    begin_release();
    before = canary_weight(live_rules()->child);
    apply_canary("x-tester=yes", MANY_STEPS);
    opworld_run_for(&w, 11000);
    expect_sound(live_rules());
    ck_assert_int_eq(canary_weight(live_rules()->child), 100);
    ck_assert_int_ge(canary_weight(live_rules()->child->next), before);
    apply_canary("", MANY_STEPS);
    opworld_run_for(&w, 11000);
    ck_assert_uint_eq(json_count(live_rules()), 1);
    ck_assert_int_gt(canary_weight(live_rules()->child), before);
    ck_assert_int_lt(canary_weight(live_rules()->child), 100);
}
END_TEST

static int get_live(void *self, const struct resource *r, const char *ns, const char *name,
                    cJSON **ret_object, struct strbuf *reterr_text)
{
    (void)self;
    (void)ns;
    (void)reterr_text;
    *ret_object = build_copy(get(r, name));
    return *ret_object ? 0 : -ENOENT;
}

/* The way back changes only the weights of what is there, and may stop halfway. */
START_TEST(their_rule_never_gets_the_weight_of_a_step)
{
    struct arena *arena = arena_new(0);
    const struct canary_options reading = {.deviations = PROFILE_DEFAULT, .lenient = true};
    const struct router_options options = {.deviations = PROFILE_DEFAULT};
    const struct object_reader world = {NULL, get_live};
    const cJSON *object;
    struct canary said;
    struct diags diags;

    install(_i, STEPS);
    object = get(&RESOURCE_CANARY, "podinfo");
    diags_init(&diags, arena);
    ck_assert_int_eq(
        canary_read(arena, &diags, document_to_read(arena, arena, object), &reading, &said), 0);
    for (int64_t weight = 0; weight <= 30; weight += 30) {
        struct object_plan plan;
        const cJSON *first;

        ck_assert_int_eq(
            router_set_weight(&(struct router_request){&said, object, &options, &world}, weight,
                              &plan),
            0);
        first = json_at(plan.writes[0].object, "spec", way->rules, NULL)->child;
        ck_assert_int_eq(canary_weight(first), weight > 0 ? 100 : 0);
        ck_assert_int_eq(canary_weight(first->next), weight);
        plan_release(&plan);
    }
    diags_release(&diags);
    arena_free(arena);
}
END_TEST

START_TEST(flaggers_profile_writes_no_such_rule)
{
    way = &ways[1];
    w.options.deviations = PROFILE_FLAGGER_1_44;
    deploy(1, HTTP(80));
    apply_canary("x-tester=yes", STEPS);
    run_until("Initialized");
    ck_assert_uint_eq(json_count(live_rules()), 1);
}
END_TEST

static void end(void)
{
    teardown();
    strbuf_release(&course);
}

static const struct test tests[] = {
    GROUP("testers", .setup = setup, .teardown = end),
    TEST_TIMES(testers_get_all_of_the_canary_during_the_steps_and_none_at_rest, 2 * COUNT(ways)),
    TEST_EACH(a_rollback_takes_them_back_in_the_same_write, ways),
    TEST_EACH(a_second_push_takes_them_back_until_its_first_step, ways),
    TEST_EACH(the_weight_is_not_read_from_their_rule, ways),
    TEST_EACH(a_rule_that_somebody_leads_to_no_pods_is_repaired, ways),
    TEST_EACH(the_annotation_may_come_and_go_in_a_release_and_moves_no_other_user, ways),
    TEST_EACH(their_rule_never_gets_the_weight_of_a_step, ways),
    TEST(flaggers_profile_writes_no_such_rule),
};

int main(void)
{
    return suite_run("testers", tests, COUNT(tests));
}
