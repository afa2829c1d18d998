#include "tools/whatif/set_path.h"

#include <limits.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "engine/num.h"

#define METRICS "analysis.metrics["
#define WEBHOOKS "analysis.webhooks["

/* ---- examples ---- */

/* The search for the field of a Canary that is most like a wrong path. */
struct example {
    struct arena *arena;
    const char *typed;
    const char *best; /* PATH=VALUE */
    int score;
};

static void offer(struct example *e, const char *path, const char *value, int score)
{
    if (score <= e->score)
        return;
    e->best = or_abort(arena_printf(e->arena, "%s=%s", path, value));
    e->score = score;
}

/* Offer the numbers and intervals of a map. Other texts may hold secrets. */
static void offer_fields(struct example *e, const char *path, const cJSON *map, int score)
{
    const char *dot = strrchr(e->typed, '.'), *word = dot ? dot + 1 : e->typed;
    struct strbuf value = STRBUF_INIT;

    for (const cJSON *field = build_members(map); field; field = field->next) {
        const char *const names[] = {field->string, NULL};

        if (!cJSON_IsNumber(field) && strcmp(field->string, "interval") != 0)
            continue;
        strbuf_clear(&value);
        whatif_add_value(&value, field);
        offer(e, or_abort(arena_printf(e->arena, "%s.%s", path, field->string)), strbuf_str(&value),
              score + (nearest_name(word, strlen(word), names) != NULL));
    }
    strbuf_release(&value);
}

static void offer_elements(struct example *e, const cJSON *list, bool removes)
{
    for (const cJSON *item = cJSON_IsArray(list) ? list->child : NULL; item; item = item->next) {
        const char *name = json_text(item, "name");
        const char *path = or_abort(arena_printf(e->arena, "analysis.%s[%s]", list->string, name));
        const int score =
            (strstr(e->typed, name) ? 4 : 0) + (strstr(e->typed, list->string) ? 2 : 0);

        if (removes)
            offer(e, path, "null", score);
        offer_fields(e, or_abort(arena_printf(e->arena, "%s.thresholdRange", path)),
                     json_get(item, "thresholdRange"), score);
        offer_fields(e, path, item, score);
        if (starts_with(path, WEBHOOKS))
            offer(e, or_abort(arena_printf(e->arena, "%s.retries", path)), "2", score);
    }
}

const char *set_path_example(const cJSON *canary, struct arena *arena, const char *typed,
                             const cJSON *value)
{
    const cJSON *analysis = json_at(canary, "spec", "analysis", NULL);
    struct example e = {arena, typed, "analysis.threshold=3", 0};
    struct strbuf quoted = STRBUF_INIT;
    const char *text;

    offer_fields(&e, "analysis", analysis, 0);
    offer_elements(&e, json_get(analysis, "metrics"), cJSON_IsNull(value));
    offer_elements(&e, json_get(analysis, "webhooks"), cJSON_IsNull(value));
    quote_shell(&quoted, e.best);
    text = or_abort(arena_printf(arena, "for example, --set %s", strbuf_str(&quoted)));
    strbuf_release(&quoted);
    return text;
}

/* Count the errors that a lenient reading forgives, which are the unknown fields. */
static size_t count_unknown_fields(const cJSON *canary, struct arena *arena)
{
    const struct document *doc = document_of_json(arena, "", canary);
    size_t errors[2] = {0};

    for (int lenient = 0; doc && lenient < 2; lenient++) {
        const struct canary_options options = {.deviations = PROFILE_DEFAULT, .lenient = lenient};
        struct canary unused;
        struct diags diags;

        diags_init(&diags, arena);
        (void)canary_read(arena, &diags, doc, &options, &unused);
        errors[lenient] = diags.errors;
        diags_release(&diags);
    }
    return errors[0] > errors[1] ? errors[0] - errors[1] : 0;
}

const char *set_path_hint(const cJSON *canary, struct arena *arena, const char *path,
                          const cJSON *value)
{
    cJSON *edited = build_copy(canary);
    const bool is_unknown =
        !whatif_is_annotation(path) && !whatif_set(edited, arena, path, value) &&
        count_unknown_fields(edited, arena) > count_unknown_fields(canary, arena);

    json_free(edited);
    return is_unknown ? set_path_example(canary, arena, path, value) : NULL;
}

/* ---- elements of lists ---- */

/* Read the text up to a closing bracket as an index. Returns -1 if it is a name. */
static int index_in(const char *key)
{
    int64_t index;
    const bool is_number = num_parse_int(key, strcspn(key, "]"), &index);

    return is_number && index >= 0 && index <= INT_MAX ? (int)index : -1;
}

/*
 * Return the index that `key` stands for. A new name stands for the next free one. A number beyond
 * the list may be a name, such as 404.
 */
static int find_element(const cJSON *list, const char *key)
{
    const int number = index_in(key), count = (int)json_count(list);
    int index = 0;

    if (number >= 0 && number < count)
        return number;
    for (const cJSON *item = cJSON_IsArray(list) ? list->child : NULL;
         item && !part_is(key, strcspn(key, "]"), json_text(item, "name")); item = item->next)
        index++;
    return number >= 0 && index == count ? number : index;
}

int set_path_metric(const cJSON *canary, const char *path)
{
    const cJSON *list = json_at(canary, "spec", "analysis", "metrics", NULL);
    const int index = starts_with(path, METRICS) ? find_element(list, path + strlen(METRICS)) : -1;

    return index < (int)json_count(list) ? index : -1;
}

