/* The other members of the group of a what-if, and which of its settings they share. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/group.h"
#include "tools/whatif/whatif.h"
#include "engine/fleet.h"
#include "engine/judge.h"
#include "tools/whatif/set_path.h"

#define METRICS "analysis.metrics["

/* ---- who belongs to it ---- */

static bool has_member(const struct whatif_source *s, const struct spec *spec)
{
    for (size_t i = 0; i <= s->other_count; i++) {
        const struct spec *known = &whatif_member(s, i)->canary.spec;

        if (strcmp(known->name, spec->name) == 0 && strcmp(known->ns, spec->ns) == 0)
            return true;
    }
    return false;
}

static bool is_in_group(struct arena *arena, const struct document *doc, const char *key)
{
    cJSON *object = node_to_json(doc->root);
    cJSON *metadata = json_get(object, "metadata");
    const char *own = NULL;

    if (metadata) { /* a file may leave the namespace out */
        json_set(metadata, "namespace", cJSON_CreateString(document_namespace(doc)));
        own = group_key_of(arena, object);
    }
    json_free(object);
    return own && strcmp(own, key) == 0;
}

int whatif_source_join(struct whatif_source *s, struct arena *arena, struct diags *diags,
                       const struct document *doc, const struct canary_options *options)
{
    struct whatif_source other;
    int rc;

    if (!s->canary.spec.group_key || !is_in_group(arena, doc, s->canary.spec.group_key))
        return 0;
    if (!s->others)
        s->others = arena_alloc(arena, (GROUP_MEMBERS_MAX - 1) * sizeof *s->others);
    if (!s->others)
        return -ENOMEM;
    rc = whatif_source_make(&other, arena, diags, doc, options);
    if (rc == 0 && !has_member(s, &other.canary.spec)) {
        if (s->other_count < GROUP_MEMBERS_MAX - 1) {
            s->others[s->other_count++] = other;
            return 0;
        }
        rc = -E2BIG;
    }
    whatif_source_release(&other);
    return rc;
}

/* ---- what a setting means for them ---- */

static bool have_same_steps(const struct spec *a, const struct spec *b)
{
    return spec_strategy(a) == spec_strategy(b) && spec_max_weight(a) == spec_max_weight(b) &&
           spec_has_routes(a) == spec_has_routes(b) &&
           a->analysis.step_weight == b->analysis.step_weight &&
           a->analysis.step_weight_count == b->analysis.step_weight_count &&
           a->analysis.iterations == b->analysis.iterations &&
           a->step_length_count == b->step_length_count;
}

static bool is_about_steps(const char *path)
{
    static const char *const starts[] = {"analysis.stepWeight", "analysis.maxWeight",
                                         "analysis.iterations", "analysis.mirror",
                                         "step-lengths",        "watch"};

    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        if (starts_with(path, starts[i]))
            return true;
    return false;
}

/* Return the index of the metric with this name, or -1. */
static int find_metric(const struct spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++)
        if (strcmp(spec->analysis.metrics[i].name, name) == 0)
            return (int)i;
    return -1;
}

/* Return the index that a metric has after earlier settings, or `written` if they renamed it. */
static int current_index(const cJSON *edited, const char *name, int written)
{
    const cJSON *metric;
    int index = 0;

    cJSON_ArrayForEach(metric, json_at(edited, "spec", "analysis", "metrics", NULL))
    {
        if (strcmp(json_text(metric, "name"), name) == 0)
            return index;
        index++;
    }
    return written;
}

/*
 * Translate a path to the metric of the same name in `other`, or return NULL if it has none. An
 * index stays an index, because a name may contain brackets, or an earlier --set may change it.
 */
static const char *metric_path(const struct whatif_source *s, const struct spec *other,
                               const cJSON *edited, struct arena *arena, const char *path)
{
    const struct analysis_spec *own = &s->canary.spec.analysis;
    const int index = set_path_metric(s->object, path);
    const int found = index >= 0 && index < (int)own->metric_count
                          ? find_metric(other, own->metrics[index].name)
                          : -1;

    if (found < 0)
        return NULL;
    if (!set_path_has_index(path))
        return path;
    return arena_printf(arena, METRICS "%d%s",
                        current_index(edited, own->metrics[index].name, found),
                        path + strcspn(path, "]"));
}

static bool has_alpha(const struct spec *spec)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++)
        if (judge_inputs(&spec->analysis.metrics[i].judge) & (INPUT_COUNTS | INPUT_SAMPLES))
            return true;
    return false;
}

const char *whatif_member_path(const struct whatif_source *s, size_t member, const cJSON *edited,
                               struct arena *arena, const char *path)
{
    const struct spec *own = &s->canary.spec, *other = &whatif_member(s, member)->canary.spec;
    bool shared;

    if (member == 0)
        return path;
    if (starts_with(path, METRICS))
        return metric_path(s, other, edited, arena, path);
    if (starts_with(path, "judge."))
        shared = find_metric(other, path + strlen("judge.")) >= 0;
    else if (strcmp(path, "alpha") == 0)
        shared = has_alpha(other);
    else if (is_about_steps(path))
        shared = have_same_steps(own, other);
    else
        shared = strcmp(path, "analysis.interval") == 0 ||
                 strcmp(path, "analysis.threshold") == 0 || strcmp(path, "rollback") == 0 ||
                 strcmp(path, "window") == 0 || strcmp(path, "metric-error-budget") == 0;
    return shared ? path : NULL;
}
