# What promtool plays to the alerts that need hours: promtool test rules tests/simkube/alerts.yaml
rule_files: [../../charts/coalmine/files/alerts.yaml]
evaluation_interval: 1m
tests:
- name: deploys that wait unplanned, one of them across two operators, and deploys that wait as planned
  interval: 1m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="gated", namespace="shop", canary="gated", reason="Releasing", pod="a"}', values: 1x60 stale}
  - {series: 'coalmine_canary_held{name="gated", namespace="shop", canary="gated", reason="Gate", planned="false", pod="a"}', values: 1x60 stale}
  - {series: 'coalmine_canary_in_sync{name="gated", namespace="shop", canary="gated", reason="Releasing", pod="b"}', values: _x60 1x100}
  - {series: 'coalmine_canary_held{name="gated", namespace="shop", canary="gated", reason="GateDown", planned="false", pod="b"}', values: _x60 1x100}
  - {series: 'coalmine_canary_in_sync{name="web", namespace="shop", canary="invalid", reason="Invalid"}', values: 1x160}
  - {series: 'coalmine_canary_in_sync{name="night", namespace="shop", canary="night", reason="Releasing"}', values: 1x160}
  - {series: 'coalmine_canary_held{name="night", namespace="shop", canary="night", reason="Requests", planned="true"}', values: 1x160}
  - {series: 'flagger_canary_status{name="night", namespace="shop"}', values: 0x160}
  - {series: 'coalmine_canary_in_sync{name="long-steps", namespace="shop", canary="long-steps", reason="Releasing"}', values: 1x160}
  - {series: 'coalmine_canary_in_sync{name="no-push", namespace="shop", canary="no-push", reason="Promoted"}', values: 1x160}
  - {series: 'coalmine_canary_held{name="no-push", namespace="shop", canary="no-push", reason="Paused", planned="false"}', values: 1x160}
  alert_rule_test:
  - {eval_time: 1h55m, alertname: RolloutStuck, exp_alerts: []}
  - eval_time: 2h5m
    alertname: RolloutStuck
    exp_alerts:
    - exp_labels: {name: gated, namespace: shop, canary: gated, severity: warning}
      exp_annotations: {summary: Coalmine's release of shop/gated has been blocked for two hours; run coalmine status, description: "`coalmine status shop/gated` says what blocks it."}
    - exp_labels: {name: web, namespace: shop, canary: invalid, severity: warning}
      exp_annotations: {summary: Coalmine's release of shop/web has been blocked for two hours; run coalmine status, description: "`coalmine status shop/invalid` says what blocks it."}
- name: in Flagger's profile, a rollout that does not end, and one that does
  interval: 1m
  input_series:
  - {series: 'flagger_info{version="1"}', values: 1x300}
  - {series: 'flagger_canary_status{name="stuck", namespace="shop"}', values: 1x9 0x290}
  - {series: 'flagger_canary_status{name="well", namespace="shop"}', values: 1x9 0x100 1x190}
  alert_rule_test:
  - {eval_time: 2h, alertname: RolloutStuck, exp_alerts: []}
  - eval_time: 2h20m
    alertname: RolloutStuck
    exp_alerts:
    - exp_labels: {name: stuck, namespace: shop, severity: warning}
      exp_annotations: {summary: Coalmine's release of shop/stuck has been blocked for two hours; run coalmine status, description: "`coalmine status shop/stuck` says what blocks it."}
- name: the operator goes
  interval: 1m
  input_series:
  - {series: 'flagger_info{version="1"}', values: 1x10}
  alert_rule_test:
  - {eval_time: 10m, alertname: OperatorDown, exp_alerts: []}
  - eval_time: 30m
    alertname: OperatorDown
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: "The Coalmine operator is down; check its pod and log"
        description: "Releases make no progress, and traffic stays where it is."
- name: an operator that is late, is refused, is blind, and loses ticks; and one that is well
  interval: 1m
  input_series:
  - {series: 'coalmine_tick_queue_seconds_sum{instance="a"}', values: 0+600x60}
  - {series: 'coalmine_tick_queue_seconds_count{instance="a"}', values: 0+60x60}
  - {series: 'coalmine_tick_queue_seconds_sum{instance="b"}', values: 0+6x60}
  - {series: 'coalmine_tick_queue_seconds_count{instance="b"}', values: 0+60x60}
  - {series: 'coalmine_api_failures_total{instance="a", verb="update"}', values: 0+60x60}
  - {series: 'coalmine_api_failures_total{instance="b", verb="update"}', values: 0+1x60}
  - {series: 'coalmine_flight_dropped_total{instance="a"}', values: 0x30 1x30}
  - {series: 'coalmine_flight_dropped_total{instance="b"}', values: 0x60}
  - {series: 'coalmine_blind_since_seconds{instance="a"}', values: 2000x60}
  - {series: 'coalmine_blind_since_seconds{instance="b"}', values: 0x60}
  alert_rule_test:
  - eval_time: 35m
    alertname: OperatorLate
    exp_alerts:
    - exp_labels: {instance: a, severity: warning}
      exp_annotations:
        summary: "Coalmine reconciles Canaries 10s late; raise --ticks or --kubeconfig-qps"
        description: "Too many releases run at once, or the API server is slow. Checks and rollbacks are delayed."
  - eval_time: 35m
    alertname: ApiRefuses
    exp_alerts:
    - exp_labels: {instance: a, verb: update, severity: warning}
      exp_annotations:
        summary: "Coalmine's update requests to the API server fail; check the operator's log"
        description: "The API server is failing, or the operator lacks RBAC permissions. The chart's value `providers` grants those for routes."
  - {eval_time: 34m, alertname: OperatorBlind, exp_alerts: []}
  - eval_time: 35m
    alertname: OperatorBlind
    exp_alerts:
    - exp_labels: {instance: a, severity: critical}
      exp_annotations:
        summary: "Coalmine has been unable to watch its Canaries for a minute; check the operator's log"
        description: "New releases go unnoticed. The cause may be the network or missing RBAC permissions."
  - eval_time: 35m
    alertname: FlightRecordLosesTicks
    exp_alerts:
    - exp_labels: {instance: a, severity: info}
      exp_annotations:
        summary: "Coalmine's flight record has gaps; check its volume and --record-size"
        description: "The disk is full or slow. Releases continue."
