/* The rules see what a user sees: the routes, the phase and the operator's log. */
#include <stdio.h>
#include <string.h>

#include "engine/calendar.h"
#include "engine/enough_pods.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "tests/claims/judge.h"

#define LIFE_BEGINS_MS 1767225601000 /* by the clock of the simulated cluster */

const char *const attacked_ids[ATTACK_COUNT] = {
#define ATTACKED_TEXT(name, id) id,
    ATTACKED_CLAIMS(ATTACKED_TEXT)
#undef ATTACKED_TEXT
};

bool text_begins(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

bool text_tells_promotion(const char *text)
{
    return text_begins(text, "Copying ") || text_begins(text, "Promoting the new version");
}

bool phase_is_under_way(const char *phase)
{
    return *phase && strcmp(phase, "Failed") != 0 && strcmp(phase, "Succeeded") != 0 &&
           !text_begins(phase, "Initializ");
}

int judge_weight(const struct spec *spec, int share)
{
    if (!spec->weight_by_pods || share == 0)
        return share;
    for (int32_t w = pace_next_weight(spec, 0); w > 0; w = pace_next_weight(spec, w))
        if (spec_share(spec, w) >= share)
            return w;
    return WEIGHT_TOTAL;
}

void judge_hold(struct judge *j, enum attacked claim, bool holds, const char *what, int64_t seen)
{
    char *broken = j->trial->broken[claim];
    uint32_t excuses = j->claims[claim] ? j->claims[claim]->exceptions & j->happened : 0;

    j->trial->excused_by[claim] |= holds || j->trial->excused_by[claim] ? 0 : excuses;
    if (!j->claims[claim] || excuses != 0)
        return;
    j->trial->tested[claim] = true;
    if (!holds && !*broken)
        snprintf(broken, sizeof j->trial->broken[claim], "at %llds: %s %lld",
                 (long long)(j->now_ms / 1000), what, (long long)seen);
}

int64_t judge_value(const struct judge *j, enum attacked claim)
{
    return j->claims[claim] ? j->claims[claim]->value : 0;
}

/* ---- times ---- */

void judge_start(struct judge *j, enum attacked claim, ms_t since_ms, ms_t limit_ms)
{
    if (since_ms < j->timers[claim].since_ms)
        j->timers[claim] = (struct timer){since_ms, limit_ms};
}

static void start_now(struct judge *j, enum attacked claim)
{
    judge_start(j, claim, j->now_ms, judge_value(j, claim));
}

void judge_stop(struct judge *j, enum attacked claim)
{
    j->timers[claim].since_ms = NOT_YET;
}

static void pass_time(struct judge *j, ms_t now_ms)
{
    j->now_ms = now_ms;
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++) {
        const struct timer *t = &j->timers[claim];

        if (t->since_ms <= now_ms)
            judge_hold(j, claim, now_ms - t->since_ms <= delay_sum(t->limit_ms, SLACK_MS),
                       "seconds so far:", (now_ms - t->since_ms) / 1000);
    }
}

ms_t judge_pods_wait(const struct judge *j)
{
    return j->spec->has_autoscaler || j->spec->weight_by_pods ? PODS_WAIT_MS_MAX : 0;
}

/* Users must be gone in this tick, which may wait for the primary's pods. */
static void expect_no_users(struct judge *j, enum attacked claim)
{
    if (j->share > 0)
        judge_start(j, claim, j->now_ms, judge_pods_wait(j));
}

/* Users are on a version that gets no verdict. */
static void watch_waiting_users(struct judge *j)
{
    const struct plot *p = j->plot;
    enum attacked claim = p->fault == FAULT_STARVES  ? ATTACK_UNJUDGED
                          : p->fault == FAULT_UNREAD ? ATTACK_UNREAD
                                                     : ATTACK_COUNT;

    if (claim == ATTACK_COUNT)
        return;
    if (j->share > 0 && j->analysing && j->release.is_first && !j->release.was_copied)
        judge_start(j, claim, j->now_ms > p->fault_ms ? j->now_ms : p->fault_ms,
                    judge_value(j, claim));
    else
        judge_stop(j, claim);
}

/* ---- what the operator says ---- */

static bool is_failed_check(const char *text)
{
    return text_begins(text, "Halt ") && !strstr(text, "advancement waiting for") &&
           !strstr(text, "advancement until") && !strstr(text, "advancement:") &&
           !strstr(text, "advancement at a manual step");
}

