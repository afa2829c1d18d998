# At 40 % all pods of the new version crash, and stay down. The primary is well.
life: v1
title: users do not wait for a deadline where no pod of the canary answers
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, pods: {canary: down}}
until: 1h
expect: {outage: {below: 15s}, canaryWeight: 0, promoted: v1}
