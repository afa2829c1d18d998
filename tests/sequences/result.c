/*
 * What users notice in a run. The marks compare the traffic with what the people have asked for,
 * and predict neither the operator's steps nor its times.
 */
#include <stdio.h>

#include "engine/least.h"
#include "tests/sequences/sequence.h"

/* A shorter state counts only if it is an outage. */
enum { NOTICED_MS = 3000 };
/* A share may rise by this many points, because pods come and go one by one. */
constexpr int SHARE_NOISE = 15;
enum { NEVER_S = 9999 };

/* ---- what people have asked for ---- */

/* Versions are numbers of the log, and a set of versions has a bit for each. */
struct intent {
    const struct sequence *sequence;
    struct traffic_log *log;
    ms_t last_action_ms;
    enum command last_command;

    /* The versions that production has had. A return to one of them removes the later ones. */
    unsigned production, production_up_to[LOG_VERSIONS_MAX], production_at_action;
    int newest, succeeded; /* the last versions whose promotion began, and ended */
    unsigned reverted;

    struct latest_deploy {
        int version;
        ms_t at_ms, release_ms;
        bool is_revert, is_urgent, is_forced, is_aborted, is_analysed, is_promoted;
    } deploy;
};

static unsigned bit(int version)
{
    return 1u << version;
}

static void add_to_production(struct intent *in, int version)
{
    if (!(in->production & bit(version)))
        in->production_up_to[version] = in->production | bit(version);
    in->production = in->production_up_to[version];
    in->newest = version;
}

static void follow_deploy(struct intent *in, int i, ms_t at_ms)
{
    const struct sequence *s = in->sequence;
    const struct git *before = &s->git[i], *after = &s->git[i + 1];
    const int version = sequence_version(s, git_head(after), in->log);
    const bool is_trusted =
        (in->production & bit(version)) && (s->has_quick_revert || version == in->succeeded);
    const bool may_be_restart = sequence_has(s, RESTART) && version == in->newest;

    if (version == in->deploy.version && s->actions[i]->deploy != RESTART)
        return;
    in->deploy = (struct latest_deploy){.version = version, .at_ms = at_ms, .release_ms = MS_NEVER};
    in->deploy.is_revert = is_revert(s->actions[i]);
    in->deploy.is_urgent = (in->deploy.is_revert && is_trusted && !may_be_restart) ||
                           s->actions[i]->command == COMMAND_PROMOTE;
    for (int k = after->count; k < before->count; k++)
        in->reverted |= bit(sequence_version(s, &before->commits[k], in->log));
    in->reverted &= ~bit(version);
}

static void follow_action(struct intent *in, int i, ms_t at_ms)
{
    struct latest_deploy *d = &in->deploy;

    follow_deploy(in, i, at_ms);
    in->production_at_action = in->production;
    in->last_command = in->sequence->actions[i]->command;
    if (in->last_command == COMMAND_PROMOTE) {
        d->is_forced = true;
    } else if (in->last_command == COMMAND_ABORT) {
        d->is_urgent = false;
        d->is_aborted |= !d->is_promoted;
    } else if (in->last_command == COMMAND_RETRY) {
        d->is_aborted = false;
    }
}

/* The manual documents both of these answers, and the person sees them. */
static bool ends_promote(const struct intent *in, const char *text)
{
    return strstr(text, "A push has just replaced") ||
           (strstr(text, "promote is given up") && in->last_command != COMMAND_PROMOTE);
}

static void follow_message(struct intent *in, const struct log_message *m, struct result *r)
{
    const bool counts = m->at_ms > in->last_action_ms;
    struct latest_deploy *d = &in->deploy;

    if (ends_promote(in, m->text)) {
        d->is_forced = d->is_urgent = false;
    } else if (starts_with(m->text, "New revision") || starts_with(m->text, "Revision reverted")) {
        d->release_ms = least(d->release_ms, m->at_ms);
    } else if (starts_with(m->text, "Advance") && strstr(m->text, "canary weight 50")) {
        d->is_analysed = true;
        r->marks[MARK_SLOW] |= counts && d->is_urgent;
    } else if (starts_with(m->text, "Copying") || starts_with(m->text, "Promoting the new")) {
        r->marks[MARK_UNCHECKED] |=
            counts && !d->is_analysed && !d->is_forced && !(in->production & bit(d->version));
        add_to_production(in, d->version);
        d->is_promoted = true;
    } else if (starts_with(m->text, "Promotion completed")) {
        in->succeeded = in->newest;
    }
}

static struct intent follow_run(const struct sequence *s, const struct run *run, struct result *r)
{
    struct traffic_log *log = run->log;
    struct intent in = {
        .sequence = s, .log = log, .last_action_ms = run->at_s[s->count - 1] * 1000LL};

    for (const struct commit *c = s->git->commits; c <= git_head(s->git); c++)
        add_to_production(&in, sequence_version(s, c, log));
    in.succeeded = in.newest;
    in.deploy = (struct latest_deploy){
        .version = in.newest, .at_ms = run->at_s[0] * 1000LL, .is_promoted = true};
    for (int i = 0; i < s->count; i++) {
        const ms_t from_ms = run->at_s[i] * 1000LL;
        const ms_t to_ms = i + 1 < s->count ? run->at_s[i + 1] * 1000LL : MS_NEVER;

        follow_action(&in, i, from_ms);
        for (int k = 0; k < log->message_count; k++)
            if (log->messages[k].at_ms >= from_ms && log->messages[k].at_ms < to_ms)
                follow_message(&in, &log->messages[k], r);
    }
    return in;
}

/* ---- what they get ---- */

