/* Applies the rules of policies.h to the user's files, as the operator does for a new primary. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/words.h"
#include "adapters/manifest/labels.h"
#include "adapters/workload/network_plugins.h"
#include "adapters/workload/render.h"

struct files {
    const struct given_objects *given;
    const char *ns; /* the Canary's, and that of objects which name none */
    cJSON *home;    /* its Namespace, or NULL */
};

/* Add all objects of a kind. The rule then picks those that concern the Canary. */
static void add_all(const struct files *f, const struct resource *r, const char *ns, cJSON *found)
{
    struct object_walk walk = objects_walk(
        f->given->all, (struct object_query){r->kind, NULL, ns, r->group, f->given->canary});

    for (const struct object *o; (o = objects_next(&walk)) != NULL;) {
        const char *its_ns = o->ns && *o->ns ? o->ns : f->ns;
        char *full_name = build_text("%s.%s", o->name, its_ns);

        if (json_get(found, full_name) == NULL) {
            cJSON *object = or_abort(node_to_json(o->root));

            build_set(build_child(object, "metadata"), "namespace", build_str(its_ns));
            build_set(found, full_name, object);
        }
        free(full_name);
    }
}

static void find(void *self, const struct resource *r, const char *ns, const char *label,
                 const char *value, cJSON *found)
{
    (void)value;
    add_all(self, r, strcmp(label, POLICY_KEY_ALL) == 0 ? ns : NULL, found);
}

static cJSON *list_plugin_policies(void *self, const struct resource *r, const char *ns)
{
    cJSON *found = build_object(nullptr);

    add_all(self, r, ns, found);
    if (found->child != nullptr)
        return found;
    json_free(found);
    return nullptr;
}

static bool has_primary(void *self, const char *ns, const char *label, const char *value,
                        cJSON *found)
{
    const struct files *f = self;
    bool has = false;
    struct object_walk walk = objects_walk(
        f->given->all, (struct object_query){"Canary", NULL, ns, FLAGGER_GROUP, f->given->canary});

    for (const struct object *o; (o = objects_next(&walk)) != NULL;) {
        const struct node *ref = node_get(o->spec, "targetRef");
        const struct object_query q = {.kind = node_text(node_get(ref, "kind")),
                                       .name = node_text(node_get(ref, "name")),
                                       .ns = o->ns,
                                       .from = o};
        const struct object *target = objects_find(f->given->all, q).object;
        const struct node *labels =
            target ? node_at(target->spec, "selector", "matchLabels", NULL) : NULL;

        if (!target || !is_same_text(version_label_of(labels), label) ||
            !is_same_text(node_scalar(node_get(labels, label)), value))
            continue;
        has = true;
        build_append(found, build_object("namespace", build_str(o->ns && *o->ns ? o->ns : f->ns),
                                         "target", or_abort(node_to_json(target->root)), NULL));
    }
    return has;
}

static const cJSON *namespace_labels(void *self)
{
    const struct files *f = self;

    return json_at(f->home, "metadata", "labels", NULL);
}

/* As render_adopted_scaler(), but add the reason to `losses` if the primary gets no autoscaler. */
static cJSON *adopt_scaler(const cJSON *object, const struct given_objects *objects,
                           struct losses *losses)
{
    const struct files files = {objects, policy_namespace(object), NULL};
    const char *target = json_text(json_at(object, "spec", "targetRef", NULL), "name");
    cJSON *hpas = build_object(NULL), *scaled = build_object(NULL);
    cJSON *canary = NULL;
    const char *name;

    if (canary_may_adopt_scaler(object)) {
        add_all(&files, &RESOURCE_HPA, files.ns, hpas);
        add_all(&files, &RESOURCE_SCALED_OBJECT, files.ns, scaled);
        unnamed_scaler_expect_keda(hpas, scaled, target);
    }
    name = unnamed_scaler_choose(hpas, target, 0, losses);
    if (name != NULL)
        canary = canary_with_scaler(object, name);
    json_free(scaled);
    json_free(hpas);
    return canary;
}

cJSON *render_adopted_scaler(const cJSON *object, const struct given_objects *objects)
{
    struct losses unused = {0};
    cJSON *canary = adopt_scaler(object, objects, &unused);

    losses_release(&unused);
    return canary;
}

static cJSON *find_rendered(const cJSON *list, const char *kind, const char *name)
{
    cJSON *o = list->child;

    while (o && (strcmp(json_text(o, "kind"), kind) != 0 || strcmp(object_name(o), name) != 0))
        o = o->next;
    return o;
}

/* Append the plan's objects to `list`. A copied DestinationRule replaces the router's. */
static void append_writes(const struct object_plan *plan, cJSON *list)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct object_write *w = &plan->writes[i];

        json_free(
            cJSON_DetachItemViaPointer(list, find_rendered(list, w->resource->kind, w->name)));
        build_append(list, build_own(build_copy(w->object)));
    }
}

void render_policies(const struct canary *canary, const cJSON *object,
                     const struct given_objects *objects, cJSON *list, struct losses *losses)
{
    const struct object_ref *ref = &canary->objects.target;
    char *name = build_join(ref->name, PRIMARY_SUFFIX);
    const cJSON *primary = find_rendered(list, ref->kind, name);
    cJSON *target = given_object(objects, NULL, ref->kind, canary->spec.ns, ref->name);
    struct files files = {objects, canary->spec.ns,
                          given_object(objects, "", "Namespace", NULL, canary->spec.ns)};
    const struct policy_world world = {&files, find, has_primary, namespace_labels};
    struct arena *arena = or_abort(arena_new_small(SIZE_MAX));
    struct policy_request q;
    struct policy_plan plan;

    policy_request_init(&q, canary, target, NULL);
    q.world = &world;
    if (primary != NULL && policy_pods_of_primary(&q.pods, arena, target, primary)) {
        policies_plan(&q, &plan);
        append_writes(&plan.peers, list);
        append_writes(&plan.access, list);
        append_writes(&plan.others, list);
        losses_add_all(losses, &plan.losses);
        plugin_policies_find_losses(&q, list_plugin_policies, &files, losses);
        json_free(adopt_scaler(object, objects, losses));
        policy_plan_release(&plan);
    }
    arena_free(arena);
    json_free(files.home);
    json_free(target);
    free(name);
}
