/*
 * What a cluster says of a rollout, as the page takes it: a Canary and its Events, whatever stands
 * in them, give an answer that is JSON and tells of no time before the present.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "tools/status/detail.h"
#include "tools/ui/play.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define NOW_MS 1767225600000 /* 2026-01-01 */

/* Nobody is asked: the cache wants to know the time. */
static struct kube_client *client(void)
{
    static struct kube_client *c;

    if (c == NULL)
        c = kube_client_new(kube_config_plain("http://127.0.0.1:1", NULL), NULL, clock_real(),
                            NULL);
    return c;
}

static struct kube_cache *cache_of(const cJSON *events)
{
    struct kube_cache_options options = {.watch = {.resource = &RESOURCE_EVENT},
                                         .keep = canary_events_trim};
    struct kube_cache *cache = kube_cache_new(client(), &options);
    const struct watch_sink *sink = kube_cache_sink(cache);

    sink->list_begin(sink->ctx);
    for (const cJSON *e = events ? events->child : NULL; e; e = e->next)
        sink->list_item(sink->ctx, json_copy(e));
    sink->list_end(sink->ctx, "1");
    return cache;
}

static void look(const cJSON *canary, const cJSON *events)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = NOW_MS};
    struct kube_cache *cache = cache_of(events);
    struct outlook o;

    if (outlook_read(&o, &options, canary, cache) == 0) {
        cJSON *detail = detail_build(&o, NULL, NULL), *again;
        char *text = json_print(detail);

        assert(text && o.next_ms >= 0);
        again = json_parse(text, strlen(text), NULL);
        assert(cJSON_IsObject(again));
        json_free(again);
        free(text);
        json_free(detail);
    }
    outlook_release(&o);
    kube_cache_free(cache);
}

/* The same bytes as a question of the editor. */
static void play(const uint8_t *data, size_t size)
{
    struct strbuf out = STRBUF_INIT;
    int status = play_answer(&out, NULL, (const char *)data, size);
    cJSON *answer = json_parse(strbuf_str(&out), out.len, NULL);

    assert(status == 200 || status == 400);
    assert(cJSON_IsObject(answer) && (status == 200) == (json_get(answer, "findings") != NULL));
    json_free(answer);
    strbuf_release(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    cJSON *input = size < 65536 ? json_parse((const char *)data, size, NULL) : NULL;

    if (json_get(input, "canary"))
        look(json_get(input, "canary"), json_get(input, "events"));
    else if (size < 65536)
        play(data, size);
    json_free(input);
    return 0;
}
