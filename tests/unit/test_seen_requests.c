/*
 * The operator promotes no version on requests that nobody saw. It counts those of a
 * MetricTemplate, leaves probes out, and waits for a scrape of the last step.
 */
#include <stdlib.h>

#include "adapters/base/time.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"
#include "tests/support/user.h"

#define TEMPLATE "/apis/flagger.app/v1beta1/namespaces/test/metrictemplates/own"
#define SHARE(window)                                                                              \
    "100 * sum(rate(http_total{pod=~'{{ pods }}', code!~'5..'}[" window "])) / "                   \
    "sum(rate(http_total{pod=~'{{ pods }}'}[" window "]))"
#define PART(code) "sum(rate(http_total{pod=~'{{ pods }}', code" code "'5..'}[{{ interval }}]))"
#define TWO_PARTS "100 * " PART("!~") " / (" PART("!~") " + (" PART("=~") " or vector(0)))"

/* A service and its Prometheus. Both versions have the same requests. */
static struct service {
    double users_rps, probes_rps;
    double errors;       /* the share of the new version's users that fail */
    bool breaks_at_last; /* all of them fail from the last step on */
    bool users_stopped;  /* they have sent nothing for some minutes */
    int label_status;    /* of the answer to the search for probes; 0 = 200 */
    bool has_burst;      /* one scrape, 45 seconds into the analysis, has many errors */
    bool starts_late;    /* the new version has no series for 40 seconds after its first query */
    bool needs_scrapes;  /* a rate() or increase() has no value without two scrapes */
    ms_t scrape_ms, scrape_offset_ms;
} service;
static struct http_client web;
static int64_t last_step_ms, checked_ms, burst_ms, first_series_ms;

static int64_t wall_ms(void)
{
    return w.start_ms + w.now_ms;
}

static int64_t scraped_ms(void)
{
    return wall_ms() - (wall_ms() + service.scrape_offset_ms) % service.scrape_ms;
}

static int64_t scrapes_since(int64_t since_ms)
{
    return scraped_ms() > since_ms ? (scraped_ms() - since_ms - 1) / service.scrape_ms + 1 : 0;
}

static ms_t window_of(const char *query)
{
    for (const char *at = strchr(query, '['); at; at = strchr(at + 1, '[')) {
        char *unit;
        const long count = strtol(at + 1, &unit, 10);

        if (starts_with(unit, "s]") || starts_with(unit, "m]"))
            return count * (*unit == 's' ? SECOND_MS : MINUTE_MS);
    }
    return MINUTE_MS;
}

static double requests_of(const char *query)
{
    const ms_t window_ms = window_of(query);
    const bool has_users = !service.users_stopped || window_ms > 5 * MINUTE_MS;

    return (has_users * service.users_rps + (strstr(query, "path!~") ? 0 : service.probes_rps)) *
           (double)window_ms / SECOND_MS;
}

static double success_of(const char *query)
{
    const cJSON *status =
        json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status");
    const double users = service.users_stopped ? 0 : service.users_rps;
    const double all = users + (strstr(query, "path!~") ? 0 : service.probes_rps);

    if (strstr(query, "-primary"))
        return 100;
    if (last_step_ms == 0 && json_int(status, "canaryWeight", 0) == 50)
        last_step_ms = json_time(status, "lastTransitionTime");
    checked_ms = wall_ms();
    if (service.has_burst && burst_ms == 0)
        burst_ms = scraped_ms() + 45 * SECOND_MS;
    /* A rate() sees the burst while its window has the scrape before it. */
    if (service.has_burst && wall_ms() >= burst_ms &&
        wall_ms() - window_of(query) < burst_ms - service.scrape_ms)
        return 90;
    /* The series of errors is new, and errors begin a second after the step. */
    if (service.breaks_at_last && last_step_ms > 0 &&
        scrapes_since(last_step_ms + SECOND_MS) >= (strstr(query, "rate(") ? 2 : 1))
        return 0;
    return all > 0 ? 100 - 100 * service.errors * users / all : 100;
}

static double value_of(const char *query)
{
    if (starts_with(query, "vector(time"))
        return (double)wall_ms() / SECOND_MS;
    if (starts_with(query, "max(timestamp("))
        return (double)scraped_ms() / SECOND_MS;
    if (starts_with(query, "max(count_over_time("))
        return (double)scrapes_since(wall_ms() - window_of(query));
    if (starts_with(query, "0 * count(")) /* `path` is the first label */
        return service.probes_rps > 0;
    return strstr(query, "100 *") || strstr(query, "* 100") ? success_of(query)
                                                            : requests_of(query);
}

