/* Bytes through `check --argo` and `convert`. What `convert` writes must be readable. */
#include <stdint.h>
#include <stdlib.h>

#include "tools/argo/convert.h"
#include "tools/check/check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct check *check = check_new(&(struct check_options){.argo = true});
    struct argo_conversion c = {.provider = size % 2 ? "istio" : NULL};
    struct arena *arena = arena_new(0);
    struct objects all = {.arena = arena};
    struct documents docs;
    struct diags diags;

    (void)check_add(check, "fuzz.yaml", (const char *)data, size);
    check_finish(check);
    check_free(check);
    diags_init(&diags, arena);
    if (node_parse_all(arena, &diags, "fuzz.yaml", (const char *)data, size, NULL, &docs) == 0)
        for (size_t i = 0; i < docs.count; i++)
            (void)objects_add_document(&all, &docs.items[i], (struct object){0});
    if (argo_has_rollout(&all) && argo_convert(&all, &c) == 0 &&
        node_parse_all(arena, &diags, "out", strbuf_str(&c.out), c.out.len, NULL, &docs) != 0)
        abort();
    diags_release(&diags);
    strbuf_release(&c.out);
    strbuf_release(&c.talk);
    arena_free(arena);
    return 0;
}
