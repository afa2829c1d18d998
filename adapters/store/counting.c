#include "adapters/store/counting.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

static const char *key_of(struct arena *arena, const struct history_label *label)
{
    return or_abort(arena_printf(arena, "first errors\n%s", label->queries));
}

int history_counting_put(struct sqlite3 *db, struct arena *arena, const struct history_label *label,
                         const struct history_counting *counted)
{
    cJSON *note = build_object(NULL);
    char *text;
    int rc;

    if (counted->samples != FIRST_SAMPLES_NOT_ASKED)
        build_set(note, "hasFirstSamples", build_bool(counted->samples == FIRST_SAMPLES_ADDED));
    if (counted->knows_series)
        build_set(note, "seriesPerPod", build_int(counted->series_per_pod));
    if (counted->starts_are_subtracted)
        build_set(note, "startsAreSubtracted", build_bool(true));
    if (counted->refusal)
        build_set(note, "refusal", build_str(counted->refusal));
    text = json_print(note);
    rc = text ? history_note_put(db, label->canary, key_of(arena, label), text) : -ENOMEM;
    free(text);
    json_free(note);
    return rc;
}

struct history_counting history_counting_get(struct sqlite3 *db, struct arena *arena,
                                             const struct history_label *label)
{
    const char *text = history_note_get(db, arena, label->canary, key_of(arena, label));
    cJSON *note = text ? json_parse(text, strlen(text), NULL) : NULL;
    const cJSON *samples = json_get(note, "hasFirstSamples");
    const cJSON *series = json_get(note, "seriesPerPod");
    struct history_counting counted = {.knows_series =
                                           cJSON_IsNumber(series) && series->valueint >= 0};

    counted.is_missing = !note;
    counted.starts_are_subtracted = json_bool(note, "startsAreSubtracted", false);
    if (samples)
        counted.samples = cJSON_IsTrue(samples) ? FIRST_SAMPLES_ADDED : FIRST_SAMPLES_UNAVAILABLE;
    if (counted.knows_series)
        counted.series_per_pod = (uint32_t)series->valueint;
    if (json_str(note, "refusal"))
        counted.refusal = arena_strdup(arena, json_str(note, "refusal"));
    json_free(note);
    return counted;
}
