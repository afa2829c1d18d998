/* What two Canaries must not share: names, targets, Services, autoscalers, pods. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "tools/check/cross/cross.h"

bool cross_pair(struct pass *p, enum rule_id rule, struct pair_side a, struct pair_side b,
                enum severity *ret_severity)
{
    const bool together = a.seat->file == b.seat->file || (a.applied && b.applied) ||
                          check_options(p->c)->whole_cluster;

    *ret_severity = together ? check_rules[rule].severity : SEVERITY_WARNING;
    return a.seat->home == b.seat->home;
}

enum severity cross_pair_severity(struct pass *p, enum rule_id rule, const struct canary_record *cd,
                                  const struct summary *o)
{
    enum severity severity;

    return cross_pair(p, rule, (struct pair_side){&cd->seat, cd->flags & CANARY_APPLIED},
                      (struct pair_side){&o->seat, o->is_applied}, &severity)
               ? severity
               : SEVERITY_WARNING;
}

static bool is_pair(struct pass *p, enum rule_id rule, const struct canary_record *a,
                    const struct canary_record *b, enum severity *ret_severity)
{
    return cross_pair(p, rule, (struct pair_side){&a->seat, a->flags & CANARY_APPLIED},
                      (struct pair_side){&b->seat, b->flags & CANARY_APPLIED}, ret_severity);
}

static int compare_by(const struct canary_record *x, const struct canary_record *y, uint32_t a,
                      uint32_t b)
{
    if (x->seat.home != y->seat.home)
        return x->seat.home < y->seat.home ? -1 : 1;
    if (x->ns != y->ns)
        return x->ns < y->ns ? -1 : 1;
    if (a != b)
        return a < b ? -1 : 1;
    if (x->seat.file != y->seat.file)
        return x->seat.file < y->seat.file ? -1 : 1;
    return x->line < y->line ? -1 : x->line > y->line;
}

static int compare_by_name(const void *a, const void *b)
{
    const struct canary_record *x = a, *y = b;

    return compare_by(x, y, x->name, y->name);
}

static int compare_by_target(const void *a, const void *b)
{
    const struct canary_record *x = a, *y = b;

    return compare_by(x, y, x->target, y->target);
}

static int compare_by_apex(const void *a, const void *b)
{
    const struct canary_record *x = a, *y = b;

    return compare_by(x, y, x->apex, y->apex);
}

/*
 * Report two Canaries with the same name (CM712). Two files of one folder may be alternatives for
 * one target, of which only one is applied. A copy for another target that was not renamed is a
 * mistake even in a separate file.
 */
static void check_names(struct pass *p, const struct canary_record *a,
                        const struct canary_record *b)
{
    enum severity severity;

    if (a->ns == b->ns && a->name == b->name && a->name && is_pair(p, CM712, a, b, &severity) &&
        (severity == SEVERITY_ERROR || a->target != b->target))
        check_find_at(
            p->c, severity, CM712, b->seat.file, b->line, b->col, ".metadata.name",
            "in one cluster the later one replaces the earlier one",
            check_text(p->c, "Canary %s is defined twice", cross_full_name(p, b->ns, b->name)));
}

static void check_targets(struct pass *p, const struct canary_record *a,
                          const struct canary_record *b)
{
    enum severity severity;

    if (a->ns == b->ns && a->target == b->target && a->target && a->name != b->name &&
        is_pair(p, CM708, a, b, &severity))
        check_find_about(p->c, caused_by(cross_text(p->x, a->name)), severity, CM708, b->seat.file,
                         b->line, b->col, ".spec.targetRef.name",
                         "one workload needs exactly one Canary",
                         check_text(p->c, "Canary %s rolls out %s too", cross_text(p->x, a->name),
                                    cross_text(p->x, b->target)));
}

static void check_services(struct pass *p, const struct canary_record *a,
                           const struct canary_record *b)
{
    const char *apex = cross_text(p->x, b->apex);
    enum severity severity;

    if (a->ns == b->ns && a->apex == b->apex && a->apex && a->name != b->name &&
        a->target != b->target && is_pair(p, CM709, a, b, &severity))
        check_find_about(
            p->c, caused_by(cross_text(p->x, a->name)), severity, CM709, b->seat.file, b->line,
            b->col, ".spec.service.name", "give each its own spec.service.name",
            check_text(p->c, "Canary %s generates the Services %s, %s-primary and %s-canary too",
                       cross_text(p->x, a->name), apex, apex, apex));
}

