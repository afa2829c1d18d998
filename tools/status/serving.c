#include "tools/status/serving.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"
#include "adapters/flight/pod_words.h"
#include "adapters/manifest/in_place.h"
#include "adapters/operator/command_advice.h"
#include "engine/duration.h"
#include "tools/status/checks.h"

struct versions {
    const struct outlook *o;
    const char *target, *primary; /* "Deployment web", "Deployment web-primary" */
    const char *named, *served;   /* their images; "" = not known */
    bool differ;                  /* they have different images, and only those are given */
    bool is_newer;                /* the target has other images than the release that failed */
    bool is_restarted;            /* in place, by a `kubectl rollout restart` that no pod has had */
    bool has_no_pods;             /* the primary, in copy mode */
    bool needs_finalizer;         /* or a deletion would stop the primary at once */
    const cJSON *losses;          /* of a deletion (deletion.h); NULL = not known */
};

/*
 * Join with commas the images that differ from the same container's image in `other`, or all images
 * if `other` is NULL.
 */
static const char *images_text(struct arena *arena, const cJSON *images, const cJSON *other)
{
    struct strbuf text = STRBUF_INIT;
    const char *copy;

    for (const cJSON *image = build_members(images); image; image = image->next) {
        if (cJSON_IsString(image) && !json_equal(image, json_get(other, image->string)))
            strbuf_addf(&text, "%s%s", text.len > 0 ? ", " : "", image->valuestring);
    }
    copy = arena_strdup(arena, strbuf_str(&text));
    strbuf_release(&text);
    return copy ? copy : "";
}

static bool primary_has_new_version(const struct outlook *o)
{
    return o->status.stage == RELEASE_PROMOTION_LATE ||
           (o->status.phase == PHASE_SUCCEEDED && !o->cancelled);
}

static bool primary_has_no_pods(const struct outlook *o, const cJSON *pods)
{
    const cJSON *primary = json_get(pods, "primary");

    return !o->canary.spec.in_place &&
           (json_int(primary, "count", -1) == 0 || json_int(primary, "replicas", -1) == 0);
}

static struct versions versions_of(const struct outlook *o, const cJSON *pods)
{
    const struct spec *spec = &o->canary.spec;
    const cJSON *after = json_get(o->record, "after");
    const cJSON *served = json_at(pods, "primary", "images", NULL);
    const cJSON *named = json_at(pods, "canary", "images", NULL);
    struct versions v = {.o = o, .primary = "the primary"};

    v.is_restarted = json_bool(pods, "restarted", false);
    v.has_no_pods = primary_has_no_pods(o, pods);
    v.needs_finalizer = !spec->in_place && !spec->revert_on_deletion &&
                        !json_bool(json_get(pods, "primary"), "outlivesCanary", false);
    v.losses = json_get(pods, "deletedWithCanary");
    if (spec->in_place) { /* the images of pods do not compare, because webhooks change them */
        named = json_get(pods, "images");
        served = o->in_sync ? named : NULL;
    }
    if (served == NULL && !o->has_diverged)
        served = primary_has_new_version(o) ? after : json_get(o->record, "before");
    if (named == NULL)
        named = o->in_sync ? served : after;
    v.target = arena_printf(o->arena, "%s %s", spec->target_kind_name, spec->target_name);
    if (spec->in_place)
        v.primary = v.target;
    else if (target_traits(spec->target_kind)->has_template)
        v.primary = arena_printf(o->arena, "%s-primary", v.target ? v.target : "");
    v.differ = served && *images_text(o->arena, named, served);
    v.is_newer = after && !json_equal(named, after);
    v.named = images_text(o->arena, named, v.differ ? served : NULL);
    v.served = images_text(o->arena, served, v.differ ? named : NULL);
    return v;
}

static void say_what_serves(cJSON *list, const struct versions *v, const char *version)
{
    if (v->has_no_pods)
        build_append(list, build_strf("%s has no pods for %s%s%s", v->primary, version,
                                      *v->served ? ": " : "", v->served));
    else if (*v->served)
        build_append(list, build_strf("%s is serving: %s, in %s", version, v->served, v->primary));
    else
        build_append(list, build_strf("%s is serving, in %s", version, v->primary));
}

