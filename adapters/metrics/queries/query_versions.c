/*
 * Of which version a query counts the requests (query_meaning.h). Each matcher is applied to the
 * values that its label has for the two versions. The best evidence decides.
 */
#include <stdio.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/pod_names.h"
#include "adapters/metrics/queries/query_meaning.h"

enum { NAME_SIZE = 320 };
enum sides { NEITHER, NEW, OLD, BOTH };

/* The kinds of evidence for which version a matcher selects, from weak to strong. */
enum evidence {
    BY_NOTHING,
    BY_FOREIGN_NAME, /* job="payments" may be another application */
    BY_SHARED_NAME,  /* it names the application, and both versions have that name */
    BY_UNCLEAR_NAME, /* application="shop" may be either version, or both */
    BY_VERSION,      /* version="v2" */
    BY_WORD,         /* track="canary" */
    BY_LONG_NAME,    /* a proxy's name for a Service, such as prod_shop-canary_80 */
    BY_NAME,         /* of pods, a workload or a Service */
};

struct sign {
    enum evidence evidence;
    unsigned sides;
};

static const struct sign no_sign = {BY_NOTHING, BOTH};

/* What follows the last mention of a name; NULL if there is none. */
static const char *behind_name(const char *text, const char *name)
{
    const char *found = NULL;

    for (const char *at = text; *at && *name; at++) {
        size_t n = 0;

        while (name[n] && (at[n] == name[n] || (name[n] == '-' && at[n] == '_')))
            n++;
        if (!name[n] && !is_letter_or_digit(at[n]) && (at == text || !is_letter_or_digit(at[-1])))
            found = at + n;
    }
    return found;
}

bool query_text_names(const char *text, const char *name)
{
    return behind_name(text, name) != NULL;
}

/* ---- names that a release gives ---- */

static unsigned sides_of(const struct promql_matcher *m, const char *name, const char *of_new,
                         const char *of_old)
{
    char new[NAME_SIZE], old[NAME_SIZE];

    (void)snprintf(new, sizeof new, "%s%s", name, of_new);
    (void)snprintf(old, sizeof old, "%s%s", name, of_old);
    return promql_passing(m, (const char *const[]){new, old, NULL}) & BOTH;
}

/*
 * Try the matcher on a sample pod name of each version. Returns bit 0 if it accepts the new one,
 * and bit 1 for the old one. The names are `name` plus `of_new` or `of_old`, shortened and given
 * five more characters as Kubernetes does.
 */
static unsigned sides_of_pods(const struct promql_matcher *m, const char *name, const char *of_new,
                              const char *of_old)
{
    char start[NAME_SIZE], new[NAME_SIZE], old[NAME_SIZE];

    (void)snprintf(start, sizeof start, "%s%s-", name, of_new);
    (void)snprintf(new, sizeof new, "%.*sx2k4j", POD_PREFIX_MAX, start);
    (void)snprintf(start, sizeof start, "%s%s-", name, of_old);
    (void)snprintf(old, sizeof old, "%.*szq8wn", POD_PREFIX_MAX, start);
    return sides_of(m, "", new, old);
}

static bool is_in_place(const struct query_target *t)
{
    return t->pods && t->pods->naming == PODS_OF_HASH;
}

static unsigned pod_sides(const struct promql_matcher *m, const struct query_target *t)
{
    unsigned sides = NEITHER;

    if (is_in_place(t))
        return sides_of_pods(m, t->name, "-7d9f8b6c5d", "-5f6d7c8b94");
    if (!t->pods || t->pods->naming != PODS_OF_DAEMONSET)
        sides = sides_of_pods(m, t->name, "-7d9f8b6c5d", "-primary-5f6d7c8b94");
    if (sides == NEITHER && (!t->pods || t->pods->naming != PODS_OF_DEPLOYMENT))
        sides = sides_of_pods(m, t->name, "", "-primary");
    return sides;
}

static struct sign named(const struct promql_matcher *m, unsigned sides)
{
    if (sides != BOTH)
        return (struct sign){BY_NAME, sides};
    return *m->op == '=' ? (struct sign){BY_SHARED_NAME, BOTH} : no_sign;
}

/* ---- other labels ---- */

static unsigned sides_of_words(const struct promql_matcher *m, const char *text)
{
    unsigned sides = strstr(text, "canary") ? NEW : NEITHER;

    if (strstr(text, "primary") || strstr(text, "stable") || strstr(text, "canary)?"))
        sides |= OLD;
    return *m->op == '=' || sides == NEITHER ? sides : BOTH & ~sides;
}

static struct sign sign_of_mention(const struct promql_matcher *m, const char *rest)
{
    const unsigned sides = sides_of_words(m, strchr(m->value, '|') ? m->value : rest);

