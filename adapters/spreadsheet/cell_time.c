/* Times as people, spreadsheets and dashboards write them. */
#include "adapters/spreadsheet/cell.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/time.h"
#include "engine/num.h"

struct reader {
    const char *s, *end;
    bool has_late_year; /* the date has read its year from behind the time of day */
};

static bool take(struct reader *r, char c)
{
    if (r->s == r->end || *r->s != c)
        return false;
    r->s++;
    return true;
}

/* Read a whole number of `min` to `max` digits. */
static bool take_int(struct reader *r, int min, int max, int *ret_value)
{
    int digits = 0, value = 0;

    while (r->s < r->end && digits < max && is_digit(*r->s)) {
        value = value * 10 + (*r->s++ - '0');
        digits++;
    }
    if (digits < min || (r->s < r->end && is_digit(*r->s)))
        return false;
    *ret_value = value;
    return true;
}

static bool take_word(struct reader *r, const char *word)
{
    size_t len = strlen(word);

    if ((size_t)(r->end - r->s) < len)
        return false;
    for (size_t i = 0; i < len; i++)
        if (lower(r->s[i]) != word[i])
            return false;
    r->s += len;
    return true;
}

/* Skip one space, which may be a no-break space. */
static void take_blank(struct reader *r)
{
    if (!take_word(r, " ") && !take_word(r, "\xc2\xa0"))
        take_word(r, "\xe2\x80\xaf");
}

/* Read a fraction of a second, such as .250 or ,250. Returns 0 if there is none. */
static double take_fraction(struct reader *r)
{
    double fraction = 0, scale = 0.1;

    if (r->end - r->s < 2 || (*r->s != '.' && *r->s != ',') || !is_digit(r->s[1]))
        return 0;
    for (r->s++; r->s < r->end && is_digit(*r->s); r->s++, scale /= 10)
        fraction += (*r->s - '0') * scale;
    return fraction;
}

/* Read AM or PM, written like " PM", "pm", "p.m." or "p. m.". Sets *ret_half to 'a' or 'p'. */
static bool take_half(struct reader *r, char *ret_half)
{
    struct reader at = *r;

    take_blank(&at);
    if (at.s == at.end || (lower(*at.s) != 'a' && lower(*at.s) != 'p'))
        return false;
    *ret_half = lower(*at.s++);
    if (take(&at, '.'))
        take_blank(&at);
    if (!take_word(&at, "m"))
        return false;
    take(&at, '.');
    *r = at;
    return true;
}

/*
 * Read a clock time: 10:00:00.250, 10:00, 1:00:00 PM, or 59:30.0 without hours. `sign` is the
 * separator: ':', or '.' in Finland. `*ret_full` is false for a bare 10:00, which could also be
 * minutes and seconds.
 */
static bool take_clock(struct reader *r, char sign, double *ret_seconds, bool *ret_full,
                       bool *ret_hourless)
{
    int hour, minute, second = 0;
    bool full, halved;
    char half = 'a';
    const char *whole;
    double fraction;

    if (!take_int(r, 1, 3, &hour) || !take(r, sign) || !take_int(r, 2, 2, &minute))
        return false;
    full = take(r, sign);
    if (full && !take_int(r, 2, 2, &second))
        return false;
    whole = r->s;
    fraction = take_fraction(r);
    *ret_hourless = !full && r->s > whole;
    if (*ret_hourless) {
        *ret_seconds = hour * 60.0 + minute + fraction;
        *ret_full = true;
        return hour <= 59 && minute <= 59;
    }
    halved = take_half(r, &half);
    if (minute > 59 || second > 60 || (halved && (hour < 1 || hour > 12)))
        return false;
    if (halved)
        hour = hour % 12 + (half == 'p' ? 12 : 0);
    *ret_seconds = hour * 3600.0 + minute * 60.0 + second + fraction;
    *ret_full = full || halved;
    return true;
}

/*
 * Skip the zone name that JavaScript or Java appends: "(Central European Standard Time)" or
 * "[Europe/Berlin]".
 */
static void take_zone_name(struct reader *r)
{
    const char *s = r->s;

    while (s < r->end && *s == ' ')
        s++;
    if (s < r->end && ((*s == '(' && r->end[-1] == ')') || (*s == '[' && r->end[-1] == ']')))
        r->s = r->end;
}

