/* Chats: what they are sent, what their answers mean, and that no rollout waits for them. */
#include <check.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json.h"
#include "adapters/notify/notify.h"
#include "tests/support/opworld.h"
#include "tests/support/stand_in.h"
#include "tests/support/suite.h"

/* ---- what is sent ---- */

static const struct notify_field fields[] = {{"Target", "Deployment/shop & co"}};
static const struct notify_link links[] = {{"Open the rollout", "https://p/#/rollout/prod/shop"},
                                           {"Abort", "https://p/#/rollout/prod/shop?do=abort"}};
static const struct notify_message message = {.workload = "shop",
                                              .name_space = "prod",
                                              .text = "Canary <is> waiting",
                                              .severity = "warn",
                                              .fields = fields,
                                              .field_count = 1,
                                              .links = links,
                                              .link_count = 2};

/* The body for a chat, which must be JSON. */
static cJSON *body_for(const char *type, const char *target)
{
    struct notify_target t = {
        .type = type, .address = target, .username = "flagger", .channel = "general"};
    struct http_request req;
    const char *why = NULL;
    cJSON *body;

    ck_assert_int_eq(notify_request(&t, &message, arena, &req, &why), 0);
    body = json_parse(req.body, req.body_len, NULL);
    ck_assert_msg(body != NULL, "%s", req.body);
    return body;
}

/* "a.0.b" */
static const char *at(const cJSON *v, const char *path)
{
    while (v && *path) {
        size_t len = strcspn(path, ".");
        char *name = arena_strndup(arena, path, len);

        v = cJSON_IsArray(v) ? cJSON_GetArrayItem(v, atoi(name)) : json_get(v, name);
        path += len + (path[len] == '.');
    }
    ck_assert_msg(v && v->valuestring, "nothing at %s", path);
    return arena_strdup(arena, v->valuestring);
}

static const struct {
    const char *type, *target, *path, *value;
} parts[] = {
    /* incoming webhooks of Power Automate, old and new */
    {"msteams",
     "https://prod-1.westeurope.logic.azure.com/workflows/a/triggers/manual/paths/invoke",
     "attachments.0.contentType", "application/vnd.microsoft.card.adaptive"},
    {"msteams",
     "https://x.environment.api.powerplatform.com/powerautomate/automations/direct/"
     "workflows/a/triggers/manual/paths/invoke",
     "attachments.0.content.type", "AdaptiveCard"},
    {"msteams", "http://t/workflows/a", "attachments.0.content.body.0.text", "Canary <is> waiting"},
    {"msteams", "http://t/workflows/a", "attachments.0.content.body.0.color", "Warning"},
    {"msteams", "http://t/workflows/a", "attachments.0.content.body.1.text", "shop.prod"},
    {"msteams", "http://t/workflows/a", "attachments.0.content.body.2.facts.0.title", "Target"},
    {"msteams", "http://t/workflows/a", "attachments.0.content.actions.1.url",
     "https://p/#/rollout/prod/shop?do=abort"},
    /* a connector, as long as there are any */
    {"msteams", "https://x.webhook.office.com/webhookb2/a", "@type", "MessageCard"},
    {"msteams", "https://x.webhook.office.com/webhookb2/a", "potentialAction.0.targets.0.uri",
     "https://p/#/rollout/prod/shop"},
    {"slack", "http://s/", "attachments.0.fallback", "shop.prod: Canary &lt;is&gt; waiting"},
    {"gchat", "http://g/", "fallbackText", "shop.prod: Canary <is> waiting"},
    {"gchat", "http://g/", "cardsV2.0.cardId", "shop.prod"},
    {"gchat", "http://g/", "cardsV2.0.card.header.subtitle", "warn"},
    {"gchat", "http://g/", "cardsV2.0.card.sections.0.widgets.0.textParagraph.text",
     "Canary &lt;is&gt; waiting"},
    {"gchat", "http://g/", "cardsV2.0.card.sections.0.widgets.1.decoratedText.text",
     "Deployment/shop &amp; co"},
    {"gchat", "http://g/",
     "cardsV2.0.card.sections.0.widgets.2.buttonList.buttons.0.onClick.openLink.url",
     "https://p/#/rollout/prod/shop"},
    {"slack", "http://s/", "attachments.0.fields.1.value",
     "<https://p/#/rollout/prod/shop|Open the rollout> · "
     "<https://p/#/rollout/prod/shop?do=abort|Abort>"},
    {"slack", "http://s/", "attachments.0.color", "warning"},
    {"discord", "http://d/", "attachments.0.color", "warning"},
    {"rocket", "http://r/", "attachments.0.color", "#DAA038"},
    {"slack", "http://s/", "attachments.0.text", "Canary &lt;is&gt; waiting"},
    {"slack", "http://s/", "attachments.0.fields.0.value", "Deployment/shop &amp; co"},
    {"discord", "http://d/", "attachments.0.text", "Canary <is> waiting"},
    {"discord", "http://d/", "attachments.0.fields.1.value",
     "[Open the rollout](https://p/#/rollout/prod/shop) · "
     "[Abort](https://p/#/rollout/prod/shop?do=abort)"},
};

