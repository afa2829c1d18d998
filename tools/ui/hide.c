#include "tools/ui/hide.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/json_node.h"
#include "adapters/base/secrets.h"
#include "adapters/base/words.h"
#include "adapters/http/url_text.h"
#include "adapters/yaml/node.h"
#include "adapters/yaml/yaml_out.h"

/* Maps whose values go to somebody else: to a hook, into a query, or into a route's headers. */
static bool is_handed_on(const char *name)
{
    static const char *const maps[] = {"metadata", "templateVariables", "add", "set", NULL};

    return name && is_one_of(name, maps);
}

static void find_secrets(struct secrets *s, const cJSON *parent)
{
    for (const cJSON *v = parent ? parent->child : NULL; v; v = v->next) {
        if (!cJSON_IsString(v))
            find_secrets(s, v);
        else if (v->string && is_handed_on(parent->string))
            secrets_add_suspect(s, v->string, v->valuestring);
        else if (is_same_text(v->string, "url") || is_same_text(v->string, "metricsServer"))
            secrets_add_url(s, v->valuestring);
    }
}

/* The page sends these back to name what it means, and a password may be the same word. */
static bool is_identifier(const cJSON *v)
{
    static const char *const names[] = {"namespace", "name", "version", "action", "gate", NULL};

    return v->string && is_one_of(v->string, names);
}

struct filter {
    struct secrets *secrets;
    bool shortens_addresses;
};

static void hide(const struct filter *f, cJSON *parent)
{
    struct strbuf text = STRBUF_INIT;

    for (cJSON *v = parent ? parent->child : NULL; v; v = v->next) {
        hide(f, v);
        if (!cJSON_IsString(v) || (is_identifier(v) && !is_handed_on(parent->string)))
            continue;
        strbuf_clear(&text);
        strbuf_adds(&text, v->valuestring);
        if (f->shortens_addresses)
            url_text_shorten(&text, NULL);
        secrets_hide(f->secrets, &text);
        if (strcmp(strbuf_str(&text), v->valuestring) != 0)
            json_node_set_text(v, strbuf_str(&text));
    }
    strbuf_release(&text);
}

/* YAML quotes and indents a value, and then the filter would not recognise it. */
static cJSON *build_hidden_yaml(const struct filter *f, const char *yaml)
{
    struct arena *arena = arena_new(0);
    struct strbuf text = STRBUF_INIT;
    struct documents docs = {0};
    struct diags diags;
    cJSON *value = NULL;

    diags_init(&diags, arena);
    if (arena && node_parse_all(arena, &diags, "", yaml, strlen(yaml), NULL, &docs) == 0 &&
        docs.count == 1)
        value = node_to_json(docs.items[0].root);
    hide(f, value);
    if (value)
        yaml_write(&text, value);
    json_free(value);
    value = build_str(strbuf_str(&text));
    strbuf_release(&text);
    diags_release(&diags);
    arena_free(arena);
    return value;
}

void hide_in_answer(cJSON *answer, const cJSON *canary, const struct canary_options *options)
{
    const struct filter f = {secrets_new(), deviates(options, HIDE_CHAT_URL)};
    cJSON *yaml = NULL;

    find_secrets(f.secrets, json_get(canary, "spec"));
    if (json_str(answer, "yaml"))
        yaml = build_hidden_yaml(&f, json_str(answer, "yaml"));
    hide(&f, answer);
    if (yaml)
        build_set(answer, "yaml", yaml);
    secrets_free(f.secrets);
}
