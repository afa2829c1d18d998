/*
 * A revert seldom restores every byte. `kubectl rollout restart` leaves an annotation in the pod
 * template, and a Secret may have been rotated since. So the record of the release notes what such
 * releases have changed, and the target is also compared as it would be without them.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/operator/keep/state.h"

#define RESTARTED_AT "kubectl.kubernetes.io/restartedAt"
#define NOTED_MAX 16        /* annotations, and configs */
#define RESTARTS_MAX 4      /* times of restarts */
#define NOTED_VALUE_MAX 128 /* bytes: a checksum or a time */

/* All that a release can change without another image, command or volume. The caller's. */
struct extras {
    cJSON *annotations; /* of the pod template */
    cJSON *configs;     /* checksums */
};

struct versions {
    struct object_reader world;
    struct workload_options options;
    struct workload_request q;
    struct extras target, primary;
    cJSON *record;       /* of the last release */
    revision_t revision; /* of the target */
    bool is_minor;       /* the target differs from the promoted version only in its extras */
};

/* ---- reading ---- */

static cJSON *pod_annotations(struct op_tick *t, const char *suffix, const struct resource *kind)
{
    const char *name = arena_printf(t->arena, "%s%s", t->spec->target_name, suffix);
    struct strbuf unused = STRBUF_INIT;
    cJSON *object = NULL, *annotations;
    const cJSON *holder;

    if (name)
        (void)cluster_get(t, kind, t->job->ns, name, &object, &unused);
    holder = kind == &RESOURCE_POD_TEMPLATE ? object : json_get(object, "spec");
    annotations = build_copy(json_at(holder, "template", "metadata", "annotations", NULL));
    json_free(object);
    strbuf_release(&unused);
    return annotations ? annotations : build_object(NULL);
}

static cJSON *primary_annotations(struct op_tick *t)
{
    return t->spec->in_place
               ? pod_annotations(t, STABLE_SUFFIX, &RESOURCE_POD_TEMPLATE)
               : pod_annotations(t, "-primary", target_traits(t->spec->target_kind)->resource);
}

static void versions_close(struct op_tick *t, struct versions *v)
{
    json_free(v->target.annotations);
    json_free(v->target.configs);
    json_free(v->primary.annotations);
    json_free(v->primary.configs);
    json_free(v->record);
    strbuf_clear(&t->reads.failed); /* then the release is an ordinary one */
}

/* Call versions_close() in any case. */
static bool versions_open(struct op_tick *t, struct versions *v)
{
    const struct resource *kind = target_traits(t->spec->target_kind)->resource;
    struct strbuf unused = STRBUF_INIT;
    char hash[WORKLOAD_HASH_SIZE], made_of[WORKLOAD_HASH_SIZE];
    bool is_read;

    *v = (struct versions){.options = t->op->workload};
    v->options.config_self = t;
    v->q = request_of(t, &v->world);
    v->q.options = &v->options;
    is_read =
        workload_revision(&v->q, hash, &unused) == 0 &&
        (!t->spec->tracks_configs || workload_configs(&v->q, &v->target.configs, &unused) == 0);
    strbuf_release(&unused);
    if (!is_read)
        return false;
    v->revision = text_revision(hash);
    v->record = release_record_parse(json_get(newest(t), "status"));
    (void)workload_made_of(&v->q, made_of, &v->primary.configs);
    v->target.annotations = pod_annotations(t, "", kind);
    v->primary.annotations = primary_annotations(t);
    json_remove(v->primary.annotations, "flagger-id");
    v->is_minor =
        v->revision == t->job->rollout->stored.promoted ||
        workload_revision_with(&v->q, v->primary.annotations) == t->job->rollout->stored.promoted;
    return !read_has_failed(t);
}

static bool has_way_back(const struct op_tick *t)
{
    return deviates(t->spec, QUICK_WAY_BACK) && target_traits(t->spec->target_kind)->has_template &&
           !read_has_failed(t);
}

static bool has_quick_reverts(const struct op_tick *t)
{
    return t->spec->quick_revert_ms > 0 && has_way_back(t);
}

static void set_member(cJSON *map, const char *key, const cJSON *value)
{
    json_remove(map, key);
    if (cJSON_IsString(value))
        build_set(map, key, build_copy(value));
}

/* ---- a restart changes nothing, so its time may be any that production has had ---- */

static void add_restart(cJSON *record, const cJSON *time)
{
    const char *text = cJSON_GetStringValue(time);
    cJSON *times = json_get(record, "restarts");

    if (text == NULL || strlen(text) > NOTED_VALUE_MAX || json_list_holds(times, text) ||
        json_count(times) == RESTARTS_MAX)
        return;
    if (times == NULL)
        build_set(record, "restarts", build_list(build_str(text), NULL));
    else
        build_append(times, build_str(text));
}

