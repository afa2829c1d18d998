/* The timeline of a story: what people and nature do, and when. */
#include <string.h>

#include "adapters/base/resource.h"
#include "engine/rollout.h"
#include "testbed/story/namespaces.h"
#include "testbed/story/read.h"

/* ---- objects and requests ---- */

static const struct resource *const resources[] = {
#define RESOURCE(id, group, version, plural, kind, cluster_scoped) &RESOURCE_##id,
    RESOURCES(RESOURCE)
#undef RESOURCE
};
enum { RESOURCE_COUNT = sizeof(resources) / sizeof(resources[0]) };

const struct resource *story_kind(const char *name, size_t len)
{
    for (size_t i = 0; i < RESOURCE_COUNT; i++) {
        if (strlen(resources[i]->kind) == len && strncmp(resources[i]->kind, name, len) == 0)
            return resources[i];
    }
    return NULL;
}

/* KIND or KIND/NAME. */
static const struct resource *read_kind(struct story_reader *s, const struct node *n,
                                        const char *text, const char **ret_name)
{
    const char *names[RESOURCE_COUNT + 1] = {NULL}, *slash = strchr(text, '/'), *near;
    size_t len = slash ? (size_t)(slash - text) : strlen(text);
    const struct resource *r = story_kind(text, len);

    if (r) {
        *ret_name = slash ? slash + 1 : NULL;
        return r;
    }
    for (size_t i = 0; i < RESOURCE_COUNT; i++)
        names[i] = resources[i]->kind;
    near = nearest_name(text, len, names);
    field_error(&s->r, n, near ? arena_printf(s->r.arena, "did you mean %s?", near) : NULL,
                "unknown kind \"%.*s\"", (int)len, text);
    return NULL;
}

bool story_is_object(struct story_reader *s, const struct node *n)
{
    const char *version = node_str(node_get(n, "apiVersion")), *kind = node_str(node_get(n, "kind")),
               *name;
    const struct node *ns = node_at(n, "metadata", "namespace", NULL);

    if (version == NULL || kind == NULL || node_str(node_at(n, "metadata", "name", NULL)) == NULL) {
        field_error(&s->r, n, "an object has apiVersion, kind and metadata.name",
                    "this is no object of the Kubernetes API");
        return false;
    }
    if (node_str(ns) && !story_has_namespace(node_str(ns))) {
        field_error(&s->r, ns, "use test, team-b or team-c", "a life has no such namespace");
        return false;
    }
    if (resource_find(version, kind))
        return true;
    if (read_kind(s, node_get(n, "kind"), kind, &name))
        field_error(&s->r, node_get(n, "apiVersion"), NULL, "%s has no kind %s", version, kind);
    return false;
}

/* `update VirtualService/podinfo` */
static bool read_request(struct story_reader *s, const struct node *n, struct story_fault *f)
{
    static const struct {
        const char *word, *method;
    } verbs[] = {{"create", "POST"}, {"update", "PUT"}, {"delete", "DELETE"}, {"read", "GET"}};
    const struct resource *r;
    const char *text;

    if (!field_text(&s->r, n, &text))
        return false;
    for (size_t i = 0; i < sizeof(verbs) / sizeof(verbs[0]); i++) {
        size_t len = strlen(verbs[i].word);

        if (strncmp(text, verbs[i].word, len) != 0 || text[len] != ' ')
            continue;
        f->method = verbs[i].method;
        r = read_kind(s, n, text + len + 1, &f->name);
        f->plural = r ? r->plural : NULL;
        return r != NULL;
    }
    field_error(&s->r, n, "write create, update, delete or read and a kind: update VirtualService",
                "unknown request \"%s\"", text);
    return false;
}

static void read_fault(struct story_reader *s, const struct node *entry, const struct node *n,
                       struct story_fault *f)
{
    int64_t status = 500;

    f->times = -1;
    f->for_ms = MS_NEVER;
    if (!read_request(s, n, f))
        return;
    field_int(&s->r, node_get(entry, "status"), 400, 599, &status);
    f->status = (int)status;
    field_int(&s->r, node_get(entry, "times"), 1, INT32_MAX, &f->times);
    field_duration(&s->r, node_get(entry, "for"), &f->for_ms);
    field_duration(&s->r, node_get(entry, "retryAfter"), &f->retry_after_ms);
    field_text(&s->r, node_get(entry, "holds"), &f->holds);
}

