#!/usr/bin/env bash
# Two folders have objects of the same names. Every verb must take those that are nearer to the application, wherever the other
# folder lies and in whichever order the files are given.
set -u
program=$(realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
requests='http_requests_total{namespace="{{ namespace }}", pod=~"{{ target }}-[0-9a-z]+-[0-9a-z]+"'
error_rate="100 * sum(rate($requests, code=~\"5..\"}[1m])) / sum(rate($requests}[1m]))"

application() {
    cat >"$1/web.yaml" <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web}]}
END
    cat >"$1/canary.yaml" <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: nginx
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: web}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: errors, interval: 1m, templateRef: {name: errors}, thresholdRange: {max: 1}}]
END
    cat >"$1/rollout.yaml" <<'END'
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: cart, namespace: shop}
spec:
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec: {containers: [{name: cart, image: cart}]}
  strategy: {canary: {steps: [{setWeight: 50}, {analysis: {templates: [{templateName: errors}]}}]}}
END
}

objects() { # objects WORD QUERY: the word stands in the objects, so that an answer shows which one was taken
    cat <<END
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {selector: {app: web}, ports: [{name: http-$1, port: 80}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop} # $1 scaler
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 1, maxReplicas: 3}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec:
  rules: [{host: $1.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: shop}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: $2
---
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: errors, namespace: shop}
spec:
  args: [{name: $1_argument}]
  metrics: [{name: $1_metric, successCondition: "result[0] < 1", provider: {prometheus: {address: "http://prometheus:9090", query: up}}}]
END
}

takes() { # takes ANSWER ARGUMENT...: the verb says ANSWER of the near object, and not of the far one
    local answer=$1 said
    shift
    said=$("$program" "$@" 2>&1 </dev/null)
    [[ $said == *"${answer/WORD/near}"* && $said != *"${answer/WORD/far}"* ]] || { echo "FAILED: $*: $said"; failed=1; }
}

is_modelled() { "$program" audit --since 1d --runs 100 -o json "$@" | jq -e '.notModelled == 0' >/dev/null; }

agree() { # agree APPLICATION NEAR FAR: three folders. A kustomization of APPLICATION and NEAR may lie in the fourth.
    local files
    cd "$(mktemp -d "$work/XXXXXX")" && mkdir -p "$@" || exit 1
    application "$1"
    objects near "$error_rate" >"$2/objects.yaml"
    objects far 'max(queue_length)' >"$3/objects.yaml"
    [ $# = 3 ] || echo "resources: [../$1/web.yaml, ../$1/canary.yaml, ../$1/rollout.yaml, ../$2/objects.yaml]" >"$4/kustomization.yaml"
    for files in "$3/objects.yaml $2/objects.yaml ${4:+$4/kustomization.yaml}" "$2/objects.yaml $3/objects.yaml ${4:+$4/kustomization.yaml}"; do
        read -ra files <<<"$files"
        takes 'portName: http-WORD' init "${files[@]}" "$1/web.yaml"
        takes 'WORD scaler' check "${files[@]}" "$1/canary.yaml"
        takes 'WORD.example.com' convert --provider gatewayapi:v1 "${files[@]}" "$1/canary.yaml"
        takes 'WORD.example.com' render "${files[@]}" "$1/canary.yaml" "$1/web.yaml"
        is_modelled "${files[@]}" "$1/canary.yaml" || { echo "FAILED: audit ${files[*]}"; failed=1; }
        takes 'WORD_argument' check --argo "${files[@]}" "$1/rollout.yaml"
        takes 'WORD-metric' convert "${files[@]}" "$1/rollout.yaml"
    done
    ! is_modelled "$3/objects.yaml" "$1/canary.yaml" || { echo "FAILED: audit models the far query, too"; failed=1; }
}

agree team/web team .                       # the first folder above
agree team/web . team/web/old               # a folder above comes before one below
agree team/web team/common other/common     # the folder that shares more of the path
agree prod/web shared dev                   # another environment comes last
agree apps/web base apps overlay            # what one kustomization lists is one folder
echo 'init, check, convert, render and audit mean the same objects'
exit $failed
