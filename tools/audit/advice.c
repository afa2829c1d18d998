#include "tools/audit/advice.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "tools/whatif/faults.h"
#include "tools/whatif/tested.h"
#include "engine/num.h"

#define HELPS 0.75       /* a change must leave at most this much of the excess ... */
#define NOTICEABLE 0.003 /* ... and take this much off it, unless it meets the budget */
#define FAULT_RUNS 1600u
#define CONFIRMED_MAX 8 /* changes of one round that are played in full */
#define PLAIN_FAULTS 3u /* the first two: half or all of the requests fail */

struct search {
    const struct whatif_setup *setup;
    const struct budget *budget;
    const struct backtest *today;
    unsigned caught; /* today */
    bool knows_caught;
    bool only_gathers; /* no other change is tried */
};

struct trial {
    struct change change;
    size_t place; /* in the list of changes */
    double excess;
};

/* The Canary with some changes, ready to be played. Free source.object. */
struct variant {
    struct whatif_source source;
    struct whatif_grid grid;
    struct whatif_plan plan;
};

static bool make_variant(const struct search *s, const struct advice *a, struct variant *v)
{
    bool ok = true;

    v->source = s->setup->source;
    v->source.object = json_copy(v->source.object);
    v->grid = s->setup->grid;
    v->grid.axis_count = 0;
    v->plan = s->setup->plan;
    v->plan.source = &v->source;
    v->plan.grid = &v->grid;
    for (size_t i = 0; ok && i < a->count; i++)
        ok = change_apply(&a->changes[i], s->setup->arena, v->source.object);
    return ok && v->source.object;
}

/* One half of the budget is never met at the cost of the other. */
static bool is_no_worse(const struct search *s, const struct figures *f)
{
    const struct figures *today = &s->today->figures;

    return (f->false_rollbacks <= s->budget->false_rollbacks ||
            f->false_rollbacks <= today->false_rollbacks) &&
           (f->caught >= s->budget->catch_share || f->caught >= today->caught ||
            today->false_rollbacks > STOPS_MOST);
}

/* A change that cannot be played, takes too long or is worse than today is as far from the budget
 * as can be. */
static int measure(const struct search *s, struct advice *a, uint32_t runs, double worth)
{
    double limit_s = s->today->figures.duration_s > s->budget->duration_s
                         ? s->today->figures.duration_s
                         : s->budget->duration_s;
    struct figures f = {.caught = 1};
    struct whatif_result r;
    struct variant v;
    int rc = make_variant(s, a, &v) ? backtest_play(&v.plan, runs, 0, 1, &r) : -EINVAL;

    a->figures = (struct figures){1, 0, 0};
    if (rc == 0 && r.promoted > 0 && r.promotion.p90_s <= limit_s) {
        f.false_rollbacks = (double)(r.runs - r.promoted) / (double)r.runs;
        f.duration_s = r.promotion.p90_s;
        if (budget_excess(s->budget, &f) <= worth &&
            (rc = backtest_play(&v.plan, runs / 2, s->budget->catch_errors, 1, &r)) == 0) {
            f.caught = (double)r.rolled_back / (double)r.runs;
            a->figures = is_no_worse(s, &f) ? f : a->figures;
        }
    }
    json_free(v.source.object);
    return rc == -ENOMEM ? rc : 0;
}

static int find_missed(const struct search *s, const struct advice *a, unsigned among,
                       bool first_only, unsigned *ret_missed)
{
    struct variant v;
    int rc = make_variant(s, a, &v) ? 0 : -ENOMEM;

    v.plan.runs = v.plan.runs < FAULT_RUNS ? v.plan.runs : FAULT_RUNS;
    if (rc == 0)
        rc = faults_missed(&v.plan, 0, 0, among, first_only, ret_missed);
    json_free(v.source.object);
    return rc;
}

/* A policy that stops most good releases stops subtle faults too, but not because it sees them. */
static int find_lost(struct search *s, struct advice *a, bool first_only)
{
    unsigned among =
        s->today->figures.false_rollbacks > STOPS_MOST ? PLAIN_FAULTS : (1u << FAULTS) - 1;
    unsigned missed = 0;
    int rc = 0;

    if (!s->knows_caught) {
        among &= ~s->budget->given_up;
        rc = find_missed(s, &(struct advice){.count = 0}, among, false, &missed);
        s->caught = among & ~missed;
        s->knows_caught = true;
    }
    return rc != 0 ? rc : find_missed(s, a, s->caught, first_only, &a->loses);
}

