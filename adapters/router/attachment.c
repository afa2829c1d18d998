#include "adapters/router/attachment.h"

#include <string.h>

#include "adapters/manifest/labels.h"

static bool is_core(const char *group)
{
    return *group == '\0' || strcmp(group, "core") == 0;
}

bool attachment_next(const struct node *spec, size_t *cursor, struct attachment *ret_attachment)
{
    const struct node *list = node_get(spec, "targetRefs");
    const struct node *of_aws = node_get(spec, "targetReference"); /* its kind has a default */
    const struct node *single = of_aws ? of_aws : node_get(spec, "targetRef");
    const size_t count = node_length(list);

    while (*cursor <= count) {
        const struct node *ref = *cursor < count ? node_item(list, *cursor) : single;
        const struct node *name = node_get(ref, "name");
        const char *kind = node_text(node_get(ref, "kind"));

        ++*cursor;
        if (*kind == '\0' && ref == of_aws)
            kind = "Service";
        if (*node_text(name) == '\0')
            continue;
        if (strcmp(kind, "HTTPRoute") == 0 || strcmp(kind, "GRPCRoute") == 0 ||
            (strcmp(kind, "Service") == 0 && is_core(node_text(node_get(ref, "group"))))) {
            *ret_attachment = (struct attachment){kind, name, node_text(node_get(ref, "namespace")),
                                                  node_text(node_get(ref, "sectionName"))};
            return true;
        }
    }
    return false;
}

bool attachment_selects(const struct node *spec, const char *kind, const struct node *labels)
{
    const struct node *list = node_get(spec, "targetSelectors");

    for (size_t i = 0; i < node_length(list); i++) {
        const struct node *selector = node_item(list, i);

        if (node_is(node_get(selector, "kind"), kind) &&
            label_selector_matches(label_selector_of(selector), labels))
            return true;
    }
    return false;
}
