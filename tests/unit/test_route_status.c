/*
 * What a gateway answers in the status of a route, and what a rollout makes of it. The conditions
 * are those that the gateways write: Linkerd 2.20 names no generation, NGINX Gateway Fabric 2.6
 * refuses filters of backends while the route stays accepted.
 */
#include <check.h>
#include <string.h>

#include "adapters/base/json.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define STATUS "/apis/gateway.networking.k8s.io/v1/namespaces/test/httproutes/podinfo/status"
#define ANSWERS 2000

static struct opworld w;

static const char httproutes[] =
    "apiVersion: apiextensions.k8s.io/v1\n"
    "kind: CustomResourceDefinition\n"
    "metadata: {name: httproutes.gateway.networking.k8s.io}\n"
    "spec:\n"
    "  group: gateway.networking.k8s.io\n"
    "  scope: Namespaced\n"
    "  names: {plural: httproutes, singular: httproute, kind: HTTPRoute}\n"
    "  versions:\n"
    "    - name: v1\n"
    "      served: true\n"
    "      storage: true\n"
    "      subresources: {status: {}}\n"
    "      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}\n";

static const char canary[] =
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: gatewayapi:v1\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
    "  service:\n"
    "    port: 80\n"
    "    gatewayRefs: [{group: core, kind: Service, name: podinfo, namespace: test, port: 80}]\n"
    "  analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}\n";

/* What the gateway says while the canary gets no traffic, and while it does. */
struct gateway {
    const char *name;
    const char *at_rest, *split; /* conditions; %G is the generation that it has seen */
    const char *phase, *event;   /* how the release ends, and what an Event says then */
};
#define YES(type) "{\"type\":\"" type "\",\"status\":\"True\",\"reason\":\"" type "\"%G}"
#define NO(type)                                                                                   \
    "{\"type\":\"" type "\",\"status\":\"False\",\"reason\":\"UnsupportedValue\","                 \
    "\"message\":\"filters are not supported\"%G}"
#define QUOTE                                                                                      \
    "HTTPRoute podinfo.test is refused by podinfo: ResolvedRefs is False, UnsupportedValue: "      \
    "filters are not supported"
static const struct gateway gateways[] = {
    {"takes the route", YES("Accepted") "," YES("ResolvedRefs"),
     YES("Accepted") "," YES("ResolvedRefs"), "Succeeded", "Promotion completed"},
    {"refuses the backends of a split", YES("Accepted") "," YES("ResolvedRefs"),
     YES("Accepted") "," NO("ResolvedRefs"), "Failed", "Rolling back podinfo.test because " QUOTE},
    {"refuses every route", YES("Accepted") "," NO("ResolvedRefs"),
     YES("Accepted") "," NO("ResolvedRefs"), "Initialized", QUOTE},
};

static const struct gateway *gateway;
static bool names_generation;
static const char *other_entry = ""; /* of another controller for the same parent, and a comma */

#define PARENT                                                                                     \
    "\"parentRef\":{\"group\":\"core\",\"kind\":\"Service\",\"name\":\"podinfo\","                 \
    "\"namespace\":\"test\",\"port\":80}"

static int64_t canary_weight(struct opworld *world)
{
    const cJSON *route =
        simkube_get(world->k, "gateway.networking.k8s.io", "httproutes", "test", "podinfo");
    const cJSON *rule = cJSON_GetArrayItem(json_at(route, "spec", "rules", NULL), 0);

    return json_int(cJSON_GetArrayItem(json_get(rule, "backendRefs"), 1), "weight", -1);
}

