/*
 * The member "revert" of the annotation: a failed release whose commit is to be reverted.
 *
 *   {"release": "...", "at": 1767225600000, "why": "...", "commit": "...", "done": "https://..."}
 *
 * It is written before the failure is stored, and stays while the status has that release. So a
 * crash does not lose it, and a retry that fails again does not make a second one.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

cJSON *revert_note(struct tick *t)
{
    const struct rollout *r = t->job->rollout;
    const cJSON *status = json_get(newest(t), "status");
    char release[RELEASE_NAME_SIZE];
    cJSON *state, *note = NULL;

    if (t->spec->git_secret == NULL)
        return NULL;
    release_name(json_text(status, "lastAppliedSpec"), json_get(status, "trackedConfigs"), release);
    state = state_now(t);
    if (strcmp(json_text(json_get(state, "revert"), "release"), release) == 0)
        note = build_copy(json_get(state, "revert"));
    else if (rollout_wants_git_revert(r, t->spec))
        note = build_object("release", build_str(release), "at", build_int(r->now_ms), "why",
                            build_str(t->tell->why), NULL);
    json_free(state);
    return note;
}

int revert_note_write(struct tick *t, const cJSON *note)
{
    cJSON *state = state_parse(newest(t));
    struct kube_error unused;
    char *text;
    int code = 0;

    if (state && !json_equal(json_get(state, "revert"), note)) {
        json_remove(state, "revert");
        build_set(state, "revert", build_copy(note));
        text = json_print(state);
        code = text ? annotations_write(t, STATE_ANNOTATION, build_str(text), &unused) : -ENOMEM;
        free(text);
    }
    json_free(state);
    return code;
}
