/* Rules for the writes with which a release advances: past no refusal, and past no unused step. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define DAY_MINUTES 1440
#define STATUS_MS 1000 /* from the write of the routes to that of the status */

enum advance { STARTS = 1 << 0, STEPS_UP = 1 << 1, ITERATES = 1 << 2, IS_PROMOTED = 1 << 3 };

/* What a no of each type of webhook forbids. */
static const struct veto {
    const char *type;
    unsigned forbids;
} vetoes[] = {
    {"confirm-rollout", STARTS},
    {"pre-rollout", STEPS_UP | ITERATES | IS_PROMOTED},
    {"rollout", STEPS_UP | ITERATES | IS_PROMOTED},
    {"confirm-traffic-increase", STEPS_UP},
    {"confirm-promotion", IS_PROMOTED},
};

void advance_hear_hook(const struct stage *s, struct watched *w, const char *url, bool says_yes)
{
    const cJSON *hooks = json_at(stage_canary(s, w->name), "spec", "analysis", "webhooks", NULL);
    uint64_t bit = 1;

    if (!says_yes && stage_now(s) < w->pushed_ms + SAVE_MS)
        return; /* it was asked about the version before */
    if (w->advance.revision != w->seen.revision[SIDE_CANARY])
        w->advance.refusals = 0;
    w->advance.revision = w->seen.revision[SIDE_CANARY];
    for (const cJSON *hook = hooks ? hooks->child : NULL; hook; hook = hook->next, bit <<= 1) {
        if (strcmp(json_text(hook, "url"), url) != 0)
            continue;
        w->advance.refusals = says_yes ? w->advance.refusals & ~bit : w->advance.refusals | bit;
        w->advance.approvals |= says_yes ? bit : 0;
    }
}

static bool grows(const cJSON *was, const cJSON *now, const char *member)
{
    return json_int(now, member, 0) > json_int(was, member, 0);
}

static unsigned advance_of(const cJSON *was, const cJSON *now)
{
    const char *from = json_text(was, "phase"), *to = json_text(now, "phase");

    if (strcmp(to, "Promoting") == 0)
        return strcmp(from, "Progressing") == 0 || strcmp(from, "WaitingPromotion") == 0
                   ? IS_PROMOTED
                   : 0;
    if (strcmp(to, "Progressing") != 0)
        return 0;
    if (is_rest(from) || strcmp(from, "Waiting") == 0)
        return STARTS;
    if (grows(was, now, "canaryWeight"))
        return STEPS_UP;
    return grows(was, now, "iterations") ? ITERATES : 0;
}

static void judge_refusals(struct stage *s, const struct watched *w, const struct story_asked *a,
                           unsigned advance)
{
    uint64_t left = w->advance.revision == w->seen.revision[SIDE_CANARY] ? w->advance.refusals : 0;

    for (const cJSON *hook = a->webhooks ? a->webhooks->child : NULL; hook; hook = hook->next) {
        for (size_t i = 0; (left & 1) && i < sizeof(vetoes) / sizeof(vetoes[0]); i++) {
            if ((vetoes[i].forbids & advance) &&
                strcmp(json_str_or(hook, "type", "rollout"), vetoes[i].type) == 0)
                rule_broken(s, RULE_NO, w, "the last answer of %s webhook %s was no",
                            vetoes[i].type, json_text(hook, "name"));
        }
        left >>= 1;
    }
}

static uint64_t rollout_gates(const cJSON *hooks)
{
    uint64_t gates = 0, bit = 1;

    for (const cJSON *hook = hooks ? hooks->child : NULL; hook; hook = hook->next, bit <<= 1)
        gates |= strcmp(json_text(hook, "type"), "confirm-rollout") == 0 ? bit : 0;
    return gates;
}

bool advance_lacks_approval(const struct stage *s, const struct watched *w)
{
    const cJSON *hooks = json_at(stage_canary(s, w->name), "spec", "analysis", "webhooks", NULL);
    const struct advance_facts *f = &w->advance;

    return ((f->refusals | (f->owed & ~f->approvals)) & rollout_gates(hooks)) != 0;
}

/*
 * Record which confirm-rollout gates owe their yes to a version that has replaced another one in
 * the analysis. A return to the last promoted version needs none.
 */
