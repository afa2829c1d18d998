#include "tools/scenario/expect/coverage.h"

#include <errno.h>
#include <string.h>

#include "adapters/manifest/defaults.h"
#include "tools/scenario/trace/show.h"
#include "engine/engine.h"
#include "engine/text.h"

#define ITEMS_MAX 1024u
#define NEVER_TOO_MANY 100000000

/* ---- what there is ---- */

struct listing {
    struct cover_item *items;
    size_t count;
    const struct node *spec, *analysis;
};

static void add(struct listing *l, enum cover_kind kind, const struct node *at, uint32_t index,
                const char *name, double limit)
{
    if (l->count < ITEMS_MAX)
        l->items[l->count++] = (struct cover_item){.kind = kind,
                                                   .line = at ? at->line : 0,
                                                   .col = at ? at->col : 0,
                                                   .index = index,
                                                   .name = name,
                                                   .limit = limit};
}

/*
 * Find the list item with this name, and prefer the one at `index`. Returns NULL if there is none.
 */
static const struct node *item_of(const struct node *list, uint32_t index, const char *name)
{
    if (!list || list->kind != NODE_LIST)
        return NULL;
    if (index < list->u.list.count && node_is(node_get(list->u.list.items[index], "name"), name))
        return list->u.list.items[index];
    for (size_t i = 0; i < list->u.list.count; i++)
        if (node_is(node_get(list->u.list.items[i], "name"), name))
            return list->u.list.items[i];
    return NULL;
}

static void add_metrics(struct listing *l, const struct analysis_spec *a)
{
    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];
        const struct node *at = item_of(node_get(l->analysis, "metrics"), i, m->name),
                          *range = node_get(at, "thresholdRange");
        struct threshold_range bounds;

        add(l, COVER_METRIC, at, i, m->name, 0);
        if (judge_inputs(&m->judge) & (INPUT_COUNTS | INPUT_SAMPLES))
            continue; /* a judge that compares does not look at the bounds */
        metric_bounds(m, &bounds);
        if (bounds.has_min)
            add(l, COVER_MIN, range ? node_get(range, "min") : node_get(at, "threshold"), i,
                m->name, bounds.min);
        if (bounds.has_max)
            add(l, COVER_MAX, range ? node_get(range, "max") : node_get(at, "threshold"), i,
                m->name, bounds.max);
    }
}

/* List the phases to cover: Succeeded, Failed, and those that this Canary's settings add. */
static void add_phases(struct listing *l, const struct analysis_spec *a)
{
    static const struct {
        enum hook_type type;
        enum phase phase;
    } gates[] = {{HOOK_CONFIRM_ROLLOUT, PHASE_WAITING},
                 {HOOK_CONFIRM_PROMOTION, PHASE_WAITING_PROMOTION}};

    for (size_t g = 0; g < sizeof gates / sizeof *gates; g++)
        for (uint32_t i = 0; i < a->hook_count; i++)
            if (a->hooks[i].type == gates[g].type) {
                add(l, COVER_PHASE, item_of(node_get(l->analysis, "webhooks"), i, a->hooks[i].name),
                    (uint32_t)gates[g].phase, phase_name(gates[g].phase), 0);
                break;
            }
    if (a->step_weight_promotion > 0)
        add(l, COVER_PHASE, node_get(l->analysis, "stepWeightPromotion"), PHASE_PROMOTING,
            phase_name(PHASE_PROMOTING), 0);
    add(l, COVER_PHASE, l->analysis, PHASE_SUCCEEDED, phase_name(PHASE_SUCCEEDED), 0);
    add(l, COVER_PHASE, l->analysis, PHASE_FAILED, phase_name(PHASE_FAILED), 0);
}