static void answer(struct opworld *world)
{
    const cJSON *route =
        simkube_get(world->k, "gateway.networking.k8s.io", "httproutes", "test", "podinfo");
    struct strbuf text = STRBUF_INIT;

    if (route == NULL)
        return;
    strbuf_addf(&text, "{\"status\":{\"parents\":[%s{\"controllerName\":\"x\"," PARENT
                       ",\"conditions\":[", other_entry);
    for (const char *s = canary_weight(world) > 0 ? gateway->split : gateway->at_rest; *s; s++) {
        if (strncmp(s, "%G", 2) != 0) {
            strbuf_addc(&text, *s);
            continue;
        }
        if (names_generation)
            strbuf_addf(&text, ",\"observedGeneration\":%lld",
                        (long long)json_int(json_get(route, "metadata"), "generation", 0));
        s++;
    }
    strbuf_adds(&text, "]}]}}");
    opworld_patch(world, STATUS, strbuf_str(&text));
    strbuf_release(&text);
}

static void release(void)
{
    static struct opworld_act acts[ANSWERS + 1]; /* ends with one without an act */

    for (int i = 0; i < ANSWERS; i++)
        acts[i] = (struct opworld_act){1000 + i * 500, answer};
    opworld_init(&w, 11);
    w.acts = acts;
    opworld_apply(&w, httproutes);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, canary);
    opworld_run_for(&w, 120000);
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"podinfo\","
                  "\"image\":\"podinfo:2\"}]}}}}");
    opworld_run_for(&w, 600000);
}

/* Each gateway once with generations in its conditions and once without. */
START_TEST(a_release_ends_as_the_gateway_says)
{
    gateway = &gateways[_i / 2];
    names_generation = _i % 2 == 0;
    release();
    ck_assert_msg(strcmp(opworld_status(&w, "podinfo", "phase"), gateway->phase) == 0,
                  "%s: %s, not %s", gateway->name, opworld_status(&w, "podinfo", "phase"),
                  gateway->phase);
    ck_assert_msg(opworld_events_hold(&w, gateway->event), "%s: no Event says %s", gateway->name,
                  gateway->event);
    ck_assert_int_eq(canary_weight(&w), 0);
    opworld_release(&w);
}
END_TEST

#define OLD_ENTRY(status, generation)                                                              \
    "{\"controllerName\":\"old\"," PARENT ",\"conditions\":[{\"type\":\"Accepted\","               \
    "\"status\":\"" status "\",\"observedGeneration\":" generation "}]},"

static const struct two_controllers {
    const char *old_entry;
    int gateway;
    const char *phase, *event;
} two_controllers[] = {
    {OLD_ENTRY("True", "1"), 0, "Succeeded", "Promotion completed"},
    {OLD_ENTRY("False", "0"), 0, "Succeeded", "Promotion completed"},
    {OLD_ENTRY("True", "1"), 1, "Failed", QUOTE " (controller x)"},
    /* This controller has seen the current route, so it may be live. */
    {OLD_ENTRY("False", "1"), 0, "Initialized", "Accepted is False (controller old)"},
};

START_TEST(only_a_live_controller_holds_a_release)
{
    const struct two_controllers *c = &two_controllers[_i / 2];

    gateway = &gateways[c->gateway];
    other_entry = c->old_entry;
    names_generation = _i % 2 == 0;
    release();
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), c->phase);
    ck_assert_msg(opworld_events_hold(&w, c->event), "no Event says %s", c->event);
    opworld_release(&w);
}
END_TEST

START_TEST(a_policys_entry_does_not_hide_a_stalled_gateway)
{
    static const struct gateway policy = {.at_rest = YES("example.com/AuthPolicyAffected"),
                                          .split = YES("example.com/AuthPolicyAffected")};

    gateway = &policy;
    other_entry = OLD_ENTRY("True", "1");
    names_generation = true;
    release();
    ck_assert_str_ne(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert(opworld_events_hold(&w, "says Accepted True of generation 1"));
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST(a_policys_entry_does_not_hide_a_stalled_gateway),
    TEST_TIMES(a_release_ends_as_the_gateway_says, 2 * COUNT(gateways)),
    TEST_TIMES(only_a_live_controller_holds_a_release, 2 * COUNT(two_controllers)),
};

int main(void)
{
    return suite_run("route_status", tests, COUNT(tests));
}
