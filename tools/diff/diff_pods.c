#include "tools/diff/diff_pods.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "tools/diff/diff_edits.h"
#include "tools/diff/diff_pair.h"
#include "tools/diff/diff_week.h"
#include "tools/prove/policy.h"

#define REPLICAS_ANNOTATION "coalmine.dev/replicas"

/* Return the number of pods that serve between releases, or 0 if the files do not tell. */
static int32_t count_pods(const struct whatif_source *s)
{
    return s->canary.spec.declares_replicas ? s->canary.spec.replicas : s->options.pods.replicas;
}

/* Set the annotation in the Canary's object, from which simulations read the policy. */
static void set_annotation(struct whatif_source *s, int32_t pods)
{
    if (s->canary.spec.declares_replicas)
        build_set(json_at(s->object, "metadata", "annotations", NULL), REPLICAS_ANNOTATION,
                  build_strf("%d", (int)most(pods, 1)));
}

static void set_pods(struct whatif_source *s, int32_t pods)
{
    struct spec *spec = &s->canary.spec;

    if (spec->weight_by_pods)
        spec->pods.replicas = pods;
    if (spec->declares_replicas)
        spec->replicas = pods;
    else
        s->options.pods.replicas = pods;
    set_annotation(s, pods);
}

/* Check whether the first or the last weight is higher than before. */
static bool raises_weights(const struct spec *was, const struct spec *is)
{
    return pace_has_weights(was) && pace_has_weights(is) &&
           (pace_next_weight(is, 0) > pace_next_weight(was, 0) ||
            pace_last_weight(is) > pace_last_weight(was));
}

void diff_share_pods(struct diff_pair *p)
{
    const struct spec *was = &p->a.setup.source.canary.spec, *is = &p->b.setup.source.canary.spec;
    const int32_t before = count_pods(&p->a.setup.source), after = count_pods(&p->b.setup.source);
    const char *larger_step = after < before ? diff_find_larger_step(p) : NULL;

    if (after == before)
        return;
    if (was->weight_by_pods && (before == 0 || after == 0))
        return; /* the shares of one side are not known */
    if (was->weight_by_pods && after < before && raises_weights(was, is))
        return; /* fewer pods could round the old weights up to the new ones, and hide the edit */
    if (larger_step && is->declares_replicas)
        return; /* that is a change of pace */
    p->pods = (struct pod_change){true, before, after, larger_step, NULL};
    set_pods(&p->a.setup.source, after);
}

/* Simulate the old side at its own number of pods, and store the JSON in p->pods.old_sweep. */
static int sweep_own_pods(struct diff_pair *p)
{
    struct strbuf json = STRBUF_INIT;
    struct side own;
    int rc;

    set_pods(&p->a.setup.source, p->pods.before);
    own = p->a;
    own.results = NULL;
    own.count = 0;
    rc = diff_week_simulate(&own);
    if (rc == 0) {
        whatif_write_json(&json, &own.setup.plan, own.results, own.count);
        p->pods.old_sweep = or_abort(arena_strdup(own.setup.arena, strbuf_str(&json)));
    }
    set_pods(&p->a.setup.source, p->pods.after);
    whatif_results_free(own.results, own.count);
    strbuf_release(&json);
    return rc;
}

int diff_return_pods(struct diff_pair *p, bool for_json)
{
    int rc;

    if (!p->pods.is_shared)
        return 0;
    rc = for_json && !p->a.unknown ? sweep_own_pods(p) : 0;
    set_annotation(&p->a.setup.source, p->pods.before);
    return rc;
}

const char *diff_find_larger_step(const struct diff_pair *p)
{
    const struct spec *was = &p->a.setup.source.canary.spec, *is = &p->b.setup.source.canary.spec;
    const int32_t weight = change_enlarges_step(was, is);

    if (weight == 0)
        return p->pods.larger_step;
    return arena_printf(p->b.setup.arena,
                        "the pods of weight %d get %d%% of the traffic instead of %d%%",
                        (int)weight, (int)spec_share(is, weight), (int)spec_share(was, weight));
}

static const char *written_annotation(const struct whatif_source *s)
{
    return node_scalar(node_at(s->doc->root, "metadata", "annotations", REPLICAS_ANNOTATION, NULL));
}

bool diff_edits_replicas_annotation(const struct diff_pair *p)
{
    return !is_same_text(written_annotation(&p->a.setup.source),
                         written_annotation(&p->b.setup.source));
}

const char *diff_find_overridden_replicas(const struct diff_pair *p)
{
    const struct whatif_source *was = &p->a.setup.source, *is = &p->b.setup.source;

    if (diff_edits_replicas_annotation(p) ||
        !edits_override_replicas(was->options.pods, is->options.pods, &is->canary.spec))
        return NULL;
    return arena_printf(p->b.setup.arena,
                        "the Deployment's replicas have no effect, because " REPLICAS_ANNOTATION
                        " keeps production at %d",
                        (int)is->canary.spec.replicas);
}
