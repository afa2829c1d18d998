/* engine/facts.h — facts about a tick, one bit each. */
#ifndef COALMINE_ENGINE_FACTS_H
#define COALMINE_ENGINE_FACTS_H

#include "engine/engine.h"

enum fact {
    /* The phase in which the tick began. */
    F_INITIALISING = 1 << 0, /* phase "" or Initializing */
    F_IN_PROGRESS = 1 << 1,  /* Waiting, Progressing, WaitingPromotion, Promoting, Finalising */
    F_STARTING = 1 << 2,     /* none of the phases that come after the start */
    F_ANALYSING = 1 << 3,    /* Progressing, WaitingPromotion */
    F_PROMOTING = 1 << 4,
    F_FINALISING = 1 << 5,
    F_FAILED = 1 << 6,
    F_WAITING = 1 << 7,

    /* What the tick has heard of the primary. */
    F_TURNED_BACK = 1 << 8,    /* DRIFT_TURNED_BACK */
    F_PRIMARY_SHORT = 1 << 9,  /* it is not fully ready */
    F_URGENT_PUSH = 1 << 10,   /* DRIFT_URGENT_PUSH */
    F_PUSH_PROMOTED = 1 << 11, /* answer.awaits_promote */

    /* What people had asked for by then. */
    F_SUSPEND = 1 << 12,
    F_COMMAND = 1 << 13,       /* a person's command, a pause or an unfinished rollback */
    F_TARGET_PAUSED = 1 << 14, /* in place, `kubectl rollout pause` holds the release */
    F_APPROVED = 1 << 15,      /* a replacing version has its yes, or needs none (own_approval.c) */

    /* The kind of tick. */
    F_UNCHECKED = 1 << 16,    /* TICK_UNCHECKED: the tick ends before the cluster is touched */
    F_COMMAND_ONLY = 1 << 17, /* TICK_COMMAND, TICK_GROUP: the analysis is not moved on */
    F_MEND = 1 << 18,         /* TICK_MEND: only repair routes and Services */
    F_REACT = 1 << 20,        /* TICK_REACT, which is also F_MEND: it repairs nothing */
    F_FINALIZER = 1 << 19,    /* TICK_FINALIZE */

    /* How far the tick has got. */
    F_OLD_ERRORS = 1 << 21,       /* answer.old_errors */
    F_CONFIGS_REVERTED = 1 << 22, /* the configs have changed, and the primary runs that version */
    F_DISASTER = 1 << 23,         /* its check has failed so badly that no other one is needed */
    F_COUNTED =
        1 << 24, /* this tick is counted in rollout.release.unjudged until it completes a check */
    F_KEEP_COUNT = 1 << 25,    /* store rollout.release.unjudged at the end, if it has changed */
    F_UNCHANGED = 1 << 26,     /* at rest, and this tick has found no new revision */
    F_POST_ROLLOUT = 1 << 27,  /* the end is stored, and the post-rollout hooks are called */
    F_ENDED = 1 << 28,         /* only the wrap-up is left */
    F_WRAPPING_UP = 1 << 29,   /* the wrap-up looks after the users, because the tick has not */
    F_ROUTE_REFUSED = 1 << 30, /* the tick rolls back only because the gateway refuses the route */
};

/* The facts that belong to the tick itself, whatever the status says. */
#define F_OF_TICK 0xffff0000u
/* The facts that follow from the phase. */
extern const uint32_t phase_facts[PHASE_COUNT];
/* The facts that follow from the kind of tick. */
uint32_t tick_facts(enum tick_kind kind);

#endif