    if (sides == NEW || sides == OLD)
        return (struct sign){BY_LONG_NAME, sides};
    /* To leave out a path that has the name in it, such as /shop/health, singles out no version. */
    if (*m->op == '!')
        return no_sign;
    return (struct sign){sides == BOTH ? BY_SHARED_NAME : BY_UNCLEAR_NAME, BOTH};
}

static struct sign sign_of_text(const struct promql_matcher *m, const struct query_target *t)
{
    static const char *const of_versions[] = {"version", "revision", "hash",
                                              "canary",  "image",    NULL};
    static const char *const of_scrapers[] = {"kube", "pods", "envoy", "istio", "linkerd", NULL};
    static const char *const words[] = {"canary", "primary", "stable", NULL};
    const enum label_subject subject = exporter_label_subject(m->label);
    const char *rest = behind_name(m->value, t->service);
    const unsigned sides = sides_of_words(m, m->value);
    const bool is_word = is_one_of(m->value, words) || *m->value == '.' || *m->op == '!';

    rest = rest ? rest : behind_name(m->value, t->name);
    if (rest && (sides != NEITHER || !contains_one_of(m->label, of_versions)))
        return sign_of_mention(m, rest);
    if (is_word && (sides == NEW || sides == OLD))
        return (struct sign){BY_WORD, sides};
    if (contains_one_of(m->label, of_versions))
        return sides == OLD ? (struct sign){BY_WORD, OLD} : (struct sign){BY_VERSION, BOTH};
    if (*m->op == '!')
        return no_sign;
    if (sides == NEW || subject == LABEL_APP || strcmp(m->label, ENVOY_CLUSTER) == 0)
        return (struct sign){BY_UNCLEAR_NAME, BOTH};
    if (subject == LABEL_SERVICE || subject == LABEL_INSTANCE || strstr(m->label, "application") ||
        (subject == LABEL_JOB && !contains_one_of(m->value, of_scrapers)))
        return (struct sign){BY_FOREIGN_NAME, BOTH};
    return no_sign;
}

/* ---- a matcher ---- */

static struct sign sign_of_workload(const struct promql_matcher *m, const struct query_target *t,
                                    enum label_subject subject)
{
    const bool has_other_pods = t->pods && t->pods->naming == PODS_OF_NOBODY;
    const unsigned sides = subject == LABEL_POD
                               ? pod_sides(m, t)
                               : sides_of(m, t->name, "", is_in_place(t) ? "" : "-primary");

    if (sides != NEITHER || (subject != LABEL_APP && !has_other_pods))
        return named(m, sides);
    /* Helm names a Deployment RELEASE-CHART, and labels its pods CHART. */
    if (subject == LABEL_APP && query_text_names(t->name, m->value))
        return (struct sign){BY_VERSION, BOTH};
    return subject == LABEL_APP ? sign_of_text(m, t) : (struct sign){BY_UNCLEAR_NAME, BOTH};
}

static struct sign sign_of(const struct promql_matcher *m, const struct query_target *t)
{
    const enum label_subject subject = exporter_label_subject(m->label);

    if (is_in_place(t) && strstr(m->value, t->pods->hash))
        return (struct sign){BY_NAME, *m->op == '=' ? NEW : OLD};
    if (subject == LABEL_SHARED || (*m->op == '=' && strcmp(m->value, ".*") == 0))
        return no_sign;
    if (subject == LABEL_CALLER)
        return *m->op == '=' && query_text_names(m->value, t->name)
                   ? (struct sign){BY_FOREIGN_NAME, BOTH}
                   : no_sign;
    if (strcmp(m->label, "canary") == 0) { /* ingress-nginx names the upstream, or nothing */
        if (!promql_lets_through(m, ""))
            return (struct sign){BY_NAME, NEW};
        return *m->value ? (struct sign){BY_VERSION, BOTH} : (struct sign){BY_NAME, OLD};
    }
    if (*m->op == '=' && strcmp(m->value, ".+") == 0)
        return no_sign;
    if (!promql_can_apply(m))
        return (struct sign){BY_UNCLEAR_NAME, BOTH};
    if (subject == LABEL_POD || subject == LABEL_WORKLOAD || subject == LABEL_APP)
        return sign_of_workload(m, t, subject);
    if (subject == LABEL_SERVICE || subject == LABEL_JOB) {
        const unsigned sides = sides_of(m, t->service, "-canary", "-primary");

        if (sides != NEITHER)
            return named(m, sides);
        if (subject == LABEL_SERVICE && promql_lets_through(m, t->service))
            return named(m, BOTH); /* the Service that users call */
    }
    return sign_of_text(m, t);
}

/* ---- a selector ---- */

static bool is_of_destination(const struct promql_matcher *m)
{
    return starts_with(m->label, "destination_") || starts_with(m->label, "dst_") ||
           starts_with(m->label, "exported_") || strcmp(m->label, "canary") == 0;
}

const char *query_split_ingress(const char *provider, const char *ingress)
{
    return is_same_text(provider, "nginx") ? ingress : NULL;
}

