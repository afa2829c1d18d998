#include "tools/argo/condition_syntax.h"

#include <string.h>

#include "adapters/base/chars.h"

#define BLANKS " \t\r\n"
#define DIGITS "0123456789"
#define NO_BREAK_SPACE "\xc2\xa0"
enum { DEPTH_MAX = 64 };

/* Lists of words, each with a blank on both sides. */
static const char comparisons[] = " == != < > <= >= ";
static const char arithmetic[] = " + - * / % ** ^ ";
static const char other_operators[] =
    " && || ?? ? .. and or in matches contains startsWith endsWith ";
static const char number_names[] = " result asInt asFloat len abs ceil floor round int float ";
static const char other_names[] =
    " true false nil isNaN isInf isNil default all none any one filter map find findIndex findLast"
    " findLastIndex count sum groupBy sortBy reduce type string trim trimPrefix trimSuffix upper"
    " lower split splitAfter replace repeat join indexOf lastIndexOf hasPrefix hasSuffix max min"
    " mean median toJSON fromJSON toBase64 fromBase64 now duration date timezone first last get"
    " take keys values toPairs fromPairs reverse uniq concat flatten sort bitand bitor bitxor"
    " bitnand bitshl bitshr bitushr bitnot ";
/* Variables, statements and comments have rules that this file does not know. */
static const char unread[] = " let if else $env ; :: // /* ";

struct token {
    enum { TOKEN_END, TOKEN_NUMBER, TOKEN_TEXT, TOKEN_NAME, TOKEN_SIGN, TOKEN_BROKEN } kind;
    const char *at;
    size_t len;
};

static bool is_among(struct token t, const char *words)
{
    for (const char *w = words; (w = strchr(w, ' ')) != NULL && t.len > 0; w++)
        if (strncmp(w + 1, t.at, t.len) == 0 && w[t.len + 1] == ' ')
            return t.kind == TOKEN_NAME || t.kind == TOKEN_SIGN;
    return false;
}

/* ---- words ---- */

static size_t name_length(const char *s)
{
    size_t len = 0;

    while (is_digit(s[len]) || (s[len] >= 'a' && s[len] <= 'z') ||
           (s[len] >= 'A' && s[len] <= 'Z') || s[len] == '_' || s[len] == '$' ||
           ((unsigned char)s[len] >= 0x80 && strncmp(s + len, NO_BREAK_SPACE, 2) != 0))
        len++;
    return len;
}

static struct token number_at(const char *s)
{
    size_t len = strspn(s, DIGITS "_");

    if (s[0] == '0' && s[1] && strchr("xXoObB", s[1]))
        return (struct token){TOKEN_NUMBER, s, name_length(s)};
    if (s[len] == '.' && s[len + 1] != '.')
        len += 1 + strspn(s + len + 1, DIGITS "_");
    if (s[len] == 'e' || s[len] == 'E') {
        len += s[len + 1] == '+' || s[len + 1] == '-' ? 2 : 1;
        len += strspn(s + len, DIGITS "_");
    }
    return (struct token){name_length(s + len) ? TOKEN_BROKEN : TOKEN_NUMBER, s,
                          len + name_length(s + len)};
}

static struct token text_at(const char *s)
{
    size_t len = 1;

    while (s[len] && (s[len] != *s || (*s == '`' && s[len + 1] == '`'))) {
        const bool is_escape = *s == '`' ? s[len] == '`' : s[len] == '\\' && s[len + 1];

        len += is_escape ? 2 : 1;
    }
    return s[len] ? (struct token){TOKEN_TEXT, s, len + 1} : (struct token){TOKEN_BROKEN, s, len};
}

static struct token token_at(const char *s)
{
    struct token pair;

    for (s += strspn(s, BLANKS); strncmp(s, NO_BREAK_SPACE, 2) == 0; s += strspn(s, BLANKS))
        s += 2;
    if (*s == '\0')
        return (struct token){TOKEN_END, s, 0};
    if (is_digit(*s) || (*s == '.' && is_digit(s[1])))
        return number_at(s);
    if (strchr("\"'`", *s))
        return text_at(s);
    if (*s == '#') /* an item inside all(), filter() and their like */
        return (struct token){TOKEN_NUMBER, s, 1 + name_length(s + 1)};
    if (name_length(s) > 0)
        return (struct token){TOKEN_NAME, s, name_length(s)};
    pair = (struct token){TOKEN_SIGN, s, 2};
    if (s[1] && is_among(pair, " == != <= >= && || ?? ?. .. ** :: // /* => =< <> "))
        return pair;
    return (struct token){TOKEN_SIGN, s, 1};
}

static struct token after(struct token t)
{
    return token_at(t.at + t.len);
}

/* ---- their order ---- */

struct reading {
    struct token before;
    bool wants_operand;
    char closers[DEPTH_MAX];
    size_t depth;
};

static bool take_bracket(struct reading *r, struct token t)
{
    static const char openers[] = "([{", closers[] = ")]}";
    const char *opener = strchr(openers, *t.at);
    const bool may_be_empty = is_among(r->before, " ( [ { , : ");

    if (opener) {
        r->closers[r->depth++] = closers[opener - openers];
        r->wants_operand = true;
        return true;
    }
    if (r->depth == 0 || r->closers[r->depth - 1] != *t.at || (r->wants_operand && !may_be_empty))
        return false;
    r->depth--;
    r->wants_operand = false;
    return true;
}

