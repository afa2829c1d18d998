#include "adapters/base/re2_syntax.h"

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include "adapters/base/chars.h"

enum { REPEAT_MAX = 1000, DEPTH_MAX = 200, RUNE_MAX = 0x10ffff, NO_RUNE = -1 };

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

struct reader {
    const char *at;
    const char *problem; /* the first one */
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

/* `words` has a blank before and after each word. */
static bool is_word_of(const char *words, const char *word, size_t len)
{
    for (const char *w = words; (w = strchr(w, ' ')) != NULL && len > 0; w++) {
        if (strncmp(w + 1, word, len) == 0 && w[1 + len] == ' ')
            return true;
    }
    return false;
}

/* ---- single characters ---- */

static int read_rune(struct reader *r)
{
    int rune = (unsigned char)*r->at++;

    if (rune >= 0xc0)
        rune &= rune >= 0xf0 ? 0x07 : rune >= 0xe0 ? 0x0f : 0x1f;
    for (int i = 0; i < 3 && ((unsigned char)*r->at & 0xc0) == 0x80; i++)
        rune = rune << 6 | (*r->at++ & 0x3f);
    return rune;
}

/* Up to `most` digits; NO_RUNE when there are fewer than `least`, or the number is too large. */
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

/* Read what follows a backslash and stands for one character. */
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

/* Scripts such as Greek are not listed. The names that Java and PCRE have besides are. */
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
    if (!is_in_set(r->at[-1], "pP"))
        return true;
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
    static const char names[] =
        " alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit ";
    const char *end = strncmp(r->at, "[:", 2) == 0 ? strstr(r->at + 2, ":]") : NULL;

    if (end == NULL)
        return false;
    r->at += r->at[2] == '^' ? 3 : 2;
    if (is_word_of(names, r->at, (size_t)(end - r->at)))
        r->at = end + 2;
    else
        fail(r, "RE2 does not know the class between [: and :]");
    return true;
}

static int read_class_rune(struct reader *r)
{
    if (*r->at == '\0')
        return fail(r, "a [ is not closed");
    return take(r, "\\") ? read_escape(r) : read_rune(r);
}

static void read_brackets(struct reader *r)
{
    (void)take(r, "^");
    do {
        int low;

        if (read_posix_class(r) || read_class_escape(r))
            continue;
        low = read_class_rune(r);
        if (strncmp(r->at, "-]", 2) != 0 && take(r, "-") && read_class_rune(r) < low)
            fail(r, "a range in brackets runs backwards");
    } while (r->problem == NULL && !take(r, "]"));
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

/* How many copies a repetition makes at most; -1 when none stands here. Other braces are text. */
static int read_repetition(struct reader *r)
{
    struct reader ahead = *r;
    int least, most;

    if (take(r, "*") || take(r, "+") || take(r, "?"))
        return 1;
    if (!take(&ahead, "{") || (least = read_count(&ahead)) < 0)
        return -1;
    most = take(&ahead, ",") && *ahead.at != '}' ? read_count(&ahead) : least;
    if (most < 0 || !take(&ahead, "}"))
        return -1;
    r->at = ahead.at;
    if (most < least)
        fail(r, "a repetition in braces runs backwards");
    return most;
}

/* Read what follows a parenthesis. False when it only set flags, and is closed already. */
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
    r->at += strspn(r->at, "imsU");
    if (*r->at == '-' && is_in_set(r->at[1], "imsU"))
        r->at += 1 + strspn(r->at + 1, "imsU");
    if (take(r, ":"))
        return true;
    if (!take(r, ")"))
        fail(r, "RE2 does not know what follows (?");
    return false;
}

/* Skip \Q...\E. False when it holds nothing. */
static bool read_quoted(struct reader *r)
{
    const char *begin = r->at, *end = strstr(begin, "\\E");

    r->at = end ? end + 2 : begin + strlen(begin);
    return end != begin && *begin != '\0';
}

static void read_atom(struct reader *r)
{
    if (read_class_escape(r) || take(r, "\\A") || take(r, "\\z") || take(r, "\\b") ||
        take(r, "\\B"))
        return;
    if (take(r, "["))
        read_brackets(r);
    else
        (void)(take(r, "\\") ? read_escape(r) : read_rune(r));
}

/* Read up to a closing parenthesis. Returns the most copies that its repetitions make of a part. */
static int read_sequence(struct reader *r, int depth)
{
    int most = 1, last = 0; /* the copies within the last part; 0 = there is none to repeat */
    bool repeated = false;

    while (*r->at != '\0' && *r->at != ')') {
        int times = read_repetition(r);

        if (times >= 0 && last == 0) {
            fail(r, "a repetition has nothing before it, as in * for .*");
        } else if (times >= 0 && repeated) {
            fail(r, "RE2 has no repetition right after another");
        } else if (times >= 0) {
            (void)take(r, "?");
            last = times == 0 ? 1 : last * times;
        } else if (take(r, "|")) {
            last = 0;
        } else if (take(r, "\\Q")) {
            last = read_quoted(r) ? 1 : last;
        } else if (!take(r, "(")) {
            read_atom(r);
            last = 1;
        } else if (depth == DEPTH_MAX) {
            fail(r, "its groups are nested too deeply");
        } else if (open_group(r)) {
            last = read_sequence(r, depth + 1);
            if (!take(r, ")"))
                fail(r, "a ( is not closed");
        }
        repeated = times >= 0;
        if (last > REPEAT_MAX)
            fail(r, "RE2 repeats a part 1000 times at most");
        most = last > most ? last : most;
    }
    return most;
}

const char *re2_problem(const char *pattern)
{
    struct reader r = {pattern, NULL};

    (void)read_sequence(&r, 0);
    if (*r.at == ')')
        fail(&r, "a ) closes nothing");
    return r.problem;
}
