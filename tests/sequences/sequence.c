/* The actions, what they do to the commits in Git, and which sequences each set contains. */
#include "tests/sequences/sequence.h"

#include <stdio.h>

/* clang-format off */
const struct action all_actions[ACTION_KINDS] = {
    {"good",     GOOD,       COMMAND_NONE},
    {"good!",    GOOD,       COMMAND_PROMOTE},
    {"bad",      BAD,        COMMAND_NONE},
    {"dead",     DEAD,       COMMAND_NONE},
    {"dead!",    DEAD,       COMMAND_PROMOTE},
    {"revert",   REVERT,     COMMAND_NONE},
    {"revert!",  REVERT,     COMMAND_PROMOTE},
    {"revert2",  REVERT_TWO, COMMAND_NONE},
    {"revert2!", REVERT_TWO, COMMAND_PROMOTE},
    {"again",    AGAIN,      COMMAND_NONE},
    {"config",   CONFIG,     COMMAND_NONE},
    {"restart",  RESTART,    COMMAND_NONE},
    {"promote",  NO_DEPLOY,  COMMAND_PROMOTE},
    {"abort",    NO_DEPLOY,  COMMAND_ABORT},
    {"pause",    NO_DEPLOY,  COMMAND_PAUSE},
    {"retry",    NO_DEPLOY,  COMMAND_RETRY},
};
/* clang-format on */

static const char *const moment_names[MOMENTS] = {"start",     "analysis", "rollback",
                                                  "promotion", "late",     "rest"};

struct sequence sequence_empty(enum mode mode, bool has_quick_revert, int pods, int startup_s)
{
    return (struct sequence){.mode = mode,
                             .has_quick_revert = has_quick_revert,
                             .pods = pods,
                             .startup_s = startup_s,
                             .git = {{.commits = {{"v1", "c0"}, {"v2", "c0"}}, .count = 2}}};
}

static bool git_add_new(struct git *git, const struct commit *c)
{
    for (const struct commit *old = git->commits; old <= git_head(git); old++)
        if (strcmp(old->image, c->image) == 0 && strcmp(old->config, c->config) == 0)
            return false;
    git->commits[git->count++] = *c;
    return true;
}

/* `index` is the action's place in its sequence, and makes new names unique. */
static bool git_apply(struct git *git, enum deploy deploy, int index)
{
    struct commit next = *git_head(git);

    switch (deploy) {
    case NO_DEPLOY:
    case RESTART:
        return true;
    case REVERT:
    case REVERT_TWO:
        git->reverted = next;
        git->count -= deploy == REVERT ? 1 : 2;
        return git->count > 0;
    case AGAIN:
        next = git->reverted;
        git->reverted = (struct commit){0};
        break;
    case GOOD:
        (void)snprintf(next.image, sizeof next.image, "v%d", index + 3);
        break;
    case BAD:
        (void)snprintf(next.image, sizeof next.image, "bad%d", index);
        break;
    case DEAD:
        (void)snprintf(next.image, sizeof next.image, "dead");
        break;
    case CONFIG:
        (void)snprintf(next.config, sizeof next.config, "c%d", index + 1);
        break;
    }
    return *next.image && git_add_new(git, &next);
}

bool sequence_add(struct sequence *s, const struct action *action, enum moment moment)
{
    const int i = s->count;

    if (i == ACTIONS_MAX || (i == 0 && (action->deploy == NO_DEPLOY || moment != AT_REST)))
        return false;
    s->actions[i] = action;
    s->moments[i] = moment;
    s->git[++s->count] = s->git[i];
    return git_apply(&s->git[s->count], action->deploy, i);
}

bool sequence_has(const struct sequence *s, enum deploy deploy)
{
    for (int i = 0; i < s->count; i++)
        if (s->actions[i]->deploy == deploy)
            return true;
    return false;
}

void sequence_key(const struct sequence *s, int count, char key[KEY_SIZE])
{
    int len = snprintf(key, KEY_SIZE, "%s%s %dx%d", mode_names[s->mode],
                       s->has_quick_revert ? "+q" : "", s->pods, s->startup_s);

    for (int i = 0; i < count; i++)
        len += snprintf(key + len, (size_t)(KEY_SIZE - len), " %s@%s", s->actions[i]->name,
                        moment_names[s->moments[i]]);
}

/* In in-place mode, a config edit starts no release, so the config is no part of a version. */
int sequence_version(const struct sequence *s, const struct commit *c, struct traffic_log *log)
{
    char name[NAME_SIZE];

    (void)snprintf(name, sizeof name, "%s/%s", c->image, c->config);
    return traffic_log_version(log, s->mode == MODE_IN_PLACE ? c->image : name);
}

/* ---- the sets ---- */

#define CORE_ACTIONS "good good! dead! revert revert! revert2! config restart"
#define CORE_MOMENTS "analysis promotion rest"

/* True also if the sequence ends before action `i`. */
static bool action_is(const struct sequence *s, int i, const char *actions, const char *moments)
{
    return i >= s->count || (has_word(actions, s->actions[i]->name) &&
                             has_word(moments, moment_names[s->moments[i]]));
}

static bool all_actions_are(const struct sequence *s, const char *actions, const char *moments)
{
    for (int i = 0; i < s->count; i++)
        if (!action_is(s, i, actions, moments))
            return false;
    return true;
}

static bool has_fast_pods(const struct sequence *s)
{
    return s->startup_s < 60;
}

/* A command alone, during a release or just after a second deploy. */
static bool ends_with_command(const struct sequence *s)
{
    return !s->has_quick_revert &&
           action_is(s, 0, s->count == 2 ? "good" : "good config", "rest") &&
           (s->count == 2 ? action_is(s, 1, "promote abort pause", "analysis promotion")
                          : action_is(s, 1, "good config revert", "analysis promotion") &&
                                action_is(s, 2, "abort", "start"));
}

bool is_in_small_set(const struct sequence *s)
{
    if (has_fast_pods(s))
        return s->count <= 2 && all_actions_are(s, "good revert", CORE_MOMENTS);
    if (ends_with_command(s))
        return true;
    if (!action_is(s, 0, "good revert config restart", "rest") ||
        !action_is(s, 1, CORE_ACTIONS, s->count <= 2 ? CORE_MOMENTS : "promotion rest"))
        return false;
    if (s->count > 2 && is_revert(s->actions[1]))
        return action_is(s, 2, "again", "promotion");
    return action_is(s, 2, "revert", "promotion rest") || action_is(s, 2, "revert2", "start");
}

bool is_in_large_set(const struct sequence *s)
{
    if (has_fast_pods(s))
        return s->count <= 2 && all_actions_are(s, CORE_ACTIONS " again", CORE_MOMENTS);
    return s->count <= 2 || all_actions_are(s, CORE_ACTIONS " again", "promotion rest") ||
           is_in_small_set(s);
}
