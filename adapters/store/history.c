#include "adapters/store/history.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#include "adapters/base/json_build.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/time.h"
#include "adapters/store/sql.h"

#define TIME_MAX_MS (DAY_MS * 366 * 8000)

static size_t value_count(const struct history *h)
{
    return (size_t)h->count * history_column_count(h);
}

/*
 * Compress a history's values. Returns a buffer that the caller frees, or NULL. The lowest bytes of
 * all values come first, which is the same on every machine and compresses well.
 */
static void *pack(const struct history *h, size_t *ret_len)
{
    size_t count = value_count(h), room = ZSTD_compressBound(4 * count);
    unsigned char *bytes = malloc(4 * count + 1);
    void *packed = bytes ? malloc(room) : NULL;

    for (size_t byte = 0; packed && byte < 4; byte++)
        for (size_t i = 0; i < count; i++)
            bytes[byte * count + i] = (unsigned char)(h->values[i] >> 8 * byte);
    *ret_len = packed ? ZSTD_compress(packed, room, bytes, 4 * count, 1) : 0;
    free(bytes);
    if (!ZSTD_isError(*ret_len))
        return packed;
    free(packed);
    return NULL;
}

/* Check that no slot has more failures than requests, or more slow requests at a higher bound. */
static bool is_consistent(const struct history *h)
{
    for (uint32_t column = HISTORY_FAILED; column < HISTORY_SLOWER + h->bound_count; column++) {
        const uint32_t *part = history_column(h, column), *whole = history_column(h, column - 1);

        for (uint32_t i = 0; column != HISTORY_TIMED && i < h->count; i++)
            if (part[i] > whole[i])
                return false;
    }
    return true;
}

/*
 * Decompress and check a history's values. Only their length tells whether there is a column of
 * means. Returns 0, -EINVAL or -ENOMEM.
 */
static int unpack(struct history *h, const void *packed, size_t len)
{
    unsigned char *bytes;
    size_t count;
    int rc;

    h->has_means = ZSTD_getFrameContentSize(packed, len) == 4 * (value_count(h) + h->count);
    count = value_count(h);
    bytes = malloc(4 * count + 1);
    rc = bytes ? history_allocate(h) : -ENOMEM;
    if (rc == 0 && ZSTD_decompress(bytes, 4 * count, packed, len) != 4 * count)
        rc = -EINVAL;
    for (size_t i = 0; rc == 0 && i < count; i++)
        h->values[i] = bytes[i] | (uint32_t)bytes[count + i] << 8 |
                       (uint32_t)bytes[2 * count + i] << 16 | (uint32_t)bytes[3 * count + i] << 24;
    free(bytes);
    if (rc == 0 && !is_consistent(h))
        rc = -EINVAL;
    if (rc != 0)
        history_release(h);
    return rc;
}

int history_put(sqlite3 *db, const struct history_label *label, const struct history *h)
{
    struct strbuf bounds = STRBUF_INIT;
    sqlite3_stmt *st = NULL;
    size_t len;
    void *packed = pack(h, &len);
    int rc = -ENOMEM;

    strbuf_addc(&bounds, '[');
    for (uint32_t b = 0; b < h->bound_count; b++)
        strbuf_addf(&bounds, "%s%.17g", b ? "," : "", h->bounds_ms[b]);
    strbuf_addc(&bounds, ']');
    if (packed && !bounds.failed) {
        sqlite3_prepare_v2(db, "REPLACE INTO histories VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", -1,
                           &st, NULL);
        sqlite3_bind_text(st, 1, label->canary, -1, SQLITE_STATIC);
        sqlite3_bind_text(st, 2, label->queries, -1, SQLITE_STATIC);
        sqlite3_bind_text(st, 3, label->metrics, -1, SQLITE_STATIC);
        sqlite3_bind_int64(st, 4, h->start_ms);
        sqlite3_bind_int64(st, 5, h->step_ms);
        sqlite3_bind_int64(st, 6, h->scrape_ms);
        sqlite3_bind_int64(st, 7, h->count);
        sqlite3_bind_text(st, 8, strbuf_str(&bounds), -1, SQLITE_STATIC);
        sqlite3_bind_blob64(st, 9, packed, len, SQLITE_STATIC);
        sqlite3_bind_text(st, 10, label->server, -1, SQLITE_STATIC);
        rc = sqlite3_step(st) == SQLITE_DONE ? 0 : -EIO;
        sqlite3_finalize(st);
    }
    free(packed);
    strbuf_release(&bounds);
    return rc;
}

static bool read_bounds(struct history *h, const char *text)
{
    cJSON *list = json_parse(text, strlen(text), NULL);
    bool ok = cJSON_IsArray(list) && cJSON_GetArraySize(list) <= HISTORY_BOUNDS_MAX;

    for (const cJSON *b = ok ? list->child : NULL; ok && b; b = b->next) {
        ok = cJSON_IsNumber(b) &&
             b->valuedouble > (h->bound_count > 0 ? h->bounds_ms[h->bound_count - 1] : 0);
        h->bounds_ms[h->bound_count++] = b->valuedouble;
    }
    json_free(list);
    return ok;
}

