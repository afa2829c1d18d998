#include "tools/whatif/tested.h"

#include "tools/files/scenario_file.h"
#include "tools/files/stated_service.h"
#include "tools/suite/one_canary.h"

const char *whatif_test_failure(const struct whatif_setup *s, const struct args *args,
                                size_t member, const cJSON *object)
{
    const struct whatif_source *source = whatif_member(&s->source, member);
    const bool has_rates = args_has(args, "rps") && !s->plan.model.trace;
    struct scenario_options options = {0};
    struct healthy_service service = {0};
    const char *failure;

    (void)scenario_options_of(args, &options); /* the setup has read them without an error */
    options.provider = source->options.mesh_provider;
    options.canary = object;
    options.canary_file = source->file;
    stated_service_of_config(args, &service);
    service.scrape_ms = s->healthy.scrape_ms;
    service.scrape_from = s->healthy.scrape_ms > 0 ? s->healthy.scrape_from : NULL;
    if (args_has(args, "latency") && s->metrics.series && s->metrics.series->latency.count > 0) {
        service.latency = s->healthy.latency; /* the option corrects the measurement */
        service.latency_from = s->healthy.latency_from;
        service.has_one_duration = s->healthy.has_one_duration;
    }
    failure = suite_canary_failure(s->arena, &options, &s->manifests, source->doc, &service);
    service.rps_from = "--rps";
    service.rps_is_of_config = false;
    for (size_t i = 0; has_rates && !failure && i < s->grid.rps_count; i++) {
        service.rps = s->grid.rps[i];
        if (service.rps > 0)
            failure =
                suite_canary_failure(s->arena, &options, &s->manifests, source->doc, &service);
    }
    return failure;
}