static const struct traffic_state *state_before(const struct traffic_log *log, ms_t at_ms)
{
    const struct traffic_state *s = traffic_log_last(log);

    while (s > log->states && s->at_ms >= at_ms)
        s--;
    return s;
}

/* The version that has all traffic at the end, or NO_POD. */
static int final_version(const struct traffic_log *log)
{
    for (int i = 0; i < log->version_count; i++)
        if (traffic_share(traffic_log_last(log), ~bit(i)) == 0)
            return i;
    return NO_POD;
}

static void mark_end(const struct intent *in, struct result *r)
{
    const struct traffic_state *last = traffic_log_last(in->log);
    const struct latest_deploy *d = &in->deploy;
    const int version = final_version(in->log);
    const bool is_wanted = in->log->versions[d->version][0] == 'v' && !d->is_aborted;
    const bool was_serving = state_before(in->log, d->at_ms)->share[d->version] > 0;

    r->version = version == NO_POD ? "mixed" : in->log->versions[version];
    if (!phase_is_at_rest(last->phase) || version == NO_POD || last->capacity != in->sequence->pods)
        r->marks[MARK_STUCK] = true;
    else if (is_wanted)
        r->marks[MARK_LOST] = version != d->version;
    else if (version == d->version)
        r->marks[MARK_KEPT] = !d->is_forced && !d->is_revert && !was_serving;
}

static bool last_action_needs_analysis(const struct intent *in)
{
    const enum deploy kind = in->sequence->actions[in->sequence->count - 1]->deploy;

    return (kind == GOOD || kind == BAD || kind == CONFIG) && !in->deploy.is_forced &&
           in->deploy.at_ms == in->last_action_ms;
}

static void mark_traffic(const struct intent *in, struct result *r)
{
    const struct traffic_state *s = state_before(in->log, in->last_action_ms);
    const struct traffic_state *last = traffic_log_last(in->log);
    const struct latest_deploy *d = &in->deploy;
    const bool removal_had_begun = !d->is_aborted && !(in->reverted & in->production_at_action);
    const int one_by_one_s = (in->sequence->pods + 1) * in->sequence->startup_s + 60;
    double lowest = traffic_share(s, in->reverted);
    bool rises = false;

    r->capacity = last->capacity;
    for (; s <= last; s++) {
        const ms_t end_ms = s < last ? s[1].at_ms : MS_NEVER;
        const double reverted = traffic_share(s, in->reverted);

        r->marks[MARK_OUTAGE] |= s->share[NO_POD] > 0;
        if (end_ms - s->at_ms <= NOTICED_MS)
            continue;
        r->marks[MARK_EARLY] |=
            last_action_needs_analysis(in) && s->share[d->version] > 0 && s->at_ms < d->release_ms;
        if (reverted > 0)
            r->off_s = (int)least((end_ms - in->last_action_ms) / 1000, NEVER_S);
        rises |= reverted > lowest + SHARE_NOISE;
        lowest = reverted < lowest ? reverted : lowest;
        r->capacity = s->capacity < r->capacity ? s->capacity : r->capacity;
    }
    r->marks[MARK_RISES] = rises && d->is_revert && !d->is_aborted;
    r->marks[MARK_RETURNS] = rises && !d->is_revert && removal_had_begun;
    r->marks[MARK_LINGERS] = removal_had_begun && r->off_s > one_by_one_s;
}

/* maxUnavailable is 25%, and weights are rounded. A rollback or revert may cost half of the pods.
 */
static double capacity_needed(const struct sequence *s)
{
    for (int i = 0; i < s->count; i++) {
        const struct action *a = s->actions[i];

        if (is_revert(a) || a->deploy == BAD || a->command == COMMAND_ABORT)
            return s->pods * 0.5;
    }
    return s->pods * 0.75 * 0.9;
}

struct result result_of(const struct sequence *s, const struct run *run)
{
    struct result r = {0};
    const struct intent in = follow_run(s, run, &r);

    mark_end(&in, &r);
    mark_traffic(&in, &r);
    r.marks[MARK_CAPACITY] = r.capacity < capacity_needed(s);
    return r;
}

/* ---- the simulator beside the operator ---- */

static int count_messages(const struct run *run, int from_s, const char *start)
{
    const struct log_message *m = run->log->messages;
    int count = 0;

    for (int i = 0; i < run->log->message_count; i++)
        count += m[i].at_ms >= from_s * 1000LL && starts_with(m[i].text, start);
    return count;
}

static int count_refusals(const struct run *run, enum command command)
{
    static const char *const refusals[] = {"Nothing to", "Cannot", "cannot", "Too late to",
                                           "Did not"};
    char start[NAME_SIZE];
    int count = 0;

    for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
        (void)snprintf(start, sizeof start, "%s %s", refusals[i], command_name(command));
        count += count_messages(run, 0, start);
    }
    return count;
}

static int count_analyses(const struct sequence *s, const struct run *run)
{
    return count_messages(run, run->at_s[s->count - 1], "Starting canary analysis");
}

void result_compare(struct result *r, const struct sequence *s, const struct run runs[DRIVERS])
{
    const struct run *real = &runs[OPERATOR], *simulated = &runs[SIMULATOR];

    r->marks[MARK_OTHER_VERSION] =
        strcmp(r->version, simulated->log->versions[final_version(simulated->log)]) != 0;
    for (enum command c = COMMAND_PROMOTE; c <= COMMAND_LAST; c++)
        r->marks[MARK_OTHER_COMMANDS] |= count_refusals(real, c) != count_refusals(simulated, c);
    r->marks[MARK_OTHER_PHASE] =
        traffic_log_last(real->log)->phase != traffic_log_last(simulated->log)->phase;
    r->marks[MARK_OTHER_ANALYSES] = count_analyses(s, real) != count_analyses(s, simulated);
}