/* From outside, a watch cannot be told from a last step of 100 %, or from a sticky route. */
static bool is_watched(const struct judge *j)
{
    if (j->spec->watch_ms == 0 || !pace_has_weights(j->spec) || j->release.was_copied ||
        j->spec->analysis.has_session_affinity || j->spec->tester_header)
        return false;
    for (int32_t w = pace_next_weight(j->spec, 0); w > 0; w = pace_next_weight(j->spec, w))
        if (w >= WEIGHT_TOTAL)
            return false;
    return j->share == WEIGHT_TOTAL;
}

static void check_failed(struct judge *j)
{
    j->trial->has_compared |=
        j->plot->fault == FAULT_WORSE && j->release.is_first && !(j->happened & EXCEPT(PODS));
    judge_hold(j, ATTACK_WEIGHT, j->share <= judge_value(j, ATTACK_WEIGHT), "a check fails at",
               j->share);
    if (j->share > 0 && j->release.fails_from_ms <= j->now_ms)
        start_now(j, ATTACK_GONE);
    if (++j->release.failed >= j->spec->analysis.threshold)
        expect_no_users(j, ATTACK_AT_ONCE);
    if (is_watched(j))
        expect_no_users(j, ATTACK_WATCH);
}

/* Does the claim name this gate among those that every promotion needs? */
static bool needs_gate(const struct claim *c, const struct hook_spec *gate)
{
    const char *named = c && gate ? strstr(c->text, gate->name) : NULL;

    return named && named < c->text + strcspn(c->text, ";");
}

static void promoted(struct judge *j)
{
    const struct release *r = &j->release;
    ms_t interval_ms = j->spec->analysis.interval_ms;
    ms_t analysed_ms = r->started_ms == NOT_YET ? 0 : j->now_ms - r->started_ms;
    /* Checks are an interval apart. After a slow tick, the first of them comes at once. */
    int64_t checks = (analysed_ms + SLACK_MS) / interval_ms + j->plot->hooks_are_slow;

    if (!(j->happened & EXCEPT(CALLS))) { /* a restart makes a tick come early, or repeats one */
        judge_hold(j, ATTACK_PROMOTION, checks >= judge_value(j, ATTACK_PROMOTION),
                   "promoted; checks that had time:", checks);
        judge_hold(j, ATTACK_WEIGHT, r->failed < j->spec->analysis.threshold,
                   "promoted; failed checks:", r->failed);
    }
    if (r->is_first)
        judge_hold(j, ATTACK_PROMOTION,
                   !needs_gate(j->claims[ATTACK_PROMOTION], j->plot->closed_gate),
                   "promoted past a closed gate; share:", j->share);
    judge_hold(j, ATTACK_WATCH,
               j->share == WEIGHT_TOTAL &&
                   j->now_ms - r->step_ms + SLACK_MS >= judge_value(j, ATTACK_WATCH),
               "promoted; seconds of the watch:", (j->now_ms - r->step_ms) / 1000);
    if (r->is_first && !j->spec->skip_analysis)
        judge_hold(j, ATTACK_GROUP, !j->plot->partner_is_bad,
                   "promoted beside a bad member; share:", j->share);
    if (r->must_be_quick)
        judge_hold(j, ATTACK_REVERT, r->started_ms == NOT_YET,
                   "a revert was analysed; seconds:", analysed_ms / 1000);
    j->release.was_copied = true;
}

static void analysis_started(struct judge *j)
{
    ms_t wall_ms = LIFE_BEGINS_MS + j->now_ms;

    if (j->release.started_ms == NOT_YET)
        j->release.started_ms = j->now_ms;
    if (j->spec->calendar)
        judge_hold(j, ATTACK_WINDOW, calendar_closes(j->spec->calendar, wall_ms) > wall_ms,
                   "a first step outside the windows; share:", j->share);
}

/* Once the operator has seen a push, the claims hold for the newer version. */
static void revision_seen(struct judge *j)
{
    if (!j->push_is_unseen)
        return;
    j->push_is_unseen = false;
    j->release = j->pushed;
    if (j->release.is_first)
        return;
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++)
        judge_stop(j, claim);
    start_now(j, ATTACK_ENDS);
}

static void said(struct judge *j, const char *text)
{
    if (is_failed_check(text))
        check_failed(j);
    else if (text_tells_promotion(text) && !j->release.was_copied)
        promoted(j);
    else if (text_begins(text, "Starting canary analysis"))
        analysis_started(j);
    else if (text_begins(text, "New revision detected"))
        revision_seen(j);
}

/* ---- what the cluster shows ---- */

