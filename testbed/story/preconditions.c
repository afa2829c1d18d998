#include "testbed/story/preconditions.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/json_scan.h"
#include "adapters/operator/pause_all.h"
#include "adapters/operator/stored.h"

static bool has_method(const struct http_request *req, const char *method)
{
    return req->method && strcmp(req->method, method) == 0;
}

/* Does the patch set a command for one Canary, and nothing else? `pause --all` also sets a mark. */
static bool is_single_command(const cJSON *patch)
{
    const cJSON *metadata = json_get(patch, "metadata");
    const cJSON *annotations = json_get(metadata, "annotations");

    for (const cJSON *a = build_members(annotations); a; a = a->next) {
        if (strcmp(a->string, cJSON_IsNull(a) ? PAUSED_WITH_ALL : COMMAND_ANNOTATION) != 0)
            return false;
    }
    return json_str(annotations, COMMAND_ANNOTATION) && json_count(patch) == 1 &&
           json_count(metadata) == 1;
}

/* May this write go without a precondition? Each exception stands below its reason. */
static bool is_exception(const struct http_request *req, const cJSON *body,
                         struct deviations deviations)
{
    /* A dry run stores nothing. */
    if (strstr(req->url, "dryRun=All"))
        return true;
    /* Only its sender counts an Event up. */
    if (has_method(req, "PATCH") && strstr(req->url, "/events/"))
        return true;
    /* A person's command must never fail on a conflict, and the newest command wins. */
    if (has_method(req, "PATCH") && strstr(req->url, "/canaries/") && is_single_command(body))
        return true;
    /* A Keptn Analysis has a random name, and lives for one query of ours. */
    if (has_method(req, "DELETE") && strstr(req->url, "/apis/metrics.keptn.sh/"))
        return true;
    /* Flagger overwrites its copies of configs, and so does its profile. */
    if (has_method(req, "PUT") &&
        (strstr(req->url, "/configmaps/") || strstr(req->url, "/secrets/")))
        return !deviations_have(&deviations, DEV_FENCED_COPIES);
    /* Flagger deletes Skipper's canary Ingress without reading it, and so does its profile. */
    return has_method(req, "DELETE") && strstr(req->url, "/ingresses/") &&
           !deviations_have(&deviations, DEV_SAFE_SHARING);
}

static bool skip_value(struct json_scanner *s)
{
    struct json_token t, name;
    bool first = true;

    if (!json_scan_value(s, &t))
        return false;
    if (t.kind != TOKEN_OBJECT && t.kind != TOKEN_ARRAY)
        return true;
    while (t.kind == TOKEN_OBJECT ? json_scan_member(s, first, &name) : json_scan_item(s, first)) {
        if (!skip_value(s))
            return false;
        first = false;
    }
    return !s->failed;
}

/* Move to the value of the next object's member `name`. */
static bool enter_member(struct json_scanner *s, const char *name)
{
    struct json_token t;

    if (!json_scan_value(s, &t) || t.kind != TOKEN_OBJECT)
        return false;
    for (bool first = true; json_scan_member(s, first, &t); first = false) {
        if (t.len == strlen(name) && memcmp(t.text, name, t.len) == 0)
            return true;
        if (!skip_value(s))
            break;
    }
    return false;
}

/* Most bodies have their resourceVersion near the start, and need not be parsed whole. */
static bool begins_with_version(const struct http_request *req)
{
    struct json_scanner s = {.at = req->body, .end = req->body + req->body_len};
    struct json_token version;

    return enter_member(&s, "metadata") && enter_member(&s, "resourceVersion") &&
           json_scan_value(&s, &version) && version.kind == TOKEN_STRING && version.len > 0;
}

bool request_lacks_precondition(const struct http_request *req, struct deviations deviations)
{
    const bool deletes = has_method(req, "DELETE");
    const cJSON *given;
    cJSON *body;
    bool lacks;

    if (!deletes && !has_method(req, "PUT") && !has_method(req, "PATCH"))
        return false;
    if (!deletes && req->body && begins_with_version(req))
        return false;
    body = req->body ? json_parse(req->body, req->body_len, NULL) : NULL;
    given = json_get(body, deletes ? "preconditions" : "metadata");
    lacks = !*json_text(given, "resourceVersion") && !(deletes && *json_text(given, "uid")) &&
            !is_exception(req, body, deviations);
    json_free(body);
    return lacks;
}
