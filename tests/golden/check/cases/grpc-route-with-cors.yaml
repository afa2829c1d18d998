# says: CM313:8 CM316:8 CM621:9 CM623:9
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: podinfo, namespace: test, annotations: {coalmine.dev/route-kind: GRPCRoute}}
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
  analysis: {interval: 1m, threshold: 3, stepWeight: 10, maxWeight: 30, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}
  service: {port: 80, gatewayRefs: [{name: web}], corsPolicy: {allowOrigin: ["https://example.com"]}}
