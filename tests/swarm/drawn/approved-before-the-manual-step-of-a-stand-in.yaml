life: v1
title: an approval that comes too early does not count while the primary is down
seed: 5580312
canary: {provider: contour, progressDeadlineSeconds: 600, analysis: {interval: 60s, threshold: 3, iterations: 2, match: [{headers: {x-canary: {exact: "yes"}}}], webhooks: [{name: slow, type: rollout, url: "http://slow/", timeout: 5m}]}}
world: {replicas: 3, startup: 3s}
hooks: {slow: {status: 200, takes: 41s}}
timeline:
- {at: 204873ms, deploy: v2}
- {at: 264263ms, pods: {canary: exit}}
- {at: 324500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 351253ms, command: approve}
- {at: 368825ms, pods: {canary: exit}}
- {at: 373312ms, during: slow, pods: {primary: down}}
- {at: 384500ms, metrics: {request-success-rate: 100}}
- {at: 444500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 481234ms, pods: {canary: job}}
- {at: 504500ms, metrics: {request-success-rate: 100}}
- {at: 564500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 597385ms, command: approve}
- {at: 624500ms, metrics: {request-success-rate: 100}}
- {at: 684500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 744500ms, metrics: {request-success-rate: 100}}
- {at: 804500ms, metrics: {request-success-rate: {error: starting}}}
- {at: 864500ms, metrics: {request-success-rate: 100}}
- {at: 872053ms, command: approve}
- {at: 995684ms, command: approve}
- {at: 3636853ms, pods: {primary: down}}
- {at: 3650646ms, deploy: v11}
until: 5150s
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: promotion=manual, coalmine.dev/window: 'Thu 0-1'}}}
