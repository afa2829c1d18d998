/* Each write of the operator: whose object it is, and in which order writes land. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/object_plan.h"
#include "adapters/base/second_owner.h"
#include "testbed/story/rules_parts.h"

bool write_is_operators(const struct simkube_write *write)
{
    return strncmp(write->user, OPERATOR_USER, strlen(OPERATOR_USER)) == 0;
}

bool write_is_workload(const struct simkube_write *write)
{
    return strcmp(write->resource, "deployments") == 0 ||
           strcmp(write->resource, "daemonsets") == 0;
}

bool write_is_status(const struct simkube_write *write)
{
    return strcmp(write->resource, "canaries") == 0 && strcmp(write->subresource, "status") == 0;
}

bool name_is_joined(const char *name, const char *begin, const char *end)
{
    size_t len = strlen(begin);

    return len > 0 && strncmp(name, begin, len) == 0 && strcmp(name + len, end) == 0;
}

const cJSON *stage_object(const struct stage *s, const char *plural, const char *name,
                          const char *end)
{
    char joined[300];

    (void)snprintf(joined, sizeof joined, "%s%s", name, end);
    return story_get(s->k, "", plural, joined);
}

static const cJSON *owner_of(const cJSON *object)
{
    return cJSON_GetArrayItem(json_at(object, "metadata", "ownerReferences", NULL), 0);
}

bool has_other_owner(const cJSON *object, const cJSON *canary)
{
    return owner_of(object) && strcmp(json_text(owner_of(object), "uid"),
                                      json_text(json_get(canary, "metadata"), "uid")) != 0;
}

/* ---- whose object it is ---- */

static bool is_made_of(const char *name, const char *original)
{
    return name_is_joined(name, original, "") || name_is_joined(name, original, "-primary") ||
           name_is_joined(name, original, "-canary");
}

/* A copy of a ConfigMap or Secret that a pod template has referred to, which may carry its reader's
 * name. */
static bool is_copy(const struct stage *s, const struct simkube_write *write)
{
    const char *known = strbuf_str(&s->configs);
    size_t len = strlen(write->name), end = strlen("-primary");

    if (len <= end || strcmp(write->name + len - end, "-primary") != 0)
        return false;
    for (size_t n; (n = strcspn(known, " ")) > 0; known += n + 1) {
        if (strncmp(write->name, known, n) == 0 && (write->name[n] == '-' || write->name[n] == '.'))
            return true;
    }
    return false;
}

static bool is_config(const struct simkube_write *write)
{
    return strcmp(write->resource, "configmaps") == 0 || strcmp(write->resource, "secrets") == 0;
}

static const char *referred(const cJSON *canary, const char *member)
{
    return json_text(json_at(canary, "spec", member, NULL), "name");
}

/* Is it the copy of an HPA that the Canary does not name? That HPA may be gone already. */
static bool is_adopted_scaler(const struct watched *w, const cJSON *canary, const cJSON *hpa)
{
    return *referred(canary, "autoscalerRef") == '\0' &&
           strcmp(json_text(owner_of(hpa), "name"), w->name) == 0 &&
           name_is_joined(referred(hpa, "scaleTargetRef"), w->target, "-primary");
}

static bool is_of(const struct stage *s, const struct watched *w, const struct simkube_write *write)
{
    const cJSON *canary = stage_canary(s, w->name);
    const char *ingress = referred(canary, "ingressRef"), *name = write->name;
    const cJSON *object = write->before ? write->before : write->after;

    if (strcmp(write->resource, "canaries") == 0)
        return strcmp(name, w->name) == 0;
    if (w->is_in_place)
        return in_place_may_write(w, write);
    if (strcmp(write->resource, "ingresses") == 0)
        return *ingress && strncmp(name, ingress, strlen(ingress)) == 0;
    if (strcmp(write->resource, "horizontalpodautoscalers") == 0 ||
        strcmp(write->resource, "scaledobjects") == 0)
        return is_made_of(name, stage_scaler_name(s, w->name)) || is_made_of(name, w->target) ||
               is_adopted_scaler(w, canary, object);
    if (strcmp(write->resource, "networkpolicies") == 0 ||
        strcmp(write->resource, "poddisruptionbudgets") == 0)
        return strcmp(json_text(json_at(object, "metadata", "annotations", NULL),
                                "coalmine.dev/copied-for"),
                      w->target) == 0;
    if (!write_is_workload(write) && !users_are_routed_by(write->resource) &&
        strcmp(write->resource, "services") != 0 &&
        strcmp(write->resource, "destinationrules") != 0)
        return false;
    return is_made_of(name, w->target) || is_made_of(name, w->other_target) ||
           is_made_of(name, w->service) || is_made_of(name, users_service(canary));
}

