#!/usr/bin/env bash
# Packing on another machine than ours: off Debian, and under a strict umask.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
unset MAKEFLAGS MAKELEVEL MFLAGS ARCH ARCHES HOOK_TOOLS REGISTRY REPOSITORY

imitate_system() { # ID ORIGIN_OF_ITS_PACKAGES
    printf 'ID=%s\nID_LIKE=debian\n' "$1" >os-release
    printf '#!/bin/sh\necho "Origin: %s"\n' "$2" >apt-get
    chmod +x apt-get
    export OS_RELEASE=$PWD/os-release PATH=$PWD:$PATH
}
test_off_debian_make_image_stops_before_it_compiles() {
    imitate_system ubuntu Ubuntu
    exits 2 make -C "$root" -j2 BUILD="$PWD/build" image ARCHES='amd64 arm64'
    says 'debian:12'
    says ' image ARCHES="amd64 arm64" RELEASE='
    sed -n '/docker run/,/^$/p' "$err" | sh -n
    exits 2 make -C "$root" BUILD="$PWD/build" image-loadtester
    says 'golang:bookworm'
    [ ! -e build ]
}
test_a_bare_debian_and_a_system_with_its_packages_may_build() {
    imitate_system debian ''
    exits 0 "$root/scripts/package/needs-debian" image
    imitate_system linuxmint Debian
    exits 0 "$root/scripts/package/needs-debian" image
}

test_an_image_is_the_same_under_umask_077() {
    local mask here=$PWD
    for mask in 022 077; do
        umask $mask
        mkdir -p $mask/usr/lib
        cp /bin/true $mask/usr/lib/loader
        echo text >$mask/usr/lib/os-release
        (cd "$root" && scripts/package/oci "$here/$mask.tar" example.com/coalmine 1 '[]' "amd64=$here/$mask")
    done
    cmp 022.tar 077.tar
}
test_everybody_can_read_what_is_installed_from_a_private_checkout() {
    umask 077
    cp -R "$root"/{charts,crds,docs,scenarios,*.md} .
    umask 022
    "$root/scripts/package/install" /bin/true "$coalmine" "$PWD/usr" /usr
    equals "$(find usr ! -perm -o+r)" ''
}
run_cases
