# Alerts for Prometheus. The chart makes a PrometheusRule of them (prometheusRule.enabled); without the Prometheus operator, name this file
# under rule_files. What each means and what to do: docs/operations/monitoring.md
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
      summary: "{{ $labels.namespace }}/{{ $labels.name }} was rolled back"
      description: >-
        `coalmine status {{ $labels.namespace }}/{{ or $labels.canary $labels.name }}` says why. Push a fix or revert.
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
      summary: "{{ $labels.namespace }}/{{ $labels.name }} has been held up for two hours"
      description: "`coalmine status {{ $labels.namespace }}/{{ or $labels.canary $labels.name }}` says what holds it."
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
