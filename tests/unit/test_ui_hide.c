/* What the operator's dashboard hides of a Canary. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/suite.h"
#include "tools/ui/hide.h"

#define COMMIT "3f786850e387550fdab836ed7e6dc881de23001b"
#define ANNOTATED(annotations) "{\"metadata\":{\"annotations\":{" annotations "}}}"
#define MATCHING(match) "{\"spec\":{\"analysis\":{\"match\":[{" match "}]}}}"

/* The answer about a Canary, as JSON; the caller frees it. */
static char *answer_about(const char *text)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    cJSON *canary = json_parse(text, strlen(text), NULL);
    cJSON *answer = build_object("yaml", build_str(text), "change", build_str("web:" COMMIT), NULL);
    char *printed;

    ck_assert_ptr_nonnull(canary);
    hide_in_answer(answer, canary, &options);
    printed = json_print(answer);
    json_free(answer);
    json_free(canary);
    return printed;
}

static const char *const with_secrets[] = {
    ANNOTATED("\"example.com/chat-token\":\"made-up\""),
    ANNOTATED("\"example.com/report-to\":\"https://ci:made-up@example.com/\""),
    ANNOTATED("\"coalmine.dev/testers\":\"x-tester-token=made-up\""),
    MATCHING("\"headers\":{\"authorization\":{\"exact\":\"Bearer made-up\"}}"),
    MATCHING("\"headers\":{\"x-api-key\":{\"prefix\":\"made-up\"}}"),
    MATCHING("\"headers\":{\"cookie\":{\"exact\":\"session=made-up\"}}"),
    MATCHING("\"queryParams\":{\"token\":{\"exact\":\"made-up\"}}"),
    "{\"spec\":{\"service\":{\"match\":[{\"headers\":{\"x-token\":{\"exact\":\"made-up\"}}}]}}}",
    "{\"spec\":{\"service\":{\"apex\":{\"annotations\":{\"example.com/api-key\":\"made-up\"}}}}}",
};

START_TEST(tokens_in_matches_and_annotations_are_hidden)
{
    char *answer = answer_about(with_secrets[_i]);

    ck_assert_msg(!strstr(answer, "made-up"), "%s", answer);
    free(answer);
}
END_TEST

static const struct {
    const char *canary, *stays;
} without_secrets[] = {
    {ANNOTATED("\"example.com/commit\":\"" COMMIT "\""), "web:" COMMIT},
    {ANNOTATED("\"example.com/team\":\"payments\""), "payments"},
    {ANNOTATED("\"coalmine.dev/judge.token-errors\":\"consecutive k=2\""), "consecutive k=2"},
    {ANNOTATED("\"coalmine.dev/testers\":\"x-tester=insider\""), "x-tester=insider"},
    {MATCHING("\"headers\":{\"x-canary\":{\"exact\":\"insider\"}}"), "insider"},
    {MATCHING("\"headers\":{\"cookie\":{\"regex\":\"^(.*?;)?(canary=always)(;.*)?$\"}}"),
     "canary=always"},
};

START_TEST(ordinary_values_stay)
{
    char *answer = answer_about(without_secrets[_i].canary);

    ck_assert_msg(strstr(answer, without_secrets[_i].stays), "%s", answer);
    free(answer);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(tokens_in_matches_and_annotations_are_hidden, with_secrets),
    TEST_EACH(ordinary_values_stay, without_secrets),
};

int main(void)
{
    return suite_run("ui_hide", tests, COUNT(tests));
}
