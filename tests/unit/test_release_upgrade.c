/*
 * The operator continues a release that 0.16.1 has left at 20%. The team's Service had the port
 * `web` with the targetPort 9090, and 0.16.1 noted that when the Canary named grpc and 8080.
 */
#include "tests/support/serving_world.h"
#include "tests/support/stored_objects.h"
#include "tests/support/suite.h"

#define STORED "tests/golden/stored/ports-0.16.1.jsonl"
#define STORED_AT_MS 195000
#define TEAMS_PORT "[{\"name\":\"web\",\"port\":80,\"protocol\":\"TCP\",\"targetPort\":9090}]"

static void upgrade(void)
{
    struct uids uids = {0};
    FILE *file = fopen(STORED, "r");
    char *line = NULL;
    size_t size = 0;

    ck_assert_ptr_nonnull(file);
    setup();
    opworld_run_for(&w, STORED_AT_MS);
    while (getline(&line, &size, file) > 0) {
        cJSON *object = json_parse(line, strlen(line), NULL);

        load_stored(&w, &uids, object);
        json_free(object);
    }
    free(line);
    ck_assert_int_eq(fclose(file), 0);
}

static const char *ports_of(const char *name)
{
    return shown(json_at(get(&RESOURCE_SERVICE, name), "spec", "ports", NULL));
}

static void edit_service_fields(const char *fields)
{
    char *patch = build_text("{\"spec\": {\"service\": {%s}}}", fields);

    opworld_patch(&w, CANARY, patch);
    free(patch);
    opworld_run_for(&w, MINUTE);
}

START_TEST(the_release_continues_at_its_next_step)
{
    run_until("Succeeded");
    ck_assert(opworld_events_hold(&w, "canary weight 40"));
    ck_assert(!opworld_events_hold(&w, "canary weight 20"));
    ck_assert(!opworld_events_hold(&w, "New revision detected"));
    ck_assert_ptr_nonnull(strstr(ports_of("podinfo"), "\"targetPort\":8080"));
}
END_TEST

START_TEST(a_bad_version_is_rolled_back)
{
    w.metric = 50;
    run_until("Failed");
}
END_TEST

/* The second run first edits the fields, which the note must survive. */
START_TEST(removed_fields_return_to_the_noted_values)
{
    run_until("Succeeded");
    if (_i == 1)
        edit_service_fields("\"portName\": \"h2\", \"appProtocol\": \"h2c\", \"targetPort\": 8081");
    edit_service_fields("\"portName\": null, \"appProtocol\": null, \"targetPort\": null");
    ck_assert_str_eq(ports_of("podinfo"), TEAMS_PORT);
    ck_assert_str_eq(ports_of("podinfo-primary"), TEAMS_PORT);
}
END_TEST

START_TEST(a_deletion_restores_the_teams_service)
{
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    ck_assert_str_eq(ports_of("podinfo"), TEAMS_PORT);
    ck_assert_str_eq(shown(json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", NULL)),
                     "{\"app\":\"podinfo\"}");
}
END_TEST

static const struct test tests[] = {
    GROUP("from 0.16.1", .setup = upgrade, .teardown = teardown),
    TEST(the_release_continues_at_its_next_step),
    TEST(a_bad_version_is_rolled_back),
    TEST_TIMES(removed_fields_return_to_the_noted_values, 2),
    TEST(a_deletion_restores_the_teams_service),
};

int main(void)
{
    return suite_run("release upgrade", tests, COUNT(tests));
}
