#!/usr/bin/env bash
# Files that deploy tools accept stop no command: objects that SOPS has encrypted, and repeated keys in other kinds of objects.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

write_objects() {
    mkdir -p deploy
    cat >deploy/canary.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [10, 50]
    alerts: [{name: team, severity: error, providerRef: {name: chat}}]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: queue, templateRef: {name: queue}, thresholdRange: {max: 10}, interval: 1m}
    webhooks:
      - name: smoke
        type: pre-rollout
        url: http://hooks.test/
        metadata:
          suite: smoke
END
    cat >deploy/template.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: queue}
spec:
  provider:
    type: prometheus
    address: http://prometheus.test
  query: max(queue_length{namespace="{{ namespace }}", deployment="{{ target }}"})
END
    cat >deploy/chat.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: AlertProvider
metadata: {name: chat}
spec:
  type: slack
  channel: releases
  address: http://chat.test/ # coalmine: ignore CM803 a test
END
}
encrypt() { # NAME KEYS
    local value='ENC[AES256_GCM,data:AAAA,iv:AAAA,tag:AAAA,type:str]'
    sed -Ei "s/^( *($2)): .*/\1: $value/" "deploy/$1.yaml"
    printf 'sops:\n  mac: %s\n  version: 3.9.0\n' "$value" >>"deploy/$1.yaml"
}
passes() { # PATH
    exits 0 "$coalmine" check --fail-on warning "$1"
    exits 0 "$coalmine" explain "$1"
    exits 0 "$coalmine" diff "$1" "$1"
    exits 0 "$coalmine" test --require-expect "$1"
}

test_encrypted_values_pass() {
    local part
    for part in chat:address 'chat:type|channel|address' template:address template:query 'template:type|address|query' 'canary:url|suite'; do
        write_objects
        encrypt "${part%:*}" "${part#*:}"
        passes deploy
        says 'stops 50% errors'
        echo '{manifests: [deploy], metrics: {queue: 1, request-success-rate: 100}, expect: {phase: Succeeded}}' >scenario.yaml
        exits 0 "$coalmine" test scenario.yaml
    done
}

test_the_rest_of_an_encrypted_object_is_checked() {
    write_objects
    encrypt canary url
    sed -i s/threshold:/treshold:/ deploy/canary.yaml
    exits 1 "$coalmine" check deploy
    says treshold
}

test_a_value_that_nobody_can_decrypt_is_an_error() {
    write_objects
    encrypt chat address
    sed -i '/^sops/,$d' deploy/chat.yaml
    exits 1 "$coalmine" check deploy
}

test_a_canary_with_an_encrypted_policy_is_named() {
    write_objects
    sed 's/name: web/name: api/' deploy/canary.yaml >deploy/api.yaml
    encrypt canary 'threshold|interval'
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web}, spec: {series: [{name: up}]}}' >deploy/series.yaml
    passes deploy
    says 'sops --decrypt deploy/canary.yaml | coalmine test -'
    exits 0 "$coalmine" diff -o json deploy deploy
    says '"canaries":'
}

test_an_encrypted_canary_alone_passes_and_is_not_taken_for_lost() {
    local keys
    for keys in threshold 'apiVersion|kind|name|threshold'; do
        write_objects
        echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web}, spec: {series: [{name: up}]}}' >deploy/series.yaml
        echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}' >deploy/web.yaml
        cp -rT deploy before
        encrypt canary "$keys"
        exits 0 "$coalmine" check --fail-on warning deploy
        exits 0 "$coalmine" test deploy
        says 'sops --decrypt'
        exits 0 "$coalmine" diff deploy deploy
        says 'Not everything was compared'
        exits 0 "$coalmine" diff before deploy
        says 'may only be encrypted now'
    done
}

test_a_reference_may_mean_an_object_with_an_encrypted_kind() {
    local file
    write_objects
    for file in template chat; do
        sed 's/{name: /&other-/' deploy/$file.yaml >deploy/other-$file.yaml
        encrypt $file 'apiVersion|kind|type|address|query'
    done
    passes deploy
}

test_an_encrypted_query_or_variable_is_not_rendered() {
    local part
    for part in template:query canary:window; do
        write_objects
        sed -i 's/{name: queue, /&templateVariables: {\n          window: 5m\n          }, /' deploy/canary.yaml
        sed -Ei 's/max\((.*)\)/max(max_over_time(\1[{{ variables.window }}]))/' deploy/template.yaml
        encrypt "${part%:*}" "${part#*:}"
        sed -Ei 's/window: (.*)/window: "\1"/' deploy/canary.yaml
        exits 0 "$coalmine" check --fail-on warning deploy
    done
}

workload='{apiVersion: apps/v1, kind: Deployment, metadata: {name: cache, labels: {app: redis, app: cache}}, spec: {replicas: 4, selector: {matchLabels: {app: cache}},
  template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: app, image: app, ports: [{containerPort: 80}]}]}}}}'
account='{apiVersion: v1, kind: ServiceAccount, metadata: {name: cache, labels: {app: redis, app: cache}}}'

test_a_repeated_key_in_another_kind_is_a_warning() {
    local object
    for object in "$account" "{apiVersion: v1, kind: List, items: [$account]}"; do
        write_objects
        rm -f .coalmine.yaml
        printf -- '---\n%s\n' "$object" >>deploy/canary.yaml
        exits 0 "$coalmine" check deploy
        says 'warning: app is given twice [CM025]'
        exits 0 "$coalmine" test --require-expect deploy
        echo 'ignore: [{id: CM025, reason: a subchart}]' >.coalmine.yaml
        passes deploy
    done
    exits 0 "$coalmine" init - <<<"$workload"
}

test_a_file_of_another_program_gets_no_warning() {
    write_objects
    echo "$account" >deploy/account.yaml
    passes deploy
}

test_a_repeated_key_in_our_object_stays_an_error() {
    write_objects
    sed /threshold:/p deploy/canary.yaml >twice.yaml
    { printf 'apiVersion: v1\nkind: List\nitems:\n- %s\n-\n' "$account" && sed 's/^/  /' twice.yaml; } >list.yaml
    printf 'apiVersion: v1\nkind: ConfigMap\n' | cat deploy/canary.yaml - >joined.yaml
    for file in twice list joined; do
        exits 1 "$coalmine" check $file.yaml
        says 'is given twice [CM001]'
    done
}

run_cases
