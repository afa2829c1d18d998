#include "adapters/workload/build.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

void workload_open(struct workload *p, const struct workload_request *q, struct object_plan *plan)
{
    memset(p, 0, sizeof(*p));
    plan_open(plan, q->world, q->canary->spec.ns);
    p->q = q;
    p->o = q->options;
    p->plan = plan;
    p->spec = &q->canary->objects;
    p->told = &q->canary->spec;
    p->ns = p->told->ns;
    p->name = p->told->name;
    p->kind = p->spec->target_kind;
    p->traits = target_traits(p->kind);
    p->target = p->spec->target.name;
    p->primary = build_join(p->target, "-primary");
}

int workload_close(struct workload *p)
{
    int code = p->plan->code;

    free(p->primary);
    strbuf_release(&p->label);
    strbuf_release(&p->value);
    json_free(p->to_canary);
    json_free(p->to_primary);
    json_free(p->read);
    json_free(p->copies);
    return code;
}

bool workload_is_promoting(const struct workload *p)
{
    const char *phase = json_text(json_get(p->q->object, "status"), "phase");

    return strcmp(phase, phase_name(PHASE_PROMOTING)) == 0 ||
           strcmp(phase, phase_name(PHASE_FINALISING)) == 0;
}

cJSON *patch_of(const cJSON *live, const char *member, cJSON *value)
{
    const char *version = json_str(json_get(live, "metadata"), "resourceVersion");
    cJSON *patch = build_object(member, value, NULL);

    build_set(build_child(patch, "metadata"), "resourceVersion", build_str(version));
    return patch;
}

/* ---- metadata ---- */

static bool is_flux_key(const char *key)
{
    return strstr(key, "toolkit.fluxcd.io") != NULL;
}

static bool has_included_prefix(const struct workload *p, const char *key)
{
    for (const char *const *i = p->o->include_prefixes; i && *i; i++) {
        if (strcmp(*i, "*") == 0 || (**i != '\0' && strncmp(key, *i, strlen(*i)) == 0))
            return true;
    }
    return false;
}

cJSON *filter_prefix(const struct workload *p, const cJSON *map)
{
    cJSON *out = build_object(NULL);

    for (const cJSON *m = build_members(map); m; m = m->next) {
        if (!is_flux_key(m->string) && has_included_prefix(p, m->string) &&
            !(is_image_trigger(m->string) && deviates(p->o, OWN_ANNOTATIONS)))
            build_set(out, m->string, build_copy(m));
    }
    return out;
}

cJSON *filter_strip(const cJSON *map)
{
    cJSON *out = build_object(NULL);

    for (const cJSON *m = build_members(map); m; m = m->next) {
        if (!is_flux_key(m->string))
            build_set(out, m->string, build_copy(m));
    }
    return out;
}

/* OpenShift and Keel set new images on every workload that has one of these. */
bool is_image_trigger(const char *key)
{
    return strcmp(key, "image.openshift.io/triggers") == 0 ||
           strncmp(key, "keel.sh/", strlen("keel.sh/")) == 0;
}

void drop_image_triggers(cJSON *map)
{
    for (cJSON *m = map ? map->child : NULL, *next; m != NULL; m = next) {
        next = m->next;
        if (is_image_trigger(m->string))
            json_remove(map, m->string);
    }
}

static bool is_about_itself(const char *key)
{
    static const char *const prefixes[] = {"kubectl.kubernetes.io/",
                                           "deployment.kubernetes.io/",
                                           "deprecated.daemonset.template.generation",
                                           "autoscaling.alpha.kubernetes.io/",
                                           "autoscaling.keda.sh/paused",
                                           "scaledobject.keda.sh/name",
                                           "meta.helm.sh/",
                                           "argocd.argoproj.io/tracking-id",
                                           "coalmine.dev/",
                                           NULL};

    for (const char *const *prefix = prefixes; *prefix != NULL; prefix++) {
        if (strncmp(key, *prefix, strlen(*prefix)) == 0)
            return true;
    }
    return false;
}

cJSON *filter_own(const cJSON *map)
{
    cJSON *out = build_object(NULL);

    for (const cJSON *m = build_members(map); m; m = m->next) {
        if (!is_flux_key(m->string) && !is_about_itself(m->string))
            build_set(out, m->string, build_copy(m));
    }
    return out;
}

cJSON *primary_labels(const struct workload *p, const cJSON *map)
{
    cJSON *out = filter_strip(map);

    build_set(out, strbuf_str(&p->label), build_strf("%s-primary", strbuf_str(&p->value)));
    return out;
}
