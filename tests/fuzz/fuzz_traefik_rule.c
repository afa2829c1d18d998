/* Any text as the rule of an IngressRoute: it has alternatives, and each has a path. */
#include <assert.h>
#include <stdint.h>

#include "adapters/router/traefik_rule.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(0);
    const char *text = arena_strndup(arena, size > 0 ? (const char *)data : "", size);
    struct traefik_terms terms;

    assert(text);
    traefik_rule_read(arena, text, &terms);
    assert(terms.count > 0);
    assert(terms.count <= TRAEFIK_TERMS_MAX);
    for (size_t i = 0; i < terms.count; i++) {
        assert(terms.items[i].host != NULL);
        assert(terms.items[i].path[0] == '/');
    }
    arena_free(arena);
    return 0;
}
