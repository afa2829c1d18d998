#include "adapters/store/deploys.h"

#include <sqlite3.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/store/sql.h"

/*
 * Parse the note of the last fetch of a history, or return NULL. Its key begins with the history's
 * queries. The caller frees the result.
 */
static cJSON *newest_survey(sqlite3 *db, const struct history_label *label)
{
    sqlite3_stmt *st = nullptr;
    cJSON *survey = nullptr;

    sqlite3_prepare_v2(db,
                       "SELECT json FROM history_notes WHERE canary = ?1 AND instr(queries, ?2 || "
                       "char(10)) = 1 ORDER BY rowid DESC LIMIT 1",
                       -1, &st, nullptr);
    sqlite3_bind_text(st, 1, label->canary, -1, SQLITE_STATIC);
    sqlite3_bind_text(st, 2, label->queries, -1, SQLITE_STATIC);
    if (st && sqlite3_step(st) == SQLITE_ROW)
        survey = json_parse(sql_column_text(st, 0), strlen(sql_column_text(st, 0)), nullptr);
    sqlite3_finalize(st);
    return survey;
}

struct deploy_times history_deploys_get(sqlite3 *db, struct arena *arena,
                                        const struct history_label *label)
{
    cJSON *survey = newest_survey(db, label);
    const cJSON *stored = json_get(survey, "deploys"), *list = json_get(stored, "list");
    struct deploy_times all = {
        .is_listed = cJSON_IsArray(list),
        .has_primary = json_bool(stored, "hasPrimary", false),
        .items = or_abort(arena_alloc(arena, (json_count(list) + 1) * sizeof *all.items))};

    for (const cJSON *d = all.is_listed ? list->child : nullptr; d && all.is_listed;
         d = d->next) {
        const struct deploy_time time = {json_time(d, "from"), json_time(d, "until")};

        all.items[all.count++] = time;
        all.is_listed = time.from_ms > 0 && time.until_ms > time.from_ms;
    }
    json_free(survey);
    return all.is_listed ? all : (struct deploy_times){};
}
