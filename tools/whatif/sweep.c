/* Simulate the cells of a sweep's grid on several threads, and sum up the releases of each. */
#include <errno.h>
#include <math.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/thread.h"
#include "tools/whatif/bad_release.h"
#include "tools/whatif/cell.h"
#include "sim/run.h"
#include "sim/stat.h"
#include "tools/terminal/screen.h"
#include "tools/whatif/first_errors.h"

#define BATCH 4096u /* runs between two looks at the precision */
#define MONTH_S (30 * 86400.0)

/* ---- what the runs of a cell come to ---- */

static struct whatif_times times_of(const uint64_t *ticks, uint64_t runs, uint32_t max,
                                    ms_t interval)
{
    if (runs == 0)
        return (struct whatif_times){(double)NAN, (double)NAN};
    return (struct whatif_times){
        whatif_quantile(ticks, max, 0.5) * (double)interval / 1000,
        whatif_quantile(ticks, max, 0.9) * (double)interval / 1000,
    };
}

static double mean_of(uint64_t sum, uint64_t runs, double unit)
{
    return runs > 0 ? (double)sum / unit / (double)runs : (double)NAN;
}

/* If another member has a bad release, it is right that this one goes back too. */
static bool is_bad(const struct whatif_plan *plan, const struct ready *r)
{
    for (uint32_t i = 0; i < r->member_count; i++)
        if (release_is_bad(r->written[i], plan->metrics, i == 0 ? &r->model : &r->of_others[i - 1]))
            return true;
    return false;
}

static void conclude_capacity(const struct whatif_tally *t, struct whatif_capacity *out)
{
    *out = (struct whatif_capacity){.known = true, .short_runs = t->short_runs};
    stat_wilson(t->short_runs, t->runs, STAT_Z95, &out->low, &out->high);
    out->least = mean_of(t->least, t->runs, 1000000);
    out->worst = t->runs > 0 ? (double)t->worst / 1000000 : (double)NAN;
    out->short_s = mean_of(t->short_ms, t->runs, 1000);
    out->over_mean = mean_of(t->over, t->runs, 1000);
}

static double best_seconds(const struct ready *r)
{
    uint32_t ticks = r->policy->best_ticks;

    return ticks > 0 ? (ticks - 1) * (double)r->canary.spec.analysis.interval_ms / 1000 : 0;
}

static int conclude(const struct whatif_plan *plan, size_t cell, const struct ready *r,
                    const struct whatif_tally *t, struct whatif_result *out)
{
    ms_t interval = whatif_tick_ms(r->cases);
    double extra;

    *out = (struct whatif_result){.cell = cell,
                                  .runs = t->runs,
                                  .rolled_back = t->rolled_back,
                                  .promoted = t->promoted,
                                  .unfinished = t->unfinished};
    stat_wilson(t->rolled_back, t->runs, STAT_Z95, &out->rollback_low, &out->rollback_high);
    stat_wilson(t->promoted, t->runs, STAT_Z95, &out->promote_low, &out->promote_high);
    out->detection = times_of(t->detection, t->rolled_back, t->ticks_max, interval);
    out->rollback = times_of(t->back, t->rolled_back, t->ticks_max, interval);
    out->promotion = times_of(t->promotion, t->promoted, t->ticks_max, interval);
    out->bad_mean = mean_of(t->bad, t->runs, 1000);
    out->bad_back_mean = mean_of(t->bad_back, t->rolled_back, 1000);
    out->requests_mean = mean_of(t->requests, t->runs, 1);
    out->users = mean_of(t->exposed, t->runs, 1000000);
    if (plan->model.capacity.pod_rps > 0)
        conclude_capacity(t, &out->capacity);
    out->allowed_errors = r->allowed_errors;
    out->bad = is_bad(plan, r);
    out->wait = window_wait_of(r->specs, r->member_count);
    out->others = r->member_count - 1;
    out->other_errors = r->member_count > 1 ? r->of_others->version.onset_errors : 0;
    out->interval_s = (double)interval / 1000;
    out->best_s = best_seconds(r);
    extra = out->bad_mean;
    if (plan->slo < 1 && arrivals_mean(&r->model.arrivals) > 0)
        out->budget = extra / ((1 - plan->slo) * arrivals_mean(&r->model.arrivals) * MONTH_S);
    if (whatif_metric_flaw(r->metrics, false)) /* the closed form knows no quirks */
        return 0;
    return plan->runs_alone || out->wait.never ? 0 : whatif_sum(r->cases, &out->exact);
}

/* ---- runs ---- */

static bool precise(const struct whatif_plan *plan, const struct whatif_tally *t)
{
    double low, high;

    if (plan->precision <= 0 || t->runs == 0)
        return false;
    stat_wilson(t->rolled_back, t->runs, STAT_Z95, &low, &high);
    return (high - low) / 2 <= plan->precision;
}

