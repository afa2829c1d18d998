/* Edits of a user's YAML text. */
#include <check.h>
#include <string.h>

#include "adapters/yaml/yaml_edit.h"
#include "tests/support/suite.h"
#include "tools/audit/advice/file_change.h"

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

#define LIST(first, second) "items:\n- spec: {analysis: " first "}\n- spec: {analysis: " second "}\n"

static const struct {
    const char *text;
    size_t item;
    bool is_edited;
} lists[] = {
    {LIST("&a {threshold: 2}", "*a"), 0, false},
    {LIST("&a {threshold: 2}", "*a"), 1, false},
    {LIST("&a {interval: 1m}", "{<<: *a}"), 0, false},
    {LIST("&a {threshold: 2}", "{<<: *a, threshold: 4}"), 0, true},
    {LIST("{threshold: 2}", "{threshold: 2}"), 1, true},
};

START_TEST(advice_changes_no_other_object_of_a_list)
{
    static const struct advice advice = {
        .count = 1, .changes = {{.field_count = 1, .fields = {{"analysis.threshold", "3"}}}}};
    struct arena *arena = arena_new(0);
    const char *text = lists[_i].text;
    const struct node *items = node_get(yaml_read_map(arena, text, NULL), "items");
    const struct document canary = {
        .source = text, .source_len = strlen(text), .root = items->u.list.items[lists[_i].item]};
    struct strbuf out = STRBUF_INIT;

    ck_assert(file_change_apply(&out, arena, &canary, &advice) == lists[_i].is_edited);
    strbuf_release(&out);
    arena_free(arena);
}
END_TEST

static const char *const line_ends[] = {"\n", "\r\n", "\r", "\xc2\x85", "\u2028", "\u2029"};

START_TEST(edits_count_lines_as_the_parser_does)
{
    struct arena *arena = arena_new(0);
    const char *end = line_ends[_i];
    const char *text = arena_printf(arena, "a: 1%sb: 2%sc: |\n  x%sd: 4\ne: 5\n", end, end, end);
    const struct node *map = yaml_read_map(arena, text, NULL);
    struct strbuf out = STRBUF_INIT;
    struct yaml_edits e;

    yaml_edits_init(&e, text, strlen(text));
    yaml_remove(&e, map, "b");
    yaml_remove(&e, map, "c");
    yaml_replace(&e, node_get(map, "d"), "new");
    yaml_edits_apply(&e, &out);
    ck_assert_str_eq(strbuf_str(&out), arena_printf(arena, "a: 1%sd: new\ne: 5\n", end));
    yaml_edits_release(&e);
    strbuf_release(&out);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(advice_fills_an_empty_map, without_annotations),
    TEST_EACH(advice_changes_no_other_object_of_a_list, lists),
    TEST_EACH(edits_count_lines_as_the_parser_does, line_ends),
};

int main(void)
{
    return suite_run("file edits", tests, COUNT(tests));
}