START_TEST(each_chat_gets_its_own_card)
{
    cJSON *body = body_for(parts[_i].type, parts[_i].target);

    ck_assert_str_eq(at(body, parts[_i].path), parts[_i].value);
    json_free(body);
}
END_TEST

static const char *const markup[][2] = {
    {"[sign in](https://x.test)", "[sign in] (https://x.test)"},
    {"![a][1]\n\n[1]: https://x.test", "![a] [1]\n\n[1] : https://x.test"},
    {"<https://x.test|sign in> <a href=x>", "< https://x.test|sign in> < a href=x>"},
    {"@everyone ops@x.test", "@ everyone ops@x.test"},
    {"http_errors{code=~\"5.*\"} _a_ `b`", "http_errors{code=\\~\"5.\\*\"} \\_a\\_ \\`b\\`"},
    {"rate 96.50% < 99% (min)", "rate 96.50% < 99% (min)"},
};

START_TEST(a_servers_words_make_no_link_mention_or_emphasis)
{
    static const char *const places[][3] = {
        {"discord", "attachments.0.text", "attachments.0.fields.0.value"},
        {"rocket", "attachments.0.text", "attachments.0.fields.0.value"},
        {"msteams", "sections.0.activityTitle", "sections.0.facts.0.value"}};
    const struct notify_field why = {"Why", markup[_i][0]};
    const struct notify_message m = {.workload = "shop",
                                     .name_space = "prod",
                                     .text = why.value,
                                     .fields = &why,
                                     .field_count = 1};

    for (int i = 0; i < COUNT(places); i++) {
        const struct notify_target t = {
            .type = places[i][0], .address = "http://chat/", .username = "u", .channel = "c"};
        struct http_request req;
        const char *error = NULL;
        cJSON *body;

        ck_assert_int_eq(notify_request(&t, &m, arena, &req, &error), 0);
        body = json_parse(req.body, req.body_len, NULL);
        ck_assert_str_eq(at(body, places[i][1]), markup[_i][1]);
        ck_assert_str_eq(at(body, places[i][2]), markup[_i][1]);
        json_free(body);
    }
}
END_TEST

/* A proxy's error page, as it comes in the text and the fields of an alert. */
START_TEST(a_long_text_is_cut_to_what_each_chat_takes)
{
    static const char *const types[] = {"slack", "discord", "rocket", "msteams", "gchat"};
    struct notify_target t = {
        .type = types[_i], .address = "http://chat/workflows/a", .username = "u", .channel = "c"};
    char page[6001];
    struct notify_field long_fields[30];
    struct notify_message m = {.workload = "shop",
                               .name_space = "prod",
                               .text = page,
                               .severity = "error",
                               .fields = long_fields,
                               .field_count = 30};
    struct http_request req;
    const char *why = NULL;
    cJSON *body;

    for (size_t i = 0; i < sizeof page - 1; i += 2)
        memcpy(page + i, "\xc3\xa4", 2); /* an umlaut, which must not be cut in half */
    page[sizeof page - 1] = '\0';
    for (size_t i = 0; i < 30; i++)
        long_fields[i] = (struct notify_field){"Why", page};
    ck_assert_int_eq(notify_request(&t, &m, arena, &req, &why), 0);
    ck_assert_uint_lt(req.body_len, 28 * 1024); /* Teams */
    ck_assert_ptr_nonnull(strstr(req.body, "[cut; the log has it all]"));
    body = json_parse(req.body, req.body_len, NULL);
    ck_assert_ptr_nonnull(body);
    if (strcmp(t.type, "discord") == 0) { /* an embed: 4,096, 1,024, and 6,000 in all */
        size_t all = strlen(at(body, "attachments.0.text"));

        ck_assert_uint_le(all, 4096);
        for (int i = 0; i < 20; i++) {
            size_t len = strlen(at(body, arena_printf(arena, "attachments.0.fields.%d.value", i)));

            ck_assert_uint_le(len, 1024);
            all += len;
        }
        ck_assert_uint_le(all, 6000);
    }
    json_free(body);
    t.as_it_is = true;
    ck_assert_int_eq(notify_request(&t, &m, arena, &req, &why), 0);
    ck_assert_uint_gt(req.body_len, sizeof page * 30);
}
END_TEST

