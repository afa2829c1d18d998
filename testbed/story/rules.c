#include "testbed/story/rules.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/num.h"
#include "testbed/story/watch.h"

/* What requests take, and an operator that looks a moment later. */
#define SLACK_MS 10000
#define TICK_MS 3000     /* a tick that has begun goes by what it has read */
#define UNREAD_MS 600000 /* the least time that metrics may be unread */
#define UPDATE_MS 600000 /* a rolling update has the deadline of its Deployment */
#define PATIENCE_MS 60000 /* for pods before users come back, for a write that was refused */

static const char *const names[] = {
#define NAME(id, key, name) [RULE_##id] = name,
    STORY_RULES(NAME)
#undef NAME
};

const char *story_rule_name(enum story_rule rule)
{
    return names[rule];
}

const char *story_rule_switch(enum story_rule rule)
{
    static const char *const switches[] = {
#define SWITCH(id, key, name) [RULE_##id] = key,
        STORY_RULES(SWITCH)
#undef SWITCH
    };
    return switches[rule];
}

static void broken(struct stage *s, enum story_rule rule, const struct watched *w, const char *text)
{
    if (!(s->story->rules & ~s->broken_rules & RULE_BIT(rule)))
        return;
    s->broken_rules |= RULE_BIT(rule);
    if (s->result->broken_rule == NULL)
        s->result->broken_rule = names[rule];
    facts_wrong(s, 0, "%s: %s: %s", names[rule], w->name, text);
}

/* ---- what the Canary asks for ---- */

static ms_t duration_of(const char *text, ms_t otherwise)
{
    const char *unit;
    size_t unit_len;
    int64_t ns;

    return *text && duration_parse(text, strlen(text), &ns, &unit, &unit_len) == DURATION_OK
               ? ns / 1000000
               : otherwise;
}

struct asked {
    ms_t interval_ms, deadline_ms;
    int64_t threshold;
    int64_t step;       /* 0 = it has no equal steps */
    int64_t weight_max; /* the last step may overshoot maxWeight */
    unsigned checks;    /* at least, before a promotion */
    unsigned more_checks; /* that a long first step and a watch add */
    bool watches, at_once;
    const cJSON *metrics, *webhooks;
    bool skips;
};

static const cJSON *annotations_of(const struct stage *s, const struct watched *w)
{
    return json_at(stage_canary(s, w->name), "metadata", "annotations", NULL);
}

/* So many checks fit into a length of time. */
static unsigned checks_in(ms_t length_ms, const struct asked *a)
{
    return (unsigned)((length_ms + a->interval_ms - 1) / a->interval_ms);
}

static void add_annotations(const cJSON *annotations, struct asked *a)
{
    const char *step = strchr(json_text(annotations, "coalmine.dev/step-lengths"), '=');
    ms_t watch_ms = duration_of(json_text(annotations, "coalmine.dev/watch"), 0),
         step_ms = duration_of(step ? step + 1 : "", a->interval_ms);

    a->watches = watch_ms > 0;
    a->at_once = strcmp(json_text(annotations, "coalmine.dev/rollback"), "at-once") == 0;
    a->more_checks = checks_in(watch_ms, a) + checks_in(step_ms, a) - 1;
}

static struct asked asked_by(const struct stage *s, const struct watched *w)
{
    const cJSON *spec = json_get(stage_canary(s, w->name), "spec"),
                *analysis = json_get(spec, "analysis"), *steps = json_get(analysis, "stepWeights");
    int64_t step = json_int(analysis, "stepWeight", 0), most = json_int(analysis, "maxWeight", 100);
    struct asked a = {.interval_ms = duration_of(json_text(analysis, "interval"), 60000),
                      .deadline_ms = json_int(spec, "progressDeadlineSeconds", 600) * 1000,
                      .threshold = json_int(analysis, "threshold", 0),
                      .step = step,
                      .weight_max = step > 0 ? most + step - 1 : 100,
                      .checks = (unsigned)json_int(analysis, "iterations", 0),
                      .metrics = json_get(analysis, "metrics"),
                      .webhooks = json_get(analysis, "webhooks"),
                      .skips = json_bool(spec, "skipAnalysis", false)};

    if (a.checks == 0)
        a.checks = steps ? (unsigned)json_count(steps)
                   : step > 0 && step < most ? (unsigned)((most + step - 1) / step)
                                             : 1;
    add_annotations(annotations_of(s, w), &a);
    return a;
}

static bool is_bad(const struct story_reading *r, const cJSON *metric)
{
    const cJSON *range = json_get(metric, "thresholdRange"), *min = json_get(range, "min"),
                *max = json_get(range, "max");

    return r->kind == READING_VALUE && ((cJSON_IsNumber(min) && r->value < min->valuedouble) ||
                                        (cJSON_IsNumber(max) && r->value > max->valuedouble));
}

static const char *metric_name(const cJSON *metric)
{
    const char *template = json_text(json_get(metric, "templateRef"), "name");

    return *template ? template : json_text(metric, "name");
}

