/* The help files: how they are read, and that they and the tables of the verbs agree. */
#include <check.h>
#include <string.h>

#include "adapters/base/strbuf.h"
#include "tools/cli/frame.h"
#include "tools/cli/help_text.h"
#include "tools/cli/verbs.h"
#include "tests/support/suite.h"

#define LISTED(name) &verb_##name,
const struct verb *const verbs[] = {VERBS(LISTED, NO_HEADING) UNLISTED_VERBS(LISTED) NULL};

/* ---- what must hold of help files ---- */

struct audit {
    const struct embedded_file *files;
    const struct verb *const *verbs;
    struct strbuf mistakes;
};

static void need(struct audit *a, const char *verb, const char *key)
{
    if (!help_find(a->files, verb, key).text[0])
        strbuf_addf(&a->mistakes, "%s.txt: no text for %s\n", verb, key);
}

static void need_options(struct audit *a, const char *verb, const struct option_spec *options)
{
    char key[64];

    for (const struct option_spec *o = options; o->name; o++) {
        snprintf(key, sizeof key, "--%s", o->name);
        need(a, verb, key);
    }
}

static const struct option_spec *option_in(const struct option_spec *options, const char *key)
{
    for (const struct option_spec *o = options; o->name; o++)
        if (strcmp(o->name, key + 2) == 0)
            return o;
    return NULL;
}

static bool includes(const struct audit *a, const struct verb *verb, const char *file)
{
    struct help_entry e;

    for (size_t at = 0; help_next(embedded_find(a->files, verb->name), &at, &e);)
        if (strcmp(e.key, "include") == 0 && strcmp(e.text, file) == 0)
            return true;
    return false;
}

/* What the reference page prints once for all verbs that share the option, so they must agree. */
static void shared_part(char *text, size_t size, const struct option_spec *o, bool is_common)
{
    char signature[256];

    option_signature(signature, sizeof signature, o, false);
    if (is_common)
        snprintf(text, size, "%d %d", o->letter, o->repeats);
    else
        snprintf(text, size, "%s %d %s", signature, o->repeats, o->fallback ? o->fallback : "");
}

static void audit_option(struct audit *a, const struct help_entry *e)
{
    char first[512] = "", row[512];

    for (const struct verb *const *v = a->verbs; *v; v++) {
        const struct option_spec *o = option_in((*v)->options, e->key);

        if (!o && includes(a, *v, e->file->name))
            strbuf_addf(&a->mistakes, "%s.txt: %s has no %s\n", e->file->name, (*v)->name, e->key);
        if (!o || help_find(a->files, (*v)->name, e->key).file != e->file)
            continue;
        shared_part(row, sizeof row, o, strcmp(e->file->name, HELP_COMMON) == 0);
        if (!first[0])
            strcpy(first, row);
        if (strcmp(first, row) != 0)
            strbuf_addf(&a->mistakes, "%s.txt: %s differs from the shared one and needs a text\n",
                        (*v)->name, e->key);
    }
    if (!first[0] && !option_in(common_options, e->key))
        strbuf_addf(&a->mistakes, "%s.txt: %s is no option\n", e->file->name, e->key);
}

static void audit_main(struct audit *a, struct help_entry *e)
{
    for (char *rest, *name = strtok_r(e->text, " ", &rest); name; name = strtok_r(NULL, " ", &rest))
        for (const struct verb *const *v = a->verbs; *v; v++)
            if (strcmp((*v)->name, e->file->name) == 0 && !option_in((*v)->options, name))
                strbuf_addf(&a->mistakes, "%s.txt: %s is no option\n", e->file->name, name);
}

static bool is_known(const char *key)
{
    static const char *const keys[] = {"purpose", "description", "example", "title",  "others",
                                       "exit 0",  "exit 1",      "exit 2",  "exit 3", "exit 4"};

    for (int i = 0; i < COUNT(keys); i++)
        if (strcmp(keys[i], key) == 0)
            return true;
    return false;
}

static bool comes_again(const struct help_entry *e, size_t at)
{
    struct help_entry later;

    while (help_next(e->file, &at, &later))
        if (strcmp(later.key, e->key) == 0)
            return true;
    return false;
}

static void audit_file(struct audit *a, const struct embedded_file *file)
{
    bool used = strcmp(file->name, HELP_COMMON) == 0 || strcmp(file->name, "coalmine") == 0;
    struct help_entry e;

    for (const struct verb *const *v = a->verbs; *v; v++)
        used = used || strcmp((*v)->name, file->name) == 0 || includes(a, *v, file->name);
    if (!used)
        strbuf_addf(&a->mistakes, "%s.txt: belongs to no verb\n", file->name);
    for (size_t at = 0; help_next(file, &at, &e);) {
        if (e.cut)
            strbuf_addf(&a->mistakes, "%s.txt: %s is too long\n", file->name, e.key);
        else if (strcmp(e.key, "include") == 0)
            need(a, e.text, "title");
        else if (comes_again(&e, at))
            strbuf_addf(&a->mistakes, "%s.txt: %s stands twice\n", file->name, e.key);
        else if (strncmp(e.key, "--", 2) == 0)
            audit_option(a, &e);
        else if (strcmp(e.key, "main") == 0)
            audit_main(a, &e);
        else if (!is_known(e.key))
            strbuf_addf(&a->mistakes, "%s.txt: '%s' is no key\n", file->name, e.key);
    }
}

