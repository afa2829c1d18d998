/* tools/client/command_print.h — what a control command says about its Canaries. */
#ifndef COALMINE_CLIENT_COMMAND_PRINT_H
#define COALMINE_CLIENT_COMMAND_PRINT_H

#include "tools/client/command_job.h"

/* Print the operator's answer for the only Canary, as text or JSON. */
void command_print_answer(const struct args *args, const char *ns, const char *name,
                          const char *command, const struct command_answer *a);
/* Say on stderr why the item has not got the command. */
void command_print_reason(const struct args *args, const struct command_item *item);
/* Print a line for each affected Canary and count the others, or print the lists as JSON. */
void command_print_several(const struct args *args, const struct command_job *job);
/* List on stderr the versions that a planned promote is for, and what it skips. */
void command_print_promotions(const struct command_job *job);

#endif
