#!/usr/bin/env bash
# The five steps of docs/migrate/leave-ingress-nginx.md, by the page's own manifest and commands. Users come through nginx first and through
# Traefik last, a release happens while both serve, and no request fails.
. "$(dirname "$0")/../drive.sh"
# shellcheck source=../proxies.sh
. "$cluster/proxies.sh"
page=$root/docs/migrate/leave-ingress-nginx.md
ns=prod for_traefik=127.0.0.1:443
for name in prod infra; do k create namespace $name >/dev/null; done
cd "$dir" || exit 1

typed() { # typed START: run the page's command that begins so
    local line
    line=$(grep -m 1 "^$1" "$page") || fail "the page has no command '$1'"
    PATH=$build:$PATH KUBECONFIG=$config CURL_CA_BUNDLE=tls.crt no_proxy='*' sh -c "${line/GATEWAY-ADDRESS/127.0.0.1}"
}
ask() { curl -s --noproxy '*' -o /dev/null -w '%{http_code} %header{pod}\n' "$@"; }
by_ingress() { ask -H 'Host: shop.example.com' "http://$for_nginx/"; }
by_gateway() { ask --cacert tls.crt --resolve shop.example.com:443:127.0.0.1 https://shop.example.com/; }
serves() { "$1" | grep -q '^200 '; }
send_users() { # send_users WAY: their answers go to WAY.users, their process is $users
    await 120 "an answer $1" serves "$1"
    while sleep 0.1; do "$1"; done >"$1.users" &
    users=$!
    pids+=("$users")
}
pods() { kn get pods -l "app=$1" -o json | jq -r '.items[].status.podIP // empty'; }

# ---- before
rights leave --set 'providers={nginx}'
loadtester
operator operator
ingress shop nginx | sed 's/^metadata: {/&namespace: prod, /' >ingress.yaml
canary shop nginx "stepWeights: [50], webhooks: [{name: go, type: confirm-promotion, url: \"$hooks/gate/check\"}]" \
    "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: shop}" | sed 's/^metadata: {/&namespace: prod, /' >canary.yaml
deployment shop app:1 | cat - ingress.yaml canary.yaml | apply
phase_of 300 shop Initialized
await 120 "the target's pods are gone" is "" pods shop
serving=$(pods shop-primary)
start_nginx
send_users by_ingress
ingress_users=$users

# ---- 1. a Gateway beside it
openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=shop.example.com -addext subjectAltName=DNS:shop.example.com \
    -keyout tls.key -out tls.crt 2>openssl.log || fail "no certificate"
k -n infra create secret tls shop-tls --key tls.key --cert tls.crt >/dev/null || fail "no Secret"
awk '/^```/ { fences++; next } fences == 1' "$page" | sed s/GATEWAY-CLASS/traefik/ | k apply -f - >/dev/null || fail "the page's Gateway was refused"
start_traefik prod,infra

# ---- 2. convert
typed 'coalmine convert' 2>convert.log || fail "convert failed"
ladder() { grep -E '^ +[0-9hm]+s '; }
before=$("$build/coalmine" explain canary.yaml | ladder) || fail "explain shows no ladder"
typed 'coalmine explain' | want "the ladder" "$before" ladder

# ---- 3. apply
providers_then=$(grep -o 'providers={[a-z,]*}' "$page")
stop "$operator"
rights leave --set "$providers_then"
operator operator
typed 'kubectl apply' >/dev/null || fail "the new Canary was refused"
accepted() { [ "$(typed 'kubectl -n prod get httproute' | grep -c 'status: "True"')" = 2 ]; }
await 120 "the gateway accepts the route" accepted

# ---- 4. both ways serve
send_users by_gateway
typed 'curl --resolve' >/dev/null 2>curl.log || fail "the page's request failed"
want "the phase" Initialized phase shop
want "the pods that serve" "$serving" pods shop-primary
ok "the converted Canary has the same ladder, and its route serves without a restart or a release"

push shop app:2
phase_of 300 shop WaitingPromotion
pods shop >new.pods
await 60 "a user of the gateway on the new version" grep -qwFf new.pods by_gateway.users
! grep -qwFf new.pods by_ingress.users || fail "a user of the Ingress reached the new version before its promotion"
gate gate open shop
phase_of 300 shop Succeeded
ok "a release meanwhile splits the gateway's users, and leaves those of the Ingress on the old version"

# ---- 5. the Ingress goes
stop "$ingress_users"
typed 'kubectl -n prod delete ingress' >/dev/null || fail "the Ingress stays"
want "the Ingresses that are left" "" kn get ingresses -o name
stop "$operator"
rights leave --set 'providers={gatewayapi}'
operator operator
push shop app:3
await 300 "the next release is promoted" is app:3 image shop-primary
phase_of 300 shop Succeeded
! grep -qv '^200 ' ./*.users || fail "users were answered $(cut -d' ' -f1 ./*.users | sort | uniq -c | tr -s ' \n' ' ')"
ok "the next release needs no Ingress, and all $(cat ./*.users | wc -l) requests were answered"
