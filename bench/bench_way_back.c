/*
 * Production is broken: the simulated seconds from a person's action until half of the users, and
 * all of them, are off the broken version for good. The real operator runs eight pods that start in
 * 120 s. Each figure is the mean of three moments in the interval, and its ratio is to a plain
 * Deployment in the same cluster.
 */
#include <stdlib.h>

#include "adapters/base/strbuf.h"
#include "bench/figure.h"
#include "tests/support/traffic_log.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define ROUTER_WANTED_S 155
/* The simulated autoscaler keeps idle pods for its scale-down window, and they fill the quota. */
#define QUOTA_WANTED_S 632

enum { MOMENTS = 3, V2_S = 599, LATER_S = 2400, POD_START_S = 120, FIX_S = 90, UNTIL_S = 3900 };

struct way {
    const char *name, *provider, *annotations, *profile;
};

enum { WAY_DEPLOYMENT, WAY_ROUTER, WAY_BY_PODS, WAY_IN_PLACE, WAY_FLAGGER };

/* The first row has no Canary for the Deployment that is measured. */
static const struct way ways[] = {
    {"deployment", "istio", "", "default"},
    {"router", "istio", "", "default"},
    {"by-pods", "kubernetes", "coalmine.dev/weight-by: pods, ", "default"},
    {"in-place", "kubernetes", "coalmine.dev/in-place: 'true', ", "default"},
    {"flagger", "istio", "", "flagger-1.44"},
};

enum before { LONG_AGO, IN_MID_RELEASE, IN_THE_PROMOTION, AND_ITS_PODS_FELL };

enum trouble {
    NO_TROUBLE,
    V2_HAS_A_CONFIG, /* and nobody reverts that */
    A_FIX_FAILS,     /* it is promoted FIX_S before the action, and never gets ready */
    TIGHT_QUOTA,     /* an autoscaler has ten pods, and the quota is 14 */
};

/* v2 is the broken version. */
static const struct situation {
    const char *name, *deploy, *command, *quick_revert;
    enum before v2_came;
    int router_wanted_s; /* 0 = no figure is promised */
    enum trouble trouble;
} situations[] = {
    {"abort", NULL, "abort", "24h", IN_MID_RELEASE, 0, NO_TROUBLE},
    {"revert-in-mid-release", "v1", NULL, "24h", IN_MID_RELEASE, 0, NO_TROUBLE},
    {"revert-in-promotion", "v1", NULL, "24h", IN_THE_PROMOTION, ROUTER_WANTED_S, NO_TROUBLE},
    {"promote-in-promotion", "v3", "promote", "24h", IN_THE_PROMOTION, 0, NO_TROUBLE},
    {"old-image-in-promotion", "v1", "promote", "24h", IN_THE_PROMOTION, 0, V2_HAS_A_CONFIG},
    {"revert-after-failed-fix", "v1", NULL, "24h", IN_THE_PROMOTION, 0, A_FIX_FAILS},
    {"quick-revert", "v1", NULL, "24h", LONG_AGO, ROUTER_WANTED_S, NO_TROUBLE},
    {"quick-revert-in-quota", "v1", NULL, "24h", LONG_AGO, QUOTA_WANTED_S, TIGHT_QUOTA},
    {"analysed-revert", "v1", NULL, "0s", LONG_AGO, 0, NO_TROUBLE},
    {"promote", "v3", "promote", "24h", LONG_AGO, ROUTER_WANTED_S, NO_TROUBLE},
    {"fix-of-an-outage", "v3", NULL, "24h", AND_ITS_PODS_FELL, 0, NO_TROUBLE},
};

struct recovery {
    ms_t action_ms, half_ms, all_ms; /* until when more than half, or any, had v2 or no answer */
    ms_t step_ms, promotion_ms; /* when v2 got a quarter of the users, and began its promotion */
};

static struct recovery recovery_of(struct traffic_log *log, int action_s)
{
    const unsigned broken = 1u << traffic_log_version(log, "v2") | 1u << NO_POD;
    const struct traffic_state *last = traffic_log_last(log);
    struct recovery r = {.action_ms = action_s * 1000LL,
                         .promotion_ms = traffic_log_enters(log, PHASE_PROMOTING, 0)};

