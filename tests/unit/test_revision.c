/*
 * The same workload has the same revision, whatever server prints it, and whatever release of
 * Coalmine has recorded it.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/workload/workload.h"
#include "engine/checksum.h"
#include "engine/hash.h"
#include "tests/support/canary.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

/* ---- hashes ---- */

struct shelf {
    const char *text;
};

static int get(void *self, const struct resource *r, const char *ns, const char *name,
               cJSON **ret_object, struct strbuf *reterr_text)
{
    const struct shelf *shelf = self;

    (void)r;
    (void)ns;
    (void)name;
    (void)reterr_text;
    *ret_object = json_parse(shelf->text, strlen(shelf->text), NULL);
    ck_assert_msg(*ret_object != NULL, "not JSON: %s", shelf->text);
    return 0;
}

/* The name of the revision of `target` when the status holds `applied`. */
static void name_of(const char *kind, const char *target, const char *applied,
                    struct target_seen *seen, char out[WORKLOAD_HASH_SIZE])
{
    struct workload_options options = {.deviations = PROFILE_DEFAULT};
    struct shelf shelf = {target};
    struct object_reader world = {&shelf, get};
    struct strbuf error = STRBUF_INIT;
    struct workload_request q = {.options = &options, .world = &world, .seen = seen};
    struct arena *arena = arena_new(0);
    char text[400];
    cJSON *canary;

    snprintf(text, sizeof(text),
             "{\"metadata\":{\"name\":\"a\",\"namespace\":\"n\"},\"spec\":{\"targetRef\":{\"kind\":"
             "\"%s\",\"name\":\"a\"}},\"status\":{\"lastAppliedSpec\":\"%s\"}}",
             kind, applied);
    q.object = canary = json_parse(text, strlen(text), NULL);
    q.canary = canary_of(arena, canary);
    ck_assert_int_eq(workload_revision(&q, out, &error), 0);
    arena_free(arena);
    json_free(canary);
}

#define TEMPLATE(metadata, spec)                                                                   \
    "{\"spec\":{\"template\":{\"metadata\":{" metadata "},\"spec\":{" spec "}}}}"
#define APP "\"labels\":{\"app\":\"a\"}"
#define CONTAINERS(more) "\"containers\":[{\"name\":\"a\"" more "}]"

static const struct prints {
    const char *what;
    const char *a, *b;
    bool same;
} prints[] = {
    {"a null timestamp", TEMPLATE("\"creationTimestamp\":null," APP, CONTAINERS("")),
     TEMPLATE(APP, CONTAINERS("")), true},
    {"order", TEMPLATE(APP, "\"hostNetwork\":true," CONTAINERS("")),
     TEMPLATE(APP, CONTAINERS("") ",\"hostNetwork\":true"), true},
    {"numbers as text", TEMPLATE(APP, CONTAINERS(",\"ports\":[{\"containerPort\":80}]")),
     TEMPLATE(APP, CONTAINERS(",\"ports\":[{\"containerPort\":\"80\"}]")), true},
    {"empty objects", TEMPLATE(APP, "\"securityContext\":{}," CONTAINERS(",\"resources\":{}")),
     TEMPLATE(APP, CONTAINERS("")), true},
    {"nested empty ones", TEMPLATE(APP, "\"affinity\":{\"podAffinity\":{}}," CONTAINERS("")),
     TEMPLATE(APP, CONTAINERS("")), true},
    {"empty lists and texts",
     TEMPLATE(APP, "\"volumes\":[]," CONTAINERS(",\"env\":[{\"name\":\"X\",\"value\":\"\"}]")),
     TEMPLATE(APP, CONTAINERS(",\"env\":[{\"name\":\"X\"}]")), true},
    {"another image", TEMPLATE(APP, CONTAINERS(",\"image\":\"a:1\"")),
     TEMPLATE(APP, CONTAINERS(",\"image\":\"a:2\"")), false},
    {"a label without a value", TEMPLATE(APP, CONTAINERS("")),
     TEMPLATE("\"labels\":{\"app\":\"a\",\"canary\":\"\"}", CONTAINERS("")), false},
    {"an empty argument", TEMPLATE(APP, CONTAINERS(",\"args\":[\"-x\"]")),
     TEMPLATE(APP, CONTAINERS(",\"args\":[\"-x\",\"\"]")), false},
    {"a selector of everything",
     TEMPLATE(APP, "\"topologySpreadConstraints\":[{\"labelSelector\":{}}]," CONTAINERS("")),
     TEMPLATE(APP, "\"topologySpreadConstraints\":[{}]," CONTAINERS("")), false},
    {"a switch as a text", TEMPLATE("\"annotations\":{\"a\":\"1\"}", CONTAINERS(",\"tty\":true")),
     TEMPLATE("\"annotations\":{\"a\":\"1\"}", CONTAINERS(",\"tty\":\"true\"")), false},
};

