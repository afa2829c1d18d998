/* A plan is a short way to write a life. This is the story that it stands for. */
#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "engine/spec.h"
#include "testbed/story/rules.h"
#include "testbed/swarm/swarm.h"

#define OTHER "other" /* the target to which edit-target goes */
#define CONFIG "settings"
#define CANARY "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: " STORY_NAME
#define SCALER                                                                                     \
    "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: " STORY_NAME "}"

/* An act is up to four events. A few more begin the life and heal it. */
enum { EVENTS_MAX = 4 * SWARM_ACTS_MAX + 16, OBJECTS_MAX = 8 };

struct teller {
    const struct swarm_plan *plan;
    struct story *story;
    struct arena *arena;
    const struct node *canary;
    struct story_reading *bad; /* the readings of the releases that fail */
    size_t bad_count;
    int image, config; /* released last */
    ms_t at_ms;        /* of the next event */
};

/* YAML as a tree; NULL when memory is out. */
__attribute__((format(printf, 2, 3))) static const struct node *tree(struct teller *t,
                                                                     const char *format, ...)
{
    struct documents docs = {0};
    struct diags diags;
    const char *kept;
    va_list args;

    va_start(args, format);
    kept = arena_vprintf(t->arena, format, args);
    va_end(args);
    diags_init(&diags, t->arena);
    if (kept)
        (void)node_parse_all(t->arena, &diags, "plan", kept, strlen(kept), NULL, &docs);
    assert(diags.errors == 0 || arena_failed(t->arena));
    diags_release(&diags);
    return docs.count > 0 ? docs.items[0].root : NULL;
}

/* ---- what is there before the operator ---- */

static void add_object(struct teller *t, const struct node *object)
{
    assert(t->story->object_count < OBJECTS_MAX);
    t->story->objects[t->story->object_count++] = object;
}

/* One ConfigMap for all versions, or a new one each time. */
static const char *config_name(struct teller *t)
{
    return t->plan->renamed ? arena_printf(t->arena, CONFIG "-%d", t->config) : CONFIG;
}

static const struct node *config_map(struct teller *t)
{
    return tree(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {version: v%d}}",
                config_name(t), t->config);
}

static const char *kind_of(const struct swarm_plan *p)
{
    return p->daemonset ? "DaemonSet" : "Deployment";
}

static const struct node *workload(struct teller *t, const char *name, int64_t replicas,
                                   bool configs)
{
    const struct swarm_plan *p = t->plan;

    return tree(t,
                "{apiVersion: apps/v1, kind: %s, metadata: {name: %s}, spec: {%s%sselector: "
                "{matchLabels: {app: %s}}, template: {metadata: {labels: {app: %s}}, spec: "
                "{containers: [{name: podinfo, image: '%s:1'%s}]}}}}",
                kind_of(p), name,
                p->daemonset ? "" : arena_printf(t->arena, "replicas: %d, ", (int)replicas),
                p->no_surge ? "strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}, " : "",
                name, name, name,
                configs ? arena_printf(t->arena, ", envFrom: [{configMapRef: {name: %s%s}}]",
                                       config_name(t), p->optional ? ", optional: true" : "")
                        : "");
}

static void add_steps(const struct swarm_plan *p, struct strbuf *b)
{
    int step = (int)(p->step < p->max ? p->step : p->max), max = (int)p->max;

    if (p->strategy != SWARM_CANARY) {
        strbuf_addf(b, "iterations: %d", (int)p->iterations);
        if (p->strategy == SWARM_AB)
            strbuf_adds(b, ", match: [{headers: {x-canary: {exact: 'yes'}}}]");
        return;
    }
    if (p->uneven && (max - step) / 2 > 0)
        strbuf_addf(b, "stepWeights: [%d, %d, %d]", step, step + (max - step) / 2, max);
    else if (p->uneven && step < max)
        strbuf_addf(b, "stepWeights: [%d, %d]", step, max);
    else if (p->uneven)
        strbuf_addf(b, "stepWeights: [%d]", max);
    else
        strbuf_addf(b, "maxWeight: %d, stepWeight: %d", max, step);
    if (p->promotion_step > 0)
        strbuf_addf(b, ", stepWeightPromotion: %d", (int)p->promotion_step);
    if (p->mirror)
        strbuf_adds(b, ", mirror: true");
    if (p->affinity)
        strbuf_adds(b, ", sessionAffinity: {cookieName: flagger-cookie}");
}

