/*
 * The renderer: its objects are those that Flagger 1.44 created in a real cluster for 25 Canaries
 * (tests/conformance/render-cluster.jsonl), and its steps are those of the rollout.
 */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/yaml/yaml_out.h"
#include "adapters/manifest/canary.h"
#include "adapters/router/features.h"
#include "adapters/router/render.h"
#include "tests/support/canary.h"
#include "tests/support/suite.h"

#define RECORD "tests/conformance/render-cluster.jsonl"

/* What may differ: the uid, and values that are absent or empty. */
static void normalise(cJSON *object)
{
    cJSON *owners = json_at(object, "metadata", "ownerReferences", NULL);

    if (owners != NULL)
        json_remove(owners->child, "uid");
}

static const struct objects *objects_of(struct arena *arena, const cJSON *list)
{
    struct objects *all = arena_alloc(arena, sizeof *all);

    all->arena = arena;
    for (const cJSON *o = list ? list->child : NULL; o; o = o->next)
        ck_assert(objects_add(all, object_of(node_from_json(arena, arena, o), (struct object){0})));
    return all;
}

static cJSON *render(const cJSON *line, enum render_at at, int64_t number)
{
    struct arena *arena = arena_new(0);
    struct render_request q = {
        .canary = canary_of(arena, json_get(line, "canary")),
        .object = json_get(line, "canary"),
        .objects.all = objects_of(arena, json_get(line, "objects")),
        .at = at,
        .number = number,
        .deviations = PROFILE_FLAGGER_1_44,
    };
    struct strbuf error = STRBUF_INIT;
    cJSON *list = NULL;
    int code = render_objects(&q, &list, &error);

    ck_assert_msg(code == 0, "%s: %s", json_str(line, "case"), strbuf_str(&error));
    strbuf_release(&error);
    arena_free(arena);
    return list;
}

static void compare(const cJSON *line)
{
    const cJSON *want = json_get(line, "creates")->child;
    cJSON *list = render(line, RENDER_AT_REST, 0);

    for (cJSON *got = list->child; got != NULL; got = got->next, want = want->next) {
        char *got_text, *want_text;

        ck_assert_msg(want != NULL, "%s: one object too many", json_str(line, "case"));
        normalise(got);
        got_text = json_print_sorted(got);
        want_text = json_print_sorted(want);
        ck_assert_msg(strcmp(got_text, want_text) == 0, "%s\nwant %s\ngot  %s",
                      json_str(line, "case"), want_text, got_text);
        free(got_text);
        free(want_text);
    }
    ck_assert_msg(want == NULL, "%s: an object is missing", json_str(line, "case"));
    json_free(list);
}

START_TEST(first_objects_are_those_of_a_real_cluster)
{
    FILE *file = fopen(RECORD, "rb");
    char *text = malloc(1 << 20);
    unsigned count = 0;

    ck_assert_msg(file != NULL && text != NULL, "cannot read " RECORD);
    while (fgets(text, 1 << 20, file) != NULL) {
        cJSON *line = json_parse(text, strlen(text), NULL);

        ck_assert_ptr_nonnull(line);
        compare(line);
        json_free(line);
        count++;
    }
    fclose(file);
    free(text);
    ck_assert_uint_eq(count, 25);
}
END_TEST

static const struct step_case {
    const char *analysis, *provider;
    int64_t step;
    int code;
    int64_t canary, last;
    bool mirror;
} step_cases[] = {
    {"{\"stepWeight\":20,\"maxWeight\":50}", "istio", 3, 0, 60, 3, false},
    {"{\"stepWeight\":20,\"maxWeight\":50}", "istio", 4, -ERANGE, 0, 3, false},
    {"{\"stepWeight\":30,\"maxWeight\":100}", "istio", 4, 0, 100, 4, false},
    {"{\"stepWeights\":[1,2,10,80]}", "istio", 3, 0, 10, 4, false},
    {"{\"stepWeights\":[10,50,20]}", "istio", 2, 0, 50, 2, false},
    {"{\"stepWeight\":10,\"maxWeight\":20,\"mirror\":true}", "istio", 1, 0, 0, 3, true},
    {"{\"stepWeight\":10,\"maxWeight\":20,\"mirror\":true}", "istio", 2, 0, 10, 3, false},
    {"{\"iterations\":3,\"match\":[{\"headers\":{\"x\":{\"exact\":\"1\"}}}]}", "istio", 3, 0, 100,
     3, false},
    {"{\"iterations\":3}", "istio", 1, 0, 0, 4, false},
    {"{\"iterations\":3,\"mirror\":true}", "istio", 2, 0, 0, 4, true},
    {"{\"iterations\":3}", "istio", 4, 0, 100, 4, false},
    {"{\"stepWeight\":10}", "kubernetes", 10, 0, 100, 10, false},
    {"{}", "istio", 1, -ERANGE, 0, 0, false},
};

