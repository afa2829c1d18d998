/*
 * The members of the state that say which policies the primary gets, and which HPA.
 *
 *   policies     "new" if the primary has had its policies from the start. For an older one, a list
 *                of the access policies that wait, as KIND/HASH, and of the kinds not yet read.
 *   autoscaler   the HPA that the Canary uses without naming it
 *   heldPolicies the policies that wait for their own next edit, as KIND/HASH; missing if none do
 *
 * The process remembers the first two, because `kubectl replace` removes the state's annotation.
 */
#include "adapters/operator/keep/policy_note.h"

#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

#define STATE_HELD_POLICIES "heldPolicies"

static cJSON *note_new(const struct op_tick *t, const cJSON *before)
{
    switch (t->job->keep->policies) {
    case POLICY_NOTE_NEW:
        return build_str("new");
    case POLICY_NOTE_EMPTY:
        return build_list(NULL);
    case POLICY_NOTE_STORED:
        break;
    }
    return build_copy(json_get(before, STATE_POLICIES));
}

void policy_note_put(const struct op_tick *t, cJSON *state, const cJSON *before)
{
    const struct adopted_scaler *scaler = t->job->scaler;

    build_set(state, STATE_POLICIES, note_new(t, before));
    build_set(state, STATE_HELD_POLICIES, build_copy(json_get(before, STATE_HELD_POLICIES)));
    if (scaler != NULL && *scaler->name == '\0')
        json_remove(state, STATE_AUTOSCALER);
    else if (scaler != NULL)
        build_set(state, STATE_AUTOSCALER, build_str(scaler->name));
}

static void remember(struct op_tick *t, const cJSON *note)
{
    if (cJSON_IsString(note))
        t->job->keep->policies = POLICY_NOTE_NEW;
    else
        t->job->keep->policies =
            cJSON_IsArray(note) && json_is_empty(note) ? POLICY_NOTE_EMPTY : POLICY_NOTE_STORED;
}

cJSON *policy_note_read(struct op_tick *t)
{
    cJSON *state = t->job->keep->policies == POLICY_NOTE_STORED ? state_now(t) : NULL;
    cJSON *note = note_new(t, state);

    remember(t, note);
    json_free(state);
    return note;
}

int policy_note_store(struct op_tick *t, const cJSON *note)
{
    cJSON *before, *state;
    bool is_stored;

    if (note != NULL)
        remember(t, note);
    if (!state_is_kept(t))
        return 0;
    before = state_now(t);
    state = state_copy(t);
    policy_note_put(t, state, before);
    build_set(state, STATE_POLICIES, build_copy(note));
    is_stored = json_equal(json_get(before, STATE_POLICIES), json_get(state, STATE_POLICIES)) &&
                json_equal(json_get(before, STATE_AUTOSCALER), json_get(state, STATE_AUTOSCALER));
    json_free(before);
    if (!is_stored)
        return state_store(t, state);
    json_free(state);
    return 0;
}

cJSON *policy_note_read_held(struct op_tick *t)
{
    cJSON *state = state_now(t);
    cJSON *held = build_copy(json_get(state, STATE_HELD_POLICIES));

    json_free(state);
    return held;
}

int policy_note_store_held(struct op_tick *t, const cJSON *held)
{
    cJSON *state;

    if (!state_is_kept(t))
        return 0;
    state = state_copy(t);
    build_set_or_remove(state, STATE_HELD_POLICIES, held->child ? build_copy(held) : nullptr);
    return state_store(t, state);
}
