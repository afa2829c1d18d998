/*
 * tools/client/command_guards.h — what a command leaves alone if -l or --all has selected the
 * Canary, because nobody may have looked at it.
 */
#ifndef COALMINE_CLIENT_COMMAND_GUARDS_H
#define COALMINE_CLIENT_COMMAND_GUARDS_H

#include "tools/client/command_check.h"
#include "tools/status/actions.h"

/* Check whether the Canary's operator keeps a pause only in memory, as in flagger-1.44. */
bool canary_hides_pause(const cJSON *canary);
/* Check whether the Canary is paused once its unanswered command, if any, is carried out. */
bool canary_will_be_paused(const cJSON *canary);
/* Decide whether a pause or resume goes to the Canary, and set plan->why if not. */
enum command_outlook guard_freeze(const cJSON *canary, enum action action,
                                  struct command_plan *plan);
/*
 * Keep an abort from a quick revert, and a promote from a version that has failed. Otherwise
 * returns `outlook`, which says that the command is to be sent.
 */
enum command_outlook guard_selected(const struct command_context *c, const struct outlook *o,
                                    enum action action, enum command_outlook outlook,
                                    struct command_plan *plan);

#endif