/* ---- what answers mean ---- */

static const struct {
    const char *type;
    int status;
    const char *body, *retry_after;
    const char *why; /* what the text ends with; NULL = it was sent */
    int64_t pause_ms;
} answers[] = {
    {"slack", 200, "ok", NULL, NULL, 0},
    {"slack", 200, "{\"ok\":true}", NULL, NULL, 0},
    {"slack", 200, "{\"ok\":false,\"error\":\"not_in_channel\"}", NULL,
     "refused the message: not_in_channel", 0},
    {"slack", 200, "{\"ok\":false,\"error\":\"ratelimited\"}", "7", "ratelimited", 7000},
    {"slack", 429, "slowly", "30", "bad response 429: slowly", 30000},
    {"slack", 429, "", "86400", "bad response 429: ", 600000},
    {"slack", 503, "", NULL, "bad response 503: ", 5000},
    {"slack", 404, "no_service", NULL, "bad response 404: no_service", 0},
    {"discord", 502, "", NULL, "bad response 502: ", 5000},
    {"slack", 500, "rollup_error", NULL, "bad response 500: rollup_error", 5000},
    {"rocket", 200, "{\"success\":false,\"error\":\"no room\"}", NULL, "no room", 0},
    {"msteams", 200, "1", NULL, NULL, 0},
    {"msteams", 202, "", NULL, NULL, 0},
    {"msteams", 200,
     "Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error 429 "
     "with ContextId x",
     NULL, "HTTP error 429 with ContextId x", 5000},
    {"gchat", 200, "{\"name\":\"spaces/a/messages/b\"}", NULL, NULL, 0},
    {"slack", 200, "\r\n<!DOCTYPE html><title>Who?", NULL,
     "refused the message: it answers with a page of HTML, such as a login's", 0},
};

START_TEST(a_no_in_an_answer_of_200_is_a_no)
{
    struct notify_target t = {
        .type = answers[_i].type, .address = address, .username = "u", .channel = "c"};
    struct http_request req;
    const char *why = NULL;
    int64_t pause_ms;
    size_t len, end;

    will_say(answers[_i].status, answers[_i].body);
    replies[0].retry_after = answers[_i].retry_after;
    ck_assert_int_eq(notify_request(&t, &message, arena, &req, &why), 0);
    why = notify_perform(&t, &req, http, arena, &pause_ms, &(bool){false});
    ck_assert_int_eq(pause_ms, answers[_i].pause_ms);
    if (!answers[_i].why) {
        ck_assert_msg(why == NULL, "%s", why);
        return;
    }
    ck_assert_ptr_nonnull(why);
    len = strlen(why);
    end = strlen(answers[_i].why);
    ck_assert_msg(len > end && strcmp(why + len - end, answers[_i].why) == 0, "%s", why);
}
END_TEST

/* ---- the operator ---- */

static struct opworld w;
static struct strbuf heard_texts; /* "TIME TEXT\n" of each alert taken */
static int refusals;              /* left */

static void world_setup(void)
{
    stand_in_setup();
    opworld_init(&w, 9);
    w.options.ui_url = "https://coalmine.example/";
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: AlertProvider\n"
                      "metadata: {name: chat, namespace: test}\n"
                      "spec: {type: slack, channel: c, address: \"http://chat/a\"}\n");
}

static void world_teardown(void)
{
    opworld_release(&w);
    strbuf_release(&heard_texts);
    stand_in_teardown();
}

