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

test_check_names_each_mistake() {
    refuses "$usual percentil=95" 'did you mean percentile=?'
    refuses "$usual percentile=0.95" 'a whole number from 50 to 99'
    refuses "$usual status=x" 'status= is given twice'
    refuses "$usual pod" "'pod' is not NAME=VALUE"
    refuses "$usual pod=a-b" 'is not the name of a label'
    refuses "$usual ignore.path=/a," 'has an empty value'
    refuses "$usual ignore.path=/a|/b" 'separate values by commas'
    refuses "$usual ignore.path=\"/a\"" 'without quotes'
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
    says 'write max in place of min'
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

run_cases
