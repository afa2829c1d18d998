#include "adapters/router/istio_destination_rule.h"

#include <errno.h>

#include "adapters/base/second_owner.h"
#include "adapters/router/given.h"

/* The fields that Flagger knows. */
static const struct field subset_fields[] = {
    {"name", &SHAPE_OF_STRING, FIELD_KEEP},
    {"labels", &SHAPE_OF_STRING_MAP, FIELD_KEEP},
    {"trafficPolicy", &SHAPE_OF_ISTIO_TRAFFIC_POLICY, FIELD_POINTER},
    END_OF_FIELDS};
static const struct shape subset_shape = {SHAPE_STRUCT, NULL, subset_fields};
static const struct shape subsets_shape = {SHAPE_LIST, &subset_shape, NULL};
static const struct field rule_fields[] = {
    {"host", &SHAPE_OF_STRING, FIELD_KEEP},
    {"trafficPolicy", &SHAPE_OF_ISTIO_TRAFFIC_POLICY, FIELD_POINTER},
    {"subsets", &subsets_shape, FIELD_OMIT},
    END_OF_FIELDS};
static const struct shape rule_shape = {SHAPE_STRUCT, NULL, rule_fields};

static void forget_in_balancer(cJSON *policy)
{
    cJSON *locality = json_at(policy, "loadBalancer", "localityLbSetting", NULL);

    json_remove(json_at(policy, "loadBalancer", "consistentHash", NULL), "httpQueryParameterName");
    if (cJSON_IsFalse(json_get(locality, "enabled")))
        json_remove(locality, "enabled");
}

/*
 * Flagger's types lose sessions by a query parameter, and a locality setting that is turned off,
 * both in the Canary and in the rule.
 */
static cJSON *policy_as_known(const struct call *c, cJSON *spec)
{
    cJSON *port;

    if (deviates(c->options, HASH_QUERY))
        return spec;
    forget_in_balancer(json_get(spec, "trafficPolicy"));
    cJSON_ArrayForEach(port, json_at(spec, "trafficPolicy", "portLevelSettings", NULL))
    {
        forget_in_balancer(port);
    }
    return spec;
}

/* Earlier versions marked the Canary's policy with an empty record. */
static bool has_given_policy(const cJSON *rule)
{
    return json_at(rule, "metadata", "annotations", GIVEN_ANNOTATION, NULL) != NULL;
}

/* May the user have settings in this rule? The rules in a separate mesh cluster have no owner. */
static bool rule_is_shared(const struct call *c, const cJSON *rule)
{
    return deviates(c->options, LEAVE_OTHERS) && !object_has_canary(rule);
}

/* Record in a shared rule whether its policy is the Canary's. */
static cJSON *with_record(const struct call *c, cJSON *rule)
{
    cJSON *metadata = build_child(rule, "metadata");

    if (!rule_is_shared(c, rule))
        return rule;
    given_write(build_child(metadata, "annotations"), "spec",
                c->service->traffic_policy ? build_list(build_str("trafficPolicy"), NULL) : NULL);
    if (json_is_empty(json_get(metadata, "annotations")))
        json_remove(metadata, "annotations");
    return rule;
}

/* Return the `live` rule as it shall be, or NULL if it needs no write. */
static cJSON *updated_rule(const struct call *c, const cJSON *live, const cJSON *wanted)
{
    const bool is_shared = rule_is_shared(c, live);
    const bool has_policy = c->service->traffic_policy != NULL;
    cJSON *now, *spec;

    if (is_shared && !has_policy && !has_given_policy(live))
        return NULL;
    if (!has_policy && json_at(live, "metadata", "annotations", POLICY_COPY_ANNOTATION, NULL))
        return NULL; /* it follows the user's rule for the Service (workload/policies.c) */
    now = policy_as_known(c, shape_decode(&rule_shape, json_get(live, "spec")));
    if (is_shared)
        json_remove(now, "subsets");
    if (!specs_differ_strictly(c, build_copy(wanted), now))
        return is_shared && has_policy != has_given_policy(live) ? with_record(c, build_copy(live))
                                                                 : NULL;
    spec = build_copy(wanted);
    shape_encode(&rule_shape, spec);
    if (is_shared)
        build_set(spec, "subsets", build_copy(json_at(live, "spec", "subsets", NULL)));
    return with_record(c, call_with_spec(c, &rule_shape, live, spec));
}

int istio_reconcile_destination_rule(struct call *c, const char *name)
{
    cJSON *spec = policy_as_known(c, build_object("host", build_str(name), "trafficPolicy",
                                                  build_copy(c->service->traffic_policy), NULL));
    cJSON *live = NULL, *updated;
    int code = plan_get(c->plan, &RESOURCE_ISTIO_DESTINATION_RULE, name, &live);

    plan_prefix(c->plan, "reconcileDestinationRule failed: ");
    if (code == -ENOENT) {
        shape_encode(&rule_shape, spec);
        plan_write(c->plan, WRITE_POST, &RESOURCE_ISTIO_DESTINATION_RULE, name,
                   with_record(c, call_new_object(c, &RESOURCE_ISTIO_DESTINATION_RULE, name, NULL,
                                                  NULL, spec)),
                   "DestinationRule %s.%s create error: ", name, c->ns);
        return 0;
    }
    if (code != 0) {
        json_free(spec);
        return plan_fail(c->plan, code, "DestinationRule %s.%s get query error: %s", name, c->ns,
                         plan_api_error(c->plan));
    }
    updated = updated_rule(c, live, spec);
    if (updated != NULL)
        plan_write(c->plan, WRITE_PUT, &RESOURCE_ISTIO_DESTINATION_RULE, name, updated,
                   "DestinationRule %s.%s update error: ", name, c->ns);
    json_free(spec);
    json_free(live);
    return 0;
}