/* Is `name` the Ingress that the operator adds beside `ingress`? */
static bool is_canary_ingress(const char *name, const char *ingress)
{
    return starts_with(name, ingress) && strcmp(name + strlen(ingress), "-canary") == 0;
}

/*
 * Check whether `selector` reads ingress-nginx's series for the Ingress that it splits. Another
 * Ingress, as for a preview, has series of its own.
 */
static bool is_of_split_ingress(const struct promql_tree *selector, const struct query_target *t)
{
    if (!t->ingress || !starts_with(selector->name, NGINX_SERIES))
        return false;
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (strcmp(m->label, "ingress") == 0 && !promql_lets_through(m, t->ingress) &&
            !is_canary_ingress(m->value, t->ingress))
            return false;
    return true;
}

/*
 * Check whether `m` seems to select the new version by its Service or its Ingress, in series where
 * ingress-nginx writes the main Service and Ingress for both versions.
 */
static bool names_hidden_backend(const struct promql_tree *selector, const struct promql_matcher *m,
                                 const struct query_target *t)
{
    if (!is_of_split_ingress(selector, t))
        return false;
    if (strcmp(m->label, "ingress") == 0)
        return !promql_lets_through(m, t->ingress);
    return exporter_label_subject(m->label) == LABEL_SERVICE && sign_of(m, t).sides == NEW;
}

const struct promql_matcher *query_unlabelled_canary(const struct promql_tree *t,
                                                     const struct query_target *target)
{
    const struct promql_matcher *found = NULL;

    for (const struct promql_matcher *m = t->matchers; m; m = m->next)
        if (*m->op == '=' && names_hidden_backend(t, m, target))
            return m;
    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = query_unlabelled_canary(part, target);
    return found;
}

static struct selector_versions versions_of(struct sign sign, const struct promql_matcher *by)
{
    static const enum query_versions of_sides[] = {[NEITHER] = QUERY_OF_OTHERS,
                                                   [NEW] = QUERY_OF_CANARY,
                                                   [OLD] = QUERY_OF_PRIMARY,
                                                   [BOTH] = QUERY_OF_BOTH};
    static const char *const of_releases[] = {"track",   "version", "variant",
                                              "rollout", "deploy",  NULL};
    /* Databases and clusters have primaries too. */
    const bool may_be_unrelated =
        sign.evidence == BY_WORD && sign.sides == OLD && !contains_one_of(by->label, of_releases);
    const bool is_unknown = sign.evidence == BY_UNCLEAR_NAME || sign.evidence == BY_VERSION;

    return (struct selector_versions){is_unknown ? QUERY_OF_UNKNOWN : of_sides[sign.sides], by,
                                      may_be_unrelated || sign.evidence == BY_FOREIGN_NAME ||
                                          sign.evidence == BY_UNCLEAR_NAME};
}

struct selector_versions query_selector_versions(const struct promql_tree *selector,
                                                 const struct query_target *target)
{
    struct sign best = no_sign;
    const struct promql_matcher *by = query_unlabelled_canary(selector, target), *stranger = NULL;
    bool is_of_proxy = false;

    if (by) /* no other matcher can make up for it */
        return versions_of((struct sign){BY_FOREIGN_NAME, BOTH}, by);
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next) {
        const struct sign sign =
            names_hidden_backend(selector, m, target) ? no_sign : sign_of(m, target);

        is_of_proxy = is_of_proxy || sign.evidence == BY_LONG_NAME ||
                      (is_of_destination(m) && sign.evidence >= BY_SHARED_NAME);
        if (sign.sides == NEITHER && !is_of_destination(m)) {
            stranger = m;
        } else if (sign.evidence > best.evidence) {
            best = sign;
            by = m;
        } else if (sign.evidence == best.evidence && (best.sides & ~sign.sides)) {
            best.sides &= sign.sides;
            by = m;
        }
    }
    /* The series of a proxy also name its own pods. */
    if (stranger && !is_of_proxy)
        return (struct selector_versions){QUERY_OF_OTHERS, stranger, false};
    if (best.evidence < BY_VERSION && strstr(selector->name, "canary"))
        best.evidence = BY_VERSION;
    return versions_of(best, by);
}

static bool find_closest(const struct promql_tree *t, const struct query_target *target, bool found,
                         struct selector_versions *closest)
{
    if (t->kind == PROMQL_SERIES) {
        const struct selector_versions one = query_selector_versions(t, target);

        if (!found || one.versions < closest->versions)
            *closest = one;
        return true;
    }
    for (const struct promql_tree *part = t->first; part; part = part->next)
        found = find_closest(part, target, found, closest);
    return found;
}

struct selector_versions query_versions(const struct promql_tree *t,
                                        const struct query_target *target)
{
    struct selector_versions closest = {.versions = QUERY_OF_UNKNOWN};

    if (t)
        (void)find_closest(t, target, false, &closest);
    return closest;
}
