/*
 * Each named deviation of the default profile, seen both ways:
 * tests/conformance/router-deviations.jsonl holds one short history a line, where to look after it,
 * and what stands there with the defect and without.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/objectmap.h"
#include "adapters/router/service.h"
#include "tests/support/canary.h"
#include "tests/support/suite.h"

#define PAGE "docs/reference/deviations.md"
#define CASES "tests/conformance/router-deviations.jsonl"

struct run {
    const cJSON *line;
    struct objectmap map;
    struct router_options options;
    cJSON *canary;
    struct routing routing;
    struct strbuf error;
    size_t writes; /* of the last call */
};

static uint64_t zeros(void *self)
{
    (void)self;
    return 0;
}

static void keep_cookies(struct run *r, const struct object_plan *result)
{
    cJSON *status = json_child_object(r->canary, "status");

    json_set_str(status, "sessionAffinityCookie", result->cookies.session);
    json_set_str(status, "previousSessionAffinityCookie", result->cookies.previous);
    json_set_str(status, "primarySessionAffinityCookie", result->cookies.primary);
}

static void call(struct run *r, const cJSON *op)
{
    struct object_reader world = objectmap_world(&r->map);
    struct object_writer writer = objectmap_writer(&r->map);
    struct arena *arena = arena_new(0);
    struct router_request q = {canary_of(arena, r->canary), r->canary, &r->options, &world};
    struct routing wanted = {json_int(op, "primary", 0), json_int(op, "canary", 0),
                             json_bool(op, "mirror", false)};
    const char *name = json_str(op, "op");
    struct object_plan result;
    cJSON *made = NULL;

    if (strcmp(name, "service") == 0) {
        made = service_discover_ports(&q, json_get(op, "pods"));
        (void)service_reconcile(&q, made, &result);
    } else if (strcmp(name, "services") == 0) {
        (void)service_initialize(&q, NULL, &result);
    } else if (strcmp(name, "service_finalize") == 0) {
        (void)service_finalize(&q, NULL, &result);
    } else if (strcmp(name, "finalize") == 0) {
        (void)router_finalize(&q, &result);
    } else if (strcmp(name, "set") == 0) {
        (void)router_set(&q, &wanted, &result);
    } else if (strcmp(name, "get") == 0) {
        (void)router_get(&q, &r->routing, &result);
    } else {
        made = json_bool(op, "leak", false) ? service_apex_metadata(&q) : NULL;
        r->options.apex_metadata = made;
        (void)router_reconcile(&q, &result);
        r->options.apex_metadata = NULL;
    }
    strbuf_clear(&r->error);
    r->writes = result.count;
    (void)plan_apply(&result, &writer, &r->error);
    keep_cookies(r, &result);
    plan_release(&result);
    json_free(made);
    arena_free(arena);
}

static cJSON *look(const struct run *r)
{
    const cJSON *path = json_get(r->line, "look")->child;
    const cJSON *at = r->map.objects;

    if (strcmp(path->valuestring, "error") == 0)
        return cJSON_CreateString(strbuf_str(&r->error));
    if (strcmp(path->valuestring, "writes") == 0)
        return json_new_int((int64_t)r->writes);
    if (strcmp(path->valuestring, "routes") == 0)
        return json_new_int(r->routing.primary);
    if (strcmp(path->valuestring, "cookies") == 0)
        return json_copy(json_at(r->canary, "status", "primarySessionAffinityCookie", NULL));
    for (; path != NULL && at != NULL; path = path->next)
        at = cJSON_IsString(path) ? json_get(at, path->valuestring)
                                  : cJSON_GetArrayItem(at, path->valueint);
    return at != NULL ? json_copy(at) : cJSON_CreateNull();
}

/* What stands where the line says; with `whole`, all that there is. */
static cJSON *play(const cJSON *line, struct deviations deviations, bool whole)
{
    struct run r = {.line = line, .options = {.deviations = deviations, .random = zeros}};
    const cJSON *objects = json_get(line, "objects"), *ops = json_get(line, "ops");
    cJSON *metadata, *found;

    r.options.selector_value = json_str(json_get(line, "options"), "selectorValue");
    r.canary = cJSON_CreateObject();
    metadata = json_child_object(r.canary, "metadata");
    json_set_str(metadata, "name", "app");
    json_set_str(metadata, "namespace", "test");
    json_set(r.canary, "spec", json_copy(json_get(line, "spec")));
    json_set(r.canary, "status", json_copy(json_get(line, "status")));
    objectmap_init(&r.map);
    for (const cJSON *o = objects->child; o != NULL; o = o->next)
        json_set(r.map.objects, o->string, json_copy(o));
    for (const cJSON *op = ops->child; op != NULL; op = op->next) {
        const cJSON *edit = json_get(op, "edit");

        if (edit != NULL)
            json_set(r.canary, "spec",
                     json_merge_patch(json_copy(json_get(r.canary, "spec")), edit));
        call(&r, op);
    }
    found = whole ? json_copy(r.map.objects) : look(&r);
    json_free(r.canary);
    objectmap_release(&r.map);
    strbuf_release(&r.error);
    return found;
}

