/* Reading and printing JSON. */
#include <check.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/base/asan.h"
#include "adapters/base/json_node.h"
#include "tests/support/suite.h"

#if HAS_ASAN
#include <sanitizer/asan_interface.h>
#endif

static void round_trip(const char *text, const char *want)
{
    cJSON *v = json_parse(text, strlen(text), NULL);
    char *back;

    ck_assert_msg(v != NULL, "%s", text);
    back = json_print(v);
    ck_assert_str_eq(back, want);
    free(back);
    json_free(v);
}

START_TEST(integers_above_two_to_the_53_survive)
{
    int64_t n = 0;
    const char *text =
        "{\"a\":9223372036854775807,\"b\":-9007199254740993,\"c\":[12345678901234567890]}";
    cJSON *v = json_parse(text, strlen(text), NULL);

    ck_assert_ptr_nonnull(v);
    ck_assert(json_as_int(json_get(v, "a"), &n));
    ck_assert_int_eq(n, INT64_MAX);
    ck_assert_int_eq(json_int(v, "b", 0), -9007199254740993);
    json_free(v);
    round_trip(text, text);
}
END_TEST

START_TEST(numbers_print_short_and_plain)
{
    round_trip("[1, 1.0, -0, 0.5, 1e3, 99.94]", "[1,1,0,0.5,1000,99.94]");
    /* the turning points of encoding/json */
    round_trip("[1e20, 1e21, 1234567.25, 1e-6, 1.5e-7, -2.5e30]",
               "[100000000000000000000,1e+21,1234567.25,0.000001,1.5e-7,-2.5e+30]");
}
END_TEST

static const char *const bad_texts[] = {
    "",
    " ",
    "{",
    "[1,]x",
    "{\"a\":1} x",
    "\"\xff\"",
    "\"\xc0\x80\"",
    "nul",
    "[1 2]",
    "{\"a\" 1}",
    "0123456789012345678",
    "--12345678901234567",
    "01",
    "1.",
    ".5",
    "+1",
    "1e999",
    "[1,]",
    "{\"a\":1,}",
    "{\"a\":1 ,\n}",
    "{,}",
    "[,1]",
    "\"\\",
    "{12345678901234567890:1}",
    "\"a\nb\"",
    "\"\\u0000\"",
    "\"\\u00g0\"",
    "\"\\ud800x\"",
    "\"\\udc00\"",
    "\"\\u00\"",
    "\"\\q\"",
    "nullx",
    "[NaN]",
    "\"\xed\xa0\x80\"",
};

START_TEST(what_is_not_json_is_refused)
{
    size_t at = 0;
    const char *text = bad_texts[_i];

    ck_assert_msg(json_parse(text, strlen(text), &at) == NULL, "%s", text);
    ck_assert_uint_le(at, strlen(text));
}
END_TEST

START_TEST(no_text_passes_for_a_number)
{
    round_trip("[\"\\u0001big:12\",\"12345678901234567890\",12345678901234567890]",
               "[\"\\u0001big:12\",\"12345678901234567890\",12345678901234567890]");
}
END_TEST

START_TEST(nul_bytes_and_deep_nesting_are_refused)
{
    char deep[1000];

    ck_assert_ptr_null(json_parse("[1]\0[2]", 7, NULL));
    memset(deep, '[', 500);
    memset(deep + 500, ']', 500);
    ck_assert_ptr_null(json_parse(deep, sizeof deep, NULL));
}
END_TEST

static void *drop(void *tree)
{
    json_free(tree);
    return NULL;
}

/* Blocks go from thread to thread, and the names everybody uses are nobody's to free. */
START_TEST(trees_may_end_in_another_thread)
{
    const char *text = "{\"metadata\":{\"name\":\"a\",\"not a name of Kubernetes\":[1,2]}}";

    for (int i = 0; i < 100; i++) {
        cJSON *v = json_parse(text, strlen(text), NULL), *copy = json_copy(v);
        pthread_t thread;

        ck_assert_int_eq(json_set_str(json_get(copy, "metadata"), "name", "b"), 0);
        json_remove(copy, "metadata");
        ck_assert_int_eq(pthread_create(&thread, NULL, drop, v), 0);
        pthread_join(thread, NULL);
        json_free(copy);
    }
}
END_TEST

