/* Writes the life of a trial, and runs it. */
#include <stdlib.h>

#include "engine/least.h"
#include "tests/sequences/disturbance.h"

enum { BUSY_PERCENT = 70 }; /* of each pod, at rest */
enum { MIN_READY_S = 120, RESTART_LEAD_S = 5, REFUSAL_S = 300 };
/* A run gets this long if it has not ended in the expected time. */
enum { PATIENCE_S = 9000 };
/* The cluster shows an event within this time. */
enum { EFFECT_MS = 400 };

static const char *const side_names[SIDES] = {"primary", "canary"};

static bool has(const struct trial *t, enum setting_flag flag)
{
    return (t->setting.flags & flag) != 0;
}

static int interval_s(const struct trial *t)
{
    return has(t, WITH_LONG_INTERVAL) ? 300 : 60;
}

int trial_deploy_s(const struct trial *t)
{
    return 2 * (t->setting.startup_s + (has(t, WITH_MIN_READY) ? MIN_READY_S : 0)) + 400;
}

/* The load that an autoscaler follows is a whole number of pods. */
static int whole_load(const struct trial *t)
{
    return t->setting.pods * BUSY_PERCENT / 100;
}

double trial_load(const struct trial *t, ms_t at_ms)
{
    if (!has(t, WITH_AUTOSCALER))
        return t->setting.pods * BUSY_PERCENT / 100.0;
    if (t->disturbance->kind == DOUBLED_LOAD && at_ms >= t->at_s * 1000LL)
        return 2 * whole_load(t);
    return whole_load(t);
}

static bool is_near(ms_t at_ms, int at_s)
{
    return llabs(at_ms - at_s * 1000LL) < EFFECT_MS;
}

bool trial_acts_at(const struct trial *t, ms_t at_ms)
{
    const struct disturbance *d = t->disturbance;

    if (d->kind == UNDISTURBED || d->kind == SECOND_DEPLOY || d->kind == TURNS_BAD ||
        (d->kind == OWN_OBJECTS && d->deleted == NULL))
        return false;
    return is_near(at_ms, t->at_s) ||
           (d->kind == SHARED_OUTAGE && (is_near(at_ms, t->at_s + d->outage_s) ||
                                         is_near(at_ms, t->at_s + d->outage_s + RECOVERY_GAP_S)));
}

static int nearest_third(int pods)
{
    return (pods + 1) / 3;
}

static int lost_pods(const struct trial *t, enum story_side side)
{
    const int *ready = t->ready, of_canary = nearest_third(ready[SIDE_CANARY]);

    if (t->disturbance->side != SIDES)
        return side == t->disturbance->side && ready[side] > 0;
    if (side == SIDE_CANARY)
        return of_canary;
    return nearest_third(ready[SIDE_PRIMARY] + ready[SIDE_CANARY]) - of_canary;
}

bool trial_is_possible(const struct trial *t)
{
    const enum disturbance_kind kind = t->disturbance->kind;

    if (kind == EVICTION || kind == DEAD_NODE)
        return lost_pods(t, SIDE_PRIMARY) + lost_pods(t, SIDE_CANARY) > 0;
    if (kind == OWN_OBJECTS)
        return t->disturbance->modes >> t->mode & 1;
    return kind != DOUBLED_LOAD || has(t, WITH_AUTOSCALER);
}

/* ---- the file ---- */

static void add_pods(int at_s, enum story_side side, const char *what, struct strbuf *out)
{
    strbuf_addf(out, "- {at: %ds, pods: {%s: %s}}\n", at_s, side_names[side], what);
}

static void add_disturbance(const struct trial *t, struct strbuf *out)
{
    const struct disturbance *d = t->disturbance;

    if (d->follows_restart && !t->is_plain)
        strbuf_addf(out, "- {at: %ds, restart: true}\n", t->at_s - RESTART_LEAD_S);
    switch (d->kind) {
    case UNDISTURBED:
        break;
    case SHARED_OUTAGE:
        strbuf_addf(out, "- {at: %ds, pods: {primary: down, canary: down}}\n", t->at_s);
        for (enum story_side side = 0; side < SIDES; side++)
            add_pods(t->at_s + d->outage_s + (side == d->side ? 0 : RECOVERY_GAP_S), side, "up",
                     out);
        break;
    case EVICTION:
    case DEAD_NODE:
        for (enum story_side side = 0; side < SIDES; side++)
            for (int i = 0; i < lost_pods(t, side); i++)
                add_pods(t->at_s, side, d->kind == EVICTION ? "preempt-one" : "dead-node", out);
        break;
    case DOUBLED_LOAD:
        strbuf_addf(out, "- {at: %ds, load: %d}\n", t->at_s, 2 * whole_load(t));
        break;
    case SECOND_DEPLOY:
        strbuf_addf(out, "- {at: %ds, deploy: %s}\n", t->at_s, d->version);
        break;
    case TURNS_BAD:
        strbuf_addf(out,
                    "- {at: %ds, metrics: {request-success-rate: {versions: {" GOOD_VERSION
                    ": 50, default: 100}}}}\n",
                    t->at_s);
        break;
    case OWN_OBJECTS:
        if (d->refused)
            strbuf_addf(out, "- {at: %ds, fail: %s, status: 403, for: %ds}\n", t->at_s, d->refused,
                        REFUSAL_S);
        if (d->deleted)
            strbuf_addf(out, "- {at: %ds, delete: %s}\n", t->at_s, d->deleted);
        break;
    }
}

