#include "tools/files/policy_findings.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"

#define CANARY_FILE "canary"

static bool add_object(struct check *c, const char *file, const cJSON *object)
{
    char *text = object ? json_print(object) : NULL;
    const bool added = text && file && check_add(c, file, text, strlen(text)) == 0;

    free(text);
    return added;
}

/*
 * Return the file name that findings about a metric's MetricTemplate have, "NAME.NAMESPACE".
 * Returns NULL if the metric has no template.
 */
static const char *template_file(struct arena *arena, const struct metric_spec *m)
{
    return m->template_name ? arena_printf(arena, "%s.%s", m->template_name, m->template_namespace)
                            : NULL;
}

static bool is_first_of_template(const struct analysis_spec *a, uint32_t index)
{
    const struct metric_spec *m = &a->metrics[index];

    for (uint32_t i = 0; i < index; i++)
        if (a->metrics[i].template_name &&
            strcmp(a->metrics[i].template_name, m->template_name) == 0 &&
            strcmp(a->metrics[i].template_namespace, m->template_namespace) == 0)
            return false;
    return true;
}

struct check *policy_check_new(const cJSON *canary, const char *provider, struct check *schemas)
{
    struct check *c = check_new(
        &(struct check_options){.provider = provider, .objects_only = true, .schemas = schemas});

    if (c && add_object(c, CANARY_FILE, canary))
        return c;
    check_free(c);
    return NULL;
}

void policy_check_add(struct check *c, struct arena *arena, const struct analysis_spec *a,
                      uint32_t index, const struct document *template)
{
    cJSON *object =
        template && is_first_of_template(a, index) ? node_to_json(template->root) : NULL;

    (void)add_object(c, template_file(arena, &a->metrics[index]), object);
    json_free(object);
}

bool finding_is_about_item(struct arena *arena, const struct finding *found, const char *list,
                           uint32_t index)
{
    const char *item = arena_printf(arena, ".%s[%u]", list, index);

    return item && strcmp(found->file, CANARY_FILE) == 0 && strstr(found->path, item);
}

bool finding_is_about_metric(struct arena *arena, const struct finding *found,
                             const struct spec *spec, uint32_t index)
{
    return finding_is_about_item(arena, found, "metrics", index) ||
           is_same_text(template_file(arena, &spec->analysis.metrics[index]), found->file);
}
