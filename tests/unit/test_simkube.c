/* The simulated cluster as an API server: objects, custom resources, lists and watches. */
#include "testbed/simkube/protobuf.h"
#include "tests/support/simkube_calls.h"
#include "tests/support/suite.h"

static const char widgets[] =
    "{\"apiVersion\":\"apiextensions.k8s.io/"
    "v1\",\"kind\":\"CustomResourceDefinition\",\"metadata\":{\"name\":\"widgets.test.dev\"},"
    "\"spec\":{\"group\":\"test.dev\",\"scope\":\"Namespaced\",\"names\":{\"plural\":\"widgets\","
    "\"kind\":\"Widget\"},\"versions\":[{"
    "\"name\":\"v1\",\"served\":true,\"storage\":true,\"subresources\":{\"status\":{}},\"schema\":{"
    "\"openAPIV3Schema\":{\"type\":\"object\","
    "\"properties\":{\"spec\":{\"type\":\"object\",\"required\":[\"size\"],\"properties\":{"
    "\"size\":{\"type\":\"integer\",\"minimum\":1,"
    "\"maximum\":9},\"color\":{\"type\":\"string\",\"enum\":[\"red\",\"blue\"],\"default\":\"red\"}"
    ",\"every\":{\"type\":\"string\","
    "\"pattern\":\"^\\\\d+(s|m)$\"}}},\"status\":{\"type\":\"object\",\"x-kubernetes-preserve-"
    "unknown-fields\":true}}}}}]}}";
#define WIDGETS "/apis/test.dev/v1/namespaces/default/widgets"

static void install_widgets(void)
{
    ck_assert_int_eq(
        ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", widgets), 201);
}

/* ---- objects ---- */

START_TEST(create_then_get_then_delete)
{
    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    ck_assert_str_eq(text("metadata", "namespace", NULL), "default");
    ck_assert_int_eq(ask("GET", NS "/configmaps/a", NULL), 200);
    ck_assert_str_eq(text("data", "x", NULL), "1");
    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 409);
    ck_assert_str_eq(text("reason", NULL, NULL), "AlreadyExists");
    ck_assert_str_eq(text("message", NULL, NULL), "configmaps \"a\" already exists");
    ck_assert_int_eq(ask("DELETE", NS "/configmaps/a", NULL), 200);
    ck_assert_str_eq(text("status", NULL, NULL), "Success");
    ck_assert_int_eq(ask("GET", NS "/configmaps/a", NULL), 404);
    ck_assert_str_eq(text("message", NULL, NULL), "configmaps \"a\" not found");
}
END_TEST

START_TEST(an_old_version_is_a_conflict)
{
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 1, "x:1")), 201);
    ck_assert_int_eq(patch(APPS "/deployments/web", MERGE,
                           "{\"metadata\":{\"resourceVersion\":\"1\"},\"spec\":{\"replicas\":2}}"),
                     409);
    ck_assert_str_eq(text("reason", NULL, NULL), "Conflict");
    ck_assert_str_eq(text("message", NULL, NULL),
                     "Operation cannot be fulfilled on deployments.apps \"web\": the object has "
                     "been modified; please apply your "
                     "changes to the latest version and try again");
}
END_TEST

START_TEST(generation_rises_with_the_spec_alone)
{
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 1, "x:1")), 201);
    ck_assert_int_eq(number("metadata", "generation"), 1);
    ck_assert_int_eq(
        patch(APPS "/deployments/web", MERGE, "{\"metadata\":{\"labels\":{\"l\":\"1\"}}}"), 200);
    ck_assert_int_eq(number("metadata", "generation"), 1);
    ck_assert_int_eq(patch(APPS "/deployments/web", MERGE, "{\"spec\":{\"replicas\":3}}"), 200);
    ck_assert_int_eq(number("metadata", "generation"), 2);
    ck_assert_int_eq(patch(APPS "/deployments/web/status", MERGE,
                           "{\"status\":{\"replicas\":3},\"spec\":{\"replicas\":9}}"),
                     200);
    ck_assert_int_eq(number("metadata", "generation"), 2);
    ck_assert_int_eq(number("spec", "replicas"), 3);
}
END_TEST

