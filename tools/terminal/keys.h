/* tools/terminal/keys.h — read single keys while a command shows a screen that changes. */
#ifndef COALMINE_TERMINAL_KEYS_H
#define COALMINE_TERMINAL_KEYS_H

#include <stdbool.h>

/*
 * Let keys arrive at once, and without an echo. False unless stdin and stdout are a terminal, and
 * the command runs in its foreground.
 */
bool keys_open(void);
/* Read the next key, or return EOF. Blocks until stdin is readable. */
int keys_read(void);
/* Restore the terminal. It does nothing if keys_open has not changed it. */
void keys_close(void);

#endif
