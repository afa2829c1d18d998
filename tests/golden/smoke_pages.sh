#!/usr/bin/env bash
# The smoke test of docs/guides/webhooks.md, run by the real load tester against a small web site.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
trap 'kill $(jobs -p); wait; rm -rf "$work"' EXIT
# shellcheck disable=SC2016 # the backticks are Markdown's
webhook=$(sed '1,/^<!-- run by: .*smoke_pages.sh -->$/d; /^```yaml$/d; /^```$/,$d' "$root/docs/guides/webhooks.md")

# The site answers a path with the file that `serve` wrote for it, or with 404.
perl -MIO::Socket::INET -e '
    $SIG{PIPE} = "IGNORE";
    my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 8) or die $!;
    syswrite STDOUT, $server->sockport;
    while (my $client = $server->accept) {
        local $/ = "\r\n\r\n";
        my ($path) = <$client> =~ /^GET ([^ ?]*)/;
        my $found = open(my $file, "<", "$ARGV[0]/" . $path =~ tr{/}{_}r);
        print $client $found ? <$file> : "HTTP/1.0 404\r\n\r\n";
    }' "$work/site" >"$work/site.port" &
until_true test -s "$work/site.port" || fail 'the site does not start'
site=127.0.0.1:$(cat "$work/site.port")
"$coalmine" loadtester --address 127.0.0.1 --port 0 >"$work/tester" 2>&1 &
until_true grep '^listening' "$work/tester" || fail "$(cat "$work/tester")"
tester=127.0.0.1:$(sed -n 's/^listening on port //p' "$work/tester")

serve() { # PATH STATUS HEADER [BODY]
    printf 'HTTP/1.0 %s\r\n%s\r\n\r\n%s' "$2" "$3" "${4-}" >"$work/site/${1//\//_}"
}
serve_page() { serve "$1" 200 'Content-Type: text/html' "$2"; }
good_version() {
    rm -rf "$work/site"
    mkdir "$work/site"
    serve_page / '<link rel="stylesheet" href="s.css?v=1"><script src="/app.js"></script>'
    serve_page /cart "<script src=\"http://$site/app.js\"></script>"
    serve /api/items 200 'Content-Type: application/json' '[1]'
    serve /app.js 200 'Content-Type: text/javascript'
    serve /s.css 200 'Content-Type: text/css'
}
call_webhook() {
    sed "1,/cmd: |/d; s/web-canary.shop/$site/" <<<"$webhook" |
        jq -Rs '{name: "web", namespace: "shop", metadata: {type: "bash", cmd: .}}' |
        curl -sS --fail-with-body --data-binary @- "http://$tester/"
}
passes() { exits 0 call_webhook; }
fails_with() { exits 22 call_webhook && says "$1"; }

test_a_good_version_passes() {
    good_version
    passes
}
test_a_broken_or_missing_page_is_named() {
    good_version
    rm "$work/site/_api_items"
    fails_with '/api/items fails'
    serve /cart 500 'Content-Type: text/html'
    fails_with '/cart fails'
}
test_a_missing_script_is_named() {
    good_version
    for file in /gone.js gone.js "http://$site/gone.js"; do
        serve_page /cart $'caf\xe9 <script defer\r\n'"  src=\"$file\"></script>"
        fails_with "/cart needs $file"
    done
}
test_the_index_page_is_no_style() {
    good_version
    serve_page /s.css '<html>'
    fails_with '/ needs s.css?v=1, and gets HTML'
}
test_a_compressed_page_is_read() {
    good_version
    serve /cart 200 'Content-Encoding: gzip'
    gzip <<<'<script src="/gone.js">' >>"$work/site/_cart"
    fails_with '/cart needs /gone.js'
}
test_a_redirect_to_a_login_page_passes_with_the_files_beside_it() {
    good_version
    serve /cart 302 'Location: /account/login?next=/cart'
    serve_page /account/login '<script src="login.js"></script>'
    fails_with '/cart needs login.js'
    serve /account/login.js 200 'Content-Type: text/javascript'
    passes
}
test_wrong_content_links_and_other_hosts_are_not_checked() {
    good_version
    serve /api/items 200 'Content-Type: application/json' '[]'
    serve_page /cart "<a href=\"/gone.js\"><script src=\"http://localhost:${site#*:}/gone.js\">"
    passes
}
test_check_accepts_the_webhook_and_finds_a_wrong_service() {
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    iterations: 5
    webhooks:
$webhook
END
    exits 0 "$coalmine" check canary.yaml
    does_not_say CM5
    sed 's/web-canary/wbe-canary/' canary.yaml >wrong.yaml
    exits 1 "$coalmine" check --fail-on warning wrong.yaml
    says CM518
}
run_cases
