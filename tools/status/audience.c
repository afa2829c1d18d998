#include "tools/status/audience.h"

#include "adapters/router/features.h"

#define MATCHES "matching requests"

static bool is_analysed(unsigned phase)
{
    return phase == PHASE_PROGRESSING || phase == PHASE_WAITING_PROMOTION;
}

static bool can_mirror(const struct spec *spec)
{
    const struct provider_features *features =
        spec->analysis.mirror ? provider_features_find(spec->provider) : NULL;

    return features && features->mirror != MIRROR_NONE && spec_strategy(spec) != STRATEGY_AB;
}

bool audience_is_copy(const struct outlook *o)
{
    const bool has_begun = o->memory.mirror_tried || o->status.iterations > 0 ||
                           o->status.phase == PHASE_WAITING_PROMOTION;

    return is_analysed(o->status.phase) && has_begun && o->weight == 0 && !o->is_rolling_back &&
           can_mirror(&o->canary.spec);
}

/* Do only matching requests reach the new version after `tick`? A stored weight is for all. */
static bool step_is_matched(const struct outlook *o, const struct forecast_tick *tick)
{
    const struct row *rows = o->forecast.record.rows;

    if (spec_strategy(&o->canary.spec) != STRATEGY_AB || !is_analysed(tick->phase_after))
        return false;
    for (size_t i = tick->end_row; i-- > tick->first_row;)
        if (rows[i].kind == ROW_STATUS)
            return rows[i].u.status.after.canary_weight == 0;
    return o->is_matched;
}

static const char *copy_words(const struct outlook *o)
{
    const int percent = spec_mirrored_percent(&o->canary.spec);

    return percent < WEIGHT_TOTAL
               ? arena_printf(o->arena, "a copy of %d%% of the requests", percent)
               : "a copy of the requests";
}

const char *audience_now(const struct outlook *o)
{
    if (outlook_working_weight(o) > 0)
        return o->is_matched ? MATCHES : NULL;
    return audience_is_copy(o) ? copy_words(o) : NULL;
}

const char *audience_after(const struct outlook *o, const struct forecast_tick *tick,
                           int32_t weight)
{
    if (weight > 0)
        return step_is_matched(o, tick) ? MATCHES : NULL;
    return tick->mirror && can_mirror(&o->canary.spec) ? copy_words(o) : NULL;
}
