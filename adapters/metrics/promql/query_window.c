#include "adapters/metrics/promql/query_window.h"

#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <strings.h>

#include "adapters/metrics/promql/promql_text.h"

#define SPAN_MAX ((int64_t)1000 * 366 * 24 * 3600 * 1000) /* a thousand years */
#define DIGITS_MAX 12

int64_t query_span_ms(const char *text)
{
    static const struct {
        const char *unit;
        int64_t ms;
    } units[] = {{"ms", 1},      {"mo", 0},       {"s", 1000},      {"m", 60000},
                 {"h", 3600000}, {"d", 86400000}, {"w", 604800000}, {"y", 31536000000}};
    int64_t span = 0;

    while (*text >= '0' && *text <= '9') {
        int64_t number = 0;
        size_t i = 0, digits;

        text += strspn(text, "0");
        digits = strspn(text, "0123456789");
        for (size_t d = 0; d < digits && digits <= DIGITS_MAX; d++)
            number = number * 10 + (text[d] - '0');
        text += digits;
        while (i < sizeof units / sizeof *units &&
               strncmp(text, units[i].unit, strlen(units[i].unit)) != 0)
            i++;
        if (i == sizeof units / sizeof *units || units[i].ms == 0 ||
            number > SPAN_MAX / units[i].ms)
            return 0;
        span += number * units[i].ms;
        text += strlen(units[i].unit);
    }
    return span;
}

int64_t query_span_behind(const char *query, const char *word)
{
    size_t len = strlen(word);

    for (const char *s = query ? query : ""; *s; s++) {
        if (strncasecmp(s, word, len) == 0)
            return query_span_ms(s + len + strspn(s + len, " \t\r\n"));
    }
    return 0;
}

static bool has_offset(const char *range)
{
    const char *behind = range + strcspn(range, "[]");

    return strncmp(behind + strspn(behind, "] \t\r\n"), "offset", strlen("offset")) == 0;
}

int64_t promql_window_ms(const char *query)
{
    const char *s = query ? query : "";
    const bool takes_last = strstr(s, "last_over_time") != NULL;
    int64_t longest = 0;

    /* Only a string or a comment can hide a bracket. */
    for (; *(s += strcspn(s, "[\"'`#")); s = promql_piece_end(s)) {
        if (*s == '[' && !(takes_last && has_offset(s + 1) && longest > 0)) {
            int64_t span = query_span_ms(s + 1 + strspn(s + 1, " "));

            longest = span > longest ? span : longest;
        }
    }
    return longest;
}