static bool fails_test(const struct search *s, const struct advice *a)
{
    struct variant v;
    bool fails;

    if (!s->budget->test_args)
        return false;
    fails = make_variant(s, a, &v) &&
            whatif_test_failure(s->setup, s->budget->test_args, 0, v.source.object);
    json_free(v.source.object);
    return fails;
}

/* ---- one round ---- */

static struct advice with(const struct advice *a, const struct change *c)
{
    struct advice more = *a;

    more.changes[more.count++] = *c;
    return more;
}

static bool sets(const struct change *c, const char *path)
{
    for (size_t i = 0; i < c->field_count; i++)
        if (strcmp(c->fields[i].path, path) == 0)
            return true;
    return false;
}

static bool touches(const struct advice *a, const struct change *c)
{
    for (size_t i = 0; i < a->count; i++)
        for (size_t k = 0; k < c->field_count; k++)
            if (sets(&a->changes[i], c->fields[k].path))
                return true;
    return false;
}

static int by_excess(const void *a, const void *b)
{
    const struct trial *x = a, *y = b;

    if (x->excess < y->excess || x->excess > y->excess)
        return x->excess < y->excess ? -1 : 1;
    return x->place < y->place ? -1 : 1;
}

static size_t list_changes(const struct search *s, const struct advice *a, struct change *ret)
{
    struct arena *arena = s->setup->arena;
    struct canary canary;
    struct diags diags;
    struct variant v;
    bool ok = make_variant(s, a, &v);

    diags_init(&diags, arena);
    ok = ok && canary_read(arena, &diags, document_of_json(arena, "", v.source.object),
                           &v.source.options, &canary) == 0;
    diags_release(&diags);
    json_free(v.source.object);
    if (ok && s->only_gathers)
        return changes_that_gather(s->setup, &canary.spec, s->budget, CHANGES_MAX, ret);
    return ok ? changes_list(s->setup, &canary.spec, s->budget, s->today, ret) : 0;
}

/* Play every change a few times, and list those that may help, the best first. */
static int rank_changes(const struct search *s, const struct advice *a, double worth,
                        struct trial *ret_trials, size_t *ret_count)
{
    struct change changes[CHANGES_MAX];
    size_t count = list_changes(s, a, changes), kept = 0;
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < count; i++) {
        struct advice more = with(a, &changes[i]);

        if (touches(a, &changes[i]))
            continue;
        rc = measure(s, &more, s->setup->plan.runs / 4, worth);
        ret_trials[kept] = (struct trial){changes[i], i, budget_excess(s->budget, &more.figures)};
        kept += ret_trials[kept].excess <= worth;
    }
    qsort(ret_trials, kept, sizeof *ret_trials, by_excess);
    *ret_count = kept;
    return rc;
}

/* Add the best change that loses nothing to `safe`. If there is none, `bold` gets the best other.
 */
static int add_best(struct search *s, struct advice *safe, struct advice *bold)
{
    double excess = budget_excess(s->budget, &safe->figures);
    double worth = excess * HELPS < excess - NOTICEABLE ? excess * HELPS : excess - NOTICEABLE;
    struct trial trials[CHANGES_MAX];
    struct advice harmful = {.count = 0};
    size_t count, confirmed = 0;
    int rc;

    worth = worth > 0 && !s->only_gathers ? worth : 0;
    rc = rank_changes(s, safe, worth, trials, &count);
    for (size_t i = 0; rc == 0 && i < count && confirmed < CONFIRMED_MAX; i++) {
        struct advice more = with(safe, &trials[i].change);

        if (fails_test(s, &more))
            continue;
        rc = find_lost(s, &more, harmful.count > 0);
        if (rc != 0 || (more.loses && harmful.count > 0))
            continue;
        rc = measure(s, &more, s->setup->plan.runs, worth);
        confirmed++;
        if (rc != 0 || budget_excess(s->budget, &more.figures) > worth)
            continue;
        if (!more.loses) {
            *safe = more;
            return 0;
        }
        harmful = more;
    }
    *bold = harmful;
    return rc;
}

