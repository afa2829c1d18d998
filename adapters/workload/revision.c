/*
 * What makes a revision of a target, and when it is still the same one.
 *
 * The hash is of a text that does not depend on who printed the object: servers and tools differ in
 * the order of members, in numbers as text, and in what they write for nothing at all. What a newer
 * server fills in cannot be told from an edit; but who has not edited the target has left its
 * generation alone (struct target_seen).
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/release_record.h"
#include "adapters/base/words.h"
#include "adapters/manifest/in_place.h"
#include "adapters/workload/build.h"
#include "engine/checksum.h"
#include "engine/hash.h"

/*
 * Flagger's hashes use the characters 456789bcdf, so that 'm' and 'n' tell ours from them. The
 * older ones are of the JSON as the server printed it.
 */
#define HASH_MARK "cn"
#define OLD_MARK "cm"

bool workload_revision_is_ours(const char *hash)
{
    return strncmp(hash, HASH_MARK, 2) == 0 || strncmp(hash, OLD_MARK, 2) == 0;
}

/* ---- one text for one meaning ---- */

/* Whose members users name: an empty text is a value there. */
static bool is_map(const char *name)
{
    static const char *const maps[] = {"labels",       "annotations",      "matchLabels",
                                       "nodeSelector", "volumeAttributes", NULL};

    return is_one_of(name, maps);
}

/* An empty selector fits everything, none fits nothing. */
static bool counts_when_empty(const char *name)
{
    static const char *const selectors[] = {"labelSelector", "namespaceSelector", NULL};

    return is_one_of(name, selectors);
}

static void add_plain(struct strbuf *b, const cJSON *v, bool map);

static void cut(struct strbuf *b, size_t len)
{
    b->len = len;
    if (b->data)
        b->data[len] = '\0';
}

/* "" where they say nothing. */
static void add_members(struct strbuf *b, const cJSON *object, bool map)
{
    size_t count = 0, begin = b->len;
    const cJSON **members = build_sorted(object, &count);

    for (size_t i = 0; i < count; i++) {
        size_t before = b->len, value;

        strbuf_addc(b, b->len == begin ? '{' : ',');
        strbuf_add_json(b, members[i]->string, strlen(members[i]->string));
        strbuf_addc(b, ':');
        value = b->len;
        add_plain(b, members[i], is_map(members[i]->string));
        if (b->len == value && counts_when_empty(members[i]->string) && cJSON_IsObject(members[i]))
            strbuf_adds(b, "{}");
        else if (b->len == value && map && cJSON_IsString(members[i]))
            strbuf_adds(b, "\"\"");
        if (b->len == value)
            cut(b, before); /* the name, too */
    }
    if (b->len > begin)
        strbuf_addc(b, '}');
    free(members);
}

/* The place of an item counts, so that one which says nothing stands there all the same. */
static void add_items(struct strbuf *b, const cJSON *list)
{
    for (const cJSON *item = list->child; item; item = item->next) {
        strbuf_addc(b, item == list->child ? '[' : ',');
        add_plain(b, item, false);
    }
    if (list->child)
        strbuf_addc(b, ']');
}

/* "" for null and for what is empty; numbers as the texts that they may be as well. */
static void add_plain(struct strbuf *b, const cJSON *v, bool map)
{
    char *text;

    if (cJSON_IsObject(v)) {
        add_members(b, v, map);
    } else if (cJSON_IsArray(v)) {
        add_items(b, v);
    } else if (cJSON_IsString(v)) {
        if (*v->valuestring)
            strbuf_add_json(b, v->valuestring, strlen(v->valuestring));
    } else if (!cJSON_IsNull(v)) {
        text = json_print(v);
        if (text == NULL)
            abort();
        strbuf_addf(b, cJSON_IsBool(v) ? "%s" : "\"%s\"", text);
        free(text);
    }
}

char *revision_text(const cJSON *v)
{
    struct strbuf b = STRBUF_INIT;

    add_plain(&b, v, false);
    if (b.failed)
        abort();
    return strbuf_detach(&b);
}

/* ---- hashes ---- */

