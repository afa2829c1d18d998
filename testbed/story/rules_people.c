/* Notes what people say, which the rules then hold the operator to. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

static void hear_command(struct watched *w, const struct story_event *e, ms_t now_ms)
{
    const struct seen *seen = &w->seen;
    const struct steering *last = &w->before_command;

    if (last->command && !last->taken && strcmp(last->command, "pause") == 0) {
        w->paused_ms = last->paused_ms; /* this command takes its place */
        w->pause_may_last = true;       /* unless a busy process has seen it */
    }
    if (last->command && strcmp(last->command, "promote") == 0 && !w->overwritten)
        /* it is given up, and has not ended the pause */
        w->pause_may_last |= last->paused_ms != MS_NEVER || last->pause_may_last;
    if (last->command && !last->taken && strcmp(last->command, "abort") == 0 &&
        strcmp(e->text, "abort") == 0) { /* both may be refused */
        w->called_back = last->called_back;
        w->abort_due_ms = last->abort_due_ms;
    }
    w->before_command = (struct steering){.command = e->text,
                                          .paused_ms = w->paused_ms,
                                          .pause_may_last = w->pause_may_last,
                                          .called_back = w->called_back,
                                          .abort_due_ms = w->abort_due_ms};
    w->paused_on = seen->revision[SIDE_CANARY];
    if (strcmp(e->text, "approve") != 0) { /* an approval ends no pause */
        w->pause_may_last = false;
        w->paused_ms = strcmp(e->text, "pause") == 0 ? now_ms : MS_NEVER;
    }
    w->called_back = strcmp(e->text, "abort") == 0 && serves_new(seen);
    w->abort_due_ms = LONG_AGO;
    if (strcmp(e->text, "abort") == 0) /* at rest it may be refused, and the release fail later */
        w->abort_due_ms = now_ms + (is_rest(seen->phase) ? SLACK_MS : PATIENCE_MS);
    w->aborted[0] = '\0';
    w->again = w->again || strcmp(e->text, "retry") == 0 || strcmp(e->text, "promote") == 0;
    if (strcmp(e->text, "promote") == 0 &&
        (e->seen == NULL || strcmp(e->seen, seen->version[SIDE_CANARY]) == 0)) {
        size_t i = checked_index(w, seen->revision[SIDE_CANARY]);

        w->checked[i].vouched = w->checked[i].by_hand = true;
    }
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
    w->pause_may_last |= before->pause_may_last;
    w->called_back = before->called_back;
    w->abort_due_ms = before->abort_due_ms;
    before->command = NULL;
}

void rules_unsent(struct watched *w, const char *command)
{
    struct steering *before = &w->before_command;

    if (before->command == NULL || strcmp(before->command, command) != 0)
        return;
    w->paused_ms = before->paused_ms;
    w->pause_may_last = true; /* the abort may still be refused, and leave an older pause */
    before->command = NULL;
}

void rules_said(struct watched *w, const char *text)
{
    struct steering *before = &w->before_command;

    w->grown |= strstr(text, "for the users who return") != NULL; /* the minute begins */
    w->annotation_taken |= strstr(text, "promote asked for by somebody") != NULL;
    w->cannot_run |=
        strstr(text, "invalid canary spec") || strstr(text, "cannot be released in place");
    if (before->command == NULL)
        return;
    before->taken = before->taken || strstr(text, " asked for by ");
    if (is_refusal(text, before->command) && !strstr(text, "was answered before"))
        undo_command(w);
}

/* A manifest may wipe out a command that no process has taken, or one that a process takes along.
 */
