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
- name: alerts outlast a gap of two minutes and a new pod, and clear after a fix at 140m
  interval: 1m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="gated", namespace="shop", canary="gated", reason="Releasing", pod="a"}', values: 1x129 stale}
  - {series: 'coalmine_canary_held{name="gated", namespace="shop", canary="gated", reason="Gate", planned="false", pod="a"}', values: 1x129 stale}
  - {series: 'coalmine_canary_in_sync{name="gated", namespace="shop", canary="gated", reason="Releasing", pod="b"}', values: _x132 1x20}
  - {series: 'coalmine_canary_held{name="gated", namespace="shop", canary="gated", reason="Gate", planned="false", pod="b"}', values: _x132 1x7 stale}
  - {series: 'coalmine_canary_in_sync{name="bad", namespace="shop", canary="bad", reason="Rejected", pod="a"}', values: 1x129 stale}
  - {series: 'coalmine_canary_in_sync{name="bad", namespace="shop", canary="bad", reason="Rejected", pod="b"}', values: _x132 1x7 stale}
  - {series: 'coalmine_canary_in_sync{name="bad", namespace="shop", canary="bad", reason="Releasing", pod="b"}', values: _x140 1x10}
  promql_expr_test:
  - expr: &firing count by (alertname, name) (ALERTS{alertstate="firing", alertname!="OperatorDown"})
    eval_time: 131m
    exp_samples:
    - {labels: '{alertname="RolloutStuck", name="gated"}', value: 1}
    - {labels: '{alertname="RolloutFailed", name="bad"}', value: 1}
  - expr: *firing
    eval_time: 139m
    exp_samples:
    - {labels: '{alertname="RolloutStuck", name="gated"}', value: 1}
    - {labels: '{alertname="RolloutFailed", name="bad"}', value: 1}
  - expr: *firing
    eval_time: 140m
    exp_samples:
    - {labels: '{alertname="RolloutStuck", name="gated"}', value: 1}
  - expr: *firing
    eval_time: 146m
    exp_samples: []
- name: a closed traffic gate alerts, although its checks gather requests in between
  interval: 2m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="web", namespace="shop", canary="web", reason="Releasing", pod="a"}', values: 1x64}
  - {series: 'coalmine_canary_held{name="web", namespace="shop", canary="web", reason="Gate", planned="false", pod="a"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
  - {series: 'coalmine_canary_held{name="web", namespace="shop", canary="web", reason="Requests", planned="true", pod="a"}', values: stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1}
  promql_expr_test:
  - expr: *firing
    eval_time: 122m
    exp_samples:
    - {labels: '{alertname="RolloutStuck", name="web"}', value: 1}
- name: a long release that waits for pods at each step stays quiet, and one whose pods never come outlasts a new pod
  interval: 2m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="slow", namespace="shop", canary="slow", reason="Releasing", pod="a"}', values: 1x64}
  - {series: 'coalmine_canary_held{name="slow", namespace="shop", canary="slow", reason="MissingPods", planned="false", pod="a"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
  - {series: 'coalmine_canary_in_sync{name="full", namespace="shop", canary="full", reason="Releasing", pod="a"}', values: 1x29 stale}
  - {series: 'coalmine_canary_held{name="full", namespace="shop", canary="full", reason="MissingPods", planned="false", pod="a"}', values: 1x29 stale}
  - {series: 'coalmine_canary_in_sync{name="full", namespace="shop", canary="full", reason="Releasing", pod="b"}', values: _x31 1x33}
  - {series: 'coalmine_canary_held{name="full", namespace="shop", canary="full", reason="MissingPods", planned="false", pod="b"}', values: _x31 1x33}
  promql_expr_test:
  - expr: *firing
    eval_time: 122m
    exp_samples:
    - {labels: '{alertname="RolloutStuck", name="full"}', value: 1}
- name: healthy services that deploy every four minutes stay quiet, although each release is pending or waits for its pods
  interval: 2m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="busy", namespace="shop", canary="busy", reason="Releasing", pod="a"}', values: 1x63}
  - {series: 'coalmine_canary_held{name="busy", namespace="shop", canary="busy", reason="Canary", planned="false", pod="a"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
  - {series: 'coalmine_canary_in_sync{name="quick", namespace="shop", canary="quick", reason="Pending", pod="a"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
  - {series: 'coalmine_canary_in_sync{name="quick", namespace="shop", canary="quick", reason="Promoted", pod="a"}', values: stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1}
  promql_expr_test:
  - expr: *firing
    eval_time: 124m
    exp_samples: []
- name: an installation, a deletion and a deleted target alert after two hours, and a suspended Canary never
  interval: 1m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="new", namespace="shop", canary="new", reason="Initializing", pod="a"}', values: 1x130}
  - {series: 'coalmine_canary_in_sync{name="leaving", namespace="shop", canary="leaving", reason="Terminating", pod="a"}', values: 1x130}
  - {series: 'coalmine_canary_in_sync{name="orphan", namespace="shop", canary="orphan", reason="Promoted", pod="a"}', values: 1x130}
  - {series: 'coalmine_canary_held{name="orphan", namespace="shop", canary="orphan", reason="Objects", planned="false", pod="a"}', values: 1x130}
  - {series: 'coalmine_canary_in_sync{name="asleep", namespace="shop", canary="asleep", reason="Promoted", pod="a"}', values: 1x130}
  - {series: 'coalmine_canary_held{name="asleep", namespace="shop", canary="asleep", reason="Suspended", planned="false", pod="a"}', values: 1x130}
  promql_expr_test:
  - expr: *firing
    eval_time: 115m
    exp_samples: []
  - expr: *firing
    eval_time: 125m
    exp_samples:
    - {labels: '{alertname="RolloutStuck", name="new"}', value: 1}
    - {labels: '{alertname="RolloutStuck", name="leaving"}', value: 1}
    - {labels: '{alertname="RolloutStuck", name="orphan"}', value: 1}
- name: a refused rollback alerts after ten minutes, outlasts a new pod, and clears with the rollback at 30m
  interval: 1m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="web", namespace="shop", canary="web", reason="Releasing", pod="a"}', values: 1x14 stale}
  - {series: 'coalmine_canary_held{name="web", namespace="shop", canary="web", reason="Objects", planned="false", pod="a"}', values: 1x14 stale}
  - {series: 'flagger_canary_weight{workload="web", namespace="shop", pod="a"}', values: 50x14 stale}
  - {series: 'coalmine_canary_in_sync{name="web", namespace="shop", canary="web", reason="Releasing", pod="b"}', values: _x17 1x20}
  - {series: 'coalmine_canary_held{name="web", namespace="shop", canary="web", reason="Objects", planned="false", pod="b"}', values: _x17 1x20}
  - {series: 'flagger_canary_weight{workload="web", namespace="shop", pod="b"}', values: _x30 0x7}
  promql_expr_test:
  - expr: *firing
    eval_time: 9m
    exp_samples: []
  - expr: *firing
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="TrafficStuck", name="web"}', value: 1}
  - expr: *firing
    eval_time: 29m
    exp_samples:
    - {labels: '{alertname="TrafficStuck", name="web"}', value: 1}
  - expr: *firing
    eval_time: 30m
    exp_samples: []
