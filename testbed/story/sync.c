/* A deploy tool that heals: it applies its object again whenever the cluster differs from it. */
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/resource.h"
#include "testbed/story/stage.h"

#define LOOK_MS 250
#define COOLS_MS 330000 /* after so long without a difference, the pauses begin again */

struct tool {
    struct stage *stage;
    const struct story_event *event;
    const struct resource *kind;
    const char *name;
    cJSON *object;
};

static bool sync_is_active(const struct tool *t)
{
    return !t->stage->over && !t->stage->healed && stage_now(t->stage) < t->event->sync.until_ms;
}

static const cJSON *live_object(const struct tool *t)
{
    return story_get(t->stage->k, t->kind->group, t->kind->plural, t->name);
}

/* Like real tools, it does not mind the members that others have added. */
static bool differs(const struct tool *t)
{
    const cJSON *live = json_get(live_object(t), "spec");
    cJSON *synced = json_merge_patch(json_copy(live), json_get(t->object, "spec"));
    bool different = live != NULL && !json_equal(live, synced);

    json_free(synced);
    return different;
}

/* The first apply makes the server track managers. Later ones merge maps, as Argo CD's do. */
static void apply(const struct tool *t, bool on_server)
{
    struct strbuf path = STRBUF_INIT;

    actions_path(t->stage, t->kind, t->name, &path);
    strbuf_addf(&path, "?fieldManager=%s%s", t->event->sync.manager,
                on_server ? "&force=true" : "");
    t->stage->line = t->event->line;
    stage_ask(t->stage, "PATCH", strbuf_str(&path),
              on_server ? "application/apply-patch+yaml" : "application/merge-patch+json",
              t->object);
    strbuf_release(&path);
}

static void heal(void *arg)
{
    struct tool *t = arg;
    const struct story_sync *sync = &t->event->sync;
    ms_t due_ms = MS_NEVER, synced_ms = 0;
    size_t attempt = 0;

    while (task_sleep(t->stage->tasks, LOOK_MS) == 0 && sync_is_active(t)) {
        ms_t now = stage_now(t->stage);

        if (due_ms == MS_NEVER && differs(t)) {
            if (now - synced_ms > COOLS_MS + sync->pauses_ms[attempt])
                attempt = 0;
            due_ms = now + sync->pauses_ms[attempt];
            attempt += attempt + 1 < sync->pause_count;
        }
        if (now < due_ms)
            continue;
        if (differs(t))
            apply(t, false);
        due_ms = MS_NEVER;
        synced_ms = now;
    }
    json_free(t->object);
    free(t);
}

void sync_begin(struct stage *s, const struct story_event *e)
{
    struct tool *t = malloc(sizeof(*t));
    cJSON *object = t ? node_to_json(e->object) : NULL;

    if (object != NULL) {
        *t = (struct tool){
            s, e, resource_find(json_text(object, "apiVersion"), json_text(object, "kind")),
            json_text(json_get(object, "metadata"), "name"), object};
        apply(t, true);
        if (task_spawn(s->tasks, heal, t) != 0)
            return;
    }
    json_free(object);
    free(t);
}
