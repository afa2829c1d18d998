/*
 * tools/argo/condition_syntax.h — slips that keep a condition from giving true or false.
 *
 * condition.h evaluates a small part of Argo's expression language. This reads the words of nearly
 * all of it, and reports only what is certain.
 */
#ifndef COALMINE_ARGO_CONDITION_SYNTAX_H
#define COALMINE_ARGO_CONDITION_SYNTAX_H

#include <stdbool.h>
#include <stddef.h>

struct argo_slip {
    enum {
        SLIP_NONE,
        SLIP_UNEXPECTED,   /* result[0] => 1 */
        SLIP_UNFINISHED,   /* result[0] >= 99% */
        SLIP_UNKNOWN_NAME, /* results[0] */
        SLIP_TEXT,         /* result[0] >= "0.99" */
        SLIP_NO_TRUTH      /* result[0] */
    } kind;
    const char *word; /* where it is, in the condition */
    size_t len;
};
/*
 * Find the first mistake in a condition; the kind is SLIP_NONE if no mistake is certain.
 * `is_numeric` says that the metric's answer is a number or a list of numbers.
 */
struct argo_slip argo_slip_of(const char *condition, bool is_numeric);
/*
 * Does the condition compare `result` itself with a number? With `or_item`, an item such as
 * result[0] counts too. That is an error where the answer or its items are no numbers.
 */
bool argo_compares_whole(const char *condition, bool or_item);

#endif
