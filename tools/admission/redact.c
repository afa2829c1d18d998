#include "tools/admission/redact.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "adapters/base/json_build.h"
#include "adapters/base/json_node.h"
#include "adapters/base/secrets.h"
#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"

/*
 * Check whether `name` is a map whose values are passed on to a webhook, a query or a route's
 * headers.
 */
static bool is_handed_on(const char *name)
{
    static const char *const maps[] = {"metadata", "templateVariables", "add", "set", NULL};

    return name && is_one_of(name, maps);
}

/*
 * Add the value of a header or query match, as in `authorization: {exact: Bearer …}`, to `s` if it
 * may be a secret. Most cookies only choose a route, so for them the cookie's name decides, not the
 * header's.
 */
static void add_match(struct secrets *s, const char *name, const char *value)
{
    secrets_add_suspect(s, strcasecmp(name, "cookie") == 0 ? "" : name, value);
}

static void find_in_matches(struct secrets *s, const cJSON *matches)
{
    for (const cJSON *match = build_members(matches); match; match = match->next)
        for (const cJSON *v = build_members(match); v; v = v->next)
            if (cJSON_IsString(v))
                add_match(s, match->string, v->valuestring);
}

/* Look for a secret in the annotation `testers`, which is a header match of the form NAME=VALUE. */
static void find_in_testers(struct secrets *s, const cJSON *canary)
{
    char *name = build_dup(
        json_text(json_at(canary, "metadata", "annotations", NULL), ANNOTATION_PREFIX "testers"));
    char *value = name + strcspn(name, "=:");

    if (*value) {
        *value++ = '\0';
        add_match(s, name, value + strspn(value, " "));
    }
    free(name);
}

static void find_secrets(struct secrets *s, const cJSON *parent)
{
    for (const cJSON *v = parent ? parent->child : NULL; v; v = v->next) {
        if (is_same_text(v->string, "headers") || is_same_text(v->string, "queryParams"))
            find_in_matches(s, v);
        if (!cJSON_IsString(v))
            find_secrets(s, v);
        else if (v->string && is_handed_on(parent->string))
            secrets_add_suspect(s, v->string, v->valuestring);
        else if (is_same_text(v->string, "url") || is_same_text(v->string, "metricsServer"))
            secrets_add_url(s, v->valuestring);
    }
}

void redact_reasons(cJSON *reasons, const cJSON *canary)
{
    struct secrets *secrets = secrets_new();
    struct strbuf text = STRBUF_INIT;

    find_secrets(secrets, json_get(canary, "spec"));
    find_in_testers(secrets, canary);
    for (cJSON *reason = reasons->child; reason; reason = reason->next) {
        strbuf_clear(&text);
        strbuf_adds(&text, reason->valuestring);
        secrets_hide(secrets, &text);
        json_node_set_text(reason, strbuf_str(&text));
    }
    strbuf_release(&text);
    secrets_free(secrets);
}
