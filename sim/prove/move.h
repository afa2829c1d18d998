/*
 * sim/prove/move.h — the prover's model of a cluster. A "move" is a tick of the engine, or anything
 * that a person does between two ticks.
 *
 *     move_begin(&m, spec, &state, BY_TICK, 0);
 *     while (!move_is_over(&m))
 *         move_reply(&m, one of move_replies(&m, true));
 *
 * A move owns no memory, so an assignment forks it. A "mishap" is a fault or an intervention, such
 * as a crash, a failed call, a deploy or a command; --mishaps limits how many may coincide.
 */
#ifndef COALMINE_SIM_PROVE_MOVE_H
#define COALMINE_SIM_PROVE_MOVE_H

#include "engine/engine.h"

/* Revisions and the time have distinctive values, so that key.c recognises them in any field. */
#define PROVE_REVISION(n) (UINT64_C(0xc0a1c0a100000000) | (n))
#define PROVE_NOW_MS INT64_C(1704067200000)

#define PROVE_CALLS_MAX 64 /* the most webhooks, and the most metrics, of a Canary */
#define MOVE_ASKS_MAX 512

struct prove_world {
    struct status stored;
    revision_t target, configs;          /* what the user has deployed */
    revision_t primary, primary_configs; /* what the primary runs */
    struct release_memory memory;        /* as stored */
    int16_t primary_weight, canary_weight;
    bool mirrored;
    bool scaled_up; /* the canary is meant to have pods */
    /* The version was copied to the primary, but the stored phase is still analysis. */
    bool copied;
    bool copied_configs; /* the promotion under way has changed the primary's configs */
};

struct prove_state {
    struct prove_world world;
    struct rollout rollout;
};

enum prove_side { ON_PRIMARY, ON_CANARY };

enum move_cause {
    BY_TICK = COMMAND_NONE,
    BY_PROMOTE = COMMAND_PROMOTE,
    BY_ABORT = COMMAND_ABORT,
    BY_RETRY = COMMAND_RETRY,
    BY_PAUSE = COMMAND_PAUSE,
    BY_RESUME = COMMAND_RESUME,
    BY_APPROVE = COMMAND_APPROVE, /* no mishap: it is like a gate that opens */
    BY_LATE_TICK,                 /* outside the windows for releases */
    BY_LOST_PODS,                 /* the canary loses all pods between two ticks */
    BY_DEPLOY,
    BY_CONFIG,
    BY_REVERT,
    BY_QUICK_REVERT,  /* to the version before the promoted one */
    BY_ROUTES_ODD,    /* somebody sets a weight that is none of the steps */
    BY_ROUTES_ALL,    /* somebody routes all traffic to the canary */
    BY_ROUTES_UNSEEN, /* likewise, and the operator only notices at its next tick */
    MOVE_CAUSE_COUNT
};

enum reply_kind {
    REPLY_UNASKED,
    REPLY_YES, /* done, open, good, ready */
    REPLY_NO,  /* closed, bad */
    /* metrics */
    REPLY_NO_VALUE,
    REPLY_UNREAD,
    REPLY_TOO_FEW, /* fewer requests than min-samples, or than a statistical test needs */
    REPLY_QUIET,   /* neither version has a request, and the clock has ended the wait for one */
    REPLY_WAITS,   /* the check waits by the clock, for a first value or for more requests */
    REPLY_DISASTER,
    /*
     * Not all pods are ready; LATE = past the deadline. Similar replies are adjacent, because
     * fork.c merges only neighbours.
     */
    REPLY_GROWING,
    REPLY_SOME,
    REPLY_SOME_LATE,
    REPLY_EVICTED, /* no pod is ready, and none has crashed */
    REPLY_NONE,
    REPLY_NONE_LATE,
    /* mishaps */
    REPLY_REFUSED,  /* a temporary error */
    REPLY_REJECTED, /* a permanent error */
    REPLY_LOST,     /* the effect happens, and the answer is an error */
    REPLY_CRASH,    /* the effect happens, and the operator dies */
    REPLY_BLIND,    /* the cluster cannot be read */
    REPLY_GIVEN_UP,
    REPLY_KIND_COUNT
};
#define REPLY(kind) (1u << REPLY_##kind)
#define REPLIES_NO_POD (REPLY(EVICTED) | REPLY(NONE) | REPLY(NONE_LATE))
#define REPLIES_MISHAP (REPLY(KIND_COUNT) - REPLY(REFUSED))

/* The lowest kind in a bit set, which must not be empty. */
static inline enum reply_kind first_reply_kind(uint32_t kinds)
{
    enum reply_kind kind = REPLY_YES;

    while (!(kinds >> kind & 1))
        kind++;
    return kind;
}