/* text, and what is read of it; NULL = refused */
static const struct tolerant_case {
    const char *text, *read;
} tolerant_cases[] = {
    {"{\"a\":1}", "{\"a\":1}"},
    {"{\"a\":\"x\\u0000y\",\"b\":2}", "{\"a\":\"x\xef\xbf\xbdy\",\"b\":2}"},
    {"[\"\\ud800\",\"\\udc00x\",\"\\ud83d\\ude00\\u0000\"]",
     "[\"\xef\xbf\xbd\",\"\xef\xbf\xbdx\",\"\xf0\x9f\x98\x80\xef\xbf\xbd\"]"},
    {"[1e999,-1e999,9223372036854775808]", "[null,null,9223372036854775808]"},
    {"{\"a\":\"\\u0000\"", NULL},
    {"[1,", NULL},
    {"[\"\\u0000", NULL},
    {"[\"\\", NULL},
    {"\"\\u00", NULL},
};

START_TEST(what_is_odd_in_one_value_does_not_spoil_the_others)
{
    const struct tolerant_case *c = &tolerant_cases[_i];
    bool changed;
    cJSON *v = json_parse_tolerant(c->text, strlen(c->text), &changed);
    char *read = json_print(v);

    if (c->read == NULL)
        ck_assert_ptr_null(v);
    else
        ck_assert_str_eq(read, c->read);
    free(read);
    json_free(v);
}
END_TEST

START_TEST(what_is_nested_too_deep_is_left_out)
{
    struct strbuf text = STRBUF_INIT;
    bool changed;
    cJSON *v;

    strbuf_adds(&text, "{\"deep\":");
    for (int i = 0; i < 5000; i++)
        strbuf_adds(&text, i % 2 ? "[" : "{\"]\\\"\":");
    strbuf_adds(&text, "1");
    for (int i = 5000; i-- > 0;)
        strbuf_addc(&text, i % 2 ? ']' : '}');
    strbuf_adds(&text, ",\"after\":true}");
    ck_assert_ptr_null(json_parse(text.data, text.len, NULL));
    v = json_parse_tolerant(text.data, text.len, &changed);
    ck_assert(changed && json_bool(v, "after", false));
    json_free(v);
    strbuf_release(&text);
}
END_TEST

START_TEST(lookups_mind_case)
{
    const char *text = "{\"Name\":\"a\",\"x\":{\"y\":{\"z\":7}}}";
    cJSON *v = json_parse(text, strlen(text), NULL);

    ck_assert_ptr_null(json_get(v, "name"));
    ck_assert_str_eq(json_str(v, "Name"), "a");
    ck_assert_ptr_nonnull(json_at(v, "x", "y", "z", NULL));
    ck_assert_ptr_null(json_at(v, "x", "q", "z", NULL));
    json_free(v);
}
END_TEST

START_TEST(equality_ignores_order_of_members)
{
    const char *x = "{\"a\":1,\"b\":[1,2]}", *y = "{\"b\":[1.0,2],\"a\":1}",
               *z = "{\"b\":[2,1],\"a\":1}";
    cJSON *a = json_parse(x, strlen(x), NULL), *b = json_parse(y, strlen(y), NULL),
          *c = json_parse(z, strlen(z), NULL);

    ck_assert(json_equal(a, b));
    ck_assert(!json_equal(a, c));
    json_free(a);
    json_free(b);
    json_free(c);
}
END_TEST

START_TEST(merge_patch_follows_rfc_7386)
{
    static const char *const cases[][3] = {
        {"{\"a\":\"b\"}", "{\"a\":\"c\"}", "{\"a\":\"c\"}"},
        {"{\"a\":\"b\"}", "{\"b\":\"c\"}", "{\"a\":\"b\",\"b\":\"c\"}"},
        {"{\"a\":\"b\"}", "{\"a\":null}", "{}"},
        {"{\"a\":[\"b\"]}", "{\"a\":\"c\"}", "{\"a\":\"c\"}"},
        {"{\"a\":{\"b\":\"c\"}}", "{\"a\":{\"b\":\"d\",\"c\":null}}", "{\"a\":{\"b\":\"d\"}}"},
        {"[\"a\",\"b\"]", "[\"c\",\"d\"]", "[\"c\",\"d\"]"},
        {"{\"e\":null}", "{\"a\":1}", "{\"e\":null,\"a\":1}"},
        {"[1,2]", "{\"a\":\"b\",\"c\":null}", "{\"a\":\"b\"}"},
        {"{}", "{\"a\":{\"bb\":{\"ccc\":null}}}", "{\"a\":{\"bb\":{}}}"},
    };
    const char *const *c = cases[_i];
    cJSON *patch = json_parse(c[1], strlen(c[1]), NULL);
    cJSON *got = json_merge_patch(json_parse(c[0], strlen(c[0]), NULL), patch);
    char *text = json_print(got);

    ck_assert_str_eq(text, c[2]);
    free(text);
    json_free(got);
    json_free(patch);
}
END_TEST

