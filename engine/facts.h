/* engine/facts.h — facts about a tick, one bit each. They decide which rows of the table apply. */
#ifndef COALMINE_ENGINE_FACTS_H
#define COALMINE_ENGINE_FACTS_H

#include "engine/rollout.h"
#include "engine/spec.h"

enum fact {
    F_INITIALISING = 1 << 0, /* phase "" or Initializing */
    F_IN_PROGRESS = 1 << 1,  /* Waiting, Progressing, WaitingPromotion, Promoting, Finalising */
    F_STARTING = 1 << 2,     /* none of the phases that come after the start */
    F_ANALYSING = 1 << 3,    /* Progressing, WaitingPromotion */
    F_PROMOTING = 1 << 4,
    F_FINALISING = 1 << 5,
    F_FAILED = 1 << 6,
    F_WAITING = 1 << 7,
    F_SCALER = 1 << 8,
    F_SKIP = 1 << 9,     /* skipAnalysis */
    F_APPMESH = 1 << 10, /* routes are reconciled before the primary */
    F_TRACKED = 1 << 11, /* ConfigMaps and Secrets are tracked */
    F_SUSPEND = 1 << 12,
    F_COMMAND = 1 << 13,          /* a person's command, a pause or an unfinished rollback */
    F_JUMP = 1 << 14,             /* true only for the row that the walk has jumped to */
    F_EARLY_SYNC = 1 << 15,       /* the deviation keep-revision is off */
    F_SKIP_BLIND = 1 << 16,       /* skipAnalysis without skip-waits: no waiting for pods */
    F_ROLLBACK_WAITING = 1 << 17, /* rollback-while-waiting */
    F_OWN_SERVER = 1 << 18,       /* metricsServer or Knative: a client is opened for each pass */
    F_DETECT_WAITING = 1 << 19,   /* revert-while-waiting, in phase Waiting */
    F_UNCHECKED = 1 << 20,        /* TICK_UNCHECKED: the tick ends before the cluster is touched */
    F_ROLLOUT_HOOKS = 1 << 21,    /* the spec has hooks of this type */
    F_ROLLBACK_HOOKS = 1 << 22,
    F_TRAFFIC_HOOKS = 1 << 23, /* confirm-traffic-increase */
    F_COMMAND_ONLY = 1 << 25,  /* TICK_COMMAND: the analysis is not moved on */
    F_SECOND_PASS = 1 << 24,   /* a metric has a template, or nothing to query */
    F_COUNTED = 1 << 26, /* this tick is counted in rollout.unjudged until it completes a check */
    F_KEEP_COUNT = 1 << 27, /* store rollout.unjudged at the end of the tick, if it has changed */
    F_MEND = 1 << 28,       /* TICK_MEND: only repair routes and Services */
    F_GUARDING = 1 << 29,   /* the tick has ended early, and the guard is running */
    F_UNCHANGED = 1 << 30,  /* at rest, and this tick has found no new revision */
};

/* The facts that belong to the tick itself, whatever phase and spec say. */
#define F_OF_TICK (F_COMMAND_ONLY | F_UNCHECKED | F_COUNTED | F_KEEP_COUNT | F_MEND | F_GUARDING)
/* The facts that follow from the phase. */
extern const uint32_t phase_facts[PHASE_COUNT];
/* The facts that follow from the spec. */
uint32_t spec_facts(const struct spec *s);

#endif
