#include "adapters/operator/target_version.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/time.h"
#include "adapters/manifest/salvage.h"
#include "engine/hash.h"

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
    const struct object_reader *source; /* if it is set, it replaces `kube` */
    const cJSON *target; /* if it is at hand, nothing is requested */
    struct strbuf images;
    bool has_no_replicas, reports_failure;
    bool has_failed; /* an object may exist, and cannot be read */
};

static bool reports_failure(const cJSON *target)
{
    const cJSON *status = json_get(target, "status");

    return json_int(status, "observedGeneration", 0) >=
               json_int(json_get(target, "metadata"), "generation", 0) &&
           strcmp(json_text(condition_find(status, "Progressing"), "status"), "False") == 0;
}

static int get_object(void *self, const struct resource *resource, const char *ns, const char *name,
                      cJSON **ret_object, struct strbuf *reterr_text)
{
    struct reading *r = self;
    struct kube_error unused;
    const cJSON *container;
    int code = 0;

    if (r->target)
        *ret_object = build_copy(r->target);
    else if (r->source)
        code = r->source->get(r->source->self, resource, ns, name, ret_object, reterr_text);
    else
        code = kube_get(r->kube, resource, ns, name, ret_object, &unused);
    r->has_failed |= code != 0 && code != -ENOENT;
    if (code != 0 || r->images.len > 0)
        return code;
    r->has_no_replicas = json_int(json_get(*ret_object, "spec"), "replicas", 1) == 0;
    r->reports_failure = reports_failure(*ret_object);
    cJSON_ArrayForEach(container,
                       json_at(*ret_object, "spec", "template", "spec", "containers", NULL))
    {
        strbuf_addf(&r->images, "%s%s", r->images.len ? ", " : "", json_text(container, "image"));
    }
    return 0;
}

static void read_configs(const struct workload_request *q, struct target_version *version)
{
    const struct reading *reading = q->world->self;
    struct strbuf unused = STRBUF_INIT;
    cJSON *configs = NULL;

    version->knows_configs = workload_configs(q, &configs, &unused) == 0 && !reading->has_failed;
    version->configs = configs_revision(configs);
    json_free(configs);
    strbuf_release(&unused);
}

static struct target_version read_version(struct reading reading, const cJSON *canary,
                                          bool with_configs)
{
    const bool is_default = condition_find(json_get(canary, "status"), "InSync") != NULL ||
                            !json_at(canary, "status", "lastAppliedSpec", NULL);
    const struct deviations profile = is_default ? PROFILE_DEFAULT : PROFILE_FLAGGER_1_44;
    const struct canary_options lenient = {.lenient = true, .deviations = profile};
    const struct workload_options options = {.deviations = profile};
    struct arena *arena = arena_new(0);
    const struct object_reader world = {&reading, get_object};
    cJSON *state = state_parse(canary);
    struct target_seen seen = target_seen_read(state);
    struct canary decoded;
    const struct workload_request q = {
        .canary = &decoded, .object = canary, .options = &options, .world = &world, .seen = &seen};
    struct target_version version = {0};
    struct strbuf unused = STRBUF_INIT;
    struct diags diags;
    bool dropped;
    int code;

    json_free(state);
    if (arena == NULL)
        return version;
    diags_init(&diags, arena);
    code = canary_read(arena, &diags, document_of_json(arena, "", canary), &lenient, &decoded);
    if (code != 0 && code != -ENOMEM) /* abort works with a broken spec too */
        code = canary_salvage(arena, arena, &diags, canary, &lenient, &decoded, &dropped);
    if (code == 0 && workload_revision(&q, version.revision, &unused) == 0)
        snprintf(version.images, sizeof version.images, "%s", strbuf_str(&reading.images));
    else
        *version.revision = '\0';
    version.has_no_replicas = reading.has_no_replicas;
    version.reports_failure = reading.reports_failure;
    if (with_configs && *version.revision)
        read_configs(&q, &version);
    diags_release(&diags);
    strbuf_release(&unused);
    strbuf_release(&reading.images);
    arena_free(arena);
    return version;
}

