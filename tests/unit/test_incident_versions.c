/* Which release of the target `audit` suspects of an incident, at the edges of its rules. */
#include "tests/support/suite.h"
#include "tools/audit/incident/versions.h"

enum { MINUTES = 200, FROM = 100 };

static struct history history_of(struct slots served)
{
    struct history h = {.start_ms = 1767225600000, .step_ms = 60000, .count = MINUTES};

    ck_assert_int_eq(history_allocate(&h), 0);
    for (uint32_t i = 0; i < MINUTES; i++)
        history_column(&h, HISTORY_REQUESTS)[i] = i >= served.first && i < served.end ? 600 : 0;
    return h;
}

static const struct {
    struct slots served;
    enum { ENDED, SUSPECT, DEPLOYED_AT_FROM, UNRELATED } is;
} releases[] = {
    {{FROM - 10, FROM}, ENDED},          {{FROM - 10, FROM + 1}, SUSPECT},
    {{FROM - 60, MINUTES}, SUSPECT},     {{FROM - 61, MINUTES}, UNRELATED},
    {{FROM, MINUTES}, DEPLOYED_AT_FROM}, {{FROM + 10, MINUTES}, DEPLOYED_AT_FROM},
    {{FROM + 11, MINUTES}, SUSPECT},     {{FROM + 29, MINUTES}, SUSPECT},
    {{FROM + 30, MINUTES}, UNRELATED},
};

START_TEST(a_suspect_began_near_the_incident_and_served_during_it)
{
    const struct incident_period period = {.before = {FROM - 60, FROM},
                                           .during = {FROM, FROM + 30}};
    struct history service = history_of((struct slots){0, MINUTES});
    struct recorded_versions versions = {.count = 1,
                                         .items = {{.replica_set = "web-1",
                                                    .history = history_of(releases[_i].served),
                                                    .of_target = true}}};
    const struct deploys found =
        versions_find_deploys(&versions, &service, &period, incident_slot_ms(&service, FROM));

    ck_assert_int_eq(found.ended.version != NULL, releases[_i].is == ENDED);
    ck_assert_int_eq(found.is_at_from, releases[_i].is == DEPLOYED_AT_FROM);
    ck_assert_int_eq(found.suspect.version && !found.is_at_from, releases[_i].is == SUSPECT);
    history_release(&versions.items[0].history);
    history_release(&service);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_suspect_began_near_the_incident_and_served_during_it, releases),
};

int main(void)
{
    return suite_run("incident versions", tests, COUNT(tests));
}
