#include "adapters/router/gateway_filters.h"

#include <string.h>

#include "adapters/manifest/annotations.h"

bool gateway_is_extension(const cJSON *filter)
{
    return strcmp(json_text(filter, "type"), "ExtensionRef") == 0;
}

static bool leads_to_app(const struct call *c, const cJSON *rule)
{
    const cJSON *backend;

    cJSON_ArrayForEach(backend, json_get(rule, "backendRefs"))
    {
        const char *name = json_text(backend, "name");

        if (strcmp(name, c->names.apex) == 0 || strcmp(name, c->names.primary) == 0 ||
            strcmp(name, c->names.canary) == 0)
            return true;
    }
    return false;
}

/* Copy into c->filters the ExtensionRefs of the first live rule for the app that has any. */
static void keep_live_filters(struct call *c, const cJSON *live)
{
    const cJSON *rule;
    const cJSON *filter;

    cJSON_ArrayForEach(rule, json_at(live, "spec", "rules", NULL))
    {
        if (c->filters->child != NULL || !leads_to_app(c, rule))
            continue;
        cJSON_ArrayForEach(filter, json_get(rule, "filters"))
        {
            if (gateway_is_extension(filter))
                build_append(c->filters, build_copy(filter));
        }
    }
}

static cJSON *make_filter(const struct route_filter *f)
{
    return build_object("type", build_str("ExtensionRef"), "extensionRef",
                        build_object("group", build_str(f->group), "kind", build_str(f->kind),
                                     "name", build_str(f->name), NULL),
                        NULL);
}

int gateway_look_at_filters(struct call *c, const cJSON *live)
{
    const struct spec *s = &c->request->canary->spec;
    const char *text =
        json_text(json_at(c->request->object, "metadata", "annotations", NULL), FILTERS_ANNOTATION);
    const bool is_wrong = s->route_filters == NULL && text[strspn(text, ", \t\r\n")] != '\0';

    json_free(c->filters);
    c->filters = build_list(NULL);
    if (is_wrong && live == NULL)
        return plan_fail(c->plan, -EINVAL,
                         "no route is written while " FILTERS_ANNOTATION " cannot be used");
    if (s->route_filters != NULL) {
        for (uint32_t i = 0; i < s->route_filter_count; i++)
            build_append(c->filters, make_filter(&s->route_filters[i]));
    } else if (is_wrong || deviates(c->options, KEEP_SERVING)) {
        keep_live_filters(c, live);
    }
    return 0;
}

static void add_to_rule(const struct call *c, cJSON *rule)
{
    const cJSON *had = json_get(rule, "filters");
    const cJSON *filter;
    cJSON *all = build_list(NULL);

    cJSON_ArrayForEach(filter, c->filters)
    {
        if (!json_list_has(had, filter))
            build_append(all, build_copy(filter));
    }
    cJSON_ArrayForEach(filter, had)
    {
        build_append(all, build_copy(filter));
    }
    build_set(rule, "filters", all);
}

void gateway_add_filters(const struct call *c, cJSON *rules)
{
    cJSON *rule;

    if (json_is_empty(c->filters))
        return;
    cJSON_ArrayForEach(rule, rules)
    {
        if (leads_to_app(c, rule))
            add_to_rule(c, rule);
    }
}