/* A load test is advised only if it meets the budget. */
static int find_load(const struct whatif_setup *s, const struct budget *budget, struct advice *a)
{
    static const double rates[] = {5, 20};
    struct whatif_plan plan = s->plan;
    struct whatif_result good, bad;
    struct figures f;
    int rc = 0;

    plan.model.load_ms = 0;
    for (size_t i = 0; rc == 0 && i < sizeof rates / sizeof *rates; i++) {
        plan.model.load_rps = s->plan.model.load_rps + rates[i];
        rc = backtest_play(&plan, plan.runs, 0, 1, &good);
        if (rc == 0)
            rc = backtest_play(&plan, plan.runs / 2, budget->catch_errors, 1, &bad);
        if (rc != 0)
            break;
        f = (struct figures){(double)(good.runs - good.promoted) / (double)good.runs,
                             (double)bad.rolled_back / (double)bad.runs, good.promotion.p90_s};
        if (budget_excess(budget, &f) <= 0) {
            *a = (struct advice){.figures = f, .load_rps = plan.model.load_rps};
            return backtest_price(s, &plan, budget, f.caught, &a->price);
        }
    }
    return rc;
}

/* A quiet service may need more time than the budget has. `a` stays unless that meets the rest. */
static int find_longer(const struct search *s, struct advice *a)
{
    static const double hours[] = {1, 2, 4, 8};
    struct budget budget = *s->budget;
    struct search longer = *s;
    int rc = 0;

    longer.budget = &budget;
    longer.only_gathers = true;
    for (size_t i = 0; rc == 0 && a->needs_s <= 0 && i < sizeof hours / sizeof *hours; i++) {
        struct advice found = {.figures = s->today->figures, .needs_s = 3600 * hours[i]}, harmful;

        budget.duration_s = found.needs_s;
        if (found.needs_s > s->budget->duration_s)
            rc = add_best(&longer, &found, &harmful);
        if (found.count > 0)
            *a = found;
    }
    return rc;
}

static int find_price(const struct search *s, struct advice *a)
{
    struct variant v;
    int rc;

    if (a->count == 0)
        return 0;
    rc = make_variant(s, a, &v)
             ? backtest_price(s->setup, &v.plan, s->budget, a->figures.caught, &a->price)
             : -ENOMEM;
    json_free(v.source.object);
    return rc;
}

static int search_changes(struct search *s, struct advice *safe, struct advice *bold)
{
    int rc = 0;

    *safe = *bold = (struct advice){.figures = s->today->figures};
    for (size_t n = 0; rc == 0 && safe->count == n && n < ADVICE_CHANGES_MAX &&
                       budget_excess(s->budget, &safe->figures) > 0;
         n++)
        rc = add_best(s, safe, bold);
    if (rc == 0 && s->setup->grid.axis_count == 0 && budget_excess(s->budget, &safe->figures) > 0)
        rc = find_longer(s, bold);
    if (rc == 0 && safe->count == 0 && budget_excess(s->budget, &safe->figures) > 0)
        rc = find_load(s->setup, s->budget, safe);
    if (rc == 0)
        rc = find_price(s, safe);
    return rc == 0 ? find_price(s, bold) : rc;
}

int advice_find(const struct whatif_setup *setup, const struct budget *budget,
                const struct backtest *today, struct advice *ret_safe, struct advice *ret_bold)
{
    struct whatif_setup fewer = *setup;
    struct backtest briefly;
    struct search s = {.setup = setup, .budget = budget, .today = today};
    int rc = 0;

    if (setup->plan.runs > SEARCH_RUNS && budget_excess(budget, &today->figures) > 0) {
        fewer.plan.runs = SEARCH_RUNS;
        rc = backtest_run(&fewer, budget, &briefly);
        /* Only more runs show a small excess, so only they can find its cure. */
        if (rc == 0 && budget_excess(budget, &briefly.figures) > 0)
            s = (struct search){.setup = &fewer, .budget = budget, .today = &briefly};
    }
    if (rc == 0)
        rc = search_changes(&s, ret_safe, ret_bold);
    if (rc == 0 && !advice_is_given(ret_safe))
        ret_safe->figures = today->figures;
    return rc;
}

/* ---- in words ---- */

void advice_add_changes(struct strbuf *out, const struct advice *a)
{
    if (a->load_rps > 0)
        strbuf_addf(out, "a load test of %g requests a second", a->load_rps);
    for (size_t i = 0; i < a->count; i++)
        strbuf_addf(out, "%s%s", i ? ", " : "", a->changes[i].text);
}

struct word {
    char text[32];
};

static struct word word_of(double value, const char *unit, const char *if_none)
{
    struct word w;