/* A batch for each thread; they are counted in their order and stop where the precision is met. */
struct worker {
    pthread_t thread;
    const struct whatif_case *cases;
    uint64_t seed;
    uint32_t first, count;
    struct whatif_tally tally;
};

static void *work(void *ctx)
{
    struct worker *w = ctx;

    whatif_tally_clear(&w->tally);
    if (w->count > 0)
        whatif_play(w->cases, w->seed, w->first, w->count, &w->tally);
    return NULL;
}

static void play_round(struct worker *workers, uint32_t threads)
{
    uint32_t started = 1;

    for (; started < threads; started++)
        if (thread_start(&workers[started].thread, work, &workers[started]) != 0)
            break;
    work(&workers[0]);
    for (uint32_t i = 1; i < started; i++)
        pthread_join(workers[i].thread, NULL);
    for (uint32_t i = started; i < threads; i++)
        work(&workers[i]);
}

static int play_cell(const struct whatif_plan *plan, const struct whatif_case *cases, uint32_t runs,
                     uint32_t threads, struct whatif_tally *tally)
{
    struct worker *workers = calloc(threads, sizeof *workers);
    uint32_t ready = 0, next = 0;
    bool done = false;
    int rc = workers ? 0 : -ENOMEM;

    for (; rc == 0 && ready < threads; ready++) {
        workers[ready].cases = cases;
        workers[ready].seed = plan->seed;
        rc = whatif_tally_init(&workers[ready].tally, whatif_ticks_max(cases),
                               tally->weights != NULL);
        workers[ready].tally.ends = tally->ends;
    }
    while (rc == 0 && !done && next < runs) {
        for (uint32_t i = 0; i < threads; i++) {
            workers[i].first = next;
            workers[i].count = runs - next < BATCH ? runs - next : BATCH;
            next += workers[i].count;
        }
        play_round(workers, threads);
        for (uint32_t i = 0; i < threads && !done && workers[i].count > 0 && rc == 0; i++) {
            rc = workers[i].tally.runs == workers[i].count ? 0 : -ENOMEM;
            whatif_tally_add(tally, &workers[i].tally);
            screen_count_releases(workers[i].count);
            done = precise(plan, tally);
        }
    }
    for (uint32_t i = 0; i < ready; i++)
        whatif_tally_release(&workers[i].tally);
    free(workers);
    return rc;
}

/* Runs that have ended join those under way; returns the last tick at which something changes. */
static uint32_t count_ended(struct whatif_tally *t)
{
    uint64_t back = 0, promoted = 0;
    uint32_t last = 0;

    for (uint32_t tick = 0; tick < t->ticks_max; tick++) {
        uint64_t *now = &t->weights[(size_t)tick * 101];

        back += t->back[tick];
        promoted += t->promotion[tick];
        now[0] += back;
        now[100] += promoted;
        if (tick > 0 && memcmp(now, now - 101, 101 * sizeof *now) != 0)
            last = tick;
    }
    return last;
}

static int keep_fan(struct whatif_tally *t, struct whatif_result *out)
{
    struct strbuf text = STRBUF_INIT;
    uint32_t last;

    if (!t->weights)
        return 0;
    last = count_ended(t);
    for (uint32_t tick = 0; tick <= last; tick++) {
        bool first = true;

        strbuf_adds(&text, tick ? ",[" : "[[");
        for (int share = 0; share <= 100; share++) {
            uint64_t runs = t->weights[(size_t)tick * 101 + (size_t)share];
            if (runs == 0)
                continue;
            strbuf_addf(&text, "%s[%d,%llu]", first ? "" : ",", share, (unsigned long long)runs);
            first = false;
        }
        strbuf_addc(&text, ']');
    }
    strbuf_addc(&text, ']');
    out->fan = strbuf_detach(&text);
    return out->fan ? 0 : -ENOMEM;
}

static int run_cell(const struct whatif_plan *plan, size_t cell, uint32_t threads,
                    struct last_table *last, struct whatif_result *ret_result)
{
    const uint32_t runs = cell > 0 && plan->later_runs > 0 ? plan->later_runs : plan->runs;
    struct whatif_tally tally = {0};
    struct ready r;
    int rc = cell_make_ready(plan, cell, last, &r);

    if (rc != 0)
        return rc;
    if (plan->best_s_max > 0 && best_seconds(&r) > plan->best_s_max) {
        cell_release(&r);
        return 0;
    }
    rc = whatif_tally_init(&tally, whatif_ticks_max(r.cases), plan->fan);
    tally.ends = cell == 0 ? plan->ends : NULL;
    if (window_common_start(r.specs, r.member_count, SIM_EPOCH_MS) == MS_NEVER)
        tally.runs = tally.unfinished = runs;
    else if (rc == 0)
        rc = play_cell(plan, r.cases, runs, threads, &tally);
    if (rc == 0)
        rc = conclude(plan, cell, &r, &tally, ret_result);
    if (rc == 0)
        rc = keep_fan(&tally, ret_result);
    if (rc == 0 && plan->curve)
        rc = whatif_add_curve(plan, cell, r.model.old_errors, ret_result);
    if (rc == 0 && plan->curve)
        ret_result->first_errors = first_errors_of_rows(plan, ret_result, 1);
    cell_release(&r);
    whatif_tally_release(&tally);
    return rc;
}

