/* The dashboard's cache of a user's permissions. */
#include "tools/status/access.h"

#include <check.h>

#include "tests/support/script.h"
#include "tests/support/suite.h"

#define ALLOWED "{\"status\":{\"allowed\":true}}"
#define DENIED "{\"status\":{\"allowed\":false}}"

/* The names "an" and "c0" have the same hash, so these questions share a slot. */
static const struct access first = {"patch", "flagger.app", "canaries", "", "shop", "an"};
static const struct access second = {"patch", "flagger.app", "canaries", "", "shop", "c0"};

static struct script script;
static struct access_memory *memory;
static bool interrupts;

/* Answer from the script. If `interrupts` is set, another task asks the second question first. */
static int perform(void *self, const struct http_request *request, struct http_response *response)
{
    if (interrupts) {
        interrupts = false;
        (void)access_may(memory, &second);
    }
    return script.client.perform(self, request, response);
}

START_TEST(a_failed_review_does_not_take_the_answer_of_another)
{
    const struct script_step steps[] = {{.status = 201, .body = DENIED},
                                        {.status = 201, .body = ALLOWED}};
    struct kube_config *config = kube_config_plain("https://api.test/", "token");
    struct kube_client *kube;
    struct http_client http;

    script_init(&script, steps, COUNT(steps));
    http = script.client;
    http.perform = perform;
    kube = kube_client_new(config, &http, &script.clock, NULL);
    memory = access_new(kube);
    ck_assert(!access_may(memory, &first));
    script.mono_ms += 60000;
    interrupts = true;
    ck_assert(!access_may(memory, &first));
    script.mono_ms += 60000;
    ck_assert(access_may(memory, &second)); /* its own expired answer still counts */
    access_free(memory);
    kube_client_free(kube);
    kube_config_free(config);
}
END_TEST

static const struct test tests[] = {
    TEST(a_failed_review_does_not_take_the_answer_of_another),
};

int main(void)
{
    return suite_run("ui access", tests, COUNT(tests));
}