/* ---- sides ---- */

/* `{primary: down, canary: 2}`; without `words` the numbers alone. */
static void read_sides(struct story_reader *s, const struct node *n, int64_t most, bool words,
                       struct story_event *e)
{
    static const char *const names[] = {"primary", "canary", NULL};

    if (!field_map(&s->r, n, names))
        return;
    for (int i = 0; i < SIDES; i++) {
        const struct node *side = node_get(n, names[i]);

        field_enter(&s->r, names[i]);
        if (words && node_is(side, "down"))
            e->sides[i] = 0;
        else if (words && node_is(side, "up"))
            e->sides[i] = PODS_ALL;
        else if (words && node_is(side, "crash"))
            e->sides[i] = PODS_CRASH;
        else if (words && node_is(side, "crash-one"))
            e->sides[i] = PODS_CRASH_ONE;
        else if (words && node_is(side, "exit"))
            e->sides[i] = PODS_EXIT;
        else if (words && node_is(side, "job"))
            e->sides[i] = PODS_JOB;
        else if (words && node_is(side, "evict-one"))
            e->sides[i] = PODS_EVICT_ONE;
        else if (words && node_is(side, "preempt-one"))
            e->sides[i] = PODS_PREEMPT_ONE;
        else if (words && node_is(side, "dead-node"))
            e->sides[i] = PODS_DEAD_NODE;
        else if (words && side && side->kind != NODE_INT)
            field_error(&s->r, side,
                        "write down, up, crash, crash-one, exit, job, evict-one, preempt-one, "
                        "dead-node, or how many of them get ready",
                        "unknown state of pods \"%s\"",
                        side->text ? side->text : node_kind_name(side->kind));
        else
            field_int(&s->r, side, 0, most, &e->sides[i]);
        field_leave(&s->r);
    }
}

/* ---- one entry ---- */

static void read_command(struct story_reader *s, const struct node *entry, const struct node *n,
                         struct story_event *e)
{
    const char *names[COMMAND_LAST + 1] = {NULL};
    uint32_t index;

    for (unsigned i = COMMAND_PROMOTE; i <= COMMAND_LAST; i++)
        names[i - COMMAND_PROMOTE] = command_name((enum command)i);
    if (field_choice(&s->r, n, names, "command", &index))
        e->text = names[index];
    field_text(&s->r, node_get(entry, "seen"), &e->seen);
}

static void read_true(struct story_reader *s, const struct node *n)
{
    bool yes = true;

    if (field_bool(&s->r, n, &yes) && !yes)
        field_error(&s->r, n, NULL, "only true means anything here");
}

static void read_undo(struct story_reader *s, const struct node *n, struct story_event *e)
{
    static const char *const names[] = {[SIDE_PRIMARY] = "primary", [SIDE_CANARY] = "canary", NULL};
    uint32_t side;

    if (field_choice(&s->r, n, names, "side", &side))
        e->sides[side] = 1;
}

static void read_guard(struct story_reader *s, const struct node *n, struct story_event *e)
{
    static const char *const names[] = {"gone", "back", "bypass", NULL};
    uint32_t index;

    if (field_choice(&s->r, n, names, "state of the guard", &index))
        e->text = names[index];
}

static void read_deletion(struct story_reader *s, const struct node *n, struct story_event *e)
{
    const char *name = NULL;

    if (n->kind == NODE_BOOL) {
        read_true(s, n);
        return;
    }
    if (field_text(&s->r, n, &e->text) && read_kind(s, n, e->text, &name) && name == NULL)
        field_error(&s->r, n, "write KIND/NAME, such as Secret/cert", "%s has no name", e->text);
}

/* By default it heals as Argo CD does. */
static void read_sync(struct story_reader *s, const struct node *entry, struct story_sync *sync)
{
    const struct node *pauses = node_get(entry, "pauses");

    *sync = (struct story_sync){
        "argocd-controller", {2000, 6000, 18000, 54000, 162000, 300000}, 6, MS_NEVER};
    field_text(&s->r, node_get(entry, "by"), &sync->manager);
    field_duration(&s->r, node_get(entry, "until"), &sync->until_ms);
    if (pauses == NULL || !field_is_list(&s->r, pauses))
        return;
    if (pauses->u.list.count == 0 || pauses->u.list.count > SYNC_PAUSES_MAX) {
        field_error(&s->r, pauses, "write [1m] or [2s, 6s, 18s]", "a sync has 1 to %d pauses",
                    SYNC_PAUSES_MAX);
        return;
    }
    sync->pause_count = pauses->u.list.count;
    for (size_t i = 0; i < sync->pause_count; i++)
        field_duration(&s->r, pauses->u.list.items[i], &sync->pauses_ms[i]);
}

