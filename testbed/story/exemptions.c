/* What happens in a life that a rule has to allow for. */
#include <string.h>

#include "testbed/story/read.h"
#include "testbed/story/stage.h"

static unsigned of_command(const char *command)
{
    return strcmp(command, "promote") == 0 ? COMMANDS | PROMOTES
           : strcmp(command, "abort") == 0 ? COMMANDS | CALLS_BACK
           : strcmp(command, "retry") == 0 ? COMMANDS
                                           : 0;
}

bool story_is_config(const struct node *object)
{
    return node_is(node_get(object, "kind"), "ConfigMap") ||
           node_is(node_get(object, "kind"), "Secret");
}

/* A new value in a ConfigMap or Secret of one's own is a release like any other. */
static unsigned of_object(const struct node *object)
{
    const char *name = node_str(node_at(object, "metadata", "name", NULL));

    if (story_is_config(object) && strstr(name, "-primary") == NULL)
        return REVERTS; /* it may be a value that was there before */
    if (node_is(node_get(object, "kind"), "Canary") && node_at(object, "spec", "targetRef", NULL))
        return BY_HAND | MORE_CANARIES;
    if (node_at(object, "metadata", "annotations", COMMAND_ANNOTATION, NULL))
        return BY_HAND | COMMANDS | PROMOTES | CALLS_BACK;
    return BY_HAND;
}

static bool was_deployed(const struct story *story, const struct story_event *e)
{
    for (size_t i = 0; i < story->event_count && &story->events[i] != e; i++) {
        const struct story_event *earlier = &story->events[i];

        if (earlier->action == ACTION_DEPLOY && earlier->text &&
            strcmp(earlier->text, e->text) == 0)
            return true;
    }
    return strcmp(e->text, "v1") == 0;
}

static bool are_values_by_version(const struct story_event *e)
{
    for (size_t i = 0; i < e->count; i++) {
        if (e->readings[i].kind != READING_VALUE || e->readings[i].requests >= 0)
            return false;
    }
    return e->at_ms == 0 && !e->during && !e->request;
}

unsigned story_traits_of(const struct story *story, const struct story_event *e)
{
    switch (e->action) {
    case ACTION_DEPLOY:
        return e->text && was_deployed(story, e) ? REVERTS : 0;
    case ACTION_REVERT:
        return REVERTS;
    case ACTION_APPLY:
        return of_object(e->object);
    case ACTION_PODS:
        return PODS_FALL;
    case ACTION_SCALE:
        return e->sides[SIDE_PRIMARY] == 0 || e->sides[SIDE_CANARY] == 0 ? PODS_FALL : 0;
    case ACTION_COMMAND:
        return of_command(e->text);
    case ACTION_METRICS:
        return are_values_by_version(e) ? 0 : ANSWERS_VARY;
    case ACTION_OPEN:
    case ACTION_CLOSE:
    case ACTION_HOOK:
        return ANSWERS_VARY | CALLS_BACK;
    case ACTION_FAIL:
        return strcmp(e->fault.plural, "events") == 0 ? EVENTS_REFUSED : 0;
    case ACTION_RESTART:
        return e->value && e->value->kind == NODE_MAP ? BY_HAND : 0;
    case ACTION_DELETE: /* a plan also deletes ReplicaSets */
        return e->text ? BY_HAND | (story->heals ? PODS_FALL : 0) : 0;
    case ACTION_UNDO:
        return e->sides[SIDE_PRIMARY] > 0 ? BY_HAND : REVERTS;
    case ACTION_EDIT:
    case ACTION_ROUTES:
    case ACTION_REPLACE:
        return BY_HAND;
    case ACTION_AWAY:
        return ANSWERS_VARY; /* a deadline may pass without a check */
    case ACTION_GUARD:
    case ACTION_SYNC:
    case ACTION_QUOTA:
    case ACTION_TRAFFIC:
    case ACTION_LOAD:
    case ACTION_SUSPEND:
    case ACTION_NOTE:
    case ACTION_COUNT:
    case ACTION_CLOCK:
    case ACTION_HEAL:
        break;
    }
    return 0;
}

unsigned story_traits(const struct story *story)
{
    unsigned traits = story->broken ? PODS_FALL : 0;

    for (size_t i = 0; i < story->event_count; i++)
        traits |= story_traits_of(story, &story->events[i]);
    return traits;
}
