/*
 * The labels by which the pods of a target and those of its primary are told from all others. One
 * of them, p->label, has another value on the primary: `<value>-primary`.
 */
#include <errno.h>
#include <string.h>

#include "adapters/router/service.h"
#include "adapters/workload/build.h"

static const char *const default_selector_labels[] = {"app", "name", "app.kubernetes.io/name",
                                                      NULL};

static const char *const *selector_labels(const struct workload *p)
{
    return p->o->selector_labels ? p->o->selector_labels : default_selector_labels;
}

bool is_selector_label(const struct workload *p, const char *key)
{
    for (const char *const *l = selector_labels(p); *l; l++) {
        if (strcmp(*l, key) == 0)
            return true;
    }
    return strcmp(strbuf_str(&p->label), key) == 0;
}

static const cJSON *match_labels(const cJSON *object)
{
    return json_at(object, "spec", "selector", "matchLabels", NULL);
}

/* The first of the labels in -selector-labels that the target has. */
static int choose_label(struct workload *p, const cJSON *target)
{
    const char *const *l = selector_labels(p);

    for (; *l; l++) {
        const char *value = json_str(match_labels(target), *l);

        if (value != NULL) {
            strbuf_adds(&p->label, *l);
            strbuf_adds(&p->value, value);
            return 0;
        }
    }
    strbuf_clear(&p->plan->api_error);
    strbuf_addf(&p->plan->api_error, "%s %s.%s spec.selector.matchLabels must contain one of [",
                p->traits->noun, p->target, p->ns);
    for (l = selector_labels(p); *l; l++)
        strbuf_addf(&p->plan->api_error, "%s%s", l == selector_labels(p) ? "" : " ", *l);
    strbuf_adds(&p->plan->api_error,
                p->traits->has_typos && !deviates(p->o, PLAIN_TEXTS) ? "]'" : "]");
    return -EINVAL;
}

/* The label that was chosen when the primary was made. */
static bool recall_label(struct workload *p, const cJSON *target, const cJSON *primary)
{
    for (const cJSON *m = build_members(match_labels(primary)); m; m = m->next) {
        const char *value = json_str(match_labels(target), m->string);
        size_t len = value ? strlen(value) : 0;

        if (value && cJSON_IsString(m) && strncmp(m->valuestring, value, len) == 0 &&
            strcmp(m->valuestring + len, "-primary") == 0) {
            strbuf_adds(&p->label, m->string);
            strbuf_adds(&p->value, value);
            return true;
        }
    }
    return false;
}

bool has_whole_labels(const struct workload *p, const cJSON *target)
{
    return deviates(p->o, WHOLE_SELECTOR) && json_count(match_labels(target)) > 1;
}

/*
 * Has it been made, or promoted, by a version that selects by all labels? Older Services are left
 * alone until then, so that an upgrade writes nothing.
 */
static bool was_made_whole(const cJSON *primary)
{
    const char *text =
        json_text(json_at(primary, "metadata", "annotations", NULL), MADE_OF_ANNOTATION);
    cJSON *made_of = json_parse(text, strlen(text), NULL);
    bool whole = strcmp(json_text(made_of, "labels"), "all") == 0;

    json_free(made_of);
    return whole;
}

/* A selector never changes, so what an existing primary selects is asked of it first. */
static void follow_primary(struct workload *p, const cJSON *target, const cJSON *primary)
{
    const cJSON *pods = json_at(primary, "spec", "template", "metadata", "labels", NULL);
    cJSON *canary = build_object(NULL), *own = build_copy(match_labels(primary));

    if (has_whole_labels(p, target) && was_made_whole(primary)) {
        for (const cJSON *m = build_members(match_labels(target)); m; m = m->next) {
            if (json_get(own, m->string) == NULL)
                build_set(own, m->string, build_copy(json_get(pods, m->string)));
        }
    }
    p->is_narrow = json_count(own) < json_count(match_labels(target));
    for (const cJSON *m = build_members(own); m; m = m->next)
        build_set(canary, m->string, build_copy(json_get(match_labels(target), m->string)));
    if (json_get(canary, strbuf_str(&p->label)) == NULL)
        build_set(canary, strbuf_str(&p->label), build_str(strbuf_str(&p->value)));
    p->to_canary = canary;
    p->to_primary = own;
}

static bool stands_for(const char *kept, const char *wanted)
{
    const size_t len = strlen(wanted);

    return strncmp(kept, wanted, len) == 0 &&
           (kept[len] == '\0' || strcmp(kept + len, "-primary") == 0);
}

void selector_add_kept_labels(const struct workload *p, const cJSON *target, const cJSON *primary,
                              cJSON *sentences)
{
    const cJSON *wanted = json_at(target, "spec", "template", "metadata", "labels", NULL);
    const cJSON *pods = json_at(primary, "spec", "template", "metadata", "labels", NULL);

    for (const cJSON *label = build_members(pods); label != NULL; label = label->next) {
        const char *key = label->string;
        const char *kept = json_text(pods, key);
        const char *value = json_str(wanted, key);

        if (value && stands_for(kept, value))
            continue;
        /* As in follow_primary(), the Services may select more than the primary does. */
        if (!json_get(match_labels(primary), key) &&
            !(json_get(match_labels(target), key) && has_whole_labels(p, target) &&
              was_made_whole(primary)))
            continue;
        build_append(sentences,
                     build_strf("%s %s%s%s of %s %s cannot reach %s.%s, which keeps %s=%s, because "
                                "a selector cannot be changed",
                                value ? "label" : "the removal of label", key, value ? "=" : "",
                                value ? value : "", p->traits->resource->kind, p->target,
                                p->primary, p->ns, key, kept));
    }
}

int selector_find(struct workload *p, const cJSON *target)
{
    cJSON *primary = NULL;
    int code = 0;

    strbuf_clear(&p->label);
    strbuf_clear(&p->value);
    json_free(p->to_canary);
    json_free(p->to_primary);
    p->to_canary = p->to_primary = NULL;
    if (deviates(p->o, KEEP_SELECTOR))
        code = plan_get(p->plan, p->traits->resource, p->primary, &primary);
    if (code != 0 && code != -ENOENT && deviates(p->o, PRIMARY_ERRORS))
        return plan_fail(p->plan, code, "%s %s.%s get query error: %s", p->traits->noun, p->primary,
                         p->ns, plan_api_error(p->plan));
    if (primary && !pods_is_primary(p, primary)) {
        json_free(primary);
        primary = NULL;
    }
    code = recall_label(p, target, primary) ? 0 : choose_label(p, target);
    if (code == 0 && !json_is_empty(match_labels(primary))) {
        follow_primary(p, target, primary);
    } else if (code == 0) {
        const cJSON *all = deviates(p->o, WHOLE_SELECTOR) ? match_labels(target) : NULL;

        p->to_canary = service_selector(all, strbuf_str(&p->label), strbuf_str(&p->value), false);
        p->to_primary = service_selector(all, strbuf_str(&p->label), strbuf_str(&p->value), true);
    }
    p->has_primary = primary != NULL;
    p->primary_serves = json_int(json_get(primary, "status"), "availableReplicas", 0) > 0 ||
                        json_int(json_get(primary, "status"), "numberAvailable", 0) > 0;
    json_free(primary);
    return code;
}
