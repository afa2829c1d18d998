#include "adapters/base/json_node.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/asan.h"
#include "adapters/base/json_blocks.h"
#include "engine/hash.h"

/* Hashing a tree with each share is slow: only builds with AddressSanitizer do. */
#define JSON_SHARES_CHECKED HAS_ASAN

/* ---- names ---- */

static const char *const names[] = {
    "",
    "apiVersion",
    "kind",
    "metadata",
    "spec",
    "status",
    "name",
    "namespace",
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "labels",
    "annotations",
    "ownerReferences",
    "finalizers",
    "controller",
    "blockOwnerDeletion",
    "managedFields",
    "manager",
    "operation",
    "time",
    "fieldsType",
    "fieldsV1",
    "subresource",
    "type",
    "object",
    "items",
    "continue",
    "remainingItemCount",
    "generateName",
    "selfLink",
    "replicas",
    "selector",
    "matchLabels",
    "matchExpressions",
    "template",
    "containers",
    "initContainers",
    "image",
    "imagePullPolicy",
    "ports",
    "containerPort",
    "hostPort",
    "protocol",
    "port",
    "targetPort",
    "nodePort",
    "env",
    "envFrom",
    "value",
    "valueFrom",
    "configMapKeyRef",
    "secretKeyRef",
    "fieldRef",
    "fieldPath",
    "key",
    "optional",
    "command",
    "args",
    "resources",
    "requests",
    "limits",
    "cpu",
    "memory",
    "volumes",
    "volumeMounts",
    "mountPath",
    "configMap",
    "secret",
    "secretName",
    "emptyDir",
    "readOnly",
    "livenessProbe",
    "readinessProbe",
    "startupProbe",
    "httpGet",
    "exec",
    "path",
    "scheme",
    "initialDelaySeconds",
    "timeoutSeconds",
    "periodSeconds",
    "successThreshold",
    "failureThreshold",
    "terminationMessagePath",
    "terminationMessagePolicy",
    "restartPolicy",
    "terminationGracePeriodSeconds",
    "dnsPolicy",
    "securityContext",
    "schedulerName",
    "serviceAccountName",
    "serviceAccount",
    "affinity",
    "nodeName",
    "tolerations",
    "effect",
    "operator",
    "strategy",
    "rollingUpdate",
    "maxUnavailable",
    "maxSurge",
    "minReadySeconds",
    "revisionHistoryLimit",
    "progressDeadlineSeconds",
    "observedGeneration",
    "updatedReplicas",
    "readyReplicas",
    "availableReplicas",
    "unavailableReplicas",
    "fullyLabeledReplicas",
    "conditions",
    "lastUpdateTime",
    "lastTransitionTime",
    "lastProbeTime",
    "reason",
    "message",
    "clusterIP",
    "clusterIPs",
    "ipFamilies",
    "ipFamilyPolicy",
    "internalTrafficPolicy",
    "sessionAffinity",
    "loadBalancer",
    "targetRef",
    "autoscalerRef",
    "service",
    "analysis",
    "interval",
    "threshold",
    "maxWeight",
    "stepWeight",
    "stepWeights",
    "iterations",
    "match",
    "metrics",
    "webhooks",
    "url",
    "timeout",
    "provider",
    "thresholdRange",
    "min",
    "max",
    "canaryWeight",
    "failedChecks",
    "phase",
    "lastAppliedSpec",
    "lastPromotedSpec",
    "trackedConfigs",
    "gateways",
    "hosts",
    "http",
    "route",
    "destination",
    "host",
    "subset",
    "weight",
    "headers",
    "exact",
    "prefix",
    "regex",
    "retries",
    "rules",
    "parentRefs",
    "hostnames",
    "matches",
    "backendRefs",
    "group",
    "filters",
    "trafficPolicy",
    "mirror",
    "involvedObject",
    "reportingComponent",
    "reportingInstance",
    "source",
    "component",
    "firstTimestamp",
    "lastTimestamp",
    "count",
    "eventTime",
    "data",
    "binaryData",
    "stringData",
    "result",
    "resultType",
    "metric",
    "app",
    "pod-template-hash",
    "deployment.kubernetes.io/revision",
    "coalmine.dev/state",
    "holderIdentity",
    "leaseDurationSeconds",
    "acquireTime",
    "renewTime",
    "leaseTransitions",
    "allowPrivilegeEscalation",
    "progressDeadline",
    "hostIP",
    "hostIPs",
    "podIP",
    "podIPs",
    "startTime",
    "qosClass",
    "containerStatuses",
    "state",
    "running",
    "startedAt",
    "lastState",
    "ready",
    "restartCount",
    "imageID",
    "containerID",
    "started",
    "code",
    "details",
    "causes",
    "field",
    "tolerationSeconds",
    "configMapRef",
    "priority",
    "preemptionPolicy",
    "enableServiceLinks",
    "ip",
    "version",
    "pods",
    "services",
    "set",
    "revertOnDeletion",
    "alerts",
    "severity",
    "providerRef",
    "kustomize.toolkit.fluxcd.io/reconcile",
    "helm.toolkit.fluxcd.io/driftDetection",
    "coalmine.dev/made-of",
    "coalmine.dev/replicas",
    "flagger-id",
    "v",
    "target",
    "began",
    "before",
    "after",
    "images",
    "policies",
    "versions",
    "revision",
    "installation",
    "configs",
    "lastStep",
    "trafficSince",
    "production",
    "gatherSince",
    "gatherEarly",
    "unstamped",
    "sizesTarget",
    "own",
    "release",
    "canary",
    "objects",
    "values",
    "seconds",
    "to",
    "redo",
    "since",
    "request-success-rate",
    "request-duration",
    "resource",
    "verb",
    "resourceAttributes",
    "allowed",
    "coalmine.dev/own-bytes",
    "coalmine.dev/values",
    "coalmine.dev/settings",
    "coalmine.dev/deletion",
    "coalmine.dev/weight-by",
    "deployment.kubernetes.io/max-replicas",
    "deployment.kubernetes.io/desired-replicas",
    "ns", /* this and the rest: adapters/router/reach.h */
    "parents",
    "form",
    "says",
};