static void hash_text(const char *mark, const char *text, char out[WORKLOAD_HASH_SIZE])
{
    char low[CHECKSUM_SIZE], high[CHECKSUM_SIZE];

    checksum_encode(fnv1a_32_text(FNV1A_32_INIT, text), low);
    checksum_encode(fnv1a_32_text(fnv1a_32_text(FNV1A_32_INIT, "2"), text), high);
    snprintf(out, WORKLOAD_HASH_SIZE, "%s%s%s", mark, low, high);
}

/* What is hashed of a target; the caller's. */
static cJSON *part_of(const struct workload *p, const cJSON *target)
{
    return p->traits->has_template ? pods_revision_of(p, target)
                                   : build_copy(json_get(target, "spec"));
}

void revision_hash(const struct workload *p, const cJSON *target, char out[WORKLOAD_HASH_SIZE])
{
    cJSON *part = part_of(p, target);
    char *text = revision_text(part);

    hash_text(HASH_MARK, text, out);
    free(text);
    json_free(part);
}

static bool hashes_to(const cJSON *part, const char *old)
{
    char *text = json_print_sorted(part), hash[WORKLOAD_HASH_SIZE];

    if (text == NULL)
        abort();
    hash_text(OLD_MARK, text, hash);
    free(text);
    return strcmp(hash, old) == 0;
}

/* Is this an older hash of the target? Up to Kubernetes 1.33 there was a null in its metadata. */
static bool is_old_hash(const struct workload *p, const cJSON *target, const char *old)
{
    cJSON *part, *metadata;
    bool same;

    if (strncmp(old, OLD_MARK, 2) != 0)
        return false;
    part = part_of(p, target);
    same = hashes_to(part, old);
    metadata = json_get(part, "metadata");
    if (!same && metadata != NULL) {
        if (json_get(metadata, "creationTimestamp"))
            json_remove(metadata, "creationTimestamp");
        else
            build_set(metadata, "creationTimestamp", cJSON_CreateNull());
        same = hashes_to(part, old);
    }
    json_free(part);
    return same;
}

/* ---- a restart of an aborted version is no new revision ---- */

static void unstamped_hash(const struct workload *p, const cJSON *target,
                           char out[WORKLOAD_HASH_SIZE])
{
    static const char *const stamps[] = {"kubectl.kubernetes.io/restartedAt",
                                         "reloader.stakater.com/last-reloaded-from",
                                         "vso.secrets.hashicorp.com/restartedAt"};
    cJSON *template = build_copy(json_at(target, "spec", "template", NULL));
    cJSON *unstamped = build_object("spec", build_object("template", template, NULL), NULL);

    for (size_t i = 0; i < sizeof stamps / sizeof *stamps; i++)
        json_remove(json_at(template, "metadata", "annotations", NULL), stamps[i]);
    if (template)
        build_set(template, "spec", pod_spec_without_stamps(target));
    revision_hash(p, unstamped, out);
    json_free(unstamped);
}

bool workload_unstamped(const struct workload_request *q, char ret_hash[WORKLOAD_HASH_SIZE])
{
    struct object_plan unused;
    struct workload p;
    cJSON *target = NULL;
    bool is_read;

    workload_open(&p, q, &unused);
    is_read = plan_get(p.plan, p.traits->resource, p.target, &target) == 0;
    if (is_read)
        unstamped_hash(&p, target, ret_hash);
    json_free(target);
    (void)workload_close(&p);
    plan_release(&unused);
    return is_read;
}

/*
 * The unstamped hash of the last release, or "" if it changes no image. Records before 0.13 lack
 * it. The revision is the same hash, unless the version came with a stamp.
 */
static const char *recorded_unstamped(const cJSON *status, const cJSON *record)
{
    const char *applied = json_text(status, "lastAppliedSpec");
    const bool changes_image = !json_equal(json_get(record, "before"), json_get(record, "after")) &&
                               strcmp(applied, json_text(status, "lastPromotedSpec")) != 0;

    return json_str_or(record, "unstamped", changes_image ? applied : "");
}

static bool is_aborted_version(const struct workload *p, const cJSON *target)
{
    const cJSON *status = json_get(p->q->object, "status");
    char hash[WORKLOAD_HASH_SIZE];
    cJSON *record;
    bool is_same;

    if (!p->q->is_aborted || !p->traits->has_template ||
        strcmp(json_text(status, "phase"), phase_name(PHASE_WAITING)) == 0)
        return false;
    record = release_record_parse(status);
    unstamped_hash(p, target, hash);
    is_same = strcmp(hash, recorded_unstamped(status, record)) == 0;
    json_free(record);
    return is_same;
}