static bool is_only_observed(const struct stage *s, const struct watched *w, const cJSON *metric)
{
    const char *list = json_text(annotations_of(s, w), "coalmine.dev/observe-only"),
               *name = json_text(metric, "name");

    for (; *list; list += strcspn(list, ",")) {
        list += strspn(list, ", ");
        if (strcspn(list, ",") == strlen(name) && strncmp(list, name, strlen(name)) == 0)
            return true;
    }
    return false;
}

/* Does a metric that can be read say that this version fails? */
static bool is_failing(const struct stage *s, const struct watched *w, const struct asked *a)
{
    const cJSON *metric;

    cJSON_ArrayForEach(metric, a->metrics)
    {
        struct story_reading r =
            answers_reading(s, metric_name(metric), w->seen.version[SIDE_CANARY]);

        if (r.requests < 0 && is_bad(&r, metric) && !is_only_observed(s, w, metric))
            return true;
    }
    return false;
}

/* What the newest answer of the gates of this type is: open or not. */
static bool has_gate(const struct stage *s, const struct asked *a, const char *type, bool open)
{
    const cJSON *hook;

    cJSON_ArrayForEach(hook, a->webhooks)
    {
        if (strcmp(json_text(hook, "type"), type) == 0 &&
            (answers_hook(s, json_text(hook, "name")).status < 300) == open)
            return true;
    }
    return false;
}

/* ---- what is so ---- */

static bool is_rest(const char *phase)
{
    return strcmp(phase, "Initialized") == 0 || strcmp(phase, "Succeeded") == 0 ||
           strcmp(phase, "Failed") == 0;
}

/* Users are on a version that is not the primary's. */
static bool serves_new(const struct seen *seen)
{
    return seen->there && seen->users.share[SIDE_CANARY] > 0 && seen->revision[SIDE_PRIMARY] &&
           !seen->alike;
}

/* May this fault keep users from coming back? */
static bool is_of_routes(const struct story_fault *f)
{
    return f->plural && strcmp(f->plural, "events") != 0;
}

static bool is_of_primary(const struct story_fault *f)
{
    return f->name && strcmp(f->plural, "deployments") == 0 && strstr(f->name, "-primary");
}

/* Each of them may have taken a tick. */
static int64_t refusals(const struct stage *s)
{
    int64_t count = 0;

    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &s->past[i].event->fault;

        count += is_of_routes(f) && !is_of_primary(f) ? s->past[i].met : 0;
    }
    return count;
}

/* Does the API server refuse every request of some kind just now: for the primary, or for others?
 */
static bool is_refusing(const struct stage *s, bool primary)
{
    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &s->past[i].event->fault;

        if (is_of_routes(f) && is_of_primary(f) == primary && f->holds == NULL && f->times < 0 &&
            (f->for_ms == MS_NEVER || stage_now(s) < s->past[i].at_ms + f->for_ms))
            return true;
    }
    return false;
}

/* Can users not be moved just now? A frozen primary is no excuse: it keeps nobody from going back.
 */
static bool is_blocked(const struct stage *s)
{
    return is_refusing(s, false);
}

/* Does the server refuse every change of the routes but that of their weights? */
static bool only_weights_change(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->fault.holds)
            return true;
    }
    return false;
}

static bool has_happened(const struct stage *s, enum story_deed deed)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->deed == deed)
            return true;
    }
    return false;
}

static bool is_halted(const struct stage *s, const struct watched *w)
{
    return w->paused_ms != MS_NEVER || w->pause_may_last ||
           json_bool(json_get(stage_canary(s, w->name), "spec"), "suspend", false);
}

/* Was a request refused without which no users come back? */
static bool was_refused(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (is_of_routes(&s->past[i].event->fault))
            return true;
    }
    return false;
}

/* Can it be that no check is made? Then the clock of those without one ends the release. */
static bool is_hindered(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_event *e = s->past[i].event;

        if (e->fault.holds || e->deed == DEED_EDIT || (e->deed == DEED_APPLY && e->object))
            return true;
    }
    return false;
}

/* Has nothing happened but releases, and what metrics say? */
static bool is_plain(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        enum story_deed deed = s->past[i].event->deed;

        if (deed != DEED_DEPLOY && deed != DEED_METRICS && deed != DEED_NOTE && deed != DEED_HOOK)
            return false;
    }
    return true;
}

/* Have pods fallen, or has somebody else moved users? Then steps and the watch may be skipped. */
static bool is_disturbed(const struct stage *s)
{
    return has_happened(s, DEED_PODS) || has_happened(s, DEED_SCALE) ||
           has_happened(s, DEED_ROUTES);
}

static bool is_analysing(const struct seen *seen)
{
    return !seen->alike && (strcmp(seen->phase, "Progressing") == 0 ||
                            strcmp(seen->phase, "WaitingPromotion") == 0);
}

static const char *group_of(const struct stage *s, const struct watched *w)
{
    return json_text(annotations_of(s, w), "coalmine.dev/group");
}

