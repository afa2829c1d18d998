/*
 * What the builders of workloads do differently from Flagger (engine/deviation.h, IN_CLUSTER). Each
 * case runs with the deviation, and with Flagger's behaviour in its place. The operator's own
 * deviations are in test_operator_deviations.c.
 */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/workload/workload.h"
#include "testbed/story/story.h"
#include "testbed/swarm/swarm.h"
#include "tests/support/canary.h"
#include "tests/support/operator_deviations.h"
#include "tests/support/suite.h"

/* ---- builders ---- */

struct shelf {
    cJSON *objects; /* a list; one with "fails" answers with an error */
};

static int shelf_get(void *self, const struct resource *r, const char *ns, const char *name,
                     cJSON **ret_object, struct strbuf *reterr_text)
{
    const struct shelf *shelf = self;

    (void)ns;
    *ret_object = NULL;
    for (const cJSON *o = shelf->objects->child; o; o = o->next) {
        if (strcmp(json_str_or(o, "kind", ""), r->kind) != 0 ||
            strcmp(json_str_or(json_get(o, "metadata"), "name", ""), name) != 0)
            continue;
        if (json_get(o, "fails")) {
            strbuf_adds(reterr_text, "the server is on fire");
            return -EIO;
        }
        *ret_object = json_copy(o);
        return 0;
    }
    resource_not_found(r, name, reterr_text);
    return -ENOENT;
}

static uint64_t drawn;
static uint64_t draw(void *self)
{
    (void)self;
    return ++drawn * 0x9e3779b97f4a7c15u;
}

enum action { INITIALIZE, PROMOTE, REVERT, SCALER, SCALER_AGAIN };

/* Everything that comes of it, as text. The caller frees it. */
static char *transcript(enum action action, const char *canary, const char *objects,
                        struct deviations deviations)
{
    struct shelf shelf = {json_parse(objects, strlen(objects), NULL)};
    cJSON *object = json_parse(canary, strlen(canary), NULL);
    struct object_reader world = {&shelf, shelf_get};
    struct workload_options options = {.deviations = deviations, .random = draw};
    struct arena *arena = arena_new(0);
    struct workload_request q = {
        .canary = canary_of(arena, object), .object = object, .options = &options, .world = &world};
    struct object_plan result;
    struct strbuf out = STRBUF_INIT;
    int code;

    ck_assert_msg(shelf.objects && object, "not JSON: %s %s", canary, objects);
    code = action == INITIALIZE ? workload_initialize(&q, &result)
           : action == PROMOTE  ? workload_promote(&q, &result)
           : action == REVERT   ? workload_revert(&q, &result)
                                : scaler_reconcile(&q, action == SCALER, &result);
    for (size_t i = 0; code == 0 && i < result.count; i++) {
        char *text = json_print_sorted(result.writes[i].object);

        strbuf_addf(&out, "write %s %s\n", result.writes[i].name, text ? text : "");
        free(text);
    }
    if (code == 0)
        strbuf_adds(&out, "done\n");
    else
        strbuf_addf(&out, "error: %s\n", strbuf_str(&result.error));
    plan_release(&result);
    arena_free(arena);
    json_free(object);
    json_free(shelf.objects);
    return strbuf_detach(&out);
}

#define META(name) "\"metadata\":{\"name\":\"" name "\",\"namespace\":\"test\"}"
#define CANARY_OF(kind, more)                                                                      \
    "{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\"," META(                           \
        "podinfo") ",\"spec\":{\"targetRef\":{\"kind\":\"" kind                                    \
                   "\",\"name\":\"podinfo\"},\"service\":{\"port\":80}" more "}}"
#define POD_OF(labels, spec)                                                                       \
    "\"selector\":{\"matchLabels\":{\"app\":\"" labels                                             \
    "\"}},\"template\":{\"metadata\":{\"labels\":{\"app\":\"" labels "\"}},\"spec\":{" spec "}}"
#define POD(spec) POD_OF("podinfo", spec)
#define TWO_LABELS(value)                                                                          \
    "\"selector\":{\"matchLabels\":{\"app\":\"" value "\",\"deploy\":\"" value                     \
    "\"}},\"template\":{\"metadata\":{\"labels\":{\"app\":\"" value "\",\"deploy\":\"" value       \
    "\"}},\"spec\":{" CONTAINER "}}"
