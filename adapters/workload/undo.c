#include "adapters/workload/undo.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/workload/build.h"

/* On the primary, if its last promotion has changed its configs: a hash of the earlier ones. */
#define CONFIGS_BEFORE_ANNOTATION "coalmine.dev/configs-before"

bool copies_differ(const struct workload_request *q, const cJSON *primary, const cJSON *configs)
{
    struct object_plan unused;
    struct workload p;
    cJSON *copies = NULL;
    bool differ = false;

    if (json_is_empty(configs) || primary == NULL)
        return false;
    workload_open(&p, q, &unused);
    (void)configs_find(&p, json_at(primary, "spec", "template", "spec", NULL), &copies);
    for (const cJSON *c = copies ? build_members(configs) : NULL; c != NULL; c = c->next)
        differ |= !json_equal(c, config_copy_in(copies, c->string, p.primary));
    json_free(copies);
    (void)workload_close(&p);
    plan_release(&unused);
    return differ;
}

cJSON *primary_of(const struct workload_request *q)
{
    struct object_plan unused;
    struct workload p;
    cJSON *primary = NULL;

    workload_open(&p, q, &unused);
    if (p.traits->has_template && !p.told->in_place)
        (void)plan_get(p.plan, p.traits->resource, p.primary, &primary);
    (void)workload_close(&p);
    plan_release(&unused);
    return primary;
}

bool workload_copies_differ(const struct workload_request *q, const cJSON *configs)
{
    cJSON *primary = primary_of(q);
    const bool differ = copies_differ(q, primary, configs);

    json_free(primary);
    return differ;
}

bool workload_is_half_undone(const struct workload_request *q, const cJSON *configs)
{
    cJSON *primary = primary_of(q);
    const bool is_half_undone =
        replicas_note_is_undone(primary) || copies_differ(q, primary, configs);

    json_free(primary);
    return is_half_undone;
}

/* ---- the configs before the last promotion ---- */

static const cJSON *annotation_of(const cJSON *primary, const char *key)
{
    return json_at(primary, "metadata", "annotations", key, NULL);
}

static cJSON *hash_of(const cJSON *configs)
{
    char *text = build_members(configs) ? json_print_sorted(configs) : NULL;
    cJSON *hash = build_strf("%llx", (unsigned long long)text_revision(text));

    free(text);
    return hash;
}

/*
 * Parse the annotation that records the revision and config checksums that the primary was copied
 * from. Returns NULL if there is none. The caller frees the result.
 */
static cJSON *made_of_primary(const cJSON *primary)
{
    const char *text = json_text(json_at(primary, "metadata", "annotations", NULL),
                                 MADE_OF_ANNOTATION);

    return json_parse(text, strlen(text), NULL);
}

bool workload_was_made_unpromoted(const struct workload_request *q)
{
    cJSON *primary = primary_of(q), *made_of = made_of_primary(primary);
    const char *promoted = json_text(json_get(q->object, "status"), "lastPromotedSpec");
    /* An undo can bring the note back after a later promotion. */
    const bool is_unpromoted = *promoted && strcmp(json_text(made_of, "insteadOf"), promoted) == 0;

    json_free(made_of);
    json_free(primary);
    return is_unpromoted;
}

void note_configs_before(const struct workload_request *q, const cJSON *live, const cJSON *configs,
                         cJSON *annotations)
{
    cJSON *made_of = made_of_primary(live), *note = NULL;
    const cJSON *before = json_get(made_of, "configs");

    if (json_equal(annotation_of(live, MADE_OF_ANNOTATION),
                   json_get(annotations, MADE_OF_ANNOTATION))) /* the copy is repeated */
        note = build_copy(annotation_of(live, CONFIGS_BEFORE_ANNOTATION));
    else if (made_of == NULL && copies_differ(q, live, configs))
        note = build_str("unknown");
    else if (made_of != NULL && !maps_equal(before, configs))
        note = hash_of(before);
    json_remove(annotations, CONFIGS_BEFORE_ANNOTATION);
    build_set(annotations, CONFIGS_BEFORE_ANNOTATION, note);
    json_free(made_of);
}

bool workload_had_configs(const struct workload_request *q, const cJSON *configs)
{
    cJSON *primary = configs ? primary_of(q) : NULL, *made_of = made_of_primary(primary);
    const cJSON *note = annotation_of(primary, CONFIGS_BEFORE_ANNOTATION);
    cJSON *hash = hash_of(configs);
    const bool had =
        note ? json_equal(note, hash) : maps_equal(json_get(made_of, "configs"), configs);

    json_free(hash);
    json_free(made_of);
    json_free(primary);
    return had;
}