static void lose_command(const struct stage *s, struct watched *w, const struct story_event *e)
{
    struct steering *before = &w->before_command;

    if (e->action == ACTION_RESTART || e->action == ACTION_AWAY)
        w->restarted_ms = longer_ms(w->restarted_ms, stage_now(s) + e->away_ms);
    if (e->action == ACTION_REPLACE &&
        (!before->taken || json_get(annotations_of(s, w), COMMAND_ANNOTATION)))
        before->wiped_out = true;
    if (before->command == NULL || !before->wiped_out || stage_now(s) > w->restarted_ms + SLACK_MS)
        return;
    w->annotation_taken = false; /* it may not be marked as answered */
    if (!before->taken || (strcmp(before->command, "abort") == 0 && !is_rest(w->seen.phase)))
        undo_command(w);
    else if (strcmp(before->command, "promote") == 0 && !w->overwritten)
        w->pause_may_last = before->paused_ms != MS_NEVER || before->pause_may_last;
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

static void hear_annotation(const struct stage *s, struct watched *w, const struct story_event *e)
{
    if (applies_promote(s, e)) {
        hear_command(w, &(struct story_event){.text = "promote"}, stage_now(s));
        w->annotated_ms = stage_now(s);
        return;
    }
    w->before_command.command = NULL; /* the next refusal is not for an earlier command */
    if (w->annotation_taken || !restart_hid(s, w, ACTION_REPLACE))
        return;
    /* No process may know of the first time. */
    w->checked[checked_index(w, w->seen.revision[SIDE_CANARY])].vouched = true;
    w->pause_may_last |= w->paused_ms != MS_NEVER;
    w->paused_ms = MS_NEVER;
}

/* From now on configs count, or do not: checks of the same target stand. */
static void adopt(const struct stage *s, struct watched *w, bool tracked)
{
    uint64_t revision = watch_revision(s, stage_target(stage_canary(s, w->name)), tracked);

    checks_carry_over(w, revision);
    w->seen.revision[SIDE_CANARY] = revision;
    w->tracked_ms = stage_now(s);
}

void rules_event(struct stage *s, struct watched *w, const struct story_event *e)
{
    commands_event(s, w, e);
    if (s->story->has_delays)
        return;
    progress_event(s, w, e);
    pods_event(w, e);
    declared_event(s, w, e);
    if (e->action == ACTION_RESTART && e->options.config_tracking >= 0)
        adopt(s, w, e->options.config_tracking);
    if (e->action == ACTION_RESTART || e->action == ACTION_AWAY)
        w->waiting_ms = 0; /* the clock of a release without users is not stored */
    if (e->action == ACTION_RESTART || e->action == ACTION_AWAY || e->action == ACTION_REPLACE)
        lose_command(s, w, e);
    if (e->action == ACTION_COMMAND)
        hear_command(w, e, stage_now(s));
    if (node_at(e->object, "metadata", "annotations", COMMAND_ANNOTATION, NULL))
        hear_annotation(s, w, e);
    if (e->action == ACTION_SCALE && e->sides[SIDE_PRIMARY] >= 0)
        w->scaled = e->sides[SIDE_PRIMARY] != w->promoted_pods;
    if (e->action == ACTION_DELETE || (e->action == ACTION_UNDO && e->sides[SIDE_CANARY] > 0))
        w->again = true;
    if (e->action == ACTION_DEPLOY)
        w->aborted[0] = '\0';
    if (e->action == ACTION_EDIT)
        w->edited_ms = stage_now(s);
}

void rules_hook(struct stage *s, struct watched *w, const char *url, bool says_yes)
{
    const cJSON *hook;

    cJSON_ArrayForEach(hook,
                       json_at(stage_canary(s, w->name), "spec", "analysis", "webhooks", NULL))
    {
        const char *type = json_text(hook, "type");

        if (strcmp(json_text(hook, "url"), url) != 0)
            continue;
        if (strcmp(type, "pre-rollout") == 0 && is_prompt(s))
            group_pre_rollout(s, w, says_yes);
        if (strcmp(type, "post-rollout") == 0)
            w->written.told_ms = stage_now(s);
        if (says_yes && strcmp(type, "rollback") == 0) {
            w->hook_rolls_back = true;
            w->hook_said_ms = stage_now(s);
        }
        if (says_yes && strcmp(type, "confirm-promotion") == 0)
            w->checked[checked_index(w, w->seen.revision[SIDE_CANARY])].confirmed = true;
    }
}
