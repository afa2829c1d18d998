#include "tests/support/user.h"

#include <check.h>
#include <string.h>

#include "testbed/simkube/controllers.h"
#include "tools/client/status_print.h"
#include "tools/status/detail.h"
#include "tools/status/pods.h"

#define POD_START_MS 25000
#define GLANCE_MS 2000
#define PATIENCE_MS 900000

static struct opworld *world;
static struct kube_client *kube;
static struct strbuf screen;
static void (*script)(void);
static bool (*pod_hook)(const cJSON *pod);
static bool has_ended;

static int64_t start_slowly(void *ctx, const cJSON *pod, int64_t otherwise)
{
    (void)ctx;
    (void)otherwise;
    return pod_hook == NULL || pod_hook(pod) ? POD_START_MS : -1;
}

static void run_script(struct opworld *w)
{
    struct kube_config *config = kube_config_plain("http://api", NULL);

    kube = kube_client_new(config, &w->api, &w->clock, NULL);
    script();
    kube_client_free(kube);
    kube_config_free(config);
    has_ended = w->dead = true;
}

void user_acts(struct opworld *w, void (*acts)(void))
{
    world = w;
    script = acts;
    pod_hook = NULL;
    has_ended = false;
    simkube_set_world(w->k, &(struct simkube_world){.pod_start_ms = start_slowly});
    w->later = run_script;
    w->later_ms = 1;
    w->ends_when_dead = true;
    (void)opworld_run(w, w->now_ms + INT64_C(8) * PATIENCE_MS);
    ck_assert(has_ended);
    strbuf_release(&screen);
}

void user_watches_pods(bool (*hook)(const cJSON *pod))
{
    pod_hook = hook;
}

void user_waits(int64_t ms)
{
    cond_notify(world->tasks, &world->moved);
    ck_assert_int_eq(task_sleep(world->tasks, ms), 0);
}

const char *user_status(void)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = world->start_ms + world->now_ms};
    cJSON *canary = json_copy(simkube_get(world->k, "flagger.app", "canaries", "test", "podinfo"));
    cJSON *pods, *detail;
    struct outlook o;

    ck_assert_int_eq(outlook_read(&o, &options, canary, NULL), 0);
    pods = pods_build(&o, kube);
    pods_name_holder(&o, pods);
    obstacles_look_at_target(&o, kube);
    detail = detail_build(&o, NULL, NULL);
    detail_add_pods(detail, &o, pods);
    strbuf_clear(&screen);
    status_print_one(&screen, detail, &(struct client_status_form){.now_ms = options.now_ms});
    json_free(detail);
    json_free(pods);
    outlook_release(&o);
    json_free(canary);
    return strbuf_str(&screen);
}

void user_awaits(const char *words)
{
    for (int64_t waited_ms = 0; !strstr(user_status(), words); waited_ms += GLANCE_MS) {
        ck_assert_msg(waited_ms < PATIENCE_MS, "no '%s' in:\n%s", words, strbuf_str(&screen));
        user_waits(GLANCE_MS);
    }
}

void user_sends(const char *name, const char *command)
{
    const struct command_order order = {
        .command = command, .who = "ann", .why = "", .now_ms = world->start_ms + world->now_ms};
    struct kube_error error;

    ck_assert_int_eq(operator_command(kube, "test", name, &order, &error), 0);
    user_waits(5000);
}