START_TEST(steps_are_those_of_a_clean_rollout)
{
    const struct step_case *c = &step_cases[_i];
    const struct canary_options options = {.mesh_provider = c->provider, .lenient = true};
    cJSON *analysis = json_parse(c->analysis, strlen(c->analysis), NULL),
          *object = cJSON_CreateObject();
    struct arena *arena = arena_new(0);
    struct routing routing = {-1, -1, false};
    struct canary canary;
    struct diags diags;
    int64_t last = -1;

    json_set(json_child_object(object, "spec"), "analysis", analysis);
    diags_init(&diags, arena);
    (void)canary_read(arena, &diags, document_of_json(arena, "", object), &options, &canary);
    ck_assert_int_eq(render_step(&canary.spec, c->step, &routing, &last), c->code);
    ck_assert_int_eq(last, c->last);
    if (c->code == 0) {
        ck_assert_int_eq(routing.canary, c->canary);
        ck_assert_int_eq(routing.primary, 100 - c->canary);
        ck_assert(routing.mirror == c->mirror);
    }
    diags_release(&diags);
    arena_free(arena);
    json_free(object);
}
END_TEST

/* What a Canary may say, as a merge patch to one that every provider can take. */
static const struct term {
    const char *patch;
    const char *refuses; /* a provider that cannot take it */
} terms[] = {
    {"{}", NULL},
    {"{\"service\":{\"retries\":{\"attempts\":3},\"headers\":{\"request\":{\"set\":{\"a\":\"b\"}}}}"
     "}",
     NULL},
    {"{\"service\":{\"mirror\":[{\"backendRef\":{\"name\":\"x\"}}],\"rewrite\":{\"uri\":\"/\"}}}",
     NULL},
    {"{\"service\":{\"corsPolicy\":{\"allowOrigins\":[{}]},\"trafficPolicy\":{}}}", NULL},
    {"{\"service\":{\"appProtocol\":\"tcp\",\"hosts\":[\"*\"],\"gateways\":[]}}", NULL},
    {"{\"analysis\":{\"mirror\":true,\"iterations\":3}}", NULL},
    {"{\"targetRef\":{\"apiVersion\":\"v1\",\"kind\":\"Service\"},\"service\":{\"port\":0}}", NULL},
    {"{\"service\":{\"port\":0}}", "kubernetes"},
    {"{\"service\":{\"delegation\":true,\"hosts\":[\"a\"]}}", "istio"},
    {"{\"service\":{\"match\":[{\"uri\":{\"suffix\":\"/\"}}]}}", "gatewayapi:v1"},
    {"{\"service\":{\"timeout\":\"1us\"}}", "gatewayapi:v1"},
    {"{\"service\":{\"gatewayRefs\":[]}}", "gatewayapi:v1"},
    {"{\"service\":{\"meshName\":null}}", "appmesh"},
    {"{\"ingressRef\":null}", "nginx"},
    {"{\"routeRef\":null}", "apisix"},
    {"{\"analysis\":{\"match\":[{\"headers\":{\"x\":{}}}]}}", "contour"},
    {"{\"analysis\":{\"interval\":\"often\",\"sessionAffinity\":{\"cookieName\":\"a\","
     "\"primaryCookieName\":\"b\"}}}",
     "istio"},
};

static const char taken_by_all[] =
    "{\"targetRef\":{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"name\":\"web\"},"
    "\"ingressRef\":{\"name\":\"web\"},\"routeRef\":{\"name\":\"web\"},\"service\":{\"port\":80,"
    "\"meshName\":\"m\",\"gatewayRefs\":[{\"name\":\"g\"}]},\"analysis\":{\"interval\":\"1m\","
    "\"stepWeight\":10}}";

START_TEST(no_router_refuses_what_is_sure)
{
    const struct term *term = &terms[_i];
    bool refused = false;

    for (const struct provider_row *row = provider_rows; row->provider; row++) {
        struct arena *arena = arena_new(0);
        cJSON *patch = json_parse(term->patch, strlen(term->patch), NULL),
              *object = cJSON_CreateObject(),
              *spec = json_merge_patch(json_parse(taken_by_all, strlen(taken_by_all), NULL), patch);
        const struct canary *canary;
        bool sure;

        json_set_str(spec, "provider", row->provider);
        json_set(object, "spec", spec);
        canary = canary_of(arena, object);
        sure = render_is_sure(canary);
        ck_assert_msg(!sure || !canary_is_refused(canary), "%s refuses %s", row->provider,
                      term->patch);
        ck_assert_msg(sure || term->refuses, "%s: not sure of %s", row->provider, term->patch);
        if (term->refuses && strcmp(row->provider, term->refuses) == 0)
            refused = canary_is_refused(canary);
        arena_free(arena);
        json_free(object);
        json_free(patch);
    }
    ck_assert_msg(refused || !term->refuses, "%s takes %s", term->refuses, term->patch);
}
END_TEST

