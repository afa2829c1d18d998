#include "tools/compare/diff_pods.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/pod_split.h"
#include "tools/compare/diff_edits.h"
#include "tools/prove/policy.h"

#define REPLICAS_ANNOTATION "coalmine.dev/replicas"

/* Return the number of pods that serve between releases, or 0 if the files do not tell. */
static int32_t count_pods(const struct whatif_source *s)
{
    return s->canary.spec.declares_replicas ? s->canary.spec.replicas : s->options.pods.replicas;
}

static void note_pods(struct whatif_setup *s, int32_t pods)
{
    whatif_note(&s->plan.notes, s->arena,
                arena_printf(s->arena, "both policies with the new number of pods, %d", (int)pods),
                NULL);
}

void diff_share_pods(struct diff_pair *p)
{
    struct whatif_source *was = &p->a.setup.source;
    const int32_t before = count_pods(was), after = count_pods(&p->b.setup.source);
    struct spec *spec = &was->canary.spec;

    if (after <= before || (before == 0 && spec->weight_by_pods))
        return;
    if (before > 0) {
        note_pods(&p->a.setup, after);
        note_pods(&p->b.setup, after);
    }
    if (spec->weight_by_pods)
        spec->pods.replicas = after;
    if (!spec->declares_replicas) {
        was->options.pods.replicas = after;
        return;
    }
    spec->replicas = after;
    build_set(json_at(was->object, "metadata", "annotations", NULL), REPLICAS_ANNOTATION,
              build_strf("%d", (int)after));
}

const char *diff_find_larger_step(const struct diff_pair *p)
{
    const struct spec *was = &p->a.setup.source.canary.spec, *is = &p->b.setup.source.canary.spec;
    const int32_t weight = change_enlarges_step(was, is);

    if (weight == 0)
        return NULL;
    return arena_printf(p->b.setup.arena,
                        "the pods of weight %d get %d%% of the traffic instead of %d%%",
                        (int)weight, (int)spec_share(is, weight), (int)spec_share(was, weight));
}

static const char *written_annotation(const struct whatif_source *s)
{
    return node_scalar(node_at(s->doc->root, "metadata", "annotations", REPLICAS_ANNOTATION, NULL));
}

const char *diff_find_overridden_replicas(const struct diff_pair *p)
{
    const struct whatif_source *was = &p->a.setup.source, *is = &p->b.setup.source;

    if (!is_same_text(written_annotation(was), written_annotation(is)) ||
        !edits_override_replicas(was->options.pods, is->options.pods, &is->canary.spec))
        return NULL;
    return arena_printf(p->b.setup.arena,
                        "the Deployment's replicas have no effect, because " REPLICAS_ANNOTATION
                        " keeps production at %d",
                        (int)is->canary.spec.replicas);
}