/* A line about what another deviation does away with is played without that one. */
static struct deviations without_others(const cJSON *line, struct deviations deviations)
{
    const cJSON *others = json_at(line, "options", "comply", NULL);
    enum deviation d;

    for (const cJSON *o = others != NULL ? others->child : NULL; o != NULL; o = o->next) {
        ck_assert_msg(deviation_find(o->valuestring, &d), "no deviation %s", o->valuestring);
        deviations = deviations_without(deviations, d);
    }
    return deviations;
}

static void expect(const cJSON *line, const char *member, struct deviations deviations,
                   const char *profile)
{
    cJSON *got = play(line, without_others(line, deviations), false);
    char *got_text = json_print(got), *want_text = json_print(json_get(line, member));

    ck_assert_msg(strcmp(got_text, want_text) == 0, "%s of %s, %s: want %s, got %s",
                  json_str(line, "quirk"), json_str(json_get(line, "spec"), "provider"), profile,
                  want_text, got_text);
    free(got_text);
    free(want_text);
    json_free(got);
}

/* A line with "whole" ends with the objects with which it began. */
static void expect_as_found(const cJSON *line)
{
    cJSON *got;
    char *text, *want;

    if (!json_bool(line, "whole", false))
        return;
    got = play(line, without_others(line, PROFILE_DEFAULT), true);
    for (const cJSON *o = json_get(line, "objects")->child; o != NULL; o = o->next) {
        text = json_print_sorted(json_get(got, o->string));
        want = json_print_sorted(o);
        ck_assert_msg(strcmp(text, want) == 0, "%s: found\n%s, left\n%s", o->string, want, text);
        free(text);
        free(want);
    }
    json_free(got);
}

START_TEST(every_deviation_is_seen_with_and_without_its_defect)
{
    FILE *file = fopen(CASES, "rb");
    char *text = malloc(1 << 16);
    struct deviations seen = PROFILE_FLAGGER_1_44;

    ck_assert_msg(file != NULL && text != NULL, "cannot read " CASES);
    while (fgets(text, 1 << 16, file) != NULL) {
        cJSON *line = json_parse(text, strlen(text), NULL);
        enum deviation d;

        ck_assert_ptr_nonnull(line);
        ck_assert_msg(deviation_find(json_str(line, "quirk"), &d), "no deviation %s",
                      json_str(line, "quirk"));
        expect(line, "flagger", PROFILE_FLAGGER_1_44, "profile flagger-1.44");
        /* "alone": where other deviations change the same object */
        expect(line, json_get(line, "alone") ? "alone" : "flagger",
               deviations_without(DEVIATIONS_ALL, d), "this defect alone");
        expect(line, "ours", PROFILE_DEFAULT, "default profile");
        expect_as_found(line);
        seen = deviations_with(seen, d);
        json_free(line);
    }
    fclose(file);
    free(text);
    for (unsigned d = 0; d < DEVIATION_COUNT; d++)
        ck_assert_msg(deviation_texts[d].place != IN_ROUTES ||
                          deviations_have(&seen, (enum deviation)d),
                      "no case shows %s", deviation_texts[d].name);
}
END_TEST

START_TEST(the_reference_page_says_what_the_table_says)
{
    FILE *file = fopen(PAGE, "rb");
    char *page = calloc(1, 1 << 17);
    struct strbuf row = STRBUF_INIT;

    ck_assert_msg(file != NULL && page != NULL, "cannot read " PAGE);
    ck_assert_uint_gt(fread(page, 1, (1 << 17) - 1, file), 0);
    fclose(file);
    for (unsigned d = 0; d < DEVIATION_COUNT; d++) {
        const struct deviation_text *t = &deviation_texts[d];

        if (t->place != IN_ROUTES)
            continue;
        strbuf_clear(&row);
        strbuf_addf(&row, "- `%s`: %s", t->name, t->flagger);
        ck_assert_msg(strstr(page, strbuf_str(&row)) != NULL, PAGE " lacks the row\n%s",
                      strbuf_str(&row));
    }
    strbuf_release(&row);
    free(page);
}
END_TEST

static const struct test tests[] = {
    TEST(every_deviation_is_seen_with_and_without_its_defect),
    TEST(the_reference_page_says_what_the_table_says),
};

int main(void)
{
    return suite_run("router deviations", tests, COUNT(tests));
}
