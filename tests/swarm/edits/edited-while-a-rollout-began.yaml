# The rollout had begun, but the answer that said so was lost; the edit that came then was taken for the place where it began, and the
# rollout waited for a primary that nobody made.
swarm: v1
seed: 6660
canary:
  provider: contour
world:
  faulty: 91000ms
faults:
  conflict: 54
  throttle: 6
  cut_before: 39
  cut_after: 19
  late_answer: 22
  late_max: 120000ms
  first_request: 18
  last_request: 46
timeline:
- {at: 43738ms, do: release}
- {at: 47983ms, do: abort}
- {at: 66784ms, do: edit-target, value: 1}
