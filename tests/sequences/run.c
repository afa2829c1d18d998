/* Runs a sequence in the operator or the simulator, and finds the moments for a further action. */
#include <assert.h>

#include "engine/least.h"
#include "engine/render.h"
#include "sim/world.h"
#include "tests/sequences/sequence.h"
#include "tests/support/policies.h"

/* A command follows its deploy after this time. */
enum { TYPING_S = 4 };
/* A run has ended when nothing has changed for QUIET_S. It gets PATIENCE_S for that. */
enum { QUIET_S = 70, PATIENCE_S = 5000 };

/* ---- the file ---- */

static void add_action(const struct sequence *s, int i, int at_s, enum driver driver,
                       struct strbuf *out)
{
    const struct commit *before = git_head(&s->git[i]), *after = git_head(&s->git[i + 1]);
    const bool edits_config = strcmp(before->config, after->config) != 0;
    const struct action *a = s->actions[i];

    if (edits_config && driver == OPERATOR)
        life_add_config_edit(out, at_s, after->config);
    else if (edits_config)
        strbuf_addf(out, "- {at: %ds, config: %s}\n", at_s, after->config);
    if (strcmp(before->image, after->image) != 0)
        strbuf_addf(out, "- {at: %ds, deploy: %s}\n", at_s, after->image);
    if (a->deploy == RESTART)
        strbuf_addf(out,
                    "- {at: %ds, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: "
                    "podinfo}, spec: {template: {metadata: {annotations: "
                    "{kubectl.kubernetes.io/restartedAt: t%d}}}}}}\n",
                    at_s, i);
    if (a->command != COMMAND_NONE)
        strbuf_addf(out, "- {at: %ds, command: %s}\n",
                    at_s + (a->deploy == NO_DEPLOY ? 0 : TYPING_S), command_name(a->command));
    if (a->command == COMMAND_PAUSE)
        strbuf_addf(out, "- {at: %ds, command: resume}\n", at_s + PAUSE_S);
}

static void add_annotations(const struct sequence *s, struct strbuf *out)
{
    strbuf_addf(out, "annotations: {%s%s}", mode_annotations[s->mode],
                s->has_quick_revert ? "coalmine.dev/quick-revert: 24h" : "");
}

static void add_spec(const struct sequence *s, struct strbuf *out)
{
    strbuf_addf(out,
                "provider: %s, progressDeadlineSeconds: 600, analysis: {interval: 1m, threshold: "
                "2, stepWeights: [25, 50], metrics: [{name: request-success-rate, interval: 1m, "
                "thresholdRange: {min: 99}}]}",
                s->mode == MODE_ROUTER ? "istio" : "kubernetes");
}

static void add_setup_of_life(const struct sequence *s, struct strbuf *out)
{
    strbuf_adds(out, "rules: []\ncanary: {");
    add_spec(s, out);
    strbuf_addf(out,
                "}\nworld: {replicas: %d, startup: %ds, broken: dead}\n%s"
                "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, ",
                s->pods, s->startup_s, life_config_objects);
    add_annotations(s, out);
    strbuf_adds(out, "}}\n");
    if (s->mode == MODE_IN_PLACE)
        life_add_service(out, STORY_NAME);
}

static void add_setup_of_scenario(const struct sequence *s, struct strbuf *out)
{
    strbuf_adds(out, "canary: {");
    add_spec(s, out);
    strbuf_adds(out, ", ");
    add_annotations(s, out);
    strbuf_addf(out, "}\nworld: {replicas: %d, startup: %ds, configs: c0", s->pods, s->startup_s);
    if (s->mode != MODE_IN_PLACE) /* a default rolling update replaces half of the pods at a time */
        strbuf_addf(out, ", surge: %d", s->pods / 2);
    strbuf_adds(out, sequence_has(s, DEAD) ? ", revisions: {dead: {startup: never}}}\n" : "}\n");
}

void run_write(const struct sequence *s, const struct run *run, enum driver driver,
               struct strbuf *out)
{
    char key[KEY_SIZE];

    sequence_key(s, s->count, key);
    strbuf_addf(out, "%stitle: %s\nuntil: %ds\nmetrics: {request-success-rate: {versions: {",
                driver == OPERATOR ? "life: v1\n" : "", key, run->until_s);
    for (int i = 0; i < s->count; i++)
        if (s->actions[i]->deploy == BAD)
            strbuf_addf(out, "%s: 50, ", git_head(&s->git[i + 1])->image);
    strbuf_addf(out, "default: 100}}}\ntimeline:\n- {at: %ds, deploy: v2}\n", s->startup_s + 140);
    for (int i = 0; i < s->count; i++)
        add_action(s, i, run->at_s[i], driver, out);
    if (driver == OPERATOR)
        add_setup_of_life(s, out);
    else
        add_setup_of_scenario(s, out);
}

/* ---- the simulator ---- */

static void record_row(void *log, const struct row *row)
{
    const ms_t at_ms = row->at_ms - SIM_EPOCH_MS;
    char buffer[400];
    struct text text;

    if (row->kind == ROW_STATUS) {
        const struct status *st = &row->u.status.after;

        traffic_log_add_state(log, &(struct traffic_state){.at_ms = at_ms,
                                                           .phase = (enum phase)st->phase,
                                                           .weight = st->canary_weight});
    } else if (row->kind == ROW_EVENT) {
        text_init(&text, buffer, sizeof buffer);
        render_message(&text, row->spec, &row->u.note);
        traffic_log_add_message(log, at_ms, buffer);
    }
}

