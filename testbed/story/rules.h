/*
 * testbed/story/rules.h — what is true of every life, drawn or written: the rules of
 * docs/design/simulated-cluster.md, held against the cluster after each write, over the time
 * between writes, and at the end.
 *
 * All of them hold, unless the file of a story names some, or the operator keeps to profile
 * flagger-1.44.
 */
#ifndef COALMINE_STORY_RULES_H
#define COALMINE_STORY_RULES_H

#include <stdbool.h>
#include <stdint.h>

/* X(enumerator, the word for the troubles that try it or NULL, its name) */
/* clang-format off */
#define STORY_RULES(X) \
    /* what is done in time */ \
    X(JUDGED,      "judged",   "judged or ended") \
    X(NOWHERE,     "nowhere",  "no users on pods that do not exist") \
    X(WAY_BACK,    "way-back", "the way back is always open") \
    X(ENOUGH,      "enough",   "never less than serves now") \
    X(WORD,        "word",     "a person's word is kept") \
    X(SHARING,     "sharing",  "sharing is safe or announced") \
    X(RELEASES,    "releases", "options, upgrades and edits release nothing") \
    X(ENDS,        "ends",      "every release starts and ends") \
    X(LOAD,        "load",      "no side gets more load than it has pods for") \
    X(REPLICAS,    "replicas",  "production has the pods that were asked for") \
    X(BUDGET,      "budget",    "a release keeps to its budget of pods") \
    X(SHARE,       "share",     "a share belongs to one revision") \
    X(EVIDENCE,    "evidence",  "a release ends as the evidence says") \
    X(EMERGENCY,   "emergency", "emergencies do not queue") \
    X(TOGETHER,    "together",  "a group is released together") \
    X(TURNS,       "turns",     "nobody holds a turn for ever") \
    X(REVERT,      "revert",    "a revert undoes the failed release, and only that") \
    X(SYNCS,       "syncs",     "what a sync undoes is restored at once") \
    X(PROMPT,      "in-place",  "in place, pods come and go at once") \
    X(DECLARED,    NULL,        "at rest, production has what Git says") \
    X(POLICIES,    NULL,        "production keeps its policies") \
    X(THRESHOLD,   NULL,        "no check follows the last bad one that is allowed") \
    X(CONDITION,   NULL,        "the Deployment tells how its release stands") \
    /* routes */ \
    X(SUM,         NULL, "weights sum to 100") \
    X(STEPS,       NULL, "weights stay in the step table") \
    X(READY,       NULL, "no traffic to a side without ready pods") \
    X(STATUS,      NULL, "the status says what the routes do") \
    X(COOKIES,     NULL, "cookies are saved before they are used") \
    X(FILTERS,     NULL, "no rule of a route lacks its filters") \
    X(TESTERS,     NULL, "testers are on the canary exactly while it has a weight") \
    X(SCALED_DOWN, NULL, "a side with traffic is not scaled to zero") \
    X(SERVICE,     NULL, "no Service loses its pods") \
    X(SERVES,      "serves", "what served before still serves") \
    /* releases and commands */ \
    X(BEGINS,      NULL, "a rollout begins with a release") \
    X(FLAGS,       NULL, "the stored flags of a release agree") \
    X(CHECKED,     NULL, "promoted only after its checks passed") \
    X(NO,          NULL, "nothing advances past a no") \
    X(SPENT,       NULL, "users spend time at a step before it is judged") \
    X(ABORTED,     NULL, "an aborted release is not promoted") \
    X(ANSWERED,    NULL, "a command is obeyed or refused") \
    X(ONCE,        NULL, "a command is done once") \
    X(BLOCKED,     NULL, "Held stays until an approval") \
    /* objects */ \
    X(FOREIGN,     NULL, "no foreign object is touched") \
    X(OWNED,       NULL, "what is made belongs to the Canary") \
    X(INSTALLED,   NULL, "an installed Canary has a primary") \
    X(READ_STAYS,  NULL, "what pods read stays") \
    X(OLDER,       NULL, "an older write never lands over a newer one") \
    X(BLIND,       NULL, "every write has its precondition") \
    X(DEPOSED,     NULL, "a deposed leader changes nothing after its successor") \
    X(ONE_LIST,    NULL, "a tick lists pods at most once") \
    /* in place */ \
    X(OWN_SPEC,    NULL, "no spec of the user's is written") \
    X(HELD,        NULL, "a version has only the pods of its step") \
    X(STARTS_ONCE, NULL, "judged pods go on serving") \
    X(OLD_CONFIG,  NULL, "no old pod stops under a changed config") \
    /* the end */ \
    X(RESTS,       NULL, "every rollout ends once the faults stop") \
    X(VERDICT,     NULL, "a rollout ends as its checks say") \
    X(RUNS,        NULL, "the primary runs what was promoted") \
    X(SCALER,      NULL, "the primary is scaled as the user says") \
    X(AT_REST,     NULL, "at rest all traffic goes to the primary") \
    X(TOLD,        NULL, "the end of a rollout is told") \
    X(IN_SYNC,     NULL, "InSync says whether target and primary agree") \
    X(LEFT,        NULL, "what is made goes with the Canary") \
    X(GIVEN_BACK,  NULL, "a deleted Canary gives its target back") \
    X(STOPS,       NULL, "every process ends when it is asked to")
/* clang-format on */

enum story_rule {
#define STORY_RULE(id, key, name) RULE_##id,
    STORY_RULES(STORY_RULE)
#undef STORY_RULE
        RULE_COUNT
};

/* Sets of rules: a bit for each. */
static_assert(RULE_COUNT <= 64);
#define RULE_BIT(rule) (UINT64_C(1) << (rule))
#define RULES_ALL (UINT64_MAX >> (64 - RULE_COUNT))
/* Those that give the operator a time for something. */
#define RULES_TIMED (RULE_BIT(RULE_SUM) - 1)
const char *story_rule_name(enum story_rule rule);
const char *story_rule_switch(enum story_rule rule); /* NULL = it has no troubles of its own */

#endif
