/* Reads of a tick. Caches answer them, and the API server where a cache cannot be trusted. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/second_owner.h"
#include "adapters/base/words.h"
#include "adapters/operator/base/tick.h"
#include "engine/plant.h"

void cluster_depend(struct op_tick *t, const struct feed *f, const char *ns, const char *name)
{
    uint16_t place = feed_place(f, ns, name);

    for (size_t i = 0; i < t->reads.count; i++) {
        if (t->reads.items[i].place == place)
            return;
    }
    if (t->reads.count == t->reads.cap) {
        size_t cap = t->reads.cap ? t->reads.cap * 2 : 16;
        struct read *reads = arena_alloc(t->arena, cap * sizeof(*reads));

        if (reads == NULL) {
            t->needs_tick = true;
            return;
        }
        if (t->reads.count > 0)
            memcpy(reads, t->reads.items, t->reads.count * sizeof(*reads));
        t->reads.items = reads;
        t->reads.cap = cap;
    }
    t->reads.items[t->reads.count++] = (struct read){place, t->op->cluster.changes[place]};
}

bool job_is_settled(const struct job *j)
{
    for (size_t i = 0; i < j->reads.count; i++) {
        if (j->op->cluster.changes[j->reads.items[i].place] != j->reads.items[i].changes)
            return false;
    }
    return true;
}

void cluster_foresee(struct op_tick *t)
{
    const struct target_traits *kind = target_traits(t->spec->target_kind);

    if (kind->has_revisions)
        return;
    (void)feed_find(t->op, kind->resource, false, NULL);
    (void)feed_find(t->op, &RESOURCE_SERVICE, false, NULL);
}

/*
 * Classify the result of a read, and record a failure in t->reads. Return -ENOENT only if the API
 * server itself says that the object does not exist, because a proxy's 404 proves nothing. For a
 * Canary that is being deleted any 404 counts, because its mesh may have been removed first.
 */
static int read_code(struct op_tick *t, int code, const struct kube_error *error)
{
    if (code == -ENOENT && error->vague && !canary_is_deleted(t->canary))
        code = -EIO;
    if (PLANTED(ERROR_IS_ABSENCE) && code != 0)
        return -ENOENT;
    if (code != 0 && code != -ENOENT && t->reads.failed.len == 0) {
        strbuf_adds(&t->reads.failed, error->message);
        t->reads.forbidden = error->reason == KUBE_FORBIDDEN;
    }
    return code;
}

bool read_has_failed(const struct op_tick *t)
{
    return t->reads.failed.len > 0 && deviates(&t->op->o, ERRORS_END_TICK);
}

bool decides_a_rollout(const struct op_tick *t)
{
    return t->status.phase != PHASE_INITIALIZED && t->status.phase != PHASE_SUCCEEDED &&
           t->status.phase != PHASE_FAILED;
}

static size_t answered_index(const struct job *j, uint64_t hash)
{
    size_t i = 0;

    while (i < j->reads.answered_count && j->reads.answered[i] != hash)
        i++;
    return i;
}

static bool is_answered(const struct job *j, uint64_t hash)
{
    return answered_index(j, hash) < j->reads.answered_count;
}

/* Note that the API server has returned this object's current state, for a read or a write. */
static void note_answered(struct op_tick *t, const struct feed *f, const char *ns, const char *name)
{
    uint64_t hash = feed_object(f, ns, name), *answered;
    struct job *j = t->job;

    if (is_answered(j, hash))
        return;
    answered = realloc(j->reads.answered, (j->reads.answered_count + 1) * sizeof(*answered));
    if (answered == NULL)
        return; /* then the API server is asked once more than needed */
    answered[j->reads.answered_count++] = hash;
    j->reads.answered = answered;
}

/*
 * Must this object be read from the API server instead of the cache? The first list may be old, and
 * the watch after it silent. The cache may then show the routes of the last rollout, or lack a
 * primary that serves users. So ask the API server once for each object that decides a rollout or
 * seems to be missing. After that the cache is never older than this answer.
 */
static bool is_doubtful(const struct op_tick *t, const struct feed *f, const char *ns,
                        const char *name)
{
    if (!decides_a_rollout(t) && kube_cache_get(f->cache, ns, name) != NULL)
        return false;
    return !is_answered(t->job, feed_object(f, ns, name));
}

