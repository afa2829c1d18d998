#include "sim/service/version.h"

static bool has_fault(const struct version_model *v, struct version_moment now)
{
    return v->has_onset && (v->onset_ms == MS_NEVER || now.at_ms >= v->onset_ms) &&
           (v->onset_after_ms == MS_NEVER || now.served_ms >= v->onset_after_ms) &&
           now.weight >= v->onset_weight;
}

/* Return how much of the warm-up's excess is left, from 1 to 0, as a mean over `length_ms`. */
static double warmup_left(const struct version_model *v, ms_t served_ms, ms_t length_ms)
{
    const double left = (double)(v->warmup_ms - served_ms), length = (double)length_ms;

    if (served_ms < 0 || served_ms >= v->warmup_ms)
        return 0;
    return (length <= left ? left - length / 2 : left * left / 2 / length) / (double)v->warmup_ms;
}

/* A moment stands for its whole second, so that expected values change only once a second. */
static double warmup_left_now(const struct version_model *v, ms_t served_ms)
{
    const bool is_warming = served_ms >= 0 && served_ms < v->warmup_ms;

    return is_warming ? warmup_left(v, served_ms - served_ms % SECOND_MS, 0) : 0;
}

static double errors_with(const struct version_model *v, struct version_moment now, double warmup)
{
    double errors = v->errors;

    if (has_fault(v, now)) {
        const ms_t since_ms = v->onset_ramp_ms > 0 ? now.served_ms - v->onset_after_ms : 0;

        errors =
            since_ms < v->onset_ramp_ms
                ? errors + (v->onset_errors - errors) * (double)since_ms / (double)v->onset_ramp_ms
                : v->onset_errors;
    }
    errors += v->warmup_errors * warmup;
    return errors < 1 ? errors : 1;
}

double version_errors(const struct version_model *v, struct version_moment now)
{
    return errors_with(v, now, warmup_left_now(v, now.served_ms));
}

double version_mean_errors(const struct version_model *v, struct version_moment now, ms_t length_ms)
{
    return errors_with(v, now, warmup_left(v, now.served_ms, length_ms));
}

double version_slowdown(const struct version_model *v, struct version_moment now)
{
    return (has_fault(v, now) ? v->onset_slowdown : 1) *
           (1 + (v->warmup_slowdown - 1) * warmup_left_now(v, now.served_ms));
}
