/*
 * What a long wait costs. A release waits a week at a manual step, with a check every minute, in
 * the simulated cluster. The figures are the growth of the heap after the first day, and the heap
 * that `coalmine why` needs to read the release from its flight record.
 */
#include <malloc.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/flight/flight.h"
#include "adapters/flight/releases.h"
#include "adapters/operator/operator.h"
#include "bench/figure.h"
#include "testbed/simkube/simworld.h"
#include "testbed/swarm/swarm.h"

#define DEPLOYMENTS "/apis/apps/v1/namespaces/test/deployments"

struct bench {
    struct simkube *k;
    struct simworld *world;
    struct flight *flight; /* or NULL */
    long queries;
    double growth_kib;
};

static void require(bool ok, const char *error)
{
    if (ok)
        return;
    fprintf(stderr, "bench_wait: %s\n", error);
    exit(4);
}

static double heap_kib(void)
{
    const struct mallinfo2 heap = mallinfo2();

    return (double)(heap.uordblks + heap.hblkhd) / 1024;
}

static void request(struct bench *b, bool patches, const char *target, const char *body)
{
    const struct simkube_request req = {.user = "admin",
                                        .method = patches ? "PATCH" : "POST",
                                        .target = target,
                                        .content_type =
                                            patches ? "application/merge-patch+json" : NULL,
                                        .body = body,
                                        .body_len = strlen(body)};
    struct simkube_reply reply;

    simkube_call(b->k, simkube_now(b->k), &req, &reply);
    require(reply.status < 300, strbuf_str(&reply.body));
    simkube_reply_release(&reply);
}

static int answer_query(void *ctx, const struct http_request *req, struct http_response *response)
{
    static const char body[] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                               "\"result\":[{\"metric\":{},\"value\":[1,\"100\"]}]}}";

    (void)req;
    ((struct bench *)ctx)->queries++;
    return simworld_respond(response, 200, "application/json", body, strlen(body));
}

/* The simulated cluster shares the heap, so it forgets its history first. */
static double heap_after(struct bench *b, int64_t ms)
{
    task_sleep(simworld_tasks(b->world), ms);
    simkube_compact(b->k);
    return heap_kib();
}

static void release_and_wait(struct bench *b)
{
    double first_day;

    request(b, false, DEPLOYMENTS,
            "{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"app\"},"
            "\"spec\":{\"selector\":{\"matchLabels\":{\"app\":\"app\"}},\"template\":{\"metadata\":"
            "{\"labels\":{\"app\":\"app\"}},\"spec\":{\"containers\":"
            "[{\"name\":\"app\",\"image\":\"app:1\"}]}}}}");
    request(b, false, "/apis/flagger.app/v1beta1/namespaces/test/canaries",
            "{\"apiVersion\":\"flagger.app/v1beta1\",\"kind\":\"Canary\",\"metadata\":{\"name\":"
            "\"app\",\"annotations\":{\"coalmine.dev/step-lengths\":\"promotion=manual\"}},"
            "\"spec\":{\"targetRef\":{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"name\":"
            "\"app\"},\"service\":{\"port\":80},\"analysis\":{\"interval\":\"1m\",\"threshold\":2,"
            "\"iterations\":2,\"metrics\":[{\"name\":\"request-success-rate\","
            "\"thresholdRange\":{\"min\":99}}]}}}");
    task_sleep(simworld_tasks(b->world), 300000);
    request(b, true, DEPLOYMENTS "/app",
            "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"release\":\"2\"}}}}}");
    first_day = heap_after(b, DAY_MS);
    b->growth_kib = heap_after(b, 6 * DAY_MS) - first_day;
    require(b->queries >= 10000, "the release was not checked every minute");
}

static void operate(void *arg)
{
    struct bench *b = arg;
    const struct clock *clock = simworld_clock(b->world);
    struct http_client *http = simworld_client(b->world, "admin");
    struct kube_config *config = kube_config_plain(SIMWORLD_API, NULL);
    const struct operator_options options = {
        .tasks = simworld_tasks(b->world),
        .clock = clock,
        .kube = kube_client_new(config, http, clock, &(struct kube_client_options){.qps = 100}),
        .config = config,
        .web = http,
        .flight = b->flight,
        .deviations = PROFILE_DEFAULT,
        .mesh_provider = "kubernetes",
        .metrics_server = "http://prometheus"};
    struct controller *op = operator_new(&options);

    operator_start(op);
    release_and_wait(b);
    operator_stop(op, 0);
    while (!operator_has_ended(op))
        task_sleep(options.tasks, 100);
    operator_free(op);
    kube_client_free(options.kube);
    kube_config_free(config);
}

static double run_week(struct flight *flight)
{
    struct swarm *from = swarm_new();
    struct bench b = {.k = simkube_fork(swarm_cluster(from), 1), .flight = flight};

    b.world =
        simworld_new(&(struct simworld_options){.kube = b.k, .elsewhere = answer_query, .ctx = &b});
    task_spawn(simworld_tasks(b.world), operate, &b);
    require(simworld_run(b.world) == 0, "the simulation did not end");
    simworld_free(b.world);
    simkube_free(b.k);
    swarm_free(from);
    return b.growth_kib;
}

static void record_week(const char *path)
{
    struct strbuf names = STRBUF_INIT;
    struct flight_process process = {.version = COALMINE_VERSION,
                                     .identity = "bench",
                                     .profile = "default",
                                     .mesh_provider = "kubernetes"};
    const struct flight_options options = {.path = path, .waiting_bytes = (size_t)256 << 20};
    struct flight *flight = NULL;
    char error[600] = "";

    for (int d = 0; d < DECISION_COUNT; d++)
        strbuf_addf(&names, "%s%s", d ? "," : "", deviation_name((enum deviation)d));
    process.deviations = strbuf_str(&names);
    require(flight_open(&options, &process, &flight, error, sizeof error) == 0, error);
    (void)run_week(flight);
    flight_close(flight);
    strbuf_release(&names);
}

static bool print_heap(void *before_kib, const struct recorded_release *release)
{
    if (release->is_release)
        figure_at_most("why-wait-week-memory", heap_kib() - *(double *)before_kib, "KiB", NO_LIMIT,
                       4096);
    return true;
}

int main(void)
{
    char path[] = "/tmp/coalmine-wait-XXXXXX", error[600] = "";
    const int fd = mkstemp(path);
    sqlite3 *db = NULL;
    double before_kib;

    require(fd >= 0 && close(fd) == 0, "cannot create a file in /tmp");
    /* The count includes blocks that malloc keeps for reuse, which vary by some 20 KiB. */
    figure_at_most("operator-wait-week-growth", run_week(NULL), "KiB", NO_LIMIT, 32);
    record_week(path);
    before_kib = heap_kib();
    require(flight_open_read(path, &db, error, sizeof error) == 0, error);
    require(releases_read(db, &(struct replay_choice){0}, print_heap, &before_kib, error,
                          sizeof error) == 0,
            error);
    sqlite3_close(db);
    unlink(path);
    return 0;
}
