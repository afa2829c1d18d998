/* adapters/base/shell_word.h — a name or a path, for a command that somebody may paste. */
#ifndef COALMINE_BASE_SHELL_WORD_H
#define COALMINE_BASE_SHELL_WORD_H

struct shell_word {
    char text[1024];
};

/*
 * Quote `text` as one word for a shell, and return it by value, for use as a format's argument:
 * printf("cat %s", shell_word(path).text). A word that looks like an option gets "./" before it. A
 * word that is too long becomes '...'.
 */
struct shell_word shell_word(const char *text);

#endif
