# The checks of v2 have passed, and the primary takes it over. There its pods do not come up, and 60 % of the users are on
# the primary. The canary is ready.
life: v1
title: in a promotion users leave a primary without pods
timeline:
  - {at: 55s, deploy: v2}
  - {at: 92s, pods: {primary: down}}
until: 30m
expect: {outage: {below: 15s}}
