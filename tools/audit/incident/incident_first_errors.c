/*
 * Find out whether a replay misses its incident because rate() loses first errors, and say so.
 *
 * The loss grows with the number of series over which a pod spreads its errors. That number comes
 * from the series that began from four hours before FROM to one hour after it, and from the
 * replayed version's pods if they are among them. Without such series, it is one.
 */
#include <math.h>

#include "adapters/base/json_build.h"
#include "tools/audit/incident/incident.h"
#include "tools/whatif/first_errors.h"

#define GAP_MIN 0.1

void incident_replay_without_loss(const struct budget *budget, const struct whatif_setup *s,
                                  const struct primary_series *series, struct incident *x)
{
    struct whatif_setup lossless = *s;
    struct incident other;

    if (!x->is_replayed || x->is_caught || !x->history || s->plan.model.series_per_pod == 0 ||
        !whatif_has_new_series(&s->plan))
        return;
    lossless.plan.model.series_per_pod = 0;
    lossless.plan.notes = NULL;
    if (incident_replay(x->time, budget, &lossless, series, &other).text)
        return;
    x->caught_without_loss = other.rollback.share;
    x->loses_first_errors = other.rollback.share - x->rollback.share >= GAP_MIN ||
                            (other.is_caught && other.rollback.low > x->rollback.high);
}

/* Return the chance of a rollback if the Canary's rate() loses the first errors of many series. */
static double caught_with_loss(const struct budget *budget, const struct whatif_setup *s,
                               const struct primary_series *series, const struct incident *x)
{
    struct whatif_setup lossy = *s;
    struct incident other;

    lossy.plan.model.series_per_pod = LOST_SERIES_PER_POD;
    lossy.plan.notes = NULL;
    return incident_replay(x->time, budget, &lossy, series, &other).text ? x->rollback.share
                                                                         : other.rollback.share;
}

/* Check whether the incident would keep the Canary's bound even with the errors that it lacks. */
static bool is_within_bound_anyway(const struct incident *x)
{
    return (double)x->during.failed + lost_errors_at_most(x->during.failed, 1) <=
           x->allowed_errors * (double)x->during.requests;
}

struct why_not incident_doubt_old_history(const struct budget *budget, const struct whatif_setup *s,
                                          const struct primary_series *series, struct incident *x)
{
    struct share_range r = {false, x->rollback.share, x->rollback.share};

    if (!x->history || s->unknown_first_errors == FIRST_ERRORS_KNOWN)
        return (struct why_not){0};
    if (s->unknown_first_errors == FIRST_ERRORS_MAY_BE_SEEN)
        r.low = caught_with_loss(budget, s, series, x);
    else if (!x->is_caught && !is_within_bound_anyway(x))
        r.high = 1;
    r.depends = r.high - r.low >= GAP_MIN;
    if (!r.depends)
        return (struct why_not){0};
    x->unknown_rollback = r;
    x->is_replayed = false;
    return (struct why_not){OBSTACLE_OLD_HISTORY,
                            "the answer depends on " LOST_ERRORS_LACK "; " LOST_ERRORS_CURE};
}

void incident_add_first_errors(struct strbuf *out, const struct whatif_setup *s,
                               const struct incident *x)
{
    char percent[16];

    first_errors_say_loss(out, s->plan.model.starts_are_subtracted);
    strbuf_addf(out, "Without that loss, %s of the replays would be rolled back. ",
                whatif_percent(percent, sizeof percent, x->caught_without_loss));
    first_errors_say_remedy(out, &s->source, s->plan.model.starts_are_subtracted);
}

void incident_add_first_errors_json(struct strbuf *out, const struct whatif_setup *s,
                                    const struct incident *x)
{
    const double share = round(x->caught_without_loss * 1e4) / 1e4;
    struct strbuf text = STRBUF_INIT;
    cJSON *object;

    incident_add_first_errors(&text, s, x);
    object = build_object("seriesPerPod", build_int(s->plan.model.series_per_pod),
                          "caughtWithoutLoss", build_own(cJSON_CreateNumber(share)), "text",
                          build_str(strbuf_str(&text)), NULL);
    strbuf_adds(out, ",\"firstErrors\":");
    json_add_to(out, object);
    json_free(object);
    strbuf_release(&text);
}