START_TEST(a_write_that_changes_nothing_makes_no_version)
{
    uint64_t before;

    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    before = simkube_version(k);
    ck_assert_int_eq(patch(NS "/configmaps/a", MERGE, "{\"data\":{\"x\":\"1\"}}"), 200);
    ck_assert_uint_eq(simkube_version(k), before);
}
END_TEST

START_TEST(strategic_merge_finds_containers_by_name)
{
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 1, "x:1")), 201);
    ck_assert_int_eq(patch(APPS "/deployments/web", STRATEGIC,
                           "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"c\","
                           "\"image\":\"x:2\"},{\"name\":\"d\",\"image\":"
                           "\"y:1\"}]}}}}"),
                     200);
    const cJSON *list = json_at(answer, "spec", "template", "spec", "containers", (char *)NULL);
    ck_assert_int_eq(cJSON_GetArraySize(list), 2);
    ck_assert_str_eq(json_str_or(list->child, "image", ""), "x:2");
    ck_assert_str_eq(json_str_or(list->child, "terminationMessagePolicy", ""), "File");
}
END_TEST

START_TEST(json_patch_tests_before_it_writes)
{
    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    ck_assert_int_eq(
        patch(NS "/configmaps/a", JSON_PATCH,
              "[{\"op\":\"test\",\"path\":\"/data/x\",\"value\":\"1\"},{\"op\":\"add\",\"path\":\"/"
              "data/y~1z\",\"value\":\"2\"}]"),
        200);
    ck_assert_str_eq(text("data", "y/z", NULL), "2");
    ck_assert_int_eq(patch(NS "/configmaps/a", JSON_PATCH,
                           "[{\"op\":\"remove\",\"path\":\"/data/x\"},{\"op\":\"test\",\"path\":\"/"
                           "data/x\",\"value\":\"1\"}]"),
                     422);
    ck_assert_int_eq(ask("GET", NS "/configmaps/a", NULL), 200);
    ck_assert_str_eq(text("data", "x", NULL), "1");
}
END_TEST

START_TEST(dry_run_answers_and_stores_nothing)
{
    uint64_t before = simkube_version(k);

    ck_assert_int_eq(ask("POST", NS "/configmaps?dryRun=All", config_a), 201);
    ck_assert_uint_eq(simkube_version(k), before);
    ck_assert_int_eq(ask("GET", NS "/configmaps/a", NULL), 404);
}
END_TEST

START_TEST(a_finalizer_keeps_a_deleted_object)
{
    install_widgets();
    ck_assert_int_eq(ask("POST", WIDGETS,
                         "{\"apiVersion\":\"test.dev/"
                         "v1\",\"kind\":\"Widget\",\"metadata\":{\"name\":\"w\",\"finalizers\":["
                         "\"test.dev/f\"]},"
                         "\"spec\":{\"size\":2}}"),
                     201);
    ck_assert_int_eq(ask("DELETE", WIDGETS "/w", NULL), 200);
    ck_assert_int_eq(number("metadata", "generation"), 2);
    ck_assert_int_eq(ask("GET", WIDGETS "/w", NULL), 200);
    ck_assert_str_ne(text("metadata", "deletionTimestamp", NULL), "(none)");
    ck_assert_int_eq(patch(WIDGETS "/w", MERGE, "{\"metadata\":{\"finalizers\":null}}"), 200);
    ck_assert_int_eq(ask("GET", WIDGETS "/w", NULL), 404);
}
END_TEST

/* ---- custom resources ---- */

