# says: CM413:43 CM413:61 CM014:76 CM413:76
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: all, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{namespace="{{ namespace }}"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: apex, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{service="{{ service }}"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: own, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{app="{{ target }}"})
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: told, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: sum(queue_length{side="{{ variables.side }}"})
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: blind
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: blind}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: all, interval: 1m, templateRef: {name: all}, thresholdRange: {max: 5}}
      - {name: apex, interval: 1m, templateRef: {name: apex}, thresholdRange: {max: 5}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: watched
  namespace: prod
  annotations: {coalmine.dev/observe-only: own}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: watched}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: own, interval: 1m, templateRef: {name: own}, thresholdRange: {max: 5}}
      - {name: all, interval: 1m, templateRef: {name: all}, thresholdRange: {max: 5}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: inline
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: inline}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: a, interval: 1m, query: sum(queue_length), thresholdRange: {max: 5}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: guarded
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: guarded}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: all, interval: 1m, templateRef: {name: all}, thresholdRange: {max: 5}}
      - {name: own, interval: 1m, templateRef: {name: own}, thresholdRange: {max: 5}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: built-in
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: built-in}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: all, interval: 1m, templateRef: {name: all}, thresholdRange: {max: 5}}
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: variable
  namespace: prod
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: variable}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics:
      - {name: told, interval: 1m, templateRef: {name: told}, templateVariables: {side: new}, thresholdRange: {max: 5}}
