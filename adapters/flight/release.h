/*
 * adapters/flight/release.h — one release as it was answered, in memory: what the engine asked from
 * its start to its end, and what came back. It can be played again, under other specs too.
 *
 * The operator keeps one for each rollout under way, and a flight record is read into the same
 * form, so that both tell the same of it.
 */
#ifndef COALMINE_FLIGHT_RELEASE_H
#define COALMINE_FLIGHT_RELEASE_H

#include "adapters/base/arena.h"
#include "engine/engine.h"

/* A recorded answer to one of the engine's requests. Its texts live as long as the release. */
struct heard {
    /* A hash of what was asked. Hooks and metrics are told by name: another spec may move them. */
    uint64_t about;
    uint8_t kind, metric; /* enum ask_kind, enum metric_ask */
    uint16_t index;       /* of the hook or metric in the spec of its tick */
    bool is_extra;        /* asked for information: no decision rests on it */
    struct answer answer;
};

/* Was this value of `m` out of bounds only because of one bad request, in a check that counted? */
bool heard_was_forgiven(const struct metric_spec *m, const struct heard *h);

/*
 * The number of later ticks that were merged into a similar stored one, and the time of the last.
 */
struct tick_repeats {
    uint32_t count;
    ms_t last_ms;
};

/* One step of the engine, as a flight record has it. */
struct decided_step {
    struct ask ask;
    const struct note *notes; /* its Events and alerts */
    uint32_t note_count;
    bool is_answered; /* by the next answer of the tick */
};

/* What the recording operator decided in a tick. Today's engine may decide differently. */
struct decided {
    struct status before, after;
    struct waiting waiting; /* after the tick */
    uint8_t counted_wait;   /* enum counted_wait, after the tick */
    uint32_t step_count;
    struct decided_step steps[];
};

struct release_tick {
    const struct spec *spec; /* as it was then */
    ms_t at_ms;
    uint8_t kind, command;          /* enum tick_kind, enum command */
    bool is_past;                   /* its answers are known, and it is not played */
    bool follows_merged;            /* it has `stood` only because the tick before was merged */
    uint32_t pattern;               /* a hash that alike ticks share */
    uint32_t heard_at, heard_count; /* in release.heard */
    const char *said; /* of a record: its events, "phase\nmessage\0" each, and an empty one */
    const struct decided *decided; /* of a record; else NULL */
    /* Of a record with a gap: where it stood, if the tick before left it elsewhere; or NULL. */
    const struct rollout *stood;
    struct tick_repeats *repeats; /* or NULL */
};

static inline bool release_tick_follows_gap(const struct release_tick *t)
{
    return t->stood != NULL && !t->follows_merged;
}

struct release {
    struct arena *arena;     /* of the texts below */
    size_t bytes_max;        /* of the arrays, and of the texts */
    struct rollout start;    /* before the first tick */
    int32_t primary, canary; /* the routes then */
    bool mirrored, knows_routes;
    struct heard *heard;
    uint32_t heard_count, heard_cap;
    struct release_tick *ticks;
    uint32_t tick_count, tick_cap;
    bool failed; /* memory was out, or it got too long: what is here is a part of it */
    /*
     * Store only the answers that a replay needs. Omit plain successes, and answers that repeat the
     * previous one.
     */
    bool thrifty;
    uint32_t facts[ASK_KIND_COUNT]; /* by enum ask_kind: the last answer's index in `heard` + 1 */
    struct arena *tick_arena;       /* of the last tick's texts: `arena`, or one that it owns */
    size_t tick_bytes;              /* in such arenas of earlier ticks */
    uint64_t place;                 /* a hash of the status before the last tick */
    const char *other_version;      /* another version has recorded some of its ticks; or NULL */
};

/*
 * Create an empty in-memory recording of a release. `bytes` (0 = 64 MiB) is a separate limit for
 * its array of ticks, its array of answers and its texts. Returns NULL if memory runs out.
 */
struct release *release_new(size_t bytes);
void release_free(struct release *r); /* NULL is fine */
/*
 * Clear `r` for a release that may begin with the next tick, in the state `start`. Its size limit
 * and r->thrifty are kept.
 */
void release_begin(struct release *r, const struct rollout *start);
void release_add_tick(struct release *r, const struct spec *spec, enum tick_kind kind, ms_t at_ms,
                      enum command command);
/*
 * Add a tick that begins in the state `now`. First drop the previous tick, and only count it, if it
 * changed nothing and many similar ticks are already stored (release_waits.c).
 */
void release_add_tick_merging(struct release *r, const struct spec *spec, enum tick_kind kind,
                              ms_t at_ms, const struct rollout *now);
void release_add_to_pattern(struct release_tick *t, const struct ask *ask, const struct answer *a);
/*
 * Note that the last tick began in the state `before`, which does not follow from the stored ticks.
 */