static void follow_approvals(struct advance_facts *f, const struct story_asked *a,
                             const struct simkube_write *write)
{
    struct status was, now;

    status_read(write->before, &was);
    status_read(write->after, &now);
    if (now.phase == PHASE_INITIALIZED || now.phase == PHASE_SUCCEEDED)
        f->promoted_configs = now.configs;
    if (was.phase != PHASE_PROGRESSING && was.phase != PHASE_WAITING_PROMOTION) {
        /* A refused version that leaves phase Waiting still owes its approval. */
        const bool still_owes = was.phase == PHASE_WAITING && now.applied != now.promoted;

        f->owed = still_owes ? f->owed & ~f->approvals : 0;
        f->approvals = 0;
    } else if (was.applied != now.applied || was.configs != now.configs) {
        const bool returns = now.applied == now.promoted && now.configs == f->promoted_configs;
        /* Switching config tracking on or off changes the status, but not the version. */
        const bool is_same = was.transition_ms == now.transition_ms && was.applied == now.applied;

        f->owed = returns || is_same ? 0 : rollout_gates(a->webhooks) & ~f->approvals;
        f->approvals = 0;
    }
}

/* A canary that stands in gets traffic without its approval, but only a person may promote it. */
static void judge_own_approval(struct stage *s, struct watched *w, const struct story_asked *a,
                               unsigned advance)
{
    const bool may_get_traffic = release_has(s, PODS_FALL | BY_HAND) || is_disturbed(s);

    if (!(w->advance.owed & ~w->advance.approvals & rollout_gates(a->webhooks)) ||
        release_has(s, PROMOTES | OTHER_TARGET) ||
        in_place_was_let_through(w, stage_workload(s, w->target)))
        return;
    if (advance == IS_PROMOTED || (advance != 0 && !may_get_traffic))
        rule_broken(s, RULE_NO, w, "a version advances that confirm-rollout has not approved");
}

/* "9" or "9:30", as minutes. */
static int64_t read_minutes(const char *text, char **ret_end)
{
    int64_t minutes = strtoll(text, ret_end, 10) * 60;

    return **ret_end == ':' ? minutes + strtoll(*ret_end + 1, ret_end, 10) : minutes;
}

/* Only a window of one day in UTC, such as `Thu 9:30-16`, is known to be closed. */
static bool window_is_closed(const char *window, ms_t now_ms)
{
    /* The epoch began on a Thursday. */
    static const char *const days[] = {"Thu ", "Fri ", "Sat ", "Sun ", "Mon ", "Tue ", "Wed "};
    const int64_t now = now_ms / 60000 % (INT64_C(7) * DAY_MINUTES);

    for (int64_t day = 0; day < 7; day++) {
        int64_t opens, closes;
        char *end;

        if (strncmp(window, days[day], strlen(days[day])) != 0)
            continue;
        opens = day * DAY_MINUTES + read_minutes(window + strlen(days[day]), &end);
        closes = *end == '-' ? day * DAY_MINUTES + read_minutes(end + 1, &end) : 0;
        return *end == '\0' && opens < closes && (now < opens || now > closes);
    }
    return false;
}

/* A person's promote, a repair and users who follow the pods all pass gates on purpose. */
static bool may_pass_gates(const struct stage *s, const struct story_asked *a)
{
    return a->skips || is_disturbed(s) ||
           release_has(s, PROMOTES | PODS_FALL | BY_HAND | OTHER_TARGET | CLOCK_JUMPS);
}

void rules_of_advance(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const cJSON *was = json_get(write->before, "status"), *now = json_get(write->after, "status");
    const struct deviations deviations = story_deviations(&s->options);
    const unsigned advance = advance_of(was, now);
    const ms_t spent_ms = stage_now(s) - w->advance.stepped_ms;
    const struct story_asked a = asked_by(s, w);

    if (advance == STEPS_UP)
        w->advance.stepped_ms = stage_now(s);
    if (is_rest(json_text(now, "phase")) && !is_rest(json_text(was, "phase")))
        w->advance.refusals = 0;
    follow_approvals(&w->advance, &a, write);
    if (deviations_have(&deviations, DEV_KEEP_WORD)) /* Flagger's profile does not promise this */
        judge_own_approval(s, w, &a, advance);
    if (advance == 0 || !is_prompt(s) || may_pass_gates(s, &a))
        return;
    if (in_place_was_let_through(w, stage_workload(s, w->target)))
        return; /* Kubernetes has rolled it out, and the status only records that */
    if (may_be_quick_revert(w, &a)) { /* confirm-rollout is its only gate */
        judge_refusals(s, w, &a, advance & STARTS);
        return;
    }
    judge_refusals(s, w, &a, advance);
    if (advance == STARTS &&
        window_is_closed(json_text(annotations_of(s, w), "coalmine.dev/window"), simkube_now(s->k)))
        rule_broken(s, RULE_NO, w, "a release starts outside its window");
    if ((advance & (STEPS_UP | IS_PROMOTED)) && json_int(was, "canaryWeight", 0) > 0 &&
        spent_ms + STATUS_MS < a.interval_ms / 2 && deviations_have(&deviations, DEV_SERIAL_TICKS))
        rule_broken(s, RULE_SPENT, w, "weight %d was judged after %d ms",
                    (int)json_int(was, "canaryWeight", 0), (int)spent_ms);
}
