#include "sim/prove/fleet.h"

#include <stdlib.h>
#include <string.h>

#include "engine/facts.h"
#include "engine/fleet_parts.h"
#include "engine/pace.h"

#define STEPS_MAX 3 /* a first one, a last one, and one between */

/* The fleet's pointers always lead into search.now, so copies of this can be compared as bytes. */
struct couple {
    struct prove_state states[2];
    struct fleet fleet;
    struct fleet_group group;
    struct fleet_namespace space;
    struct fleet_member members[2];
    bool checked[2]; /* it has had a regular tick in this process */
    /* Seen from outside: it has moved in this process, and has stood at a gate since it moved. */
    bool running[2], stopped[2];
    uint32_t mishaps; /* crashes, new revisions, and pods that were lost with users on them */
};

struct search {
    struct spec spec;
    const struct prove_options *options;
    bool grouped; /* otherwise they share one turn */
    struct couple now;
    struct word_set keys;
    uint32_t untried[MOVE_ASKS_MAX]; /* replies to each ask of the move; the lowest bit is next */
    uint32_t depth;
    const char *broken, *incomplete;
};

static bool is(const struct prove_world *w, uint32_t facts)
{
    return (phase_facts[w->stored.phase] & facts) != 0;
}

/* There is no way back from a promotion. A revision that follows a failure is another release. */
static bool is_over(const struct prove_world *w)
{
    return w->primary == w->target || (is(w, F_FAILED) && w->target != w->stored.applied);
}

/* Its new revision comes whenever it first ticks. */
static bool is_late(const struct prove_world *w)
{
    return w->stored.phase == PHASE_INITIALIZED;
}

/* ---- what must hold after each move ---- */

static bool advances(const struct move *m)
{
    return prove_weight(&m->now.world, m->spec) > prove_weight(&m->before->world, m->spec) ||
           (m->facts & MOVE_PROMOTED);
}

/* An A/B test has the same weight at all of its steps. */
static int32_t progress_of(const struct prove_world *w, const struct spec *spec)
{
    if (spec_strategy(spec) != STRATEGY_AB)
        return prove_weight(w, spec);
    return w->stored.iterations + (w->stored.phase == PHASE_WAITING_PROMOTION);
}

static const char *breach_of_group(const struct move *m, const struct prove_world *other)
{
    const struct prove_world *before = &m->before->world;
    bool ahead = progress_of(before, m->spec) > progress_of(other, m->spec);

    if (is_late(other))
        return NULL;
    if ((m->facts & MOVE_PROMOTED) &&
        (ahead || !is(other, F_ANALYSING) ||
         !(other->memory.ready_with_group || other->memory.taken_back)))
        return "a member can be promoted before the others of its group have passed";
    if (advances(m) && (ahead || !is(other, F_ANALYSING)))
        return "a member can get more than one step ahead of its group";
    if (is(other, F_FAILED) && !(m->facts & MOVE_CALL_FAILED) &&
        (!is(&m->now.world, F_FAILED) || (m->facts & MOVE_HAS_USERS)))
        return "a member can go on after another one of its group has failed";
    return NULL;
}

/* Is this member more than one step ahead of the other? A new operator first has to look. */
static bool is_far_ahead(const struct search *s, int who)
{
    const struct prove_world *own = &s->now.states[who].world, *other = &s->now.states[!who].world;
    int32_t next = pace_next_weight(&s->spec, other->canary_weight);

    if (!s->now.checked[0] || !s->now.checked[1] || !is(own, F_ANALYSING) ||
        !is(other, F_WAITING | F_ANALYSING))
        return false;
    if (pace_has_weights(&s->spec))
        return next > 0 && own->canary_weight > next;
    return other->stored.phase != PHASE_WAITING_PROMOTION &&
           other->stored.iterations < pace_iterations(&s->spec) &&
           own->stored.iterations > other->stored.iterations + 1;
}

/* Whoever is too far ahead is called at once, and goes back in that tick. */
static const char *breach_of_distance(const struct search *s, int who, bool was_far_ahead)
{
    for (int i = 0; i < 2; i++)
        if (is_far_ahead(s, i) &&
            (s->now.members[i].request == REQUEST_NONE || (i == who && was_far_ahead)))
            return "a member can stay more than one step ahead of one that has fallen behind";
    return NULL;
}

