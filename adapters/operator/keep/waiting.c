/*
 * Names the release that waits at a gate, so that a person can approve exactly that one. The status
 * names a release only once it has started.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

bool release_of_target(struct op_tick *t, char out[RELEASE_NAME_SIZE])
{
    struct sync_facts f = {0};
    bool known = sync_facts_read(t, &f) == 0;

    release_name(known ? f.applied : "", f.configs, out);
    json_free(f.configs);
    strbuf_clear(&t->reads.failed);
    return known;
}

void checksum_of_target(struct op_tick *t, char out[16])
{
    struct sync_facts f = {0};
    cJSON *status, *canary;

    (void)sync_facts_read(t, &f);
    status = build_object("lastAppliedSpec", build_str(f.applied), NULL);
    if (t->spec->tracks_configs)
        build_set(status, "trackedConfigs", f.configs ? build_copy(f.configs) : build_object(NULL));
    canary = build_object("status", status, NULL);
    checksum_read(canary, out);
    json_free(canary);
    json_free(f.configs);
    strbuf_clear(&t->reads.failed);
    strbuf_clear(&t->text);
}

static int64_t wall_ms(const struct op_tick *t)
{
    return t->op->o.clock->wall_ms(t->op->o.clock->self);
}

cJSON *waiting_json(struct op_tick *t, const cJSON *before)
{
    const char *phase = json_text(json_get(newest(t), "status"), "phase");
    char now[RELEASE_NAME_SIZE];

    if (strcmp(phase, "Waiting") != 0 || !deviates(&t->op->o, KEEP_WORD))
        return NULL;
    if (!release_of_target(t, now) || strcmp(now, json_text(before, "release")) == 0)
        return build_copy(before);
    if (before == NULL)
        return build_object("release", build_str(now), NULL);
    strbuf_clear(&t->text);
    strbuf_addf(&t->text, "%s.%s has changed: revision %s waits in place of %s",
                t->spec->target_name, t->job->ns, now, json_text(before, "release"));
    tell_event(t, LEVEL_NORMAL, phase, strbuf_str(&t->text));
    return build_object("release", build_str(now), "since", build_int(wall_ms(t)), NULL);
}

bool waiting_is_unseen(struct op_tick *t)
{
    cJSON *state = state_now(t);
    int64_t since_ms = json_int(json_get(state, "waits"), "since", 0), now_ms = wall_ms(t);

    json_free(state);
    return since_ms > 0 && since_ms <= now_ms && now_ms - since_ms < UNSEEN_MS;
}
