#include "tools/whatif/faults.h"

#include <string.h>

#include "sim/stat.h"
#include "tools/whatif/cell.h"

#define FIRST_RUNS 100u
#define SURE_Z 3.0 /* many faults are judged early, so each needs more than 95 % */

static void set_in_late(struct whatif_model *m)
{
    m->version.onset_after_ms = 180000;
}

static void set_in_at_weight(struct whatif_model *m)
{
    m->version.onset_weight = 30;
}

static void set_in_slowly(struct whatif_model *m)
{
    m->version.onset_ramp_ms = 600000;
}

static void come_and_go(struct whatif_model *m)
{
    m->blip_ppm = 500000;
    m->blip_errors = 0.1;
    m->blip_spares_primary = true;
}

static void lose_metrics(struct whatif_model *m)
{
    m->outage_ppm = 1000000;
}

static void test_nothing(struct whatif_model *m)
{
    m->arrivals.load_rps = m->arrivals.routed_load_rps = 0;
    m->history = NULL;
    m->arrivals.trace = NULL;
    m->arrivals.trace_count = 0;
    m->arrivals.rps = -1; /* no requests at all: hooks say 200 and nothing was tried */
}

const struct fault faults[FAULTS] = {
    {"all-errors", "every request fails", true, 1, 1, NULL},
    {"half-errors", "50% of requests fail", true, 0.5, 1, NULL},
    {"five-percent-errors", "5% of requests fail", true, 0.05, 1, NULL},
    {"two-percent-errors", "2% of requests fail", false, 0.02, 1, NULL},
    {"late-errors", "10% fail after 3m of traffic", false, 0.1, 1, set_in_late},
    {"errors-under-load", "10% fail at weight 30 and above", false, 0.1, 1, set_in_at_weight},
    {"growing-errors", "errors grow to 30% within ten minutes", false, 0.3, 1, set_in_slowly},
    {"flapping-errors", "10% fail intermittently (half the time)", false, 0, 1, come_and_go},
    {"slow-3x", "three times the latency", false, 0.001, 3, NULL},
    {"slow-10x", "ten times the latency", true, 0.001, 10, NULL},
    {"metrics-down", "the metrics provider is down", true, 0.001, 1, lose_metrics},
    {"hook-tests-nothing", "webhooks pass but no traffic arrives", true, 1, 1, test_nothing},
};

int fault_find(const char *name, const char **ret_near)
{
    const char *names[FAULTS + 1] = {0};

    for (int i = 0; i < FAULTS; i++) {
        names[i] = faults[i].name;
        if (strcmp(name, names[i]) == 0)
            return i;
    }
    *ret_near = nearest_name(name, strlen(name), names);
    return -1;
}

int fault_play(const struct whatif_plan *plan, size_t setting, size_t rate, const struct fault *f,
               struct whatif_result *ret_result)
{
    struct whatif_plan faulty = *plan;
    struct whatif_grid grid = *plan->grid;
    double rps = grid.rps[rate];

    faulty.grid = &grid;
    faulty.runs_alone = true;
    faulty.catch_slowdown = faulty.best_s_max = 0;
    faulty.model.latency = true; /* also an assumed one */
    faulty.model.slowdown *= f->slowdown;
    if (f->change)
        f->change(&faulty.model);
    if (faulty.model.arrivals.rps < 0) {
        rps = 0;
        faulty.rereads.load_rate = false;
    }
    grid.rps = &rps;
    grid.errors = &f->errors;
    grid.rps_count = grid.error_count = 1;
    return whatif_run_cell(&faulty, setting, ret_result);
}

int fault_needs_mixed_metric(const struct whatif_plan *plan, const struct healthy_service *h,
                             const struct fault *f, double miss, bool *ret_needs)
{
    struct whatif_metric passing[POLICY_METRICS_MAX];
    struct whatif_metrics metrics = *plan->metrics;
    struct whatif_plan without = *plan;
    struct whatif_result r;
    size_t count = 0;
    int rc;

    *ret_needs = false;
    for (const struct doubted_metric *d = h->doubted; d && count < POLICY_METRICS_MAX; d = d->next)
        if (d->mixes_versions) {
            passing[count] = (struct whatif_metric){
                .name = d->name, .canary = d->canary, .ns = d->ns, .next = metrics.first};
            metrics.first = &passing[count++];
        }
    if (count == 0 || f->change == lose_metrics || f->change == test_nothing)
        return 0; /* no query has a value then, whatever else it counts */
    without.metrics = &metrics;
    rc = fault_play(&without, 0, 0, f, &r);
    *ret_needs = rc == 0 && !fault_is_caught(&r, miss);
    return rc;
}

int control_play(const struct whatif_plan *plan, size_t rate, struct whatif_result *ret_result)
{
    const struct fault none = {.errors = plan->model.old_errors > 0 ? plan->model.old_errors : 0,
                               .slowdown = 1};
    struct whatif_plan healthy = *plan;

    healthy.model.slowdown = 1;
    return fault_play(&healthy, 0, rate, &none, ret_result);
}

static int is_missed(const struct whatif_plan *plan, size_t setting, size_t rate,
                     const struct fault *f, bool *ret_missed)
{
    struct whatif_plan some = *plan;
    struct whatif_result r;
    double low, high;

    for (uint64_t runs = FIRST_RUNS;; runs *= 4) {
        int rc;

        some.runs = runs < plan->runs ? (uint32_t)runs : plan->runs;
        rc = fault_play(&some, setting, rate, f, &r);
        if (rc != 0)
            return rc;
        stat_wilson(r.promoted + r.unfinished, r.runs, SURE_Z, &low, &high);
        if (some.runs == plan->runs || low > FAULT_MISS || high < FAULT_MISS ||
            r.rolled_back == r.runs)
            break;
    }
    *ret_missed = !fault_is_caught(&r, FAULT_MISS);
    return 0;
}

/* An outage needs other tables. A fault without traffic would make them without the history. */
static bool can_share_tables(const struct fault *f, const struct last_table *usual)
{
    return f->change != lose_metrics && (f->change != test_nothing || usual->count > 0);
}

int faults_missed(const struct whatif_plan *plan, size_t setting, size_t rate, unsigned among,
                  bool first_only, unsigned *ret_missed)
{
    /* The faults that short releases miss come first. */
    static const int order[FAULTS] = {4, 5, 6, 7, 3, 8, 2, 9, 1, 0, 10, 11};
    struct last_table tables = {0}, others = {0};
    struct last_table *usual = plan->tables ? plan->tables : &tables;
    struct whatif_plan sharing = *plan;
    unsigned set = 0;
    int rc = 0;

    for (int k = 0; rc == 0 && k < FAULTS && !(first_only && set); k++) {
        bool missed = false;

        sharing.tables = can_share_tables(&faults[order[k]], usual) ? usual : &others;
        if (among >> order[k] & 1)
            rc = is_missed(&sharing, setting, rate, &faults[order[k]], &missed);
        set |= (unsigned)missed << order[k];
    }
    cell_drop_tables(&tables);
    cell_drop_tables(&others);
    if (rc == 0)
        *ret_missed = set;
    return rc;
}

void faults_add_names(struct strbuf *out, unsigned set)
{
    bool first = true;

    for (int i = 0; i < FAULTS; i++)
        if (set >> i & 1) {
            strbuf_addf(out, "%s%s", first ? "" : set >> (i + 1) ? ", " : " and ", faults[i].name);
            first = false;
        }
}
