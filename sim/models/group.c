#include "sim/models/group.h"

static const struct policy_state *state_of(const struct group_walker *m)
{
    return &m->policy->states[m->state];
}

void group_walk_begin(struct group_walk *g)
{
    for (g->places = 0; g->places < g->count; g->places++) {
        struct group_walker *m = &g->members[g->places];

        *m = (struct group_walker){.policy = m->policy, .place = g->places};
    }
}

static bool may_move(const struct group_walk *g, const struct group_walker *m)
{
    const struct policy_state *own = state_of(m);

    if (!own->passed)
        return false;
    for (uint32_t i = 0; i < g->count; i++)
        if (state_of(&g->members[i])->progress < own->progress)
            return false;
    return true;
}

static void begin_interval(struct group_walk *g, struct group_walker *m, ms_t at_ms)
{
    m->due_ms = at_ms + m->policy->spec->analysis.interval_ms;
    m->place = g->places++;
}

static struct group_walker *first_due(struct group_walk *g, ms_t at_ms)
{
    struct group_walker *first = NULL;

    for (struct group_walker *m = g->members; m < g->members + g->count; m++)
        if (m->due_ms <= at_ms && (!first || m->place < first->place))
            first = m;
    return first;
}

/* A member that waits is judged again, unless the others have just caught up. */
static void tick(struct group_walk *g, struct group_walker *m, ms_t at_ms)
{
    const struct policy *p = m->policy;

    begin_interval(g, m, at_ms);
    if (!may_move(g, m)) {
        uint32_t symbol = g->symbol(g->ctx, (uint32_t)(m - g->members), m->state, at_ms);

        m->state = p->next[(size_t)m->state * p->symbol_count + symbol];
        if (!may_move(g, m))
            return;
    }
    m->state = p->moved[m->state];
}

enum policy_end group_walk_to(struct group_walk *g, ms_t at_ms)
{
    const struct group_walker *own = &g->members[0];
    struct group_walker *m;

    while ((m = first_due(g, at_ms)) != NULL) {
        tick(g, m, at_ms);
        if (state_of(m)->end == END_ROLLED_BACK && state_of(own)->progress < FLEET_PROGRESS_DONE)
            return END_ROLLED_BACK;
    }
    for (uint32_t i = g->count; i-- > 0;) { /* the fleet calls the newest member first */
        m = &g->members[i];
        if (may_move(g, m)) {
            begin_interval(g, m, at_ms);
            m->state = m->policy->moved[m->state];
        }
    }
    return (enum policy_end)state_of(own)->end;
}
