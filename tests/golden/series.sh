#!/usr/bin/env bash
# What the tools make of the annotation coalmine.dev/series. tests/sources/series.sh has its values in a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

usual='http_seconds_count status=code'
canary() { # WORDS [SED-SCRIPT]
    local text
    text=$(sed "${2-}" "$root/tests/golden/series/canary.yaml")
    echo "${text/"$usual"/"$1"}" >canary.yaml
}
in_place='s/weight-by: pods/in-place: "true"/'
ends() { # PHASE VERSIONS
    echo "{canary: canary.yaml, model: {requests: 10, versions: {$2}}, expect: {phase: $1}}" >release.yaml
    exits 0 "$coalmine" test release.yaml
}
stops() { # PERCENT OPTION...
    exits 0 "$coalmine" sweep canary.yaml --rps 50 --runs 100 -o json "${@:2}"
    equals "$(jq '.cells[0].rollback.p * 100' "$out")" "$1"
}
refuses() { # WORDS TEXT [SED-SCRIPT]
    canary "$1" "${3-}"
    exits 1 "$coalmine" check canary.yaml
    says "$2"
    equals "$(cat "$out" "$err" | grep -c ': error: ')" 1
}

test_every_verb_reads_the_usual_form() {
    for way in '' "$in_place"; do
        canary "$usual" "$way"
        exits 0 "$coalmine" check --fail-on warning canary.yaml
        does_not_say CM316
        exits 0 "$coalmine" explain canary.yaml
        says 'request-duration reads http_seconds_bucket{pod, namespace}'
        exits 0 "$coalmine" test --require-expect canary.yaml
        says "assumed that the queries' series and labels exist"
    done
}

with_mean='/name: request-duration/a\      - {name: request-mean-duration, thresholdRange: {max: 100}}'

test_every_verb_knows_the_mean() {
    local usual_latency='default: {latency: {p50: 50ms, p100: 100ms}}'
    for way in '' "$in_place"; do
        canary "$usual" "$with_mean"$'\n'"$way"
        exits 0 "$coalmine" check --fail-on warning canary.yaml
        exits 0 "$coalmine" explain canary.yaml
        says 'request-mean-duration reads http_seconds_sum{pod, namespace}'
        exits 0 "$coalmine" test --require-expect canary.yaml
        exits 0 "$coalmine" prove canary.yaml --mishaps 0
        ends Succeeded "$usual_latency"
        ends Failed "$usual_latency, v2: {latency: {p50: 150ms, p100: 300ms}}"
        says 'request-mean-duration was 150.00ms (max 100ms)'
        rm -f run.db
        exits 0 "$coalmine" simulate release.yaml --db run.db
        exits 0 "$coalmine" report run.db --html -o run.html
        grep -q 'at most 100 ms' run.html
        ends Succeeded 'default: {latency: {p50: 150ms, p100: 300ms, mean: 99.5ms}}'
        stops 0 --error-rate 0 --latency 50ms,100ms
        stops 100 --error-rate 0 --latency 50ms,100ms --slowdown 2.5
    done
    refuses http_total 'request-mean-duration needs a series that times the requests' \
        's/name: request-duration/name: request-mean-duration/; /judge.request-duration/d'
    refuses "$usual" 'request-mean-duration needs the annotation coalmine.dev/series' \
        '/judge/d; /series:/,+1d; s/request-4xx-rate/request-mean-duration/'
    refuses "$usual" 'durations are in milliseconds' "${with_mean/100/0.1}"
}

test_a_warm_up_excuses_the_mean_but_no_metric_that_only_has_its_name() {
    local warm_up='/weight-by/a\    coalmine.dev/warm-up: 1m' own=', query: "vector(1)"}'
    echo '{canary: canary.yaml, metrics: {request-mean-duration: {checks: [900ms, 900ms, 900ms, 50ms]}}}' >release.yaml
    canary "$usual" "$with_mean"$'\n'"$warm_up"
    exits 0 "$coalmine" simulate release.yaml
    says 'Succeeded'
    canary "$usual" "${with_mean%\}}$own"$'\n'"$warm_up"
    sed -i 's/ms//g' release.yaml
    "$coalmine" simulate release.yaml | grep -q Failed
}

