/* The rules of people's commands: each is obeyed or refused, and what was aborted runs nowhere. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/workload/workload.h"
#include "testbed/story/rules_parts.h"

#define PUT_OFF_MS 60000 /* for so long a command waits for Events that the server puts off */

/* ---- versions, and what the status calls them ---- */

static struct named_version *version_called(struct watched *w, const char *version)
{
    for (size_t i = 0; i < w->written.version_count; i++) {
        if (strcmp(w->written.versions[i].version, version) == 0)
            return &w->written.versions[i];
    }
    return NULL;
}

static struct named_version *version_applied(struct watched *w, const cJSON *canary)
{
    const char *hash = json_text(json_get(canary, "status"), "lastAppliedSpec");

    for (size_t i = 0; i < w->written.version_count; i++) {
        if (strcmp(w->written.versions[i].hash, hash) == 0)
            return &w->written.versions[i];
    }
    return NULL;
}

static int world_get(void *self, const struct resource *r, const char *ns, const char *name,
                     cJSON **ret_object, struct strbuf *reterr_text)
{
    const cJSON *object = simkube_get(self, r->group, r->plural, ns, name);

    (void)reterr_text;
    *ret_object = object ? json_copy(object) : NULL;
    return object ? 0 : -ENOENT;
}

void commands_note_target(const struct stage *s, struct watched *w)
{
    const char *version = stage_version(s, w->target);
    const struct canary_options lenient = {.lenient = true};
    struct object_reader world = {s->k, world_get};
    struct workload_options options = {0};
    struct strbuf unused = STRBUF_INIT;
    struct canary canary;
    struct workload_request q = {.canary = &canary,
                                 .object = stage_canary(s, w->name),
                                 .options = &options,
                                 .world = &world};
    struct named_version *v = &w->written.versions[w->written.version_count];
    struct arena *arena;
    struct diags diags;

    if (!*version || version_called(w, version) || w->written.version_count == CHECKED_MAX ||
        strcmp(stage_target(q.object), w->target) != 0 || (arena = arena_new(0)) == NULL)
        return;
    diags_init(&diags, arena);
    if (canary_read(arena, &diags, document_of_json(arena, "", q.object), &lenient, &canary) !=
            -ENOMEM &&
        workload_revision(&q, v->hash, &unused) == 0) {
        snprintf(v->version, sizeof(v->version), "%s", version);
        w->written.version_count++;
    }
    diags_release(&diags);
    arena_free(arena);
    strbuf_release(&unused);
}

/* ---- what people ask for ---- */

static bool is_command(const struct story_event *e, const char *command)
{
    return e->action == ACTION_COMMAND && strcmp(e->text, command) == 0;
}

static const char *command_of(const cJSON *canary)
{
    return json_text(json_at(canary, "metadata", "annotations", NULL), COMMAND_ANNOTATION);
}

/* An aborted version may be released again after `retry`, `promote`, a deploy or an undo. */
void commands_event(const struct stage *s, struct watched *w, const struct story_event *e)
{
    bool again = is_command(e, "retry") || is_command(e, "promote");
    struct named_version *pushed;

    if (again || is_command(e, "abort")) {
        w->written.asked_ms = stage_now(s);
        w->written.obeyed = false;
    }
    if (e->action == ACTION_REPLACE && !e->forced)
        w->written.wiped_out = *command_of(stage_canary(s, w->name)) != '\0';
    /* a target that comes back is a release anew */
    again = again || (e->action == ACTION_REPLACE && e->forced) ||
            (e->action == ACTION_EDIT && node_get(e->object, "targetRef")) ||
            node_at(e->object, "metadata", "annotations", COMMAND_ANNOTATION, NULL);
    for (size_t i = 0; again && i < w->written.version_count; i++)
        w->written.versions[i].aborted = false;
    if (e->action == ACTION_DEPLOY && e->text && (pushed = version_called(w, e->text)) != NULL)
        pushed->aborted = false;
    if (e->action == ACTION_UNDO && (w->is_in_place || e->sides[SIDE_CANARY] == 1) &&
        (pushed = version_called(w, undo_version(s, w->target))) != NULL)
        pushed->aborted = false;
}

static bool reads_configs(const struct stage *s, const struct watched *w)
{
    const cJSON *pod = json_at(stage_workload(s, w->target), "spec", "template", "spec", NULL);

    return json_get(pod, "volumes") ||
           json_get(cJSON_GetArrayItem(json_get(pod, "containers"), 0), "envFrom");
}

/*
 * An abort is accepted when the rollout has failed for it: what it was about runs nowhere then. A
 * promotion fails by itself. A release may also be a config, which has no name here.
 */
