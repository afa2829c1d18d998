# Every night, run the operator against seeds that no test has tried. A failure prints the command that repeats it.
# Also run the large set of sequences (tests/sequences/README.md).
name: swarm
on:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  fresh-seeds:
    runs-on: ubuntu-latest
    container:
      image: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make -s -j"$(nproc)"
      - run: JOBS=$(nproc) scripts/swarm-seeds "$((20000000 + GITHUB_RUN_NUMBER * 2000))"
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: failing-lives
          path: build/failing-lives/

  sequences:
    runs-on: ubuntu-latest
    container:
      image: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make -s -k -j"$(nproc)" sequences
      - if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: sequences
          path: build/sequences*.tsv
