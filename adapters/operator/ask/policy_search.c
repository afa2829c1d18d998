/* Reads what the rule for policies needs from the operator's caches. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/words.h"
#include "adapters/manifest/labels.h"
#include "adapters/operator/ask/policy_copies.h"

const struct resource *searched_kind(size_t index)
{
    return index < POLICY_KIND_COUNT ? policy_kinds[index].resource : &RESOURCE_HPA;
}

static void find_in(struct op_tick *t, struct feed *f, const char *ns, const char *label,
                    const char *value, cJSON *found)
{
    char *key = policy_key(ns, label, value);

    policy_reads_find(t->job, f, key, found);
    free(key);
}

/* Return the watch of a kind as loss_search_feed() does. An incomplete list fails the search. */
static struct feed *await_feed(struct policy_search *s, const struct resource *r)
{
    struct loss_search lists = {.t = s->t};
    struct feed *f = loss_search_feed(&lists, r);

    s->has_failed |= lists.is_incomplete;
    losses_release(&lists.found);
    return f;
}

/* Let a change of the labels of this workload's pods, or of its primary's, wake the Canary. */
static void follow_labels(struct op_tick *t, struct feed *f, const char *ns, const char *name)
{
    cJSON *unused = build_object(NULL);

    find_in(t, f, ns, POLICY_KEY_PODS, name, unused);
    json_free(unused);
}

static void find(void *self, const struct resource *r, const char *ns, const char *label,
                 const char *value, cJSON *found)
{
    struct policy_search *s = self;
    size_t i = 0;

    while (searched_kind(i) != r)
        i++;
    if (s->feeds[i] != NULL)
        find_in(s->t, s->feeds[i], ns, label, value, found);
    else if (r == &RESOURCE_HPA)
        find_in(s->t, await_feed(s, r), ns, label, value, found);
    /* Without policies, the operator needs no index of workloads. */
    if (r != &RESOURCE_HPA && found->child != nullptr && !s->follows_labels) {
        s->follows_labels = true;
        follow_labels(s->t, await_feed(s, pods_kind(s->t)), s->t->job->ns, s->request.target);
    }
}

/* May another operator have a primary with this label, where this one cannot look? */
static bool may_be_unwatched(const struct operator_options *o, const char *ns, const char *label)
{
    const char *watched = or_default(o->ns, "");

    return *watched != '\0' && strcmp(ns, watched) != 0 &&
           (o->selector_labels ? is_one_of(label, o->selector_labels) : is_version_label(label));
}

/* Append each of `primaries` to `found`, with its target. */
static void add_pairs(struct op_tick *t, struct feed *f, const cJSON *primaries, cJSON *found)
{
    size_t count;
    const cJSON **sorted = build_sorted(primaries, &count);

    for (size_t i = 0; i < count; i++) {
        const char *ns = policy_namespace(sorted[i]), *name = object_name(sorted[i]);
        char *target = build_text("%.*s", (int)policy_plain_length(name), name);

        follow_labels(t, f, ns, target);
        build_append(found, build_object("namespace", build_str(ns), "target",
                                         build_own(kube_cache_read(f->cache, ns, target)),
                                         "primary", build_copy(sorted[i]), NULL));
        free(target);
    }
    free(sorted);
}

static bool has_primary(void *self, const char *ns, const char *label, const char *value,
                        cJSON *found)
{
    static const struct resource *const kinds[] = {&RESOURCE_DEPLOYMENT, &RESOURCE_DAEMONSET};
    struct policy_search *s = self;

    if (may_be_unwatched(&s->t->op->o, ns, label) && *ns != '\0')
        return true;
    for (size_t i = 0; i < 2 && found->child == nullptr; i++) {
        struct feed *f = await_feed(s, kinds[i]);
        cJSON *primaries = build_object(NULL);

        find_in(s->t, f, ns, label, value, primaries);
        add_pairs(s->t, f, primaries, found);
        json_free(primaries);
    }
    return found->child != nullptr || may_be_unwatched(&s->t->op->o, ns, label);
}

