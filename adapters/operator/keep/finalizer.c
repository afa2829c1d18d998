/* Sets the finalizer, which lets a deleted Canary restore its target. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

static bool is_our_finalizer(const cJSON *v)
{
    return cJSON_IsString(v) && strcmp(v->valuestring, FINALIZER_NAME) == 0;
}

bool canary_has_finalizer(const cJSON *canary, const char *name)
{
    const cJSON *list = json_at(canary, "metadata", "finalizers", NULL);

    for (const cJSON *v = list ? list->child : NULL; v; v = v->next) {
        if (cJSON_IsString(v) && strcmp(v->valuestring, name) == 0)
            return true;
    }
    return false;
}

/* The list of finalizers with or without ours. */
static cJSON *finalizers_with(const cJSON *canary, bool wanted, bool *ret_changed)
{
    const cJSON *list = json_at(canary, "metadata", "finalizers", NULL);
    cJSON *out = cJSON_CreateArray();
    bool had = false;

    for (const cJSON *v = list ? list->child : NULL; v; v = v->next) {
        if (is_our_finalizer(v))
            had = true;
        else
            build_append(out, build_copy(v));
    }
    if (wanted)
        build_append(out, build_str(FINALIZER_NAME));
    *ret_changed = had != wanted;
    return out;
}

bool finalizer_has_finished(const cJSON *canary)
{
    cJSON *state = state_parse(canary);
    const cJSON *uid = json_get(state, "finalized");
    const bool has = uid && json_equal(uid, json_at(canary, "metadata", "uid", NULL));

    json_free(state);
    return has;
}

/* Add to `patch` that our finalizer has finished, for a process that sees the Canary go later. */
static void note_finished(const cJSON *canary, cJSON *patch)
{
    cJSON *state = build_own(state_parse(canary));
    char *text;

    if (state == NULL)
        return;
    build_set(state, "finalized", build_copy(json_at(canary, "metadata", "uid", NULL)));
    text = or_abort(json_print(state));
    build_set(build_child(json_get(patch, "metadata"), "annotations"), STATE_ANNOTATION,
              build_str(text));
    free(text);
    json_free(state);
}

int finalizer_set(struct op_tick *t, bool wanted, struct strbuf *reterr_text)
{
    struct kube_error error = {0};
    int code = 0;

    for (int attempt = 1;; attempt++) {
        bool changed;
        cJSON *list = finalizers_with(newest(t), wanted, &changed), *patch, *object = NULL;

        if (!changed) {
            json_free(list);
            return 0;
        }
        patch = build_object(
            "metadata",
            build_object("resourceVersion",
                         build_str(json_text(json_get(newest(t), "metadata"), "resourceVersion")),
                         "finalizers", list, NULL),
            NULL);
        if (!wanted && !json_is_empty(list) && canary_is_deleted(t->canary) &&
            deviates(&t->op->o, SERVE_AFTERWARDS))
            note_finished(newest(t), patch);
        code = kube_patch(t->op->o.kube, &RESOURCE_CANARY, t->job->ns, t->job->name, NULL,
                          KUBE_PATCH_MERGE, patch, &object, &error);
        t->needs_tick = true;
        json_free(patch);
        if (code == 0) {
            if (canary_is_deleted(object))
                json_free(object); /* the Canary may be gone by now, and the watch will say so */
            else
                take_answer(t, object);
            return 0;
        }
        if (error.reason == KUBE_NOT_FOUND && !wanted)
            return 0;
        if (!conflict_is_over(t, RETRY_AT_ONCE, attempt, &error))
            break;
    }
    strbuf_addf(reterr_text, "failed after retries: %s", error.message);
    return code;
}

bool finalizer_keep(struct op_tick *t)
{
    const cJSON *canary = newest(t);
    struct strbuf why = STRBUF_INIT;
    int code;

    if (canary_has_finalizer(canary, FINALIZER_NAME) || !canary_glance(canary).reverts ||
        canary_is_deleted(canary) || !canary_is_installed(canary) || tick_is_orphan(t) ||
        t->op->o.dry_run || !deviates(&t->op->o, SERVE_AFTERWARDS))
        return true;
    code = finalizer_set(t, true, &why);
    if (code != 0)
        op_log(t->op, LEVEL_FAULT, HERE, NULL, "unable to add finalizer to canary %s.%s: %s",
               t->job->name, t->job->ns, strbuf_str(&why));
    strbuf_release(&why);
    return code == 0;
}
