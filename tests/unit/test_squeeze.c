/* adapters/kube/squeeze */
#include <check.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/kube/squeeze.h"
#include "sim/rng.h"
#include "tests/support/suite.h"

static size_t write_text(char *to, size_t size, unsigned number, bool with_status)
{
    static const char status[] = ",\"status\":{\"phase\":\"Progressing\",\"failedChecks\":0}";

    return (size_t)snprintf(
        to, size,
        "{\"kind\":\"Canary\",\"metadata\":{\"name\":\"app-%u\",\"uid\":\"%08x\"},"
        "\"spec\":{\"provider\":\"istio\"}%s}",
        number, number * 2654435761u, with_status ? status : "");
}

static void learn(struct squeezer *s, bool with_status)
{
    char texts[SQUEEZE_SAMPLES * 256];
    size_t sizes[SQUEEZE_SAMPLES], len = 0;

    for (unsigned i = 0; i < SQUEEZE_SAMPLES; i++) {
        sizes[i] = write_text(texts + len, 256, i, with_status);
        len += sizes[i];
    }
    squeezer_learn(s, texts, sizes);
}

/* Texts that were squeezed by what was learned first are read after it was learned anew. */
START_TEST(squeezed_texts_outlive_what_is_learned_later)
{
    enum { MANY = 2000 };
    static struct squeezed squeezed[MANY];
    struct squeezer *s = squeezer_new();
    unsigned lessons = 0;
    char text[256], *back;

    ck_assert(!squeeze(s, "too early", 9, &squeezed[0]));
    ck_assert(!squeezer_would_learn(s, SQUEEZE_SAMPLES - 1));
    for (unsigned i = 0; i < MANY; i++) {
        size_t len = write_text(text, sizeof(text), i, i > MANY / 2);

        if (squeezer_would_learn(s, SQUEEZE_SAMPLES)) {
            learn(s, i > MANY / 2);
            lessons++;
        }
        ck_assert(squeeze(s, text, len, &squeezed[i]));
        ck_assert_uint_lt(squeezed[i].size, len * 2 / 3);
    }
    ck_assert_uint_gt(lessons, 1);
    ck_assert_uint_lt(lessons, 5);
    for (unsigned i = 0; i < MANY; i++) {
        write_text(text, sizeof(text), i, i > MANY / 2);
        back = unsqueeze(s, &squeezed[i]);
        ck_assert_str_eq(back, text);
        free(back);
        squeezed_drop(s, &squeezed[i]);
        ck_assert_ptr_null(squeezed[i].bytes);
    }
    squeezer_free(s);
}
END_TEST

/* In a table so large that no lesson is due by the number of texts. Returns the lessons. */
static unsigned squeeze_thousands(struct squeezer *s, bool with_status, bool learns_status)
{
    unsigned lessons = 0;

    for (unsigned i = 0; i < 2000; i++) {
        char text[256];
        size_t len = write_text(text, sizeof(text), i, with_status);
        struct squeezed one;

        if (squeezer_would_learn(s, 10000)) {
            learn(s, learns_status);
            lessons++;
        }
        ck_assert(squeeze(s, text, len, &one));
        squeezed_drop(s, &one);
    }
    return lessons;
}

START_TEST(texts_that_shrink_less_get_one_lesson_whether_it_helps_or_not)
{
    struct squeezer *s = squeezer_new();

    ck_assert_uint_eq(squeeze_thousands(s, false, false), 1);
    ck_assert_uint_eq(squeeze_thousands(s, true, _i == 0), 1);
    squeezer_free(s);
}
END_TEST

/* Nothing is in common, or everything: both can be learned from. */
START_TEST(any_texts_can_be_learned_from)
{
    char texts[SQUEEZE_SAMPLES * 64], *back;
    size_t sizes[SQUEEZE_SAMPLES];
    struct squeezer *s = squeezer_new();
    struct squeezed one;
    struct rng rng = rng_init(13, 0, 0);

    for (size_t i = 0; i < SQUEEZE_SAMPLES; i++)
        sizes[i] = _i == 0 ? 0 : 64;
    for (size_t i = 0; i < sizeof(texts); i++)
        texts[i] = _i == 1 ? 'a' : (char)(rng_next(&rng) % 255 + 1);
    squeezer_learn(s, texts, sizes);
    ck_assert(squeeze(s, "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", 60, &one));
    back = unsqueeze(s, &one);
    ck_assert_uint_eq(strlen(back), 60);
    free(back);
    squeezed_drop(s, &one);
    squeezer_free(s);
}
END_TEST

static const struct test tests[] = {
    TEST(squeezed_texts_outlive_what_is_learned_later),
    TEST_TIMES(texts_that_shrink_less_get_one_lesson_whether_it_helps_or_not, 2),
    TEST_TIMES(any_texts_can_be_learned_from, 3),
};

int main(void)
{
    return suite_run("squeeze", tests, COUNT(tests));
}