/* Each webhook is named after its type. */
static void add_hooks(const struct swarm_plan *p, struct strbuf *b)
{
    const char *before = ", webhooks: [";

    for (unsigned i = 0; i < HOOK_TYPE_COUNT; i++) {
        const char *name = hook_type_name((enum hook_type)i);

        if (!(p->hooks & SWARM_HOOK(i)))
            continue;
        strbuf_addf(b, "%s{name: %s, type: %s, url: 'http://hook/%s'}", before, name, name, name);
        before = ", ";
    }
    if (p->hooks)
        strbuf_addc(b, ']');
}

static void add_service(const struct swarm_plan *p, struct strbuf *b)
{
    strbuf_adds(b, ", service: {port: 80");
    if (p->provider == SWARM_GATEWAY || swarm_plan_has(p, ACT_EDIT_PROVIDER))
        strbuf_adds(b, ", gatewayRefs: [{name: gateway, namespace: mesh}]");
    strbuf_adds(b, swarm_plan_has(p, ACT_EDIT_TARGET) ? ", name: podinfo}" : "}");
}

#define FILTERS "coalmine.dev/route-filters: traefik.io/Middleware/login"
#define TESTERS "coalmine.dev/testers: x-tester=yes"

static const char *annotations_of(const struct swarm_plan *p)
{
    if (p->in_place)
        return ", annotations: {coalmine.dev/in-place: 'true'}";
    if (p->filters && p->testers)
        return ", annotations: {" FILTERS ", " TESTERS "}";
    if (p->filters || p->testers)
        return p->filters ? ", annotations: {" FILTERS "}" : ", annotations: {" TESTERS "}";
    if (p->watch)
        return ", annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 20s}";
    return p->by_pods ? ", annotations: {coalmine.dev/weight-by: pods}" : "";
}

static const struct node *canary(struct teller *t)
{
    const struct swarm_plan *p = t->plan;
    struct strbuf b = STRBUF_INIT;
    const struct node *n;

    strbuf_addf(&b, "provider: '%s', targetRef: {apiVersion: apps/v1, kind: %s, name: podinfo}",
                swarm_kind_names(KIND_PROVIDER)[p->provider], kind_of(p));
    if (!p->worker)
        add_service(p, &b);
    if (p->skip)
        strbuf_adds(&b, ", skipAnalysis: true");
    if (p->revert)
        strbuf_adds(&b, ", revertOnDeletion: true");
    if (p->autoscaler)
        strbuf_adds(&b, ", autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                        "HorizontalPodAutoscaler, name: podinfo}");
    strbuf_addf(&b, ", analysis: {interval: 10s, threshold: %d, ", (int)p->threshold);
    add_steps(p, &b);
    strbuf_adds(
        &b, ", metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]");
    add_hooks(p, &b);
    if (p->alerts)
        strbuf_adds(&b, ", alerts: [{name: chat, severity: info, providerRef: {name: chat}}]");
    n = tree(t, CANARY "%s}, spec: {%s}}}", annotations_of(p), strbuf_str(&b));
    strbuf_release(&b);
    return n;
}

