/* A story as a YAML file: docs/design/swarm.md. Every mistake is told, with its place. */
#include <errno.h>
#include <string.h>

#include "testbed/story/read.h"
#include "testbed/story/rules.h"

#define REST_MS 600000             /* how long a life goes on that does not say so */
#define LIFE_MS_MAX (7 * 86400000) /* of virtual time */

const char *story_action_name(enum story_action action)
{
    static const char *const names[] = {
#define NAME(id, name) [ACTION_##id] = name,
        STORY_ACTIONS(NAME)
#undef NAME
            [ACTION_REVERT] = "revert",
        [ACTION_CLOCK] = "clock",
        [ACTION_HEAL] = "heal",
    };
    return names[action];
}

/* A line that begins with `life:`, wherever comments leave it. */
bool story_is_one(const char *source, size_t len)
{
    static const char word[] = "life:";
    bool begins = true;

    for (size_t i = 0; i + sizeof(word) <= len; i++) {
        if (begins && strncmp(source + i, word, sizeof(word) - 1) == 0)
            return true;
        begins = source[i] == '\n';
    }
    return false;
}

/* ---- the names that a file may refer to ---- */

static void add_name(struct names *list, const char *name)
{

    if (name == NULL)
        return;
    for (size_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i], name) == 0)
            return;
    }
    if (list->count + 1 < NAMES_MAX)
        list->items[list->count++] = name;
}

static void add_names_of(struct names *list, const struct node *items)
{
    for (size_t i = 0; items && items->kind == NODE_LIST && i < items->u.list.count; i++)
        add_name(list, node_str(node_get(items->u.list.items[i], "name")));
}

/* Metrics and webhooks stand wherever a Canary is written or edited. */
static void collect(struct story_reader *s, const struct node *n)
{
    if (n->kind == NODE_LIST) {
        for (size_t i = 0; i < n->u.list.count; i++)
            collect(s, n->u.list.items[i]);
        return;
    }
    if (n->kind != NODE_MAP)
        return;
    if (node_is(node_get(n, "kind"), "Canary"))
        add_name(&s->canaries, node_str(node_at(n, "metadata", "name", NULL)));
    add_names_of(&s->hooks, node_get(n, "webhooks"));
    add_names_of(&s->metrics, node_get(n, "metrics"));
    for (size_t i = 0; i < n->u.map.count; i++)
        collect(s, n->u.map.members[i].value);
}

bool story_name(struct story_reader *s, const struct node *n, const struct names *list,
                const char *what, const char **ret_name)
{
    uint32_t index;

    if (list->count == 0) {
        field_error(&s->r, n, NULL, "no %s is written in this file", what);
        return false;
    }
    if (!field_choice(&s->r, n, list->items, what, &index))
        return false;
    *ret_name = list->items[index];
    return true;
}

/* A key of a map as a value, for the functions that read values. */
static bool key_name(struct story_reader *s, const struct member *m, const struct names *list,
                     const char *what, const char **ret_name)
{
    struct node key = node_of_key(m);

    return story_name(s, &key, list, what, ret_name);
}

/* ---- how webhooks answer ---- */

static bool read_answer(struct story_reader *s, const struct node *n, struct story_answer *a)
{
    static const char *const names[] = {"status", "body", "takes", NULL};
    int64_t status = 200;

    a->status = 200;
    a->body = "ok";
    if (node_is(n, "open"))
        return true;
    a->is_denied = node_is(n, "denied");
    if (node_is(n, "closed") || a->is_denied) {
        a->status = 403;
        a->body = "closed";
        return true;
    }
    if (n->kind == NODE_MAP) {
        if (!field_map(&s->r, n, names))
            return false;
        field_int(&s->r, node_get(n, "status"), 100, 599, &status);
        field_text(&s->r, node_get(n, "body"), &a->body);
        field_duration(&s->r, node_get(n, "takes"), &a->takes_ms);
    } else if (n->kind != NODE_INT) {
        field_error(&s->r, n, "write open, closed, denied, a status, or {status: 500, body: TEXT}",
                    "unknown answer \"%s\"", n->text ? n->text : node_kind_name(n->kind));
        return false;
    } else if (!field_int(&s->r, n, 100, 599, &status)) {
        return false;
    }
    a->status = (int)status;
    return true;
}

void story_read_answers(struct story_reader *s, const struct node *n, struct story_event *e)
{
    struct story_answer *list;

    if (!field_is_map(&s->r, n))
        return;
    list = arena_alloc(s->r.arena, (n->u.map.count + 1) * sizeof(*list));
    for (size_t i = 0; list && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];

        field_enter(&s->r, m->key);
        e->count += key_name(s, m, &s->hooks, "webhook", &list[e->count].name) &&
                    read_answer(s, m->value, &list[e->count]);
        field_leave(&s->r);
    }
    e->answers = list;
}

/* ---- what metrics say ---- */

