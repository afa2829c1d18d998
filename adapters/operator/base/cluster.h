/*
 * adapters/operator/base/cluster.h — the operator's cached view of the cluster.
 *
 * The first read of a kind starts a watch (a "feed"), and later reads are answered from its cache.
 * Where a watch cannot be trusted, the API server is asked. ask/writes.c does the writing and puts
 * the answers into these caches.
 */
#ifndef COALMINE_OPERATOR_BASE_CLUSTER_H
#define COALMINE_OPERATOR_BASE_CLUSTER_H

#include "adapters/base/json.h"
#include "adapters/base/resource.h"
#include "adapters/base/strbuf.h"
#include "adapters/http/task.h"
#include "adapters/kube/cache.h"
#include "adapters/workload/workload.h"

struct controller;
struct job;
struct op_tick;

/* ---- watched kinds: watches.c ---- */

struct feed {
    struct controller *op;
    const struct resource *resource;
    struct kube_client *client;
    struct kube_cache *cache; /* stays empty for ConfigMaps and Secrets; see configs.c */
    char *ns; /* the watch covers this namespace alone (ConfigMaps and Secrets); NULL = all */
    bool metadata_only, stopped, cancelled, ended;
    bool listed;   /* its first list is complete */
    bool failing;  /* the last list or watch failed */
    bool outgrown; /* a read found that the mesh no longer serves this kind */
    bool optional; /* no Canary needs this kind; see feed_find_optional */
    bool absent;   /* it is optional, and not installed or forbidden */
    bool on_demand; /* see feed_find_on_demand */
    bool awaited;  /* a tick searched it before its first list, and must run again afterwards */
    bool is_searched; /* ticks depend on ANY_OBJECT of it */
    enum { ABSENCE_UNEXPLAINED, KIND_IS_MISSING, KIND_IS_FORBIDDEN } absence;
    uint32_t refusals; /* in a row, of an optional kind that does not yet count as absent */
    uint32_t list; /* ConfigMaps and Secrets: the number of its last list */
    uint64_t seed; /* spreads the objects of different kinds over the counters of changes */
    int64_t caught_up_ms; /* when it has delivered what it missed in a failure */
    int64_t absent_ms;    /* when the kind was last found absent */
    int64_t unread_ms;    /* when it began to wait for its list, or to fail after that */
    struct cond changed;
    uint64_t task;
    struct neighbours *neighbours; /* see neighbours.c; NULL = nobody has searched yet */
    struct feed *next;
};

/*
 * The number of change counters. Each object is hashed to one of them, its "place". A tick that
 * changed nothing is repeated only when the counter of an object that it read has changed.
 */
#define CHANGE_PLACES 16384u
/* A name whose counter moves with every object of a namespace, or of all if the namespace is "". */
#define ANY_OBJECT "*"

/*
 * Hashes of changed objects whose Canaries are yet to be woken. If the array overflows, regular
 * ticks find the remaining changes.
 */
struct foreign_changes {
    uint32_t objects[1024];
    size_t count;
    int64_t since_ms;
};

/* Counts the changes of policies by their keys, as `changes` does for other objects by name. */
#define POLICY_PLACES 8192u
struct policy_changes {
    uint32_t *places; /* POLICY_PLACES counters */
    uint32_t all;     /* their sum */
    bool is_unseen;   /* the Canaries concerned are yet to be woken */
    int64_t since_ms;
};

struct cluster {
    struct policy_changes policies;
    struct foreign_changes foreign;
    struct foreign_changes workloads; /* changed objects; see workload_changes_follow() */
    struct feed *feeds;
    struct feed *canaries, *templates, *providers;
    uint32_t *changes;         /* one counter for each of CHANGE_PLACES */
    struct config_memo *memos; /* see cluster_config */
    size_t memo_count, memo_cap;
    uint32_t config_lists; /* how many lists of ConfigMaps and Secrets have begun */
    bool synced;     /* the first lists are complete: Canaries, metric templates, alert providers */
    bool went_back;  /* the API server has returned to an older state, so the operator stops */
    bool news;       /* objects have changed since the scheduler last cleared this */
    bool trimmable;  /* some feeds may be unused: their last Canary has gone, or their watch has
                        ended */
    size_t sleepers; /* how many Canaries sleep until something changes */
    bool stirred;    /* an object has changed while Canaries slept */
    int64_t stirred_ms;              /* when the first such change came */
    int64_t blind_ms, blind_wall_ms; /* since when Canaries cannot be read; 0 = they can */
};

