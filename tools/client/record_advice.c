#include "tools/client/record_advice.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"

struct search {
    struct arena *arena;
    const char *ns, *name; /* of the Canary */
    const char *advice;
};

/* The rest of the container's argument that begins with `start`; NULL if it has none. */
static const char *argument(const cJSON *container, const char *start)
{
    static const char *const lists[] = {"command", "args"};
    const cJSON *word;

    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        cJSON_ArrayForEach(word, json_get(container, lists[i]))
        {
            if (cJSON_IsString(word) && strncmp(word->valuestring, start, strlen(start)) == 0)
                return word->valuestring + strlen(start);
        }
    }
    return NULL;
}

/* Check whether `container` runs an operator from Coalmine's chart that serves namespace `ns`. */
static bool is_operator(const cJSON *deployment, const cJSON *container, const char *ns)
{
    const char *chart = json_text(json_at(deployment, "metadata", "labels", NULL), "helm.sh/chart");
    const char *only = argument(container, "--namespace=");

    return strncmp(chart, "coalmine-", strlen("coalmine-")) == 0 &&
           argument(container, "operator") && (only == NULL || strcmp(only, ns) == 0);
}

static bool on_deployment(void *ctx, cJSON *deployment)
{
    struct search *s = ctx;
    const cJSON *metadata = json_get(deployment, "metadata"), *container;

    cJSON_ArrayForEach(container,
                       json_at(deployment, "spec", "template", "spec", "containers", NULL))
    {
        if (is_operator(deployment, container, s->ns) && argument(container, "--record="))
            s->advice = arena_printf(
                s->arena,
                "the operator's flight record explains each check: kubectl -n %s exec deploy/%s -- "
                "coalmine why %s/%s",
                shell_word(json_text(metadata, "namespace")).text,
                shell_word(json_text(metadata, "name")).text, shell_word(s->ns).text,
                shell_word(s->name).text);
    }
    json_free(deployment);
    return s->advice == NULL;
}

const char *record_advice(struct arena *arena, struct kube_client *kube, const char *ns,
                          const char *name)
{
    const struct kube_list_options of_charts = {.label_selector = "helm.sh/chart"};
    struct search s = {.arena = arena, .ns = ns, .name = name};
    struct kube_error error;

    (void)kube_list(kube, &RESOURCE_DEPLOYMENT, NULL, &of_charts, on_deployment, &s, NULL, &error);
    return s.advice;
}