struct prove_reply {
    uint8_t ask;  /* enum ask_kind */
    uint8_t kind; /* enum reply_kind */
    uint16_t index;
    double value; /* of a metric */
};

/* The facts of a move, as bits. Claims select moves by them. */
#define MOVE_FACT(n) (UINT64_C(1) << (n))
/* clang-format off */
/* its cause */
#define MOVE_TICK            MOVE_FACT(0)  /* an interval passes */
#define MOVE_COMMAND         MOVE_FACT(1)
#define MOVE_FORCED          MOVE_FACT(2)  /* a promote command, or a revert to a recent version */
#define MOVE_NEW_VERSION     MOVE_FACT(3)
#define MOVE_OTHER_HAND      MOVE_FACT(4)  /* somebody else changes the routes */
/* before it */
#define MOVE_HAD_USERS       MOVE_FACT(5)  /* the canary had traffic */
#define MOVE_WAS_PAUSED      MOVE_FACT(6)
#define MOVE_WAS_UNDER_WAY   MOVE_FACT(7)
#define MOVE_WAS_ANALYSED    MOVE_FACT(8)  /* under analysis, and the primary runs something else */
/* the replies */
#define MOVE_GOOD            MOVE_FACT(9)  /* a metric passed that could have failed */
#define MOVE_BAD             MOVE_FACT(10) /* a bad value, or none */
#define MOVE_TEST_PASSED     MOVE_FACT(11) /* a rollout or pre-rollout webhook */
#define MOVE_TEST_FAILED     MOVE_FACT(12)
#define MOVE_UNREAD          MOVE_FACT(13)
#define MOVE_TOO_FEW         MOVE_FACT(14)
#define MOVE_WAITS_BY_CLOCK  MOVE_FACT(29) /* with MOVE_TOO_FEW; clocked.h has the time of these */
#define MOVE_NEEDS_CLOCK     MOVE_FACT(30) /* with MOVE_TOO_FEW: a replay would take other ticks */
#define MOVE_GATE_CLOSED     MOVE_FACT(15)
#define MOVE_CALLED_BACK     MOVE_FACT(16) /* a rollback webhook says yes */
#define MOVE_PODS_LACK       MOVE_FACT(17)
#define MOVE_PRIMARY_DOWN    MOVE_FACT(18) /* no pod is ready, or its deadline has passed */
#define MOVE_OBJECT_REFUSED  MOVE_FACT(19) /* a call that only sets things up */
#define MOVE_CALL_FAILED     MOVE_FACT(20) /* any other call, or a crash */
/* what the engine did */
#define MOVE_STARTED         MOVE_FACT(21) /* the first step, which needs no check */
#define MOVE_PASSED          MOVE_FACT(22) /* a complete check has passed */
#define MOVE_FAILED          MOVE_FACT(23) /* a check has failed */
#define MOVE_WARMS_UP        MOVE_FACT(60) /* the warm-up excuses a bad value; the step waits */
#define MOVE_SAW_FAULT       MOVE_FACT(61) /* MOVE_FAILED or MOVE_WARMS_UP */
#define MOVE_PROMOTED        MOVE_FACT(24) /* the primary gets another version */
#define MOVE_COMMAND_REFUSED MOVE_FACT(25)
#define MOVE_HAS_USERS       MOVE_FACT(26) /* the canary has traffic afterwards */
#define MOVE_OUT_OF_HOURS    MOVE_FACT(27) /* BY_LATE_TICK */
#define MOVE_WAS_REVERTED    MOVE_FACT(28) /* the target was back at the promoted version */
#define MOVE_HAD_ROOM        MOVE_FACT(35) /* the last answer about capacity was yes */
#define MOVE_LACKED_ROOM     MOVE_FACT(36) /* some answer about capacity was no */
#define MOVE_STOPS_SERVING   MOVE_FACT(37) /* strategy Recreate stops a primary with traffic */
#define MOVE_MADE_WAY        MOVE_FACT(38) /* traffic leaves such a primary for its promotion */
#define MOVE_AWAITS_STEP     MOVE_FACT(39) /* in-place mode: pods served before checks began */
/* for the claims of sim/prove/annotations.h */
#define MOVE_LAST_CHANCE     MOVE_FACT(40) /* a failed check uses up the threshold */
#define MOVE_WATCHED         MOVE_FACT(41) /* the canary had all traffic, in the bake time */
#define MOVE_ROLLED_BACK     MOVE_FACT(42)
#define MOVE_REVERTING       MOVE_FACT(43) /* the release is of a recent version */
#define MOVE_TRUSTS_STRANGER MOVE_FACT(44) /* a version not in the primary is noted as recent */
#define MOVE_REPAIRING       MOVE_FACT(45) /* the release restores the promoted revision */
#define MOVE_ASKS_GIT        MOVE_FACT(50) /* a request for a revert in Git is stored */
#define MOVE_HAS_FAILED      MOVE_FACT(51) /* a check of this release failed, now or earlier */
#define MOVE_BEGAN_STEP      MOVE_FACT(53) /* a step begins; see pace_is_too_soon() */
#define MOVE_UNAPPROVED      MOVE_FACT(52) /* a manual step is passed without approval */
/* clang-format on */
#define MOVE_MISHAP                                                                                \
    (MOVE_COMMAND | MOVE_NEW_VERSION | MOVE_OTHER_HAND | MOVE_OBJECT_REFUSED | MOVE_CALL_FAILED)
