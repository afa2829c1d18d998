#include "adapters/metrics/queries/query_in_place.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/metrics/template/model.h"
#include "adapters/yaml/node.h"

/* The query is rendered for the first hash, and tried with pods of both. */
#define NEW_HASH "7d9f8b6c5d"
#define OLD_HASH "5f6d7c8b94"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

enum { NAME_SIZE = 320, DEPTH_MAX = 64 };

/*
 * What one matcher shows about the versions that it selects. A series must pass all matchers, so
 * the sign that comes first in this list decides.
 */
enum sign {
    SIGN_OLD,       /* it leaves the new pods out */
    SIGN_NEW,       /* it leaves the old pods out */
    SIGN_UNCLEAR,   /* it may tell them apart, as version="v2" may */
    SIGN_SHARED,    /* it names what both versions have */
    SIGN_ELSEWHERE, /* it may name another workload */
    SIGN_NONE,
};

/*
 * Does `text` contain `name` as a whole? "prod/web" and "prod-web-80" contain web, but "webhook"
 * and "web-db" do not.
 */
static bool has_name(const char *text, const char *name)
{
    for (const char *at = text; name && *name && (at = strstr(at, name)) != NULL; at++) {
        const char *end = at + strlen(name);
        const bool goes_on =
            strspn(end, LETTERS) > 0 || (*end == '-' && end[1] >= 'a' && end[1] <= 'z');

        if (!goes_on && (at == text || !strchr(LETTERS, at[-1])))
            return true;
    }
    return false;
}

static bool names_workload(const struct in_place_query *q, const char *text)
{
    return has_name(text, q->model.target) || has_name(text, q->model.service);
}

static bool may_name_version(const char *text)
{
    static const char *const words[] = {"version", "revision", "hash",   "image", "build", "commit",
                                        "canary",  "primary",  "stable", "_sha",  NULL};

    return contains_one_of(text, words);
}

/* ---- PromQL ---- */

static bool passes(const struct promql_matcher *m, const char *name, const char *suffix)
{
    char whole[NAME_SIZE];

    (void)snprintf(whole, sizeof whole, "%s%s", name ? name : "", suffix);
    return promql_lets_through(m, whole);
}

/*
 * Does a Prometheus label end with the Kubernetes label `key`? Prometheus writes `_` for the key's
 * dots, slashes and dashes.
 */
static bool ends_with_key(const char *label, const char *key, size_t len)
{
    if (strlen(label) < len)
        return false;
    label += strlen(label) - len;
    for (size_t i = 0; i < len; i++)
        if (label[i] != key[i] && (label[i] != '_' || strchr(LETTERS, key[i])))
            return false;
    return true;
}

/*
 * Does the matcher accept a label of the Deployment's selector? A selector cannot change, so every
 * version has its labels, even one called `version`.
 */
static bool is_of_selector(const struct promql_matcher *m, const struct node *selector)
{
    for (size_t i = 0; i < node_member_count(selector); i++) {
        const struct member *label = &selector->u.map.members[i];

        if (ends_with_key(m->label, label->key, label->key_len) &&
            promql_lets_through(m, node_text(label->value)))
            return true;
    }
    return false;
}

/*
 * Decide which versions a matcher selects, given that its value contains the new pod template hash.
 * Returns SIGN_UNCLEAR for a pattern after = or !=, which compare it as plain text.
 */
static enum sign sign_of_hash(const struct in_place_query *q, const struct promql_matcher *m)
{
    if (m->op[1] != '~' && strchr(m->value, '['))
        return SIGN_UNCLEAR;
    if (m->op[0] == '!')
        return SIGN_OLD;
    return passes(m, q->model.target, "-" OLD_HASH "-zq8wn") || passes(m, "", OLD_HASH)
               ? SIGN_SHARED
               : SIGN_NEW;
}

static bool is_of_canary_service(const struct in_place_query *q, const struct promql_matcher *m)
{
    return (strstr(m->label, "service") || strcmp(m->label, "job") == 0) &&
           passes(m, q->model.service, "-canary") && !passes(m, q->model.service, "");
}

static enum sign sign_of(const struct in_place_query *q, const struct promql_matcher *m)
{
    static const char *const of_workloads[] = {"pod",      "app",        "job",       "service",
                                               "workload", "deployment", "container", "instance",
                                               "name",     NULL};

