/* The claims that `prove --rules` and `--turns` list, and the one about reverts in Git. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/enough_pods.h"
#include "engine/hash.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "tests/claims/judge.h"

#define STUCK_MS_MAX 600000 /* docs/operations/steering.md, "Limit concurrent releases" */

static ms_t longest_tick(const struct judge *j)
{
    return j->plot->hooks_ms + judge_pods_wait(j) + PODS_DRAIN_MS;
}

/* The time within which a whole tick begins and ends. */
static ms_t next_tick(const struct judge *j)
{
    return j->spec->analysis.interval_ms + 2 * longest_tick(j);
}

static void run_while(struct judge *j, enum attacked claim, bool runs, ms_t limit_ms)
{
    if (runs)
        judge_start(j, claim, j->now_ms, limit_ms);
    else
        judge_stop(j, claim);
}

static bool is_judged(const struct judge *j)
{
    return j->analysing && !j->release.was_copied;
}

static bool gets_no_verdict(const struct plot *p)
{
    return p->fault == FAULT_STARVES || p->fault == FAULT_UNREAD || p->fault == FAULT_BLINKS;
}

/* ---- turns ---- */

static bool is_moving(const struct standing_still *c)
{
    return phase_is_under_way(c->phase) && strcmp(c->phase, "Waiting") != 0;
}

static bool has_given_up_turn(const struct judge *j, const struct standing_still *c)
{
    ms_t deadline_ms = (ms_t)j->spec->progress_deadline_s * 1000;
    bool is_stopped = j->release.met_closed_gate || spec_has_manual_steps(j->spec);

    return (c == &j->own && is_stopped) ||
           j->now_ms - c->since_ms + SLACK_MS >=
               2 * j->spec->analysis.interval_ms +
                   (deadline_ms < STUCK_MS_MAX ? deadline_ms : STUCK_MS_MAX);
}

static bool waits_for_free_turn(const struct standing_still *c, const struct standing_still *other)
{
    return strcmp(c->phase, "Waiting") == 0 && !phase_is_under_way(other->phase);
}

static uint64_t hash_of_status(const struct story_moment *m)
{
    const cJSON *status = json_get(m->object, "status");
    char text[200];

    snprintf(text, sizeof text, "%s %s %d %d %d", m->phase, json_text(status, "lastAppliedSpec"),
             (int)json_int(status, "canaryWeight", 0), (int)json_int(status, "iterations", 0),
             (int)json_int(status, "failedChecks", 0));
    return fnv1a_64_text(FNV1A_64_INIT, text);
}

static void follow(struct judge *j, struct standing_still *c, const struct standing_still *other,
                   const struct story_moment *m)
{
    int weight = judge_weight(j->spec, m->share);
    bool was_moving = is_moving(c),
         rises = weight > c->weight && strcmp(m->phase, "Progressing") == 0;
    uint64_t status = hash_of_status(m);

    if (status != c->status)
        c->since_ms = j->now_ms;
    c->status = status;
    c->weight = weight;
    snprintf(c->phase, sizeof c->phase, "%s", m->phase);
    if (!j->plot->has_rival)
        return;
    if (rises || (is_moving(c) && !was_moving))
        judge_hold(j, ATTACK_TURNS, !is_moving(other) || has_given_up_turn(j, other),
                   "two releases move; seconds since the other did:",
                   (j->now_ms - other->since_ms) / 1000);
    run_while(j, ATTACK_TURNS,
              waits_for_free_turn(&j->rival, &j->own) ||
                  (waits_for_free_turn(&j->own, &j->rival) && !j->plot->closed_gate &&
                   !j->spec->calendar),
              next_tick(j));
}

void rules_see_rival(struct judge *j, const struct story_moment *m)
{
    follow(j, &j->rival, &j->own, m);
}

/* ---- steps ---- */