START_TEST(sorted_text_is_the_same_for_equal_values)
{
    const char *text = "{\"b\":{\"d\":1,\"c\":\"x\\n\"},\"a\":[true,null]}";
    cJSON *v = json_parse(text, strlen(text), NULL);
    char *sorted = json_print_sorted(v);

    ck_assert_str_eq(sorted, "{\"a\":[true,null],\"b\":{\"c\":\"x\\n\",\"d\":1}}");
    free(sorted);
    json_free(v);
}
END_TEST

/* Objects of as many members as are sorted in place, and of more. */
START_TEST(any_number_of_members_is_sorted)
{
    cJSON *v = cJSON_CreateObject();
    struct strbuf want = STRBUF_INIT;
    char *sorted, name[16];

    for (int i = 0; i < _i; i++) {
        snprintf(name, sizeof name, "m%02d", (i * 7 + 3) % _i); /* each once, as 7 divides no _i */
        ck_assert_int_eq(json_set_int(v, name, i), 0);
    }
    sorted = json_print_sorted(v);
    strbuf_addc(&want, '{');
    for (int m = 0; m < _i; m++) {
        snprintf(name, sizeof name, "m%02d", m);
        strbuf_addf(&want, "%s\"%s\":%d", m ? "," : "", name, (int)json_int(v, name, -1));
    }
    strbuf_addc(&want, '}');
    ck_assert_str_eq(sorted, strbuf_str(&want));
    strbuf_release(&want);
    free(sorted);
    json_free(v);
}
END_TEST

/* Strings are looked at eight bytes at a time: what is odd is found wherever it stands. */
START_TEST(an_odd_character_is_found_anywhere_in_a_string)
{
    static const char *const odd[] = {"\\\"", "\\\\", "\\n", "\303\244", "\342\202\254"};
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCD";

    for (size_t len = 0; len <= 24; len++) {
        for (size_t at = 0; at <= len; at++) {
            char text[64];

            for (size_t o = 0; o < sizeof odd / sizeof *odd; o++) {
                snprintf(text, sizeof text, "[\"%.*s%s%.*s\",{}]", (int)at, letters, odd[o],
                         (int)(len - at), letters + at);
                round_trip(text, text);
            }
            snprintf(text, sizeof text, "[\"%.*s\n%.*s\"]", (int)at, letters, (int)(len - at),
                     letters + at);
            ck_assert_ptr_null(json_parse(text, strlen(text), NULL));
        }
    }
}
END_TEST

START_TEST(blanks_and_escapes_are_read)
{
    round_trip(" { \"a\" : [ 1 , { } , [ ] ] ,\r\n\t\"b\" : \"c\" } ",
               "{\"a\":[1,{},[]],\"b\":\"c\"}");
    round_trip("\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u0041\\ud83d\\ude00z\"",
               "\"\\\"\\\\/\\b\\f\\n\\r\\tA\xf0\x9f\x98\x80z\"");
}
END_TEST

START_TEST(a_text_is_changed_in_its_own_tree_only)
{
    static const char text[] = "{\"a\":\"one\",\"b\":\"two\"}";
    cJSON *v = json_parse(text, strlen(text), NULL), *copy = json_copy(v);

    ck_assert(json_node_set_text(json_get(v, "a"), "longer than its room"));
    ck_assert_str_eq(json_str(v, "a"), "longer than its room");
    ck_assert(json_node_set_text(json_get(v, "a"), json_str(v, "a") + 16));
    ck_assert_str_eq(json_str(v, "a"), "room");
    cJSON_Delete(v); /* the library frees both kinds of text */
    ck_assert_str_eq(json_str(copy, "a"), "one");
    json_free(copy);
}
END_TEST

START_TEST(a_member_is_set_where_it_was)
{
    static const char text[] = "{\"kind\":1,\"middle\":[2],\"last\":{\"x\":3}}";
    cJSON *v = json_parse(text, strlen(text), NULL);
    char *back;

    ck_assert_int_eq(json_set_str(v, "last", ""), 0);
    ck_assert_int_eq(json_set_str(v, "last", "l"), 0);
    ck_assert_int_eq(json_set(v, "new", cJSON_CreateArray()), 0); /* behind the last */
    ck_assert_int_eq(json_set_int(v, "kind", INT64_MAX), 0);      /* no double holds it */
    ck_assert_int_eq(json_int(v, "kind", 0), INT64_MAX);
    ck_assert_int_eq(json_set_int(v, "kind", 6), 0);
    ck_assert_int_eq(json_set_int(v, "kind", 7), 0);
    ck_assert_int_eq(json_set(v, "middle", json_copy(json_get(v, "last"))), 0); /* is renamed */
    ck_assert_int_eq(json_set(v, "new", json_get(v, "new")), 0);                /* is there */
    back = json_print(v);
    ck_assert_str_eq(back, "{\"kind\":7,\"middle\":\"l\",\"last\":\"l\",\"new\":[]}");
    free(back);
    json_remove(v, "new");
    json_remove(v, "kind");
    back = json_print(v);
    ck_assert_str_eq(back, "{\"middle\":\"l\",\"last\":\"l\"}");
    free(back);
    json_free(v);
}
END_TEST

