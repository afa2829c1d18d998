/* The timeline of a scenario: what people and nature do to its Canaries, and when. */
#include <stdlib.h>
#include <string.h>

#include "tools/scenario/read/draft.h"

/* One entry while it is read: for which Canaries, and when. */
struct entry {
    const struct node *node;
    ms_t at_ms;
    uint16_t canary; /* UINT16_MAX = all */
    size_t order;
};

static void add_timeline(struct loader *l, const struct entry *e, struct change_plan change)
{
    struct change_plan *slot = grow_add(l->arena, &l->changes, sizeof *slot);

    if (!slot)
        return;
    *slot = change;
    slot->at_ms = e->at_ms;
    slot->canary = e->canary;
}

static bool concerns(const struct entry *e, size_t index)
{
    return e->canary == UINT16_MAX || e->canary == index;
}

static void on_deploy(struct loader *l, const struct entry *e, const struct node *n)
{
    const char *name;

    if (!field_text(&l->r, n, &name))
        return;
    for (size_t i = 0; i < l->canaries.count; i++)
        if (concerns(e, i))
            draft_revision(l, draft_at(l, i), name);
    add_timeline(l, e,
                 (struct change_plan){.kind = CHANGE_DEPLOY,
                                      .revision = revision_of(name),
                                      .text = arena_printf(l->arena, "deploy %s", name)});
}

static void on_config(struct loader *l, const struct entry *e, const struct node *n)
{
    const char *name;

    if (field_text(&l->r, n, &name))
        add_timeline(
            l, e,
            (struct change_plan){.kind = CHANGE_CONFIG,
                                 .revision = revision_of(name),
                                 .text = arena_printf(l->arena, "configs become %s", name)});
}

/* JSON merge patch on trees: maps are merged, null removes, anything else replaces. */
static const struct node *merge(struct arena *arena, const struct node *target,
                                const struct node *patch)
{
    struct node *out;
    struct member *members;
    size_t count = 0;

    if (patch->kind != NODE_MAP)
        return patch;
    out = arena_alloc(arena, sizeof *out);
    if (!out)
        return patch;
    if (target && target->kind == NODE_MAP) {
        *out = *target;
        count = target->u.map.count;
    } else {
        *out = *patch;
    }
    members = arena_alloc(arena, (count + patch->u.map.count) * sizeof *members);
    if (!members)
        return patch;
    if (count > 0)
        memcpy(members, target->u.map.members, count * sizeof *members);
    for (size_t i = 0; i < patch->u.map.count; i++) {
        const struct member *m = &patch->u.map.members[i];
        size_t k = 0;

        while (k < count && strcmp(members[k].key, m->key) != 0)
            k++;
        if (m->value->kind == NODE_NULL) {
            if (k < count)
                memmove(&members[k], &members[k + 1], (--count - k) * sizeof *members);
            continue;
        }
        if (k == count)
            members[count++] = *m;
        members[k].line = m->line;
        members[k].col = m->col;
        /* a merged tree is never written to */
        members[k].value = (struct node *)(uintptr_t)merge(
            arena, k < count && members[k].value != m->value ? members[k].value : NULL, m->value);
    }
    out->u.map.members = members;
    out->u.map.count = count;
    return out;
}

static void edit_one(struct loader *l, const struct entry *e, size_t index,
                     const struct node *patch, const char *text)
{
    struct canary_draft *c = draft_at(l, index);
    const struct node *const *objects = c->objects.items, **slot;
    const struct node *object = objects[c->objects.count - 1];
    struct node *wrapper = arena_alloc(l->arena, sizeof *wrapper);
    struct member *member = arena_alloc(l->arena, sizeof *member);
    struct entry only = *e;

    slot = grow_add(l->arena, &c->objects, sizeof *slot);
    if (!wrapper || !member || !slot)
        return;
    *wrapper = *patch;
    wrapper->kind = NODE_MAP;
    member->key = "spec";
    member->key_len = 4;
    member->line = patch->line;
    member->col = patch->col;
    member->value = (struct node *)(uintptr_t)patch; /* never written to */
    wrapper->u.map.members = member;
    wrapper->u.map.count = 1;
    *slot = merge(l->arena, object, wrapper);
    only.canary = (uint16_t)index;
    add_timeline(l, &only,
                 (struct change_plan){
                     .kind = CHANGE_SPEC, .index = (uint32_t)(c->objects.count - 1), .text = text});
}