/* Is `other` another member of the group of `w`? */
static bool is_partner(const struct stage *s, const struct watched *w, const struct watched *other)
{
    return other != w && *group_of(s, w) && strcmp(group_of(s, w), group_of(s, other)) == 0;
}

/* ---- over time ---- */

static void count(ms_t *clock, bool runs, bool stands, ms_t ms)
{
    if (runs)
        *clock += ms;
    else if (!stands)
        *clock = 0;
}

static ms_t greater(ms_t a, ms_t b)
{
    return a > b ? a : b;
}

/* For how long users may be on a version that fails: until `threshold` checks have, or one check
 * during the watch. */
static ms_t failing_ms_max(const struct stage *s, const struct watched *w, const struct asked *a)
{
    bool watching = a->watches && w->seen.users.share[SIDE_CANARY] == 100 && !is_disturbed(s);
    int64_t checks = watching ? 1 : a->at_once ? a->threshold : a->threshold + 1;
    ms_t most = (checks + 1 + refusals(s)) * a->interval_ms;

    return is_hindered(s) ? most + greater(a->deadline_ms, a->threshold * a->interval_ms) : most;
}

/* Users who return wait for their pods, and a server may ask to come later: a minute each. */
static ms_t excused_ms(const struct stage *s, const struct watched *w)
{
    return (w->short_ms < PATIENCE_MS ? w->short_ms : PATIENCE_MS) +
           (refusals(s) > 0 ? PATIENCE_MS : 0) + SLACK_MS;
}

/* Users on the new version, while the primary could take them. */
static void judge_serving(struct stage *s, struct watched *w, const struct asked *a, ms_t ms)
{
    bool new = serves_new(&w->seen) && w->seen.users.ready[SIDE_PRIMARY] > 0,
         stands = new && (is_halted(s, w) || is_blocked(s)), refused = was_refused(s);
    ms_t most = greater(a->deadline_ms, a->threshold * a->interval_ms);
    size_t pods = w->seen.users.ready[SIDE_PRIMARY];

    count(&w->short_ms, new && (pods < w->served || pods < w->began_with),
          new || !is_rest(w->seen.phase), ms);
    count(&w->unjudged_ms, new && !stands, stands, ms);
    count(&w->unchecked_ms, !is_rest(w->seen.phase), false, ms);
    count(&w->failing_ms, new && !stands && is_failing(s, w, a), stands, ms);
    count(&w->unseen_ms, new && w->unseen && !is_blocked(s), false, ms);
    if (w->unread) /* that has a limit of its own, and the other one goes on after it */
        most += greater(most, UNREAD_MS);
    if (a->metrics && w->unjudged_ms > most + (2 + refusals(s)) * a->interval_ms + excused_ms(s, w))
        broken(s, RULE_JUDGED, w, "users stay on a version that nobody judges");
    if (w->failing_ms > failing_ms_max(s, w, a) + excused_ms(s, w))
        broken(s, refused ? RULE_WAY_BACK : RULE_JUDGED, w, "users stay on a version that fails");
    if (w->unseen_ms > a->interval_ms + excused_ms(s, w))
        broken(s, RULE_JUDGED, w, "users are on a version that came during a pause");
}

/* A person wants the release back, or its switch does, whether it has users or not. */
static void judge_way_back(struct stage *s, struct watched *w, const struct asked *a, ms_t ms)
{
    bool new = !w->seen.alike,
         called = w->called_back &&serves_new(&w->seen) && w->seen.users.ready[SIDE_PRIMARY] > 0,
         switched =
             new &&strcmp(w->seen.phase, "Progressing") == 0 && has_gate(s, a, "rollback", true);
    /* Once the users are back, only the phase is missing. Each refusal may cost it a tick. */
    int64_t ticks = serves_new(&w->seen) ? 1 : 1 + refusals(s);

    count(&w->unwanted_ms, (called || switched) && !is_blocked(s), called || switched, ms);
    if (w->unwanted_ms > ticks * a->interval_ms + excused_ms(s, w))
        broken(s, RULE_WAY_BACK, w, "a release goes on that was called back");
}

/* A release that has no users yet, and lacks pods: it gets them in time, or is given up. */
static void judge_waiting(struct stage *s, struct watched *w, const struct asked *a, ms_t ms)
{
    bool waits = strcmp(w->seen.phase, "Progressing") == 0 && !serves_new(&w->seen) &&
                 w->seen.lacks_pods && !w->seen.alike && w->seen.users.ready[SIDE_PRIMARY] > 0,
         stands = waits && (is_halted(s, w) || is_blocked(s) || only_weights_change(s));
    ms_t deadline_ms;

    w->rolled = w->rolled || w->seen.updates[SIDE_CANARY];
    deadline_ms = greater(a->deadline_ms, w->rolled ? UPDATE_MS : 0);
    count(&w->waiting_ms, waits && !stands, stands, ms);
    if (w->waiting_ms >
        greater(deadline_ms, a->threshold * a->interval_ms) + 2 * a->interval_ms + excused_ms(s, w))
        broken(s, RULE_JUDGED, w, "a release waits for pods for ever");
}