#define NAME_COUNT (sizeof(names) / sizeof(names[0]))
#define SLOTS 1024u /* a power of two */

/* Filled once before main, read only from then on. */
static uint16_t slots[SLOTS]; /* index into names, 0 = empty */
static uint8_t name_lengths[NAME_COUNT];

static size_t name_hash(const char *s, size_t len)
{
    size_t h = len * 31 + (unsigned char)s[0] * 7u + (unsigned char)s[len - 1] * 131u +
               (unsigned char)s[len / 2] * 523u;

    return (h ^ h >> 7) & (SLOTS - 1);
}

/* The constant that says the same, or NULL. */
static const char *name_find(const char *s, size_t len)
{
    if (len == 0)
        return names[0];
    for (size_t i = name_hash(s, len); slots[i] != 0; i = (i + 1) & (SLOTS - 1)) {
        const char *name = names[slots[i]];

        if (name_lengths[slots[i]] == len && (name == s || memcmp(name, s, len) == 0))
            return name;
    }
    return NULL;
}

__attribute__((constructor)) static void json_node_init(void)
{
    _Static_assert(NAME_COUNT < SLOTS / 2, "most slots must stay empty");
    for (size_t n = 1; n < NAME_COUNT; n++) {
        size_t len = strlen(names[n]), i = name_hash(names[n], len);

        while (slots[i] != 0)
            i = (i + 1) & (SLOTS - 1);
        slots[i] = (uint16_t)n;
        name_lengths[n] = (uint8_t)len;
    }
}

/* ---- nodes ---- */

/* These bits of a node's type hold the class of its block. cJSON's own nodes have class 0. */
constexpr int CLASS_SHIFT = 17;
constexpr int CLASS_BITS = 7 << CLASS_SHIFT;