/* Few policies need these labels, so the operator does not watch namespaces. */
static const cJSON *namespace_labels(void *self)
{
    struct policy_search *s = self;
    struct kube_error unused;

    if (!s->has_asked_home)
        (void)kube_get(s->t->op->o.kube, &RESOURCE_NAMESPACE, "", s->t->job->ns, &s->home, &unused);
    s->has_asked_home = true;
    return json_at(s->home, "metadata", "labels", NULL);
}

static bool needs_kind(const struct policy_search *s, const struct resource *r)
{
    return r != &RESOURCE_HPA || canary_may_adopt_scaler(s->t->canary);
}

static void open_feeds(struct policy_search *s)
{
    for (size_t i = 0; i < SEARCHED_KIND_COUNT; i++) {
        struct feed *f;

        if (!needs_kind(s, searched_kind(i)))
            continue;
        f = or_abort(feed_find_optional(s->t->op, searched_kind(i)));
        if (f->listed && !f->absent)
            s->feeds[i] = f;
        else if (feed_is_forbidden(f))
            s->forbidden |= 1U << i;
        else if (!f->absent)
            s->unlisted |= 1U << i;
    }
}

static void read_workloads(struct policy_search *s)
{
    struct op_tick *t = s->t;
    char *name = build_join(t->spec->target_name, PRIMARY_SUFFIX);

    (void)cluster_peek(t, pods_kind(t), t->job->ns, t->spec->target_name, &s->target, NULL);
    (void)cluster_peek(t, pods_kind(t), t->job->ns, name, &s->primary, NULL);
    free(name);
    s->owners = owner_references(t->canary);
    if (s->primary != NULL)
        build_append(s->owners, second_owner_reference(s->primary));
}

bool policy_search_begin(struct op_tick *t, struct policy_search *s)
{
    const struct workload_metadata *m = &t->ask->metadata;
    struct policy_request *q = &s->request;

    *s = (struct policy_search){.t = t, .world = {s, find, has_primary, namespace_labels}};
    policy_reads_begin(t->job);
    open_feeds(s);
    read_workloads(s);
    policy_request_init(q, t->decoded, s->target, s->primary);
    q->world = &s->world;
    q->owners = s->owners;
    q->mesh_is_separate = t->op->o.separate_mesh;
    q->include_prefixes = t->op->o.include_prefixes;
    if (s->primary != NULL)
        return policy_pods_of_primary(&q->pods, t->arena, s->target, s->primary);
    q->pods.key = m->label;
    q->pods.value = m->value;
    q->pods.selector = m->to_primary;
    return s->target != NULL && m->label != NULL && *m->label != '\0';
}

void policy_search_keda(struct op_tick *t, cJSON *hpas)
{
    struct loss_search lists = {.t = t};
    cJSON *scaled;

    if (build_members(hpas) == nullptr)
        return;
    scaled = build_object(nullptr);
    find_in(t, loss_search_feed(&lists, &RESOURCE_SCALED_OBJECT), t->job->ns, POLICY_KEY_SCALES,
            t->spec->target_name, scaled);
    unnamed_scaler_expect_keda(hpas, scaled, t->spec->target_name);
    json_free(scaled);
    losses_release(&lists.found);
}

void policy_search_scalers(struct policy_search *s, struct losses *losses)
{
    const char *target = s->t->spec->target_name;
    cJSON *hpas = build_object(NULL);

    if (s->feeds[POLICY_KIND_COUNT] != NULL)
        find(s, &RESOURCE_HPA, s->t->job->ns, POLICY_KEY_SCALES, target, hpas);
    if (!s->t->spec->has_autoscaler) {
        policy_search_keda(s->t, hpas);
        (void)unnamed_scaler_choose(hpas, target, s->t->job->ask->hpas.primary_pods, losses);
    }
    else if (s->t->job->ask->hpas.is_refused)
        losses_add(losses, LOSS_ALERTS, SCALER_REASON,
                   "the primary has no autoscaler, because the copy of %s %s is refused: allow it "
                   "in your quota or admission policy",
                   RESOURCE_HPA.kind, s->t->decoded->objects.scaler.name);
    json_free(hpas);
}

void policy_search_release(struct policy_search *s)
{
    json_free(s->target);
    json_free(s->primary);
    json_free(s->owners);
    json_free(s->home);
}
