/* testbed/swarm/draft.h — a story while it is drawn: its Canary, and what happens in it. */
#ifndef COALMINE_SWARM_DRAFT_H
#define COALMINE_SWARM_DRAFT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/strbuf.h"
#include "sim/rng.h"
#include "testbed/swarm/draw.h"
#include "testbed/swarm/troubles.h"

enum { LINES_MAX = 64, LINE_MAX = 240 };
enum strategy { STEPS, ITERATIONS, MATCHES };

struct draft {
    struct rng r;
    enum strategy strategy;
    const char *provider;
    int64_t interval_s, deadline_s, threshold, steps, replicas;
    int64_t release_s; /* when v2 comes: what goes wrong does so around then */
    bool good;         /* v2 is promoted in the end, whatever happens */
    bool calm;         /* nothing that happens holds it back */
    struct draft_line {
        int64_t at_ms;
        size_t order;
        char text[LINE_MAX];
    } lines[LINES_MAX]; /* of the timeline */
    size_t line_count;
    struct strbuf spec, analysis, webhooks, metrics, hooks, annotations, documents;
    const char *ends_with; /* what must hold at the end of a life that is not calm; NULL */
    /* What one trouble has to know of the others: */
    bool has_troubles;  /* some were allowed beside those of draw_verdicts() */
    bool is_alone;      /* one draw of draw_everyday() is all that happens, so the end is known */
    bool service;       /* the Canary has a spec.service of its own */
    bool other_hands;   /* somebody else changes its routes */
    bool other_default; /* it names no provider, and the operator's default changes */
    bool other;         /* there is a second Canary */
    bool judged;        /* the metric has a judge */
    bool watches, long_step;
    bool by_pods, worker, no_surge; /* weights are shares of the pods; it has no Service */
    bool in_place;
    bool is_scaled_up;              /* the primary, before the release */
    bool has_quota;                 /* that only just allows a rolling update */
    bool recreates;                 /* the strategy of its Deployment */
    bool manual;                    /* a step waits for a person */
    bool config;     /* the pods read the ConfigMap settings ... */
    bool untracked;  /* ... which the operator does not track at first */
    bool starts_broken; /* no pod of v1 gets ready */
    bool secret;     /* the pods read the Secret db */
    int64_t startup_s, load, traffic; /* of the world; 0 = as usual */
    bool has_neighbours;     /* troubles_fleet.c has added Canaries */
    bool takes_turns, grouped, autoscaled;
    bool declares_replicas; /* in an annotation, which excludes an autoscaler */
    bool syncs_scaler;      /* a deploy tool would undo an edit of the autoscaler */
    bool scaler_is_late;    /* the target's HPA comes after the Canary, which does not name it */
    bool loses_secret;
    enum { PORT_NONE, PORT_UNNAMED, PORT_NAMED } port; /* each version has its own, and a label */
    bool taken_over; /* the app has a Service and a route before the Canary comes */
    int64_t gather_s; /* about how long a check waits for its requests */
    int64_t opens_s; /* when the window for releases opens; 0 = there is none */
    int64_t primary_falls_ms; /* when the primary loses its pods for good; 0 = never */
};

/* Draw numbers before a call that needs several: compilers differ in which argument comes first. */
int64_t draft_between(struct draft *d, int64_t low, int64_t high);
int draft_number(struct draft *d, int low, int high);
bool draft_chance(struct draft *d, uint32_t percent);
/* Some time while v2 is under way. */
int64_t draft_under_way(struct draft *d);
/* An entry of the timeline: what stands behind `at`. */
void draft_happen(struct draft *d, int64_t at_ms, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* `{a, b}`: the next item of a flow. */
void draft_item(struct strbuf *b, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Another app with a Canary of its own: more members of its container, and of its Canary's spec. */
void draft_other(struct draft *d, const char *container, const char *spec);

/* first_canary.c */
void draw_first_canary(struct draft *d);
void draw_first_releases(struct draft *d);
/* troubles_everyday.c: the pods read a Secret, which changes then. */
void draft_rotation(struct draft *d, int64_t at_ms);
/* troubles_verdicts.c */
void trouble_webhook_says_no(struct draft *d);
/* troubles.c */
void trouble_before_its_window(struct draft *d);
/* troubles_production.c */
void trouble_slow_pods(struct draft *d);
void trouble_autoscaled(struct draft *d);
void trouble_one_pod_never_comes(struct draft *d);
void trouble_taking_turns(struct draft *d);
void trouble_crashing(struct draft *d);
void trouble_pushed_at_any_moment(struct draft *d);
void trouble_repaired_at_night(struct draft *d);
void trouble_partner_fails_first(struct draft *d);

/* troubles_replicas.c */
void trouble_other_replicas(struct draft *d);
void trouble_undone(struct draft *d);
void trouble_quota(struct draft *d);
void draw_quota(struct draft *d); /* after all troubles */
/* troubles_pods.c */
void trouble_harmless_pods(struct draft *d);
void trouble_config_under_pods(struct draft *d);
void draw_crash_loop(struct draft *d); /* after all troubles */

/* troubles_policies.c */
#define VERSION_LABEL "helm.sh/chart"
void draw_policies(struct draft *d, uint64_t seed); /* after all troubles */

/* troubles_in_place.c */
void draw_in_place_canary(struct draft *d);
void draw_in_place_troubles(struct draft *d, uint64_t set);

/* troubles_sync.c */
void trouble_healing_sync(struct draft *d);
void trouble_grown_before_takeover(struct draft *d);

/* troubles_fleet.c */
void trouble_large_group(struct draft *d);
void trouble_neighbour_stuck(struct draft *d);
void trouble_reverted_in_git(struct draft *d);

#endif