static const char *safe_deletion(const struct versions *v)
{
    if (v->o->canary.spec.in_place)
        return "the Canary can stay; if you delete it, the Deployment keeps its pods";
    if (v->needs_finalizer)
        return "the Canary can stay; if you delete it, set revertOnDeletion: true first, or "
               "requests wait until new pods have started";
    return "the Canary can stay; if you delete it, the operator hands the traffic back first";
}

static void say_deletion(cJSON *list, const struct versions *v)
{
    struct strbuf text = STRBUF_INIT;

    if (v->losses && json_count(v->losses) == 0) {
        build_append(list, build_str(safe_deletion(v)));
        return;
    }
    strbuf_adds(&text, "deleting the Canary also deletes ");
    for (const cJSON *loss = v->losses ? v->losses->child : NULL; loss; loss = loss->next)
        strbuf_addf(&text, "%s%s", loss->valuestring, loss->next ? " and " : "");
    if (v->losses == NULL)
        strbuf_adds(&text, "the Service and the route, if the operator created them");
    strbuf_adds(&text, "; have your own manifests ready");
    if (v->needs_finalizer)
        strbuf_adds(&text, ", and set revertOnDeletion: true first");
    build_append(list, build_str(strbuf_str(&text)));
    strbuf_release(&text);
}

static const char *rejected_config(const struct outlook *o)
{
    return json_text(condition_find(json_get(o->object, "status"), REJECTED_CONFIG_TYPE),
                     "message");
}

static void say_in_sync(cJSON *list, const struct versions *v)
{
    bool failed = v->o->status.phase == PHASE_FAILED;
    bool edits_wait = condition_find(json_get(v->o->object, "status"), SCALED_TYPE) != NULL;

    say_what_serves(list, v, failed ? "the old version" : "this version");
    if (json_bool(v->o->record, "letThrough", false))
        build_append(list, build_str("it has rolled out without a verdict"));
    if (*rejected_config(v->o) || (v->has_no_pods && edits_wait))
        return;
    build_append(
        list,
        build_strf("%s specifies the same version%s, %s", v->target, failed ? " again" : "",
                   edits_wait ? "but other edits wait for a promotion" : "so nothing is pending"));
    if (failed)
        say_deletion(list, v);
}

static void say_not_begun(cJSON *list, const struct versions *v)
{
    say_what_serves(list, v, "the old version");
    build_append(
        list, build_strf("%s specifies %s, whose release has not begun yet", v->target, v->named));
}

static void say_way_out(cJSON *list, const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;

    if (outlook_follows_group(o)) {
        build_append(list, build_str(TAKEN_BACK_ADVICE));
        return;
    }
    if (!json_get(o->record, "heldRestart")) {
        build_append(list, build_strf("deploy a fix, or revert your manifest; 'coalmine retry "
                                      "%s/%s' tries the same version again",
                                      shell_word(spec->ns).text, shell_word(spec->name).text));
        return;
    }
    build_append(list, build_str("nothing was restarted, because that version was aborted; a "
                                 "rotated Secret has not reached production"));
    build_append(list, build_strf("revert your manifest, and then restart; run 'coalmine retry "
                                  "%s/%s' only to release the aborted version",
                                  shell_word(spec->ns).text, shell_word(spec->name).text));
}

static void say_rolled_back(cJSON *list, const struct versions *v)
{
    const struct outlook *o = v->o;
    const struct spec *spec = &o->canary.spec;

    if (v->differ && v->is_newer) {
        say_not_begun(list, v);
        return;
    }
    say_what_serves(list, v, "the old version");
    if (!v->differ && o->is_rejected && v->is_restarted && !json_get(o->record, "heldRestart")) {
        build_append(list, build_strf("%s still has the restart that was rolled back, which your "
                                      "manifests lack, so upgrades fail",
                                      v->target));
        build_append(list, build_str("revert it with 'kubectl rollout undo --to-revision' "
                                     "(docs/operations/in-place.md#revert)"));
        return;
    }
    if (v->differ)
        build_append(
            list, build_strf("%s still specifies %s, which was rolled back", v->target, v->named));
    else if (o->is_rejected)
        build_append(list, build_strf("%s still has the change that was rolled back", v->target));
    else
        build_append(list, build_strf("unless you have reverted %s, it still has the change that "
                                      "was rolled back",
                                      v->target));
    say_way_out(list, o);
    build_append(
        list,
        build_str(spec->in_place
                      ? "revert before you delete the Canary, or the Deployment is left paused"
                      : "revert before you delete the Canary, or all traffic goes to the version "
                        "that was rolled back"));
}

