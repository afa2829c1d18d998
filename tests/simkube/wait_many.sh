#!/usr/bin/env bash
# `status --wait` for many Canaries lists each kind, instead of requesting every object.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/playground.sh
. "$root/tests/support/playground.sh"
command -v python3 >/dev/null || skip "no python3"
playground_start app-{1..50}

# A proxy that logs each path. While the file `no-lists` exists, it forbids all lists but that of the Canaries.
python3 - "$api" "$work" >"$work/port" <<'END' &
import http.server, os, sys, urllib.error, urllib.request
api, work = sys.argv[1:]

class Proxy(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        path = self.path.split('?')[0]
        with open(work + '/requests', 'a') as log:
            print(path, file=log)
        if os.path.exists(work + '/no-lists') and path.endswith(('/deployments', '/configmaps')):
            return self.send_error(403)
        try:
            body = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(api + self.path).read()
        except urllib.error.HTTPError as error:
            return self.send_error(error.code)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass

server = http.server.HTTPServer(('127.0.0.1', 0), Proxy)
print(server.server_port, flush=True)
server.serve_forever()
END
started+=($!)
until_true test -s "$work/port" || fail 'no proxy'
sed "s|$api|http://127.0.0.1:$(cat "$work/port")|" "$KUBECONFIG" >"$work/proxied"

look() { # EXIT
    : >"$work/requests"
    exits "$1" "$coalmine" status -n default --wait --timeout 0s --kubeconfig "$work/proxied" -o json
}
undecided() { jq -r '[.[] | select(.verdict != "promoted").name] | join(" ")' "$out"; }
requests_by_name() { grep -c /app- "$work/requests" || :; }

test_1_idle_canaries_need_no_request_of_their_own() {
    look 0
    equals "$(jq length "$out") $(requests_by_name)" '50 0'
}

test_2_the_lists_show_a_deploy_and_a_config_that_no_operator_has_seen() {
    kill -KILL "$operator"
    deploy app-7 shop:2
    merge api/v1/namespaces/default/configmaps/app-9 '{"data": {"mode": "b"}}'
    look 4
    equals "$(undecided) $(requests_by_name)" 'app-7 app-9 0'
}

test_3_an_account_that_may_not_list_the_targets_gets_the_same_result() {
    touch "$work/no-lists"
    look 4
    equals "$(undecided) $(grep -c '/deployments$' "$work/requests")" 'app-7 app-9 1'
}

run_cases
