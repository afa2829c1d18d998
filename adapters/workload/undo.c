#include "adapters/workload/undo.h"

#include "adapters/workload/build.h"

bool copies_differ(const struct workload_request *q, const cJSON *primary, const cJSON *configs)
{
    struct object_plan unused;
    struct workload p;
    cJSON *copies = NULL;
    bool differ = false;

    if (json_is_empty(configs) || primary == NULL)
        return false;
    workload_open(&p, q, &unused);
    (void)configs_find(&p, json_at(primary, "spec", "template", "spec", NULL), &copies);
    for (const cJSON *c = copies ? build_members(configs) : NULL; c != NULL; c = c->next)
        differ |= !json_equal(c, config_copy_in(copies, c->string, p.primary));
    json_free(copies);
    (void)workload_close(&p);
    plan_release(&unused);
    return differ;
}

cJSON *primary_of(const struct workload_request *q)
{
    struct object_plan unused;
    struct workload p;
    cJSON *primary = NULL;

    workload_open(&p, q, &unused);
    if (p.traits->has_template && !p.told->in_place)
        (void)plan_get(p.plan, p.traits->resource, p.primary, &primary);
    (void)workload_close(&p);
    plan_release(&unused);
    return primary;
}

bool workload_copies_differ(const struct workload_request *q, const cJSON *configs)
{
    cJSON *primary = primary_of(q);
    const bool differ = copies_differ(q, primary, configs);

    json_free(primary);
    return differ;
}

bool workload_is_half_undone(const struct workload_request *q, const cJSON *configs)
{
    cJSON *primary = primary_of(q);
    const bool is_half_undone =
        replicas_note_is_undone(primary) || copies_differ(q, primary, configs);

    json_free(primary);
    return is_half_undone;
}
