/* No metric is asked sooner than half an interval after the routes gave the canary more users. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define HALF_INTERVAL_MS 5000
#define LATE_MS 8000

static const struct way {
    const char *name, *analysis, *watch;
    int steps;
} strategies[] = {
    {"weights", OPWORLD_STEPS, NULL, 2},
    {"weights and a mirror", OPWORLD_STEPS "    mirror: true\n", NULL, 3},
    {"weights and a watch", OPWORLD_STEPS, "20s", 3},
    {"blue/green", OPWORLD_BLUE_GREEN, NULL, 1},
    {"blue/green and a mirror", OPWORLD_BLUE_GREEN "    mirror: true\n", NULL, 2},
    {"A/B", OPWORLD_BLUE_GREEN "    match: [{headers: {x-canary: {exact: insider}}}]\n", NULL, 1},
};

enum trouble { CRASH, CRASH_OF_THE_LEADER, LATE_WRITE, TROUBLE_COUNT };

static struct opworld w;
static struct http_client api, web;
static struct life {
    const struct way *strategy;
    enum trouble trouble;
    int at_step, steps, checks;
    int64_t share, stepped_ms;
    char *late_body;
} life;

/* Twice the canary's weight, or 1 for a mirror. */
static int64_t share_in(const cJSON *service)
{
    const cJSON *rule = cJSON_GetArrayItem(json_at(service, "spec", "http", NULL), 0);
    const int64_t weight = json_int(cJSON_GetArrayItem(json_get(rule, "route"), 1), "weight", 0);

    return weight > 0 ? 2 * weight : json_get(rule, "mirror") != NULL;
}

static void look_at_routes(void)
{
    const int64_t share =
        share_in(simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo"));

    if (share > life.share) {
        life.stepped_ms = w.now_ms;
        life.steps++;
    }
    life.share = share;
}

static bool takes_a_step(const struct http_request *req)
{
    cJSON *service = req->body && strstr(req->url, "/virtualservices/")
                         ? json_parse(req->body, req->body_len, NULL)
                         : NULL;
    const bool takes = share_in(service) > life.share;

    json_free(service);
    return takes;
}

static void write_late(void *path)
{
    w.clock.sleep_ms(w.clock.self, LATE_MS);
    ck_assert_int_eq(opworld_try(&w, "PUT", path, life.late_body), 200);
    look_at_routes();
    free(life.late_body);
    free(path);
}

static int troubled_api(void *self, const struct http_request *req, struct http_response *ret)
{
    int code;

    if (life.steps + 1 == life.at_step && takes_a_step(req)) {
        life.at_step = 0;
        if (life.trouble == LATE_WRITE) {
            life.late_body = strndup(req->body, req->body_len);
            task_spawn(w.tasks, write_late, strdup(strstr(req->url, "/apis/")));
            return -ETIMEDOUT;
        }
        w.kill_at = 1;
    }
    code = api.perform(self, req, ret);
    look_at_routes();
    return code;
}

static int metric_server(void *self, const struct http_request *req, struct http_response *ret)
{
    if (strstr(req->url, "istio_requests_total") && life.share > 0) {
        life.checks++;
        ck_assert_msg(w.now_ms - life.stepped_ms >= HALF_INTERVAL_MS,
                      "%s: step %d was judged after %d ms", life.strategy->name, life.steps,
                      (int)(w.now_ms - life.stepped_ms));
    }
    return web.perform(self, req, ret);
}

static void play(const struct way *s, enum trouble trouble, int at_step)
{
    opworld_init(&w, 5);
    opworld_install(&w, "istio", s->analysis);
    if (s->watch)
        opworld_annotate(&w, "watch", s->watch);
    w.options.leader_election = trouble == CRASH_OF_THE_LEADER;
    w.options.identity = "first";
    opworld_run_for(&w, 60000);
    life = (struct life){.strategy = s, .trouble = trouble, .at_step = at_step};
    api = w.api;
    web = w.web;
    w.api.perform = troubled_api;
    w.web.perform = metric_server;
    w.kill_after = w.ends_when_dead = true;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    ck_assert(opworld_run(&w, w.now_ms + 250000) == (trouble != LATE_WRITE));
    w.kill_at = 0;
    w.options.identity = "second";
    opworld_run_for(&w, 250000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(life.at_step, 0);
    ck_assert_int_eq(life.steps, s->steps);
    ck_assert_int_ge(life.checks, s->steps);
    opworld_release(&w);
}

START_TEST(a_step_that_the_status_lacks_gets_its_time)
{
    const struct way *s = &strategies[_i / TROUBLE_COUNT];

    for (int step = 1; step <= s->steps; step++)
        play(s, (enum trouble)(_i % TROUBLE_COUNT), step);
}
END_TEST

static const struct test tests[] = {
    TEST_TIMES(a_step_that_the_status_lacks_gets_its_time, COUNT(strategies) * TROUBLE_COUNT),
};

int main(void)
{
    return suite_run("the time of a step", tests, COUNT(tests));
}