static bool has_left_mesh(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->deed == DEED_RESTART && s->past[i].event->options.mesh_provider)
            return true;
    }
    return false;
}

/* Whose doing is it that users are nowhere? */
static enum story_rule rule_of_nowhere(const struct stage *s)
{
    return has_left_mesh(s) ? RULE_RELEASES : s->watched_count > 1 ? RULE_SHARING : RULE_NOWHERE;
}

/* One side has no pods, and the other has some. */
static void judge_nowhere(struct stage *s, struct watched *w, const struct asked *a, ms_t ms)
{
    const struct users *u = &w->seen.users;
    bool lost = false, rests = is_rest(w->seen.phase), same = w->seen.alike,
         unreleased = !same && (rests || strcmp(w->seen.phase, "Waiting") == 0);
    /* No weight moves those who do not match an A/B test, or who still use the mesh before. */
    bool unmatched = u->share[SIDE_CANARY] == 100 && (only_weights_change(s) || has_left_mesh(s));

    for (int i = 0; i < SIDES; i++) {
        enum story_side other = i == SIDE_PRIMARY ? SIDE_CANARY : SIDE_PRIMARY;

        /* nobody is led to a version before its release, and without shares nobody at all */
        if (u->share[i] > 0 && u->ready[i] == 0 && u->ready[other] > 0 &&
            !(i == SIDE_PRIMARY && (unreleased || u->fixed || unmatched)))
            lost = true;
    }
    count(&w->nowhere_ms, lost && !is_blocked(s), lost, ms);
    w->misled = w->misled && lost;
    if (w->nowhere_ms >
        (w->misled ? 0 : a->interval_ms) + (refusals(s) > 0 ? PATIENCE_MS : 0) + SLACK_MS)
        broken(s, rule_of_nowhere(s), w,
               "users are led to a side without pods, and the other has some");
    if (lost && rests && same && s->watched_count > 1 && !w->misled &&
        !has_happened(s, DEED_ROUTES))
        broken(s, RULE_SHARING, w, "another Canary's release leads users astray");
}

static size_t entry_of(struct watched *w, uint64_t revision)
{
    size_t i = 0;

    while (i < w->checked_count && w->checked[i].revision != revision)
        i++;
    if (i == w->checked_count && i < CHECKED_MAX) {
        w->checked[i].revision = revision;
        w->checked_count++;
    }
    return i < CHECKED_MAX ? i : CHECKED_MAX - 1;
}

/* ---- groups ---- */

/* Has another member of its group taken fewer steps, though it has more to take? */
static bool is_ahead(const struct stage *s, const struct watched *w, const struct asked *a)
{
    for (size_t i = 0; a->step > 0 && i < s->watched_count; i++) {
        const struct watched *other = &s->watched[i];
        int share = other->seen.users.share[SIDE_CANARY];
        struct asked b;

        if (!is_partner(s, w, other) || !is_analysing(&other->seen))
            continue;
        b = asked_by(s, other);
        if (b.step > 0 && share + b.step <= b.weight_max &&
            share / b.step < w->seen.users.share[SIDE_CANARY] / a->step)
            return true;
    }
    return false;
}

/* Members take each step together, and go back together. */
static void judge_group(struct stage *s, struct watched *w, const struct seen *now, bool foreign)
{
    bool fails = is_analysing(&w->seen) && strcmp(now->phase, "Failed") == 0,
         advances = now->users.share[SIDE_CANARY] > w->seen.users.share[SIDE_CANARY] && !foreign &&
                    now->users.ready[SIDE_PRIMARY] > 0;

    if (advances && w->ahead_ms > TICK_MS + (refusals(s) > 0 ? PATIENCE_MS : 0))
        broken(s, RULE_SHARING, w, "a member of a group leaves another one behind");
    for (size_t i = 0; fails && i < s->watched_count; i++) {
        struct watched *other = &s->watched[i];

        /* a person's promote goes before the group */
        if (is_partner(s, w, other) && is_analysing(&other->seen) &&
            !other->checked[entry_of(other, other->seen.revision[SIDE_CANARY])].vouched)
            other->called_back = true;
    }
    /* A member that went back for another one's fault is tried again with the group. */
    if (*group_of(s, w) && !is_rest(w->seen.phase) && strcmp(now->phase, "Failed") == 0 &&
        w->failed < asked_by(s, w).threshold)
        w->again = true;
}

/* ---- who may be the primary ---- */

/* Copies of configs and the pods that read them are written one after the other: what stands for a
 * while counts. */
static void judge_primary(struct stage *s, struct watched *w, const struct asked *a, ms_t ms)
{
    size_t i;

    if (!w->seen.there || w->seen.revision[SIDE_PRIMARY] == 0)
        return;
    w->promoted_ms += ms;
    i = entry_of(w, w->seen.revision[SIDE_PRIMARY]);
    if (w->promoted_ms < PATIENCE_MS || w->checked[i].vouched || a->skips || !a->metrics)
        return;
    if (w->checked[i].good >= w->needed)
        w->checked[i].vouched = true;
    else
        broken(s, s->watched_count > 1 ? RULE_SHARING : has_happened(s, DEED_COMMAND) ? RULE_WORD : RULE_RELEASES, w,
               "what runs as the primary has not passed its checks");
}

