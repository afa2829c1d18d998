#include "sim/prove/fork.h"

#include <string.h>

#include "sim/prove/key.h"

/* Two moves of one state go on alike if they are equal from here on. */
#define COMPARED_FROM offsetof(struct move, pods)

/* Enough of a move to tell most of them apart. */
static uint32_t quick_hash(const struct move *m)
{
    const struct rollout *r = &m->now.rollout;
    uint64_t hash = hash_with(m->facts, (uint64_t)m->pods[ON_PRIMARY] << 32 | m->pods[ON_CANARY]);

    hash = hash_with(hash, (uint64_t)r->facts << 32 ^ release_memory_hash(&r->release.memory));
    hash = hash_with(hash, (uint64_t)r->cursor << 40 | (uint64_t)r->calls.lines[0] << 24 |
                               (uint64_t)m->cause << 16 | (uint64_t)r->pending << 8 | m->mishaps);
    for (uint32_t i = 0; i < m->spec->analysis.metric_count && i < JUDGED_METRICS_MAX; i++)
        hash = hash_with(hash, r->release.judges[i].history + r->release.judges[i].run);
    return hash_end(hash_with(hash, m->approved));
}

/*
 * Different replies often lead to the same. Without this, n metrics could take 4^n moves. Only the
 * first of such moves goes on.
 */
static bool was_forked_before(struct forking *f, struct move *m)
{
    uint32_t known = f->forks.count;

    if (!(m->facts & MOVE_MISHAP) && !(m->ask.kind == ASK_METRIC && m->ask.index >= 2))
        return false; /* it is unlikely, and looking costs more than it saves */
    m->ask.id = m->now.rollout.ask_id = 1; /* the engine only compares the two */
    prove_forget_obstacle(&m->now.rollout);
    return word_set_add_hashed(&f->forks, (const char *)m + COMPARED_FROM,
                               (f->move_size - COMPARED_FROM) / 8, quick_hash(m)) < known;
}

static void give_first_reply(const struct forking *f, struct move *m, uint32_t kinds,
                             struct prove_reply *ret_reply)
{
    *ret_reply = move_reply_of(m, first_reply_kind(kinds));
    move_reply(m, ret_reply);
    if (ret_reply->ask == ASK_METRIC && !f->keeps_evidence)
        key_forget_evidence(&m->now, m->spec, ret_reply->index);
    if (ret_reply->ask == ASK_PRIMARY_READY)
        key_forget_deadline(&m->now);
}

/* If two replies to one ask have led to the same, `m` goes on for both. */
static bool absorb(const struct forking *f, struct move *m, const struct move *other)
{
    const size_t rest = offsetof(struct move, asked);

    if ((m->facts | (other->facts & MOVE_EXCUSES)) != other->facts ||
        m->now.rollout.calls.lines[0] != other->now.rollout.calls.lines[0])
        return false;
    for (int side = ON_PRIMARY; side <= ON_CANARY; side++)
        if (!(m->pods[side] & REPLIES_NO_POD) != !(other->pods[side] & REPLIES_NO_POD))
            return false;
    if (memcmp((const char *)m + rest, (const char *)other + rest, f->move_size - rest) != 0)
        return false;
    m->pods[ON_PRIMARY] |= other->pods[ON_PRIMARY];
    m->pods[ON_CANARY] |= other->pods[ON_CANARY];
    return true;
}

static bool finish_move(struct forking *f, struct move *m);

/* Each reply goes on in a copy, together with the next ones if they lead to the same. */
static bool fork_move(struct forking *f, struct move *m, uint32_t kinds)
{
    struct move copies[2], *waiting = NULL;
    size_t place = m->asks;

    for (; kinds != 0; kinds &= kinds - 1) {
        bool last = (kinds & (kinds - 1)) == 0;
        struct move *copy = last ? m : memcpy(&copies[waiting == &copies[0]], m, f->move_size);
        struct prove_reply reply;

        give_first_reply(f, copy, kinds, &reply);
        if (waiting && absorb(f, waiting, copy))
            continue;
        if (waiting && !finish_move(f, waiting))
            return false;
        waiting = copy;
        f->replies[place] = reply;
    }
    return !waiting || finish_move(f, waiting);
}

static bool finish_move(struct forking *f, struct move *m)
{
    while (!move_is_over(m)) {
        uint32_t kinds = move_replies(m, m->mishaps < f->mishaps);

        if (kinds == 0 || m->asks == MOVE_ASKS_MAX) {
            f->unknown_ask = true;
            return false;
        }
        if (kinds & (kinds - 1))
            return was_forked_before(f, m) || fork_move(f, m, kinds);
        give_first_reply(f, m, kinds, &f->replies[m->asks]);
    }
    return f->visit(f->ctx, m);
}

void fork_each_move(struct forking *f, const struct spec *spec, const struct prove_state *from,
                    revision_t fresh)
{
    struct move m;

    f->move_size = offsetof(struct move, now) + key_size(spec);
    word_set_clear(&f->forks);
    for (enum move_cause cause = BY_TICK; cause < MOVE_CAUSE_COUNT; cause++)
        if ((f->mishaps > 0 || !move_is_mishap(from, cause)) &&
            move_begin(&m, spec, from, cause, fresh) && !finish_move(f, &m))
            return;
}

void fork_release(struct forking *f)
{
    word_set_release(&f->forks);
}