#define DEPLOYMENT(name, spec)                                                                     \
    "{\"kind\":\"Deployment\"," META(name) ",\"spec\":{\"replicas\":2," spec "}}"
#define SCALER_NAMED(name, more)                                                                   \
    ",\"autoscalerRef\":{\"apiVersion\":\"keda.sh/v1alpha1\",\"kind\":\"ScaledObject\",\"name\":"  \
    "\"" name "\"" more "}"
#define SCALER_OF(more) SCALER_NAMED("podinfo", more)
#define LONG_NAME "podinfo-requests-per-second-of-the-new-frontend" /* 47 characters */
#define SCALED_OBJECT(annotations, query)                                                          \
    "{\"kind\":\"ScaledObject\",\"metadata\":{\"name\":\"podinfo\",\"namespace\":\"test\","        \
    "\"annotations\":{" annotations                                                                \
    "}},\"spec\":{\"scaleTargetRef\":{\"name\":\"podinfo\"},\"triggers\":[{\"type\":"              \
    "\"prometheus\",\"metadata\":{\"query\":\"" query "\"}}]}}"
#define CONTAINER "\"containers\":[{\"name\":\"c\",\"image\":\"i:1\"}]"
#define FROM(refs) "\"containers\":[{\"name\":\"c\",\"image\":\"i:1\",\"envFrom\":[" refs "]}]"

#define HPA_FOR(name, target, spec)                                                                \
    "{\"apiVersion\":\"autoscaling/v2\",\"kind\":\"HorizontalPodAutoscaler\"," META(               \
        name) ",\"spec\":{\"scaleTargetRef\":{\"name\":\"" target "\"},\"maxReplicas\":4" spec     \
              "}}"
#define HPA(name, spec) HPA_FOR(name, name, spec)
#define SCALED(name, spec)                                                                         \
    "{\"kind\":\"ScaledObject\"," META(                                                            \
        name) ",\"spec\":{\"scaleTargetRef\":{\"name\":\"" name                                    \
              "\"},\"advanced\":{\"horizontalPodAutoscalerConfig\":"                               \
              "{}}" spec "}}"
#define HPA_REF ",\"autoscalerRef\":{\"kind\":\"HorizontalPodAutoscaler\",\"name\":\"podinfo\"}"

#define CONFIG(name, value) "{\"kind\":\"ConfigMap\"," META(name) ",\"data\":{\"a\":\"" value "\"}}"
#define COPY(name, value)                                                                          \
    "{\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"" name                                       \
    "\",\"namespace\":\"test\",\"resourceVersion\":\"5\"},\"data\":{\"a\":\"" value "\"}}"
#define READS(name, config)                                                                        \
    DEPLOYMENT(name, POD(FROM("{\"configMapRef\":{\"name\":\"" config "\"}}")))
#define COPY_OF_SHOP                                                                               \
    "{\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"s-primary\",\"ownerReferences\":[{\"kind\":" \
    "\"Canary\",\"name\":\"shop\"}]},\"data\":{\"a\":\"old\"}}"
#define SHOP                                                                                       \
    "{\"kind\":\"Canary\"," META("shop") ",\"spec\":{\"targetRef\":{\"name\":\"shop\"}}}," READS(  \
        "shop-primary", "s-primary")
#define NEW_CONFIG                                                                                 \
    READS("podinfo", "s") "," READS("podinfo-primary", "s-primary") "," CONFIG("s", "new")
#define RESTORED(config)                                                                           \
    "{\"kind\":\"Deployment\",\"metadata\":{\"name\":\"podinfo-primary\",\"annotations\":{"        \
    "\"coalmine.dev/made-of\":\"{}\"}},\"spec\":{" POD(                                            \
        FROM("{\"configMapRef\":{\"name\":\"" config "\"}}")) "}}"
#define BACKUP                                                                                     \
    "[" READS("podinfo", "s") "," RESTORED("s-primary") "," COPY(                                  \
        "s-primary",                                                                               \
        "old") ",{\"kind\":\"Service\"," META("podinfo-canary") "}," HPA("podinfo-primary",        \
                                                                         "") "]"
