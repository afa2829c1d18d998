#include "adapters/base/re2_syntax.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/pattern_steps.h"

enum { REPEAT_MAX = 1000, DEPTH_MAX = 200, NO_RUNE = -1 };

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

struct reader {
    const char *at;
    const char *problem; /* the first one */
    struct pattern *out; /* NULL if only the syntax matters */
    bool ignores_case;
};

static int fail(struct reader *r, const char *problem)
{
    if (r->problem == NULL)
        r->problem = problem;
    r->at = "";
    return NO_RUNE;
}

static bool take(struct reader *r, const char *text)
{
    size_t len = strlen(text);

    if (strncmp(r->at, text, len) != 0)
        return false;
    r->at += len;
    return true;
}

/* Is `word` listed in `words`? The list has a space before and after each word. */
static bool is_word_of(const char *words, const char *word, size_t len)
{
    for (const char *w = words; (w = strchr(w, ' ')) != NULL && len > 0; w++) {
        if (strncmp(w + 1, word, len) == 0 && w[1 + len] == ' ')
            return true;
    }
    return false;
}

/* ---- single characters ---- */

/* Read a number of `least` to `most` digits. Returns NO_RUNE if it is too short or too large. */
static int read_number(struct reader *r, int base, size_t least, size_t most)
{
    static const char digits[] = DIGITS "abcdef";
    size_t count = 0;
    int number = 0;

    for (; count < most && number <= RUNE_MAX; count++, r->at++) {
        int c = *r->at >= 'A' && *r->at <= 'F' ? *r->at - 'A' + 'a' : *r->at;
        const char *digit = memchr(digits, c, (size_t)base);

        if (digit == NULL)
            break;
        number = number * base + (int)(digit - digits);
    }
    return count < least || number > RUNE_MAX ? NO_RUNE : number;
}

static int read_hex(struct reader *r)
{
    bool braces = take(r, "{");
    int rune = braces ? read_number(r, 16, 1, 64) : read_number(r, 16, 2, 2);

    if (rune == NO_RUNE || (braces && !take(r, "}")))
        return fail(r, "\\x needs two hexadecimal digits");
    return rune;
}

/*
 * Read a single-character escape such as \n or \x41, starting after its backslash. Returns the code
 * point, or NO_RUNE with the reason in r->problem.
 */
static int read_escape(struct reader *r)
{
    static const char names[] = "afnrtv", runes[] = "\a\f\n\r\t\v";
    char c = *r->at;

    if (c == '\0')
        return fail(r, "it ends in a backslash");
    if (c == '0' || (is_in_set(c, "1234567") && is_in_set(r->at[1], "01234567")))
        return read_number(r, 8, 1, 3);
    if (is_in_set(c, DIGITS "k"))
        return fail(r, "RE2 has no back-references");
    if (take(r, "x"))
        return read_hex(r);
    r->at++;
    if (is_in_set(c, names))
        return (unsigned char)runes[strchr(names, c) - names];
    if (is_in_set(c, LETTERS) || (unsigned char)c >= 0x80)
        return fail(r, "RE2 does not know one of its escapes");
    return (unsigned char)c;
}

/* ---- classes ---- */

/*
 * The named character classes. `ends` lists the first and last character of each range, in order.
 * Ranges start at \1, because no text contains a NUL.
 */
static const struct named_class {
    const char *name, *ends;
} escaped_classes[] = {{"d", "09"}, {"s", "\t\n\f\r  "}, {"w", "09AZ__az"}, {NULL, NULL}},
  posix_classes[] = {
      {"alnum", "09AZaz"},   {"alpha", "AZaz"},           {"ascii", "\1\177"},
      {"blank", "\t\t  "},   {"cntrl", "\1\37\177\177"},  {"digit", "09"},
      {"graph", "!~"},       {"lower", "az"},             {"print", " ~"},
      {"punct", "!/:@[`{~"}, {"space", "\t\r  "},         {"upper", "AZ"},
      {"word", "09AZ__az"},  {"xdigit", "09AFaf"},        {NULL, NULL},
};

