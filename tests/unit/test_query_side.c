/* The question about the primary that follows from a query about the new version. */
#include "adapters/metrics/queries/gateways.h"
#include "adapters/metrics/queries/query_side.h"
#include "tests/support/suite.h"

#define PODS "-[0-9a-z]+-[0-9a-z]+"

static const struct {
    const char *target, *text, *of_primary;
} turns[] = {
    {"shop", "up{service=\"{{ target }}-canary\"}", "up{service=\"shop-primary\"}"},
    {"shop", "up{service=\"{{ service }}-canary\"}", "up{service=\"shop-primary\"}"},
    {"shop", "up{service=\"{{ target }}-{{ variables.side }}\"}", "up{service=\"shop-primary\"}"},
    {"shop", "up{backend=~\"prod_{{ target }}-canary_80\"}",
     "up{backend=~\"prod_shop-primary_80\"}"},
    {"shop", "up{pod=~\"{{ target }}" PODS "\"}", "up{pod=~\"shop-primary" PODS "\"}"},
    {"shop", "up{pod=~\"shop" PODS "\"}", "up{pod=~\"shop-primary" PODS "\"}"},
    {"shop", "up{track=\"canary\"}", "up{track=\"primary\"}"},
    {"shop", "nginx_ingress_controller_requests{canary!=\"\"}",
     "nginx_ingress_controller_requests{canary=\"\", " NGINX_BACKEND("shop") "}"},
    {"shop", "up{ingress=\"{{ target }}\", canary!=\"\"}", "up{ingress=\"shop\", canary=\"\"}"},
    {"shop", "up{pod=~\"{{ target }}-.*\", pod!~\"{{ target }}-primary-.*\"}",
     "up{pod=~\"shop-.*\", pod=~\"shop-primary-.*\"}"},
    /* labels that both versions share */
    {"shop", "up{application=\"shop\", job=\"web/{{ target }}\", workload=\"{{ target }}\"}",
     "up{application=\"shop\", job=\"web/shop\", workload=\"shop-primary\"}"},
    {"shop", "up{container=\"{{ target }}\", role!=\"primary\", app=\"{{ target }}\"}",
     "up{container=\"shop\", role!=\"primary\", app=\"shop-primary\"}"},
    {"canary-demo", "up{namespace=\"canary-demo\", app=\"canary-demo\"}",
     "up{namespace=\"canary-demo\", app=\"canary-demo-primary\"}"},
    /* where nothing else names the side, a label follows {{ target }} */
    {"shop", "up{unit=\"{{ target }}\"}", "up{unit=\"shop-primary\"}"},
    {"shop", "up{app=\"{{ target }}\"} # it's {one}\n / up{app=\"{{ target }}\",}",
     "up{app=\"shop-primary\"} # it's {one}\n / up{app=\"shop-primary\",}"},
    /* other languages */
    {"shop", "avg:hits{service:{{ target }}-canary}", "avg:hits{service:shop-primary}"},
    {"shop", "avg:hits{deployment:{{ target }}}", "avg:hits{deployment:shop-primary}"},
};

START_TEST(only_what_selects_the_new_version_is_turned)
{
    struct arena *arena = arena_new(0);
    const struct metric_model model = {.name = "release",
                                       .name_space = "prod",
                                       .target = turns[_i].target,
                                       .service = turns[_i].target,
                                       .interval = "1m"};
    const char *why = "", *query = query_of_side(arena, turns[_i].text, &model, true, &why);

    ck_assert_msg(query != NULL, "%s", why);
    ck_assert_str_eq(query, turns[_i].of_primary);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_what_selects_the_new_version_is_turned, turns),
};

int main(void)
{
    return suite_run("query side", tests, COUNT(tests));
}
