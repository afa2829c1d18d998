#include "tools/report/share.h"

#include "adapters/flight/pod_words.h"

enum share_kind { SHARE_WEIGHT, SHARE_UNKNOWN_PODS, SHARE_PODS };

bool share_is_by_pods(struct drawing *d)
{
    return drawing_has_column(d, "pod_shares", "share") &&
           drawing_number(d, "SELECT 1 FROM pod_shares WHERE run = ?1 AND canary = ?2", 0) > 0;
}

bool share_is_of_matches(struct drawing *d)
{
    return drawing_number(
               d, "SELECT strategy = 'ab-testing' FROM canaries WHERE run = ?1 AND canary = ?2",
               0) > 0;
}

static enum share_kind find_split(struct drawing *d, int weight, double until_s,
                                  struct pod_split *ret_split)
{
    enum share_kind kind = SHARE_WEIGHT;
    sqlite3_stmt *st;

    if (!share_is_by_pods(d))
        return kind;
    st = drawing_query(d, "SELECT canary_pods, primary_pods FROM pod_shares JOIN runs USING (run) "
                          "WHERE run = ?1 AND canary = ?2 AND weight = ?3 AND "
                          "(at_ms - epoch_ms) / 1000.0 <= ?4 ORDER BY seq DESC LIMIT 1");
    sqlite3_bind_int(st, 3, weight);
    sqlite3_bind_double(st, 4, until_s);
    if (drawing_next(d, st)) {
        *ret_split = (struct pod_split){sqlite3_column_int(st, 0), sqlite3_column_int(st, 1)};
        kind = ret_split->canary > 0 && ret_split->primary > 0 ? SHARE_PODS : SHARE_UNKNOWN_PODS;
    }
    sqlite3_finalize(st);
    return kind;
}

int share_percent(struct drawing *d, int weight, double until_s)
{
    struct pod_split split;

    return find_split(d, weight, until_s, &split) == SHARE_PODS ? pod_split_percent(split) : weight;
}

void share_add_words(struct drawing *d, struct strbuf *out, int weight, double until_s)
{
    struct pod_split split;
    const enum share_kind kind = find_split(d, weight, until_s, &split);
    struct arena *arena = kind == SHARE_PODS ? arena_new(0) : NULL;
    const char *words = arena ? pod_split_words(arena, split) : NULL;

    if (words)
        strbuf_adds(out, words);
    else if (share_is_of_matches(d))
        strbuf_addf(out, "%d%% of matching requests", weight);
    else
        strbuf_addf(out, kind == SHARE_WEIGHT ? "%d%% of the traffic" : "weight %d", weight);
    arena_free(arena);
}
