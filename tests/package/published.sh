#!/usr/bin/env bash
# A release on a server on loopback: the Action installs its tarball, and the commands of its docs/start/install.md work in a new home folder.
set -euo pipefail
root=$PWD
coalmine=$(realpath "${BUILD:-build}/coalmine")
command -v node >/dev/null || { echo 'no node, which serves the release'; exit 77; }
version=$(sed -n 's/^VERSION := //p' Makefile)
work=$(mktemp -d)
servers=()
trap 'kill "${servers[@]}"; rm -rf "$work"' EXIT
fail() { echo "FAILED - $*"; cat "$work/out"; exit 1; }
address_in() { # the file that the last server prints to
    while kill -0 "${servers[-1]}" && ! grep -s http "$1"; do sleep 0.1; done
}

export REPOSITORY=Example/canaries REGISTRY='' PUBLISHED=1
release=$work/$REPOSITORY/releases/download/v$version
tarball=$(scripts/package/tarball "linux_$(dpkg --print-architecture)" "$version" "$coalmine" "$coalmine" "$release")
(cd "$release" && sha256sum -- *.tar.gz >SHA256SUMS)
node -e 'const server = require("http").createServer((request, response) => require("fs").readFile(process.argv[1] + request.url,
    (error, bytes) => response.writeHead(error ? 404 : 200).end(bytes)));
    server.listen(0, "127.0.0.1", () => console.log("http://127.0.0.1:" + server.address().port))' "$work" >"$work/files" &
servers+=($!)
address=$(address_in "$work/files")

cd "$work"
mkdir good 'bad one'
cp "$root/docs/checks/base.yaml" good/
sed 's/stepWeight: 10/stepWeight: 110/' good/base.yaml >'bad one/base.yaml'
action() { # action EXIT WORDS [INPUT=VALUE]...
    local code=0
    : >path
    env GITHUB_ACTION_PATH="$root" GITHUB_PATH="$work/path" RUNNER_TEMP="$work" INPUT_ADDRESS= INPUT_VERSION= \
        GITHUB_SERVER_URL="$address" ACTION_REPOSITORY="$REPOSITORY" \
        INPUT_CHECK= INPUT_TEST= INPUT_FAIL_ON=warning "${@:3}" \
        bash -e -c "$(sed -n "s/^ *run: '\(.*\)'$/\1/p" "$root/action.yml")" >out 2>&1 || code=$?
    if [ $code != "$1" ] || ! grep -q -- "$2" out; then fail "the Action with ${*:3}: exit $code"; fi
}
action 0 ' 0 failed' INPUT_CHECK=good INPUT_TEST="$root/scenarios/demo"
"$(cat path)/coalmine" --version | grep -qF "$version" || fail 'later steps do not find the program'
installed=$(cat path)/../share/doc/coalmine
action 1 '^::error file=bad one/base.yaml.*CM101' INPUT_CHECK=$'good\nbad one\n'
action 3 nowhere.yaml INPUT_CHECK=good INPUT_TEST=nowhere.yaml
sed 's/min: 99/max: 500/; s/request-success-rate/request-duration/' good/base.yaml >blind.yaml
action 1 'misses 50% errors' INPUT_TEST=blind.yaml
echo 'canary: good/base.yaml' >what-if.yaml
action 0 '1 skipped' INPUT_TEST=$'good\nwhat-if.yaml'
action 1 'what-if.yaml' INPUT_TEST=$'good\nwhat-if.yaml' INPUT_REQUIRE_EXPECT=true
action 2 "is true or false, not 'yes'" INPUT_TEST=blind.yaml INPUT_REQUIRE_EXPECT=yes
sed '/successCondition/d' "$root/docs/migrate/rollout.yaml" >rollout.yaml
action 1 '^::warning.*CM908' INPUT_CHECK=rollout.yaml INPUT_ARGO=true
action 1 'FAILED Rollout' INPUT_TEST=rollout.yaml INPUT_ARGO=true
action 4 'cannot download' INPUT_VERSION=v0.0.1
action 4 "input 'address'" ACTION_REPOSITORY=
action 0 ' 0 failed' INPUT_TEST="$root/scenarios/demo" ACTION_REPOSITORY=another/fork INPUT_ADDRESS="$address/$REPOSITORY/releases/download"

# Our server stands in for GitHub, and the packed chart for the registry's.
follow() { # HEADING [COMMAND]: run the first block under it, and then the command
    local commands
    commands=$(awk -v heading="^#+ $1\$" '$0 ~ heading { found = 1 } found && /^```$/ { exit } inside; found && /^```sh$/ { inside = 1 }' \
        "$installed/docs/start/install.md" |
        sed "s,https://github.com/$REPOSITORY/,$address/$REPOSITORY/,; s,oci://ghcr.io/example/charts/coalmine --version $version,$release/coalmine-$version.tgz,")
    [[ -n $commands && $commands != *https://* && $commands != *oci://* ]] || fail "$1 does not get this release: $commands"
    mkdir -p "$work/home"
    (cd "$work/home" && HOME=$PWD bash -ec "$commands"$'\n'"${2-}") >"$work/out" 2>&1 || fail "$1"
}
follow 'Install the CLI' 'command -v coalmine'
grep -qxF "$work/home/.local/bin/coalmine" out || fail 'the program is not in the PATH'
sed 's/\\-/-/g' home/.local/share/man/man1/coalmine.1 | grep -oP 'PREFIX/\K[\w./-]*[\w/]' | (cd home/.local && xargs ls -d) >out 2>&1 ||
    fail 'the man page names a file that is not there'
echo "ok - the manual's commands get the program"

echo changed >>"$tarball"
action 4 'does not have the checksum'
[ ! -s path ] || fail 'a changed tarball was installed'
echo 'ok - the Action'

cd "$root"
tools=$(tests/cluster/tools) || { echo "skipped - install.yaml: $tools"; exit 0; }
export PATH=$tools:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
scripts/package/install-yaml ghcr.io/example "$release" >/dev/null
installs_the_operator() { # HEADING: in an empty cluster
    "$coalmine" cluster --port 0 --write-kubeconfig "$KUBECONFIG" >"$work/$1" &
    servers+=($!)
    address_in "$work/$1" >/dev/null
    follow "$1" 'kubectl get canaries -A; kubectl -n coalmine-system get deployment coalmine -o yaml'
    grep -qF "image: ghcr.io/example/coalmine:$version" "$work/out" || fail "$1: the operator has another image"
    echo "ok - $1"
}
installs_the_operator 'Without Helm'
if command -v helm >/dev/null; then
    scripts/package/charts "$version" ghcr.io/example "$release" >/dev/null
    installs_the_operator 'Install the operator'
fi

follow 'The image'
cd "$work/home/coalmine-files"
{
    kubectl kustomize charts/kustomize/istio >/dev/null && kubectl apply --server-side --force-conflicts -f crds/ &&
        { ! command -v helm || helm template coalmine charts/coalmine >/dev/null; }
} >"$work/out" 2>&1 || fail "the tarball's charts and CRDs"
echo "ok - the tarball's charts and CRDs"