#define OWNED(name, between) "\"name\":\"" name "\"," between "\"ownerReferences\""
#define IN_TEST "\"namespace\":\"test\","

static const struct built {
    enum deviation deviation;
    enum action action;
    const char *canary, *objects;
    const char *flagger, *ours; /* found in one and not in the other; NULL = nothing to find */
} built[] = {
    {DEV_SAFE_SHARING, PROMOTE, CANARY_OF("Deployment", ""),
     "[" NEW_CONFIG "," COPY_OF_SHOP "," SHOP "]", "write s-primary",
     "\"configMapRef\":{\"name\":\"s.podinfo-primary\"}"},
    {DEV_REMAKE_COPIES, PROMOTE, CANARY_OF("Deployment", ""),
     "[" NEW_CONFIG ",{\"kind\":\"ConfigMap\",\"immutable\":true," META("s-primary") "}]", NULL,
     "write s-primary {\"preconditions\""},
    {DEV_OWN_RESTORED, INITIALIZE, CANARY_OF("Deployment", ""), BACKUP, NULL,
     OWNED("podinfo-primary", "")},
    {DEV_OWN_RESTORED, INITIALIZE, CANARY_OF("Deployment", HPA_REF), BACKUP, NULL,
     OWNED("podinfo-canary", IN_TEST)},
    {DEV_OWN_RESTORED, INITIALIZE, CANARY_OF("Deployment", ""), BACKUP, NULL,
     OWNED("s-primary", IN_TEST)},
    {DEV_DROP_PAUSE, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("\"autoscaling.keda.sh/paused-replicas\":\"0\"", "up") "]",
     "paused-replicas", NULL},
    {DEV_SHORT_HPA_NAME, SCALER, CANARY_OF("Deployment", SCALER_NAMED(LONG_NAME, "")),
     "[" SCALED(LONG_NAME, "") "]", NULL,
     "\"horizontalPodAutoscalerConfig\":{\"name\":\"" LONG_NAME "-primary\"}"},
    {DEV_QUERY_SUFFIX, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("", "up{app=podinfo-primary}") "]", "app=podinfo-primary-primary",
     "app=podinfo-primary}"},
    {DEV_DROP_PAUSE, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("\"autoscaling.keda.sh/paused\":\"true\"", "up") "]", "paused", NULL},
    {DEV_WHOLE_NAMES, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("", "podinfo_total{d='podinfo',e='podinfos',p=~'podinfo-[0-9a-f]+'}") "]",
     "podinfo-primary_total{d='podinfo-primary',e='podinfo-primarys',p=~'podinfo-primary-[0",
     "podinfo_total{d='podinfo-primary',e='podinfos',p=~'podinfo-primary-[0"},
    {DEV_WHOLE_NAMES, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("",
                       "up{s=~'test_podinfo-canary_80|test-podinfo-canary-80',w='my-podinfo'}") "]",
     "up{s=~'test_podinfo-primary_80|test-podinfo-primary-80',w='my-podinfo-primary'}",
     "up{s=~'test_podinfo-primary_80|test-podinfo-primary-80',w='my-podinfo'}"},
    {DEV_WHOLE_NAMES, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("", "up{a='podinfo.example.com',b=~'podinfo\\\\\\\\.test\\\\\\\\..*'}") "]",
     "up{a='podinfo-primary.example.com',b=~'podinfo-primary\\\\\\\\.test\\\\\\\\..*'}",
     "up{a='podinfo.example.com',b=~'podinfo-primary\\\\\\\\.test\\\\\\\\..*'}"},
    {DEV_WHOLE_NAMES, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("", "a{b='/podinfo/v1',c='v1/podinfo/',d='/podinfo'}") "]",
     "a{b='/podinfo-primary/v1',c='v1/podinfo-primary/',d='/podinfo-primary'}",
     "a{b='/podinfo/v1',c='v1/podinfo/',d='/podinfo'}"},
    {DEV_WHOLE_NAMES, SCALER, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED_OBJECT("", "a{queue='podinfo',app='podinfo'}") "]",
     "a{queue='podinfo-primary',app='podinfo-primary'}", "a{queue='podinfo',app='podinfo-primary'}"},
    {DEV_EMPTY_QUERIES, SCALER, CANARY_OF("Deployment", SCALER_OF(",\"primaryScalerQueries\":{}")),
     "[" SCALED_OBJECT("", "up{app=podinfo}") "]", "app=podinfo}", "app=podinfo-primary}"},
    {DEV_STRIP_SELECTOR, INITIALIZE, CANARY_OF("DaemonSet", ""),
     "[{\"kind\":\"DaemonSet\"," META("podinfo") ",\"spec\":{" POD(
         CONTAINER ",\"nodeSelector\":{\"flagger.app/scale-to-zero\":\"true\"}") "}}]",
     "scale-to-zero", NULL},
    {DEV_BINARY_DATA, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT(
         "podinfo",
         POD(FROM(
             "{\"configMapRef\":{\"name\":\"s\"}}"))) ",{\"kind\":"
                                                      "\"ConfigMap\"," META(
                                                          "s") ",\"binaryData\":{\"k\":\"AAA=\"}}]",
     NULL, "\"binaryData\":{\"k\":\"AAA=\"}"},
    {DEV_ERRORS_END_TICK, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT(
         "podinfo",
         POD(FROM(
             "{\"configMapRef\":{\"name\":\"s\",\"optional\":true}}"))) ","
                                                                        "{\"kind\":\"ConfigMap\","
                                                                        "\"fails\":true," META(
                                                                            "s") "}]",
     "done", "error: "},
    {DEV_PRIMARY_ERRORS, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT("podinfo", POD(CONTAINER)) ",{\"kind\":\"Deployment\",\"fails\":true," META(
         "podinfo-primary") "}]",
     "done",
     "error: createPrimaryDeployment failed: deployment podinfo-primary.test get query "
     "error: the server is on fire"},
    {DEV_MISSING_TARGET, REVERT, CANARY_OF("Deployment", ""), "[]", "error: ", "done"},
    {DEV_REVERT_TO_ONE, REVERT, CANARY_OF("Deployment", ""),
     "[{\"kind\":\"Deployment\"," META("podinfo") ",\"spec\":{\"replicas\":3," POD(
         CONTAINER) "}},{\"kind\":\"Deployment\"," META("podinfo-primary") ",\"spec\":{"
                                                                           "\"replicas\":0}}]",
     "\"replicas\":0", "\"replicas\":1"},
    {DEV_REVISION_FIRST, PROMOTE,
     CANARY_OF("Service\",\"apiVersion\":\"serving.knative.dev/v1", ""),
     "[{\"kind\":\"Service\"," META("podinfo") ",\"spec\":{}}]",
     "\"flagger.app/primary-revision\":"
     "\"\"",
     "error: Knative Service podinfo.test has no revision yet"},
    /* a Canary that is made again in mid-rollout, or lost its status */
    {DEV_MADE_OF, INITIALIZE, CANARY_OF("Service\",\"apiVersion\":\"serving.knative.dev/v1", ""),
     "[{\"kind\":\"Service\",\"metadata\":{\"name\":\"podinfo\",\"annotations\":{"
     "\"flagger.app/primary-revision\":\"podinfo-1\"}},\"spec\":{\"traffic\":[{\"latestRevision\":"
     "true,\"percent\":20},{\"revisionName\":\"podinfo-1\",\"percent\":80}]},\"status\":{"
     "\"latestCreatedRevisionName\":\"podinfo-2\"}}]",
     "\"revisionName\":\"podinfo-2\"", NULL},
    {DEV_SELECTOR_VALUE, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT(
         "podinfo",
         POD_OF("info", CONTAINER
                ",\"affinity\":{\"podAntiAffinity\":{"
                "\"requiredDuringSchedulingIgnoredDuringExecution\":[{\"labelSelector\":{"
                "\"matchExpressions\":[{\"key\":\"app\",\"operator\":\"In\",\"values\":[\"info\"]}]"
                "}}]}}")) "]",
     "\"values\":[\"info\"]", "\"values\":[\"info-primary\"]"},
    {DEV_OWN_ANNOTATIONS, INITIALIZE, CANARY_OF("Deployment", ""),
     "[{\"kind\":\"Deployment\",\"metadata\":{\"name\":\"podinfo\",\"namespace\":\"test\","
     "\"annotations\":{\"deployment.kubernetes.io/revision\":\"7\"}},\"spec\":{" POD(
         CONTAINER) "}}]",
     "deployment.kubernetes.io/revision", NULL},
    {DEV_MANDATORY_REF, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT("podinfo", POD(FROM("{\"configMapRef\":{\"name\":\"s\"}},{\"configMapRef\":{"
                                        "\"name\":\"s\",\"optional\":true}}"))) "]",
     "done", "error: "},
    {DEV_FENCED_COPIES, PROMOTE, CANARY_OF("Deployment", ""),
     "[" READS("podinfo", "s") "," READS("podinfo-primary", "s-primary") "," CONFIG(
         "s", "1") "," COPY("s-primary", "0") "]",
     NULL, "\"resourceVersion\":\"5\""},
    {DEV_LEAVE_OTHERS, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT("podinfo", POD(CONTAINER)) "," DEPLOYMENT(
         "podinfo-primary", POD_OF("podinfo-primary", CONTAINER)) "]",
     "done", "error: createPrimaryDeployment failed: Deployment podinfo-primary.test is there"},
    {DEV_LEAVE_OTHERS, INITIALIZE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT("podinfo", POD(FROM("{\"configMapRef\":{\"name\":\"s\"}}"))) "," CONFIG(
         "s", "1") "," CONFIG("s-primary", "2") "]",
     "write s-primary", "ConfigMap s-primary.test is there"},
    {DEV_LEAVE_OTHERS, PROMOTE, CANARY_OF("Deployment", ""),
     "[" DEPLOYMENT("podinfo", POD(FROM("{\"configMapRef\":{\"name\":\"s\"}}"))) "," DEPLOYMENT(
         "podinfo-primary", POD(CONTAINER)) "," CONFIG("s", "1") "," CONFIG("s-primary", "2") "]",
     "write s-primary", "ConfigMap s-primary.test is there"},
    {DEV_LEAVE_OTHERS, SCALER_AGAIN, CANARY_OF("Deployment", HPA_REF),
     "[" HPA("podinfo", "") "," HPA_FOR("podinfo-primary", "other", "") "]",
     "write podinfo-primary", "HorizontalPodAutoscaler podinfo-primary.test is there"},
    {DEV_LEAVE_OTHERS, SCALER_AGAIN, CANARY_OF("Deployment", SCALER_OF("")),
     "[" SCALED("podinfo", "") ",{\"kind\":\"ScaledObject\"," META(
         "podinfo-primary") ",\"spec\":{\"scaleTargetRef\":{\"name\":\"other\"}}}]",
     "write podinfo-primary", "ScaledObject podinfo-primary.test is there"},
    {DEV_LEAVE_OTHERS, INITIALIZE, CANARY_OF("Service", ""),
     "[{\"kind\":\"Service\"," META(
         "podinfo") ",\"spec\":{}},{\"kind\":\"Service\",\"metadata\":{"
                    "\"name\":\"podinfo-canary\",\"annotations\":{"
                    "\"kubectl.kubernetes.io/"
                    "last-applied-configuration\":\"{}\"}},\"spec\":{\"a\":1}}]",
     "write podinfo-canary", "Service podinfo-canary.test is there"},
    /* made when -selector-labels was another: its label is the one that gets the new value */
    {DEV_KEEP_SELECTOR, PROMOTE, CANARY_OF("Deployment", ""),
     "[{\"kind\":\"Deployment\"," META("podinfo") ",\"spec\":{" TWO_LABELS(
         "podinfo") "}},"
                    "{\"kind\":\"Deployment\"," META(
                        "podinfo-primary") ",\"spec\":{\"selector\":{\"matchLabels\":{"
                                           "\"deploy\":\"podinfo-primary\"}},\"template\":{"
                                           "\"metadata\":{\"annotations\":{\"flagger-id\":\"1\"}}}}"
                                           "}]",
     "\"labels\":{\"app\":\"podinfo-primary\",\"deploy\":\"podinfo\"}",
     "\"labels\":{\"app\":\"podinfo\",\"deploy\":\"podinfo-primary\"}"},
    {DEV_WHOLE_SELECTOR, INITIALIZE, CANARY_OF("Deployment", ""),
     "[{\"kind\":\"Deployment\"," META("podinfo") ",\"spec\":{" TWO_LABELS("podinfo") "}}]",
     "\"matchLabels\":{\"app\":\"podinfo-primary\"}",
     "\"matchLabels\":{\"app\":\"podinfo-primary\",\"deploy\":\"podinfo\"}"},
    {DEV_PLAIN_TEXTS, PROMOTE, CANARY_OF("DaemonSet", ""), "[]", "damonset podinfo.test",
     "daemonset podinfo.test"},
};

