/* Of which version a query counts the requests (query_meaning.h). */
#include <stdio.h>
#include <string.h>

#include "adapters/metrics/exporters.h"
#include "adapters/metrics/query_meaning.h"

enum { NAME_MAX_LEN = 320 };

static bool lets_name_through(const struct promql_matcher *m, const char *name, const char *suffix)
{
    char whole[NAME_MAX_LEN];

    snprintf(whole, sizeof whole, "%s%s", name, suffix);
    return promql_lets_through(m, whole);
}

/* A matcher that fits neither name uses names of its own, or is a mistake. */
static enum query_versions by_names(const struct promql_matcher *m, const char *name,
                                    const char *of_canary, const char *of_primary)
{
    bool canary = lets_name_through(m, name, of_canary);

    if (lets_name_through(m, name, of_primary))
        return canary ? QUERY_OF_BOTH : QUERY_OF_PRIMARY;
    return canary ? QUERY_OF_CANARY : QUERY_OF_UNKNOWN;
}

/* Meshes put the names of Services into longer ones, and people label pods `track: canary`. */
static enum query_versions by_words(const struct promql_matcher *m)
{
    bool canary = strstr(m->value, "canary") != NULL;
    bool primary = strstr(m->value, "primary") || strstr(m->value, "stable");

    if (canary && primary) /* Skipper's routes name the Ingress first */
        return strchr(m->value, '|') ? QUERY_OF_BOTH : QUERY_OF_UNKNOWN;
    if (canary && strstr(m->value, "canary)?"))
        return QUERY_OF_BOTH;
    return canary == (m->op[0] == '=') ? QUERY_OF_CANARY : QUERY_OF_PRIMARY;
}

static enum query_versions of_matcher(const struct promql_matcher *m, const char *target,
                                      const char *service)
{
    const enum label_subject subject = exporter_label_subject(m->label);
    bool names_it = strstr(m->value, target) || strstr(m->value, service);
    enum query_versions v = QUERY_OF_UNKNOWN;

    if (subject == LABEL_SHARED)
        return QUERY_OF_BOTH;
    if (strcmp(m->label, "canary") == 0) /* ingress-nginx names the upstream, or nothing */
        return !promql_lets_through(m, "") ? QUERY_OF_CANARY
               : *m->value                 ? QUERY_OF_UNKNOWN
                                           : QUERY_OF_PRIMARY;
    if (subject == LABEL_POD) { /* of a Deployment, or else of a DaemonSet */
        v = by_names(m, target, "-7d9f8b6c5-x2k4j", "-primary-5f6d7c8b9-zq8wn");
        return v != QUERY_OF_UNKNOWN ? v : by_names(m, target, "-x2k4j", "-primary-zq8wn");
    }
    if (subject == LABEL_WORKLOAD || subject == LABEL_APP)
        return by_names(m, target, "", "-primary");
    if (subject == LABEL_SERVICE || subject == LABEL_JOB)
        v = by_names(m, service, "-canary", "-primary");
    if (v != QUERY_OF_UNKNOWN)
        return v;
    if (subject == LABEL_SERVICE && lets_name_through(m, service, ""))
        return QUERY_OF_BOTH; /* the Service that users call */
    if (strstr(m->value, "canary") || strstr(m->value, "primary") || strstr(m->value, "stable"))
        return by_words(m);
    /* To leave out a path that has the name in it, such as /shop/health, singles out no version. */
    names_it = names_it && m->op[0] == '=';
    if (names_it || strstr(m->label, "version") || strstr(m->label, "revision") ||
        strstr(m->label, "hash") || strstr(m->label, "canary") || strstr(m->label, "image") ||
        strcmp(m->label, ENVOY_CLUSTER) == 0)
        return QUERY_OF_UNKNOWN;
    return QUERY_OF_BOTH;
}

enum query_versions query_matcher_versions(const struct promql_matcher *m, const char *target,
                                           const char *service)
{
    const char *row = strstr(m->value, "xxxxx");
    char name[NAME_MAX_LEN / 2] = "xxxxx";

    if (target)
        return of_matcher(m, target, service);
    if (row)
        snprintf(name, sizeof name, "%.*s", (int)strspn(row, "x"), row);
    return of_matcher(m, name, name);
}

/* A request must pass every matcher, so one that leaves a version out decides. */
static enum query_versions of_series(const struct promql_tree *series, const char *target,
                                     const char *service)
{
    enum query_versions v = strstr(series->name, "canary") ? QUERY_OF_UNKNOWN : QUERY_OF_BOTH;

    for (const struct promql_matcher *m = series->matchers; m; m = m->next) {
        enum query_versions one = query_matcher_versions(m, target, service);

        if (one == QUERY_OF_PRIMARY)
            return one;
        v = one < v ? one : v;
    }
    return v;
}

static void add_series(const struct promql_tree *t, const char *target, const char *service,
                       unsigned *seen)
{
    if (t->kind == PROMQL_SERIES)
        *seen |= 1u << of_series(t, target, service);
    for (const struct promql_tree *part = t->first; part; part = part->next)
        add_series(part, target, service, seen);
}

enum query_versions query_versions(const struct promql_tree *t, const char *target,
                                   const char *service)
{
    unsigned seen = 0;

    if (t)
        add_series(t, target, service, &seen);
    for (enum query_versions v = QUERY_OF_CANARY; v <= QUERY_OF_PRIMARY; v++)
        if (seen >> v & 1)
            return v;
    return QUERY_OF_UNKNOWN;
}
