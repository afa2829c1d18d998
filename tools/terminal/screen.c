/* NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): for fopencookie */
#define _GNU_SOURCE
#include "tools/terminal/screen.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/clock.h"
#include "adapters/base/terminal.h"
#include "tools/terminal/line_wrap.h"

#define ERASE_LINE "\r\033[K"
#define FIRST_PROGRESS_MS 300 /* shorter work shows none */
#define NEXT_PROGRESS_MS 100

struct stream {
    int fd;
    bool is_data;
    struct strbuf line; /* waits for its end */
};

static struct {
    pthread_mutex_t lock;
    struct stream out, err;
    bool has_progress, is_progress_drawn;
    int64_t draw_ms; /* the earliest time for the next progress */
    bool is_within_step;
    size_t releases, releases_expected;
} screen = {.lock = PTHREAD_MUTEX_INITIALIZER, .out.fd = STDOUT_FILENO, .err.fd = STDERR_FILENO};

static int64_t now_ms(void)
{
    const struct clock *clock = clock_real();

    return clock->mono_ms(clock->self);
}

static bool write_all(int fd, const char *bytes, size_t len)
{
    while (len > 0) {
        const ssize_t written = write(fd, bytes, len);

        if (written < 0 && errno != EINTR)
            return false;
        bytes += written > 0 ? written : 0;
        len -= written > 0 ? (size_t)written : 0;
    }
    return true;
}

static void erase_progress(void)
{
    if (screen.is_progress_drawn)
        (void)write_all(STDERR_FILENO, ERASE_LINE, strlen(ERASE_LINE));
    screen.is_progress_drawn = false;
}

/* ---- streams ---- */

/*
 * Wrap and write the complete lines in `bytes`, and buffer the rest. With s->is_data, write all
 * bytes unchanged. Returns false on failure. The terminal's width is read each time, because
 * windows change, and a forked child may write into a file.
 */
static bool write_lines(struct stream *s, const char *bytes, size_t len)
{
    const size_t columns = terminal_columns_of(s->fd);
    struct strbuf text = STRBUF_INIT;
    const char *end;
    bool ok;

    pthread_mutex_lock(&screen.lock);
    while (!s->is_data && (end = memchr(bytes, '\n', len)) != NULL) {
        strbuf_add(&s->line, bytes, (size_t)(end - bytes));
        line_wrap(&text, strbuf_str(&s->line), columns);
        strbuf_addc(&text, '\n');
        strbuf_clear(&s->line);
        len -= (size_t)(end + 1 - bytes);
        bytes = end + 1;
    }
    strbuf_add(s->is_data ? &text : &s->line, bytes, len);
    erase_progress();
    ok = !text.failed && !s->line.failed && write_all(s->fd, strbuf_str(&text), text.len);
    pthread_mutex_unlock(&screen.lock);
    strbuf_release(&text);
    return ok;
}

#if defined(__GLIBC__)
static ssize_t on_write(void *stream, const char *bytes, size_t len)
{
    return write_lines(stream, bytes, len) ? (ssize_t)len : 0;
}
#define OPEN_STREAM(stream) fopencookie(stream, "w", (cookie_io_functions_t){.write = on_write})
#elif defined(__APPLE__)
static int on_write(void *stream, const char *bytes, int len)
{
    return write_lines(stream, bytes, (size_t)len) ? len : -1;
}
#define OPEN_STREAM(stream) fwopen(stream, on_write)
#endif

#ifdef OPEN_STREAM
/*
 * Replace *file with a stream that wraps lines, if it is a terminal. Returns whether it was
 * replaced.
 */
static bool replace(FILE **file, struct stream *s)
{
    FILE *wrapping = isatty(s->fd) ? OPEN_STREAM(s) : NULL;

    if (!wrapping)
        return false;
    (void)setvbuf(wrapping, NULL, _IONBF, 0);
    *file = wrapping;
    return true;
}

void screen_open(bool stdout_is_prose)
{
    const char *term = getenv("TERM");

    screen.out.is_data = !stdout_is_prose;
    (void)replace(&stdout, &screen.out);
    screen.has_progress = replace(&stderr, &screen.err) && term && strcmp(term, "dumb") != 0;
    if (screen.has_progress)
        screen.draw_ms = now_ms() + FIRST_PROGRESS_MS;
}
#else
void screen_open(bool stdout_is_prose)
{
    (void)stdout_is_prose;
    (void)write_lines;
}
#endif

void screen_begin_data(void)
{
    screen.out.is_data = true;
}

void screen_close(void)
{
    struct stream *const streams[] = {&screen.out, &screen.err};

    erase_progress();
    for (size_t i = 0; i < 2; i++) {
        (void)write_all(streams[i]->fd, strbuf_str(&streams[i]->line), streams[i]->line.len);
        strbuf_release(&streams[i]->line);
    }
}

/* ---- progress ---- */

/* Draw the progress line, unless it is too early to redraw. `count` is 0 if it is not known. */
static void draw_progress(const char *doing, size_t done, size_t count)
{
    struct strbuf line = STRBUF_INIT;

    if (now_ms() < screen.draw_ms)
        return;
    strbuf_addf(&line, ERASE_LINE "%s %zu", doing, done);
    if (count > 0)
        strbuf_addf(&line, " of %zu", count);
    (void)write_all(STDERR_FILENO, strbuf_str(&line), line.len);
    strbuf_release(&line);
    screen.is_progress_drawn = true;
    screen.draw_ms = now_ms() + NEXT_PROGRESS_MS;
}

bool screen_shows_progress(void)
{
    return screen.has_progress;
}

void screen_show_step(const char *doing, size_t done, size_t count)
{
    if (!screen.has_progress)
        return;
    pthread_mutex_lock(&screen.lock);
    screen.is_within_step = done < count;
    if (done == 0) /* the first step may be long, and nothing is drawn until it ends */
        screen.draw_ms = 0;
    if (screen.is_within_step)
        draw_progress(doing, done + 1, count);
    else
        erase_progress();
    pthread_mutex_unlock(&screen.lock);
}

static void add_releases(size_t done, size_t expected)
{
    if (!screen.has_progress)
        return;
    pthread_mutex_lock(&screen.lock);
    if (expected > 0 && screen.releases_expected < screen.releases)
        screen.releases_expected = screen.releases;
    screen.releases += done;
    screen.releases_expected += expected;
    if (done > 0 && !screen.is_within_step)
        draw_progress("simulating release", screen.releases,
                      screen.releases <= screen.releases_expected ? screen.releases_expected : 0);
    pthread_mutex_unlock(&screen.lock);
}

void screen_expect_releases(size_t count)
{
    add_releases(0, count);
}

void screen_count_releases(size_t count)
{
    add_releases(count, 0);
}
