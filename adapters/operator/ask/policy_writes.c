/* Sends the writes of a plan for policies, and says why some have failed. */
#include <errno.h>
#include <stdlib.h>

#include "adapters/base/object.h"
#include "adapters/kube/access.h"
#include "adapters/operator/ask/policy_copies.h"

enum { UNDO_WAIT_MS = 100, UNDO_WAITS = 600 };

bool write_failures_any(const struct write_failures *failed)
{
    return failed->refusals.count + failed->accidents.count > 0;
}

void write_failures_release(struct write_failures *failed)
{
    losses_release(&failed->refusals);
    losses_release(&failed->accidents);
}

static const char *rbac_verb(const struct object_write *w)
{
    if (w->verb == WRITE_POST)
        return "create";
    return w->verb == WRITE_DELETE ? "delete" : "update";
}

/* A quota and an admission policy answer 403 too. */
static bool lacks_permission(const struct feed *f, const struct object_write *w)
{
    const struct access access = {
        rbac_verb(w), w->resource->group, w->resource->plural, "", w->ns, ""};
    bool is_allowed = true;

    return kube_may(f->client, &access, &is_allowed) == 0 && !is_allowed;
}

static void add_failure(const struct feed *f, const struct object_write *w, enum loss_effect effect,
                        const struct kube_error *error, struct write_failures *failed)
{
    const char *provider = policy_kind_of(w->resource)->provider;
    const bool is_refused = error->reason == KUBE_FORBIDDEN || error->reason == KUBE_INVALID ||
                            error->reason == KUBE_BAD_REQUEST;

    if (error->reason != KUBE_FORBIDDEN || !lacks_permission(f, w))
        losses_add(is_refused ? &failed->refusals : &failed->accidents, effect, POLICY_REASON,
                   "%s%s", w->before, error->message);
    else if (provider != NULL)
        losses_add(&failed->refusals, effect, "PermissionMissing",
                   "%sthe operator may not %s %s.%s; add %s to the chart's value providers",
                   w->before, rbac_verb(w), w->resource->plural, w->resource->group, provider);
    else
        losses_add(&failed->refusals, effect, "PermissionMissing",
                   "%sthe operator may not %s %s.%s; grant that permission, as the chart does",
                   w->before, rbac_verb(w), w->resource->plural, w->resource->group);
}

static struct feed *feed_of(struct op_tick *t, const struct object_write *w)
{
    return or_abort(feed_find_optional(t->op, w->resource));
}

void policy_writes_try(struct op_tick *t, const struct object_plan *plan, enum loss_effect effect,
                       struct write_failures *failed)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct object_write *w = &plan->writes[i];
        const struct feed *f = feed_of(t, w);
        struct kube_error error;

        if (w->verb == WRITE_POST &&
            kube_try_create(f->client, w->resource, w->object, &error) != 0)
            add_failure(f, w, effect, &error, failed);
    }
}

void policy_writes_send(struct op_tick *t, const struct object_plan *plan, enum loss_effect effect,
                        struct write_failures *failed)
{
    for (size_t i = 0; i < plan->count && !tick_is_orphan(t); i++) {
        const struct object_write *w = &plan->writes[i];
        struct feed *f = feed_of(t, w);
        struct kube_error error;
        cJSON *answer = NULL;
        const int code = write_send(f, w, NULL, &answer, &error);

        if (code == 0 && answer != NULL)
            kube_cache_observe(f->cache, answer);
        else if (code != 0 && (w->verb != WRITE_DELETE || code != -ENOENT))
            add_failure(f, w, effect, &error, failed);
        if (code == 0 && w->verb == WRITE_POST && is_mesh_resource(w->resource)) {
            (void)feed_find(t->op, w->resource, false, NULL); /* second_owner.c searches it then */
            t->job->ask->owners_hash = 0;
        }
        json_free(answer);
    }
}

/* Wait until the cache has dropped a deleted copy. A review that saw it would add the others. */
static void await_deletion(const struct op_tick *t, const struct object_write *w,
                           const struct feed *f)
{
    const struct clock *clock = t->op->o.clock;

    for (int i = 0; i < UNDO_WAITS && !f->ended && kube_cache_get(f->cache, w->ns, w->name); i++)
        clock->sleep_ms(clock->self, UNDO_WAIT_MS);
}

void policy_writes_undo(struct op_tick *t, const struct object_plan *plan)
{
    bool *is_deleted = or_abort(calloc(plan->count + 1, sizeof *is_deleted));

    for (size_t i = 0; i < plan->count; i++) {
        const struct object_write *w = &plan->writes[i];
        const struct feed *f = feed_of(t, w);
        cJSON *made = w->verb == WRITE_POST ? kube_cache_read(f->cache, w->ns, w->name) : NULL;
        struct kube_error unused;

        is_deleted[i] = policy_copied_for(made) != NULL &&
                        kube_delete(f->client, w->resource, w->ns, w->name, object_uid(made), NULL,
                                    NULL, &unused) == 0;
        json_free(made);
    }
    for (size_t i = 0; i < plan->count; i++) {
        if (is_deleted[i])
            await_deletion(t, &plan->writes[i], feed_of(t, &plan->writes[i]));
    }
    free(is_deleted);
}