struct target_version target_version_of(const cJSON *target, const cJSON *canary)
{
    return read_version((struct reading){.target = target}, canary, false);
}

struct target_version target_version_read(struct kube_client *kube, const cJSON *canary)
{
    return read_version((struct reading){.kube = kube}, canary, false);
}

struct target_version target_version_read_with_configs(struct kube_client *kube,
                                                       const cJSON *canary)
{
    return read_version((struct reading){.kube = kube}, canary, true);
}

struct target_version target_version_read_from(const struct object_reader *source,
                                               const cJSON *canary)
{
    return read_version((struct reading){.source = source}, canary, true);
}

/* ---- comparing it with the status ---- */

bool revision_is_held_restart(const char *revision, const cJSON *canary)
{
    cJSON *record = release_record_parse(json_get(canary, "status"));
    const bool is_held = *revision && strcmp(revision, json_text(record, "heldRestart")) == 0;

    json_free(record);
    return is_held;
}

/*
 * Has no operator seen this version yet? A running operator reacts to a deploy within a second: it
 * updates InSync at rest, and otherwise restarts the release.
 */
bool target_version_is_unseen(const struct target_version *version, const cJSON *canary)
{
    const cJSON *status = json_get(canary, "status"), *in_sync = condition_find(status, "InSync");
    const char *reason = json_text(in_sync, "reason");
    const bool is_applied = strcmp(version->revision, json_text(status, "lastAppliedSpec")) == 0;
    const bool is_promoted = strcmp(version->revision, json_text(status, "lastPromotedSpec")) == 0;

    if (*version->revision == '\0')
        return false;
    if (strcmp(json_text(in_sync, "status"), "True") == 0 || strcmp(reason, "Rejected") == 0)
        return !is_applied && !is_promoted && !revision_is_held_restart(version->revision, canary);
    return strcmp(reason, "Releasing") == 0 && !is_applied &&
           strcmp(json_text(status, "phase"), phase_name(PHASE_PROGRESSING)) == 0 &&
           held_read(status).reason == FOR_NOTHING;
}

struct release_id release_id_of(const char *name)
{
    const size_t len = strcspn(name, ".");

    /* The target is hashed as text_revision() does it, so it can be compared with a status. */
    return (struct release_id){.target = *name ? fnv1a_64(FNV1A_64_INIT, name, len) : 0,
                               .configs = text_revision(name + len)};
}

bool release_fits(const char *meant, const char *release)
{
    return release_id_fits(release_id_of(meant), release_id_of(release));
}

static ms_t replaced_ago_ms(const cJSON *status, int64_t now_ms)
{
    cJSON *record = release_record_parse(status);
    const cJSON *before = cJSON_GetArrayItem(json_get(record, "earlier"), 0);
    const bool has_replaced =
        before && !json_get(before, "result") && !json_get(record, "replacedPromotion");
    const ms_t ago_ms = has_replaced ? llabs(now_ms - json_time(record, "began")) : MS_NEVER;

    json_free(record);
    return ago_ms;
}

struct command_facts command_facts_read(const cJSON *canary, int64_t now_ms)
{
    const cJSON *status = json_get(canary, "status");
    struct command_facts f = {.replaced_ago_ms = replaced_ago_ms(status, now_ms)};
    char shown[RELEASE_NAME_SIZE];

    status_read(canary, &f.status);
    release_read(canary, shown);
    f.shown = release_id_of(shown);
    f.is_pending = strcmp(json_text(condition_find(status, "InSync"), "reason"), "Pending") == 0;
    return f;
}

bool release_was_just_replaced(const cJSON *canary, const char *target, int64_t now_ms)
{
    struct command_facts f = command_facts_read(canary, now_ms);

    f.target = release_id_of(target);
    return promote_is_ambiguous(&f);
}