test_the_word_for_a_missing_status_changes_no_simulation() {
    for words in '' codes=grpc good=paid; do
        canary "$usual $words missing-status=failed" /4xx/d
        exits 0 "$coalmine" check --fail-on warning canary.yaml
        ends Failed 'v2: {errors: 10%}'
        ends Succeeded 'v2: {errors: 0%}'
        stops 100 --error-rate 0.2
    done
}

test_check_names_each_mistake() {
    refuses "$usual percentil=95" 'did you mean percentile=?'
    refuses "$usual percentile=0.95" 'a whole number from 50 to 99'
    refuses "$usual status=x" 'status= is given twice'
    refuses "$usual pod" "'pod' is not NAME=VALUE"
    refuses "$usual pod=a-b" 'is not the name of a label'
    refuses "$usual ignore.path=/a," 'has an empty value'
    refuses "$usual ignore.path=/a|/b" 'separate values by commas'
    refuses "$usual ignore.path=\"/a\"" 'without quotes'
    refuses "$usual missing-status=fail" "missing-status= is ignored or failed, not 'fail'"
    refuses 'istio missing-status=failed' 'missing-status= does not apply to istio'
    refuses "$usual unit=us" "unit= is ms or s, not 'us'"
    refuses "$usual codes=grpc" 'request-4xx-rate needs the status codes of HTTP'
    refuses 'http_total{code="200"}' 'is not the name of a series'
    refuses http_seconds_bucket 'does not count requests'
    refuses http_total 'request-duration needs a series that times the requests'
    refuses 'http_total duration=latency' 'add unit=s or unit=ms'
    refuses 'http_total duration=http_seconds_bucket' 'without its _bucket'
    refuses 'istio status=code' 'status= does not apply to istio'
    refuses istio-caller 'cannot tell the versions of this release apart' "$in_place"
    refuses "$usual" 'request-4xx-rate needs the annotation coalmine.dev/series' '/judge/d; /series:/,+1d'
}

test_no_word_may_blind_a_metric() {
    for words in "$usual "{ignore.code=5\*,only.code=200,only.outcome=SUCCESS} 'istio ignore.response_code=500' \
        'a_seconds_count status=how ignore.how=5*' "$usual codes=grpc only.code=OK" "$usual good=ok only.code=ok"; do
        refuses "$words" 'leaves out the requests that fail' /4xx/d
    done
    refuses "$usual ignore.code=2*" 'leaves out the requests that succeed'
    refuses "$usual ignore.code=4*" 'leaves out the requests that get a 4xx'
    refuses "$usual ignore.path=/a,*" 'leaves out every request'
    refuses "$usual ignore.uri=/**" 'leaves out every path'
    refuses "$usual only.pod=web-primary-*" 'leaves out the new version'
    refuses "$usual only.service=web-primary" 'leaves out the new version'
    refuses "$usual only.namespace=other" "must hold the Canary's namespace"
    refuses "$usual only.path=/a only.path=/b" 'only.path= is given twice'
    refuses "$usual pod=code" 'three different labels'
    refuses "$usual good=*" 'even a 500' /4xx/d
}

test_harmless_filters_pass() {
    for word in ignore.code={404,503,0,1\*} 'only.code=2*,4*,5*' only.cluster={eu,\*}-primary \
        'ignore.pod=web-api-*' 'only.job=web*' 'ignore.path=/,/actuator/**,/[a' 'namespace=none only.namespace=edge'; do
        canary "$usual $word"
        exits 0 "$coalmine" check canary.yaml
    done
    canary "$usual only.code=200" '/4xx/d; /success/d'
    exits 0 "$coalmine" check canary.yaml
}

