apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: in-place
  namespace: shop
  annotations:
    coalmine.dev/in-place: "true"
    coalmine.dev/series: "http_request_duration_seconds_count"
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: in-place}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: in-place-builtin
  namespace: shop
  annotations:
    coalmine.dev/in-place: "true"
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: in-place-builtin}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: nginx
  namespace: shop
  annotations:
    coalmine.dev/series: "nginx"
spec:
  provider: nginx
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: nginx}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: nginx}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-mean-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: nginx-builtin
  namespace: shop
spec:
  provider: nginx
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: nginx-builtin}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: nginx-builtin}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: traefik
  namespace: shop
  annotations:
    coalmine.dev/series: "traefik"
spec:
  provider: traefik
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: traefik}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: traefik-builtin
  namespace: shop
spec:
  provider: traefik
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: traefik-builtin}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: traefik-gateway
  namespace: shop
  annotations:
    coalmine.dev/series: "traefik-gateway"
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: traefik-gateway}
  service: {port: 80, hosts: [traefik-gateway.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: copy
  namespace: shop
  annotations:
    coalmine.dev/series: "http_request_duration_seconds_count missing-status=failed"
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: copy}
  service: {port: 80, hosts: [copy.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: copy-builtin
  namespace: shop
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: copy-builtin}
  service: {port: 80, hosts: [copy-builtin.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: long-name
  namespace: shop
  annotations:
    coalmine.dev/series: "http_request_duration_seconds_count"
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: payments-reconciliation-gateway-eu-central-blue}
  service: {port: 80, hosts: [long-name.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: daemonset
  namespace: shop
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: daemonset}
  service: {port: 80, hosts: [daemonset.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: grpc
  namespace: shop
  annotations:
    coalmine.dev/series: "rpc_seconds_count status=code codes=grpc"
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: grpc}
  service: {port: 80, hosts: [grpc.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: grpc-failed
  namespace: shop
  annotations:
    coalmine.dev/series: "rpc_seconds_count status=code codes=grpc missing-status=failed"
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: grpc-failed}
  service: {port: 80, hosts: [grpc-failed.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: own-query
  namespace: shop
spec:
  provider: gatewayapi:v1
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: own-query}
  service: {port: 80, hosts: [own-query.example.com], gatewayRefs: [{name: web}]}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
      - name: success
        interval: 2m
        thresholdRange: {min: 99}
        query: '100 * sum(rate(http_request_duration_seconds_count{pod=~"{{ pods }}", status!~"5.."}[2m])) / sum(rate(http_request_duration_seconds_count{pod=~"{{ pods }}"}[2m]))'