/*
 * Is the rest of the text a zone's abbreviation, such as CET? Packs its letters into *ret_named.
 * Relative times need no offset, as long as the zone stays the same.
 */
static bool is_named_zone(const struct reader *r, uint32_t *ret_named)
{
    uint32_t letters = 0;

    if (r->end - r->s < 3 || r->end - r->s > 4)
        return false;
    for (const char *s = r->s; s < r->end; s++) {
        if (*s < 'A' || *s > 'Z')
            return false;
        letters = letters << 8 | (unsigned char)*s;
    }
    *ret_named = letters;
    return true;
}

/* Skip the zone's abbreviation that Go prints after the offset. */
static void take_abbreviation(struct reader *r)
{
    struct reader at = *r;
    uint32_t unused;

    if (!take_word(r, " utc") && take(&at, ' ') && is_named_zone(&at, &unused))
        r->s = r->end;
}

/* Read the final UTC offset: Z, UTC, +01:00, +0100, +01, GMT+0100, UTC+1, +0100 CET, or nothing. */
static bool take_zone(struct reader *r, double *ret_seconds, bool *ret_zoned)
{
    int hours, minutes = 0;
    bool minus, names_utc;

    *ret_seconds = 0;
    while (take(r, ' '))
        ;
    if (r->s == r->end)
        return true;
    *ret_zoned = true;
    names_utc = take_word(r, "z") || take_word(r, "utc") || take_word(r, "gmt");
    if (names_utc) {
        take_zone_name(r);
        if (r->s == r->end)
            return true;
    }
    minus = *r->s == '-';
    if (!minus && *r->s != '+')
        return false;
    r->s++;
    if (r->end - r->s >= 2 && is_digit(r->s[0]) && is_digit(r->s[1])) {
        hours = (r->s[0] - '0') * 10 + (r->s[1] - '0');
        r->s += 2;
    } else if (!names_utc || !take_int(r, 1, 1, &hours)) {
        return false;
    }
    take(r, ':');
    if (r->s < r->end && is_digit(*r->s) && !take_int(r, 2, 2, &minutes))
        return false;
    take_abbreviation(r);
    take_zone_name(r);
    *ret_seconds = (hours * 3600.0 + minutes * 60.0) * (minus ? -1 : 1);
    return r->s == r->end && hours < 24 && minutes < 60;
}

/* Read a year: 2026, or 26 as in a spreadsheet's short dates. */
static bool take_year(struct reader *r, int *ret_year)
{
    const char *start = r->s;

    if (!take_int(r, 2, 4, ret_year) || r->s - start == 3)
        return false;
    *ret_year += r->s - start == 2 ? 2000 : 0;
    return true;
}

/* Skip a weekday, as in "Wed Mar 04" or "Wednesday, 4 March". */
static void take_weekday(struct reader *r)
{
    static const char *const names[] = {"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (!take_word(r, names[i]))
            continue;
        while (r->s < r->end && lower(*r->s) >= 'a' && lower(*r->s) <= 'z')
            r->s++;
        take(r, ',');
        take(r, ' ');
        return;
    }
}

/*
 * Does a time of day come next, where the year is expected? If so, set *ret_year to the year after
 * it, as Git and Helm print it, or to 0 if there is none, as in system logs.
 */
static bool clock_comes_first(const struct reader *r, int *ret_year)
{
    struct reader at = *r;
    bool full, hourless;
    double seconds;

    if (!take_clock(&at, ':', &seconds, &full, &hourless))
        return false;
    if (!take(&at, ' ') || !take_int(&at, 4, 4, ret_year))
        *ret_year = 0;
    return true;
}

/*
 * Read a date with a month's name: "4 Mar 2026", "4-Mar-26", "04/Mar/2026", "Mar 4, 2026",
 * "Wed Mar 04 2026", or "Mar 4" before a clock time.
 */