cJSON *json_node_new(int type)
{
    cJSON *v = json_block_take(0);

    if (v == NULL)
        return NULL;
    /* With an initializer, GCC calls calloc instead, which misses glibc's cache of small blocks. */
    v->next = v->prev = v->child = NULL;
    v->valuestring = v->string = NULL;
    v->type = type;
    v->valueint = 0;
    v->valuedouble = 0;
    return v;
}

static char *text_copy(const char *s, size_t len)
{
    char *copy = malloc(len + 1);

    if (copy) {
        memcpy(copy, s, len);
        copy[len] = '\0';
    }
    return copy;
}

bool json_node_name(cJSON *v, const char *name, size_t len)
{
    const char *constant = name_find(name, len);

    if (constant) {
        memcpy(&v->string, &constant, sizeof(constant)); /* never written to, being const */
        v->type |= cJSON_StringIsConst;
        return true;
    }
    v->string = text_copy(name, len);
    return v->string != NULL;
}

bool json_node_rename(cJSON *v, const char *name, size_t len)
{
    char *old = v->type & cJSON_StringIsConst ? NULL : v->string;
    bool named;

    v->type &= ~cJSON_StringIsConst;
    named = json_node_name(v, name, len);
    free(old); /* only now: it may be what `name` is */
    return named;
}

cJSON *json_node_with_room(int type, size_t len)
{
    cJSON *v = json_block_take(len + 1);

    type |= (int)json_block_class(len + 1) << CLASS_SHIFT;
    if (v)
        *v = (cJSON){.type = type | cJSON_IsReference, .valuestring = (char *)(v + 1)};
    return v;
}

static cJSON *text_node(int type, const char *s, size_t len)
{
    cJSON *v = json_node_with_room(type, len);

    if (v) {
        v->valuestring[len] = '\0';
        memcpy(v->valuestring, s, len);
    }
    return v;
}

cJSON *json_node_text(const char *s, size_t len)
{
    return text_node(cJSON_String, s, len);
}

bool json_node_set_text(cJSON *v, const char *text)
{
    size_t len = strlen(text);
    char *copy;

    if (len <= strlen(v->valuestring)) {
        memmove(v->valuestring, text, len + 1);
        return true;
    }
    copy = text_copy(text, len);
    if (copy == NULL)
        return false;
    if (!(v->type & cJSON_IsReference))
        free(v->valuestring);
    v->type &= ~cJSON_IsReference;
    v->valuestring = copy;
    return true;
}

void json_node_append(cJSON *parent, cJSON *last, cJSON *child)
{
    if (last) {
        last->next = child;
        child->prev = last;
    } else {
        parent->child = child;
    }
    parent->child->prev = child; /* cJSON keeps the last one there */
}

void json_node_replace(cJSON *parent, cJSON *old, cJSON *child)
{
    bool first = parent->child == old;

    child->next = old->next;
    child->prev = old->prev == old ? child : old->prev;
    if (first)
        parent->child = child;
    else
        old->prev->next = child;
    if (child->next)
        child->next->prev = child;
    else
        parent->child->prev = child; /* cJSON keeps the last one there */
    old->next = old->prev = NULL;
    json_free(old);
}

/*
 * Shares are counted in the root: valueint, which objects have no use for, is how many there are
 * besides the first.
 */
#define SHARED (1 << 16)

#if JSON_SHARES_CHECKED
/* Continue `hash` with the types, names and values of `v` and all its descendants. */
static uint64_t add_look(uint64_t hash, const cJSON *v)
{
    hash += (uint64_t)(v->type & 0xff);
    if (v->type & cJSON_Number)
        hash = fnv1a_64(hash, (const char *)&v->valuedouble, sizeof v->valuedouble);
    if (v->type & (cJSON_String | cJSON_Raw))
        hash = fnv1a_64_text(hash, v->valuestring);
    for (const cJSON *item = v->child; item; item = item->next) {
        hash = fnv1a_64_text(fnv1a_64_text(hash, ","), item->string ? item->string : "");
        hash = add_look(fnv1a_64_text(hash, ":"), item);
    }
    return fnv1a_64_text(hash, "}");
}

