/* Edits of a user's YAML text. */
#include <check.h>
#include <string.h>

#include "adapters/yaml/yaml_edit.h"
#include "tests/support/suite.h"
#include "tools/audit/file_change.h"

static const char *const without_annotations[] = {
    "metadata:\n  annotations: {} # stays\n  name: web\n",
    "metadata:\n  annotations: # stays\n  name: web\n",
    "metadata: {annotations: {}, name: web} # stays\n",
};

START_TEST(advice_fills_an_empty_map)
{
    static const struct advice advice = {
        .count = 1,
        .changes = {{.field_count = 2,
                     .fields = {{"judge.a", "\"x\""}, {"judge.b", "\"y\""}}}}};
    const char *text = without_annotations[_i];
    const struct document canary = {.source = text, .source_len = strlen(text)};
    struct arena *arena = arena_new(0);
    struct strbuf out = STRBUF_INIT;

    ck_assert(file_change_apply(&out, arena, &canary, &advice));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&out), "# stays"));
    strbuf_release(&out);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(advice_fills_an_empty_map, without_annotations),
};

int main(void)
{
    return suite_run("file edits", tests, COUNT(tests));
}
