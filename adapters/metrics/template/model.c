#include "adapters/metrics/template/model.h"

#include <string.h>

#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"
#include "adapters/metrics/template/template.h"

struct metric_pods metric_pods_of(const struct spec *spec)
{
    if (spec->in_place)
        return (struct metric_pods){PODS_OF_HASH, METRIC_SOME_HASH};
    if (spec->lacks_pods || spec->provider_is_knative)
        return (struct metric_pods){PODS_OF_NOBODY, NULL};
    if (spec->target_name && strlen(spec->target_name) > POD_TARGET_NAME_MAX)
        return (struct metric_pods){PODS_OF_LONG_NAME, NULL};
    return (struct metric_pods){spec->runs_per_node ? PODS_OF_DAEMONSET : PODS_OF_DEPLOYMENT, NULL};
}

struct metric_model metric_model_of(struct arena *arena, const struct spec *spec,
                                    const struct metric_spec *metric)
{
    struct metric_variable *variables =
        arena_alloc(arena, (metric->variable_count + 1) * sizeof *variables);

    for (uint32_t i = 0; variables && i < metric->variable_count; i++)
        variables[i] =
            (struct metric_variable){metric->variables[i].name, metric->variables[i].value};
    return (struct metric_model){
        .name = spec->name,
        .name_space = spec->ns,
        .target = spec->target_name,
        .service = spec->service_name,
        .ingress = spec->ingress_name,
        .route = spec->route_name,
        .interval = metric->interval,
        .subtracts = metric->subtracts,
        .variables = variables,
        .variable_count = variables ? metric->variable_count : 0,
        .pods = metric_pods_of(spec),
    };
}

struct metric_model metric_model_of_side(struct arena *arena, const struct metric_model *model,
                                         bool primary)
{
    struct metric_variable *variables =
        arena_alloc(arena, (model->variable_count + 1) * sizeof *variables);
    struct metric_model side = *model;

    if (primary && model->pods.naming != PODS_OF_HASH)
        side.target = arena_printf(arena, "%s-primary", model->target);
    if (variables == NULL)
        return side;
    for (size_t i = 0; i < model->variable_count; i++)
        variables[i] = model->variables[i];
    variables[side.variable_count++] =
        (struct metric_variable){"side", primary ? "primary" : "canary"};
    side.variables = variables;
    return side;
}

const char *metric_render(struct arena *arena, const char *text, const struct metric_model *model,
                          const char **reterr)
{
    struct arena *scratch = arena_new(QUERY_SCRATCH_BYTES);
    struct strbuf out = STRBUF_INIT;
    struct template_error error = {.text = "out of memory"};
    struct template *parsed = scratch ? template_parse(scratch, text, strlen(text), &error) : NULL;
    const char *query = NULL;

    if (arena_is_half_full(arena)) /* a tick needs the rest to go on */
        *reterr = "the queries of this Canary are too large together";
    else if (!parsed || template_render(parsed, model, scratch, &out, &error) != 0)
        *reterr = or_default(arena_strdup(arena, error.text), "out of memory");
    else if ((query = arena_strdup(arena, strbuf_str(&out))) == NULL)
        *reterr = "out of memory";
    strbuf_release(&out);
    arena_free(scratch);
    return query;
}

const char *metric_pods_pattern(struct arena *arena, const struct spec *spec, bool primary)
{
    const struct metric_model model = {.target = spec->target_name, .pods = metric_pods_of(spec)};
    const struct metric_model side = metric_model_of_side(arena, &model, primary);
    const char *unused;

    return metric_render(arena, "{{ pods }}", &side, &unused);
}

void metric_keep_no(const struct metric_spec *metric, struct metric_answer *answer)
{
    struct threshold_range bounds;

    metric_bounds(metric, &bounds);
    if (!answer->says_no || (bounds.has_min && answer->value < bounds.min))
        return;
    answer->outcome = ANSWER_NONE;
    answer->text = "the Analysis failed, which no bound can accept; write thresholdRange: {min: 1}";
}
