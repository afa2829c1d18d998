#!/usr/bin/env bash
# Testers beside the weights, through the real Traefik 3.7: by coalmine.dev/testers with the Gateway API, and by `match` with provider nginx, whose
# annotations this Traefik reads. They reach the new version at a step, and the old one at rest and after a rollback. None of their requests is lost.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
# shellcheck source=tests/cluster/proxies.sh
. "$cluster/proxies.sh"
traefik=$("$cluster/conda" traefik=3.7)/traefik || { echo "skipped $ns: no Traefik 3.7"; exit 77; }
rights testers --set 'providers={gatewayapi,nginx}'
operator operator

{
    cat <<G
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec: {gatewayClassName: traefik, listeners: [{name: web, protocol: HTTP, port: $port}]}
G
    deployment gateway app:1
    deployment nginx app:1
    provider_canary gateway gatewayapi:v1 gatewayapi 'stepWeights: [20, 50], sessionAffinity: {cookieName: new, primaryCookieName: old}'
    provider_canary nginx nginx nginx 'stepWeights: [20, 50], match: [{headers: {x-tester: {exact: "yes"}}}]'
} | apply
kn annotate canary gateway coalmine.dev/testers=x-tester=yes >/dev/null
kn annotate canary gateway nginx coalmine.dev/step-lengths=20=manual >/dev/null
apps=(gateway nginx)
for name in "${apps[@]}"; do phase_of 300 "$name" Initialized; done
start_traefik "$ns" --providers.kubernetesingressnginx --providers.kubernetesingressnginx.watchnamespace="$ns"

# answers APP COUNT [CURL OPTION]...: how many came from the new version, from the old one, and not at all
answers() {
    kn get pods -l "app=$1-primary" -o json | jq -r '.items[].status.podIP' >"$dir/$1.primary"
    curl -s --noproxy '*' -H "Host: $1.example.com" "${@:3}" -o /dev/null -w '%{http_code} %header{pod}\n' "http://$for_traefik/?[1-$2]" |
        awk 'NR == FNR { old[$1]; next } $1 != 200 { lost++; next } $2 in old { primary++; next } { canary++ }
             END { print canary + 0, primary + 0, lost + 0 }' "$dir/$1.primary" -
}
tester=(-H 'X-Tester: yes')
# Five standard deviations around 100 of 500.
a_fifth_is_new() { answers "$@" | awk '{ exit !($1 >= 55 && $1 <= 145 && $3 == 0) }'; }
at_first_step() {
    await 180 "$1 is at 20 %" is 20 get canary "$1" '{.status.canaryWeight}'
    await 60 "testers of $1 reach the new version" is "100 0 0" answers "$1" 100 "${tester[@]}"
}

for name in "${apps[@]}"; do await 120 "testers of $name get the old version at rest" is "0 100 0" answers "$name" 100 "${tester[@]}"; done
while sleep 0.1; do
    curl -s --noproxy '*' -H 'Host: gateway.example.com' "${tester[@]}" -o /dev/null -w '%{http_code}\n' "http://$for_traefik/"
done >"$dir/testers" &
pids+=($!)
ok "at rest, testers get the old version"

for name in "${apps[@]}"; do push "$name" app:2; done
for name in "${apps[@]}"; do
    at_first_step "$name"
    a_fifth_is_new "$name" 500 || fail "the users of $name do not follow the weight"
    a_fifth_is_new "$name" 500 -H 'X-Tester: no' || fail "another value of the header does not follow the weight of $name"
done
cookie=$(get canary gateway '{.status.primarySessionAffinityCookie}')
want "users with the primary's cookie" "0 100 0" answers gateway 100 -H "Cookie: $cookie"
want "testers with the primary's cookie" "100 0 0" answers gateway 100 -H "Cookie: $cookie" "${tester[@]}"
ok "at 20 %, all testers get the new version, even with the primary's cookie, and a fifth of the others"

push gateway app:3
await 120 "the second push has replaced the first" is app:3 sh -c "kubectl --kubeconfig '$config' -n $ns get pods -l app=gateway -o jsonpath='{.items[*].spec.containers[0].image}' | tr ' ' '\n' | sort -u"
sleep 20 # two ticks, so that the weight of the first push is gone
at_first_step gateway
ok "testers reach the second push"

for name in "${apps[@]}"; do "$build/coalmine" abort --kubeconfig "$config" -n "$ns" "$name" >/dev/null || fail "no abort of $name"; done
for name in "${apps[@]}"; do
    phase_of 120 "$name" Failed
    await 30 "testers of $name are back on the old version" is "0 100 0" answers "$name" 100 "${tester[@]}"
done
! grep -qvx 200 "$dir/testers" || fail "testers were answered $(sort "$dir/testers" | uniq -c | tr -s ' \n' ' ')"
ok "a rollback takes testers back, and all $(wc -l <"$dir/testers") of their requests through the Gateway were answered"
