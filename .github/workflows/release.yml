# A tag v1.2.3 becomes a release: tarballs, packages, source, images for three architectures, charts, manifests, lists of contents, checksums.
# Each step is a make target that a person can run, too (docs/start/install.md). All that is published is signed.
# Every week the images and tarballs of the last release are built again, for fixes in Debian's libraries: without one they are the same bytes.
name: release
on:
  push:
    tags: ["v*"]
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yml

  build:
    runs-on: ubuntu-latest
    container: debian:12
    outputs:
      tag: ${{ steps.tag.outputs.tag }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: stable
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - id: tag
        run: |
          tag=$(git describe --tags --abbrev=0 --match 'v*')
          git checkout --quiet "$tag"
          echo "tag=$tag" >>"$GITHUB_OUTPUT"
          echo "REGISTRY=ghcr.io/$(echo "$GITHUB_REPOSITORY_OWNER" | tr '[:upper:]' '[:lower:]')" >>"$GITHUB_ENV"
      - run: make release TAG="${{ steps.tag.outputs.tag }}" REGISTRY="$REGISTRY"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: build/release/
          if-no-files-found: error

  publish:
    needs: [build, check]
    runs-on: ubuntu-latest # has skopeo, helm and gh
    permissions:
      attestations: write
      contents: write
      id-token: write # by which cosign and the attestation know this workflow
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      ONLY: ${{ github.event_name != 'push' && 'images' || '' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.build.outputs.tag }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: build/release/
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - run: echo "REGISTRY=ghcr.io/$(echo "$GITHUB_REPOSITORY_OWNER" | tr '[:upper:]' '[:lower:]')" >>"$GITHUB_ENV"
      - run: (cd build/release && sha256sum --check SHA256SUMS)
      - run: |
          echo "$GH_TOKEN" | skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          echo "$GH_TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          echo "$GH_TOKEN" | cosign login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - run: make push REGISTRY="$REGISTRY" ONLY="$ONLY"
      - run: make sign REGISTRY="$REGISTRY" ONLY="$ONLY"
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: build/release/*
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-checksums: build/signed.txt
      - if: github.event_name == 'push'
        run: make publish
      - if: github.event_name != 'push'
        run: make republish

  site:
    if: github.event_name == 'push'
    needs: publish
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
      - run: make site
      - uses: actions/upload-pages-artifact@7b1f4a764d45c48632c6b24a0339c27f5614fb0b # v4.0.0
        with:
          path: build/site
      - id: pages
        uses: actions/deploy-pages@d6db90164ac5ed86f2b6aed7e0febac5b3c0c03e # v4.0.5
