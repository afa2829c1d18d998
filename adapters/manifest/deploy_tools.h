/* adapters/manifest/deploy_tools.h — the annotations and labels of Helm, Argo CD and Flux. */
#ifndef COALMINE_MANIFEST_DEPLOY_TOOLS_H
#define COALMINE_MANIFEST_DEPLOY_TOOLS_H

/* A tool marks what it has applied. Flux uses a label. */
#define HELM_RELEASE "meta.helm.sh/release-name"
#define ARGO_TRACKING "argocd.argoproj.io/tracking-id"
#define FLUX_NAME "kustomize.toolkit.fluxcd.io/name"

/* Each annotation, with the value that keeps its tool from deleting the object. */
#define HELM_POLICY "helm.sh/resource-policy"
#define HELM_KEEPS "keep"
#define ARGO_OPTIONS "argocd.argoproj.io/sync-options"
#define ARGO_KEEPS "Prune=false" /* one item of a list */
#define FLUX_PRUNE "kustomize.toolkit.fluxcd.io/prune"
#define FLUX_KEEPS "disabled"

#endif
