/* Lets each disturbance meet each moment of a release, and marks the rows. See README.md. */
#include <stdio.h>
#include <string.h>

#include "engine/least.h"
#include "tests/sequences/disturbance.h"

#define COUNT(array) ((int)(sizeof(array) / sizeof(array)[0]))

enum {
    ROUTER = 1 << MODE_ROUTER,
    PODS = 1 << MODE_PODS,
    IN_PLACE = 1 << MODE_IN_PLACE,
    COPY = ROUTER | PODS,
    ANY = COPY | IN_PLACE,
};

/* clang-format off */
/* The object is deleted. In the second disturbance, it cannot be created for five minutes. */
#define DELETED(word, kind_name, object, in) \
    {.name = "delete-" word, .kind = OWN_OBJECTS, .deleted = kind_name "/" object, .modes = (in)}, \
    {.name = "refuse-create-" word, .kind = OWN_OBJECTS, .deleted = kind_name "/" object, \
     .refused = "create " kind_name, .modes = (in)}
#define REFUSED(word, write, in, edits) \
    {.name = "refuse-" word, .kind = OWN_OBJECTS, .refused = (write), .modes = (in), .edits_configs = (edits)}

static const struct disturbance disturbances[] = {
    {.name = "none",              .kind = UNDISTURBED},
    {.name = "blip-new",          .kind = SHARED_OUTAGE, .side = SIDE_CANARY,  .outage_s = 30},
    {.name = "blip-old",          .kind = SHARED_OUTAGE, .side = SIDE_PRIMARY, .outage_s = 30},
    {.name = "outage",            .kind = SHARED_OUTAGE, .side = SIDE_PRIMARY, .outage_s = 200},
    {.name = "evict-old",         .kind = EVICTION,      .side = SIDE_PRIMARY},
    {.name = "drain",             .kind = EVICTION,      .side = SIDES},
    {.name = "dead-old",          .kind = DEAD_NODE,     .side = SIDE_PRIMARY},
    {.name = "dead-node",         .kind = DEAD_NODE,     .side = SIDES},
    {.name = "double",            .kind = DOUBLED_LOAD},
    {.name = "deploy",            .kind = SECOND_DEPLOY, .version = "v3"},
    {.name = "deploy-bad",        .kind = SECOND_DEPLOY, .version = BAD_VERSION},
    {.name = "turns-bad",         .kind = TURNS_BAD},
    {.name = "restart+deploy-bad", .kind = SECOND_DEPLOY, .version = BAD_VERSION, .follows_restart = true},
    {.name = "restart+evict-new", .kind = EVICTION,      .side = SIDE_CANARY, .follows_restart = true},
    DELETED("primary",         "Deployment",              "podinfo-primary",  COPY),
    DELETED("service",         "Service",                 "podinfo",          COPY),
    DELETED("primary-service", "Service",                 "podinfo-primary",  COPY),
    DELETED("canary-service",  "Service",                 "podinfo-canary",   COPY),
    DELETED("route",           "VirtualService",          "podinfo",          ROUTER),
    DELETED("primary-rule",    "DestinationRule",         "podinfo-primary",  ROUTER),
    DELETED("canary-rule",     "DestinationRule",         "podinfo-canary",   ROUTER),
    DELETED("configmap",       "ConfigMap",               "settings-primary", COPY),
    DELETED("secret",          "Secret",                  "key-primary",      COPY),
    DELETED("hpa",             "HorizontalPodAutoscaler", "podinfo-primary",  COPY),
    DELETED("template",        "PodTemplate",             "podinfo-stable",   IN_PLACE),
    DELETED("stable-set",      "ReplicaSet",              "primary",          IN_PLACE),
    REFUSED("canary",     "update Canary",                     ANY,             false),
    REFUSED("event",      "create Event",                      ANY,             false),
    REFUSED("target",     "update Deployment/podinfo",         ANY,             false),
    REFUSED("primary",    "update Deployment/podinfo-primary", COPY,            false),
    REFUSED("service",    "update Service",                    COPY,            false),
    REFUSED("route",      "update VirtualService",             ROUTER,          false),
    REFUSED("pod",        "update Pod",                        PODS,            false),
    REFUSED("configmap",  "update ConfigMap",                  COPY,            true),
    REFUSED("secret",     "update Secret",                     COPY,            true),
    REFUSED("hpa",        "update HorizontalPodAutoscaler",    ANY,             false),
    REFUSED("replicaset", "update ReplicaSet",                 IN_PLACE,        false),
    REFUSED("template",   "update PodTemplate",                IN_PLACE,        false),
};