- name: a short refusal, a refusal without traffic and a slow gateway stay quiet
  interval: 1m
  input_series:
  - {series: 'coalmine_canary_in_sync{name="short", namespace="shop", canary="short", reason="Releasing", pod="a"}', values: 1x15}
  - {series: 'coalmine_canary_held{name="short", namespace="shop", canary="short", reason="Objects", planned="false", pod="a"}', values: 1x8 stale}
  - {series: 'flagger_canary_weight{workload="short", namespace="shop", pod="a"}', values: 50x15}
  - {series: 'coalmine_canary_held{name="idle", namespace="shop", canary="idle", reason="Objects", planned="false", pod="a"}', values: 1x15}
  - {series: 'flagger_canary_weight{workload="idle", namespace="shop", pod="a"}', values: 0x15}
  - {series: 'flagger_canary_weight{workload="idle-primary", namespace="shop", pod="a"}', values: 100x15}
  - {series: 'coalmine_canary_held{name="slow", namespace="shop", canary="slow", reason="Routes", planned="false", pod="a"}', values: 1x15}
  - {series: 'flagger_canary_weight{workload="slow", namespace="shop", pod="a"}', values: 10x15}
  promql_expr_test:
  - expr: *firing
    eval_time: 11m
    exp_samples: []
- name: the weight of a pod that ended during an earlier release does not count
  interval: 1m
  input_series:
  - {series: 'flagger_canary_weight{workload="web", namespace="shop", pod="a"}', values: 50x4 stale}
  - {series: 'flagger_canary_weight{workload="web", namespace="shop", pod="b"}', values: _x6 0x4 stale}
  - {series: 'coalmine_canary_held{name="web", namespace="shop", canary="web", reason="Objects", planned="false", pod="c"}', values: _x12 1x20}
  promql_expr_test:
  - expr: *firing
    eval_time: 30m
    exp_samples: []
- name: a lost notification alerts for an hour
  interval: 1m
  input_series:
  - {series: 'coalmine_alerts_lost_total{pod="a"}', values: 0x9 1x70}
  promql_expr_test:
  - expr: *firing
    eval_time: 9m
    exp_samples: []
  - expr: *firing
    eval_time: 11m
    exp_samples:
    - {labels: '{alertname="NotificationsLost"}', value: 1}
  - expr: *firing
    eval_time: 75m
    exp_samples: []
