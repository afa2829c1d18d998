/*
 * Checksums of the ConfigMaps and Secrets that Canaries use. An object is read once, and again when
 * a watch shows another version. Of objects that no Canary has read, only the names of the
 * primaries' copies are stored.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/salvage.h"
#include "adapters/operator/base/tick.h"
#include "sim/array.h"

/* What the API server last answered about a ConfigMap or Secret. */
struct config_memo {
    const struct resource *kind;
    char *ns, *name;
    char *version; /* the resourceVersion of `facts`; NULL = it is absent, or must be read again */
    bool absent;
    bool is_shown_copy; /* its name ends in -primary, and the watch shows that it exists */
    uint32_t list; /* the last list that had it; see feed.list */
    uint32_t size; /* in bytes, when it was read last */
    int64_t used_ms;
    struct config_facts facts;
};

/* A release often brings a ConfigMap with a new name, so old names would pile up for ever. */
#define MEMO_MS 3600000
/* Each reader of a config also depends on this name in its namespace; see wake_all_readers(). */
#define ANY_CONFIG ""

bool is_config_resource(const struct resource *r)
{
    return r == &RESOURCE_CONFIGMAP || r == &RESOURCE_SECRET;
}

/* ---- the sorted table ---- */

static int compare(const struct config_memo *m, const struct resource *kind, const char *ns,
                   const char *name)
{
    int order = strcmp(m->kind->plural, kind->plural);

    if (order == 0)
        order = strcmp(m->ns, ns);
    return order != 0 ? order : strcmp(m->name, name);
}

