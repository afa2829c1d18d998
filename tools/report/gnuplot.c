#include "tools/report/gnuplot.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "adapters/base/chars.h"
#include "adapters/base/file_write.h"
#include "adapters/base/out_of_memory.h"
#include "tools/args/args.h"

#define PATH_BYTES 4096

bool gnuplot_is_installed(void)
{
    const char *given = getenv("PATH");
    char path[PATH_BYTES];

    for (const char *s = given ? given : "/bin:/usr/bin"; *s; s += *s == ':') {
        const size_t len = strcspn(s, ":");

        snprintf(path, sizeof path, "%.*s/gnuplot", (int)len, s);
        if (access(path, X_OK) == 0)
            return true;
        s += len;
    }
    return false;
}

const char *gnuplot_output(enum picture_format format)
{
    static const char *const names[] = {"picture.png", "picture.svg", "picture.pdf"};

    return names[format];
}

static int write_file(const char *directory, const char *name, const struct strbuf *text)
{
    char path[PATH_BYTES];

    snprintf(path, sizeof path, "%s/%s", directory, name);
    if (!file_write(path, text)) {
        fprintf(stderr, "coalmine report: %s: %s\n", path, strerror(errno));
        return EXIT_WORLD;
    }
    return 0;
}

static int write_files(const char *directory, const struct picture *p)
{
    int rc = 0;

    for (size_t i = 0; i < p->file_count && rc == 0; i++)
        rc = write_file(directory, p->files[i].name, &p->files[i].text);
    return rc;
}

int gnuplot_keep(const struct picture *p, const char *directory)
{
    mkdir(directory, 0777);
    return write_files(directory, p);
}

static int run_gnuplot(const char *directory)
{
    int status = 0;
    pid_t child = fork();

    if (child == 0) {
        /* The scripts are in UTF-8, whatever the caller's locale is: a container has none. */
        if (chdir(directory) == 0 && setenv("LC_ALL", "C.UTF-8", 1) == 0)
            execlp("gnuplot", "gnuplot", "picture.gp", (char *)NULL);
        _exit(errno == ENOENT ? 127 : 126);
    }
    if (child < 0 || waitpid(child, &status, 0) != child) {
        perror("coalmine report: gnuplot");
        return EXIT_WORLD;
    }
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
        return 0;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 127)
        fputs("coalmine report: gnuplot is not installed\n"
              "hint: apt-get install gnuplot-nox\n",
              stderr);
    else
        fputs("coalmine report: gnuplot failed\n", stderr);
    return EXIT_WORLD;
}

static int read_made(const char *made, struct strbuf *ret_bytes)
{
    char buffer[65536];
    FILE *f = fopen(made, "rb");
    size_t n;

    while (f && (n = fread(buffer, 1, sizeof buffer, f)) > 0)
        strbuf_add(ret_bytes, buffer, n);
    bool ok = f && !ferror(f) && ret_bytes->len > 0 && !ret_bytes->failed;
    if (f)
        fclose(f);
    if (!ok)
        fprintf(stderr, "coalmine report: %s: gnuplot left no picture\n", made);
    return ok ? 0 : EXIT_WORLD;
}

/* gnuplot exits with 0 even if the disk is full, so look for the last bytes of the format. */
static int check_whole(const struct strbuf *bytes, enum picture_format format, const char *made)
{
    static const char *const ends[] = {"IEND\xae\x42\x60\x82", "</svg>", "%%EOF"};
    const size_t end_len = strlen(ends[format]);
    size_t len = bytes->len;

    while (len > 0 && is_in_set(bytes->data[len - 1], "\r\n"))
        len--;
    if (len >= end_len && memcmp(bytes->data + len - end_len, ends[format], end_len) == 0)
        return 0;
    fprintf(stderr,
            "coalmine report: %s: gnuplot wrote only a part of the picture\n"
            "hint: free that disk, or set TMPDIR to another one\n",
            made);
    return EXIT_WORLD;
}

/* gnuplot writes `>` as it is, and `]]>` ends no text in XML. */
static void mend_svg(struct strbuf *svg)
{
    const char *from = strbuf_str(svg), *at;
    struct strbuf out = STRBUF_INIT;

    if (!strstr(from, "]]>"))
        return;
    for (; (at = strstr(from, "]]>")) != NULL; from = at + 3) {
        strbuf_add(&out, from, (size_t)(at - from));
        strbuf_adds(&out, "]]&gt;");
    }
    strbuf_adds(&out, from);
    strbuf_release(svg);
    *svg = out;
}

struct scratch_folder {
    const char *directory, *made;
    const struct picture *picture;
};

static void remove_directory(void *scratch)
{
    const struct scratch_folder *s = scratch;
    char path[PATH_BYTES];

    for (size_t i = 0; i < s->picture->file_count; i++) {
        snprintf(path, sizeof path, "%s/%s", s->directory, s->picture->files[i].name);
        unlink(path);
    }
    unlink(s->made);
    rmdir(s->directory);
}

int gnuplot_draw(const struct picture *p, enum picture_format format, struct strbuf *ret_bytes)
{
    const char *base = getenv("TMPDIR");
    char directory[PATH_BYTES / 2], made[PATH_BYTES];
    struct scratch_folder scratch = {directory, made, p};
    struct unfinished work = {.undo = remove_directory, .ctx = &scratch};

    snprintf(directory, sizeof directory, "%s/coalmine-XXXXXX", base && *base ? base : "/tmp");
    if (!mkdtemp(directory)) {
        fprintf(stderr, "coalmine report: %s: %s\n", directory, strerror(errno));
        return EXIT_WORLD;
    }
    snprintf(made, sizeof made, "%s/%s", directory, gnuplot_output(format));
    unfinished_add(&work);
    int rc = write_files(directory, p);
    if (rc == 0)
        rc = run_gnuplot(directory);
    if (rc == 0)
        rc = read_made(made, ret_bytes);
    if (rc == 0)
        rc = check_whole(ret_bytes, format, made);
    if (rc == 0 && format == PICTURE_SVG)
        mend_svg(ret_bytes);
    remove_directory(&scratch);
    unfinished_drop(&work);
    return rc;
}