const struct cover_item *cover_list(struct arena *arena, const struct scenario *s, uint16_t canary,
                                    size_t *ret_count)
{
    const struct spec *spec = s->runs[0].plan.canaries[canary].specs[0];
    const struct analysis_spec *a = &spec->analysis;
    struct listing l = {.items = arena_alloc(arena, ITEMS_MAX * sizeof *l.items)};
    const struct node *at;

    if (!l.items)
        return NULL;
    l.spec = node_get(s->canaries[canary].object, "spec");
    l.analysis = canary_analysis(l.spec, NULL);
    if (!spec->skip_analysis) {
        add_metrics(&l, a);
        if ((at = node_get(l.analysis, "threshold")) != NULL)
            add(&l, COVER_THRESHOLD, at, 0, "threshold", a->threshold);
        if ((at = node_get(l.analysis, "maxWeight")) != NULL && spec_max_weight(spec) < 100 &&
            a->step_weight_count == 0 && a->iterations == 0)
            add(&l, COVER_WEIGHT, at, 0, "maxWeight", a->max_weight);
        for (uint32_t i = 0; i < a->hook_count; i++)
            add(&l, COVER_HOOK, item_of(node_get(l.analysis, "webhooks"), i, a->hooks[i].name), i,
                a->hooks[i].name, 0);
        add_phases(&l, a);
    }
    if ((at = node_get(l.spec, "progressDeadlineSeconds")) != NULL)
        add(&l, COVER_DEADLINE, at, 0, "progressDeadlineSeconds", spec->progress_deadline_s);
    *ret_count = l.count;
    return l.items;
}

const char *cover_kind_name(enum cover_kind kind)
{
    return kind == COVER_METRIC  ? "metric"
           : kind == COVER_HOOK  ? "webhook"
           : kind == COVER_PHASE ? "phase"
                                 : "limit";
}

void cover_words(struct strbuf *out, const struct cover_item *item)
{
    char number[64];
    struct text text;

    strbuf_addf(out, "%s ", cover_kind_name(item->kind));
    if (item->kind == COVER_MIN || item->kind == COVER_MAX)
        strbuf_adds(out, item->kind == COVER_MIN ? "min " : "max ");
    else
        strbuf_adds(out, item->name);
    if (item->kind >= COVER_MIN && item->kind <= COVER_WEIGHT) {
        if (item->kind >= COVER_THRESHOLD)
            strbuf_addc(out, ' ');
        text_init(&text, number, sizeof number);
        text_add_float(&text, item->limit);
        strbuf_adds(out, number);
    }
    if (item->kind == COVER_MIN || item->kind == COVER_MAX)
        strbuf_addf(out, " of %s", item->name);
}

/* ---- the Canary without it ---- */

/* Copy an array without the item at `index`, and decrement `*count`. */
static const void *without(struct arena *arena, const void *items, uint32_t *count, uint32_t index,
                           size_t size)
{
    char *left = arena_alloc(arena, (*count + 1) * size);

    if (!left)
        return NULL;
    memcpy(left, items, index * size);
    memcpy(left + index * size, (const char *)items + (index + 1) * size,
           (*count - index - 1) * size);
    --*count;
    return left;
}

static bool change_metric(struct arena *arena, struct analysis_spec *a,
                          const struct cover_item *item)
{
    struct metric_spec *metrics;
    uint32_t i = 0;

    while (i < a->metric_count && strcmp(a->metrics[i].name, item->name) != 0)
        i++;
    if (item->index < a->metric_count && strcmp(a->metrics[item->index].name, item->name) == 0)
        i = item->index; /* two may have one name */
    if (i == a->metric_count)
        return true; /* an edit has taken it out */
    if (item->kind == COVER_METRIC)
        return (a->metrics = without(arena, a->metrics, &a->metric_count, i, sizeof *metrics)) !=
               NULL;
    metrics = arena_alloc(arena, a->metric_count * sizeof *metrics);
    if (!metrics)
        return false;
    memcpy(metrics, a->metrics, a->metric_count * sizeof *metrics);
    metric_bounds(&metrics[i], &metrics[i].range);
    metrics[i].has_range = true;
    if (item->kind == COVER_MIN)
        metrics[i].range.has_min = false;
    else
        metrics[i].range.has_max = false;
    a->metrics = metrics;
    return true;
}

static bool change_hook(struct arena *arena, struct analysis_spec *a, const struct cover_item *item)
{
    for (uint32_t i = 0; i < a->hook_count; i++)
        if (strcmp(a->hooks[i].name, item->name) == 0 &&
            (i == item->index || item->index >= a->hook_count))
            return (a->hooks = without(arena, a->hooks, &a->hook_count, i, sizeof *a->hooks)) !=
                   NULL;
    return true;
}

static const struct spec *change(struct arena *arena, const struct spec *from,
                                 const struct cover_item *item)
{
    struct spec *s = arena_alloc(arena, sizeof *s);
    bool done = s != NULL;

    if (!s)
        return NULL;
    *s = *from;
    switch (item->kind) {
    case COVER_METRIC:
    case COVER_MIN:
    case COVER_MAX:
        done = change_metric(arena, &s->analysis, item);
        break;
    case COVER_HOOK:
        done = change_hook(arena, &s->analysis, item);
        break;
    case COVER_THRESHOLD:
        s->analysis.threshold = NEVER_TOO_MANY;
        break;
    case COVER_DEADLINE:
        s->progress_deadline_s = NEVER_TOO_MANY;
        break;
    case COVER_WEIGHT:
        s->analysis.max_weight = 100;
        break;
    case COVER_PHASE: /* it is taken from the record */
        break;
    }
    return done ? s : NULL;
}

