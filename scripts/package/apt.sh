# shellcheck shell=sh
# An apt with lists of its own, for any architecture. It installs nothing on this machine.
#   apt_begin FOLDER ARCH TYPES, then: apt ARGUMENT...      TYPES: "deb", or "deb deb-src"
# The packages come from where this machine has its own, so they are of the same release of Debian,
# unless RELEASE_OF_DEBIAN names another.

apt() (
    eval "${RESTORE_PROXY-}" # tests/run hides the proxy from tests
    apt-get -qq -o APT::Architecture="$apt_arch" -o APT::Architectures="$apt_arch" -o APT::Install-Recommends=false \
        -o APT::Sandbox::User=root -o Dir::State="$apt_state" -o Dir::State::lists="$apt_state/lists" \
        -o Dir::State::status="$apt_state/status" -o Dir::Cache="$apt_state" -o Dir::Cache::archives="$apt_state/archives" \
        -o Dir::Etc::SourceList="$apt_state/sources.list" -o Dir::Etc::SourceParts=/dev/null \
        -o Dir::Etc::Preferences=/dev/null -o Dir::Etc::PreferencesParts=/dev/null "$@"
)

apt_begin() {
    command -v apt-get >/dev/null || { echo "this needs apt-get, on Debian 12 or 13" >&2; exit 1; }
    mkdir -p "$1/lists/partial" "$1/archives/partial"
    apt_state=$(cd "$1" && pwd) apt_arch=$2
    : >"$apt_state/status"
    for apt_type in $3; do
        # shellcheck disable=SC2016 # apt fills these in
        apt-get indextargets --format '$(ORIGIN) $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' |
            sed -n "s,^Debian ,$apt_type [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ,p"
    done | sed "${RELEASE_OF_DEBIAN:+s, [a-z]*\\([^ ]* [^ ]*\\)\$, $RELEASE_OF_DEBIAN\\1,}" | sort -u >"$apt_state/sources.list"
    [ -s "$apt_state/sources.list" ] || { echo "this needs Debian's package lists: run it on Debian, after apt-get update" >&2; exit 1; }
    apt update
}