/* A quick revert replaces the earlier version in the stack, so its restart time is kept too. */
static void note_restarts(struct op_tick *t, cJSON *record, const cJSON *last, bool is_revert)
{
    cJSON *primary = primary_annotations(t);
    cJSON *target =
        is_revert ? pod_annotations(t, "", target_traits(t->spec->target_kind)->resource) : NULL;
    const cJSON *older;

    add_restart(record, json_get(target, RESTARTED_AT));
    add_restart(record, json_get(primary, RESTARTED_AT));
    cJSON_ArrayForEach(older, json_get(last, "restarts"))
    {
        add_restart(record, older);
    }
    json_free(target);
    json_free(primary);
    strbuf_clear(&t->reads.failed); /* then a revert may be an ordinary release */
}

/* The revisions that the target has with these annotations, but for the time of its restart. */
struct restarts {
    revision_t revisions[3 + RESTARTS_MAX];
    size_t count;
};

static struct restarts restarts_of(const struct versions *v, const cJSON *annotations)
{
    const cJSON *times[3 + RESTARTS_MAX] = {NULL, json_get(annotations, RESTARTED_AT),
                                            json_get(v->primary.annotations, RESTARTED_AT)};
    cJSON *tried = build_copy(annotations);
    struct restarts all = {0};

    for (int i = 0; i < RESTARTS_MAX; i++)
        times[3 + i] = cJSON_GetArrayItem(json_get(v->record, "restarts"), i);
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
        if (i > 0 && times[i] == NULL)
            continue;
        set_member(tried, RESTARTED_AT, times[i]);
        all.revisions[all.count++] = workload_revision_with(&v->q, tried);
    }
    json_free(tried);
    return all;
}

static bool restarts_hold(const struct restarts *all, revision_t revision)
{
    for (size_t i = 0; i < all->count; i++)
        if (all->revisions[i] == revision)
            return true;
    return false;
}

bool earlier_version_is_back(struct op_tick *t, revision_t target)
{
    const struct status *stored = &t->job->rollout->stored;
    struct restarts all = {0};
    struct versions v;

    if (target == stored->promoted || target == stored->applied || !has_way_back(t))
        return target == stored->promoted;
    if (versions_open(t, &v) && v.revision == target)
        all = restarts_of(&v, v.target.annotations);
    versions_close(t, &v);
    return restarts_hold(&all, stored->promoted) && !restarts_hold(&all, stored->applied);
}

/* ---- what minor releases have changed ---- */

/* {"annotations": {KEY: VALUE}, "configs": {...}} from before them; null = it was absent. */
static const cJSON *replaced_extras(const cJSON *record)
{
    const bool is_outdated =
        strcmp(json_text(record, "result"), phase_name(PHASE_SUCCEEDED)) == 0 &&
        !json_bool(record, "minor", false);

    return is_outdated ? NULL : json_get(record, "replaced");
}

static void note_changes(cJSON *noted, const cJSON *before, const cJSON *after)
{
    for (const cJSON *m = build_members(after); m != NULL; m = m->next) {
        const cJSON *old = json_get(before, m->string);

        if (!json_equal(old, m) && !json_get(noted, m->string) && json_count(noted) < NOTED_MAX &&
            strlen(json_text(before, m->string)) <= NOTED_VALUE_MAX)
            build_set(noted, m->string, old ? build_copy(old) : cJSON_CreateNull());
    }
}

static void note_minor_release(struct op_tick *t, cJSON *record)
{
    struct versions v;

    if (versions_open(t, &v) && v.is_minor) {
        cJSON *replaced = build_child(record, "replaced");

        build_set(record, "minor", build_bool(true));
        note_changes(build_child(replaced, "annotations"), v.primary.annotations,
                     v.target.annotations);
        note_changes(build_child(replaced, "configs"), v.primary.configs, v.target.configs);
    }
    versions_close(t, &v);
}

/* ---- the target without those changes ---- */

/* Only a value that production has now is known to work. The caller's. */
static cJSON *without_changes(const cJSON *target, const cJSON *primary, const cJSON *replaced)
{
    cJSON *earlier = build_copy(target);

    for (const cJSON *m = earlier ? build_members(replaced) : NULL; m != NULL; m = m->next) {
        if (json_equal(json_get(target, m->string), json_get(primary, m->string)))
            set_member(earlier, m->string, m);
    }
    return earlier;
}

