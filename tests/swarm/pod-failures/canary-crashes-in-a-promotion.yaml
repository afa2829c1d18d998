# Blue/green: all users are on the new version while the primary takes it over. Its pods fall under that load, and
# the primary is ready: from here a release only goes forward, on whichever side is ready.
life: v1
title: in a promotion users go to the side that is ready
canary: {analysis: {iterations: 3}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 1m53s, pods: {canary: down}}
until: 1h
expect: {outage: {below: 15s}, canaryWeight: 0, promoted: v2}