static bool read_reading(struct story_reader *s, const struct node *n, struct story_reading *v)
{
    static const char *const names[] = {"value", "requests", "error", NULL};

    v->requests = -1;
    if (node_is(n, "none") || node_is(n, "NaN")) {
        v->kind = READING_NONE;
        v->is_nan = node_is(n, "NaN");
        return true;
    }
    if (n->kind != NODE_MAP)
        return field_number(&s->r, n, &v->value);
    if (!field_map(&s->r, n, names))
        return false;
    if (field_text(&s->r, node_get(n, "error"), &v->fault)) {
        v->kind = READING_FAULT;
        return true;
    }
    field_int(&s->r, node_get(n, "requests"), 0, INT32_MAX, &v->requests);
    if (node_get(n, "value") == NULL)
        field_error(&s->r, n, "write {value: 99.5, requests: 30} or {error: TEXT}",
                    "value is missing");
    return field_number(&s->r, node_get(n, "value"), &v->value);
}

static size_t read_versions(struct story_reader *s, const struct node *n, const char *metric,
                            struct story_reading *list)
{
    size_t count = 0;

    for (size_t i = 0; field_is_map(&s->r, n) && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];

        field_enter(&s->r, m->key);
        list[count].metric = metric;
        list[count].version = strcmp(m->key, "default") == 0 ? NULL : m->key;
        count += read_reading(s, m->value, &list[count]);
        field_leave(&s->r);
    }
    return count;
}

void story_read_readings(struct story_reader *s, const struct node *n, struct story_event *e)
{
    struct story_reading *list;
    size_t room = 0;

    if (!field_is_map(&s->r, n))
        return;
    for (size_t i = 0; i < n->u.map.count; i++) {
        const struct node *versions = node_get(n->u.map.members[i].value, "versions");

        room += versions && versions->kind == NODE_MAP ? versions->u.map.count : 1;
    }
    list = arena_alloc(s->r.arena, (room + 1) * sizeof(*list));
    for (size_t i = 0; list && i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];
        const struct node *versions = node_get(m->value, "versions");
        const char *metric;

        field_enter(&s->r, m->key);
        if (!key_name(s, m, &s->metrics, "metric", &metric)) {
            field_leave(&s->r);
            continue;
        }
        if (versions) {
            e->count += read_versions(s, versions, metric, &list[e->count]);
        } else {
            list[e->count].metric = metric;
            e->count += read_reading(s, m->value, &list[e->count]);
        }
        field_leave(&s->r);
    }
    e->readings = list;
}

/* ---- the file ---- */

void story_read_options(struct story_reader *s, const struct node *n, struct story_options *o)
{
    static const char *const names[] = {"mesh-provider", "enable-config-tracking", "profile",
                                        "max-rollouts", NULL};
    static const char *const profiles[] = {"default", "flagger-1.44", NULL};
    uint32_t profile;
    bool yes;

    if (!field_map(&s->r, n, names))
        return;
    field_text(&s->r, node_get(n, "mesh-provider"), &o->mesh_provider);
    if (field_bool(&s->r, node_get(n, "enable-config-tracking"), &yes))
        o->config_tracking = yes;
    if (field_choice(&s->r, node_get(n, "profile"), profiles, "profile", &profile))
        o->flagger = profile == 1;
    field_int(&s->r, node_get(n, "max-rollouts"), 0, 1000, &o->max_rollouts);
}

static void read_world(struct story_reader *s, const struct node *n)
{
    static const char *const names[] = {"replicas", "startup", "load",        "traffic",
                                        "direct",   "broken",  "staleStatus", NULL};

    if (n == NULL)
        return;
    field_enter(&s->r, "world");
    if (field_map(&s->r, n, names)) {
        field_enter(&s->r, "replicas");
        field_int(&s->r, node_get(n, "replicas"), 1, 50, &s->story->replicas);
        field_leave(&s->r);
        field_enter(&s->r, "load");
        field_int(&s->r, node_get(n, "load"), 1, 50, &s->story->load);
        field_leave(&s->r);
        field_enter(&s->r, "traffic");
        field_int(&s->r, node_get(n, "traffic"), 1, STORY_TRAFFIC_MAX, &s->story->traffic);
        field_leave(&s->r);
        field_enter(&s->r, "direct");
        field_int(&s->r, node_get(n, "direct"), 1, STORY_TRAFFIC_MAX, &s->story->direct);
        field_leave(&s->r);
        field_enter(&s->r, "broken");
        field_text(&s->r, node_get(n, "broken"), &s->story->broken);
        field_leave(&s->r);
        field_enter(&s->r, "startup");
        field_duration(&s->r, node_get(n, "startup"), &s->story->startup_ms);
        field_leave(&s->r);
        field_enter(&s->r, "staleStatus");
        field_duration(&s->r, node_get(n, "staleStatus"), &s->story->stale_status_ms);
        field_leave(&s->r);
    }
    field_leave(&s->r);
}

