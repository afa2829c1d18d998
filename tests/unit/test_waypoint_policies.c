/* Istio's policies that name the application's Service also apply to the Services of both sides. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define REF(name) "{kind: Service, group: '', name: " name "}"
#define FOR(name) "targetRefs: [" REF(name) "]"
#define ALLOW(path) "rules: [{to: [{operation: {paths: [" path "]}}]}]"
#define SIDES                                                                                      \
    "[{\"group\":\"\",\"kind\":\"Service\",\"name\":\"podinfo-primary\"},"                         \
    "{\"group\":\"\",\"kind\":\"Service\",\"name\":\"podinfo-canary\"}]"

static const struct resource *const authorization = &RESOURCE_ISTIO_AUTHORIZATION;
static const struct resource *const authentication = &RESOURCE_ISTIO_REQUEST_AUTH;

static void policy(const struct resource *r, const char *name, const char *spec)
{
    apply("{apiVersion: %s/%s, kind: %s, metadata: {name: %s, namespace: test}, spec: {%s}}",
          r->group, r->version, r->kind, name, spec);
}

static void start(void)
{
    setup();
    opworld_add_kind(&w, authorization);
    opworld_add_kind(&w, authentication);
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", "{name: http, port: 80}");
}

static void install(void)
{
    canary("istio", "", "");
    run_until("Initialized");
}

static const char *copy_of_paths(void)
{
    return shown(json_get(get(authorization, "paths-podinfo-primary"), "spec"));
}

static const char *const attachments[] = {
    FOR("podinfo") ", " ALLOW("/shop"),
    "targetRef: {kind: Service, name: podinfo}, " ALLOW("/shop"),
    "targetRefs: [" REF("db") ", {kind: Service, group: core, name: podinfo}], " ALLOW("/shop"),
};

START_TEST(a_new_canary_gets_one_copy_for_both_sides)
{
    policy(authorization, "paths", attachments[_i]);
    policy(authentication, "tokens", FOR("podinfo") ", jwtRules: [{issuer: shop}]");
    install();
    ck_assert_str_eq(copy_of_paths(),
                     "{\"rules\":[{\"to\":[{\"operation\":{\"paths\":[\"/shop\"]}}]}"
                     "],\"targetRefs\":" SIDES "}");
    ck_assert_str_eq(shown(json_get(get(authentication, "tokens-podinfo-primary"), "spec")),
                     "{\"jwtRules\":[{\"issuer\":\"shop\"}],\"targetRefs\":" SIDES "}");
    ck_assert_ptr_null(routed());
    expect_no_writes();
}
END_TEST

START_TEST(the_copy_follows_its_source)
{
    policy(authorization, "paths", attachments[0]);
    install();
    policy(authorization, "paths", FOR("podinfo") ", " ALLOW("/cart"));
    policy(authorization, "more", FOR("podinfo") ", " ALLOW("/more"));
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_nonnull(strstr(copy_of_paths(), "/cart"));
    ck_assert_ptr_nonnull(get(authorization, "more-podinfo-primary"));
    policy(authorization, "paths", FOR("db") ", " ALLOW("/cart"));
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(copy_of_paths(), "");
}
END_TEST

/* clang-format off */
static const struct uncopied {
    const char *spec, *other; /* of two policies */
    bool alerts;
} uncopied[] = {
    {FOR("db") ", " ALLOW("/shop"), nullptr, false},
    {"targetRefs: [{kind: Gateway, group: gateway.networking.k8s.io, name: podinfo}]", nullptr, false},
    {"targetRefs: [{kind: Service, group: serving.knative.dev, name: podinfo}]", nullptr, false},
    {"targetRefs: [" REF("podinfo") ", " REF("podinfo-primary") "], " ALLOW("/shop"), nullptr, false},
    {FOR("podinfo") ", " ALLOW("/shop"), FOR("podinfo-primary") ", " ALLOW("/shop"), false},
    {FOR("podinfo") ", " ALLOW("/shop"), FOR("podinfo-primary") ", " ALLOW("/admin"), true},
};
/* clang-format on */

START_TEST(other_subjects_and_the_users_own_copies_get_none)
{
    policy(authorization, "paths", uncopied[_i].spec);
    if (uncopied[_i].other != nullptr)
        policy(authorization, "mine", uncopied[_i].other);
    install();
    ck_assert_str_eq(copy_of_paths(), "");
    ck_assert((routed() != nullptr) == uncopied[_i].alerts);
}
END_TEST

/* Policies that come while no operator runs look like those that an upgrade finds. */
START_TEST(an_installed_canary_alerts_and_copies_all_at_the_next_edit)
{
    w.options.deviations = _i == 0 ? PROFILE_DEFAULT : PROFILE_FLAGGER_1_44;
    install();
    w.options.deviations = PROFILE_DEFAULT;
    policy(authorization, "paths", attachments[0]);
    policy(authorization, "more", FOR("podinfo") ", " ALLOW("/more"));
    policy(authentication, "tokens", FOR("podinfo") ", jwtRules: [{issuer: shop}]");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    ck_assert_ptr_nonnull(strstr(shown(routed()), "AuthorizationPolicy paths.test is for Service"));
    ck_assert(!*copy_of_paths() && !get(authentication, "tokens-podinfo-primary"));
    policy(authorization, "paths", FOR("podinfo") ", " ALLOW("/cart"));
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_nonnull(strstr(copy_of_paths(), "/cart"));
    ck_assert_ptr_nonnull(get(authorization, "more-podinfo-primary"));
    ck_assert_ptr_nonnull(get(authentication, "tokens-podinfo-primary"));
    ck_assert_ptr_null(routed());
    expect_no_writes();
}
END_TEST

static const struct test tests[] = {
    GROUP("all", .setup = start, .teardown = teardown),
    TEST_EACH(a_new_canary_gets_one_copy_for_both_sides, attachments),
    TEST(the_copy_follows_its_source),
    TEST_EACH(other_subjects_and_the_users_own_copies_get_none, uncopied),
    TEST_TIMES(an_installed_canary_alerts_and_copies_all_at_the_next_edit, 2),
};

int main(void)
{
    return suite_run("waypoint policies", tests, COUNT(tests));
}
