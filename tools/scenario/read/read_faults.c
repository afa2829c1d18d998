/* Faults of a scenario: asks that fail, and when. */
#include "tools/scenario/read/draft.h"
#include "tools/scenario/read/guesses.h"

static bool read_ask(struct loader *l, const struct node *n, uint8_t *ret_ask)
{
    const char *names[ASK_KIND_COUNT + 1];
    uint32_t index;

    for (uint32_t i = 0; i < ASK_KIND_COUNT; i++)
        names[i] = i <= ASK_DONE ? "" : ask_kind_name((enum ask_kind)i);
    names[ASK_KIND_COUNT] = NULL;
    if (!field_choice(&l->r, n, names, "request of the engine", &index))
        return false;
    *ret_ask = (uint8_t)index;
    return true;
}

static void read_fault_calls(struct loader *l, const struct node *n, struct fault_plan *f)
{
    int64_t from = 0, to = 0;

    if (!n)
        return;
    field_enter(&l->r, "calls");
    if (n->kind == NODE_LIST) {
        if (n->u.list.count != 2)
            field_error(&l->r, n, "write 3, or [3, 5] for the third to the fifth",
                        "expected two numbers");
        else if (field_int(&l->r, n->u.list.items[0], 1, 1000000000, &from))
            field_int(&l->r, n->u.list.items[1], from, 1000000000, &to);
    } else if (field_int(&l->r, n, 1, 1000000000, &from)) {
        to = from;
    }
    f->call_from = (uint32_t)from;
    f->call_to = (uint32_t)to;
    field_leave(&l->r);
}

bool read_fault(struct loader *l, const struct node *n, struct fault_plan *f)
{
    static const char *const outcomes[] = {"retry", "failed", "unread", "given-up",
                                           "crash", "denied", NULL};
    static const uint8_t values[] = {OUTCOME_RETRY,    OUTCOME_FAILED, OUTCOME_UNREAD,
                                     OUTCOME_GIVEN_UP, FAULT_CRASH,    OUTCOME_DENIED};
    uint32_t outcome;
    double share;
    ms_t lasts;

    f->outcome = OUTCOME_RETRY;
    f->text = "the API server does not answer";
    f->to_ms = MS_NEVER;
    field_enter(&l->r, "fail");
    if (!read_ask(l, node_get(n, "fail"), &f->ask)) {
        if (!node_get(n, "fail"))
            field_error(&l->r, n, NULL, "fail is missing: which request goes wrong");
        field_leave(&l->r);
        return false;
    }
    field_leave(&l->r);
    field_enter(&l->r, "for");
    if (field_duration(&l->r, node_get(n, "for"), &lasts))
        f->to_ms = f->from_ms + lasts;
    field_leave(&l->r);
    field_enter(&l->r, "outcome");
    if (field_choice(&l->r, node_get(n, "outcome"), outcomes, "outcome", &outcome))
        f->outcome = values[outcome];
    if (f->outcome == OUTCOME_DENIED)
        f->text = "the operator's settings forbid it";
    if (f->outcome == OUTCOME_DENIED && f->ask != ASK_HOOK && f->ask != ASK_METRIC &&
        f->ask != ASK_LOAD)
        field_error(&l->r, node_get(n, "outcome"), "write fail: hook, metric or load",
                    "this request is never denied");
    field_leave(&l->r);
    field_enter(&l->r, "chance");
    if (field_share(&l->r, node_get(n, "chance"), &share))
        f->chance_ppm = (uint32_t)(share * 1e6 + 0.5);
    field_leave(&l->r);
    field_enter(&l->r, "lands");
    field_bool(&l->r, node_get(n, "lands"), &f->lands);
    field_leave(&l->r);
    field_enter(&l->r, "text");
    field_text(&l->r, node_get(n, "text"), &f->text);
    field_leave(&l->r);
    read_fault_calls(l, node_get(n, "calls"), f);
    /* To the simulator, a chance of 0 means certain. So choose a call that never comes. */
    if (node_get(n, "chance") && f->chance_ppm == 0)
        f->call_from = UINT32_MAX;
    return true;
}

void add_fault(struct loader *l, struct canary_draft *c, const struct node *n,
               const struct fault_plan *f)
{
    struct fault_plan *slot = grow_add(l->arena, &c->faults, sizeof *slot);

    if (!slot)
        return;
    *slot = *f;
    if (!node_get(n, "chance"))
        state_listed_fault(l, n, "the fault", &c->faults, OMISSION(slot->to_ms, &(ms_t){0}));
}

void read_faults(struct loader *l, struct canary_draft *c, const struct node *n)
{
    static const char *const names[] = {"fail",   "from",  "to",   "for",     "calls",
                                        "chance", "lands", "text", "outcome", NULL};

    if (!n)
        return;
    field_enter(&l->r, "faults");
    if (n->kind != NODE_LIST)
        field_form_error(&l->r, n,
                         "these are faults of the operator. For a bad version, " HINT_ERRORS,
                         "expected a list, got %s", node_kind_name(n->kind));
    for (size_t i = 0; n->kind == NODE_LIST && i < n->u.list.count; i++) {
        const struct node *item = n->u.list.items[i];
        struct fault_plan f = {0};

        field_enter_index(&l->r, i);
        if (field_map(&l->r, item, names)) {
            field_enter(&l->r, "from");
            field_duration(&l->r, node_get(item, "from"), &f.from_ms);
            field_leave(&l->r);
            if (read_fault(l, item, &f)) {
                field_enter(&l->r, "to");
                field_duration(&l->r, node_get(item, "to"), &f.to_ms);
                field_leave(&l->r);
                add_fault(l, c, item, &f);
            }
        }
        field_leave(&l->r);
    }
    field_leave(&l->r);
}
