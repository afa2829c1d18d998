#include "sim/prove/story.h"

#include <stdlib.h>
#include <string.h>

#include "sim/prove/set.h"

/* Ticks come on time, and everything else a second after what came before. */
static ms_t time_of(struct prove_story *s, const struct move *m)
{
    if (m->facts & MOVE_TICK)
        return s->ticks++ * m->spec->analysis.interval_ms;
    return s->ticks > 0 ? s->scenes[s->scene_count - 1].at_ms + 1000 : 0;
}

static uint8_t mildest(uint32_t replies)
{
    if (replies & REPLY(SOME))
        replies &= ~REPLY(GROWING); /* it is the plainer story */
    return (uint8_t)(replies != 0 ? first_reply_kind(replies) : REPLY_YES);
}

bool prove_story_add(struct prove_story *s, const struct move *m, const struct prove_reply *replies)
{
    if (!RESERVE(s->scenes, s->scene_cap, s->scene_count + 1) ||
        !RESERVE(s->replies, s->reply_cap, s->reply_count + m->asks + 1))
        return false;
    s->scenes[s->scene_count] = (struct prove_scene){
        .cause = m->cause,
        .pods = {mildest(m->pods[ON_PRIMARY]), mildest(m->pods[ON_CANARY])},
        .facts = m->facts,
        .at_ms = time_of(s, m),
        .first_reply = s->reply_count,
        .end_reply = s->reply_count + m->asks,
        .world = m->now.world,
    };
    memcpy(s->replies + s->reply_count, replies, m->asks * sizeof *replies);
    s->scene_count++;
    s->reply_count += m->asks;
    return true;
}

bool prove_story_needs_clock(const struct prove_story *s)
{
    for (size_t i = 0; i < s->scene_count; i++)
        if (s->scenes[i].facts & MOVE_NEEDS_CLOCK)
            return true;
    return false;
}

void prove_story_release(struct prove_story *s)
{
    free(s->scenes);
    free(s->replies);
    memset(s, 0, sizeof *s);
}