START_TEST(a_revision_is_what_is_said_not_how)
{
    const struct prints *p = &prints[_i];
    char a[WORKLOAD_HASH_SIZE], b[WORKLOAD_HASH_SIZE];

    name_of("Deployment", p->a, "", NULL, a);
    name_of("Deployment", p->b, "", NULL, b);
    ck_assert_msg((strcmp(a, b) == 0) == p->same, "%s: %s %s", p->what, a, b);
    ck_assert(workload_revision_is_ours(a));
}
END_TEST

/* As the release before recorded them. */
static const struct recorded {
    const char *kind;
    const char *target;
    const char *hash;
} recorded[] = {
    {"Deployment", TEMPLATE("\"creationTimestamp\":null," APP, CONTAINERS("")),
     "cmc5b6b7bd4b9495f4dd"},
    {"Deployment", TEMPLATE(APP, CONTAINERS("")), "cm7fbf4d67b47f8996bb44"},
    {"Deployment", TEMPLATE(APP, CONTAINERS("")), "cmc5b6b7bd4b9495f4dd"},
    {"Deployment", TEMPLATE("\"creationTimestamp\":null," APP, CONTAINERS("")),
     "cm7fbf4d67b47f8996bb44"},
    {"DaemonSet",
     TEMPLATE(APP, "\"nodeSelector\":{\"flagger.app/scale-to-zero\":\"true\"}," CONTAINERS("")),
     "cm7fbf4d67b47f8996bb44"},
    {"Service", "{\"spec\":{\"ports\":[{\"port\":80}],\"selector\":{\"app\":\"a\"}}}",
     "cm857769dcd9fcf749c57"},
};

START_TEST(a_recorded_revision_keeps_its_name)
{
    char name[WORKLOAD_HASH_SIZE];

    name_of(recorded[_i].kind, recorded[_i].target, recorded[_i].hash, NULL, name);
    ck_assert_str_eq(name, recorded[_i].hash);
    name_of("Deployment", TEMPLATE(APP, CONTAINERS(",\"image\":\"b\"")), recorded[_i].hash, NULL,
            name);
    ck_assert_str_ne(name, recorded[_i].hash);
}
END_TEST

#define AT(uid, generation, spec)                                                                  \
    "{\"metadata\":{\"uid\":\"" uid "\",\"generation\":" generation "},\"spec\":{\"template\":{"   \
    "\"spec\":{" spec "}}}}"

START_TEST(who_left_the_generation_alone_has_changed_nothing)
{
    char first[WORKLOAD_HASH_SIZE], name[WORKLOAD_HASH_SIZE];
    struct target_seen seen = {0};

    name_of("Deployment", AT("u", "4", CONTAINERS("")), "", &seen, first);
    name_of("Deployment", AT("u", "4", "\"new\":\"default\"," CONTAINERS("")), first, &seen, name);
    ck_assert_str_eq(name, first);
    name_of("Deployment", AT("u", "5", "\"new\":\"default\"," CONTAINERS("")), first, &seen, name);
    ck_assert_str_ne(name, first);
    name_of("Deployment", AT("v", "4", "\"new\":\"default\"," CONTAINERS("")), first, &seen, name);
    ck_assert_str_ne(name, first);
}
END_TEST

