/* Keep a period's deploys in the history file: the list in the survey, and a history for each. */
#include <errno.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "tools/audit/history/past_parts.h"

/*
 * Return the label of a deploy's history. Its name is not the Canary's, whose newest history other
 * commands load. The next fetch has the same numbers, and so replaces these histories.
 */
static struct history_label label_of(struct arena *arena, struct history_label service,
                                     const char *own_key, size_t number)
{
    service.canary = or_abort(arena_printf(arena, "%s deploy %zu", service.canary, number));
    return past_label_of_version(arena, service, own_key, "deployed");
}

static cJSON *build_deploy(const struct listed_deploy *d)
{
    return build_object("replicaSet", build_str(d->pods.replica_set), "from",
                        kube_time_json(d->pods.from_ms), "until", kube_time_json(d->pods.until_ms),
                        "isReverted", build_bool(d->is_reverted), "hasHistory",
                        build_bool(d->history != NULL), "isFetched", build_bool(d->is_fetched),
                        NULL);
}

int past_put_deploys(struct sqlite3 *db, struct arena *arena, const struct history_label *service,
                     const char *own_key, const struct deploy_list *list, cJSON *survey)
{
    cJSON *items = list->state == DEPLOYS_LISTED ? build_list(NULL) : NULL;
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < list->count; i++) {
        const struct listed_deploy *d = &list->items[i];
        const struct history_label label = label_of(arena, *service, own_key, list->count - i);

        build_append(items, build_deploy(d));
        if (d->history)
            rc = history_put(db, &label, d->history);
        if (d->history && rc == 0)
            rc = history_counting_put(db, arena, &label, &d->counted);
    }
    build_set(survey, "deploys",
              build_object("list", items, "refusal", build_str(list->refusal), "hasPrimary",
                           build_bool(list->has_primary), "seesIdle", build_bool(list->sees_idle),
                           NULL));
    return rc;
}

static void release(void *history)
{
    history_release(history);
}

/* Load the history of a deploy. Returns false if it is missing or damaged. */
static bool load_history(struct past *p, struct arena *arena, struct history_label label,
                         struct listed_deploy *d)
{
    struct history *h = or_abort(arena_alloc(arena, sizeof *h));
    bool is_loaded;

    pthread_mutex_lock(&p->lock);
    is_loaded = history_get(p->db, arena, &label, true, h) == 0;
    if (is_loaded)
        d->counted = history_counting_get(p->db, arena, &label);
    pthread_mutex_unlock(&p->lock);
    d->history = h;
    return is_loaded && arena_adopt(arena, h, release) && h->start_ms == d->pods.from_ms;
}

/* Load the deploys of the stored list `items`. Returns false if any is damaged. */
static bool load_items(struct past *p, struct whatif_setup *s, const struct primary_series *series,
                       const cJSON *items, struct deploy_list *list)
{
    const size_t count = json_count(items);

    list->items = or_abort(arena_alloc(s->arena, (count + 1) * sizeof *list->items));
    for (const cJSON *item = items->child; item; item = item->next) {
        const struct history_label label =
            label_of(s->arena, past_label(s, series), series->own_key, count - list->count);
        struct listed_deploy *d = &list->items[list->count++];

        *d = (struct listed_deploy){
            .pods = {.replica_set = or_abort(arena_strdup(s->arena, json_text(item, "replicaSet"))),
                     .from_ms = json_time(item, "from"),
                     .until_ms = json_time(item, "until")},
            .is_reverted = json_bool(item, "isReverted", false),
            /* 0.20.0 fetched only the newest, and did not store this. */
            .is_fetched = json_bool(item, "isFetched", count - list->count < NEWEST_DEPLOYS)};
        if (d->pods.from_ms <= 0 || d->pods.until_ms <= d->pods.from_ms ||
            (json_bool(item, "hasHistory", false) && !load_history(p, s->arena, label, d)))
            return false;
    }
    return true;
}

struct deploy_list past_load_deploys(struct past *p, struct whatif_setup *s,
                                     const struct primary_series *series)
{
    cJSON *survey = past_survey(p, s, series);
    const cJSON *stored = json_get(survey, "deploys"), *items = json_get(stored, "list");
    struct deploy_list list = {.state = DEPLOYS_NOT_FETCHED,
                               .has_primary = json_bool(stored, "hasPrimary", false),
                               .sees_idle = json_bool(stored, "seesIdle", false)};

    if (json_str(stored, "refusal")) {
        list.state = DEPLOYS_REFUSED;
        list.refusal = or_abort(arena_strdup(s->arena, json_str(stored, "refusal")));
    } else if (stored && !items) {
        list.state = DEPLOYS_NO_PODS;
    } else if (cJSON_IsArray(items) && load_items(p, s, series, items, &list)) {
        list.state = DEPLOYS_LISTED;
    } else {
        list.count = 0;
    }
    json_free(survey);
    return list;
}
