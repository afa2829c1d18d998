/* The end of a life that heals: it goes on until its Canary rests. */
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define LOOK_MS 2000    /* between looks at the cluster */
#define REST_MS 45000   /* nothing changed for so long: the rollout has ended */
#define WAIT_MS 3600000 /* at most, after the faults stopped */
#define SETTLE_MS 60000 /* after the last late request */

/* What stays the same while the rollout rests. */
static void look(const struct stage *s, const struct watched *w, char *out, size_t size)
{
    const cJSON *status = json_get(stage_canary(s, w->name), "status");

    snprintf(out, size, "%d %s %lld %lld %lld %s %d %llx %llx", w->seen.there, w->seen.phase,
             (long long)json_int(status, "canaryWeight", 0),
             (long long)json_int(status, "failedChecks", 0),
             (long long)json_int(status, "iterations", 0), json_text(status, "lastTransitionTime"),
             canary_weight_seen(s, w), (unsigned long long)side_revision(s, w, SIDE_CANARY),
             (unsigned long long)side_revision(s, w, SIDE_PRIMARY));
}

/* The operator raises the minimum of the primary's autoscaler for longer than REST_MS. */
static bool has_ended(const struct stage *s, const struct watched *w)
{
    return (!w->seen.there || is_rest(w->seen.phase)) &&
           !json_at(stage_scaler(s, w->name, SIDE_PRIMARY), "metadata", "annotations",
                    "coalmine.dev/raised-from", NULL);
}

static void wait_for_rest(struct stage *s, const struct watched *w)
{
    char last[240] = "", seen[240] = "";
    ms_t since_ms = stage_now(s), until_ms = since_ms + WAIT_MS;
    uint64_t version = 0; /* of the cluster when it was looked at last */

    while (stage_now(s) < until_ms && s->result->wrong_count == 0) {
        if (version != simkube_version(s->k)) {
            version = simkube_version(s->k);
            look(s, w, seen, sizeof(seen));
        }
        if (strcmp(last, seen) != 0) {
            memcpy(last, seen, sizeof(last));
            since_ms = stage_now(s);
        }
        if (stage_now(s) - since_ms >= REST_MS && has_ended(s, w))
            break;
        task_sleep(s->tasks, LOOK_MS);
    }
}

/* How often one looked at pods, and when, is chance. So is how much of a rollout was seen by the
 * process that rolls it back, and explains it. */
static bool add_event(void *ctx, const cJSON *event)
{
    static const char combined[] = "(combined from similar events): ";
    const char *message = json_text(event, "message");

    if (strncmp(message, combined, sizeof(combined) - 1) == 0)
        message += sizeof(combined) - 1;
    if (!strstr(message, "not ready") && !strstr(message, " was rolled back"))
        stage_told(ctx, "event ", message);
    return true;
}

void rest_await(struct stage *s)
{
    if (s->result->wrong_count > 0)
        return;
    task_sleep(s->tasks, s->story->faults.api.late_ms_max + SETTLE_MS);
    watch_settle(s);
    for (size_t i = 0; i < s->watched_count; i++)
        wait_for_rest(s, &s->watched[i]);
    simkube_each(s->k, "", "events", NULL, add_event, s);
}
