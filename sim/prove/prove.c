#include "sim/prove/prove.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "engine/duration.h"
#include "engine/release_flags.h"
#include "sim/prove/claims.h"
#include "sim/prove/rules.h"

static void say_weight(struct claiming *c, int64_t weight)
{
    text_add_int(&c->text, weight);
    text_adds(&c->text, spec_strategy(c->spec) == STRATEGY_AB ? "% of the matching requests"
                                                              : "% of the traffic");
}

void claim_say(struct claiming *c, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    for (const char *at = format; *at; at++) {
        if (*at != '%')
            text_addc(&c->text, *at);
        else if (*++at == 's')
            text_adds(&c->text, va_arg(args, const char *));
        else if (*at == 't')
            text_adds(&c->text, duration_text(va_arg(args, int64_t)).text);
        else if (*at == 'w')
            say_weight(c, va_arg(args, int64_t));
        else if (*at == 'n')
            text_add_int(&c->text, va_arg(args, int64_t));
        else
            text_addc(&c->text, *at);
    }
    va_end(args);
}

void claim_refute(struct claiming *c, const struct question *q, int64_t run)
{
    c->claim->verdict =
        paths_story(c->graph, q, run, &c->claim->story) ? CLAIM_BROKEN : CLAIM_UNDECIDED;
    if (prove_story_needs_clock(&c->claim->story)) {
        prove_story_release(&c->claim->story);
        c->claim->why_no_story = CLAIM_NEEDS_CLOCK;
    }
}

void claim_doubt(struct claiming *c)
{
    if (c->claim->verdict != CLAIM_HOLDS)
        return;
    c->claim->verdict = CLAIM_UNDECIDED;
    c->claim->beyond_model = true;
}

static struct claiming begin_claim(struct proof *p, struct graph *g, const char *id)
{
    struct claiming c = {.graph = g, .spec = g->spec, .proof = p, .most = PROVE_ENDLESS};

    assert(p->claim_count < PROOF_CLAIMS_MAX);
    c.claim = &p->claims[p->claim_count];
    *c.claim = (struct claim){.id = id};
    text_init(&c.text, c.claim->text, sizeof c.claim->text);
    return c;
}

static void make_claim(struct proof *p, struct graph *g, const struct claim_maker *maker)
{
    const struct prove_budget *budget = &g->options->budget;
    struct claiming c = begin_claim(p, g, maker->id);
    bool is_figure = maker->figure < FIGURE_COUNT;

    c.claim->unit = maker->unit;
    c.claim->budgeted = is_figure && budget->has[maker->figure];
    if (c.claim->budgeted)
        c.most = budget->most[maker->figure];
    else if (g->options->budget_only)
        return;
    g->left_out = 0;
    maker->make(&c);
    c.claim->exceptions |= exceptions_of(g->spec, g->left_out);
    if (maker->unit == UNIT_MS && g->spec->analysis.metric_count > 0 && !c.clocked.for_store &&
        !g->options->late.has_no_store)
        c.claim->exceptions |= EXCEPT(LATE_STORE);
    if (maker->unit == UNIT_MS &&
        !deviations_decide_alike(g->spec->deviations, PROFILE_FLAGGER_1_44))
        c.claim->exceptions |= EXCEPT(DENIED);
    if (c.claim->verdict == CLAIM_BROKEN)
        c.claim->exceptions = 0;
    c.claim->over_budget = c.claim->budgeted && c.claim->value - c.claim->clocked_ms > c.most;
    p->claim_count += c.text.len > 0;
    if (is_figure) {
        p->figures.has[maker->figure] = c.text.len > 0;
        p->figures.most[maker->figure] = c.claim->value - c.claim->clocked_ms;
    }
}

static void claim_rules(struct proof *p, struct graph *g)
{
    uint64_t broken = 0;

    for (uint32_t i = 0; i < g->label_keys.count; i++)
        broken |= g->labels[i].broken;
    for (uint32_t i = 0; i < prove_rule_count; i++) {
        const struct question q = {.move.broken = UINT64_C(1) << i};
        bool is_broken = broken & q.move.broken;
        struct claiming c = begin_claim(p, g, prove_rules[i].id);

        if (!prove_rule_applies(&prove_rules[i], g->spec) ||
            (!is_broken && prove_rule_misleads(&prove_rules[i], g->spec)))
            continue;
        c.claim->is_rule = true;
        c.claim->exceptions =
            is_broken ? 0 : exceptions_of(g->spec, prove_rule_leaves_out(&prove_rules[i]));
        if (is_broken)
            claim_refute(&c, &q, 0);
        claim_say(&c, "%s",
                  is_broken ? prove_rules[i].broken : prove_rule_holds(&prove_rules[i], g->spec));
        p->claim_count++;
    }
}

