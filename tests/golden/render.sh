#!/usr/bin/env bash
# coalmine render: each tests/golden/render/NAME.yaml is rendered with the arguments of its first line and
# compared with NAME.out. `tests/golden/render.sh --update` rewrites them: read the difference before you commit it.
set -u
coalmine=${BUILD:-build}/coalmine
here=$(dirname "$0")/render
failed=0
fail() { echo "$*"; failed=1; }

for input in "$here"/*.yaml; do
    args=$(sed -n '1s/^# args: *//p' "$input")
    # shellcheck disable=SC2086
    if [ "${1:-}" = --update ]; then
        "$coalmine" render $args "$input" >"${input%.yaml}.out" || fail "$input: exit $?"
    else
        "$coalmine" render $args "$input" | diff -u "${input%.yaml}.out" - || fail "$input: differs"
    fi
done

# what render prints, it can read; and the same input gives the same bytes
"$coalmine" render --weight 30 "$here"/istio-canary.yaml | cmp - <("$coalmine" render --weight 30 - <"$here"/istio-canary.yaml) ||
    fail "standard input differs from a file"

expect() { # EXIT STDERR-LINE WORDS...
    want=$1 line=$2
    shift 2
    got=$("$coalmine" render "$@" 2>&1 >/dev/null)
    rc=$?
    [ "$rc" -eq "$want" ] || fail "render $*: exit $rc, want $want"
    [ "$(printf %s "$got" | head -n 1)" = "$line" ] || fail "render $*: said: $got"
}
expect 1 'coalmine render: podinfo: the rollout has no step 9; its last one is 5' --step 9 "$here"/istio-canary.yaml
expect 1 'coalmine render: podinfo: ingress selector is empty' --provider nginx "$here"/istio-canary.yaml
expect 2 "coalmine render: --provider: there is no provider 'istoi'; did you mean istio?" --provider istoi "$here"/istio-canary.yaml
expect 2 'coalmine render: --weight and --step cannot be used together' --weight 1 --step 1 "$here"/istio-canary.yaml
expect 3 'coalmine render: no Canary other in the files' --name other "$here"/istio-canary.yaml
expect 3 'coalmine render: no-such-file.yaml: No such file or directory' no-such-file.yaml

discovered() { # [OPTION]...: the ports of the Services
    "$coalmine" render "$@" - <<Y | grep -ow 'port: [0-9]*' | sort -u | xargs
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
  spec: {containers: [{name: linkerd-proxy, image: a, ports: [{containerPort: 4191}]}, {name: exporter, image: b, ports: [{containerPort: 9113}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web}, spec: {provider: kubernetes, service: {port: 80, portDiscovery: true},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 1, iterations: 1}}}
Y
}
[ "$(discovered)" = 'port: 80 port: 9113' ] || fail "port discovery must skip only Linkerd's proxy: $(discovered)"
[ "$(discovered --profile flagger-1.44)" = 'port: 4191 port: 80 port: 9113' ] || fail "Flagger 1.44 discovers Linkerd's port"

# what `explain` refuses is refused, in its words; and so is what would give Services without a port
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
canary() { printf 'apiVersion: flagger.app/%s\nkind: Canary\nmetadata: {name: shop}\nspec:\n%s\n  analysis: {interval: 1m, threshold: 5, stepWeight: 5}\n' "$1" "$2"; }
target='  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}'
canary v1beta1 '  service: {port: 80}' >"$work/patch.yaml"
canary v1beta1 "$target" >"$work/no-service.yaml"
canary v1alpha3 "$target" >"$work/old.yaml"
expect 3 "$work/patch.yaml:5:3: error: .spec.targetRef: 'targetRef' is missing [CM004]" "$work/patch.yaml"
expect 3 "$work/no-service.yaml:5:3: error: .spec.service: there is no spec.service.port: the Services would have port 0, which no server takes [CM620]" "$work/no-service.yaml"
expect 3 "$work/old.yaml:1:13: error: .apiVersion: 'flagger.app/v1alpha3' is not a version that is served [CM011]" "$work/old.yaml"
for verb in explain sweep mutate; do
    "$coalmine" $verb "$work/old.yaml" 2>&1 | grep -q "'flagger.app/v1alpha3' is not a version that is served" || fail "$verb: does not name the old version"
done
# what an API server drops, the rollout never sees
canary v1beta1 "$target
  provider: istio
  service: {port: 80, trafficPolicy: {connectionPool: {tcp: {maxConnections: 10}, http: {maxRetries: 3}}}}" >"$work/dropped.yaml"
"$coalmine" render "$work/dropped.yaml" >"$work/out" || fail "dropped fields: exit $?"
grep -q 'maxRetries: 3' "$work/out" || fail 'a field that is kept is not rendered'
grep -q maxConnections "$work/out" && fail 'a field that the API server drops is rendered'

# the API server gives a Secret without a type the type Opaque, so the operator copies it
canary v1beta1 "$target
  service: {port: 80}" >"$work/secret.yaml"
cat >>"$work/secret.yaml" <<'YAML'
--- {apiVersion: v1, kind: Secret, metadata: {name: key}, data: {a: YQ==}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: shop}, spec: {selector: {matchLabels: {app: shop}},
    template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: "shop:1", envFrom: [{secretRef: {name: key}}]}]}}}}
YAML
"$coalmine" render "$work/secret.yaml" | grep -q 'name: key-primary' || fail 'a Secret without a type is not copied'

truncate -s 129M "$work/large.yaml"
for verb in explain render simulate; do
    "$coalmine" $verb "$work/large.yaml" 2>&1 | grep -q 'larger than 128 MiB' || fail "$verb: another limit, or no word of it"
done
exit $failed
