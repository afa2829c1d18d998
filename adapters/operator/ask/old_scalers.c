/*
 * Sees to it that one autoscaler scales the primary. Those that the Canary made and no longer names
 * are deleted; beside one that somebody else made, the Canary makes none.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"

struct scalers {
    struct op_tick *t;
    const struct resource *kind; /* that is being listed */
    char *primary, *named;
    struct object_plan deletions;
    const char *others; /* one that somebody else made, or NULL */
    bool has_keda;      /* KEDA has made an HPA for the primary */
};

static bool is_owned_by(const cJSON *object, const char *member, const char *value)
{
    const cJSON *owners = json_at(object, "metadata", "ownerReferences", NULL);
    const cJSON *o = owners ? owners->child : NULL;

    while (o != NULL && strcmp(json_text(o, member), value) != 0)
        o = o->next;
    return o != NULL;
}

static bool sort_scaler(void *ctx, cJSON *item)
{
    struct scalers *s = ctx;
    const cJSON *metadata = json_get(item, "metadata"),
                *ref = json_at(item, "spec", "scaleTargetRef", NULL);
    const char *name = json_text(metadata, "name");
    bool keda = s->kind == &RESOURCE_SCALED_OBJECT;
    bool named = s->named && strcmp(name, s->named) == 0 &&
                 keda == (s->t->decoded->objects.scaler_kind == SCALER_KEDA);

    if (named || strcmp(json_text(ref, "name"), s->primary) != 0 ||
        strcmp(json_str_or(ref, "kind", "Deployment"), "Deployment") != 0) {
        /* It stays. */
    } else if (is_owned_by(item, "kind", "ScaledObject")) {
        s->has_keda = true;
    } else if (is_owned_by(item, "uid", json_text(json_get(s->t->canary, "metadata"), "uid"))) {
        cJSON *same = build_object("uid", build_str(json_str(metadata, "uid")), NULL);

        plan_write(&s->deletions, WRITE_DELETE, s->kind, name,
                   build_object("preconditions", same, NULL),
                   "deleting %s %s.%s failed: ", s->kind->kind, name, s->t->job->ns);
    } else if (!object_has_canary(item)) {
        s->others = arena_printf(s->t->arena, "%s %s", s->kind->kind, name);
    }
    json_free(item);
    return true;
}

static int list_scalers(struct scalers *s, const struct resource *kind, struct strbuf *reterr)
{
    struct kube_error error;
    int code;

    s->kind = kind;
    code = kube_list(s->t->op->o.kube, kind, s->t->job->ns, &(struct kube_list_options){0},
                     sort_scaler, s, NULL, &error);
    if (code == 0 || error.reason == KUBE_NOT_FOUND || error.reason == KUBE_FORBIDDEN)
        return 0;
    strbuf_addf(reterr, "listing %s of %s failed: %s", kind->plural, s->t->job->ns, error.message);
    return -EIO;
}

/*
 * Is there a sign of KEDA? ScaledObjects are listed only then, because most operators have no
 * permission for them.
 */
static bool may_have_keda(const struct scalers *s)
{
    const struct feed *f = s->t->op->cluster.feeds;

    while (f != NULL && f->resource != &RESOURCE_SCALED_OBJECT)
        f = f->next;
    return f != NULL || s->has_keda;
}

/*
 * Delete the autoscalers in s->deletions. A missing permission must not stop a release, so it only
 * causes a warning that the old autoscaler still runs.
 */
static int delete_old(struct scalers *s, struct strbuf *reterr)
{
    struct object_plan one = s->deletions;
    int code = 0;

    one.count = 1;
    for (size_t i = 0; i < s->deletions.count && code == 0; i++, one.writes++) {
        code = plan_perform(s->t, &one, reterr);
        if (code == 0) {
            s->t->ask->has_deleted_scaler = true;
            op_log(s->t->op, LEVEL_INFO, HERE, NULL,
                   "%s %s.%s deleted: the Canary no longer names its source",
                   one.writes->resource->kind, one.writes->name, s->t->job->ns);
        } else if (code == -EACCES) {
            strbuf_addf(reterr, "; it still scales %s, so delete it", s->primary);
            tell_event_for(s->t, "OldAutoscaler", LEVEL_WARNING, "", strbuf_str(reterr));
            strbuf_clear(reterr);
            code = 0;
        }
    }
    return code;
}

/* List the primary's autoscalers into `s`, which the caller releases. Returns 0 or -Exxx. */
static int scalers_find(struct op_tick *t, struct scalers *s, struct strbuf *reterr_text)
{
    const struct object_spec *said = &t->decoded->objects;
    int code;

    *s = (struct scalers){.t = t};
    plan_open(&s->deletions, NULL, t->job->ns);
    if (!deviates(&t->op->o, WHOLE_PROMOTION) || !target_traits(said->target_kind)->has_replicas)
        return 0;
    s->primary = build_join(said->target.name, "-primary");
    s->named = said->scaler.given ? build_join(said->scaler.name, "-primary") : NULL;
    code = list_scalers(s, &RESOURCE_HPA, reterr_text);
    if (code == 0 && may_have_keda(s))
        code = list_scalers(s, &RESOURCE_SCALED_OBJECT, reterr_text);
    return code;
}

static void scalers_release(struct scalers *s)
{
    plan_release(&s->deletions);
    free(s->primary);
    free(s->named);
}

int old_scalers_delete(struct op_tick *t, const char **ret_others, struct strbuf *reterr_text)
{
    struct scalers s;
    int code = scalers_find(t, &s, reterr_text);

    if (code == 0)
        code = delete_old(&s, reterr_text);
    if (ret_others != NULL)
        *ret_others = s.others;
    scalers_release(&s);
    return code;
}

int old_scalers_foresee(struct op_tick *t, bool *ret_one_stays, struct strbuf *reterr_text)
{
    struct scalers s;
    const int code = scalers_find(t, &s, reterr_text);

    if (code == 0)
        *ret_one_stays = s.others != NULL || s.deletions.count == 0;
    scalers_release(&s);
    return code;
}

void old_scalers_make_way(struct op_tick *t, struct object_plan *plan)
{
    struct strbuf why = STRBUF_INIT;
    const char *others = NULL;
    int code;

    if (plan->code != 0 || plan->count == 0 || plan->writes[0].verb != WRITE_POST)
        return;
    code = old_scalers_delete(t, &others, &why); /* first, since KEDA refuses a second one */
    if (code != 0 || others != NULL) {
        plan_release(plan);
        plan_open(plan, NULL, t->job->ns);
    }
    if (code != 0)
        (void)plan_fail(plan, code, "%s", strbuf_str(&why));
    else if (others != NULL && t->status.phase == PHASE_PROMOTING)
        plan_log(plan, "%s.%s scales %s-primary already, so the Canary makes no autoscaler", others,
                 t->job->ns, t->spec->target_name);
    strbuf_release(&why);
}