/* Does the write delete an Ingress that a Canary owns, and that leads to the primary? */
static bool drops_idle_ingress(const struct simkube_write *write)
{
    const cJSON *rule = cJSON_GetArrayItem(json_at(write->before, "spec", "rules", NULL), 0);
    const cJSON *path = cJSON_GetArrayItem(json_at(rule, "http", "paths", NULL), 0);

    return strcmp(write->resource, "ingresses") == 0 &&
           strcmp(json_text(owner_of(write->before), "kind"), "Canary") == 0 &&
           ends_with(json_text(json_at(path, "backend", "service", NULL), "name"), "-primary");
}

/* The operator deletes only copies, idle canary Ingresses, and what an edit has left unused. */
static struct watched *watched_of(struct stage *s, const struct simkube_write *write)
{
    if (!story_has_namespace(write->namespace_name))
        return NULL;
    if (is_config(write))
        return is_copy(s, write) ? &s->watched[0] : NULL;
    if (write->verb == SIMKUBE_DELETED && strcmp(write->resource, "canaries") != 0 &&
        !story_has(s, BY_HAND) && !drops_idle_ingress(write))
        return NULL;
    for (size_t i = 0; i < s->watched_count; i++) {
        if (is_of(s, &s->watched[i], write))
            return &s->watched[i];
    }
    return NULL;
}

struct reader {
    const char *config;
    const char *pod; /* the pod that reads `config` */
};

static bool see_reader(void *ctx, const cJSON *pod)
{
    struct reader *r = ctx;
    const cJSON *metadata = json_get(pod, "metadata");

    if (strcmp(stage_config_name(json_get(pod, "spec")), r->config) == 0 &&
        json_get(metadata, "deletionTimestamp") == NULL)
        r->pod = json_text(metadata, "name");
    return r->pod == NULL;
}

static void judge_deleted_copy(struct stage *s, const struct watched *w, const char *name)
{
    struct reader r = {name, NULL};

    simkube_each(s->k, "", "pods", NULL, see_reader, &r);
    if (r.pod)
        rule_broken(s, RULE_READ_STAYS, w, "%s is deleted, and %s reads it", name, r.pod);
}

/* What the operator makes goes when the Canary goes. Copies and Ingresses may be shared. */
static void judge_owner(struct stage *s, const struct watched *w, const struct simkube_write *write)
{
    const cJSON *owner = owner_of(write->after);

    if (strcmp(json_text(owner, "kind"), "Canary") != 0 ||
        (s->watched_count == 1 && !story_has(s, MORE_CANARIES) &&
         strcmp(json_text(owner, "name"), w->name) != 0))
        rule_broken(s, RULE_OWNED, w, "%s/%s has %s owner", write->resource, write->name,
                    owner ? "another" : "no");
}

/* ---- order ---- */

/* NULL when there are too many. */
static struct last_write *last_write_of(struct stage *s, const struct simkube_write *write)
{
    char key[sizeof(s->writes[0].key)];
    size_t i = 0;

    snprintf(key, sizeof(key), "%s/%s", write->resource, write->name);
    while (i < s->write_count && strcmp(s->writes[i].key, key) != 0)
        i++;
    if (i == WRITTEN_OBJECTS_MAX)
        return NULL;
    if (i == s->write_count)
        memcpy(s->writes[s->write_count++].key, key, sizeof(key));
    return &s->writes[i];
}

/* Who was succeeded as the writer of an object writes it no more, and no older request lands. */
static void judge_order(struct stage *s, const struct watched *w, const struct simkube_write *write)
{
    long writer = strtol(write->user + strlen(OPERATOR_USER), NULL, 10);
    struct last_write *last = last_write_of(s, write);

    if (last == NULL || writer < 1 || writer > 63)
        return;
    if (last->succeeded >> writer & 1)
        rule_broken(s, RULE_DEPOSED, w, "process %d wrote %s after process %d had succeeded it",
                    (int)writer, last->key, last->writer);
    else if (last->writer && last->writer != writer)
        last->succeeded |= UINT64_C(1) << last->writer;
    last->writer = (int)writer;
    if (write->request < last->request)
        rule_broken(s, RULE_OLDER, w, "%s: request %llu took effect after request %llu", last->key,
                    (unsigned long long)write->request, (unsigned long long)last->request);
    else
        last->request = write->request;
}

