#include "tools/whatif/odds.h"

#define RUNS 1000
#define STATES_MAX 20000

struct odds odds_of_options(const struct args *args, const struct manifests *files,
                            const struct document *canary, const char *provider,
                            const char **reterr)
{
    const struct whatif_usual usual = {.rps = "100",
                                       .errors = args_get(args, "error-rate", "0"),
                                       .latency_is_fault = true,
                                       .follows_release = true,
                                       .provider = provider,
                                       .canary = canary,
                                       .files = files};
    struct whatif_setup s;
    struct whatif_result r;
    struct odds odds = {0};
    int rc;

    if (whatif_setup_read(&s, args, NULL, 0, &usual) == 0 && !whatif_is_blind(&s, false) &&
        !(s.each_ms > 0 && whatif_is_blind(&s, true))) {
        s.plan.runs = RUNS;
        s.plan.runs_alone = true;
        s.plan.states_max = STATES_MAX;
        s.plan.model.old_errors = 0;
        s.plan.other_errors = s.grid.errors; /* all members of a group get the same release */
        rc = whatif_run_cell(&s.plan, 0, &r);
        if (whatif_is_beyond_limits(rc))
            *reterr = whatif_why(rc);
        if (rc == 0)
            odds = (struct odds){r.runs, r.promoted, r.rolled_back};
    }
    whatif_setup_release(&s);
    return odds;
}

bool odds_matter(const struct odds *o, enum phase verdict)
{
    if (verdict == PHASE_SUCCEEDED)
        return 100 * o->rolled_back > o->runs;
    return verdict == PHASE_FAILED && 100 * o->promoted > o->runs;
}

void odds_say(struct strbuf *out, const struct odds *o)
{
    strbuf_addf(out,
                "chance decides: with random requests, %llu of %llu such releases are promoted and "
                "%llu are rolled back",
                (unsigned long long)o->promoted, (unsigned long long)o->runs,
                (unsigned long long)o->rolled_back);
}

void odds_write_json(struct strbuf *out, const struct odds *o)
{
    strbuf_addf(out, "{\"runs\":%llu,\"promoted\":%llu,\"rolledBack\":%llu}",
                (unsigned long long)o->runs, (unsigned long long)o->promoted,
                (unsigned long long)o->rolled_back);
}
