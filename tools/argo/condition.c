#include "tools/argo/condition.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "engine/num.h"

#define DIGITS "0123456789"
#define NAME_BYTES "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_" DIGITS

enum { DEPTH_MAX = 32, NUMBERS_MAX = 16 };

/*
 * The value of an expression. Argo checks types before it evaluates, so a value that cannot be
 * computed still has its type.
 */
struct value {
    enum { TYPE_NUMBER, TYPE_BOOL, TYPE_LIST, TYPE_NIL } type;
    bool is_error;
    bool is_result; /* it depends on the answer's value */
    double number;
};

/* The numbers that a condition names: only at these can its verdict change. */
struct numbers {
    double items[NUMBERS_MAX];
    size_t count;
};

/* The state of the parser, which evaluates a condition while reading it. */
struct reading {
    const char *at;
    struct argo_answer answer;
    enum argo_flaw flaw;
    unsigned depth;
    struct numbers *numbers;
};

static struct value either(struct reading *r);

static struct value flawed(struct reading *r, enum argo_flaw flaw)
{
    if (r->flaw == FLAW_NONE || flaw == FLAW_NOT_UNDERSTOOD)
        r->flaw = flaw;
    return (struct value){.type = TYPE_BOOL, .is_error = true};
}

static struct value truth(bool holds, bool is_error)
{
    return (struct value){.type = TYPE_BOOL, .is_error = is_error, .number = holds};
}

static bool holds(struct value v)
{
    return v.number > 0;
}

static bool accept(struct reading *r, const char *token)
{
    const size_t len = strlen(token);

    r->at += strspn(r->at, " \t\r\n");
    if (r->flaw == FLAW_NOT_UNDERSTOOD || strncmp(r->at, token, len) != 0 ||
        (strchr(NAME_BYTES, *token) && strspn(r->at, NAME_BYTES) != len))
        return false;
    r->at += len;
    return true;
}

static void expect(struct reading *r, const char *token)
{
    if (!accept(r, token))
        (void)flawed(r, FLAW_NOT_UNDERSTOOD);
}

static struct value number(struct reading *r)
{
    struct value v = {.type = TYPE_NUMBER};
    size_t len = *r->at == '-';

    len += strspn(r->at + len, DIGITS ".");
    if (r->at[len] == 'e' || r->at[len] == 'E') {
        len += r->at[len + 1] == '-' || r->at[len + 1] == '+' ? 2 : 1;
        len += strspn(r->at + len, DIGITS);
    }
    if (!num_parse(r->at, len, &v.number) || !num_is_finite(v.number) ||
        r->numbers->count == NUMBERS_MAX)
        return flawed(r, FLAW_NOT_UNDERSTOOD);
    r->at += len;
    r->numbers->items[r->numbers->count++] = v.number;
    return v;
}

static struct value result(struct reading *r)
{
    const struct argo_answer *a = &r->answer;
    struct value v = {.type = TYPE_NUMBER, .is_result = true, .number = a->value};

    if (!accept(r, "[")) {
        v.type = a->is_list ? TYPE_LIST : a->is_empty ? TYPE_NIL : TYPE_NUMBER;
        return v;
    }
    expect(r, "0");
    expect(r, "]");
    if (!a->is_list && !a->is_empty)
        (void)flawed(r, FLAW_NUMBER_AS_LIST);
    v.is_error = a->is_empty || !a->is_list;
    return v;
}

static struct value as_number(struct reading *r, struct value v)
{
    if (v.type == TYPE_LIST || v.type == TYPE_BOOL)
        (void)flawed(r, v.type == TYPE_LIST ? FLAW_LIST_AS_NUMBER : FLAW_NOT_UNDERSTOOD);
    v.is_error = v.is_error || v.type != TYPE_NUMBER;
    v.type = TYPE_NUMBER;
    return v;
}

static struct value in_brackets(struct reading *r)
{
    struct value v;

    expect(r, "(");
    v = either(r);
    expect(r, ")");
    return v;
}

static struct value length(struct reading *r)
{
    const struct value v = in_brackets(r);

    if (!v.is_result)
        return flawed(r, FLAW_NOT_UNDERSTOOD);
    if (v.type == TYPE_NUMBER)
        (void)flawed(r, r->answer.is_list ? FLAW_NOT_UNDERSTOOD : FLAW_NUMBER_AS_LIST);
    return (struct value){
        .type = TYPE_NUMBER, .is_error = v.type != TYPE_LIST, .number = !r->answer.is_empty};
}

