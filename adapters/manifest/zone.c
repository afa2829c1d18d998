#include "adapters/manifest/zone.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/time.h"

#define FILE_MAX 16384 /* the largest zone has 4 KiB */
#define HEADER_BYTES 44
#define TYPE_BYTES 6
#define HOUR_S 3600
#define DAY_S 86400
#define OFFSET_MAX_S 93600 /* 26 hours */
#define FIRST_YEAR 2000    /* of earlier changes only the last one is kept */
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

struct zone_builder {
    struct zone zone;
    struct clock_change *changes;
    int64_t last_s; /* when the last change was */
    int64_t from_s, until_s; /* the start of FIRST_YEAR, and the end of ZONE_LAST_YEAR */
};

static void add_change(struct zone_builder *b, int64_t at_s, int64_t offset_s)
{
    if (at_s <= b->last_s)
        return;
    b->last_s = at_s;
    if (at_s < b->from_s)
        b->zone.first_offset_ms = offset_s * 1000;
    else if (at_s < b->until_s)
        b->changes[b->zone.change_count++] = (struct clock_change){at_s * 1000, offset_s * 1000};
}

/* ---- the last line, a rule for all later years: CET-1CEST,M3.5.0,M10.5.0/3 ---- */

static bool skip(const char **s, char c)
{
    if (**s != c)
        return false;
    ++*s;
    return true;
}

static bool read_number(const char **s, int64_t min, int64_t max, int64_t *ret_value)
{
    const char *first = *s;

    for (*ret_value = 0; **s >= '0' && **s <= '9' && *ret_value <= max; ++*s)
        *ret_value = *ret_value * 10 + (**s - '0');
    return *s > first && *ret_value >= min && *ret_value <= max;
}

/* Read [+-]hours[:minutes[:seconds]] as a number of seconds. */
static bool read_time(const char **s, int64_t hours_max, int64_t *ret_s)
{
    bool negative = !skip(s, '+') && skip(s, '-');
    int64_t hours, minutes = 0, seconds = 0;

    if (!read_number(s, 0, hours_max, &hours) || (skip(s, ':') && !read_number(s, 0, 59, &minutes)))
        return false;
    if (skip(s, ':') && !read_number(s, 0, 59, &seconds))
        return false;
    *ret_s = (hours * HOUR_S + minutes * 60 + seconds) * (negative ? -1 : 1);
    return true;
}

/* Skip a zone's abbreviation, such as CET or <+0545>. */
static void skip_abbreviation(const char **s)
{
    *s += **s == '<' ? strcspn(*s, ">") : strspn(*s, LETTERS);
    skip(s, '>');
}

struct yearly_change {
    int64_t month, week, weekday; /* week 5 is the last one; weekday 0 is Sunday */
    int64_t time_s;               /* by the clock before the change */
};

/*
 * Read a yearly clock change such as ",M10.5.0/3". The format also allows days of the year, but no
 * zone of the database uses them.
 */
static bool read_yearly(const char **s, struct yearly_change *y)
{
    y->time_s = (int64_t)2 * HOUR_S;
    return skip(s, ',') && skip(s, 'M') && read_number(s, 1, 12, &y->month) && skip(s, '.') &&
           read_number(s, 1, 5, &y->week) && skip(s, '.') && read_number(s, 0, 6, &y->weekday) &&
           (!skip(s, '/') || read_time(s, 167, &y->time_s));
}

static int64_t local_time_in(const struct yearly_change *y, int64_t year)
{
    /* The last week of a month is the seven days before the next month. */
    const int64_t first = y->week == 5
                              ? days_from_date(year + y->month / 12, y->month % 12 + 1, 1) - 7
                              : days_from_date(year, y->month, 1) + (y->week - 1) * 7;
    const int64_t first_weekday = (first + 4) % 7;

    return (first + (y->weekday - first_weekday + 7) % 7) * DAY_S + y->time_s;
}

/*
 * Add the clock changes up to ZONE_LAST_YEAR from the rule `s`, the file's last line. Its offsets
 * are positive west of Greenwich. Returns false if the rule is malformed.
 */
static bool add_later_years(struct zone_builder *b, const char *s)
{
    struct yearly_change begin, end;
    int64_t winter_s, summer_s;

    if (strchr(s, ',') == NULL)
        return true; /* the clock is not changed any more */
    skip_abbreviation(&s);
    if (!read_time(&s, 24, &winter_s))
        return false;
    skip_abbreviation(&s);
    summer_s = winter_s - HOUR_S;
    if ((*s != ',' && !read_time(&s, 24, &summer_s)) || !read_yearly(&s, &begin) ||
        !read_yearly(&s, &end))
        return false;
    for (int64_t year = FIRST_YEAR - 1; year <= ZONE_LAST_YEAR; year++) {
        int64_t begin_s = local_time_in(&begin, year) + winter_s;
        int64_t end_s = local_time_in(&end, year) + summer_s;

        if (end_s < begin_s) /* south of the equator */
            add_change(b, end_s, -winter_s);
        add_change(b, begin_s, -summer_s);
        add_change(b, end_s, -winter_s);
    }
    return *s == '\0';
}

