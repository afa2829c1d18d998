/* Which side of a Canary a policy selects. */
#include "adapters/workload/policy_fit.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

/* Does the selector match with the labels of the new version, or with those of the promoted one? */
static bool selects(const cJSON *selector, const struct policy_pods *pods, const char *value)
{
    for (size_t i = 0; i < 2; i++) {
        if (pods->labels[i] && policy_selector_matches(selector, pods->labels[i], pods->key, value))
            return true;
    }
    return false;
}

static bool names_value(const cJSON *selector, const char *key, const char *value, bool negated)
{
    cJSON *values = policy_selector_values(selector);
    const cJSON *v = values->child;
    bool names;

    while (v && (strcmp(json_text(v, "key"), key) != 0 ||
                 strcmp(json_text(v, "value"), value) != 0 ||
                 json_bool(v, "negated", false) != negated))
        v = v->next;
    names = v != NULL;
    json_free(values);
    return names;
}

static bool may_mean_namespace(const struct policy_place *at, const char *ns)
{
    cJSON *namespaces = policy_place_namespaces(at);
    const bool may = policy_selector_matches(namespaces, NULL, NAMESPACE_NAME_LABEL, ns);

    json_free(namespaces);
    return may;
}

enum place_fit place_fit_of(const struct policy_place *at, const struct policy_pods *pods)
{
    char *primary_value = build_join(pods->value, PRIMARY_SUFFIX);
    const bool has_target = selects(at->selector, pods, pods->value);
    const bool has_primary = selects(at->selector, pods, primary_value);
    const bool is_near = (has_target || has_primary) && may_mean_namespace(at, pods->ns);
    /* A selector that misses the primary has thought of it only if a NotIn says so. */
    const bool names_primary =
        is_near && names_value(at->selector, pods->key, primary_value, !has_primary);

    free(primary_value);
    if (!is_near)
        return FIT_NEITHER;
    if (!has_primary)
        return names_primary ? FIT_SPARES_PRIMARY : FIT_MISSES_PRIMARY;
    if (!has_target)
        return names_primary ? FIT_NAMES_PRIMARY : FIT_SPARES_ONLY_TARGET;
    return names_primary ? FIT_NAMES_BOTH : FIT_BOTH;
}

bool fit_selects_primary(enum place_fit fit)
{
    return fit != FIT_NEITHER && fit != FIT_MISSES_PRIMARY && fit != FIT_SPARES_PRIMARY;
}

bool place_mentions_primary(const struct policy_place *at, const struct policy_pods *pods)
{
    char *primary_value = build_join(pods->value, PRIMARY_SUFFIX);
    const bool mentions = names_value(at->selector, pods->key, primary_value, false);

    free(primary_value);
    return mentions;
}

/* Leave out the new version's labels, unless there is no primary yet. */
static struct policy_pods promoted_pods(const struct policy_pods *pods)
{
    struct policy_pods promoted = *pods;

    if (pods->labels[1] != nullptr)
        promoted.labels[0] = nullptr;
    return promoted;
}

struct policy_pods policy_pods_for(const cJSON *source, const struct policy_pods *pods)
{
    return json_int(json_get(source, "metadata"), "generation", 0) == 1 ? promoted_pods(pods)
                                                                        : *pods;
}

/* Does the selector have a term about another label than the namespace's name? */
static bool needs_labels(const cJSON *namespaces)
{
    const cJSON *term;

    for (term = build_members(json_get(namespaces, "matchLabels")); term; term = term->next) {
        if (strcmp(term->string, NAMESPACE_NAME_LABEL) != 0)
            return true;
    }
    cJSON_ArrayForEach(term, json_get(namespaces, "matchExpressions"))
    {
        if (strcmp(json_text(term, "key"), NAMESPACE_NAME_LABEL) != 0)
            return true;
    }
    return false;
}

static bool asks_for_a_value(const cJSON *namespaces)
{
    cJSON *values = policy_selector_values(namespaces);
    bool asks = false;

    for (const cJSON *v = values->child; v != NULL; v = v->next)
        asks |= !json_bool(v, "negated", false);
    json_free(values);
    return asks;
}

enum namespace_fit place_namespace_fit(const struct policy_place *at,
                                       const struct policy_request *q)
{
    const struct policy_world *w = q->world;
    cJSON *namespaces = policy_place_namespaces(at);
    const bool is_by_labels = needs_labels(namespaces);
    const cJSON *labels = is_by_labels && w->namespace_labels ? w->namespace_labels(w->self) : NULL;
    enum namespace_fit fit = NAMESPACE_MAYBE;

    if (!policy_selector_matches(namespaces, labels, NAMESPACE_NAME_LABEL, q->pods.ns))
        fit = NAMESPACE_OTHER;
    else if (asks_for_a_value(namespaces) && (labels != NULL || !is_by_labels))
        fit = NAMESPACE_MEANT;
    json_free(namespaces);
    return fit;
}

struct fitting {
    const struct policy_pods *pods;
    struct policy_fit fit;
};

static void add_fit(void *ctx, const struct policy_place *at)
{
    struct fitting *f = ctx;
    const unsigned bit = FIT_BIT(place_fit_of(at, f->pods));

    if (at->rule == NULL && bit == FIT_BIT(FIT_MISSES_PRIMARY))
        f->fit.mentions_primary |= place_mentions_primary(at, f->pods);
    if (at->rule == NULL)
        f->fit.subject |= bit;
    else if (at->direction == POLICY_INGRESS)
        f->fit.ingress |= bit;
    else
        f->fit.egress |= bit;
}