static int read_row(sqlite3_stmt *st, bool values, struct history *ret_history)
{
    int64_t count = sqlite3_column_int64(st, 5);
    struct history h = {.start_ms = sqlite3_column_int64(st, 2),
                        .step_ms = sqlite3_column_int64(st, 3),
                        .scrape_ms = sqlite3_column_int64(st, 4),
                        .count = (uint32_t)count};
    int rc = 0;

    if (count < 1 || count > HISTORY_SLOTS_MAX || h.start_ms < 0 || h.start_ms > TIME_MAX_MS ||
        h.step_ms < 1000 || h.step_ms > DAY_MS || h.scrape_ms < 0 || h.scrape_ms > DAY_MS ||
        !read_bounds(&h, sql_column_text(st, 6)))
        return -EINVAL;
    if (values) {
        const void *packed = sqlite3_column_blob(st, 7);

        rc = unpack(&h, packed, (size_t)sqlite3_column_bytes(st, 7));
    }
    if (rc == 0)
        *ret_history = h;
    return rc;
}

int history_get(sqlite3 *db, struct arena *arena, struct history_label *label, bool values,
                struct history *ret_history)
{
    sqlite3_stmt *st = NULL;
    int rc = -ENOENT;

    sqlite3_prepare_v2(db,
                       "SELECT queries, metrics, start_ms, step_ms, scrape_ms, slots, bounds_ms, "
                       "counts, server FROM histories WHERE canary = ?1 AND (?2 IS NULL OR queries "
                       "IN (?2, '')) ORDER BY rowid DESC LIMIT 1",
                       -1, &st, NULL);
    sqlite3_bind_text(st, 1, label->canary, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, label->queries, -1, SQLITE_STATIC);
    if (st && sqlite3_step(st) == SQLITE_ROW) {
        label->queries = arena_strdup(arena, sql_column_text(st, 0));
        label->metrics = arena_strdup(arena, sql_column_text(st, 1));
        label->server = arena_strdup(arena, sql_column_text(st, 8));
        rc = label->queries && label->metrics && label->server ? read_row(st, values, ret_history)
                                                               : -ENOMEM;
    }
    sqlite3_finalize(st);
    return rc;
}

const char *history_name_of_period(struct arena *arena, const char *canary, ms_t from_ms,
                                   ms_t until_ms)
{
    char from[KUBE_TIME_MAX], until[KUBE_TIME_MAX];

    return arena_printf(arena, "%s@%s/%s", canary, kube_time_format(from, from_ms),
                        kube_time_format(until, until_ms));
}

#define OF_ANY_PERIOD                                                                              \
    "SELECT canary, start_ms, start_ms + slots * step_ms AS end_ms FROM histories WHERE (canary "  \
    "= ?1 OR instr(canary, ?1 || '@') = 1) AND queries IN (?2, '') "

static sqlite3_stmt *select_periods(sqlite3 *db, const char *sql, const struct history_label *label)
{
    sqlite3_stmt *st = NULL;

    sqlite3_prepare_v2(db, sql, -1, &st, NULL);
    sqlite3_bind_text(st, 1, label->canary, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, label->queries, -1, SQLITE_STATIC);
    return st;
}

/*
 * Return the name of the stored history that contains `at_ms` and covers the most of `from_ms` to
 * `until_ms`, or NULL. Fetched histories win over generated ones. An incident's own history wins a
 * tie, so that a later audit does not change the incident's result.
 */
const char *history_name_around(sqlite3 *db, struct arena *arena, const struct history_label *label,
                                ms_t at_ms, ms_t from_ms, ms_t until_ms)
{
    sqlite3_stmt *st = select_periods(
        db,
        OF_ANY_PERIOD "AND start_ms < ?3 AND ?3 < end_ms ORDER BY queries = '', min(end_ms, ?5) - "
                      "max(start_ms, ?4) DESC, canary = ?1, rowid DESC LIMIT 1",
        label);
    const char *name = NULL;

    sqlite3_bind_int64(st, 3, at_ms);
    sqlite3_bind_int64(st, 4, from_ms);
    sqlite3_bind_int64(st, 5, until_ms);
    if (st && sqlite3_step(st) == SQLITE_ROW)
        name = arena_strdup(arena, sql_column_text(st, 0));
    sqlite3_finalize(st);
    return name;
}

/*
 * Find an incident's stored history, and the row of `history_notes` whose key begins with that
 * history's queries. Prefer a history that covers more of the hour after `at_ms`. Returns false if
 * there is none.
 */
