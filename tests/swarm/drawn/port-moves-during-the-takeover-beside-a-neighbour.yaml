life: v1
title: the port moves during a slow takeover, beside another Canary
seed: 9101457
canary: {provider: contour, progressDeadlineSeconds: 600, analysis: {interval: 20s, threshold: 1, iterations: 1, match: [{headers: {x-canary: {exact: "yes"}}}]}}
world: {replicas: 2, startup: 206s}
timeline:
- {at: 0ms, metrics: {request-success-rate: {versions: {bad: 10}}}}
- {at: 71000ms, canary: cart, deploy: n2}
- {at: 71844ms, deploy: v2}
- {at: 71844ms, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", ports: [{name: web, containerPort: 8082}]}]}}}}}
- {at: 71844ms, edit: {service: {targetPort: 8082}}}
- {at: 247046ms, command: approve}
- {at: 449832ms, command: approve}
- {at: 667917ms, command: approve}
- {at: 800175ms, command: approve}
until: 2300s
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", ports: [{name: web, containerPort: 8081}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo}, spec: {service: {targetPort: 8081}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: cart, namespace: team-b}, stringData: {token: of-the-swarm, provider: github, repository: 'https://git.test/acme/cart'}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: team-b}, spec: {selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: c, image: "app:n1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart, namespace: team-b, annotations: {coalmine.dev/git-path: app, coalmine.dev/git-secret: cart}}, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}, service: {port: 80}, analysis: {interval: 20s, threshold: 2, maxWeight: 30, stepWeight: 10, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: promotion=manual}}}