int whatif_run_cell(const struct whatif_plan *plan, size_t cell, struct whatif_result *ret_result)
{
    struct last_table table = {0};
    int rc = run_cell(plan, cell, plan->threads ? plan->threads : 1,
                      plan->tables ? plan->tables : &table, ret_result);

    cell_drop_tables(&table);
    return rc;
}

/* ---- the sweep ---- */

struct sweep {
    const struct whatif_plan *plan;
    struct whatif_result *results;
    size_t count, next;
    size_t at_once; /* so many cells in a row go to one thread */
    uint32_t threads_per_cell;
    pthread_mutex_t lock;
    int rc;
};

static bool is_left_out(const struct whatif_plan *plan, size_t cell)
{
    return plan->left_out &&
           plan->left_out[cell / (plan->grid->rps_count * plan->grid->error_count)];
}

/*
 * Choose how many cells a thread takes at once. Those of one setting share their tables, so a
 * thread takes them all, unless too few settings are left to keep the threads busy.
 */
static size_t cells_at_once(const struct whatif_plan *plan, uint32_t threads)
{
    const size_t per_setting = plan->grid->rps_count * plan->grid->error_count;
    size_t settings = 0;

    for (size_t cell = 0; cell < whatif_cell_count(plan->grid); cell += per_setting)
        settings += !is_left_out(plan, cell);
    return plan->shard_count == 1 && settings >= 2 * (size_t)threads ? per_setting : 1;
}

static int run_cells(const struct sweep *s, size_t first, struct last_table *last)
{
    int rc = 0;

    for (size_t i = first; rc == 0 && i < first + s->at_once; i++) {
        const size_t cell = i * s->plan->shard_count + s->plan->shard;

        if (!is_left_out(s->plan, cell))
            rc = run_cell(s->plan, cell, s->threads_per_cell, last, &s->results[i]);
    }
    return rc;
}

static void *sweep_work(void *ctx)
{
    struct last_table last = {0};
    struct sweep *s = ctx;

    for (;;) {
        pthread_mutex_lock(&s->lock);
        size_t i = s->next;
        bool stop = i >= s->count || s->rc != 0;
        s->next += s->at_once;
        pthread_mutex_unlock(&s->lock);
        if (stop) {
            cell_drop_tables(&last);
            return NULL;
        }
        int rc = run_cells(s, i, &last);
        pthread_mutex_lock(&s->lock);
        if (rc != 0 && s->rc == 0)
            s->rc = rc;
        pthread_mutex_unlock(&s->lock);
    }
}

int whatif_run(const struct whatif_plan *plan, struct whatif_result **ret_results,
               size_t *ret_count)
{
    size_t all = whatif_cell_count(plan->grid);
    struct sweep s = {.plan = plan, .lock = PTHREAD_MUTEX_INITIALIZER, .threads_per_cell = 1};
    uint32_t threads = plan->threads ? plan->threads : 1, started = 0;
    pthread_t *others = calloc(threads, sizeof *others);

    s.count = all > plan->shard ? (all - plan->shard - 1) / plan->shard_count + 1 : 0;
    s.results = calloc(s.count ? s.count : 1, sizeof *s.results);
    if (!others || !s.results) {
        free(others);
        free(s.results);
        return -ENOMEM;
    }
    if (!plan->left_out && plan->best_s_max <= 0 && plan->precision <= 0)
        screen_expect_releases(plan->later_runs > 0 ? plan->runs + (s.count - 1) * plan->later_runs
                                                    : s.count * plan->runs);
    s.at_once = cells_at_once(plan, threads);
    if (s.count < threads) { /* few cells: the threads share each */
        s.threads_per_cell = threads;
        threads = 1;
    }
    for (; started + 1 < threads; started++)
        if (thread_start(&others[started], sweep_work, &s) != 0)
            break;
    sweep_work(&s);
    for (uint32_t i = 0; i < started; i++)
        pthread_join(others[i], NULL);
    free(others);
    pthread_mutex_destroy(&s.lock);
    if (s.rc != 0) {
        whatif_results_free(s.results, s.count);
        return s.rc;
    }
    *ret_results = s.results;
    *ret_count = s.count;
    return 0;
}

void whatif_results_free(struct whatif_result *results, size_t count)
{
    for (size_t i = 0; results && i < count; i++) {
        free(results[i].fan);
        free(results[i].curve);
    }
    free(results);
}