static void say_diverged(cJSON *list, const struct versions *v)
{
    if (v->o->status.phase == PHASE_FAILED && *v->served && !v->differ) {
        say_what_serves(list, v, "the version that was rolled back");
        build_append(list, build_strf("deploy a fix, or give %s its old image again", v->primary));
        return;
    }
    say_what_serves(list, v, "another version");
    build_append(list, build_strf("%s still specifies %s, and a change of its configs would "
                                  "release that again",
                                  v->target, v->differ ? v->named : "the promoted version"));
    build_append(list, build_str("deploy a fix, or revert your manifest; do so before you delete "
                                 "the Canary"));
}

static void say_failed(cJSON *list, const struct versions *v)
{
    if (v->o->weight > 0) {
        build_append(list, build_strf("the new version is serving, in %s, because %s is not ready",
                                      v->target, v->primary));
        build_append(list, build_str("find out why the primary's pods are not ready"));
    } else if (primary_has_new_version(v->o) && !v->has_no_pods) {
        build_append(list, build_strf("%s is serving, and is still changing to the new version",
                                      v->primary));
        build_append(list, build_strf("find out why %s new pods are not ready",
                                      v->o->canary.spec.in_place ? "its" : "the primary's"));
    } else if (v->o->in_sync && !v->differ) {
        say_in_sync(list, v);
    } else {
        say_rolled_back(list, v);
    }
}

static void say_push_is_unseen(cJSON *list, const struct outlook *o, const cJSON *pods)
{
    const char *named = images_text(o->arena, json_get(pods, "images"), NULL);
    const char *served = images_text(o->arena, json_at(pods, "primary", "images", NULL), NULL);

    build_append(list, build_strf("the old version is serving%s%s", *served ? ": " : "", served));
    build_append(list,
                 build_strf("Deployment %s specifies another version (%s), whose release has not "
                            "begun; see whether the operator runs",
                            o->canary.spec.target_name, named));
}

/*
 * In in-place mode, add a sentence if the pods differ from what the status says. Returns whether it
 * added any.
 */
static bool say_pods_differ(cJSON *list, const struct outlook *o, const cJSON *pods)
{
    const struct spec *spec = &o->canary.spec;
    const int64_t stable = json_int(json_get(pods, "primary"), "withUsers", -1);
    const int64_t others = json_int(json_get(pods, "canary"), "withUsers", -1);
    const struct pod_split now = outlook_promotes(o)
                                     ? (struct pod_split){.canary = stable, .primary = others}
                                     : (struct pod_split){.canary = others, .primary = stable};

    if (!json_bool(pods, "held", true)) {
        build_append(list,
                     build_strf("Kubernetes rolls Deployment %s out without a verdict, because its "
                                "annotation " STABLE_ANNOTATION " is off or missing",
                                spec->target_name));
        return true;
    }
    if (json_int(pods, "replicas", 1) == 0) {
        build_append(list, build_strf("Deployment %s is scaled to zero, so no version serves or is "
                                      "analysed",
                                      spec->target_name));
        return true;
    }
    if (o->in_sync && json_bool(pods, "pushed", false)) {
        say_push_is_unseen(list, o, pods);
        return true;
    }
    if (stable < 0 || others < 0)
        return false;
    if (now.canary + now.primary == 0) {
        build_append(list, build_strf("no pod of Deployment %s is serving", spec->target_name));
        return true;
    }
    if (pod_split_percent(now) == spec_share(spec, outlook_working_weight(o)))
        return false;
    if (now.canary == 0 || now.primary == 0)
        build_append(list, build_strf("only pods of the %s version are serving",
                                      now.canary ? "new" : "old"));
    else
        build_append(list, build_strf("at the moment, the new version serves on %s",
                                      pod_split_words(o->arena, now)));
    return true;
}