static void note_missing(struct op_tick *t, const struct resource *r, struct strbuf *reterr_text)
{
    t->job->reads.missing = r;
    strbuf_clear(reterr_text);
    strbuf_addf(reterr_text,
                "the API server does not know %s of %s/%s: the mesh is not installed, or serves "
                "another version",
                r->kind, r->group, r->version);
}

/*
 * Is this the feed of TrafficRoutes, on a Kuma that no longer has them (Kuma 3)? The operator reads
 * them only to take them over, so a missing kind means that there are none. A 404 may come from a
 * proxy, so ask for the list of Kuma's kinds.
 */
static bool has_outgrown(const struct op_tick *t, const struct feed *f)
{
    struct kube_error error;
    cJSON *answer = NULL;
    const cJSON *kinds;
    bool known;

    if (f->resource != &RESOURCE_KUMA_TRAFFIC_ROUTE || !deviates(&t->op->o, MESH_ROUTES) ||
        kube_get_path(f->client, "/apis/kuma.io/v1alpha1", &answer, &error) != 0)
        return false;
    kinds = json_get(answer, "resources");
    known = !cJSON_IsArray(kinds);
    for (const cJSON *k = known ? NULL : kinds->child; k != NULL; k = k->next)
        known |= strcmp(json_str_or(k, "name", ""), f->resource->plural) == 0;
    json_free(answer);
    return !known;
}

static int get_fresh(struct op_tick *t, struct feed *f, const char *ns, const char *name,
                     cJSON **ret_object, struct strbuf *reterr_text)
{
    struct kube_error error;
    int code = kube_get(f->client, f->resource, ns, name, ret_object, &error);
    bool unknown;

    if (code == -ENOENT && error.vague && has_outgrown(t, f)) {
        f->outgrown = true;
        error.vague = false;
    }
    unknown = code == -ENOENT && error.vague && is_mesh_resource(f->resource) &&
              deviates(&t->op->o, NAME_MESH);
    code = read_code(t, code, &error);
    if (code != 0 && unknown)
        note_missing(t, f->resource, reterr_text);
    else if (code != 0)
        strbuf_adds(reterr_text, error.message);
    else if (!f->metadata_only)
        kube_cache_observe(f->cache, *ret_object);
    return code;
}

/* Does this object belong to a Canary that no longer exists? The garbage collector will delete it
 * in a moment, so nothing may be built on it. */
static bool is_left_over(const struct op_tick *t, const cJSON *object)
{
    const cJSON *o = controller_of(object);
    const struct job *owner;
    revision_t uid;

    if (PLANTED(TRUST_THE_DOOMED) || !o || strcmp(json_text(o, "kind"), "Canary") != 0)
        return false;
    uid = text_revision(json_text(o, "uid"));
    if (uid == t->uid)
        return false;
    owner = jobs_find(&t->op->jobs, t->job->ns, json_text(o, "name"));
    return owner == NULL || owner->uid != uid;
}

/* Is a deleted Canary's primary the object's last owner? Then it may be collected in a moment. */
static bool goes_with_a_primary(const cJSON *object)
{
    const cJSON *owners = object_owners(object);
    const cJSON *owner = json_count(owners) == 1 ? owners->child : nullptr;
    const char *name = json_text(owner, "name");

    return second_owner_is(owner, name, "") && is_same_text(strrchr(name, '-'), "-primary");
}

static int get(struct op_tick *t, const struct resource *r, const char *ns, const char *name,
               cJSON **ret_object, struct strbuf *reterr_text)
{
    bool config = is_config_resource(r);
    struct feed *f = feed_find(t->op, r, config, config ? ns : NULL);
    const char *where = r->cluster_scoped ? "" : ns;
    bool none;
    int code;

    *ret_object = NULL;
    if (f == NULL)
        return -ENOMEM;
    foreign_note_read(t->job, f, where, name);
    /* a complete list proves that the kind exists */
    none = f->outgrown && !kube_cache_has_synced(f->cache);
    if (!none && (t->reads.past_caches || config || !feed_is_usable(f))) {
        t->needs_tick = true;
        return get_fresh(t, f, ns, name, ret_object, reterr_text);
    }
    if (!none && is_doubtful(t, f, where, name)) {
        t->needs_tick = true;
        code = get_fresh(t, f, ns, name, ret_object, reterr_text);
        /* if the cache still shows an object that is gone, wait until the watch says so */
        if (code == 0 || (code == -ENOENT && kube_cache_get(f->cache, where, name) == NULL))
            note_answered(t, f, where, name);
        return code;
    }
    cluster_depend(t, f, where, name);
    *ret_object = kube_cache_read(f->cache, where, name);
    if (*ret_object != NULL)
        return 0;
    resource_not_found(r, name, reterr_text);
    return -ENOENT;
}

