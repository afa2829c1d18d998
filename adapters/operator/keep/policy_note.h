/* adapters/operator/keep/policy_note.h — the state's list of policies that wait for an edit. */
#ifndef COALMINE_OPERATOR_KEEP_POLICY_NOTE_H
#define COALMINE_OPERATOR_KEEP_POLICY_NOTE_H

#include "adapters/operator/keep/keep.h"

/* Copy the stored list. Returns NULL if there is none. */
[[nodiscard]] cJSON *policy_note_read_held(struct op_tick *t);
/* Store the list, or remove it if it is empty. Returns 0 or -Exxx. */
[[nodiscard]] int policy_note_store_held(struct op_tick *t, const cJSON *held);

#endif
