# shellcheck shell=bash
# Stand-ins for Flux's kustomize-controller and for Argo CD with self-heal and pruning. Both keep applying the lists $git/TOOL/APP.json.
# deploy/life plays the same life with them and with the real controllers.
# drives/gitops.sh uses only start_syncers and is_synced; SYNCERS=FILE gives it other definitions of the two.
# shellcheck disable=SC2016,SC2154 # jq has dollars; the drive sets $dir
jq_defs='def id: [.kind, .metadata.name];
  def objects: if .kind == "List" then .items[] else . end;
  def list: {apiVersion: "v1", kind: "List", items: .};
  def flux_off($what): .metadata.annotations["kustomize.toolkit.fluxcd.io/" + $what] == "disabled";
  def is_part_of($found): . as $wanted | all(paths(scalars != null); . as $path | ($wanted | getpath($path)) == ($found | getpath($path)));
  def not_in($others): select(id as $id | any($others[] | objects; id == $id) | not);'
pick() { jq -c "${@:2}" "$jq_defs $1"; } # FILTER [OPTION]...
delete_these() { pick '[inputs] | list | select(.items != [])' -n | while read -r list; do kn delete --wait=false "$@" -f - <<<"$list"; done; }

# Flux applies on the server and wins each conflict. It takes over the fields that kubectl set, and so removes them unless Git has them too.
# It prunes what it applied last time.
flux_pass() { # APP WANTED BEFORE
    local kind name patch live=$2.live
    kn get -f "$2" --ignore-not-found --show-managed-fields -o json >"$live" || return
    pick 'objects | select(flux_off("reconcile") | not) | (.metadata.managedFields // []) as $all
      | ($all | map(select((.manager | test("^(kubectl|kustomize-controller$)")) and .subresource == null))) as $taken
      | select(any($taken[]; .manager != "kustomize-controller"))
      | (reduce $taken[] as $entry ({}; . * $entry) + {manager: "kustomize-controller", operation: "Apply"}) as $own
      | "\(.kind) \(.metadata.name) \({metadata: {managedFields: ($all - $taken + [$own])}})"' -r <"$live" |
        while read -r kind name patch; do kn patch "$kind" "$name" --type merge -p "$patch"; done
    # An operator may take a Service over after it was read. With the version that was read, this pass then fails instead of undoing that.
    pick '[$live[] | objects] as $live | objects | not_in($live | map(select(flux_off("reconcile"))))
      | id as $id | .metadata += ($live | map(select(.kind == "Service" and id == $id).metadata | {resourceVersion}) | add)
      | .metadata.labels["kustomize.toolkit.fluxcd.io/name"] = $app' --slurpfile live "$live" --arg app "$1" <"$2" |
        kn apply --server-side --force-conflicts --field-manager kustomize-controller --validate=false -f - || return
    [ ! -e "$3" ] || cmp -s "$2" "$3" ||
        kn get -f "$3" --ignore-not-found -o json |
        pick 'objects | not_in($wanted) | select(flux_off("prune") or flux_off("reconcile") | not)' --slurpfile wanted "$2" | delete_these
}

# Argo CD applies as kubectl does. It prunes what has its tracking annotation and no owner. If the file APP.ignores exists, the Application has
# the settings of argo-cd.md: three fields and the spec of an HTTPRoute keep their live values, and it prunes in the background.
# If that file names a kind, the fields of other kinds are not ignored.
# Between commits it then applies only what differs. Otherwise a live value that was read before a write of the operator would undo that write.
argo_pass() { # APP WANTED BEFORE
    local kinds=deployments,daemonsets,services,configmaps,hpa,ingresses,canaries live=$2.live cascade=foreground is_new=true
    ! cmp -s "$2" "$3" || is_new=false
    ! k get crd virtualservices.networking.istio.io >/dev/null 2>&1 || kinds+=,virtualservices.networking.istio.io,destinationrules
    ! grep -q '"HTTPRoute"' "$2" || kinds+=,httproutes
    : >"$live"
    if [ -e "${2%.*}.ignores" ]; then
        cascade=background
        kn get -f "$2" --ignore-not-found -o json | pick 'objects | select(.kind | test($kind))' --arg kind "$(<"${2%.*}.ignores")" >"$live" || return
    fi
    pick 'objects | id as $id | {Deployment: "replicas", Service: "selector", HorizontalPodAutoscaler: "minReplicas"}[.kind] as $ignored
      | reduce ($live[] | objects | select($ignored and id == $id)) as $found (.; .spec[$ignored] = $found.spec[$ignored])
      | reduce ($live[] | objects | select(.kind == "HTTPRoute" and id == $id)) as $found (.; .spec = $found.spec)
      | .metadata.annotations["argocd.argoproj.io/tracking-id"] = "\($app):/\(.kind):\(.metadata.name)"
      | select($is_new or ([is_part_of($live[] | objects | select(id == $id))] | any | not))' \
        --arg app "$1" --argjson is_new $is_new --slurpfile live "$live" <"$2" >"$2.due" || return
    [ ! -s "$2.due" ] || kn apply --field-manager argocd-controller --validate=false -f - <"$2.due" || return
    kn get "$kinds" -o json |
        pick 'objects | select(.metadata.annotations["argocd.argoproj.io/tracking-id"] == "\($app):/\(.kind):\(.metadata.name)")
          | not_in($wanted) | select(.metadata.ownerReferences == null)
          | select(.metadata.annotations["argocd.argoproj.io/sync-options"] // "" | contains("Prune=false") | not)' --arg app "$1" --slurpfile wanted "$2" |
        delete_these --cascade=$cascade
}

syncer() { # TOOL: applies a commit at once, and everything every eight seconds. A pass locks the tool's folder.
    local head app round=0
    set -o pipefail
    shopt -s nullglob
    trap exit TERM # between two commands, so that no kubectl is left behind
    while sleep 1; do
        round=$((round + 1))
        for head in "${git:?}/$1"/*.json; do
            app=${head%.json}
            ((round % 8 == 0)) || ! cmp -s "$head" "$app.synced" || continue
            { flock 9 && cp "$head" "$app.wanted" && "$1_pass" "${app##*/}" "$app.wanted" "$app.synced" && mv "$app.wanted" "$app.synced"; } 9<"$git/$1"
        done
    done
}
start_syncers() {
    local tool
    for tool in flux argo; do
        syncer $tool >/dev/null 2>"$dir/$tool.log" &
        pids+=($!)
    done
}
is_synced() { cmp -s "$git/$1/$2.json" "$git/$1/$2.synced"; } # TOOL APP
