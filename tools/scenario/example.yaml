title: a bad version is stopped early
canary: ../deploy        # relative to this file; each Canary in it is tested
model:
  requests: 100          # per second
  versions:
    v2: {errors: 5%}     # the new version; {} is a healthy one
    # v2: {latency: {p50: 300ms, p99: 900ms}}
    # v2: {onset: {weight: 20, errors: 5%}}    # from 20% of the traffic on
    # v2: {onset: {after: 2m, slowdown: 10}}   # ten times slower
  # outages: [{from: 0s, to: 1h}]              # of the metric server
# metrics: {METRIC: [100, 92]}     # one value per check; the last repeats
# metrics: {METRIC: {during: [{from: 2m, to: 4m, is: 92}], otherwise: 100}}
# hooks: {WEBHOOK: 500}            # the others let the release go on
# hooks: {WEBHOOK: [500, 200]}     # one answer per call
# hooks: {GATE: {at: {0s: closed, 10m: open}}}
# hooks: {ROLLBACK_HOOK: open}     # it asks for a rollback
# world: {revisions: {v2: {startup: never}}}   # its pods never get ready
# timeline: [{at: 0s, deploy: v2}, {at: 2m, pods: {canary: restarting}}]
# timeline: [{at: 0s, deploy: v2}, {at: 2m, deploy: v3}]
expect:
  phase: Failed          # rolled back; Succeeded means promoted
  maxWeight: 30          # percent of the traffic, before any promotion
  finished: {before: 30m}
  # finished: {after: 3m}   # includes the pods' start and the promotion
  # cause: METRIC        # or the webhook that caused the rollback
  # alerts: [ALERT]
  # never: {alert: ALERT}
  # never: {phase: Succeeded}
  # states: [{at: 2m, phase: Progressing, canaryWeight: 10}]
  # weights: [10, 0]     # every step; a release ends at 0
  # hooks: {WEBHOOK: 1}  # the number of calls
