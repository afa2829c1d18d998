/*
 * Performs the asks about a Canary's Services, and reads the labels and ports of the target's pods.
 */
#include "adapters/operator/ask/perform.h"
#include "adapters/router/service.h"

int read_metadata(struct tick *t, struct object_plan *ret_plan)
{
    struct requests r;
    int code;

    requests_init(t, &r);
    workload_metadata_release(&t->ask->metadata);
    json_free(t->ask->ports);
    t->ask->ports = NULL;
    code = workload_metadata(&r.workload, &t->ask->metadata, ret_plan);
    if (code == 0) {
        requests_init(t, &r);
        t->ask->ports = service_discover_ports(&r.router, t->ask->metadata.pod_spec);
    }
    return code;
}

static void plan_services(struct tick *t, struct object_plan *ret_plan)
{
    struct requests r;
    int code = read_metadata(t, ret_plan);

    if (code == 0)
        code = refuse_overlap(t, ret_plan);
    if (code == 0)
        code = refuse_shared_scaler(t, ret_plan);
    if (code != 0)
        return;
    plan_release(ret_plan);
    requests_for_services(t, &r);
    (void)service_initialize(&r.router, t->ask->ports, ret_plan);
}

void perform_services(struct tick *t, const struct ask *ask, struct answer *answer)
{
    struct workload_readiness canary;
    struct requests r;
    struct change c;

    (void)ask;
    change_begin(t, &c);
    do
        plan_services(t, &c.plan);
    while (change_write(t, &c, answer));
    if (answer->outcome == OUTCOME_OK)
        return;
    requests_init(t, &r);
    workload_ready(&r.workload, true, &canary);
    answer->no_pods = canary.state == WORKLOAD_NOT_YET && canary.no_pods;
    strbuf_release(&canary.text);
}

void perform_apex(struct tick *t, const struct ask *ask, struct answer *answer)
{
    struct requests r;
    struct change c;

    (void)ask;
    change_begin(t, &c);
    do {
        requests_for_services(t, &r);
        (void)service_reconcile(&r.router, t->ask->ports, &c.plan);
    } while (change_write(t, &c, answer));
    requests_for_services(t, &r);
    json_free(t->ask->apex_metadata);
    t->ask->apex_metadata = service_apex_metadata(&r.router);
}

void plan_service_finalize(struct tick *t, struct object_plan *ret_plan)
{
    struct requests r;
    int code = read_metadata(t, ret_plan);

    if (code != 0)
        return;
    plan_release(ret_plan);
    requests_for_services(t, &r);
    (void)service_finalize(&r.router, t->ask->ports, ret_plan);
}
