/* Events read back: whatever the engine can say is understood as what it was. */
#include <check.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "engine/render.h"
#include "tests/support/suite.h"

static const struct metric_spec metrics[] = {
    {.name = "request-success-rate", .template_name = "t", .template_namespace = "ns"},
    {.name = "request-duration", .template_name = "t", .template_namespace = "ns"},
    {.name = "errors > 5 %", .interval = "1m", .template_name = "t", .template_namespace = "ns"},
};
static const struct hook_spec hooks[] = {
    {.name = "load-test", .url = "http://x/"},
    {.name = "gate", .url = "http://x/", .type = HOOK_CONFIRM_PROMOTION},
    {.name = "gate failed", .url = "http://x/", .type = HOOK_CONFIRM_ROLLOUT},
};
static const struct spec spec = {
    .name = "podinfo",
    .ns = "test",
    .target_name = "podinfo-app",
    .target_kind_name = "Deployment",
    .metrics_provider = "istio",
    .metrics_server = "http://prometheus:9090",
    .analysis = {.metrics = metrics, .metric_count = 3, .hooks = hooks, .hook_count = 3},
};

/* Which of metric and hook a template names. */
static uint16_t index_in(const char *template, const struct note *n)
{
    if (strstr(template, "%h") || strstr(template, "%m"))
        return n->index;
    if (n->id == EVENT_M_RATE_LOW || n->id == EVENT_M_RATE_HIGH)
        return 0;
    return n->id == EVENT_M_DUR_LOW || n->id == EVENT_M_DUR_HIGH ? 1 : EVENT_TEXT_NOTHING;
}

START_TEST(every_event_is_read_back)
{
    const char *template = render_template(NOTE_EVENT, (uint32_t)_i);

    for (uint16_t index = 0; index < 3 && *template && strcmp(template, "%e") != 0; index++) {
        struct note note = {.kind = NOTE_EVENT,
                            .id = (uint8_t)_i,
                            .index = index,
                            .a = 30,
                            .b = 50,
                            .x = 96.5,
                            .bound = 99,
                            .text = "no route: 5 > 3 failed",
                            .text_len = 22,
                            .subject = "secret"};
        char message[512];
        struct text t;
        struct event_text h;

        text_init(&t, message, sizeof message);
        render_message(&t, &spec, &note);
        h = event_text_read(&spec, message);
        ck_assert_msg(h.id == note.id, "%s: read as %s", message, event_name(h.id));
        ck_assert_msg(h.index == index_in(template, &note), "%s: index %u", message, h.index);
        ck_assert_msg(!strstr(template, "%x") || (h.valued && h.value == 96.5), "%s", message);
        ck_assert_msg(!strstr(template, "%d") || (h.valued && h.value == 96.5), "%s", message);
        ck_assert_msg(!strstr(template, "%v") || (h.bounded && h.bound == 99), "%s", message);
        ck_assert_msg(!strstr(template, "%a") || h.number == 30, "%s", message);
        ck_assert_msg(!strstr(template, "%e") || (h.text_len == 22 && h.text[0] == 'n'), "%s",
                      message);
    }
}
END_TEST

START_TEST(a_text_of_nobody_is_an_error_in_its_own_words)
{
    static const char text[] = "waiting for rollout to finish: 0 of 1 new replicas";
    struct event_text h = event_text_read(&spec, text);

    ck_assert_int_eq(h.id, EVENT_RAW);
    ck_assert_str_eq(h.text, text);
    h = event_text_read(&spec, "Advance other.test canary weight 30"); /* another Canary's */
    ck_assert_int_eq(h.id, EVENT_RAW);
}
END_TEST

START_TEST(combined_events_are_read_like_others)
{
    struct event_text h = event_text_read(
        &spec, "(combined from similar events): Halt podinfo.test advancement waiting for "
               "promotion approval gate");

    ck_assert_int_eq(h.id, EVENT_CP_HALT);
    ck_assert_int_eq(h.index, 1);
}
END_TEST

static const struct test tests[] = {
    TEST_TIMES(every_event_is_read_back, EVENT_COUNT),
    TEST(a_text_of_nobody_is_an_error_in_its_own_words),
    TEST(combined_events_are_read_like_others),
};

int main(void)
{
    return suite_run("event_text", tests, COUNT(tests));
}
