#!/usr/bin/env bash
# The tarball of the static program, in a root that holds nothing else and a network that has only loopback.
#   static.sh TARBALL      RUNNER=/usr/bin/qemu-aarch64-static runs that of another architecture
set -euo pipefail
[ "$(id -u)" = 0 ] || { echo 'this needs root'; exit 77; }
command -v node >/dev/null || { echo 'no node, which plays the servers'; exit 77; }
if [ -z "${OWN_NETWORK-}" ]; then
    # The name modules of another glibc than Debian 12's.
    other=${XDG_CACHE_HOME:-$HOME/.cache}/coalmine/other-glibc
    RELEASE_OF_DEBIAN=trixie scripts/package/root "$(dpkg --print-architecture)" "$other" libnss-myhostname
    OWN_NETWORK=$other exec unshare -n "$0" "$@"
fi
ip link set lo up
root=$(mktemp -d)
servers=''
trap '[ -z "$servers" ] || kill "$servers"; rm -rf "$root"' EXIT
mkdir "$root"/{etc,opt,tmp}
tar -xzf "$1" -C "$root/opt" --strip-components=1
[ -z "${RUNNER-}" ] || cp "$RUNNER" "$root/runner"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=metrics.test -addext subjectAltName=DNS:metrics.test \
    -keyout "$root/key" -out "$root/cert" 2>/dev/null
node tests/package/static_servers.js "$root/key" "$root/cert" >"$root/servers" &
servers=$!
while kill -0 $servers && [ ! -s "$root/servers" ]; do sleep 0.1; done

failed=0
expect() { # expect WHAT EXIT WORDS ARGUMENT...
    local said code=0
    said=$(env -i "$(command -v chroot)" "$root" ${RUNNER:+/runner} /opt/bin/coalmine "${@:4}" 2>&1) || code=$?
    if [ $code = "$2" ] && grep -q -- "$3" <<<"$said"; then echo "ok - $1"; else echo "FAILED - $1: exit $code: $said" && failed=1; fi
}
doc=/opt/share/doc/coalmine
query() { expect "$@" metric --canary $doc/docs/start/playground.yaml --metrics-server https://metrics.test; }

expect scenarios 0 ' 0 failed' test $doc/scenarios/demo
expect 'a database' 0 . simulate $doc/scenarios/demo/bad.yaml --db runs.db
expect 'a page without gnuplot' 0 'without pictures' report runs.db --html -o bad.html
expect 'admission with TLS' 4 'run the container image' admission --address 127.0.0.1 --tls-cert cert --tls-key key
echo 'nameserver 127.0.0.1' >"$root/etc/resolv.conf"
query 'an unknown authority is refused' 4 certificate
for bundle in /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem /etc/ssl/certs/ca-certificates.crt; do # Fedora, SUSE, Debian
    rm -rf "$root/etc/pki" "$root/etc/ssl"
    install -D "$root/cert" "$root$bundle"
    query "authorities in $bundle" 0 99.5
done
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=other.test -keyout /dev/null -out "$root$bundle" 2>/dev/null
query 'a bundle without the CA is refused' 4 certificate
cp "$root/cert" "$root/etc/ssl/certs/$(openssl x509 -noout -hash -in "$root/cert").0"
query 'a CA that is only in the CA directory' 0 99.5
cp -a "$OWN_NETWORK"/{usr,lib,lib64} "$root"
echo 'hosts: files myhostname mdns4_minimal [NOTFOUND=return] resolve [!UNAVAIL=return] dns' >"$root/etc/nsswitch.conf"
query 'name modules of another glibc' 0 99.5
exit $failed
