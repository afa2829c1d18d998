/*
 * tools/audit/advice/file_change.h — advice as a change to the user's file, which keeps its
 * comments.
 */
#ifndef COALMINE_AUDIT_FILE_CHANGE_H
#define COALMINE_AUDIT_FILE_CHANGE_H

#include "tools/audit/advice/advice.h"

/*
 * Append the text of the Canary's file to `out`, with the changes of `advice` applied. Returns
 * false if no edit would change just those fields, as with an anchor that is used elsewhere.
 */
bool file_change_apply(struct strbuf *out, struct arena *arena, const struct document *canary,
                       const struct advice *advice);
/* Append the unified diff from the Canary's file to `after`, which has replaced or added lines. */
void file_change_diff(struct strbuf *out, struct arena *arena, const struct document *canary,
                      const char *after);

#endif