static bool has_no_series(const char *query)
{
    if (starts_with(query, "max(timestamp(")) /* that of the errors begins with the first one */
        return strstr(query, "code=~") &&
               (last_step_ms == 0 || scrapes_since(last_step_ms + SECOND_MS) == 0);
    if (service.starts_late && strstr(query, "http_total") && !strstr(query, "-primary")) {
        first_series_ms = first_series_ms > 0 ? first_series_ms : wall_ms() + 40 * SECOND_MS;
        return wall_ms() < first_series_ms;
    }
    return service.needs_scrapes && (strstr(query, "rate(") || strstr(query, "increase(")) &&
           scrapes_since(wall_ms() - window_of(query)) < 2;
}

static const char *samples_of(struct arena *arena, const char *query)
{
    double value = 0;

    if (!has_no_series(query))
        value = starts_with(query, "vector(1") ? 1 : value_of(query);
    else if (!strstr(query, "])) or vector(0)"))
        return "";
    return arena_printf(arena, "{\"value\":[%lld,\"%.3f\"]}", (long long)(wall_ms() / SECOND_MS),
                        value);
}

static int prometheus(void *self, const struct http_request *req, struct http_response *ret)
{
    struct arena *arena;
    struct url_query sent;
    const char *query, *body;
    int code;

    if (!strstr(req->url, "/api/v1/query?"))
        return web.perform(self, req, ret);
    arena = arena_new(0);
    url_query_parse(arena, strchr(req->url, '?') + 1, &sent);
    query = sent.items[0].value + strspn(sent.items[0].value, " ");
    body = arena_printf(arena, "{\"data\":{\"result\":[%s]}}", samples_of(arena, query));
    *ret = (struct http_response){};
    code = http_response_fill(
        ret, service.label_status && starts_with(query, "0 * count(") ? service.label_status : 200,
        nullptr, 0, body, strlen(body));
    arena_free(arena);
    return code;
}

static void prepare(struct service s, const char *provider)
{
    service = s;
    service.scrape_ms = s.scrape_ms > 0 ? s.scrape_ms : SECOND_MS;
    web = w.web;
    w.web.perform = prometheus;
    w.hooks_allow = true;
    opworld_install(&w, provider, "    stepWeights: [25, 50]\n");
}

static void use_template(const char *query)
{
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text,
                "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate,"
                " metadata: {name: own, namespace: test},"
                " spec: {provider: {type: prometheus, address: 'http://own'}, query: \"%s\"}}",
                query);
    opworld_apply(&w, strbuf_str(&text));
    strbuf_release(&text);
    opworld_patch(&w, USER_CANARY,
                  "{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"own\",\"interval\":\"1m\","
                  "\"templateRef\":{\"name\":\"own\"},\"thresholdRange\":{\"min\":99}}]}}}");
}

/* Run a release to its end. Returns the seconds from its last step to its last check. */
static int64_t release_ends(const char *phase)
{
    opworld_run_for(&w, 3 * MINUTE_MS);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 30 * MINUTE_MS);
    ck_assert_msg(strcmp(opworld_status(&w, "podinfo", "phase"), phase) == 0, "not %s: %.3000s",
                  phase, strbuf_str(&w.log));
    return (checked_ms - last_step_ms) / SECOND_MS;
}

/* ---- the count of a template ---- */

static const struct service quiet = {.users_rps = 0.25}; /* 100 requests take 400 seconds */

START_TEST(the_last_check_waits_for_the_requests_of_a_template)
{
    start_recording((struct flight_options){});
    prepare(quiet, "istio");
    use_template(SHARE("{{ interval }}"));
    ck_assert_int_ge(release_ends("Succeeded"), 380);
    stop_recording();
    expect_all_the_same();
}
END_TEST

START_TEST(a_template_with_a_fixed_window_waits_for_none)
{
    prepare(quiet, "istio");
    use_template(SHARE("1m"));
    ck_assert_int_le(release_ends("Succeeded"), 20);
}
END_TEST

static void give_template_a_count(struct opworld *world)
{
    opworld_patch(world, TEMPLATE, "{\"spec\":{\"query\":\"" SHARE("{{ interval }}") "\"}}");
}

START_TEST(an_edit_of_the_template_reaches_a_running_release)
{
    start_recording((struct flight_options){});
    prepare(quiet, "istio");
    use_template(SHARE("1m"));
    opworld_run_for(&w, 3 * MINUTE_MS);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = give_template_a_count;
    w.later_ms = 25 * SECOND_MS;
    opworld_run_for(&w, 5 * MINUTE_MS);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    stop_recording();
    expect_all_the_same();
}
END_TEST

/* ---- a rate(), with checks every 10 seconds and scrapes every 15 ---- */

