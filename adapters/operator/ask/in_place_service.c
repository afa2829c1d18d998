/*
 * A rollback in place does not restore the user's Service. If a rejected deploy has changed it to
 * fit only the new pods, it has no endpoints. A condition says so until the old pods fit again.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/operator/ask/in_place.h"

/* The first label of the selector that the pods lack, or NULL. */
static const cJSON *missing_label(const cJSON *service, const cJSON *template)
{
    const cJSON *labels = json_at(template, "metadata", "labels", NULL);
    const cJSON *label = build_members(json_at(service, "spec", "selector", NULL));

    while (label && json_equal(label, json_get(labels, label->string)))
        label = label->next;
    return label;
}

static bool has_port_name(const cJSON *containers, const char *name)
{
    const cJSON *container, *port;

    cJSON_ArrayForEach(container, containers)
    {
        cJSON_ArrayForEach(port, json_get(container, "ports"))
        {
            if (strcmp(json_text(port, "name"), name) == 0)
                return true;
        }
    }
    return false;
}

/*
 * If the pods have none of the Service's named target ports, return one of those names. Returns
 * NULL otherwise, or if any target port is a number.
 */
static const char *missing_port(const cJSON *service, const cJSON *template)
{
    const char *name = NULL;
    const cJSON *port;

    cJSON_ArrayForEach(port, json_at(service, "spec", "ports", NULL))
    {
        name = json_str(port, "targetPort");
        if (name == NULL || has_port_name(json_at(template, "spec", "containers", NULL), name) ||
            has_port_name(json_at(template, "spec", "initContainers", NULL), name))
            return NULL;
    }
    return name;
}

/*
 * Describe why the Service does not reach the pods of the ReplicaSet `stable`. Returns "" if it
 * does reach them, or NULL if memory is out.
 */
static const char *message_of(struct op_tick *t, const cJSON *service, const cJSON *stable)
{
    const cJSON *template = json_at(stable, "spec", "template", NULL);
    const cJSON *label = missing_label(service, template);
    const char *port = missing_port(service, template);

    if (label == NULL && port == NULL)
        return "";
    return arena_printf(t->arena,
                        "Service %s selects no pod of the old version, which lacks the %s %s%s%s. "
                        "The rollback has not restored the Service, so revert it now",
                        object_name(service), label ? "label" : "port",
                        label ? label->string : port, label ? "=" : "",
                        label && cJSON_IsString(label) ? label->valuestring : "");
}

bool in_place_follow_service(struct op_tick *t)
{
    const char *old = problem_message(t, REJECTED_SERVICE_TYPE), *message = "";
    const struct replica_sets *s = in_place_look(t);
    const bool was_told = *old != '\0';
    cJSON *service = NULL;

    if (s == NULL || s->stable == NULL || !shifting_of(t)->has_service ||
        (!was_told && t->job->rollout->stored.phase != PHASE_FAILED))
        return true;
    if (cluster_get(t, &RESOURCE_SERVICE, t->job->ns, t->decoded->objects.apex, &service,
                    &t->text) == 0 &&
        (was_told ? !sets_await_verdict(s, &t->job->rollout->stored)
                  : sets_hold_rejected(s, &t->job->rollout->stored)))
        message = message_of(t, service, s->stable);
    json_free(service);
    strbuf_clear(&t->text);
    if (message == NULL || read_has_failed(t))
        return false;
    if (strcmp(old, message) == 0)
        return true;
    if (!in_place_can_write(t))
        return in_place_follow_service(t);
    if (problem_store(t, &(struct problem){REJECTED_SERVICE_TYPE, "True", "NoEndpoints", message, 0,
                                           0}) != 0)
        return false;
    if (!was_told) {
        tell_event_for(t, REJECTED_SERVICE_TYPE, LEVEL_WARNING, "", message);
        tell_warning(t, message);
    }
    return true;
}
