/* The annotations that say how long an analysis takes, and what ends it. */
#include <string.h>
#include <strings.h>

#include "adapters/manifest/annotations.h"
#include "adapters/manifest/spelling.h"
#include "adapters/metrics/queries/builtin.h"
#include "engine/duration.h"
#include "engine/num.h"
#include "engine/pace.h"

#define STEPS_HINT "write weights with their lengths, such as \"1=30m, 10=5m\""

static const char *plain_text(const struct annotation *a)
{
    const char *text = spelling_plain(a->reader->arena, a->text);

    return text ? text : "";
}

static bool read_length(const struct annotation *a, const char *text, ms_t *ret_ms)
{
    return spelling_length(text, ret_ms) ||
           annotation_wrong(a, "write 90s, 10m or 24h", "'%.60s' is not a length of time", text);
}

/*
 * Read metric-error-budget, which is a number of consecutive checks or a duration. A duration
 * stands for the checks that begin within it, plus one.
 */
void annotation_read_error_budget(const struct annotation *a, struct spec *s)
{
    const char *text = plain_text(a);
    int64_t checks = 0;
    ms_t ms;

    if (!deviates(s, HOLD_UNREADABLE))
        return;
    if (!num_parse_int(text, strlen(text), &checks) && spelling_length(text, &ms) && ms > 0)
        checks = spec_checks_until(ms, s->analysis.interval_ms);
    if (checks >= 1 && checks <= UNREAD_CHECKS_MAX)
        s->analysis.unread_checks = (int32_t)checks;
    else
        annotation_wrong(a, "write \"5\" or \"30m\"",
                         "'%.60s' is neither a number of checks, from 1 to %d, nor a time", a->text,
                         UNREAD_CHECKS_MAX);
}

void annotation_read_observe_only(const struct annotation *a, struct spec *s)
{
    /* The reader of the Canary made the metrics, and has not handed them out yet. */
    struct metric_spec *metrics = (struct metric_spec *)(uintptr_t)s->analysis.metrics;
    const char *rest = a->text, *name;

    while ((name = annotation_next(a, &rest, ",\n")) != NULL) {
        bool found = false;

        for (uint32_t i = 0; i < s->analysis.metric_count; i++)
            if (strcmp(metrics[i].name, name) == 0)
                found = metrics[i].observe_only = true;
        if (!found)
            annotation_unknown_metric(a, &s->analysis, name);
    }
}

void annotation_read_restarts(const struct annotation *a, struct spec *s)
{
    static const char *const words[] = {"ignore", "count", NULL};
    const char *text = plain_text(a);

    s->ignores_restarts = spelling_is(text, words[0]);
    if (!s->ignores_restarts && !spelling_is(text, words[1]))
        reader_unknown_word(a->reader, a->node, a->at, "way to treat restarts", words);
}

void annotation_read_rollback(const struct annotation *a, struct spec *s)
{
    static const char *const words[] = {"at-once", "next-tick", NULL};
    const char *text = plain_text(a);

    s->rolls_back_at_once = spelling_is(text, words[0]);
    if (!s->rolls_back_at_once && !spelling_is(text, words[1]))
        reader_unknown_word(a->reader, a->node, a->at, "time to roll back", words);
    else if (!s->rolls_back_at_once)
        (void)annotation_needs_copy(a, s, "a rollback that waits for the next tick");
}

static bool checks_fit(const struct annotation *a, const struct spec *s)
{
    return pace_long_checks(s) <= PACE_CHECKS_MAX ||
           annotation_wrong(a, "shorten them, or choose a longer analysis.interval",
                            "long steps and the watch take %lld checks, and the limit is %d",
                            (long long)pace_long_checks(s), PACE_CHECKS_MAX);
}

static bool is_step(const struct annotation *a, const struct spec *s, int64_t weight)
{
    struct strbuf hint = STRBUF_INIT;
    bool found = false;

    for (int32_t w = pace_next_weight(s, 0); w > 0 && !found; w = pace_next_weight(s, w)) {
        strbuf_addf(&hint, "%s%d", hint.len > 0 ? ", " : "its steps are ", (int)w);
        found = w == weight;
    }
    if (!found)
        annotation_wrong(a, arena_strdup(a->reader->arena, strbuf_str(&hint)),
                         "the analysis has no step at weight %lld", (long long)weight);
    strbuf_release(&hint);
    return found;
}

static void make_manual(const struct annotation *a, struct spec *s, int32_t weight)
{
    if (deviates(s, RELEASE_RECORD))
        s->manual_steps[weight / 64] |= UINT64_C(1) << weight % 64;
    else
        annotation_wrong(a, "an approval is stored in the condition Release",
                         "a manual step needs the deviation release-record");
}

/*
 * Read "promotion=manual", which makes the last step manual in any strategy. Returns false if the
 * entry does not start with "promotion".
 */
static bool read_manual_promotion(const struct annotation *a, struct spec *s, const char *entry)
{
    const char *equals = entry + strlen("promotion");
    int32_t last = MANUAL_PROMOTION;

    if (strncasecmp(entry, "promotion", strlen("promotion")) != 0)
        return false;
    while (pace_has_weights(s) && pace_next_weight(s, last) > 0)
        last = pace_next_weight(s, last);
    if (*equals == '=' && spelling_is(equals + 1, "manual"))
        make_manual(a, s, last);
    else
        annotation_wrong(a, "write promotion=manual", "'%.60s' is not a manual step", entry);
    return true;
}

static bool has_steps(const struct annotation *a, const struct spec *s)
{
    return (pace_has_weights(s) && pace_next_weight(s, 0) > 0) ||
           annotation_wrong(a,
                            "it needs stepWeight or stepWeights, and a provider that shifts "
                            "traffic; promotion=manual needs neither",
                            "this analysis has no weights");
}

