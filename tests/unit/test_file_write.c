#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "tests/support/suite.h"

START_TEST(a_pipe_gets_the_text_and_stays_a_pipe)
{
    char folder[] = "/tmp/coalmine-write-XXXXXX", got[8] = "";
    struct strbuf path = STRBUF_INIT, text = STRBUF_INIT;
    struct stat after;
    int reader;

    ck_assert_ptr_nonnull(mkdtemp(folder));
    strbuf_addf(&path, "%s/pipe", folder);
    strbuf_adds(&text, "hello");
    ck_assert_int_eq(mkfifo(strbuf_str(&path), 0600), 0);
    reader = open(strbuf_str(&path), O_RDONLY | O_NONBLOCK);
    ck_assert_int_ge(reader, 0);
    ck_assert(file_write(strbuf_str(&path), &text));
    ck_assert_int_eq(read(reader, got, sizeof got - 1), 5);
    ck_assert_str_eq(got, "hello");
    ck_assert(stat(strbuf_str(&path), &after) == 0 && S_ISFIFO(after.st_mode));
    close(reader);
    unlink(strbuf_str(&path));
    rmdir(folder);
    strbuf_release(&path);
    strbuf_release(&text);
}
END_TEST

static char own_folder[] = "/tmp/coalmine-write-XXXXXX";
static struct strbuf content;

static void enter_folder(void)
{
    memcpy(own_folder + sizeof own_folder - sizeof "XXXXXX", "XXXXXX", sizeof "XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(own_folder));
    ck_assert_int_eq(chdir(own_folder), 0);
    strbuf_adds(&content, "hello");
    ck_assert(file_write("file", &content));
}

/* No copy is left beside the file. */
static void leave_folder(void)
{
    ck_assert_int_eq(unlink("file"), 0);
    ck_assert_int_eq(rmdir(own_folder), 0);
    strbuf_release(&content);
}

START_TEST(a_replaced_file_keeps_its_mode_and_owner)
{
    struct stat before, after;

    ck_assert_int_eq(chmod("file", 0640), 0);
    ck_assert(geteuid() != 0 || chown("file", 1234, 5678) == 0 || errno == EINVAL);
    ck_assert_int_eq(stat("file", &before), 0);
    ck_assert(file_write("file", &content));
    ck_assert_int_eq(stat("file", &after), 0);
    ck_assert(after.st_ino != before.st_ino && after.st_mode == before.st_mode);
    ck_assert(after.st_uid == before.st_uid && after.st_gid == before.st_gid);
}
END_TEST

static const char *const earlier_texts[] = {"jello", "hell", "hello!", "", NULL};

START_TEST(a_file_that_has_changed_since_it_was_read_stays)
{
    const char *earlier = earlier_texts[_i];
    const struct file_seen seen = {earlier, earlier ? strlen(earlier) : 0};

    strbuf_adds(&content, " again");
    ck_assert(!file_rewrite("file", seen, &content) && errno == ESTALE);
    ck_assert(!file_rewrite("gone", (struct file_seen){"hello", 5}, &content) && errno == ESTALE);
    ck_assert(file_rewrite("file", (struct file_seen){"hello", 5}, &content));
}
END_TEST

static const struct test tests[] = {
    TEST(a_pipe_gets_the_text_and_stays_a_pipe),
    GROUP("replacing", .setup = enter_folder, .teardown = leave_folder),
    TEST(a_replaced_file_keeps_its_mode_and_owner),
    TEST_EACH(a_file_that_has_changed_since_it_was_read_stays, earlier_texts),
};

int main(void)
{
    return suite_run("file write", tests, COUNT(tests));
}
