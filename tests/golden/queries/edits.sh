# shellcheck shell=bash
# Ten kinds of harmful edits of a query. Whoever sources this file sets $coalmine and defines fail.
# The expressions cover the queries of this folder, and those that init writes.
edits=(
    'the wrong status@s/!~"5\.\./!~"4../; s/"\[1-4\]\.\./"[1235]../; s/(!~"[0-9|]*Unknown|=~"\(\?i\)0)[^"]*"/!~"NotFound"/'
    'the opposite status@s/!~"(5\.\.|[0-9|]*Unknown)/=~"\1/; s/=~"(\[1-4|\(\?i\)0)/!~"\1/'
    'asks the primary@s/(pod[a-z_]*|workload)(=~?)"\{\{ target \}\}/\1\2"{{ target }}-primary/; s/canary!=""/canary=""/'
    'takes the primary too@s/(pod[a-z_]*|workload)=~?"\{\{ target \}\}[^"]*"/\1=~"{{ target }}.*"/; s/, canary!=""//'
    'the wrong unit@s/1000 \* //; s| / 1000||'
    'the median@s/quantile\(0\.9[0-9]?/quantile(0.5/'
    'no by (le)@s/ by \(le\)//'
    'a misspelt status label@s/(!~"(5\.\.|[0-9|]*Unknown)|=~"(\[1-4|\(\?i\)0))/x\1/'
    'a misspelt label for the workload@s/(pod[a-z_]*|workload)(=~?"\{\{ target)/\1x\2/; s/canary!=/canery!=/'
    'a misspelt series@/grpc_server_handling/!s/(_total|_count|_requests)\{/x\1{/'
)

# try_edits CANARY SERIES FOLDER: the unedited Canary passes three tests, and each edit fails one. Sets $applied to the number of edits.
try_edits() {
    local folder=$3 edit errors mean='' program=${coalmine:?}
    mkdir -p "$folder/tests"
    cp "$2" "$folder/series.yaml"
    scenario() { # NAME V2 PHASE
        cat >"$folder/tests/$1.yaml" <<END
canary: ../canary.yaml
manifests: [../series.yaml]
model:
  requests: 200
  versions: {default: {latency: {p50: 5ms, p99: 20ms}}, v2: {$2}}
expect: {phase: $3}
END
    }
    scenario healthy '' Succeeded
    # So few errors that the primary's requests would hide them.
    errors=$(sed -nE 's/.*min: ([0-9.]+).*/\1/p' "$1" | awk 'NR == 1 { print (100 - $1) * 1.15 }')
    scenario errors "errors: $errors%" Failed
    # A second metric for the mean would hide each edit of the percentile.
    ! grep -q 'name: mean-duration' "$1" || mean=', mean: 8ms'
    scenario slow-tail "latency: {p50: 5ms, p70: 20ms, p99: 60s$mean}" Failed
    cp "$1" "$folder/canary.yaml"
    "$program" test "$folder/tests" >"$folder/out" 2>&1 || fail "$1, unedited: $(cat "$folder/out")"
    applied=0
    for edit in "${edits[@]}"; do
        sed -E "${edit#*@}" "$1" >"$folder/canary.yaml"
        cmp -s "$1" "$folder/canary.yaml" && continue
        applied=$((applied + 1))
        "$program" test "$folder/tests" >"$folder/out" 2>&1
        [ $? = 1 ] || fail "$1, ${edit%%@*}: $(cat "$folder/out")"
    done
}