/*
 * Look up the character class `name` in table `c`, and add its ranges to the compiled pattern, or
 * their complement if `is_negated`. Returns false if there is no such class.
 */
static bool add_class(struct reader *r, const struct named_class *c, const char *name, size_t len,
                      bool is_negated)
{
    int gap = 0;

    while (c->name && (strncmp(c->name, name, len) != 0 || c->name[len] != '\0'))
        c++;
    if (!c->name)
        return false;
    for (const char *ends = c->ends; *ends; ends += 2) {
        pattern_add_range(r->out, is_negated ? gap : ends[0], is_negated ? ends[0] - 1 : ends[1]);
        gap = ends[1] + 1;
    }
    if (is_negated)
        pattern_add_range(r->out, gap, RUNE_MAX);
    return true;
}

/*
 * Can `name` be a Unicode class of RE2? We have no list of scripts such as Greek, so any
 * capitalised name of three or more letters passes, except common ones of Java and PCRE.
 */
static bool is_unicode_class(const char *name, size_t len)
{
    static const char categories[] =
        " C Cc Cf Co Cs L Ll Lm Lo Lt Lu M Mc Me Mn N Nd Nl No P Pc Pd "
        "Pe Pf Pi Po Ps S Sc Sk Sm So Z Zl Zp Zs Yi ";
    static const char foreign[] = " ASCII Alnum Alpha Blank Cntrl Digit Graph Letter Lower Print "
                                  "Punct Space Upper Word XDigit ";

    if (len <= 2)
        return is_word_of(categories, name, len);
    return *name >= 'A' && *name <= 'Z' && strspn(name, LETTERS "_") >= len &&
           !is_word_of(foreign, name, len) && strncmp(name, "Is", 2) != 0;
}

/* Read \d, \pL, \p{Greek} and the like. False when there is none. */
static bool read_class_escape(struct reader *r)
{
    bool braces;
    size_t len;

    if (r->at[0] != '\\' || !is_in_set(r->at[1], "dDsSwWpP"))
        return false;
    r->at += 2;
    if (!is_in_set(r->at[-1], "pP")) {
        const char letter = (char)(r->at[-1] | 0x20);

        return add_class(r, escaped_classes, &letter, 1, letter != r->at[-1]);
    }
    pattern_refuse(r->out, "Coalmine does not know the classes of Unicode");
    braces = take(r, "{^") || take(r, "{");
    len = braces ? strcspn(r->at, "}") : *r->at != '\0';
    if (!is_unicode_class(r->at, len) || (braces && r->at[len] != '}'))
        fail(r, "RE2 does not know the class after \\p");
    else
        r->at += len + braces;
    return true;
}

static bool read_posix_class(struct reader *r)
{
    const char *end = strncmp(r->at, "[:", 2) == 0 ? strstr(r->at + 2, ":]") : NULL;
    bool is_negated;

    if (end == NULL)
        return false;
    r->at += 2;
    is_negated = take(r, "^");
    if (add_class(r, posix_classes, r->at, (size_t)(end - r->at), is_negated))
        r->at = end + 2;
    else
        fail(r, "RE2 does not know the class between [: and :]");
    return true;
}

static int read_class_rune(struct reader *r)
{
    if (*r->at == '\0')
        return fail(r, "a [ is not closed");
    return take(r, "\\") ? read_escape(r) : pattern_next_rune(&r->at);
}

/* Add a step that matches one character against the ranges that were just added. */
static void add_rune_step(struct reader *r, bool is_negated)
{
    pattern_add_step(r->out, (struct pattern_step){.kind = STEP_RUNE,
                                                   .is_negated = is_negated,
                                                   .ignores_case = r->ignores_case});
}

static void add_literal(struct reader *r, int rune)
{
    pattern_add_range(r->out, rune, rune);
    add_rune_step(r, false);
}