/* `all`, or a list of names. */
static void read_rules(struct story_reader *s, const struct node *n)
{
    const char *names[RULE_COUNT + 1] = {NULL};
    uint32_t index;

    for (int i = 0; i < RULE_COUNT; i++)
        names[i] = story_rule_name((enum story_rule)i);
    s->story->rules = s->story->options.flagger ? 0 : RULES_ALL;
    if (n == NULL)
        return;
    field_enter(&s->r, "rules");
    s->story->rules = node_is(n, "all") ? RULES_ALL : 0;
    if (!node_is(n, "all") && field_is_list(&s->r, n)) {
        for (size_t i = 0; i < n->u.list.count; i++) {
            if (node_is(n->u.list.items[i], "all"))
                s->story->rules |= RULES_ALL;
            else if (field_choice(&s->r, n->u.list.items[i], names, "rule", &index))
                s->story->rules |= RULE_BIT(index);
        }
    }
    field_leave(&s->r);
}

/* Objects of the API, in the documents behind the first. */
static void read_objects(struct story_reader *s, const struct documents *docs)
{
    struct story *story = s->story;

    story->objects = arena_alloc(s->r.arena, docs->count * sizeof(*story->objects));
    for (size_t i = 1; story->objects && i < docs->count; i++) {
        const struct node *n = docs->items[i].root;

        if (!story_is_object(s, n))
            continue;
        story->objects[story->object_count++] = n;
        story->own_canary = story->own_canary && (!node_is(node_get(n, "kind"), "Canary") ||
                                                  node_is(node_at(n, "metadata", "name", NULL),
                                                          STORY_NAME));
    }
}

/* What is written for a time after the end would never be tried. */
static void read_until(struct story_reader *s, const struct node *n)
{
    struct story *story = s->story;
    ms_t last = story->event_count ? story->events[story->event_count - 1].at_ms : 0;

    for (size_t i = 0; i < story->expectation_count; i++) {
        ms_t at = story->expectations[i].at_ms;

        last = at != MS_NEVER && at > last ? at : last;
    }
    story->until_ms = last + REST_MS;
    field_enter(&s->r, "until");
    if (field_duration(&s->r, n, &story->until_ms) && story->until_ms < last)
        field_error(&s->r, n, NULL, "the life ends before what is written for %lld s",
                    (long long)(last / 1000));
    if (story->until_ms > LIFE_MS_MAX)
        field_error(&s->r, n, NULL, "a life lasts a week at most");
    field_leave(&s->r);
}

static void read_root(struct story_reader *s, const struct node *root, const struct documents *docs)
{
    static const char *const names[] = {"life",    "title", "seed",     "canary", "world", "operator",
                                        "metrics", "hooks", "timeline", "until",  "expect", "rules",
                                        NULL};
    static const char *const versions[] = {"v1", NULL};
    struct story *story = s->story;
    uint32_t version;

    if (!field_map(&s->r, root, names))
        return;
    if (node_get(root, "life") == NULL)
        field_error(&s->r, root, "begin with `life: v1`", "life is missing");
    field_enter(&s->r, "life");
    field_choice(&s->r, node_get(root, "life"), versions, "version", &version);
    field_leave(&s->r);
    field_enter(&s->r, "title");
    field_text(&s->r, node_get(root, "title"), &story->title);
    field_leave(&s->r);
    field_enter(&s->r, "seed");
    field_int(&s->r, node_get(root, "seed"), 0, INT64_MAX, &story->seed);
    field_leave(&s->r);
    read_world(s, node_get(root, "world"));
    field_enter(&s->r, "operator");
    if (node_get(root, "operator"))
        story_read_options(s, node_get(root, "operator"), &story->options);
    field_leave(&s->r);
    read_rules(s, node_get(root, "rules"));
    story->own_canary = true;
    read_objects(s, docs);
    story->canary = node_get(root, "canary");
    field_enter(&s->r, "canary");
    if (story->canary)
        field_is_map(&s->r, story->canary);
    field_leave(&s->r);
    story->own_canary = story->own_canary || story->canary != NULL;
    if (story->own_canary)
        add_name(&s->canaries, STORY_NAME);
    story_read_timeline(s, root);
    story_read_expect(s, node_get(root, "expect"));
    read_until(s, node_get(root, "until"));
}

int story_read(struct arena *arena, struct diags *diags, const char *file, const char *source,
               size_t len, struct story *ret_story)
{
    struct story story = {.file = file,
                          .title = file,
                          .seed = 1,
                          .replicas = 2,
                          .operators = 1,
                          .ticks_max = 16,
                          .startup_ms = 1000,
                          .options = {.mesh_provider = "istio", .config_tracking = true}};
    struct story_reader s = {.r = {.arena = arena, .diags = diags, .file = file}, .story = &story};
    struct documents docs = {0};
    int code = node_parse_all(arena, diags, file, source, len, NULL, &docs);

    if (code != 0)
        return code;
    s.metrics.items[s.metrics.count++] = "request-success-rate";
    for (size_t i = 0; i < docs.count; i++)
        collect(&s, docs.items[i].root);
    read_root(&s, docs.items[0].root, &docs);
    if (arena_failed(arena))
        return -ENOMEM;
    if (diags->errors > 0)
        return -EINVAL;
    story.traits = story_traits(&story);
    *ret_story = story;
    return 0;
}