/* HINDERED prevents a tick's checks, FAULTY fails them, and TROUBLE is either or a closed gate. */
#define MOVE_HINDERED                                                                              \
    (MOVE_MISHAP | MOVE_WAS_PAUSED | MOVE_UNREAD | MOVE_TOO_FEW | MOVE_PODS_LACK |                 \
     MOVE_OUT_OF_HOURS)
#define MOVE_FAULTY (MOVE_BAD | MOVE_TEST_FAILED | MOVE_CALLED_BACK)
#define MOVE_TROUBLE (MOVE_HINDERED | MOVE_FAULTY | MOVE_GATE_CLOSED)

/* The policy is not responsible for these moves: a person overrules it, or the primary is down. */
#define MOVE_OVERRULED (MOVE_FORCED | MOVE_OTHER_HAND | MOVE_PRIMARY_DOWN)
/* No claim requires these facts, so a move without them covers the same move with them. */
#define MOVE_EXCUSES (MOVE_PODS_LACK | MOVE_PRIMARY_DOWN)

struct move {
    const struct spec *spec;
    const struct prove_state *before;
    uint32_t asks; /* answered so far */
    /*
     * For each enum prove_side, the replies that are still possible for its pods. Pods do not
     * change during a move. 0 = not asked yet.
     */
    _Alignas(uint64_t) uint32_t pods[2];
    uint64_t facts;
    uint64_t asked, approved; /* a bit for each webhook: it was called, it said yes */
    struct ask ask;           /* the ask that awaits a reply */
    uint8_t cause;            /* enum move_cause */
    uint8_t mishaps;
    /* A bit for each enum count_kind: the move needs its range's last value, or a lower one. */
    uint8_t at_last, before_last;
    bool measured; /* a metric was queried that is not observe-only */
    struct prove_state now;
};

/* Set the initial state: revision 1 is promoted, and revision 2 has just been deployed. */
void prove_state_init(struct prove_state *s, const struct spec *spec);
/* Percent of the requests that the routes send to the canary; in an A/B test, of those that match.
 */
static inline int32_t prove_weight(const struct prove_world *w, const struct spec *spec)
{
    return !spec_has_routes(spec) ? 0 : w->canary_weight;
}
/*
 * The percentage of traffic that may reach the new version. In in-place mode, its pods get traffic
 * even before the first step.
 */
int32_t prove_exposure(const struct prove_world *w, const struct spec *spec);
/* The weight that somebody else sets in a BY_ROUTES_ move. */
int32_t prove_weight_by_hand(const struct spec *spec, enum move_cause cause);
/* Is there a rollout webhook, or a metric that is not observe-only? */
bool prove_has_checks(const struct analysis_spec *an);
/* Does the primary run what the status says is being released? */
bool prove_is_taken_over(const struct prove_world *w);

/* Every cause is a mishap, except a tick, lost pods, an approval and the end of a pause. */
bool move_is_mishap(const struct prove_state *before, enum move_cause cause);
/*
 * Begin a move; false if `cause` cannot happen in this state. A deploy uses the revision `fresh`.
 * `before` must outlive the move.
 */
bool move_begin(struct move *m, const struct spec *spec, const struct prove_state *before,
                enum move_cause cause, revision_t fresh);
/* Like move_begin() with BY_TICK, for a tick of this kind. */
void move_begin_tick(struct move *m, const struct spec *spec, const struct prove_state *before,
                     enum tick_kind kind);
static inline bool move_is_over(const struct move *m)
{
    return m->ask.kind == ASK_DONE;
}
/* The kinds of replies to the open ask, a bit for each. 0 = the prover does not know this ask. */
uint32_t move_replies(const struct move *m, bool with_mishaps);
/* A reply of this kind to the open ask. */
struct prove_reply move_reply_of(const struct move *m, enum reply_kind kind);
void move_reply(struct move *m, const struct prove_reply *reply);
/* Answer ASK_OTHERS, which this model of a single Canary cannot answer itself. */
void move_answer(struct move *m, enum outcome outcome);

#endif
