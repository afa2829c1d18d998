#include "sim/rng.h"

#include <assert.h>

#define MULTIPLIER_0 0xD2511F53u
#define MULTIPLIER_1 0xCD9E8D57u
#define KEY_STEP_0 0x9E3779B9u
#define KEY_STEP_1 0xBB67AE85u

struct philox {
    uint32_t c0, c1, c2, c3, k0, k1;
};

static inline struct philox one_round(struct philox x)
{
    const uint64_t p0 = (uint64_t)MULTIPLIER_0 * x.c0;
    const uint64_t p1 = (uint64_t)MULTIPLIER_1 * x.c2;

    return (struct philox){.c0 = (uint32_t)(p1 >> 32) ^ x.c1 ^ x.k0,
                           .c1 = (uint32_t)p1,
                           .c2 = (uint32_t)(p0 >> 32) ^ x.c3 ^ x.k1,
                           .c3 = (uint32_t)p0,
                           .k0 = x.k0 + KEY_STEP_0,
                           .k1 = x.k1 + KEY_STEP_1};
}

/* As a loop or a call the rounds take half as long again, and a sweep spends its time here. */
#define FIVE_ROUNDS(x) one_round(one_round(one_round(one_round(one_round(x)))))
#define TEN_ROUNDS(x) FIVE_ROUNDS(FIVE_ROUNDS(x))

void rng_block(const uint32_t counter[4], const uint32_t key[2], uint32_t ret_block[4])
{
    const struct philox first = {counter[0], counter[1], counter[2], counter[3], key[0], key[1]};
    const struct philox x = TEN_ROUNDS(first);

    ret_block[0] = x.c0;
    ret_block[1] = x.c1;
    ret_block[2] = x.c2;
    ret_block[3] = x.c3;
}

struct rng rng_init(uint64_t seed, uint32_t rollout, uint32_t stream)
{
    return (struct rng){.seed = seed, .rollout = rollout, .stream = stream};
}

uint64_t rng_next(struct rng *r)
{
    const uint64_t n = r->next++;
    const struct philox first = {(uint32_t)n, (uint32_t)(n >> 32), r->rollout,
                                 r->stream,   (uint32_t)r->seed,   (uint32_t)(r->seed >> 32)};
    const struct philox x = TEN_ROUNDS(first);

    return (uint64_t)x.c1 << 32 | x.c0;
}

uint64_t rng_below(struct rng *r, uint64_t n)
{
    uint64_t refuse = (UINT64_MAX - n + 1) % n; /* draws below this would favour small results */
    uint64_t draw;

    assert(n >= 1);
    do
        draw = rng_next(r);
    while (draw < refuse);
    return draw % n;
}

double rng_unit(struct rng *r)
{
    return (double)(rng_next(r) >> 11) * (1.0 / 9007199254740992.0);
}

bool rng_chance(struct rng *r, uint32_t ppm)
{
    return rng_below(r, 1000000) < ppm;
}