void release_note_gap(struct release *r, const struct rollout *before);
/* Point all ticks at `spec`, which is the same spec decoded again. */
void release_respec(struct release *r, const struct spec *spec);
/*
 * Record a copy of the answer to the engine's request `ask` in the last tick. `is_extra` marks a
 * metric that was queried only for information. With r->thrifty, skip answers that no replay needs.
 */
void release_hear(struct release *r, const struct ask *ask, const struct answer *answer,
                  bool is_extra);

/* Is this kind of engine request an action whose answer only says whether it succeeded? */
bool ask_is_effect(enum ask_kind kind);

/* Do two statuses have the same phase, weight and counters? Times and revisions are ignored. */
static inline bool same_place(const struct status *a, const struct status *b)
{
    return a->phase == b->phase && a->failed_checks == b->failed_checks &&
           a->canary_weight == b->canary_weight && a->iterations == b->iterations;
}

/* ---- played again ---- */

enum ending {
    ENDING_NONE, /* it was still under way */
    ENDING_PROMOTED,
    ENDING_ROLLED_BACK,
    ENDING_CANCELLED,   /* the target went back to what was promoted */
    ENDING_REPLACED,    /* by a newer revision */
    ENDING_INITIALIZED, /* no release: the first installation */
    ENDING_UNKNOWN,     /* it asked what nobody had asked */
    ENDING_NOT_COMPARABLE, /* see release_is_comparable() */
};
const char *ending_name(enum ending e); /* "promoted", "rolled back", ... */
/* A replay of such a release goes on after the last recorded tick, because it may take longer. */
static inline bool ending_is_verdict(enum ending e)
{
    return e == ENDING_PROMOTED || e == ENDING_ROLLED_BACK;
}
/*
 * Name an ending for people. A promotion that has missed its deadline (`is_late`) also ends as
 * ENDING_ROLLED_BACK, although the primary keeps the new version.
 */
const char *ending_text(enum ending e, bool is_late);
/*
 * Tell from the status before and after a tick how it ended the release, if it did. `reverted` says
 * whether the engine has reported a revert (EVENT_REVERTED).
 */
enum ending ending_of(const struct status *before, const struct status *after, bool reverted);

struct played {
    enum ending ending;
    struct status status; /* at its end */
    ms_t at_ms;           /* of the last tick that was played */
    int32_t weight_max;   /* the canary's largest share on the way */
    uint64_t ticks;
    uint64_t as_recorded;    /* answers of the same ask in the same tick */
    uint64_t carried;        /* the last answer known then, from a tick before */
    uint64_t taken_for_done; /* effects that the recording did not try: taken for done */
    ms_t oldest_ms;          /* age of the oldest answer of a hook or metric that was carried */
    /*
     * The canary's share at the first check whose metric nobody has measured: not with that much
     * traffic, or not that late. The last answer was taken for it.
     */
    int32_t unseen_share;
    bool unseen_is_higher;   /* than any share at which that metric was measured */
    const char *unseen_name; /* of the metric or webhook, in the spec; NULL = all was measured */
    /* ENDING_UNKNOWN: the ask. */
    enum ask_kind unknown;
    const char *unknown_name; /* of its hook or metric, in the spec; or "" */
};

struct play {
    /* The spec to decide by where `recorded` was; NULL = that one. */
    const struct spec *(*spec)(void *ctx, const struct spec *recorded);
    /* Each step of the engine, and the end of each tick (step NULL). `tick` is the recorded one
     * that it belongs to; NULL between two of them and after the last. */
    void (*on_step)(void *ctx, const struct release_tick *tick, ms_t at_ms, const struct rollout *r,
                    const struct step *step);
    void *ctx;
    /* An old answer of a hook or metric serves too, however old, and from whatever share of the
     * traffic; else for one interval, and only from the same share or a greater one. */
    bool assume_last;
    /*
     * Report what was decided. A record's decisions are read, and on_step gets a rollout with only
     * its status, its wait and the canary's weight. The operator's own release is decided again.
     */
    bool as_recorded;
    bool go_on; /* after the last tick of the release, until it has an ending */
};
uint64_t release_key(const struct spec *spec, const struct ask *ask); /* struct heard.about */
/*
 * Replay a release through the engine as `how` says, with the outcome in `ret`. Returns 0 or
 * -ENOMEM.
 */
int release_play(const struct release *r, const struct play *how, struct played *ret);
/*
 * Check whether the unchanged Canary reproduces the release's recorded ending. If it does not, a
 * replay with a changed Canary says nothing about the change. Returns 1, 0 or -ENOMEM.
 */
[[nodiscard]] int release_is_comparable(const struct release *r);
/* Say why a release is not comparable, in `arena`. Returns NULL if memory runs out. */
const char *release_why_not_comparable(const struct release *r, struct arena *arena);

#endif
