#include "adapters/manifest/spelling.h"

#include <string.h>
#include <strings.h>

#include "engine/calendar.h"
#include "engine/num.h"

#define DIGITS "0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define LENGTH_MS_MAX 9e12 /* as in Go: about 290 years */

/* What word processors and web pages make of dashes and blanks. */
/* clang-format off */
static const struct {
    const char *typed;
    char plain;
} lookalikes[] = {
    {"\xe2\x80\x90", '-'}, {"\xe2\x80\x91", '-'}, {"\xe2\x80\x92", '-'}, {"\xe2\x80\x93", '-'},
    {"\xe2\x80\x94", '-'}, {"\xe2\x88\x92", '-'},
    {"\xc2\xa0", ' '}, {"\xe2\x80\x89", ' '}, {"\xe2\x80\xaf", ' '}, {"\xe3\x80\x80", ' '},
    {"\t", ' '}, {"\r", ' '},
};

static const struct {
    const char *names;
    ms_t ms;
} units[] = {
    {"s sec secs second seconds", 1000},
    {"m min mins minute minutes", MINUTE_MS},
    {"h hr hrs hour hours",       HOUR_MS},
    {"d day days",                DAY_MS},
    {"w week weeks",              WEEK_MS},
};

static const char *const days[] = {
    "mon monday", "tue tues tuesday", "wed weds wednesday", "thu thur thurs thursday",
    "fri friday", "sat saturday", "sun sunday",
};
/* clang-format on */

/* Are the `len` bytes at `s` one of the space-separated `words`, ignoring case? */
static bool is_one_of(const char *words, const char *s, size_t len)
{
    while (*words) {
        size_t word_len = strcspn(words, " ");

        if (word_len == len && strncasecmp(words, s, len) == 0)
            return true;
        words += word_len + (words[word_len] == ' ');
    }
    return false;
}

static char next_plain(const char **s, bool with_dashes)
{
    if (**s >= ' ' && **s <= '~') /* no lookalike begins with printable ASCII */
        return *(*s)++;
    for (size_t i = 0; i < sizeof lookalikes / sizeof *lookalikes; i++) {
        size_t len = strlen(lookalikes[i].typed);

        if ((with_dashes || lookalikes[i].plain == ' ') &&
            strncmp(*s, lookalikes[i].typed, len) == 0) {
            *s += len;
            return lookalikes[i].plain;
        }
    }
    return *(*s)++;
}

static char *plain_copy(struct arena *arena, const char *text, bool with_dashes)
{
    char *plain = arena_alloc(arena, strlen(text) + 1);
    size_t len = 0;

    if (plain == NULL)
        return NULL;
    while (*text)
        plain[len++] = next_plain(&text, with_dashes);
    while (len > 0 && (plain[len - 1] == ' ' || plain[len - 1] == '\n'))
        plain[--len] = '\0';
    return plain + strspn(plain, " \n");
}

char *spelling_blanks(struct arena *arena, const char *text)
{
    return plain_copy(arena, text, false);
}

char *spelling_plain(struct arena *arena, const char *text)
{
    return plain_copy(arena, text, true);
}

bool spelling_says(const char *text, const char *word)
{
    char plain[32] = "";
    size_t len = 0;
    bool has_ended = false;

    while (*text) {
        const char c = next_plain(&text, true);

        if (c == ' ' || c == '\n')
            has_ended = len > 0;
        else if (has_ended || len == sizeof plain - 1)
            return false;
        else
            plain[len++] = c;
    }
    return spelling_is(plain, word);
}

void spelling_join_ranges(char *text)
{
    char *out = text;

    for (const char *in = text; *in;) {
        const char *word = in + strspn(in, " ");
        size_t len = strspn(word, LETTERS);

        if (word > in && is_one_of("to", word, len) && word[len] == ' ') {
            *out++ = '-';
            in = word + len;
        } else if (word > in && (*word == '-' || (out > text && out[-1] == '-') ||
                                 is_one_of("am pm", word, len))) {
            in = word;
        } else {
            *out++ = *in++;
        }
    }
    *out = '\0';
}

bool spelling_is(const char *text, const char *word)
{
    for (; *text && *word; text++, word++)
        if (strncasecmp(text, word, 1) != 0 && !(*word == '-' && (*text == ' ' || *text == '_')))
            return false;
    return *text == *word;
}

static ms_t unit_ms(const char *s, size_t len)
{
    if (len == 1 && *s == 'M')
        return 0; /* minutes or months */
    for (size_t i = 0; i < sizeof units / sizeof *units; i++)
        if (is_one_of(units[i].names, s, len))
            return units[i].ms;
    return 0;
}

bool spelling_length(const char *text, ms_t *ret_ms)
{
    double total_ms = 0, count;
    int64_t ns;

    if (duration_parse(text, strlen(text), &ns, NULL, NULL) == DURATION_OK && ns >= 0) {
        *ret_ms = ns / NS_PER_MS + (ns % NS_PER_MS > 0);
        return true;
    }
    do {
        size_t digits = strspn(text, DIGITS ".");
        const char *unit = text + digits + strspn(text + digits, " \n");
        size_t len = strspn(unit, LETTERS);

        if (!num_parse(text, digits, &count) || unit_ms(unit, len) == 0)
            return false;
        total_ms += count * (double)unit_ms(unit, len);
        text = unit + len + strspn(unit + len, " \n");
    } while (*text);
    if (total_ms > LENGTH_MS_MAX)
        return false;
    *ret_ms = (ms_t)(total_ms + 0.999); /* 1.1 days are no millisecond longer for being a double */
    return true;
}

int spelling_day(const char *s, size_t len)
{
    for (int day = 0; day < 7; day++)
        if (is_one_of(days[day], s, len))
            return day;
    return -1;
}

static bool has_am_or_pm(const char *s, size_t len)
{
    return len > 2 && is_one_of("am pm", s + len - 2, 2);
}

/* Parse a time of day such as "9", "09:30" or "5pm", up to "24:00". */
static bool parse_clock(const char *s, size_t len, ms_t *ret_ms)
{
    const bool twelve = has_am_or_pm(s, len);
    size_t digits = strspn(s, DIGITS);
    int64_t hours, minutes = 0;

    len -= twelve ? 2 : 0;
    if (digits > 2 || strspn(s, DIGITS ":") != len || !num_parse_int(s, digits, &hours))
        return false;
    if (len != digits && (len != digits + 3 || !num_parse_int(s + digits + 1, 2, &minutes)))
        return false;
    if (twelve && (hours < 1 || hours > 12))
        return false;
    if (twelve)
        hours = hours % 12 + (is_one_of("pm", s + len, 2) ? 12 : 0);
    *ret_ms = hours * HOUR_MS + minutes * MINUTE_MS;
    return minutes < 60 && *ret_ms <= DAY_MS;
}

bool spelling_hours(const char *word, ms_t *ret_from_ms, ms_t *ret_to_ms)
{
    const size_t len = strcspn(word, "-");
    const char *to = word + len + 1;

    /* "1-5pm" may begin at night or after noon. */
    return word[len] == '-' && has_am_or_pm(word, len) == has_am_or_pm(to, strlen(to)) &&
           parse_clock(word, len, ret_from_ms) && parse_clock(to, strlen(to), ret_to_ms);
}