static void read_brackets(struct reader *r)
{
    const bool is_negated = take(r, "^");

    do {
        int low, high;

        if (read_posix_class(r) || read_class_escape(r))
            continue;
        high = low = read_class_rune(r);
        if (strncmp(r->at, "-]", 2) != 0 && take(r, "-"))
            high = read_class_rune(r);
        if (high < low)
            fail(r, "a range in brackets runs backwards");
        pattern_add_range(r->out, low, high);
    } while (r->problem == NULL && !take(r, "]"));
    add_rune_step(r, is_negated);
}

/* ---- repetitions and groups ---- */

static int read_count(struct reader *r)
{
    size_t len = strspn(r->at, DIGITS);
    int count = 0;

    if (len == 0 || (len > 1 && *r->at == '0'))
        return -1;
    for (; len > 0; len--, r->at++)
        count = count > REPEAT_MAX ? count : count * 10 + (*r->at - '0');
    return count;
}

struct repetition {
    int least, most; /* or UNBOUNDED */
};

/* Read `*`, `+`, `?` or `{n,m}`. Returns false if there is none; other braces are literal text. */
static bool read_repetition(struct reader *r, struct repetition *ret)
{
    struct reader ahead = *r;
    int least, most;

    if (is_in_set(*r->at, "*+?")) {
        *ret = (struct repetition){*r->at == '+', *r->at == '?' ? 1 : UNBOUNDED};
        r->at++;
        return true;
    }
    if (!take(&ahead, "{") || (least = read_count(&ahead)) < 0)
        return false;
    if (take(&ahead, ",}")) {
        most = UNBOUNDED;
    } else {
        most = take(&ahead, ",") ? read_count(&ahead) : least;
        if (most < 0 || !take(&ahead, "}"))
            return false;
    }
    r->at = ahead.at;
    if (most != UNBOUNDED && most < least)
        fail(r, "a repetition in braces runs backwards");
    *ret = (struct repetition){least, most};
    return true;
}

/*
 * Multiply the repeat count `copies` by that of an enclosing repetition: (a{2}){3} gives 6. An
 * unbounded repetition counts with its minimum.
 */
static int copies_after(int copies, struct repetition times)
{
    if (times.most == UNBOUNDED)
        return times.least > 1 ? copies * times.least : copies;
    return times.most == 0 ? 1 : copies * times.most;
}

static void read_flags(struct reader *r, bool is_set)
{
    for (; is_in_set(*r->at, "imsU"); r->at++) {
        if (*r->at == 'i')
            r->ignores_case = is_set;
        if (*r->at == 'm' && is_set)
            pattern_refuse(r->out, "Coalmine does not know the flag m");
    }
}

/*
 * Read a group's name or flags, if any, after its `(`. Returns true if the group's content follows,
 * or false if it only sets flags and is already closed, like (?i).
 */
static bool open_group(struct reader *r)
{
    size_t len;

    if (!take(r, "?"))
        return true;
    if (is_in_set(*r->at, "=!"))
        fail(r, "RE2 has no look-ahead");
    if (take(r, "<=") || take(r, "<!"))
        fail(r, "RE2 has no look-behind");
    if (take(r, "P<") || take(r, "<")) {
        len = strspn(r->at, LETTERS DIGITS "_");
        r->at += len;
        if (len == 0 || !take(r, ">"))
            fail(r, "the name of a group takes letters, digits and _");
        return true;
    }
    read_flags(r, true);
    if (*r->at == '-' && is_in_set(r->at[1], "imsU") && take(r, "-"))
        read_flags(r, false);
    if (take(r, ":"))
        return true;
    if (!take(r, ")"))
        fail(r, "RE2 does not know what follows (?");
    return false;
}

/* The character, class, anchor or group read last, to which a following `*` or `{n}` applies. */
struct part {
    int32_t first_step;
    int copies; /* the most that its repetitions make of anything in it; 0 = there is no part */
};

/*
 * Compile the literal text of \Q...\E, starting after \Q. Set `*last` to its last character,
 * because a following repetition applies only to that character.
 */
static void read_quoted(struct reader *r, struct part *last)
{
    while (*r->at != '\0' && !take(r, "\\E")) {
        *last = (struct part){pattern_here(r->out), 1};
        add_literal(r, pattern_next_rune(&r->at));
    }
}