    for (const struct traffic_state *s = log->states; s <= last; s++) {
        const ms_t end_ms = s < last ? s[1].at_ms : MS_NEVER;
        const double share = traffic_share(s, broken);

        if (r.step_ms == 0 && s->at_ms > V2_S * 1000LL && share >= 25)
            r.step_ms = s->at_ms;
        if (share > 50)
            r.half_ms = end_ms;
        if (share > 0)
            r.all_ms = end_ms;
    }
    return r;
}

static void add_deploy(struct strbuf *life, const struct way *way, int at_s, const char *version)
{
    if (way != &ways[WAY_DEPLOYMENT])
        strbuf_addf(life, "- {at: %ds, deploy: %s}\n", at_s, version);
    else
        strbuf_addf(life,
                    "- {at: %ds, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: "
                    "plain}, spec: {replicas: 8, selector: {matchLabels: {app: plain}}, template: "
                    "{metadata: {labels: {app: plain}}, spec: {containers: [{name: app, image: "
                    "'plain:%s'}]}}}}}\n",
                    at_s, version);
}

static void add_trouble(struct strbuf *life, const struct way *way, enum trouble trouble,
                        int action_s)
{
    if (trouble == V2_HAS_A_CONFIG)
        life_add_config_edit(life, V2_S, "c1");
    if (trouble == A_FIX_FAILS) {
        add_deploy(life, way, action_s - FIX_S, "v3");
        strbuf_addf(life, "- {at: %ds, command: promote}\n", action_s - FIX_S + 3);
    }
    if (trouble == TIGHT_QUOTA)
        strbuf_adds(life, "- {at: 29m50s, quota: 14}\n- {at: 30m, load: 8}\n");
}

static void add_objects_of_trouble(struct strbuf *life, enum trouble trouble)
{
    if (trouble == V2_HAS_A_CONFIG)
        strbuf_adds(life, life_config_objects);
    if (trouble == TIGHT_QUOTA)
        strbuf_adds(life,
                    "--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: "
                    "{name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: "
                    "Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 20}}\n");
}

static void write_life(struct strbuf *life, const struct way *way, const struct situation *s,
                       int action_s)
{
    static const char *const worlds[] = {
        [NO_TROUBLE] = "",
        [V2_HAS_A_CONFIG] = "",
        [A_FIX_FAILS] = ", broken: v3",
        [TIGHT_QUOTA] = ", load: 6",
    };
    const char *scaler = s->trouble != TIGHT_QUOTA
                             ? ""
                             : ", autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                               "HorizontalPodAutoscaler, name: podinfo}";

    strbuf_addf(life,
                "life: v1\nrules: []\noperator: {profile: %s}\nuntil: %ds\n"
                "canary: {provider: %s, analysis: {interval: 1m, stepWeights: [10, 25, 50]}%s}\n"
                "world: {replicas: 8, startup: 2m%s}\ntimeline:\n",
                way->profile, UNTIL_S, way->provider, scaler, worlds[s->trouble]);
    if (way == &ways[WAY_DEPLOYMENT])
        add_deploy(life, way, 1, "v1");
    add_deploy(life, way, V2_S, "v2");
    add_trouble(life, way, s->trouble, action_s);
    if (s->v2_came == AND_ITS_PODS_FELL)
        strbuf_addf(life, "- {at: %ds, pods: {primary: down}}\n", action_s - POD_START_S);
    if (s->deploy)
        add_deploy(life, way, action_s, s->deploy);
    if (s->command && way != &ways[WAY_DEPLOYMENT])
        strbuf_addf(life, "- {at: %ds, command: %s}\n", action_s + (s->deploy ? 3 : 0), s->command);
    add_objects_of_trouble(life, s->trouble);
    if (way == &ways[WAY_DEPLOYMENT])
        life_add_service(life, "plain");
    if (way == &ways[WAY_IN_PLACE])
        life_add_service(life, STORY_NAME);
    strbuf_addf(life,
                "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                "annotations: {%scoalmine.dev/quick-revert: %s}}}\n",
                way->annotations, s->quick_revert);
}

