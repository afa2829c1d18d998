#!/usr/bin/env bash
# Which Services `init --cluster` takes for a Prometheus, and what it says when one refuses.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

await() { # FILE
    for _ in $(seq 300); do
        [ ! -s "$1" ] || return 0
        sleep 0.1
    done
    fail "nothing in $1"
}

init_beside() { # SERVICE SPEC STATUS BODY: that Service gives this answer to everything
    perl -MIO::Socket::INET -e '
        my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 16) or die $!;
        syswrite STDOUT, $listener->sockport;
        while (my $client = $listener->accept) {
            local $/ = "\r\n\r\n";
            <$client>;
            print $client "HTTP/1.0 $ARGV[0] -\r\nContent-Type: application/json\r\n\r\n$ARGV[1]";
        }' "$3" "$4" >port &
    trap 'kill $(jobs -p)' EXIT
    await port
    cat >objects.yaml <<END
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: openshift-monitoring}}
---
{apiVersion: v1, kind: Service, metadata: {name: $1, namespace: ${home:-shop}, annotations: {test/backend: 'http://127.0.0.1:$(cat port)'}}, spec: {$2}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: 2, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply objects.yaml --write-kubeconfig kubeconfig >url &
    await url
    exits "${first_exit:-0}" "$coalmine" init shop/web --kubeconfig kubeconfig
}

test_the_chart_of_victoria_metrics_is_found() {
    init_beside vms-victoria-metrics-single-server \
        'clusterIP: None, selector: {app: server, app.kubernetes.io/name: victoria-metrics-single}, ports: [{name: http, port: 8428, targetPort: http}]' \
        200 '{"status": "success", "data": {"result": []}}'
    says 'asking the Prometheus of Service shop/vms-victoria-metrics-single-server'
}

test_in_place_mode_without_a_counter_gets_three_ways_out() {
    init_beside prometheus 'selector: {component: prometheus}, ports: [{port: 9090}]' 200 '{"status": "success", "data": {"result": []}}'
    exits 0 "$coalmine" init shop/web --kubeconfig kubeconfig --in-place
    tr -s ' \n' ' ' <"$err" >"$out"
    says 'export a counter from the application, add a smoke test with --load-tester URL, or leave out --in-place'
}

test_a_refusal_of_the_mesh_needs_a_port_forward() {
    init_beside prometheus 'selector: {component: prometheus}, ports: [{name: admin-http, port: 9090}]' 403 ''
    says 'kubectl --kubeconfig kubeconfig -n shop port-forward service/prometheus 9090:9090'
    does_not_say services/proxy
}

test_openshifts_monitoring_is_asked_by_its_querier() {
    home=openshift-monitoring init_beside prometheus-k8s 'selector: {app.kubernetes.io/name: prometheus}, ports: [{name: web, port: 9091}]' 400 ''
    says 'the Route thanos-querier'
    does_not_say 'unknown reason'
}

test_a_refusal_with_a_status_needs_a_right() {
    init_beside prometheus 'selector: {component: prometheus}, ports: [{port: 9090}]' \
        403 '{"kind": "Status", "status": "Failure", "reason": "Forbidden", "code": 403, "message": "forbidden"}'
    says 'the right to get services/proxy'
}

test_an_unwritable_series_file_is_not_blamed_on_prometheus() {
    first_exit=1 init_beside prometheus 'selector: {component: prometheus}, ports: [{port: 9090}]' 200 '{"status": "success", "data": {"result": [
        {"metric": {"__name__": "http_requests_total", "namespace": "shop", "pod": "web-7d9f8b6c5-x2x4z", "code": "200"},
         "value": [1, "100"], "values": [[1, "100"]]}]}}'
    exits 4 "$coalmine" init shop/web --kubeconfig kubeconfig --save-series missing/series.yaml
    says 'cannot write missing/series.yaml'
    does_not_say 'needs a Prometheus'
}

run_cases
