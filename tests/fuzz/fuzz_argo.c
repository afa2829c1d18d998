/* Bytes through `check --argo` and `convert`. What `convert` writes must be readable. */
#include <stdint.h>
#include <stdlib.h>

#include "tools/argo/convert.h"
#include "tools/check/check.h"
#include "tools/convert/convert.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct check *check = check_new(&(struct check_options){.argo = true});
    struct arena *arena = arena_new(0);
    struct objects all = {.arena = arena};
    struct strbuf out = STRBUF_INIT, talk = STRBUF_INIT;
    struct conversion c = {.provider = size % 2 ? "istio" : NULL, .all = &all, .talk = &talk};
    struct documents docs;
    struct diags diags;

    (void)check_add(check, "fuzz.yaml", (const char *)data, size);
    check_finish(check);
    check_free(check);
    diags_init(&diags, arena);
    if (node_parse_all(arena, &diags, "fuzz.yaml", (const char *)data, size, NULL, &docs) == 0)
        for (size_t i = 0; i < docs.count; i++)
            (void)objects_add_document(&all, &docs.items[i], (struct object){0});
    if (objects_index(&all) && argo_has_rollout(&all) && convert_rollouts(&c, &out) == 0 &&
        node_parse_all(arena, &diags, "out", strbuf_str(&out), out.len, NULL, &docs) != 0)
        abort();
    diags_release(&diags);
    strbuf_release(&out);
    strbuf_release(&talk);
    arena_free(arena);
    return 0;
}
