# Somebody aborts v2 on a page that is out of date: its repair is under way.
life: v1
title: an abort does not hit the release after the one that it meant
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, deploy: v3}
  - {at: 85s, command: abort, seen: v2}
until: 5m
expect: {promoted: v3, event: Did not abort}
