/* A word only.LABEL of coalmine.dev/series that counts nothing but probes: CM223. */
#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/containers.h"
#include "adapters/metrics/queries/probe_names.h"
#include "tools/check/cross/cross.h"

#define KEY ANNOTATION_PREFIX "series"
/* Users may call the path of a workload's probe too, as with /graphql. Then it must be counted. */
#define SHARED_PATH_HINT                                                                           \
    "count the paths of your users; if they call this one, give the probe another path"

const struct node *cross_narrowed_series(const struct canary_view *v)
{
    const struct node *n =
        v->said.spec.series ? node_at(v->metadata, "annotations", KEY, NULL) : NULL;

    return n && strstr(node_text(n), "only.") ? n : NULL;
}

static bool are_probes(const struct annotation *a, const char *values, const char *const *probes)
{
    for (const char *value; (value = annotation_next(a, &values, ",")) != NULL;)
        if (!is_probe_path(value, probes))
            return false;
    return true;
}

void cross_check_probes(struct pass *p, const struct canary_record *cd)
{
    struct reader reader = {.arena = check_scratch(p->c)};
    struct annotation a = {.reader = &reader, .node = cd->narrowed_series};
    const struct summary *target = cross_target(p->x, cd);
    const char *const *probes =
        containers_probe_paths(reader.arena, target ? cross_pod_spec(target) : NULL);
    const char *rest = annotation_take_text(&a, node_text(a.node)) ? a.text : "", *word;

    while ((word = annotation_next_setting(&a, &rest, ANNOTATION_BLANKS)) != NULL) {
        const char *equals = strchr(word, '=');

        if (starts_with(word, "only.") && equals && are_probes(&a, equals + 1, probes))
            check_find_at(
                p->c, check_rules[CM223].severity, CM223, cd->seat.file, a.node->line, a.node->col,
                ".metadata.annotations." KEY,
                are_probes(&a, equals + 1, NULL)
                    ? check_text(p->c, "write ignore%s", strchr(word, '.'))
                    : SHARED_PATH_HINT,
                check_text(p->c, "%.160s counts only probes and scrapes, and no request of a user",
                           word));
    }
}