/*
 * The first setting meets every disturbance of pods, load and deploys, and the last two meet those of
 * the operator's objects. The others meet those that they can change.
 */
static const struct setting settings[] = {
    {"10x60", 10, 60, 0,
     "blip-new blip-old outage evict-old drain dead-old dead-node deploy deploy-bad turns-bad "
     "restart+deploy-bad restart+evict-new"},
    {"10x60+hpa", 10, 60, WITH_AUTOSCALER,
     "blip-new blip-old outage drain dead-node double deploy"},
    {"2x60", 2, 60, 0,
     "blip-new blip-old outage evict-old dead-old deploy deploy-bad restart+evict-new"},
    {"2x60+hpa", 2, 60, WITH_AUTOSCALER,
     "blip-new evict-old double"},
    {"10x5", 10, 5, 0,
     "blip-new blip-old deploy-bad restart+deploy-bad"},
    {"10x60+surge1", 10, 60, WITH_SURGE_OF_ONE,
     "blip-new blip-old dead-node deploy"},
    {"10x60+minready", 10, 60, WITH_MIN_READY,
     "blip-new blip-old drain deploy"},
    {"10x60+bake", 10, 60, WITH_BAKE_TIME,
     "blip-new blip-old outage turns-bad"},
    {"10x90+hpa+bake", 10, 90, WITH_AUTOSCALER | WITH_BAKE_TIME,
     "blip-new blip-old double turns-bad"},
    {"10x90+long+hpa", 10, 90, WITH_LONG_INTERVAL | WITH_AUTOSCALER,
     "double deploy"},
    {"10x90+long+hpa+bake", 10, 90, WITH_LONG_INTERVAL | WITH_AUTOSCALER | WITH_BAKE_TIME,
     "turns-bad restart+deploy-bad"},
    {"6x30+configs", 6, 30, WITH_CONFIGS,
     "delete-primary refuse-create-primary delete-service refuse-create-service "
     "delete-primary-service refuse-create-primary-service delete-canary-service "
     "refuse-create-canary-service delete-route refuse-create-route delete-primary-rule "
     "refuse-create-primary-rule delete-canary-rule delete-configmap refuse-create-configmap "
     "delete-secret refuse-create-secret delete-template refuse-create-template delete-stable-set "
     "refuse-create-stable-set refuse-canary refuse-event refuse-target refuse-primary "
     "refuse-service refuse-route refuse-pod refuse-configmap refuse-secret refuse-replicaset "
     "refuse-template"},
    {"6x30+hpa", 6, 30, WITH_AUTOSCALER,
     "delete-primary delete-hpa refuse-create-hpa refuse-hpa refuse-target refuse-primary"},
};

/* X(enumerator, its word in a row, is it a fault?) */
#define MARKS(X)                  \
    X(STUCK,    "stuck",    true) \
    X(KEPT,     "kept",     true) \
    X(SHRUNK,   "shrunk",   true) \
    X(MISSING,  "missing",  true) \
    X(WARNED,   "warned",   false) \
    X(CAPACITY, "capacity", false) \
    X(RELAPSE,  "relapse",  false) \
    X(LOST,     "lost",     false) \
    X(SHARE,    "share",    false) \
    X(AGAIN,    "again",    false) \
    X(MINREADY, "minready", false)
/* clang-format on */

enum mark {
#define MARK(id, word, is_fault) MARK_##id,
    MARKS(MARK)
#undef MARK
        MARK_COUNT
};

static const struct {
    const char *word;
    bool is_fault;
} marks[MARK_COUNT] = {
#define MARK(id, word, is_fault) {word, is_fault},
    MARKS(MARK)
#undef MARK
};

/* Smaller differences from the plain Deployment come from the times at which pods happen to start.
 */
constexpr int UNSERVED_NOISE_S = 5;
constexpr int RELAPSE_NOISE_S = 3;
/* An undisturbed release takes less time than this, and a plain Deployment is done by then. */
enum { RELEASE_S = 3600 };
/* A dead node delays a release by up to this time. */
enum { DELAY_S = 420 };

/* The moments at rest are this far from the release. */
enum { REST_S = 150 };

enum moment {
    START,
    STEP1,
    STEP2,
    FULL,
    BAKE,
    PROMOTION,
    LATE,
    END,
    ROLLBACK,
    BEFORE,
    AFTER,
    MOMENTS
};
static const char *const moment_names[MOMENTS] = {"start",    "step1",     "step2", "full",
                                                  "bake",     "promotion", "late",  "end",
                                                  "rollback", "before",    "after"};

/* A run without a disturbance. It tells the moments, and how many pods there are at each. */
struct calm_run {
    struct trial trial;
    struct traffic_log *log; /* NULL until it is needed */
    struct harm harm;
};

