# Alerts for Prometheus. With prometheusRule.enabled, the chart installs them as a PrometheusRule. Without the Prometheus operator,
# list this file under rule_files. docs/operations/monitoring.md explains each alert.
groups:
- name: coalmine
  rules:
  # The last line of the first two rules is for profile flagger-1.44, which has only the phase.
  - alert: RolloutFailed
    expr: |
      max without (instance, pod, reason) (
        coalmine_canary_in_sync{reason="Rejected"}
        or (flagger_canary_status == 2 unless ignoring (canary, reason) coalmine_canary_in_sync))
    labels: {severity: warning}
    annotations:
      summary: "Coalmine rolled back {{ $labels.namespace }}/{{ $labels.name }}; deploy a fix or revert"
      description: >-
        `coalmine status {{ $labels.namespace }}/{{ or $labels.canary $labels.name }}` says why.
        If the old version failed too, run `coalmine retry` when that incident is over.
  - alert: RolloutStuck
    expr: |
      max without (instance, pod, reason) (
        coalmine_canary_in_sync{reason=~"Invalid|Refused|Diverged"}
        or (coalmine_canary_in_sync{reason="Pending"} unless ignoring (reason, planned) coalmine_canary_held{planned="true"})
        or (coalmine_canary_in_sync{reason="Releasing"} and ignoring (reason, planned) coalmine_canary_held{planned="false"})
        or (flagger_canary_status == 0 unless ignoring (canary, reason) coalmine_canary_in_sync))
    for: 2h
    labels: {severity: warning}
    annotations:
      summary: "Coalmine's release of {{ $labels.namespace }}/{{ $labels.name }} has been blocked for two hours; run coalmine status"
      description: "`coalmine status {{ $labels.namespace }}/{{ or $labels.canary $labels.name }}` says what blocks it."
  - alert: OperatorDown
    expr: absent(flagger_info)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "The Coalmine operator is down; check its pod and log"
      description: "Releases make no progress, and traffic stays where it is."
  - alert: OperatorLate
    expr: sum by (job, instance) (rate(coalmine_tick_queue_seconds_sum[10m])) / sum by (job, instance) (rate(coalmine_tick_queue_seconds_count[10m])) > 5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "Coalmine reconciles Canaries {{ $value | humanizeDuration }} late; raise --ticks or --kubeconfig-qps"
      description: "Too many releases run at once, or the API server is slow. Checks and rollbacks are delayed."
  - alert: ApiRefuses
    expr: sum by (job, instance, verb) (rate(coalmine_api_failures_total[10m])) > 0.1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "Coalmine's {{ $labels.verb }} requests to the API server fail; check the operator's log"
      description: "The API server is failing, or the operator lacks RBAC permissions. The chart's value `providers` grants those for routes."
  - alert: OperatorBlind
    expr: coalmine_blind_since_seconds > 0 and time() - coalmine_blind_since_seconds > 60
    labels: {severity: critical}
    annotations:
      summary: "Coalmine has been unable to watch its Canaries for a minute; check the operator's log"
      description: "New releases go unnoticed. The cause may be the network or missing RBAC permissions."
  - alert: FlightRecordLosesTicks
    expr: increase(coalmine_flight_dropped_total[10m]) > 0
    labels: {severity: info}
    annotations:
      summary: "Coalmine's flight record has gaps; check its volume and --record-size"
      description: "The disk is full or slow. Releases continue."