static int take(struct opworld *world, const struct http_request *req, struct http_response *ret)
{
    static const struct http_header later = {"Retry-After", "20"};
    cJSON *body = json_parse(req->body, req->body_len, NULL);

    if (refusals > 0) {
        refusals--;
        json_free(body);
        return http_response_fill(ret, 429, &later, 1, "", 0);
    }
    strbuf_addf(&heard_texts, "%lld %s\n", (long long)(world->now_ms / 1000),
                at(body, "attachments.0.text"));
    json_free(body);
    return http_response_fill(ret, 200, NULL, 0, "ok", 2);
}

#define ALERTS OPWORLD_STEPS "    alerts: [{name: a, severity: info, providerRef: {name: chat}}]\n"

/* How long a rollout takes when chats take so long. */
static int64_t time_of_rollout(int64_t chat_ms)
{
    int64_t began;

    w.on_chat = take;
    w.chat_ms = chat_ms;
    opworld_install(&w, "istio", ALERTS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    began = w.now_ms;
    while (strcmp(opworld_status(&w, "podinfo", "phase"), "Succeeded") != 0 &&
           w.now_ms - began < 600000)
        opworld_run_for(&w, 1000);
    return w.now_ms - began;
}

START_TEST(a_chat_that_hangs_delays_no_rollout)
{
    int64_t quick = time_of_rollout(5), slow;

    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard_texts), "promotion finished."));
    world_teardown();
    world_setup();
    slow = time_of_rollout(_i == 0 ? 4000 : 100000);
    ck_assert_msg(slow <= quick + 2000, "%lld ms, and %lld ms with a slow chat", (long long)quick,
                  (long long)slow);
}
END_TEST

static int events_heard;

static void hear(struct opworld *world)
{
    events_heard += world->hook_ms >= 0;
}

/* It costs the first of its Events a second, and no other one anything. */
START_TEST(an_event_hook_that_hangs_delays_no_rollout)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"e\",\"type\":\"event\","
                  "\"url\":\"http://hook-events/\"}]}}}");
    opworld_run_for(&w, 60000);
    w.on_hook = hear;
    w.hooks_allow = true;
    w.hook_ms = _i == 0 ? 5 : -1;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 75000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    if (_i == 0)
        ck_assert_int_ge(events_heard, 7);
    else
        ck_assert(opworld_said(&w, "error sending event to webhook"));
}
END_TEST

START_TEST(a_chat_that_has_enough_is_left_alone_for_as_long_as_it_wants)
{
    const char *first;

    w.on_chat = take;
    refusals = 2;
    opworld_install(&w, "istio", ALERTS);
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(refusals, 0);
    first = strstr(strbuf_str(&heard_texts), "initialization completed.");
    ck_assert_ptr_nonnull(first);
    ck_assert_int_ge(atoi(strbuf_str(&heard_texts)), 40);
    ck_assert_ptr_null(strstr(first + 1, "initialization completed."));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), "coalmine_alerts_lost_total 0\n"));
}
END_TEST

START_TEST(an_alert_that_nobody_takes_is_logged_and_counted)
{
    w.on_chat = take;
    refusals = 1000;
    opworld_install(&w, "istio", ALERTS);
    opworld_run_for(&w, 300000);
    ck_assert(opworld_said(&w, "alert provider chat.test send error"));
    ck_assert_int_eq(refusals, 995);
    ck_assert(opworld_events_hold(&w, "An alert was not delivered: alert provider chat.test"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), "coalmine_alerts_lost_total 1\n"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), "coalmine_alerts_waiting 0\n"));
}
END_TEST

static int break_once(struct opworld *world, const struct http_request *req,
                      struct http_response *ret)
{
    if (refusals > 0) {
        refusals--;
        http_error_text(ret->error, sizeof ret->error, "POST", req->url, "EOF");
        return -ECONNRESET;
    }
    return take(world, req, ret);
}

START_TEST(an_alert_survives_a_broken_connection)
{
    w.on_chat = break_once;
    refusals = 2;
    opworld_install(&w, "istio", ALERTS);
    opworld_run_for(&w, 300000);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard_texts), "initialization completed."));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), "coalmine_alerts_lost_total 0\n"));
}
END_TEST