static void expect_mistakes(const struct embedded_file *files, const struct verb *const *list,
                            const char *want)
{
    struct audit a = {files, list, STRBUF_INIT};

    for (const struct verb *const *v = list; *v; v++) {
        need(&a, (*v)->name, "purpose");
        need(&a, (*v)->name, "description");
        need(&a, (*v)->name, "example");
        need(&a, (*v)->name, "exit 0");
        need_options(&a, (*v)->name, (*v)->options);
        need_options(&a, (*v)->name, common_options);
    }
    for (const struct embedded_file *file = files; file->name; file++)
        audit_file(&a, file);
    ck_assert_msg(strcmp(strbuf_str(&a.mistakes), want) == 0, "in tools/cli/help/:\n%s",
                  strbuf_str(&a.mistakes));
    strbuf_release(&a.mistakes);
}

START_TEST(every_verb_has_its_texts_and_no_others)
{
    expect_mistakes(embedded_help, verbs, "");
}
END_TEST

/* ---- two verbs of our own ---- */

static struct embedded_file file_of(const char *name, const char *text)
{
    return (struct embedded_file){name, (const unsigned char *)text, strlen(text)};
}

#define HEAD "purpose: p\ndescription: d\nexample: e\nexit 0: done\n"

static const struct verb verb_go = {
    .name = "go",
    .options = (const struct option_spec[]){{.name = "far"}, {.name = "seed"}, {0}},
};
static const struct verb verb_stay = {
    .name = "stay",
    .options = (const struct option_spec[]){{.name = "seed", .fallback = "1"}, {0}},
};

static const struct {
    const char *go, *want;
} mistakes[] = {
    {HEAD "--far: f\n--seed: s\n", ""},
    {HEAD "--seed: s\n", "go.txt: no text for --far\n"},
    {HEAD "--far:\n--seed: s\n", "go.txt: no text for --far\n"},
    {HEAD "--far: f\n--seed: s\n--near: n\n", "go.txt: --near is no option\n"},
    {HEAD "main: --far --near\n--far: f\n--seed: s\n", "go.txt: --near is no option\n"},
    {HEAD "--far: f\n--seed: s\n--far: g\n", "go.txt: --far stands twice\n"},
    {HEAD "--far: f\nnot indented\n--seed: s\n", "go.txt: 'not indented' is no key\n"},
    {HEAD "--far: f\n--seed: s\ninclude: dice\n", "dice.txt: no text for title\n"},
    {HEAD "--far: f\ninclude: seeds\n",
     "stay.txt: --seed differs from the shared one and needs a text\n"},
};

START_TEST(a_mistake_in_a_help_file_is_named)
{
    const struct embedded_file files[] = {
        file_of("go", mistakes[_i].go),
        file_of("stay", HEAD "include: seeds\n"),
        file_of("seeds", "title: Seeds\n--seed: shared\n"),
        file_of(HELP_COMMON, "--help: h\n"),
        {0},
    };

    expect_mistakes(files, (const struct verb *const[]){&verb_go, &verb_stay, NULL},
                    mistakes[_i].want);
}
END_TEST

START_TEST(indented_lines_are_joined_and_an_empty_one_parts_paragraphs)
{
    const struct embedded_file files[] = {
        file_of("go", "# note\n\ndescription:\n  One: a\n\tb.\r\n\n  Two.\n\n--far: at\n  last"),
        {0},
    };
    struct help_entry description = help_find(files, "go", "description");
    struct help_entry option = help_find(files, "go", "--far");

    ck_assert_str_eq(description.text, "One: a b.\n\nTwo.");
    ck_assert_str_eq(option.text, "at last");
    ck_assert(!help_find(files, "go", "--near").file);
    ck_assert(!help_find(files, "stay", "description").file);
}
END_TEST

START_TEST(a_text_that_does_not_fit_is_marked)
{
    char text[1100] = "purpose: ";

    memset(text + 9, 'x', 1024);
    const struct embedded_file files[] = {file_of("go", text), {0}};
    ck_assert(help_find(files, "go", "purpose").cut);
    text[9 + 1023] = 0;
    ck_assert(!help_find(files, "go", "purpose").cut);
}
END_TEST

static const struct test tests[] = {
    TEST(every_verb_has_its_texts_and_no_others),
    TEST_EACH(a_mistake_in_a_help_file_is_named, mistakes),
    TEST(indented_lines_are_joined_and_an_empty_one_parts_paragraphs),
    TEST(a_text_that_does_not_fit_is_marked),
};

int main(void)
{
    return suite_run("help_text", tests, COUNT(tests));
}
