/* sim/run_parts.h — the state of a simulation and its Canaries. Internal to sim/run*.c. */
#ifndef COALMINE_SIM_RUN_PARTS_H
#define COALMINE_SIM_RUN_PARTS_H

#include <string.h>

#include "engine/command_fit.h"
#include "sim/evq.h"
#include "sim/members.h"
#include "sim/run.h"
#include "sim/world.h"

enum {
    EV_CHANGE, /* a planned change happens; event.index is its number */
    EV_BORN,   /* a Canary is created; from here on, event.index is the Canary's number */
    EV_TICK,
    EV_ANSWER,   /* the open ask of a tick is answered */
    EV_WAITED,   /* the open ask has waited for pods */
    EV_MEND,     /* the operator sees that somebody else has changed the routes */
    EV_PASS,     /* Flagger's scheduler looks at the interval */
    EV_FINALIZE, /* the finalizer runs (again) */
    EV_PODS,     /* pods may have become ready */
    EV_REACT,    /* the operator sees a deploy, or that the target has lost pods */
    EV_CALL,     /* the Canary's group needs a tick from it, or it may leave the queue */
};

/* A person's last command, and the facts that decide which release it applies to. */
struct commands {
    enum command last; /* COMMAND_NONE once it is obeyed or refused */
    struct release_id meant;
    bool waits_for_tick;       /* it has come during a tick that cannot be ended early */
    bool is_deferred;          /* it waits for its release to begin */
    struct release_id at_gate; /* the release that the last tick left waiting; or all zero */
    ms_t unseen_until_ms;
    bool has_replaced; /* the running release has replaced another one in its analysis */
    ms_t replaced_ms;
};

/* One simulated Canary. */
struct actor {
    struct world world;
    struct rollout rollout;
    struct fleet_member member;
    struct step step;
    struct answer answer; /* the answer to the open ask, kept until it is due */
    ms_t took_ms;         /* how long that answer takes */
    ms_t answer_ms;       /* when it comes */
    ms_t left_call_ms;    /* when a webhook ends that has outlasted its tick */
    /* If that is a pre-rollout hook, its answer is kept for the same release. */
    bool keeps_hook;
    uint8_t kept_outcome;
    uint32_t kept_index;
    /* The target's revision and the outage when the wait for `answer` began. */
    revision_t target_before, configs_before;
    int32_t outage_before;
    bool born, deleting;
    bool ticking;      /* a tick is under way */
    bool tick_missed;  /* a tick came due while another one was under way */
    bool finalize_due; /* the finalizer came due during a tick */
    bool command_due;  /* a person's command arrived during a tick */
    bool call_due;     /* an EV_CALL arrived during a tick */
    bool mend_due;     /* a TICK_MEND is coming, which looks at the target too */
    uint8_t tick_kind;
    uint8_t phase_before, phase_seen;
    bool open;      /* a rollout has begun and not ended */
    bool cancelled; /* that rollout was cancelled */
    bool eventful;  /* the tick under way has reported something */
    bool quiet;     /* the last tick found nothing to do after the last change */
    uint32_t tick, rollouts;
    uint64_t schedule; /* tag of valid tick events; an edit of the interval changes it */
    uint64_t serial;   /* tag of the tick under way */
    uint64_t life;     /* tag of pod events */
    ms_t armed_ms;     /* the interval by which ticks are scheduled */
    ms_t job_ms;       /* when the last tick was due: the next one comes an interval later */
    ms_t step_ms;      /* when the tick under way began a step; 0 = it has not */
    int16_t lost;      /* percent of requests that reach no pod, as last reported */
    ms_t lost_since_ms;
    ms_t pods_ms;     /* when the next pods are expected, MS_NEVER = none */
    struct commands commands;
    /* In-place mode: hash of the state for which a tick last ran or was scheduled. */
    uint64_t news;
    /* In-place mode: the last steps that have had all their pods, and have lacked some. */
    int32_t full_weight, short_weight;
    struct hurry hurry;
    struct routes_row told; /* in-place mode: the last ROW_ROUTES */
    struct canary_result result;
};

