/* Which Canaries the admission webhook refuses, and what always passes. */
#include <string.h>

#include "tools/admission/review.h"
#include "tests/support/suite.h"

/* JSON with ' for ". */
#define CANARY(metadata, spec, weight)                                                             \
    "{'apiVersion':'flagger.app/v1beta1','kind':'Canary','metadata':{" metadata                    \
    "'name':'shop','namespace':'prod'},"                                                           \
    "'spec':{" spec "'targetRef':{'apiVersion':'apps/"                                             \
    "v1','kind':'Deployment','name':'shop'},'service':{'port':80},"                                \
    "'analysis':{'interval':'1m','threshold':2,'stepWeight':20,'maxWeight':" #weight ","           \
    "'metrics':[{'name':'request-success-rate','interval':'1m','thresholdRange':{'min':99}}]}}}"
#define MILD CANARY("", "", 20)
#define HARMFUL CANARY("", "", 60)
#define NOTE(name, value) "'annotations':{'coalmine.dev/" name "':'" value "'},"
#define IN_PLACE(value) CANARY(NOTE("in-place", value), "'provider':'kubernetes',", 20)
#define RUNNING(type, target)                                                                      \
    "{'status':{'conditions':[{'type':'" type "','status':'True','message':'" target "'}]}}"
#define REVERTS "'revertOnDeletion':true,"
#define PODS(number, spec) CANARY(NOTE("replicas", number), spec, 60)
#define CALLING(url)                                                                               \
    "{'apiVersion':'flagger.app/v1beta1','kind':'Canary','metadata':{'name':'shop'},'spec':{"      \
    "'targetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'shop'},'service':{'port':80}," \
    "'analysis':{'interval':'1m','threshold':2,'stepWeights':[20],'webhooks':[{'name':'smoke',"    \
    "'type':'rollout','url':'" url "','metadata':{'type':'bats','cmd':'smoke.bats'}}]}}}"
#define CREATE(object) "'operation':'CREATE','oldObject':null,'object':" object
#define UPDATE(old, object) "'operation':'UPDATE','oldObject':" old ",'object':" object

/* A millisecond passes with each look. */
static int64_t count_looks(void *self)
{
    return ++*(int64_t *)self;
}

/* `verdict` is "refused", "warned" or "admitted", and `part` stands in the answer. */
static void expect(const char *request, bool warn_only, ms_t deadline_ms, const char *verdict,
                   const char *part)
{
    int64_t looks = 0;
    const struct clock clock = {.self = &looks, .mono_ms = count_looks};
    const struct admission_options options = {
        .canary = {.deviations = PROFILE_DEFAULT, .lenient = true},
        .budget = {.has = {true}, .most = {30}},
        .warn_only = warn_only,
        .clock = &clock};
    struct strbuf text = STRBUF_INIT, out = STRBUF_INIT;
    const cJSON *response, *warning;
    cJSON *answer;

    strbuf_addf(
        &text,
        "{'apiVersion':'admission.k8s.io/v1','kind':'AdmissionReview','request':{'uid':'7',%s}}",
        request);
    for (char *quote = text.data; (quote = strchr(quote, '\'')) != NULL;)
        *quote = '"';
    ck_assert(admission_review(&options, text.data, text.len, deadline_ms, &out));
    answer = json_parse(out.data, out.len, NULL);
    response = json_get(answer, "response");
    warning = cJSON_GetArrayItem(json_get(response, "warnings"), 0);
    ck_assert_pstr_eq(json_str(response, "uid"), "7");
    ck_assert_msg(strcmp(!json_bool(response, "allowed", false) ? "refused"
                         : warning                              ? "warned"
                                                                : "admitted",
                         verdict) == 0 &&
                      strstr(out.data, part),
                  "%s", out.data);
    json_free(answer);
    strbuf_release(&text);
    strbuf_release(&out);
}

