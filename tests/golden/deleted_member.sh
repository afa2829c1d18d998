#!/usr/bin/env bash
# A member of a group is deleted at each request of a new process, while glibc poisons freed memory.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

test_a_deleted_member_is_not_used_again() {
    for request in $(seq 14); do
        cat >"life-$request.yaml" <<LIFE
life: v1
canary: {provider: istio}
until: 120s
timeline:
- {at: 60s, restart: true}
- {at: 60s, request: $request, delete: true}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/group: shop}}}
LIFE
    done
    GLIBC_TUNABLES=glibc.malloc.tcache_count=0 MALLOC_PERTURB_=165 exits 0 "$coalmine" swarm life-*.yaml
}

run_cases
