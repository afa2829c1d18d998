# Every night, run the operator against seeds that no test has tried. A failure prints the command that repeats it.
# A fault that the last release has too is listed and uploaded, but fails no job (tests/swarm/README.md).
# Also fuzz the parsers, and run the large set of sequences (tests/sequences/README.md).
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
        with:
          fetch-depth: 0 # with the last release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make -s -j"$(nproc)"
      - run: JOBS=$(nproc) scripts/swarm-seeds "$((20000000 + GITHUB_RUN_NUMBER * 2000))"
      - if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: failing-lives
          path: build/failing-lives/
          if-no-files-found: ignore

  fuzz:
    runs-on: ubuntu-latest
    container:
      image: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # A cache cannot change, so each run restores the newest one and saves its own.
      - id: corpus
        uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: build/fuzz/corpus
          key: fuzz-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: fuzz-corpus-
      - run: make -s -j"$(nproc)" fuzz
      - if: always()
        uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: build/fuzz/corpus
          key: ${{ steps.corpus.outputs.cache-primary-key }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: failing-inputs
          path: build/fuzz/found/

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