bool set_path_overlaps(const cJSON *canary, const char *path, const char *indexed)
{
    const size_t head = strcspn(path, "[") + 1;
    const bool is_element = starts_with(path, METRICS) || starts_with(path, WEBHOOKS);
    const cJSON *list = json_at(canary, "spec", "analysis",
                                starts_with(path, METRICS) ? "metrics" : "webhooks", NULL);

    if (is_element && strncmp(path, indexed, head) == 0) {
        if (find_element(list, path + head) != index_in(indexed + head))
            return false;
        path += strcspn(path, "]");
        indexed += strcspn(indexed, "]");
    }
    return starts_with(path, indexed) ||
           (starts_with(indexed, path) && strchr(".[", indexed[strlen(path)]));
}

bool set_path_has_index(const char *path)
{
    const bool is_element = starts_with(path, METRICS) || starts_with(path, WEBHOOKS);

    return is_element && index_in(path + strcspn(path, "[") + 1) >= 0;
}

/* One step of a path: `field` or `field[key]`. */
struct path_step {
    const char *field, *key;
    const char *rest; /* of the path, or NULL after the last step */
};

static const char *say_no_element(struct arena *arena, const cJSON *list,
                                  const struct path_step *step)
{
    struct strbuf names = STRBUF_INIT;
    const char *text;

    for (const cJSON *item = cJSON_IsArray(list) ? list->child : NULL; item; item = item->next)
        if (*json_text(item, "name")) {
            strbuf_adds(&names, names.len > 0 ? ", " : ", only ");
            quote_line(&names, json_text(item, "name"));
        }
    text =
        arena_printf(arena, "%s has no element %s%s", step->field, step->key, strbuf_str(&names));
    strbuf_release(&names);
    return or_no_memory(text);
}

/* Replace, remove or append an element of a list in `map`. Returns false if it has no such place.
 */
static bool set_element(cJSON *map, const struct path_step *step, const cJSON *value)
{
    cJSON *list = json_get(map, step->field), *item;
    const int index = find_element(list, step->key), count = (int)json_count(list);
    const bool is_list = cJSON_IsArray(list) || json_is_empty(list);

    if (!is_list || index > count || (index == count && cJSON_IsNull(value)))
        return false;
    if (cJSON_IsNull(value)) {
        cJSON_DeleteItemFromArray(list, index);
        return true;
    }
    item = build_copy(value);
    if (index_in(step->key) < 0 && cJSON_IsObject(item) && !json_get(item, "name"))
        build_set(item, "name", build_str(step->key));
    if (index < count)
        cJSON_ReplaceItemInArray(list, index, item);
    else if (count > 0)
        build_append(list, item);
    else
        build_set(map, step->field, build_list(item, NULL));
    return true;
}

/* ---- paths ---- */

/* Read the first step of `path`. Returns false if it is malformed. */
static bool read_step(struct arena *arena, const char *path, struct path_step *ret_step)
{
    const char *end = path + strcspn(path, ".[");
    struct path_step step = {.field = or_abort(arena_strndup(arena, path, (size_t)(end - path)))};

    if (*end == '[') {
        const size_t len = strcspn(++end, "]");

        if (len == 0 || end[len] != ']')
            return false;
        step.key = or_abort(arena_strndup(arena, end, len));
        end += len + 1;
    }
    step.rest = *end ? end + 1 : NULL;
    *ret_step = step;
    return *step.field && (*end == '.' || *end == 0);
}

const cJSON *set_path_get(const cJSON *canary, struct arena *arena, const char *path)
{
    const cJSON *value = json_get(canary, "spec");

    if (whatif_is_annotation(path))
        return json_at(canary, "metadata", "annotations",
                       or_abort(arena_printf(arena, "coalmine.dev/%s", path)), NULL);
    for (struct path_step step; read_step(arena, path, &step); path = step.rest) {
        value = json_get(value, step.field);
        if (step.key)
            value = cJSON_GetArrayItem(value, find_element(value, step.key));
        if (!step.rest)
            return value;
    }
    return NULL;
}

/* Set the field at `path` below `map`. Returns NULL, or what is wrong with the path. */
static const char *set_below(cJSON *map, struct arena *arena, const char *path, const cJSON *value)
{
    for (struct path_step step; read_step(arena, path, &step); path = step.rest) {
        const cJSON *child = json_get(map, step.field);

        if (!cJSON_IsObject(map))
            return "this element has no fields";
        if (!step.rest && !step.key) {
            build_set(map, step.field, build_copy(value));
            return NULL;
        }
        if (!step.rest && index_in(step.key) < 0 && !cJSON_IsObject(value) && !cJSON_IsNull(value))
            return "name a field of this element, or give it a JSON object or null";
        if (!step.rest)
            return set_element(map, &step, value) ? NULL : say_no_element(arena, child, &step);
        if (cJSON_IsArray(child) && !step.key)
            return "an element of a list is chosen by its name in brackets";
        if (step.key && !cJSON_IsArray(child))
            return say_no_element(arena, child, &step);
        map = step.key ? cJSON_GetArrayItem(child, find_element(child, step.key))
                       : build_child(map, step.field);
        if (!map)
            return say_no_element(arena, child, &step);
    }
    return "expected fields with dots between them, and names in brackets";
}

const char *set_path_apply(cJSON *canary, struct arena *arena, const char *path, const cJSON *value)
{
    const char *wrong;

    if (starts_with(path, "metadata.") || starts_with(path, "annotations.") ||
        starts_with(path, "coalmine.dev/"))
        return "of the metadata, only Coalmine's annotations can be set, without their prefix; "
               "for example, --set watch=10m";
    wrong = set_below(build_child(canary, "spec"), arena, path, value);
    if (!wrong)
        return NULL;
    return or_no_memory(
        arena_printf(arena, "%s; %s", wrong, set_path_example(canary, arena, path, value)));
}
