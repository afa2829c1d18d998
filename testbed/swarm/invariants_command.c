/* The rules of people's commands: each is obeyed or refused, and what was aborted runs nowhere. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "testbed/swarm/invariants.h"
#include "adapters/workload/workload.h"

#define PUT_OFF_MS 60000

static int world_get(void *self, const struct resource *r, const char *ns, const char *name,
                     cJSON **ret_object, struct strbuf *reterr_text)
{
    const struct judge *j = self;
    const cJSON *object = simkube_get(j->k, r->group, r->plural, ns, name);

    (void)reterr_text;
    *ret_object = object ? json_copy(object) : NULL;
    return object ? 0 : -ENOENT;
}

void judge_learn(struct judge *j)
{
    struct object_reader world = {j, world_get};
    struct workload_options options = {0};
    const cJSON *object = simkube_get(j->k, "flagger.app", "canaries", SWARM_NS, SWARM_NAME);
    const struct canary_options lenient = {.lenient = true};
    struct strbuf unused = STRBUF_INIT;
    struct canary canary;
    struct workload_request q = {
        .canary = &canary, .object = object, .options = &options, .world = &world};
    int image = judge_revision(j, false).image;
    struct arena *arena;
    struct diags diags;

    if (!judge_is_target(j, SWARM_NAME) || image <= 0 || j->hashes[image][0] != '\0')
        return;
    arena = arena_new(0);
    if (arena == NULL)
        return;
    diags_init(&diags, arena);
    if (canary_read(arena, &diags, document_of_json(arena, "", object), &lenient, &canary) !=
        -ENOMEM)
        (void)workload_revision(&q, j->hashes[image], &unused);
    diags_release(&diags);
    arena_free(arena);
    strbuf_release(&unused);
}

static int image_of_hash(const struct judge *j, const char *hash)
{
    int image = SWARM_VERSIONS_MAX - 1;

    while (image > 0 && strcmp(j->hashes[image], hash) != 0)
        image--;
    return *hash ? image : 0;
}

void judge_asked(struct judge *j, enum swarm_act act)
{
    if (act == ACT_RETRY || act == ACT_PROMOTE || act == ACT_ABORT) {
        j->asked_ms = simkube_now(j->k);
        j->obeyed = false;
    }
    /* a target that comes back is a release anew */
    if (act == ACT_RETRY || act == ACT_PROMOTE || act == ACT_EDIT_TARGET || act == ACT_REPLACE)
        memset(j->aborted, 0, sizeof(j->aborted));
}

static const char *command_of(const cJSON *canary)
{
    return json_str_or(json_at(canary, "metadata", "annotations", NULL), "coalmine.dev/command",
                       "");
}

void judge_copy(struct judge *j)
{
    int runs = judge_revision(j, true).image;

    if (j->aborted[runs])
        judge_fail(j, "an aborted release is not promoted", "podinfo:%d after its abort", runs);
}

/*
 * An abort is accepted when the rollout has failed for it: what it was about runs nowhere then. A
 * promotion fails by itself.
 */
void judge_abort(struct judge *j, const struct simkube_write *w)
{
    const cJSON *after = json_get(w->after, "status");
    const char *phase_before = json_str_or(json_get(w->before, "status"), "phase", "");
    int image = image_of_hash(j, json_str_or(after, "lastAppliedSpec", "")),
        runs = judge_revision(j, true).image;

    if (image !=
        image_of_hash(j, json_str_or(json_get(w->before, "status"), "lastAppliedSpec", "")))
        j->ran_before = runs;
    if (j->plan->configs || image == 0 || /* a release may be a config, which has no name here */
        strcmp(json_str_or(after, "phase", ""), "Failed") != 0 ||
        strcmp(phase_before, "Failed") == 0 || strcmp(phase_before, "Promoting") == 0 ||
        strstr(command_of(w->after), "abort") == NULL)
        return;
    j->aborted[image] = true;
    /* A revert may release again what the primary got in a promotion that was never stored. */
    if (image == runs && image != j->ran_before &&
        strcmp(json_str_or(after, "lastPromotedSpec", ""), j->hashes[image]) != 0)
        judge_fail(j, "an aborted release is not promoted", "podinfo:%d runs as the primary",
                   image);
}

struct answer_search {
    const char *command;
    bool found;
};

static bool is_answer(void *ctx, const cJSON *event)
{
    static const char *const words[] = {"Nothing to ", "Cannot ", "Too late to ", "Did not ",
                                        "cannot "};
    struct answer_search *s = ctx;
    const char *message = json_str_or(event, "message", "");
    char text[40];

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        snprintf(text, sizeof(text), "%s%s", words[i], s->command);
        s->found = s->found || strstr(message, text) != NULL;
    }
    return !s->found;
}

/* Who takes a command up says so before it goes: one that is not there was done already. */
void judge_event(struct judge *j, const struct simkube_write *w)
{
    const char *message = json_str_or(w->after, "message", "");
    const cJSON *canary = simkube_get(j->k, "flagger.app", "canaries", SWARM_NS, SWARM_NAME);

    if (strstr(message, " asked for by ") && !*command_of(canary) && !j->put_off &&
        strcmp(json_str_or(json_get(w->after, "involvedObject"), "uid", ""),
               json_str_or(json_get(canary, "metadata"), "uid", "")) == 0)
        judge_fail(j, "a command is done once", "%s, which nobody asks for", message);
}

static bool was_answered(const struct judge *j, const char *command)
{
    struct answer_search s = {command, false};

    simkube_each(j->k, "", "events", SWARM_NS, is_answer, &s);
    return s.found;
}

static int processes_ended(const struct judge *j)
{
    return j->result->crashes + j->result->losses;
}

void judge_owed_answer(struct judge *j)
{
    if (j->owed.command && j->owed.ends == processes_ended(j) && !was_answered(j, j->owed.command))
        judge_fail(j, "a command is obeyed or refused", "%s was never answered", j->owed.command);
}

/* A command waits a minute for Events that the server puts off. Its answer then comes later. */
static void judge_unanswered(struct judge *j, const char *command, const char *phase)
{
    if (j->put_off) {
        j->owed.command = command;
        j->owed.ends = processes_ended(j);
    } else {
        judge_fail(j, "a command is obeyed or refused", "%s was taken away in phase %s", command,
                   phase);
    }
}

/* What a person asked for is taken away: was it done? */
void judge_command(struct judge *j, const struct simkube_write *w)
{
    static const struct {
        const char *command, *phases;
    } obeyed[] = {{"abort", "Failed"},
                  {"promote", "Promoting Finalising Succeeded"},
                  {"retry", "Waiting Progressing WaitingPromotion Promoting Finalising Succeeded"}};
    const char *phase = json_str_or(json_get(w->after, "status"), "phase", ""),
               *phase_before = json_str_or(json_get(w->before, "status"), "phase", "");
    bool removed = !*command_of(w->after);

    if (!*command_of(w->before))
        return;
    if (removed)
        j->put_off = j->plan->throttle > 0 && simkube_now(j->k) >= j->asked_ms + PUT_OFF_MS;
    for (size_t i = 0; i < sizeof(obeyed) / sizeof(obeyed[0]); i++) {
        const char *command = obeyed[i].command;
        bool fits = *phase && strstr(obeyed[i].phases, phase);

        if (strstr(command_of(w->before), command) == NULL)
            continue;
        j->obeyed |= fits && strcmp(phase, phase_before) != 0;
        if (removed && !fits && !j->obeyed && !was_answered(j, command))
            judge_unanswered(j, command, phase);
    }
}
