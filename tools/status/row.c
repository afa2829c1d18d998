#include "tools/status/row.h"

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/flight/pod_words.h"
#include "engine/pod_split.h"
#include "tools/scenario/output/explain.h"
#include "tools/status/audience.h"
#include "tools/status/turns.h"

cJSON *build_time(int64_t ms)
{
    char text[KUBE_TIME_MAX];

    if (ms <= 0)
        return cJSON_CreateNull();
    kube_time_format(text, ms);
    return build_str(text);
}

cJSON *build_text_or_null(const char *text)
{
    return text ? build_str(text) : cJSON_CreateNull();
}

/*
 * Return the new version's share of the traffic. After the promotion it is 100%, because the
 * primary then runs the new version.
 */
static int32_t share_of(unsigned phase, int32_t weight)
{
    return phase == PHASE_FINALISING || phase == PHASE_SUCCEEDED ? WEIGHT_TOTAL : weight;
}

static cJSON *build_pod_share(const struct outlook *o, int32_t weight)
{
    if (o->canary.spec.in_place && weight == WEIGHT_TOTAL)
        return build_str("all pods, by a rolling update");
    return build_str(pod_words(o->arena, &o->canary.spec, weight));
}

/* Say who reaches the new version. `of` is a row or a step, whose share counts without `words`. */
static cJSON *build_audience(const cJSON *of, const char *words)
{
    const int weight = (int)json_int(of, "weight", 0);

    if (words || json_str(of, "podShare"))
        return build_str(json_str_or(of, "podShare", words));
    return weight > 0 ? build_strf("%d%% of the traffic", weight) : build_str("no traffic");
}

cJSON *build_step(const struct outlook *o, size_t n)
{
    const struct forecast_tick *tick = &o->forecast.ticks[n];
    const int32_t weight = working_weight(&o->canary.spec, tick->phase_after, tick->canary);
    const int32_t share =
        weight == tick->canary ? tick->share : spec_share(&o->canary.spec, weight);
    struct strbuf what = STRBUF_INIT;
    cJSON *step;

    explain_tick(&what, &o->forecast, n);
    step = build_object("at", build_time(o->next_ms + tick->at_ms), "weight",
                        build_int(share_of(tick->phase_after, share)), "phase",
                        build_str(phase_name((enum phase)tick->phase_after)), "what",
                        build_str(strbuf_str(&what)), "onlyChecks",
                        build_bool(outlook_only_checks(o, n)), "podShare",
                        build_pod_share(o, weight), NULL);
    build_set(step, "audience",
              build_audience(step, audience_after(o, tick, share_of(tick->phase_after, share))));
    strbuf_release(&what);
    return step;
}

/* Build the JSON for the first forecast tick that does more than run checks, or a JSON null. */
static cJSON *build_next_step(const struct outlook *o)
{
    for (size_t i = 0; o->next_ms > 0 && i < o->forecast.tick_count; i++)
        if (!outlook_only_checks(o, i))
            return build_step(o, i);
    return cJSON_CreateNull();
}

static cJSON *build_open_gates(const struct outlook *o)
{
    cJSON *names = build_list(NULL);

    for (unsigned i = 0; i < CHECKS_MAX; i++)
        if (o->open_gates >> i & 1)
            build_append(names, build_str(o->canary.spec.analysis.hooks[i].name));
    return names;
}

cJSON *build_row(const struct outlook *o)
{
    const cJSON *metadata = json_get(o->object, "metadata");
    bool paused = o->memory.paused, is_gone = o->cancelled || o->has_diverged;
    int32_t weight = outlook_working_weight(o), share = spec_share(&o->canary.spec, weight);
    const int32_t checks = outlook_checks_at_rollback(o);
    cJSON *row = build_object(
        "namespace", build_str(json_text(metadata, "namespace")), "name",
        build_str(json_text(metadata, "name")), "phase",
        build_str(phase_name((enum phase)o->status.phase)), "weight",
        build_int(is_gone ? share : share_of(o->status.phase, share)), "matched",
        build_bool(o->is_matched), "failedChecks", build_int(o->status.failed_checks), "threshold",
        build_int(o->canary.spec.analysis.threshold), "unreadChecks",
        build_int(o->memory.unread_checks), "unreadThreshold",
        build_int(spec_unread_checks(&o->canary.spec)), "paused", build_bool(paused), "waits",
        build_text_or_null(o->holder.sentence), "needsPerson", build_bool(o->holder.needs_person),
        "trouble", cJSON_CreateNumber(outlook_nearness_to_rollback(o)), "since",
        build_time(o->status.transition_ms), "next",
        o->next_ms > 0 && o->forecast.tick_count > 0 ? build_step(o, 0) : cJSON_CreateNull(),
        "nextStep", build_next_step(o), "podShare", build_pod_share(o, weight), "inSync",
        o->in_sync ? build_bool(true) : NULL, "promotionAt", build_time(outlook_promotion_ms(o)),
        "openGates", build_open_gates(o), "change", build_text_or_null(o->change), "cancelled",
        o->cancelled ? build_bool(true) : NULL, "byPerson", o->by_person ? build_bool(true) : NULL,
        "quickRevert", o->is_quick_revert ? build_bool(true) : NULL, "rollingBack",
        o->is_rolling_back ? build_bool(true) : NULL, "group", build_str(o->group), "hasTurn",
        turns_has_turn(o->record) ? build_bool(true) : NULL, "queue", build_str(o->holder.queue),
        "mirrored", audience_is_copy(o) ? build_bool(true) : NULL, NULL);

    build_set(row, "audience", build_audience(row, audience_now(o)));
    build_set(row, "checksAtRollback", checks >= 0 ? build_int(checks) : NULL);
    build_set(row, "waitEndsAt",
              outlook_wait_ends_ms(o) > 0 ? build_time(outlook_wait_ends_ms(o)) : NULL);
    build_set(row, "fewRequests", outlook_had_few_requests(o) ? build_bool(true) : NULL);
    return row;
}