static void add_configs(const char *before, const char *value, const char *after, struct strbuf *out)
{
    strbuf_addf(out,
                "%s{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: %s}}%s\n"
                "%s{apiVersion: v1, kind: Secret, metadata: {name: key}, type: Opaque, data: {a: "
                "%s}}%s\n",
                before, value, after, before, value, after);
}

static void add_deploy(const struct trial *t, struct strbuf *out)
{
    struct strbuf apply = STRBUF_INIT;

    strbuf_addf(out, "- {at: %ds, deploy: %s}\n", trial_deploy_s(t), t->version);
    strbuf_addf(&apply, "- {at: %ds, apply: ", trial_deploy_s(t));
    if (t->disturbance->edits_configs)
        add_configs(strbuf_str(&apply), "dHdv", "}", out);
    strbuf_release(&apply);
}

static void add_objects(const struct trial *t, struct strbuf *out)
{
    if (has(t, WITH_AUTOSCALER))
        strbuf_addf(out,
                    "--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: "
                    "{name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: "
                    "Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: "
                    "Resource, resource: {name: cpu, target: {type: Utilization, "
                    "averageUtilization: %d}}}]}}\n",
                    BUSY_PERCENT);
    if (t->mode == MODE_IN_PLACE)
        life_add_service(out, STORY_NAME);
    if (has(t, WITH_CONFIGS))
        add_configs("--- ", "b25l", "", out);
    strbuf_adds(out,
                "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {");
    if (has(t, WITH_CONFIGS))
        strbuf_adds(out, "template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', "
                         "envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: key}}]}]}}, ");
    if (has(t, WITH_MIN_READY))
        strbuf_addf(out, "minReadySeconds: %d, ", MIN_READY_S);
    if (has(t, WITH_SURGE_OF_ONE))
        strbuf_adds(out, "strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}");
    strbuf_addf(out,
                "}}\n--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                "annotations: {%s%s}}}\n",
                mode_annotations[t->mode],
                has(t, WITH_BAKE_TIME) && !t->is_plain ? "coalmine.dev/watch: 5m" : "");
}

void trial_write(const struct trial *t, struct strbuf *out)
{
    const int deploy_s = trial_deploy_s(t);

    strbuf_addf(out,
                "life: v1\nrules: []\nuntil: %ds\ncanary: {provider: %s, progressDeadlineSeconds: "
                "600, analysis: {interval: %ds, threshold: 3, stepWeights: [20, 50]}",
                t->until_s, t->mode == MODE_ROUTER ? "istio" : "kubernetes", interval_s(t));
    if (has(t, WITH_AUTOSCALER))
        strbuf_adds(out, ", autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                         "HorizontalPodAutoscaler, name: podinfo}");
    strbuf_addf(out, "}\nworld: {replicas: %d, startup: %ds", t->setting.pods,
                t->setting.startup_s);
    if (has(t, WITH_AUTOSCALER))
        strbuf_addf(out, ", load: %d", whole_load(t));
    strbuf_adds(out, "}\nmetrics: {request-success-rate: {versions: {" BAD_VERSION
                     ": 50, default: 100}}}\ntimeline:\n");
    if (t->is_plain)
        strbuf_addf(out, "- {at: %ds, away: 9h}\n- {at: %ds, guard: gone}\n", deploy_s - 20,
                    deploy_s - 15);
    if (t->version)
        add_deploy(t, out);
    add_disturbance(t, out);
    add_objects(t, out);
}

/* ---- the run ---- */

static struct traffic_log *run_for(struct swarm *from, struct trial *t, int duration_s)
{
    struct strbuf life = STRBUF_INIT;
    struct traffic_log *log;

    t->until_s = (int)most(t->at_s, trial_deploy_s(t)) + duration_s;
    trial_write(t, &life);
    log = traffic_log_of_life(from, strbuf_str(&life), STORY_NAME, false);
    strbuf_release(&life);
    return log;
}

/* Idle ticks cost time too, so the first try is only as long as most runs need. */
struct traffic_log *trial_run(struct swarm *from, struct trial *t, int expected_s)
{
    const int quiet_s = interval_s(t) + 10;
    struct traffic_log *log = run_for(from, t, expected_s + quiet_s);
    const struct traffic_state *last = traffic_log_last(log);

    if (phase_is_at_rest(last->phase) && last->at_ms / 1000 < t->until_s - quiet_s)
        return log;
    traffic_log_free(log);
    return run_for(from, t, PATIENCE_S);
}
