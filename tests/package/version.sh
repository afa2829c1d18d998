#!/usr/bin/env bash
# The version stands in the Makefile. The chart and the images that files of the repository name have the same.
set -u
failed=0
fail() { echo "$*"; failed=1; }
version=$("${BUILD:-build}/coalmine" --version | sed 's/^[^0-9]*\([0-9][^ ]*\).*/\1/;q')
[ -n "$version" ] || fail "coalmine --version names no version"
if [ -e .git ] && git rev-parse HEAD >/dev/null 2>&1; then
    commit=$("${BUILD:-build}/coalmine" --version | sed -n 's/.*(\(.*\))$/\1/p')
    git cat-file -e "$commit^{commit}" || fail "coalmine --version names no commit of this repository"
fi
for chart in charts/*/Chart.yaml; do
    for field in version appVersion; do
        got=$(sed -n "s/^$field: *[\"']\{0,1\}\([^\"']*\).*/\1/p" "$chart")
        [ "$got" = "$version" ] || fail "$chart: $field is $got, the Makefile has $version"
    done
done
while IFS=: read -r file line image; do
    [ "${image##*:}" = "$version" ] || fail "$file:$line: $image, the Makefile has $version"
done < <(grep -rnoE '(ghcr.io/coalmine-dev|REGISTRY|registry\.example\.com)/coalmine[a-z/-]*:[0-9][0-9A-Za-z.-]*' charts docs README.md)
for file in docs/operations/migrate/*.yaml docs/ci/github-*.yml; do
    grep -qF ": $version" "$file" || fail "$file does not install $version"
done
grep -qF "uses: coalmine-dev/coalmine@v$version" docs/ci/github-action.yml || fail "docs/ci/github-action.yml does not use the Action of $version"
exit "$failed"
