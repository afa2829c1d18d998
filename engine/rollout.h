/*
 * engine/rollout.h — the whole state of one rollout: a flat value without pointers. Assignment
 * forks it.
 */
#ifndef COALMINE_ENGINE_ROLLOUT_H
#define COALMINE_ENGINE_ROLLOUT_H

#include "engine/units.h"

enum phase {
    PHASE_NONE, /* "" : object just created */
    PHASE_INITIALIZING,
    PHASE_INITIALIZED,
    PHASE_WAITING,
    PHASE_PROGRESSING,
    PHASE_WAITING_PROMOTION,
    PHASE_PROMOTING,
    PHASE_FINALISING,
    PHASE_SUCCEEDED,
    PHASE_FAILED,
    PHASE_TERMINATING,
    PHASE_TERMINATED, /* never written */
    PHASE_COUNT
};
const char *phase_name(enum phase p); /* "" for PHASE_NONE */
static inline bool phase_is_at_rest(unsigned p)
{
    return p == PHASE_INITIALIZED || p == PHASE_SUCCEEDED || p == PHASE_FAILED;
}
bool phase_find(const char *name, size_t len, enum phase *ret_phase);

/* status of the one condition, type Promoted */
enum condition_status { CONDITION_NONE, CONDITION_TRUE, CONDITION_FALSE, CONDITION_UNKNOWN };

/* The Canary's status. Texts (hashes, configs, cookies) stay with the driver; here are their
 * hashes. */
struct status {
    int32_t failed_checks;
    int32_t canary_weight;
    int32_t iterations;       /* may be -1 */
    uint8_t phase;            /* enum phase */
    uint8_t condition;        /* enum condition_status */
    uint8_t condition_reason; /* enum phase: the reason is a phase name */
    uint8_t reserved;
    revision_t applied;  /* lastAppliedSpec */
    revision_t promoted; /* lastPromotedSpec */
    revision_t configs;  /* trackedConfigs; 0 = absent or empty, which compare alike */
    ms_t transition_ms;  /* lastTransitionTime: every write moves it; 0 = never */
    ms_t condition_update_ms, condition_transition_ms;
};

enum save_op {
    SAVE_SYNC,
    SAVE_PHASE,
    SAVE_FAILED_CHECKS,
    SAVE_WEIGHT,
    SAVE_ITERATIONS,
    SAVE_MEMORY
};

/*
 * What SYNC records as lastAppliedSpec, with the tracked configs: the target as it is by then; or,
 * where an end is of what was analysed, that, so that a release in between is seen as one.
 */
enum save_record { RECORD_TARGET, RECORD_APPLIED, RECORD_PROMOTED };

/* A status write. The same value can be applied again to a re-read status after a conflict. */
struct save {
    uint8_t op;     /* enum save_op */
    uint8_t phase;  /* SYNC, PHASE */
    uint8_t record; /* SYNC: enum save_record */
    /* SYNC: all; PHASE(WaitingPromotion): iterations, weight; PHASE(Promoting): weight, if not 0;
     * else the one field */
    int32_t weight, failed_checks, iterations;
    uint32_t memory; /* to be written with it (default profile) */
};

/*
 * What the default profile remembers beyond Flagger's status; kept in the annotation
 * coalmine.dev/state and written with the status. All zero in profile flagger-1.44.
 */
