/* Starts and stops the operator; see operator.h. */
#include <stdlib.h>

#include "adapters/operator/loop/loop.h"

#define SPECS_MAX 1024 /* decoded specs in memory, of 8 KiB or more each */

static void set_defaults(struct operator_options *o)
{
    if (deviates(o, OWN_NAMESPACE) && !o->allow_cross_namespace_refs)
        o->no_cross_namespace_refs = true;
    o->mesh_provider = o->mesh_provider ? o->mesh_provider : CANARY_PROVIDER;
    o->metrics_server = o->metrics_server ? o->metrics_server : "http://prometheus:9090";
    o->control_loop_ms = o->control_loop_ms > 0 ? o->control_loop_ms : 10000;
    o->ticks_max = o->ticks_max ? o->ticks_max : 64;
    o->specs_max = o->specs_max ? o->specs_max : SPECS_MAX;
    o->version = o->version ? o->version : COALMINE_VERSION;
    o->identity = o->identity ? o->identity : "coalmine";
}

static uint64_t draw(void *self)
{
    const struct controller *o = self;

    return o->o.clock->random(o->o.clock->self);
}

/* Secrets in the options. Those of Canaries are added when they are read. */
static void know_own_secrets(struct controller *o)
{
    const char *const urls[] = {o->o.notify_proxy, o->o.event_webhook, o->o.metrics_server};

    o->secrets = secrets_new();
    secrets_add_chat(o->secrets, o->o.notify_url);
    secrets_add(o->secrets, o->o.notify_token);
    for (size_t i = 0; i < o->o.metrics_login.header_count; i++)
        secrets_add_suspect(o->secrets, o->o.metrics_login.headers[i].name,
                            o->o.metrics_login.headers[i].value);
    for (size_t i = 0; i < sizeof(urls) / sizeof(urls[0]); i++)
        secrets_add_url(o->secrets, urls[i]);
    for (const char *const *url = o->o.secret_urls; url && *url; url++)
        secrets_add_url(o->secrets, *url);
    o->api_servers[0] = kube_client_server(o->o.kube);
    if (o->o.mesh_kube)
        o->api_servers[1] = kube_client_server(o->o.mesh_kube);
}

struct controller *operator_new(const struct operator_options *options)
{
    struct controller *o = calloc(1, sizeof(*o));

    if (o == NULL)
        return NULL;
    o->o = *options;
    set_defaults(&o->o);
    o->workload = (struct workload_options){.selector_labels = o->o.selector_labels,
                                            .include_prefixes = o->o.include_prefixes,
                                            .no_config_tracking = o->o.no_config_tracking,
                                            .deviations = o->o.deviations,
                                            .random = draw,
                                            .random_self = o,
                                            .config = cluster_config};
    know_own_secrets(o);
    o->loop = calloc(1, sizeof(*o->loop));
    if (!cluster_open(o) || !tell_open(o) || !ask_open(o) || o->loop == NULL) {
        operator_free(o);
        return NULL;
    }
    return o;
}

void operator_free(struct controller *o)
{
    if (o == NULL)
        return;
    cluster_close(o);
    if (o->loop) {
        lease_free(o->loop->lease);
        kube_client_free(o->loop->lease_kube);
        queue_free(o);
    }
    tell_close(o);
    ask_close(o);
    secrets_free(o->secrets);
    free(o->loop);
    free(o);
}

void operator_start(struct controller *o)
{
    o->loop->next_pass_ms = op_now_ms(o) + o->o.control_loop_ms;
    o->cluster.canaries = feed_start(o, &RESOURCE_CANARY, false, on_canary_change);
    o->cluster.templates = feed_start(o, &RESOURCE_METRIC_TEMPLATE, false, NULL);
    o->cluster.providers = feed_start(o, &RESOURCE_ALERT_PROVIDER, false, NULL);
    if (!o->cluster.canaries || !o->cluster.templates || !o->cluster.providers)
        abort();
    if (o->o.leader_election && !election_begin(o))
        abort();
    op_log(o, LEVEL_INFO, HERE, NULL, "Starting operator");
    o->loop->schedule_task = task_spawn(o->o.tasks, run_schedule, o);
}

void operator_stop(struct controller *o, int64_t grace_ms)
{
    if (o->stopping)
        return;
    o->stopping = true;
    o->loop->stop_by_ms = op_now_ms(o) + grace_ms;
    cond_notify(o->o.tasks, &o->wake);
}

bool operator_was_deposed(const struct controller *o)
{
    return o->loop->deposed;
}

bool operator_saw_restore(const struct controller *o)
{
    return o->cluster.went_back;
}

bool operator_has_ended(const struct controller *o)
{
    return o->loop->ended;
}

bool operator_is_ready(const struct controller *o)
{
    const bool sees_canaries = o->cluster.synced && !operator_is_blind(o);

    if (!sees_canaries || o->stopping)
        return false;
    return o->loop->lease == NULL || o->loop->leading || *lease_holder(o->loop->lease) != '\0';
}

/* ---- /metrics ---- */

struct metrics_page *metrics_page_new(struct controller *o)
{
    const struct cluster *c = &o->cluster;

    return metrics_open(o, queue_slept(o, c->stirred ? c->stirred_ms : op_now_ms(o)));
}

void operator_write_metrics(struct controller *o, struct strbuf *out)
{
    struct metrics_page *page = metrics_page_new(o);

    while (page && metrics_page_more(page, out))
        ;
    metrics_page_free(page);
}