static const struct schema_case {
    const char *name, *spec;
    int status;
    const char *message;
} schema_cases[] = {
    {"good", "{\"size\":2,\"every\":\"10s\"}", 201, NULL},
    {"missing field", "{}", 422, "Widget.test.dev \"w\" is invalid: spec.size: Required value"},
    {"wrong type", "{\"size\":\"2\"}", 422,
     "Widget.test.dev \"w\" is invalid: spec.size: Invalid value: \"string\": spec.size in body "
     "must be of type integer: \"string\""},
    {"too small", "{\"size\":0}", 422,
     "Widget.test.dev \"w\" is invalid: spec.size: Invalid value: 0: spec.size in body should be "
     "greater than or equal to 1"},
    {"too large", "{\"size\":10}", 422,
     "Widget.test.dev \"w\" is invalid: spec.size: Invalid value: 10: spec.size in body should be "
     "less than or equal to 9"},
    {"not among the choices", "{\"size\":1,\"color\":\"green\"}", 422,
     "Widget.test.dev \"w\" is invalid: spec.color: Unsupported value: \"green\": supported "
     "values: \"red\", \"blue\""},
    {"pattern", "{\"size\":1,\"every\":\"10h\"}", 422,
     "Widget.test.dev \"w\" is invalid: spec.every: Invalid value: \"10h\": spec.every in body "
     "should match '^\\d+(s|m)$'"},
};

START_TEST(schemas_judge_custom_resources)
{
    const struct schema_case *c = &schema_cases[_i];
    char body[300];

    install_widgets();
    snprintf(body, sizeof(body),
             "{\"apiVersion\":\"test.dev/"
             "v1\",\"kind\":\"Widget\",\"metadata\":{\"name\":\"w\"},\"spec\":%s}",
             c->spec);
    ck_assert_msg(ask("POST", WIDGETS, body) == c->status, "%s: %s", c->name,
                  text("message", NULL, NULL));
    if (c->message)
        ck_assert_str_eq(text("message", NULL, NULL), c->message);
    else
        ck_assert_str_eq(text("spec", "color", NULL), "red");
}
END_TEST

START_TEST(unknown_fields_are_pruned_or_refused)
{
    static const char body[] =
        "{\"apiVersion\":\"test.dev/"
        "v1\",\"kind\":\"Widget\",\"metadata\":{\"name\":\"w\"},\"spec\":{\"size\":1,\"odd\":2}}";

    install_widgets();
    ck_assert_int_eq(ask("POST", WIDGETS "?fieldValidation=Strict", body), 400);
    ck_assert_str_eq(text("message", NULL, NULL),
                     "Widget in version \"v1\" cannot be handled as a Widget: strict decoding "
                     "error: unknown field \"spec.odd\"");
    ck_assert_int_eq(ask("POST", WIDGETS, body), 201);
    ck_assert_ptr_null(json_at(answer, "spec", "odd", (char *)NULL));
}
END_TEST

START_TEST(the_status_has_a_door_of_its_own)
{
    install_widgets();
    ck_assert_int_eq(ask("POST", WIDGETS,
                         "{\"apiVersion\":\"test.dev/"
                         "v1\",\"kind\":\"Widget\",\"metadata\":{\"name\":\"w\"},\"spec\":{"
                         "\"size\":1},\"status\":{\"a\":1}}"),
                     201);
    ck_assert_ptr_null(json_get(answer, "status"));
    ck_assert_int_eq(
        patch(WIDGETS "/w/status", MERGE, "{\"status\":{\"a\":1},\"spec\":{\"size\":5}}"), 200);
    ck_assert_int_eq(number("status", "a"), 1);
    ck_assert_int_eq(number("spec", "size"), 1);
    ck_assert_int_eq(number("metadata", "generation"), 1);
    ck_assert_int_eq(patch(WIDGETS "/w", MERGE, "{\"status\":{\"a\":2},\"spec\":{\"size\":5}}"),
                     200);
    ck_assert_int_eq(number("status", "a"), 1);
    ck_assert_int_eq(number("metadata", "generation"), 2);
}
END_TEST