struct policy_fit policy_fit_of(const struct policy_kind *kind, const cJSON *policy,
                                const struct policy_pods *pods)
{
    struct fitting f = {.pods = pods};

    policy_walk(kind, policy, add_fit, &f);
    return f.fit;
}

/* ---- later versions ---- */

struct looking_ahead {
    const struct policy_pods *pods;
    bool as_peer, may_be_undeployed;
    bool selects;
};

/* Does the label tell a version, as app.kubernetes.io/version and helm.sh/chart do? */
static bool tells_version(const char *key)
{
    const char *slash = strrchr(key, '/');

    return is_one_of(slash ? slash + 1 : key, (const char *const[]){"version", "chart", nullptr});
}

/* Copy the primary's labels, with the versions that the selector asks for. */
static cJSON *labels_of_later_version(const cJSON *selector, const struct policy_pods *pods)
{
    cJSON *labels = build_own(build_copy(pods->labels[1]));
    cJSON *values = policy_selector_values(selector);

    for (const cJSON *v = values->child; v != nullptr; v = v->next) {
        const char *key = json_text(v, "key");

        /* No release changes a label of the target's selector. */
        if (tells_version(key) && !json_bool(v, "negated", false) && json_get(labels, key) &&
            json_get(pods->target_selector, key) == nullptr)
            build_set(labels, key, build_copy(json_get(v, "value")));
    }
    json_free(values);
    return labels;
}

static void look_ahead(void *ctx, const struct policy_place *at)
{
    struct looking_ahead *l = ctx;
    const struct policy_pods promoted = promoted_pods(l->pods);
    struct policy_pods later = *l->pods;
    cJSON *undeployed;

    if ((at->rule != nullptr) != l->as_peer || place_fit_of(at, &promoted) != FIT_NEITHER)
        return;
    undeployed = l->may_be_undeployed ? labels_of_later_version(at->selector, l->pods) : nullptr;
    later.labels[1] = undeployed;
    l->selects |= place_fit_of(at, &later) == FIT_MISSES_PRIMARY;
    json_free(undeployed);
}

bool policy_selects_later_version(const struct policy_kind *kind, const cJSON *policy,
                                  const struct policy_pods *pods, bool as_peer,
                                  bool may_be_undeployed)
{
    struct looking_ahead l = {pods, as_peer, may_be_undeployed, false};

    if (pods->labels[1] != nullptr)
        policy_walk(kind, policy, look_ahead, &l);
    return l.selects;
}

/* ---- does another rule do the same for the primary? ---- */

struct covering {
    const struct policy_place *missed;
    const struct policy_request *q;
    bool covers;
};

/* Does the selector `wide` select all pods that `narrow` selects? */
static bool includes_subject(const cJSON *wide, const cJSON *narrow)
{
    const cJSON none = {.type = cJSON_Object};
    const cJSON *labels = json_get(narrow, "matchLabels");

    return json_equal(wide, narrow) ||
           policy_selector_matches(wide, labels ? labels : &none, "", NULL);
}

static bool includes_ports(const cJSON *wide_rule, const cJSON *narrow_rule)
{
    const char *member = json_get(wide_rule, "toPorts") ? "toPorts" : "ports";
    const cJSON *wide = json_get(wide_rule, member);
    const cJSON *port;

    if (json_is_empty(wide))
        return true;
    cJSON_ArrayForEach(port, json_get(narrow_rule, member))
    {
        if (!json_list_has(wide, port))
            return false;
    }
    return !json_is_empty(json_get(narrow_rule, member));
}

/* Does `at` hold for the Canary's namespace whenever `missed` does? */
static bool includes_namespace(const struct policy_place *at, const struct covering *c)
{
    cJSON *wide = policy_place_namespaces(at);
    cJSON *narrow = policy_place_namespaces(c->missed);
    const bool includes = !needs_labels(wide) || json_equal(wide, narrow) ||
                          place_namespace_fit(at, c->q) == NAMESPACE_MEANT;

    json_free(wide);
    json_free(narrow);
    return includes;
}

static void compare_peer(void *ctx, const struct policy_place *at)
{
    struct covering *c = ctx;
    const struct policy_pods promoted = promoted_pods(&c->q->pods);
    const char *subject = at->kind->subject;
    enum place_fit fit;

    if (c->covers || at->rule == NULL || strcmp(at->rules, c->missed->rules) != 0 ||
        !includes_subject(json_get(at->spec, subject), json_get(c->missed->spec, subject)))
        return;
    fit = place_fit_of(at, &promoted); /* a rule for the new version alone admits no primary */
    c->covers = fit_selects_primary(fit) &&
                (fit == FIT_NAMES_PRIMARY || includes_ports(at->rule, c->missed->rule)) &&
                includes_namespace(at, c);
}

bool policy_covers_peer(const cJSON *other, const struct policy_place *missed,
                        const struct policy_request *q)
{
    struct covering c = {missed, q, false};

    if (strcmp(policy_namespace(other), policy_namespace(missed->policy)) == 0)
        policy_walk(missed->kind, other, compare_peer, &c);
    return c.covers;
}