static const char *breach_of_turns(struct search *s, const struct move *m, int who)
{
    struct couple *c = &s->now;
    const struct prove_world *now = &m->now.world, *other = &c->states[!who].world;
    bool starts = is(&m->before->world, F_STARTING) && !is(now, F_STARTING);

    if (starts || advances(m) || (m->facts & MOVE_GATE_CLOSED) || is(now, F_STARTING)) {
        c->running[who] = starts || advances(m);
        c->stopped[who] = !c->running[who];
    }
    if ((c->running[0] && c->running[1]) || (starts && !is(other, F_STARTING) && !c->stopped[!who]))
        return "more releases can be under way than the limit allows";
    /* A release that lacks a check for gRPC errors waits for an edit, and not for a slot. */
    if (is(now, F_WAITING) && !is(other, F_IN_PROGRESS) && !(m->facts & MOVE_TROUBLE) &&
        !s->spec.lacks_grpc_check)
        return "a release can wait in the queue although a slot is free";
    return NULL;
}

/* ---- states ---- */

static void start_operator(struct search *s)
{
    struct couple *c = &s->now;

    memset(&c->fleet, 0, offsetof(struct couple, stopped) - offsetof(struct couple, fleet));
    c->fleet.limit = 1;
    for (int i = 0; i < 2; i++) {
        struct prove_state *state = &c->states[i];

        rollout_load(&state->rollout, &state->world.stored, state->world.memory);
        state->rollout.membership.at_gate = false;
        c->members[i].rollout = &state->rollout;
        c->members[i].space = s->grouped ? NULL : &c->space;
        fleet_add(&c->fleet, &c->members[i]);
        fleet_set_group(&c->fleet, &c->members[i], s->grouped ? &c->group : NULL);
    }
    for (int i = 0; i < 2; i++)
        fleet_update(&c->fleet, &c->members[i]);
}

/* A release that runs out of time goes back like one whose pods miss their deadline. */
static void forget_counts(struct prove_state *state, const struct spec *spec)
{
    const struct count_range any = {0, INT32_MAX}, early = {0, spec->analysis.threshold - 2};

    key_forget(state, spec);
    count_fold(state, TALLY_FAILED, early, early.high);
    count_fold(state, TALLY_UNREAD, any, 0);
    count_fold(state, TALLY_UNJUDGED, any, 0);
    memset(state->rollout.release.judges, 0, sizeof state->rollout.release.judges);
    state->rollout.stored = state->world.stored;
}

/* Any tick may come at any time, so calls do not matter. Of two, at most one waits for a turn. */
static void add_state(struct search *s)
{
    struct couple *c = &s->now;
    uint64_t key[KEY_WORDS(sizeof *c)];

    c->fleet.called = c->fleet.last_called = NULL;
    c->fleet.arrivals = 0;
    memset(&c->space.node.key, 0, sizeof c->space.node.key);
    for (int i = 0; i < 2; i++) {
        struct fleet_member *m = &c->members[i];

        forget_counts(&c->states[i], &s->spec);
        memset(&m->node.key, 0, sizeof m->node.key);
        m->next_called = NULL;
        m->called = false;
        m->request = m->request == REQUEST_START_OVER ? m->request : 0;
        m->call = 0;
        m->target = 0;
        m->has_new_configs = false;
    }
    if (word_set_add(&s->keys, key, key_pack(c, sizeof *c, key)) == SET_NONE)
        s->incomplete = PROVE_NO_MEMORY;
    else if (s->keys.count > s->options->states_max)
        s->incomplete = PROVE_TOO_MANY;
}

/* ---- moves ---- */

static bool loses_pods(const struct move *m)
{
    return (m->facts & MOVE_PODS_LACK) && (m->facts & MOVE_HAD_USERS);
}