/* clang-format off */
static const struct {
    const char *request, *verdict, *part;
} requests[] = {
    {CREATE(MILD), "admitted", ""},
    {CREATE(HARMFUL), "refused", "more than 30% [max-weight]: 0s deploy; 1m 20%; 2m 40%; 3m a check fails at 40%"},
    {CREATE(CANARY("", "", 120)), "refused", ".spec.analysis.maxWeight: "},
    {CREATE(CANARY("", "'suspend':true,", 60)), "refused", "[max-weight]"},
    {CREATE("{'apiVersion':'flagger.app/v1beta1','kind':'Canary','spec':7}"), "refused", "[CM"},
    {CREATE(CALLING("http://flagger-loadtester/")), "refused", "[CM507]"},
    {CREATE(CALLING("http://test-runner/run")), "admitted", ""},
    {UPDATE(RUNNING("Promoted", ""), IN_PLACE("true")), "refused", "cannot change between"},
    {UPDATE(RUNNING("InPlace", "shop"), MILD), "refused", "cannot change between"},
    {UPDATE(RUNNING("InPlace", "cart"), IN_PLACE("true")), "refused", "another Deployment"},
    {UPDATE(RUNNING("InPlace", "shop"), IN_PLACE("true")), "warned", "few pods"},
    {UPDATE(MILD, HARMFUL), "refused", "[max-weight]"},
    {UPDATE(MILD, CANARY("", "'skipAnalysis':true,", 20)), "refused", "no check stops it"},
    {UPDATE(MILD, CANARY(NOTE("watch", "5m"), "", 20)), "refused", "can get 100%"},
    {CREATE(CANARY(NOTE("quick-revert", "1h"), "", 20)), "admitted", ""},
    {CREATE(CANARY(NOTE("quick-revert", "1h"), "", 60)), "refused", "more than 30%"},
    /* what was there before the budget can still be steered and removed */
    {UPDATE(HARMFUL, CANARY(NOTE("command", "abort"), "", 60)), "admitted", ""},
    {UPDATE(HARMFUL, CANARY(NOTE("state", "{}") "'finalizers':['finalizer.flagger.app'],", "", 60)), "admitted", ""},
    {UPDATE(HARMFUL, CANARY("", "'suspend':true,", 60)), "admitted", ""},
    {UPDATE(CANARY("", "'suspend':true,", 60), HARMFUL), "admitted", ""},
    {UPDATE(MILD, CANARY("'deletionTimestamp':'2026-01-01T00:00:00Z',", "", 60)), "admitted", ""},
    {UPDATE(MILD, HARMFUL) ",'subResource':'status'", "admitted", ""},
    {"'operation':'DELETE','object':null,'oldObject':" HARMFUL, "admitted", ""},
    {CREATE("{'apiVersion':'v1','kind':'Pod'}"), "admitted", ""},
    /* two edits protect production, and pass if nothing comes with them */
    {UPDATE(HARMFUL, CANARY("", REVERTS, 60)), "warned", "[max-weight]"},
    {UPDATE(PODS("4", ""), PODS("20", "")), "warned", "[max-weight]"},
    {UPDATE(PODS("4", "'revertOnDeletion':false,"), PODS("20", REVERTS)), "warned", "[max-weight]"},
    {UPDATE(MILD, CANARY("", REVERTS, 20)), "admitted", ""},
    {UPDATE(HARMFUL, CANARY("", REVERTS, 80)), "refused", "[max-weight]"},
    {UPDATE(CANARY("", REVERTS, 60), HARMFUL), "refused", "[max-weight]"},
    {UPDATE(PODS("20", ""), PODS("4", REVERTS)), "refused", "[max-weight]"},
    {UPDATE(PODS("4", ""), PODS("9999999999", "")), "refused", "not a number of pods"},
    {UPDATE(HARMFUL, PODS("4", "")), "refused", "[max-weight]"},
    {CREATE(CANARY("", REVERTS, 60)), "refused", "[max-weight]"},
    /* a stop passes whatever comes with it, but only once */
    {UPDATE(MILD, CANARY("", "'suspend':true,", 60)), "warned", "[max-weight]"},
    {UPDATE(MILD, CANARY(NOTE("command", "{\\'command\\':\\'pause\\'}"), "", 60)), "warned", "[max-weight]"},
    {UPDATE(CANARY(NOTE("command", "abort"), "", 20), CANARY(NOTE("command", "abort"), "", 60)), "refused", ""},
    {UPDATE(MILD, CANARY(NOTE("command", "promote"), "", 60)), "refused", ""},
};
/* clang-format on */

START_TEST(only_a_changed_policy_is_refused)
{
    expect(requests[_i].request, false, MS_NEVER, requests[_i].verdict, requests[_i].part);
}
END_TEST

START_TEST(a_review_that_takes_too_long_admits_with_a_warning)
{
    expect(CREATE(HARMFUL), false, 0, "warned", "time is up");
    expect(CREATE(MILD), false, 3, "warned", "time is up"); /* in the middle of the proof */
    expect(UPDATE(HARMFUL, HARMFUL), false, 0, "admitted", "");
}
END_TEST

START_TEST(warn_only_refuses_nothing)
{
    expect(CREATE(HARMFUL), true, MS_NEVER, "warned", "[max-weight]");
}
END_TEST

#define LONG "0123456789012345678901234567890123456789"
static const char *const passwords[] = {
    "ftp://ann:hush@server/",       "ann:hush@server/",
    "http://ann:hush hush@server/", ("http://ann:hush" LONG LONG "@s /"),
    "http://ann:hush%zz@server/",   "http://server/ ?token=hush12345",
};
static struct strbuf logged;

static void log_line(const char *line)
{
    strbuf_adds(&logged, line);
}

START_TEST(the_password_of_a_refused_address_is_neither_logged_nor_answered)
{
    int64_t looks = 0;
    const struct clock clock = {.self = &looks, .mono_ms = count_looks};
    const struct admission_options options = {.clock = &clock, .log = log_line};
    struct strbuf text = STRBUF_INIT, out = STRBUF_INIT;

    strbuf_addf(&text,
                "{'request':{'uid':'7','operation':'CREATE','object':{'kind':'Canary','apiVersion':"
                "'flagger.app/v1beta1','metadata':{'name':'shop'},'spec':{'metricsServer':'%s',"
                "'targetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'shop'},'service':"
                "{'port':80},'analysis':{'iterations':1,'webhooks':[{'name':'a','url':'%s'}]}}}}}",
                passwords[_i], passwords[_i]);
    for (char *quote = text.data; (quote = strchr(quote, '\'')) != NULL;)
        *quote = '"';
    ck_assert(admission_review(&options, text.data, text.len, MS_NEVER, &out));
    ck_assert_msg(strstr(strbuf_str(&logged), "CM501"), "%s", out.data);
    ck_assert_msg(!strstr(logged.data, "hush") && !strstr(out.data, "hush"), "%s", logged.data);
    strbuf_release(&text);
    strbuf_release(&out);
    strbuf_release(&logged);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(the_password_of_a_refused_address_is_neither_logged_nor_answered, passwords),
    TEST_EACH(only_a_changed_policy_is_refused, requests),
    TEST(a_review_that_takes_too_long_admits_with_a_warning),
    TEST(warn_only_refuses_nothing),
};

int main(void)
{
    return suite_run("admission", tests, COUNT(tests));
}
