#!/usr/bin/env bash
# coalmine explain says what the files beside this script say. UPDATE=1 writes them anew: read the difference.
set -u
coalmine=${BUILD:-build}/coalmine
cd tests/golden/explain || exit 1
coalmine=../../../$coalmine
[ -x "$coalmine" ] || coalmine=${BUILD:-build}/coalmine # an absolute BUILD
failed=0
for file in *.yaml; do
    want=${file%.yaml}.txt
    got=$("$coalmine" explain "$file") || { echo "$file: exit $?"; failed=1; }
    [ -z "${UPDATE-}" ] || printf '%s\n' "$got" >"$want"
    printf '%s\n' "$got" | diff -u "$want" - || failed=1
    want=${file%.yaml}.md
    [ -z "${UPDATE-}" ] || "$coalmine" explain --output markdown "$file" >"$want"
    "$coalmine" explain --output markdown "$file" | diff -u "$want" - || failed=1
    "$coalmine" explain --output json "$file" | jq -e 'length >= 1 and all(.ticks | length > 0)' >/dev/null ||
        { echo "$file: JSON"; failed=1; }
done
expect() { # EXIT TEXT WORDS...
    want=$1 text=$2
    shift 2
    got=$("$coalmine" explain "$@" 2>&1)
    rc=$?
    if [ $rc -ne "$want" ] || [[ $got != *"$text"* ]]; then
        echo "explain $*: exit $rc, said: $got"
        failed=1
    fi
}
expect 3 'No such file' nosuchfile.yaml
expect 3 'no Canary' <(echo 'kind: ConfigMap')
expect 3 "did you mean 'stepWeight'" <(sed 's/stepWeight:/stepWieght:/' linear.yaml)
expect 2 'did you mean keep-revision' --deviate keep-revisions linear.yaml
# what the provider cannot do is said in the words of check, and refused only where check refuses it
sticky=$(sed '/^  analysis:/{i\  provider: traefik
a\    sessionAffinity: {cookieName: c}
}' linear.yaml)
expect 0 'provider traefik has no session affinity: users change versions' - <<<"$sticky"
expect 0 'allowEmptyServices: true' - <<<"$sticky"
expect 0 "waits up to a metric's window" - < <(sed '0,/interval: 1m/s//interval: 10s/' ../../../docs/checks/base.yaml)
got=$("$coalmine" simulate - <<<"$sticky" 2>&1)
[[ $? -eq 0 && $got == *'provider traefik has no session affinity'* ]] || { echo "simulate: $got"; failed=1; }
# The last line names only the deviations that change this Canary's objects, or says why it cannot.
with() { sed "s/^  analysis:/  provider: $1\n&/; s/^    port: .*/&\n    ${2-}/" linear.yaml; } # PROVIDER [SERVICE FIELD]
expect 0 'it would write different objects: no-scheme (' - < <(with traefik 'portName: grpc')
! "$coalmine" explain - < <(with traefik) | grep objects || failed=1
! "$coalmine" explain --profile default - < <(with traefik 'portName: grpc') | grep objects || failed=1
expect 0 'its objects were not compared: ' - < <(with 'nginx\n  ingressRef: {apiVersion: networking.k8s.io\/v1, kind: Ingress, name: gone}')
judged() { sed "0,/^metadata:/s//&\n  annotations: {coalmine.dev\/judge.request-success-rate: $1}/" linear.yaml; }
expect 0 'The last check waits for 300 requests, for up to 25m more.
A version with fewer than 100 requests is rolled back' - < <(judged 'threshold gather=100 max-wait=30m')
expect 0 'The last check waits for 100 requests, for up to 10m more.
A version with fewer than 50 requests is rolled back' - < <(judged 'threshold min-samples=50')
expect 0 'never promoted' --profile flagger-1.44 falling-steps.yaml
expect 0 'minimum duration' --profile flagger-1.44 --deviate increasing-steps falling-steps.yaml
exit $failed
