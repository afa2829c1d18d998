/* A Canary as the rules see it: its values, and where each one stands in the file. */
#include <string.h>

#include "adapters/metrics/template/model.h"
#include "adapters/yaml/node.h"
#include "tools/check/internal.h"
#include "engine/num.h"

struct slot {
    const char *key;
    size_t len;
    const struct node **node;
};

#define SLOT(key, node)                                                                            \
    {                                                                                              \
        key, sizeof key - 1, node                                                                  \
    }

/* One pass over a map, filling the slots of the members we know. */
static void collect(const struct node *map, const struct slot *slots, size_t count)
{
    if (map == NULL || map->kind != NODE_MAP)
        return;
    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];

        for (size_t k = 0; k < count; k++)
            if (m->key_len == slots[k].len && memcmp(m->key, slots[k].key, m->key_len) == 0) {
                *slots[k].node = m->value;
                break;
            }
    }
}
#define COLLECT(map, slots) collect(map, slots, sizeof slots / sizeof *slots)

static const struct node *list_or_null(const struct node *n)
{
    return n && n->kind == NODE_LIST ? n : NULL;
}

static void view_analysis(struct canary_view *v)
{
#define SLOT_OF(member, name, reading) SLOT(name, &v->member),
    const struct slot slots[] = {ANALYSIS_FIELDS(SLOT_OF, SLOT_OF)};

    COLLECT(v->analysis, slots);
    v->step_weights = list_or_null(v->step_weights);
    v->match = list_or_null(v->match);
    v->metrics = list_or_null(v->metrics);
    v->alerts = list_or_null(v->alerts);
    v->webhooks = list_or_null(v->webhooks);
}

static size_t count_rollout_hooks(const struct canary_view *v)
{
    size_t count = 0;

    for (size_t i = 0; v->webhooks && i < v->webhooks->u.list.count; i++)
        count += strcmp(check_hook_type(v->webhooks->u.list.items[i]), "rollout") == 0;
    return count;
}

static void effective_values(struct check *c, struct canary_view *v)
{
    const struct analysis_spec *a = &v->said.spec.analysis;
    bool matches = a->match_count > 0;

    v->interval_ms = a->interval_ms;
    v->fail_threshold = a->threshold;
    v->iteration_count = a->iterations;
    if (v->features && v->features->forced_blue_green && !v->said.spec.weight_by_pods) {
        matches = false;
        if (v->iteration_count < 1) {
            v->iteration_count = 10;
            v->forced_iterations = true;
        }
    }
    v->ab = v->iteration_count > 0 && matches;
    v->blue_green = v->iteration_count > 0 && !matches;
    v->hook_rollout_count = count_rollout_hooks(v);
    v->ladder = v->analysis && !v->skip_analysis ? ladder_of(c, v) : NULL;
}

/* Return the operator's default provider if the user has named it, or else a guess. */
static const char *default_provider(struct check *c, const struct canary_view *v)
{
    const struct check_options *options = check_options(c);

    return options->provider_told ? options->provider : canary_guess_provider(v->spec);
}

/* Read it as the operator would, which refuses what is then unreadable. */
static void read_canary(struct check *c, struct canary_view *v)
{
    const struct document doc = {.file = "", .root = (struct node *)(uintptr_t)v->root};
    struct canary_options options = {.deviations = PROFILE_DEFAULT, .lenient = true};
    const char *given = node_text(node_get(v->spec, "provider"));

    v->provider_given = *given != 0;
    v->provider = v->provider_given ? given : default_provider(c, v);
    options.mesh_provider = v->provider;
    if (check_options(c)->keeps_rates)
        options.deviations = deviations_without(options.deviations, DEV_COUNTED_REQUESTS);
    diags_init(&v->unreadable, check_scratch(c));
    canary_read(check_scratch(c), &v->unreadable, &doc, &options, &v->said);
}

void view_canary(struct check *c, const struct node *root, struct canary_view *v)
{
    const struct slot root_slots[] = {SLOT("metadata", &v->metadata), SLOT("spec", &v->spec)};
    const struct slot spec_slots[] = {
        SLOT("targetRef", &v->target),     SLOT("autoscalerRef", &v->autoscaler),
        SLOT("service", &v->service),      SLOT("ingressRef", &v->ingress),
        SLOT("upstreamRef", &v->upstream), SLOT("routeRef", &v->route),
    };

    memset(v, 0, sizeof *v);
    v->root = root;
    COLLECT(root, root_slots);
    COLLECT(v->spec, spec_slots);
    v->analysis = canary_analysis(v->spec, NULL);
    if (v->analysis && v->analysis->kind != NODE_MAP)
        v->analysis = NULL;
    view_analysis(v);
    read_canary(c, v);
    v->name = v->said.spec.name;
    v->ns = v->said.spec.ns;
    v->ns_given = *node_text(node_get(v->metadata, "namespace")) != 0;
    if (!v->ns_given && check_options(c)->default_ns) {
        v->ns = check_options(c)->default_ns;
        v->ns_given = true;
    }
    if (check_home_of(c)->ns) { /* a kustomization has the last word */
        v->ns_given = *check_home_of(c)->ns != 0;
        v->ns = v->ns_given ? check_home_of(c)->ns : v->ns;
    }
    v->target_name = v->said.spec.target_name;
    v->workload = v->said.spec.target_kind;
    v->apex = v->said.objects.apex;
    v->features = provider_features_find(v->provider);
    v->skip_analysis = v->said.spec.skip_analysis;
    effective_values(c, v);
}

const struct metric_model *view_model(struct check *c, const struct canary_view *v, size_t index)
{
    struct metric_model *model = arena_alloc(check_scratch(c), sizeof *model);

    if (!model)
        return NULL;
    *model =
        metric_model_of(check_scratch(c), &v->said.spec, &v->said.spec.analysis.metrics[index]);
    model->name_space = v->ns_given ? v->ns : NULL;
    model->interval = query_window_of(node_item(v->metrics, index));
    return model;
}

void view_release(struct canary_view *v)
{
    diags_release(&v->unreadable);
}