static uint8_t place_of(const struct op_tick *t, revision_t target, revision_t configs)
{
    const struct rollout *r = t->job->rollout;

    for (uint8_t i = 1; i < VERSIONS_MAX; i++) {
        if (r->release.versions[i].target == target && r->release.versions[i].configs == configs)
            return rollout_ran_lately(r, t->spec, target, configs) ? i : 0;
    }
    return 0;
}

static uint8_t place_with(const struct op_tick *t, const struct versions *v,
                          const cJSON *annotations, const revision_t configs[2])
{
    const struct restarts all = restarts_of(v, annotations);
    uint8_t place = 0;

    for (size_t i = 0; i < all.count && place == 0; i++)
        for (size_t c = 0; c < 2 && place == 0; c++)
            place = place_of(t, all.revisions[i], configs[c]);
    return place;
}

static uint8_t find_place(struct op_tick *t, const struct versions *v, revision_t configs_now)
{
    const cJSON *replaced = replaced_extras(v->record);
    cJSON *annotations = without_changes(v->target.annotations, v->primary.annotations,
                                         json_get(replaced, "annotations"));
    cJSON *configs =
        without_changes(v->target.configs, v->primary.configs, json_get(replaced, "configs"));
    const revision_t tried[] = {configs_now, configs ? configs_revision(configs) : configs_now};
    uint8_t place = place_with(t, v, v->target.annotations, tried);

    if (place == 0 && !json_equal(annotations, v->target.annotations))
        place = place_with(t, v, annotations, tried);
    json_free(configs);
    json_free(annotations);
    return place;
}

uint8_t earlier_version_find(struct op_tick *t, revision_t target, revision_t *ret_configs)
{
    const struct rollout *r = t->job->rollout;
    struct versions v;
    uint8_t place = 0;

    if (!has_quick_reverts(t) || r->release.versions[1].target == 0 || target == r->stored.applied)
        return 0;
    if (versions_open(t, &v) && v.revision == target && !v.is_minor) {
        const revision_t configs =
            t->spec->tracks_configs ? configs_revision(v.target.configs) : r->stored.configs;

        if (place_of(t, target, configs) == 0)
            place = find_place(t, &v, configs);
        if (place != 0)
            *ret_configs = configs;
    }
    versions_close(t, &v);
    return place;
}

/* ---- why a revert is analysed ---- */

/* Did production run these images before one of the last releases? */
static bool has_earlier_images(const cJSON *record)
{
    const cJSON *after = json_get(record, "after"), *older;
    bool has = false;

    cJSON_ArrayForEach(older, json_get(record, "earlier"))
    {
        has |= after != NULL && json_equal(after, json_get(older, "before"));
    }
    return has && !json_equal(after, json_get(record, "before"));
}

/* NULL if the release is no revert. */
static const char *why_not_quick(const struct op_tick *t, const cJSON *record,
                                 const struct status *now)
{
    const struct promoted_version *versions = t->job->rollout->release.versions;
    const char *why = NULL;

    for (int i = 1; i < VERSIONS_MAX && !json_get(record, "minor"); i++) {
        if (versions[i].target == now->applied && versions[i].configs == now->configs)
            return "the version was replaced longer ago than coalmine.dev/quick-revert allows, or "
                   "was itself taken back";
        if (versions[i].target == now->applied)
            why = "the version has never run with these configs";
    }
    if (why == NULL && !has_earlier_images(record))
        return NULL;
    if (t->spec->quick_revert_ms == 0)
        return "the Canary has no coalmine.dev/quick-revert";
    if (now->applied == now->promoted)
        return "the version was itself taken back, or has never run with these configs";
    return why ? why
               : "its pod template is none of the last three, or the version was itself taken back";
}

void earlier_version_record(struct op_tick *t, cJSON *record, const cJSON *last,
                            const struct status *now, const struct save *save)
{
    const bool is_quick = rollout_ran_lately(t->job->rollout, t->spec, now->applied, now->configs);
    const char *why;

    if (has_way_back(t))
        note_restarts(t, record, last, is_quick);
    if (has_quick_reverts(t)) {
        build_set(record, "replaced", build_copy(replaced_extras(last)));
        note_minor_release(t, record);
    }
    if (!deviates(t->spec, QUICK_WAY_BACK) || now->phase != PHASE_PROGRESSING ||
        t->spec->skip_analysis || (save && save->memory.way_back == BACK_TURNS) ||
        t->job->rollout->command == COMMAND_PROMOTE || is_quick)
        return;
    why = why_not_quick(t, record, now);
    if (why)
        build_set(record, "notQuick",
                  build_strf("This revert is analysed like any release, because %s. To skip that, "
                             "run coalmine promote %s/%s.",
                             why, t->job->ns, t->job->name));
}
