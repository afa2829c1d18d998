#include <fcntl.h>
#include <stdlib.h>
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

static const struct test tests[] = {
    TEST(a_pipe_gets_the_text_and_stays_a_pipe),
};

int main(void)
{
    return suite_run("file write", tests, COUNT(tests));
}