/* ---- seen before? ---- */

revision_t text_revision(const char *text)
{
    uint64_t hash;

    if (text == NULL || *text == '\0')
        return 0;
    hash = fnv1a_64_text(FNV1A_64_INIT, text);
    return hash ? hash : 1;
}

static struct target_seen seen_now(const cJSON *target, const char *name, const char *hash)
{
    const cJSON *metadata = json_get(target, "metadata");
    int64_t generation = json_int(metadata, "generation", 0);

    if (generation == 0)
        generation = (int64_t)(text_revision(json_text(metadata, "resourceVersion")) & INT64_MAX);
    return (struct target_seen){.applied = text_revision(name),
                                .hash = text_revision(hash),
                                .uid = text_revision(json_text(metadata, "uid")),
                                .generation = generation};
}

/* The text that names the target's revision: the recorded one while it is still that. */
void revision_name(const struct workload *p, const cJSON *target, char ret_name[WORKLOAD_HASH_SIZE])
{
    const cJSON *status = json_get(p->q->object, "status");
    const char *applied = json_text(status, "lastAppliedSpec"),
               *promoted = json_text(status, "lastPromotedSpec"), *name;
    struct target_seen none = {0}, *seen = p->q->seen ? p->q->seen : &none, now;
    char hash[WORKLOAD_HASH_SIZE];
    bool known = seen->applied != 0 && seen->applied == text_revision(applied), unedited;

    now = seen_now(target, "", "");
    unedited =
        known && now.generation > 0 && now.generation == seen->generation && now.uid == seen->uid;
    if (unedited && !seen->is_recalled) {
        snprintf(ret_name, WORKLOAD_HASH_SIZE, "%s", applied);
        return;
    }
    revision_hash(p, target, hash);
    name =
        unedited || (known && seen->hash == text_revision(hash)) || is_old_hash(p, target, applied)
            ? applied
        : is_old_hash(p, target, promoted) ? promoted
                                           : hash;
    *seen = seen_now(target, name, hash);
    /* `seen` keeps the real name, because a retry releases the target under that name. */
    if (strcmp(name, applied) != 0 && is_aborted_version(p, target))
        name = applied;
    snprintf(ret_name, WORKLOAD_HASH_SIZE, "%s", name);
}

void revision_respelt(const struct workload *p, const cJSON *target, const cJSON *as_it_was)
{
    const char *applied = json_text(json_get(p->q->object, "status"), "lastAppliedSpec");
    char hash[WORKLOAD_HASH_SIZE];

    revision_hash(p, as_it_was, hash);
    if (p->q->seen == NULL || strcmp(hash, applied) != 0)
        return;
    revision_hash(p, target, hash);
    *p->q->seen = seen_now(target, applied, hash);
}

revision_t workload_revision_with(const struct workload_request *q, const cJSON *metadata)
{
    char hash[WORKLOAD_HASH_SIZE] = "";
    struct object_plan unused;
    struct workload p;
    cJSON *target = NULL;

    workload_open(&p, q, &unused);
    if (plan_get(p.plan, p.traits->resource, p.target, &target) == 0) {
        cJSON *template = build_copy(json_at(target, "spec", "template", NULL));
        cJSON *other = build_object("spec", build_object("template", template, NULL), NULL);

        build_set(template, "metadata", build_copy(metadata));
        revision_hash(&p, other, hash);
        json_free(other);
    }
    json_free(target);
    (void)workload_close(&p);
    plan_release(&unused);
    return text_revision(hash);
}

void workload_scaled(const struct workload_request *q, const cJSON *target)
{
    const char *applied = json_text(json_get(q->object, "status"), "lastAppliedSpec");
    struct target_seen *seen = q->seen, now = seen_now(target, "", "");
    struct object_plan unused;
    struct workload p;
    char hash[WORKLOAD_HASH_SIZE];

    if (seen->applied == 0 || seen->applied != text_revision(applied) || now.uid != seen->uid ||
        now.generation != seen->generation + 1)
        return;
    workload_open(&p, q, &unused);
    revision_hash(&p, target, hash);
    *seen = seen_now(target, applied, hash);
    (void)workload_close(&p);
    plan_release(&unused);
}
