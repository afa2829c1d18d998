#!/usr/bin/env bash
# Each value of each chart does what tests/golden/charts/CHART.txt says of it, each value has a line there, and each value of Flagger's
# charts has one too. Where helm is not to be had (tests/cluster/tools) the test is skipped.
set -u
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
PATH=$tools:$PATH
command -v helm >/dev/null || { echo "no helm: neither micromamba nor npm brought one"; exit 77; }
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }

# The words of the tables.
cat >"$dir/words.jq" <<'END'
def kinds($kind): [.[] | select(.kind == $kind)];
def one($kind): kinds($kind)[0];
def deployment: [kinds("Deployment")[] | select(.metadata.name | test("-(prometheus|grafana|admission)$") | not)][0];
def pod: deployment.spec.template.spec;
def container: pod.containers[0];
def prometheus: [kinds("Deployment")[].spec.template.spec.containers[0] | select(.name == "prometheus")][0];
def grafana: [kinds("Deployment")[].spec.template.spec | select(.containers[0].name == "grafana")][0];
def door: [kinds("Deployment")[].spec.template.spec.containers[0] | select(.name == "admission")][0];
def webhook: one("ValidatingWebhookConfiguration").webhooks[0];
def arg($option): container.args | index($option) != null;
def volume($name): [pod.volumes[]? | select(.name == $name)][0];
def mount($name): [container.volumeMounts[]? | select(.name == $name)][0];
def may($resource; $verb): any(.[] | select(.kind | test("Role$")) | .rules[]; (.resources // [] | index($resource)) and (.verbs | index($verb)));
END
# shellcheck disable=SC1091
. tests/golden/charts/json.sh
values_of() { # CHART: the paths of all its values, one a line; what a user fills with own names is one value
    rm -f "$dir/json/files"/*
    cp "$1" "$dir/json/files/values"
    to_json | jq -r --arg open '^(podAnnotations|(admission.)?resources|affinity|securityContext.context|prometheus.securityContext.context|podSecurityContext.context|canary.analysis)$' '
        def leaves($at): if type == "object" and length > 0 and ($at | test($open) | not)
            then to_entries[] | .key as $key | .value | leaves(if $at == "" then $key else $at + "." + $key end) else $at end;
        .objects[0] | leaves("")'
}
# table CHART FLAGGER-VALUES
table() {
    local chart=$1 flagger=$2 lines=tests/golden/charts/$1.txt n=0 settings test options word path
    local -a tests=()
    {
        values_of "charts/$chart/values.yaml"
        [ -z "$flagger" ] || values_of "tests/golden/charts/$flagger"
    } | sort -u >"$dir/paths"
    [ "$(wc -l <"$dir/paths")" -gt 20 ] || fail "$chart: its values could not be read: $(cat "$dir/err")"
    rm -f "$dir/json/files"/*
    helm template "$chart" "charts/$chart" -n ops >"$dir/json/files/0" 2>"$dir/err" || fail "$chart: $(cat "$dir/err")"
    : >"$dir/set"
    while IFS= read -r line; do
        case $line in '' | '#'*) continue ;; esac
        settings=${line%% =[>!] *} test=${line#* =[>!] } options=()
        for word in $settings; do
            [[ $word != --* ]] || { options+=("$word"); continue; }
            if [[ $word =~ =(\[|\{\"|\") ]]; then options+=(--set-json "$word"); else options+=(--set "$word"); fi
            echo "${word%%=*}" >>"$dir/set"
        done
        n=$((n + 1))
        if helm template "$chart" "charts/$chart" -n ops "${options[@]}" >"$dir/json/files/$n" 2>"$dir/err"; then
            [[ $line == *' => '* ]] || fail "$chart: $settings is taken; wanted: $test"
            tests[n]=$line
        else
            rm "$dir/json/files/$n"
            if [[ $line != *' =! '* ]] || ! grep -qF -- "$test" "$dir/err"; then fail "$chart: $settings: $(grep -v 'symbolic link' "$dir/err")"; fi
        fi
    done <"$lines"
    to_json >"$dir/all.json"
    { # all tests in one program, each over its own rendering and over that of the defaults
        # shellcheck disable=SC2016
        echo 'include "words"; INDEX(.name) as $all | def holds(t): (try t catch "error: \(.)") | if type == "string" then . elif . then "yes" else "no" end;'
        for n in "${!tests[@]}"; do
            echo "(\"$n \" + (\$all[\"$n\"].objects | holds(${tests[n]#* => })) + \" \" + (\$all[\"0\"].objects | holds(${tests[n]#* => }) | .[:2])),"
        done
        echo empty
    } >"$dir/program.jq"
    jq -s -r -L "$dir" -f "$dir/program.jq" "$dir/all.json" >"$dir/results" 2>"$dir/err" || fail "$chart: $(cat "$dir/err")"
    while read -r n word; do
        case $word in
        'yes no' | 'yes er') ;;
        'yes ye') fail "$chart: true of the defaults too: ${tests[n]}" ;;
        *) fail "$chart: ${tests[n]}: $word" ;;
        esac
    done <"$dir/results"
    [ "$(wc -l <"$dir/results")" = ${#tests[@]} ] || fail "$chart: not every line was tried"
    while IFS= read -r path; do
        awk -v p="$path" 'p == $0 || index($0, p ".") == 1 || index($0, p "[") == 1 || index(p, $0 ".") == 1 { found = 1 } END { exit !found }' "$dir/set" ||
            fail "$chart: no line says what $path does"
    done <"$dir/paths"
    echo "$chart: $(wc -l <"$dir/paths") values, ${#tests[@]} renderings"
}
table coalmine flagger-1.44.yaml
table loadtester flagger-loadtester-0.38.yaml
table demo ""

# Flagger's own values files, as they are: the same objects, but for resources, security contexts and annotations that differ in the files.
as_it_is() { # CHART FLAGGER-VALUES LINES-THAT-MAY-DIFFER
    helm template "$1" "charts/$1" >"$dir/ours" 2>/dev/null
    helm template "$1" "charts/$1" -f "tests/golden/charts/$2" >"$dir/theirs" 2>"$dir/err" || fail "Flagger's values: $(cat "$dir/err")"
    grep -q 'WARN\|Not a table' "$dir/err" && fail "Flagger's values: $(cat "$dir/err")"
    diff <(grep -vE "$3" "$dir/ours") <(grep -vE "$3" "$dir/theirs") || fail "$1: Flagger's values change more than they say"
}
as_it_is coalmine flagger-1.44.yaml '^ +(cpu|memory): '
as_it_is loadtester flagger-loadtester-0.38.yaml \
    '^ +(prometheus.io/.*|securityContext:|allowPrivilegeEscalation: .*|capabilities:|drop:|- ALL|readOnlyRoot.*|runAs.*|seccompProfile:|type: RuntimeDefault)$'
exit $failed
