/* adapters/manifest/lookup.h — the objects of a user's files, and what a Canary finds among them.
 */
#ifndef COALMINE_MANIFEST_LOOKUP_H
#define COALMINE_MANIFEST_LOOKUP_H

#include "adapters/manifest/canary.h"
#include "adapters/manifest/objects.h"

struct manifests {
    struct arena *arena;
    struct document *items; /* the sound objects of all files, Lists opened, in order */
    struct objects objects; /* the same, as manifest_add files them */
    size_t count;
    const struct document *from; /* whose references are followed; NULL = nobody's */
    const char
        *provider; /* of Canaries that name none: as wanted, or as .coalmine.yaml says; or NULL */
    bool missed_canaries; /* one was left out, as in a chart, and none was read */
    int code;             /* 0, or the exit code for what had to be refused, which stderr tells */
};

/*
 * Put an object into the namespace that a cluster would have it in: that of its kustomization, its
 * own, or else `ns`, as with kubectl -n. `ns` may be NULL.
 */
void manifest_settle(struct arena *arena, struct node *root, const struct file_home *home,
                     const char *ns);
/* File a settled object. If it still has no namespace, it is in "default". False: memory is out. */
bool manifest_add(struct objects *all, const struct document *doc, const char *place);
/* The same, but in a base that several overlays share, it fits the namespace of each. */
bool manifest_add_at(struct objects *all, const struct document *doc, const struct file_home *home);
/*
 * The object that a reference in `from` means: the nearest of that name. Even one of another
 * environment counts if there is no other, because the user has given it. NULL = there is none.
 */
const struct document *manifests_find(const struct manifests *m, const char *kind, const char *ns,
                                      const char *name);
/* The n-th Canary (of that name), or NULL. */
const struct document *manifests_canary(const struct manifests *m, const char *name, size_t n);
/*
 * The specs of the MetricTemplates that this Canary of `m` names, by "namespace/name"; null for one
 * that the files lack. The caller frees it.
 */
cJSON *manifests_templates(const struct manifests *m, const struct document *canary);
/* What the files say of the pods of this Canary of `m`: its Deployment, and its autoscaler. */
struct pod_total manifests_pods(const struct manifests *m, const struct document *canary);

/* The objects around a Canary that is rendered. {0} has none. */
struct given_objects {
    const struct objects *all;
    const struct object *canary; /* or NULL */
    bool may_be_elsewhere;       /* not only in its folder and those above */
};
/* The nearest one as JSON, which the caller frees; or NULL. `group` may be NULL. */
cJSON *given_object(const struct given_objects *given, const char *group, const char *kind,
                    const char *ns, const char *name);

#endif