int cluster_get_claimed(struct op_tick *t, const struct resource *r, const char *ns,
                        const char *name, cJSON **ret_object, struct strbuf *reterr_text)
{
    int code = get(t, r, ns, name, ret_object, reterr_text);

    if (code == 0 && !canary_is_installed(t->canary) && goes_with_a_primary(*ret_object))
        t->reads.met_left_over = true;
    if (code != 0 || !deviates(&t->op->o, ERRORS_END_TICK) || !is_left_over(t, *ret_object))
        return code;
    json_free(*ret_object);
    *ret_object = NULL;
    t->needs_tick = t->reads.met_left_over = true;
    strbuf_addf(reterr_text, "%s %s still goes with the Canary that it belonged to", r->kind, name);
    if (t->reads.failed.len == 0)
        strbuf_adds(&t->reads.failed, strbuf_str(reterr_text));
    return -EIO;
}

int cluster_get(void *self, const struct resource *r, const char *ns, const char *name,
                cJSON **ret_object, struct strbuf *reterr_text)
{
    if (is_config_resource(r))
        budget_claim_copies(self);
    return cluster_get_claimed(self, r, ns, name, ret_object, reterr_text);
}

int cluster_peek(void *self, const struct resource *r, const char *ns, const char *name,
                 cJSON **ret_object, struct strbuf *reterr_text)
{
    struct op_tick *t = self;
    const struct feed *f = feed_find(t->op, r, false, NULL);

    (void)reterr_text;
    if (f == NULL)
        return -ENOMEM;
    cluster_depend(t, f, ns, name);
    *ret_object = kube_cache_read(f->cache, ns, name);
    return *ret_object ? 0 : -ENOENT;
}

int cluster_look(struct op_tick *t, const struct feed *f, const char *ns, const char *name,
                 cJSON **ret_object, struct strbuf *reterr_text)
{
    return cluster_get(t, f->resource, ns, name, ret_object, reterr_text);
}

int secret_value(struct op_tick *t, const char *ns, const char *name, cJSON **ret_secret,
                 struct strbuf *reterr_text)
{
    struct kube_error error;
    int code = kube_get(t->op->o.kube, &RESOURCE_SECRET, ns, name, ret_secret, &error);

    code = read_code(t, code, &error);
    if (code != 0)
        strbuf_adds(reterr_text, error.message);
    return code;
}

void cluster_answered(struct op_tick *t, struct feed *f, const char *ns, const char *name,
                      cJSON *object)
{
    const char *where = f->resource->cluster_scoped ? "" : ns;
    const struct kube_entry *now;

    if (f->metadata_only || t->op->o.dry_run)
        return;
    kube_cache_observe(f->cache, object);
    note_answered(t, f, where, name);
    now = kube_cache_get(f->cache, where, name);
    if (now && strcmp(now->resource_version,
                      json_text(json_get(object, "metadata"), "resourceVersion")) == 0)
        foreign_change_was_ours(f, where, name);
}

void cluster_doubt(struct op_tick *t, const struct feed *f, const char *ns, const char *name)
{
    struct job *j = t->job;
    size_t i = answered_index(j, feed_object(f, f->resource->cluster_scoped ? "" : ns, name));

    if (i < j->reads.answered_count)
        j->reads.answered[i] = j->reads.answered[--j->reads.answered_count];
}

/* ---- what is kept for the next tick ---- */

bool job_keep_reads(struct job *j, const struct op_tick *t)
{
    size_t size = t->reads.count * sizeof(*j->reads.items);
    struct read *items = malloc(size);

    if (items == NULL)
        return false;
    if (size > 0)
        memcpy(items, t->reads.items, size);
    free(j->reads.items);
    j->reads.items = items;
    j->reads.count = (uint32_t)t->reads.count;
    return true;
}

void job_forget_answered(struct job *j)
{
    free(j->reads.answered);
    j->reads.answered = NULL;
    j->reads.answered_count = 0;
}

void job_reads_release(struct job *j)
{
    free(j->reads.items);
    free(j->reads.followed);
    free(j->reads.policies.items);
    job_forget_answered(j);
}