/* ---- every write ---- */

static bool any_is_gone(const struct stage *s)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        if (s->watched[i].written.gone)
            return true;
    }
    return false;
}

/* Weight by pods sets one label on the pods of its two sides, and changes nothing else. */
static bool labels_own_pod(const struct stage *s, const struct simkube_write *write)
{
    const cJSON *labels = json_at(write->after, "metadata", "labels", NULL);

    if (strcmp(write->resource, "pods") != 0 ||
        !json_equal(json_get(write->before, "spec"), json_get(write->after, "spec")))
        return false;
    for (size_t i = 0; i < s->watched_count; i++) {
        const char *app = json_text(labels, "app"), *target = s->watched[i].target;

        if (s->watched[i].has_no_mesh && !s->watched[i].is_in_place &&
            (name_is_joined(app, target, "") || name_is_joined(app, target, "-primary")))
            return true;
    }
    return false;
}

/* Copy an object without what changes when it gets or loses a second owner. */
static cJSON *without_ownership(const cJSON *object)
{
    static const char *const members[] = {"ownerReferences", "resourceVersion", "generation",
                                          "managedFields"};
    cJSON *copy = build_own(build_copy(object));

    for (size_t i = 0; i < sizeof members / sizeof *members; i++)
        json_remove(json_get(copy, "metadata"), members[i]);
    json_remove(object_annotations(copy), DELETION_ANNOTATION);
    return copy;
}

/* Does the write change only the second owner or the note of an object that a Canary controls? */
static bool changes_only_ownership(const struct simkube_write *write)
{
    cJSON *before, *after;
    bool is_same;

    if (!object_has_canary(write->before) ||
        !json_equal(controller_of(write->before), controller_of(write->after)) ||
        (json_equal(object_owners(write->before), object_owners(write->after)) &&
         json_equal(json_get(object_annotations(write->before), DELETION_ANNOTATION),
                    json_get(object_annotations(write->after), DELETION_ANNOTATION))))
        return false;
    before = without_ownership(write->before);
    after = without_ownership(write->after);
    is_same = json_equal(before, after);
    json_free(before);
    json_free(after);
    return is_same;
}

static void judge_write(struct stage *s, const struct simkube_write *write)
{
    struct watched *w;

    assert(s->watched != NULL);
    if (changes_only_ownership(write))
        return;
    w = watched_of(s, write);
    if (w == NULL) {
        if (!story_has(s, MORE_CANARIES) && !any_is_gone(s) && !labels_own_pod(s, write))
            rule_broken(s, RULE_FOREIGN, &s->watched[0], "%s/%s in %s", write->resource,
                        write->name, write->namespace_name);
        return;
    }
    if (w->written.gone)
        return;
    if (write->verb == SIMKUBE_DELETED) {
        if (is_config(write))
            judge_deleted_copy(s, w, write->name);
        return;
    }
    if (write->verb == SIMKUBE_CREATED && strcmp(write->resource, "replicasets") != 0)
        judge_owner(s, w, write);
    judge_order(s, w, write);
    if (!w->is_in_place)
        rules_of_routes(s, w, write);
    rules_of_release(s, w, write);
    rules_of_commands(s, w, write);
}

static bool enters_phase(const struct simkube_write *write, const char *phase)
{
    return strcmp(json_text(json_get(write->after, "status"), "phase"), phase) == 0 &&
           strcmp(json_text(json_get(write->before, "status"), "phase"), phase) != 0;
}

static bool deletes_canary(const struct watched *w, const struct simkube_write *write)
{
    return !w->written.gone &&
           (!write->after || json_at(write->after, "metadata", "deletionTimestamp", nullptr));
}