static const struct text_case {
    const char *text, *want;
} text_cases[] = {
    {"", "\"\""},
    {"/", "/"},
    {"*", "'*'"},
    {"true", "\"true\""},
    {"No", "\"No\""},
    {"~", "\"~\""},
    {"100", "\"100\""},
    {"-1.5e3", "\"-1.5e3\""},
    {"0x1F", "\"0x1F\""},
    {"1:30", "\"1:30\""},
    {"2024-01-02", "\"2024-01-02\""},
    {"1m", "1m"},
    {"v1.2.3", "v1.2.3"},
    {"a: b", "'a: b'"},
    {"a #b", "'a #b'"},
    {"it's", "it's"},
    {"{\"a\":1}", "'{\"a\":1}'"},
    {"- x", "'- x'"},
    {"-x", "-x"},
    {".*a.*", ".*a.*"},
    {" lead", "' lead'"},
    {"tab\there", "\"tab\\there\""},
    {"Weight(100) && Method(\"GET\")", "Weight(100) && Method(\"GET\")"},
};

START_TEST(text_is_quoted_where_a_reader_would_take_it_for_something_else)
{
    struct strbuf b = STRBUF_INIT;

    yaml_write_text(&b, text_cases[_i].text);
    ck_assert_str_eq(strbuf_str(&b), text_cases[_i].want);
    strbuf_release(&b);
}
END_TEST

START_TEST(yaml_has_sorted_keys_and_lists_below_their_key)
{
    const char *json =
        "{\"b\":[{\"y\":1,\"x\":[\"p\",[1,2]]},[],{}],\"a\":{\"t\":\"one\\ntwo\\n\",\"n\":null}}";
    const char *want = "a:\n  \"n\": null\n  t: |\n    one\n    two\nb:\n- x:\n  - p\n  -\n    - "
                       "1\n    - 2\n  \"y\": 1\n- []\n- {}\n";
    cJSON *v = json_parse(json, strlen(json), NULL);
    struct strbuf b = STRBUF_INIT;

    yaml_write(&b, v);
    ck_assert_str_eq(strbuf_str(&b), want);
    strbuf_release(&b);
    json_free(v);
}
END_TEST

/* Lines for a log: none of them is a command of the runner that keeps it. */
START_TEST(lines_of_a_text_are_no_commands)
{
    const char *json = "{\"::a\":\"one\\n::error::two\\n\"}";
    cJSON *v = json_parse(json, strlen(json), NULL);
    struct strbuf b = STRBUF_INIT;

    yaml_write(&b, v);
    ck_assert_str_eq(strbuf_str(&b), "'::a': \"one\\n::error::two\\n\"\n");
    strbuf_release(&b);
    json_free(v);
}
END_TEST

START_TEST(a_very_long_key_is_read_back)
{
    cJSON *v = cJSON_CreateObject(), *inner = cJSON_AddObjectToObject(v, "a");
    struct arena *arena = arena_new(0);
    struct strbuf b = STRBUF_INIT;
    struct documents docs;
    struct diags diags;
    char key[3001];

    memset(key, 'k', sizeof key - 1);
    key[sizeof key - 1] = 0;
    cJSON_AddStringToObject(inner, key, "x");
    cJSON_AddStringToObject(cJSON_AddObjectToObject(v, key), "b", "y");
    yaml_write(&b, v);
    diags_init(&diags, arena);
    ck_assert_int_eq(node_parse_all(arena, &diags, "f", strbuf_str(&b), b.len, NULL, &docs), 0);
    ck_assert_str_eq(node_str(node_at(docs.items[0].root, "a", key, NULL)), "x");
    ck_assert_str_eq(node_str(node_at(docs.items[0].root, key, "b", NULL)), "y");
    diags_release(&diags);
    strbuf_release(&b);
    arena_free(arena);
    cJSON_Delete(v);
}
END_TEST

static const struct test tests[] = {
    TEST(first_objects_are_those_of_a_real_cluster),
    TEST_EACH(steps_are_those_of_a_clean_rollout, step_cases),
    TEST_EACH(no_router_refuses_what_is_sure, terms),
    TEST_EACH(text_is_quoted_where_a_reader_would_take_it_for_something_else, text_cases),
    TEST(yaml_has_sorted_keys_and_lists_below_their_key),
    TEST(lines_of_a_text_are_no_commands),
    TEST(a_very_long_key_is_read_back),
};

int main(void)
{
    return suite_run("router render", tests, COUNT(tests));
}