test_a_minimum_of_4xx_is_a_mistake() {
    canary "$usual" 's/max: 30/min: 30/'
    exits 1 "$coalmine" check --fail-on warning canary.yaml
    says 'thresholdRange.max, the highest value that you accept'
}

test_convert_says_that_the_series_of_the_old_gateway_end() {
    canary contour '/weight-by/d; s/provider: kubernetes/provider: contour/'
    exits 1 "$coalmine" convert --provider istio canary.yaml
    says 'name other series in coalmine.dev/series'
}

test_the_profile_of_flagger_refuses_it() {
    canary "$usual"
    for verb in explain test; do
        exits 3 "$coalmine" $verb --profile flagger-1.44 canary.yaml
        says canary.yaml:11:
        says 'coalmine init --queries'
    done
}

test_a_4xx_fails_only_if_the_primary_has_fewer() {
    for way in '' "$in_place" /judge/d; do
        canary "$usual" "$way"
        ends Failed 'v2: {refusals: 100%}'
        ends Succeeded 'v2: {refusals: 25%}'
        ends Succeeded 'default: {refusals: 80%}'
        stops 100 --error-status 4xx --error-rate 100% --base-error-rate 5%
        stops 0 --error-status 4xx --error-rate 10% --base-error-rate 5%
        stops 0 --error-status 4xx --error-rate 80% --base-error-rate 80%
    done
    canary "$usual" /4xx/d
    stops 0 --error-status 4xx --error-rate 100%
}

test_the_words_give_the_meaning_whatever_the_names_are() {
    local words='failures status=how good=fine duration=size unit=ms' tail='v2: {latency: {p50: 50ms, p90: 200ms, p99: 2s}}'
    canary "$words" /4xx/d
    ends Failed 'v2: {errors: 5%}'
    ends Failed "$tail"
    stops 100 --error-rate 5%
    stops 100 --error-rate 0 --latency 20,2000
    stops 0 --error-rate 0 --latency 20,2000 --set "series=$words percentile=80"
    canary "$words percentile=80" /4xx/d
    ends Succeeded "$tail"
    stops 0 --error-rate 0 --latency 20,2000
}

test_a_file_of_series_finds_a_wrong_label() {
    cat >series.yaml <<END
{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web, namespace: shop},
  spec: {series: [{name: http_seconds_count, labels: {namespace: [], pod: [], code: []}}]}}
END
    canary "$usual" /duration/d
    exits 0 "$coalmine" test --require-expect canary.yaml series.yaml
    stops 0 --error-rate 0 series.yaml
    canary http_seconds_count /duration/d
    exits 1 "$coalmine" test --require-expect canary.yaml series.yaml
    says 'status'
    stops 100 --error-rate 0 series.yaml
}

real_names() { # [STATUSES]: writes series.yaml
    local labels="namespace: [], pod: [], path: [/healthz, /cart], code: [${1-200, 500}]"
    cat >series.yaml <<END
{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web, namespace: shop},
  spec: {latency: {p50: 80ms, p99: 240ms}, series: [{name: http_seconds_count, labels: {$labels}},
    {name: http_seconds_bucket, labels: {$labels, le: [0.1, 0.25, 0.5, 5, +Inf]}}]}}
