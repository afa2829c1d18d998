life: v1
title: a deletion keeps the version of a suspended release off
timeline:
  - {at: 1m, deploy: v2}
  - {at: 85s, suspend: true}
  - {at: 3m, delete: true}
expect: {promoted: v1, serving: 2, event: was held by a pause}
