#include "tools/scenario/read/idle_faults.h"

#include <string.h>

#include "tools/scenario/read/draft.h"

#define FAULTS_MAX 32 /* each costs a run */

struct stated_faults {
    struct stated_fault {
        const struct node *node;
        const char *words;
        struct grow changes; /* struct field_change */
        bool has_effect;
    } items[FAULTS_MAX];
    size_t count;
    uint32_t runs_tried;
};

struct field_change {
    struct omission place;
    unsigned char *other; /* the value that the field does not have at the moment */
};

/* ---- while the scenario is read ---- */

static struct stated_fault *fault_of(struct loader *l, const struct node *n, const char *words)
{
    struct stated_faults *all = l->scenario->faults;

    if (!all)
        all = l->scenario->faults = arena_alloc(l->arena, sizeof *all);
    for (size_t i = 0; all && i < all->count; i++)
        if (all->items[i].node == n)
            return &all->items[i];
    if (!all || all->count == FAULTS_MAX)
        return NULL;
    all->items[all->count] = (struct stated_fault){.node = n, .words = words};
    return &all->items[all->count++];
}

void state_fault(struct loader *l, const struct node *n, const char *words, struct omission o)
{
    /* With a healthy service, a command has written the scenario. */
    struct stated_fault *fault = n && !l->options->healthy ? fault_of(l, n, words) : NULL;
    unsigned char *other = fault ? arena_take(l->arena, o.size) : NULL;
    struct field_change *change =
        other ? grow_add(l->arena, &fault->changes, sizeof *change) : NULL;

    if (change)
        *change = (struct field_change){o, memcpy(other, o.value, o.size)};
}

void state_listed_fault(struct loader *l, const struct node *n, const char *words,
                        const struct grow *list, struct omission o)
{
    o.list = list;
    o.offset = (size_t)((char *)o.field - (char *)list->items);
    state_fault(l, n, words, o);
}

void settle_faults(struct loader *l)
{
    const struct stated_faults *all = l->scenario->faults;

    for (size_t i = 0; all && i < all->count; i++) {
        struct field_change *changes = all->items[i].changes.items;

        for (size_t k = 0; k < all->items[i].changes.count; k++) {
            struct omission *o = &changes[k].place;

            if (o->list)
                o->field = (char *)o->list->items + o->offset;
        }
    }
}

/* ---- runs without a fault ---- */

/* Take a fault out of the plans, or put it back, in the opposite order. */
static void exchange(const struct stated_fault *fault, bool puts_back)
{
    const struct field_change *changes = fault->changes.items;

    for (size_t i = 0; i < fault->changes.count; i++) {
        const struct field_change *c = &changes[puts_back ? fault->changes.count - 1 - i : i];
        unsigned char *field = c->place.field;

        for (size_t k = 0; k < c->place.size; k++) {
            const unsigned char byte = field[k];

            field[k] = c->other[k];
            c->other[k] = byte;
        }
    }
}

static bool same_checks(const struct check_row *a, const struct check_row *b)
{
    return a->verdict == b->verdict && !(a->value < b->value || a->value > b->value) &&
           a->canary_errors == b->canary_errors && a->primary_errors == b->primary_errors;
}

/* Compare two rows. Any other difference brings a row or an error text of its own. */
static bool same_rows(const struct row *a, const struct row *b)
{
    if (a->kind != b->kind || a->canary != b->canary || a->at_ms != b->at_ms ||
        a->text_len != b->text_len)
        return false;
    if (a->kind == ROW_CHECK)
        return same_checks(&a->u.check, &b->u.check);
    if (a->kind == ROW_HOOK)
        return a->u.hook.status == b->u.hook.status;
    return a->kind != ROW_EVENT || a->u.note.id == b->u.note.id;
}

/* A sink that compares a run with a record, and ends the run at the first difference. */
struct comparison {
    struct sim_plan plan;
    const struct record *record;
    size_t next;
    bool differs;
};

static const struct row *next_row(struct comparison *c)
{
    while (c->next < c->record->count && c->record->rows[c->next].kind == ROW_GAUGE)
        c->next++;
    return c->next < c->record->count ? &c->record->rows[c->next++] : NULL;
}

static void compare_row(void *self, const struct row *row)
{
    struct comparison *c = self;
    const struct row *recorded = c->differs ? NULL : next_row(c);

    c->differs = !recorded || !same_rows(recorded, row);
    if (c->differs)
        c->plan.limit_ms = row->at_ms - c->plan.info.epoch_ms;
}

static bool has_rollback(const struct record *record)
{
    for (size_t i = 0; i < record->count; i++)
        if (record->rows[i].kind == ROW_ROLLOUT_END &&
            record->rows[i].u.rollout_end.result == ROLLOUT_FAILED)
            return true;
    return false;
}

int idle_faults_try(const struct scenario *s, const struct scenario_run *run,
                    const struct record *record, struct sim *sim)
{
    struct stated_faults *all = s->faults;
    int rc = 0;

    if (!all)
        return 0;
    all->runs_tried++;
    if (has_rollback(record)) /* one fault may rightly have come before the others */
        all->count = 0;
    for (size_t i = 0; i < all->count && rc == 0; i++) {
        struct stated_fault *fault = &all->items[i];
        struct comparison c = {.plan = run->plan, .record = record};

        if (fault->has_effect)
            continue;
        exchange(fault, false);
        rc = sim_run(sim, &c.plan, &run->options, &(struct sink){.self = &c, .put = compare_row},
                     NULL, NULL);
        exchange(fault, true);
        fault->has_effect = c.differs || next_row(&c);
    }
    return rc;
}

bool idle_faults_remain(const struct scenario *s)
{
    const struct stated_faults *all = s->faults;

    for (size_t i = 0; all && all->runs_tried > 0 && i < all->count; i++)
        if (!all->items[i].has_effect)
            return true;
    return false;
}

void idle_faults_say(struct strbuf *out, const struct scenario *s)
{
    const struct stated_faults *all = s->faults;

    for (size_t i = 0; all && all->runs_tried == s->run_count && i < all->count; i++)
        if (!all->items[i].has_effect)
            strbuf_addf(out, "note: the run is the same without %s in line %u\n",
                        all->items[i].words, all->items[i].node->line);
}