static void expect_built(const struct built *b, struct deviations deviations, const char *wanted,
                         const char *unwanted, const char *how)
{
    const char *name = deviation_texts[b->deviation].name;
    char *text = transcript(b->action, b->canary, b->objects, deviations);

    ck_assert_msg(wanted == NULL || strstr(text, wanted) != NULL, "%s, %s: no '%s' in\n%s", name,
                  how, wanted, text);
    ck_assert_msg(unwanted == NULL || strstr(text, unwanted) == NULL, "%s, %s: '%s' in\n%s", name,
                  how, unwanted, text);
    ck_assert_msg(strstr(text, "done") != NULL || strstr(text, "error: ") != NULL, "%s: %s", name,
                  text);
    free(text);
}

START_TEST(a_builder_does_both)
{
    const struct built *b = &built[_i];

    expect_built(b, PROFILE_DEFAULT, b->ours, b->flagger, "default profile");
    expect_built(b, deviations_without(DEVIATIONS_ALL, b->deviation), b->flagger, b->ours,
                 "this quirk alone");
    expect_built(b, PROFILE_FLAGGER_1_44, b->flagger, b->ours, "profile flagger-1.44");
}
END_TEST

/* What the user takes out of an autoscaler goes from the primary's with the next promotion. */
static const struct {
    const char *canary, *objects, *gone; /* NULL = the spec stays */
} scalers[] = {
    {HPA_REF, "[" HPA("podinfo", "") "," HPA("podinfo-primary", ",\"behavior\":{}") "]",
     "behavior"},
    {HPA_REF, "[" HPA("podinfo", "") "," HPA("podinfo-primary", "") "]", NULL},
    {SCALER_OF(""), "[" SCALED("podinfo", "") "," SCALED("podinfo-primary", ",\"fallback\":{}") "]",
     "fallback"},
    {SCALER_OF(""), "[" SCALED("podinfo", "") "," SCALED("podinfo-primary", "") "]", NULL},
};

