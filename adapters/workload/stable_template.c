/*
 * After a push, the stable version is written only in its ReplicaSet, and that may be deleted. So a
 * PodTemplate keeps it too, with the checksums that its configs had when it became stable.
 *
 * That PodTemplate and the Deployment's mark cannot change in one write. So a second PodTemplate
 * gets a version before the mark names it, and one of the two always has the marked version.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/workload/build.h"
#include "adapters/workload/replica_sets.h"

#define NEXT_SUFFIX STABLE_SUFFIX "-next"

static int note_get(const struct workload_request *q, const char *suffix, struct object_plan *plan,
                    cJSON **ret_note)
{
    char *name = build_join(q->canary->spec.target_name, suffix);
    int code = plan_get(plan, &RESOURCE_POD_TEMPLATE, name, ret_note);

    free(name);
    return code;
}

int stable_note_get(const struct workload_request *q, struct object_plan *plan, cJSON **ret_note)
{
    return note_get(q, STABLE_SUFFIX, plan, ret_note);
}

static bool has_hash(const cJSON *note, const char *hash)
{
    return strcmp(set_hash(json_get(note, "template")), hash) == 0;
}

struct note_of_set {
    const char *suffix;
    const cJSON *set; /* NULL = there is nothing to note */
    const char *revision;
    bool has_checksums;
};

int stable_config_facts(const struct workload_request *q, const char *key,
                        struct config_facts *ret_facts, struct strbuf *reterr_text)
{
    const struct workload_options *o = q->options;
    int code;

    *ret_facts = (struct config_facts){0};
    strbuf_clear(reterr_text);
    code = o->config(o->config_self, configs_resource(key), q->canary->spec.ns,
                     strchr(key, '/') + 1, ret_facts, reterr_text);
    return code == -ENOENT ? 0 : code;
}

/*
 * Print a ReplicaSet's revision and config checksums as the value of MADE_OF_ANNOTATION. The caller
 * frees the text. If a config cannot be read, the plan fails.
 */
static char *made_of(const struct workload_request *q, const struct note_of_set *n,
                     struct object_plan *plan)
{
    cJSON *named = configs_named(json_at(n->set, "spec", "template", "spec", NULL));
    cJSON *value = build_object("revision", build_str(n->revision), NULL);
    char *text;

    for (const cJSON *c = n->has_checksums ? build_members(named) : NULL; c && plan->code == 0;
         c = c->next) {
        struct config_facts facts;
        int code = stable_config_facts(q, c->string, &facts, &plan->api_error);

        if (code != 0)
            plan_fail(plan, code, "reading %s failed: %s", c->string, plan_api_error(plan));
        build_set(build_child(value, "configs"), c->string, build_str(facts.checksum));
    }
    text = json_print_sorted(value);
    if (text == NULL)
        abort();
    json_free(value);
    json_free(named);
    return text;
}

static void plan_note(const struct workload_request *q, const struct note_of_set *n,
                      const cJSON *live, struct object_plan *plan)
{
    char *name = build_join(q->canary->spec.target_name, n->suffix), *text = made_of(q, n, plan);
    /* One from a backup has no owner, and giving it one may take the right to delete it. */
    const bool is_restored = live && !json_at(live, "metadata", "ownerReferences", NULL);
    cJSON *metadata =
        build_object("name", build_str(name), "namespace", build_str(plan->ns), "resourceVersion",
                     build_copy(json_at(live, "metadata", "resourceVersion", NULL)),
                     "ownerReferences", is_restored ? NULL : owner_references(q->object),
                     "annotations", build_object(MADE_OF_ANNOTATION, build_str(text), NULL), NULL);
    cJSON *note = build_object("apiVersion", build_str("v1"), "kind", build_str("PodTemplate"),
                               "metadata", metadata, "template",
                               build_copy(json_at(n->set, "spec", "template", NULL)), NULL);

    if (plan->code == 0)
        plan_write(plan, live ? WRITE_PUT : WRITE_POST, &RESOURCE_POD_TEMPLATE, name, note,
                   "writing PodTemplate %s.%s failed: ", name, plan->ns);
    else
        json_free(note);
    free(text);
    free(name);
}

static int keep_note(const struct workload_request *q, const struct note_of_set *n,
                     struct object_plan *ret_plan)
{
    cJSON *live = NULL;
    int code;