static void add_objects(struct teller *t)
{
    const struct swarm_plan *p = t->plan;

    add_object(t, tree(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: podinfo}, data: "
                          "{owner: somebody else}}"));
    add_object(t, tree(t, "{apiVersion: v1, kind: Service, metadata: {name: podinfo-admin}, spec: "
                          "{selector: {app: admin}, ports: [{port: 80}]}}"));
    if (p->configs)
        add_object(t, config_map(t));
    add_object(t, workload(t, STORY_NAME, p->replicas, p->configs));
    if (p->autoscaler)
        add_object(t,
                   tree(t, SCALER ", spec: {scaleTargetRef: {apiVersion: apps/v1, kind: "
                                  "Deployment, name: podinfo}, minReplicas: 1, maxReplicas: 3, "
                                  "metrics: [{type: Resource, resource: {name: cpu, target: {type: "
                                  "Utilization, averageUtilization: 60}}}]}}"));
    if (swarm_plan_has(p, ACT_EDIT_TARGET))
        add_object(t, workload(t, OTHER, 1, false));
    if (p->in_place && !p->worker)
        add_object(t, tree(t, "{apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: "
                              "{selector: {app: podinfo}, ports: [{port: 80}]}}"));
    if (p->alerts)
        add_object(t, tree(t, "{apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: "
                              "{name: chat}, spec: {type: slack, channel: c, address: "
                              "'http://chat/'}}"));
    t->canary = canary(t);
    add_object(t, t->canary);
}

/* ---- acts ---- */

static struct story_event *happen(struct teller *t, enum story_action action, const char *text)
{
    struct story_event *e = &t->story->events[t->story->event_count++];

    assert(t->story->event_count <= EVENTS_MAX);
    *e = (struct story_event){.at_ms = t->at_ms, .action = action, .text = text, .sides = {-1, -1}};
    return e;
}

static void patch(struct teller *t, const struct node *object)
{
    struct story_event *e = happen(t, ACTION_APPLY, NULL);

    e->object = object;
    e->if_there = true;
}

static void edit(struct teller *t, const struct node *spec)
{
    happen(t, ACTION_EDIT, NULL)->object = spec;
}

static void fails(struct teller *t, const char *version, const char *config)
{
    t->bad[t->bad_count++] = (struct story_reading){.metric = "request-success-rate",
                                                    .version = version,
                                                    .config = config,
                                                    .value = 50,
                                                    .requests = -1};
}

/* It brings another autoscaler, as one `kubectl apply` does: each second one has a behaviour. */
static void release(struct teller *t, bool bad)
{
    const char *version = arena_printf(t->arena, "%d", ++t->image);

    if (bad)
        fails(t, version, NULL);
    if (t->plan->autoscaler)
        patch(t,
              tree(t, SCALER ", spec: {%s}}",
                   t->image % 2
                       ? "maxReplicas: 4, behavior: {scaleDown: {stabilizationWindowSeconds: 60}}"
                       : "maxReplicas: 3, behavior: null"));
    happen(t, ACTION_DEPLOY, version);
}

static void configure(struct teller *t, bool bad)
{
    if (!t->plan->configs)
        return;
    t->config++;
    if (bad)
        fails(t, NULL, arena_printf(t->arena, "v%d", t->config));
    if (!t->plan->renamed) {
        patch(t, config_map(t));
        return;
    }
    happen(t, ACTION_APPLY, NULL)->object = config_map(t);
    happen(t, ACTION_DEPLOY, NULL)->config = config_name(t);
}

static void touch_routes(struct teller *t)
{
    static const char *const kinds[] = {
        [SWARM_KUBERNETES] = "v1, kind: Service",
        [SWARM_ISTIO] = "networking.istio.io/v1beta1, kind: VirtualService",
        [SWARM_GATEWAY] = "gateway.networking.k8s.io/v1, kind: HTTPRoute",
        [SWARM_CONTOUR] = "projectcontour.io/v1, kind: HTTPProxy",
        [SWARM_TRAEFIK] = "traefik.io/v1alpha1, kind: TraefikService"};

    patch(t, tree(t, "{apiVersion: %s, metadata: {name: podinfo, annotations: {touched: '%lld'}}}",
                  kinds[t->plan->provider], (long long)t->at_ms));
}

static struct story_event *command(struct teller *t, enum swarm_act act)
{
    struct story_event *e = happen(t, ACTION_COMMAND, swarm_act_name(act));

    e->forced = true;
    return e;
}

static void answer(struct teller *t, const struct story_answer *answers, size_t count)
{
    struct story_event *e = happen(t, ACTION_HOOK, NULL);

    e->answers = answers;
    e->count = count;
}

