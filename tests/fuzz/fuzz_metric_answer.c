/*
 * Any bytes as the answer of any metric server: a value, no values, or an error with a text. The
 * first byte picks the provider, the second the status.
 */
#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/metrics/providers/provider_int.h"

#define KEYS_MAX 16
#define NOW_MS 1700000000000

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static size_t provider_count(void)
{
    size_t count = 0;

    while (metric_providers[count].type)
        count++;
    assert(count > 0);
    return count;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct metric_secret secrets[KEYS_MAX];
    static const int statuses[] = {200, 202, 404, 500};
    struct metric_provider_spec spec = {.address = "https://made-up.prometheus.monitor.azure.com",
                                        .region = "eu-west-1",
                                        .has_secret = true,
                                        .secret = secrets,
                                        .interval = "1m"};
    struct http_response r = {0};
    struct arena *a = arena_new(0);
    struct metric_provider *p;
    struct metric_answer answer;
    const char *why = NULL;

    if (size >= 2) {
        const struct provider_entry *e = &metric_providers[data[0] % provider_count()];

        spec.type = e->type;
        for (const struct provider_key *k = e->ops->keys; k && k->name; k++)
            secrets[spec.secret_count++] = (struct metric_secret){k->name, "1"};
        r.status = statuses[data[1] % 4];
        r.body_len = size - 2;
        r.body = malloc(r.body_len + 1);
        assert(r.body);
        memcpy(r.body, data + 2, r.body_len);
        r.body[r.body_len] = '\0';
        p = metric_provider_new(a, &spec, &why);
        assert(p);
        p->query = data[1] & 4 ? "SELECT mean(v) FROM e GROUP BY time(1m)"
                               : "from(bucket: \"b\") |> aggregateWindow(every: 1m, fn: mean)";
        metric_provider_answer(p, &r, NOW_MS, a, &answer);
        assert(answer.outcome != ANSWER_VALUE ||
               (answer.from_ms <= answer.to_ms && answer.points > 0));
        assert(answer.outcome == ANSWER_VALUE || (answer.text && *answer.text));
        if (p->ops->next_page) {
            struct evidence none;
            const char *next;

            evidence_init(&none, a, NOW_MS, 60000);
            next = p->ops->next_page(p, &r, &none);
            assert(!next || *next);
        }
        metric_provider_online_answer(p, &r, a);
        if (metric_provider_has_ranges(p)) {
            struct metric_values range;

            metric_provider_range_answer(p, &r, a, &range);
            assert(range.error ? *range.error : range.count == 0 || range.values);
        }
        free(r.body);
    }
    arena_free(a);
    return 0;
}
