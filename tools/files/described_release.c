#include "tools/files/described_release.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/duration.h"
#include "engine/num.h"
#include "tools/args/prove_args.h"
#include "tools/scenario/known_series.h"

#define DEFAULT_RPS 100
#define RPS_MAX 1e9

/* A bare 0.05 is a share to `sweep` and a bare 5 is a percentage to `playground`, so we ask. */
static bool read_percent(const char *text, double *ret_percent)
{
    const size_t len = strlen(text);

    if (strcmp(text, "0") == 0)
        return true;
    if (len < 2 || text[len - 1] != '%' || !num_parse(text, len - 1, ret_percent))
        return false;
    return *ret_percent >= 0 && *ret_percent <= 100;
}

bool described_release_of(const struct args *a, struct described_release *ret_release)
{
    const char *errors = args_get(a, "errors", NULL), *rps = args_get(a, "rps", NULL);
    struct described_release r = {.is_given = errors || rps || args_has(a, "latency")};

    if (errors && !read_percent(errors, &r.errors_percent)) {
        usage_error(a, "--errors takes 0%% to 100%% with the percent sign, not '%s'", errors);
        return false;
    }
    if (rps && !(num_parse(rps, strlen(rps), &r.rps) && r.rps > 0 && r.rps <= RPS_MAX)) {
        usage_error(a, "--rps takes a number above 0, up to a billion, not '%s'", rps);
        return false;
    }
    if (!duration_option(a, "latency", "0s", &r.latency_ms))
        return false;
    if (args_has(a, "latency") && r.latency_ms == 0) {
        usage_error(a, "--latency takes a duration above 0, such as 900ms");
        return false;
    }
    *ret_release = r;
    return true;
}

static const struct spec *spec_at(const struct scenario *s, uint32_t index)
{
    return s->runs[0].plan.canaries[index].specs[0];
}

/* Does every Canary have a MetricSeries that states its traffic? */
static bool knows_traffic(const struct scenario *plain, const struct scenario_options *options)
{
    struct manifests files = *options->files;

    for (uint32_t i = 0; i < plain->canary_count; i++) {
        const struct document *series;

        files.from = options->chosen[i];
        series = known_series_find(&files, spec_at(plain, i));
        if (!series || !node_at(series->root, "spec", "requests", NULL))
            return false;
    }
    return true;
}

/* Every webhook answers 200 unless it is named here, and to a rollback webhook that means yes. */
static cJSON *closed_rollback_hooks(const struct scenario *plain)
{
    cJSON *canaries = build_object(NULL);

    for (uint32_t i = 0; i < plain->canary_count; i++) {
        const struct spec *spec = spec_at(plain, i);

        for (uint32_t k = 0; k < spec->analysis.hook_count; k++)
            if (spec->analysis.hooks[k].type == HOOK_ROLLBACK)
                build_set(build_child(build_child(canaries, spec->name), "hooks"),
                          spec->analysis.hooks[k].name, build_str("closed"));
    }
    return canaries;
}

static cJSON *title_of(const struct described_release *r, double rps)
{
    struct strbuf text = STRBUF_INIT;
    cJSON *title;

    strbuf_addf(&text, "v2 fails %.10g%% of its requests", r->errors_percent);
    if (r->latency_ms > 0)
        strbuf_addf(&text, " and takes %s", duration_text(r->latency_ms).text);
    if (rps > 0)
        strbuf_addf(&text, ", at %.10g request%s a second", rps, rps == 1 ? "" : "s");
    else
        strbuf_adds(&text, ", with the traffic that the MetricSeries states");
    title = build_str(strbuf_str(&text));
    strbuf_release(&text);
    return title;
}

static cJSON *new_version(const struct described_release *r)
{
    cJSON *version = build_object("errors", cJSON_CreateNumber(r->errors_percent / 100), NULL);

    if (r->latency_ms > 0) /* above its last percentile, a latency stays the same */
        build_set(version, "latency",
                  build_object("p0.001", build_str(duration_text(r->latency_ms).text), NULL));
    return version;
}

void described_release_write(const struct described_release *r, const struct scenario *plain,
                             const struct scenario_options *options, struct strbuf *out)
{
    const bool needs_rps = r->rps == 0 && !knows_traffic(plain, options);
    const double rps = needs_rps ? DEFAULT_RPS : r->rps;
    cJSON *model = build_object("requests", rps > 0 ? cJSON_CreateNumber(rps) : NULL, "versions",
                                build_object("v2", new_version(r), NULL), NULL);
    cJSON *all = build_object("title", title_of(r, rps), "model", model, "canaries",
                              closed_rollback_hooks(plain), NULL);
    char *text = or_abort(json_print(all));

    strbuf_adds(out, text);
    free(text);
    json_free(all);
}
