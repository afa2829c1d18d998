/*
 * tools/audit/versions.h — the versions that were deployed around an incident, each with the
 * history of its own series. A version that gets little traffic hardly shows in the whole service.
 */
#ifndef COALMINE_AUDIT_VERSIONS_H
#define COALMINE_AUDIT_VERSIONS_H

#include "tools/audit/incident_period.h"

#define REPLICA_SETS_MAX 8

struct recorded_versions {
    uint32_t count;
    struct recorded_version {
        const char *replica_set; /* "" = the target, which has one version for each release */
        struct history history;  /* with the slots of the service's history */
    } items[REPLICA_SETS_MAX + 1];
};

/* The list and the values of its histories are freed with the arena. NULL: memory is out. */
struct recorded_versions *versions_new(struct arena *arena);

static inline bool version_is_target(const struct recorded_version *v)
{
    return !*v->replica_set;
}

/* The time in which one version served. */
struct deploy {
    const struct recorded_version *version; /* NULL = there is none */
    struct slots served;
    uint32_t replay_first; /* the slot in which its replay begins */
    uint32_t next_first;   /* of the next release of the target; or else the end of the history */
    bool may_be_rejected;  /* no series shows that this release of the target was promoted */
};

struct deploys {
    /* The nearest to FROM of those that can have caused the incident. For the new pods of a
     * primary, it is the release of the target that was promoted to them. */
    struct deploy suspect;
    struct deploy ended;   /* the last release of the target that was over by FROM */
};
/* `period` is that of the whole service. `versions` may be NULL. */
struct deploys versions_find_deploys(const struct recorded_versions *versions,
                                     const struct history *service,
                                     const struct incident_period *period);

/*
 * Put the deploy's requests into `h`, a copy of the service's history, and turn the service's
 * `period` into that of the deploy. Returns false and leaves `period` if there is too little
 * data.
 */
bool versions_follow(const struct deploy *deploy, struct history *h,
                     struct incident_period *period);

#endif