static size_t memo_place(const struct feed *f, const char *ns, const char *name)
{
    const struct cluster *c = &f->op->cluster;
    size_t low = 0, high = c->memo_count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (compare(&c->memos[middle], f->resource, ns, name) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Find a config's cached checksums, or return NULL. The entry may move whenever the task waits. */
static struct config_memo *memo_find(const struct feed *f, const char *ns, const char *name)
{
    const struct cluster *c = &f->op->cluster;
    const size_t at = memo_place(f, ns, name);

    return at < c->memo_count && compare(&c->memos[at], f->resource, ns, name) == 0 ? &c->memos[at]
                                                                                    : NULL;
}

static void memo_release(struct config_memo *m)
{
    free(m->ns);
    free(m->name);
    free(m->version);
}

static struct config_memo *memo_add(const struct feed *f, const char *ns, const char *name)
{
    struct config_memo memo = {.kind = f->resource, .ns = strdup(ns), .name = strdup(name)};
    struct cluster *c = &f->op->cluster;
    const size_t at = memo_place(f, ns, name);

    if (memo.ns == NULL || memo.name == NULL ||
        !RESERVE(c->memos, c->memo_cap, c->memo_count + 1)) {
        memo_release(&memo);
        return NULL;
    }
    memmove(&c->memos[at + 1], &c->memos[at], (c->memo_count - at) * sizeof(memo));
    c->memo_count++;
    c->memos[at] = memo;
    return &c->memos[at];
}

static void memo_forget(struct config_memo *m)
{
    free(m->version);
    m->version = NULL;
    m->absent = false;
}

void configs_trim(struct controller *o)
{
    const int64_t since_ms = op_now_ms(o) - MEMO_MS;
    size_t kept = 0;

    for (size_t i = 0; i < o->cluster.memo_count; i++) {
        struct config_memo *m = &o->cluster.memos[i];

        if (m->used_ms >= since_ms || (m->is_shown_copy && jobs_any_in(&o->jobs, m->ns)))
            o->cluster.memos[kept++] = *m;
        else
            memo_release(m);
    }
    o->cluster.memo_count = kept;
}

void configs_free(struct controller *o)
{
    for (size_t i = 0; i < o->cluster.memo_count; i++)
        memo_release(&o->cluster.memos[i]);
    free(o->cluster.memos);
}

/* ---- what the watches show ---- */

static void wake_readers(struct feed *f, const char *ns, const char *name)
{
    cluster_changed(f, &(struct kube_entry){.ns = ns, .name = name});
    foreign_change_add(f, ns, name);
}

static bool has_version(const struct config_memo *m, const cJSON *metadata)
{
    return m->version != NULL && strcmp(m->version, json_text(metadata, "resourceVersion")) == 0;
}

/* Find the memo of an object that a watch shows, and add one if it is named like a copy. */
static struct config_memo *memo_of_shown(const struct feed *f, const char *ns, const char *name,
                                         bool exists)
{
    const char *end = strrchr(name, '-');
    const bool is_copy = exists && end && strcmp(end, "-primary") == 0;
    struct config_memo *m = memo_find(f, ns, name);

    if (m == NULL && is_copy)
        m = memo_add(f, ns, name);
    if (m != NULL)
        m->is_shown_copy = is_copy;
    return m;
}

void configs_changed(void *feed, enum watch_event type, cJSON *object)
{
    const cJSON *metadata = json_get(object, "metadata");
    const char *ns = json_text(metadata, "namespace"), *name = json_text(metadata, "name");
    struct feed *f = feed;
    struct config_memo *m = memo_of_shown(f, ns, name, type != WATCH_DELETED);

    f->failing = false;
    if (m != NULL && (type == WATCH_DELETED || !has_version(m, metadata)))
        memo_forget(m);
    if (m != NULL || jobs_any_in(&f->op->jobs, ns))
        wake_readers(f, ns, name);
    json_free(object);
}

void configs_list_begin(void *feed)
{
    struct feed *f = feed;

    f->list = ++f->op->cluster.config_lists;
}

void configs_list_item(void *feed, cJSON *object)
{
    const cJSON *metadata = json_get(object, "metadata");
    const char *ns = json_text(metadata, "namespace"), *name = json_text(metadata, "name");
    struct feed *f = feed;
    struct config_memo *m = memo_of_shown(f, ns, name, true);

    if (m != NULL)
        m->list = f->list;
    if (m != NULL && !has_version(m, metadata)) {
        memo_forget(m);
        wake_readers(f, ns, name);
    }
    json_free(object);
}

/*
 * Wake every Canary that has read a config that `f` watches. The cached checksums of a sleeping
 * Canary may have expired, so they cannot show what a watch has missed.
 */
static void wake_all_readers(struct feed *f)
{
    for (size_t i = 0; i < f->op->jobs.count; i++) {
        const char *ns = f->op->jobs.items[i]->ns;

        if (f->ns == NULL || strcmp(f->ns, ns) == 0)
            cluster_changed(f, &(struct kube_entry){.ns = ns, .name = ANY_CONFIG});
    }
}

static void forget_feed(struct feed *f, bool only_unlisted)
{
    const struct cluster *c = &f->op->cluster;

    if (f->listed || !only_unlisted)
        wake_all_readers(f);
    for (size_t i = memo_place(f, f->ns ? f->ns : "", ""); i < c->memo_count; i++) {
        struct config_memo *m = &c->memos[i];

        if (m->kind != f->resource || (f->ns != NULL && strcmp(m->ns, f->ns) != 0))
            break;
        if (only_unlisted && (m->absent || m->list == f->list))
            continue;
        if (only_unlisted)
            m->is_shown_copy = false;
        memo_forget(m);
        wake_readers(f, m->ns, m->name);
    }
}

void configs_list_end(struct feed *f)
{
    forget_feed(f, true);
}

void configs_read_again(struct feed *f)
{
    forget_feed(f, false);
}

/* ---- what ticks read ---- */

/*
 * Read a config's checksums from the API server. They are remembered unless a watch has shown a
 * change meanwhile.
 */
static int read_config(struct op_tick *t, const struct feed *f, const char *ns, const char *name,
                       struct config_facts *ret_facts, struct strbuf *reterr_text)
{
    const uint32_t *changes = &t->op->cluster.changes[feed_place(f, ns, name)];
    const uint32_t changes_before = *changes;
    cJSON *object = NULL;
    const int code = cluster_get_claimed(t, f->resource, ns, name, &object, reterr_text);
    const char *version = json_str(json_get(object, "metadata"), "resourceVersion");
    struct config_memo *m = memo_find(f, ns, name);

    if (m != NULL && code == 0)
        m->size = (uint32_t)manifest_size(object);
    if (*changes != changes_before)
        m = NULL;
    if (code == 0)
        config_facts_of(object, f->resource == &RESOURCE_SECRET, deviates(&t->op->o, BINARY_DATA),
                        ret_facts);
    if (m != NULL && (code == 0 || code == -ENOENT)) {
        memo_forget(m);
        m->absent = code == -ENOENT && !canary_is_deleted(t->canary); /* see read_code() */
    }
    if (m != NULL && code == 0 && version != NULL) {
        m->version = strdup(version);
        m->facts = *ret_facts;
    }
    json_free(object);
    return code;
}

/*
 * Is this feed's list complete and its watch running? This waits for the list of a namespace, but
 * not for that of a whole cluster, which can take minutes.
 */
static bool is_watched(struct feed *f)
{
    return f->ns != NULL ? feed_is_usable(f) : f->listed && !f->ended;
}

bool cluster_lacks_copy(struct op_tick *t, const struct resource *r, const char *name)
{
    struct feed *f = feed_find(t->op, r, true, t->job->ns);
    const struct config_memo *m;
    struct strbuf unused = STRBUF_INIT;
    struct config_facts facts;
    int code;

    if (f == NULL)
        return false;
    cluster_depend(t, f, t->job->ns, name);
    cluster_depend(t, f, t->job->ns, ANY_CONFIG);
    if (!is_watched(f))
        return false;
    m = memo_find(f, t->job->ns, name);
    if (m != NULL && m->is_shown_copy)
        return false;
    code = cluster_config(t, r, t->job->ns, name, &facts, &unused); /* the watch may be behind */
    strbuf_release(&unused);
    return code == -ENOENT;
}

/* Like read_config(), within the budget. `size` is that of the known version, or 0. */
static int claim_and_read(struct op_tick *t, const struct feed *f, const char *ns, const char *name,
                          size_t size, struct config_facts *ret_facts, struct strbuf *reterr_text)
{
    const bool has_claim = t->configs.bytes > 0;
    int code;

    budget_claim_checksum(t, size);
    code = read_config(t, f, ns, name, ret_facts, reterr_text);
    if (!has_claim)
        budget_release_configs(t);
    return code;
}

/* Find a config's checksums in its memo, or read them. */
static int facts_of(struct op_tick *t, const struct resource *r, const char *ns, const char *name,
                    struct config_facts *ret_facts, struct strbuf *reterr_text)
{
    struct feed *f = feed_find(t->op, r, true, ns);
    const bool trusts_memo = f != NULL && !t->reads.past_caches && is_watched(f);
    struct config_memo *m = f ? memo_find(f, ns, name) : NULL;

    if (f != NULL && m == NULL)
        m = memo_add(f, ns, name);
    if (m == NULL)
        return -ENOMEM;
    m->used_ms = t->began_ms;
    cluster_depend(t, f, ns, name);
    cluster_depend(t, f, ns, ANY_CONFIG);
    if (trusts_memo && m->version != NULL) {
        *ret_facts = m->facts;
        return 0;
    }
    /* Pods can start without an optional config, so a release asks the API server each time. */
    if (trusts_memo && m->absent && !decides_a_rollout(t)) {
        resource_not_found(r, name, reterr_text);
        return -ENOENT;
    }
    m->absent = false;
    return claim_and_read(t, f, ns, name, m->version ? m->size : 0, ret_facts, reterr_text);
}

int cluster_config(void *self, const struct resource *r, const char *ns, const char *name,
                   struct config_facts *ret_facts, struct strbuf *reterr_text)
{
    struct op_tick *t = self;
    const size_t read_before = t->reads.count;
    const int code = facts_of(t, r, ns, name, ret_facts, reterr_text);
    const bool is_first_read = code == 0 && t->reads.count > read_before;
    const struct feed *f = is_first_read ? feed_find(t->op, r, true, ns) : NULL;
    const struct config_memo *m = f ? memo_find(f, ns, name) : NULL;

    t->reads.config_bytes += m ? m->size : 0;
    return code;
}
