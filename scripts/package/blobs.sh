# shellcheck shell=bash
# Parts of an OCI image layout, for the scripts beside this one. They set `work`, a folder of their own, and `epoch`.
: "${work:?}" "${epoch:?}"
pack() { # FOLDER: a tar of it without owners, umask, times and order of this machine
    tar -c -C "$1" --format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mode=go+rX --mtime="@$epoch" .
}
descriptor() { # TYPE FILE: store the file as a blob, print how it is referred to
    local digest size
    digest=$(sha256sum "$2" | cut -d' ' -f1)
    size=$(stat -c %s "$2")
    mv "$2" "$work/layout/blobs/sha256/$digest"
    jq -cn --arg type "$1" --arg digest "sha256:$digest" --argjson size "$size" '{mediaType: $type, digest: $digest, size: $size}'
}
