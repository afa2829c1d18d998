/*
 * The member "revert" of the state: what a revert in Git needs to know of the last release.
 *
 *   {"release": "...", "began": MS, "primary": MS, "at": MS, "why": "...", "done": "..."}
 *
 * `began` is when this release was first seen, and `primary` is the same for the primary's version.
 * `at` and `why` are added by a failure, before it is stored. They stay while the Canary has that
 * release, so a crash does not lose them, and a retry that fails again makes no second request.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

/*
 * Update and return `note`, the JSON that stores what a revert in Git needs: the Canary's current
 * release, when it began, and when the primary's began. Takes over `note`, which may be NULL.
 */
static cJSON *follow(const struct op_tick *t, cJSON *note, const cJSON *canary)
{
    char release[RELEASE_NAME_SIZE];
    struct status s;

    status_read(canary, &s);
    release_read(canary, release);
    if (*release == '\0' || !(is_under_way(&s) || phase_is_at_rest(s.phase)))
        return note;
    if (strcmp(json_text(note, "release"), release) != 0) {
        ms_t began_ms = s.phase == PHASE_WAITING ? t->job->rollout->now_ms : s.transition_ms;
        cJSON *next = build_object("release", build_str(release), "began", build_int(began_ms),
                                   "primary", build_copy(json_get(note, "primary")), NULL);

        json_free(note);
        note = next;
    }
    if (s.phase == PHASE_INITIALIZED || s.phase == PHASE_FINALISING || s.phase == PHASE_SUCCEEDED)
        build_set(note, "primary", build_int(json_int(note, "began", s.transition_ms)));
    return note;
}

cJSON *revert_note(struct op_tick *t)
{
    char loaded[RELEASE_NAME_SIZE];
    cJSON *state, *note;

    if (t->spec->git_secret == NULL)
        return NULL;
    state = state_now(t);
    note = build_copy(json_get(state, "revert"));
    json_free(state);
    /* The last process may have missed a promotion, or the Canary has just got its annotations. */
    release_read(t->canary, loaded);
    if (note == NULL || strcmp(json_text(note, "release"), loaded) == 0)
        note = follow(t, note, t->canary);
    note = follow(t, note, newest(t));
    if (note && !json_get(note, "at") && rollout_wants_git_revert(t->job->rollout, t->spec)) {
        build_set(note, "at", build_int(t->job->rollout->now_ms));
        build_set(note, "why", build_str(t->tell->why));
    }
    return note;
}

int revert_note_write(struct op_tick *t, const cJSON *note)
{
    cJSON *state = state_now(t);
    bool same = json_equal(json_get(state, "revert"), note);

    json_free(state);
    if (same)
        return 0;
    state = state_copy(t);
    json_remove(state, "revert");
    build_set(state, "revert", build_copy(note));
    return state_store(t, state);
}
