#!/usr/bin/env bash
# `check` names a query or a smoke test that cannot fail, because it asks the wrong version.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

findings() { # RULE IN_PLACE ANALYSIS: how often the rule is reported
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop, annotations: {coalmine.dev/in-place: "$2", coalmine.dev/weight-by: pods}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, stepWeights: [25, 50], $3}
END
    "$coalmine" check canary.yaml | grep -c "warning: .*\[$1\]" || true
}
metric() { # MATCHER
    echo "metrics: [{name: m, thresholdRange: {max: 1}, query: 'count(up{pod=~\"{{ pods }}\"} and on (route) up{$1}) or vector(0)'}]"
}
hook() { # TYPE COMMAND
    echo "{name: h${#2}, type: $1, url: 'http://loadtester.shop/', metadata: {type: bash, cmd: '$2'}}"
}

test_a_query_of_the_primary_is_named_in_place() {
    local count matcher
    while read -r count matcher; do
        equals "$(findings CM770 true "$(metric "$matcher")") $matcher" "$count $matcher"
    done <<'END'
1 pod=~"{{ target }}-primary-.+"
1 pod=~"web-primary.*"
1 pod=~".*-primary-.*"
1 destination_workload="web-primary"
0 pod!~"web-primary.*"
0 app!="web-primary"
0 pod=~"web-(primary-)?.*"
0 app=~"web|web-primary"
0 pod=~"db-primary-.+"
0 pod=~"admin-web-primary-.+"
0 role="primary"
END
    equals "$(findings CM770 false "$(metric 'pod=~"web-primary.*"')")" 0
}

test_a_smoke_test_of_the_old_version_is_named() {
    local count command
    while read -r count command; do
        equals "$(findings CM522 false "webhooks: [$(hook pre-rollout "$command")]") $command" "$count $command"
    done <<'END'
1 curl -f http://web.shop/
1 curl -f http://web-primary.shop.svc.cluster.local/web-canary
1 curl -f web.shop/healthz
1 curl -f web.shop
1 wget -q web-primary.shop.svc.cluster.local/healthz
0 curl -f web.shop.example.com web.shopping
0 echo web.shop
1 test -n "$(curl -f http://web)"
1 grpc_health_probe -addr=web.shop:80
0 curl -f http://web-canary.shop/
0 new=web-canary; compare http://web-primary/ http://$new/
0 curl -f http://web.example.com/ http://web.other/ http://web-db.shop/web
0 helm test web
0 docker run web:1
0 kubectl run smoke --image=web:2.1
1 grpc_health_probe -addr=web:80
1 curl web/health
1 wget -q "web-primary/health"
0 sh web/smoke.sh
0 curl -u web webs/health
END
    equals "$(findings CM522 false 'webhooks: [{name: h, type: pre-rollout, url: "http://web.shop/test"}]')" 1
}

test_only_pre_rollout_webhooks_in_copy_mode_count() {
    local old='curl -f http://web.shop/' new='curl -f http://web-canary.shop/'
    equals "$(findings CM522 false "webhooks: [$(hook pre-rollout "$old"), $(hook rollout "$new")]")" 1
    equals "$(findings CM522 false "webhooks: [$(hook pre-rollout "$old"), $(hook pre-rollout "$new")]")" 0
    equals "$(findings CM522 false "webhooks: [$(hook rollout "$old")]")" 0
    equals "$(findings CM522 true "webhooks: [$(hook pre-rollout "$old")]")" 0
}

run_cases
