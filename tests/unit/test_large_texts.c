/*
 * No text of a Canary or a template crashes the operator, or takes much of its memory. The operator
 * has its real stack size, and a good Canary beside the bad one must be released.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "adapters/base/asan.h"
#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define GROWTH_KIB_MAX (48L << 10) /* with the simulated cluster; the chart allows 128 MiB */
#define SERIES(words) "coalmine.dev/series: 'http_requests_total " words "'"
#define IN_PLACE "coalmine.dev/in-place: 'true'"
#define RATE "{name: request-success-rate, thresholdRange: {max: 100}},"
#define OWN "{name: m@, templateRef: {name: m}, thresholdRange: {max: 100}},"
#define PODS "a{pod=~\"{{ pods }}\"}"
#define DOUBLED(times) "{{ $a := \"x\" }}<" #times "~{{ $a = print $a $a }}>"
#define DEEP "nested too deeply"
#define TOO_MUCH "the template does too much"

/* <N~text> stands for N copies of the text, and @ in it for the number of the copy. */
/* clang-format off */
static const struct large_text {
    const char *annotations, *metrics, *query;
    const char *refusal; /* NULL = it is released */
} texts[] = {
    {SERIES("ignore.path=/m<1000~*>"), RATE, "1", NULL},
    {SERIES("ignore.path=<300~/path-@,>/last"), RATE, "1", NULL},
    {SERIES("ignore.path=/m<100000~*>"), RATE, "1", "longer than 4096 bytes"},
    {SERIES("<250~ only.a@=b>"), RATE, "1", NULL},
    {SERIES("ignore.path=/m<4000~*>"), "<12~{name: request-4xx-rate, thresholdRange: {max: 100}},>", "1", NULL},
    {SERIES("ignore.path=<300~/path-@,>/last"), "<900~" RATE ">", "1", "more than 12 metrics"},
    {"<4000~coalmine.dev/judge.a@: x,>", OWN, "1", "has no metric"},
    {IN_PLACE, OWN, "sum(a{pod=~\"{{ pods }}\", pod=~\"<3000~web-@|>.*\"})", NULL},
    {IN_PLACE, OWN, "sum(a{pod=~\"{{ pods }}\", pod=~\"(a{1,1000}){1,100}\"})", NULL},
    {IN_PLACE, OWN, "<62~abs(>a{pod=~\"{{ pods }}\", b=~\"<200~(>a<200~)>\"}<62~)>", NULL},
    {IN_PLACE, OWN, "<255~1 + >" PODS, NULL},
    {IN_PLACE, OWN, "<255~1 ^ >" PODS, NULL},
    {IN_PLACE, OWN, "<30000~1^>" PODS, NULL},
    {IN_PLACE, OWN, "<60000~->" PODS, NULL},
    {IN_PLACE, OWN, "<30000~(>" PODS, NULL},
    {IN_PLACE, OWN, "f({{ range 9000 }}<12~a,>{{ end }}" PODS ")", NULL},
    {IN_PLACE, OWN, "f({{ range 9000 }}<8~\"\",>{{ end }}" PODS ")", NULL},
    {"", OWN, "{{ <30000~(> }}", DEEP},
    {"", OWN, "{{ if 0 }}<4000~{{ else if 0 }}>{{ end }}1", DEEP},
    {"", OWN, "{{ 1<9000~|print> }}", NULL},
    {"", OWN, "{{ $<30000~.a> }}", DEEP},
    {"", OWN, "{{ define \"a\" }}{{ <20~print (>1<20~)> }}{{ template \"a\" }}{{ end }}{{ template \"a\" }}", DEEP},
    {"", OWN, DOUBLED(21) "{{ print<60~ $a> }}", TOO_MUCH},
    {"", OWN, DOUBLED(17) "{{ range 9000 }}{{ $b := print $a }}{{ end }}1", TOO_MUCH},
    {"", "{name: m, templateRef: {name: m}, templateVariables: {a: '<20000~b>'}}", "{{ print<60~ variables> }}", TOO_MUCH},
    {"", "<3~" OWN ">", "<12000~{{1}}>", NULL},
    {"", "<5~" OWN ">", "{{ range 200 }}<1000~1>{{ end }}", NULL},
    {"", "<23~" OWN ">", "{{ range 200 }}<1000~1>{{ end }}", "too large together"},
};
/* clang-format on */

static void add_expanded(struct strbuf *out, const char *text)
{
    for (const char *open; (open = strchr(text, '<')) != NULL; text = strchr(open, '>') + 1) {
        char *part;
        const long count = strtol(open + 1, &part, 10);

        strbuf_add(out, text, (size_t)(open - text));
        for (long n = 0; n < count; n++) {
            for (const char *c = part + 1; *c != '>'; c++) {
                if (*c == '@')
                    strbuf_addf(out, "%ld", n);
                else
                    strbuf_addc(out, *c);
            }
        }
    }
    strbuf_adds(out, text);
}

static void add_manifests(struct strbuf *out, const struct large_text *t)
{
    char *yaml = build_text(
        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: bad, namespace: test},\n"
        " spec: {replicas: 4, selector: {matchLabels: {app: bad}}, template: {\n"
        "  metadata: {labels: {app: bad}}, spec: {containers: [{name: c, image: 'bad:1'}]}}}}\n"
        "---\n{apiVersion: flagger.app/v1beta1, kind: MetricTemplate,\n"
        " metadata: {name: m, namespace: test},\n"
        " spec: {provider: {type: prometheus, address: 'http://prometheus:9090'}, query: '%s'}}\n"
        "---\n{apiVersion: flagger.app/v1beta1, kind: Canary,\n"
        " metadata: {name: bad, namespace: test, annotations: {%s}},\n"
        " spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, name: "
        "bad},\n"
        "  service: {port: 80}, analysis: {interval: 10s, threshold: 1, %s, metrics: [%s]}}}\n",
        t->query, t->annotations,
        strstr(t->annotations, "in-place") ? "stepWeights: [25, 50]" : "iterations: 2", t->metrics);

    add_expanded(out, yaml);
    free(yaml);
}

static long peak_kib(void)
{
    struct rusage usage;

    ck_assert_int_eq(getrusage(RUSAGE_SELF, &usage), 0);
    return usage.ru_maxrss;
}

START_TEST(a_large_text_harms_only_its_own_canary)
{
    const struct large_text *t = &texts[_i];
    struct strbuf yaml = STRBUF_INIT;
    static struct opworld w;
    long before;

    opworld_init(&w, 1);
    w.stack_bytes = OPERATOR_STACK_BYTES;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    add_manifests(&yaml, t);
    opworld_apply(&w, strbuf_str(&yaml));
    before = peak_kib();
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_set_image(&w, "bad", "bad:2");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    if (t->refusal)
        ck_assert_msg(opworld_said(&w, t->refusal), "%.1000s", strbuf_str(&w.log));
    else
        ck_assert_str_eq(opworld_status(&w, "bad", "phase"), "Succeeded");
    ck_assert(HAS_ASAN || peak_kib() - before < GROWTH_KIB_MAX);
    strbuf_release(&yaml);
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_large_text_harms_only_its_own_canary, texts),
};

int main(void)
{
    return suite_run("large texts", tests, COUNT(tests));
}
