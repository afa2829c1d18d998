/* adapters/base/shell_word.h — a name or a path, for a command that somebody may paste. */
#ifndef COALMINE_BASE_SHELL_WORD_H
#define COALMINE_BASE_SHELL_WORD_H

struct shell_word {
    char text[1024];
};

/*
 * As quote_shell(), for the arguments of a format: printf("cat %s", shell_word(path).text). A word
 * that would be taken for an option gets "./" before it. One that does not fit becomes '...'.
 */
struct shell_word shell_word(const char *text);

#endif