static bool has_forgiving_judge(const struct spec *s)
{
    for (uint32_t i = 0; i < s->analysis.metric_count; i++)
        if (s->analysis.metrics[i].judge.kind == JUDGE_CONSECUTIVE ||
            s->analysis.metrics[i].judge.kind == JUDGE_K_OF_N)
            return true;
    return false;
}

static bool can_pass(const struct judge *j)
{
    const struct plot *p = j->plot;
    bool cannot = gets_no_verdict(p) || (p->fault == FAULT_BAD && !has_forgiving_judge(j->spec));

    return !cannot || !j->release.is_first || j->spec->skip_analysis ||
           j->now_ms <= p->fault_ms + longest_tick(j) + SLACK_MS;
}

/* The new version gets more users, or is promoted. */
static void advanced(struct judge *j, bool is_first_step)
{
    if (!is_first_step)
        judge_hold(j, ATTACK_CHECKED, can_pass(j), "it advances without a check from", j->share);
    if (j->plot->closed_gate)
        judge_hold(j, ATTACK_GATE, !j->release.is_at_closed_gate, "it passes a closed gate from",
                   j->share);
    judge_hold(j, ATTACK_PAUSE, !j->paused, "it advances during a pause from", j->share);
}

/* A life sees the highest share of any rule, and a rule for a header or a cookie has 100 %. */
static bool shows_weights(const struct spec *s)
{
    return s->analysis.match_count == 0 && !s->analysis.has_session_affinity && !s->tester_header;
}

static void check_step(struct judge *j, int weight)
{
    int32_t next = pace_next_weight(j->spec, j->weight);

    if (next <= 0 && j->spec->watch_ms > 0)
        next = WEIGHT_TOTAL;
    while (next > 0 && next < weight && spec_share(j->spec, next) == spec_share(j->spec, j->weight))
        next = pace_next_weight(j->spec, next); /* few pods make two steps look the same */
    if (spec_strategy(j->spec) == STRATEGY_CANARY && shows_weights(j->spec))
        judge_hold(j, ATTACK_STEPS,
                   weight <= (next > 0 ? next : WEIGHT_TOTAL * (j->spec->watch_ms > 0)),
                   "the weight jumps to", weight);
}

/* Nine in ten of the pods are enough, and half of them after the deadline. */
static void check_room(struct judge *j, size_t ready, int share)
{
    bool is_overdue = j->now_ms - j->release.step_ms >= (ms_t)j->spec->progress_deadline_s * 1000;

    if (shows_weights(j->spec) && !j->spec->weight_by_pods && !(j->happened & EXCEPT(PRIMARY_DOWN)))
        judge_hold(j, ATTACK_CAPACITY,
                   (int64_t)ready * 10 >= pods_for_share(MESH_PODS, share) * (is_overdue ? 5 : 9),
                   "users move to so few pods:", (int64_t)ready);
}

static void users_move(struct judge *j, const struct story_moment *m)
{
    int weight = judge_weight(j->spec, m->share);

    j->release.is_at_closed_gate &= m->share > 0; /* it may earn the steps before it again */
    if (m->share > j->share)
        judge_hold(j, ATTACK_PODS_FIRST, m->ready[SIDE_CANARY] > 0, "a canary without pods gets",
                   m->share);
    else
        judge_hold(j, ATTACK_PODS_FIRST, m->ready[SIDE_PRIMARY] > 0 || m->ready[SIDE_CANARY] == 0,
                   "a primary without pods gets", WEIGHT_TOTAL - m->share);
    if (weight > j->weight && is_judged(j)) {
        advanced(j, j->weight == 0);
        check_step(j, weight);
        check_room(j, m->ready[SIDE_CANARY], m->share);
    } else if (m->share < j->share && j->release.was_copied && m->ready[SIDE_CANARY] >= MESH_PODS) {
        check_room(j, m->ready[SIDE_PRIMARY], WEIGHT_TOTAL - m->share);
    }
}

/* ---- what is said and done ---- */

