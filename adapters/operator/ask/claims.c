/*
 * Finds what two Canaries cannot share: a target, a Service, an autoscaler, or the requests for a
 * host. Each Canary notes its claims when it is new or edited, and the second to claim something
 * gets a warning.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/hosts.h"
#include "adapters/operator/ask/perform.h"
#include "engine/hash.h"

#define CLAIMS_MAX 64 /* of one Canary; further hosts are not compared */

struct claim {
    uint64_t key;
    struct job *job;
    struct claim *next;     /* in its bucket */
    struct claim *next_own; /* of its Canary */
};

static struct claim **bucket_of(const struct job *j, uint64_t key)
{
    return &j->op->ask->claims[key % CLAIM_BUCKETS];
}

void claims_forget(struct job *j)
{
    while (j->ask->claims) {
        struct claim *c = j->ask->claims, **at = bucket_of(j, c->key);

        while (*at != c)
            at = &(*at)->next;
        *at = c->next;
        j->ask->claims = c->next_own;
        free(c);
    }
}

/*
 * Find another Canary that claims the target, Service, autoscaler or host with the hash `key`.
 * Returns NULL if there is none.
 */
static const struct job *rival_for(const struct job *j, uint64_t key)
{
    const struct claim *c = *bucket_of(j, key);

    while (c && (c->key != key || c->job == j || c->job->gone))
        c = c->next;
    return c ? c->job : NULL;
}

/*
 * Record that this Canary uses the target, Service, autoscaler or host with the hash `key`. Returns
 * another Canary that uses it too, or NULL.
 */
static const struct job *claim(struct job *j, uint64_t key)
{
    struct claim **bucket = bucket_of(j, key), *own = malloc(sizeof(*own));

    if (own) {
        *own = (struct claim){key, j, *bucket, j->ask->claims};
        *bucket = j->ask->claims = own;
    }
    return rival_for(j, key);
}

static uint64_t key_of(const struct job *j, const char *kind, const char *name)
{
    return fnv1a_64_text(fnv1a_64_text(fnv1a_64_text(FNV1A_64_INIT, j->ns), kind), name);
}

static void warn(struct op_tick *t, const struct job *other, const char *kind, const char *name,
                 const char *harm)
{
    const char *text = arena_printf(t->arena, "Canary %s.%s has %s %s too: %s", other->name,
                                    other->ns, kind, name, harm);

    if (text == NULL)
        return;
    op_log(t->op, LEVEL_WARN, HERE, NULL, "%s.%s: %s", t->job->name, t->job->ns, text);
    tell_event(t, LEVEL_WARNING, "", text);
}

static void claim_object(struct op_tick *t, const char *kind, const char *name)
{
    const struct job *other = claim(t->job, key_of(t->job, kind, name));

    if (other)
        warn(t, other, kind, name, "give each its own");
}

struct hosts {
    struct op_tick *t;
    size_t count;
    bool told;
};

static void claim_host(void *ctx, uint64_t key, const char *host, const struct node *where)
{
    struct hosts *h = ctx;
    const struct job *other = h->count++ < CLAIMS_MAX ? claim(h->t->job, key) : NULL;

    (void)where;
    if (other && !h->told)
        warn(h->t, other, "host", host,
             "one of them gets no requests, so give each its own host or spec.service.match");
    h->told = h->told || other;
}

static const struct resource *scaler_of(const struct object_spec *said)
{
    return said->scaler_kind == SCALER_KEDA ? &RESOURCE_SCALED_OBJECT : &RESOURCE_HPA;
}

void claims_note(struct op_tick *t)
{
    const cJSON *service = json_at(t->canary, "spec", "service", NULL);
    const struct object_spec *said = &t->decoded->objects;
    struct hosts hosts = {.t = t};

    claims_forget(t->job);
    if (!deviates(&t->op->o, SAFE_SHARING))
        return;
    claim_object(t, said->target.kind, said->target.name);
    claim_object(t, "Service", said->apex);
    if (said->scaler.given)
        claim_object(t, scaler_of(said)->kind, said->scaler.name);
    if (json_get(service, "hosts") || json_get(service, "gatewayRefs"))
        hosts_claimed(node_from_json(t->arena, t->arena, service), t->spec->provider, t->job->ns,
                      claim_host, &hosts);
}

/*
 * Fail `plan` with -EEXIST if a new Canary names an autoscaler that another Canary uses, and that
 * does not scale the new Canary's target. Otherwise return 0. The autoscaler names its target, so
 * the order in which Canaries arrive does not matter.
 */
int refuse_shared_scaler(struct op_tick *t, struct object_plan *plan)
{
    const struct object_spec *said = &t->decoded->objects;
    const struct resource *r = scaler_of(said);
    struct strbuf unused = STRBUF_INIT;
    cJSON *scaler = NULL;
    int code = 0;

    if (!said->scaler.given || t->ask->metadata.has_primary || canary_is_installed(t->canary))
        return 0;
    if (cluster_get(t, r, t->job->ns, said->scaler.name, &scaler, &unused) == 0) {
        const char *scales = json_text(json_at(scaler, "spec", "scaleTargetRef", NULL), "name");
        const struct job *other = rival_for(t->job, key_of(t->job, r->kind, said->scaler.name));

        if (other && strcmp(scales, said->target.name) != 0)
            code = plan_fail(plan, -EEXIST,
                             "%s %s scales %s for Canary %s already: an autoscaler has one Canary",
                             r->kind, said->scaler.name, scales, other->name);
    }
    json_free(scaler);
    strbuf_release(&unused);
    return code;
}