static int keep_links(struct opworld *world, const struct http_request *req,
                      struct http_response *ret)
{
    (void)world;
    strbuf_addf(&heard_texts, "%.*s\n", (int)req->body_len, req->body);
    return http_response_fill(ret, 200, NULL, 0, "ok", 2);
}

START_TEST(alerts_lead_to_the_page)
{
    static const char page[] = "https://coalmine.example/#/rollout/test/podinfo";
    const char *release;

    w.on_chat = keep_links;
    opworld_install(&w, "istio", ALERTS);
    opworld_run_for(&w, 60000);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&heard_texts), page));
    ck_assert_ptr_null(strstr(strbuf_str(&heard_texts), "do=abort"));
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 30000);
    release = strstr(strbuf_str(&heard_texts), "New revision detected");
    ck_assert_ptr_nonnull(release);
    ck_assert_ptr_nonnull(strstr(release, "podinfo?do=abort|Abort"));
}
END_TEST

#define GATE(type)                                                                                 \
    "{\"spec\":{\"analysis\":{\"webhooks\":[{\"name\":\"gate\",\"type\":\"" type "\","             \
    "\"url\":\"http://hook/\"}]}}}"
static const char *const gates[] = {GATE("confirm-rollout"), GATE("confirm-traffic-increase"),
                                    GATE("confirm-promotion")};

START_TEST(a_gate_links_to_the_page_and_never_to_promote)
{
    const char *alert;

    w.on_chat = keep_links;
    w.hooks_allow = false;
    opworld_install(&w, "istio", ALERTS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", gates[_i]);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 90000);
    alert = strstr(strbuf_str(&heard_texts), "waiting for approval");
    ck_assert_ptr_nonnull(alert);
    ck_assert_ptr_nonnull(strstr(alert, "/#/rollout/test/podinfo|Open the rollout"));
    ck_assert_ptr_null(strstr(strbuf_str(&heard_texts), "do=promote"));
    ck_assert_ptr_null(strstr(strbuf_str(&heard_texts), "|Approve"));
}
END_TEST

/* Answer as a new webhook of Rocket.Chat does. */
static int refuse_channels(struct opworld *world, const struct http_request *req,
                           struct http_response *ret)
{
    static const char no[] = "{\"success\":false}";

    if (strstr(req->body, "\"channel\""))
        return http_response_fill(ret, 400, NULL, 0, no, strlen(no));
    return take(world, req, ret);
}

static const struct {
    const char *patch;
    bool arrives;
} channels[] = {
    {"{\"spec\":{\"type\":\"rocket\",\"channel\":null}}", true},
    {"{\"spec\":{\"type\":\"rocket\",\"channel\":\"general\"}}", false},
    {"{\"spec\":{\"type\":\"slack\",\"channel\":null}}", false},
};

START_TEST(rocket_chat_gets_the_message_again_without_the_default_channel)
{
    w.on_chat = refuse_channels;
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/alertproviders/chat",
                  channels[_i].patch);
    opworld_install(&w, "istio", ALERTS);
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(heard_texts.len > 0, channels[_i].arrives);
}
END_TEST

static const struct test tests[] = {
    GROUP("messages", .setup = stand_in_setup, .teardown = stand_in_teardown),
    TEST_EACH(each_chat_gets_its_own_card, parts),
    TEST_EACH(a_servers_words_make_no_link_mention_or_emphasis, markup),
    TEST_TIMES(a_long_text_is_cut_to_what_each_chat_takes, 5),
    TEST_EACH(a_no_in_an_answer_of_200_is_a_no, answers),
    GROUP("operator", .setup = world_setup, .teardown = world_teardown),
    TEST_TIMES(a_chat_that_hangs_delays_no_rollout, 2),
    TEST_TIMES(an_event_hook_that_hangs_delays_no_rollout, 2),
    TEST(a_chat_that_has_enough_is_left_alone_for_as_long_as_it_wants),
    TEST(an_alert_that_nobody_takes_is_logged_and_counted),
    TEST(an_alert_survives_a_broken_connection),
    TEST(alerts_lead_to_the_page),
    TEST_EACH(rocket_chat_gets_the_message_again_without_the_default_channel, channels),
    TEST_EACH(a_gate_links_to_the_page_and_never_to_promote, gates),
};

int main(void)
{
    return suite_run("chats", tests, COUNT(tests));
}
