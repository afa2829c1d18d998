/*
 * Whoever does what a hint says gets no new finding. tests/golden/check/hints.txt has a mistake and
 * its repair for each hint that the pages of docs/checks do not follow themselves.
 */
#include <check.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/support/fragments.h"
#include "tests/support/suite.h"

#define CASES "tests/golden/check/cases"

enum { LINE = 2048, ROWS = 128 };

static struct row {
    char rule[8], hint[128], before[LINE], after[LINE];
} rows[ROWS];
static int row_count;

static void read_rows(void)
{
    FILE *f = fopen("tests/golden/check/hints.txt", "rb");
    char line[LINE];

    ck_assert_msg(f != NULL, "run from the top of the repository");
    row_count = 0;
    while (fgets(line, sizeof line, f)) {
        struct row *r = &rows[row_count];

        line[strcspn(line, "\n")] = 0;
        if (line[0] == '#' || line[0] == 0)
            continue;
        ck_assert_int_lt(row_count, ROWS);
        if (line[0] == '-') {
            snprintf(r->before, sizeof r->before, "%s", line + 2);
        } else if (line[0] == '+') {
            snprintf(r->after, sizeof r->after, "%s", line + 2);
            row_count++;
        } else {
            snprintf(r->rule, sizeof r->rule, "%.5s", line);
            snprintf(r->hint, sizeof r->hint, "%.120s", line + 6);
        }
    }
    fclose(f);
}

static struct check *check_words(const char *words)
{
    struct strbuf b = STRBUF_INIT;
    struct check *c;
    char *text;

    if (strncmp(words, "whole ", 6) == 0)
        strbuf_adds(&b, words + 6);
    else if (strncmp(words, "query ", 6) == 0)
        strbuf_addf(&b,
                    "apiVersion: flagger.app/v1beta1\nkind: MetricTemplate\n"
                    "metadata: {name: a, namespace: test}\nspec:\n"
                    "  provider: {type: prometheus, address: \"http://prometheus:9090\"}\n"
                    "  query: |\n    %s\n",
                    words + 6);
    text = b.len ? strbuf_detach(&b) : lay_over_base(words);
    c = check_fragment(text, "");
    free(text);
    return c;
}

static bool is_given(const struct check *c, const struct row *r)
{
    const struct findings *all = check_findings(c);

    for (size_t i = 0; i < all->count; i++)
        if (strcmp(check_rules[all->items[i].rule].id, r->rule) == 0 && all->items[i].hint &&
            strncmp(all->items[i].hint, r->hint, strlen(r->hint)) == 0)
            return true;
    return false;
}

static bool leads_on(const struct check *before, const struct check *after)
{
    const struct findings *left = check_findings(after);

    for (size_t i = 0; i < left->count; i++)
        if (!has_rule(before, left->items[i].rule))
            return true;
    return false;
}

static void say(const struct check *c)
{
    struct strbuf b = STRBUF_INIT;

    check_write(c, FORMAT_TEXT, false, &b);
    fputs(strbuf_str(&b), stderr);
    strbuf_release(&b);
}

START_TEST(whoever_follows_a_hint_is_done)
{
    read_rows();
    ck_assert_int_gt(row_count, 0);
    for (int i = 0; i < row_count; i++) {
        struct check *before = check_words(rows[i].before), *after = check_words(rows[i].after);

        if (!is_given(before, &rows[i])) {
            say(before);
            ck_abort_msg("%s does not say '%s' of: %s", rows[i].rule, rows[i].hint, rows[i].before);
        }
        if (is_given(after, &rows[i]) || leads_on(before, after)) {
            say(after);
            ck_abort_msg("'%s' (%s) leads on, with: %s", rows[i].hint, rows[i].rule, rows[i].after);
        }
        check_free(before);
        check_free(after);
    }
}
END_TEST

/* ---- no hint is forgotten ---- */

/* The same but for numbers, names and examples: words that are not letters alone. */
static bool same_words(const char *a, const char *b)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyz";

    while (*a && *b) {
        size_t len = strcspn(a, " "), other = strcspn(b, " ");
        bool word = strspn(a, letters) >= len, other_word = strspn(b, letters) >= other;

        if (word != other_word || (word && (len != other || strncmp(a, b, len) != 0)))
            return false;
        a += len + (a[len] == ' ');
        b += other + (b[other] == ' ');
    }
    return *a == *b;
}

static bool on_its_page(const struct finding *f)
{
    char info[80];
    char *text = page_fragment(check_page(check_rules[f->rule].id), false, info, sizeof info);
    struct check *c = check_fragment(text, info);
    const struct findings *all = check_findings(c);
    bool yes = false;

    for (size_t i = 0; i < all->count; i++)
        yes = yes || (all->items[i].rule == f->rule && all->items[i].hint &&
                      same_words(all->items[i].hint, f->hint));
    check_free(c);
    free(text);
    return yes;
}

static bool in_the_list(const struct finding *f)
{
    for (int i = 0; i < row_count; i++)
        if (strcmp(rows[i].rule, check_rules[f->rule].id) == 0 &&
            (strncmp(f->hint, rows[i].hint, strlen(rows[i].hint)) == 0 ||
             same_words(f->hint, rows[i].hint)))
            return true;
    return false;
}

START_TEST(each_hint_of_the_cases_is_followed_somewhere)
{
    DIR *d = opendir(CASES);
    struct dirent *entry;

    ck_assert(d != NULL);
    read_rows();
    while ((entry = readdir(d)) != NULL) { /* lint: ok, each file stands for itself */
        char path[512];
        struct arena *arena = arena_new(0);
        const struct findings *all;
        const char *text;
        struct check *c;
        size_t len;

        snprintf(path, sizeof path, CASES "/%s", entry->d_name);
        if (strstr(path, ".yaml") && file_read(arena, path, 0, &text, &len) == 0) {
            c = check_fragment(text, "");
            all = check_findings(c);
            for (size_t i = 0; i < all->count; i++)
                ck_assert_msg(
                    !all->items[i].hint || in_the_list(&all->items[i]) ||
                        on_its_page(&all->items[i]),
                    "nobody follows '%s' (%s, %s): add it to tests/golden/check/hints.txt",
                    all->items[i].hint, check_rules[all->items[i].rule].id, entry->d_name);
            check_free(c);
        }
        arena_free(arena);
    }
    closedir(d);
}
END_TEST

static const struct test tests[] = {
    TEST(whoever_follows_a_hint_is_done),
    TEST(each_hint_of_the_cases_is_followed_somewhere),
};

int main(void)
{
    return suite_run("check hints", tests, COUNT(tests));
}
