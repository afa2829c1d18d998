/*
 * tools/client/verdict.h — what has become of one version, from repeated looks at its Canary.
 *
 * The status lags behind a deploy, so it counts only while it is about that version.
 */
#ifndef COALMINE_CLIENT_VERDICT_H
#define COALMINE_CLIENT_VERDICT_H

#include "adapters/operator/target_version.h"
#include "tools/status/outlook.h"

enum verdict {
    VERDICT_NONE,
    VERDICT_PROMOTED,
    VERDICT_REJECTED,
    VERDICT_REPLACED,
    VERDICT_REVERTED,
    VERDICT_REFUSED,    /* it cannot be released */
    VERDICT_NO_REPLICAS /* in in-place mode, it is analysed once it has pods */
};
const char *verdict_name(enum verdict verdict);

/* The version whose verdict is awaited. The caller sets `label`, and zeroes the rest. */
struct awaited {
    const char *label; /* the value of coalmine.dev/version; NULL = the target of the first look */
    bool is_known;     /* the members below are set */
    struct target_version version;
    int64_t known_ms;     /* since when */
    int64_t in_sync_ms;   /* when the condition InSync was written then */
    bool keeps_template;  /* production had its template then, so at most its configs are new */
    bool is_being_promoted;
    int64_t began_ms; /* when its release began, by the record; 0 = not seen */
};

/*
 * Update `a` from the Canary's current state, and return the verdict so far. `ret_sentence` gets
 * the reason or the progress, and lives as long as `o`.
 */
enum verdict verdict_look(struct awaited *a, const struct outlook *o,
                          const struct target_version *target, int64_t now_ms,
                          const char **ret_sentence);

#endif
