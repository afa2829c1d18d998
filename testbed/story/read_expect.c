/* What a story expects: at its end, at some times, and never. */
#include <string.h>

#include "engine/rollout.h"
#include "testbed/story/read.h"

static const struct {
    const char *name;
    bool number;
} facts[] = {
#define FACT(id, name, number) [FACT_##id] = {name, number},
    STORY_FACTS(FACT)
#undef FACT
};

const char *story_fact_name(enum story_fact fact)
{
    return facts[fact].name;
}

bool story_fact_is_number(enum story_fact fact)
{
    return facts[fact].number;
}

/* The `expect:` block of one Canary, or a part of it. */
struct expecting {
    struct story_reader *s;
    const char *canary;
    bool never;
    ms_t at_ms;
};

static void read_rollout(struct story_reader *s, const struct node *n, const char **ret_text)
{
    static const char *const names[] = {"waiting", "done", "failed", "paused", NULL};
    uint32_t index;

    if (field_choice(&s->r, n, names, "state of a rollout", &index))
        *ret_text = names[index];
}

static void read_in_sync(struct story_reader *s, const struct node *n, const char **ret_text)
{
    static const char *const names[] = {"Promoted", "Reverted", "Pending", "Releasing",
                                        "Rejected", "Diverged", "Invalid", "Refused",   NULL};
    uint32_t index;

    if (field_choice(&s->r, n, names, "reason of InSync", &index))
        *ret_text = names[index];
}

static bool read_phase(struct story_reader *s, const struct node *n, const char **ret_text)
{
    const char *names[PHASE_COUNT + 1] = {NULL};
    uint32_t index;

    for (int i = 0; i < PHASE_COUNT; i++)
        names[i] = phase_name((enum phase)i);
    if (!field_choice(&s->r, n, names, "phase", &index))
        return false;
    *ret_text = names[index];
    return true;
}

/* Durations where they are meant, else whole numbers. */
static bool read_bound(struct story_reader *s, const struct node *n, enum story_fact fact,
                       int64_t *ret_value)
{
    if (fact == FACT_OUTAGE)
        return field_duration(&s->r, n, ret_value);
    return field_int(&s->r, n, 0, INT32_MAX, ret_value);
}

/* 40, or {above: 10, below: 50}. */
static void read_number(struct story_reader *s, const struct node *n, struct story_expectation *x)
{
    static const char *const names[] = {"above", "below", NULL};
    int64_t bound;

    x->least = INT64_MIN;
    x->most = INT64_MAX;
    if (n->kind != NODE_MAP) {
        if (read_bound(s, n, x->fact, &bound))
            x->least = x->most = bound;
        return;
    }
    if (!field_map(&s->r, n, names))
        return;
    if (n->u.map.count == 0)
        field_error(&s->r, n, "write {above: 10} or {below: 50}", "no bound");
    if (read_bound(s, node_get(n, "above"), x->fact, &bound))
        x->least = bound + 1;
    if (read_bound(s, node_get(n, "below"), x->fact, &bound))
        x->most = bound - 1;
}

static void add_fact(const struct expecting *e, enum story_fact fact, const struct node *n)
{
    struct story *story = e->s->story;
    struct story_expectation *x = &story->expectations[story->expectation_count];

    x->kind = e->never ? STORY_NEVER : STORY_IS;
    x->at_ms = e->at_ms;
    x->canary = e->canary;
    x->fact = fact;
    x->line = n->line;
    x->n = n;
    if (facts[fact].number)
        read_number(e->s, n, x);
    else if (fact == FACT_PHASE)
        read_phase(e->s, n, &x->text);
    else if (fact == FACT_ROLLOUT)
        read_rollout(e->s, n, &x->text);
    else if (fact == FACT_IN_SYNC)
        read_in_sync(e->s, n, &x->text);
    else if (fact == FACT_CONFIG)
        field_is_map(&e->s->r, n);
    else
        field_text(&e->s->r, n, &x->text);
    story->expectation_count++;
}

