#!/usr/bin/env bash
# A name or a path in a command that the CLI offers is one word for the shell, whatever it holds.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
# shellcheck disable=SC2016 # it must not be expanded
evil='a$(>MARK);`>MARK` b'

# Run the offered command with programs that only list their words, and expect WORD among them.
paste_has() { # PATTERN WORD
    local command
    command=$(cat "$out" "$err" | grep -o -- "$1" | head -n 1)
    [ -n "$command" ] || fail "no command like '$1' in: $(cat "$out" "$err")"
    bash -c 'words() { printf "%s\n" "$@" >>words; }; for p in kubectl helm kustomize coalmine; do eval "$p() { words \"\$@\"; }"; done; eval "$1"' - "$command"
    [ ! -e MARK ] || fail "the shell ran a part of: $command"
    grep -qxF -- "$2" words || fail "'$2' is no word of: $command"
    rm words
}

test_the_folder_of_a_chart() {
    mkdir -p "$evil/templates"
    echo 'name: shop' >"$evil/Chart.yaml"
    exits 3 "$coalmine" init "$evil"
    paste_has 'helm template RELEASE .*' "$evil"
}

test_the_folder_of_an_overlay() {
    mkdir "$evil"
    printf 'namePrefix: x-\nresources: [app.yaml]\n' >"$evil/kustomization.yaml"
    cp "$root/docs/guides/shop/app.yaml" "$evil"
    exits 3 "$coalmine" init "$evil"
    paste_has 'kustomize build .*' "$evil"
    exits 3 "$coalmine" init "$evil/app.yaml"
    paste_has 'kustomize build .*' "$evil"
    printf 'patches: [{path: more.yaml}]\nresources: [app.yaml]\n' >"$evil/kustomization.yaml"
    exits 3 "$coalmine" init "$evil/app.yaml"
    paste_has 'kustomize build .*' "$evil"
}

test_the_name_and_the_namespace_of_an_application() {
    local field
    for field in name namespace; do
        jq -n --arg field "$field" --arg word "$evil" '{apiVersion: "apps/v1", kind: "Deployment", metadata: {name: "web", namespace: "shop", ($field): $word},
            spec: {replicas: 4, selector: {matchLabels: {app: "web"}}, template: {metadata: {labels: {app: "web"}},
                spec: {containers: [{name: "c", image: "web", ports: [{containerPort: 80}]}]}}}}' >web.json
        "$coalmine" init web.json >"$out" 2>"$err" || true # it also says that Kubernetes refuses such a name
        paste_has 'kubectl .* wait .*' "$([ $field = namespace ] || echo -n canary/)$evil"
    done
}

test_the_mark_of_a_deployment() {
    jq -n --arg mark "$evil" '{apiVersion: "apps/v1", kind: "Deployment",
        metadata: {name: "web", namespace: "default", annotations: {"coalmine.dev/stable": $mark}},
        spec: {selector: {matchLabels: {app: "web"}}, template: {metadata: {labels: {app: "web"}}, spec: {containers: [{name: "c", image: "web"}]}}}}' >web.json
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply web.json --write-kubeconfig config >url &
    # shellcheck disable=SC2064 # this process
    trap "kill $!" EXIT
    until_true test -s url
    curl -sf -o /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d @web.json "$(cat url)/apis/apps/v1/namespaces/default/deployments/web/status"
    exits 0 "$coalmine" status --kubeconfig config
    paste_has 'kubectl .* annotate .*' "replicaset/web-$evil"
}

run_cases