static bool take_operand(struct reading *r, struct token t)
{
    const bool is_member = is_among(r->before, " . ?. ");

    if (t.kind == TOKEN_SIGN)
        return is_among(t, " ! - + . ") || (is_among(t, " : ") && is_among(r->before, " [ ? "));
    if (!is_member && is_among(t, " not "))
        return true;
    r->wants_operand = false;
    return t.kind != TOKEN_BROKEN && (is_member || !is_among(t, other_operators));
}

static bool take_operator(struct reading *r, struct token t)
{
    if (is_among(t, " not ")) /* as in `not in` */
        return true;
    r->wants_operand = true;
    if (is_among(t, " , "))
        return r->depth > 0;
    if (is_among(t, " | ")) /* it passes a value to a function */
        return is_among(after(after(t)), " ( ");
    return is_among(t, comparisons) || is_among(t, arithmetic) || is_among(t, other_operators) ||
           is_among(t, " . ?. : ");
}

static bool take(struct reading *r, struct token t)
{
    if (is_among(t, " ( [ { ) ] } "))
        return take_bracket(r, t);
    return r->wants_operand ? take_operand(r, t) : take_operator(r, t);
}

/* ---- their meaning ---- */

static bool is_variable(const struct reading *r, struct token t)
{
    const bool is_key =
        r->depth > 0 && r->closers[r->depth - 1] == '}' && is_among(after(t), " : ");

    return t.kind == TOKEN_NAME && r->wants_operand && !is_key && !is_among(t, " not ") &&
           !is_among(t, other_operators) && !is_among(r->before, " . ?. ");
}

/* What `result` or `result[0]` is compared with; TOKEN_END if no comparison follows. */
static struct token compared_with(struct token result)
{
    struct token t = after(result);

    if (is_among(t, " [ ") && is_among(after(after(t)), " ] "))
        t = after(after(after(t)));
    return is_among(t, comparisons) ? after(t) : (struct token){TOKEN_END, t.at, 0};
}

static bool may_give_truth(struct token t)
{
    return (t.kind == TOKEN_NAME || t.kind == TOKEN_SIGN) && !is_among(t, arithmetic) &&
           !is_among(t, number_names) && !is_among(t, " ( ) [ ] ");
}

static bool is_readable(const char *condition)
{
    for (struct token t = token_at(condition); t.kind != TOKEN_END; t = after(t))
        if (is_among(t, unread) || (is_among(t, " b B ") && after(t).kind == TOKEN_TEXT))
            return false;
    return true;
}

struct argo_slip argo_slip_of(const char *condition, bool is_numeric)
{
    const struct argo_slip none = {SLIP_NONE, condition, 0};
    struct reading r = {.before = {TOKEN_END, condition, 0}, .wants_operand = true};
    bool has_truth = !is_numeric;

    if (!*condition || !is_readable(condition))
        return none;
    for (struct token t = token_at(condition); t.kind != TOKEN_END; r.before = t, t = after(t)) {
        const bool is_named = is_variable(&r, t);

        if (r.depth == DEPTH_MAX)
            return none;
        if (is_named && !is_among(t, number_names) && !is_among(t, other_names))
            return (struct argo_slip){SLIP_UNKNOWN_NAME, t.at, t.len};
        if (is_named && is_numeric && is_among(t, " result ") &&
            compared_with(t).kind == TOKEN_TEXT)
            return (struct argo_slip){SLIP_TEXT, compared_with(t).at, compared_with(t).len};
        if (!take(&r, t))
            return (struct argo_slip){SLIP_UNEXPECTED, t.at, t.len};
        has_truth = has_truth || may_give_truth(t);
    }
    if (r.wants_operand || r.depth > 0)
        return (struct argo_slip){SLIP_UNFINISHED, r.before.at, r.before.len};
    return has_truth ? none : (struct argo_slip){SLIP_NO_TRUTH, condition, strlen(condition)};
}

/* ---- answers that are no numbers ---- */

/* Does this operator need a number on its other side? */
static bool compares_numbers(struct token sign, struct token operand)
{
    return is_among(sign, " < > <= >= ") ||
           (is_among(sign, " == != ") && operand.kind == TOKEN_NUMBER);
}

bool argo_compares_whole(const char *condition, bool or_item)
{
    struct token earlier = {TOKEN_END, condition, 0}, before = earlier;

    for (struct token t = token_at(condition); t.kind != TOKEN_END; t = after(t)) {
        struct token next = after(t);

        if (is_among(t, unread))
            return false;
        if (is_among(t, " result ") && !is_among(before, " . ?. ")) {
            if (or_item && is_among(next, " [ ") && is_among(after(after(next)), " ] "))
                next = after(after(after(next)));
            if (compares_numbers(next, after(next)) ||
                (compares_numbers(before, earlier) && !is_among(next, " [ . ?. ?? | ")))
                return true;
        }
        earlier = before;
        before = t;
    }
    return false;
}
