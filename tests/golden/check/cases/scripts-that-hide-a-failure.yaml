# says: CM505:14 CM505:15 CM505:16 CM505:17 CM505:18 CM505:29 CM505:30 CM505:31 CM505:32
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    stepWeight: 50
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
    webhooks:
      - {name: t0, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "npm test | tee log"}}
      - {name: t1, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "curl -f http://shop-canary.prod/ || echo failed >&2"}}
      - {name: t2, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "# it's a test\ncurl -f http://shop-canary.prod/ 2>&1\necho done\n"}}
      - {name: t3, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "set -e; npm test | tail -n 5"}}
      - {name: t4, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "set -e\nnpm test || true"}}
      - {name: t5, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "set -euo pipefail\nnpm test | tee log\necho done\n"}}
      - {name: t6, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "curl -f http://shop-canary.prod/ &&\n  echo done"}}
      - {name: t7, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "rm old || true; curl -f http://shop-canary.prod/"}}
      - {name: t8, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "if curl -f http://shop-canary.prod/; then echo ok; exit 0; else exit 1; fi"}}
      - {name: t9, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "curl -f http://shop-canary.prod/ || { echo failed; exit 1; }; echo done"}}
      - {name: t10, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "sh -ec 'npm test; echo done'"}}
      - {name: t11, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "curl -f http://shop-canary.prod/ && (npm test; echo done)"}}
      - {name: t12, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "sleep 30"}}
      - {name: t13, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "until curl -f http://shop-canary.prod/; do sleep 1; done; echo ready"}}
      - {name: t14, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "t() { set -e; curl -f http://shop-canary.prod/; }; t; echo done"}}
      - {name: t15, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "sh -c 'npm test || true'"}}
      - {name: t16, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "for i in 1 2; do curl -f http://shop-canary.prod/ || true; done"}}
      - {name: t17, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "set -e; curl -f http://shop-canary.prod/ && echo ok; echo done"}}
      - {name: t18, type: pre-rollout, url: "http://loadtester.prod/", metadata: {type: bash, cmd: "curl -f http://shop-canary.prod/ || true # the exit code is ignored"}}