static void on_edit(struct loader *l, const struct entry *e, const struct node *n)
{
    if (!field_is_map(&l->r, n))
        return;
    for (size_t i = 0; i < l->canaries.count; i++)
        if (concerns(e, i))
            edit_one(l, e, i, n, "the Canary is edited");
}

static void on_suspend(struct loader *l, const struct entry *e, const struct node *n)
{
    struct node *patch = arena_alloc(l->arena, sizeof *patch);
    struct member *member = arena_alloc(l->arena, sizeof *member);
    bool suspend;

    if (!field_bool(&l->r, n, &suspend) || !patch || !member)
        return;
    *patch = *n;
    patch->kind = NODE_MAP;
    *member = (struct member){.key = "suspend", .key_len = 7, .line = n->line, .col = n->col};
    member->value = (struct node *)(uintptr_t)n;
    patch->u.map.members = member;
    patch->u.map.count = 1;
    for (size_t i = 0; i < l->canaries.count; i++)
        if (concerns(e, i))
            edit_one(l, e, i, patch, suspend ? "the Canary is suspended" : "the Canary is resumed");
}

/* State the last change of the timeline as a fault of the pods, unless it is harmless. */
static void state_pod_fault(struct loader *l, const struct node *n)
{
    struct change_plan *changes = l->changes.items;
    struct change_plan *last = l->changes.count > 0 ? &changes[l->changes.count - 1] : NULL;

    if (last && last->state != SIDE_AUTO && last->state <= SIDE_RESTARTED)
        state_listed_fault(l, n, "`pods`", &l->changes,
                           OMISSION(last->kind, &(uint8_t){CHANGE_NOTE}));
}

static void on_pods(struct loader *l, const struct entry *e, const struct node *n)
{
    static const char *const names[] = {"primary", "canary", NULL};
    static const char *const states[] = {
        "up",    "down",  "lost",    "evicted",   "restarting", "crashing-at-start",
        "short", "stuck", "growing", "restarted", "exited",     "restarted-like-primary",
        NULL};
    static const char *const texts[] = {"pods are ready again",
                                        "no pod is ready",
                                        "the progress deadline has passed",
                                        "all pods are evicted",
                                        "no pod is ready yet",
                                        "pods crash before they are ever ready",
                                        "some pods are not ready",
                                        "some pods are not ready, past the progress deadline",
                                        "more pods are wanted",
                                        "one container has restarted",
                                        "one container has exited with code 0 after a long run",
                                        "one container has restarted, as the primary's do"};

    if (!field_map(&l->r, n, names))
        return;
    for (int side = 0; side < 2; side++) {
        uint32_t state;

        field_enter(&l->r, names[side]);
        if (field_choice(&l->r, node_get(n, names[side]), states, "state", &state)) {
            add_timeline(l, e,
                         (struct change_plan){
                             .kind = side == 0 ? CHANGE_PRIMARY : CHANGE_CANARY,
                             .state = (uint8_t)state,
                             .text = arena_printf(l->arena, "%s: %s", names[side], texts[state])});
            state_pod_fault(l, n);
        }
        field_leave(&l->r);
    }
}

static void on_gate(struct loader *l, const struct entry *e, const struct node *n, bool open)
{
    struct hook_reply reply = {.status = 403, .body = "Forbidden"};
    const char *name;

    if (open)
        reply = (struct hook_reply){.status = 200, .body = ""};
    if (!field_text(&l->r, n, &name))
        return;
    state_answer(l, n, name, e->at_ms, &reply);
    for (size_t i = 0; i < l->canaries.count; i++) {
        struct hook_draft *h = concerns(e, i) ? draft_hook(l, draft_at(l, i), name, n) : NULL;

        if (h)
            hook_change_at(l, h, e->at_ms, reply);
    }
    add_timeline(l, e,
                 (struct change_plan){.kind = CHANGE_NOTE,
                                      .text = arena_printf(l->arena, "gate %s %s", name,
                                                           open ? "opens" : "closes")});
}

