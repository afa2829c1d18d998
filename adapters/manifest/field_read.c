#include "adapters/manifest/field_read.h"

#include <stdlib.h>

#include "adapters/base/json.h"
#include "adapters/manifest/mesh_shape.h"

/* ---- one value ---- */

static bool is_given(const struct node *n)
{
    return n != NULL && n->kind != NODE_NULL;
}

const char *canary_field_string(struct reader *r, const struct node *n, const struct place *at)
{
    const char *text = "";

    reader_string(r, n, at, &text);
    return text;
}

/* Check that the field is a Go duration, and return it as text. */
const char *canary_field_duration(struct reader *r, const struct node *n, const struct place *at)
{
    const char *text = canary_field_string(r, n, at);
    int64_t ns;

    if (*text)
        reader_duration(r, n, at, &ns);
    return text;
}

int64_t canary_field_int(struct reader *r, const struct node *n, const struct place *at)
{
    int32_t value = 0;

    reader_int(r, n, at, &value);
    return value;
}

static int64_t canary_field_int64(struct reader *r, const struct node *n, const struct place *at)
{
    int64_t value = 0;

    reader_int64(r, n, at, &value);
    return value;
}

bool canary_field_bool(struct reader *r, const struct node *n, const struct place *at)
{
    bool value = false;

    reader_bool(r, n, at, &value);
    return value;
}

static const cJSON *canary_field_tree(struct reader *r, const struct node *n,
                                      const struct shape *shape)
{
    cJSON *given, *tree;

    if (!is_given(n))
        return NULL;
    given = node_to_json(n);
    if (given == NULL)
        abort(); /* base/json_build.h says why */
    tree = shape_decode(shape, given);
    json_free(given);
    return arena_adopt(r->arena, tree, json_release) ? tree : NULL;
}

#define FIELD_TEXT (n && n->kind == NODE_STRING ? n->text : "")
#define FIELD_FLAG (n && n->kind == NODE_BOOL && n->u.boolean)
#define FIELD_INT64 canary_field_int64(r, n, &here)
#define FIELD_TREE(shape) canary_field_tree(r, n, &(shape))

const cJSON *canary_field_match(struct reader *r, const struct node *n, const struct place *at)
{
    static const char *const names[] = {"headers", "queryParams", "sourceLabels", NULL};

    if (!is_given(n) || !reader_expect(r, n, at, NODE_LIST))
        return NULL;
    for (uint32_t i = 0; i < n->u.list.count; i++)
        reader_object(r, n->u.list.items[i], &(const struct place){at, NULL, i}, names);
    return canary_field_tree(r, n, &SHAPE_OF_ISTIO_MATCH);
}

/* ---- objects ---- */

struct object_ref canary_field_ref(struct reader *r, const struct node *map, const struct place *at)
{
    static const char *const names[] = {REF_FIELDS(FIELD_NAME) NULL};
    struct object_ref ref, *fields = &ref;

    ref.given = is_given(map) && reader_object(r, map, at, names);
    REF_FIELDS(FIELD_READ)
    if (ref.given)
        reader_missing(r, map, at, "name");
    return ref;
}

struct object_ref canary_field_target(struct reader *r, const struct node *map,
                                      const struct place *at)
{
    struct object_ref ref = canary_field_ref(r, map, at);
    const struct resource *taken_for =
        target_traits(canary_target_kind(ref.kind, ref.api_version))->resource;
    const char *kinds[TARGET_KIND_COUNT + 1];

    if (ref.given)
        reader_missing(r, map, at, "kind");
    if (*ref.kind && strcmp(ref.kind, taken_for->kind) != 0) {
        target_kind_names(kinds);
        reader_unknown_word(r, node_get(map, "kind"), PLACE(at, "kind"), "target kind", kinds);
    }
    return ref;
}

struct scaler_ref canary_field_scaler(struct reader *r, const struct node *map,
                                      const struct place *at)
{
    static const char *const names[] = {SCALER_FIELDS(FIELD_NAME) NULL};
    struct scaler_ref scaler, *fields = &scaler;

    scaler.given = is_given(map) && reader_object(r, map, at, names);
    SCALER_FIELDS(FIELD_READ)
    return scaler;
}

struct service_spec canary_field_service(struct reader *r, const struct node *map,
                                         const struct place *at)
{
    static const char *const names[] = {SERVICE_FIELDS(FIELD_NAME) NULL};
    struct service_spec service, *fields = &service;

    if (is_given(map))
        reader_object(r, map, at, names);
    SERVICE_FIELDS(FIELD_READ)
    return service;
}

struct affinity_spec canary_field_affinity(struct reader *r, const struct node *map,
                                           const struct place *at)
{
    static const char *const names[] = {AFFINITY_FIELDS(FIELD_NAME) NULL};
    struct affinity_spec affinity, *fields = &affinity;

    affinity.given = is_given(map) && reader_object(r, map, at, names);
    AFFINITY_FIELDS(FIELD_READ)
    if (affinity.given)
        reader_missing(r, map, at, "cookieName");
    return affinity;
}