/*
 * Read and evaluate a call of default(). Argo uses the fallback only if the whole `result` is nil,
 * even if the first argument is `result[0]`.
 */
static struct value with_default(struct reading *r)
{
    struct value v, otherwise;

    expect(r, "(");
    expect(r, "result");
    v = result(r);
    expect(r, ",");
    otherwise = either(r);
    expect(r, ")");
    if (r->answer.is_list && v.type != TYPE_LIST)
        v.type = TYPE_LIST;
    return v.type == TYPE_NIL ? otherwise : v;
}

static struct value operand(struct reading *r)
{
    struct value v;

    if (accept(r, "result"))
        return result(r);
    if (accept(r, "len"))
        return length(r);
    if (accept(r, "default"))
        return with_default(r);
    if (accept(r, "asFloat"))
        return as_number(r, in_brackets(r));
    if (accept(r, "isNaN")) {
        v = as_number(r, in_brackets(r));
        return truth(isnan(v.number), v.is_error);
    }
    if (accept(r, "isInf")) {
        v = as_number(r, in_brackets(r));
        return truth(isinf(v.number), v.is_error);
    }
    if (accept(r, "isNil")) {
        v = in_brackets(r);
        return truth(!r->answer.is_list && r->answer.is_empty, v.is_error);
    }
    if (accept(r, "nil"))
        return (struct value){.type = TYPE_NIL};
    if (accept(r, "true"))
        return truth(true, false);
    if (accept(r, "false"))
        return truth(false, false);
    if (accept(r, "args")) {
        r->at += strspn(r->at, NAME_BYTES ".-");
        r->flaw = FLAW_BARE_ARGUMENT;
        return (struct value){.type = TYPE_NUMBER, .is_error = true};
    }
    return *r->at == '(' ? in_brackets(r) : number(r);
}

static struct value negation(struct reading *r)
{
    bool negated = false, has_sign = false;
    struct value v;

    for (; accept(r, "!") || accept(r, "not"); has_sign = true)
        negated = !negated;
    v = operand(r);
    if (has_sign && v.type != TYPE_BOOL)
        return flawed(r, FLAW_NOT_UNDERSTOOD);
    return negated ? truth(!holds(v), v.is_error) : v;
}

static struct value comparison(struct reading *r)
{
    /* clang-format off */
    static const struct {
        const char *sign;
        bool less, equal, greater, unordered;
    } signs[] = {
        {"==", false, true, false, false}, {"!=", true, false, true, true},
        {"<=", true, true, false, false},  {">=", false, true, true, false},
        {"<", true, false, false, false},  {">", false, false, true, false},
    };
    /* clang-format on */
    struct value a = negation(r), b;

    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (!accept(r, signs[i].sign))
            continue;
        b = negation(r);
        if (signs[i].less == signs[i].greater && (a.type == TYPE_NIL || b.type == TYPE_NIL))
            return truth((a.type == b.type) == signs[i].equal, a.is_error || b.is_error);
        if (signs[i].less != signs[i].greater || a.type != b.type || a.type != TYPE_BOOL) {
            a = as_number(r, a);
            b = as_number(r, b);
        }
        return truth(isunordered(a.number, b.number) ? signs[i].unordered
                     : a.number < b.number           ? signs[i].less
                     : a.number > b.number           ? signs[i].greater
                                                     : signs[i].equal,
                     a.is_error || b.is_error);
    }
    return a;
}

/*
 * Evaluate `a || b` if `deciding` is true, or else `a && b`. The right side counts only if the left
 * side does not decide.
 */
static struct value joined(struct reading *r, struct value a, struct value b, bool deciding)
{
    if (a.type != TYPE_BOOL || b.type != TYPE_BOOL)
        return flawed(r, FLAW_NOT_UNDERSTOOD);
    return a.is_error || holds(a) == deciding ? a : b;
}

static struct value both(struct reading *r)
{
    struct value v = comparison(r);

    while (accept(r, "&&") || accept(r, "and"))
        v = joined(r, v, comparison(r), false);
    return v;
}

static struct value either(struct reading *r)
{
    struct value v;

    if (r->depth == DEPTH_MAX || r->flaw == FLAW_NOT_UNDERSTOOD)
        return flawed(r, FLAW_NOT_UNDERSTOOD);
    r->depth++;
    v = both(r);
    while (accept(r, "||") || accept(r, "or"))
        v = joined(r, v, both(r), true);
    r->depth--;
    return v;
}