/* The worst that a plain Deployment does in one disturbance. */
struct baseline {
    bool is_known;
    double unserved_s, relapse_s;
};

struct table {
    struct swarm *swarm;
    const struct selection *rows;
    struct row_counts counts;
    int marked_count, mark_counts[MARK_COUNT];
    /* Of the current setting: */
    struct calm_run plain_at_rest, plain_update;
    struct baseline baselines[COUNT(disturbances)];
    /* Of the current setting and mode: */
    struct calm_run good, bad, bad_without_min_ready;
};

/* ---- undisturbed runs ---- */

static struct calm_run calm_of(const struct setting *s, enum mode mode, const char *version)
{
    return (struct calm_run){
        .trial = {.setting = *s, .mode = mode, .version = version, .disturbance = disturbances}};
}

static const struct calm_run *run_calm(const struct table *t, struct calm_run *c)
{
    if (c->log == NULL) {
        c->log = trial_run(t->swarm, &c->trial, RELEASE_S);
        c->harm = harm_of(&c->trial, c->log);
    }
    return c;
}

static ms_t weight_begins_ms(const struct traffic_log *log, int weight)
{
    for (const struct traffic_state *s = log->states; s <= traffic_log_last(log); s++)
        if (s->phase == PHASE_PROGRESSING && s->weight == weight)
            return s->at_ms;
    return MS_NEVER;
}

static int start_s(const struct trial *trial)
{
    return trial_deploy_s(trial) + (int)least(20, trial->setting.startup_s / 2);
}

/* Returns 0 if the release has no such moment. */
static int moment_s(const struct calm_run *c, enum moment moment)
{
    const struct traffic_log *log = c->log;
    const ms_t deploy_ms = trial_deploy_s(&c->trial) * 1000LL;
    const ms_t promotion_ms = traffic_log_enters(log, PHASE_PROMOTING, deploy_ms);
    const ms_t end_ms = least(traffic_log_enters(log, PHASE_SUCCEEDED, deploy_ms),
                              traffic_log_enters(log, PHASE_FAILED, deploy_ms));
    const int at_s[MOMENTS] = {
        [START] = start_s(&c->trial),
        [STEP1] = seconds_after(weight_begins_ms(log, 20), 15),
        [STEP2] = seconds_after(weight_begins_ms(log, 50), 15),
        [FULL] = seconds_after(least(weight_begins_ms(log, 100), promotion_ms), -15),
        [BAKE] = seconds_after(weight_begins_ms(log, 100), 15),
        [PROMOTION] = seconds_after(promotion_ms, 10),
        [LATE] = seconds_after(promotion_ms, c->trial.setting.startup_s + 15),
        [END] = seconds_after(traffic_log_enters(log, PHASE_FINALISING, deploy_ms), 8),
        [ROLLBACK] = seconds_after(rollback_begins_ms(log, deploy_ms), 10),
        [BEFORE] = trial_deploy_s(&c->trial) - REST_S,
    };

    if (moment == AFTER)
        return seconds_after(end_ms, REST_S);
    return at_s[moment] < seconds_after(end_ms, 12) ? at_s[moment] : 0;
}

/* ---- disturbed runs ---- */

static struct trial disturb(const struct calm_run *c, const struct disturbance *d, int at_s)
{
    const struct routing_state *r = &c->log->routings[c->log->routing_count - 1];
    struct trial trial = c->trial;

    while (r->at_ms > at_s * 1000LL)
        r--;
    trial.disturbance = d;
    trial.at_s = at_s;
    memcpy(trial.ready, r->ready, sizeof trial.ready);
    return trial;
}

static void add_to_baseline(const struct table *t, const struct calm_run *c,
                            const struct disturbance *d, int at_s, struct baseline *b)
{
    struct disturbance of_old_pod = *d;
    struct trial trial = disturb(c, d, at_s);
    struct traffic_log *log;
    struct harm h;

    of_old_pod.side = SIDE_PRIMARY;
    if (!trial_is_possible(&trial)) /* no new pod is ready, so it hits an old one */
        trial.disturbance = &of_old_pod;
    log = trial_run(t->swarm, &trial, RELEASE_S);
    h = harm_of(&trial, log);
    b->unserved_s = h.unserved_s > b->unserved_s ? h.unserved_s : b->unserved_s;
    b->relapse_s = h.relapse_s > b->relapse_s ? h.relapse_s : b->relapse_s;
    traffic_log_free(log);
}

