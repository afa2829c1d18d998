#!/usr/bin/env bash
# The operator releases with what `check` accepts, and the spelling of a query changes no verdict. SEEDS="FIRST LAST" tries others.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_app.sh
. "$root/tests/support/web_app.sh"

count='sum(increase(http_requests_total{pod=~"{{ pods }}"}[{{ interval }}]))'
gather="coalmine.dev/judge.own: threshold gather=100, coalmine.dev/judge-requests.own: '$count'"
rate='100 * sum(rate(SERIES{ SELECTOR, code!~"CODES"}[WINDOW])) / sum(rate(SERIES{ SELECTOR}[WINDOW]))'
latency='histogram_quantile(QUANTILE, sum by (LABEL) (rate(SERIES{ SELECTOR}[WINDOW])))'

own() { # QUERY [VARIABLES]: a Canary whose only metric has this template
    metrics="{name: own, interval: 1m, templateRef: {name: own}, thresholdRange: {${bound-min: 99}}, templateVariables: {${2-}}}" canary
    template "$1"
    sed -i 's/, secretRef: {name: keys}//' template.yaml
}
verdict() { # the severities and rules of all warnings and errors
    { "$coalmine" check -q canary.yaml template.yaml || [ $? = 1 ]; } | sed -nE 's/.* (error|warning): .*\[(CM[0-9]+)]$/\1:\2/p' | sort -u | xargs
}
release() { # [LIFE_FIELD]: the real operator's phase after a deploy. Without traffic, each query answers 100.
    {
        printf '%s\n' 'life: v1' 'until: 10m' 'timeline: [{at: 55s, deploy: v2}]' "${1-}" 'canary:'
        sed -n '/analysis:/,$p' canary.yaml
        echo ---
        sed s/shop/test/ template.yaml
        echo ---
        sed -n 's/web, namespace: shop/podinfo, namespace: test/; 1,3p' canary.yaml
    } >life.txt
    "$coalmine" simulate life.txt | sed -nE 's|.*test/podinfo: ([A-Za-z]+).*|\1|p' | tail -1
}
pick() { # VARIABLE USUAL OTHER...: takes the usual value in about two cases of three
    state=$(((state * 1103515245 + 12345) % 2147483648))
    local index=$((state / 256 % 3 ? 2 : 3 + state / 65536 % ($# - 2)))
    printf -v "$1" %s "${!index}"
}
draw() { # SEED: sets the shape of a query, its parts, and the rest of the Canary
    local state=$(($1 * 7919)) url
    pick shape "$rate" "$latency" "$latency" "$latency" "${rate%)}"
    pick SERIES http_requests_total istio_requests_total
    pick bound 'min: 99' 'min: 0.99' 'max: 500'
    [ "$shape" != "$latency" ] || pick SERIES http_duration_seconds_bucket http_duration_milliseconds_bucket
    pick SELECTOR 'pod=~"{{ pods }}"' 'namespace="shop"' 'pod=~"cart-.*"' 'pod="web-.*"' 'pod=~"web-.*"' 'pod=web'
    pick CODES 5.. '5*' '(5'
    pick WINDOW '{{ interval }}' 75s 2m 1minute
    pick QUANTILE 0.99 0.5
    pick LABEL le pod
    pick notes '' "$gather"
    pick url '' http://127.0.0.1:PORT/ 'http://[::1/' 127.0.0.1:1
    more=${url:+"webhooks: [{name: hook, url: '$url', timeout: 5s}]"}
}
spell() { # FORM [BEFORE AFTER]: FORM is `value`, or an action in which NAME stands for a variable
    local query=$shape variables='' part
    for part in SERIES SELECTOR CODES WINDOW QUANTILE LABEL; do
        if [[ $1 == value || ${!part} == *'{{'* ]]; then
            query=${query//$part/${!part}}
        elif [[ $query == *$part* ]]; then
            query=${query//$part/${1//NAME/${part,,}}} variables+="${part,,}: '${!part}', "
        fi
    done
    own "${2-}$query${3-}" "$variables"
}

test_seeded_canaries_get_one_verdict_and_the_operator_releases_the_accepted_ones() {
    local shape='' seed plain accepted=0 refused=0 form
    # shellcheck disable=SC2086 # two numbers
    for seed in $(seq ${SEEDS-1 40}); do
        draw "$seed"
        spell value
        plain="seed $seed: $(verdict)"
        spell value '{{/* a note */}}' ' # five intervals of the target: histogram_quantile, vector(0)'
        equals "seed $seed: $(verdict)" "$plain"
        for form in '{{ with index variables "NAME" }}{{ . }}{{ end }}' '{{ variables.NAME }}'; do
            spell "$form"
            equals "seed $seed: $(verdict)" "$plain"
        done
        if [[ $plain == *error* ]]; then
            refused=$((refused + 1))
        else
            accepted=$((accepted + 1))
            equals "seed $seed: $(release)" "seed $seed: Succeeded"
        fi
    done
    ((accepted >= 10 && refused >= 10)) || fail "$accepted accepted and $refused refused"
}
test_gather_needs_a_window_that_grows() {
    local notes=$gather query='sum(rate(jobs_total{pod=~"{{ pods }}"}[75s]))'
    own "$query"
    finds CM312
    equals "$(release)" Initializing
    metrics="{name: own, interval: 1m, thresholdRange: {min: 1}, query: '$query # five intervals'}" canary
    finds CM312
}
test_a_comment_names_no_version() {
    local notes='coalmine.dev/judge.own: mann-whitney' start='name: own, interval: 1m, thresholdRange: {max: 9}' comment
    for comment in '' '# of the target' '# {{ target }}' '{{/* all pods */}}'; do
        metrics="{$start, query: 'sum(jobs) $comment'}" canary
        finds 'CM312 CM413'
        metrics="{$start, query: 'sum(jobs{pod=~\"{{ pods }}\"}) $comment'}" canary
        finds ''
    done
}
test_a_comment_does_not_delay_a_certain_rollback() {
    local notes=$gather bound='max: 0.5'
    own 'histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket{pod=~"{{ pods }}"}[{{ interval }}]))) # histogram_quantile gives seconds'
    equals "$(release 'world: {traffic: 40}')" Failed
}
test_a_variable_is_needed_only_if_rendering_fails_without_it() {
    own 'sum(jobs{pod=~"{{ pods }}", queue={{ or (index variables "queue") "mail" | printf "%q" }}})'
    finds ''
    own 'sum(jobs{pod=~"{{ pods }}", queue="{{ variables.queue }}"})'
    finds CM407
}
test_metricsql_behind_a_variable_is_only_a_warning() {
    local query value
    while IFS='|' read -r query value; do
        own "$query" "v: $value"
        equals "$query $(verdict)" "$query warning:CM403"
        template 'sum(jobs)'
        metrics="{name: own, interval: 1m, thresholdRange: {min: 1}, query: '$query', templateVariables: {v: $value}}" canary
        equals "$query $(verdict)" "$query warning:CM403"
    done <<'END'
sum(rate({{ variables.v }}{pod=~"{{ pods }}"}))|jobs_total
(sum(rate(jobs_total{pod=~"{{ pods }}"}[{{ variables.v }}])) default 0)|5m
sum(rate(jobs_total{pod=~"{{ pods }}"}[{{ variables.v }}]))|5i
range_median(sum(jobs{pod=~"{{ pods }}"{{ if variables.v }}, a="b"{{ end }}}))|a
END
}
test_a_condition_hides_no_mistake_in_a_vendors_template_alone() {
    template 'sum:web.errors{kube_deployment:{{ target }}{{ if variables.env }},env:a{{ end }}}' datadog
    finds CM409
}
test_a_condition_sees_the_names_of_the_canary() {
    own '{{ if eq namespace "shop" }}sum(jobs{pod=~"{{ pods }}"}){{ end }}'
    finds ''
    sed -i 's/, namespace: shop//' canary.yaml
    finds ''
    own '{{ if eq namespace "test" }}sum(jobs{pod=~"{{ pods }}"}){{ end }}'
    finds CM403
    says 'for Canary web'
    echo '# coalmine: ignore-document CM403 on purpose' >>template.yaml
    finds ''
}
test_the_variables_of_one_canary_do_not_stop_another() {
    own 'sum(jobs{pod=~"{{ pods }}", queue=~"{{ variables.v }}"})' 'v: "a"'
    sed 's/name: web/name: cart/; s/v: "a"/v: "(a"/' canary.yaml >cart.yaml
    exits 0 "$coalmine" prove . --name web --mishaps 0
    exits 3 "$coalmine" prove . --name cart --mishaps 0
}
test_a_condition_sees_the_interval_of_the_metric() {
    local query='{{ if eq interval "75s" }}sum(jobs{pod=~"{{ pods }}"}){{ end }}'
    own "$query"
    finds CM403
    sed -i 's/own, interval: 1m/own, interval: 75s/' canary.yaml
    finds ''
    metrics="{name: own, interval: 75s, thresholdRange: {min: 1}, query: '$query'}" canary
    finds ''
}
# shellcheck disable=SC2016 # for Flux and envsubst
test_placeholders_and_a_template_alone_pass() {
    local port
    for port in '${PORT}' '$PORT' '$(PORT)' '{{ .Values.port }}' __PORT__ '{port}' '<port>'; do
        more="webhooks: [{name: hook, url: 'http://tester:$port/', timeout: 5s}]" canary
        finds ''
    done
    more="webhooks: [{name: hook, url: 'http://{host}/', timeout: 5s}]" canary
    finds ''
    own 'sum(rate(jobs_total{pod=~"{{ pods }}"}[{{ variables.window }}]))' 'window: __WINDOW__'
    finds ''
    own 'sum({{ variables.series }}{pod=~"{{ pods }}"}) * ${SCALE}' 'series: jobs'
    finds ''
    own 'sum(jobs{pod=~"{{ pods }}"{{ variables.more }}})' 'more: "${MORE}"'
    finds ''
    rm canary.yaml
    finds ''
}
run_cases
