/*
 * tools/status/turns.h — behind whom a queued release waits. The operator does not store it,
 * because every queued Canary would be rewritten whenever a turn ends.
 */
#ifndef COALMINE_STATUS_TURNS_H
#define COALMINE_STATUS_TURNS_H

#include "tools/status/members.h"

/* Does this record's release count against the limits on concurrent releases? False for NULL. */
bool turns_has_turn(const cJSON *record);
/* How the sentence of a holder with a queue begins. The names of those ahead follow it. */
#define TURNS_WAIT "it waits for its turn"
/*
 * If the release is queued, add the names of the running releases that it waits for to
 * o->holder.sentence. Only those that the user may see are named.
 */
void turns_name_ahead(struct outlook *o, const struct members_source *source);
/*
 * Add the names of the releases ahead to `waits` in each queued row, for `coalmine status`. The
 * dashboard does it in the browser instead (ui/src/turns.ts), because the server's rows are shared
 * by people who may see different namespaces.
 */
void turns_name_ahead_in_rows(cJSON *rows);

#endif
