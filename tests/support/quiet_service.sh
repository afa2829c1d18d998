# shellcheck shell=bash
# A Deployment and a Canary that requires 99% success over 1m, in steps of 10 up to 50.

# Print a query for the percentage of requests that fail.
error_share() { # SERIES SELECTOR STATUS-LABEL [FUNCTION]
    local window='[{{ interval }}]))' of="sum(${4-rate}($1{$2"
    echo "100 - $of,$3!~\"5..\"}$window / $of}$window * 100"
}
own_pods='namespace="{{ namespace }}",pod=~"{{ target }}-[0-9a-zA-Z]+(-[0-9a-zA-Z]+)"'
# shellcheck disable=SC2034 # for the tests
{
    own_errors=$(error_share http_requests_total "$own_pods" status)
    own_5xx_alone="sum(rate(http_requests_total{$own_pods,status=~\"5..\"}[{{ interval }}]))"
    own_5xx_alone+=" / sum(rate(http_requests_total{$own_pods}[{{ interval }}])) * 100"
}

# Write web.yaml. A setting is NAME=VALUE; with a query, a template replaces the built-in metrics.
service() { # SETTING...
    local provider=istio pods=2 interval=30s threshold=3 step=10 top=50 notes='' query='' load='' "$@"
    local metrics='{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}},
      {name: request-duration, interval: 1m, thresholdRange: {max: 500}}'

    [ -z "$query" ] || metrics='{name: own, templateRef: {name: own}, interval: 1m, thresholdRange: {max: 1}}'
    cat >web.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: $pods
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1", ports: [{containerPort: 8080}]}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop, annotations: {${notes:+coalmine.dev/$notes}}}
spec:
  provider: $provider
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 8080}
  analysis:
    interval: $interval
    threshold: $threshold
    stepWeight: $step
    maxWeight: $top
    metrics: [$metrics]
END
    [ -z "$load" ] || cat >>web.yaml <<END
    webhooks: [{name: load, url: "http://tester.test/", metadata: {cmd: "hey -z 1m -q $load -c 1 http://web-canary.shop:8080/"}}]
END
    [ -z "$query" ] || cat >>web.yaml <<END
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: own, namespace: shop}
spec: {provider: {type: prometheus, address: "http://prometheus:9090"}, query: '$query'}
END
}

# Print the options for plain bounds on rate(), with no wait for a value, for requests or for a scrape.
# Only a profile turns the last wait off, so this starts from Flagger's, and adds the other decisions.
without_waits() {
    echo --profile=flagger-1.44
    # shellcheck disable=SC2154 # set by cases.sh
    "$coalmine" simulate "$root/docs/whatif/istio.yaml" -o json |
        jq -r '.[0].deviations[] | select(. != "counted-requests") | "--deviate=" + .'
}
