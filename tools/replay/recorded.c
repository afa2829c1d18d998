#include "tools/replay/recorded.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/flight/scenario_of.h"
#include "tools/scenario/scenario.h"
#include "sim/run.h"

/* ---- the release ---- */

struct search {
    int64_t at_ms;
    int64_t first_tick; /* of the chosen release; 0 = none yet */
    releases_on_release *use;
    void *ctx;
};

static bool choose(void *ctx, const struct recorded_release *r)
{
    struct search *s = ctx;

    if (r->is_release && (s->at_ms == 0 || r->began_ms / 1000 <= s->at_ms / 1000))
        s->first_tick = r->first_tick;
    return true;
}

static bool use_chosen(void *ctx, const struct recorded_release *r)
{
    const struct search *s = ctx;

    if (r->first_tick != s->first_tick)
        return true;
    (void)s->use(s->ctx, r);
    return false;
}

int recorded_find(const struct flight_args *f, int64_t at_ms, releases_on_release *use, void *ctx)
{
    struct search s = {.at_ms = at_ms, .use = use, .ctx = ctx};
    char error[600] = "";
    struct replay_choice choice = f->choice;
    int rc;

    releases_skip_old(f->db, &choice, at_ms);
    rc = releases_read(f->db, &choice, choose, &s, error, sizeof(error));
    if (rc == 0 && s.first_tick == 0)
        snprintf(error, sizeof(error), "no release of %s/%s%s", f->choice.ns, f->choice.name,
                 at_ms ? " had begun by then" : " in it");
    else if (rc == 0)
        (void)releases_read(f->db, &choice, use_chosen, &s, error, sizeof(error));
    if (error[0] == '\0')
        return EXIT_YES;
    fprintf(stderr, "%s: error: %s\n", f->file, error);
    return EXIT_INPUT;
}

/* ---- the scenario ---- */

struct writing {
    bool anonymous;
    struct arena *arena;
    struct strbuf *out;
    const char *why; /* it cannot be a scenario */
};

static bool write_scenario(void *ctx, const struct recorded_release *r)
{
    struct writing *w = ctx;

    w->why = scenario_of(r, w->anonymous, w->arena, w->out);
    return true;
}

int recorded_scenario(const struct recorded_want *want, struct arena *arena, struct strbuf *out)
{
    struct writing w = {.anonymous = want->anonymous, .arena = arena, .out = out};
    struct flight_args flight = *want->flight;
    int rc;

    flight.choice.every_tick = true; /* a scenario takes its times from the number of ticks */
    rc = recorded_find(&flight, want->at_ms, write_scenario, &w);
    if (rc != EXIT_YES || w.why == NULL)
        return rc;
    fprintf(stderr, "%s: error: this release cannot be a scenario: %s\n", want->flight->file,
            w.why);
    return EXIT_NO;
}

/* ---- played ---- */

static void play(const struct scenario_run *run, struct record *record, struct mismatches *found)
{
    struct canary_result *results = calloc(run->plan.canary_count, sizeof(*results));
    struct sim *sim = sim_new();

    if (results && sim && sim_record(sim, &run->plan, &run->options, record, true, results) == 0)
        scenario_judge(run, record, results, found);
    sim_free(sim);
    free(results);
}

bool recorded_plays(const char *name, const struct strbuf *text, struct arena *arena)
{
    const struct scenario_options options = {0};
    struct mismatches found = {.arena = arena};
    struct record record;
    struct scenario *s = NULL;
    struct diags diags;
    bool ok;

    record_init(&record);
    diags_init(&diags, arena);
    ok = scenario_load(arena, &diags, name, strbuf_str(text), text->len, &options, &s) == 0;
    for (size_t i = 0; !ok && i < diags.count; i++)
        diag_print(stderr, &diags.items[i], strbuf_str(text), text->len, false);
    if (ok && s->run_count > 0)
        play(&s->runs[0], &record, &found);
    for (size_t i = 0; i < found.count; i++)
        fprintf(stderr, "%s:%u: the scenario differs from the real release: %s\n%s", name,
                found.items[i].line, found.items[i].what,
                found.items[i].detail ? found.items[i].detail : "");
    record_release(&record);
    scenario_free(s);
    diags_release(&diags);
    return ok && found.count == 0;
}