static void on_hook(struct loader *l, const struct entry *e, const struct node *n)
{
    if (!field_is_map(&l->r, n))
        return;
    for (size_t k = 0; k < n->u.map.count; k++) {
        const struct member *m = &n->u.map.members[k];
        struct hook_reply reply;

        field_enter(&l->r, m->key);
        if (read_reply(l, m->value, &reply)) {
            state_answer(l, m->value, m->key, e->at_ms, &reply);
            for (size_t i = 0; i < l->canaries.count; i++) {
                struct hook_draft *h =
                    concerns(e, i) ? draft_hook(l, draft_at(l, i), m->key, m->value) : NULL;

                if (h)
                    hook_change_at(l, h, e->at_ms, reply);
            }
            add_timeline(
                l, e,
                (struct change_plan){.kind = CHANGE_NOTE,
                                     .text = arena_printf(l->arena, "hook %s answers %s", m->key,
                                                          reply.error ? "nothing" : "otherwise")});
        }
        field_leave(&l->r);
    }
}

static void on_command(struct loader *l, const struct entry *e, const struct node *n)
{
    static const char *const names[] = {"",      "promote", "abort",   "retry",
                                        "pause", "resume",  "approve", NULL};
    uint32_t command;

    if (field_choice(&l->r, n, names, "command", &command))
        add_timeline(l, e,
                     (struct change_plan){
                         .kind = CHANGE_COMMAND,
                         .index = command,
                         .text = arena_printf(l->arena, "a person says: %s", names[command])});
}

static void on_routes(struct loader *l, const struct entry *e, const struct node *n)
{
    static const char *const names[] = {"primary", "canary", "mirror", NULL};
    int32_t primary = WEIGHT_TOTAL, canary = 0;
    bool mirror = false;

    if (!field_map(&l->r, n, names))
        return;
    for (size_t i = 0; i < l->canaries.count; i++)
        if (concerns(e, i) && draft_at(l, i)->spec->in_place)
            field_error(&l->r, n, "remove this entry", "a release in place has no routes");
    field_int32(&l->r, node_get(n, "primary"), 0, WEIGHT_TOTAL, &primary);
    field_int32(&l->r, node_get(n, "canary"), 0, WEIGHT_TOTAL, &canary);
    field_bool(&l->r, node_get(n, "mirror"), &mirror);
    add_timeline(l, e,
                 (struct change_plan){.kind = CHANGE_ROUTES,
                                      .primary = (int16_t)primary,
                                      .canary_weight = (int16_t)canary,
                                      .mirror = mirror,
                                      .text = arena_printf(l->arena,
                                                           "routes become %d/%d by "
                                                           "another hand",
                                                           primary, canary)});
}

static void on_fail(struct loader *l, const struct entry *e, const struct node *entry_node)
{
    struct fault_plan f = {.from_ms = e->at_ms};

    field_leave(&l->r); /* the fields of a fault stand beside its `fail` */
    if (read_fault(l, entry_node, &f)) {
        for (size_t i = 0; i < l->canaries.count; i++)
            if (concerns(e, i))
                add_fault(l, draft_at(l, i), entry_node, &f);
        add_timeline(l, e,
                     (struct change_plan){.kind = CHANGE_NOTE,
                                          .text = arena_printf(l->arena, "%s begins to fail",
                                                               ask_kind_name(f.ask))});
    }
    field_enter(&l->r, "fail");
}

static void on_true(struct loader *l, const struct entry *e, const struct node *n,
                    enum change_kind kind, const char *text)
{
    bool yes;

    if (!field_bool(&l->r, n, &yes))
        return;
    if (!yes)
        field_error(&l->r, n, "leave the entry out", "only true has a meaning here");
    else
        add_timeline(l, e, (struct change_plan){.kind = (uint8_t)kind, .text = text});
}

static void on_scale(struct loader *l, const struct entry *e, const struct node *n)
{
    int32_t replicas;

    if (field_int32(&l->r, n, 0, 100000, &replicas))
        add_timeline(l, e,
                     (struct change_plan){
                         .kind = CHANGE_SCALE,
                         .replicas = replicas,
                         .text = arena_printf(l->arena, "the target is scaled to %d", replicas)});
}

static void on_note(struct loader *l, const struct entry *e, const struct node *n)
{
    const char *text;

    if (field_text(&l->r, n, &text))
        add_timeline(l, e, (struct change_plan){.kind = CHANGE_NOTE, .text = text});
}