static void set_gates(struct teller *t, bool open)
{
    static const struct story_answer closed[] = {{"confirm-rollout", 403, "no", 0, false},
                                                 {"confirm-traffic-increase", 403, "no", 0, false},
                                                 {"confirm-promotion", 403, "no", 0, false}};
    static const struct story_answer usual[] = {{"confirm-rollout", 200, "ok", 0, false},
                                                {"confirm-traffic-increase", 200, "ok", 0, false},
                                                {"confirm-promotion", 200, "ok", 0, false},
                                                {"rollback", 403, "no", 0, false}};

    if (open)
        answer(t, usual, sizeof(usual) / sizeof(usual[0]));
    else
        answer(t, closed, sizeof(closed) / sizeof(closed[0]));
}

static void set_pods(struct teller *t, int64_t primary, int64_t canary)
{
    struct story_event *e = happen(t, ACTION_PODS, NULL);

    e->sides[SIDE_PRIMARY] = primary;
    e->sides[SIDE_CANARY] = canary;
    e->if_there = true;
}

/* Canary, target and what the target refers to, in one of their six orders. */
static void uninstall(struct teller *t, int64_t order)
{
    static const char orders[6][4] = {"012", "021", "102", "120", "201", "210"};

    for (const char *c = orders[order]; *c; c++) {
        if (*c == '0') {
            happen(t, ACTION_DELETE, NULL);
        } else if (*c == '1') {
            happen(t, ACTION_DELETE, arena_printf(t->arena, "%s/podinfo", kind_of(t->plan)));
        } else {
            happen(t, ACTION_DELETE, arena_printf(t->arena, "ConfigMap/%s", config_name(t)));
            happen(t, ACTION_DELETE, "HorizontalPodAutoscaler/podinfo");
        }
        t->at_ms += t->plan->latency * 3;
    }
}

static void add_act(struct teller *t, enum swarm_act act, int64_t value)
{
    const struct swarm_plan *p = t->plan;
    struct story_event *e;

    switch (act) {
    case ACT_RELEASE:
    case ACT_BAD_RELEASE:
        release(t, act == ACT_BAD_RELEASE);
        break;
    case ACT_CONFIG:
    case ACT_BAD_CONFIG:
        configure(t, act == ACT_BAD_CONFIG);
        break;
    case ACT_REVERT:
        happen(t, ACTION_REVERT, NULL);
        break;
    case ACT_SCALE:
        e = happen(t, ACTION_SCALE, NULL);
        e->sides[SIDE_CANARY] = p->daemonset ? -1 : value;
        e->if_there = true;
        break;
    case ACT_TOUCH_CANARY:
        patch(t, tree(t, CANARY ", annotations: {touched: '%lld'}}}", (long long)t->at_ms));
        break;
    case ACT_TOUCH_ROUTES:
        touch_routes(t);
        break;
    case ACT_EDIT_THRESHOLD:
        edit(t, tree(t, "{analysis: {threshold: %d}}", (int)value));
        break;
    case ACT_EDIT_PROVIDER:
        edit(t,
             tree(t, "{provider: '%s'}",
                  swarm_kind_names(KIND_PROVIDER)[value ? swarm_other_provider(p) : p->provider]));
        break;
    case ACT_EDIT_TARGET:
        edit(t, tree(t, "{targetRef: {name: %s}}", value ? OTHER : STORY_NAME));
        break;
    case ACT_PROMOTE:
    case ACT_ABORT:
    case ACT_RETRY:
    case ACT_PAUSE:
    case ACT_RESUME:
        command(t, act);
        break;
    case ACT_SUSPEND:
    case ACT_UNSUSPEND:
        happen(t, ACTION_SUSPEND, NULL)->flag = act == ACT_SUSPEND;
        break;
    case ACT_CLOSE_GATES:
    case ACT_OPEN_GATES:
        set_gates(t, act == ACT_OPEN_GATES);
        break;
    case ACT_CALL_BACK:
        happen(t, ACTION_OPEN, "rollback");
        break;
    case ACT_UNREADY:
        set_pods(t, value ? -1 : 0, value ? 0 : -1);
        break;
    case ACT_READY:
        set_pods(t, PODS_ALL, PODS_ALL);
        break;
    case ACT_CLOCK:
        happen(t, ACTION_CLOCK, NULL)->jump_ms = value;
        break;
    case ACT_REPLACE:
        e = happen(t, ACTION_REPLACE, NULL);
        e->object = t->canary;
        e->forced = true;
        break;
    case ACT_DELETE:
        happen(t, ACTION_DELETE, NULL);
        break;
    case ACT_UNINSTALL:
        uninstall(t, value);
        break;
    case ACT_UNDO:
        happen(t, ACTION_UNDO, NULL)->sides[SIDE_CANARY] = 1;
        break;
    case ACT_IDLE:
        happen(t, ACTION_SCALE, NULL)->sides[SIDE_CANARY] = value ? 0 : p->replicas;
        break;
    case ACT_GUARD:
        happen(t, ACTION_GUARD, (const char *[]){"back", "gone", "bypass"}[value]);
        break;
    case ACT_DELETE_SET:
        happen(t, ACTION_DELETE, value ? "ReplicaSet/canary" : "ReplicaSet/primary");
        break;
    case ACT_COUNT:
        break;
    }
}