    if (value > 0)
        snprintf(w.text, sizeof w.text, "%.*f%s", value == floor(value) ? 0 : 1, value, unit);
    else
        snprintf(w.text, sizeof w.text, "%s", if_none);
    return w;
}

static struct word errors_word(double share)
{
    return word_of(round(1000 * share) / 10, "%", "none");
}

static struct word time_word(double seconds)
{
    struct word w = {"never"};

    if (seconds > 0)
        whatif_duration(w.text, sizeof w.text, seconds);
    return w;
}

static void add_pair(struct strbuf *out, const char *what, struct word before, struct word after)
{
    if (strcmp(before.text, after.text) == 0)
        strbuf_addf(out, "%s %s, as before", what, after.text);
    else
        strbuf_addf(out, "%s %s → %s", what, before.text, after.text);
}

void advice_add_price(struct strbuf *out, const struct backtest *today, const struct advice *a)
{
    const bool was_blunt = today->figures.false_rollbacks > STOPS_MOST;
    const struct price *was = &today->price, *is = &a->price;
    struct word stops[2], unknown = {"unknown"};

    whatif_percent(stops[0].text, sizeof stops[0].text, today->figures.false_rollbacks);
    whatif_percent(stops[1].text, sizeof stops[1].text, a->figures.false_rollbacks);
    add_pair(out, "Good releases stopped:", stops[0], stops[1]);
    add_pair(out, ". Time to roll back a broken one:", time_word(was->rollback_s),
             time_word(is->rollback_s));
    add_pair(out, "; its failed requests:", word_of(round(was->failed), "", "0"),
             word_of(round(is->failed), "", "0"));
    add_pair(out, ". Smallest errors caught:", was_blunt ? unknown : errors_word(was->least_errors),
             errors_word(is->least_errors));
    if (was->least_slowdown > 0 || is->least_slowdown > 0)
        add_pair(out, "; smallest slowdown:",
                 was_blunt ? unknown : word_of(was->least_slowdown, "×", "none"),
                 word_of(is->least_slowdown, "×", "none"));
    strbuf_addc(out, '.');
}

void advice_add_losses(struct strbuf *out, const struct advice *a)
{
    const char *before = " But these bad releases would then get through: ";

    for (int i = 0; i < FAULTS; i++)
        if (a->loses >> i & 1) {
            strbuf_addf(out, "%s%s (%s)", before, faults[i].what, faults[i].name);
            before = "; ";
        }
    strbuf_adds(out, a->loses ? "." : "");
    if (a->needs_s > 0)
        strbuf_addf(out, " That meets the budget, but a release in quiet hours then takes %s.",
                    time_word(a->figures.duration_s).text);
}

static void add_positive(struct strbuf *out, const char *name, double value)
{
    strbuf_addf(out, ",\"%s\":", name);
    whatif_add_number(out, value > 0 ? value : (double)NAN);
}

void advice_add_price_json(struct strbuf *out, const struct price *p)
{
    add_positive(out, "smallestErrors", p->least_errors);
    add_positive(out, "smallestSlowdown", p->least_slowdown);
    add_positive(out, "rolledBackSeconds", p->rollback_s);
    strbuf_adds(out, ",\"failedRequests\":");
    whatif_add_number(out, p->failed);
}

void advice_add_json(struct strbuf *out, const struct advice *a)
{
    const char *comma = "";

    if (a->count == 0) {
        strbuf_adds(out, "null");
        return;
    }
    strbuf_adds(out, "{\"set\":{");
    for (size_t i = 0; i < a->count; i++)
        for (size_t k = 0; k < a->changes[i].field_count; k++, comma = ",") {
            const struct changed_field *field = &a->changes[i].fields[k];

            strbuf_adds(out, comma);
            strbuf_add_json(out, field->path, strlen(field->path));
            strbuf_addf(out, ":%s", field->value);
        }
    strbuf_adds(out, "},\"falseRollbacks\":");
    whatif_add_number(out, a->figures.false_rollbacks);
    strbuf_adds(out, ",\"caught\":");
    whatif_add_number(out, a->figures.caught);
    strbuf_adds(out, ",\"promotedSeconds\":");
    whatif_add_number(out, a->figures.duration_s);
    advice_add_price_json(out, &a->price);
    strbuf_adds(out, ",\"loses\":[");
    for (int i = 0, n = 0; i < FAULTS; i++)
        if (a->loses >> i & 1)
            strbuf_addf(out, "%s\"%s\"", n++ ? "," : "", faults[i].name);
    strbuf_adds(out, "]}");
}
