/* tools/files/wrong_command.h — the hint for a file that another command takes. */
#ifndef COALMINE_FILES_WRONG_COMMAND_H
#define COALMINE_FILES_WRONG_COMMAND_H

#include "tools/args/args.h"

/*
 * If a command has refused its input with the exit code `code`, print one hint on stderr about the
 * first database, CSV file or scenario among its arguments that it does not take.
 */
void wrong_command_hint(const struct args *args, int code);

#endif
