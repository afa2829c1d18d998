#include "tools/ui/demo_status.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/release_value.h"
#include "adapters/manifest/annotations.h"
#include "tools/status/detail.h"
#include "tools/ui/demo.h"
#include "tools/ui/internal.h"
#include "engine/pace.h"

int64_t demo_time_ms(const struct demo_clock *clock, int64_t at_ms)
{
    return (at_ms - clock->epoch_ms) / clock->slower;
}

/* ---- the Canary ---- */

static void add_manual_steps(struct strbuf *steps, const char *written)
{
    while (*written) {
        size_t len = strcspn(written, ",");
        const char *manual = strstr(written, "manual");

        if (manual && manual < written + len)
            strbuf_addf(steps, "%s%.*s", steps->len ? ", " : "", (int)len, written);
        written += len + (written[len] == ',');
    }
}

/*
 * Rewrite the step lengths and the bake time for the shorter interval, so that they keep their
 * number of checks.
 */
static void shorten_lengths(cJSON *annotations, const struct spec *spec, int64_t interval_ms)
{
    struct strbuf steps = STRBUF_INIT;

    if (pace_watch_checks(spec) > 0)
        build_set(annotations, ANNOTATION_PREFIX "watch",
                  build_strf("%lldms", (long long)interval_ms * pace_watch_checks(spec)));
    for (int32_t weight = 1; weight <= WEIGHT_TOTAL; weight++) {
        if (pace_step_checks(spec, weight) > 1)
            strbuf_addf(&steps, "%s%d=%lldms", steps.len ? ", " : "", weight,
                        (long long)interval_ms * pace_step_checks(spec, weight));
    }
    add_manual_steps(&steps, json_text(annotations, ANNOTATION_PREFIX "step-lengths"));
    json_remove(annotations, ANNOTATION_PREFIX "step-lengths");
    build_set(annotations, ANNOTATION_PREFIX "step-lengths", build_given(strbuf_str(&steps)));
    strbuf_release(&steps);
}

cJSON *demo_object_build(const cJSON *written, const struct spec *spec, int64_t slower)
{
    int64_t interval_ms = spec->analysis.interval_ms / slower;
    cJSON *annotations = build_copy(json_at(written, "metadata", "annotations", NULL));
    cJSON *object;

    /* Another profile has ignored them, and the page would not. */
    if (deviations_decide_alike(spec->deviations, PROFILE_FLAGGER_1_44)) {
        json_free(annotations);
        annotations = NULL;
    }
    if (annotations) {
        shorten_lengths(annotations, spec, interval_ms);
        json_remove(annotations, ANNOTATION_PREFIX "group-namespaces"); /* all share one here */
    }
    object = build_object(
        "apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"), "metadata",
        build_object("name", build_str(spec->name), "namespace", build_str(spec->ns), "uid",
                     build_str(spec->name), "annotations", annotations, NULL),
        "spec", build_copy(json_get(written, "spec")), DEMO_WRITTEN, build_copy(written), NULL);
    build_set(json_at(object, "spec", "analysis", NULL), "interval",
              build_strf("%lldms", (long long)interval_ms));
    return object;
}

/* ---- its status ---- */

static cJSON *time_of(const struct demo_state *s, int64_t start_ms, int64_t at_ms)
{
    return at_ms > 0 ? build_time(start_ms + demo_time_ms(&s->clock, at_ms)) : NULL;
}

static cJSON *version_of(const char *name)
{
    return name ? build_object("version", build_str(name), NULL) : NULL;
}

static cJSON *build_record(const struct demo_state *s, int64_t start_ms)
{
    const struct waiting *w = &s->waiting;
    cJSON *record = build_object("began", time_of(s, start_ms, s->began_ms), "before",
                                 version_of(s->before), "after", version_of(s->after), "memory",
                                 build_int(release_memory_bits(&s->memory)), NULL);

    if (s->config_changed)
        build_set(record, "configs", build_list(build_str("a config"), NULL));
    if (s->began_ms > 0 && phase_is_at_rest(s->status.phase))
        build_set(
            record, "result",
            build_str(s->cancelled ? RELEASE_CANCELLED : phase_name((enum phase)s->status.phase)));
    if (w->what != FOR_NOTHING)
        build_set(record, "waits",
                  build_object(
                      "for", build_str(release_wait_name((enum release_wait)w->what)), "name",
                      build_str(s->wait_name), "since", time_of(s, start_ms, w->since_ms), "until",
                      time_of(s, start_ms, w->until_ms), "alerted", build_bool(w->alerted), NULL));
    if (w->what == FOR_PRIMARY && s->status.phase == PHASE_PROMOTING && !w->alerted)
        build_set(json_get(record, "waits"), "advances", build_bool(true));
    return record;
}

static cJSON *build_release(const cJSON *status, const struct demo_state *s, int64_t start_ms)
{
    cJSON *record = build_record(s, start_ms), *condition;
    char *json = json_print(record);

    condition = build_object("type", build_str(RELEASE_TYPE), "reason",
                             build_str(release_stage_name((enum release_stage)s->status.stage)),
                             "message", build_strf("\n%s", json ? json : "{}"), "lastUpdateTime",
                             build_copy(json_get(status, "lastTransitionTime")), NULL);
    free(json);
    json_free(record);
    return condition;
}

static cJSON *build_last_check(const cJSON *canary, const struct demo_state *s, int64_t now_ms)
{
    cJSON *values = s->values ? json_parse(s->values, strlen(s->values), NULL) : NULL;
    cJSON *condition =
        s->news.message || values
            ? last_check_build(canary, &s->news, values, now_ms)
            : build_copy(condition_find(json_get(canary, "status"), LAST_CHECK_TYPE));

    json_free(values);
    return condition;
}

cJSON *demo_status_build(const cJSON *canary, const struct demo_state *state, int64_t start_ms,
                         int64_t now_ms)
{
    const struct status *s = &state->status;
    cJSON *conditions = build_list(build_object("type", build_str("Promoted"), "status",
                                                build_str(!phase_is_at_rest(s->phase) ? "Unknown"
                                                          : s->phase == PHASE_FAILED  ? "False"
                                                                                      : "True"),
                                                NULL),
                                   NULL);
    cJSON *status = build_object(
        "phase", build_str(phase_name((enum phase)s->phase)), "failedChecks",
        build_int(s->failed_checks), "canaryWeight", build_int(s->canary_weight), "iterations",
        build_int(s->iterations), "lastAppliedSpec",
        build_strf("%llx", (unsigned long long)s->applied), "lastPromotedSpec",
        build_strf("%llx", (unsigned long long)s->promoted), "lastTransitionTime",
        s->transition_ms > 0 ? time_of(state, start_ms, s->transition_ms) : build_time(now_ms),
        NULL);

    if (state->has_record)
        build_append(conditions, build_release(status, state, start_ms));
    if (state->has_record && s->phase != PHASE_INITIALIZED)
        build_append(conditions, build_last_check(canary, state, now_ms));
    build_set(status, "conditions", conditions);
    return status;
}
