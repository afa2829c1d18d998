/* The dashboard's simulator stops at a size, and says so. It shares the operator's 128 MiB. */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "adapters/base/asan.h"
#include "adapters/base/json_build.h"
#include "tests/support/suite.h"
#include "tools/ui/play.h"

#define GROWTH_KIB_MAX (36L << 10) /* two simulations run at once */
#define STOPS "the simulator stops at 4 MiB"

static const struct simulation {
    const char *interval, *watch;
    int metrics, name_length, aliases;
    const char *why; /* NULL = it is simulated */
} simulations[] = {
    {"1m", "24h", 3, 1, 0, NULL},
    {"10s", "24h", 1, 1, 0, STOPS},
    {"10s", "24h", 20, 1, 0, STOPS},
    {"10s", "2h", 1, 100000, 0, STOPS},
    {"1m", "5m", 1, 50000, 2000, "larger than 1 MiB"},
};

static char *question_of(const struct simulation *s)
{
    struct strbuf yaml = STRBUF_INIT;
    cJSON *question;
    char *text;

    strbuf_addf(
        &yaml,
        "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, "
        "annotations: {coalmine.dev/watch: %s}}, spec: {provider: istio, targetRef: "
        "{apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: %s, "
        "threshold: 2, stepWeights: [10], webhooks: [{name: &long h%0*d, url: 'http://127.0.0.1:1/'}], metrics: [",
        s->watch, s->interval, s->name_length, 0);
    for (int i = 0; i < s->metrics; i++)
        strbuf_adds(&yaml, "{name: request-success-rate, thresholdRange: {min: 50}},");
    strbuf_adds(&yaml, "]}, service: {port: 80, hosts: [web");
    for (int i = 0; i < s->aliases; i++)
        strbuf_adds(&yaml, ", *long");
    strbuf_adds(&yaml, "]}}}");
    question = build_object("yaml", build_str(strbuf_str(&yaml)), NULL);
    text = json_print(question);
    json_free(question);
    strbuf_release(&yaml);
    return text;
}

START_TEST(a_simulation_fits_beside_the_operator)
{
    const struct simulation *s = &simulations[_i];
    char *question = question_of(s);
    struct strbuf out = STRBUF_INIT;
    struct rusage before, after;
    cJSON *answer;

    ck_assert_int_eq(getrusage(RUSAGE_SELF, &before), 0);
    ck_assert_int_eq(play_answer(&out, NULL, question, strlen(question)), 200);
    ck_assert_int_eq(getrusage(RUSAGE_SELF, &after), 0);
    ck_assert(HAS_ASAN || after.ru_maxrss - before.ru_maxrss < GROWTH_KIB_MAX);
    answer = json_parse(out.data, out.len, NULL);
    ck_assert(cJSON_IsArray(json_get(answer, "findings")));
    ck_assert(cJSON_IsObject(json_get(answer, "run")) == (s->why == NULL));
    ck_assert_msg(!s->why || strstr(json_text(answer, "why"), s->why), "%.300s",
                  json_text(answer, "why"));
    json_free(answer);
    strbuf_release(&out);
    free(question);
}
END_TEST

static const struct test tests[] = {
    GROUP("simulations", .timeout_s = 300),
    TEST_EACH(a_simulation_fits_beside_the_operator, simulations),
};

int main(void)
{
    return suite_run("large simulations", tests, COUNT(tests));
}
