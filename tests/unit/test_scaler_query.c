/* Where a KEDA query names the target `orders`, and where something else that is called the same. */
#include <check.h>
#include <string.h>

#include "adapters/base/arena.h"
#include "adapters/base/words.h"
#include "adapters/workload/scaler_query.h"
#include "tests/support/suite.h"

/* `@` stands for an `orders` that is renamed for the primary. Every other `orders` must stay. */
/* clang-format off */
static const char *const queries[] = {
    /* PromQL */
    "sum(rate(http_requests_total{namespace=\"orders\", app=\"@\"}[2m]))",
    "x{destination_workload_namespace=\"orders\", destination_workload=\"@\"}",
    "x{exported_namespace = 'orders', app = \"@\", name=\"@\", owner_name=~\"@-.*\"}",
    "x{\"k8s.namespace.name\"=\"orders\", \"k8s.deployment.name\"=\"@\"}",
    "x{namespace=~\"^orders$\", queue=~\"mail|orders\", queue!=\"orders\", service=~\"cart|@\"}",
    "kafka_consumergroup_lag{topic=\"orders\", consumergroup=\"orders\", consumer_group=\"orders\"}",
    "lag{group=\"orders\", group_id=\"orders\", topic=\"shop.orders\", queue_name=\"jobs:orders\"}",
    "x{container=\"orders\", pod=~\"@-.*\", container_label_app=\"@\"}",
    "x{ingress=\"orders\", ingress_service=\"@\"}",
    "x{ingress=\"@-canary\", queue=\"@-canary\", cluster=\"orders_@-canary_80\"}",
    "orders:requests:rate5m{job=\"@\"} + job:orders:rate5m{job=\"orders/@\"}",
    "x{destination_service=\"@.orders.svc.cluster.local\", authority=\"@.orders:80\"}",
    "label_replace(x{queue=\"a\"}, \"app\", \"@\", \"\", \"\")",
    /* Datadog, Graphite, Flux, Dynatrace, Elasticsearch */
    "avg:kubernetes.cpu.usage.total{kube_namespace:orders,kube_replica_set:@-*}",
    "sum:aws.sqs.visible{queuename:orders AND kube_container_name IN (web, orders) AND app IN (@)}",
    "sumSeries(stats.@.requests)",
    "seriesByTag('name=requests', 'namespace=orders', 'app=@')",
    "from(bucket: \"k8s\") |> filter(fn: (r) => r[\"namespace\"] == \"orders\" and r.deployment == \"@\")",
    "requests:filter(and(eq(\"k8s.namespace.name\",\"orders\"),eq(\"k8s.workload.name\",\"@\")))",
    "{\"query\": {\"bool\": {\"must\": [{\"term\": {\"queue\": \"orders\"}}, {\"term\": {\"app\": \"@\"}}]}}}",
    /* SQL */
    "SELECT count(*) FROM orders WHERE state = 'new' AND worker = '@'",
    "select count(orders.id) from public.orders join items on items.order_id = orders.id",
    "SELECT count(*) FROM items, \"orders\" WHERE queue IN ('mail', 'orders') AND app LIKE '@%'",
    "SELECT count(*) FROM `orders` WHERE topic LIKE 'orders%' AND app = \"@\"",
    "WITH open AS (SELECT * FROM [dbo].[orders])\nSELECT count(*) FROM open",
    "SELECT mean(value) FROM requests WHERE deployment =~ /^@$/ AND namespace =~ /^orders$/",
    "FROM Metric SELECT rate(count(*), 1 second) WHERE namespaceName='orders' AND appName='@'",
};
/* clang-format on */

START_TEST(only_the_workload_is_renamed)
{
    struct arena *arena = arena_new(0);
    const char *query = text_replaced(arena, queries[_i], "@", "orders"), *at = query;

    for (const char *mark = queries[_i]; *mark; mark++) {
        if (starts_with(at, "orders"))
            ck_assert_msg(scaler_query_names_workload(query, at, "orders", "orders") ==
                              (*mark == '@'),
                          "%s: at %s", query, at);
        at += *mark == '@' ? strlen("orders") : 1;
    }
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    GROUP("scaler query"),
    TEST_EACH(only_the_workload_is_renamed, queries),
};

int main(void)
{
    return suite_run("scaler query", tests, COUNT(tests));
}
