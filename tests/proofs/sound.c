#include "tests/proofs/sound.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/counted_metrics.h"

/* ---- what must be true ---- */

static bool is_first_story(const char *id)
{
    static const char *told[PROOF_CLAIMS_MAX];
    size_t i = 0;

    while (i < PROOF_CLAIMS_MAX && told[i] && strcmp(told[i], id) != 0)
        i++;
    if (i == PROOF_CLAIMS_MAX || told[i])
        return false;
    told[i] = id;
    return true;
}

static void tell_broken(const char *name, const struct proved_canary *canary, const struct claim *c)
{
    struct strbuf text = STRBUF_INIT;

    if (c->story.scene_count > 0 && is_first_story(c->id))
        story_as_scenario(&text, canary, c->text, &c->story);
    printf("FAILED %s: %s is %s\n%s", name, c->id, claim_verdict_name(c->verdict),
           strbuf_str(&text));
    strbuf_release(&text);
}

unsigned proof_count_faults(const char *name, const struct proved_canary *canary,
                            const struct proof *proof)
{
    const struct claim *healthy = proof_claim(proof, "done-within");
    unsigned faults = 0;

    if (proof->incomplete) {
        printf("FAILED %s: %s\n", name, proof->incomplete);
        return 1;
    }
    if (proof->flags_conflict) {
        printf("FAILED %s: the stored flags break this rule: %s\n", name, proof->flags_conflict);
        faults++;
    }
    for (const struct claim *c = proof->claims; c < proof->claims + proof->claim_count; c++) {
        bool has_story = c->story.scene_count > 0; /* the claims about two releases have none */
        /* Where a healthy release ends, no mishap may bring one to a standstill. */
        bool must_hold = c->is_rule || !has_story ||
                         (strcmp(c->id, "ends") == 0 && healthy && healthy->verdict == CLAIM_HOLDS);

        if ((c->verdict == CLAIM_UNDECIDED && !c->beyond_model) ||
            (c->verdict == CLAIM_BROKEN && must_hold)) {
            tell_broken(name, canary, c);
            faults++;
        }
        if (has_story && !story_plays(canary, &c->story)) {
            printf("FAILED %s: the story of %s ends differently\n", name, c->id);
            faults++;
        }
    }
    fflush(stdout);
    return faults;
}

/* ---- each policy once ---- */

static struct known_proof {
    char *key;
    struct proof proof;
    struct known_proof *next;
} * known;

static void keep_only_presence(cJSON *object, const char *name)
{
    if (json_get(object, name))
        build_set(object, name, build_bool(true));
}

/* All of the policy, except what only says where a call goes. A new field counts by being there. */
static char *key_of(const struct proved_canary *canary)
{
    static const char *const places[] = {"provider",   "service",  "targetRef",  "autoscalerRef",
                                         "ingressRef", "routeRef", "upstreamRef"};
    const struct spec *s = canary->spec;
    cJSON *policy = policy_of_canary(canary->object), *spec = json_get(policy, "spec");
    cJSON *analysis = json_get(spec, "analysis"), *counted = build_list(NULL), *entry;
    char *key;

    build_set(policy, "metadata",
              build_object("annotations",
                           build_copy(json_at(policy, "metadata", "annotations", NULL)), NULL));
    for (size_t i = 0; i < sizeof places / sizeof *places; i++)
        json_remove(spec, places[i]);
    /* What the engine and the prover learn from those members, and from outside the Canary. */
    build_set(policy, "facts",
              build_strf("%d %d %d %d %d %d %d %d %d %d %d %d %d", (int)s->target_kind,
                         s->provider_is_kubernetes, s->provider_is_appmesh, s->provider_is_knative,
                         s->lacks_service, s->has_autoscaler, s->tracks_configs,
                         spec_has_own_metrics_server(s), (int)s->pods.replicas, s->pods.no_surge,
                         s->pods.recreates, (int)s->analysis.step_weight_promotion,
                         s->lacks_grpc_check));
    for (uint32_t i = 0; i < s->analysis.metric_count; i++) /* the provider's series decide these */
        build_append(counted, build_strf("%u %d", s->analysis.metrics[i].judge.enough,
                                         s->analysis.metrics[i].judge.forgives_one));
    build_set(policy, "counted", counted);
    json_remove(analysis, "alerts");
    cJSON_ArrayForEach(entry, json_get(analysis, "webhooks")) json_remove(entry, "url");
    cJSON_ArrayForEach(entry, json_get(analysis, "metrics"))
    {
        keep_only_presence(entry, "query");
        keep_only_presence(entry, "templateRef");
        json_remove(entry, "templateVariables");
    }
    key = json_print_sorted(policy);
    json_free(policy);
    return key;
}

const struct proof *proof_of(const struct proved_canary *canary,
                             const struct prove_options *options)
{
    char *key = key_of(canary);
    struct known_proof *k = known;

    while (key && k && strcmp(k->key, key) != 0)
        k = k->next;
    if (key && k) {
        free(key);
        return &k->proof;
    }
    k = malloc(sizeof *k);
    if (!key || !k)
        exit(4);
    k->key = key;
    k->next = known;
    known = k;
    prove(canary->spec, options, &k->proof);
    return &k->proof;
}

void proofs_forget(void)
{
    while (known) {
        struct known_proof *k = known;

        known = k->next;
        proof_release(&k->proof);
        free(k->key);
        free(k);
    }
}

/* ---- scenarios ---- */

static void visit_scenario(const char *file, cJSON *seen,
                           void (*visit)(const char *file, const struct proved_canary *canary))
{
    struct arena *arena = arena_new(0);
    struct test_policy p;
    const char *text;
    size_t len;

    if (file_read(arena, file, 1 << 20, &text, &len) != 0)
        exit(3);
    policy_open(&p, file, text);
    for (uint32_t i = 0; i < p.scenario->canary_count; i++) {
        cJSON *object = node_to_json(p.scenario->canaries[i].object);
        struct spec spec = *p.scenario->runs[p.scenario->run_count - 1].plan.canaries[i].specs[0];
        char *key = json_print_sorted(object);

        spec.deviations = PROFILE_DEFAULT;
        counted_metrics_choose(arena, &spec, nullptr);
        if (!json_get(seen, key))
            visit(file, &(struct proved_canary){object, &spec, NULL});
        build_set(seen, key, build_bool(true));
        free(key);
        json_free(object);
    }
    policy_close(&p);
    arena_free(arena);
}

void each_scenario_canary(char *const *files, int count,
                          void (*visit)(const char *file, const struct proved_canary *canary))
{
    cJSON *seen = build_object(NULL);

    for (int i = 0; i < count; i++)
        visit_scenario(files[i], seen, visit);
    json_free(seen);
}
