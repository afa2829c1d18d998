#!/usr/bin/env bash
# Prometheus 3 reads the configuration of the chart and of the Kustomize folders as they render it. tests/node runs it in a pod.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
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

if [[ $(promtool --version 2>&1) == *', version 2.'* ]]; then
    test_the_chart_suits_an_image_of_prometheus_2() { # Debian's build of it has no discovery for Kubernetes
        chart_config --set prometheus.image=prom/prometheus:v2.53.0 | sed 's/kubernetes_sd_configs: .*/static_configs: []/' >prometheus.yml
        loads promtool
    }
else
    echo 'left out: Prometheus 2'
fi

run_cases
