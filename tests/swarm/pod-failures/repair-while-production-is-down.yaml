# A password was rotated, and all pods of the primary have died. Four minutes later the team pushes the repair.
life: v1
title: the repair of an app that is down is released
timeline:
  - {at: 55s, pods: {primary: down}}
  - {at: 5m, deploy: v2}
until: 1h
expect: {applied: v2, outage: {below: 5m}}
