/* Units behind the values of a table, and in the name of their column. */
#include "adapters/spreadsheet/table_int.h"

#include <string.h>

#include "adapters/base/chars.h"

struct spreadsheet_cell cell_unit(const struct spreadsheet_cell *c,
                                  struct spreadsheet_cell *ret_number)
{
    size_t end = c->len, start;

    while (end > 0 && !is_digit(c->s[end - 1]))
        end--;
    for (start = end; start < c->len;) {
        if (c->s[start] == ' ')
            start++;
        else if (c->len - start >= 2 && memcmp(c->s + start, "\xc2\xa0", 2) == 0)
            start += 2; /* a no-break space */
        else if (c->len - start >= 3 && memcmp(c->s + start, "\xe2\x80\xaf", 3) == 0)
            start += 3; /* a narrow one */
        else
            break;
    }
    *ret_number = (struct spreadsheet_cell){c->s, end, c->col};
    return (struct spreadsheet_cell){c->s + start, c->len - start, 0};
}

/* Return the length in seconds of the time unit `word`, such as "min", or 0 if it is not one. */
static double seconds_of(const struct spreadsheet_cell *word)
{
    for (size_t i = 0; i < word->len; i++)
        if (!(word->s[i] & 0x80) && (lower(word->s[i]) < 'a' || lower(word->s[i]) > 'z'))
            return 0;
    return table_unit_of(word);
}

double table_unit_factor(enum table_unit unit, const char *word, size_t len)
{
    const struct spreadsheet_cell cell = {word, len, 0};

    if (unit == TABLE_PERCENT)
        return cell_is(&cell, "%") ? 1 : 0;
    return unit == TABLE_MILLISECONDS ? 1000 * seconds_of(&cell) : 0;
}

double table_convert(double value, double factor)
{
    value *= factor;
    return value > 0 && value < 1e9 ? (double)(int64_t)(value * 1e6 + 0.5) / 1e6 : value;
}

struct spreadsheet_cell table_value_of(const struct reading *r, const struct spreadsheet_cell *c,
                                       double *ret_factor)
{
    struct spreadsheet_cell number;
    const struct spreadsheet_cell unit = cell_unit(c, &number);
    const double factor =
        number.len > 0 && unit.len > 0 ? table_unit_factor(r->form->unit, unit.s, unit.len) : 0;

    if (ret_factor)
        *ret_factor = factor;
    return factor > 0 ? number : *c;
}

bool table_is_value(const struct reading *r, const struct spreadsheet_cell *c)
{
    const struct spreadsheet_cell number = table_value_of(r, c, NULL);
    double value;

    return cell_is_number(&number, &value);
}

bool cell_is_scaled(const struct spreadsheet_cell *c)
{
    static const char *const words[] = {"k", "K", "M", "Mil", "G", "Bil", "Tri"};
    struct spreadsheet_cell number;
    const struct spreadsheet_cell unit = cell_unit(c, &number);
    const char *blank = memchr(unit.s, ' ', unit.len);
    const size_t len = blank ? (size_t)(blank - unit.s) : unit.len;
    double value;

    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (len == strlen(words[i]) && memcmp(unit.s, words[i], len) == 0)
            return cell_is_number(&number, &value);
    return false;
}

/*
 * Return the next word of `name` from offset `*at`, and advance `*at`. A word is a run of digits, a
 * run of letters, or a slash; camelCase is split. The result is empty at the end.
 */
static struct spreadsheet_cell next_word(const struct spreadsheet_cell *name, size_t *at)
{
    const char *s = name->s;
    size_t start = *at, end;

    while (start < name->len && s[start] != '/' && !is_digit(s[start]) &&
           (lower(s[start]) < 'a' || lower(s[start]) > 'z'))
        start++;
    end = start < name->len ? start + 1 : start;
    while (end < name->len && s[start] != '/') {
        const bool is_small = s[end] >= 'a' && s[end] <= 'z';
        const bool stays_capital = is_capital(s[end]) && is_capital(s[end - 1]);

        if (is_digit(s[start]) ? !is_digit(s[end]) : !is_small && !stays_capital)
            break;
        end++;
    }
    *at = end;
    return (struct spreadsheet_cell){s + start, end - start, 0};
}

/* Parse a period such as "minute" or "5 min" at offset `at`. Returns its seconds, or 0. */
static double period_at(const struct spreadsheet_cell *name, size_t at)
{
    struct spreadsheet_cell word = next_word(name, &at);
    double count = 1;

    if (cell_is_number(&word, &count))
        word = next_word(name, &at);
    return count * (cell_is(&word, "m") ? 60 : cell_is(&word, "second") ? 1 : seconds_of(&word));
}

