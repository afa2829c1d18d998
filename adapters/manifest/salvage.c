#include "adapters/manifest/salvage.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/defaults.h"
#include "adapters/manifest/in_place.h"
#include "adapters/manifest/targets.h"
#include "engine/num.h"

/* ---- what is wrong ---- */

const char *canary_first_mistake(struct arena *arena, const struct diags *diags)
{
    const struct diag *first = diags->count ? &diags->items[0] : NULL;
    const char *path = first && first->path ? first->path : "";
    const bool points_to_copy = first && first->hint_kind == HINT_USE_COPY_MODE;

    return arena_printf(arena, INVALID_SPEC "%s%s%s%s%s", path, *path ? ": " : "",
                        first ? first->what : "cannot be read", points_to_copy ? "; " : "",
                        points_to_copy ? first->hint : "");
}

const char *canary_contradiction(struct arena *arena, const struct canary *canary)
{
    const struct object_spec *objects = &canary->objects;
    const struct affinity_spec *a = &objects->analysis.affinity;
    bool knative_target = target_traits(objects->target_kind)->has_revisions,
         knative = strcmp(objects->provider, "knative") == 0;

    if (knative_target && !knative)
        return arena_printf(arena,
                            INVALID_SPEC "can't use %s provider with Knative Service as target",
                            objects->provider);
    if (knative && !knative_target)
        return arena_printf(arena,
                            INVALID_SPEC "can't use %s/%s as target if provider is set to knative",
                            objects->target.api_version, objects->target.kind);
    if (knative_target && objects->scaler.given)
        return INVALID_SPEC "can't use autoscaler with Knative Service";
    if (*a->cookie_name != '\0' && strcmp(a->cookie_name, a->primary_cookie_name) == 0)
        return INVALID_SPEC "can't use the same cookie name for both primary and cookie name; "
                            "please update them to be different";
    return NULL;
}

/* ---- what is left ---- */

static bool has_mistake(const struct diags *diags, const char *key)
{
    for (size_t i = 0; i < diags->count; i++)
        if (diags->items[i].path && strstr(diags->items[i].path, key))
            return true;
    return false;
}

/*
 * Copy the Canary without the annotations that have errors in `diags`. The other policy annotations
 * stay, so that the bake time still applies and an observe-only metric still decides nothing. Those
 * for statistical tests depend on each other, so `keep_judges` keeps or drops all of them.
 */
static cJSON *without_wrong_annotations(const cJSON *canary, const struct diags *diags,
                                        bool keep_judges)
{
    const cJSON *all = json_at(canary, "metadata", "annotations", NULL);
    cJSON *bare = build_copy(canary),
          *kept = keep_judges && all ? build_copy(all) : build_object(NULL);

    for (const char *const *key = annotation_keys; *key; key++) {
        json_remove(kept, *key);
        if (!has_mistake(diags, *key))
            build_set(kept, *key, build_copy(json_get(all, *key)));
    }
    build_set(build_child(bare, "metadata"), "annotations", kept);
    return bare;
}

static cJSON *without_annotations(const cJSON *canary)
{
    cJSON *bare = build_copy(canary);

    json_remove(json_get(bare, "metadata"), "annotations");
    return bare;
}

/*
 * Copy a Canary whose analysis cannot be run. The copy has no annotations, and its analysis has
 * only an interval and a threshold. That is enough to revert a deleted Canary or to end a release.
 */
static cJSON *without_checks(const cJSON *canary)
{
    cJSON *bare = without_annotations(canary), *spec = build_child(bare, "spec");
    const cJSON *analysis = canary_analysis_json(spec);
    const char *interval = json_text(analysis, "interval"), *unit;
    int64_t threshold = json_int(analysis, "threshold", 0), ns;
    size_t unit_len;
    bool valid = duration_parse(interval, strlen(interval), &ns, &unit, &unit_len) == DURATION_OK;
    cJSON *left =
        build_object("interval", build_str(valid ? interval : "1m"), "threshold",
                     build_int(threshold > 0 && threshold <= INT32_MAX ? threshold : 1), NULL);

    json_remove(spec, "canaryAnalysis");
    build_set(spec, CANARY_ANALYSIS, left);
    return bare;
}

