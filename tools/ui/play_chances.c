/* How often the verdict of a policy is wrong: on a healthy release, and on a bad one. */
#include <math.h>

#include "tools/ui/play_parts.h"
#include "tools/whatif/files.h"
#include "tools/whatif/odds.h"

/* Enough to tell a good policy from a bad one; of long ladders fewer, as each run takes longer. */
#define RUNS_MAX 1000u
#define RUNS_MIN 100u
#define TICKS 10000u /* of all runs together */
#define STATES_MAX 2048u
#define SEED 1

struct release {
    double errors, p99_ms;
};

static uint32_t runs_of(const struct playing *p)
{
    uint32_t runs = TICKS / (uint32_t)(p->ticks ? p->ticks : 1);

    return runs > RUNS_MAX ? RUNS_MAX : runs < RUNS_MIN ? RUNS_MIN : runs;
}

/* Simulate one release many times, and put the statistics into `ret`. Returns 0 or -Exxx. */
static int play_many(const struct playing *p, const struct release *release,
                     struct whatif_result *ret)
{
    struct whatif_source source = {.file = PLAY_FILE,
                                   .object = p->object,
                                   .options = {.deviations = p->deviations, .pods = p->pods}};
    struct whatif_grid grid = {
        .rps = &p->healthy.rps, .rps_count = 1, .errors = &release->errors, .error_count = 1};
    struct whatif_plan plan = {.source = &source,
                               .grid = &grid,
                               .metrics = &p->metrics,
                               .model = p->model,
                               .seed = SEED,
                               .runs = runs_of(p),
                               .runs_alone = true,
                               .states_max = STATES_MAX,
                               .threads = 1,
                               .slo = 0.999,
                               .shard_count = 1};
    struct whatif_result *results;
    size_t count;
    int rc;

    plan.model.slowdown = play_slowdown(p, release->p99_ms);
    whatif_model_healthy(&plan.model, &p->healthy);
    plan.model.latency_counts = p->healthy.is_measured && !plan.model.listed_buckets;
    plan.model.old_errors = PLAY_GOOD_ERRORS;
    rc = whatif_run(&plan, &results, &count);
    if (rc != 0)
        return rc;
    *ret = results[0];
    ret->fan = NULL;
    whatif_results_free(results, count);
    return 0;
}

static void add_chance(struct strbuf *out, const char *name, const struct release *release,
                       const struct whatif_result *r, bool promoted)
{
    strbuf_addf(out, ",\"%s\":{\"errors\":", name);
    whatif_add_number(out, release->errors);
    strbuf_adds(out, ",\"latencyMs\":");
    whatif_add_number(out, release->p99_ms);
    strbuf_adds(out, ",\"p\":");
    whatif_add_number(out, (double)(promoted ? r->promoted : r->rolled_back) / (double)r->runs);
    strbuf_adds(out, ",\"low\":");
    whatif_add_number(out, promoted ? r->promote_low : r->rollback_low);
    strbuf_adds(out, ",\"high\":");
    whatif_add_number(out, promoted ? r->promote_high : r->rollback_high);
    strbuf_adds(out, ",\"medianSeconds\":");
    whatif_add_number(out, promoted ? r->rollback.median_s : r->promotion.median_s);
    strbuf_adds(out, "}");
}

static void add_odds(struct strbuf *out, const struct playing *p, const struct whatif_result *r)
{
    const struct odds odds = {r->runs, r->promoted, r->rolled_back};

    /* With an assumed metric, the single release may differ for another reason than luck. */
    if ((p->assumes_metric && p->verdict == PHASE_SUCCEEDED) || !odds_matter(&odds, p->verdict))
        return;
    strbuf_adds(out, ",\n\"odds\":");
    odds_write_json(out, &odds);
}

/*
 * Return the errors of the release that stands opposite the user's: a healthy one if that is bad,
 * and otherwise a bad one. The usual shares give way to bounds that put them on the wrong side.
 */
static double opposite_errors(const struct whatif_result *played)
{
    const double allowed = played->allowed_errors;

    if (played->bad)
        return PLAY_GOOD_ERRORS <= allowed ? PLAY_GOOD_ERRORS : allowed / 10;
    return PLAY_BAD_ERRORS > allowed ? PLAY_BAD_ERRORS : fmin(1, 2 * allowed);
}

void play_chances(struct strbuf *out, struct playing *p)
{
    struct release played = {p->errors, p->p99_ms};
    struct release other = {PLAY_GOOD_ERRORS, healthy_latency_ms(&p->healthy, 0.99)};
    struct whatif_result played_result, other_result;
    int rc;

    if (whatif_lacks_metric(&p->canary.spec, &p->metrics, false)) {
        p->why =
            p->why ? p->why : "chances are not known: they depend on a metric that is not modelled";
        return;
    }
    if (p->with_pods.misses_deadline) { /* the many runs have no pods, and would promote it */
        p->why = p->why ? p->why : "there are no chances, because " HEALTHY_RELEASE_FAILS;
        return;
    }
    rc = play_many(p, &played, &played_result);
    if (rc == 0) {
        other.errors = opposite_errors(&played_result);
        rc = play_many(p, &other, &other_result);
    }
    if (rc == POLICY_TOO_MANY_METRICS && !p->why)
        p->why = "chances are not known: this policy has more than nine metrics";
    if (rc != 0) {
        p->why = p->why
                     ? p->why
                     : "chances are not known: this policy is too long to be simulated often while "
                       "you wait; ask "
                       "coalmine sweep";
        return;
    }
    add_odds(out, p, &played_result);
    if (!played_result.bad && !other_result.bad) {
        p->why = p->why ? p->why : "there are no chances, because the bounds allow any error rate";
        return;
    }
    strbuf_addf(out, ",\n\"chances\":{\"runs\":%u,\"allowedErrors\":", runs_of(p));
    whatif_add_number(out, played_result.allowed_errors);
    if (played_result.bad) {
        add_chance(out, "falseRollback", &other, &other_result, false);
        add_chance(out, "missedFault", &played, &played_result, true);
    } else {
        add_chance(out, "falseRollback", &played, &played_result, false);
        add_chance(out, "missedFault", &other, &other_result, true);
    }
    strbuf_adds(out, "}");
}