static struct value evaluate(const char *condition, struct argo_answer answer,
                             struct numbers *numbers, enum argo_flaw *ret_flaw)
{
    struct reading r = {.at = condition, .answer = answer, .numbers = numbers};
    struct value v = either(&r);

    if (v.type != TYPE_BOOL || r.at[strspn(r.at, " \t\r\n")] != '\0')
        (void)flawed(&r, FLAW_NOT_UNDERSTOOD);
    v.is_error = v.is_error || r.flaw != FLAW_NONE;
    *ret_flaw = r.flaw;
    return v;
}

enum argo_flaw argo_flaw_of(const char *condition, bool is_list)
{
    struct numbers numbers = {0};
    enum argo_flaw flaw = FLAW_NONE;

    if (*condition)
        (void)evaluate(condition, (struct argo_answer){.is_list = is_list}, &numbers, &flaw);
    return flaw;
}

static enum argo_verdict judge(const struct argo_conditions *c, struct argo_answer answer,
                               struct numbers *numbers)
{
    enum argo_flaw of_success = FLAW_NONE, of_failure = FLAW_NONE;
    struct value success = truth(true, false), failure = truth(false, false);

    if (*c->success)
        success = evaluate(c->success, answer, numbers, &of_success);
    if (*c->failure)
        failure = evaluate(c->failure, answer, numbers, &of_failure);
    if (of_success == FLAW_NOT_UNDERSTOOD || of_failure == FLAW_NOT_UNDERSTOOD)
        return ARGO_VERDICT_UNKNOWN;
    if (success.is_error || failure.is_error)
        return ARGO_VERDICT_ERROR;
    if (holds(failure))
        return ARGO_VERDICT_FAILED;
    return holds(success) ? ARGO_VERDICT_SUCCESSFUL
           : *c->failure  ? ARGO_VERDICT_INCONCLUSIVE
                          : ARGO_VERDICT_FAILED;
}

enum argo_verdict argo_judge(const struct argo_conditions *c, struct argo_answer answer)
{
    struct numbers numbers = {0};

    return judge(c, answer, &numbers);
}

static int compare_numbers(const void *a, const void *b)
{
    const double x = *(const double *)a, y = *(const double *)b;

    return (x > y) - (x < y);
}

static void sort_without_repeats(struct numbers *n)
{
    size_t kept = 0;

    qsort(n->items, n->count, sizeof *n->items, compare_numbers);
    for (size_t i = 0; i < n->count; i++)
        if (kept == 0 || n->items[i] > n->items[kept - 1])
            n->items[kept++] = n->items[i];
    n->count = kept;
}

/*
 * Return a value at which to test a condition. Index 2i + 1 gives number i. Even indexes give
 * values between the numbers, and beyond both ends.
 */
static double probe(const struct numbers *n, size_t index)
{
    if (index % 2 == 1)
        return n->items[index / 2];
    if (n->count == 0)
        return 0;
    return index == 0 ? nextafter(n->items[0], -HUGE_VAL)
                      : nextafter(n->items[index / 2 - 1], HUGE_VAL);
}

bool argo_bounds_of(const struct argo_conditions *c, bool is_list, struct argo_bounds *ret_bounds)
{
    struct argo_answer answer = {.is_list = is_list};
    struct argo_bounds b = {0};
    struct numbers n = {0};
    size_t first = 0, last = 0, successes = 0;

    (void)judge(c, answer, &n);
    sort_without_repeats(&n);
    for (size_t i = 0; i <= 2 * n.count; i++) {
        enum argo_verdict verdict;

        answer.value = probe(&n, i);
        verdict = argo_judge(c, answer);
        if (verdict == ARGO_VERDICT_UNKNOWN || verdict == ARGO_VERDICT_ERROR)
            return false;
        b.has_inconclusive = b.has_inconclusive || verdict == ARGO_VERDICT_INCONCLUSIVE;
        if (verdict != ARGO_VERDICT_SUCCESSFUL)
            continue;
        first = successes++ == 0 ? i : first;
        last = i;
    }
    if (successes != last - first + 1)
        return false;
    if (first > 0)
        b.min = (struct argo_bound){true, first % 2 == 0, n.items[(first - 1) / 2]};
    if (last < 2 * n.count)
        b.max = (struct argo_bound){true, last % 2 == 0, n.items[last / 2]};
    *ret_bounds = b;
    return true;
}