/* A later process may find a newer server, and the target edited beside its template after that. */
START_TEST(what_a_newer_server_fills_in_is_learned)
{
    char first[WORKLOAD_HASH_SIZE], name[WORKLOAD_HASH_SIZE];
    struct target_seen seen = {0};

    name_of("Deployment", AT("u", "4", CONTAINERS("")), "", &seen, first);
    seen.is_recalled = true;
    name_of("Deployment", AT("u", "4", "\"new\":\"default\"," CONTAINERS("")), first, &seen, name);
    ck_assert_str_eq(name, first);
    name_of("Deployment", AT("u", "5", "\"new\":\"default\"," CONTAINERS("")), first, &seen, name);
    ck_assert_str_eq(name, first);
    name_of("Deployment", AT("u", "6", "\"new\":\"edit\"," CONTAINERS("")), first, &seen, name);
    ck_assert_str_ne(name, first);
}
END_TEST

#define SERVICE_AT(version, spec)                                                                  \
    "{\"metadata\":{\"uid\":\"u\",\"resourceVersion\":\"" version "\"},\"spec\":{" spec "}}"

START_TEST(a_service_has_no_generation)
{
    char first[WORKLOAD_HASH_SIZE], name[WORKLOAD_HASH_SIZE];
    struct target_seen seen = {0};

    name_of("Service", SERVICE_AT("7", "\"type\":\"a\""), "", &seen, first);
    name_of("Service", SERVICE_AT("7", "\"type\":\"a\",\"new\":\"b\""), first, &seen, name);
    ck_assert_str_eq(name, first);
    name_of("Service", SERVICE_AT("8", "\"type\":\"a\""), first, &seen, name);
    ck_assert_str_eq(name, first);
    name_of("Service", SERVICE_AT("9", "\"type\":\"c\""), first, &seen, name);
    ck_assert_str_ne(name, first);
}
END_TEST

/* ---- an upgrade of the API server ---- */

enum { AT_REST = 50, UNDER_WAY = 5 };

static struct opworld w;

static void install(int n)
{
    char text[2000];

    snprintf(text, sizeof(text),
             "apiVersion: apps/v1\n"
             "kind: Deployment\n"
             "metadata: {name: app-%d, namespace: test}\n"
             "spec:\n"
             "  replicas: 1\n"
             "  selector: {matchLabels: {app: app-%d}}\n"
             "  template:\n"
             "    metadata: {labels: {app: app-%d}}\n"
             "    spec: {containers: [{name: app, image: \"app:1\"}]}\n"
             "---\n"
             "apiVersion: flagger.app/v1beta1\n"
             "kind: Canary\n"
             "metadata: {name: app-%d, namespace: test}\n"
             "spec:\n"
             "  provider: %s\n"
             "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: app-%d}\n"
             "  service: {port: 80}\n"
             "  analysis: {interval: 10s, threshold: 2, %s}\n",
             n, n, n, n, n % 2 ? "istio" : "kubernetes", n,
             n % 2 ? "maxWeight: 50, stepWeight: 10" : "iterations: 5");
    opworld_apply(&w, text);
}

static const char *phase(int n)
{
    char name[20];

    snprintf(name, sizeof(name), "app-%d", n);
    return opworld_status(&w, name, "phase");
}

/* As the release before would have recorded it. */
static void record_as_before(int n)
{
    char name[20], path[120], body[200], hash[2][CHECKSUM_SIZE], *text;
    cJSON *template;

    snprintf(name, sizeof(name), "app-%d", n);
    template = json_copy(
        json_at(simkube_get(w.k, "apps", "deployments", "test", name), "spec", "template", NULL));
    json_set(json_get(template, "metadata"), "creationTimestamp", cJSON_CreateNull());
    text = json_print_sorted(template);
    checksum_encode(fnv1a_32_text(FNV1A_32_INIT, text), hash[0]);
    checksum_encode(fnv1a_32_text(fnv1a_32_text(FNV1A_32_INIT, "2"), text), hash[1]);
    snprintf(path, sizeof(path), "/apis/flagger.app/v1beta1/namespaces/test/canaries/%s", name);
    opworld_patch(&w, path, "{\"metadata\":{\"annotations\":{\"coalmine.dev/state\":null}}}");
    snprintf(path + strlen(path), sizeof(path) - strlen(path), "/status");
    snprintf(body, sizeof(body), "{\"status\":{\"lastAppliedSpec\":\"cm%s%s\"}}", hash[0], hash[1]);
    opworld_patch(&w, path, body);
    free(text);
    json_free(template);
}

/*
 * 0: the operator is started anew after the upgrade; 1: it lives through it; 2: it is a newer
 * release as well, which finds what the one before has recorded, and is upgraded under later.
 */
