#include "engine/pod_split.h"

#include <assert.h>

#include "engine/require.h"

/* How far the share is from the weight, times 100 and times the number of pods. */
static int64_t miss_of(struct pod_split s, int32_t weight)
{
    int64_t miss = s.canary * WEIGHT_TOTAL - weight * (s.canary + s.primary);

    REQUIRE(s.canary >= 1);
    REQUIRE(s.primary >= 1);
    REQUIRE(0 < weight && weight < WEIGHT_TOTAL);
    return miss < 0 ? -miss : miss;
}

/* In a tie, `best` stays. */
static struct pod_split nearer(struct pod_split best, struct pod_split other, int32_t weight)
{
    if (other.canary < 1 || other.primary < 1)
        return best;
    if (best.canary < 1)
        return other;
    /* The sums differ by one at most, so the misses are small and the products fit. */
    REQUIRE(other.canary + other.primary <= best.canary + best.primary + 1);
    REQUIRE(best.canary + best.primary <= other.canary + other.primary + 1);
    return miss_of(other, weight) * (best.canary + best.primary) <
                   miss_of(best, weight) * (other.canary + other.primary)
               ? other
               : best;
}

static struct pod_split beside_autoscaled(int64_t primary, int32_t weight)
{
    REQUIRE(1 <= primary && primary <= INT32_MAX);
    REQUIRE(0 < weight && weight < WEIGHT_TOTAL);

    int64_t fewer = primary * weight / (WEIGHT_TOTAL - weight);
    struct pod_split more = {fewer + 1, primary};

    if (fewer >= primary)
        return (struct pod_split){primary, primary};
    return nearer(more, (struct pod_split){fewer, primary}, weight);
}

/* The same rounding as in Argo Rollouts: down or up, as a part of `total` pods or of one more. */
struct pod_split pod_split_of(int64_t total, enum split_mode mode, int32_t weight)
{
    struct pod_split best = {0, 0};
    int64_t down, up;

    total = total < 1 ? 1 : total > INT32_MAX ? INT32_MAX : total;
    if (weight <= 0)
        return (struct pod_split){0, total};
    if (weight >= WEIGHT_TOTAL)
        return (struct pod_split){total, 0};
    if (mode == SPLIT_AUTOSCALED)
        return beside_autoscaled(total, weight);
    down = total * weight / WEIGHT_TOTAL;
    up = (total * weight + WEIGHT_TOTAL - 1) / WEIGHT_TOTAL;
    REQUIRE(down < total);
    REQUIRE(1 <= up && up <= total);
    for (int64_t all = total; all <= total + (mode == SPLIT_SURGE || total == 1); all++) {
        best = nearer(best, (struct pod_split){up, all - up}, weight);
        best = nearer(best, (struct pod_split){down, all - down}, weight);
    }
    assert(best.canary >= 1 && best.primary >= 1);
    return best;
}

int32_t pod_split_percent(struct pod_split split)
{
    int64_t all = split.canary + split.primary, percent;

    if (split.canary == 0 || split.primary == 0)
        return split.canary == 0 ? 0 : WEIGHT_TOTAL;
    percent = (2 * split.canary * WEIGHT_TOTAL + all) / (2 * all);
    return (int32_t)(percent < 1 ? 1 : percent >= WEIGHT_TOTAL ? WEIGHT_TOTAL - 1 : percent);
}

enum split_mode spec_split_mode(const struct spec *s)
{
    if (s->has_autoscaler)
        return SPLIT_AUTOSCALED;
    return s->pods.no_surge || s->in_place ? SPLIT_NO_SURGE : SPLIT_SURGE;
}

struct pod_split spec_pod_split(const struct spec *s, int32_t weight)
{
    return pod_split_of(s->pods.replicas, spec_split_mode(s), weight);
}

int32_t spec_share(const struct spec *s, int32_t weight)
{
    return spec_knows_pods(s) ? pod_split_percent(spec_pod_split(s, weight)) : weight;
}
