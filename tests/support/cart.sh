# shellcheck shell=bash
# A small service without findings, and sed scripts that give it some.
# shellcheck disable=SC2034 # for the tests
{
    wrong_autoscaler='/scaleTargetRef/s/name: [a-z]*/name: other/' # error CM702
    closed_port='s/containerPort: 8080/containerPort: 9090/'       # warning CM714
    disarmed_test='s/items"/items || true"/'                       # warning CM505
}
cart() { # [SED-SCRIPT]
    sed "${1-}" <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: cart, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: cart}
  service: {port: 80, targetPort: 8080}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [20, 40, 50]
    stepWeightPromotion: 25
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
    webhooks:
      - {name: smoke, type: pre-rollout, url: "http://tester.test/", timeout: 20s, metadata: {type: bash, cmd: "curl -f http://cart-canary.shop/items"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart, namespace: shop}
spec:
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec: {containers: [{name: app, image: "app:1", ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: cart, namespace: shop}
spec: {minReplicas: 3, maxReplicas: 6, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}}
END
}