static void read_action(struct story_reader *s, const struct node *entry, const struct node *n,
                        struct story_event *e)
{
    e->value = n;
    switch (e->action) {
    case ACTION_DEPLOY:
    case ACTION_NOTE:
        field_text(&s->r, n, &e->text);
        break;
    case ACTION_EDIT:
        e->object = field_is_map(&s->r, n) ? n : NULL;
        break;
    case ACTION_APPLY:
        e->object = story_is_object(s, n) ? n : NULL;
        break;
    case ACTION_SYNC:
        e->object = story_is_object(s, n) ? n : NULL;
        read_sync(s, entry, &e->sync);
        break;
    case ACTION_SUSPEND:
        field_bool(&s->r, n, &e->flag);
        break;
    case ACTION_PODS:
        read_sides(s, n, 1000, true, e);
        break;
    case ACTION_SCALE:
        if (n->kind == NODE_MAP)
            read_sides(s, n, 1000, false, e);
        else
            field_int(&s->r, n, 0, 1000, &e->sides[SIDE_CANARY]);
        break;
    case ACTION_ROUTES:
        read_sides(s, n, 100, false, e);
        break;
    case ACTION_OPEN:
    case ACTION_CLOSE:
        story_name(s, n, &s->hooks, "webhook", &e->text);
        break;
    case ACTION_HOOK:
        story_read_answers(s, n, e);
        break;
    case ACTION_METRICS:
        story_read_readings(s, n, e);
        break;
    case ACTION_COMMAND:
        read_command(s, entry, n, e);
        break;
    case ACTION_FAIL:
        read_fault(s, entry, n, &e->fault);
        break;
    case ACTION_DELETE:
        read_deletion(s, n, e);
        break;
    case ACTION_REPLACE:
        read_true(s, n);
        break;
    case ACTION_QUOTA:
        field_int(&s->r, n, 0, 1000, &e->quota);
        break;
    case ACTION_TRAFFIC:
        field_int(&s->r, n, 0, STORY_TRAFFIC_MAX, &e->traffic);
        if (s->story->traffic == 0)
            field_error(&s->r, n, "add `world: {traffic: 600}`", "the life begins without traffic");
        break;
    case ACTION_LOAD:
        field_int(&s->r, n, 1, 50, &e->load);
        if (s->story->load == 0)
            field_error(&s->r, n, "add `world: {load: 4}`", "the life begins without a load");
        break;
    case ACTION_UNDO:
        read_undo(s, n, e);
        break;
    case ACTION_AWAY:
        field_duration(&s->r, n, &e->away_ms);
        break;
    case ACTION_GUARD:
        read_guard(s, n, e);
        break;
    case ACTION_RESTART:
        if (n->kind == NODE_MAP)
            story_read_options(s, n, &e->options);
        else
            read_true(s, n);
        break;
    case ACTION_COUNT:
    case ACTION_REVERT:
    case ACTION_CLOCK:
    case ACTION_HEAL:
        break;
    }
}

/* What an entry may hold beside its action; `of` is the action that it belongs to. */
static const struct {
    const char *name;
    enum story_action of;
} members[] = {
    {"at", ACTION_COUNT},      {"canary", ACTION_COUNT}, {"during", ACTION_COUNT},
    {"request", ACTION_COUNT}, {"seen", ACTION_COMMAND}, {"status", ACTION_FAIL},
    {"times", ACTION_FAIL},    {"for", ACTION_FAIL},     {"retryAfter", ACTION_FAIL},
    {"holds", ACTION_FAIL},    {"by", ACTION_SYNC},      {"pauses", ACTION_SYNC},
    {"until", ACTION_SYNC},
};
enum { MEMBER_COUNT = sizeof(members) / sizeof(members[0]) };

/* The member that says what happens; NULL after saying what is wrong. */
static const struct member *find_action(struct story_reader *s, const struct node *entry,
                                        enum story_action *ret_action)
{
    const char *names[ACTION_COUNT + MEMBER_COUNT + 1] = {NULL};
    const struct member *found = NULL;
    size_t errors = s->r.diags->errors;

