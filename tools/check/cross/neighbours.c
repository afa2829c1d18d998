/* Other workloads: the pods that their placement rules select, and the Services that they share. */
#include "adapters/base/words.h"
#include "adapters/workload/placement.h"
#include "tools/check/cross/cross.h"

/* ---- placement rules, which select.c reports as CM726 ---- */

static bool selects_own_revision(const struct node *rule)
{
    const struct node *keys = node_get(rule, "matchLabelKeys");

    for (size_t i = 0; i < node_length(keys); i++) {
        if (placement_is_revision_label(node_text(node_item(keys, i))))
            return true;
    }
    return false;
}

/*
 * Record the pod selector of an affinity term or a spread constraint, once for each namespace that
 * it covers. In a namespaceSelector, only the label kubernetes.io/metadata.name counts, because a
 * namespace's other labels are unknown here.
 */
static void read_rule(struct cross *x, struct selection s, const struct node *rule,
                      uint32_t line_base)
{
    const struct node *selector = node_get(rule, "labelSelector");
    const struct node *names = node_get(rule, "namespaces");
    const struct node *spaces = node_get(rule, "namespaceSelector");
    const bool selects_spaces = spaces != NULL && spaces->kind == NODE_MAP;

    if (selects_own_revision(rule))
        return;
    if (selects_spaces)
        s.ns = cross_name(
            x, node_text(node_at(spaces, "matchLabels", "kubernetes.io/metadata.name", NULL)));
    if (selects_spaces || node_length(names) == 0)
        cross_read_selector(x, &s, selector, line_base);
    if (selects_spaces && s.ns == 0)
        return;
    for (size_t i = 0; i < node_length(names); i++) {
        s.ns = cross_name(x, node_text(node_item(names, i)));
        cross_read_selector(x, &s, selector, line_base);
    }
}

static void read_rules(struct cross *x, const struct selection *like, const struct node *list,
                       uint32_t line_base)
{
    for (size_t i = 0; i < node_length(list); i++) {
        const struct node *term = node_get(node_item(list, i), "podAffinityTerm");

        read_rule(x, *like, term ? term : node_item(list, i), line_base);
    }
}

static void read_placement(struct cross *x, struct selection s, const struct node *pod_spec,
                           uint32_t line_base)
{
    static const char *const affinities[] = {"podAffinity", "podAntiAffinity"};

    s.role = ROLE_PLACEMENT;
    s.peer = true;
    read_rules(x, &s, node_get(pod_spec, "topologySpreadConstraints"), line_base);
    for (size_t i = 0; i < sizeof affinities / sizeof *affinities; i++) {
        const struct node *lists = node_at(pod_spec, "affinity", affinities[i], NULL);

        for (size_t k = 0; k < node_member_count(lists); k++)
            read_rules(x, &s, lists->u.map.members[k].value, line_base);
    }
}

/* ---- pods behind the Canary's Service ---- */

/*
 * Make the index key for pods with this label. It differs from the key of a selector for the label.
 */
static uint64_t pod_key(const char *label, const struct node *value)
{
    return ~cross_key(label, or_default(node_scalar(value), ""));
}

static void read_pods(struct cross *x, struct selection s, const struct node *labels)
{
    s.role = ROLE_PODS;
    s.selector.labels = labels;
    for (size_t i = 0; i < node_member_count(labels); i++) {
        s.key = pod_key(labels->u.map.members[i].key, labels->u.map.members[i].value);
        s.line = labels->line;
        s.col = labels->col;
        cross_push(x, &x->selections, &s);
    }
}

void cross_read_neighbour(struct cross *x, const struct node *root, struct selection like,
                          uint32_t line_base)
{
    static const char *const servers[] = {"Deployment", "DaemonSet", "StatefulSet", NULL};
    const char *kind = node_text(node_get(root, "kind"));
    const struct node *job = node_at(root, "spec", "jobTemplate", NULL);
    const struct node *pod = node_at(job ? job : root, "spec", "template", NULL);

    if (strcmp(kind, "Pod") == 0)
        pod = root;
    if (pod == NULL ||
        (!is_one_of(kind, servers) && node_at(root, "metadata", "ownerReferences", NULL)))
        return;
    like.kind = cross_name(x, kind);
    like.name = cross_name(x, node_text(node_at(root, "metadata", "name", NULL)));
    read_placement(x, like, node_get(pod, "spec"), line_base);
    if (is_one_of(kind, servers) && check_int(node_at(root, "spec", "replicas", NULL), 1) > 0)
        read_pods(x, like, cross_copy_node(x, node_at(pod, "metadata", "labels", NULL), line_base));
}

bool cross_is_of_target(const struct cross *x, const struct canary_record *cd,
                        const struct selection *s)
{
    const char *name = cross_text(x, s->name);
    const char *target = cross_text(x, cd->target);

    return strcmp(cross_text(x, s->kind), cross_kind_word(cd->target_kind)) == 0 &&
           starts_with(name, target) &&
           (s->name == cd->target || strcmp(name + strlen(target), "-primary") == 0);
}

void cross_check_neighbours(struct pass *p, const struct canary_record *cd)
{
    const bool takes_service = p->have[KIND_SERVICE] && !cd->in_place && !cd->is_worker &&
                               check_has_template(cd->target_kind);
    const struct summary *service =
        takes_service ? cross_meant(p->x, cd, KIND_SERVICE, cd->ns, cd->apex) : NULL;
    const struct node *selector = service ? node_at(service->root, "spec", "selector", NULL) : NULL;
    const void *const *list;
    const char *label;

    if (node_member_count(selector) == 0)
        return;
    label = or_default(version_label_of(selector), selector->u.map.members[0].key);
    list = cross_around(p, &p->selections, cd, pod_key(label, node_get(selector, label)));
    for (; *list != NULL; list++) {
        const struct selection *s = *list;

        if (cross_is_of_target(p->x, cd, s) || !service_selects(selector, s->selector.labels) ||
            !cross_belongs(p->x, cd, &s->seat))
            continue;
        cross_use(p->x, cross_text(p->x, s->kind), &s->seat, s->ns, s->name);
        check_find_about(
            p->c, caused_by(cross_text(p->x, cd->name)), SEVERITY_INFO, CM721, s->seat.file,
            s->line, s->col, ".spec.template.metadata.labels",
            cross_suits_in_place(p, cd)
                ? "keep one workload behind the Service, or use in-place mode"
                : "keep one workload behind the Service",
            check_text(
                p->c,
                "%s %s also serves Service %s, but Canary %s gives all its requests to %s-primary",
                cross_text(p->x, s->kind), cross_text(p->x, s->name), cross_text(p->x, cd->apex),
                cross_text(p->x, cd->name), cross_text(p->x, cd->target)));
    }
}
