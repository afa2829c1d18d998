/* Commands in a text get --kubeconfig and --context, and other words stay as they are. */
#include "adapters/base/json_build.h"
#include "tests/support/suite.h"
#include "tools/args/offered_commands.h"

static const struct {
    const char *text, *expected; /* NULL = unchanged */
} texts[] = {
    {"kubectl -n a delete pod b", "kubectl --context c -n a delete pod b"},
    {"run kubectl rollout resume, or coalmine abort",
     "run kubectl --context c rollout resume, or coalmine abort --context c"},
    {"'coalmine retry a/b' tries again", "'coalmine retry --context c a/b' tries again"},
    {"`coalmine status` shows", "`coalmine status --context c` shows"},
    {"kubectl -n coalmine exec deploy/coalmine -- coalmine why a/b",
     "kubectl --context c -n coalmine exec deploy/coalmine -- coalmine why a/b"},
    {"coalmine status: there is no Canary", NULL},
    {"updating canary web.coalmine status failed", NULL},
    {"coalmine init FILES", NULL},
    {"coalmine promotes it, and kubectl waits", NULL},
    {"coalmine retry --context other a/b", NULL},
    {"", NULL},
};

START_TEST(only_commands_for_a_cluster_get_the_options)
{
    struct strbuf out = STRBUF_INIT;

    offered_add(&out, (struct cluster_options){.context = "c"}, texts[_i].text);
    ck_assert_str_eq(strbuf_str(&out), texts[_i].expected ? texts[_i].expected : texts[_i].text);
    strbuf_release(&out);
}
END_TEST

START_TEST(the_users_manifest_stays_as_it_is)
{
    static const char command[] = "kubectl -n a get pods";
    cJSON *answer = build_object("yaml", build_str(command), "holder",
                                 build_object("advice", build_str(command), NULL), NULL);

    offered_edit_json(answer, (struct cluster_options){"my file", "$c"});
    ck_assert_str_eq(json_text(answer, "yaml"), command);
    ck_assert_str_eq(json_text(json_get(answer, "holder"), "advice"),
                     "kubectl --kubeconfig 'my file' --context '$c' -n a get pods");
    json_free(answer);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_commands_for_a_cluster_get_the_options, texts),
    TEST(the_users_manifest_stays_as_it_is),
};

int main(void)
{
    return suite_run("offered commands", tests, COUNT(tests));
}
