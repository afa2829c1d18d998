#!/usr/bin/env bash
# With the manual's chart values for Grafana Cloud, the operator logs in to its metrics server, and `init` prints such values.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
tools=$(cd "$root" && tests/cluster/tools) || skip "$tools"
PATH=$tools:$PATH
command -v helm >/dev/null || skip 'no helm'
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
password='glc_made+up/token=='
escaped=${password//\//%2F}

# A Prometheus below /api/prom that needs this password, and has a sample for every query.
LOGIN=$(printf %s "123456:$password" | base64) perl -MIO::Socket::INET -e '
    my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 8) or die "$!";
    $| = 1;
    print $server->sockport, "\n";
    while (my $client = $server->accept) {
        my $head = do { local $/ = "\r\n\r\n"; <$client> };
        read $client, my $form, $head =~ /^Content-Length: (\d+)/mi ? $1 : 0;
        my $status = $head =~ m{ (http://[^/]+)?/api/prom/api/v1/} && $head =~ /^Authorization: Basic \Q$ENV{LOGIN}\E\r/m ? 200 : 401;
        my $value = "$head$form" =~ /resets|%3D%22unknown/ ? 0 : 100; # init warns of resets and of unknown callers
        my $data = $head =~ /query_range/ ? qq("resultType":"matrix","result":[{"metric":{},"values":[[1,"$value"]]}])
            : q("resultType":"vector","result":[{"metric":{},"value":[1,"1"]}]);
        my $body = $status == 200 ? qq({"status":"success","data":{$data}}) : "Unauthorized";
        print $client "HTTP/1.1 $status Answer\r\nConnection: close\r\nContent-Length: ", length $body, "\r\n\r\n", $body;
    }' >"$work/port" &
server=$!
"$coalmine" cluster --port 0 --apply "$root/crds" --write-kubeconfig "$work/config" >"$work/url" &
cluster=$!
trap 'kill $server $cluster 2>/dev/null; wait; rm -rf "$work"' EXIT
until_true test -s "$work/port" -a -s "$work/url" || fail 'the servers did not start'
host=127.0.0.1:$(cat "$work/port")

# Start the operator with the address in chart.yaml. The password is filled in as the kubelet does it.
start_operator() { # PASSWORD
    local option
    option=$(grep -o -- "--metrics-server=http://.*@$host/.*" chart.yaml)
    exits 0 "$coalmine" operator --kubeconfig "$work/config" --address 127.0.0.1 --port 0 --dry-run --once --log-level info \
        "${option/\$(METRICS_PASSWORD)/$1}"
}
values_log_in() { # SECRET
    helm template coalmine "$root/charts/coalmine" --set 'providers={istio}' -f values.yaml >chart.yaml
    grep -A 1 envFrom: chart.yaml | grep -qF "secretRef: {name: $1}"
    start_operator "$escaped"
    says 'Connected to metrics server'
    does_not_say glc_made
}
follow_init() { # OPTION...
    exits 0 "$coalmine" init "$root/docs/guides/shop/app.yaml" --provider istio --prometheus "http://123456:$escaped@$host/api/prom" "$@"
    does_not_say glc_made
    says "write USER:\$(METRICS_PASSWORD)@ before the host"
    sed -n '/chart these values:$/,/^ \{0,3\}[^ ]/ s/^    //p' "$err" |
        sed "s,: URL ,: http://123456:\$(METRICS_PASSWORD)@$host/api/prom ,; s/: NAME /: login /" >values.yaml
    values_log_in login
}

test_the_values_of_the_manual_log_in() {
    sed -n '/^metricsServer: .*grafana.net/,/^envSecret:/p' "$root/docs/reference/queries.md" | sed "s,https:,http:,; s,@[^/]*,@$host," >values.yaml
    values_log_in grafana-cloud
    start_operator "$escaped"$'\n' # as a Secret made with echo gives it
    says 'Connected to metrics server'
    start_operator wrong
    says unreachable
}
test_a_header_and_a_proxy_may_end_in_a_line_break() {
    HTTP_PROXY=http://$host$'\n' exits 0 "$coalmine" operator --kubeconfig "$work/config" --address 127.0.0.1 --port 0 --dry-run --once \
        --log-level info --metrics-server http://prometheus.test/api/prom \
        --metrics-header "Authorization:Basic $(printf %s "123456:$password" | base64)"$'\n'
    says 'Connected to metrics server'
}
test_the_values_of_init_log_in() {
    follow_init
}
test_init_names_both_a_password_and_a_tenant() {
    follow_init --metrics-header X-Scope-OrgID:shop
    grep -q metrics-header=X-Scope-OrgID: chart.yaml
}
run_cases