typedef void feed_on_change(void *ctx, enum watch_event type, const struct kube_entry *entry);

/* Set up o->cluster. Returns false if memory is out. Call cluster_close in any case. */
bool cluster_open(struct controller *o);
void cluster_close(struct controller *o);
struct feed *feed_find(struct controller *o, const struct resource *r, bool metadata_only,
                       const char *ns);
/*
 * Find or start the watch of a kind that the cluster may lack or forbid. A refusal is not logged,
 * and the operator asks again after an hour, or as soon as feed_find() needs the kind.
 */
struct feed *feed_find_optional(struct controller *o, const struct resource *r);
/* The same, but if the cluster lacks the kind, only feed_look_again() asks for it again. */
struct feed *feed_find_on_demand(struct controller *o, const struct resource *r);
struct feed *feed_start(struct controller *o, const struct resource *r, bool metadata_only,
                        feed_on_change *on_change);
/*
 * Is an optional kind absent although the cluster has it, because a permission is missing? This
 * asks the API server once.
 */
bool feed_is_forbidden(struct feed *f);
/* If an absent kind has been installed since, watch it now. This asks the API server. */
void feed_look_again(struct feed *f);
/* Wait until the first list of this kind is complete. False if the list is unavailable for now. */
bool feed_is_usable(struct feed *f);
/* May the changes that arrive now be old, because the watch is failing or has just recovered? */
bool feed_may_lag(const struct feed *f);
/* Has the kind been listed, and does its watch still work? */
bool feed_is_current(const struct feed *f);
/*
 * feed_object() hashes an object's kind, namespace and name. feed_place() returns the slot in which
 * the object's changes are counted.
 */
uint64_t feed_object(const struct feed *f, const char *ns, const char *name);
uint16_t feed_place(const struct feed *f, const char *ns, const char *name);
/* Is this the kind of ConfigMaps or of Secrets? */
bool is_config_resource(const struct resource *r);
/* Is this a kind of a mesh's routes? Such objects may live in another cluster. */
bool is_mesh_resource(const struct resource *r);
/* Stop the watches of namespaces that have no Canary, or that a cluster-wide watch covers. */
void feeds_trim(struct controller *o);
void feeds_stop(struct controller *o);
bool feeds_ended(const struct controller *o);
/*
 * Count a change of an object, so that Canaries that have read it wake up. Call this for every
 * object that was added, changed or deleted.
 */
void cluster_changed(struct feed *f, const struct kube_entry *entry);
/*
 * Free expired config checksums, and the parsed JSON of cached objects that were not read since the
 * last call, or with `all` of every cached object. The objects stay cached as text.
 */
void cluster_rest(struct controller *o, bool all);

/* ---- Services and routes that somebody else has changed: foreign_changes.c ---- */

/*
 * foreign_note_read() records that a Canary has read a Service or route. foreign_change_add()
 * queues a change that a watch has shown, to wake the Canaries concerned. foreign_change_was_ours()
 * drops the queued change of a Service or route that the operator itself has written.
 */
void foreign_note_read(struct job *j, const struct feed *f, const char *ns, const char *name);
void foreign_change_add(const struct feed *f, const char *ns, const char *name);
void foreign_change_was_ours(const struct feed *f, const char *ns, const char *name);
/* Has this Canary read an object whose change is not handled yet? */
bool foreign_changes_concern(const struct job *j);
/* Call `found` for each Canary that has read a changed object, and forget the changes. */
void foreign_changes_take(struct controller *o, void (*found)(struct job *j));
/* Wake the Canary when this workload changes. A NULL `kind` stops following all objects. */
void workload_changes_follow(struct job *j, const struct resource *kind, const char *name);
/* Also wake the Canary when this object changes, until the next workload_changes_follow(). */
void workload_changes_follow_too(struct job *j, const struct resource *kind, const char *name);
/* Call `found` for each Canary whose workload has changed, and forget the changes. */
void workload_changes_take(struct controller *o, void (*found)(struct job *j));

