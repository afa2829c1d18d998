# Alerts for Prometheus. The chart makes a PrometheusRule of them (prometheusRule.enabled); without the Prometheus operator, name this file
# under rule_files. What each means and what to do: docs/operations/monitoring.md
groups:
- name: coalmine
  rules:
  - alert: RolloutFailed
    expr: flagger_canary_status == 2
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.name }} was rolled back"
  - alert: RolloutStuck
    expr: flagger_canary_status == 0
    for: 2h
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.name }} has been under way for two hours"
  - alert: OperatorDown
    expr: absent(flagger_info)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: No operator runs, and no rollout moves
  - alert: OperatorLate
    expr: sum by (job, instance) (rate(coalmine_tick_queue_seconds_sum[10m])) / sum by (job, instance) (rate(coalmine_tick_queue_seconds_count[10m])) > 5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "Rollouts are looked at {{ $value | humanizeDuration }} late"
  - alert: ApiRefuses
    expr: sum by (job, instance, verb) (rate(coalmine_api_failures_total[10m])) > 0.1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "The API server refuses the operator's {{ $labels.verb }} requests, or does not answer"
  - alert: OperatorBlind
    expr: coalmine_blind_since_seconds > 0 and time() - coalmine_blind_since_seconds > 60
    labels: {severity: critical}
    annotations:
      summary: The operator has not seen its Canaries for a minute, and no release is noticed
  - alert: FlightRecordLosesTicks
    expr: increase(coalmine_flight_dropped_total[10m]) > 0
    labels: {severity: info}
    annotations:
      summary: The flight record has gaps