/* Hash a tree. json_share() stores the first result in the root's unused valuedouble. */
static uint64_t look_of(const cJSON *v)
{
    return add_look(FNV1A_64_INIT, v);
}

static void check_shared(cJSON *v)
{
    uint64_t before;

    memcpy(&before, &v->valuedouble, sizeof(before));
    if (look_of(v) != before)
        abort(); /* somebody changed what is not theirs alone */
}
#endif

cJSON *json_share(cJSON *v)
{
    if (!cJSON_IsObject(v))
        return NULL;
#if JSON_SHARES_CHECKED
    if (v->type & SHARED) {
        check_shared(v);
    } else {
        uint64_t look = look_of(v);

        memcpy(&v->valuedouble, &look, sizeof(look));
    }
#endif
    v->type |= SHARED;
    v->valueint++;
    return v;
}

/* True when others still hold it. */
static bool give_up_share(cJSON *v)
{
#if JSON_SHARES_CHECKED
    check_shared(v);
#endif
    return v->valueint-- > 0;
}

cJSON *json_own(cJSON *v)
{
    cJSON *own;

    if (v == NULL || !(v->type & SHARED))
        return v;
    if (v->valueint == 0) { /* the others have given theirs up */
        v->type &= ~SHARED;
        return v;
    }
    own = json_copy(v);
    json_free(v);
    return own;
}

/* cJSON copies the type into a reference, so a class counts only if the text is in the block. */
static unsigned class_of(const cJSON *v)
{
    const unsigned size_class = (unsigned)(v->type & CLASS_BITS) >> CLASS_SHIFT;

    if (size_class == 0 || v->valuestring == (const char *)(v + 1))
        return size_class;
    return JSON_BLOCK_CLASSES;
}

/* Free `v` and the members or items after it. */
static void free_from(cJSON *v)
{
    for (cJSON *next; v; v = next) {
        const unsigned size_class = class_of(v);

        next = v->next;
        __builtin_prefetch(next, 1); /* on its way while this one is taken apart */
        if (!(v->type & cJSON_IsReference)) {
            if (v->child)
                free_from(v->child);
            if (v->valuestring)
                free(v->valuestring);
        }
        if (!(v->type & cJSON_StringIsConst) && v->string)
            free(v->string);
        json_block_give(v, size_class);
    }
}

void json_free(cJSON *v)
{
    if (v && !(v->type & SHARED && give_up_share(v)))
        free_from(v);
}

/* A copy of `v` with its name, but without what is in it. */
static inline cJSON *copy_node(const cJSON *v)
{
    int type = v->type & ~(cJSON_IsReference | SHARED | CLASS_BITS);
    cJSON *copy = v->valuestring ? text_node(type, v->valuestring, strlen(v->valuestring))
                                 : json_node_new(type);

    if (copy == NULL)
        return NULL;
    copy->valueint = v->type & SHARED ? 0 : v->valueint;
    copy->valuedouble = v->valuedouble;
    copy->string = v->string;
    if (type & cJSON_StringIsConst || v->string == NULL)
        return copy;
    copy->string = text_copy(v->string, strlen(v->string));
    if (copy->string)
        return copy;
    free(copy);
    return NULL;
}

static bool copy_children(cJSON *to, const cJSON *from)
{
    cJSON *last = NULL;

    for (const cJSON *child = from->child; child; child = child->next) {
        cJSON *copy = copy_node(child);

        if (copy == NULL)
            return false;
        json_node_append(to, last, copy);
        last = copy;
        if (child->child && !copy_children(copy, child))
            return false;
    }
    return true;
}

cJSON *json_copy(const cJSON *v)
{
    cJSON *copy = v ? copy_node(v) : NULL;

    if (copy == NULL || copy_children(copy, v))
        return copy;
    free_from(copy);
    return NULL;
}