bool history_find_incident(sqlite3 *db, struct arena *arena, ms_t at_ms, ms_t lead_ms,
                           struct history_label *label, const char **note_key)
{
    sqlite3_stmt *st = select_periods(
        db,
        "SELECT canary, h.queries, n.queries, start_ms + slots * step_ms AS end_ms, abs(1000 * "
        "strftime('%s', substr(canary, length(?1) + 2, 20)) + ?4 - ?3) AS distance_ms FROM "
        "histories AS h JOIN history_notes AS n USING (canary) WHERE instr(canary, ?1 || '@') = 1 "
        "AND instr(n.queries, h.queries || char(10)) = 1 AND distance_ms <= 3600000 AND ?3 < "
        "end_ms ORDER BY h.queries != ?2, min(end_ms, ?3 + 3600000) DESC, distance_ms, end_ms "
        "DESC, n.queries != ?5, n.rowid DESC LIMIT 1",
        label);
    bool found;

    sqlite3_bind_int64(st, 3, at_ms);
    sqlite3_bind_int64(st, 4, lead_ms);
    sqlite3_bind_text(st, 5, *note_key, -1, SQLITE_STATIC);
    found = st && sqlite3_step(st) == SQLITE_ROW;
    if (found) {
        label->canary = or_abort(arena_strdup(arena, sql_column_text(st, 0)));
        label->queries = or_abort(arena_strdup(arena, sql_column_text(st, 1)));
        *note_key = or_abort(arena_strdup(arena, sql_column_text(st, 2)));
    }
    sqlite3_finalize(st);
    return found;
}

bool history_newest_period(sqlite3 *db, const struct history_label *label, ms_t *ret_from_ms,
                           ms_t *ret_until_ms)
{
    sqlite3_stmt *st = select_periods(db, OF_ANY_PERIOD "ORDER BY rowid DESC LIMIT 1", label);
    const bool found = st && sqlite3_step(st) == SQLITE_ROW && sqlite3_column_int64(st, 1) >= 0 &&
                       sqlite3_column_int64(st, 1) < sqlite3_column_int64(st, 2) &&
                       sqlite3_column_int64(st, 2) <= TIME_MAX_MS;

    if (found) {
        *ret_from_ms = sqlite3_column_int64(st, 1);
        *ret_until_ms = sqlite3_column_int64(st, 2);
    }
    sqlite3_finalize(st);
    return found;
}

const char *history_next_period(sqlite3 *db, struct arena *arena, const char *canary,
                                const char *after, ms_t *ret_from_ms)
{
    sqlite3_stmt *st = NULL;
    const char *name = NULL;

    sqlite3_prepare_v2(
        db,
        "SELECT canary, 1000 * strftime('%s', substr(canary, length(?1) + 2, 20)) AS from_ms "
        "FROM histories WHERE canary > ?2 AND instr(canary, ?1 || '@') = 1 AND from_ms > 0 ORDER "
        "BY canary LIMIT 1",
        -1, &st, NULL);
    sqlite3_bind_text(st, 1, canary, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, after, -1, SQLITE_STATIC);
    if (st && sqlite3_step(st) == SQLITE_ROW && strcmp(sql_column_text(st, 0), after) > 0) {
        name = arena_strdup(arena, sql_column_text(st, 0));
        *ret_from_ms = sqlite3_column_int64(st, 1);
    }
    sqlite3_finalize(st);
    return name;
}

bool history_any(sqlite3 *db, const char *server)
{
    static const char sql[] = "SELECT 1 FROM histories WHERE ?1 IS NULL OR server = ?1";
    sqlite3_stmt *st = NULL;
    bool any = sqlite3_prepare_v2(db, sql, -1, &st, NULL) == SQLITE_OK &&
               sqlite3_bind_text(st, 1, server, -1, SQLITE_STATIC) == SQLITE_OK &&
               sqlite3_step(st) == SQLITE_ROW;

    sqlite3_finalize(st);
    return any;
}

int history_note_put(sqlite3 *db, const char *canary, const char *queries, const char *json)
{
    sqlite3_stmt *st = NULL;
    int rc;

    sqlite3_prepare_v2(db, "REPLACE INTO history_notes VALUES (?, ?, ?)", -1, &st, NULL);
    sqlite3_bind_text(st, 1, canary, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, queries, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 3, json, -1, SQLITE_STATIC);
    rc = sqlite3_step(st) == SQLITE_DONE ? 0 : -EIO;
    sqlite3_finalize(st);
    return rc;
}

const char *history_note_get(sqlite3 *db, struct arena *arena, const char *canary,
                             const char *queries)
{
    sqlite3_stmt *st = NULL;
    const char *json = NULL;

    sqlite3_prepare_v2(db, "SELECT json FROM history_notes WHERE canary = ? AND queries = ?", -1,
                       &st, NULL);
    sqlite3_bind_text(st, 1, canary, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, queries, -1, SQLITE_STATIC);
    if (st && sqlite3_step(st) == SQLITE_ROW)
        json = arena_strdup(arena, sql_column_text(st, 0));
    sqlite3_finalize(st);
    return json;
}