    plan_open(ret_plan, q->world, q->canary->spec.ns);
    if (n->set == NULL)
        return 0;
    code = note_get(q, n->suffix, ret_plan, &live);
    if (code != 0 && code != -ENOENT)
        plan_fail(ret_plan, code, "reading a PodTemplate failed: %s", plan_api_error(ret_plan));
    else if (live && !object_has_canary(live) &&
             !json_at(live, "metadata", "annotations", MADE_OF_ANNOTATION, NULL))
        plan_leave(ret_plan, &RESOURCE_POD_TEMPLATE, object_name(live));
    else if (!has_hash(live, set_hash(n->set)))
        plan_note(q, n, live, ret_plan);
    json_free(live);
    return ret_plan->code;
}

int stable_note(const struct workload_request *q, const struct replica_sets *s,
                struct object_plan *ret_plan)
{
    struct note_of_set n = {STABLE_SUFFIX, s->serving ? s->serving : s->stable, s->stable_revision,
                            !q->options->no_config_tracking};

    if (s->stable_hash == NULL && sets_are_rolled_out(s)) { /* it is about to be taken over */
        n.set = s->newest;
        n.revision = s->target_revision;
    }
    return keep_note(q, &n, ret_plan);
}

int stable_note_next(const struct workload_request *q, const struct replica_sets *s,
                     struct object_plan *ret_plan)
{
    const struct note_of_set n = {NEXT_SUFFIX, s->newest, s->target_revision, false};

    return keep_note(q, &n, ret_plan);
}

/* The PodTemplate that has this version, or NULL; the caller frees it. */
static cJSON *find_note(const struct workload_request *q, const char *hash,
                        struct object_plan *plan)
{
    static const char *const suffixes[] = {STABLE_SUFFIX, NEXT_SUFFIX};

    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        cJSON *note = NULL;

        if (note_get(q, suffixes[i], plan, &note) == 0 && has_hash(note, hash))
            return note;
        json_free(note);
    }
    return NULL;
}

/*
 * Build the stable ReplicaSet from `template`, as Kubernetes would. It has no pods until the next
 * plan sizes it.
 */
static cJSON *set_of(const struct replica_sets *s, const cJSON *template, const char *ns)
{
    const cJSON *spec = json_get(s->deployment, "spec");
    cJSON *selector = build_copy(json_get(spec, "selector"));
    cJSON *owner = build_object("apiVersion", build_str("apps/v1"), "kind", build_str("Deployment"),
                                "name", build_str(object_name(s->deployment)), "uid",
                                build_copy(json_at(s->deployment, "metadata", "uid", NULL)),
                                "controller", build_bool(true), NULL);
    cJSON *metadata = build_object(
        "name", build_strf("%s-%s", object_name(s->deployment), s->stable_hash), "namespace",
        build_str(ns), "labels", build_copy(json_at(template, "metadata", "labels", NULL)),
        "annotations", build_object(STABLE_ANNOTATION, build_str(s->stable_hash), NULL),
        "ownerReferences", build_list(owner, NULL), NULL);

    build_set(build_child(selector, "matchLabels"), HASH_LABEL, build_str(s->stable_hash));
    return build_object("apiVersion", build_str("apps/v1"), "kind", build_str("ReplicaSet"),
                        "metadata", metadata, "spec",
                        build_object("replicas", build_int(0), "minReadySeconds",
                                     build_copy(json_get(spec, "minReadySeconds")), "selector",
                                     selector, "template", build_copy(template), NULL),
                        NULL);
}

/*
 * Plan to recreate a missing stable ReplicaSet. Do nothing while the Deployment has zero replicas,
 * because revisionHistoryLimit might delete the ReplicaSet again.
 */
void stable_plan_restore(const struct workload_request *q, const struct replica_sets *s,
                         struct object_plan *plan)
{
    const bool is_missing = s->stable == NULL && s->pods.total.replicas > 0;
    cJSON *note = is_missing ? find_note(q, s->stable_hash, plan) : NULL;

    if (note) {
        cJSON *set = set_of(s, json_get(note, "template"), plan->ns);

        plan_write(plan, WRITE_POST, &RESOURCE_REPLICASET, object_name(set), set,
                   "creating ReplicaSet %s.%s failed: ", object_name(set), plan->ns);
        strbuf_addf(&plan->event, "ReplicaSet %s.%s of the stable version was gone, and is back",
                    object_name(set), plan->ns);
    }
    json_free(note);
}
