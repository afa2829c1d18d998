/*
 * Stores which checks of a rollout have failed, for the next process. That process sees only later
 * failures, and the status has only their number.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/why.h"
#include "adapters/operator/keep/state.h"
#include "engine/num.h"
#include "engine/text.h"

/*
 * Return the stored failed checks of the applied revision, or NULL. The caller frees them. The form
 * is {"applied": REVISION, "count": N, "from": MS, "before": [...], "since": [...]}. `count` is
 * failedChecks of the status. `from` is the first tick of this rollout that the writing process
 * saw; `before` and `since` list the failures before and after it. Each item is a struct why_failed
 * as text, "HOW COUNT LEAST MOST NAME".
 */
static cJSON *written(struct op_tick *t)
{
    const char *applied = json_text(json_get(newest(t), "status"), "lastAppliedSpec");
    cJSON *state = state_now(t), *failed = build_copy(json_get(state, "failed"));

    json_free(state);
    if (strcmp(json_text(failed, "applied"), applied) == 0)
        return failed;
    json_free(failed);
    return NULL;
}

/* Read the next word as a number. */
static double take_number(const char **at)
{
    size_t len = strcspn(*at, " ");
    double value = 0;

    (void)num_parse(*at, len, &value);
    *at += len + ((*at)[len] == ' ');
    return value;
}

struct list {
    struct why_failed *items;
    size_t count, cap;
};

static void add(struct list *l, const struct why_failed *f)
{
    for (size_t i = 0; i < l->count; i++) {
        struct why_failed *known = &l->items[i];

        if (known->how != f->how || strcmp(known->name, f->name) != 0)
            continue;
        known->count += f->count;
        known->least = f->least < known->least ? f->least : known->least;
        known->most = f->most > known->most ? f->most : known->most;
        return;
    }
    if (l->count < l->cap)
        l->items[l->count++] = *f;
}

static void read_list(struct op_tick *t, const cJSON *texts, struct list *l)
{
    for (const cJSON *v = texts ? texts->child : NULL; v; v = v->next) {
        const char *at = arena_strdup(t->arena, cJSON_IsString(v) ? v->valuestring : "");
        double how = at ? take_number(&at) : -1, count = at ? take_number(&at) : 0;
        struct why_failed f = {.least = at ? take_number(&at) : 0};

        f.most = at ? take_number(&at) : 0;
        f.name = at;
        if (how < (double)FAILED_LOW || how > (double)FAILED_HOOK || !(count >= 1 && count < 1e6))
            continue; /* not written by us */
        f.how = (enum why_failed_how)(int)how;
        f.count = (uint32_t)count;
        add(l, &f);
    }
}

size_t failures_earlier(struct op_tick *t, const struct why_failed **ret_failed)
{
    const struct release *r = t->job->tell->release;
    cJSON *failed = written(t);
    struct list l = {.cap = 64};

    l.items = arena_alloc(t->arena, l.cap * sizeof(*l.items));
    if (l.items && r && r->tick_count > 0 && is_under_way(&r->start.stored)) {
        read_list(t, json_get(failed, "before"), &l);
        if (json_int(failed, "from", 0) != r->ticks[0].at_ms)
            read_list(t, json_get(failed, "since"), &l);
    }
    json_free(failed);
    *ret_failed = l.items;
    return l.count;
}

static cJSON *list_json(const struct why_failed *failed, size_t count)
{
    cJSON *list = build_list(NULL);

    for (size_t i = 0; i < count; i++) {
        char numbers[100];
        struct text text;

        text_init(&text, numbers, sizeof numbers);
        text_add_float(&text, failed[i].least);
        text_adds(&text, " ");
        text_add_float(&text, failed[i].most);
        cJSON_AddItemToArray(list, build_strf("%d %u %s %s", (int)failed[i].how, failed[i].count,
                                              numbers, failed[i].name));
    }
    return list;
}

/* Does the stored list of failed checks have the same count as the status? */
static bool is_current(struct op_tick *t)
{
    cJSON *failed = written(t);
    bool same = json_int(failed, "count", 0) == t->job->rollout->stored.failed_checks;

    json_free(failed);
    return same;
}

cJSON *failures_json(struct op_tick *t)
{
    const struct release *r = t->job->tell->release;
    const struct why_failed *earlier, *own = NULL;
    size_t earlier_count, own_count;
    cJSON *value = NULL;
    struct arena *arena;

    if (r == NULL || !t->tell->explains || r->tick_count == 0 || is_current(t))
        return NULL;
    arena = arena_new(0);
    if (arena == NULL)
        return NULL;
    earlier_count = failures_earlier(t, &earlier);
    own_count = why_failures(r, arena, &own);
    if (earlier_count + own_count > 0)
        value = build_object(
            "applied", build_str(json_text(json_get(newest(t), "status"), "lastAppliedSpec")),
            "count", build_int(t->job->rollout->stored.failed_checks), "from",
            build_int(r->ticks[0].at_ms), "before", list_json(earlier, earlier_count), "since",
            list_json(own, own_count), NULL);
    arena_free(arena);
    return value;
}

cJSON *failures_kept(struct op_tick *t)
{
    return is_under_way(&t->job->rollout->stored) ? written(t) : NULL;
}
