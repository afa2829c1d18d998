/*
 * tools/argo/condition.h — what successCondition and failureCondition make of an answer.
 *
 * Only a part of Argo's expression language is understood: numbers, nil, comparisons, `&&`, `||`,
 * `!`, `result`, `result[0]`, len, isNaN, isInf, isNil, default and asFloat. Everything else gives
 * ARGO_VERDICT_UNKNOWN, and nothing may be concluded from that.
 */
#ifndef COALMINE_ARGO_CONDITION_H
#define COALMINE_ARGO_CONDITION_H

#include <stdbool.h>

/* A metric's successCondition and failureCondition, with the arguments filled in; "" = absent. */
struct argo_conditions {
    const char *success, *failure;
};

struct argo_answer {
    bool is_list;  /* as Prometheus answers, unless the query is a scalar */
    bool is_empty; /* a list without items, or nil */
    double value;
};

enum argo_verdict {
    ARGO_VERDICT_UNKNOWN,
    ARGO_VERDICT_SUCCESSFUL,
    ARGO_VERDICT_FAILED,
    ARGO_VERDICT_INCONCLUSIVE,
    ARGO_VERDICT_ERROR
};
enum argo_verdict argo_judge(const struct argo_conditions *c, struct argo_answer answer);

/* Why one condition is an error, whatever value comes. */
enum argo_flaw {
    FLAW_NONE,
    FLAW_NOT_UNDERSTOOD,
    FLAW_LIST_AS_NUMBER, /* result >= 0.95 */
    FLAW_NUMBER_AS_LIST, /* result[0] of a scalar */
    FLAW_BARE_ARGUMENT   /* args.limit without braces */
};
enum argo_flaw argo_flaw_of(const char *condition, bool is_list);

struct argo_bound {
    bool given;
    bool strict; /* the value itself does not succeed */
    double value;
};
struct argo_bounds {
    struct argo_bound min, max;
    bool has_inconclusive; /* some values neither succeed nor fail */
};
/*
 * Find the range of values for which the conditions succeed. `is_list` says that `result` is a
 * list, and not a number. Returns false if those values are not known, or are not one range.
 */
bool argo_bounds_of(const struct argo_conditions *c, bool is_list, struct argo_bounds *ret_bounds);

#endif