static void check_pairs(struct pass *p)
{
    static const struct {
        int (*order)(const void *a, const void *b);
        void (*look)(struct pass *p, const struct canary_record *a, const struct canary_record *b);
    } ways[] = {{compare_by_name, check_names},
                {compare_by_target, check_targets},
                {compare_by_apex, check_services}};
    struct canary_record *all = p->x->canaries.items;
    const size_t count = p->x->canaries.count;

    for (size_t way = 0; count > 1 && way < 3; way++) {
        qsort(all, count, sizeof *all, ways[way].order);
        for (size_t i = 1; i < count; i++)
            ways[way].look(p, &all[i - 1], &all[i]);
    }
}

/* ---- one autoscaler for two targets ---- */

struct scaled {
    const struct canary_record *canary;
    const struct ref *scaler;
};

static int compare_scaled(const void *a, const void *b)
{
    const struct scaled *x = a, *y = b;

    if (x->scaler->index != y->scaler->index) /* its kind */
        return x->scaler->index < y->scaler->index ? -1 : 1;
    return compare_by(x->canary, y->canary, x->scaler->name, y->scaler->name);
}

static void check_scaled(struct pass *p, const struct scaled *a, const struct scaled *b)
{
    enum severity severity;

    if (a->scaler->name == b->scaler->name && a->scaler->index == b->scaler->index &&
        a->canary->ns == b->canary->ns && a->canary->target != b->canary->target &&
        is_pair(p, CM730, a->canary, b->canary, &severity))
        check_find_about(p->c, caused_by(cross_text(p->x, a->canary->name)), severity, CM730,
                         b->canary->seat.file, b->scaler->line, b->scaler->col,
                         ".spec.autoscalerRef.name", "give each target its own autoscaler",
                         check_text(p->c, "Canary %s names the autoscaler %s too",
                                    cross_text(p->x, a->canary->name),
                                    cross_text(p->x, b->scaler->name)));
}

static void check_autoscalers(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;
    const struct ref *refs = p->x->refs.items;
    struct scaled *list = calloc(p->x->canaries.count + 1, sizeof *list);
    size_t used = 0;

    for (size_t i = 0; list && i < p->x->canaries.count; i++)
        for (uint32_t k = all[i].refs; k < all[i].refs + all[i].ref_count; k++)
            if (refs[k].kind == REF_SCALER && refs[k].name) {
                list[used++] = (struct scaled){&all[i], &refs[k]};
                break;
            }
    if (used > 1)
        qsort(list, used, sizeof *list, compare_scaled);
    for (size_t i = 1; i < used; i++)
        check_scaled(p, &list[i - 1], &list[i]);
    free(list);
}

/* ---- one selector for two targets ---- */

struct chosen {
    const struct canary_record *canary;
    const struct node *selector; /* of its target */
    struct version_label label;
};

static int compare_labels(const struct chosen *a, const struct chosen *b)
{
    const int order = strcmp(a->label.key, b->label.key);

    return order ? order : strcmp(a->label.value, b->label.value);
}

static int compare_chosen(const void *a, const void *b)
{
    const struct chosen *x = a, *y = b;
    const uint32_t home = x->canary->seat.home, other = y->canary->seat.home;
    int order = home != other                    ? (home < other ? -1 : 1)
                : x->canary->ns != y->canary->ns ? (x->canary->ns < y->canary->ns ? -1 : 1)
                                                 : compare_labels(x, y);
    const size_t count = node_member_count(x->selector), others = node_member_count(y->selector);

    if (order == 0) /* the narrower selector gets the finding */
        order = (count > others) - (count < others);
    return order ? order : compare_by_name(x->canary, y->canary);
}

/* Check whether two targets have the same version label and value, folder and namespace. */
static bool same_label(const struct chosen *a, const struct chosen *b)
{
    return a->canary->seat.home == b->canary->seat.home && a->canary->ns == b->canary->ns &&
           compare_labels(a, b) == 0;
}

static void check_chosen(struct pass *p, const struct chosen *a, const struct chosen *b)
{
    enum severity severity;

    if (a->canary->target == b->canary->target ||
        !is_pair(p, CM715, a->canary, b->canary, &severity) ||
        !labels_include(b->selector, a->selector))
        return;
    check_find_at(
        p->c, severity, CM715, b->canary->seat.file, b->canary->line, b->canary->col,
        ".spec.targetRef.name",
        "give the selector and the pods of each a label that tells them apart, such as "
        "app.kubernetes.io/instance",
        check_text(p->c,
                   "the selector of %s fits the pods of %s: one would get the other's traffic",
                   cross_text(p->x, a->canary->target), cross_text(p->x, b->canary->target)));
}

