/* Measures what users notice in a trial. It predicts neither the operator's steps nor its times. */
#include <string.h>

#include "engine/least.h"
#include "tests/sequences/disturbance.h"

/* A share counts as the highest one if it lasts this long in all. */
enum { PEAK_MS = 10000 };

/* ---- capacity ---- */

/* The fraction of all requests that finds no pod with room. */
static double overload(const struct routing_state *r, double load)
{
    double pods = 0;

    for (const struct service_load *s = r->services; s < r->services + LOG_SERVICES; s++) {
        const double lacking = load * s->share / 100 - s->pods;

        pods += lacking > 0 ? lacking : 0;
    }
    return pods / load;
}

/* An overload that only falls after each event is a recovery. Anything above that is a relapse. */
static void measure_capacity(const struct trial *t, const struct traffic_log *log, struct harm *h)
{
    const struct routing_state *last = &log->routings[log->routing_count - 1];
    const ms_t event_ms = t->at_s * 1000LL, until_ms = t->until_s * 1000LL;
    ms_t now_ms = (t->at_s > 0 ? least(t->at_s, trial_deploy_s(t)) : trial_deploy_s(t)) * 1000LL;
    double lowest = 0;

    for (const struct routing_state *r = log->routings; r <= last; r++) {
        const ms_t end_ms = r < last ? r[1].at_ms : until_ms;

        while (now_ms < end_ms) { /* the load may change within a state */
            const ms_t next_ms = now_ms < event_ms ? least(event_ms, end_ms) : end_ms;
            const double rate = overload(r, trial_load(t, now_ms));
            const double seconds = (double)(next_ms - now_ms) / 1000;

            if (rate < lowest || trial_acts_at(t, now_ms))
                lowest = rate;
            h->unserved_s += seconds * rate;
            h->relapse_s += seconds * (rate - lowest);
            now_ms = next_ms;
        }
    }
}

/* ---- verdicts ---- */

/* Returns 0 if the version has no traffic in this state, or does not fail yet. */
static ms_t failing_ms(const struct trial *t, const struct traffic_log *log,
                       const struct traffic_state *s, int version)
{
    const ms_t end_ms = s < traffic_log_last(log) ? s[1].at_ms : t->until_s * 1000LL;
    const ms_t turn_ms = t->disturbance->kind == TURNS_BAD ? t->at_s * 1000LL : 0;

    return s->share[version] > 0 ? most(end_ms - most(s->at_ms, turn_ms), 0) : 0;
}

static ms_t time_with_share_ms(const struct trial *t, const struct traffic_log *log, int version,
                               double share)
{
    ms_t sum_ms = 0;

    for (const struct traffic_state *s = log->states; s <= traffic_log_last(log); s++)
        sum_ms += s->share[version] >= share ? failing_ms(t, log, s, version) : 0;
    return sum_ms;
}

static void measure_bad_version(const struct trial *t, const struct traffic_log *log, int version,
                                struct harm *h)
{
    for (const struct traffic_state *s = log->states; s <= traffic_log_last(log); s++) {
        const double share = s->share[version];

        h->bad_s += (double)failing_ms(t, log, s, version) / 1000 * share / 100;
        if (share > h->bad_share && time_with_share_ms(t, log, version, share) >= PEAK_MS)
            h->bad_share = share;
    }
}

/* Does the analysis take the first step again, after its weight has fallen to 0? */
static bool starts_over(const struct traffic_log *log)
{
    int starts = 0;

    for (const struct traffic_state *s = log->states; s < traffic_log_last(log); s++)
        starts += s->weight == 0 && s[1].weight > 0 && s[1].weight < 100 &&
                  s[1].phase == PHASE_PROGRESSING;
    return starts > 1;
}

/* An autoscaler may end with other pods than it began with, but they must carry the load. */
static bool has_shrunk(const struct trial *t, const struct traffic_log *log)
{
    const bool is_autoscaled = t->setting.flags & WITH_AUTOSCALER;
    const double wanted = is_autoscaled ? trial_load(t, t->until_s * 1000LL) : t->setting.pods;

    return traffic_log_last(log)->capacity < wanted;
}

static bool has_said(const struct traffic_log *log, const char *text)
{
    for (int i = 0; i < log->message_count; i++)
        if (strstr(log->messages[i].text, text))
            return true;
    return false;
}

struct harm harm_of(const struct trial *t, const struct traffic_log *log)
{
    const char *failing = t->disturbance->kind == TURNS_BAD ? GOOD_VERSION : BAD_VERSION;
    const struct traffic_state *last = traffic_log_last(log);
    struct harm h = {.starts_over = t->disturbance->kind != SECOND_DEPLOY && starts_over(log),
                     .took_s = (int)(last->at_ms / 1000) - trial_deploy_s(t)};

    measure_capacity(t, log, &h);
    for (int i = NO_POD + 1; i < log->version_count; i++) {
        if (strcmp(log->versions[i], failing) == 0)
            measure_bad_version(t, log, i, &h);
        if (last->share[i] == 100)
            h.version = log->versions[i];
    }
    if (t->disturbance->kind == OWN_OBJECTS) {
        h.has_shrunk = has_shrunk(t, log);
        h.lacks_object = log->missing_count > 0;
        h.was_warned =
            has_said(log, "before its checks are over") || has_said(log, "without an analysis");
    }
    h.is_stuck = h.version == NULL || !phase_is_at_rest(last->phase);
    if (h.version == NULL)
        h.version = "mixed";
    return h;
}
