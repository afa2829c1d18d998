#include "adapters/workload/scaler_query.h"

#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"

#define BLANKS " \t\r\n"
#define QUOTES "\"'`"

enum { KEY_SIZE = 64 };

/* One occurrence of the target's name, from `at` until `end`. */
struct mention {
    const char *query, *at, *end;
    const char *quote; /* the one that opens the text around it; NULL = it is not quoted */
};

static const char *opening_quote(const char *query, const char *at)
{
    const char *quote = NULL;

    for (; query < at; query++) {
        if (*query == '\\' && quote && query + 1 < at)
            query++;
        else if (quote ? *query == *quote : is_in_set(*query, QUOTES))
            quote = quote ? NULL : query;
    }
    return quote;
}

/* ---- reading backwards ---- */

static char char_before(const struct mention *m, const char *at)
{
    return at > m->query ? at[-1] : '\0';
}

/* Return the start of the characters of `set` that end at `at`. */
static const char *back_over(const struct mention *m, const char *at, const char *set)
{
    while (at > m->query && is_in_set(at[-1], set))
        at--;
    return at;
}

/* Return the start of `word`, in any case, if only blanks follow it until `at`; otherwise NULL. */
static const char *word_before(const struct mention *m, const char *at, const char *word)
{
    const size_t len = strlen(word);

    at = back_over(m, at, BLANKS);
    if ((size_t)(at - m->query) < len || strncasecmp(at - len, word, len) != 0)
        return NULL;
    return is_name_char(char_before(m, at - len)) ? NULL : at - len;
}

/* Return the end of the key in `KEY IN (a, VALUE` or `filter("KEY", VALUE`, or NULL. */
static const char *key_of_list(const struct mention *m, const char *value)
{
    const char *open = value, *in, *first;

    if (!is_in_set(char_before(m, back_over(m, value, BLANKS)), "(,"))
        return NULL;
    while (open > m->query && !is_in_set(open[-1], "(){}="))
        open--;
    if (char_before(m, open) != '(')
        return NULL;
    in = word_before(m, open - 1, "in");
    if (in)
        return word_before(m, in, "not") ? word_before(m, in, "not") : in;
    first = open + strspn(open, BLANKS);
    return first < value && is_in_set(*first, QUOTES) ? first + strcspn(first, ",") : NULL;
}

/* Return the end of the key to which the value that starts at `value` belongs, or NULL. */
static const char *key_before(const struct mention *m, const char *value)
{
    const char *sign = back_over(m, value, BLANKS), *key = back_over(m, sign, "=~!:<>");
    const char *like = word_before(m, value, "like");

    if (key < sign)
        return key;
    return like ? like : key_of_list(m, value);
}

/* Return the end of the key right before the mention, as in kube_namespace:orders, or NULL. */
static const char *inner_key(const struct mention *m)
{
    return key_before(m, back_over(m, m->at, m->quote ? "^" : "^/"));
}

/* Return the end of the key before the mention's quotes, as in queue=~"mail|orders", or NULL. */
static const char *outer_key(const struct mention *m)
{
    return m->quote ? key_before(m, m->quote) : NULL;
}

/* ---- what both versions share ---- */

/*
 * Check whether the key that ends at `end` names something that both versions share. Its last word
 * decides, so exported_namespace and QueueName do, but ingress_pod does not. `end` may be NULL.
 */
static bool is_shared_key(const struct mention *m, const char *end)
{
    static const char *const shared[] = {"namespace", "queue",   "topic", "consumergroup",
                                         "container", "ingress", "table"};
    char letters[KEY_SIZE], *key = &letters[KEY_SIZE - 1];
    size_t len;

    if (!end)
        return false;
    *key = '\0';
    end = back_over(m, end, BLANKS QUOTES "]");
    for (; key > letters && end > m->query && (is_name_char(end[-1]) || end[-1] == '.'); end--)
        if (is_letter(end[-1]))
            *--key = lower(end[-1]);
    len = strlen(key);
    if (ends_with(key, "name"))
        len -= strlen("name");
    else if (ends_with(key, "id"))
        len -= strlen("id");
    for (size_t i = 0; i < sizeof shared / sizeof *shared; i++)
        if (part_ends_with(key, len, shared[i]))
            return true;
    return part_is_listed(key, len, "ns group");
}

/* Is the mention a table, or another identifier, of an SQL query? */
static bool is_sql_identifier(const struct mention *m)
{
    const char *start = m->query + strspn(m->query, BLANKS "(");
    const size_t len = strcspn(start, BLANKS "(*");
    const bool is_select = len == 6 && strncasecmp(start, "select", len) == 0;
    const bool is_with = len == 4 && strncasecmp(start, "with", len) == 0;
    const bool is_from = len == 4 && strncasecmp(start, "from", len) == 0 && start[len] != '(';
    const bool is_sql = is_select || is_with || is_from;

    if (!is_sql || (m->quote && *m->quote == '\'') || is_in_set(char_before(m, m->at), "/^|"))
        return false;
    return (!inner_key(m) && !outer_key(m)) || m->end[strspn(m->end, "\"`]")] == '.';
}

/* Is the mention the namespace in NAMESPACE/NAME or NAME.NAMESPACE, which has the same name? */
static bool is_namespace_beside_name(const struct mention *m, const char *ns)
{
    const size_t len = strlen(ns);

    if (!m->quote || !part_is(m->at, (size_t)(m->end - m->at), ns))
        return false;
    return char_before(m, m->at) == '.' || (*m->end == '/' && strncmp(m->end + 1, ns, len) == 0);
}

static bool is_shared(const struct mention *m, const char *ns)
{
    const bool is_recording_rule = !m->quote && *m->end == ':';

    return is_recording_rule || is_shared_key(m, inner_key(m)) || is_shared_key(m, outer_key(m)) ||
           is_sql_identifier(m) || is_namespace_beside_name(m, ns);
}

/* ---- the name itself ---- */

/*
 * Is the name here a part of an address? `api.example.com` and `/api/v1` are the same for the
 * primary; `api.test.svc`, `test/api` and `http://api/` are not. A regular expression escapes dots.
 */
static bool is_in_address(const struct mention *m, const char *ns)
{
    const char *end = m->end + strspn(m->end, "\\");
    const size_t len = strlen(ns);

    if (!m->quote)
        return false;
    if (char_before(m, m->at) == '/') {
        const char first = char_before(m, m->at - 1);

        if (first != '/' && (!is_letter_or_digit(first) || *m->end == '/'))
            return true;
    }
    return *end == '.' && is_letter_or_digit(end[1]) &&
           (strncmp(end + 1, ns, len) != 0 || is_letter_or_digit(end[1 + len]) ||
            end[1 + len] == '-');
}

bool scaler_query_names_workload(const char *query, const char *at, const char *target,
                                 const char *ns)
{
    const struct mention m = {query, at, at + strlen(target), opening_quote(query, at)};
    const char before = char_before(&m, at), after = *m.end;

    /* Series names join names by other rules: `test_api-canary_80` is the canary's as well. */
    if (starts_with(m.end, "-canary"))
        return !is_letter_or_digit(before) && !is_letter_or_digit(m.end[strlen("-canary")]);
    if (starts_with(m.end, "-primary"))
        return !is_letter_or_digit(before) && !is_letter_or_digit(m.end[strlen("-primary")]);
    return !is_name_char(before) &&
           (after == '-' ? !is_letter_or_digit(m.end[1]) : !is_name_char(after)) &&
           !is_in_address(&m, ns) && !is_shared(&m, ns);
}
