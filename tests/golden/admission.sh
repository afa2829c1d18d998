#!/usr/bin/env bash
# coalmine admission as a process: HTTPS, many reviews at once, bad requests, a renewed certificate, and an orderly end.
set -u
. tests/support/until.sh
coalmine=${BUILD:-build}/coalmine
review=tests/fuzz/corpus/admission/over-budget.json
dir=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid" 2>/dev/null; rm -rf "$dir"' EXIT
failed=0
fail() { echo "FAILED - $*"; failed=1; }
certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=admission -addext subjectAltName=IP:127.0.0.1 \
        -keyout "$dir/key" -out "$dir/cert" 2>/dev/null
}
ask() { curl -s --noproxy '*' --cacert "$dir/cert" "https://127.0.0.1:$port$1" "${@:2}"; }
exits() { # exits CODE OPTION...
    "$coalmine" admission --address 127.0.0.1 --port 0 "${@:2}" 2>"$dir/err"
    [ $? = "$1" ] || fail "admission ${*:2}: $(cat "$dir/err")"
}

certificate
"$coalmine" admission --address 127.0.0.1 --port 0 --tls-cert "$dir/cert" --tls-key "$dir/key" --max-weight 30 --timeout 1h >"$dir/out" 2>"$dir/log" &
pid=$!
until_true grep -q listening "$dir/out" || { fail "it does not start: $(cat "$dir/log")"; exit 1; }
port=$(awk '{ print $NF }' "$dir/out")
ask '/validate?n=[1-8]' --parallel --no-progress-meter --data-binary "@$review" >"$dir/answers"
[ "$(grep -o '"allowed":false' "$dir/answers" | wc -l)" = 8 ] || fail "eight reviews: $(cat "$dir/answers")"
grep -q '^prod/shop refused: .*max-weight' "$dir/log" || fail "the log: $(cat "$dir/log")"
[ "$(ask /validate -d '{"request":' -o /dev/null -w '%{http_code}')" = 400 ] || fail "half a review"
[ "$(ask /validate -o /dev/null -w '%{http_code}')" = 404 ] || fail "GET /validate"

cp "$dir/cert" "$dir/old-cert"
cp "$dir/key" "$dir/old-key"
certificate
mv "$dir/key" "$dir/new-key"
cp "$dir/old-key" "$dir/key"
kill -HUP $pid
until_true grep -q 'old pair stays' "$dir/log" || fail "a new certificate beside the old key"
ask /healthz --fail --cacert "$dir/old-cert" >/dev/null || fail "the old pair is gone"
mv "$dir/new-key" "$dir/key"
kill -HUP $pid
until_true ask /healthz --fail || fail "the renewed certificate"
exits 4 --port "$port"
exits 4 --tls-cert "$dir/cert" --tls-key "$review"
exits 3 --tls-cert "$dir/none" --tls-key "$dir/key"
exits 2 --tls-cert "$dir/cert"
kill $pid
wait $pid || fail "it ends with $?"
pid=
exit $failed