/* The faults stop, and people take back what would hold a release for ever. */
static void heal(struct teller *t)
{
    static const struct {
        enum swarm_act was, then;
    } undone[] = {{ACT_UNREADY, ACT_READY},
                  {ACT_IDLE, ACT_IDLE},
                  {ACT_GUARD, ACT_GUARD},
                  {ACT_SUSPEND, ACT_UNSUSPEND},
                  {ACT_PAUSE, ACT_RESUME},
                  {ACT_EDIT_PROVIDER, ACT_EDIT_PROVIDER},
                  {ACT_EDIT_TARGET, ACT_EDIT_TARGET},
                  {ACT_CLOSE_GATES, ACT_OPEN_GATES},
                  {ACT_CALL_BACK, ACT_OPEN_GATES}};

    if (t->at_ms < t->plan->faulty)
        t->at_ms = t->plan->faulty;
    happen(t, ACTION_HEAL, NULL);
    for (size_t i = 0; i < sizeof(undone) / sizeof(undone[0]); i++) {
        if (swarm_plan_has(t->plan, undone[i].was))
            add_act(t, undone[i].then, 0);
    }
    t->story->until_ms = t->at_ms;
}

static void add_timeline(struct teller *t)
{
    const struct swarm_plan *p = t->plan;
    struct story_event *readings = happen(t, ACTION_METRICS, NULL);

    set_gates(t, true);
    if (p->command && p->command_request > 0)
        command(t, swarm_command_act(p->command))->request = p->command_request;
    for (size_t i = 0; i < p->act_count; i++) {
        if (t->at_ms < p->acts[i].at_ms)
            t->at_ms = p->acts[i].at_ms;
        add_act(t, p->acts[i].act, p->acts[i].value);
    }
    heal(t);
    readings->readings = t->bad;
    readings->count = t->bad_count;
}

/* ---- the whole ---- */

static unsigned traits_of(const struct swarm_plan *p)
{
    static const unsigned of_act[ACT_COUNT] = {[ACT_REVERT] = REVERTS,
                                               [ACT_EDIT_PROVIDER] = OTHER_PROVIDER,
                                               [ACT_EDIT_TARGET] = OTHER_TARGET,
                                               [ACT_PROMOTE] = COMMANDS | PROMOTES,
                                               [ACT_ABORT] = COMMANDS | CALLS_BACK,
                                               [ACT_RETRY] = COMMANDS,
                                               [ACT_CALL_BACK] = CALLS_BACK,
                                               [ACT_UNREADY] = PODS_FALL,
                                               [ACT_UNDO] = REVERTS,
                                               [ACT_IDLE] = PODS_FALL,
                                               [ACT_DELETE_SET] = PODS_FALL,
                                               [ACT_CLOCK] = CLOCK_JUMPS};
    unsigned traits = p->command ? COMMANDS : 0;

    for (int act = 0; act < ACT_COUNT; act++) {
        if (swarm_plan_has(p, (enum swarm_act)act))
            traits |= of_act[act];
    }
    return traits;
}