static void left_step(struct judge *j)
{
    ms_t stayed_ms = j->now_ms - j->release.step_ms;

    for (uint32_t i = 0; i < j->spec->step_length_count; i++)
        if (j->spec->step_lengths[i].weight == j->weight)
            judge_hold(j, ATTACK_LENGTHS,
                       stayed_ms + judge_value(j, ATTACK_LENGTHS) + SLACK_MS >=
                           j->spec->step_lengths[i].length_ms,
                       "a step is left after seconds:", stayed_ms / 1000);
}

static void share_changed(struct judge *j, int share)
{
    const struct claim *weight = j->claims[ATTACK_WEIGHT];
    int step = judge_weight(j->spec, share);

    if (step > j->weight && !j->release.was_copied)
        left_step(j);
    if (step > j->weight && j->analysing) /* nobody approves in these lives */
        judge_hold(j, ATTACK_MANUAL, j->share == 0 || !spec_step_is_manual(j->spec, j->weight),
                   "a manual step is left for", share);
    j->share = share;
    j->release.step_ms = step != j->weight ? j->now_ms : j->release.step_ms;
    j->weight = step;
    if (weight && j->release.fails_from_ms == 0 && !j->push_is_unseen)
        judge_hold(j, ATTACK_WEIGHT, share <= weight->percent_if_bad,
                   "a version that is bad from the start gets", share);
    if (share > 0)
        return;
    judge_stop(j, ATTACK_WEIGHT);
    judge_stop(j, ATTACK_GONE);
    judge_stop(j, ATTACK_AT_ONCE);
    judge_stop(j, ATTACK_WATCH);
    judge_stop(j, ATTACK_GROUP);
}

static bool is_healthy(const struct judge *j)
{
    return (j->plot->fault == FAULT_NONE || j->plot->fault == FAULT_QUIET) &&
           !j->plot->partner_is_bad && j->release.is_first && !j->push_is_unseen;
}

static void note_release_time(struct judge *j)
{
    const struct claim *ends = j->claims[ATTACK_ENDS];

    if (ends && !(ends->exceptions & j->happened))
        j->trial->lasted_ms =
            most(j->trial->lasted_ms, j->now_ms - j->timers[ATTACK_ENDS].since_ms);
}

static void phase_seen(struct judge *j, const char *phase)
{
    bool succeeded = strcmp(phase, "Succeeded") == 0, under_way = phase_is_under_way(phase);

    j->analysing = strcmp(phase, "Progressing") == 0 || strcmp(phase, "WaitingPromotion") == 0;
    if (under_way && !j->under_way) {
        start_now(j, ATTACK_ENDS);
        if (j->timers[ATTACK_DONE].since_ms != NOT_YET)
            start_now(j, ATTACK_DONE);
    } else if (!under_way && j->under_way) {
        note_release_time(j);
        judge_stop(j, ATTACK_ENDS);
        if (is_healthy(j) && !j->plot->partner_is_slower)
            judge_hold(j, ATTACK_OBSERVED, succeeded,
                       "rolled back; failed checks:", j->release.failed);
        if (succeeded) {
            judge_stop(j, ATTACK_DONE);
            j->succeeded_ms = j->now_ms;
        }
    }
    j->under_way = under_way;
}

/* ---- what is done to it ---- */

static void deployed(struct judge *j, const char *version)
{
    const struct plot *p = j->plot;
    ms_t first_tick_ms = j->now_ms + j->spec->analysis.interval_ms; /* at the latest */
    bool first = strcmp(version, "v2") == 0, reverts = strcmp(version, "v1") == 0;

    j->push_is_unseen = true;
    j->pushed = (struct release){
        .fails_from_ms = first ? (p->fault == FAULT_BAD ? p->fault_ms : NOT_YET)
                         : !reverts && p->v3_is_bad ? 0
                                                    : NOT_YET,
        .started_ms = NOT_YET,
        .is_first = first,
        .must_be_quick = reverts && j->succeeded_ms != NOT_YET &&
                         first_tick_ms - j->release.step_ms < j->spec->quick_revert_ms / 2};
    if (first) {
        judge_start(j, ATTACK_ENDS, first_tick_ms, judge_value(j, ATTACK_ENDS));
        if (p->fault == FAULT_NONE || p->fault == FAULT_QUIET)
            judge_start(j, ATTACK_DONE, first_tick_ms, judge_value(j, ATTACK_DONE));
    } else if (j->under_way || j->timers[ATTACK_ENDS].since_ms != NOT_YET) {
        j->happened |= EXCEPT(PUSH);
    }
    if (j->pushed.fails_from_ms == 0 && j->claims[ATTACK_WEIGHT] &&
        j->share > j->claims[ATTACK_WEIGHT]->percent_if_bad)
        judge_start(j, ATTACK_WEIGHT, j->now_ms, 0); /* it must not inherit them */
    if (reverts && j->spec->quick_revert_ms > 0)
        j->happened |= EXCEPT(QUICK_REVERT);
}