static void read_action(struct loader *l, const struct entry *e, const struct member *m)
{
    const struct node *n = m->value;

    field_enter(&l->r, m->key);
    if (strcmp(m->key, "deploy") == 0)
        on_deploy(l, e, n);
    else if (strcmp(m->key, "config") == 0)
        on_config(l, e, n);
    else if (strcmp(m->key, "edit") == 0)
        on_edit(l, e, n);
    else if (strcmp(m->key, "suspend") == 0)
        on_suspend(l, e, n);
    else if (strcmp(m->key, "pods") == 0)
        on_pods(l, e, n);
    else if (strcmp(m->key, "open") == 0 || strcmp(m->key, "close") == 0)
        on_gate(l, e, n, m->key[0] == 'o');
    else if (strcmp(m->key, "hook") == 0)
        on_hook(l, e, n);
    else if (strcmp(m->key, "command") == 0)
        on_command(l, e, n);
    else if (strcmp(m->key, "routes") == 0)
        on_routes(l, e, n);
    else if (strcmp(m->key, "fail") == 0)
        on_fail(l, e, e->node);
    else if (strcmp(m->key, "delete") == 0)
        on_true(l, e, n, CHANGE_DELETE, "the Canary is deleted");
    else if (strcmp(m->key, "restart") == 0)
        on_true(l, e, n, CHANGE_RESTART, "the operator restarts");
    else if (strcmp(m->key, "scale") == 0)
        on_scale(l, e, n);
    else if (strcmp(m->key, "note") == 0)
        on_note(l, e, n);
    field_leave(&l->r);
}

static bool read_entry(struct loader *l, const struct node *n, struct entry *e)
{
    static const char *const names[] = {"at",
                                        "canary",
                                        "deploy",
                                        "config",
                                        "edit",
                                        "suspend",
                                        "pods",
                                        "open",
                                        "close",
                                        "hook",
                                        "command",
                                        "routes",
                                        "fail",
                                        "delete",
                                        "restart",
                                        "scale",
                                        "note",
                                        /* of a fault */ "for",
                                        "calls",
                                        "chance",
                                        "lands",
                                        "text",
                                        "outcome",
                                        NULL};

    e->node = n;
    e->canary = UINT16_MAX;
    if (!field_map(&l->r, n, names))
        return false;
    field_needs(&l->r, n, (const char *const[]){"for", "calls", "chance", NULL}, "fail",
                "other actions last until a later entry undoes them");
    field_enter(&l->r, "at");
    if (!node_get(n, "at"))
        field_error(&l->r, n, "add `at: 5m`", "the entry has no time");
    field_duration(&l->r, node_get(n, "at"), &e->at_ms);
    field_leave(&l->r);
    field_enter(&l->r, "canary");
    if (node_get(n, "canary"))
        draft_find(l, node_get(n, "canary"), &e->canary);
    field_leave(&l->r);
    return true;
}

static int by_time(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;

    if (x->at_ms != y->at_ms)
        return x->at_ms < y->at_ms ? -1 : 1;
    return x->order < y->order ? -1 : 1;
}

void read_timeline(struct loader *l, const struct node *n)
{
    struct entry *entries;
    size_t count = 0;

    if (!n) { /* the least there is to see: a new revision */
        struct node name = {.kind = NODE_STRING, .text = "v2", .text_len = 2};
        struct entry e = {.canary = UINT16_MAX};

        on_deploy(l, &e, &name);
        return;
    }
    field_enter(&l->r, "timeline");
    if (field_is_list(&l->r, n) &&
        (entries = arena_alloc(l->arena, (n->u.list.count + 1) * sizeof *entries)) != NULL) {
        for (size_t i = 0; i < n->u.list.count; i++) {
            field_enter_index(&l->r, i);
            entries[count].order = i;
            if (read_entry(l, n->u.list.items[i], &entries[count]))
                count++;
            field_leave(&l->r);
        }
        if (count > 1)
            qsort(entries, count, sizeof *entries, by_time);
        for (size_t i = 0; i < count; i++) {
            const struct node *item = entries[i].node;

            field_enter_index(&l->r, entries[i].order);
            for (size_t k = 0; k < item->u.map.count; k++)
                read_action(l, &entries[i], &item->u.map.members[k]);
            field_leave(&l->r);
            if (entries[i].at_ms > l->last_change_ms)
                l->last_change_ms = entries[i].at_ms;
        }
    }
    field_leave(&l->r);
}