/*
 * Read an entry of coalmine.dev/step-lengths, such as "10=5m" or "10%=5m", into `ret_step`. Returns
 * false after reporting an error, and also for "10=manual", which makes that step manual in `s`.
 */
static bool read_step(const struct annotation *a, struct spec *s, const char *entry,
                      struct step_length *ret_step)
{
    size_t digits = strspn(entry, "0123456789");
    const char *equals = entry + digits + strspn(entry + digits, "%"), *length;
    int64_t weight;

    if (*equals != '=' || !num_parse_int(entry, digits, &weight))
        return annotation_wrong(a, STEPS_HINT, "'%.60s' is not WEIGHT=LENGTH", entry);
    if (!is_step(a, s, weight))
        return false;
    length = equals + 1;
    if (spelling_is(length, "manual")) {
        make_manual(a, s, (int32_t)weight);
        return false;
    }
    if ((*length >= 'a' && *length <= 'z') || (*length >= 'A' && *length <= 'Z'))
        return annotation_wrong(a, "write a length such as 5m, or manual",
                                "'%.60s' is not the length of a step", length);
    if (!read_length(a, length, &ret_step->length_ms))
        return false;
    for (uint32_t i = 0; i < s->step_length_count; i++)
        if (s->step_lengths[i].weight == weight)
            return annotation_wrong(a, NULL, "weight %d has two lengths", (int)weight);
    ret_step->weight = (int32_t)weight;
    return ret_step->length_ms > 0 || annotation_wrong(a, "a step lasts one interval at least",
                                                       "'%.60s' takes no time", entry);
}

void annotation_read_step_lengths(const struct annotation *a, struct spec *s)
{
    /* An entry has more than three characters. */
    struct step_length *steps =
        arena_alloc(a->reader->arena, (strlen(a->text) / 3 + 1) * sizeof *steps);
    const char *rest = plain_text(a), *entry;

    s->step_lengths = steps;
    while (steps && (entry = annotation_next_setting(a, &rest, ",;" ANNOTATION_BLANKS)) != NULL) {
        if (read_manual_promotion(a, s, entry))
            continue;
        if (!has_steps(a, s))
            return;
        if (read_step(a, s, entry, &steps[s->step_length_count]))
            s->step_length_count++;
    }
    if (!checks_fit(a, s))
        s->step_length_count = 0;
}

static bool can_route_everybody(const struct annotation *a, const struct spec *s)
{
    const char *who = !spec_has_routes(s)               ? "provider kubernetes"
                      : s->is_worker                    ? "a Canary without a Service"
                      : spec_strategy(s) == STRATEGY_AB ? "an A/B test"
                                                        : NULL;
    const char *hint = !spec_has_routes(s) ? "add " ANNOTATION_PREFIX "weight-by: pods"
                       : s->is_worker      ? "give the last step a length instead"
                                           : "use more iterations instead";

    if (annotation_needs_copy(a, s, "a watch"))
        return false;
    return !who ||
           annotation_wrong(a, hint, "a watch sends all users to the canary, and %s cannot do that",
                            who);
}

void annotation_read_watch(const struct annotation *a, struct spec *s)
{
    if (read_length(a, plain_text(a), &s->watch_ms) && s->watch_ms > 0 &&
        !(can_route_everybody(a, s) && checks_fit(a, s)))
        s->watch_ms = 0;
    s->quick_revert_ms = s->watch_ms;
}

void annotation_read_quick_revert(const struct annotation *a, struct spec *s)
{
    s->forbids_quick_revert =
        read_length(a, plain_text(a), &s->quick_revert_ms) && s->quick_revert_ms == 0;
}

/* Give the metrics of this name a warm-up. False if there is none. */
static bool warm_metric_up(struct spec *s, const char *name)
{
    bool found = false;

    for (uint32_t i = 0; i < s->analysis.metric_count; i++)
        if (strcmp(s->analysis.metrics[i].name, name) == 0)
            found = annotation_metric(s, i)->warms_up = true;
    return found;
}

void annotation_read_warm_up(const struct annotation *a, struct spec *s)
{
    const char *rest = a->text, *piece = annotation_next(a, &rest, ",\n");

    if (!piece)
        return;
    if (!spelling_length(spelling_plain(a->reader->arena, piece), &s->warm_up_ms)) {
        annotation_wrong(a, "write a time, and then any other metrics to excuse: \"1m, cpu\"",
                         "'%.60s' is not a length of time", piece);
        return;
    }
    if (s->warm_up_ms == 0)
        return;
    for (uint32_t i = 0; i < s->analysis.metric_count; i++)
        annotation_metric(s, i)->warms_up = metric_is_any_duration(&s->analysis.metrics[i]);
    while ((piece = annotation_next(a, &rest, ",\n")) != NULL)
        if (!warm_metric_up(s, piece))
            annotation_unknown_metric(a, &s->analysis, piece);
}

void annotation_limit_warm_up(const struct annotation *a, struct spec *s)
{
    const int32_t checks = pace_warm_up_checks(s), gathering = spec_gather_checks(s);
    const bool outlasts_deadline = checks >= spec_unjudged_checks(s);

    if (checks == 0 || (!outlasts_deadline && (gathering == 0 || checks < gathering)))
        return;
    annotation_wrong(
        a,
        outlasts_deadline ? "shorten it, or raise progressDeadlineSeconds"
                          : "shorten it, or raise max-wait",
        "with the metric's window, the warm-up can hold a step for %s, which uses up %s",
        duration_text(checks * s->analysis.interval_ms).text,
        outlasts_deadline ? "the progress deadline" : "the judge's max-wait");
    s->warm_up_ms = 0;
}
