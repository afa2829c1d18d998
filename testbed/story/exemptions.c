/* What happens in a written life that a rule has to allow for. */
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
        if (story->events[i].deed == DEED_DEPLOY && strcmp(story->events[i].text, e->text) == 0)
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
    switch (e->deed) {
    case DEED_DEPLOY:
        return was_deployed(story, e) ? REVERTS : 0;
    case DEED_APPLY:
        return of_object(e->object);
    case DEED_PODS:
        return PODS_FALL;
    case DEED_SCALE:
        return e->sides[SIDE_PRIMARY] == 0 || e->sides[SIDE_CANARY] == 0 ? PODS_FALL : 0;
    case DEED_COMMAND:
        return of_command(e->text);
    case DEED_METRICS:
        return are_values_by_version(e) ? 0 : ANSWERS_VARY;
    case DEED_OPEN:
    case DEED_CLOSE:
    case DEED_HOOK:
        return ANSWERS_VARY;
    case DEED_FAIL:
        return strcmp(e->fault.plural, "events") == 0 ? EVENTS_REFUSED : 0;
    case DEED_RESTART:
        return e->value && e->value->kind == NODE_MAP ? BY_HAND : 0;
    case DEED_DELETE:
        return e->text ? BY_HAND : 0;
    case DEED_UNDO:
        return e->sides[SIDE_PRIMARY] > 0 ? BY_HAND : REVERTS;
    case DEED_EDIT:
    case DEED_ROUTES:
    case DEED_REPLACE:
        return BY_HAND;
    case DEED_AWAY:
        return ANSWERS_VARY; /* a deadline may pass without a check */
    case DEED_GUARD:
    case DEED_SYNC:
    case DEED_QUOTA:
    case DEED_TRAFFIC:
    case DEED_LOAD:
    case DEED_SUSPEND:
    case DEED_NOTE:
    case DEED_COUNT:
    case DEED_REVERT:
    case DEED_CLOCK:
    case DEED_HEAL:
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
