/* The part of `coalmine status NAME` that shows the pods of both versions. */
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "tools/client/status_words.h"

static void add_restarts(struct strbuf *line, const cJSON *of)
{
    int64_t restarts = json_int(of, "restarts", 0);

    if (restarts > 0)
        strbuf_addf(line, ", %lld restart%s", (long long)restarts, restarts == 1 ? "" : "s");
}

static void add_pod(struct status_rows *rows, const cJSON *pod)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_adds(&line, "  ");
    quote_line(&line, json_text(pod, "name"));
    strbuf_adds(&line, json_bool(pod, "ready", false) ? "  ready" : "  not ready");
    strbuf_adds(&line, json_bool(pod, "hasUsers", false) ? ", has traffic" : ", no traffic");
    add_restarts(&line, pod);
    if (json_str(pod, "restartCause")) {
        strbuf_adds(&line, " (last: ");
        quote_line(&line, json_text(pod, "restartCause"));
        strbuf_addc(&line, ')');
    }
    if (json_str(pod, "trouble")) {
        strbuf_adds(&line, "; ");
        quote_line(&line, json_text(pod, "trouble"));
    }
    status_add_row(rows, &line);
}

/*
 * Check whether a pod needs its own line, because the line of its version does not describe it
 * fully.
 */
static bool stands_out(const cJSON *pod, const cJSON *side)
{
    int64_t with_users = json_int(side, "withUsers", 0);

    return !json_bool(pod, "ready", false) || json_int(pod, "restarts", 0) > 0 ||
           (with_users > 0 && with_users < json_int(side, "ready", 0));
}

static void add_side(struct status_rows *rows, const char *role, const cJSON *side)
{
    struct strbuf line = STRBUF_INIT;
    const cJSON *images = json_get(side, "images"), *pod;
    int64_t count = json_int(side, "count", 0), outdated = json_int(side, "outdated", 0);
    const char *before_images = outdated > 0 ? " (changing to " : " (";

    if (!cJSON_IsObject(side))
        return;
    strbuf_addf(&line, "%-7s  ", json_str_or(side, "role", role));
    quote_line(&line, json_text(side, "workload"));
    for (const cJSON *image = build_members(images); image; image = image->next) {
        strbuf_adds(&line, image == images->child ? before_images : ", ");
        quote_line(&line, json_text(images, image->string));
        strbuf_adds(&line, image->next ? "" : ")");
    }
    if (count == 0)
        strbuf_adds(&line, ": no pods");
    else
        strbuf_addf(&line, ": %lld of %lld ready", (long long)json_int(side, "ready", 0),
                    (long long)count);
    if (count > 0 && cJSON_IsNumber(json_get(side, "withUsers")))
        strbuf_addf(&line, ", %lld with traffic", (long long)json_int(side, "withUsers", 0));
    add_restarts(&line, side);
    if (count > 0 && outdated > 0)
        strbuf_addf(&line, "; %lld still %s the previous version", (long long)outdated,
                    outdated == 1 ? "runs" : "run");
    status_add_row(rows, &line);
    cJSON_ArrayForEach(pod, json_get(side, "pods"))
    {
        if (stands_out(pod, side))
            add_pod(rows, pod);
    }
}

void status_add_pods(struct status_rows *rows, const cJSON *pods)
{
    struct strbuf line = STRBUF_INIT;

    add_side(rows, "primary", json_get(pods, "primary"));
    add_side(rows, "canary", json_get(pods, "canary"));
    quote_line(&line, json_text(pods, "problem"));
    status_add_row(rows, &line);
}
