# What must hold before a change is merged, and before a tag is published.
name: check
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      ref:
        description: What to check, if not the commit that started the run.
        type: string
permissions:
  contents: read

jobs:
  make:
    strategy:
      fail-fast: false
      matrix:
        target: [check-all, full, lint, sanitize-quick, site]
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init # the tests wait until processes are gone
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ inputs.ref }}
          fetch-depth: 0 # tests/golden/compat_scenarios.sh reads the scenarios of earlier releases
      # Playwright and ESLint do not run on Debian 12's Node.js. This one needs libatomic1.
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make -s -j"$(nproc)" WERROR=-Werror ${{ matrix.target }}

  workflows:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ inputs.ref }}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
      - run: go run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 .github/workflows/*.yml docs/ci/github-*.yml