double table_period_of(const struct spreadsheet_cell *name)
{
    size_t slashes = 0; /* several make a path */

    for (size_t i = 0; i < name->len; i++)
        slashes += name->s[i] == '/';
    for (size_t at = 0; at < name->len;) {
        const struct spreadsheet_cell word = next_word(name, &at);
        const bool is_per =
            cell_is(&word, "per") || cell_is(&word, "pro") || (cell_is(&word, "/") && slashes == 1);

        if (cell_is(&word, "rpm") || cell_is(&word, "qpm"))
            return 60;
        if (is_per && period_at(name, at) > 0)
            return period_at(name, at);
    }
    return 0;
}

static double percent_factor_of(const struct spreadsheet_cell *name)
{
    double factor = 0;

    for (size_t at = 0; at < name->len;) {
        const struct spreadsheet_cell word = next_word(name, &at);

        if (cell_is(&word, "percent"))
            return 1;
        if (cell_is(&word, "ratio") || cell_is(&word, "fraction"))
            factor = 100;
    }
    return memchr(name->s, '%', name->len) ? 1 : factor;
}

static bool is_word_byte(char c)
{
    return is_letter(c) || is_digit(c) || c & 0x80;
}

/*
 * Is `word` used as a unit in the column's name? It must end the name or a bracket, unless it is
 * spelled out and no unit came before it (`is_first`). "5 s" is a window, "req/s" a rate, and
 * "web-us" a region, so these do not count.
 */
static bool stands_as_unit(const struct spreadsheet_cell *name, const struct spreadsheet_cell *word,
                           const struct spreadsheet_cell *previous, bool is_first)
{
    const char *end = word->s + word->len, *before = word->s > name->s ? word->s - 1 : " ";
    const bool is_last = end == name->s + name->len || *end == '{';
    const bool ends_bracket = !is_last && (*end == ')' || *end == ']');
    const bool is_vague = cell_is(word, "s") || cell_is(word, "us") || cell_is(word, "ns");
    double number;

    if ((is_vague && is_capital(*word->s)) || cell_is(previous, "by") || cell_is(previous, "per"))
        return false;
    if (ends_bracket && (*before == '(' || *before == '['))
        return true;
    if (!is_last && !ends_bracket && !(is_first && word->len >= strlen("seconds")))
        return false;
    if (*before == '/' || (*before == ' ' && previous->s + previous->len == before &&
                           cell_is_number(previous, &number)))
        return false;
    return !is_vague || (is_last && *before == '_') || cell_is(previous, "in") ||
           (ends_bracket && *before == ' ' && cell_is(word, "s"));
}

/*
 * Return the offset from which a name may state its unit: behind a division by 1000, and nowhere in
 * a query that multiplies its series. Labels do not count.
 */
static size_t skip_conversion(const struct spreadsheet_cell *name)
{
    size_t from = 0;
    int depth = 0;

    for (size_t at = 0; at < name->len; at++) {
        const char c = name->s[at];
        size_t next = at + 1;
        const struct spreadsheet_cell divisor =
            c == '/' ? next_word(name, &next) : (struct spreadsheet_cell){.s = ""};

        depth += (c == '{') - (c == '}');
        if (depth <= 0 && c == '*')
            return name->len;
        if (depth <= 0 && cell_is(&divisor, "1000"))
            from = at;
    }
    return from;
}

static double duration_factor_of(const struct spreadsheet_cell *name)
{
    struct spreadsheet_cell previous = {.s = ""};
    double factor = 0;

    for (size_t at = skip_conversion(name); at < name->len; at++) {
        struct spreadsheet_cell word = {name->s + at, 0, 0};
        double seconds;

        for (; at < name->len && is_word_byte(name->s[at]); at++)
            word.len++;
        if (word.len == 0)
            continue;
        seconds = table_unit_of(&word);
        /* Longer units mean something else, as in "latency (min)" and "p99, last hour". */
        if (seconds > 0 && seconds <= 1 && stands_as_unit(name, &word, &previous, factor <= 0))
            factor = 1000 * seconds;
        previous = word;
    }
    return factor;
}

double table_factor_of(enum table_unit unit, const struct spreadsheet_cell *name)
{
    if (unit == TABLE_PERCENT)
        return percent_factor_of(name);
    return unit == TABLE_MILLISECONDS ? duration_factor_of(name) : 0;
}

double table_factor_of_cell(enum table_unit unit, const struct spreadsheet_cell *c)
{
    return unit == TABLE_MILLISECONDS && (cell_is(c, "s") || cell_is(c, "us") || cell_is(c, "ns"))
               ? table_unit_factor(unit, c->s, c->len)
               : table_factor_of(unit, c);
}
