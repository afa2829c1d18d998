/*
 * A rollback in place does not restore a config, and old pods that start afterwards read the
 * rejected one. A condition names the config and those pods until both are gone:
 *
 *     reason: Changed     the config is not back; lastTransitionTime is the time of the edit
 *     reason: Reverted    it is back since lastUpdateTime, and some of those pods still run
 *     reason: OnTrial     a later version is being judged with it, so there is no advice
 *     reason: Undated     nobody knows whether it has changed with the push, so there is no advice
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/time.h"
#include "adapters/operator/ask/in_place.h"
#include "adapters/workload/pod_status.h"

#define NAMED_MAX 20

struct search {
    const cJSON *set;
    int64_t from_ms, until_ms; /* a pod counts if it has last started in between */
    struct strbuf names;
    int count;
};

/*
 * Return when the pod or one of its containers last started. A container that restarts reads the
 * config again.
 */
static int64_t last_start_ms(const cJSON *pod)
{
    int64_t start_ms = json_time(json_get(pod, "metadata"), "creationTimestamp");
    const cJSON *container;

    cJSON_ArrayForEach(container, json_at(pod, "status", "containerStatuses", NULL))
    {
        const int64_t at_ms = json_time(json_at(container, "state", "running", NULL), "startedAt");

        start_ms = at_ms > start_ms ? at_ms : start_ms;
    }
    return start_ms;
}

static void search_in(struct search *q, const cJSON *pods)
{
    for (const cJSON *pod = pods ? pods->child : NULL; pod; pod = pod->next) {
        const int64_t start_ms = last_start_ms(pod);

        if (pod_belongs_to(pod, q->set) && !pod_ends(pod) && start_ms >= q->from_ms &&
            start_ms <= q->until_ms && q->count++ < NAMED_MAX)
            strbuf_addf(&q->names, " %s", object_name(pod));
    }
}

/*
 * Add the pods that match the search to `q`. Returns false if listing them must be retried. A list
 * that the tick has made already is reused, because it has both sides.
 */
static bool find_pods(struct op_tick *t, struct search *q)
{
    const struct pod_list *list = &t->ask->pod_list;

    if (list->canary == NULL)
        list = pod_list_get(t, q->set);
    search_in(q, list->canary);
    search_in(q, list->primary);
    return list->code == 0 || list->code == -EACCES;
}

/* ---- when the configs have changed ---- */

/*
 * Return the latest start of a ready pod of the stable version, or 0 if no config has changed or
 * the pods cannot be listed.
 */
static int64_t last_good_start_ms(struct op_tick *t, const struct replica_sets *s)
{
    struct strbuf changed = STRBUF_INIT;
    const cJSON *pods = NULL;
    int64_t start_ms = 0;
    struct requests r;

    requests_init(t, &r);
    if (stable_changed_config(&r.workload, &changed) == 0 && changed.len > 0)
        pods = pod_list_get(t, s->newest)->primary;
    for (const cJSON *pod = pods ? pods->child : NULL; pod; pod = pod->next) {
        if (pod_is_ready(pod) && last_start_ms(pod) > start_ms)
            start_ms = last_start_ms(pod);
    }
    strbuf_release(&changed);
    return start_ms;
}

bool in_place_note_edits(struct op_tick *t)
{
    const struct status *status = &t->job->rollout->stored;
    const struct replica_sets *s = in_place_look(t);
    const struct clock *clock = t->op->o.clock;
    bool *watches = &in_place_job(t)->watches_configs;
    struct config_moment m = {.now_ms = clock->wall_ms(clock->self),
                              .was_watching = *watches,
                              .blamed = problem_message(t, REJECTED_CONFIG_TYPE)};
    struct answer answer = {0};
    struct requests r;
    struct change c;

    if (s == NULL || s->stable == NULL || read_has_failed(t))
        return false;
    m.awaits_verdict = sets_await_verdict(s, status);
    if (m.awaits_verdict && s->newest && s->canary == NULL)
        m.started_ms = last_good_start_ms(t, s);
    change_begin(t, &c);
    do {
        requests_init(t, &r);
        (void)stable_note_edits(&r.workload, s, &m, &c.plan);
        if (c.plan.count > 0 && !in_place_can_write(t)) {
            plan_release(&c.plan);
            return in_place_note_edits(t);
        }
    } while (change_write(t, &c, &answer));
    *watches = answer.outcome == OUTCOME_OK && !read_has_failed(t);
    strbuf_clear(&t->text);
    strbuf_clear(&t->reads.failed);
    return *watches;
}

/* ---- the condition ---- */

/*
 * Append advice to `text`: revert the config, and restart the pods in `q`. On entry, `text` names
 * the config if it is not reverted yet. It stays empty if nothing is left to do.
 */
static void add_advice(const struct op_tick *t, const struct search *q, const char *config,
                       struct strbuf *text)
{
    if (text->len > 0)
        strbuf_addf(text,
                    ", and the rollback has not restored it. Revert it now, because each pod of %s "
                    "that starts reads it",
                    object_name(q->set));
    else if (q->count > 0)
        strbuf_addf(text, "%s is reverted", config);
    if (q->count > 0)
        strbuf_addf(text,
                    ". %s the old pods that started with the rejected config: "
                    "kubectl -n %s delete pod%s",
                    q->until_ms == INT64_MAX ? "Then restart" : "Restart", t->job->ns,
                    strbuf_str(&q->names));
    if (q->count > NAMED_MAX)
        strbuf_addf(text, " (%d more are named after these)", q->count - NAMED_MAX);
}