START_TEST(the_primarys_autoscaler_loses_what_the_users_lost)
{
    struct strbuf canary = STRBUF_INIT;

    strbuf_addf(&canary, CANARY_OF("Deployment", "%s"), scalers[_i].canary);
    for (int flagger = 0; flagger < 2; flagger++) {
        char *text = transcript(SCALER_AGAIN, strbuf_str(&canary), scalers[_i].objects,
                                flagger ? PROFILE_FLAGGER_1_44 : PROFILE_DEFAULT);

        /* These copies lack the note of their bounds, which only the default profile writes. */
        ck_assert_msg((strstr(text, "write podinfo-primary") != NULL) ==
                          (scalers[_i].gone != NULL || !flagger),
                      "%s", text);
        ck_assert_int_eq(strstr(text, "coalmine.dev/bounds") != NULL, !flagger);
        ck_assert_msg(scalers[_i].gone == NULL || strstr(text, scalers[_i].gone) == NULL, "%s",
                      text);
        free(text);
    }
    strbuf_release(&canary);
}
END_TEST

/* The API server turns one of autoscaling/v1 into a v2; a file may still hold the old form. */
START_TEST(an_autoscaler_of_the_old_form_keeps_its_bound)
{
    char *text = transcript(SCALER, CANARY_OF("Deployment", HPA_REF),
                            "[" HPA("podinfo", ",\"targetCPUUtilizationPercentage\":70") "]",
                            PROFILE_DEFAULT);

    ck_assert_ptr_nonnull(strstr(text, "\"metrics\":[{\"resource\":{\"name\":\"cpu\",\"target\":{"
                                       "\"averageUtilization\":70,\"type\":\"Utilization\"}},"
                                       "\"type\":\"Resource\"}]"));
    free(text);
}
END_TEST

