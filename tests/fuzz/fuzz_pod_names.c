/* Any answers about pods: a ReplicaSet that `audit` finds in them can stand in a query. */
#include <assert.h>

#include "tests/fuzz/prometheus_of_bytes.h"
#include "tools/audit/fetch/fetching.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void hold(struct arena *arena, const struct replica_set *set)
{
    const char *query = arena_printf(arena, "up{%s}", set->matcher);
    const struct promql_tree *tree = query ? promql_tree(arena, query, strlen(query)) : NULL;

    assert(set->name[strspn(set->name, "abcdefghijklmnopqrstuvwxyz0123456789.-")] == '\0');
    assert(arena_failed(arena) || (tree && tree->matchers && !tree->matchers->next));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct spec spec = {.target_name = "shop"};
    const struct primary_series series = {.spec = &spec};
    const struct fetch_request request = {.series = &series,
                                          .incident_ms = PROMETHEUS_NOW_MS - DAY_MS / 2};
    struct arena *arena = arena_new(0);
    struct prometheus_of_bytes p;

    if (prometheus_of_bytes_init(&p, arena, data, size)) {
        struct fetch_server server = {
            .http = &p.http, .clock = p.clock, .since_ms = DAY_MS, .until_ms = PROMETHEUS_NOW_MS};
        struct fetching f = {.server = &server, .arena = arena, .provider = p.provider};
        struct audit_replica_sets sets;

        if (replica_sets_ask(&f, &request, "requests_total{pod=~\"shop-.+\"}", size % 2 == 1,
                             &sets) == 0) {
            for (uint32_t i = 0; i < sets.count; i++)
                hold(arena, &sets.items[i]);
        }
        fetching_drop_rows(&f);
    }
    arena_free(arena);
    return 0;
}
