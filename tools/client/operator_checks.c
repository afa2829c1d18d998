#include "tools/client/operator_checks.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/url.h"
#include "adapters/metrics/providers/provider.h"
#include "tools/args/offered_commands.h"

#define MINOR_VERSION_MIN 26 /* as kubeVersion in the chart */
#define CRD_HINT "install it with: kubectl apply --server-side -f crds/"

/* Log `text`, and free it. */
static void say(const struct controller *op, enum log_level level, char *text)
{
    operator_log(op, level, text);
    free(text);
}

static bool check_version(const struct controller *op, struct kube_client *kube)
{
    struct kube_error error;
    cJSON *answer = NULL;
    const char *version;

    if (kube_get_path(kube, "/version", &answer, &error) != 0) {
        fprintf(stderr, "coalmine operator: Error calling Kubernetes API: %s\n", error.message);
        return false;
    }
    version = json_text(answer, "gitVersion");
    say(op, LEVEL_INFO, build_text("Connected to Kubernetes API %s", version));
    if (strncmp(version, "v1.", 3) == 0 && strtol(version + 3, NULL, 10) < MINOR_VERSION_MIN)
        say(op, LEVEL_WARN,
            build_text("Kubernetes %s is not supported: Coalmine needs 1.%d or newer", version,
                       MINOR_VERSION_MIN));
    json_free(answer);
    return true;
}

static bool serves(const cJSON *group, const char *kind)
{
    const cJSON *resource;

    cJSON_ArrayForEach(resource, json_get(group, "resources"))
    {
        if (strcmp(json_text(resource, "kind"), kind) == 0)
            return true;
    }
    return false;
}

static bool check_crds(const struct controller *op, struct kube_client *kube,
                       const struct args *args)
{
    static const char *const optional[] = {"MetricTemplate", "AlertProvider", NULL};
    struct kube_error error;
    cJSON *group = NULL;
    bool unknown = kube_get_path(kube, "/apis/flagger.app/v1beta1", &group, &error) != 0 &&
                   error.reason != KUBE_NOT_FOUND;
    bool has_canaries = serves(group, "Canary");
    struct strbuf hint = STRBUF_INIT;

    offered_add(&hint, cluster_options_of(args), CRD_HINT);
    if (!has_canaries)
        fprintf(stderr, "coalmine operator: Canary CRD is not registered: %s\n",
                unknown ? error.message : strbuf_str(&hint));
    for (const char *const *kind = optional; has_canaries && *kind; kind++) {
        if (!serves(group, *kind))
            say(op, LEVEL_WARN,
                build_text("%s CRD is not registered: %s", *kind, strbuf_str(&hint)));
    }
    strbuf_release(&hint);
    json_free(group);
    return has_canaries;
}

bool operator_check_cluster(const struct controller *op, struct kube_client *kube,
                            const struct args *args)
{
    return check_version(op, kube) && check_crds(op, kube, args);
}

void operator_check_metrics(const struct controller *op, const struct operator_options *o)
{
    struct metric_provider_spec spec = {.type = "prometheus", .address = o->metrics_server};
    struct arena *arena = arena_new(0);
    const struct server_access access = {
        .login = &o->metrics_login, .environment = o->environment, .secrets = secrets_new()};
    const char *why = "out of memory";
    const struct metric_provider *server = arena ? server_open(&access, &spec, arena, &why) : NULL;
    const char *address = arena ? url_redact(arena, o->metrics_server) : "";
    struct strbuf clean = STRBUF_INIT;

    if (server)
        why = metric_provider_online(server, o->web, o->clock, arena);
    strbuf_adds(&clean, why ? why : "");
    secrets_hide(access.secrets, &clean);
    if (why && strcmp(why, strbuf_str(&clean)) != 0)
        why = "it refuses the token";
    if (why)
        say(op, LEVEL_WARN,
            build_text("Metrics server %s unreachable: %s; built-in metrics fail until "
                       "--metrics-server answers",
                       address, why));
    else
        say(op, LEVEL_INFO, build_text("Connected to metrics server %s", address));
    strbuf_release(&clean);
    secrets_free(access.secrets);
    arena_free(arena);
}
