/*
 * What the page asks of its server while somebody types or looks: one answer of the editor, and one
 * row of the table, of which there may be thousands.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/ui/internal.h"
#include "tools/ui/play.h"
#include "bench/count.h"

#define ROWS 200

static _Noreturn void die(const char *what)
{
    fprintf(stderr, "bench_ui: %s\n", what);
    exit(4);
}

static char *read_all(const char *path, size_t *ret_len)
{
    FILE *f = fopen(path, "rb");
    char *text = calloc(1, 1 << 20);

    if (!f || !text)
        die(path);
    *ret_len = fread(text, 1, (1 << 20) - 1, f);
    fclose(f);
    return text;
}

static int play(void)
{
    struct strbuf question = STRBUF_INIT, answer = STRBUF_INIT;
    size_t len;
    char *yaml = read_all("bench/typical.yaml", &len);

    strbuf_adds(&question, "{\"yaml\":");
    strbuf_add_json(&question, yaml, len);
    strbuf_adds(&question, "}");
    COUNT_TOGGLE;
    if (play_answer(&answer, NULL, strbuf_str(&question), question.len) != 200)
        die("the editor's question is refused");
    COUNT_TOGGLE;
    strbuf_release(&question);
    strbuf_release(&answer);
    free(yaml);
    return count_done(1);
}

/* A rollout under way with its Events, as a cluster has it. */
static int row(void)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT}, .now_ms = 1};
    struct kube_config *config = kube_config_plain("http://127.0.0.1:1", NULL);
    struct kube_client *client = kube_client_new(config, NULL, clock_real(), NULL);
    struct kube_cache_options events = {.watch = {.resource = &RESOURCE_EVENT},
                                        .keep = canary_events_trim};
    struct kube_cache *cache = kube_cache_new(client, &events);
    const struct watch_sink *sink = kube_cache_sink(cache);
    size_t len;
    char *text = read_all("tests/fuzz/corpus/ui/01", &len);
    cJSON *input = json_parse(text, len, NULL);

    sink->list_begin(sink->ctx);
    for (const cJSON *e = json_get(input, "events")->child; e; e = e->next)
        sink->list_item(sink->ctx, json_copy(e));
    sink->list_end(sink->ctx, "1");
    COUNT_TOGGLE;
    for (int i = 0; i < ROWS; i++) {
        struct outlook o;
        cJSON *built;

        if (outlook_read(&o, &options, json_get(input, "canary"), cache) != 0 ||
            o.forecast.tick_count == 0)
            die("no rollout is under way");
        built = build_row(&o);
        json_free(built);
        outlook_release(&o);
    }
    COUNT_TOGGLE;
    json_free(input);
    kube_cache_free(cache);
    kube_client_free(client);
    kube_config_free(config);
    free(text);
    return count_done(ROWS);
}

int main(int argc, char **argv)
{
    if (argc > 1)
        return strcmp(argv[1], "play") == 0 ? play() : row();
    count_at_most("ui-play", argv[0], "play", 150e6); /* a tenth of a second of a slow core */
    count_at_most("ui-row", argv[0], "row", 1e6);     /* a second for 2,000 of them */
    return 0;
}