    if (strstr(m->value, NEW_HASH))
        return sign_of_hash(q, m);
    if (m->op[0] == '!')
        return *m->value && may_name_version(m->label) ? SIGN_UNCLEAR : SIGN_NONE;
    if (strcmp(m->value, ".*") == 0 || strcmp(m->value, ".+") == 0)
        return SIGN_NONE;
    if (strstr(m->label, "namespace"))
        return passes(m, q->model.name_space, "") ? SIGN_NONE : SIGN_ELSEWHERE;
    if (is_of_canary_service(q, m))
        return SIGN_NEW;
    if (is_of_selector(m, q->selector))
        return SIGN_SHARED;
    if (may_name_version(m->label))
        return SIGN_UNCLEAR;
    if (passes(m, q->model.target, "") || passes(m, q->model.service, "") ||
        passes(m, q->model.target, "-" OLD_HASH "-zq8wn"))
        return SIGN_SHARED;
    if (may_name_version(m->value))
        return SIGN_UNCLEAR;
    if (names_workload(q, m->value))
        return SIGN_SHARED;
    return contains_one_of(m->label, of_workloads) ? SIGN_ELSEWHERE : SIGN_NONE;
}

/*
 * Decide which versions one selector selects. If no matcher names a workload, a series of requests
 * or containers covers every pod.
 */
static enum query_versions of_series(const struct in_place_query *q, const struct promql_tree *t)
{
    static const char *const of_every_pod[] = {"request",    "response",   "http_",
                                               "rpc_server", "container_", NULL};
    enum sign first = strstr(t->name, "canary") ? SIGN_UNCLEAR : SIGN_NONE;

    for (const struct promql_matcher *m = t->matchers; m; m = m->next) {
        const enum sign sign = sign_of(q, m);

        first = sign < first ? sign : first;
    }
    if (first == SIGN_OLD)
        return QUERY_OF_PRIMARY;
    if (first == SIGN_NEW)
        return QUERY_OF_CANARY;
    if (first == SIGN_SHARED || (first == SIGN_NONE && contains_one_of(t->name, of_every_pod)))
        return QUERY_OF_BOTH;
    return QUERY_OF_UNKNOWN;
}

#define BIT(versions) (1U << (versions))

/* Does the operator keep only the pods that both of its operands have? */
static bool is_join(const struct promql_tree *t)
{
    return t->kind == PROMQL_BINARY &&
           (strcmp(t->name, "and") == 0 || (t->paired && strcmp(t->name, "*") == 0));
}

/*
 * Return a bit mask with the enum query_versions of each selector in `t`. A join with a selector of
 * the new version counts as the new version alone.
 */
static unsigned versions_in(const struct in_place_query *q, const struct promql_tree *t, int depth)
{
    unsigned seen = t->kind == PROMQL_SERIES ? BIT(of_series(q, t)) : 0;

    if (depth == DEPTH_MAX)
        return BIT(QUERY_OF_UNKNOWN);
    for (const struct promql_tree *part = t->first; part; part = part->next)
        seen |= versions_in(q, part, depth + 1);
    return is_join(t) && (seen & BIT(QUERY_OF_CANARY)) ? BIT(QUERY_OF_CANARY) : seen;
}

/*
 * Decide which versions a PromQL query selects. If one series has the new version and another has
 * both, the result is unknown: it may be a comparison, or a ratio with a forgotten matcher.
 */
static enum query_versions of_tree(const struct in_place_query *q, const struct promql_tree *t)
{
    const unsigned seen = versions_in(q, t, 0);

    if (seen & BIT(QUERY_OF_CANARY))
        return seen & BIT(QUERY_OF_BOTH) ? QUERY_OF_UNKNOWN : QUERY_OF_CANARY;
    if (seen == 0 || (seen & BIT(QUERY_OF_UNKNOWN)))
        return QUERY_OF_UNKNOWN;
    return seen & BIT(QUERY_OF_BOTH) ? QUERY_OF_BOTH : QUERY_OF_PRIMARY;
}

/* ---- any language ---- */

/*
 * Guess which versions a query in any language selects, from the names in its text. The namespace
 * is left out, because a Deployment often has the same name.
 */
static enum query_versions of_words(struct arena *arena, const struct in_place_query *q,
                                    struct metric_model model)
{
    const char *unused, *query;

    model.name_space = "-";
    query = metric_render(arena, q->text, &model, &unused);
    if (query && strstr(query, NEW_HASH))
        return QUERY_OF_CANARY;
    return query && names_workload(q, query) && !may_name_version(query) ? QUERY_OF_BOTH
                                                                         : QUERY_OF_UNKNOWN;
}

static struct metric_model model_of_new_pods(struct arena *arena, const struct in_place_query *q)
{
    struct metric_model model = metric_model_of_side(arena, &q->model, false);