void rules_time(struct stage *s, struct watched *w, ms_t ms)
{
    struct asked a;

    if (s->story->rules == 0 || !w->seen.there)
        return;
    a = asked_by(s, w);
    judge_serving(s, w, &a, ms);
    judge_way_back(s, w, &a, ms);
    judge_waiting(s, w, &a, ms);
    judge_nowhere(s, w, &a, ms);
    judge_primary(s, w, &a, ms);
    count(&w->ahead_ms, is_ahead(s, w, &a), false, ms);
    count(&w->closed_ms, has_gate(s, &a, "confirm-promotion", false), false, ms);
    count(&w->awaited_ms, w->grown || w->seen.wanted[SIDE_PRIMARY] >= (int64_t)w->served, false,
          ms);
}

/* ---- with each write ---- */

/* A promotion is no reason to take pods from production. */
static void judge_pods(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const char *target = stage_target(stage_canary(s, w->name));
    size_t len = strlen(target);
    int64_t was = json_int(json_get(write->before, "spec"), "replicas", 0),
            now = json_int(json_get(write->after, "spec"), "replicas", 0);

    if (strcmp(write->resource, "deployments") != 0 || strncmp(write->name, target, len) != 0 ||
        strcmp(write->name + len, "-primary") != 0 ||
        strncmp(write->user, "coalmine-", strlen("coalmine-")) != 0)
        return;
    if (w->scaled && now < was)
        broken(s, RULE_ENOUGH, w, "production has fewer pods after a promotion");
    if (now > was && (size_t)now >= w->served)
        w->grown = true;
    if (now < was && w->served > (size_t)now)
        w->served = (size_t)now; /* the manifest wants fewer */
}

/* The ready pods of a side, without those that a rolling update adds for a moment. */
static size_t lasting_pods(const struct seen *seen, enum story_side side)
{
    size_t ready = seen->users.ready[side], wanted = (size_t)seen->wanted[side];

    return seen->updates[side] && ready > wanted ? wanted : ready;
}

/*
 * Users come back to the primary: it has as many pods as served them, or has asked for them a
 * minute ago, or the others have none, or the server refuses them.
 */
static void judge_return(struct stage *s, struct watched *w, const struct seen *seen, bool foreign)
{
    const struct users *was = &w->seen.users, *now = &seen->users;
    size_t needed = (w->served * (size_t)now->share[SIDE_PRIMARY] + 99) / 100;
    /* Users whom somebody leads to an idle canary say nothing about the load. */
    bool stray = is_rest(seen->phase) && (foreign || w->led_astray);
    /* A refusal may use up the minute before the pods are asked for. */
    ms_t waited_ms = refusals(s) > 0 ? greater(w->awaited_ms, w->short_ms) : w->awaited_ms;

    if (was->known && !foreign && !stray && !is_blocked(s) && !is_refusing(s, true) &&
        !now->fixed && now->share[SIDE_CANARY] < was->share[SIDE_CANARY] &&
        now->ready[SIDE_PRIMARY] < needed && now->ready[SIDE_CANARY] > 0 &&
        waited_ms < PATIENCE_MS - SLACK_MS)
        broken(s, RULE_ENOUGH, w, "users come back to a primary that has not the pods for them");
    w->grown = w->grown && now->share[SIDE_CANARY] > 0;
    w->led_astray = stray && now->share[SIDE_CANARY] > 0;
    if (now->known && (now->share[SIDE_CANARY] == 0 || (now->share[SIDE_PRIMARY] == 0 && !stray)))
        w->served = lasting_pods(seen, now->share[SIDE_CANARY] == 0 ? SIDE_PRIMARY : SIDE_CANARY);
}

/* Blue/green moves all users on a yes, and copies in the next tick. */
static ms_t yes_lasts_ms(const struct watched *w, const struct asked *a)
{
    const struct users *u = &w->seen.users;

    return TICK_MS + (u->fixed || u->share[SIDE_PRIMARY] == 0 ? a->interval_ms : 0);
}