static bool take_named_date(struct reader *r, int *ret_year, int *ret_month, int *ret_day)
{
    static const char *const names[] = {"jan", "feb", "mar", "apr", "may", "jun",
                                        "jul", "aug", "sep", "oct", "nov", "dec"};
    bool first;
    int month = 0;

    take_weekday(r);
    first = r->s < r->end && is_digit(*r->s);
    if (first && (!take_int(r, 1, 2, ret_day) || !(take(r, ' ') || take(r, '-') || take(r, '/'))))
        return false;
    while (month < 12 && !take_word(r, names[month]))
        month++;
    while (r->s < r->end && lower(*r->s) >= 'a' && lower(*r->s) <= 'z') /* March */
        r->s++;
    take(r, ','); /* 4 Mar, 10:00 */
    if (!take(r, ' ') && !take(r, '-') && !take(r, '/'))
        return false;
    if (!first) {
        take(r, ' '); /* Mar  4 */
        if (!take_int(r, 1, 2, ret_day))
            return false;
        take(r, ',');
        if (!take(r, ' '))
            return false;
    }
    *ret_month = month + 1;
    if (month < 12 && clock_comes_first(r, ret_year)) {
        r->has_late_year = *ret_year > 0;
        r->s--; /* the blank before the time */
        return true;
    }
    return month < 12 && take_year(r, ret_year);
}

/* A month's name begins the date, or follows a day of up to two digits and one separator. */
static bool may_name_month(const struct reader *r)
{
    return r->end - r->s >= 4 && (!is_digit(r->s[0]) || is_letter(r->s[2]) || is_letter(r->s[3]));
}

static bool to_days(int year, int month, int day, int64_t *ret_days)
{
    static const int shortest[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};

    if (month < 1 || month > 12 || day < 1)
        return false;
    *ret_days = days_from_date(year, month, day);
    return day <= shortest[month - 1] || (month == 2 && *ret_days < days_from_date(year, 3, 1));
}

/*
 * Read the separator `sign` and the next number of a date, of up to `max` digits. Czech, Slovak and
 * Hungarian dates have a space after each point: 4. 3. 2026.
 */
static bool take_part(struct reader *r, char sign, int max, int *ret_part)
{
    if (!take(r, sign))
        return false;
    if (sign == '.')
        take(r, ' ');
    return take_int(r, 1, max, ret_part);
}

/*
 * take_date() reads 2026-03-04, 2026/03/04, 4.3.2026, and 03/04/2026 in the given order. A
 * two-digit year, as in 3/4/26 or 26/03/04, must be at least YEAR_MIN, because nobody has samples
 * from before 2015.
 */
#define YEAR_MIN 15

static bool take_date(struct reader *r, enum date_order order, struct cell_time *t,
                      int64_t *ret_days)
{
    int part[3], year, month, day;
    struct reader named = *r;
    const char *start = r->s, *last;
    size_t first_len, last_len;
    bool brief;
    char sign;

    if (may_name_month(r) && take_named_date(&named, &year, &month, &day)) {
        *r = named;
        t->yearless = year == 0;
        return to_days(t->yearless ? 2000 : year, month, day, ret_days); /* a leap year */
    }
    if (!take_int(r, 1, 4, &part[0]) || r->s == r->end)
        return false;
    first_len = (size_t)(r->s - start);
    sign = *r->s;
    if ((sign != '-' && sign != '/' && sign != '.') || !take_part(r, sign, 2, &part[1]) ||
        !take_part(r, sign, 4, &part[2]))
        return false;
    for (last = r->s; is_digit(last[-1]); last--)
        ;
    last_len = (size_t)(r->s - last);
    if (sign == '.' && first_len == 4)
        take(r, sign); /* 2026. 03. 04. */
    if (first_len == 4 && last_len <= 2)
        return to_days(part[0], part[1], part[2], ret_days);
    if (first_len > 2 || (last_len != 4 && last_len != 2))
        return false;
    brief = last_len == 2;
    if (sign == '.') { /* points are German: the day comes first */
        order = DAY_FIRST;
    } else {
        t->ordered = true;
    }
    if (order == YEAR_FIRST)
        return brief && first_len == 2 && part[0] >= YEAR_MIN &&
               to_days(2000 + part[0], part[1], part[2], ret_days);
    if (brief && part[2] < YEAR_MIN)
        return false;
    day = order == DAY_FIRST ? part[0] : part[1];
    month = order == DAY_FIRST ? part[1] : part[0];
    return to_days(part[2] + (brief ? 2000 : 0), month, day, ret_days);
}

/*
 * Read a date without separators: 20260304, 202603041000, 20260304100000 or 20260304T100000. No
 * realistic Unix timestamp has one of these forms.
 */
