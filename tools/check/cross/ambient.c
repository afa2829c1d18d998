/* Istio's ambient mode: CM604 for sourceLabels, which a waypoint cannot match. */
#include "adapters/base/words.h"
#include "tools/check/cross/cross.h"

#define MODE "istio.io/dataplane-mode"

static const char *mode_of(const struct node *object)
{
    return node_text(node_at(object, "metadata", "labels", MODE, nullptr));
}

void cross_read_ambient_namespace(struct cross *x, const char *kind, const struct node *root,
                                  struct compared o, uint32_t line_base)
{
    if (!is_same_text(kind, "Namespace") || !is_same_text(mode_of(root), "ambient"))
        return;
    o.name = o.service_ns = cross_name(x, node_text(node_at(root, "metadata", "name", nullptr)));
    o.key = cross_key(MODE, "");
    o.root = cross_copy_node(x, root, line_base);
    cross_push(x, &x->compared, &o);
}

bool cross_matches_callers(const struct canary_view *v)
{
    const struct node *match = node_get(v->analysis, "match");

    for (size_t i = 0; v->features && v->features->ab_source_labels && i < node_length(match); i++)
        if (node_member_count(node_get(node_item(match, i), "sourceLabels")) > 0)
            return true;
    return false;
}

/* The label of the pods overrides that of their namespace. */
static bool is_ambient(struct pass *p, const struct canary_record *cd)
{
    const struct summary *target = check_has_template(cd->target_kind) && p->have[cd->target_kind]
                                       ? cross_target(p->x, cd)
                                       : nullptr;
    const char *own = target ? mode_of(node_at(target->root, "spec", "template", nullptr)) : "";
    const void *const *list = cross_around(p, &p->compared, cd, cross_key(MODE, ""));

    return *own ? is_same_text(own, "ambient") : cross_next_compared(p->x, cd, &list) != nullptr;
}

void cross_check_ambient(struct pass *p, const struct canary_record *cd)
{
    if (cd->matches_callers && is_ambient(p, cd))
        check_find_at(p->c, check_rules[CM604].severity, CM604, cd->seat.file, cd->line, cd->col,
                      ".spec.analysis.match", "let those callers send a header, and match that",
                      check_text(p->c,
                                 "%s runs in ambient mode, where a waypoint does not match by "
                                 "sourceLabels",
                                 cross_text(p->x, cd->target)));
}