static void judge_word(struct stage *s, struct watched *w, const struct seen *now, bool foreign)
{
    struct asked a = asked_by(s, w);
    bool promoted = w->seen.revision[SIDE_PRIMARY] &&
                    now->revision[SIDE_PRIMARY] != w->seen.revision[SIDE_PRIMARY],
         by_hand = promoted && w->checked[entry_of(w, now->revision[SIDE_CANARY])].vouched;
    int share = now->users.share[SIDE_CANARY];
    /* Users leave a primary without pods also during a pause. */
    bool advanced =
        share > w->seen.users.share[SIDE_CANARY] && !foreign && now->users.ready[SIDE_PRIMARY] > 0;

    if (share != w->seen.users.share[SIDE_CANARY] || stage_now(s) == w->edited_ms)
        w->lowered = stage_now(s) == w->edited_ms && share > a.weight_max && share < 100;

    if (w->paused_ms != MS_NEVER && stage_now(s) > w->paused_ms + PATIENCE_MS &&
        (promoted || advanced))
        broken(s, RULE_WORD, w, "a release goes on that a person has paused");
    if (promoted && !by_hand && w->closed_ms > yes_lasts_ms(w, &a))
        broken(s, RULE_WORD, w, "a release is promoted while its gate is closed");
    if (promoted && *w->aborted && strcmp(w->aborted, now->version[SIDE_PRIMARY]) == 0)
        broken(s, RULE_WORD, w, "an aborted version is promoted, and nobody has released it again");
    if (promoted && !by_hand && w->lowered && stage_now(s) > w->edited_ms + TICK_MS)
        broken(s, RULE_RELEASES, w, "an edit of the Canary promotes");
}

/* Has a check failed, or has there been none for the deadline and for `threshold` intervals? */
static bool may_fail(const struct stage *s, const struct watched *w)
{
    struct asked a = asked_by(s, w);
    bool budget = json_get(annotations_of(s, w), "coalmine.dev/metric-error-budget") != NULL;
    ms_t least_ms = greater(a.threshold * a.interval_ms, budget ? 0 : a.deadline_ms);

    return w->failed > 0 || w->unchecked_ms + TICK_MS >= least_ms;
}

/* A release that nobody called back is rolled back only for its own fault, or for its group's. */
static void judge_end(struct stage *s, struct watched *w, const struct seen *now)
{
    if (strcmp(now->phase, "Failed") != 0 || strcmp(w->seen.phase, "Progressing") != 0 ||
        !is_plain(s) || may_fail(s, w))
        return;
    for (size_t i = 0; i < s->watched_count; i++) {
        const struct watched *other = &s->watched[i];

        if (is_partner(s, w, other) &&
            (may_fail(s, other) || strcmp(other->seen.phase, "Failed") == 0))
            return;
    }
    broken(s, RULE_JUDGED, w, "a release is rolled back that has not failed");
}

static void judge_start(struct stage *s, struct watched *w, const struct seen *now)
{
    bool starts = is_rest(w->seen.phase) &&
                  (strcmp(now->phase, "Progressing") == 0 || strcmp(now->phase, "Waiting") == 0);

    if (!is_rest(w->seen.phase) && strcmp(now->phase, "Initialized") == 0)
        w->begun = now->whole;
    if (!is_rest(w->seen.phase) && strcmp(now->phase, "Failed") == 0 && w->unread)
        w->again = true; /* it is tried again when its metrics are back */
    if (!starts)
        return;
    /* A revert may land in the very tick that starts the release. */
    if (w->begun == now->whole && !w->again && stage_now(s) > w->pushed_ms + TICK_MS)
        broken(s, RULE_RELEASES, w, "a rollout begins, and nobody has released anything");
    w->begun = now->whole;
    w->again = false;
    w->failed = 0;
    w->overwritten = false;
    w->rolled = stage_now(s) < w->pushed_ms + TICK_MS; /* the push and the pods come together */
    w->began_needing = asked_by(s, w).checks;
    w->began_with = now->users.ready[SIDE_PRIMARY];
}

/* Does this write come from the operator, or a controller? */
static bool is_foreign(const struct simkube_write *write)
{
    return strcmp(write->user, "admin") == 0;
}

/* An abort is obeyed when the release fails at once: it may also have come too late. */
static void judge_abort(struct stage *s, struct watched *w, const struct seen *now)
{
    bool obeyed = stage_now(s) < w->abort_due_ms && stage_now(s) > w->pushed_ms + TICK_MS;

    if (strcmp(now->phase, "Failed") != 0 || strcmp(w->seen.phase, "Failed") == 0)
        return;
    if (obeyed)
        snprintf(w->aborted, sizeof(w->aborted), "%s", w->started);
    /* A promotion may fail because the primary does not get ready. A release may also fail just
     * after its target was reverted, or be a revert that repairs the primary. */
    if (!is_rest(w->seen.phase) && now->revision[SIDE_PRIMARY] == now->revision[SIDE_CANARY] &&
        w->overwritten && strcmp(w->started, now->version[SIDE_PRIMARY]) == 0 &&
        (int64_t)now->users.ready[SIDE_PRIMARY] >= now->wanted[SIDE_PRIMARY] &&
        !now->updates[SIDE_PRIMARY])
        broken(s, obeyed ? RULE_WORD : RULE_JUDGED, w, "what the primary runs is rolled back to itself");
}

/* The status names another release. What is pushed later is not this one. */
static void note_release(struct watched *w, const struct seen *now,
                         const struct simkube_write *write)
{
    if (strcmp(write->name, w->name) != 0 ||
        json_equal(json_at(write->before, "status", "lastAppliedSpec", NULL),
                   json_at(write->after, "status", "lastAppliedSpec", NULL)))
        return;
    memcpy(w->started, now->version[SIDE_CANARY], sizeof(w->started));
    w->failed = 0;
}