START_TEST(an_upgrade_of_the_server_is_no_release)
{
    opworld_init(&w, 11);
    w.print = PRINT_OLD;
    for (int n = 0; n < AT_REST + UNDER_WAY; n++)
        install(n);
    opworld_run_for(&w, 60000);
    for (int n = 0; n < UNDER_WAY; n++) {
        char name[20];

        snprintf(name, sizeof(name), "app-%d", n);
        opworld_set_image(&w, name, "app:2");
    }
    opworld_run_for(&w, 25000);
    for (int n = 0; n < AT_REST + UNDER_WAY; n++) {
        ck_assert_str_eq(phase(n), n < UNDER_WAY ? "Progressing" : "Initialized");
        if (_i == 2)
            record_as_before(n);
    }
    strbuf_clear(&w.log);
    if (_i == 0)
        w.print = PRINT_NEW;
    else
        w.upgraded_ms = w.now_ms + 15000;
    opworld_run_for(&w, 60000);
    opworld_run_for(&w, 60000); /* and once more, by a process that knows nothing else */
    ck_assert_int_eq(w.print, PRINT_NEW);
    ck_assert(!opworld_said(&w, "New revision detected"));
    for (int n = 0; n < AT_REST + UNDER_WAY; n++)
        ck_assert_str_eq(phase(n), n < UNDER_WAY ? "Succeeded" : "Initialized");
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/app-8",
                  "{\"metadata\":{\"annotations\":{\"a\":\"b\"}}}");
    opworld_run_for(&w, 25000);
    ck_assert_str_eq(phase(8), "Initialized");
    opworld_set_image(&w, "app-9", "app:2");
    opworld_run_for(&w, 25000);
    ck_assert_str_eq(phase(9), "Progressing");
    opworld_release(&w);
}
END_TEST

/* ---- a restored backup ---- */

static struct simkube *backup, *lost;

static void restore(struct opworld *v)
{
    lost = v->k;
    v->k = simkube_fork(backup, 12);
    simkube_advance(v->k, v->start_ms + v->now_ms);
    task_sleep(v->tasks, 20000);
    opworld_set_image(v, "app-1", "app:3");
}

START_TEST(after_a_restored_backup_the_operator_stops_and_the_next_one_goes_on)
{
    char name[WORKLOAD_HASH_SIZE];

    opworld_init(&w, 11);
    install(1);
    install(2);
    opworld_run_for(&w, 60000);
    backup = simkube_fork(w.k, 11);
    install(3);
    opworld_set_image(&w, "app-1", "app:2");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(phase(1), "Succeeded");
    snprintf(name, sizeof(name), "%s", opworld_status(&w, "app-1", "lastPromotedSpec"));
    strbuf_clear(&w.log);
    w.later = restore;
    w.later_ms = 30000;
    opworld_run_for(&w, 200000);
    ck_assert(opworld_said(&w, "state went back"));
    ck_assert(!opworld_said(&w, "New revision detected")); /* it has stopped by itself */
    opworld_run_for(&w, 200000);
    ck_assert(!opworld_said(&w, "app-3.test"));
    ck_assert_str_eq(phase(2), "Initialized");
    ck_assert_str_eq(phase(1), "Succeeded");
    ck_assert(opworld_said(&w, "New revision detected! Scaling up app-1.test"));
    ck_assert(!opworld_said(&w, "app-2.test")); /* nobody has touched it */
    ck_assert_str_ne(opworld_status(&w, "app-1", "lastPromotedSpec"), name);
    simkube_free(lost);
    simkube_free(backup);
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    GROUP("hashes"),
    TEST_EACH(a_revision_is_what_is_said_not_how, prints),
    TEST_EACH(a_recorded_revision_keeps_its_name, recorded),
    TEST(who_left_the_generation_alone_has_changed_nothing),
    TEST(what_a_newer_server_fills_in_is_learned),
    TEST(a_service_has_no_generation),
    GROUP("upgrades"),
    TEST_TIMES(an_upgrade_of_the_server_is_no_release, 3),
    TEST(after_a_restored_backup_the_operator_stops_and_the_next_one_goes_on),
};

int main(void)
{
    return suite_run("revisions", tests, COUNT(tests));
}