static void record_primary(void *primary, const struct rollout *r, const struct world *w)
{
    (void)r;
    *(struct promoted_version *)primary =
        (struct promoted_version){.target = w->primary.revision, .configs = w->primary_configs};
}

static int version_of_primary(const struct sequence *s, const struct promoted_version *primary,
                              struct traffic_log *log)
{
    for (const struct git *git = s->git; git <= &s->git[s->count]; git++)
        for (const struct commit *c = git->commits; c <= git_head(git); c++)
            if (revision_of(c->image) == primary->target &&
                (s->mode == MODE_IN_PLACE || revision_of(c->config) == primary->configs))
                return sequence_version(s, c, log);
    return traffic_log_version(log, "unknown");
}

static struct traffic_log *simulate(const struct sequence *s, const char *scenario)
{
    struct traffic_log *log = traffic_log_new();
    const struct sink sink = {.self = log, .put = record_row};
    struct promoted_version primary = {0};
    const struct sim_options options = {.after_tick = record_primary, .ctx = &primary};
    struct sim *sim = sim_new();
    struct test_policy policy;
    int code;

    policy_open(&policy, "scenario", scenario);
    code = sim_run(sim, &policy.scenario->runs[0].plan, &options, &sink, NULL, NULL);
    assert(code == 0);
    log->states[log->state_count - 1].share[version_of_primary(s, &primary, log)] = 100;
    policy_close(&policy);
    sim_free(sim);
    return log;
}

/* ---- both drivers ---- */

static int last_action_s(const struct sequence *s, const struct run *run)
{
    return s->count > 0 ? run->at_s[s->count - 1] : 0;
}

static void run_for(struct swarm *from, const struct sequence *s, enum driver driver,
                    int duration_s, struct run *run)
{
    struct strbuf file = STRBUF_INIT;

    run->until_s = last_action_s(s, run) + duration_s;
    run_write(s, run, driver, &file);
    run->log = driver == SIMULATOR ? simulate(s, strbuf_str(&file))
                                   : traffic_log_of_life(from, strbuf_str(&file), STORY_NAME,
                                                         s->mode != MODE_IN_PLACE);
    strbuf_release(&file);
}

/* The first try is only as long as most runs need, because idle ticks cost time too. */
void run_sequence(struct swarm *from, const struct sequence *s, enum driver driver, struct run *run)
{
    const struct traffic_state *last;

    run_for(from, s, driver, 10 * s->startup_s + (sequence_has(s, DEAD) ? 1000 : 500), run);
    last = traffic_log_last(run->log);
    if (phase_is_at_rest(last->phase) && last->at_ms / 1000 < run->until_s - QUIET_S)
        return;
    traffic_log_free(run->log);
    run_for(from, s, driver, PATIENCE_S, run);
}

/* ---- moments ---- */

/* When does an analysis that has traffic next end? MS_NEVER if none does. */
static ms_t analysis_ends_ms(const struct traffic_log *log, ms_t after_ms)
{
    for (const struct traffic_state *s = log->states; s < traffic_log_last(log); s++)
        if (s->phase == PHASE_PROGRESSING && s->weight > 0 && s[1].phase != s->phase &&
            s[1].at_ms > after_ms)
            return s[1].at_ms;
    return MS_NEVER;
}

/* When does the Canary next come to rest, or begin another release? */
static ms_t release_ends_ms(const struct traffic_log *log, ms_t after_ms)
{
    return least(traffic_log_enters(log, PHASE_PROGRESSING, after_ms),
                 least(traffic_log_enters(log, PHASE_SUCCEEDED, after_ms),
                       traffic_log_enters(log, PHASE_FAILED, after_ms)));
}

int run_moment_s(const struct sequence *s, const struct run *run, enum moment moment)
{
    const struct traffic_log *log = run->log;
    const ms_t action_ms = last_action_s(s, run) * 1000LL;
    const ms_t promotion_ms = traffic_log_enters(log, PHASE_PROMOTING, action_ms);
    const ms_t rollback_ms = rollback_begins_ms(log, action_ms);
    const int start_s = seconds_after(action_ms, 25);
    const int late_s = seconds_after(promotion_ms, s->startup_s + 15);

    if (moment == AT_START)
        return release_ends_ms(log, start_s * 1000LL) != MS_NEVER ? start_s : 0;
    if (moment == AT_ANALYSIS)
        return seconds_after(least(analysis_ends_ms(log, action_ms + 60000), rollback_ms), -15);
    if (moment == AT_ROLLBACK)
        return seconds_after(rollback_ms, 10);
    if (moment == AT_PROMOTION)
        return seconds_after(promotion_ms, 10);
    if (moment == AT_LATE)
        return late_s < seconds_after(release_ends_ms(log, promotion_ms), -5) ? late_s : 0;
    return seconds_after(most(traffic_log_last(log)->at_ms, action_ms + PAUSE_S * 1000LL), 50);
}
