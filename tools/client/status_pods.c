/* The part of `coalmine status NAME` that shows the pods of both versions. */
#include "tools/client/status_print.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/terminal.h"

#define INDENT 8u

static void add_line(struct strbuf *out, struct strbuf *line, const struct status_form *form)
{
    terminal_wrap(out, strbuf_str(line), form->columns, INDENT);
    strbuf_addc(out, '\n');
    strbuf_release(line);
}

static void add_restarts(struct strbuf *line, const cJSON *of)
{
    int64_t restarts = json_int(of, "restarts", 0);

    if (restarts > 0)
        strbuf_addf(line, ", %lld restart%s", (long long)restarts, restarts == 1 ? "" : "s");
}

static void add_pod(struct strbuf *out, const cJSON *pod, const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_adds(&line, "    ");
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
    add_line(out, &line, form);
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

static void add_side(struct strbuf *out, const char *role, const cJSON *side,
                     const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT;
    const cJSON *images = json_get(side, "images"), *pod;
    int64_t count = json_int(side, "count", 0);

    if (!cJSON_IsObject(side))
        return;
    strbuf_addf(&line, "  %-7s  ", json_str_or(side, "role", role));
    quote_line(&line, json_text(side, "workload"));
    for (const cJSON *image = build_members(images); image; image = image->next) {
        strbuf_adds(&line, image == images->child ? " (" : ", ");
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
    add_line(out, &line, form);
    cJSON_ArrayForEach(pod, json_get(side, "pods"))
    {
        if (stands_out(pod, side))
            add_pod(out, pod, form);
    }
}

void status_print_pods(struct strbuf *out, const cJSON *pods, const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT;

    if (!cJSON_IsObject(json_get(pods, "primary")) && !cJSON_IsObject(json_get(pods, "canary")) &&
        !json_str(pods, "problem"))
        return;
    strbuf_adds(out, "\nPods\n");
    add_side(out, "primary", json_get(pods, "primary"), form);
    add_side(out, "canary", json_get(pods, "canary"), form);
    if (json_str(pods, "problem")) {
        strbuf_adds(&line, "  ");
        quote_line(&line, json_text(pods, "problem"));
        add_line(out, &line, form);
    }
}
