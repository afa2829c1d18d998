/*
 * tools/cli/frame.h — what main.c needs of the frame and verbs do not: finding a verb, and
 * the texts made from the tables.
 */
#ifndef COALMINE_CLI_FRAME_H
#define COALMINE_CLI_FRAME_H

#include "tools/args/args.h"

/* Every verb, in the order of --help, then the unlisted ones; ends with NULL (tools/cli/main.c).
 */
extern const struct verb *const verbs[];

bool verb_is_listed(const struct verb *verb);
const struct verb *verb_find(const char *name);
/* The verb's name nearest to a misspelt one, or NULL. */
const char *verb_nearest(const char *name);

/* `coalmine --help` and `coalmine VERB --help`. */
void help_overview(FILE *out, bool all);
void help_verb(FILE *out, const struct verb *verb);
/* coalmine(1) in man macros, docs/reference/cli.md, and the completions of three shells. */
void help_man(FILE *out);
void help_markdown(FILE *out);
void complete_bash(FILE *out);
void complete_zsh(FILE *out);
void complete_fish(FILE *out);

/* "-o, --output=text|json"; four blanks stand in for a missing letter. */
void option_signature(char *text, size_t size, const struct option_spec *o, bool single_dash);

#endif
