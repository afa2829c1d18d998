#include "tools/scenario/read/late.h"

#include <string.h>

#include "adapters/base/json.h"
#include "adapters/manifest/containers.h"
#include "adapters/metrics/providers/evidence.h"
#include "adapters/metrics/providers/settling.h"
#include "adapters/metrics/providers/types.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "engine/store_wait.h"

#define DEADLINE_DEFAULT_S 600 /* of a Deployment's progressDeadlineSeconds */
#define COUNTS_MAX 200         /* numbers of pods that are tried, beside the largest */

/* Find the object that the Canary's `ref` names, or return NULL. */
static const struct document *named_by(const struct manifests *files, const struct document *canary,
                                       const struct node *ref)
{
    struct manifests near = *files;

    near.from = canary;
    return ref ? manifests_find(&near, node_text(node_get(ref, "kind")), document_namespace(canary),
                                node_text(node_get(ref, "name")))
               : NULL;
}

/* ---- slow pods ---- */

struct late_pods late_pods_of(const struct manifests *files, const struct document *canary,
                              const struct spec *spec)
{
    const struct pod_total total = manifests_pods(files, canary);
    const struct pod_range range = manifests_pod_range(files, canary);
    const int64_t own = most(spec->declares_replicas ? spec->replicas : total.replicas, 1);
    const int64_t largest = most(range.most, own);
    struct late_pods late = {containers_delay_s(manifests_pod_spec(files, canary)) * SECOND_MS,
                             total.min_ready_s * SECOND_MS, 0, (int32_t)largest};

    if (late.probes_ms + late.min_ready_ms == 0)
        return late;
    late.extra_ms = most(pods_extra_ms(spec, &total, own, late.probes_ms),
                         pods_extra_ms(spec, &total, largest, late.probes_ms));
    for (int64_t n = range.fewest; n < least(range.most, (int64_t)range.fewest + COUNTS_MAX); n++)
        late.extra_ms = most(late.extra_ms, pods_extra_ms(spec, &total, n, late.probes_ms));
    return late;
}

bool late_pods_miss_deadline(const struct manifests *files, const struct document *canary,
                             const struct spec *spec, struct late_pods pods)
{
    const struct document *target =
        named_by(files, canary, node_at(canary->root, "spec", "targetRef", NULL));
    cJSON *object;
    int64_t own_s;

    if (pods.extra_ms == 0)
        return false;
    if (pods.probes_ms + pods.min_ready_ms >= spec->progress_deadline_s * SECOND_MS)
        return true;
    if (spec->in_place || !target || strcmp(spec->target_kind_name, "Deployment") != 0)
        return false;
    object = node_to_json(target->root);
    own_s = json_int(json_get(object, "spec"), "progressDeadlineSeconds", DEADLINE_DEFAULT_S);
    json_free(object);
    return pods.probes_ms / SECOND_MS >= own_s; /* for a Deployment, a ready pod is progress */
}

const char *late_pods_cause(struct late_pods pods)
{
    if (pods.probes_ms == 0)
        return "minReadySeconds";
    return pods.min_ready_ms == 0 ? "the probes' delay" : "the probes' delay and minReadySeconds";
}

void late_pods_write(struct strbuf *out, struct late_pods pods, const struct spec *spec,
                     bool has_min_ready)
{
    if (pods.extra_ms == 0 || (has_min_ready && spec->in_place && pods.probes_ms == 0))
        return;
    if (has_min_ready && pods.probes_ms == 0)
        strbuf_adds(out, "Times leave out further waves of pods");
    else
        strbuf_addf(out, "Times leave out the pods' start (%s a wave)",
                    duration_text(pods.probes_ms + pods.min_ready_ms).text);
    strbuf_adds(out, "; run `coalmine simulate`.\n");
}

/* ---- late data ---- */

/* The first check and the last one each wait until a new window has ended and has settled. */
static ms_t settling_ms(const struct metric_spec *m, const struct document *template,
                        struct arena *arena, ms_t interval_ms)
{
    const struct node *spec = node_get(template->root, "spec");
    ms_t window_ms;

    if (!settling_applies(node_text(node_at(spec, "provider", "type", NULL)),
                          node_text(node_get(spec, "query")), arena, &window_ms))
        return 0;
    window_ms =
        most(window_ms, metric_window_ms(m) > 0 ? metric_window_ms(m) : METRIC_WINDOW_DEFAULT_MS);
    return 2 * ((window_ms + SETTLED_MS - 1) / interval_ms) * interval_ms;
}

ms_t late_data_ms(const struct manifests *files, const struct document *canary,
                  const struct spec *spec)
{
    const struct analysis_spec *an = &spec->analysis;
    struct manifests near = *files;
    ms_t extra_ms = 0;

    if (!deviates(spec, NEWEST_WINDOW) || spec->skip_analysis)
        return 0;
    near.from = canary;
    for (uint32_t i = 0; i < an->metric_count; i++) {
        const struct metric_spec *m = &an->metrics[i];
        const struct document *template =
            m->template_name && !m->observe_only
                ? manifests_find(&near, "MetricTemplate", m->template_namespace, m->template_name)
                : NULL;

        if (template)
            extra_ms = most(extra_ms, settling_ms(m, template, files->arena, an->interval_ms));
    }
    return extra_ms;
}

bool late_store_is_possible(const struct manifests *files, const struct document *canary,
                            const struct spec *spec)
{
    struct manifests near = *files;

    near.from = canary;
    for (uint32_t i = 0; store_may_delay(spec) && i < spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];
        const struct document *template =
            m->template_name
                ? manifests_find(&near, "MetricTemplate", m->template_namespace, m->template_name)
                : NULL;
        const char *type =
            template ? node_text(node_at(template->root, "spec", "provider", "type", NULL)) : NULL;

        if (!m->observe_only && (!template || metric_type_is_promql(type)))
            return true;
    }
    return false;
}

void late_store_write(struct strbuf *out, const struct manifests *files,
                      const struct document *canary, const struct spec *spec)
{
    const ms_t usual_ms = 2 * store_wait_ms(spec, STORE_DELAY_USUAL_MS);
    const ms_t longest_ms = 2 * store_wait_ms(spec, STORE_DELAY_MAX_MS);

    if (longest_ms == 0 || !late_store_is_possible(files, canary, spec))
        return;
    strbuf_addf(out, "A metric store that is behind adds up to %s", duration_text(longest_ms).text);
    if (usual_ms > 0)
        strbuf_addf(out, "; VictoriaMetrics' 30s add up to %s", duration_text(usual_ms).text);
    strbuf_adds(out, ".\n");
}
