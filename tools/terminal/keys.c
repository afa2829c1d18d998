#include "tools/terminal/keys.h"

#include <stdio.h>
#include <termios.h>
#include <unistd.h>

static struct termios before;
static bool is_open;

bool keys_open(void)
{
    struct termios keys;

    if (!isatty(STDOUT_FILENO) || tcgetpgrp(STDIN_FILENO) != getpgrp() ||
        tcgetattr(STDIN_FILENO, &before) != 0)
        return false;
    keys = before;
    keys.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    keys.c_cc[VMIN] = 1;
    keys.c_cc[VTIME] = 0;
    is_open = tcsetattr(STDIN_FILENO, TCSANOW, &keys) == 0;
    return is_open;
}

int keys_read(void)
{
    unsigned char key;

    return read(STDIN_FILENO, &key, 1) == 1 ? key : EOF;
}

void keys_close(void)
{
    if (is_open)
        (void)tcsetattr(STDIN_FILENO, TCSANOW, &before);
    is_open = false;
}
