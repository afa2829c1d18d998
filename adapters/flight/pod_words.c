#include "adapters/flight/pod_words.h"

#include "adapters/base/json_build.h"
#include "engine/pace.h"

const char *pod_split_words(struct arena *arena, struct pod_split split)
{
    static const char *const numbers[] = {"no",   "one",    "two",   "three", "four",
                                          "five", "six",    "seven", "eight", "nine",
                                          "ten",  "eleven", "twelve"};
    const int64_t all = split.canary + split.primary;

    if (all < (int64_t)(sizeof numbers / sizeof *numbers))
        return arena_printf(arena, "%s of %s pods (%d%%)", numbers[split.canary], numbers[all],
                            (int)pod_split_percent(split));
    return arena_printf(arena, "%lld of %lld pods (%d%%)", (long long)split.canary, (long long)all,
                        (int)pod_split_percent(split));
}

const char *pod_words(struct arena *arena, const struct spec *spec, int32_t weight)
{
    if (!spec_knows_pods(spec) || weight <= 0 || weight >= WEIGHT_TOTAL)
        return NULL;
    return pod_split_words(arena, spec_pod_split(spec, weight));
}

int32_t working_weight(const struct spec *spec, unsigned phase, int32_t weight)
{
    if (spec->in_place && phase == PHASE_PROMOTING)
        return WEIGHT_TOTAL;
    if (spec_pods_work_at_once(spec) && phase == PHASE_PROGRESSING && weight == 0)
        return pace_next_weight(spec, 0);
    return weight;
}

struct pod_total pod_total_of_record(const cJSON *record)
{
    int64_t pods = json_int(record, "pods", 0);

    if (pods <= 0 || pods > INT32_MAX)
        return (struct pod_total){0};
    return (struct pod_total){.replicas = (int32_t)pods,
                              .no_surge = json_bool(record, "noSurge", false)};
}