int canary_salvage(struct arena *scratch, struct arena *arena, struct diags *diags,
                   const cJSON *object, const struct canary_options *options, struct canary *canary,
                   bool *ret_lacks_checks)
{
    const struct object_spec objects = canary->objects;
    /* Without its series, a built-in metric would judge by those of the provider. */
    const int first = has_mistake(diags, ANNOTATION_PREFIX "series") ? 2 : 0;
    int code = -EINVAL;

    for (int attempt = first; attempt < 3 && code == -EINVAL; attempt++) {
        cJSON *bare = attempt < 2 ? without_wrong_annotations(object, diags, attempt == 0)
                                  : without_checks(object);

        *ret_lacks_checks = attempt == 2;
        code = canary_read(arena, diags, document_to_read(scratch, arena, bare), options, canary);
        json_free(bare);
    }
    if (*ret_lacks_checks)
        canary->objects = objects; /* keep the objects of the whole spec */
    return code;
}

/* ---- Canaries that are too large ---- */

#define BYTES_MAX (256u << 10)
#define VALUE_BYTES 32 /* what each value counts, beside its text and its name */
#define CUT_MARK "coalmine.dev/too-large"

size_t manifest_size(const cJSON *v)
{
    size_t size = VALUE_BYTES;

    if (v == NULL)
        return 0;
    size += (v->string ? strlen(v->string) : 0) + (cJSON_IsString(v) ? strlen(v->valuestring) : 0);
    for (const cJSON *c = v->child; c != NULL; c = c->next)
        size += manifest_size(c);
    return size;
}

/*
 * Do the Canary's spec, labels and owners exceed BYTES_MAX? Annotations do not count, because the
 * API server limits them and kubectl copies the spec there.
 */
static bool is_too_large(const cJSON *object)
{
    const cJSON *metadata = json_get(object, "metadata");

    return manifest_size(json_get(object, "spec")) + manifest_size(json_get(metadata, "labels")) +
               manifest_size(json_get(metadata, "ownerReferences")) >
           BYTES_MAX;
}

size_t manifest_node_size(const struct node *n, size_t enough)
{
    size_t size = VALUE_BYTES;

    if (n == NULL)
        return 0;
    size += n->kind == NODE_STRING || n->text_len > VALUE_BYTES ? n->text_len : 0;
    for (size_t i = 0; node_item(n, i) && size <= enough; i++)
        size += manifest_node_size(node_item(n, i), enough);
    for (size_t i = 0; i < node_member_count(n) && size <= enough; i++)
        size += n->u.map.members[i].key_len + manifest_node_size(n->u.map.members[i].value, enough);
    return size;
}

bool canary_document_is_too_large(const struct node *root)
{
    const struct node *metadata = node_get(root, "metadata");

    return manifest_node_size(node_get(root, "spec"), BYTES_MAX) +
               manifest_node_size(node_get(metadata, "labels"), BYTES_MAX) +
               manifest_node_size(node_get(metadata, "ownerReferences"), BYTES_MAX) >
           BYTES_MAX;
}

/*
 * Remove each member of a JSON object that exceeds BYTES_MAX / 8. Nested members go first, so that
 * their parent may stay.
 */
static void drop_large(cJSON *map)
{
    for (cJSON *m = map && cJSON_IsObject(map) ? map->child : NULL, *next; m; m = next) {
        next = m->next;
        drop_large(m);
        if (manifest_size(m) > BYTES_MAX / 8)
            json_free(cJSON_DetachItemViaPointer(map, m));
    }
}

void canary_cut_down(cJSON *object)
{
    cJSON *metadata = json_get(object, "metadata");

    if (!is_too_large(object))
        return;
    json_remove(metadata, "labels");
    json_remove(metadata, "ownerReferences");
    drop_large(json_get(object, "spec"));
    if (!canary_too_large(object))
        build_set(build_child(object, "spec"), CUT_MARK, build_bool(true));
}

const char *canary_too_large(const cJSON *object)
{
    return json_at(object, "spec", CUT_MARK, NULL) ? INVALID_SPEC "it is larger than 256 KiB"
                                                   : NULL;
}
