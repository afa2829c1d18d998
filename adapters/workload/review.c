#include "adapters/workload/review.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/workload/scaler_faults.h"

/* Read an object, or return NULL. The caller frees it. */
static cJSON *read_object(const struct workload_review *review, const struct resource *kind,
                          const char *ns, const char *name)
{
    struct strbuf unused = STRBUF_INIT;
    cJSON *object = nullptr;

    (void)review->world->get(review->world->self, kind, ns, name, &object, &unused);
    strbuf_release(&unused);
    return object;
}

static void review_scaler(const struct workload_review *review, struct losses *found)
{
    const struct spec *spec = &review->canary->spec;
    const struct object_spec *o = &review->canary->objects;
    const struct scaler_setup setup = {spec->provider, spec->target_name, o->apex,
                                       review->knows_namespace ? spec->ns : "", o->scaler.queries};
    cJSON *scaled = o->scaler_kind == SCALER_KEDA
                        ? read_object(review, &RESOURCE_SCALED_OBJECT, spec->ns, o->scaler.name)
                        : nullptr;

    if (scaled != nullptr)
        scaler_find_losses(&setup, scaled, found);
    json_free(scaled);
}

/* The Canary's Namespace, which is read when a rule asks for its labels. */
struct home {
    const struct workload_review *review;
    cJSON *object;
};

static const cJSON *namespace_labels(void *self)
{
    struct home *home = self;

    if (home->object == nullptr)
        home->object =
            read_object(home->review, &RESOURCE_NAMESPACE, "", home->review->canary->spec.ns);
    return json_at(home->object, "metadata", "labels", nullptr);
}

static void review_plugin_policies(const struct workload_review *review, struct losses *found)
{
    struct home home = {review, nullptr};
    const struct policy_world world = {.self = &home, .namespace_labels = namespace_labels};
    struct policy_request q;

    policy_request_init(&q, review->canary, review->target, nullptr);
    q.pods.key = review->key;
    q.pods.value = review->value;
    q.world = &world;
    plugin_policies_find_losses(&q, review->list, review->world->self, found);
    json_free(home.object);
}

void workload_review(const struct workload_review *review, struct losses *found)
{
    review_scaler(review, found);
    if (review->target != nullptr && review->key != nullptr)
        review_plugin_policies(review, found);
}

struct kind_question {
    const char *api_version, *kind;
    bool is_read;
};

static bool compare_kind(void *question, const struct resource *kind)
{
    struct kind_question *q = question;

    q->is_read |= is_same_text(q->kind, kind->kind) &&
                  resource_in_group(q->api_version, kind->group);
    return false;
}

bool workload_reviews_policy(const char *api_version, const char *kind)
{
    struct kind_question q = {api_version, kind, false};

    plugin_policies_read_kinds(compare_kind, &q);
    return q.is_read;
}
