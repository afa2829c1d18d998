/* A Knative Service as target: revisions instead of copies. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/workload/build.h"

static int get_service(struct workload *p, cJSON **ret_service)
{
    int code = plan_get(p->plan, &RESOURCE_KNATIVE_SERVICE, p->target, ret_service);

    if (code != 0)
        plan_fail(p->plan, code, "Knative Service %s.%s get query error: %s", p->target, p->ns,
                  plan_api_error(p->plan));
    return code;
}

/*
 * Return the revision with the largest share of spec.traffic. Knative gives a share without a name
 * to the latest ready revision. If none is ready yet, `latest` stands in.
 */
static const char *serving_revision(const cJSON *service, const char *latest)
{
    const cJSON *traffic = json_at(service, "spec", "traffic", NULL), *largest = NULL;
    const char *ready = json_text(json_get(service, "status"), "latestReadyRevisionName");

    for (const cJSON *t = traffic ? traffic->child : NULL; t != NULL; t = t->next) {
        if (json_int(t, "percent", 0) > json_int(largest, "percent", 0))
            largest = t;
    }
    if (*json_text(largest, "revisionName") != '\0')
        return json_text(largest, "revisionName");
    return *ready != '\0' ? ready : latest;
}

/* Remember the latest revision as the primary's. Where `pin`, pin the one that serves instead. */
static int set_primary(struct workload *p, bool pin)
{
    cJSON *service = NULL;
    const char *latest, *primary;
    int code = get_service(p, &service);

    if (code != 0)
        return code;
    service = build_own(service);
    latest = json_text(json_get(service, "status"), "latestCreatedRevisionName");
    if (*latest == '\0' && deviates(p->o, REVISION_FIRST)) {
        json_free(service);
        return plan_fail(p->plan, -EAGAIN, "Knative Service %s.%s has no revision yet", p->target,
                         p->ns);
    }
    primary = pin && deviates(p->o, MADE_OF) ? serving_revision(service, latest) : latest;
    build_set(build_child(build_child(service, "metadata"), "annotations"),
              "flagger.app/primary-revision", build_str(primary));
    if (pin)
        build_set(
            build_child(service, "spec"), "traffic",
            build_list(
                build_object("latestRevision", build_bool(true), "percent", build_int(0), NULL),
                build_object("revisionName", build_str(primary), "percent", build_int(100), NULL),
                NULL));
    plan_write(p->plan, WRITE_PUT, &RESOURCE_KNATIVE_SERVICE, p->target, service,
               "Knative Service %s.%s update query error ", p->target, p->ns);
    return 0;
}

const char *knative_primary(const cJSON *service)
{
    const char *name = json_text(json_at(service, "metadata", "annotations", NULL),
                                 "flagger.app/primary-revision");
    const cJSON *traffic = json_at(service, "spec", "traffic", NULL);

    for (const cJSON *t = traffic ? traffic->child : NULL; t && *name; t = t->next) {
        if (strcmp(json_text(t, "revisionName"), name) == 0)
            return name;
    }
    return "";
}

/* Has a Canary before this one, or a tick before, pinned the revision that serves? */
static bool has_primary(struct workload *p)
{
    cJSON *service = NULL;
    bool has = deviates(p->o, MADE_OF) &&
               plan_get(p->plan, &RESOURCE_KNATIVE_SERVICE, p->target, &service) == 0 &&
               *knative_primary(service);

    json_free(service);
    return has;
}

int knative_initialize(struct workload *p)
{
    if (canary_is_installed(p->q->object) || has_primary(p))
        return 0;
    return set_primary(p, true);
}

int knative_promote(struct workload *p)
{
    return set_primary(p, false);
}
