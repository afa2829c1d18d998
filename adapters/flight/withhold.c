#include "adapters/flight/withhold.h"

#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/json_build.h"
#include "adapters/base/json_node.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/http/url_text.h"
#include "adapters/manifest/annotations.h"

#define TESTERS ANNOTATION_PREFIX "testers"
#define GATE_PATH "/gate/check"

/* Withhold every text below `parent` that is within a member with one of these names. */
static void withhold_members(cJSON *parent, const char *const *names, bool is_within)
{
    for (cJSON *v = parent ? parent->child : NULL; v; v = v->next) {
        const bool is_withheld = is_within || (v->string && is_one_of(v->string, names));

        if (is_withheld && cJSON_IsString(v))
            json_node_set_text(v, WITHHELD);
        withhold_members(v, names, is_withheld);
    }
}

/* The annotation has the form NAME=VALUE or NAME: VALUE. */
static void withhold_testers(cJSON *annotations)
{
    const char *text = json_text(annotations, TESTERS);
    const int name_len = (int)strcspn(text, "=:");

    if (text[name_len] != '\0')
        build_set(annotations, TESTERS, build_strf("%.*s=hidden", name_len, text));
    else if (name_len > 0)
        build_set(annotations, TESTERS, build_str(WITHHELD));
}

void withhold_routing_tokens(cJSON *canary)
{
    static const char *const places[] = {"headers", "queryParams", NULL};

    withhold_members(json_get(canary, "spec"), places, false);
    withhold_testers(json_at(canary, "metadata", "annotations", NULL));
}

/*
 * Keep a URL's scheme and host. The dashboard knows a load tester by the path of its gate, and by
 * whether it has credentials, so that path and a placeholder for the credentials stay too.
 */
static void withhold_url(cJSON *url)
{
    const char *text = url->valuestring, *host = url_find_credentials(text, strlen(text)).user;
    const char *path = host + strcspn(host, "/?#\\");
    const bool is_gate = host > text && strcmp(path, GATE_PATH) == 0;
    struct strbuf plain = STRBUF_INIT, shown = STRBUF_INIT;

    url_text_add(&plain, text, is_gate ? (size_t)(path - text) : strlen(text));
    if (is_gate && !plain.failed)
        strbuf_addf(&shown, "%.*s%s%s" GATE_PATH, (int)(host - text), text,
                    strchr(host, '@') ? "hidden@" : "", strbuf_str(&plain) + (host - text));
    json_node_set_text(url, strbuf_str(is_gate ? &shown : &plain));
    strbuf_release(&plain);
    strbuf_release(&shown);
}

static void withhold_urls(cJSON *parent)
{
    static const char *const places[] = {"url", "metricsServer", NULL};

    for (cJSON *v = parent ? parent->child : NULL; v; v = v->next) {
        if (cJSON_IsString(v) && *v->valuestring && v->string && is_one_of(v->string, places))
            withhold_url(v);
        withhold_urls(v);
    }
}

void withhold_all_values(cJSON *canary)
{
    static const char *const places[] = {"metadata", "templateVariables", "annotations", NULL};
    cJSON *annotations = json_at(canary, "metadata", "annotations", NULL);

    withhold_urls(json_get(canary, "spec")); /* first, because metadata may have a member `url` */
    withhold_members(json_get(canary, "spec"), places, false);
    withhold_routing_tokens(canary);
    for (cJSON *v = cJSON_IsObject(annotations) ? annotations->child : NULL; v; v = v->next)
        if (cJSON_IsString(v) && !starts_with(v->string, ANNOTATION_PREFIX))
            json_node_set_text(v, WITHHELD);
}