static void done_to_it(struct judge *j, const struct story_event *e)
{
    if (e->action == ACTION_DEPLOY)
        deployed(j, e->text);
    else if (e->action == ACTION_COMMAND)
        j->happened |= EXCEPT(COMMAND) | (strcmp(e->text, "promote") == 0 ? EXCEPT(PROMOTE) : 0);
    else if (e->action == ACTION_RESTART || e->action == ACTION_FAIL)
        j->happened |= EXCEPT(CALLS);
    else if (e->action == ACTION_PODS)
        j->happened |= EXCEPT(PODS) | (e->sides[SIDE_PRIMARY] == 0 ? EXCEPT(PRIMARY_DOWN) : 0);
    else if (e->action == ACTION_METRICS && j->plot->fault == FAULT_UNREAD)
        j->happened |= EXCEPT(METRICS);
    else if (e->action == ACTION_METRICS && j->plot->fault == FAULT_STARVES)
        j->happened |= EXCEPT(FEW_REQUESTS);
    else if (e->action == ACTION_METRICS && j->plot->fault == FAULT_BLINKS)
        j->happened |= EXCEPT(METRICS) | EXCEPT(FEW_REQUESTS);
}

/* Members go back together. */
static void partner_seen(struct judge *j, const char *phase)
{
    if (strcmp(phase, "Failed") != 0 || j->partner_failed_ms != NOT_YET)
        return;
    j->partner_failed_ms = j->now_ms;
    if (j->share > 0 && j->analysing && !j->release.was_copied)
        start_now(j, ATTACK_GROUP);
}

static void see(struct judge *j, const struct story_moment *m)
{
    pass_time(j, m->at_ms);
    if (strcmp(m->name, PARTNER_NAME) == 0) {
        partner_seen(j, m->phase);
        rules_see_rival(j, m);
        return;
    }
    if (m->kind == MOMENT_ACTION)
        done_to_it(j, m->event);
    rules_see(j, m);
    if (m->kind == MOMENT_SAID)
        said(j, m->text);
    if (m->share != j->share && j->now_ms >= j->plot->deploy_ms)
        share_changed(j, m->share);
    phase_seen(j, m->phase);
    if (!j->push_is_unseen && j->share == 0 && j->analysing)
        j->happened &= ~EXCEPT(PUSH);
    watch_waiting_users(j);
}

/* The list ends with a judge that has no trial. */
static void on_moment(void *ctx, const struct story_moment *m)
{
    for (struct judge *j = ctx; j->trial; j++)
        see(j, m);
}

static void judge_init(struct judge *j, const struct spec *spec, const struct plot *plot,
                       struct trial *trial)
{
    *j = (struct judge){.spec = spec,
                        .plot = plot,
                        .trial = trial,
                        .happened =
                            (plot->closed_gate || spec_has_manual_steps(spec) ? EXCEPT(GATE) : 0) |
                            (plot->has_rival ? EXCEPT(TURN) : 0),
                        .succeeded_ms = NOT_YET,
                        .unexplained_ms = NOT_YET,
                        .partner_failed_ms = NOT_YET,
                        .release = {.fails_from_ms = NOT_YET, .started_ms = NOT_YET}};
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++) {
        const struct claim *c = proof_claim(trial->proof, attacked_ids[claim]);

        j->claims[claim] = c && c->verdict == CLAIM_HOLDS ? c : NULL;
        judge_stop(j, claim);
    }
}

int judge_life(struct swarm *from, const struct story *story, const struct spec *spec,
               const struct plot *plot, struct trial *trials, size_t count,
               struct story_result *ret_result)
{
    struct judge judges[TRIALS_MAX + 1] = {0};
    int code;

    assert(count <= TRIALS_MAX);
    for (size_t i = 0; i < count; i++)
        judge_init(&judges[i], spec, plot, &trials[i]);
    code = story_follow(from, story, on_moment, judges, ret_result);
    for (size_t i = 0; i < count; i++) {
        pass_time(&judges[i], plot->until_ms);
        rules_see_end(&judges[i]);
    }
    return code;
}
