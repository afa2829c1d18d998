#!/usr/bin/env bash
# What SECURITY.md promises, with the real program: its page hides passwords, and it starts whatever its flight record is like.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"

start_cluster() { # [FILE]
    "$coalmine" cluster --port 0 --apply "$root/crds" ${1:+--apply "$1"} --write-kubeconfig config >url &
    cluster=$! operator=''
    trap 'kill $operator $cluster 2>/dev/null; wait' EXIT
    until_true test -s url
}
start_operator() { # OPTION...
    : >log
    "${launcher[@]}" "$coalmine" operator --kubeconfig config --address 127.0.0.1 --port 0 --mesh-provider kubernetes \
        --metrics-server "$(cat url)/prometheus" "$@" 2> >(cat >log) &
    operator=$!
    until_true grep -q '^listening on port' log || fail "$(cat log)"
}
launcher=()
stop_operator() { kill "$operator" && wait "$operator"; }
is_installed() { curl -s "$(cat url)/apis/flagger.app/v1beta1/namespaces/default/canaries/web" | jq -e '.status.phase == "Initialized"'; }
page() { # PATH [BODY]
    curl -s -H 'Coalmine-Key: with-the-page' ${2:+-H 'Content-Type: application/json' -d "$2"} \
        "http://127.0.0.1:$(sed -n 's/^the page for people is on port //p' log)/api/v1/$1"
}

application() {
    cat <<Y
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 10s
    threshold: 2
    iterations: 2
Y
}

test_the_dashboard_withholds_values_without_a_login() {
    { application; cat <<'Y'; } >web.yaml
    metrics:
      - name: orders
        query: sum(orders{key="{{ variables.apiKey }}", zone="{{ variables.zone }}"})
        templateVariables: {apiKey: made-up-key, zone: north-east}
        thresholdRange: {min: 1}
    webhooks:
      - name: smoke
        url: http://ci:made-up-password@127.0.0.1:1/made-up-path
        metadata:
          cmd: "hey -a ci:made-up-login -H 'Authorization: Bearer made-up-token' http://127.0.0.1:1/"
          privateKey: "made-up-first\nmade-up-'second'\n"
  metricsServer: http://ci:made-up-too@127.0.0.1:1
Y
    start_cluster web.yaml
    start_operator --ui-address 127.0.0.1:0
    exits 0 page rollouts/default/web
    does_not_say made-up
    does_not_say north-east
    says 'privateKey: (hidden)'
    jq -r .yaml "$out" >shown.yaml
    "$coalmine" explain shown.yaml >/dev/null
    # A patch replaces the whole list of webhooks, so it would write the withheld values back.
    exits 0 page play "$(jq '{base: .yaml, yaml: (.yaml | sub("name: smoke"; "name: first"))}' "$out")"
    says 'there is no patch'
    exits 0 page rollouts
    does_not_say made-up
}

runs_without_a_record() { # REASON
    has_dropped() { curl -s "http://127.0.0.1:$(sed -n 's/^listening on port //p' log)/metrics" | grep '^coalmine_flight_dropped_total [1-9]'; }
    start_operator --record flight.db
    until_true is_installed
    until_true has_dropped
    grep -q "warn.*--record: flight.db: $1.*no tick is recorded" log || fail "$(cat log)"
    stop_operator
}

test_a_damaged_record_is_left_as_it_is() {
    application >web.yaml
    start_cluster web.yaml
    for damage in 'truncate -s 8192 flight.db' 'dd if=/dev/zero of=flight.db bs=100 count=1 conv=notrunc' \
        'dd if=/dev/zero of=flight.db bs=4096 seek=6 count=3 conv=notrunc'; do
        gzip -dc "$root/tests/golden/stored/flight-1.db.gz" >flight.db
        $damage
        cp flight.db before
        runs_without_a_record ''
        cmp flight.db before
    done
}

test_a_full_disk_does_not_stop_the_operator() {
    application >web.yaml
    start_cluster web.yaml
    launcher=(bash -c 'trap "" XFSZ; ulimit -f 1; exec "$@"' -)
    runs_without_a_record 'disk'
}

run_cases