static struct recovery play(struct swarm *from, const struct way *way, const struct situation *s,
                            int action_s)
{
    const char *service = way == &ways[WAY_DEPLOYMENT] ? "plain" : STORY_NAME;
    struct strbuf life = STRBUF_INIT;
    struct traffic_log *log;
    struct recovery r;

    write_life(&life, way, s, action_s);
    log = traffic_log_of_life(from, strbuf_str(&life), service, false);
    r = recovery_of(log, action_s);
    if (r.all_ms == MS_NEVER && (s->deploy || s->command)) {
        (void)fprintf(stderr, "bench_way_back: %s, %s: the broken version stays\n", way->name,
                      s->name);
        exit(4);
    }
    traffic_log_free(log);
    strbuf_release(&life);
    return r;
}

struct seconds {
    int half, all;
};

/* A revert in the promotion comes when the first pods of the rolling update serve. */
static int first_action_s(struct swarm *from, const struct way *way, enum before v2_came)
{
    static const struct situation left_alone = {.name = "left alone", .quick_revert = "0s"};
    struct recovery r;

    if (v2_came == LONG_AGO || v2_came == AND_ITS_PODS_FELL)
        return LATER_S;
    r = play(from, way, &left_alone, UNTIL_S);
    if (v2_came == IN_MID_RELEASE)
        return (int)(r.step_ms / 1000);
    if (way == &ways[WAY_IN_PLACE]) /* it goes on from the pods of the last step */
        return (int)(r.promotion_ms / 1000);
    return POD_START_S + (way == &ways[WAY_DEPLOYMENT] ? V2_S : (int)(r.promotion_ms / 1000));
}

static struct seconds measure(struct swarm *from, const struct way *way, const struct situation *s)
{
    const int first_s =
        first_action_s(from, way, s->v2_came) + (s->trouble == A_FIX_FAILS ? FIX_S : 0);
    ms_t half_ms = 0, all_ms = 0;

    for (int i = 0; i < MOMENTS; i++) {
        const struct recovery r = play(from, way, s, first_s + 10 + 20 * i);

        half_ms += r.half_ms > r.action_ms ? r.half_ms - r.action_ms : 0;
        all_ms += r.all_ms > r.action_ms ? r.all_ms - r.action_ms : 0;
    }
    return (struct seconds){(int)((half_ms / MOMENTS + 500) / 1000),
                            (int)((all_ms / MOMENTS + 500) / 1000)};
}

static void tell(const struct way *way, const struct situation *s, struct seconds took,
                 struct seconds plain)
{
    char name[80];

    (void)snprintf(name, sizeof name, "way-back-%s-%s-half", s->name, way->name);
    figure(name, took.half, "s", plain.half);
    (void)snprintf(name, sizeof name, "way-back-%s-%s-all", s->name, way->name);
    if (way == &ways[WAY_ROUTER] && s->router_wanted_s > 0)
        figure_at_most(name, took.all, "s", plain.all, s->router_wanted_s);
    else
        figure(name, took.all, "s", plain.all);
}

/* A Deployment has no steps, and a life cannot trouble its pods. Flagger never ends an outage. */
static bool is_measured(size_t way, const struct situation *s)
{
    if (s->v2_came == AND_ITS_PODS_FELL || s->trouble != NO_TROUBLE)
        return way != WAY_DEPLOYMENT && way != WAY_FLAGGER;
    return way != WAY_DEPLOYMENT || s->v2_came != IN_MID_RELEASE;
}

int main(void)
{
    struct swarm *from = swarm_new();

    if (from == NULL)
        return 4;
    for (const struct situation *s = situations; s < situations + COUNT(situations); s++) {
        struct seconds plain = {0};

        for (size_t i = 0; i < COUNT(ways); i++) {
            struct seconds took;

            if (!is_measured(i, s))
                continue;
            took = measure(from, &ways[i], s);
            if (i == WAY_DEPLOYMENT)
                plain = took;
            tell(&ways[i], s, took, plain);
        }
    }
    swarm_free(from);
    return 0;
}
