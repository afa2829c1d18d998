/*
 * engine/fleet.h — coordinates rollouts: release groups, and limits on concurrent rollouts.
 *
 * A "turn" is one slot under such a limit. To "call" a member is to request an early tick for it.
 *
 * A rollout knows only itself. Where others matter, it asks ASK_OTHERS (tick/group.c), and the
 * driver passes that to fleet_answer(). After a restart the fleet follows from the rollouts as they
 * are loaded, and from each member's `set`, which the driver stores.
 * All memory is the driver's, and begins as zeros.
 *
 *     fleet_tick_begins(&fleet, member, kind);
 *     ... the tick, with fleet_answer() for each ASK_OTHERS ...
 *     fleet_update(&fleet, member);
 *     while ((other = fleet_next_called(&fleet)))
 *         ... run a tick of kind other->call as soon as possible ...
 */
#ifndef COALMINE_ENGINE_FLEET_H
#define COALMINE_ENGINE_FLEET_H

#include "engine/engine.h"
#include "engine/heap.h"
#include "engine/text.h"

/* A larger group starts no release, because each tick of a member visits all the others. */
#define GROUP_MEMBERS_MAX 100

struct fleet_group {
    const char *name;
    struct fleet_member *first;
    uint32_t member_count;
};

struct fleet_namespace {
    struct heap_node node;     /* in fleet.waiting, with the key of its first waiting member */
    struct heap_node *waiting; /* its members that wait for a turn */
    uint32_t limit;            /* 0 = none */
    uint32_t turns;            /* how many of its members have a turn */
};

/* A member's part of a group's release. If only its configs change, both revisions are the same. */
struct set_entry {
    uint64_t member;     /* fleet_member_id() */
    revision_t from, to; /* what its primary runs, and what is released */
};

/* The revisions that are released together (engine/fleet_set.c). */
struct release_set {
    struct set_entry *entries; /* the driver's memory, with room for every member of the group */
    uint32_t count, capacity;
};
const struct set_entry *set_find(const struct release_set *set, uint64_t member);

enum fleet_turn { TURN_NONE, TURN_QUEUED, TURN_HELD };

/* One Canary. The driver fills the first block before fleet_add(). */
struct fleet_member {
    struct heap_node node; /* in its namespace's heap */
    const char *name, *ns;
    struct rollout *rollout;
    struct fleet_namespace *space; /* NULL = no limit applies */
    void *owner;                   /* for the driver's use */
    bool stuck; /* set by the driver: the release has stopped, and a person must repair it */
    bool is_in_place;       /* set by the driver: spec.in_place */
    struct release_set set; /* the driver stores it with the status, and loads it with the status */

    uint64_t id;
    revision_t target;         /* as the driver last saw it; 0 = unknown */
    bool has_new_configs;      /* its configs then differed from those in its status */
    struct fleet_group *group; /* NULL = none */
    struct fleet_member *next, *previous;
    bool known;      /* its rollout has been loaded */
    bool wants_turn; /* its last tick was refused a turn */
    uint8_t turn;    /* enum fleet_turn */
    int32_t request; /* what its group last wanted of it: enum group_request */
    bool called;     /* it is in fleet.called ... */
    uint8_t call;    /* ... for this enum tick_kind */
    struct fleet_member *next_called;
};

struct fleet {
    uint32_t limit; /* on all turns; 0 = none */
    uint32_t turns;
    uint32_t unknown;  /* members under a limit that are not loaded yet, and may have turns */
    uint64_t arrivals; /* counts the members that have joined a queue */
    struct heap_node *waiting; /* namespaces that have room and a waiting member */
    struct fleet_member *called, *last_called;
};

/* The others wait for a new member until its first fleet_update(). */
void fleet_add(struct fleet *f, struct fleet_member *m);
/* The driver must take all calls (fleet_next_called) before it frees the member. */
void fleet_remove(struct fleet *f, struct fleet_member *m);
/* Move the member to another group; NULL = to none. */
void fleet_set_group(struct fleet *f, struct fleet_member *m, struct fleet_group *group);

/* A hash of "NAMESPACE/NAME". */
uint64_t fleet_member_id(const struct fleet_member *m);
/*
 * Report a member's current target. Do so before each fleet_update() and whenever the member is
 * called, even if no tick follows. Otherwise the group overlooks a revision that waits to start.
 * While the member is being installed, pass 0 unless its target differs from its primary.
 */
void fleet_saw_target(struct fleet_member *m, revision_t target, revision_t configs);

/*
 * A member's progress as a number. After a passed check, the member may advance once no other
 * member has a lower number.
 */
#define FLEET_PROGRESS_DONE INT32_MAX /* it has nothing to release, or is being promoted */
int32_t fleet_progress(const struct fleet_member *m);

/* What a person must do so that a member of a failed group can go on: `cure`, to member `by`. */
struct fleet_block {
    const struct fleet_member *by; /* NULL = no failure blocks the member */
    const char *cure;              /* such as "fix or revert" */
};
struct fleet_block fleet_block_of(const struct fleet_member *m);

void fleet_tick_begins(struct fleet_member *m, enum tick_kind kind);
/* Answer an ASK_OTHERS. Unless the answer is OK, `why` gets the reason, for an Event. */
enum outcome fleet_answer(struct fleet *f, struct fleet_member *m, const struct ask *ask,
                          struct text *why);
/* Call this after the member's rollout was loaded, and after each tick. */
void fleet_update(struct fleet *f, struct fleet_member *m);
/*
 * The next member that needs a tick before its interval ends, or NULL. A lost call does no harm,
 * because the regular tick does the same.
 */
struct fleet_member *fleet_next_called(struct fleet *f);
/*
 * Is the called tick still wanted? `ret_restarts` says whether it restarts the member's interval.
 */
bool fleet_call_stands(const struct fleet_member *m, bool *ret_restarts);
/* Must the member roll back with its group now? If so, cancel the check that its tick waits for. */
bool fleet_call_is_urgent(const struct fleet_member *m);

#endif