struct sim {
    struct evq queue;
    struct actor *actors;
    uint32_t actor_cap;
    struct members members;
    const struct sim_plan *plan;
    const struct sink *sink;
    const struct sim_options *options;
    ms_t epoch_ms, now_ms; /* absolute */
    uint32_t changes_left;
    bool failed; /* memory was out */
};

static inline void push(struct sim *s, ms_t at_ms, uint32_t kind, uint32_t index, uint64_t tag)
{
    if (evq_push(&s->queue, at_ms, kind, index, tag) != 0)
        s->failed = true;
}

static inline uint32_t index_of(const struct sim *s, const struct actor *a)
{
    return (uint32_t)(a - s->actors);
}

static inline bool listening(const struct sim *s)
{
    return s->sink && s->sink->put;
}

static inline struct row row_begin(const struct sim *s, const struct actor *a, enum row_kind kind)
{
    struct row row;

    memset(&row, 0, sizeof row);
    row.kind = (uint8_t)kind;
    row.canary = (uint16_t)index_of(s, a);
    row.rollout = a->rollouts;
    row.tick = a->ticking ? a->tick : 0;
    row.at_ms = s->now_ms;
    row.spec = a->world.spec;
    return row;
}

static inline void row_put(const struct sim *s, struct row *row, const char *text,
                           uint32_t text_len)
{
    row->text = text;
    row->text_len = text ? text_len : 0;
    s->sink->put(s->sink->self, row);
}

/* ---- run_rows.c ---- */

void actor_end_rollout(struct sim *s, struct actor *a, enum rollout_result result);
void actor_put_tick_end(struct sim *s, struct actor *a);
void actor_put_notes(struct sim *s, struct actor *a);
void actor_follow_outage(struct sim *s, struct actor *a);
void actor_put_check(struct sim *s, struct actor *a, const struct ask *ask,
                     const struct answer *answer);
void actor_put_hook(struct sim *s, struct actor *a, const struct ask *ask,
                    const struct answer *answer, ms_t took_ms);
void actor_put_effect(struct sim *s, struct actor *a, const struct ask *ask,
                      const struct answer *answer);
void actor_follow_step(struct sim *s, struct actor *a);
void actor_follow_save(struct sim *s, struct actor *a, const struct answer *answer);

/* ---- run_commands.c ---- */

/* These two return whether the engine has just got a command, which needs a TICK_COMMAND. */
bool commands_send(struct sim *s, struct actor *a, enum command command);
bool commands_after_tick(struct sim *s, struct actor *a);
void commands_before_tick(struct sim *s, struct actor *a);
void commands_before_save(const struct sim *s, struct actor *a, const struct save *save);
/* For hurry_facts.awaits_promote. */
bool commands_await_promote(const struct actor *a);

/* ---- run_ticks.c ---- */

void actor_update_others(struct sim *s, struct actor *a);
void actor_arm(struct sim *s, struct actor *a, ms_t at_ms);
void actor_follow_news(struct sim *s, struct actor *a);
void actor_take_edit(struct actor *a);
void actor_deliver(struct sim *s, struct actor *a);
/* Repeat the tick, and return true, if confirm-rollout says yes to a version that is gone by now.
 */
bool actor_drops_old_approval(struct sim *s, struct actor *a);
void actor_run_tick(struct sim *s, struct actor *a);
void actor_begin_tick(struct sim *s, struct actor *a, enum tick_kind kind);
void actor_on_tick(struct sim *s, struct actor *a, uint64_t tag);
void actor_on_command(struct sim *s, struct actor *a, enum command command);
/* If traffic must shift, end a waiting tick and begin a TICK_REACT, as the operator does. */
bool actor_reacts_in_wait(struct sim *s, struct actor *a);
void actor_on_call(struct sim *s, struct actor *a);
void actor_on_finalize(struct sim *s, struct actor *a);

#endif