/* The disturbance meets the Deployment at rest, and early and late in its own rolling update. */
static const struct baseline *baseline_of(struct table *t, const struct disturbance *d)
{
    const struct trial *update = &t->plain_update.trial;
    const int deploy_s = trial_deploy_s(update);
    struct baseline *b;

    if (d->kind == OWN_OBJECTS) /* a plain Deployment has none */
        d = &disturbances[0];
    b = &t->baselines[d - disturbances];
    if (b->is_known)
        return b;
    add_to_baseline(t, run_calm(t, &t->plain_at_rest), d, deploy_s, b);
    add_to_baseline(t, run_calm(t, &t->plain_update), d, start_s(update), b);
    add_to_baseline(t, &t->plain_update, d, deploy_s + update->setting.startup_s + 15, b);
    b->is_known = true;
    return b;
}

/* ---- a row ---- */

static bool is_same(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/* The version that production should have at the end. NULL = any that does not fail. */
static const char *wanted_version(const struct trial *trial)
{
    const struct disturbance *d = trial->disturbance;
    const char *last = d->kind == SECOND_DEPLOY ? d->version : trial->version;

    return is_same(last, BAD_VERSION) || d->kind == TURNS_BAD ? NULL : last;
}

/* Does the undisturbed bad release get a quarter more requests because of minReadySeconds? */
static bool min_ready_delays_verdict(struct table *t, const struct trial *trial,
                                     const struct harm *h)
{
    return (trial->setting.flags & WITH_MIN_READY) && trial->disturbance->kind == UNDISTURBED &&
           h->bad_s > 1.25 * run_calm(t, &t->bad_without_min_ready)->harm.bad_s;
}

static void print_row(struct table *t, const char *key, const struct trial *trial,
                      const struct harm *h)
{
    const struct baseline *plain = baseline_of(t, trial->disturbance);
    const char *wanted = wanted_version(trial);
    const bool is_marked[MARK_COUNT] = {
        [MARK_STUCK] = h->is_stuck,
        [MARK_KEPT] = is_same(h->version, BAD_VERSION) && !h->was_warned,
        [MARK_SHRUNK] = h->has_shrunk,
        [MARK_MISSING] = h->lacks_object,
        [MARK_WARNED] = h->was_warned,
        [MARK_CAPACITY] = h->unserved_s > plain->unserved_s + UNSERVED_NOISE_S,
        [MARK_RELAPSE] = h->relapse_s > plain->relapse_s + RELAPSE_NOISE_S,
        [MARK_LOST] = wanted && !is_same(h->version, wanted),
        [MARK_SHARE] = trial->disturbance->kind != TURNS_BAD &&
                       h->bad_share > 1.5 * run_calm(t, &t->bad)->harm.bad_share + 1,
        [MARK_AGAIN] = h->starts_over,
        [MARK_MINREADY] = min_ready_delays_verdict(t, trial, h),
    };
    bool has_mark = false, has_fault = false;

    printf("%s\t%s\tunserved=%.0f/%.0f\trelapse=%.0f/%.0f\tbad=%.0f\tpeak=%.0f\ttook=%d", key,
           h->version, h->unserved_s, plain->unserved_s, h->relapse_s, plain->relapse_s, h->bad_s,
           h->bad_share, h->took_s);
    for (int i = 0; i < MARK_COUNT; i++) {
        if (is_marked[i]) {
            printf("\t%s", marks[i].word);
            t->mark_counts[i]++;
            has_mark = true;
            has_fault |= marks[i].is_fault;
        }
    }
    printf("\n");
    if (has_fault)
        (void)fprintf(stderr, "fault: %s\n", key);
    t->marked_count += has_mark;
    t->counts.faults += has_fault;
}

static void print_routing(const struct routing_state *r)
{
    printf("%6d", (int)(r->at_ms / 1000));
    for (const struct service_load *s = r->services; s < r->services + LOG_SERVICES; s++)
        if (s->share > 0)
            printf("  %d%% at %d pods", s->share, s->pods);
    printf("  (ready: primary %d, canary %d)\n", r->ready[SIDE_PRIMARY], r->ready[SIDE_CANARY]);
}

static void print_run(const struct trial *trial, const struct traffic_log *log)
{
    for (int now_s = (int)least(trial->at_s, trial_deploy_s(trial)); now_s <= trial->until_s; now_s++) {
        if (now_s == trial->at_s)
            printf("%6d >>> %s\n", now_s, trial->disturbance->name);
        for (int i = 0; i < log->message_count; i++)
            if (log->messages[i].at_ms / 1000 == now_s)
                printf("%6d     %s\n", now_s, log->messages[i].text);
        for (int i = 0; i < log->routing_count; i++)
            if (log->routings[i].at_ms / 1000 == now_s)
                print_routing(&log->routings[i]);
    }
}

static void print_life(const struct trial *trial)
{
    struct strbuf life = STRBUF_INIT;

    trial_write(trial, &life);
    printf("%s", strbuf_str(&life));
    strbuf_release(&life);
}

static void visit(struct table *t, struct calm_run *c, const struct disturbance *d,
                  enum moment moment)
{
    struct traffic_log *log;
    struct trial trial;
    char key[KEY_SIZE];
    struct harm h;

    (void)snprintf(key, sizeof key, "%s %s %s %s@%s", mode_names[c->trial.mode],
                   c->trial.setting.name, c == &t->good ? "good" : "bad", d->name,
                   moment_names[moment]);
    if (!selection_matches(t->rows, key) || !selection_has_part_of(t->rows, key) ||
        moment_s(run_calm(t, c), moment) == 0)
        return;
    trial = disturb(c, d, moment_s(c, moment));
    if (!trial_is_possible(&trial))
        return;
    /* A second deploy may wait for the first release to end, and then has a release of its own. */
    log = trial_run(t->swarm, &trial,
                    run_calm(t, &t->good)->harm.took_s * (d->kind == SECOND_DEPLOY ? 3 : 2) / 2 +
                        DELAY_S);
    h = harm_of(&trial, log);
    t->counts.rows++;
    if (t->rows->output == PRINT_LIFE)
        print_life(&trial);
    else
        print_row(t, key, &trial, &h);
    if (t->rows->output == PRINT_RUNS)
        print_run(&trial, log);
    traffic_log_free(log);
}

/* ---- the walk ---- */

static bool meets(const struct disturbance *d, const struct trial *calm)
{
    const bool needs_good_version =
        d->kind == TURNS_BAD || (d->kind == SECOND_DEPLOY && is_same(d->version, BAD_VERSION));

    /* A bad version never reaches its bake time. */
    if (is_same(calm->version, BAD_VERSION) &&
        (needs_good_version || (calm->setting.flags & WITH_BAKE_TIME)))
        return false;
    return has_word(calm->setting.disturbances, d->name);
}

static void walk_release(struct table *t, struct calm_run *c)
{
    visit(t, c, &disturbances[0], START);
    for (const struct disturbance *d = disturbances; d < disturbances + COUNT(disturbances); d++)
        for (enum moment moment = 0; moment < MOMENTS && meets(d, &c->trial); moment++)
            if (moment < BEFORE || d->kind == OWN_OBJECTS)
                visit(t, c, d, moment);
}

static void walk_mode(struct table *t, const struct setting *s, enum mode mode)
{
    t->good = calm_of(s, mode, GOOD_VERSION);
    t->bad = t->bad_without_min_ready = calm_of(s, mode, BAD_VERSION);
    t->bad_without_min_ready.trial.setting.flags &= ~(unsigned)WITH_MIN_READY;
    walk_release(t, &t->good);
    walk_release(t, &t->bad);
    traffic_log_free(t->good.log);
    traffic_log_free(t->bad.log);
    traffic_log_free(t->bad_without_min_ready.log);
}

static void walk_setting(struct table *t, const struct setting *s)
{
    t->plain_at_rest = calm_of(s, MODE_IN_PLACE, NULL);
    t->plain_update = calm_of(s, MODE_IN_PLACE, GOOD_VERSION);
    t->plain_at_rest.trial.is_plain = t->plain_update.trial.is_plain = true;
    memset(t->baselines, 0, sizeof t->baselines);
    for (enum mode mode = 0; mode < MODES; mode++)
        if (mode != MODE_IN_PLACE || !(s->flags & WITH_BAKE_TIME)) /* which it does not have */
            walk_mode(t, s, mode);
    traffic_log_free(t->plain_at_rest.log);
    traffic_log_free(t->plain_update.log);
}

static void print_counts(const struct table *t)
{
    (void)fprintf(stderr, "%d rows, %d marked, %d with a fault", t->counts.rows, t->marked_count,
                  t->counts.faults);
    for (int i = 0; i < MARK_COUNT; i++)
        if (t->mark_counts[i] > 0)
            (void)fprintf(stderr, "; %s %d", marks[i].word, t->mark_counts[i]);
    (void)fprintf(stderr, "\n");
}

struct row_counts print_disturbances(struct swarm *from, const struct selection *rows)
{
    struct table t = {.swarm = from, .rows = rows};

    for (int i = 0; i < COUNT(settings); i++)
        walk_setting(&t, &settings[i]);
    if (t.counts.rows > 0 && rows->output == PRINT_ROW)
        print_counts(&t);
    return t.counts;
}