/* ---- an index of Services by selector, and of routes by host and backend: neighbours.c ---- */

/*
 * Build the key under which neighbours_find() finds the Services that select this label. The caller
 * frees it. For routes, use reach_keys().
 */
char *neighbour_key(const char *ns, const char *label, const char *value);
/*
 * Add up to 32 Services or routes that are indexed under `key` (a selector label, host or backend)
 * to `found`, as NAME.NAMESPACE. Skip the one named `except` in the Canary's namespace. `f` is the
 * watch of their kind, and may be NULL.
 */
void neighbours_find(struct op_tick *t, struct feed *f, const char *key, const char *except,
                     cJSON *found);
/* Call `visit` for each of those objects, however many there are, until it returns false. */
void neighbours_visit(struct op_tick *t, struct feed *f, const char *key, const char *except,
                      bool (*visit)(void *ctx, const char *ns, const char *name), void *ctx);
void neighbours_follow(struct feed *f, const struct kube_entry *entry, bool gone);
void neighbours_free(struct feed *f);

/* ---- the same index for policies, HPAs and primaries, by policy_key(): policy_reads.c ---- */

/* The keys that the last review of a Canary's policies has searched. */
struct policy_reads {
    struct read *items;
    size_t count, cap;
    uint32_t all; /* policy_changes.all when they were last found unchanged */
};
/* Is this kind indexed by policy_keys()? */
bool has_policy_keys(const struct resource *r);
/* Count a change of the objects with this hash of a key. */
void policy_key_changed(struct controller *o, uint64_t key);
/* Count that a kind of policies has been listed, or has gone. That concerns every Canary. */
void policy_kind_changed(const struct feed *f);
/* Forget the keys of the last review. */
void policy_reads_begin(struct job *j);
/*
 * Add the objects of `f` that have this key to `found`, as NAME.NAMESPACE, and note the key. A NULL
 * `f` has no objects.
 */
void policy_reads_find(struct job *j, struct feed *f, const char *key, cJSON *found);
/* Has an object changed that has, or had, one of the noted keys? */
bool policy_reads_are_stale(struct job *j);
/* neighbours.c: Add the objects with this hash of a key to `found`. `f` must be listed. */
void neighbours_find_all(struct feed *f, uint64_t key, cJSON *found);

/* ---- api_health.c: see also operator_is_blind ---- */

void api_health_watch(struct controller *o);
void api_health_write(const struct controller *o, struct strbuf *out);

/* ---- reads of a tick: reads.c ---- */

/* An object that a tick has read. */
struct read {
    uint16_t place;
    uint32_t changes; /* the object's change counter when it was read */
};

/* What a tick has read. */
struct tick_reads {
    struct read *items;
    size_t count, cap;
    size_t config_bytes;  /* the size of the ConfigMaps and Secrets among them */
    unsigned past_caches; /* while this is not 0, every read asks the API server */
    struct strbuf failed; /* why a read failed though the object may exist; "" = none failed */
    bool forbidden;       /* that read failed for lack of an RBAC permission */
    bool met_left_over;   /* the tick met an object that the garbage collector is about to delete */
};

/* What is remembered of a Canary's reads. */
struct job_reads {
    struct read *items; /* everything that the last tick read; kept only if it changed nothing */
    uint64_t *answered; /* hashes of objects that were read directly from the API server */
    uint32_t count, answered_count;
    uint32_t routing[12]; /* hashes of the Services and routes that it has read, the newest first */
    uint32_t target;      /* the hash of its target while that is followed; else 0 */
    uint32_t *followed;   /* hashes of other objects that are followed, up to a 0; or NULL */
    struct policy_reads policies;
    const struct resource *missing; /* a kind of its mesh that the API server did not know */
};