/* Does the write delete a Canary after a failed check, in a pause, or at a gate? */
static bool deletes_doubtful_release(const struct watched *w, const struct simkube_write *write)
{
    static const char *const holders[] = {"Paused", "Gate", "GateDown", "Approval"};
    const cJSON *status = json_get(write->before, "status");
    const char *phase = json_text(status, "phase");
    const char *holder = json_text(condition_find(status, "Held"), "reason");
    bool is_doubtful = json_int(status, "failedChecks", 0) > 0 || w->paused_ms != MS_NEVER ||
                       w->pause_may_last ||
                       json_bool(json_get(write->before, "spec"), "suspend", false);

    for (size_t i = 0; i < sizeof holders / sizeof *holders; i++)
        is_doubtful |= strcmp(holder, holders[i]) == 0;
    return deletes_canary(w, write) && (strcmp(phase, "WaitingPromotion") == 0 ||
                                        (strcmp(phase, "Progressing") == 0 && is_doubtful));
}

/*
 * Remember the version that is rolled back, or that a deletion finds in doubt. The Event of a
 * rollback comes first, the phase at the end.
 */
static void note_rejection(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const bool is_canary =
        strcmp(write->resource, "canaries") == 0 && strcmp(write->name, w->name) == 0;
    const bool is_announced =
        strcmp(json_text(json_get(write->after, "involvedObject"), "name"), w->name) == 0 &&
        event_text_is_rollback(json_text(write->after, "message"));

    if (is_announced ||
        (is_canary && (enters_phase(write, "Failed") || deletes_doubtful_release(w, write)))) {
        const char *image = stage_version(s, w->target);
        const cJSON *primary = stage_side(s, w->target, SIDE_PRIMARY);

        w->written.rejected = watch_revision(s, w->target, s->options.config_tracking);
        w->written.rejected_image =
            strcmp(image, stage_version_of(primary)) != 0 ? watch_revision_of(image) : 0;
    } else if (is_canary && enters_phase(write, "Succeeded")) {
        w->written.rejected = w->written.rejected_image = 0;
    }
}

/* What anybody's write tells about a Canary. */
static void note_write(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const char *target = stage_target(write->after);

    if (strcmp(write->resource, "pods") == 0 && story_has(s, PODS_FALL))
        rules_note_ready(s, w);
    if (write_is_workload(write) && name_is_joined(write->name, w->target, "-primary"))
        release_note_primary(s, w, write->after);
    if (write_is_workload(write) && name_is_joined(write->name, w->target, ""))
        commands_note_target(s, w);
    note_rejection(s, w, write);
    if (strcmp(write->resource, "canaries") != 0 || strcmp(write->name, w->name) != 0)
        return;
    if (*target && strcmp(target, w->target) != 0)
        snprintf(w->other_target, sizeof(w->other_target), "%s", target);
    if (write->verb == SIMKUBE_CREATED) {
        w->written.gone = false;
    } else if (deletes_canary(w, write)) {
        w->written.gone = true;
        w->written.gone_ms = stage_now(s);
        w->written.known_to = s->processes;
    }
}

static bool note_configs(void *stage, const cJSON *v)
{
    struct stage *s = stage;
    const char *name = cJSON_IsObject(v) ? json_str_or(v, "secretName", json_text(v, "name")) : "";
    const cJSON *member;

    if (*name && v->string &&
        (strncmp(v->string, "configMap", strlen("configMap")) == 0 ||
         strncmp(v->string, "secret", strlen("secret")) == 0))
        strbuf_addf(&s->configs, "%s ", name);
    cJSON_ArrayForEach(member, v)
    {
        if (cJSON_IsObject(member) || cJSON_IsArray(member))
            note_configs(s, member);
    }
    return true;
}

void rules_start(struct stage *s)
{
    simkube_each(s->k, "apps", "deployments", NULL, note_configs, s);
    simkube_each(s->k, "apps", "daemonsets", NULL, note_configs, s);
}

void rules_write(struct stage *s, const struct simkube_write *write)
{
    bool is_operator = write_is_operators(write), is_event = strcmp(write->resource, "events") == 0;

    s->result->writes += is_operator;
    if (!(s->story->rules & ~RULES_TIMED) || s->watched_count == 0)
        return;
    if (strcmp(write->user, "admin") == 0 && write_is_workload(write))
        note_configs(s, write->after);
    for (size_t i = 0; i < s->watched_count; i++) {
        note_write(s, &s->watched[i], write);
        if (!s->watched[i].is_in_place) {
            serving_write(s, &s->watched[i], write, is_operator);
            policies_write(s, &s->watched[i], write);
        }
        if (is_operator && is_event && !s->watched[i].written.gone)
            rules_of_event(s, &s->watched[i], write->after);
    }
    if (is_operator && !is_event && strcmp(write->resource, "leases") != 0)
        judge_write(s, write);
}