void rules_change(struct stage *s, struct watched *w, const struct seen *now,
                  const struct simkube_write *write)
{
    if (s->story->rules == 0 || !now->there)
        return;
    judge_pods(s, w, write);
    judge_return(s, w, now, is_foreign(write));
    judge_word(s, w, now, is_foreign(write));
    judge_group(s, w, now, is_foreign(write));
    judge_start(s, w, now);
    judge_end(s, w, now);
    note_release(w, now, write);
    judge_abort(s, w, now);
    if (users_are_lost(&now->users) && !users_are_lost(&w->seen.users))
        w->misled = is_foreign(write) && strcmp(write->resource, "pods") != 0 &&
                    strcmp(write->resource, "deployments") != 0;
    if (now->revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY]) {
        /* A plain annotation also means the release that is applied together with it. */
        if (stage_now(s) < w->annotated_ms + TICK_MS && is_rest(w->seen.phase))
            w->checked[entry_of(w, now->revision[SIDE_CANARY])].vouched = true;
        w->unseen = w->paused_ms != MS_NEVER && now->revision[SIDE_CANARY] != w->paused_on;
        w->waiting_ms = 0;
        w->pushed_ms = stage_now(s);
    }
    if (now->users.ready[SIDE_CANARY] > w->seen.users.ready[SIDE_CANARY] &&
        now->updates[SIDE_CANARY])
        w->waiting_ms = 0; /* a Deployment counts its deadline from its last progress */
    if (w->paused_ms == MS_NEVER && now->users.share[SIDE_CANARY] == 0)
        w->unseen = false; /* it starts like any other release */
    if (w->seen.revision[SIDE_PRIMARY] == 0 && now->revision[SIDE_PRIMARY]) /* installed */
        w->checked[entry_of(w, now->revision[SIDE_PRIMARY])].vouched = true;
    if (now->revision[SIDE_PRIMARY] != w->seen.revision[SIDE_PRIMARY]) {
        struct asked a = asked_by(s, w);

        w->promoted_ms = 0;
        w->overwritten = true;
        w->pause_may_last = false;
        if (w->began_needing > 0 && w->began_needing < a.checks)
            a.checks = w->began_needing; /* an edit may come too late to add steps */
        w->needed = a.checks + (is_disturbed(s) ? 0 : a.more_checks);
        w->scaled = false;
        w->promoted_pods = now->wanted[SIDE_PRIMARY];
    }
    if (!serves_new(now))
        w->called_back = false;
}

/* ---- what people and metrics say ---- */

static void hear_command(struct watched *w, const struct story_event *e, ms_t now_ms)
{
    const struct seen *seen = &w->seen;

    w->before_command = (struct steering){.command = e->text,
                                          .paused_ms = w->paused_ms,
                                          .called_back = w->called_back,
                                          .abort_due_ms = w->abort_due_ms};
    w->paused_on = seen->revision[SIDE_CANARY];
    w->pause_may_last = false;
    if (strcmp(e->text, "pause") == 0)
        w->paused_ms = now_ms;
    else
        w->paused_ms = MS_NEVER;
    w->called_back = strcmp(e->text, "abort") == 0 && serves_new(seen);
    w->abort_due_ms = LONG_AGO;
    if (strcmp(e->text, "abort") == 0) /* at rest it may be refused, and the release fail later */
        w->abort_due_ms = now_ms + (is_rest(seen->phase) ? SLACK_MS : PATIENCE_MS);
    w->aborted[0] = '\0';
    w->again = w->again || strcmp(e->text, "retry") == 0 || strcmp(e->text, "promote") == 0;
    if (strcmp(e->text, "promote") == 0 &&
        (e->seen == NULL || strcmp(e->seen, seen->version[SIDE_CANARY]) == 0))
        w->checked[entry_of(w, seen->revision[SIDE_CANARY])].vouched = true;
}

/* Does the operator say that it does not obey this command? No spec is an excuse against an abort.
 */
static bool is_refusal(const char *text, const char *command)
{
    static const char *const starts[] = {"Did not ", "Too late to ", "Nothing to ", "Cannot ",
                                         "cannot "};

    for (size_t i = 0; i < sizeof(starts) / sizeof(starts[0]); i++) {
        size_t len = strlen(starts[i]);

        if (strncmp(text, starts[i], len) == 0 &&
            strncmp(text + len, command, strlen(command)) == 0)
            return strncmp(text, "cannot abort", strlen("cannot abort")) != 0;
    }
    return false;
}

/* The last command has had no effect. */
static void undo_command(struct watched *w)
{
    struct steering *before = &w->before_command;
    bool aborts = strcmp(before->command, "abort") == 0;

    if (aborts)
        w->aborted[0] = '\0'; /* if the release has failed meanwhile, it did so by itself */
    if (aborts || strcmp(before->command, "retry") == 0)
        w->pause_may_last = before->paused_ms != MS_NEVER; /* these end it as soon as they begin */
    else
        w->paused_ms = before->paused_ms;
    w->called_back = before->called_back;
    w->abort_due_ms = before->abort_due_ms;
    before->command = NULL;
}

