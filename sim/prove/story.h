/*
 * sim/prove/story.h — a counterexample ("story"): the moves of one release ("scenes"), and the
 * reply to each ask. tools/prove writes it as a scenario.
 */
#ifndef COALMINE_SIM_PROVE_STORY_H
#define COALMINE_SIM_PROVE_STORY_H

#include "sim/prove/move.h"
#include "sim/prove/shares.h"

struct prove_scene {
    uint8_t cause;   /* enum move_cause */
    uint8_t pods[2]; /* enum reply_kind, by enum prove_side */
    uint64_t facts;
    ms_t at_ms;
    size_t first_reply, end_reply; /* in prove_story.replies, half open */
    struct prove_world world;      /* the state after the move */
};

struct prove_story {
    struct prove_scene *scenes;
    size_t scene_count, scene_cap;
    struct prove_reply *replies;
    size_t reply_count, reply_cap;
    uint32_t ticks;
    bool has_slow_hooks; /* set by delay_story() */
    struct share shows;  /* the share that a replay must reach, and its pods; {0} = any will do */
};

/* Append a finished move with its m->asks replies. False when memory is out. */
bool prove_story_add(struct prove_story *s, const struct move *m,
                     const struct prove_reply *replies);
/* Does a check lack requests, so that a replay would wait by the clock? */
[[nodiscard]] bool prove_story_needs_clock(const struct prove_story *s);
void prove_story_release(struct prove_story *s);

#endif
