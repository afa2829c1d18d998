/*
 * No release or rollback takes a copy off the primary's pods while its source still selects the
 * target. A copy is known by its name, and is judged by the labels of each pod.
 */
#include <stdio.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/object.h"
#include "adapters/base/words.h"
#include "engine/hash.h"
#include "testbed/story/rules_parts.h"

/* One way in which a kind of policies selects pods. */
struct role {
    const char *group, *plural;
    const char *subject; /* the member of spec; NULL = the peers of its rules */
};

static const struct role roles[] = {
    {"networking.k8s.io", "networkpolicies", "podSelector"},
    {"networking.k8s.io", "networkpolicies", nullptr},
    {"policy", "poddisruptionbudgets", "selector"},
};

struct comparison {
    const struct stage *s;
    struct watched *w;
    const struct role *role;
    const cJSON *target, *primary;
    const cJSON *source;
    const cJSON *labels; /* of the pod that is looked at */
    bool is_selected;    /* that pod */
    size_t pods, missed; /* of the primary */
};

static bool matches(const cJSON *selector, const cJSON *labels)
{
    const cJSON *term;

    cJSON_ArrayForEach(term, json_get(selector, "matchLabels"))
    {
        if (!json_equal(term, json_get(labels, term->string)))
            return false;
    }
    cJSON_ArrayForEach(term, json_get(selector, "matchExpressions"))
    {
        const char *how = json_text(term, "operator");
        const char *value = json_str(labels, json_text(term, "key"));
        const bool has = value != nullptr && (!ends_with(how, "In") ||
                                              json_list_holds(json_get(term, "values"), value));

        if (has == (strstr(how, "Not") != nullptr))
            return false;
    }
    return selector != nullptr;
}

static bool has_peer(const cJSON *rules, const char *peers, const cJSON *labels)
{
    const cJSON *rule, *peer;

    cJSON_ArrayForEach(rule, rules)
    {
        cJSON_ArrayForEach(peer, json_get(rule, peers))
        {
            if (matches(json_get(peer, "podSelector"), labels))
                return true;
        }
    }
    return false;
}

static bool selects(const struct role *role, const cJSON *policy, const cJSON *labels)
{
    const cJSON *spec = json_get(policy, "spec");

    if (role->subject != nullptr)
        return matches(json_get(spec, role->subject), labels);
    return has_peer(json_get(spec, "ingress"), "from", labels) ||
           has_peer(json_get(spec, "egress"), "to", labels);
}

/* A pod may have only one budget, so any budget stands for the source. */
static bool see_copy(void *ctx, const cJSON *policy)
{
    struct comparison *c = ctx;
    const char *name = object_name(policy);
    const bool stands_for_source =
        policy == c->source || strcmp(c->role->group, "policy") == 0 ||
        (starts_with(name, object_name(c->source)) && ends_with(name, "-primary"));

    c->is_selected = stands_for_source && selects(c->role, policy, c->labels);
    return !c->is_selected;
}

static bool see_pod(void *ctx, const cJSON *pod)
{
    struct comparison *c = ctx;

    c->labels = json_at(pod, "metadata", "labels", NULL);
    if (!matches(json_at(c->primary, "spec", "selector", NULL), c->labels))
        return true;
    simkube_each(c->s->k, c->role->group, c->role->plural, STORY_NS, see_copy, c);
    c->pods++;
    c->missed += !c->is_selected;
    return true;
}

/* Find the place of `key` in the facts, or else a free one. Returns NULL if there is neither. */
static uint64_t *place_of(struct policy_facts *f, uint64_t key)
{
    uint64_t *free_place = nullptr;

    for (size_t i = 0; i < COPIED_POLICIES_MAX; i++) {
        if (f->copied[i] == key)
            return &f->copied[i];
        if (f->copied[i] == 0)
            free_place = &f->copied[i];
    }
    return free_place;
}

static bool see_source(void *ctx, const cJSON *source)
{
    struct comparison *c = ctx;
    struct policy_facts *f = &c->w->policies;
    const cJSON *annotations = object_annotations(source);
    const uint64_t key = (uint64_t)(c->role - roles + 1) << 32 |
                         fnv1a_32_text(FNV1A_32_INIT, object_uid(source));
    uint64_t *place = place_of(f, key);

    if (place == nullptr || json_get(annotations, "coalmine.dev/copied-for") != nullptr ||
        json_get(annotations, "coalmine.dev/canary-only") != nullptr)
        return true;
    if (!selects(c->role, source,
                 json_at(pod_template_of(c->target), "metadata", "labels", NULL))) {
        /* If that version returns, a policy that was made for it alone waits for the promotion. */
        if (json_int(json_get(source, "metadata"), "generation", 0) == 1)
            *place = 0;
        return true;
    }
    c->source = source;
    c->pods = c->missed = 0;
    simkube_each(c->s->k, "", "pods", STORY_NS, see_pod, c);
    if (c->pods > 0 && c->missed == 0)
        *place = key;
    else if (c->missed > 0 && *place == key)
        snprintf(f->lost, sizeof f->lost, "%s/%.80s", c->role->plural, object_name(source));
    return true;
}

void policies_write(const struct stage *s, struct watched *w, const struct simkube_write *write)
{
    struct comparison c = {.s = s, .w = w};

    if (!write_is_workload(write) &&
        !is_one_of(write->resource, (const char *const[]){"pods", "networkpolicies",
                                                          "poddisruptionbudgets", nullptr}))
        return;
    *w->policies.lost = '\0';
    c.target = stage_side(s, w->target, SIDE_CANARY);
    c.primary = stage_side(s, w->target, SIDE_PRIMARY);
    for (size_t i = 0; c.target && c.primary && i < sizeof roles / sizeof *roles; i++) {
        c.role = &roles[i];
        simkube_each(s->k, c.role->group, c.role->plural, STORY_NS, see_source, &c);
    }
}

void policies_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    struct policy_facts *f = &w->policies;

    count_time(&f->lost_ms, *f->lost != '\0' && !w->written.gone && !refusals_of(s).go_on, false,
               ms);
    if (f->lost_ms > TICK_MS + hooks_take_ms(s, a) + lost_ticks(s) * a->interval_ms)
        rule_broken(s, RULE_POLICIES, w, "pods of the primary have lost %s", f->lost);
}
