/* tools/scenario/read/editor.h — change a scenario's Canaries, as if their files had been edited. */
#ifndef COALMINE_SCENARIO_EDITOR_H
#define COALMINE_SCENARIO_EDITOR_H

#include "adapters/base/json.h"
#include "adapters/yaml/node.h"

struct canary_editor {
    /* Return the changed Canary, allocated in `arena`, or NULL to keep it. */
    struct node *(*edit)(void *ctx, const struct document *canary, struct arena *arena);
    void *ctx;
    /* A list of metrics and webhooks that the scenario may name even if its Canaries lack them. */
    const cJSON *other_names;
};

#endif