enum memory_flag {
    MEMORY_THRESHOLD_ALERTED = 1 << 0,
    MEMORY_PROMOTION_ALERTED = 1 << 1,
    /* With only-forward, that alert takes the bit of the threshold, and this one says that the copy
     * to the primary may have been made (engine/gates_forward.c). */
    MEMORY_PROMOTION_DUE = MEMORY_PROMOTION_ALERTED,
    MEMORY_DEADLINE_ALERTED = 1 << 2,
    MEMORY_PROMOTION_CONFIRMED = 1 << 3, /* confirm-promotion has passed for this promotion */
    MEMORY_MIRROR_TRIED = 1 << 4,        /* the mirror step was made, whatever the router reports */
    MEMORY_PRIMARY_LOST = 1 << 5,        /* a promotion failed: the canary holds the traffic */
    MEMORY_PAUSED = 1 << 6,              /* by a person */
    MEMORY_ABORTED = 1 << 7,             /* a person has ended the last rollout */
    /* At rest, where no alert needs the bit: an Event has said that edited configs wait. */
    MEMORY_CONFIGS_WAIT = MEMORY_THRESHOLD_ALERTED,
    MEMORY_ROLLING_BACK = 1 << 8, /* a rollback has begun and is not yet stored */
    MEMORY_RETRYING = 1 << 9,     /* what waits is a failed revision that a person wants again */
    MEMORY_CARRIES = 1 << 10,     /* the canary has all users while the primary has no pods */
    /* Failed: only for lack of measurements, so it is tried again. Under way: this is that try. */
    MEMORY_UNMEASURED = 1 << 11,
    /* The primary runs a version that never succeeded. Kept until one does. */
    MEMORY_PRIMARY_AHEAD = 1 << 12,
    /* Why a release may not start yet: one bit for each reason, and all of them. */
    MEMORY_WAITS_WINDOW = 1 << 15,
    /* In phase Waiting, for its turn. Later for its group: to be promoted, or to be tried again. */
    MEMORY_WAITS_OTHERS = 1 << 14,
    MEMORY_WAITS = MEMORY_WAITS_WINDOW | MEMORY_WAITS_OTHERS,
    MEMORY_GROUP_FAILED = 1 << 13, /* kept until all members of its group are back */
    MEMORY_TAKEN_BACK = MEMORY_GROUP_FAILED | MEMORY_WAITS_OTHERS, /* for another member's fault */
    /* The upper half counts the checks in a row that could not read a metric source. */
    MEMORY_UNREAD_ONE = 1 << 16,
};
#define UNREAD_CHECKS_MAX 0xffff
static inline int32_t memory_unread_checks(uint32_t memory)
{
    return (int32_t)(memory / MEMORY_UNREAD_ONE);
}

static inline bool was_taken_back(uint32_t memory)
{
    return (memory & MEMORY_TAKEN_BACK) == MEMORY_TAKEN_BACK;
}

enum command {
    COMMAND_NONE,
    COMMAND_PROMOTE,
    COMMAND_ABORT,
    COMMAND_RETRY,
    COMMAND_PAUSE,
    COMMAND_RESUME
};
const char *command_name(enum command c);

/* Does a side take requests? Users are moved by what is known only. */
enum ready_pods { PODS_UNKNOWN, PODS_NONE, PODS_SOME };

/* Why does a side that is not ready lack pods? */
enum pods_lack {
    LACK_ROLLING,  /* its pods are being replaced, which has a deadline of its own; or unknown */
    LACK_STANDING, /* nothing replaces them: they are lost, find no room, or it is paused */
    LACK_GROWING,  /* all that served still do, and more have been wanted for GROWTH_WAIT_MS */
};
/* Pods that an autoscaler adds usually come soon, so a release waits this long for them. */
#define GROWTH_WAIT_MS 600000

/* What a tick has yet to do, wherever it ends: bits. */
enum duty { DUTY_USERS = 1 << 0, DUTY_SWITCH = 1 << 1 };

/* Why the check of this tick is not complete, though no metric has failed: bits. */
enum check_gap { GAP_UNREAD = 1 << 0, GAP_FEW_REQUESTS = 1 << 1 };

/* Bounded sums of one judged metric. */
#define JUDGED_METRICS_MAX 8
struct judge_state {
    uint64_t history; /* K_OF_N: one bit per check, newest lowest */
    uint32_t run;     /* CONSECUTIVE: failures in a row */
    uint32_t looks;
    uint64_t canary_errors, canary_requests, primary_errors, primary_requests;
    double log_e; /* ANYTIME: log of the e-value so far */
};

/* A version that the primary runs, or ran (engine/gates_revert.c). */
#define VERSIONS_MAX 4
struct promoted_version {
    revision_t target, configs; /* target 0 = no version */
    ms_t replaced_ms;           /* when the next one was promoted, or a revert to it was found */
};