/*
 * Add notes on a running release to `list`: a second wait, why a revert cannot skip the analysis,
 * and which edits have not taken effect. Between releases and in a pause,
 * o->holder.sentence names those edits instead.
 */
static void say_of_running_release(cJSON *list, const struct outlook *o)
{
    const cJSON *scaled = condition_find(json_get(o->object, "status"), SCALED_TYPE);

    if (!phase_moves(o->status.phase))
        return;
    build_append(list, build_str(outlook_second_wait(o)));
    build_append(list, build_str(json_str(o->record, "notQuick")));
    if (strcmp(json_text(scaled, "reason"), NOT_ARRIVED_REASON) == 0 && !o->memory.paused &&
        !o->canary.spec.suspend)
        build_append(list, build_str(json_text(scaled, "message")));
}

/* Return how many pods a primary at zero should get back: the target's, or those it last had. */
static int64_t pods_to_restore(const struct outlook *o, const cJSON *pods)
{
    int64_t count = json_int(json_get(pods, "canary"), "replicas", 0);
    cJSON *state = state_parse(o->object);

    if (count == 0 || phase_moves(o->status.phase))
        count = o->canary.spec.declares_replicas ? o->canary.spec.replicas
                                                 : json_int(state, "pods", 0);
    json_free(state);
    return count > 0 ? count : 1;
}

/* Add the command that scales a primary at zero, unless the canary serves in its place. */
static void say_how_to_scale(cJSON *list, const struct outlook *o, const cJSON *pods)
{
    const struct spec *spec = &o->canary.spec;
    const char *command;

    if (json_int(json_get(pods, "primary"), "replicas", -1) != 0 || o->is_rolling_back ||
        outlook_working_weight(o) > 0 || outlook_promotes(o))
        return;
    command = arena_printf(o->arena, "kubectl -n %s scale deployment/%s-primary --replicas=%lld",
                           shell_word(spec->ns).text, shell_word(spec->target_name).text,
                           (long long)pods_to_restore(o, pods));
    if (command && !(o->holder.sentence && strstr(o->holder.sentence, command)))
        build_append(list, build_strf("the primary is scaled to zero; to start its pods, run %s",
                                      command));
}

static void say_who_promoted(cJSON *list, const struct outlook *o)
{
    if (o->by_person)
        build_append(list,
                     build_str(checks_never_ran(o)
                                   ? "a person promoted this release without checks"
                                   : "a person promoted this release, and skipped the rest of "
                                     "its analysis"));
}

cJSON *serving_build(const struct outlook *o, const cJSON *pods)
{
    const cJSON *service = condition_find(json_get(o->object, "status"), REJECTED_SERVICE_TYPE);
    cJSON *list = build_list(NULL);
    struct versions v;

    if (service)
        build_append(list, build_str(json_text(service, "message")));
    if (*rejected_config(o))
        build_append(list, build_str(rejected_config(o)));
    say_how_to_scale(list, o, pods);
    say_who_promoted(list, o);
    if (outlook_had_few_requests(o))
        build_append(list, build_str("this release passed on few requests, so a mild fault may "
                                     "have gone unnoticed"));
    say_of_running_release(list, o);
    if (o->canary.spec.in_place && say_pods_differ(list, o, pods))
        return list;
    if (!o->readable || !phase_is_at_rest(o->status.phase))
        return list;
    v = versions_of(o, pods);
    if (v.target == NULL || v.primary == NULL)
        return list;
    if (json_bool(pods, "targetMissing", false)) {
        if (cJSON_IsObject(json_get(pods, "primary")))
            say_what_serves(list, &v, "the primary's version");
        return list;
    }
    if (o->has_diverged)
        say_diverged(list, &v);
    else if (o->status.phase == PHASE_FAILED)
        say_failed(list, &v);
    else if (o->in_sync && !v.differ)
        say_in_sync(list, &v);
    else if (v.differ && pods != NULL)
        say_not_begun(list, &v);
    return list;
}
