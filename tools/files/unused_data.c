#include "tools/files/unused_data.h"

#include <stdio.h>

#include "adapters/base/quote.h"
#include "adapters/base/words.h"

static bool has_data_key(const struct node *map)
{
    static const char *const keys[] = {"metrics", "model",  "hooks", "timeline",
                                       "faults",  "world",  "runs",  "profile",
                                       "deviate", "comply", NULL};

    for (const char *const *key = keys; *key; key++)
        if (node_get(map, *key))
            return true;
    return false;
}

static bool has_data(const struct node *root)
{
    const struct node *map = root;

    for (size_t i = 0; map && !has_data_key(map); i++)
        map = node_item(node_get(root, "canaries"), i);
    return map != NULL;
}

/* Find a profile other than the default one, in the scenario or its runs. NULL if there is none. */
static const char *other_profile(const struct node *root)
{
    const struct node *map = root;

    for (size_t i = 0; map; map = node_item(node_get(root, "runs"), i++)) {
        const char *profile = node_str(node_get(map, "profile"));

        if (profile && !is_same_text(profile, "default"))
            return profile;
    }
    return NULL;
}

/* Check whether the command simulates its own traffic in place of the file's. */
static bool ignores_data(const struct args *args, const char *path)
{
    if (is_same_text(args->verb->name, "diff"))
        return args->value_count >= 2 &&
               (is_same_text(path, args->values[0]) || is_same_text(path, args->values[1]));
    return is_one_of(args->verb->name, (const char *const[]){"sweep", "mutate", "audit", NULL});
}

static bool ignores_profile(const struct args *args)
{
    return is_one_of(args->verb->name, (const char *const[]){"prove", "explain", NULL}) &&
           !args_has(args, "profile");
}

void unused_data_note(const struct args *args, const char *path, const struct node *root)
{
    static bool is_told;
    struct strbuf line = STRBUF_INIT;

    if (is_told || node_get(root, "kind"))
        return;
    if (ignores_data(args, path) && has_data(root)) {
        strbuf_adds(&line, "the data of scenarios such as ");
        quote_line(&line, path);
        strbuf_adds(&line, " is ignored; 'coalmine simulate --set' tries settings on it");
    } else if (ignores_profile(args) && other_profile(root)) {
        strbuf_adds(&line, "the profile of scenario ");
        quote_line(&line, path);
        strbuf_adds(&line, " is ignored; to use it, pass --profile ");
        quote_line(&line, other_profile(root));
    }
    is_told = line.len > 0;
    if (is_told)
        fprintf(stderr, "coalmine %s: %s\n", args->verb->name, strbuf_str(&line));
    strbuf_release(&line);
}