static void read_facts(const struct expecting *e, const struct node *n)
{
    for (int i = 0; i < FACT_COUNT; i++) {
        const struct node *value = node_get(n, facts[i].name);

        if (value == NULL)
            continue;
        field_enter(&e->s->r, facts[i].name);
        add_fact(e, (enum story_fact)i, value);
        field_leave(&e->s->r);
    }
}

/* The facts, and more: names of members that a block may have. */
static bool check_names(struct story_reader *s, const struct node *n, const char *const *more)
{
    const char *names[FACT_COUNT + 4] = {NULL};
    size_t count = 0;

    for (int i = 0; i < FACT_COUNT; i++)
        names[count++] = facts[i].name;
    for (size_t i = 0; more[i]; i++)
        names[count++] = more[i];
    return field_map(&s->r, n, names);
}

static void read_states(const struct expecting *e, const struct node *list)
{
    static const char *const more[] = {"at", NULL};
    struct field_reader *r = &e->s->r;

    for (size_t i = 0; field_is_list(r, list) && i < list->u.list.count; i++) {
        const struct node *n = list->u.list.items[i];
        struct expecting state = *e;

        field_enter_index(r, i);
        if (check_names(e->s, n, more)) {
            if (node_get(n, "at") == NULL)
                field_error(r, n, "add `at: 5m`", "the state has no time");
            else if (n->u.map.count == 1)
                field_error(r, n, "add `phase: Progressing`, say", "the state expects nothing");
            field_duration(r, node_get(n, "at"), &state.at_ms);
            read_facts(&state, n);
        }
        field_leave(r);
    }
}

static void read_block(struct expecting *e, const struct node *n, const char *const *more)
{
    static const char *const none[] = {NULL};
    struct field_reader *r = &e->s->r;

    if (!check_names(e->s, n, more))
        return;
    read_facts(e, n);
    field_enter(r, "states");
    if (node_get(n, "states"))
        read_states(e, node_get(n, "states"));
    field_leave(r);
    field_enter(r, "never");
    if (node_get(n, "never") && check_names(e->s, node_get(n, "never"), none)) {
        e->never = true;
        read_facts(e, node_get(n, "never"));
    }
    field_leave(r);
}

static size_t count_nodes(const struct node *n)
{
    size_t count = 1;

    for (size_t i = 0; n->kind == NODE_LIST && i < n->u.list.count; i++)
        count += count_nodes(n->u.list.items[i]);
    for (size_t i = 0; n->kind == NODE_MAP && i < n->u.map.count; i++)
        count += count_nodes(n->u.map.members[i].value);
    return count;
}

void story_read_expect(struct story_reader *s, const struct node *n)
{
    static const char *const more[] = {"states", "never", "canaries", NULL};
    const struct node *canaries = node_get(n, "canaries");
    struct expecting e = {.s = s, .at_ms = MS_NEVER};

    if (n == NULL)
        return;
    s->story->expectations =
        arena_alloc(s->r.arena, count_nodes(n) * sizeof(*s->story->expectations));
    if (s->story->expectations == NULL)
        return;
    field_enter(&s->r, "expect");
    read_block(&e, n, more);
    field_enter(&s->r, "canaries");
    for (size_t i = 0; canaries && field_is_map(&s->r, canaries) && i < canaries->u.map.count; i++) {
        const struct member *m = &canaries->u.map.members[i];
        struct node key = node_of_key(m);
        struct expecting one = {.s = s, .at_ms = MS_NEVER};

        field_enter(&s->r, m->key);
        if (story_name(s, &key, &s->canaries, "Canary", &one.canary))
            read_block(&one, m->value, (const char *const[]){"states", "never", NULL});
        field_leave(&s->r);
    }
    field_leave(&s->r);
    field_leave(&s->r);
}
