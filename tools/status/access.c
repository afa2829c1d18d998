#include "tools/status/access.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

#define KNOWN_MAX 256
#define KNOWN_MS 30000

struct known_access {
    char *question;
    bool allowed;
    int64_t until_ms;
};

struct access_memory {
    struct kube_client *kube;
    struct known_access known[KNOWN_MAX]; /* each question has one place */
};

struct access_memory *access_new(struct kube_client *kube)
{
    struct access_memory *m = calloc(1, sizeof *m);

    if (m)
        m->kube = kube;
    return m;
}

void access_free(struct access_memory *m)
{
    for (size_t i = 0; m && i < KNOWN_MAX; i++)
        free(m->known[i].question);
    free(m);
}

bool access_may(struct access_memory *m, const struct access *what)
{
    const struct clock *clock = kube_client_clock(m->kube);
    char *question = build_text("%s/%s/%s/%s/%s/%s", what->verb, what->group, what->resource,
                                what->subresource, or_default(what->ns, ""),
                                or_default(what->name, ""));
    uint64_t hash = 0;
    struct known_access *k;
    bool allowed;

    for (const char *p = question; *p; p++)
        hash = hash * 31 + (unsigned char)*p;
    k = &m->known[hash % KNOWN_MAX];
    if (is_same_text(k->question, question) && clock->mono_ms(clock->self) < k->until_ms) {
        allowed = k->allowed;
        free(question);
    } else if (kube_may(m->kube, what, &allowed) != 0) {
        /* Another question may have taken the slot while this task waited. */
        allowed = is_same_text(k->question, question) && k->allowed;
        free(question);
    } else {
        free(k->question);
        *k = (struct known_access){question, allowed, clock->mono_ms(clock->self) + KNOWN_MS};
    }
    return allowed;
}
