# Build and test on a Mac, and keep the tarball as an artifact, which the release workflow publishes. Its program needs the libraries of Homebrew.
name: macos
on:
  pull_request:
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read

jobs:
  test:
    runs-on: macos-15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: brew install bash llvm make gnu-tar pkgconf check gnuplot libmicrohttpd openssl libyaml cjson utf8proc zstd
      - run: echo "CC=$(brew --prefix llvm)/bin/clang" >>"$GITHUB_ENV"
      # The suites below need Check alone, and none of the other programs of `make check`.
      - run: CPATH=$(brew --prefix check)/include gmake -s -j3 NO_APT=1 ui build/tests/test_task build/tests/test_loop
      - run: build/coalmine test scenarios
      - run: build/tests/test_task && build/tests/test_loop
      - run: tests/simkube/playground.sh
      - run: gmake tarball-macos REPOSITORY="$GITHUB_REPOSITORY" PUBLISHED=1
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: macos
          path: build/release/
          if-no-files-found: error