    model.pods = (struct metric_pods){PODS_OF_HASH, NEW_HASH};
    model.interval = "1m";
    return model;
}

static enum query_versions of_query(struct arena *arena, const struct in_place_query *q)
{
    const struct metric_model model = model_of_new_pods(arena, q);
    const struct promql_tree *tree;
    const char *unused, *query;

    query = q->is_promql ? metric_render(arena, q->text, &model, &unused) : NULL;
    tree = query ? promql_tree(arena, query, strlen(query)) : NULL;
    return tree ? of_tree(q, tree) : of_words(arena, q, model);
}

/*
 * Decide which versions a query selects in in-place mode. This uses a scratch arena, because the
 * tree of a long query takes megabytes, and the operator calls this for every metric of a tick.
 */
enum query_versions query_in_place(struct arena *arena, const struct in_place_query *q)
{
    struct arena *scratch = arena_new(QUERY_SCRATCH_BYTES);
    const enum query_versions versions = of_query(scratch ? scratch : arena, q);

    arena_free(scratch);
    return versions;
}

/* Check whether `text` has NAME-primary, and not only as the end of a longer name. */
static bool names_primary(const char *text, const char *name)
{
    char primary[NAME_SIZE];

    (void)snprintf(primary, sizeof primary, "-%s-primary", name ? name : "");
    return has_name(text, primary + 1) && !strstr(text, primary);
}

/* Does the matcher select NAME-primary or its pods, and nothing that exists in in-place mode? */
static bool selects_only_primary(const struct promql_matcher *m, const char *name)
{
    if (m->op[0] == '!' || !strstr(m->value, "primary") || passes(m, "", "primary") ||
        passes(m, name, "") || passes(m, name, "-canary") || passes(m, name, "-" NEW_HASH "-zq8wn"))
        return false;
    return names_primary(m->value, name) || passes(m, name, "-primary-" OLD_HASH "-zq8wn");
}

static bool tree_needs_primary(const struct in_place_query *q, const struct promql_tree *t,
                               int depth)
{
    for (const struct promql_matcher *m = t->matchers; m; m = m->next)
        if (selects_only_primary(m, q->model.target) ||
            (names_primary(m->value, q->model.service) &&
             selects_only_primary(m, q->model.service)))
            return true;
    for (const struct promql_tree *part = t->first; part && depth < DEPTH_MAX; part = part->next)
        if (tree_needs_primary(q, part, depth + 1))
            return true;
    return false;
}

bool query_in_place_needs_primary(struct arena *arena, const struct in_place_query *q)
{
    static const char *const negations[] = {"!", "<>", "NOT", "not", "exclude", NULL};
    const struct metric_model model = model_of_new_pods(arena, q);
    const char *unused, *query = metric_render(arena, q->text, &model, &unused);
    const struct promql_tree *tree;

    if (!query || !strstr(query, "primary"))
        return false;
    tree = q->is_promql ? promql_tree(arena, query, strlen(query)) : NULL;
    return tree ? tree_needs_primary(q, tree, 0)
                : names_primary(query, q->model.target) && !contains_one_of(query, negations);
}

bool query_in_place_is_refused(enum query_versions versions)
{
    return versions == QUERY_OF_BOTH || versions == QUERY_OF_PRIMARY;
}

const char *query_in_place_fault(enum query_versions versions)
{
    if (versions == QUERY_OF_PRIMARY)
        return "leaves out the pods that it should judge";
    return versions == QUERY_OF_BOTH
               ? "selects both versions, which have the same name and labels in a release in place"
               : "may select both versions, which have the same name and labels in a release in "
                 "place";
}

const char *query_in_place_hint(const struct in_place_query *q)
{
    return q->is_promql ? "select each series by pod=~\"{{ pods }}\", or list the metric in "
                          "coalmine.dev/observe-only"
                        : "select the pods whose names begin with {{ target }}-{{ hash }}-, or "
                          "list the metric in coalmine.dev/observe-only";
}

size_t metric_judge_queries(const struct metric_spec *m,
                            struct judge_query ret_queries[JUDGE_QUERIES_MAX])
{
    const struct judge_query all[JUDGE_QUERIES_MAX] = {{"judge-requests", m->judge_requests},
                                                       {"judge-errors", m->judge_errors},
                                                       {"judge-primary", m->judge_primary}};
    size_t count = 0;

    for (size_t i = 0; i < JUDGE_QUERIES_MAX; i++)
        if (all[i].text)
            ret_queries[count++] = all[i];
    return count;
}