/* One reply stands for all that end a tick in the same way. */
static uint32_t replies_to(const struct search *s, const struct move *m)
{
    bool mishap = s->now.mishaps + loses_pods(m) < s->options->mishaps;
    uint32_t all = move_replies(m, true), wanted = REPLY(YES) | (mishap ? REPLY(CRASH) : 0);

    if (m->ask.kind == ASK_HOOK)
        wanted |= REPLY(NO);
    else if (m->ask.kind == ASK_METRIC && !(m->facts & MOVE_BAD) &&
             !m->spec->analysis.metrics[m->ask.index].observe_only)
        wanted |= REPLY(NO_VALUE);
    else if (m->ask.kind == ASK_CANARY_READY && s->grouped &&
             (mishap || !(m->facts & MOVE_HAD_USERS)))
        wanted |= REPLY(NONE) | REPLY(NONE_LATE);
    return (all & wanted) != 0 ? all & wanted : all;
}

static enum reply_kind next_reply(struct search *s, const struct move *m)
{
    if (m->asks == s->depth)
        s->untried[s->depth++] = replies_to(s, m);
    return first_reply_kind(s->untried[m->asks]);
}

/* Turn to the next combination of replies. False after the last one. */
static bool other_replies(struct search *s)
{
    for (; s->depth > 0; s->depth--) {
        uint32_t *untried = &s->untried[s->depth - 1];

        *untried &= *untried - 1;
        if (*untried != 0)
            return true;
    }
    return false;
}

static void answer_others(struct couple *c, struct move *m, int who)
{
    char room[1];
    struct text unused;

    text_init(&unused, room, sizeof room);
    memcpy(&c->states[who], &m->now, sizeof m->now);
    move_answer(m, fleet_answer(&c->fleet, &c->members[who], &m->ask, &unused));
}

static void play_move(struct search *s, int who, enum tick_kind kind)
{
    struct couple *c = &s->now;
    struct prove_reply reply = {0};
    struct prove_state before;
    struct move m;
    bool was_far_ahead = s->grouped && is_far_ahead(s, who);

    fleet_tick_begins(&c->members[who], kind);
    memcpy(&before, &c->states[who], sizeof before);
    move_begin_tick(&m, &s->spec, &before, kind);
    while (!move_is_over(&m)) {
        if (m.ask.kind == ASK_OTHERS) {
            answer_others(c, &m, who);
        } else if (m.asks < MOVE_ASKS_MAX && move_replies(&m, true) != 0) {
            reply = move_reply_of(&m, next_reply(s, &m));
            move_reply(&m, &reply);
        } else {
            s->incomplete = PROVE_UNKNOWN_ASK;
            return;
        }
    }
    memcpy(&c->states[who], &m.now, sizeof m.now);
    s->broken =
        s->grouped ? breach_of_group(&m, &c->states[!who].world) : breach_of_turns(s, &m, who);
    c->mishaps += (uint32_t)(loses_pods(&m) + (reply.kind == REPLY_CRASH));
    c->checked[who] |= s->grouped && kind == TICK_ANALYSIS;
    if (reply.kind == REPLY_CRASH)
        start_operator(s);
    else
        fleet_update(&c->fleet, &c->members[who]);
    if (s->grouped && !s->broken)
        s->broken = breach_of_distance(s, who, was_far_ahead);
    add_state(s);
}

static void play_all_moves(struct search *s, const struct couple *from, int who,
                           enum tick_kind kind)
{
    for (bool more = true; more && !s->broken && !s->incomplete; more = other_replies(s)) {
        memcpy(&s->now, from, sizeof *from);
        play_move(s, who, kind);
    }
}

/* Both members are alike, so it is always the second one that comes late. */
static bool may_tick(const struct couple *c, int who)
{
    const struct prove_world *other = &c->states[!who].world;

    return !is_late(&c->states[who].world) || who == 0 || is(other, F_WAITING | F_ANALYSING);
}

/* It is the revision under analysis that gets another name, so the states repeat afterwards. */
static void play_new_revision(struct search *s, const struct couple *from, int who)
{
    struct couple pushed;

    if (from->mishaps >= s->options->mishaps || !is(&from->states[who].world, F_ANALYSING) ||
        !is(&from->states[!who].world, F_ANALYSING))
        return;
    memcpy(&pushed, from, sizeof pushed);
    pushed.mishaps++;
    pushed.states[who].world.stored.applied = PROVE_REVISION(UINT16_MAX);
    play_all_moves(s, &pushed, who, TICK_ANALYSIS);
}

