life: v1
title: a config with a generated name is refused until its own tool is told to keep it
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 25s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings-7h2m9fk4bd, annotations: {argocd.argoproj.io/tracking-id: shop, argocd.argoproj.io/sync-options: Prune=false}}, data: {color: red}}}
  - {at: 1m, deploy: v2}
until: 2m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  states:
    - {at: 24s, promoted: '', event: has a generated name}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings-7h2m9fk4bd, annotations: {argocd.argoproj.io/tracking-id: shop, helm.sh/resource-policy: keep}}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings-7h2m9fk4bd}}]}]}}}}
