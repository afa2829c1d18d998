/* Any text as a template's query: it has a count or a reason, and a count is a valid query. */
#include <assert.h>
#include <stdint.h>

#include "adapters/metrics/promql/promql_text.h"
#include "adapters/metrics/queries/query_count.h"
#include "adapters/metrics/template/model.h"
#include "tests/support/operator_stack.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Fill the template in and parse it. Returns NULL if either fails. */
static const struct promql_tree *tree_of(struct arena *arena, const char *text,
                                         const struct metric_spec *m)
{
    const struct spec spec = {.name = "web", .ns = "shop", .target_name = "web"};
    const struct metric_model model = metric_model_of(arena, &spec, m);
    const char *unused, *query = metric_render(arena, text, &model, &unused);
    const char *sent = query ? promql_as_sent(arena, query, false) : nullptr;

    return sent ? promql_tree(arena, sent, strlen(sent)) : nullptr;
}

static int try_input(const uint8_t *data, size_t size)
{
    static const struct pair variables[] = {{"codes", "5.."}, {"quantile", "0.95"}};
    const struct metric_spec m = {.interval = "1m", .variables = variables, .variable_count = 2};
    struct arena *arena = arena_new(0);
    const char *text = arena_strndup(arena, size > 0 ? (const char *)data : "", size);
    const struct query_count count = query_count_of(arena, text, &m);

    assert((count.query == nullptr) != (count.why_not == nullptr));
    if (count.query) {
        assert(count.may_widen && count.is_about_requests);
        assert(strstr(count.query, "[{{ interval }}]"));
        assert(!tree_of(arena, text, &m) || tree_of(arena, count.query, &m));
    }
    arena_free(arena);
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    return on_operator_stack(try_input, data, size);
}