static struct story_faults faults_of(const struct swarm_plan *p)
{
    return (struct story_faults){.api = {.seed = p->seed,
                                         .conflict = (uint16_t)p->conflict,
                                         .throttle = (uint16_t)p->throttle,
                                         .server_error = (uint16_t)p->server_error,
                                         .cut_before = (uint16_t)p->cut_before,
                                         .cut_after = (uint16_t)p->cut_after,
                                         .late_effect = (uint16_t)p->late_effect,
                                         .late_answer = (uint16_t)p->late_answer,
                                         .stale_list = (uint16_t)p->stale_list,
                                         .watch_break = (uint16_t)p->watch_break,
                                         .read_error = (uint16_t)p->read_error,
                                         .silence = (uint16_t)p->silence,
                                         .late_ms_max = p->late_max,
                                         .first = (uint64_t)p->first_request,
                                         .last = (uint64_t)p->last_request},
                                 .hits_api = p->faulty > 0,
                                 .hook_error = p->hook_error,
                                 .hook_late = p->hook_late,
                                 .hook_twice = p->hook_twice,
                                 .metric_error = p->metric_error};
}

/* Does anything keep the operator waiting at moments that nobody has written down? */
static bool has_delays(const struct swarm_plan *p)
{
    struct swarm_plan copy = *p;

    for (size_t i = 0; i < swarm_field_count; i++) {
        const struct swarm_field *f = &swarm_fields[i];

        if (strcmp(f->group, "faults") == 0 && *swarm_field_of(&copy, f) != f->calm)
            return true;
    }
    return p->end_count > 0 || p->operators > 1 || p->latency > 2 ||
           swarm_plan_has(p, ACT_REPLACE) ||
           (traits_of(p) & (OTHER_PROVIDER | OTHER_TARGET | CLOCK_JUMPS | COMMANDS));
}

int swarm_plan_story(struct arena *arena, const struct swarm_plan *plan, struct story *ret_story)
{
    struct teller t = {.plan = plan, .story = ret_story, .arena = arena, .image = 1, .config = 1};

    *ret_story = (struct story){.file = "plan",
                                .title = "plan",
                                .options = {.mesh_provider = "istio", .config_tracking = true},
                                .rules = RULES_ALL,
                                .traits = traits_of(plan),
                                .seed = (int64_t)plan->seed,
                                .startup_ms = plan->pod_start,
                                .utilisation = 60,
                                .latency_ms = plan->latency,
                                .collector_ms = plan->collector,
                                .stale_status_ms = plan->stale_status,
                                .operators = plan->operators,
                                .ticks_max = 4,
                                .specs_max = 2,
                                .faults = faults_of(plan),
                                .end_count = plan->end_count,
                                .has_delays = has_delays(plan),
                                .heals = true,
                                .target = STORY_NAME,
                                .arena = arena};
    for (size_t i = 0; i < plan->end_count; i++)
        ret_story->ends[i] = (struct story_end){plan->ends[i].request, plan->ends[i].end};
    ret_story->objects = arena_alloc(arena, OBJECTS_MAX * sizeof(*ret_story->objects));
    ret_story->events = arena_alloc(arena, EVENTS_MAX * sizeof(*ret_story->events));
    t.bad = arena_alloc(arena, SWARM_ACTS_MAX * sizeof(*t.bad));
    if (arena_failed(arena))
        return -ENOMEM;
    add_objects(&t);
    add_timeline(&t);
    return arena_failed(arena) ? -ENOMEM : 0;
}

int swarm_live(struct swarm *from, const struct swarm_plan *plan, story_tell *tell, void *ctx,
               struct story_result *ret_result)
{
    struct arena *arena = arena_new(0);
    struct story story;
    int code = arena ? swarm_plan_story(arena, plan, &story) : -ENOMEM;

    if (code == 0)
        code = story_play(from, &story, tell, ctx, ret_result);
    arena_free(arena);
    return code;
}