    for (int i = 0; i < ACTION_COUNT; i++)
        names[i] = story_action_name((enum story_action)i);
    for (size_t i = 0; i < MEMBER_COUNT; i++)
        names[ACTION_COUNT + i] = members[i].name;
    if (!field_map(&s->r, entry, names) || s->r.diags->errors > errors)
        return NULL;
    for (int i = 0; i < ACTION_COUNT; i++) {
        const struct member *m = node_member(entry, names[i]);

        if (m && found) {
            field_key_error(&s->r, m, "write two entries", "%s and %s in one entry", found->key,
                            m->key);
            return NULL;
        }
        if (m) {
            found = m;
            *ret_action = (enum story_action)i;
        }
    }
    if (found == NULL)
        field_error(&s->r, entry, "add `deploy: v2`, say", "nothing happens in this entry");
    return found;
}

static void check_members(struct story_reader *s, const struct node *entry,
                          enum story_action action)
{
    for (size_t i = 0; i < MEMBER_COUNT; i++) {
        const struct member *m = node_member(entry, members[i].name);

        if (m && members[i].of != ACTION_COUNT && members[i].of != action)
            field_key_error(&s->r, m, NULL, "%s belongs to %s, not to %s", m->key,
                            story_action_name(members[i].of), story_action_name(action));
    }
}

static void read_entry(struct story_reader *s, const struct node *entry, struct story_event *e)
{
    const struct member *m = find_action(s, entry, &e->action);

    if (m == NULL)
        return;
    e->line = entry->line;
    e->sides[SIDE_PRIMARY] = e->sides[SIDE_CANARY] = -1;
    e->options = (struct story_options){.flagger = -1, .config_tracking = -1, .max_rollouts = -1};
    check_members(s, entry, e->action);
    if (node_get(entry, "at") == NULL)
        field_error(&s->r, entry, "add `at: 5m`", "the entry has no time");
    field_duration(&s->r, node_get(entry, "at"), &e->at_ms);
    if (node_get(entry, "canary"))
        story_name(s, node_get(entry, "canary"), &s->canaries, "Canary", &e->canary);
    if (node_get(entry, "during"))
        story_name(s, node_get(entry, "during"), &s->hooks, "webhook", &e->during);
    field_int(&s->r, node_get(entry, "request"), 1, INT32_MAX, &e->request);
    if (e->during && e->request)
        field_error(&s->r, entry, NULL, "during and request in one entry");
    field_enter(&s->r, m->key);
    read_action(s, entry, m->value, e);
    field_leave(&s->r);
}

/* What holds from the beginning is an event at 0. */
static void read_first(struct story_reader *s, const struct node *root, const char *name,
                       enum story_action action, struct story_event *e)
{
    const struct node *n = node_get(root, name);

    if (n == NULL)
        return;
    field_enter(&s->r, name);
    e->action = action;
    e->line = n->line;
    read_action(s, root, n, e);
    field_leave(&s->r);
    s->story->event_count++;
}

/* Entries of one time stay in their order. */
static void sort(struct story_event *list, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        struct story_event e = list[i];
        size_t k = i;

        for (; k > 0 && list[k - 1].at_ms > e.at_ms; k--)
            list[k] = list[k - 1];
        list[k] = e;
    }
}

void story_read_timeline(struct story_reader *s, const struct node *root)
{
    const struct node *list = node_get(root, "timeline");
    bool is_list = list && list->kind != NODE_NULL && field_is_list(&s->r, list);
    struct story *story = s->story;

    /* gcc 14 and 15 miscompile `(is_list ? list->u.list.count : 0) + 2`, and read through NULL. */
    story->events = arena_alloc(s->r.arena, (node_length(list) + 2) * sizeof(*story->events));
    if (story->events == NULL)
        return;
    read_first(s, root, "hooks", ACTION_HOOK, &story->events[story->event_count]);
    read_first(s, root, "metrics", ACTION_METRICS, &story->events[story->event_count]);
    field_enter(&s->r, "timeline");
    for (size_t i = 0; is_list && i < list->u.list.count; i++) {
        field_enter_index(&s->r, i);
        read_entry(s, list->u.list.items[i], &story->events[story->event_count++]);
        field_leave(&s->r);
    }
    field_leave(&s->r);
    sort(story->events, story->event_count);
}
