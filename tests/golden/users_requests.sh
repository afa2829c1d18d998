#!/usr/bin/env bash
# The built-in metrics count what users of Linkerd, Skipper and ingress-nginx get, in recorded series (proxies/README.md).
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

recorded() { sed '/^#/d' "$root/tests/golden/proxies/$1.prom"; }
{
    { # These series grow by their value in each minute.
        recorded linkerd
        recorded skipper | grep -v kube_rest__web_canary
        recorded skipper | sed -n '/^skipper_response/s/kube_rest__web__/kube_plain__web__/p'
        recorded ingress-nginx | sed 's/,namespace=/,namespace="ingress-nginx",exported_namespace=/'
    } | awk -v now="$now" '{ for (n = 1; n <= 360; n++) printf "%s %.9g %d\n", $1, n * $2 / 4, now + 15 * (n - 280) }'
    # A new pod has had one scrape, and only probes.
    recorded linkerd | sed -n "s/\"root-idle\"} .*/\"new\"} 3 $((now - 5))/p"
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

canary() { # NAMESPACE PROVIDER [SERIES]; METRIC changes it
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {${3:+coalmine.dev/series: $3}}},
      spec: {provider: $2, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80},
        ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},
        analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], metrics: [{interval: 1m, ${METRIC-$success}}]}}}" >canary.yaml
}
success='name: request-success-rate, thresholdRange: {min: 99}'
metric() { "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" "$@"; }
reads() { # VALUE [ARGUMENT]...
    metric -o json "${@:2}" >"$out" || true
    equals "$(jq -rs '.[0] // error | .value | if . then round else . end' "$out")" "$1"
}
audit() { "$coalmine" audit canary.yaml --refresh --prometheus "http://$address" --since 1h --runs 100 "$@" >"$out" 2>"$err" || true; }
audits() { # REQUESTS_A_MINUTE
    audit -o json
    equals "$(jq '.canaries[0].history | 60 * .requests / .secondsWithData | round' "$out")" "$1"
}

test_linkerd_counts_users_and_no_probes() {
    while read -r kind with_path without_path; do
        echo "$kind"
        canary "$kind" linkerd && reads "$with_path"
        canary "$kind" linkerd linkerd-root && reads "$with_path"
        canary "$kind" linkerd linkerd && reads "$without_path"
    done <<END
idle                null null
new                 null null
hangs-all           null null
probe-blip           100  100
root-meshed-good     100 null
root-meshed-bad       87  100
root-unmeshed-good   100 null
root-unmeshed-bad     88  100
meshed-checker-only  100 null
idle-fast-probes     100 null
END
    canary quiet-errors linkerd && exits 1 metric
    says ' 98.81' # 58.3 of 59 requests
    canary idle linkerd && reads 100 --profile flagger-1.44
}
test_linkerd_times_unmeshed_calls_of_the_probes_path() {
    for series in '' linkerd-root; do
        METRIC='name: request-duration, thresholdRange: {max: 500}' canary root-unmeshed-slow linkerd "$series"
        exits 1 metric -o json
        jq -e '.value > 1000' "$out"
    done
}
test_audit_leaves_out_the_same_probes() {
    canary idle linkerd && audit && does_not_say 'has had no sample'
    canary root-meshed-bad linkerd && audits 90
    canary root-meshed-bad linkerd linkerd-root && audits 90
}
test_the_guides_template_sees_hangs_in_linkerd() {
    sed "s/prometheus.monitoring:9090/$address/; s/-hangs}/-hangs, namespace: hangs}/" "$root/docs/guides/gateway-metrics/hangs.yaml" >hangs.yaml
    METRIC='name: hangs, templateRef: {name: linkerd-hangs, namespace: hangs}, thresholdRange: {max: 5}'
    canary meshed-good linkerd && exits 0 metric hangs.yaml hangs
    canary hangs linkerd && exits 1 metric hangs.yaml hangs -o json
    jq -e '.value > 5' "$out"
}

application() { # PROBE_PATH
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: root-meshed-bad}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
      template: {metadata: {labels: {app: web}, annotations: {linkerd.io/inject: enabled}}, spec: {containers: [{name: app, image: 'app:1',
      ports: [{name: http, containerPort: 8080}], readinessProbe: {httpGet: {path: $1, port: http}}, lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: web, namespace: root-meshed-bad}, spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}}" >app.yaml
}
init() { "$coalmine" init app.yaml "$@" >canary.yaml 2>"$err" || [ $? = 1 ]; }
test_init_counts_the_root_if_a_probe_asks_for_it() {
    application /healthz && init
    grep -qx ' *linkerd' canary.yaml
    mv canary.yaml old.yaml
    application /
    for options in '' --queries "--prometheus=http://$address"{,' --queries',' --in-place',' old.yaml'}; do
        echo "init $options"
        # shellcheck disable=SC2086 # several options
        init $options
        says 'give the probes a path of their own'
        does_not_say CM743
        reads 87
        exits 0 "$coalmine" check app.yaml canary.yaml
        does_not_say '[CM4'
    done
}

test_skipper_counts_its_own_errors_and_no_499() {
    while read -r kind rate; do
        echo "$kind"
        canary "$kind" skipper && reads "$rate"
    done <<END
reset        66
hang        100
two          83
guideok     100
guideerr      0
guidehang  null
plainok     100
plainerr      0
nocodeok    100
nocodeerr     0
nocodehang null
END
    canary reset skipper && reads 100 --profile flagger-1.44
}
test_audit_sees_skippers_traffic_between_releases() {
    canary rest skipper && audits 12453
    canary plain skipper && audits 12453
}

test_a_renamed_namespace_is_named_with_a_cure_that_works() {
    canary error nginx
    exits 1 metric
    says exported_namespace && says 'coalmine.dev/series: nginx prefix=exported_'
    audit
    says exported_namespace && says honorLabels && does_not_say 'has had no sample'
    canary error nginx 'nginx prefix=exported_' && reads 95
    canary absent nginx
    exits 1 metric
    does_not_say exported_namespace
}
test_a_long_query_is_posted() {
    METRIC="name: long, thresholdRange: {max: 9}, query: 'x{a=\"$(printf '%08000d' 0)\"} or vector(3 + 4)'" canary shop nginx
    reads 7
    equals "$(jq -r 'select(.params.query | contains("3 + 4")) | .httpRequest.method' "$work/queries" | sort -u)" POST
}

run_cases
