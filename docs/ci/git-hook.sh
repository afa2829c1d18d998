#!/bin/sh
# .git/hooks/pre-commit, without any framework: when something under deploy/ is committed, check and test all of it as the commit will have it.
set -eu
git diff --cached --quiet -- deploy .coalmine.yaml && exit 0
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
git ls-files -z -- deploy .coalmine.yaml | git checkout-index -z --stdin --prefix="$tree/"
cd "$tree"
[ -d deploy ] || exit 0
coalmine check --fail-on warning deploy/
coalmine test --require-expect deploy/
