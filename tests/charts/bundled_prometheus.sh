#!/usr/bin/env bash
# Prometheus 3 reads the configuration of the chart and of the Kustomize folders as they render it. tests/node runs it in a pod.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
prometheus3=$("$root/tests/cluster/prometheus3") || skip "$prometheus3"
tools=$("$root/tests/cluster/tools") || skip "$tools"
PATH=$tools:$PATH
pod=__meta_kubernetes_pod

config() { sed -n '/^  prometheus.yml: |/,/^ \{0,2\}[^ ]/s/^    //p'; }
chart_config() { helm template coalmine "$root/charts/coalmine" --set prometheus.install=true "$@" | config; }
loads() { # PROMTOOL: the files of the service account exist only in a pod
    grep -q 'job_name: envoy' prometheus.yml
    exits 0 "$1" check config --syntax-only prometheus.yml
}
discovers() { # JOB ADDRESS LABELS: promtool only applies the rules, and connects to nothing
    chart_config --set prometheus.scrapeKubelets=false |
        sed "s|kubernetes_sd_configs:.*|static_configs: [{targets: ['$2'], labels: {$3}}]|" >prometheus.yml
    exits 0 "$prometheus3/promtool" check service-discovery --timeout 3s prometheus.yml "$1"
}

test_the_charts_configuration_loads() {
    local kubelets
    for kubelets in true false; do
        chart_config --set prometheus.scrapeKubelets=$kubelets >prometheus.yml
        grep -q fallback_scrape_protocol prometheus.yml
        loads "$prometheus3/promtool"
    done
}

test_each_folders_configuration_loads() {
    local file
    grep -l '\.\./prometheus' "$root"/charts/kustomize/*/kustomization.yaml >folders
    while read -r file; do
        kubectl kustomize "${file%/*}" | config >prometheus.yml
        loads "$prometheus3/promtool"
    done <folders
}

test_the_annotated_port_is_taken_and_our_labels_are_dropped() {
    local address
    for address in '[2001:db8::7]' 192.0.2.7; do
        discovers kubernetes-pods "$address:8080" "${pod}_label_app: web, ${pod}_label_coalmine_dev_serves: web, \
${pod}_annotation_prometheus_io_scrape: 'true', ${pod}_annotation_prometheus_io_port: '9797'"
        says "\"instance\": \"$address:9797\""
        says '"app": "web"'
        does_not_say '"coalmine_dev_serves"'
    done
}

test_contours_envoy_is_scraped_once_on_its_metrics_port() {
    local envoy="${pod}_container_name: envoy, ${pod}_container_port_name: metrics, ${pod}_container_port_number: '8002'"
    discovers envoy 192.0.2.7:8002 "$envoy"
    says '"instance": "192.0.2.7:8002"'
    # Up to Contour 1.29, the annotation gives that port to the other job.
    discovers envoy 192.0.2.7:8002 "$envoy, ${pod}_annotation_prometheus_io_scrape: 'true'"
    says '"instance": "192.0.2.7:9901"'
}

# Run the chart's Prometheus at $prometheus. It scrapes one pod of namespace $1 whose page has the counters $2 and $3. Of each
# 100 requests, 95 count in the first. Three more pods have no annotation for Prometheus.
scrape() { # NAMESPACE SERIES SERIES
    local target targets=''
    unset http_proxy HTTP_PROXY
    perl -MIO::Socket::INET -e '
        my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 8) or die "$!";
        $| = 1;
        print $server->sockport, "\n";
        for (my $n = 1; my $client = $server->accept; $n++) {
            { local $/ = "\r\n\r\n"; <$client> }
            printf $client "HTTP/1.0 200 OK\r\n\r\n%s %d\n%s %d\n", $ARGV[0], 95 * $n, $ARGV[1], 5 * $n;
            close $client;
        }' "$2" "$3" >port &
    servers=($!)
    trap 'kill "${servers[@]}"; wait' EXIT
    until_true test -s port
    for target in "web-7d9f8b6c5d-x2k4j, ${pod}_annotation_prometheus_io_scrape: 'true'" db-{0,1,2}; do
        targets+="{targets: ['127.0.0.1:$(cat port)'], labels: {__meta_kubernetes_namespace: $1, ${pod}_name: $target}}, "
    done
    chart_config --set prometheus.scrapeKubelets=false |
        sed "s|kubernetes_sd_configs:.*|static_configs: [$targets]|; s/scrape_interval: .*/scrape_interval: 1s/" >prometheus.yml
    prometheus=127.0.0.1:$("$root/tests/cluster/free_port")
    "$prometheus3/prometheus" --config.file prometheus.yml --storage.tsdb.path data --web.listen-address "$prometheus" 2>prometheus.log &
    servers+=($!)
    until_true has_series 'sum_over_time(up[1m]) > 3'
}
has_series() { # QUERY
    [ "$(curl -sf --data-urlencode "query=$1" "$prometheus/api/v1/query" | jq '.data.result != []')" = true ]
}
success_rate_is_95() { # ANNOTATIONS MORE-OF-THE-SPEC
    cat >canary.yaml <<Y
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop, annotations: {$1}}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, iterations: 3, metrics: [{name: request-success-rate, thresholdRange: {min: 90}}]}
  $2
Y
    exits 0 "$coalmine" metric --canary canary.yaml --metrics-server "http://$prometheus" --output json
    equals "$(jq '[.. | .value? | numbers | round] | unique[]' "$out")" 95
}

test_the_canary_of_the_readme_finds_its_series() {
    scrape shop 'http_request_duration_seconds_count{status="200"}' 'http_request_duration_seconds_count{status="500"}'
    success_rate_is_95 "$(sed -n 's|^+ *\(coalmine.dev/series: .*\)|\1|p' "$root/README.md" | grep .)" 'provider: kubernetes'
    success_rate_is_95 '' 'provider: kubernetes'
}

test_ingress_nginx_keeps_the_namespace_of_its_ingress() {
    local series='nginx_ingress_controller_requests{namespace="shop",ingress="web",service="web",canary="shop-web-canary-80"'
    scrape ingress-nginx "$series,status=\"200\"}" "$series,status=\"500\"}"
    success_rate_is_95 '' $'provider: nginx\n  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}'
}

test_a_series_keeps_its_own_pod_and_only_one_other_pod_is_listed() {
    scrape monitoring 'kube_pod_info{namespace="shop",pod="db-0"}' own_total
    has_series 'kube_pod_info{namespace="shop", pod="db-0", exported_namespace="", exported_pod=""}'
    has_series 'own_total{namespace="monitoring", pod="web-7d9f8b6c5d-x2k4j"}'
    equals "$(curl -sf "$prometheus/api/v1/targets" | jq -c '[.data.droppedTargets[].discoveredLabels.job] | sort')" '["envoy","kubernetes-pods"]'
}

if [[ $(promtool --version 2>&1) == *', version 2.'* ]]; then
    test_the_chart_suits_an_image_of_prometheus_2() { # Debian's build of it has no discovery for Kubernetes
        chart_config --set prometheus.image=prom/prometheus:v2.53.0 | sed 's/kubernetes_sd_configs: .*/static_configs: []/' >prometheus.yml
        loads promtool
    }
else
    echo 'left out: Prometheus 2'
fi

run_cases
