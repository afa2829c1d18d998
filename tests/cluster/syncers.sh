# shellcheck shell=bash
# Stand-ins for Flux's kustomize-controller and for Argo CD with self-heal and pruning. Both keep applying the lists $git/TOOL/APP.json.
# The file APP.spec may have the spec of the Kustomization or the Application, as JSON.
# deploy/life plays the same life with them and with the real controllers.
# drives/gitops.sh uses only start_syncers and is_synced; SYNCERS=FILE gives it other definitions of the two.
# shellcheck disable=SC2016,SC2154 # jq has dollars; the drive sets $dir
jq_defs='def id: [.kind, .metadata.name];
  def objects: if .kind == "List" then .items[] else . end;
  def list: {apiVersion: "v1", kind: "List", items: .};
  def flux_off($what): .metadata.annotations["kustomize.toolkit.fluxcd.io/" + $what] == "disabled";
  def is_part_of($found): . as $wanted | all(paths(scalars != null); . as $path | ($wanted | getpath($path)) == ($found | getpath($path)));
  def group: .apiVersion | split("/")[:-1] | add // "";
  def pointer: split("/")[1:];
  def adopt($found; $path): ($found | getpath($path)) as $value | if $value == null then delpaths([$path]) else setpath($path; $value) end;
  def not_in($others): select(id as $id | any($others[] | objects; id == $id) | not);'
pick() { jq -c "${@:2}" "$jq_defs $1"; } # FILTER [OPTION]...
spec_of() { cat "${1%.*}.spec" 2>/dev/null || echo '{}'; } # WANTED
delete_these() { pick '[inputs] | list | select(.items != [])' -n | while read -r list; do kn delete --wait=false "$@" -f - <<<"$list"; done; }

# spec.ignore, as in ssa/manager_apply.go of fluxcd/pkg: the paths of a matching rule keep their live values. Flux matches the result of a dry
# run, which has the live annotations too. Of a label selector, this knows KEY and KEY=VALUE.
flux_defs='def is_named_by($target): .kind as $kind | .metadata.name as $name
    | ($kind | test("^(?:\($target.kind // ".*"))$")) and ($name | test("^(?:\($target.name // ".*"))$"));
  def selects($annotations): all((. // "") | split(",")[] | split("="); $annotations[.[0]] as $value | $value != null and $value == (.[1] // $value));
  def keep_ignored($found; $rules): ($found.metadata.annotations + .metadata.annotations) as $annotations
    | reduce ($rules[] as $rule | select(is_named_by($rule.target) and ($rule.target.annotationSelector | selects($annotations))) | $rule.paths[] | pointer)
        as $path (.; adopt($found; $path));'

# Flux applies on the server and wins each conflict. It takes over the fields that kubectl set, and so removes them unless Git has them too.
# It prunes what it applied last time.
flux_pass() { # APP WANTED BEFORE
    local kind name patch live=$2.live spec
    spec=$(spec_of "$2")
    kn get -f "$2" --ignore-not-found --show-managed-fields -o json >"$live" || return
    pick 'objects | select(flux_off("reconcile") | not) | (.metadata.managedFields // []) as $all
      | ($all | map(select((.manager | test("^(kubectl|kustomize-controller$)")) and .subresource == null))) as $taken
      | select(any($taken[]; .manager != "kustomize-controller"))
      | (reduce $taken[] as $entry ({}; . * $entry) + {manager: "kustomize-controller", operation: "Apply"}) as $own
      | "\(.kind) \(.metadata.name) \({metadata: {managedFields: ($all - $taken + [$own])}})"' -r <"$live" |
        while read -r kind name patch; do kn patch "$kind" "$name" --type merge -p "$patch"; done
    # An operator may take a Service over, or raise a minimum, after it was read. With the version that was read, this pass then fails instead
    # of undoing that.
    pick "$flux_defs"'[$live[] | objects] as $live | ($spec.ignore // []) as $rules | objects | not_in($live | map(select(flux_off("reconcile"))))
      | id as $id | reduce ($live[] | select(id == $id) | select(.kind == "Service" or any(is_named_by($rules[].target); .))) as $found
          (.; keep_ignored($found; $rules) | .metadata.resourceVersion = $found.metadata.resourceVersion)
      | .metadata.labels["kustomize.toolkit.fluxcd.io/name"] = $app' --slurpfile live "$live" --argjson spec "$spec" --arg app "$1" <"$2" |
        kn apply --server-side --force-conflicts --field-manager kustomize-controller --validate=false -f - || return
    [ ! -e "$3" ] || cmp -s "$2" "$3" ||
        kn get -f "$3" --ignore-not-found -o json |
        pick 'objects | not_in($wanted) | select(flux_off("prune") or flux_off("reconcile") | not)' --slurpfile wanted "$2" | delete_these
}

# ignoreDifferences with RespectIgnoreDifferences=true, as in controller/sync.go and util/argo/managedfields of Argo CD. A field keeps its live
# value if jsonPointers lists it, or if Git has another value for it and one of managedFieldsManagers manages it. Items of lists are left out here.
argo_defs='def managed_by($managers): .metadata.managedFields[]? | select(IN(.manager; $managers[]?)).fieldsV1
    | paths(. == {}) | select(all(startswith("f:"))) | map(ltrimstr("f:"));
  def is_modified($found; $path): [., $found | getpath($path)] | all(. != null and type != "object") and .[0] != .[1];
  def ignored($found; $entry): select(group == ($entry.group // "") and .kind == $entry.kind and .metadata.name == ($entry.name // .metadata.name))
    | ($entry.jsonPointers[]? | pointer), (($found | managed_by($entry.managedFieldsManagers)) as $path | select(is_modified($found; $path)) | $path);
  def keep_ignored($found; $entries): reduce ($entries[] as $entry | ignored($found; $entry)) as $path (.; adopt($found; $path));'

# Argo CD applies as kubectl does. It prunes what has its tracking annotation and no owner.
# If it ignores fields, it applies only what differs between commits. Otherwise a live value that was read before a write of the operator would
# undo that write.
argo_pass() { # APP WANTED BEFORE
    local kinds=deployments,daemonsets,services,configmaps,hpa,ingresses,canaries live=$2.live cascade=foreground is_new=true spec
    spec=$(spec_of "$2")
    ! cmp -s "$2" "$3" || is_new=false
    ! k get crd virtualservices.networking.istio.io >/dev/null 2>&1 || kinds+=,virtualservices.networking.istio.io,destinationrules
    ! grep -q '"HTTPRoute"' "$2" || kinds+=,httproutes
    : >"$live"
    [[ $spec != *PrunePropagationPolicy=background* ]] || cascade=background
    [[ $spec != *RespectIgnoreDifferences=true* ]] || kn get -f "$2" --ignore-not-found --show-managed-fields -o json >"$live" || return
    pick "$argo_defs"'objects | id as $id | reduce ($live[] | objects | select(id == $id)) as $found (.; keep_ignored($found; $spec.ignoreDifferences))
      | .metadata.annotations["argocd.argoproj.io/tracking-id"] = "\($app):/\(.kind):\(.metadata.name)"
      | select($is_new or ([is_part_of($live[] | objects | select(id == $id))] | any | not))' \
        --arg app "$1" --argjson is_new $is_new --argjson spec "$spec" --slurpfile live "$live" <"$2" >"$2.due" || return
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
