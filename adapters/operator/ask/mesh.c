/*
 * Handles a mesh that is missing, or too old for a field that was written for it. Both are reported
 * once and not in each tick, because nothing changes until somebody installs or upgrades the mesh.
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/reader.h"
#include "adapters/operator/ask/perform.h"
#include "engine/hash.h"

/* The pause before a refused write is tried again. */
#define REFUSED_MS 300000
/* How long the version of Kuma is cached. Somebody may upgrade it. */
#define KUMA_KNOWN_MS 300000

/*
 * Delay the next attempt after the mesh has refused a write. A rollout under way does not wait,
 * because somebody may have to abort it.
 */
void mesh_wait(struct op_tick *t)
{
    if (deviates(&t->op->o, NAME_MESH) && !is_under_way(&t->status))
        t->job->ask->refused_ms = op_now_ms(t->op) + REFUSED_MS;
}

bool mesh_is_missing(struct op_tick *t)
{
    struct job *j = t->job;
    const struct resource *r = j->reads.missing;
    cJSON *object = NULL;

    strbuf_clear(&t->text);
    if (op_now_ms(t->op) < j->ask->refused_ms)
        return true;
    if (r == NULL)
        return false;
    j->reads.missing = NULL; /* the read below sets it again if the kind is still missing */
    t->reads.past_caches++;
    (void)cluster_get(t, r, j->ns, j->name, &object, &t->text);
    t->reads.past_caches--;
    strbuf_clear(&t->reads.failed);
    json_free(object);
    return j->reads.missing != NULL;
}

/* Does this list of API resources include the one named `plural`? */
static bool holds_kind(const cJSON *kinds, const char *plural)
{
    for (const cJSON *k = kinds->child; k != NULL; k = k->next) {
        if (strcmp(json_str_or(k, "name", ""), plural) == 0)
            return true;
    }
    return false;
}

/*
 * Is the mesh a Kuma before 2.9, which refuses routes in a Canary's namespace? No field gives its
 * version, but 2.9 added the kind MeshMultiZoneService. Kuma 3 has no TrafficRoutes any more.
 */
bool mesh_is_old_kuma(const struct op_tick *t)
{
    struct ask_op *known = t->op->ask;
    int64_t now_ms = op_now_ms(t->op);
    struct kube_error error;
    cJSON *answer = NULL;
    const cJSON *kinds;

    if (strcmp(t->decoded->spec.provider, "kuma") != 0 || !deviates(&t->op->o, MESH_ROUTES))
        return false;
    if (now_ms < known->kuma_until_ms ||
        kube_get_path(t->op->o.kube, "/apis/kuma.io/v1alpha1", &answer, &error) != 0)
        return known->old_kuma;
    kinds = json_get(answer, "resources");
    known->old_kuma = cJSON_IsArray(kinds) && holds_kind(kinds, "trafficroutes") &&
                      !holds_kind(kinds, "meshmultizoneservices");
    known->kuma_until_ms = now_ms + KUMA_KNOWN_MS;
    json_free(answer);
    return known->old_kuma;
}

/*
 * Append to `out` the path of the first member of `sent`, at any depth, that is missing in `kept`.
 * Nulls, empty arrays and empty objects do not count. Returns false if there is none.
 */
static bool find_dropped(const cJSON *sent, const cJSON *kept, const struct place *at,
                         struct strbuf *out)
{
    bool list = cJSON_IsArray(sent), found = false;
    uint32_t index = 0;

    for (const cJSON *m = sent ? sent->child : NULL; m != NULL && !found; m = m->next, index++) {
        const cJSON *other =
            list ? cJSON_GetArrayItem(kept, (int)index) : json_get(kept, m->string);
        struct place place = {at, list ? NULL : m->string, index};
        bool holds =
            !cJSON_IsNull(m) && ((!cJSON_IsArray(m) && !cJSON_IsObject(m)) || m->child != NULL);

        found = holds && other == NULL;
        if (found)
            place_write(&place, out);
        else if (holds)
            found = find_dropped(m, other, &place, out);
    }
    return found;
}

/* Does this field select the canary's requests? Without it, all would go to the new version. */
static bool says_who(const char *path)
{
    return strstr(path, ".match") != NULL || strstr(path, ".conditions") != NULL;
}

/*
 * Send a warning Event unless it is among the last few that were sent. One tick may write several
 * objects, and each write may lose another field.
 */
static void warn_once(struct op_tick *t, const char *text)
{
    struct ask_job *job = t->job->ask;
    uint32_t hash = fnv1a_32(FNV1A_32_INIT, text, strlen(text));

    for (size_t i = 0; i < sizeof job->dropped / sizeof hash; i++)
        if (job->dropped[i] == hash)
            return;
    memmove(job->dropped + 1, job->dropped, sizeof job->dropped - sizeof hash);
    job->dropped[0] = hash;
    tell_event(t, LEVEL_WARNING, "", text);
}

int mesh_see_dropped(struct op_tick *t, const struct object_write *w, const cJSON *answer,
                     struct strbuf *reterr_text)
{
    static const struct place spec = {NULL, "spec", 0};
    struct strbuf place = STRBUF_INIT, text = STRBUF_INIT;
    int code = 0;

    if (w->verb == WRITE_DELETE || w->verb == WRITE_PATCH || !deviates(&t->op->o, NAME_MESH))
        return 0;
    if (find_dropped(json_get(w->object, "spec"), json_get(answer, "spec"), &spec, &place)) {
        const char *path = strbuf_str(&place) + 1; /* skip the first dot */

        strbuf_addf(&text,
                    "%s %s.%s: the API server dropped %s, which this release of the mesh does not "
                    "know",
                    w->resource->kind, w->name, w->ns, path);
        if (says_who(path)) {
            strbuf_adds(reterr_text, strbuf_str(&text));
            mesh_wait(t);
            code = -EINVAL;
        } else {
            warn_once(t, strbuf_str(&text));
        }
    }
    strbuf_release(&place);
    strbuf_release(&text);
    return code;
}
