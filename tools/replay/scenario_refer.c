/* NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): for realpath */
#define _XOPEN_SOURCE 700
#include "tools/replay/scenario_refer.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/scenario_of.h"
#include "adapters/manifest/place.h"
#include "adapters/yaml/node.h"
#include "tools/args/args.h"

/* The absolute path with a slash at its end; NULL after telling why there is none. */
static const char *resolve(struct arena *arena, const char *path)
{
    char *real = realpath(path, NULL);
    const char *made = real ? arena_printf(arena, "%s%s", real, real[1] ? "/" : "") : NULL;

    if (!real)
        fprintf(stderr, "coalmine scenario: %s: %s\n", path, strerror(errno));
    free(real);
    return made;
}

/* The way from one resolved path to another. */
static cJSON *way_between(const char *from, const char *to)
{
    struct strbuf way = STRBUF_INIT;
    size_t shared = 0;
    cJSON *made;

    for (size_t i = 0; from[i] && from[i] == to[i]; i++)
        shared = from[i] == '/' ? i + 1 : shared;
    for (const char *at = from + shared; *at; at++)
        strbuf_adds(&way, *at == '/' ? "../" : "");
    strbuf_adds(&way, to + shared);
    made = way.len > 0 ? build_strf("%.*s", (int)way.len - 1, strbuf_str(&way)) : build_str(".");
    strbuf_release(&way);
    return made;
}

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

/* An edit during that release would change the policy that is to be tested. */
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
    const char *folder = arena_printf(arena, "%.*s%s", (int)place_of_file(file), file,
                                      place_of_file(file) > 0 ? "/" : ".");
    const char *from = folder ? resolve(arena, folder) : NULL;
    const char *to = from ? resolve(arena, manifests) : NULL;
    cJSON *all = to ? parse(scenario, arena) : NULL;

    if (!all)
        return from && !to ? EXIT_INPUT : EXIT_WORLD;
    refer(all, way_between(from, to));
    strbuf_clear(scenario);
    scenario_print(all, scenario);
    return EXIT_YES;
}
