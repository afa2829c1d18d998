#!/bin/sh
# .git/hooks/pre-commit, without any framework: if a commit changes deploy/, check and test the staged version of the whole folder.
set -eu
git diff --cached --quiet -- deploy .coalmine.yaml && exit 0
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
git ls-files -z -- deploy .coalmine.yaml | git checkout-index -z --stdin --prefix="$tree/"
cd "$tree"
[ -d deploy ] || exit 0
coalmine check --fail-on warning deploy/
coalmine test --require-expect deploy/