START_TEST(stable_id)
{
    static const char objects[] = "[" DEPLOYMENT("podinfo", POD(CONTAINER)) "]";
    const struct deviations flagger = deviations_without(DEVIATIONS_ALL, DEV_STABLE_ID);
    char *a, *b;

    a = transcript(INITIALIZE, CANARY_OF("Deployment", ""), objects, PROFILE_DEFAULT);
    b = transcript(INITIALIZE, CANARY_OF("Deployment", ""), objects, PROFILE_DEFAULT);
    ck_assert_ptr_nonnull(strstr(a, "\"flagger-id\":"));
    ck_assert_str_eq(a, b);
    free(a);
    free(b);
    a = transcript(INITIALIZE, CANARY_OF("Deployment", ""), objects, flagger);
    b = transcript(INITIALIZE, CANARY_OF("Deployment", ""), objects, flagger);
    ck_assert_str_ne(a, b);
    free(a);
    free(b);
}
END_TEST

/* ---- lives in tests/swarm that go right, and go wrong with Flagger's behaviour ---- */

static const struct told {
    enum deviation deviation;
    const char *life;
} told[] = {
    {DEV_LEAD_BACK, "commands/abort-with-a-refused-route"},
};

static size_t wrongs_of(const struct told *told_by, struct deviations comply)
{
    struct arena *arena = arena_new(0);
    struct swarm *from = swarm_new();
    struct story_result r = {0};
    char path[100], text[8000];
    struct story story;
    struct diags diags;
    FILE *file;
    size_t len;

    snprintf(path, sizeof(path), "tests/swarm/%s.yaml", told_by->life);
    file = fopen(path, "rb");
    ck_assert_msg(file != NULL, "cannot read %s", path);
    len = fread(text, 1, sizeof(text), file);
    fclose(file);
    diags_init(&diags, arena);
    ck_assert_int_eq(story_read(arena, &diags, path, text, len, &story), 0);
    story.options.comply = comply;
    ck_assert_int_eq(story_play(from, &story, NULL, NULL, &r), 0);
    diags_release(&diags);
    swarm_free(from);
    arena_free(arena);
    return r.wrong_count;
}