static void explore(struct search *s)
{
    struct couple from;

    for (int i = 0; i < 2; i++)
        prove_state_init(&s->now.states[i], &s->spec);
    start_operator(s);
    add_state(s);
    for (uint32_t n = 0; n < s->keys.count && !s->broken && !s->incomplete; n++) {
        key_unpack(word_set_row(&s->keys, n), &from, sizeof from);
        if (s->grouped && (is_over(&from.states[0].world) || is_over(&from.states[1].world)))
            continue;
        for (int who = 0; who < 2; who++) {
            if (s->grouped && !may_tick(&from, who))
                continue;
            play_all_moves(s, &from, who, TICK_ANALYSIS);
            if (s->grouped) {
                play_all_moves(s, &from, who, TICK_GROUP);
                play_new_revision(s, &from, who);
            }
        }
        prove_show_progress(s->options, n, s->keys.count);
        if (s->options->must_stop && s->options->must_stop(s->options->ctx))
            s->incomplete = PROVE_NO_TIME;
    }
}

/* The number of states grows with the square of the length of a release. */
static struct spec shortened(const struct spec *spec)
{
    struct spec s = *spec;
    struct analysis_spec *an = &s.analysis;

    s.calendar = NULL;
    s.step_length_count = 0;
    memset(s.manual_steps, 0, sizeof s.manual_steps);
    s.watch_ms = s.watch_ms > 0 ? an->interval_ms : 0;
    if (an->iterations > STEPS_MAX || (!spec_has_routes(&s) && an->iterations <= 0))
        an->iterations = STEPS_MAX;
    if (an->step_weight_count > STEPS_MAX)
        an->step_weight_count = STEPS_MAX;
    if (an->step_weight > 0 && an->step_weight < spec_max_weight(&s) / STEPS_MAX) {
        an->max_weight = an->step_weight * STEPS_MAX;
        an->step_weight_count = 0;
    }
    return s;
}

static void claim_of_couple(struct claiming *c, bool grouped, const char *holds)
{
    struct search *s = calloc(1, sizeof *s);
    const char *incomplete = PROVE_NO_MEMORY, *broken = NULL;

    if (s) {
        s->spec = shortened(c->spec);
        s->options = c->graph->options;
        s->grouped = grouped;
        explore(s);
        broken = s->broken;
        incomplete = s->incomplete;
        word_set_release(&s->keys);
        free(s);
    }
    c->claim->verdict = broken ? CLAIM_BROKEN : incomplete ? CLAIM_UNDECIDED : CLAIM_HOLDS;
    c->graph->left_out |= MOVE_OVERRULED | MOVE_COMMAND | MOVE_CALL_FAILED | MOVE_UNREAD;
    claim_say(c, "%s", broken ? broken : holds);
}

/* A member goes back when the tick that it is in has ended. */
void claim_group(struct claiming *c)
{
    struct move_delay longest;
    ms_t interval_ms = c->spec->analysis.interval_ms;

    if (!c->spec->group)
        return;
    longest = graph_longest_delay(c->graph);
    c->claim->value =
        delay_sum(longest.hooks_ms > interval_ms ? longest.hooks_ms : interval_ms, longest.pods_ms);
    claim_of_couple(c, true,
                    "two such members of a group stay within one step even if one is late, are "
                    "promoted only when both have passed, and go back ");
    if (c->claim->verdict == CLAIM_BROKEN)
        return;
    claim_say(c,
              c->claim->value == PROVE_ENDLESS ? "when their webhooks have answered"
              : c->claim->value > interval_ms  ? "within %t of each other"
                                               : "within one interval of each other",
              c->claim->value);
}

void claim_turns(struct claiming *c)
{
    if (c->graph->options->turns)
        claim_of_couple(
            c, false,
            "with a limit of 1, only one of two such releases moves at a time, and neither "
            "waits while the slot is free");
}
