#include "tools/client/kept_primaries.h"

#include <stdio.h>

#include "adapters/base/object.h"
#include "adapters/base/second_owner.h"

struct search {
    const cJSON *canaries;
    const struct resource *kind;
    int count;
};

static bool on_workload(void *ctx, cJSON *workload)
{
    struct search *s = ctx;
    cJSON *note = deletion_note_parse(workload);
    const cJSON *canary = json_get(note, "canary");
    const char *target = deletion_note_target(note);
    const bool is_kept_off = json_at(canary, "status", "lastAppliedSpec", NULL) != NULL;

    if (second_owner_find(workload, target, "") && !json_get(s->canaries, object_uid(canary))) {
        printf("%s %s/%s still serves although its Canary is gone, and only the operator moves the "
               "traffic to %s. That waits for %s. To finish by hand, see docs/guides/remove.md\n",
               s->kind->kind, json_text(json_get(workload, "metadata"), "namespace"),
               object_name(workload), target,
               is_kept_off ? "ready pods of another version than the rejected or doubtful one"
                           : "ready pods");
        s->count++;
    }
    json_free(note);
    json_free(workload);
    return true;
}

int kept_primaries_print(struct kube_client *kube, const char *ns, const cJSON *canaries,
                         struct kube_error *reterr)
{
    static const struct resource *const kinds[] = {&RESOURCE_DEPLOYMENT, &RESOURCE_DAEMONSET};
    const struct kube_list_options options = {.metadata_only = true};
    struct search s = {canaries, NULL, 0};
    int code = 0;

    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0] && code == 0; i++) {
        s.kind = kinds[i];
        code = kube_list(kube, s.kind, ns, &options, on_workload, &s, NULL, reterr);
    }
    return code != 0 ? code : s.count;
}