START_TEST(a_life_goes_right_by_one_deviation)
{
    ck_assert_uint_eq(wrongs_of(&told[_i], DEVIATIONS_NONE), 0);
    ck_assert_uint_gt(wrongs_of(&told[_i], deviations_with(DEVIATIONS_NONE, told[_i].deviation)),
                      0);
}
END_TEST

/* ---- all of them ---- */

#define DEVIATION(name, deviation) deviation,
static const enum deviation lived[] = {LIVED(DEVIATION)};

START_TEST(every_name_is_shown_once)
{
    for (unsigned q = 0; q < DEVIATION_COUNT; q++) {
        bool shown = q == DEV_STABLE_ID;

        if (deviation_texts[q].place != IN_CLUSTER)
            continue;
        for (size_t i = 0; i < COUNT(built); i++)
            shown = shown || built[i].deviation == q;
        for (size_t i = 0; i < COUNT(lived); i++)
            shown = shown || lived[i] == q;
        for (size_t i = 0; i < COUNT(told); i++)
            shown = shown || told[i].deviation == q;
        ck_assert_msg(shown, "no test shows %s", deviation_texts[q].name);
    }
    for (unsigned d = 0; d < DEVIATION_COUNT; d++) {
        enum deviation found;

        ck_assert(deviation_find(deviation_texts[d].name, &found));
        ck_assert_msg(found == d, "%s is named twice", deviation_texts[d].name);
    }
}
END_TEST

static const struct test tests[] = {
    GROUP("builders"),
    TEST_EACH(a_builder_does_both, built),
    TEST(an_autoscaler_of_the_old_form_keeps_its_bound),
    TEST(stable_id),
    TEST_EACH(the_primarys_autoscaler_loses_what_the_users_lost, scalers),
    TEST(every_name_is_shown_once),
    TEST_EACH(a_life_goes_right_by_one_deviation, told),
};

int main(void)
{
    return suite_run("cluster deviations", tests, COUNT(tests));
}
