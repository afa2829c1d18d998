# shellcheck shell=bash
# Small manifests of the application shop/web, for tests that source cases.sh. Each function writes one file.
canary() { # reads $provider, $service, $steps, $metrics, $notes and $more, which are parts of YAML maps
    local rate='{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}'
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop, annotations: {${notes-}}}
spec:
  ${provider-provider: istio}
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {${service-port: 8080}}
  analysis: {interval: 1m, threshold: 3, ${steps-stepWeights: [10, 50]},
    metrics: [${metrics-$rate}], ${more-}}
END
}
deployment() { # CONTAINER_FIELDS [POD_FIELDS]
    cat >deployment.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 4
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1", $1}], ${2-}}}
END
}
template() { # QUERY [TYPE]
    cat >template.yaml <<END
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: own, namespace: shop}
spec:
  provider: {type: ${2-prometheus}, address: "http://127.0.0.1:1", secretRef: {name: keys}}
  query: |
    $1
END
}
# shellcheck disable=SC2154 # cases.sh sets them
finds() { # RULES [OPTION]...: the warnings and errors of `check .`; `says` then searches its JSON
    "$coalmine" check . -q -o json "${@:2}" >"$out" 2>"$err" || [ $? = 1 ]
    [ "$(jq -r '[.findings[] | select(.severity != "info").id] | sort | join(" ")' "$out")" = "$1" ] ||
        fail "expected '$1' in: $(cat "$out" "$err" ./*.yaml)"
}
