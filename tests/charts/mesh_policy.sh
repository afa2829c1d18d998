#!/usr/bin/env bash
# The guide's NetworkPolicy selects the operator's pods and no others, and opens the meshes' ports only to named peers.
# Nothing here enforces a policy.
set -eu -o pipefail
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
PATH=$tools:$PATH
command -v helm >/dev/null || { echo "no helm"; exit 77; }
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
# shellcheck source=tests/golden/charts/json.sh
. tests/golden/charts/json.sh

{
    cat docs/guides/mesh-policy.yaml
    helm template coalmine charts/coalmine -n coalmine-system --set networkPolicy.enabled=true,ui.enabled=true,prometheus.install=true
    helm template loadtester charts/loadtester -n coalmine-system
} >"$dir/json/files/all"
to_json >"$dir/all.json"
holds() { jq -e ".objects | .[0] as \$guide | $2" "$dir/all.json" >/dev/null || { echo "FAILED: $1"; exit 1; }; }

holds "it selects only the operator's pods" "[.[] | select(.kind == \"Deployment\" and .metadata.namespace == \$guide.metadata.namespace)
    | select(.spec.template.metadata.labels | . + \$guide.spec.podSelector.matchLabels == .) | .metadata.name] == [\"coalmine\"]"
holds "it opens the same ports of meshes as the load tester's policy" \
    '[.[] | select(.kind == "NetworkPolicy") | [.spec.ingress[].ports[].port | numbers]] == [[4143, 15008], [], [4143, 15008]]'
holds "it names its peers" '.[0].spec.ingress | all(.from | length > 0 and all(.podSelector.matchLabels and .namespaceSelector.matchLabels))'
