#!/usr/bin/env bash
# What a release ships names its owner, and the release workflow changes only what it should.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
unset MAKEFLAGS MAKELEVEL MFLAGS REGISTRY PUBLISHED
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$PATH REPOSITORY=Example/canaries
command -v helm >/dev/null || skip 'no helm'
version=$(sed -n 's/^VERSION := //p' "$root/Makefile")

package() { (cd "$root" && "scripts/package/$1" "${@:2}"); }
names_no_former_owner() { exits 1 grep -rIF -e coalmine-dev/coalmine -e ghcr.io/coalmine-dev -e coalmine-dev@users.noreply.github.com "$@"; }

test_a_packed_chart_knows_only_the_image_of_its_registry() {
    package charts "$version" registry.example.com:5000/team "$PWD"
    exits 0 helm template x "coalmine-$version.tgz" --set image.repository=ghcr.io/fluxcd/flagger
    says "registry.example.com:5000/team/coalmine:$version"
    exits 1 helm template x "coalmine-$version.tgz" --set image.tag=1.44.0
    says image.tag
    for chart in *.tgz; do tar -xf "$chart"; done
    names_no_former_owner .
}
test_a_chart_has_the_time_of_its_commit() {
    SOURCE_DATE_EPOCH=86400 package charts "$version" ghcr.io/example "$PWD"
    equals "$(tar --utc -tvf "coalmine-$version.tgz" | awk '{print $4}' | sort -u)" 1970-01-02
}
test_the_registry_follows_the_repository_unless_it_is_given() {
    make -sC "$root" install-yaml RELEASE="$PWD" REPOSITORY=Other/name
    grep -F "image: ghcr.io/other/coalmine:$version" install.yaml
    make -sC "$root" install-yaml RELEASE="$PWD" REGISTRY=registry.example.com
    grep -F "image: registry.example.com/coalmine:$version" install.yaml
}
test_a_repository_without_an_owner_is_refused() {
    REPOSITORY=canaries exits 2 package stamp "$PWD"
    says 'expected OWNER/NAME'
}
test_images_and_manifests_name_their_source() {
    mkdir empty
    package oci "$PWD/image.tar" ghcr.io/example/coalmine "$version" '[]' "amd64=$PWD/empty"
    package manifests "$version" ghcr.io/example "$PWD"
    for archive in *.tar; do
        grep -qaF 'image.source":"https://github.com/Example/canaries"' "$archive"
        tar -xf "$archive"
    done
    gzip -dcf blobs/sha256/* | tr -d '\0' >contents
    grep -F "image: ghcr.io/example/coalmine:$version" contents
    names_no_former_owner contents
}
test_the_manual_of_a_release_names_its_owner_and_does_not_deny_it() {
    tar -xf "$(PUBLISHED=1 package tarball linux_any "$version" /bin/true "$coalmine" "$PWD")" --strip-components=1
    names_no_former_owner share
    exits 1 grep -rIiE 'published yet|until there is \[a release|@VERSION@' share
    grep -F -- 'oci://ghcr.io/example/coalmine:VERSION --repo Example/canaries' share/doc/coalmine/SECURITY.md
    grep -F "uses: Example/canaries@v$version" share/doc/coalmine/docs/ci/github-action.yml
}
test_only_a_release_gets_the_commands_that_download_it() {
    printf '%s\n' '<!-- in a release: program -->' 'Build it.' '<!-- end -->' >page.md
    package stamp "$PWD"
    grep -x 'Build it.' page.md
    PUBLISHED=1 package stamp "$PWD"
    grep -F "https://github.com/Example/canaries/releases/download/v$version" page.md
}

find_fixes_after_changing() { # FILE...
    touch c-1.tgz c_1_amd64.deb c_1_{linux_amd64,darwin_arm64}.tar.gz {c,c-loadtester}-image-1.{tar,spdx.json}
    sha256sum c* >published
    rm c_1_darwin*
    echo changed | tee -a "$@" >/dev/null
    sha256sum c* >rebuilt
    package find-fixes "$PWD/published" "$PWD/rebuilt"
}
test_a_chart_packed_by_a_newer_helm_is_no_fix() {
    exits 0 find_fixes_after_changing c-1.tgz
}
test_a_rebuild_with_a_fix_asks_for_a_patch_release() {
    for file in c_1_amd64.deb c_1_linux_amd64.tar.gz c-image-1.tar c-loadtester-image-1.tar; do
        exits 1 find_fixes_after_changing c-1.tgz "$file"
        equals "$(grep '^  ' "$out")" "  $file"
        says 'Tag a patch release'
    done
}
test_a_rebuild_without_checksums_fails() {
    exits 3 package find-fixes /dev/null /dev/null
}

plan() { GITHUB_EVENT_NAME=$1 GITHUB_REF_NAME=v0.9.0 GITHUB_SHA=abc "$root/scripts/package/plan" | xargs; }
test_the_workflow_publishes_only_tags() {
    git init -q .
    git -c user.name=test -c user.email=test@example.com commit -q --no-gpg-sign --allow-empty -m first
    equals "$(plan schedule)" 'action=none tag= ref=abc'
    equals "$(plan workflow_dispatch)" 'action=rehearse tag= ref=abc'
    git tag v0.9.0
    git tag v0.10.0
    git tag v0.10.0-rc1
    git tag v1
    equals "$(plan push)" 'action=publish tag=v0.9.0 ref=v0.9.0'
    equals "$(plan schedule)" 'action=rebuild tag=v0.10.0 ref=v0.10.0'
    equals "$(REBUILD=false plan workflow_dispatch)" 'action=rehearse tag= ref=abc'
    equals "$(REBUILD=true plan workflow_dispatch)" "$(plan schedule)"
}
run_cases