static void judge_abort(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const cJSON *after = json_get(write->after, "status");
    const char *was = json_text(json_get(write->before, "status"), "phase");
    struct named_version *applied = version_applied(w, write->after),
                         *runs = version_called(w, stage_side_version(s, w->target, SIDE_PRIMARY));

    /* The primary keeps what a failed promotion gave it, also when its retry is aborted. */
    if (applied != version_applied(w, write->before) ||
        (strcmp(was, "Promoting") == 0 && strcmp(json_text(after, "phase"), "Failed") == 0))
        w->written.ran_before = runs;
    if (applied == NULL || strcmp(json_text(after, "phase"), "Failed") != 0 ||
        strcmp(was, "Failed") == 0 || strcmp(was, "Promoting") == 0 ||
        strstr(command_of(write->after), "abort") == NULL || reads_configs(s, w))
        return;
    if (applied == runs && in_place_was_let_through(w, stage_side(s, w->target, SIDE_PRIMARY)))
        return; /* Kubernetes has rolled it out, and no abort could stop that */
    applied->aborted = true;
    /* A revert may release again what the primary got in a promotion that was never stored. */
    if (applied == runs && applied != w->written.ran_before &&
        strcmp(json_text(after, "lastPromotedSpec"), applied->hash) != 0)
        rule_broken(s, RULE_ABORTED, w, "version %s runs as the primary", applied->version);
}

void commands_judge_promotion(struct stage *s, struct watched *w)
{
    const struct named_version *runs =
        version_called(w, stage_side_version(s, w->target, SIDE_PRIMARY));

    if (runs && runs->aborted)
        rule_broken(s, RULE_ABORTED, w, "version %s after its abort", runs->version);
}

/* ---- answers ---- */

struct answer_search {
    const char *command;
    bool found;
};

static bool is_answer(void *ctx, const cJSON *event)
{
    static const char *const words[] = {"Nothing to ", "Cannot ", "Too late to ", "Did not ",
                                        "cannot "};
    struct answer_search *search = ctx;
    char text[40];

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        snprintf(text, sizeof(text), "%s%s", words[i], search->command);
        search->found = search->found || strstr(json_text(event, "message"), text) != NULL;
    }
    return !search->found;
}

static bool was_answered(const struct stage *s, const char *command)
{
    struct answer_search search = {command, false};

    simkube_each(s->k, "", "events", NULL, is_answer, &search);
    return search.found;
}

/*
 * Who takes a command up says so before it goes: one that is not there was done already. If a
 * replaced manifest has removed the command, the operator may have read it already, and may carry
 * it out once.
 */
void rules_of_event(struct stage *s, struct watched *w, const cJSON *event)
{
    const char *message = json_text(event, "message");
    const cJSON *canary = stage_canary(s, w->name);

    if (strstr(message, " asked for by ") == NULL)
        return;
    if (!*command_of(canary) && !w->written.put_off && !w->written.wiped_out &&
        !release_has(s, BY_HAND) &&
        strcmp(json_text(json_get(event, "involvedObject"), "uid"),
               json_text(json_get(canary, "metadata"), "uid")) == 0)
        rule_broken(s, RULE_ONCE, w, "%s, which nobody asks for", message);
    w->written.wiped_out = false;
}

static int processes_ended(const struct stage *s)
{
    return s->result->crashes + s->result->losses;
}

void commands_at_end(struct stage *s, struct watched *w)
{
    const char *owed = w->written.owed;

    if (owed && s->healed && w->written.owed_ends == processes_ended(s) && !was_answered(s, owed))
        rule_broken(s, RULE_ANSWERED, w, "%s was never answered", owed);
}

/*
 * What a person asked for is taken away: was it done? Its answer may come later if Events are
 * refused or throttled, or in in-place mode if calls get no response.
 */
static void judge_command(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    static const struct {
        const char *command, *phases;
    } obeyed[] = {{"abort", "Failed"},
                  {"promote", "Promoting Finalising Succeeded"},
                  {"retry", "Waiting Progressing WaitingPromotion Promoting Finalising Succeeded"}};
    const char *phase = json_text(json_get(write->after, "status"), "phase"),
               *was = json_text(json_get(write->before, "status"), "phase");
    struct written *written = &w->written;
    bool removed = !*command_of(write->after);

    if (!*command_of(write->before))
        return;
    if (removed)
        written->put_off =
            story_has(s, EVENTS_REFUSED) || (w->is_in_place && s->story->faults.api.silence > 0) ||
            (s->story->faults.api.throttle > 0 && stage_now(s) >= written->asked_ms + PUT_OFF_MS);
    for (size_t i = 0; i < sizeof(obeyed) / sizeof(obeyed[0]); i++) {
        const char *command = obeyed[i].command;
        bool fits = *phase && strstr(obeyed[i].phases, phase);

        if (strstr(command_of(write->before), command) == NULL)
            continue;
        written->obeyed |= fits && strcmp(phase, was) != 0;
        if (!removed || fits || written->obeyed || was_answered(s, command))
            continue;
        if (!written->put_off)
            rule_broken(s, RULE_ANSWERED, w, "%s was taken away in phase %s", command, phase);
        written->owed = command;
        written->owed_ends = processes_ended(s);
    }
}

void rules_of_commands(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    if (write_is_workload(write) && name_is_joined(write->name, w->target, "-primary"))
        commands_judge_promotion(s, w);
    if (strcmp(write->resource, "canaries") == 0)
        judge_command(s, w, write);
    if (write_is_status(write))
        judge_abort(s, w, write);
}