static bool read_place(struct reader *r)
{
    static const struct {
        const char *text;
        enum step_kind kind;
    } places[] = {{"^", STEP_BEGIN}, {"\\A", STEP_BEGIN},     {"$", STEP_END},
                  {"\\z", STEP_END}, {"\\b", STEP_WORD_EDGE}, {"\\B", STEP_NO_WORD_EDGE}};

    for (size_t i = 0; is_in_set(*r->at, "^$\\") && i < sizeof places / sizeof *places; i++) {
        if (take(r, places[i].text)) {
            pattern_add_step(r->out, (struct pattern_step){.kind = (uint8_t)places[i].kind});
            return true;
        }
    }
    return false;
}

static void read_atom(struct reader *r)
{
    if (read_class_escape(r))
        add_rune_step(r, false);
    else if (take(r, "."))
        add_rune_step(r, true);
    else if (take(r, "["))
        read_brackets(r);
    else if (!read_place(r))
        add_literal(r, read_class_rune(r));
}

static void repeat(struct reader *r, struct part *last, struct repetition times, bool is_second)
{
    if (last->copies == 0)
        fail(r, "a repetition has nothing before it, as in * for .*");
    else if (is_second)
        fail(r, "RE2 has no repetition right after another");
    (void)take(r, "?");
    last->copies = copies_after(last->copies, times);
    if (last->copies > REPEAT_MAX)
        fail(r, "RE2 repeats a part 1000 times at most");
    if (r->problem == NULL)
        pattern_repeat(r->out, last->first_step, times.least, times.most);
}

/*
 * Parse and compile the pattern up to its end or an unmatched `)`. Returns the largest product of
 * nested repeat counts in it, such as 6 for (a{2}){3}.
 */
static int read_sequence(struct reader *r, int depth)
{
    int32_t choice = pattern_here(r->out), exits = NO_STEP;
    struct part last = {0};
    bool was_repeated = false;
    int most = 1;

    while (*r->at != '\0' && *r->at != ')') {
        const int32_t here = pattern_here(r->out);
        const bool ignored_case = r->ignores_case;
        struct repetition times;
        const bool is_repeated = read_repetition(r, &times);

        if (is_repeated) {
            repeat(r, &last, times, was_repeated);
        } else if (take(r, "|")) {
            exits = pattern_add_choice(r->out, choice, exits);
            choice = pattern_here(r->out);
            last.copies = 0;
        } else if (take(r, "\\Q")) {
            read_quoted(r, &last);
        } else if (!take(r, "(")) {
            read_atom(r);
            last = (struct part){here, 1};
        } else if (depth == DEPTH_MAX) {
            fail(r, "its groups are nested too deeply");
        } else if (open_group(r)) {
            last = (struct part){here, read_sequence(r, depth + 1)};
            r->ignores_case = ignored_case;
            if (!take(r, ")"))
                fail(r, "a ( is not closed");
        }
        was_repeated = is_repeated;
        most = last.copies > most ? last.copies : most;
    }
    pattern_end_choices(r->out, exits);
    return most;
}

static const char *read_whole(const char *text, struct pattern *out)
{
    struct reader r = {.at = text, .out = out};

    (void)read_sequence(&r, 0);
    if (*r.at == ')')
        fail(&r, "a ) closes nothing");
    return r.problem;
}

const char *re2_problem(const char *pattern)
{
    return read_whole(pattern, NULL);
}

struct pattern *pattern_compile(const char *re2, const char **reterr)
{
    struct pattern *p = calloc(1, sizeof *p);
    const char *problem;

    if (!p) {
        *reterr = "out of memory";
        return NULL;
    }
    problem = strlen(re2) > PATTERN_BYTES_MAX ? "it is longer than 256 KiB" : read_whole(re2, p);
    if (!problem && !p->problem)
        return p;
    *reterr = problem ? problem : p->problem;
    pattern_free(p);
    return NULL;
}
