life: v1
# The simulated cluster has no Knative, so the timeline writes the status that Knative would.
title: a Knative revision that is not ready gets no traffic
rules: []
canary: {provider: knative, targetRef: {apiVersion: serving.knative.dev/v1, kind: Service, name: web}, analysis: {stepWeights: [20]}}
until: 300s
expect: {never: {statusWeight: {above: 0}}, event: New revision detected}
timeline:
- {at: 55s, apply: {apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web}, status: {latestCreatedRevisionName: web-3, traffic: [{latestRevision: true, revisionName: web-3, percent: 0}, {revisionName: web-1, percent: 100}]}}}
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: services.serving.knative.dev}, spec: {group: serving.knative.dev, scope: Namespaced, names: {plural: services, kind: Service}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: revisions.serving.knative.dev}, spec: {group: serving.knative.dev, scope: Namespaced, names: {plural: revisions, kind: Revision}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
--- {apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web}, spec: {template: {spec: {containers: [{image: "web:1"}]}}}, status: {latestCreatedRevisionName: web-1, traffic: [{latestRevision: true, revisionName: web-1, percent: 0}, {revisionName: web-1, percent: 100}]}}
--- {apiVersion: serving.knative.dev/v1, kind: Revision, metadata: {name: web-1}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True"}]}}
--- {apiVersion: serving.knative.dev/v1, kind: Revision, metadata: {name: web-2}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "True"}]}}
--- {apiVersion: serving.knative.dev/v1, kind: Revision, metadata: {name: web-3}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "False"}]}}