/* ---- the file: a block with times of 32 bits, one with times of 64 bits, the last line ---- */

static int64_t big_endian(const unsigned char *p, size_t len)
{
    int64_t value = p[0] < 128 ? p[0] : p[0] - 256;

    for (size_t i = 1; i < len; i++)
        value = value * 256 + p[i];
    return value;
}

struct block {
    size_t len, time_count, type_count;
    const unsigned char *times, *time_types, *types;
};

static bool read_block(const unsigned char *p, size_t len, size_t time_bytes, struct block *b)
{
    enum { UT_FLAGS, STANDARD_FLAGS, LEAP_SECONDS, TIMES, TYPES, NAMES, COUNTS };
    size_t n[COUNTS];

    if (len < HEADER_BYTES || memcmp(p, "TZif", 4) != 0)
        return false;
    for (size_t i = 0; i < COUNTS; i++)
        if ((n[i] = (size_t)big_endian(p + 20 + 4 * i, 4)) > FILE_MAX)
            return false;
    b->len = HEADER_BYTES + n[TIMES] * (time_bytes + 1) + n[TYPES] * TYPE_BYTES + n[NAMES] +
             n[STANDARD_FLAGS] + n[UT_FLAGS];
    if (b->len > len || n[TYPES] == 0 || n[LEAP_SECONDS] > 0) /* our clock counts no leap seconds */
        return false;
    b->time_count = n[TIMES];
    b->type_count = n[TYPES];
    b->times = p + HEADER_BYTES;
    b->time_types = b->times + n[TIMES] * time_bytes;
    b->types = b->time_types + n[TIMES];
    return true;
}

static int64_t offset_of_type(const struct block *block, size_t type)
{
    return big_endian(block->types + type * TYPE_BYTES, 4);
}

static bool add_listed(struct zone_builder *b, const struct block *block)
{
    for (size_t i = 0; i < block->type_count; i++)
        if (llabs(offset_of_type(block, i)) > OFFSET_MAX_S)
            return false;
    b->zone.first_offset_ms = offset_of_type(block, 0) * 1000;
    for (size_t i = 0; i < block->time_count; i++) {
        if (block->time_types[i] >= block->type_count)
            return false;
        add_change(b, big_endian(block->times + 8 * i, 8),
                   offset_of_type(block, block->time_types[i]));
    }
    return true;
}

int zone_parse(struct arena *arena, const unsigned char *bytes, size_t len, struct zone *ret_zone)
{
    const size_t years = ZONE_LAST_YEAR - FIRST_YEAR + 2;
    struct zone_builder b = {.last_s = INT64_MIN,
                             .from_s = days_from_date(FIRST_YEAR, 1, 1) * DAY_S,
                             .until_s = days_from_date(ZONE_LAST_YEAR + 1, 1, 1) * DAY_S};
    struct block old, block;
    const char *rule;
    size_t end;

    if (!read_block(bytes, len, 4, &old) || !read_block(bytes + old.len, len - old.len, 8, &block))
        return -EINVAL;
    end = old.len + block.len;
    if (len < end + 2 || bytes[end] != '\n' || bytes[len - 1] != '\n')
        return -EINVAL;
    rule = arena_strndup(arena, (const char *)bytes + end + 1, len - end - 2);
    b.changes = arena_take(arena, (block.time_count + 2 * years) * sizeof *b.changes);
    if (!rule || !b.changes)
        return -ENOMEM;
    if (!add_listed(&b, &block) || !add_later_years(&b, rule))
        return -EINVAL;
    b.zone.changes = b.changes;
    *ret_zone = b.zone;
    return 0;
}

const char *zone_folder(void)
{
    const char *folder = getenv("TZDIR");

    return folder && *folder ? folder : "/usr/share/zoneinfo";
}

/*
 * Can `name` be a time zone? It must have no dot, so that it names no file outside the folder. It
 * must start with a capital, which excludes "localtime".
 */
static bool is_zone_name(const char *name)
{
    return *name >= 'A' && *name <= 'Z' && name[strspn(name, LETTERS "0123456789/_+-")] == '\0';
}

static int read_zone_file(struct arena *arena, const char *name, struct zone *ret_zone)
{
    const char *path = arena_printf(arena, "%s/%s", zone_folder(), name);
    FILE *file = path ? fopen(path, "rbe") : NULL;
    unsigned char *bytes;
    int code = -ENOMEM;

    if (!file)
        return path ? -ENOENT : -ENOMEM;
    bytes = malloc(FILE_MAX);
    if (bytes)
        code = zone_parse(arena, bytes, fread(bytes, 1, FILE_MAX, file), ret_zone);
    free(bytes);
    (void)fclose(file);
    return code;
}

int zone_load(struct arena *arena, const char *name, struct zone *ret_zone)
{
    struct zone zone = {0};
    int code = 0;

    if (strcmp(name, "UTC") != 0)
        code = is_zone_name(name) ? read_zone_file(arena, name, &zone) : -ENOENT;
    zone.name = name;
    if (code == 0)
        *ret_zone = zone;
    return code;
}