static bool compact(struct reader *r, struct cell_time *out)
{
    int part[6] = {0}; /* year, month … second */
    const char *s = r->s;
    size_t parts = 0;
    int64_t days;

    while (parts < 6 && r->end - s >= 2 && is_digit(s[0]) && is_digit(s[1])) {
        if (parts == 0 && (r->end - s < 4 || !is_digit(s[2]) || !is_digit(s[3])))
            return false;
        part[parts] = (s[0] - '0') * 10 + (s[1] - '0');
        s += 2;
        if (parts == 0) {
            part[0] = part[0] * 100 + (s[0] - '0') * 10 + (s[1] - '0');
            s += 2;
        }
        parts++;
        if (parts == 3 && s < r->end && (*s == 'T' || *s == 't'))
            s++;
    }
    if ((parts != 3 && parts < 5) || (s < r->end && is_digit(*s)) || part[0] < 1990 ||
        part[0] > 2099 || part[3] > 24 || part[4] > 59 || part[5] > 60 ||
        !to_days(part[0], part[1], part[2], &days))
        return false;
    r->s = s;
    *out = (struct cell_time){.kind = TIME_DATED, .date_only = parts == 3};
    out->seconds = (double)days * 86400 + part[3] * 3600 + part[4] * 60 + part[5];
    return true;
}

static bool dated(const struct spreadsheet_cell *c, enum date_order order, struct cell_time *out)
{
    struct reader r = {.s = c->s, .end = c->s + c->len}, again;
    double clock = 0, zone;
    int64_t days;
    bool full, hourless = false;

    if (compact(&r, out)) {
        if (!take_zone(&r, &zone, &out->zoned))
            return false;
        out->seconds -= zone;
        return true;
    }
    if (!take_date(&r, order, out, &days))
        return false;
    out->date_only = r.s == r.end;
    if (take(&r, 'T') || take(&r, 't') || take(&r, ',') || take(&r, ' ') || take(&r, ':')) {
        while (take(&r, ' ') || take(&r, '@')) /* Mar 4, 2026 @ 10:00:00.000 */
            ;
        again = r;
        if (!take_clock(&r, ':', &clock, &full, &hourless)) {
            r = again;
            if (!take_clock(&r, '.', &clock, &full, &hourless))
                return false;
        }
        if (hourless || clock > 86400)
            return false;
    }
    if (r.has_late_year)
        r.s += strlen(" 2026");
    again = r;
    if (!take_zone(&r, &zone, &out->zoned)) {
        out->zoned = false;
        zone = 0;
        take(&again, ' ');
        if (!is_named_zone(&again, &out->named))
            return false;
    }
    out->kind = TIME_DATED;
    out->seconds = (double)days * 86400 + clock - zone;
    return true;
}

bool cell_time(const struct spreadsheet_cell *c, char decimal, enum date_order order,
               struct cell_time *ret_time)
{
    struct cell_time t = {.kind = TIME_ELAPSED};
    struct reader r = {.s = c->s, .end = c->s + c->len}, digits = r;
    bool full = false;
    int64_t ns;

    if (compact(&digits, ret_time) && digits.s == digits.end)
        return true;
    if (cell_starts_as_date(c)) {
        if (!dated(c, order, &t))
            return false;
    } else if (cell_number(c, decimal, &t.seconds)) {
        if (!num_is_finite(t.seconds))
            return false;
        if (t.seconds >= EPOCH_SECONDS_MIN) { /* since 1970, in s, ms, µs or ns */
            t.kind = TIME_DATED;
            t.zoned = true;
            t.seconds /= t.seconds >= 1e17   ? 1e9
                         : t.seconds >= 1e14 ? 1e6
                         : t.seconds >= 1e11 ? 1e3
                                             : 1;
        }
    } else if (duration_parse(c->s, c->len, &ns, NULL, NULL) == DURATION_OK) {
        t.seconds = (double)ns / (double)NS_PER_S;
    } else if (take_clock(&r, ':', &t.seconds, &full, &t.hourless) && r.s == r.end) {
        t.kind = TIME_CLOCK;
        t.brief = !full;
    } else {
        t = (struct cell_time){0};
        if (!dated(c, order, &t))
            return false;
    }
    *ret_time = t;
    return true;
}

bool cell_is_time(const struct spreadsheet_cell *c, struct cell_time *ret_time)
{
    for (int order = 0; order < DATE_ORDERS; order++)
        if (cell_time(c, '.', (enum date_order)order, ret_time))
            return true;
    return false;
}