void rules_said(struct watched *w, const char *text)
{
    struct steering *before = &w->before_command;

    if (before->command == NULL)
        return;
    before->taken = before->taken || strstr(text, " asked for by ");
    if (is_refusal(text, before->command))
        undo_command(w);
}

/* A manifest may wipe out a command that no process has taken, or one that a process takes along.
 */
static void lose_command(const struct stage *s, struct watched *w, const struct story_event *e)
{
    struct steering *before = &w->before_command;

    if (e->deed == DEED_RESTART)
        w->restarted_ms = stage_now(s);
    before->wiped_out = before->wiped_out || e->deed == DEED_REPLACE;
    if (before->command == NULL || !before->wiped_out || stage_now(s) > w->restarted_ms + SLACK_MS)
        return;
    if (!before->taken)
        undo_command(w);
    else if (strcmp(before->command, "promote") == 0 && !w->overwritten)
        w->pause_may_last = before->paused_ms != MS_NEVER;
}

/* A manifest with `promote` in it is a person's word the first time that it is applied. */
static bool applies_promote(const struct stage *s, const struct story_event *e)
{
    const char *text =
        node_str(node_at(e->object, "metadata", "annotations", COMMAND_ANNOTATION, NULL));

    for (size_t i = 0; text && i < s->past_count; i++) {
        if (node_is(node_at(s->past[i].event->object, "metadata", "annotations", COMMAND_ANNOTATION,
                            NULL),
                    text))
            return false;
    }
    return text && strstr(text, "\"promote\"");
}

/* From now on configs count, or do not: checks of the same target stand. */
static void adopt(const struct stage *s, struct watched *w, bool tracked)
{
    const char *target = stage_target(stage_canary(s, w->name));
    uint64_t revision = watch_revision(s, target, tracked);
    size_t was = entry_of(w, w->seen.revision[SIDE_CANARY]), now = entry_of(w, revision);

    w->checked[now] = w->checked[was];
    w->checked[now].revision = w->seen.revision[SIDE_CANARY] = revision;
}

void rules_event(struct stage *s, struct watched *w, const struct story_event *e)
{
    if (e->deed == DEED_RESTART && e->options.config_tracking >= 0)
        adopt(s, w, e->options.config_tracking);
    if (e->deed == DEED_RESTART)
        w->waiting_ms = 0; /* the clock of a release without users is not stored */
    if (e->deed == DEED_RESTART || e->deed == DEED_REPLACE)
        lose_command(s, w, e);
    if (e->deed == DEED_COMMAND)
        hear_command(w, e, stage_now(s));
    if (node_at(e->object, "metadata", "annotations", COMMAND_ANNOTATION, NULL))
        w->before_command.command = NULL; /* the next refusal is not for an earlier command */
    if (applies_promote(s, e)) {
        hear_command(w, &(struct story_event){.text = "promote"}, stage_now(s));
        w->annotated_ms = stage_now(s);
    }
    if (e->deed == DEED_SCALE && e->sides[SIDE_PRIMARY] >= 0)
        w->scaled = e->sides[SIDE_PRIMARY] != w->promoted_pods;
    if (e->deed == DEED_DELETE)
        w->again = true;
    if (e->deed == DEED_DEPLOY)
        w->aborted[0] = '\0';
    if (e->deed == DEED_EDIT)
        w->edited_ms = stage_now(s);
}

static bool waits_for_requests(const struct stage *s, const struct watched *w, const char *metric)
{
    const cJSON *annotations = annotations_of(s, w);
    char name[200];

    snprintf(name, sizeof(name), "coalmine.dev/judge.%s", metric);
    return json_get(annotations, name) || json_get(annotations, "coalmine.dev/judge");
}

void rules_heard(struct stage *s, struct watched *w, const struct story_reading *r)
{
    struct asked a = asked_by(s, w);
    uint64_t all = 0, bit = 0;
    const cJSON *metric;
    bool bad = false;

    cJSON_ArrayForEach(metric, a.metrics)
    {
        if (is_only_observed(s, w, metric))
            continue;
        all = all << 1 | 1;
        if (strcmp(metric_name(metric), r->metric) == 0) {
            bit = (all + 1) >> 1;
            bad = is_bad(r, metric);
        }
    }
    if (r->kind == READING_FAULT)
        w->unread = true;
    w->failed += bad;
    w->waiting_ms = 0; /* it waits for its metrics, if at all, and not for pods */
    if (r->kind != READING_VALUE || (r->requests >= 0 && waits_for_requests(s, w, r->metric)))
        return;
    w->heard |= bit;
    if (!bad && w->heard != all)
        return;
    if (!bad)
        w->checked[entry_of(w, w->seen.revision[SIDE_CANARY])].good++;
    w->heard = 0;
    w->unjudged_ms = w->unchecked_ms = 0;
    w->unread = w->unseen = false;
}
