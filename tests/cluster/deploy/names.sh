# shellcheck shell=bash
# shellcheck disable=SC2034 # for the scripts that source this
# The lives that are played unless LIVES names others. README.md in the folder above explains their names.
read -ra lives <<<"${LIVES:-helm4 helm4-pods helm4-hpa helm4-unprepared helm4-environments helm4-shared helm4-inplace-umbrella helm3 helm3-hpa overlay overlay-staging fluxlib fluxlib-hpa fluxmock fluxmock-handed argomock argomock-hpa \
helm4-balancer kubectl-balancer overlay-balancer argomock-edits fluxmock-edits fluxlib-edits \
argomock-keda-bounds argomock-worker-bounds argomock-keda-worker-bounds fluxlib-keda-bounds fluxlib-worker-bounds fluxlib-keda-worker-bounds fluxmock-keda-worker-bounds \
argocd argocd-pods argocd-hpa argocd-unprepared argocd-hook argocd-keda flux flux-pods flux-handed flux-hpa \
argocd-inplace argocd-inplace-hpa argocd-inplace-hook flux-inplace flux-inplace-hpa-plain}"
plays() { [[ " ${lives[*]}" =~ \ $1( |-|$) ]]; } # TOOL