static void check_selectors(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;
    size_t count = p->x->canaries.count, used = 0;
    struct chosen *list = calloc(count + 1, sizeof *list);

    for (size_t i = 0; list && i < count; i++) {
        const struct summary *o =
            check_has_template(all[i].target_kind)
                ? cross_meant(p->x, &all[i], all[i].target_kind, all[i].ns, all[i].target)
                : NULL;

        if (o && cross_version_label(o).key)
            list[used++] = (struct chosen){&all[i], cross_selector(o), cross_version_label(o)};
    }
    if (used > 1)
        qsort(list, used, sizeof *list, compare_chosen);
    for (size_t i = 1; i < used; i++)
        for (size_t k = i; k-- > 0 && same_label(&list[k], &list[i]);)
            check_chosen(p, &list[k], &list[i]);
    free(list);
}

/* ---- Services that exist beside those of a rollout ---- */

static const char *const suffixes[] = {"-primary", "-canary"};

static bool generates(const struct canary_record *cd, const char *suffix)
{
    return !cd->in_place || strcmp(suffix, "-canary") == 0;
}

/* Report a user's Service that has the name of a Service which the Canary generates (CM709). */
static void check_own_service(struct pass *p, const struct canary_record *cd, const char *suffix)
{
    const char *name = check_text(p->c, "%s%s", cross_text(p->x, cd->apex), suffix);
    const struct summary *o =
        cross_meant(p->x, cd, KIND_SERVICE, cd->ns, cross_known_name(p->x, name));

    if (o && generates(cd, suffix))
        check_find_about(p->c, caused_by(cross_text(p->x, cd->name)),
                         cross_pair_severity(p, CM709, cd, o), CM709, o->seat.file, o->line, o->col,
                         ".metadata.name",
                         "only the Canary may write this Service; the rule's page has the choices",
                         check_text(p->c, "Canary %s generates a Service of this name",
                                    cross_text(p->x, cd->name)));
}

static int compare_apexes(const void *a, const void *b)
{
    const struct canary_record *const *x = a, *const *y = b;

    return compare_by_apex(*x, *y);
}

static const struct canary_record **sort_by_apex(const struct canary_record *all, size_t count)
{
    const struct canary_record **sorted = malloc((count + 1) * sizeof *sorted);

    for (size_t i = 0; sorted && i < count; i++)
        sorted[i] = &all[i];
    if (sorted && count > 1)
        qsort(sorted, count, sizeof *sorted, compare_apexes);
    return sorted;
}

/*
 * Find the Canary whose -primary or -canary Service has the apex name of `cd`, or NULL. `all` is
 * sorted by apex name.
 */
static const struct canary_record *maker_of(struct pass *p, const struct canary_record *const *all,
                                            const struct canary_record *cd, const char *suffix)
{
    const char *apex = cross_text(p->x, cd->apex);
    const size_t len = strlen(apex), tail = strlen(suffix);
    struct canary_record key = {.seat.home = cd->seat.home, .ns = cd->ns};
    size_t low = 0, high = p->x->canaries.count;

    key.apex = cross_known_name(p->x, check_text(p->c, "%.*s", (int)(len - tail), apex));
    while (low < high) {
        size_t mid = low + (high - low) / 2;

        if (compare_by_apex(all[mid], &key) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low < p->x->canaries.count && all[low]->seat.home == key.seat.home &&
                   all[low]->ns == key.ns && all[low]->apex == key.apex
               ? all[low]
               : NULL;
}

/* Report Canaries and Services that take the name of a generated -primary or -canary Service. */
static void check_suffixes(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;
    const size_t count = p->x->canaries.count;
    const struct canary_record **by_apex = NULL; /* made when the first one is met */

    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < 2; k++) {
            const struct canary_record *maker = NULL;
            enum severity severity;

            if (p->have[KIND_SERVICE])
                check_own_service(p, &all[i], suffixes[k]);
            if (!ends_with(cross_text(p->x, all[i].apex), suffixes[k]))
                continue;
            if (by_apex == NULL)
                by_apex = sort_by_apex(all, count);
            if (by_apex)
                maker = maker_of(p, by_apex, &all[i], suffixes[k]);
            if (maker && generates(maker, suffixes[k]) &&
                is_pair(p, CM709, maker, &all[i], &severity))
                check_find_about(p->c, caused_by(cross_text(p->x, maker->name)), severity, CM709,
                                 all[i].seat.file, all[i].line, all[i].col, ".spec.service.name",
                                 "choose a name without -primary and -canary",
                                 check_text(p->c, "Canary %s generates a Service %s too",
                                            cross_text(p->x, maker->name),
                                            cross_text(p->x, all[i].apex)));
        }
    free(by_apex);
}

void cross_check_pairs(struct pass *p)
{
    check_suffixes(p);
    check_selectors(p);
    check_autoscalers(p);
    check_pairs(p);
}