/* A reference has the type bits of a long string, but its block has no room for a text. */
START_TEST(a_freed_reference_is_not_reused_for_a_text)
{
    static const char text[] = "a text that fills most of the largest reused block";
    cJSON *list = cJSON_CreateArray(), *string = json_node_text(text, strlen(text)), *next;
    uintptr_t reference;

    json_free(cJSON_CreateNull()); /* from now on, this thread keeps blocks */
    ck_assert(cJSON_AddItemReferenceToArray(list, string));
    reference = (uintptr_t)list->child;
    json_free(list);
    next = json_node_text(text, strlen(text));
    ck_assert_uint_ne((uintptr_t)next, reference);
    ck_assert_str_eq(string->valuestring, text);
    json_free(next);
    json_free(string);
}
END_TEST

#if HAS_ASAN
START_TEST(the_sanitizer_guards_the_end_of_a_text_and_a_freed_node)
{
    cJSON *string = json_node_text("abc", 3);
    const char *text = string->valuestring;

    json_free(cJSON_CreateNull()); /* another build would keep blocks from now on */
    ck_assert(!__asan_address_is_poisoned(text + 3));
    ck_assert(__asan_address_is_poisoned(text + 4));
    json_free(string);
    ck_assert(__asan_address_is_poisoned(text));
}
END_TEST

/* The first is the same as the shared tree. */
static const char *const shared_members[] = {
    "{\"a\":[1,\"x\",true],\"b\":{}}",   "{\"a\":[2,\"x\",true],\"b\":{}}",
    "{\"a\":[1,\"y\",true],\"b\":{}}",   "{\"a\":[1,\"x\",false],\"b\":{}}",
    "{\"c\":[1,\"x\",true],\"b\":{}}",   "{\"a\":[1,\"x\",true],\"b\":[]}",
    "{\"a\":[\"x\",1,true],\"b\":{}}",   "{\"a\":[1,\"x\",true]}",
    "{\"a\":[1,\"x\",true,{}],\"b\":{}}",
};

START_TEST(a_change_of_a_shared_tree_aborts)
{
    const pid_t child = fork();
    int status;

    ck_assert_int_ge(child, 0);
    if (child == 0) {
        cJSON *tree = cJSON_CreateObject();

        json_set(tree, "spec", json_parse(shared_members[0], strlen(shared_members[0]), nullptr));
        (void)json_share(tree);
        json_set(tree, "spec", json_parse(shared_members[_i], strlen(shared_members[_i]), nullptr));
        json_free(tree);
        _exit(0);
    }
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert(_i == 0 ? status == 0 : WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
}
END_TEST
#endif

static const struct test tests[] = {
    TEST(integers_above_two_to_the_53_survive),
    TEST(numbers_print_short_and_plain),
    TEST_EACH(what_is_not_json_is_refused, bad_texts),
    TEST(no_text_passes_for_a_number),
    TEST(nul_bytes_and_deep_nesting_are_refused),
    TEST(trees_may_end_in_another_thread),
    TEST_EACH(what_is_odd_in_one_value_does_not_spoil_the_others, tolerant_cases),
    TEST(what_is_nested_too_deep_is_left_out),
    TEST(lookups_mind_case),
    TEST(equality_ignores_order_of_members),
    TEST_TIMES(merge_patch_follows_rfc_7386, 9),
    TEST(sorted_text_is_the_same_for_equal_values),
    TEST_RANGE(any_number_of_members_is_sorted, 15, 18),
    TEST(an_odd_character_is_found_anywhere_in_a_string),
    TEST(blanks_and_escapes_are_read),
    TEST(a_text_is_changed_in_its_own_tree_only),
    TEST(a_member_is_set_where_it_was),
    TEST(a_freed_reference_is_not_reused_for_a_text),
#if HAS_ASAN
    TEST(the_sanitizer_guards_the_end_of_a_text_and_a_freed_node),
    TEST_EACH(a_change_of_a_shared_tree_aborts, shared_members),
#endif
};

int main(void)
{
    return suite_run("json", tests, COUNT(tests));
}
