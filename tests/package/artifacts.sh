#!/usr/bin/env bash
# make artifact-check: each amd64 artifact of a release runs the scenarios, and records and explains a rollback.
#   artifacts.sh VERSION FOLDER
# This decides whether a release is published, so it never skips. It needs root, but works in an unprivileged container.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
version=$1 folder=$(realpath -m "$2")
tarball=$folder/coalmine_${version}_linux_amd64.tar.gz
deb=$folder/coalmine_${version}_amd64.deb
image=$folder/coalmine-image-$version.tar
objects=("$root/docs/start/playground-istio.yaml" "$root/tools/playground/shop.yaml")

for file in "$tarball" "$deb" "$image"; do
    [ -f "$file" ] || fail "$file is missing; build it with: make tarball image ARCHES=amd64"
done
[ "$(id -u)" = 0 ] || fail 'only root can install the package and enter the image'
! dpkg --status coalmine >/dev/null 2>&1 || fail 'the package coalmine is installed, and this test would remove it'
"$root/scripts/deps.sh" artifact || exit 1

apt_get() { DEBIAN_FRONTEND=noninteractive apt-get -qq -y -o DPkg::Lock::Timeout=600 "$@" </dev/null; }

# Wait until a file has a text. Fail after two minutes, or when the server that started last has ended.
wait_for() { # TEXT FILE
    local end=$((SECONDS + 120))
    until grep -qsF "$1" "$2"; do
        if ! kill -0 $! || [ $SECONDS -gt $end ]; then fail "expected '$1' in $2:"$'\n'"$(tail "$2")"; fi
        sleep 0.2
    done
}

# Run the scenarios, then let the operator roll back a bad version in a simulated cluster, and ask its record why.
# SHARE and DATA are folders as the program sees them.
check_program() { # SHARE DATA COMMAND...
    local api share=$1 data=$2 program=(env -i "${@:3}")
    trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

    exits 0 "${program[@]}" --version
    says "$version"
    exits 0 "${program[@]}" test "$share/scenarios"
    says ' 0 failed, 0 unreadable'

    "${program[@]}" cluster --port 0 --apply "$share/crds" --apply "$data/playground-istio.yaml" --apply "$data/shop.yaml" >cluster.log 2>&1 &
    wait_for http://127.0.0.1: cluster.log
    api=$(grep -om1 'http://[0-9.:]*' cluster.log)
    "${program[@]}" operator --master "$api" --metrics-server "$api/prometheus" --port 0 --record "$data/flight.db" >operator.log 2>&1 &
    wait_for 'Initialization done!' operator.log
    exits 0 "${program[@]}" playground --api-port "${api##*:}" --push shop:2 --errors 5%
    wait_for 'Canary failed!' operator.log
    kill $!
    wait $!

    cat operator.log # shown only if the case fails
    exits 0 "${program[@]}" why "$data/flight.db" default/shop
    says 'default/shop was rolled back at 20% of the traffic'
    says 'request-success-rate'
}

test_the_static_binary() {
    tar -xzf "$tarball" --strip-components=1
    cp "${objects[@]}" .
    check_program share/coalmine . bin/coalmine
}
test_the_installed_debian_package() {
    apt_get update
    trap 'apt_get purge coalmine >/dev/null' EXIT
    apt_get install --no-install-recommends "$deb" >/dev/null
    cp "${objects[@]}" .
    (check_program /usr/share/coalmine . /usr/bin/coalmine) # in a subshell, because it sets a trap too
}
test_the_image_as_the_user_of_the_chart() {
    "$root/tests/package/unpack" "$image" amd64 image >config.json
    install -m 644 "${objects[@]}" image/tmp
    check_program /usr/share/coalmine /tmp "$(command -v chroot)" --userspec=10001:10001 image "$(jq -r '.config.Entrypoint[0]' config.json)"
}
run_cases