/* ---- lists and watches ---- */

START_TEST(a_list_continues_at_its_own_version)
{
    char target[400], token[300];

    ck_assert_int_eq(ask("DELETE", NS "/configmaps/kube-root-ca.crt", NULL), 200);
    make_configs(5);
    ck_assert_int_eq(ask("GET", NS "/configmaps?limit=3", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 3);
    ck_assert_int_eq(number("metadata", "remainingItemCount"), 2);
    snprintf(token, sizeof(token), "%s", text("metadata", "continue", NULL));
    ck_assert_int_eq(ask("DELETE", NS "/configmaps/c04", NULL), 200);
    snprintf(target, sizeof(target), NS "/configmaps?limit=3&continue=%s", token);
    ck_assert_int_eq(ask("GET", target, NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 2);
    simkube_compact(k);
    ck_assert_int_eq(ask("GET", target, NULL), 410);
    ck_assert_str_eq(text("reason", NULL, NULL), "Expired");
}
END_TEST

START_TEST(selectors_choose)
{
    make_configs(6);
    ck_assert_int_eq(ask("GET", "/api/v1/configmaps?labelSelector=even%3Dyes", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 3);
    ck_assert_int_eq(
        ask("GET", "/api/v1/configmaps?labelSelector=even+in+(yes,no),even!=yes", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 3);
    ck_assert_int_eq(ask("GET", NS "/configmaps?fieldSelector=metadata.name=c03", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 1);
    ck_assert_int_eq(ask("GET", NS "/configmaps?fieldSelector=spec.x=1", NULL), 400);
}
END_TEST

START_TEST(a_watch_tells_every_change_in_order)
{
    struct simkube_watch *w;
    char got[400], target[200];

    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    snprintf(target, sizeof(target), NS "/configmaps?watch=1&resourceVersion=%s",
             text("metadata", "resourceVersion", NULL));
    ck_assert_int_eq(ask("GET", target, NULL), 200);
    w = watch;
    ck_assert_ptr_nonnull(w);
    ck_assert(!simkube_watch_ready(k, w));
    make_configs(1);
    patch(NS "/configmaps/a", MERGE, "{\"data\":{\"x\":\"2\"}}");
    ask("DELETE", NS "/configmaps/c00", NULL);
    ck_assert(simkube_watch_ready(k, w));
    ck_assert(events(w, got, sizeof(got)));
    ck_assert_str_eq(got, "ADDED c00, MODIFIED a, DELETED c00");
    simkube_watch_close(k, w);
}
END_TEST

START_TEST(leaving_a_selection_is_a_deletion)
{
    struct simkube_watch *w;
    char got[400];

    make_configs(2);
    ck_assert_int_eq(ask("GET", NS "/configmaps?watch=1&labelSelector=even=yes", NULL), 200);
    w = watch;
    ck_assert(events(w, got, sizeof(got)));
    ck_assert_str_eq(got, "ADDED c00");
    patch(NS "/configmaps/c00", MERGE, "{\"metadata\":{\"labels\":{\"even\":\"no\"}}}");
    patch(NS "/configmaps/c01", MERGE, "{\"metadata\":{\"labels\":{\"even\":\"yes\"}}}");
    ck_assert(events(w, got, sizeof(got)));
    ck_assert_str_eq(got, "DELETED c00, ADDED c01");
    simkube_watch_close(k, w);
}
END_TEST

START_TEST(a_watch_of_forgotten_history_is_gone)
{
    char got[200];

    make_configs(3);
    simkube_compact(k);
    ck_assert_int_eq(ask("GET", NS "/configmaps?watch=1&resourceVersion=2", NULL), 200);
    ck_assert(events(watch, got, sizeof(got)));
    ck_assert_str_eq(got, "ERROR Expired");
    ck_assert(!events(watch, got, sizeof(got)));
}
END_TEST

START_TEST(bookmarks_come_each_minute)
{
    char got[200];

    ck_assert_int_eq(
        ask("GET", NS "/secrets?watch=1&allowWatchBookmarks=true&timeoutSeconds=90", NULL), 200);
    ck_assert(events(watch, got, sizeof(got)));
    ck_assert_str_eq(got, "");
    later(60000);
    ck_assert(events(watch, got, sizeof(got)));
    ck_assert_str_eq(got, "BOOKMARK -");
    later(60000);
    ck_assert(!events(watch, got, sizeof(got)));
}
END_TEST

static int create_namespace(const char *body, size_t len)
{
    struct simkube_request req = {.user = "admin",
                                  .method = "POST",
                                  .target = "/api/v1/namespaces",
                                  .content_type = "application/vnd.kubernetes.protobuf",
                                  .body = body,
                                  .body_len = len};
    struct simkube_reply reply;
    int status;

    simkube_call(k, now_ms, &req, &reply);
    status = reply.status;
    simkube_reply_release(&reply);
    return status;
}

/* As kubectl sends it; then with an unknown field, and cut off. */
START_TEST(a_namespace_comes_as_protocol_buffers)
{
#define ENVELOPE "k8s\0\n\017\n\002v1\022\tNamespace"
    static const char made[] = ENVELOPE "\022\014\n\010\n\004made\022\0\022\0";
    static const char foreign[] = ENVELOPE "\022\016\n\012\n\004more\212\006\001x\022\0";

    ck_assert_int_eq(create_namespace(made, sizeof(made) - 1), 201);
    ck_assert_int_eq(ask("GET", "/api/v1/namespaces/made", NULL), 200);
    ck_assert_int_eq(create_namespace(foreign, sizeof(foreign) - 1), 415);
    ck_assert_int_eq(create_namespace(made, sizeof(made) - 5), 415);
}
END_TEST

/* An empty holder and no transitions, which are pointers in Go, renewed at 60 s and 1,000,000 ns.
 */
START_TEST(protocol_buffers_keep_times_and_explicit_zeros)
{
    static const char lease[] =
        "k8s\0\n\007\022\005Lease\022\016\022\014\n\0\042\006\010\074\020\300\204\075\050\0";

    answer = sk_protobuf_read(lease, sizeof(lease) - 1);
    ck_assert_str_eq(text("spec", "holderIdentity", NULL), "");
    ck_assert_str_eq(text("spec", "renewTime", NULL), "1970-01-01T00:01:00.001000Z");
    ck_assert_int_eq(number("spec", "leaseTransitions"), 0);
}
END_TEST

static const struct test tests[] = {
    GROUP("api", .setup = setup, .teardown = teardown),
    TEST(create_then_get_then_delete),
    TEST(an_old_version_is_a_conflict),
    TEST(generation_rises_with_the_spec_alone),
    TEST(a_write_that_changes_nothing_makes_no_version),
    TEST(strategic_merge_finds_containers_by_name),
    TEST(json_patch_tests_before_it_writes),
    TEST(dry_run_answers_and_stores_nothing),
    TEST(a_finalizer_keeps_a_deleted_object),
    TEST_EACH(schemas_judge_custom_resources, schema_cases),
    TEST(unknown_fields_are_pruned_or_refused),
    TEST(the_status_has_a_door_of_its_own),
    TEST(a_list_continues_at_its_own_version),
    TEST(selectors_choose),
    TEST(a_watch_tells_every_change_in_order),
    TEST(leaving_a_selection_is_a_deletion),
    TEST(a_watch_of_forgotten_history_is_gone),
    TEST(bookmarks_come_each_minute),
    TEST(a_namespace_comes_as_protocol_buffers),
    TEST(protocol_buffers_keep_times_and_explicit_zeros),
};

int main(void)
{
    return suite_run("simkube", tests, COUNT(tests));
}