static void prepare_rate(struct service s, const char *query)
{
    s.users_rps = 50;
    s.needs_scrapes = true;
    s.scrape_ms = 15 * SECOND_MS;
    prepare(s, "istio");
    use_template(query);
    opworld_patch(&w, USER_CANARY,
                  "{\"spec\":{\"analysis\":{\"threshold\":3,\"stepWeights\":[5,10,15,20,25,30,50],"
                  "\"metrics\":[{\"name\":\"own\",\"interval\":\"30s\","
                  "\"templateRef\":{\"name\":\"own\"},\"thresholdRange\":{\"min\":99}}]}}}");
}

START_TEST(a_short_burst_fails_checks_for_no_longer_than_the_window_of_a_template)
{
    prepare_rate((struct service){.has_burst = true},
                 _i ? SHARE("{{ interval }}") " or vector(0)" : SHARE("{{ interval }}"));
    release_ends("Succeeded");
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.log), "own 90.00 < 99"));
}
END_TEST

START_TEST(the_zero_of_a_fallback_is_no_first_value)
{
    prepare_rate((struct service){.starts_late = true}, SHARE("{{ interval }}") " or vector(0)");
    release_ends("Succeeded");
}
END_TEST

/* ---- probes ---- */

static const struct probed {
    struct service service;
    const char *phase;
} probed[] = {
    {{.users_rps = 5, .probes_rps = 50, .errors = 0.05}, "Failed"},
    {{.users_rps = 5, .probes_rps = 50}, "Succeeded"},
    {{.users_rps = 0.1, .probes_rps = 50, .errors = 0.5}, "Succeeded"}, /* 90 in 15 minutes */
    {{.users_rps = 5, .probes_rps = 50, .users_stopped = true}, "Succeeded"},
    {{.users_rps = 5, .probes_rps = 50, .errors = 0.05, .label_status = 422}, "Succeeded"},
    {{.users_rps = 5, .probes_rps = 50, .errors = 0.05, .label_status = 503}, "Failed"},
};

START_TEST(probes_count_only_while_other_requests_are_few)
{
    prepare(probed[_i / 2].service, "kubernetes");
    opworld_patch(&w, USER_TARGET, "{\"spec\":{\"replicas\":4}}");
    opworld_annotate(&w, "weight-by", "pods");
    if (_i % 2)
        opworld_annotate(&w, "series", "http_requests_total");
    release_ends(probed[_i / 2].phase);
}
END_TEST

/* ---- checks every 10 seconds, and scrapes every 30 ---- */

enum { PHASES = 6 };

static void prepare_scrapes(int variant, bool breaks)
{
    prepare((struct service){.users_rps = 50,
                             .breaks_at_last = breaks,
                             .scrape_ms = 30 * SECOND_MS,
                             .scrape_offset_ms = variant % PHASES * 5 * SECOND_MS},
            "istio");
    if (variant >= PHASES)
        use_template(SHARE("{{ interval }}"));
}

START_TEST(a_version_that_fails_at_the_last_step_is_not_promoted_between_scrapes)
{
    prepare_scrapes(_i, true);
    release_ends("Failed");
}
END_TEST

START_TEST(nor_if_the_last_counter_of_its_query_has_no_series_yet)
{
    prepare_scrapes(_i, true);
    use_template(TWO_PARTS);
    release_ends("Failed");
}
END_TEST

START_TEST(a_healthy_version_waits_for_one_scrape_or_with_a_rate_for_two)
{
    prepare_scrapes(_i, false);
    ck_assert_int_le(release_ends("Succeeded"), 10 + (_i >= PHASES ? 60 : 30));
}
END_TEST

static const struct test tests[] = {
    GROUP("operator", .setup = recorded_setup, .teardown = recorded_teardown),
    TEST(the_last_check_waits_for_the_requests_of_a_template),
    TEST(a_template_with_a_fixed_window_waits_for_none),
    TEST(an_edit_of_the_template_reaches_a_running_release),
    TEST_TIMES(a_short_burst_fails_checks_for_no_longer_than_the_window_of_a_template, 2),
    TEST(the_zero_of_a_fallback_is_no_first_value),
    TEST_TIMES(probes_count_only_while_other_requests_are_few, 2 * COUNT(probed)),
    TEST_TIMES(a_version_that_fails_at_the_last_step_is_not_promoted_between_scrapes, 2 * PHASES),
    TEST_TIMES(nor_if_the_last_counter_of_its_query_has_no_series_yet, PHASES),
    TEST_TIMES(a_healthy_version_waits_for_one_scrape_or_with_a_rate_for_two, 2 * PHASES),
};

int main(void)
{
    return suite_run("seen requests", tests, COUNT(tests));
}
