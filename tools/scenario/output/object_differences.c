#include "tools/scenario/output/object_differences.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/router/render.h"
#include "adapters/workload/render.h"

struct search {
    const struct canary *canary;
    cJSON *object;
    struct given_objects given;
    struct deviations found;
};

/* Render the first step, or a Canary without steps at rest. Returns NULL if that fails. */
static cJSON *render_with(const struct search *s, struct deviations deviations,
                          struct strbuf *reterr_text)
{
    struct workload_options workload = {.deviations = deviations};
    struct canary canary = *s->canary;
    struct render_request q = {.canary = &canary,
                               .object = s->object,
                               .objects = s->given,
                               .at = RENDER_AT_STEP,
                               .number = 1,
                               .deviations = deviations,
                               .workload = workload_render,
                               .workload_self = &workload};
    cJSON *list = NULL;

    canary.spec.deviations = deviations;
    if (render_objects(&q, &list, reterr_text) != -ERANGE)
        return list;
    strbuf_clear(reterr_text);
    q.at = RENDER_AT_REST;
    (void)render_objects(&q, &list, reterr_text);
    return list;
}

/* Compare what routers and autoscalers read: specs, and the annotations of an Ingress. */
static bool act_alike(const cJSON *list, const cJSON *other)
{
    const cJSON *a = list ? list->child : NULL, *b = other ? other->child : NULL;

    for (; a && b; a = a->next, b = b->next)
        if (!json_equal(json_get(a, "spec"), json_get(b, "spec")) ||
            (strcmp(json_text(a, "kind"), "Ingress") == 0 &&
             !json_equal(json_at(a, "metadata", "annotations", NULL),
                         json_at(b, "metadata", "annotations", NULL))))
            return false;
    return a == b;
}

/* A profile, its objects, and the profile towards which its deviations are switched. */
struct start {
    struct deviations own, other;
    const cJSON *objects;
};

/*
 * Switch the deviations from `first` to before `end` together. If that changes the objects, search
 * each half, because only a few of them matter to one Canary.
 */
static void search_among(struct search *s, const struct start *from, int first, int end)
{
    struct deviations tried = from->own;
    struct strbuf error = STRBUF_INIT;
    cJSON *objects;
    bool differs;

    for (enum deviation d = (enum deviation)first; d < (enum deviation)end; d++)
        tried = deviations_have(&from->other, d) ? deviations_with(tried, d)
                                                 : deviations_without(tried, d);
    objects = render_with(s, tried, &error);
    differs = !act_alike(from->objects, objects);
    json_free(objects);
    strbuf_release(&error);
    if (differs && end - first == 1) {
        s->found = deviations_with(s->found, (enum deviation)first);
    } else if (differs) {
        search_among(s, from, first, (first + end) / 2);
        search_among(s, from, (first + end) / 2, end);
    }
}

bool object_differences_find(const struct manifests *files, const struct document *doc,
                             const struct canary *canary, struct deviations *ret_found,
                             struct strbuf *reterr_text)
{
    struct search s = {.canary = canary,
                       .object = node_to_json(doc->root),
                       .given = {&files->objects, &files->objects.items[doc - files->items], true}};
    cJSON *flaggers = render_with(&s, PROFILE_FLAGGER_1_44, reterr_text), *ours;
    bool is_known;

    strbuf_clear(reterr_text);
    ours = render_with(&s, PROFILE_DEFAULT, reterr_text);
    is_known = flaggers || ours;
    if (!act_alike(flaggers, ours)) { /* from both ends, because one deviation can need another */
        search_among(&s, &(struct start){PROFILE_FLAGGER_1_44, PROFILE_DEFAULT, flaggers}, 0,
                     DEVIATION_COUNT);
        search_among(&s, &(struct start){PROFILE_DEFAULT, PROFILE_FLAGGER_1_44, ours}, 0,
                     DEVIATION_COUNT);
    }
    if (is_known)
        *ret_found = s.found;
    json_free(ours);
    json_free(flaggers);
    json_free(s.object);
    return is_known;
}