/* Pods that all stop being ready fail a check of which only the status tells. */
static void said(struct judge *j, const struct story_moment *m)
{
    const char *text = m->text;

    if (text_begins(text, "Rolling back "))
        j->release.has_failed =
            j->release.failed > 0 || json_int(json_get(m->object, "status"), "failedChecks", 0) > 0;
    if (text_tells_promotion(text) && !j->release.was_copied) {
        advanced(j, false);
        judge_stop(j, ATTACK_WAY_BACK);
    } else if (strcmp(text, "Canary " TARGET_NAME "." STORY_NS " paused") == 0) {
        j->paused = true;
    } else if (text_begins(text, "Asking for a revert")) {
        judge_hold(j, ATTACK_GIT, j->release.has_failed || j->release.failed > 0,
                   "a revert in Git; failed checks:", 0);
        j->release.asked_git = true;
        run_while(j, ATTACK_GIT, j->under_way, longest_tick(j)); /* for its rollback */
    }
}

static void hook_called(struct judge *j, const char *url)
{
    size_t index = strtoul(strrchr(url, '/') + 1, NULL, 10);
    const struct hook_spec *hook = &j->spec->analysis.hooks[index];

    j->release.met_closed_gate |= hook == j->plot->closed_gate;
    j->release.is_at_closed_gate |= hook == j->plot->closed_gate;
    if (hook->type != HOOK_ROLLBACK)
        return;
    judge_stop(j, ATTACK_SWITCH);
    if (j->plot->fault == FAULT_RECALLED && hook == j->plot->rollback_hook &&
        j->now_ms > j->plot->fault_ms && j->share > 0 && is_judged(j))
        judge_start(j, ATTACK_WAY_BACK, j->now_ms, j->plot->takes_ms[index] + judge_pods_wait(j));
}

static void done_to_it(struct judge *j, const struct story_moment *m)
{
    const struct story_event *e = m->event;

    if (e->action == ACTION_DEPLOY) {
        j->may_start = true;
        j->owes_repair = strcmp(e->text, "v1") == 0 && strcmp(m->primary_version, "v1") != 0 &&
                         strcmp(m->phase, "Failed") == 0 && j->plot->fault == FAULT_NONE &&
                         !spec_has_manual_steps(j->spec);
    } else if (e->action == ACTION_PODS && e->sides[SIDE_CANARY] >= 0) {
        j->limits_new_pods = e->sides[SIDE_CANARY] != PODS_ALL;
    } else if (e->action == ACTION_COMMAND) {
        j->paused = false;
        judge_hold(j, ATTACK_COMMAND, true, "", 0); /* the bench's own rule judges the answer */
        if (strcmp(e->text, "abort") == 0 && j->share > 0 && is_judged(j))
            judge_start(j, ATTACK_WAY_BACK, j->now_ms, judge_pods_wait(j));
    }
}

static void release_ends(struct judge *j, bool failed)
{
    /* In place, the canary's pods become the primary's, so their trouble makes a promotion late. */
    if (failed && j->release.was_copied && j->spec->in_place && j->limits_new_pods)
        j->may_start = true;
    else if (j->release.was_copied && !(j->happened & EXCEPT(PRIMARY_DOWN)))
        judge_hold(j, ATTACK_FORWARD, !failed, "rolled back after the copy; share:", j->share);
    j->release.is_late = failed && j->release.was_copied;
    if (j->release.asked_git)
        judge_hold(j, ATTACK_GIT, failed, "a revert in Git without a rollback; share:", j->share);
    run_while(j, ATTACK_GIT,
              failed && is_judged(j) && j->release.has_failed && !j->release.asked_git &&
                  !(j->plot->partner_is_bad && j->release.failed < j->spec->analysis.threshold),
              0);
}

static void phase_seen(struct judge *j, const char *phase)
{
    if (j->under_way && !phase_is_under_way(phase)) {
        release_ends(j, strcmp(phase, "Failed") == 0);
    } else if (!j->under_way && phase_is_under_way(phase)) {
        const bool goes_on = j->release.is_late && strcmp(phase, "Promoting") == 0;

        judge_hold(j, ATTACK_REST, j->may_start || goes_on || gets_no_verdict(j->plot),
                   "a release starts by itself; share:", j->share);
        j->may_start = false;
    }
}

