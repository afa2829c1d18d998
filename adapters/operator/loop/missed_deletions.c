/* Finds the primaries of Canaries that were deleted while no operator was running. */
#include <errno.h>

#include "adapters/operator/loop/loop.h"

#define PAGE_SIZE 500
#define AGAIN_MS 30000

static bool on_workload(void *ctx, cJSON *workload)
{
    restore_find(ctx, workload);
    json_free(workload);
    return true;
}

/* Returns false if the search has to be repeated. */
static bool search_kind(struct controller *o, const struct resource *r)
{
    const struct kube_list_options options = {.page_size = PAGE_SIZE, .metadata_only = true};
    struct kube_error error;

    return kube_list(o->o.kube, r, o->o.ns, &options, on_workload, o, NULL, &error) == 0 ||
           (error.reason == KUBE_FORBIDDEN && ++o->loop->search_refusals > 3);
}

static void search(void *arg)
{
    struct controller *o = arg;
    const struct clock *clock = o->o.clock;

    while (!(search_kind(o, &RESOURCE_DEPLOYMENT) && search_kind(o, &RESOURCE_DAEMONSET)) &&
           !task_is_cancelled(o->o.tasks) && !o->stopping)
        clock->sleep_ms(clock->self, AGAIN_MS);
    o->loop->searches = false;
    cond_notify(o->o.tasks, &o->wake);
}

void missed_deletions_search(struct controller *o)
{
    if (o->loop->search_task != 0 || !deviates(&o->o, SERVE_AFTERWARDS) || o->o.dry_run)
        return;
    o->loop->search_task = task_spawn(o->o.tasks, search, o);
    o->loop->searches = o->loop->search_task != 0;
}
