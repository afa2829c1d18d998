#include "tools/files/described_release.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/duration.h"
#include "engine/num.h"
#include "tools/args/release_args.h"

#define DEFAULT_RPS 100
#define RPS_MAX 1e9

/* A bare 0.05 is a share to `sweep` and a bare 5 is a percentage to `playground`, so we ask. */
static bool read_errors(const struct args *a, double *ret_share)
{
    const char *percent = args_get(a, "errors", NULL);
    const char *text = percent ? percent : args_get(a, "error-rate", "0");

    if (share_read(text, strlen(text), ret_share) &&
        (!percent || strchr(text, '%') || strcmp(text, "0") == 0))
        return true;
    usage_error(a, "--errors takes 0%% to 100%% with the percent sign, not '%s'", text);
    return false;
}

bool described_release_of(const struct args *a, struct described_release *ret_release)
{
    const char *rps = args_get(a, "rps", NULL);
    struct described_release r = {.is_given = rps || args_has(a, "errors") ||
                                              args_has(a, "error-rate") || args_has(a, "latency"),
                                  .healthy.rps = DEFAULT_RPS,
                                  .healthy.rps_from = rps ? "--rps" : NULL};
    struct latency_option latency;

    if (!read_errors(a, &r.errors) || !latency_option_read(a, &latency) ||
        !cold_pods_option_read(a, &r.cold))
        return false;
    r.is_given = r.is_given || r.cold.for_ms > 0;
    if (rps && !(num_parse(rps, strlen(rps), &r.healthy.rps) && r.healthy.rps > 0 &&
                 r.healthy.rps <= RPS_MAX)) {
        usage_error(a, "--rps takes a number above 0, up to a billion, not '%s'", rps);
        return false;
    }
    if (latency.median_ms > 0)
        healthy_set_latency(&r.healthy, latency.median_ms, latency.p99_ms, "--latency");
    r.latency_ms = latency.each_ms;
    *ret_release = r;
    return true;
}

static cJSON *title_of(const struct described_release *r)
{
    if (r->latency_ms > 0)
        return build_strf("v2 fails %.10g%% of its requests and takes %s", 100 * r->errors,
                          duration_text(r->latency_ms).text);
    if (r->errors > 0)
        return build_strf("v2 fails %.10g%% of its requests", 100 * r->errors);
    if (r->cold.for_ms > 0)
        return build_strf("v2 is healthy, but its pods are cold for %s",
                          duration_text(r->cold.for_ms).text);
    return build_str("v2 is healthy");
}

void described_release_write(const struct described_release *r, struct strbuf *out)
{
    cJSON *version = build_object("errors", cJSON_CreateNumber(r->errors), NULL);
    cJSON *model = build_object("versions", build_object("v2", version, NULL), NULL);
    cJSON *all = build_object("title", title_of(r), "model", model, NULL);

    if (r->latency_ms > 0) /* above its last percentile, a latency stays the same */
        build_set(version, "latency",
                  build_object("p0.001", build_str(duration_text(r->latency_ms).text), NULL));
    if (r->cold.for_ms > 0)
        build_set(version, "coldPods",
                  build_object("for", build_str(duration_text(r->cold.for_ms).text), "slowdown",
                               cJSON_CreateNumber(r->cold.slowdown), "errors",
                               cJSON_CreateNumber(r->cold.errors), NULL));
    json_add_to(out, all);
    json_free(all);
}
