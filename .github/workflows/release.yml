# A tag v1.2.3 becomes a release: tarballs, packages, source, images for three architectures, charts, manifests, lists of contents, checksums.
# Each step is a make target that a person can run, too (docs/start/install.md). All that is published is signed.
# Every week the last release is built again. That publishes nothing, and fails if Debian or Go has a fix for it.
# A manual run is a rehearsal: it tests and builds everything, and publishes nothing. docs/design/packages.md lists the owner's steps.
name: release
on:
  push:
    tags: ["v*"]
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:
    inputs:
      rebuild:
        description: Rebuild the last release and look for fixes of its libraries, instead of a rehearsal
        type: boolean
permissions:
  contents: read
env:
  REPOSITORY: ${{ github.repository }}

jobs:
  plan:
    runs-on: ubuntu-latest
    outputs:
      action: ${{ steps.plan.outputs.action }}
      ref: ${{ steps.plan.outputs.ref }}
      tag: ${{ steps.plan.outputs.tag }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # with the tags
      - id: plan
        env:
          REBUILD: ${{ inputs.rebuild }}
        run: scripts/package/plan >>"$GITHUB_OUTPUT"

  check:
    needs: plan
    if: needs.plan.outputs.action != 'none'
    uses: ./.github/workflows/check.yml
    with:
      ref: ${{ needs.plan.outputs.ref }}

  cluster:
    needs: plan
    if: needs.plan.outputs.action == 'publish' || needs.plan.outputs.action == 'rehearse'
    runs-on: ubuntu-26.04 # has clang 22; a container could not make network namespaces
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.ref }}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
      # GitHub's runner has Homebrew at this path, but not on its PATH.
      - run: |
          /home/linuxbrew/.linuxbrew/bin/brew install --quiet micromamba
          sudo ln -s /home/linuxbrew/.linuxbrew/bin/micromamba /usr/local/bin
      - shell: bash # with pipefail
        run: |
          sudo env "PATH=$PATH" make -s -j"$(nproc)" cluster-check PREBUILT=1 PLANES="recorded deploy in-place" LIVES=helm4 SITUATIONS=verdicts |
            tee "$RUNNER_TEMP/log"
          # make also succeeds if it has skipped the control plane, or a part of it.
          tail -n 1 "$RUNNER_TEMP/log" | grep -E '^[1-9][0-9]* passed, 0 failed, 0 skipped$'

  macos:
    needs: plan
    if: needs.plan.outputs.action == 'publish' || needs.plan.outputs.action == 'rehearse'
    uses: ./.github/workflows/macos.yml

  build:
    needs: plan
    if: needs.plan.outputs.action != 'none'
    runs-on: ubuntu-latest
    container: debian:12
    env:
      TAG: ${{ needs.plan.outputs.tag }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.ref }}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release TAG="$TAG"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: build/release/
          if-no-files-found: error

  artifacts:
    needs: [plan, build]
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "debian:13"]
    runs-on: ubuntu-latest
    container: ${{ matrix.image }}
    timeout-minutes: 30
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.ref }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: build/release/
      - run: make artifact-check

  fixes:
    needs: [plan, build]
    if: needs.plan.outputs.action == 'rebuild'
    runs-on: ubuntu-latest # has gh
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.ref }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: build/release/
      - run: make find-fixes

  publish:
    needs: [plan, build, artifacts, check, cluster, macos]
    # If the Mac's tests fail, the release only lacks the Mac's tarball.
    if: ${{ !cancelled() && needs.plan.outputs.action == 'publish' && needs.artifacts.result == 'success' && needs.check.result == 'success' && needs.cluster.result == 'success' }}
    runs-on: ubuntu-latest # has skopeo, helm and gh
    permissions:
      attestations: write
      contents: write
      id-token: write # by which cosign and the attestation know this workflow
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      # A second run for the same tag would replace its images and charts.
      - run: |
          if gh release view "$GITHUB_REF_NAME" --repo "$REPOSITORY" >/dev/null; then
            echo "$GITHUB_REF_NAME is already published; tag a patch release" >&2
            exit 1
          fi
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.ref }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: build/release/
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - run: (cd build/release && sha256sum --check SHA256SUMS)
      - if: needs.macos.result == 'success'
        uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: macos
          path: build/release/
      - run: make checksums
      # This comes first because it fails in most private repositories, and then nothing has been pushed.
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: build/release/*
      - run: |
          echo "$GH_TOKEN" | skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          echo "$GH_TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          echo "$GH_TOKEN" | cosign login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - run: make push
      - run: make sign
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-checksums: build/signed.txt
      - run: make publish

  site:
    needs: publish
    if: ${{ !cancelled() && needs.publish.result == 'success' }}
    runs-on: ubuntu-latest
    permissions:
      contents: read
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - run: make site PUBLISHED=1
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: build/site
      - id: pages
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
