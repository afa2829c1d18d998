#include "tools/replay/scenario_refer.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/scenario_of.h"
#include "adapters/yaml/node.h"
#include "tools/args/args.h"
#include "tools/paths/folders.h"

static cJSON *parse(const struct strbuf *scenario, struct arena *arena)
{
    struct documents docs = {NULL, 0};
    struct diags diags;
    int rc;

    diags_init(&diags, arena);
    rc = node_parse_all(arena, &diags, "-", strbuf_str(scenario), scenario->len, NULL, &docs);
    diags_release(&diags);
    return rc == 0 && docs.count > 0 ? node_to_json(docs.items[0].root) : NULL;
}

/* Copy a timeline without its edits, which would change the policy that is to be tested. */
static cJSON *without_edits(const cJSON *timeline)
{
    cJSON *kept = build_list(NULL);

    for (const cJSON *entry = timeline ? timeline->child : NULL; entry; entry = entry->next)
        if (!json_get(entry, "edit"))
            build_append(kept, build_copy(entry));
    return kept;
}

static void refer(cJSON *all, cJSON *path)
{
    const cJSON *metadata = json_at(all, "canary", "metadata", NULL);
    const char *ns = json_str_or(metadata, "namespace", "default");
    const cJSON *phase = json_at(all, "expect", "phase", NULL);

    build_set(all, "canary",
              build_object("from", path, "name",
                           build_strf("%s/%s", ns, json_text(metadata, "name")), "namespace",
                           build_str(ns), NULL));
    build_set(all, "timeline", without_edits(json_get(all, "timeline")));
    build_set(all, "expect", build_object("phase", build_copy(phase), NULL));
}

int scenario_refer(struct strbuf *scenario, const char *file, const char *manifests,
                   struct arena *arena)
{
    const char *folder = path_folder(arena, file);
    const bool has_folder = access(folder, F_OK) == 0;
    const char *path = has_folder ? manifests : NULL;
    cJSON *all;

    if (path && strcmp(path, "-") != 0)
        path = path_from(arena, folder, manifests);
    if (!path) {
        fprintf(stderr, "coalmine scenario: %s: %s\n", has_folder ? manifests : folder,
                strerror(errno));
        return has_folder ? EXIT_INPUT : EXIT_WORLD;
    }
    all = parse(scenario, arena);
    if (!all)
        return EXIT_WORLD;
    refer(all, build_str(path));
    strbuf_clear(scenario);
    scenario_print(all, scenario);
    return EXIT_YES;
}