END
}
test_a_file_of_series_tests_the_query_like_a_written_one() {
    real_names
    canary "$usual good=2xx,3xx" /4xx/d
    exits 1 "$coalmine" test canary.yaml series.yaml
    says 'code=~"2xx|3xx" selects neither a 200 nor a 500'
    real_names '2xx, 5xx'
    exits 0 "$coalmine" test --require-expect canary.yaml series.yaml
    real_names
    for good in 2.. 200-399 201; do
        canary "$usual good=$good" /4xx/d
        exits 1 "$coalmine" test canary.yaml series.yaml
        says 'rolls back a healthy release'
    done
    real_names 'fine, bad'
    canary "$usual good=fine" /4xx/d
    exits 0 "$coalmine" test --require-expect canary.yaml series.yaml
    real_names
    canary "$usual ignore.path=/health.* ignore.uri=/metrics"
    exits 0 "$coalmine" test canary.yaml series.yaml
    says 'ignore.path= leaves nothing out: series.yaml lists no such value of http_seconds_count'
    says 'ignore.uri= leaves nothing out: series.yaml lists no such label of http_seconds_count'
    for way in '' "$in_place"; do
        canary "$usual ignore.path=/health*,/metrics" "$way"
        exits 0 "$coalmine" test --require-expect canary.yaml series.yaml
        says 'stops 50% errors, 5% errors and 10x latency'
        does_not_say 'assumed'
        for version in 'Failed refusals: 100%' 'Failed errors: 5%' 'Succeeded errors: 0.1%'; do
            echo "{canary: canary.yaml, manifests: [series.yaml], model: {requests: 10, versions: {v2: {${version#* }}}},
              expect: {phase: ${version%% *}}}" >release.yaml
            exits 0 "$coalmine" test release.yaml
        done
        echo '{canary: canary.yaml, manifests: [series.yaml], model: {requests: 10, versions: {default: {refusals: 60%}}},
          expect: {phase: Succeeded}}' >crawlers.yaml
        exits 0 "$coalmine" test crawlers.yaml
    done
}
test_a_wrong_unit_needs_no_file_of_series() {
    canary "$usual unit=ms"
    exits 0 "$coalmine" test canary.yaml
    says 'misses 10x latency'
}

is_respelt() { # WORD RIGHT [COUNTER]: check warns of the word, and not of the one in its hint
    canary "${3-$usual} $1" /4xx/d
    exits 1 "$coalmine" check --fail-on warning -o json canary.yaml
    equals "$(jq -r '.findings[] | select(.severity == "warning") | .hint | split(", or")[0]' "$out")" "write $2"
    [[ $2 != codes=* ]] || set -- "$1" "$1 $2" "${@:3}"
    canary "${3-$usual} $2" /4xx/d
    exits 0 "$coalmine" check --fail-on warning canary.yaml
}
test_check_spells_a_word_that_does_not_do_what_it_seems() {
    is_respelt unit=ms unit=s
    is_respelt unit=s unit=ms "$usual duration=time_ms"
    is_respelt status=grpc_code codes=grpc rpc_seconds_count
    is_respelt 'good=2..' 'good=2*'
    is_respelt 'good=[23]..,404' 'good=2*,3*,404'
    is_respelt 'good=[1-3][0-9]{2}' 'good=1*,2*,3*'
    is_respelt 'good=200-399' 'good=2*,3*'
    is_respelt 'good=200-311' 'good=2*,30*,310,311'
    is_respelt 'good=[200-204]' 'good=200,201,202,203,204'
    is_respelt 'ignore.path=/health.*' 'ignore.path=/health*'
    is_respelt 'ignore.path=^/ready$,.*/live.+' 'ignore.path=/ready,*/live*'
    is_respelt 'ignore.path=/users/[0-9]+/photo' 'ignore.path=/users/*/photo'
    is_respelt 'ignore.path=[/healthz, /metrics]' 'ignore.path=/healthz,/metrics'
    is_respelt 'ignore.view={ready,live}' 'ignore.view=ready,live'
    is_respelt 'only.path=/healthz,/metrics' 'ignore.path=/healthz,/metrics'
    is_respelt 'ignore.status=404' 'ignore.response_code=404' istio
    is_respelt 'status=code' 'status=status' 'nginx_ingress_controller_requests duration=time_seconds'
}
test_real_values_may_look_like_expressions() {
    for word in 'ignore.route=^healthz/$' 'ignore.grpc_service=*grpc.health.*,grpc.reflection.*' \
        'ignore.path=/[id],/favicon.ico,/{id}' \
        'ignore.path=(unmatched)' 'ignore.path=/*.css' 'good=2xx,3xx' 'only.zone=100-200' unit=s; do
        canary "$usual $word" /4xx/d
        exits 0 "$coalmine" check --fail-on warning canary.yaml
    done
}

run_cases
