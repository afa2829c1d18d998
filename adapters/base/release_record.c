#include "adapters/base/release_record.h"

#include <string.h>

#include "adapters/base/empty_metric.h"
#include "adapters/base/json_build.h"

static const cJSON *current_condition(const cJSON *status)
{
    const cJSON *c = condition_find(status, RELEASE_TYPE);

    return c && strcmp(json_text(c, "lastUpdateTime"), json_text(status, "lastTransitionTime")) == 0
               ? c
               : NULL;
}

enum release_stage release_record_stage(const cJSON *status)
{
    const char *reason = json_str(current_condition(status), "reason");

    for (enum release_stage stage = 0; reason && stage < RELEASE_STAGE_COUNT; stage++) {
        if (strcmp(reason, release_stage_name(stage)) == 0)
            return stage;
    }
    return RELEASE_UNKNOWN;
}

cJSON *release_record_parse(const cJSON *status)
{
    const char *line = strrchr(json_text(current_condition(status), "message"), '\n');
    cJSON *record = line ? json_parse(line + 1, strlen(line + 1), NULL) : NULL;

    if (cJSON_IsObject(record))
        return record;
    json_free(record);
    return NULL;
}

cJSON *release_record_state(const cJSON *status)
{
    const char *message = json_text(current_condition(status), "message");
    const char *end = strrchr(message, '\n'), *start = end;
    cJSON *state;

    if (end == NULL)
        return NULL;
    while (start > message && start[-1] != '\n')
        start--;
    state = start > message ? json_parse(start, (size_t)(end - start), NULL) : NULL;
    if (json_int(state, "v", 0) == 1)
        return state;
    json_free(state);
    return NULL;
}

/*
 * Read from the record's "lastStep" whether the release has taken its last step. Ignore a record
 * without a line for the operator's state: Coalmine 0.5 writes such records, and does not update
 * "lastStep" when it takes a step.
 */
enum release_steps release_record_steps(const cJSON *status)
{
    const char *message = json_text(current_condition(status), "message");
    bool has_state = strchr(message, '\n') != strrchr(message, '\n');
    cJSON *record = has_state ? release_record_parse(status) : NULL;
    const cJSON *taken = json_get(record, "lastStep");
    enum release_steps steps = STEPS_UNKNOWN;

    if (cJSON_IsBool(taken))
        steps = cJSON_IsTrue(taken) ? STEPS_TAKEN : STEPS_LEFT;
    json_free(record);
    return steps;
}

void release_record_add_change(struct strbuf *out, const cJSON *record)
{
    const cJSON *before = json_get(record, "before"), *item;
    size_t start = out->len;

    for (item = build_members(json_get(record, "after")); item; item = item->next) {
        const char *old = json_text(before, item->string);

        if (cJSON_IsString(item) && strcmp(old, item->valuestring) != 0)
            strbuf_addf(out, "%s%s%s%s", out->len > start ? ", " : "", old, *old ? " → " : "",
                        item->valuestring);
    }
    cJSON_ArrayForEach(item, json_get(record, "configs"))
    {
        if (cJSON_IsString(item))
            strbuf_addf(out, "%s%s changed", out->len > start ? ", " : "", item->valuestring);
    }
    if (out->len == start)
        strbuf_adds(out, json_get(record, "after") ? "the pod template changed" : "a new revision");
}

const char *release_record_change(struct arena *arena, const cJSON *record)
{
    struct strbuf text = STRBUF_INIT;
    const char *copy;

    if (!json_get(record, "began"))
        return NULL;
    release_record_add_change(&text, record);
    copy = arena_strdup(arena, strbuf_str(&text));
    strbuf_release(&text);
    return copy;
}

bool release_record_advances(const cJSON *record)
{
    return json_bool(json_get(record, "waits"), "advances", false);
}

bool release_record_add_wait(struct strbuf *out, const cJSON *record)
{
    enum release_wait wait = (enum release_wait)release_record_waiting(record).what;
    const char *name = json_text(json_get(record, "waits"), "name");
    const char *metric = json_str(record, "noSeries");

    if (wait == FOR_NOTHING)
        return false;
    if (wait == FOR_REQUESTS && metric != NULL) {
        strbuf_addf(out, "waits for metric %s, which has no series: " EMPTY_METRIC_ADVICE, metric);
        return true;
    }
    strbuf_addf(out, "waits for %s", release_wait_text(wait));
    if (*name)
        strbuf_addf(out, " (%s)", name);
    if (*release_wait_advice(wait) && !release_record_advances(record))
        strbuf_addf(out, ": %s", release_wait_advice(wait));
    return true;
}
