#include "sim/prove/shares.h"

#include "engine/least.h"
#include "engine/pace.h"
#include "engine/pod_split.h"

#define COUNTS_MAX 1000 /* beyond this many pods, one more changes a share by under 0.1% */

/* Return the n-th number of pods to try, or 0 after the last. The spec's own number comes first. */
static int32_t nth_count(const struct spec *spec, struct pod_range range, int32_t n)
{
    if (!spec_knows_pods(spec))
        return 0;
    if (n == 0)
        return spec->pods.replicas;
    return n <= COUNTS_MAX && n - 1 <= range.most - range.fewest && range.fewest > 0
               ? range.fewest + (n - 1)
               : 0;
}

static int32_t percent_at(const struct spec *spec, int32_t pods, int32_t weight)
{
    return pod_split_percent(pod_split_of(pods, spec_split_mode(spec), weight));
}

/*
 * In place and without a surge, the first pods of a newer deploy can be ready while old pods are
 * still starting in the place of the version before.
 */
static int32_t peak_percent_at(const struct spec *spec, int32_t pods, int32_t weight)
{
    const int32_t percent = percent_at(spec, pods, weight);
    struct pod_split first;

    if (!spec->in_place || !spec->pods.no_surge || weight == 0)
        return percent;
    first = pod_split_of(pods, spec_split_mode(spec), pace_next_weight(spec, 0));
    first.primary = most(first.primary - pod_budget_of(&spec->pods, pods).unavailable, 1);
    return (int32_t)most(percent, pod_split_percent(first));
}

static struct share largest_of(struct share_side side,
                               int32_t (*percent_of)(const struct spec *, int32_t, int32_t))
{
    struct share best = {side.weight, 0};
    int32_t pods;

    for (int32_t n = 0; (pods = nth_count(side.spec, side.range, n)) > 0; n++) {
        const int32_t percent = percent_of(side.spec, pods, side.weight);

        if (n == 0 || percent > best.percent)
            best = (struct share){percent, pods};
    }
    return best;
}

struct share share_largest(const struct spec *spec, struct pod_range range, int32_t weight)
{
    return largest_of((struct share_side){spec, range, weight}, percent_at);
}

struct share share_peak(const struct spec *spec, struct pod_range range, int32_t weight)
{
    return largest_of((struct share_side){spec, range, weight}, peak_percent_at);
}

static bool can_have(struct share_side side, int32_t pods)
{
    return spec_knows_pods(side.spec) && pods > 0 &&
           (pods == side.spec->pods.replicas ||
            (pods >= side.range.fewest && pods <= side.range.most));
}

bool share_can_exceed(struct share_side is, struct share_side was, struct share *ret_is,
                      struct share *ret_was)
{
    const struct share largest = largest_of(was, percent_at);
    int32_t pods = nth_count(is.spec, is.range, 0), n = 0;

    do {
        const struct share own = {pods > 0 ? percent_at(is.spec, pods, is.weight) : is.weight,
                                  pods};
        const struct share other =
            can_have(was, pods) ? (struct share){percent_at(was.spec, pods, was.weight), pods}
                                : largest;

        if (own.percent > other.percent) {
            *ret_is = own;
            *ret_was = other;
            return true;
        }
    } while ((pods = nth_count(is.spec, is.range, ++n)) > 0);
    return false;
}