static bool change_plan(struct arena *arena, struct sim_plan *plan, uint16_t canary,
                        const struct cover_item *item)
{
    struct canary_plan *canaries = arena_alloc(arena, plan->canary_count * sizeof *canaries), *c;
    const struct spec **specs;

    if (!canaries)
        return false;
    memcpy(canaries, plan->canaries, plan->canary_count * sizeof *canaries);
    c = &canaries[canary];
    specs = arena_alloc(arena, c->spec_count * sizeof *specs);
    for (uint32_t i = 0; specs && i < c->spec_count; i++)
        if ((specs[i] = change(arena, c->specs[i], item)) == NULL)
            return false;
    c->specs = specs;
    plan->canaries = canaries;
    return specs != NULL;
}

/* ---- does anybody notice? ---- */

/*
 * Erase a phase from the Canary's status rows and its result. Returns whether the phase occurred.
 */
static bool hide_phase(struct record *r, struct canary_result *result, uint16_t canary,
                       enum phase phase)
{
    bool there = false;

    for (size_t i = 0; i < r->count; i++) {
        struct row *row = &r->rows[i];

        if (row->canary != canary || row->kind != ROW_STATUS ||
            row->u.status.after.phase != (uint8_t)phase)
            continue;
        row->u.status.after.phase = PHASE_NONE;
        there = true;
    }
    if (result->status.phase == phase)
        result->status.phase = PHASE_NONE;
    if (phase == PHASE_SUCCEEDED)
        result->succeeded = 0;
    else if (phase == PHASE_FAILED)
        result->failed = 0;
    return there;
}

static int play_run(struct cover_player *p, const struct scenario_run *run, uint16_t canary,
                    const struct cover_item *item, struct strbuf *trace, bool *noticed,
                    bool *reached)
{
    struct scenario_run changed = *run;
    struct canary_result *results =
        arena_alloc(p->scratch, run->plan.canary_count * sizeof *results);
    struct mismatches mismatches = {.arena = p->scratch};

    if (!results || (item && !change_plan(p->scratch, &changed.plan, canary, item)) ||
        sim_record(p->sim, &changed.plan, &run->options, &p->record, false, results) != 0)
        return -ENOMEM;
    if (item && item->kind == COVER_PHASE)
        *reached =
            hide_phase(&p->record, &results[canary], canary, (enum phase)item->index) || *reached;
    scenario_judge(&changed, &p->record, results, &mismatches);
    *noticed = *noticed || mismatches.count > 0;
    if (trace)
        show_trace(trace, &changed, &p->record);
    return arena_failed(p->scratch) ? -ENOMEM : 0;
}

int cover_play(struct cover_player *p, const struct scenario *s, uint16_t canary,
               const struct cover_item *item, const char *trace, bool *ret_noticed,
               bool *ret_reached)
{
    struct strbuf made = STRBUF_INIT;
    int rc = 0;

    *ret_noticed = *ret_reached = false;
    for (uint32_t i = 0; i < s->run_count && rc == 0 && !*ret_noticed; i++) {
        arena_clear(p->scratch);
        rc = play_run(p, &s->runs[i], canary, item, trace ? &made : NULL, ret_noticed, ret_reached);
    }
    if (rc == 0 && trace && !*ret_noticed)
        *ret_noticed = strcmp(strbuf_str(&made), trace) != 0;
    strbuf_release(&made);
    return rc;
}

int cover_trace(struct cover_player *p, const struct scenario *s, struct arena *arena,
                const char **ret_trace)
{
    struct strbuf made = STRBUF_INIT;
    bool ignored = false;
    int rc = 0;

    for (uint32_t i = 0; i < s->run_count && rc == 0; i++) {
        arena_clear(p->scratch);
        rc = play_run(p, &s->runs[i], 0, NULL, &made, &ignored, &ignored);
    }
    if (rc == 0)
        *ret_trace = arena_strdup(arena, strbuf_str(&made));
    strbuf_release(&made);
    return arena_failed(arena) ? -ENOMEM : rc;
}