/* Follow the moves from the start in which no call fails. `queue` has room for all states. */
static const char *search_flags(const struct graph *g, uint32_t *queue, bool *is_queued)
{
    struct prove_state state = {0};
    const char *conflict = NULL;
    uint32_t count = 1;

    is_queued[0] = true;
    for (uint32_t i = 0; i < count && conflict == NULL; i++) {
        const struct graph_node *node = &g->nodes[queue[i]];

        key_unpack(word_set_row(&g->keys, queue[i]), &state, g->state_size);
        conflict = release_flags_conflict(&state.world.stored, &state.world.memory);
        for (uint32_t e = node->first_edge; e < node->end_edge; e++) {
            const struct graph_edge edge = g->edges[e];

            if (!is_queued[edge.to] && !(g->labels[edge.label].facts & MOVE_CALL_FAILED)) {
                is_queued[edge.to] = true;
                queue[count++] = edge.to;
            }
        }
    }
    return conflict;
}

static const char *find_flags_conflict(const struct graph *g)
{
    const char *conflict = NULL;
    uint32_t *queue;
    bool *is_queued;

    if (g->incomplete || !deviations_decide_alike(g->spec->deviations, PROFILE_DEFAULT))
        return NULL;
    queue = calloc(g->keys.count, sizeof *queue);
    is_queued = calloc(g->keys.count, sizeof *is_queued);
    if (queue && is_queued)
        conflict = search_flags(g, queue, is_queued);
    free(queue);
    free(is_queued);
    return conflict;
}

const char *claim_verdict_name(enum claim_verdict verdict)
{
    return verdict == CLAIM_HOLDS ? "holds" : verdict == CLAIM_BROKEN ? "broken" : "undecided";
}

const char *claim_mark(enum claim_verdict verdict)
{
    return verdict == CLAIM_HOLDS ? "✓" : verdict == CLAIM_BROKEN ? "✗" : "?";
}

static bool has_any(const struct prove_budget *budget)
{
    for (int figure = 0; figure < FIGURE_COUNT; figure++)
        if (budget->has[figure])
            return true;
    return false;
}

void prove(const struct spec *spec, const struct prove_options *options, struct proof *ret_proof)
{
    struct spec running = *spec;
    struct graph g;

    running.suspend = false; /* what matters is what it does once it runs */
    memset(ret_proof, 0, sizeof *ret_proof);
    if (options->budget_only && !has_any(&options->budget))
        return;
    graph_explore(&g, &running, options);
    for (const struct claim_maker *maker = prove_claims; maker->id && g.edge_count > 0; maker++)
        make_claim(ret_proof, &g, maker);
    if (g.edge_count > 0 && !options->budget_only)
        claim_rules(ret_proof, &g);
    for (uint32_t i = 0; g.incomplete && i < ret_proof->claim_count; i++)
        if (ret_proof->claims[i].verdict == CLAIM_HOLDS)
            ret_proof->claims[i].verdict = CLAIM_UNDECIDED;
    ret_proof->flags_conflict = find_flags_conflict(&g);
    ret_proof->unjudged_ms = clocked_unjudged_ms(&g);
    ret_proof->states = g.keys.count;
    ret_proof->moves = g.moves;
    ret_proof->incomplete = g.incomplete;
    graph_release(&g);
}

void proof_release(struct proof *p)
{
    for (uint32_t i = 0; i < p->claim_count; i++)
        prove_story_release(&p->claims[i].story);
    p->claim_count = 0;
}

const struct claim *proof_claim(const struct proof *p, const char *id)
{
    for (uint32_t i = 0; i < p->claim_count; i++)
        if (strcmp(p->claims[i].id, id) == 0)
            return &p->claims[i];
    return NULL;
}
