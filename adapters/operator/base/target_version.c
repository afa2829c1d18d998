#include "adapters/operator/target_version.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/time.h"

#define JUST_REPLACED_MS 30000

struct target_seen target_seen_read(const cJSON *state)
{
    const char *text = json_text(state, "target");
    struct target_seen s = {0};
    uint64_t numbers[4] = {0};
    int count = 0;
    char *end;

    for (; count < 4 && *text; count++, text = end) {
        numbers[count] = strtoull(text, &end, 16);
        if (end == text)
            break; /* not written by us */
    }
    if (count == 4 && numbers[3] <= INT64_MAX)
        s = (struct target_seen){numbers[0], numbers[1], numbers[2], (int64_t)numbers[3], true};
    return s;
}

/* ---- reading the target ---- */

struct reading {
    struct kube_client *kube;
    struct strbuf images;
};

static int get_target(void *self, const struct resource *resource, const char *ns, const char *name,
                      cJSON **ret_object, struct strbuf *reterr_text)
{
    struct reading *r = self;
    struct kube_error unused;
    const cJSON *container;
    const int code = kube_get(r->kube, resource, ns, name, ret_object, &unused);

    (void)reterr_text;
    if (code != 0)
        return code;
    cJSON_ArrayForEach(container,
                       json_at(*ret_object, "spec", "template", "spec", "containers", NULL))
    {
        strbuf_addf(&r->images, "%s%s", r->images.len ? ", " : "", json_text(container, "image"));
    }
    return 0;
}

struct target_version target_version_read(struct kube_client *kube, const cJSON *canary)
{
    const struct canary_options lenient = {.lenient = true};
    const struct workload_options options = {0};
    struct arena *arena = arena_new(0);
    struct reading reading = {kube, STRBUF_INIT};
    const struct object_reader world = {&reading, get_target};
    cJSON *state = state_parse(canary);
    struct target_seen seen = target_seen_read(state);
    struct canary decoded;
    const struct workload_request q = {
        .canary = &decoded, .object = canary, .options = &options, .world = &world, .seen = &seen};
    struct target_version version = {0};
    struct strbuf unused = STRBUF_INIT;
    struct diags diags;

    json_free(state);
    if (arena == NULL)
        return version;
    diags_init(&diags, arena);
    if (canary_read(arena, &diags, document_of_json(arena, "", canary), &lenient, &decoded) == 0 &&
        workload_revision(&q, version.revision, &unused) == 0)
        snprintf(version.images, sizeof version.images, "%s", strbuf_str(&reading.images));
    else
        *version.revision = '\0';
    diags_release(&diags);
    strbuf_release(&unused);
    strbuf_release(&reading.images);
    arena_free(arena);
    return version;
}

/* ---- comparing it with the status ---- */

bool release_fits(const char *meant, const char *release)
{
    size_t len = strlen(meant);

    return len == 0 || *release == '\0' ||
           (strncmp(meant, release, len) == 0 && (release[len] == '\0' || release[len] == '.'));
}

bool release_was_just_replaced(const cJSON *canary, const char *target, int64_t now_ms)
{
    char shown[RELEASE_NAME_SIZE];
    const cJSON *before;
    struct status s;
    cJSON *record;
    bool is_recent;

    status_read(canary, &s);
    if (!is_under_way(&s) || s.phase >= PHASE_PROMOTING)
        return false;
    release_read(canary, shown);
    if (!release_fits(target, shown))
        return true;
    record = release_record_parse(json_get(canary, "status"));
    before = cJSON_GetArrayItem(json_get(record, "earlier"), 0);
    is_recent = before && !json_get(before, "result") &&
                llabs(now_ms - json_time(record, "began")) < JUST_REPLACED_MS;
    json_free(record);
    return is_recent;
}