int cluster_get(void *self, const struct resource *r, const char *ns, const char *name,
                cJSON **ret_object, struct strbuf *reterr_text);
/* The same for a config whose room the tick has claimed; cluster_get() claims it for copies. */
int cluster_get_claimed(struct op_tick *t, const struct resource *r, const char *ns,
                        const char *name, cJSON **ret_object, struct strbuf *reterr_text);
/*
 * Read an object from the cache only, so it may be stale; the caller frees it. Returns 0, -ENOENT
 * or -ENOMEM. `self` is the tick, and `reterr_text` is not used.
 */
int cluster_peek(void *self, const struct resource *r, const char *ns, const char *name,
                 cJSON **ret_object, struct strbuf *reterr_text);
/* Read an object of a kind that `f` always watches; the caller frees it. 0 or -Exxx. */
int cluster_look(struct op_tick *t, const struct feed *f, const char *ns, const char *name,
                 cJSON **ret_object, struct strbuf *reterr_text);
/*
 * Read the checksums of a ConfigMap or Secret. They are cached until the watch shows a new version.
 * Returns 0 or -Exxx. `self` is the tick.
 */
int cluster_config(void *self, const struct resource *r, const char *ns, const char *name,
                   struct config_facts *ret_facts, struct strbuf *reterr_text);
/*
 * Is the primary's copy of a config missing? This makes no request while the watch shows the copy,
 * and returns false without a watch.
 */
bool cluster_lacks_copy(struct op_tick *t, const struct resource *r, const char *name);
/*
 * configs_trim() frees the cached checksums of ConfigMaps and Secrets that were not used for an
 * hour. configs_free() frees all.
 */
void configs_trim(struct controller *o);
void configs_free(struct controller *o);
/*
 * Callbacks for a watch of ConfigMaps or Secrets (struct watch_sink): the start, each item and the
 * end of a list, and a watch event. They drop outdated checksums and wake the Canaries concerned.
 */
void configs_list_begin(void *feed);
void configs_list_item(void *feed, cJSON *object);
void configs_list_end(struct feed *f);
void configs_changed(void *feed, enum watch_event type, cJSON *object);
/* Drop the cached checksums of the configs that `f` watches, and wake the Canaries using them. */
void configs_read_again(struct feed *f);
int secret_value(struct op_tick *t, const char *ns, const char *name, cJSON **ret_secret,
                 struct strbuf *reterr_text);
/*
 * Did a read fail although the object may exist? Then the tick decides nothing. Always false if
 * read-errors, a deviation from Flagger, is off.
 */
bool read_has_failed(const struct op_tick *t);
/* Is a rollout, installation or deletion under way? Then reads decide where traffic goes. */
bool decides_a_rollout(const struct op_tick *t);
/* Start the watches that every tick of this Canary needs, all at once rather than one after the
 * other. */
void cluster_foresee(struct op_tick *t);
/* Run another tick when this object changes or appears. */
void cluster_depend(struct op_tick *t, const struct feed *f, const char *ns, const char *name);
/* Put the API server's answer to a write into the cache, so that no later read shows an older
 * object. */
void cluster_answered(struct op_tick *t, struct feed *f, const char *ns, const char *name,
                      cJSON *object);
/*
 * Make the next read of this object in a rollout ask the API server. Call this after a write that
 * has failed but may have taken effect, which the cache may not show for a while.
 */
void cluster_doubt(struct op_tick *t, const struct feed *f, const char *ns, const char *name);
/* Remember what the tick read, to see whether it changes. False when memory is out. */
bool job_keep_reads(struct job *j, const struct op_tick *t);
/* Is everything that the last tick read unchanged? */
bool job_is_settled(const struct job *j);
/*
 * Make the next ticks read each object that decides a rollout directly from the API server again.
 */
void job_forget_answered(struct job *j);
void job_reads_release(struct job *j);

#endif
