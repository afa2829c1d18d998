#!/usr/bin/env bash
# The API server's word on what is rendered, by the real resource definitions: nothing is refused, and no field is dropped. First for each mesh
# of ../objects, at rest, half way and with all traffic on the canary; then for 500 Canaries that are drawn from a seed (SEED=), and for those
# of all scenarios.
. "$(dirname "$0")/../drive.sh"
for file in "$cluster"/objects/*.yaml; do
    mesh=$(basename "$file" .yaml)
    for weight in 0 50 100; do
        "$build/coalmine" render --weight "$weight" "$file" >"$dir/objects.yaml" 2>"$dir/render.log" || fail "$mesh is not rendered"
        k apply --server-side --dry-run=server --validate=strict -f "$dir/objects.yaml" >/dev/null 2>"$dir/server.log" ||
            fail "$mesh at $weight %: $(head -n 3 "$dir/server.log")"
    done
    ok "$mesh takes all that is written"
done

# all FILE WHAT: every object in it. One of the three Services of a Canary is enough, as they are the same but for their names.
all() {
    jq -c '[.items[] | select(.kind != "Service" or (.metadata.name | test("-(primary|canary)$") | not))] as $all | range(4) as $part
        | {apiVersion: "v1", kind: "List", items: [$all | to_entries[] | select(.key % 4 == $part) | .value]}' "$1" | split -l 1 - "$dir/part."
    for part in "$dir"/part.*; do
        # For a List, kubectl fetches the whole OpenAPI document, which a busy server does not build within the default 32 s.
        k apply --request-timeout=5m --server-side --dry-run=server --validate=strict -f "$part" >/dev/null 2>"$part.refused" &
    done
    wait
    cat "$dir"/part.*.refused >"$dir/server.log"
    rm "$dir"/part.*
    [ ! -s "$dir/server.log" ] || fail "of $2 the server refused $(wc -l <"$dir/server.log"): $(head -n 3 "$dir/server.log")"
    ok "the server takes all that is written for $2"
}
random() { # random COUNT [PROVIDER]...
    "$build/cluster/canaries" "$1" "${SEED:-1}" "${@:2}" >"$dir/random.yaml" || fail "no random Canaries"
    "$build/coalmine" render --weight 30 -o json "$dir/random.yaml" >"$dir/random.json" 2>"$dir/render.log" || fail "check takes a Canary that is not rendered"
    all "$dir/random.json" "$1 random Canaries${2:+ of ${*:2}}"
}
random 500

# ../crds has no resource definitions of App Mesh, SMI and Kuma. MORE_CRDS names a folder that has them.
unknown='^(appmesh|split|kuma)'
if [ -n "${MORE_CRDS:-}" ]; then
    k apply --server-side -f "$MORE_CRDS" >/dev/null || fail "$MORE_CRDS was refused"
    k wait --for=condition=Established crd --all --timeout=120s >/dev/null || fail "a CRD is not established"
    random 200 appmesh:v1beta2 linkerd smi:v1alpha2 kuma
    unknown='^appmesh.*v1beta1|^split.*v1alpha3'
fi

# Many scenarios leave out what only a cluster has, such as an Ingress: those cannot be rendered.
for file in "$root"/scenarios/*/*.yaml; do
    "$build/coalmine" render --weight 30 -o json "$file" 2>/dev/null
done | jq -s --arg unknown "$unknown" '{items: [.[].items[]? | select(.apiVersion | test($unknown) | not) | .metadata.namespace = "default"]}' >"$dir/scenarios.json"
all "$dir/scenarios.json" "$(jq '[.items[] | select(.kind == "Service" and (.metadata.name | endswith("-primary")))] | length' "$dir/scenarios.json") Canaries of scenarios"