/* Return a config's kind and name: the first two words of a RejectedConfig condition's message. */
static const char *config_in(struct arena *arena, const char *message)
{
    const size_t kind = strcspn(message, " "), space = message[kind] != '\0';
    const size_t len = kind + space + strcspn(message + kind + space, " ");
    const char *config = arena_printf(arena, "%.*s", (int)len, message);

    return config ? config : "The config";
}

static bool store(struct op_tick *t, const struct problem *p, const cJSON *old)
{
    const bool is_news = *p->message && strcmp(json_text(old, "reason"), p->reason) != 0;

    if (strcmp(json_text(old, "message"), p->message) == 0)
        return true;
    if (problem_store(t, p) != 0)
        return false;
    if (is_news) {
        tell_event_for(t, REJECTED_CONFIG_TYPE, LEVEL_WARNING, "", p->message);
        tell_warning(t, p->message);
    }
    return true;
}

static bool follow_config(struct op_tick *t, const cJSON *stable, const cJSON *old, int64_t edit_ms,
                          struct strbuf *text)
{
    const struct clock *clock = t->op->o.clock;
    const bool is_back = text->len == 0;
    const bool was_back = strcmp(json_text(old, "reason"), "Reverted") == 0;
    struct problem p = {REJECTED_CONFIG_TYPE, "True", is_back ? "Reverted" : "Changed", "", 0, 0};
    struct search q = {.set = stable, .until_ms = INT64_MAX};
    bool is_done;

    q.from_ms = old ? json_time(old, "lastTransitionTime") : edit_ms;
    p.since_ms = q.from_ms;
    if (is_back)
        q.until_ms = was_back ? json_time(old, "lastUpdateTime") : clock->wall_ms(clock->self);
    p.until_ms = is_back ? q.until_ms : 0;
    is_done = find_pods(t, &q);
    add_advice(t, &q, config_in(t->arena, json_text(old, "message")), text);
    p.message = strbuf_str(text);
    is_done = is_done && store(t, &p, old);
    strbuf_release(&q.names);
    return is_done;
}

static bool tell_undated(struct op_tick *t, const struct replica_sets *s, const cJSON *old,
                         struct strbuf *text)
{
    if (text->len == 0 || !sets_hold_a_push(s))
        return problem_condition_set(t, REJECTED_CONFIG_TYPE, "", "") == 0;
    strbuf_addf(
        text,
        " since %s became the stable version, and a rollback restores no config. The "
        "operator did not see when, so it cannot tell whether that was part of the rejected "
        "deploy",
        object_name(s->stable));
    return store(
        t, &(struct problem){REJECTED_CONFIG_TYPE, "True", "Undated", strbuf_str(text), 0, 0}, old);
}

/*
 * Set the reason of the Canary's condition RejectedConfig to OnTrial while a later version is
 * analysed, which may need the changed config. The condition stays, because it stores when the
 * config changed. Returns false if the write fails.
 */
static bool note_trial(struct op_tick *t, const struct replica_sets *s, const cJSON *old,
                       struct strbuf *text)
{
    strbuf_addf(text, ", and is on trial with the new version. Pods of %s that start read it too",
                object_name(s->stable));
    return strcmp(json_text(old, "message"), strbuf_str(text)) == 0 ||
           problem_store(t, &(struct problem){REJECTED_CONFIG_TYPE, "True", "OnTrial",
                                              strbuf_str(text), 0, 0}) == 0;
}

bool in_place_follow_config(struct op_tick *t)
{
    const cJSON *old = condition_find(json_get(newest(t), "status"), REJECTED_CONFIG_TYPE);
    const struct status *status = &t->job->rollout->stored;
    const struct replica_sets *s =
        old || status->phase == PHASE_FAILED ? in_place_look_to_write(t) : NULL;
    struct strbuf text = STRBUF_INIT;
    struct requests r;
    int64_t edit_ms;
    bool is_done;

    if (s == NULL || s->stable == NULL)
        return true;
    if (old &&
        !strstr(json_text(old, "message"), object_name(s->stable))) /* a version has passed */
        return problem_condition_set(t, REJECTED_CONFIG_TYPE, "", "") == 0;
    if (!old && !sets_hold_rejected(s, status))
        return true;
    requests_init(t, &r);
    if (stable_pushed_config(&r.workload, &text, &edit_ms) != 0 || (text.len == 0 && !old))
        is_done = true;
    else if (text.len > 0 ? edit_ms == 0 : strcmp(json_text(old, "reason"), "Undated") == 0)
        is_done = tell_undated(t, s, old, &text);
    else if (text.len > 0 && sets_await_verdict(s, status))
        is_done = note_trial(t, s, old, &text);
    else
        is_done = follow_config(t, s->stable, old, edit_ms, &text);
    strbuf_release(&text);
    return is_done;
}
