/*
 * tools/terminal/screen.h — what the CLI does for a terminal, in one place for all commands: it
 * breaks long lines between words, and shows the progress of long work. Output into a pipe or a
 * file passes unchanged.
 */
#ifndef COALMINE_TERMINAL_SCREEN_H
#define COALMINE_TERMINAL_SCREEN_H

#include <stdbool.h>
#include <stddef.h>

/*
 * Wrap the lines (line_wrap.h) of stderr, and of stdout if it gets prose. This works only for
 * terminals, and only with glibc and on macOS. Call it before any thread starts.
 */
void screen_open(bool stdout_is_prose);
/* The rest of stdout is data, such as a patch, and passes unchanged. Call it between lines. */
void screen_begin_data(void);
/* Write what is still held back, and erase the progress. */
void screen_close(void);

/*
 * Check whether progress is shown: one line on stderr, which appears after a moment and makes way
 * for any other output. Any thread may call this and the functions below. They do nothing unless
 * screen_open has found a terminal.
 */
bool screen_shows_progress(void);
/*
 * Show progress such as "fetching 3 of 12", where `done` is 2. Until `done` reaches `count`, this
 * replaces the progress line "simulating release N of M".
 */
void screen_show_step(const char *doing, size_t done, size_t count);
/*
 * Update the progress line "simulating release N of M". screen_expect_releases adds `count` to M,
 * and screen_count_releases adds it to N.
 */
void screen_expect_releases(size_t count);
void screen_count_releases(size_t count);

#endif
