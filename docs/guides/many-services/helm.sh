#!/bin/sh
# helm.sh template|upgrade CLUSTER/NAMESPACE/RELEASE [OPTION]...: run Helm on ./chart, with the values and the Canary in that folder.
# An upgrade goes to kubectl's current context, unless you add --kube-context.
set -eu
command=$1 folder=$2
shift 2
[ ! -e "$folder/canary.yaml" ] || set -- --set-file "canary.file=$folder/canary.yaml" "$@"
exec helm "$command" "$(basename "$folder")" ./chart -n "$(basename "$(dirname "$folder")")" -f "$folder/values.yaml" "$@"
