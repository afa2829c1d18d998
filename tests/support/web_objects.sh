# shellcheck shell=bash
# The objects of an application "web", for tests of what a Canary finds beside it. Each function prints one YAML document.
# $ns replaces the namespace, and an empty $ns leaves it out.

web_metadata() { # [NAME]
    local namespace=${ns-shop}
    echo "name: ${1:-web}${namespace:+, namespace: $namespace}"
}
web_deployment() { # [REPLICAS [PROBE_DELAY]]
    cat <<END
--- {apiVersion: apps/v1, kind: Deployment, metadata: {$(web_metadata)}, spec: {${1:+replicas: $1, }selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:v1", ports: [{containerPort: 80}],
    resources: {requests: {cpu: 100m}}, lifecycle: {preStop: {sleep: {seconds: 10}}},
    readinessProbe: {httpGet: {path: /ready, port: 80}, initialDelaySeconds: ${2:-0}}}]}}}}
END
}
web_hpa() { # MIN MAX [NAME]
    cat <<END
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {$(web_metadata "${3-}")},
  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: $1, maxReplicas: $2}}
END
}
# MODE is istio, pods or in-place. $scaled adds an autoscalerRef, and $pods the annotation coalmine.dev/replicas.
web_canary() { # MODE [SPEC_FIELDS]
    local provider=kubernetes notes='coalmine.dev/series: http_requests_total status=code'
    case $1 in
    istio) provider=istio notes='' ;;
    pods) notes+=', coalmine.dev/weight-by: pods' ;;
    in-place) notes+=', coalmine.dev/in-place: "true"' ;;
    esac
    [ -z "${pods-}" ] || notes="coalmine.dev/replicas: \"$pods\", $notes"
    cat <<END
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {$(web_metadata), annotations: {$notes}},
  spec: {${2:+$2, }provider: $provider, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80},
    ${scaled:+"autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: web},"}
    analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50],
      metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
END
}