/* ---- what lasts ---- */

/* docs/reference/status.md has the record. */
static bool names_its_wait(const struct story_moment *m)
{
    static const char *const endless[] = {"gate", "approval", "window", "turn", "group", "resume"};
    const char *message =
        json_text(condition_find(json_get(m->object, "status"), "Release"), "message");
    const char *line = strrchr(message, '\n');
    cJSON *record = line ? json_parse(line, strlen(line), NULL) : NULL;
    const cJSON *waits = json_get(record, "waits");
    bool names = json_get(waits, "until") != NULL;

    for (size_t i = 0; i < sizeof endless / sizeof *endless; i++)
        names = names || strcmp(json_text(waits, "for"), endless[i]) == 0;
    json_free(record);
    return names;
}

static void watch_clocks(struct judge *j, const struct story_moment *m)
{
    const struct spec *s = j->spec;
    bool has_users = m->share > 0 && is_judged(j) && phase_is_under_way(m->phase);
    bool stands_still = phase_is_under_way(m->phase) && j->now_ms - j->own.since_ms > next_tick(j);
    bool could_move = m->ready[SIDE_PRIMARY] > 0 ||
                      (m->ready[SIDE_CANARY] > 0 && spec_strategy(s) != STRATEGY_AB);

    if (m->share == 0)
        judge_stop(j, ATTACK_WAY_BACK);
    if (!(j->happened & EXCEPT(PODS)))
        judge_hold(j, ATTACK_PODS_FIRST, !m->lost, "users meet no pod; share:", m->share);
    run_while(j, ATTACK_FOLLOW, m->lost && could_move && is_judged(j) && spec_has_routes(s),
              next_tick(j));
    run_while(j, ATTACK_SWITCH, has_users && j->plot->rollback_hook && !s->skip_analysis,
              next_tick(j));
    run_while(j, ATTACK_CLOCK,
              has_users && gets_no_verdict(j->plot) && j->now_ms >= j->plot->fault_ms &&
                  j->release.is_first && !j->paused && j->claims[ATTACK_UNJUDGED] &&
                  !(j->claims[ATTACK_UNJUDGED]->exceptions & j->happened & EXCEPT(GATE)),
              delay_sum(judge_value(j, ATTACK_UNJUDGED), judge_value(j, ATTACK_UNREAD)));
    /* The operator logs before it saves, so one look proves nothing. */
    if (!stands_still || names_its_wait(m))
        j->unexplained_ms = NOT_YET;
    else if (j->unexplained_ms == NOT_YET)
        j->unexplained_ms = j->now_ms;
    if (stands_still)
        judge_hold(j, ATTACK_WAITS, j->now_ms - next_tick(j) <= j->unexplained_ms,
                   "it stands still unexplained; seconds:", (j->now_ms - j->own.since_ms) / 1000);
}

void rules_see(struct judge *j, const struct story_moment *m)
{
    follow(j, &j->own, &j->rival, m);
    if (j->now_ms < j->plot->deploy_ms)
        return;
    if (m->kind == MOMENT_ACTION)
        done_to_it(j, m);
    else if (m->kind == MOMENT_SAID)
        said(j, m);
    else if (m->kind == MOMENT_HOOK)
        hook_called(j, m->text);
    if (m->share != j->share)
        users_move(j, m);
    phase_seen(j, m->phase);
    watch_clocks(j, m);
    if (j->owes_repair && strcmp(m->primary_version, "v1") == 0) {
        judge_hold(j, ATTACK_REPAIR, true, "", 0);
        j->owes_repair = false;
    }
}

void rules_see_end(struct judge *j)
{
    if (j->owes_repair)
        judge_hold(j, ATTACK_REPAIR, false,
                   "the primary keeps a version that failed; share:", j->share);
}
