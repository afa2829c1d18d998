/* Remembered ticks change no answer and no counterexample when two policies are compared. */
#include <string.h>

#include "sim/prove/against.h"
#include "tests/support/policies.h"
#include "tests/support/suite.h"

enum { SEEDS = 120, METRICS_MAX = 3 };
enum edit { EDIT_BOUNDS, EDIT_THRESHOLD, EDIT_INTERVAL, EDIT_LAST_HOOK, EDIT_COUNT };

/* Return `spec` with one edit. Its metrics are copied to `metrics`. */
static struct spec edited(struct spec spec, enum edit edit, struct metric_spec metrics[METRICS_MAX])
{
    struct analysis_spec *a = &spec.analysis;

    ck_assert_uint_le(a->metric_count, METRICS_MAX);
    for (uint32_t i = 0; i < a->metric_count; i++) {
        metrics[i] = a->metrics[i];
        if (edit == EDIT_BOUNDS) {
            metrics[i].range.min *= 0.9;
            metrics[i].range.max *= 1.1;
        }
    }
    a->metrics = metrics;
    a->threshold += edit == EDIT_THRESHOLD;
    a->interval_ms *= edit == EDIT_INTERVAL ? 2 : 1;
    a->hook_count -= edit == EDIT_LAST_HOOK && a->hook_count > 0;
    return spec;
}

static void assert_same_story(const struct prove_story *a, const struct prove_story *b)
{
    ck_assert_uint_eq(a->scene_count, b->scene_count);
    ck_assert_uint_eq(a->reply_count, b->reply_count);
    for (size_t i = 0; i < a->scene_count; i++) {
        ck_assert_int_eq(a->scenes[i].at_ms, b->scenes[i].at_ms);
        ck_assert_uint_eq(a->scenes[i].facts, b->scenes[i].facts);
    }
    for (size_t i = 0; i < a->reply_count; i++) {
        const struct prove_reply *x = &a->replies[i], *y = &b->replies[i];

        ck_assert(x->ask == y->ask && x->index == y->index && x->kind == y->kind);
        ck_assert_double_eq(x->value, y->value);
    }
}

/*
 * Compare two policies without remembered ticks, with so few that they are often forgotten, and
 * with the usual number. Returns the verdict of the first search.
 */
static enum claim_verdict compare_three_ways(const struct spec *is, const struct spec *was,
                                             const struct prove_options *options, uint64_t seed)
{
    struct policy_verdict plain, remembering[2];
    enum claim_verdict verdict;

    prove_against_remembering(is, was, options, 0, &plain);
    verdict = plain.claim.verdict;
    prove_against_remembering(is, was, options, 8, &remembering[0]);
    prove_against(is, was, options, &remembering[1]);
    for (size_t i = 0; i < COUNT(remembering); i++) {
        struct policy_verdict *v = &remembering[i];

        if (!plain.incomplete) {
            ck_assert_msg(strcmp(v->claim.text, plain.claim.text) == 0, "seed %llu: %s, not %s",
                          (unsigned long long)seed, v->claim.text, plain.claim.text);
            ck_assert_int_eq(v->claim.verdict, verdict);
            ck_assert_uint_eq(v->claim.exceptions, plain.claim.exceptions);
            ck_assert_uint_eq(v->states, plain.states);
            assert_same_story(&v->claim.story, &plain.claim.story);
            assert_same_story(&v->old_story, &plain.old_story);
        }
        policy_verdict_release(v);
    }
    policy_verdict_release(&plain);
    return verdict;
}

START_TEST(drawn_policies_get_the_same_answers_with_and_without_remembered_ticks)
{
    struct prove_options options = {.states_max = 2000, .has_same_figures = true};
    unsigned holding = 0, broken = 0;

    for (uint64_t n = 0; n < SEEDS; n++) {
        const uint64_t seed = n % 3 == 0 ? POLICY_IN_PLACE_SEED + n : n;
        struct metric_spec metrics[METRICS_MAX];
        struct test_policy policy;
        struct spec specs[2];

        policy_open_drawn(&policy, seed, "default");
        specs[0] = *policy.canary.spec;
        specs[1] = edited(specs[0], (enum edit)_i, metrics);
        options.allows_later_timeout = n % 2 == 0;
        for (int first = 0; first < 2; first++) {
            const enum claim_verdict verdict =
                compare_three_ways(&specs[first], &specs[!first], &options, seed);

            holding += verdict == CLAIM_HOLDS;
            broken += verdict == CLAIM_BROKEN;
        }
        policy_close(&policy);
    }
    ck_assert_msg(holding >= 10 && broken >= 10, "only %u hold, and %u are broken", holding,
                  broken);
}
END_TEST

static const struct test tests[] = {
    GROUP("against"),
    TEST_TIMES(drawn_policies_get_the_same_answers_with_and_without_remembered_ticks, EDIT_COUNT),
};

int main(void)
{
    return suite_run("known_ticks", tests, COUNT(tests));
}