/* Where a member of a group is within its step. */
enum group_stage {
    STAGE_CHECKING,
    STAGE_PASSED,     /* it waits for the others */
    STAGE_RECHECKING, /* it had passed, and this tick checks it again */
    STAGE_MOVING,     /* the group has let it go */
    STAGE_RECALLED,   /* it was ready for the promotion when the last process ended */
    STAGE_AHEAD,      /* another member is more than one step behind it */
};

/* A rollout among others (engine/gates_others.c). All zero for one that is alone. */
struct company {
    bool in_group, takes_turns; /* set by fleet_tick_begins() */
    bool at_gate;               /* its last tick ended at a closed gate */
    uint8_t stage;              /* enum group_stage */
    uint16_t step;              /* how many steps it has taken */
    /* The tick under way. */
    uint8_t asked;   /* a bit for each enum fleet_question */
    uint8_t resume;  /* the row to which the detour returns */
    bool has_waited; /* the tick before waited at the same step */
    /* For the fleet alone, which keeps members within one step. No tick decides by them. */
    uint8_t weight;       /* that the routes had when they were last read or written */
    bool counted;         /* a tick of this process has set what follows */
    bool climbs;          /* it has steps left to take, and has taken `steps_least` */
    uint16_t steps_least; /* routes and status differ after a crash: the lesser of the two ... */
    uint16_t steps_most;  /* ... and the greater; 0 if it cannot give its users back */
};

struct rollout {
    struct status stored; /* as last saved, or as last loaded */
    struct promoted_version versions[VERSIONS_MAX]; /* newest first; the driver keeps them, too */
    uint32_t memory;      /* enum memory_flag; saved with the status */
    /*
     * Ticks in a row that ended without a complete check while a new version was analysed. The
     * driver keeps the number with the memory, and sets it again after rollout_load(). The second
     * is what it has kept.
     */
    uint16_t unjudged, unjudged_kept;
    int32_t failed_unsaved; /* failed checks, if the status lacks the last one; else 0 */
    uint8_t command; /* enum command waiting for the next tick */
    struct company company;

    /* The tick under way. */
    uint8_t gate;         /* row of the table that asked */
    uint8_t stopped_at;   /* the row that asked last in the tick before */
    uint8_t duties;       /* enum duty */
    uint8_t gaps;         /* enum check_gap */
    uint8_t after;        /* what follows the post-rollout hooks */
    uint8_t ask_kind;     /* of the open ask, ASK_NONE = idle */
    uint32_t ask_id;      /* of the open ask; counts up from 1, never reused */
    uint32_t facts;       /* which rows of the table apply */
    uint32_t cursor;      /* index of the hook or metric being asked */
    int32_t iterations;   /* analysis.iterations of this tick */
    struct status status; /* "st": as read at the start of the tick; most writes leave it alone */
    struct save saving;   /* the open save */
    int32_t primary, canary; /* weights of the routes as read in this tick */
    int32_t next_primary, next_canary;
    bool mirrored;
    bool observed;        /* this tick observes the duration histogram when it ends */
    bool primary_ready;   /* asked and ready in this tick */
    uint8_t primary_pods; /* enum ready_pods of that answer */
    bool primary_late;    /* ... which is past its deadline: it will not come back by itself */
    bool primary_is_new;  /* ... which runs the revision of this release already */
    bool reverted;        /* the target went back to the promoted revision */
    bool match;           /* analysis.match counts in this tick */
    bool canary_short;    /* some of the canary's pods serve, not all: it takes no step */
    bool confirmed;       /* confirm-promotion said yes in the tick before */
    bool next_mirrored;
    uint8_t routed; /* the canary's share that was told of, see routed_share (tell-first) */
    ms_t now_ms, began_ms;
    revision_t target, configs_now; /* as read in this tick */
    uint64_t ticks;
    struct judge_state judges[JUDGED_METRICS_MAX];
};

#endif
